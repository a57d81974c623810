//! Calls between nodes that belong to no cluster, so that nothing moves but what a script says.
//!
//! Whatever the network makes to reach a peer, the reference's `Connection` or another type, is only used by its trait.

use super::{Driver, TIMEOUT};
use ex13::{MemStorage, NodeInfo, RaftNode, Router};
use ex13_protocol::Called;
use openraft::error::RPCError;
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::VoteRequest;
use openraft::{Config, Vote};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::{Instant, timeout};

/// Nodes 1 to 3, started when the first of them is needed.
#[derive(Default)]
pub(super) struct Peers {
    router: Router,
    nodes: BTreeMap<u64, RaftNode>,
    stopped: BTreeSet<u8>,
}

impl Peers {
    async fn begin(&mut self) {
        if self.nodes.is_empty() {
            for id in 1..=3 {
                let node = RaftNode::start(id, Config::default(), &self.router, MemStorage::new()).await;
                self.nodes.insert(id, node.expect("`start` fails"));
            }
        }
    }
}

pub(super) fn call(driver: &mut Driver, from: u8, to: u8, term: u64) -> Called {
    // Whether the network would carry it is open: nobody is there to call.
    if driver.peers.stopped.contains(&from) {
        return Called::Lost;
    }
    driver.runtime.block_on(async {
        driver.peers.begin().await;
        let mut network = driver.peers.router.connect(from.into());
        let info = NodeInfo {
            id: to.into(),
            addr: format!("node {to}"),
        };
        let mut connection = network.new_client(to.into(), &info).await;
        let request = VoteRequest {
            vote: Vote::new(term, from.into()),
            last_log_id: None,
        };
        let calling = connection.vote(request, RPCOption::new(Duration::from_secs(1)));
        let called_at = Instant::now();
        match timeout(TIMEOUT, calling).await {
            Ok(Ok(answer)) if answer.vote_granted => Called::Granted,
            Ok(Ok(_)) => Called::Refused,
            // `Unreachable` makes the library wait, and so does `RemoteError` of a node that was shut down.
            Ok(Err(RPCError::Network(_) | RPCError::Timeout(_))) if called_at.elapsed().is_zero() => Called::LostAtOnce,
            _ => Called::Lost,
        }
    })
}

pub(super) fn cut(driver: &mut Driver, n: u8) {
    driver.peers.router.isolate(n.into());
}

pub(super) fn mend(driver: &mut Driver, n: u8) {
    driver.peers.router.reconnect(n.into());
}

pub(super) fn halt(driver: &mut Driver, n: u8) {
    driver.peers.stopped.insert(n);
    driver.runtime.block_on(async {
        driver.peers.begin().await;
        if let Some(node) = driver.peers.nodes.get(&n.into()) {
            let _ = node.shutdown().await;
        }
    });
}

//! RPCs between nodes that belong to no cluster, and so send none by themselves.

use std::time::Duration;

use ex13::{MemStorage, NodeInfo, RaftNode, Router};
use ex13_protocol::RpcOutcome;
use openraft::error::RPCError;
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{AppendEntriesRequest, InstallSnapshotRequest, VoteRequest, VoteResponse};
use openraft::{Config, SnapshotMeta, Vote};
use runner::collections::{VecMap, VecSet};
use runner::trace;
use tokio::time::{Instant, timeout};

use super::entries::node_info;
use super::{DEFAULT_SIZE, Driver, TIMEOUT};

/// The time limit that each RPC is given in its options.
const RPC_TIME_LIMIT: Duration = Duration::from_secs(1);

/// Nodes 1 to 3, started when the first of them is needed.
#[derive(Default)]
pub(super) struct Peers {
    router: Router,
    nodes: VecMap<u64, RaftNode>,
    storages: VecMap<u64, MemStorage>,
    stopped: VecSet<u8>,
}

impl Peers {
    /// Starts all nodes, unless an earlier step has started them.
    async fn ensure_started(&mut self) {
        if self.nodes.is_empty() {
            for id in 1..=DEFAULT_SIZE {
                self.start_peer(id.into()).await;
            }
        }
    }

    /// Drops the old handle of node `id`, if any, and starts the node on its storage.
    async fn start_peer(&mut self, id: u64) {
        self.nodes.remove(&id);

        let storage = self.storages.entry(id).or_default().clone();
        let started = RaftNode::start(id, Config::default(), &self.router, storage).await;
        self.nodes.insert(id, started.expect("`start` fails"));
    }
}

/// Awaits an RPC, and records its messages for the diagram. `from_response` converts a response.
async fn await_rpc<T, E: std::error::Error>(
    from: u64,
    to: u64,
    label: &str,
    rpc: impl Future<Output = Result<T, RPCError<u64, NodeInfo, E>>>,
    from_response: fn(T) -> RpcOutcome,
) -> RpcOutcome {
    let sender = format!("n{from}");
    let target = format!("n{to}");
    let message = trace::send(&sender, &target, label);

    let called_at = Instant::now();
    let result = timeout(TIMEOUT, rpc).await;
    let is_immediate = called_at.elapsed().is_zero();

    let outcome = match result {
        Ok(Ok(response)) => from_response(response),
        Ok(Err(RPCError::Network(_) | RPCError::Timeout(_))) if is_immediate => RpcOutcome::ImmediateRetryError,
        // `Unreachable` makes openraft wait, and so does `RemoteError` from a stopped node.
        _ => RpcOutcome::Unreachable,
    };

    let is_lost = matches!(outcome, RpcOutcome::Unreachable | RpcOutcome::ImmediateRetryError);
    if is_lost {
        trace::lose(message);
    } else {
        trace::deliver(message);
        trace::message(target, sender, format_args!("{outcome:?}"));
    }
    outcome
}

/// Sends a heartbeat and the first chunk of a snapshot, as if `from` were the leader of term 1.
pub(super) fn replicate(driver: &mut Driver, from: u64, to: u64) -> [RpcOutcome; 2] {
    let vote = Vote::new_committed(1, from);
    let heartbeat = AppendEntriesRequest {
        vote,
        prev_log_id: None,
        entries: Vec::new(),
        leader_commit: None,
    };
    let chunk = InstallSnapshotRequest {
        vote,
        meta: SnapshotMeta::default(),
        offset: 0,
        data: vec![0],
        done: false,
    };

    driver.runtime.block_on(async {
        driver.peers.ensure_started().await;
        let mut network = driver.peers.router.connect(from);
        let mut connection = network.new_client(to, &node_info(to)).await;

        let appending = connection.append_entries(heartbeat, RPCOption::new(RPC_TIME_LIMIT));
        let appended = await_rpc(from, to, "AppendEntries", appending, |_| RpcOutcome::Replied).await;

        let installing = connection.install_snapshot(chunk, RPCOption::new(RPC_TIME_LIMIT));
        let installed = await_rpc(from, to, "InstallSnapshot", installing, |_| RpcOutcome::Replied).await;
        [appended, installed]
    })
}

fn from_vote_response(response: VoteResponse<u64>) -> RpcOutcome {
    if response.vote_granted {
        RpcOutcome::Granted
    } else {
        RpcOutcome::Refused
    }
}

/// Asks node `to` to vote for node `from` in `term`.
pub(super) fn call(driver: &mut Driver, from: u8, to: u8, term: u64) -> RpcOutcome {
    // The statement does not say whether the network carries calls from a stopped node.
    if driver.peers.stopped.contains(&from) {
        return RpcOutcome::Unreachable;
    }

    let from = u64::from(from);
    let to = u64::from(to);
    let request = VoteRequest {
        vote: Vote::new(term, from),
        last_log_id: None,
    };

    driver.runtime.block_on(async {
        driver.peers.ensure_started().await;
        let mut network = driver.peers.router.connect(from);
        let mut connection = network.new_client(to, &node_info(to)).await;

        let voting = connection.vote(request, RPCOption::new(RPC_TIME_LIMIT));
        await_rpc(from, to, &format!("Vote term {term}"), voting, from_vote_response).await
    })
}

pub(super) fn cut(driver: &mut Driver, node: u64) {
    driver.peers.router.isolate(node);
    trace::state(format_args!("n{node}"), "isolated");
}

pub(super) fn reconnect(driver: &mut Driver, node: u64) {
    driver.peers.router.reconnect(node);
    trace::state(format_args!("n{node}"), "connected");
}

/// Shuts `node` down. Its handle and its storage are kept.
pub(super) fn halt(driver: &mut Driver, node: u8) {
    driver.peers.stopped.insert(node);
    trace::crash(format_args!("n{node}"));

    driver.runtime.block_on(async {
        driver.peers.ensure_started().await;
        if let Some(handle) = driver.peers.nodes.get(&node.into()) {
            let _ = handle.shutdown().await;
        }
    });
}

/// Forgets the storage of `node`, so that the node's next start is on an empty storage.
pub(super) fn erase(driver: &mut Driver, node: u8) {
    driver.peers.storages.remove(&node.into());
}

/// Starts `node` again after `halt`.
pub(super) fn start(driver: &mut Driver, node: u8) {
    trace::restart(format_args!("n{node}"));
    driver.runtime.block_on(driver.peers.start_peer(node.into()));
    driver.peers.stopped.remove(&node);
}

//! Isolates, stops and restarts the nodes of a cluster.

use std::time::Duration;

use ex13_protocol::{LEADER, Reply};
use tokio::time::sleep;

use super::POLL_INTERVAL;
use super::cluster::{Away, Cluster};
use super::replies::read_once;

/// The fewest voters among which a majority remains if one is away.
const MIN_FAULT_TOLERANT_SIZE: usize = 3;
/// The time between the starts of two nodes in a staggered restart.
const START_INTERVAL: Duration = Duration::from_millis(10);
/// Enough time for one election.
const ELECTION_TIME: Duration = Duration::from_secs(1);

impl Cluster {
    /// Reconnects or restarts the node that is away, if any, and lets the cluster settle.
    pub(super) async fn bring_back(&mut self) {
        match self.away.take() {
            Some(Away::Isolated(id)) => self.router.reconnect(id),
            Some(Away::Stopped(id)) => self.start_node(id).await,
            None => return,
        }

        // As in `node = RaftNode::start(..)`, the old handle is dropped after the new node starts.
        self.stopped = None;
        self.settle().await;
    }

    /// Ends the previous fault, and returns the ID of `node`, which may be [`LEADER`]. Returns
    /// `None` if the node is no member, or if no majority would remain without the node.
    async fn prepare_fault(&mut self, node: u8) -> Option<u64> {
        self.bring_back().await;
        let leader = self.settle().await?;

        let id = if node == LEADER { leader } else { self.id_of(node) };
        let may_fail = self.members.contains(&id) && self.members.len() >= MIN_FAULT_TOLERANT_SIZE;
        may_fail.then_some(id)
    }

    /// Isolates `node` if the cluster can spare it. Returns whether the others then have a leader.
    pub(super) async fn isolate(&mut self, node: u8) -> bool {
        let Some(id) = self.prepare_fault(node).await else {
            return false;
        };

        self.router.isolate(id);
        self.away = Some(Away::Isolated(id));
        self.settle().await.is_some()
    }

    /// Isolates all members, and reconnects all but the leader. Returns whether these then have a leader.
    ///
    /// No time passes in between, so a link that a reconnection opens by mistake keeps the leader in office.
    pub(super) async fn strand_leader(&mut self) -> bool {
        let Some(leader) = self.prepare_fault(LEADER).await else {
            return false;
        };
        self.away = Some(Away::Isolated(leader));

        for &id in &self.members {
            self.router.isolate(id);
        }
        for id in self.present_ids() {
            self.router.reconnect(id);
        }
        self.settle().await.is_some()
    }

    /// Isolates `node`, whichever other nodes are isolated, and lets the cluster settle.
    pub(super) async fn cut_off(&mut self, node: u8) {
        let id = self.id_of(node);
        self.router.isolate(id);
        self.cut.insert(id);
        self.settle().await;
    }

    /// Reconnects `node`, and lets the cluster settle.
    pub(super) async fn restore(&mut self, node: u8) {
        let id = self.id_of(node);
        self.router.reconnect(id);
        self.cut.remove(&id);
        self.settle().await;
    }

    /// Stops `node` if the cluster can spare it. Returns whether the others then have a leader.
    pub(super) async fn stop(&mut self, node: u8) -> bool {
        let Some(id) = self.prepare_fault(node).await else {
            return false;
        };

        self.stopped = self.nodes.get(&id).cloned();
        self.shut_down(id).await;
        self.away = Some(Away::Stopped(id));
        self.settle().await.is_some()
    }

    /// Brings back the node that is away. Returns whether the cluster then has a leader.
    pub(super) async fn rejoin(&mut self) -> bool {
        self.bring_back().await;
        self.settle().await.is_some()
    }

    /// Stops all members and starts them again. Returns whether the cluster then has a leader.
    pub(super) async fn reboot(&mut self) -> bool {
        self.bring_back().await;
        sleep(POLL_INTERVAL).await;

        for id in self.members.clone() {
            self.shut_down(id).await;
        }
        for id in self.members.clone() {
            self.start_node(id).await;
        }
        self.settle().await.is_some()
    }

    /// Stops all members, starts them one by one with the leader first, and reads at the leader.
    ///
    /// The leader's first RPCs find no node, so the leader pauses replication. The read therefore
    /// comes before the leader can learn again which entries are committed.
    pub(super) async fn read_after_restart(&mut self, key: &str) -> Reply {
        self.bring_back().await;
        let Some(leader) = self.settle().await else {
            return Reply::NoSuchNode;
        };

        let mut leader_first = self.present_ids();
        leader_first.retain(|id| *id != leader);
        leader_first.insert(0, leader);

        for &id in &leader_first {
            self.shut_down(id).await;
        }
        for &id in &leader_first {
            sleep(START_INTERVAL).await;
            self.start_node(id).await;
        }
        let reply = read_once(&self.nodes[&leader], key, None).await;

        // The pause may cause an election, which should be over before the next step.
        sleep(ELECTION_TIME).await;
        reply
    }
}

//! Inspects the metrics and the storages of a cluster's nodes.

use ex13::{MemStorage, RaftNode, RaftState, Router};
use ex13_protocol::{Metrics, Role};
use openraft::storage::{RaftLogReader, RaftLogStorage};
use openraft::{Config, EntryPayload};
use runner::collections::VecSet;
use runner::sorting::sort;
use tokio::time::{Instant, sleep};

use super::cluster::Cluster;
use super::replies::set_up;
use super::{IDLE_TIME, POLL_INTERVAL, TIMEOUT};

/// Returns the metrics of `node`, with the results of `is_leader` and `current_leader`.
fn read_metrics(node: &RaftNode) -> Metrics {
    let metrics = node.metrics();
    let role = match metrics.state {
        RaftState::Candidate => Role::Candidate,
        RaftState::Leader => Role::Leader,
        _ => Role::Follower,
    };

    let mut voters = metrics.membership;
    sort(&mut voters);

    Metrics {
        id: metrics.id,
        role,
        term: metrics.current_term,
        leader: metrics.current_leader,
        last_log: metrics.last_log_index,
        last_applied: metrics.last_applied,
        voters,
        is_leader: node.is_leader(),
        current_leader: node.current_leader(),
    }
}

/// Starts a node that belongs to no cluster, and returns its metrics.
pub(super) async fn of_new_node(id: u64) -> Metrics {
    let router = Router::new();
    let node = set_up(
        "start",
        RaftNode::start(id, Config::default(), &router, MemStorage::new()),
    )
    .await;
    sleep(POLL_INTERVAL).await;
    read_metrics(&node)
}

/// Returns whether any entry of the log was purged.
async fn is_purged(mut storage: MemStorage) -> bool {
    let state = RaftLogStorage::get_log_state(&mut storage).await;
    state.is_ok_and(|state| state.last_purged_log_id.is_some())
}

impl Cluster {
    /// Returns whether the metrics show that all present nodes have applied the same, whole log.
    fn is_all_applied(&self) -> bool {
        let mut indices = VecSet::new();
        for node in self.present_nodes() {
            let metrics = node.metrics();
            indices.insert(metrics.last_log_index);
            indices.insert(metrics.last_applied);
        }
        indices.len() == 1
    }

    /// Settles, then waits for a while until the metrics show that all nodes have applied the log.
    async fn settle_metrics(&self) {
        self.settle().await;

        let deadline = Instant::now() + IDLE_TIME;
        sleep(POLL_INTERVAL).await;
        while !self.is_all_applied() && Instant::now() < deadline {
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns the metrics of the present nodes once the cluster is idle.
    pub(super) async fn node_metrics(&self) -> Vec<Metrics> {
        self.settle_metrics().await;
        self.present_nodes().into_iter().map(read_metrics).collect()
    }

    /// Returns the metrics of the isolated node, after the node has had time to miss its leader.
    pub(super) async fn isolated_metrics(&self) -> Option<Metrics> {
        let node = self.isolated_node()?;
        sleep(IDLE_TIME).await;
        Some(read_metrics(node))
    }

    /// Returns the voters in the leader's metrics, or no voters if there is no leader.
    pub(super) async fn reported_voters(&self) -> Vec<u64> {
        let Some(leader) = self.settle().await else {
            return Vec::new();
        };
        let mut voters = self.nodes[&leader].metrics().membership;
        sort(&mut voters);
        voters
    }

    /// Returns whether the leader's metrics give the voters of the last membership in its log.
    pub(super) async fn voters_match_log(&self) -> bool {
        let reported = self.reported_voters().await;
        let Some(leader) = self.settle().await else {
            return false;
        };

        let mut storage = self.storages[&leader].clone();
        let entries = RaftLogReader::try_get_log_entries(&mut storage, 0..).await;

        let mut voters = Vec::new();
        for entry in entries.expect("`try_get_log_entries` fails") {
            if let EntryPayload::Membership(membership) = entry.payload {
                voters = membership.voter_ids().collect();
            }
        }
        reported == voters
    }

    /// Waits for a while until every member has purged its log. Returns which members have.
    pub(super) async fn purged(&mut self) -> Vec<bool> {
        self.bring_back().await;

        let deadline = Instant::now() + TIMEOUT;
        loop {
            let mut has_purged = Vec::new();
            for id in &self.members {
                has_purged.push(is_purged(self.storages[id].clone()).await);
            }

            if !has_purged.contains(&false) || Instant::now() > deadline {
                return has_purged;
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns whether each running node's metrics give the last index in its storage.
    pub(super) async fn last_index_matches(&self) -> bool {
        self.settle().await;
        sleep(POLL_INTERVAL).await;

        for (id, node) in &self.nodes {
            let mut storage = self.storages[id].clone();
            let state = RaftLogStorage::get_log_state(&mut storage).await;
            let last_entry = state.expect("`get_log_state` fails").last_log_id;

            let stored_index = last_entry.map_or(0, |entry| entry.index);
            if node.metrics().last_log_index != stored_index {
                return false;
            }
        }
        true
    }
}

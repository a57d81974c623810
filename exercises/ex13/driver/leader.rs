//! Finds the leader of a cluster, and waits for elections and replication.
//!
//! The leader is found from the votes in the nodes' storages, so that a wrong or missing accessor
//! affects only the steps that report the accessor's result.

use ex13::{MemStorage, RaftNode};
use openraft::storage::RaftLogStorage;
use runner::collections::VecSet;
use tokio::time::{Instant, sleep};

use super::cluster::Cluster;
use super::{IDLE_TIME, POLL_INTERVAL, TIMEOUT};

/// Returns the node that the stored vote names, if a majority has granted that vote.
pub(super) async fn stored_leader(storage: &MemStorage) -> Option<u64> {
    let Ok(Some(vote)) = RaftLogStorage::read_vote(&mut storage.clone()).await else {
        return None;
    };
    vote.committed.then_some(vote.leader_id.node_id)
}

/// Asks `node` for its leader. This is a function of its own so that only this function is disabled
/// if the submission lacks `current_leader`.
fn reported_leader(node: &RaftNode) -> Option<u64> {
    node.current_leader()
}

impl Cluster {
    /// Returns the ID of the node that node `id` takes for the leader.
    pub(super) async fn leader_known_to(&self, id: u64) -> Option<u64> {
        if self.stores_leader {
            stored_leader(self.storages.get(&id)?).await
        } else {
            reported_leader(self.nodes.get(&id)?)
        }
    }

    /// Returns the ID of the leader, if the leader is present and all present nodes agree.
    async fn agreed_leader(&self) -> Option<u64> {
        let present = self.present_ids();
        let leader = self.leader_known_to(*present.first()?).await?;
        for &id in &present {
            if self.leader_known_to(id).await != Some(leader) {
                return None;
            }
        }

        let is_available = present.contains(&leader) && self.nodes.contains_key(&leader);
        is_available.then_some(leader)
    }

    /// Returns whether the logs of all present nodes end with the same entry.
    async fn is_replicated(&self) -> bool {
        let mut last_entries = VecSet::new();
        for id in self.present_ids() {
            let mut storage = self.storages[&id].clone();
            let state = RaftLogStorage::get_log_state(&mut storage).await;
            last_entries.insert(state.ok().and_then(|state| state.last_log_id));
        }
        last_entries.len() == 1
    }

    /// Waits for a leader, and then for a while until the present nodes hold the leader's log.
    /// Returns the leader's ID, or `None` if the nodes do not agree on a leader in time.
    pub(super) async fn settle(&self) -> Option<u64> {
        // Time advances only when all tasks are idle, so this ends the work of the previous step.
        sleep(POLL_INTERVAL).await;

        let election_deadline = Instant::now() + TIMEOUT;
        while self.agreed_leader().await.is_none() {
            if Instant::now() >= election_deadline {
                return None;
            }
            sleep(POLL_INTERVAL).await;
        }

        let replication_deadline = Instant::now() + IDLE_TIME;
        while !self.is_replicated().await && Instant::now() < replication_deadline {
            sleep(POLL_INTERVAL).await;
        }
        self.agreed_leader().await
    }

    /// Returns a present node other than `leader`.
    pub(super) fn follower_of(&self, leader: u64) -> Option<&RaftNode> {
        let follower = self.present_ids().into_iter().find(|id| *id != leader)?;
        Some(self.nodes.get(&follower)?.as_ref())
    }
}

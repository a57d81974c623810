//! Single-leader replication: one node decides the order of all writes, the others follow it.

mod node;
mod stream;

use std::collections::BTreeMap;

use tokio::sync::RwLock;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use node::Replica;
pub use node::ReplicaNode;

use crate::ReplicationError;
use crate::value::{VersionedValue, keep_newest};

/// How many followers must have a write before it is confirmed (Kleppmann, *Designing
/// Data-Intensive Applications*, 2017, chapter 5, "Synchronous Versus Asynchronous Replication").
#[derive(Clone, Debug)]
pub enum ReplicationMode {
    /// Waits for all followers, so the slowest one determines write latency.
    Synchronous,
    /// Waits for no follower. A confirmed write can be lost if the leader fails.
    Asynchronous,
    /// Waits for the first `min_acks` followers.
    SemiSynchronous {
        /// The number of acknowledgements required.
        min_acks: usize,
    },
}

/// A leader and its followers.
#[derive(Debug)]
pub struct SingleLeaderCluster {
    replication_mode: ReplicationMode,
    members: RwLock<Members>,
}

/// Cluster state, kept under one lock so that leadership and versions stay consistent.
#[derive(Debug, Default)]
struct Members {
    replicas: BTreeMap<String, Replica>,
    /// The version of the last write. It keeps increasing across elections, so an old leader's
    /// writes never override those of its successor. Real systems use terms for this
    /// (Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm*, 2014, section
    /// 5.1).
    version: u64,
}

impl Members {
    fn leader(&self) -> Option<&Replica> {
        self.replicas.values().find(|replica| replica.node.is_leader)
    }

    fn followers(&self) -> impl Iterator<Item = &Replica> {
        self.replicas.values().filter(|replica| !replica.node.is_leader)
    }
}

impl SingleLeaderCluster {
    /// A cluster without nodes.
    pub fn new(mode: ReplicationMode) -> Self {
        Self {
            replication_mode: mode,
            members: RwLock::default(),
        }
    }

    /// Adds a follower and sends it the leader's data.
    pub async fn add_node(&self, node: ReplicaNode) {
        let mut members = self.members.write().await;
        let replica = Replica::new(node);
        if let Some(leader) = members.leader() {
            replica.catch_up(leader.snapshot().await);
        }
        members.replicas.insert(replica.node.id.clone(), replica);
    }

    /// Removes a node. Removing the leader leaves the cluster without one until the next election.
    ///
    /// A removed leader's writes in flight are lost. One that reached its successor after the
    /// election would never be passed on to a node that had joined in between.
    pub async fn remove_node(&self, id: &str) {
        let mut members = self.members.write().await;
        if members
            .replicas
            .remove(id)
            .is_some_and(|removed| removed.node.is_leader)
        {
            members.replicas.values_mut().for_each(Replica::reconnect);
        }
    }

    /// Elects the node with the newest write and returns its ID, or `None` if the cluster is empty.
    ///
    /// Followers apply writes in order, so that node has every write that any other has. An
    /// existing leader is always re-elected.
    pub async fn elect_leader(&self) -> Option<String> {
        let mut members = self.members.write().await;
        let mut best = None;
        for replica in members.replicas.values() {
            let candidate = (replica.newest_version().await, replica.node.is_leader, &replica.node.id);
            best = best.max(Some(candidate));
        }
        let elected = best.map(|(_, _, id)| id.clone())?;
        for replica in members.replicas.values_mut() {
            replica.node.is_leader = replica.node.id == elected;
        }
        if let Some(leader) = members.leader() {
            let snapshot = leader.snapshot().await;
            members
                .followers()
                .for_each(|follower| follower.catch_up(snapshot.clone()));
        }
        Some(elected)
    }

    /// Writes to the leader and waits for the acknowledgements that the replication mode requires.
    /// Fails without writing if there is no leader or there are too few followers.
    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError> {
        let (needed, mut acks) = self.send(key, value).await?;
        // The lock is released by now, so waiting does not block other reads and writes.
        for _ in 0..needed {
            acks.recv().await.ok_or(ReplicationError::QuorumNotReached)?;
        }
        Ok(())
    }

    /// Applies a write on the leader and sends it to all followers. Returns the number of
    /// acknowledgements required and the channel on which they arrive.
    async fn send(&self, key: String, value: String) -> Result<(usize, UnboundedReceiver<()>), ReplicationError> {
        let mut members = self.members.write().await;
        let version = members.version + 1;
        let leader = members.leader().ok_or(ReplicationError::NoLeader)?;
        let followers = members.followers().count();
        let needed = match self.replication_mode {
            ReplicationMode::Synchronous => followers,
            ReplicationMode::Asynchronous => 0,
            ReplicationMode::SemiSynchronous { min_acks } => min_acks,
        };
        if needed > followers {
            return Err(ReplicationError::QuorumNotReached);
        }
        let value = VersionedValue::new(value, version);
        keep_newest(&leader.node.data, &key, &value).await;
        let (confirm, acks) = unbounded_channel();
        for follower in members.followers() {
            follower.send(vec![(key.clone(), value.clone())], confirm.clone());
        }
        members.version = version;
        Ok((needed, acks))
    }

    /// Reads the latest value from the leader, even if no follower has it yet.
    pub async fn read_from_leader(&self, key: &str) -> Option<String> {
        let members = self.members.read().await;
        let data = members.leader()?.node.data.read().await;
        data.get(key).map(|held| held.value.clone())
    }
}

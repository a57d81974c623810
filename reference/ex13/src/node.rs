//! One node: openraft over this crate's storage, state machine and network.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use openraft::{Config, Raft};

use crate::config::{NodeInfo, Request, Response, TypeConfig};
use crate::error::RaftError;
use crate::metrics::{RaftMetrics, RaftState};
use crate::network::Router;
use crate::state_machine::KvStateMachine;
use crate::storage::MemStorage;

/// A running node.
pub struct RaftNode {
    id: u64,
    raft: Raft<TypeConfig>,
    router: Router,
    state_machine: KvStateMachine,
}

fn nodes(members: &[u64]) -> BTreeMap<u64, NodeInfo> {
    members.iter().map(|id| (*id, NodeInfo::of(*id))).collect()
}

impl RaftNode {
    /// Starts a single-node cluster on a new network.
    pub async fn new(id: u64, config: Config) -> Result<Self, RaftError> {
        let node = Self::start(id, config, &Router::new(), MemStorage::new()).await?;
        node.initialize(vec![id]).await?;
        Ok(node)
    }

    /// Starts a node, restoring its state from `storage`. With empty storage, the node waits to be
    /// initialized or added to a cluster.
    pub async fn start(id: u64, config: Config, router: &Router, storage: MemStorage) -> Result<Self, RaftError> {
        let state_machine = KvStateMachine::open(&storage).await?;
        let network = router.connect(id);
        let raft = Raft::new(id, Arc::new(config), network, storage, state_machine.clone()).await?;
        router.register(id, raft.clone());
        Ok(Self {
            id,
            raft,
            router: router.clone(),
            state_machine,
        })
    }

    /// Forms a new cluster from `members`, which must not belong to a cluster yet. Call this once,
    /// on one of the members.
    pub async fn initialize(&self, members: Vec<u64>) -> Result<(), RaftError> {
        Ok(self.raft.initialize(nodes(&members)).await?)
    }

    /// Replicates a request. Returns once a majority has stored it and this node has applied it.
    pub async fn client_write(&self, req: Request) -> Result<Response, RaftError> {
        Ok(self.raft.client_write(req).await?.data)
    }

    /// Performs a linearizable read of `key`.
    pub async fn client_read(&self, key: &str) -> Result<Option<Vec<u8>>, RaftError> {
        // This node may have been deposed without knowing it. Confirm leadership with a majority,
        // then wait until the committed entries are applied (Ongaro's thesis, section 6.4).
        self.raft.ensure_linearizable().await?;
        Ok(self.state_machine.get(key).await)
    }

    /// Replaces the voter set with `members`. Waits for as long as a new member is unreachable.
    pub async fn change_membership(&self, members: Vec<u64>) -> Result<(), RaftError> {
        // Add new nodes as learners first, so they catch up before they count toward a quorum.
        let known: BTreeSet<u64> = self.raft.metrics().borrow().membership_config.voter_ids().collect();
        for (id, node) in nodes(&members) {
            if !known.contains(&id) {
                self.catch_up(id, node).await?;
            }
        }
        let voters: BTreeSet<u64> = members.into_iter().collect();
        self.raft.change_membership(voters, false).await?;
        Ok(())
    }

    /// Adds a learner and waits until it holds the log up to the entry that added it.
    ///
    /// A blocking `add_learner` is not enough: it returns as soon as the learner lacks at most
    /// `replication_lag_threshold` entries, even if it has never answered.
    async fn catch_up(&self, id: u64, node: NodeInfo) -> Result<(), RaftError> {
        let added = Some(self.raft.add_learner(id, node, false).await?.log_id);
        let is_over = |metrics: &openraft::RaftMetrics<u64, NodeInfo>| match &metrics.replication {
            Some(matched) => matched.get(&id).is_some_and(|matched| *matched >= added),
            None => true,
        };
        let metrics = self.raft.wait(None).metrics(is_over, "the learner catches up").await;
        let metrics = metrics.map_err(|error| RaftError::Storage(error.to_string()))?;
        match metrics.replication {
            Some(_) => Ok(()),
            None => Err(RaftError::NotLeader(metrics.current_leader)),
        }
    }

    /// Returns this node's current metrics.
    #[must_use]
    pub fn metrics(&self) -> RaftMetrics {
        RaftMetrics::from(&*self.raft.metrics().borrow())
    }

    /// Returns whether this node considers itself the leader.
    #[must_use]
    pub fn is_leader(&self) -> bool {
        self.metrics().state == RaftState::Leader
    }

    /// The leader, as far as this node knows.
    #[must_use]
    pub fn current_leader(&self) -> Option<u64> {
        self.metrics().current_leader
    }

    /// Stops the node. Its storage can be reused to restart it.
    pub async fn shutdown(&self) -> Result<(), RaftError> {
        self.router.deregister(self.id);
        self.raft
            .shutdown()
            .await
            .map_err(|error| RaftError::Storage(error.to_string()))
    }
}

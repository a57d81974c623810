//! The cluster as one node sees it.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use dashmap::DashMap;
use tokio::net::TcpStream;
use tokio::sync::watch;

use crate::{
    ClusterConfig, ClusterError, LeaderElection, NodeId, NodeInfo, NodeState, PhiAccrualDetector, ShardId, ShardManager,
};

/// The number of heartbeat intervals kept per member.
const SAMPLES: usize = 100;

/// Tracks members, detects failures, publishes membership changes and assigns shards.
pub struct ClusterManager {
    local_id: NodeId,
    config: ClusterConfig,
    members: Arc<DashMap<NodeId, NodeInfo>>,
    /// One detector per peer that has sent a heartbeat. This lock also serializes membership
    /// changes, so they are published in order.
    detectors: Mutex<HashMap<NodeId, PhiAccrualDetector>>,
    membership_tx: watch::Sender<Vec<NodeId>>,
    leader_election: LeaderElection,
    shard_manager: ShardManager,
}

impl ClusterManager {
    /// Creates a manager for a node that has not joined a cluster yet.
    #[must_use]
    pub fn new(local_id: NodeId, config: ClusterConfig) -> Self {
        Self {
            local_id,
            members: Arc::default(),
            detectors: Mutex::default(),
            membership_tx: watch::Sender::new(Vec::new()),
            leader_election: LeaderElection::new(local_id, config.election_algorithm),
            shard_manager: ShardManager::unassigned(config.num_shards),
            config,
        }
    }

    /// Adds this node to the membership after checking that `seed` accepts TCP connections.
    ///
    /// # Errors
    ///
    /// Returns [`ClusterError::JoinFailed`] if the connection fails.
    pub async fn join(&self, seed: &str) -> Result<(), ClusterError> {
        let reached = TcpStream::connect(seed).await;
        reached.map_err(|error| ClusterError::JoinFailed(format!("{seed}: {error}")))?;
        let _change = self.change();
        self.admit(self.local_id, Instant::now());
        self.announce();
        Ok(())
    }

    /// Marks this node as `Left` and publishes the new membership.
    ///
    /// # Errors
    ///
    /// Returns [`ClusterError::NodeNotFound`] if this node is not a member.
    pub async fn leave(&self) -> Result<(), ClusterError> {
        let _change = self.change();
        match self.members.get_mut(&self.local_id) {
            Some(mut local) if local.state.is_present() => local.state = NodeState::Left,
            _ => return Err(ClusterError::NodeNotFound(self.local_id)),
        }
        self.announce();
        Ok(())
    }

    /// Records a heartbeat at the current time.
    pub fn on_heartbeat(&self, from: NodeId) {
        self.on_heartbeat_at(from, Instant::now());
    }

    /// Records a heartbeat at time `at`. An unknown sender becomes a member.
    pub fn on_heartbeat_at(&self, from: NodeId, at: Instant) {
        if from == self.local_id {
            return;
        }
        let mut detectors = self.change();
        let detector = detectors.entry(from).or_insert_with(|| {
            PhiAccrualDetector::new(self.config.phi_threshold, SAMPLES).expecting(self.config.heartbeat_interval)
        });
        detector.heartbeat_at(at);
        self.admit(from, at);
        self.announce();
    }

    /// Calls [`Self::check_members_at`] with the current time.
    pub async fn check_members(&self) -> Vec<NodeId> {
        self.check_members_at(Instant::now())
    }

    /// Returns the sorted IDs of members whose phi has reached the threshold at `now`. Such a
    /// member becomes `Suspected` on the first check and `Unreachable` on the next.
    pub fn check_members_at(&self, now: Instant) -> Vec<NodeId> {
        let detectors = self.change();
        let mut silent = Vec::new();
        for mut member in self.members.iter_mut() {
            let Some(detector) = detectors.get(&member.id) else {
                continue;
            };
            if detector.is_suspected(now, member.last_heartbeat) {
                silent.push(member.id);
                member.state = match member.state {
                    NodeState::Suspected | NodeState::Unreachable => NodeState::Unreachable,
                    _ => NodeState::Suspected,
                };
            }
        }
        self.announce();
        silent.sort_unstable();
        silent
    }

    /// Returns all known members sorted by ID, including those that left or are unreachable.
    #[must_use]
    pub fn members(&self) -> Vec<NodeInfo> {
        let _no_change = self.change();
        let mut members: Vec<NodeInfo> = self.members.iter().map(|member| member.clone()).collect();
        members.sort_by_key(|member| member.id);
        for member in &mut members {
            member.shards = self.shard_manager.shards_of(member.id);
        }
        members
    }

    /// Returns a receiver for the current member IDs and later changes.
    #[must_use]
    pub fn subscribe(&self) -> watch::Receiver<Vec<NodeId>> {
        self.membership_tx.subscribe()
    }

    /// Starts an election among the members. Outgoing messages are discarded because the exercise
    /// defines no transport.
    pub async fn trigger_election(&mut self) {
        let peers = self.membership_tx.borrow().clone();
        // Forget an earlier victory: a higher node may have joined since.
        self.leader_election = LeaderElection::new(self.local_id, self.config.election_algorithm);
        self.leader_election.set_peers(&peers);
        self.leader_election.start_election();
        self.shard_manager.coordinator = self.leader();
    }

    /// The leader, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        self.leader_election.leader()
    }

    /// The shards of this node, in order.
    #[must_use]
    pub fn my_shards(&self) -> Vec<ShardId> {
        let _no_change = self.change();
        self.shard_manager.shards_of(self.local_id)
    }

    fn change(&self) -> MutexGuard<'_, HashMap<NodeId, PhiAccrualDetector>> {
        self.detectors.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds the node if it is new, marks it healthy and updates its last heartbeat time.
    fn admit(&self, id: NodeId, at: Instant) {
        let mut member = self.members.entry(id).or_insert_with(|| NodeInfo {
            id,
            addr: String::new(),
            state: NodeState::Joining,
            last_heartbeat: at,
            shards: Vec::new(),
            metadata: HashMap::new(),
        });
        member.state = NodeState::Healthy;
        member.last_heartbeat = member.last_heartbeat.max(at);
    }

    /// Rebalances the shards and publishes the active members, if that set has changed.
    fn announce(&self) {
        let present = self.members.iter().filter(|member| member.state.is_present());
        let mut present: Vec<NodeId> = present.map(|member| member.id).collect();
        present.sort_unstable();
        if *self.membership_tx.borrow() == present {
            return;
        }
        self.shard_manager.move_shards(&present);
        self.membership_tx.send_replace(present);
    }
}

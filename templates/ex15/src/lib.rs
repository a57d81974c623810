//! EX15: cluster management.
//!
//! Replace each `todo!()` and choose the internal structure of the opaque types. The names and
//! types of this interface must not change; the requirements are in the statement. You may split
//! the code into several modules, provided that you re-export everything here.

use std::collections::HashMap;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The ID of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u64);

/// The ID of a shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ShardId(pub u32);

/// The state of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NodeState {
    /// The node is joining.
    Joining,
    /// The node is present.
    Healthy,
    /// The node has been silent for surprisingly long.
    Suspected,
    /// The node is still silent and counts as absent.
    Unreachable,
    /// The node is leaving.
    Leaving,
    /// The node has left.
    Left,
}

/// Information about a node.
#[derive(Debug, Clone)]
pub struct NodeInfo {
    /// The ID.
    pub id: NodeId,
    /// The address, `host:port`; empty if unknown.
    pub addr: String,
    /// The current state.
    pub state: NodeState,
    /// The time of the last heartbeat.
    pub last_heartbeat: Instant,
    /// The node's shards.
    pub shards: Vec<ShardId>,
    /// Any other information.
    pub metadata: HashMap<String, String>,
}

/// A φ accrual failure detector.
pub struct PhiAccrualDetector {
    // Your choice.
}

impl PhiAccrualDetector {
    /// Creates a detector that keeps the last `max_samples` intervals between heartbeats.
    pub fn new(threshold: f64, max_samples: usize) -> Self {
        todo!("R1: {threshold}, {max_samples}")
    }

    /// Records a heartbeat now.
    pub fn heartbeat(&mut self) {
        todo!("R1")
    }

    /// Records a heartbeat at the instant `at`.
    pub fn heartbeat_at(&mut self, at: Instant) {
        todo!("R1: {at:?}")
    }

    /// Returns the suspicion level after the silence from `last_heartbeat` to `now`.
    pub fn phi(&self, now: Instant, last_heartbeat: Instant) -> f64 {
        todo!("R1, R2: {now:?}, {last_heartbeat:?}")
    }

    /// Returns whether φ exceeds the threshold after this silence.
    pub fn is_suspected(&self, now: Instant, last_heartbeat: Instant) -> bool {
        todo!("R1: {now:?}, {last_heartbeat:?}")
    }
}

/// Election algorithms.
#[derive(Debug, Clone, Copy)]
pub enum LeaderElectionAlgorithm {
    /// The highest ID wins.
    Bully,
    /// A token goes round the ring.
    Ring,
    /// A majority of votes decides.
    RaftBased,
}

/// Election messages.
#[derive(Debug, Clone)]
pub enum ElectionMessage {
    /// A node stands for election.
    Election {
        /// The candidate.
        from: NodeId,
    },
    /// Bully: a higher node takes over. RaftBased: a vote.
    Ok {
        /// The sender.
        from: NodeId,
    },
    /// A node has won.
    Coordinator {
        /// The winner.
        leader: NodeId,
    },
    /// Ring: the token.
    Token {
        /// The nodes that the token has visited.
        candidates: Vec<NodeId>,
    },
    /// Ring: a node has won.
    Elected {
        /// The winner.
        leader: NodeId,
    },
}

/// One node's part in elections.
pub struct LeaderElection {
    // Your choice.
}

impl LeaderElection {
    /// Creates a node that knows no peer and no leader.
    pub fn new(local_id: NodeId, algorithm: LeaderElectionAlgorithm) -> Self {
        todo!("R3, R4, R5: {local_id:?}, {algorithm:?}")
    }

    /// Replaces the list of the cluster's other nodes, which come in any order.
    pub fn set_peers(&mut self, peers: &[NodeId]) {
        todo!("R3: {peers:?}")
    }

    /// Starts an election. Returns the messages to send, each with its recipient.
    pub fn start_election(&mut self) -> Vec<(NodeId, ElectionMessage)> {
        todo!("R3, R4, R5")
    }

    /// Handles a message. Returns the messages to send, each with its recipient.
    pub fn handle_message(&mut self, from: NodeId, msg: ElectionMessage) -> Option<Vec<(NodeId, ElectionMessage)>> {
        todo!("R3, R4, R5: {from:?}, {msg:?}")
    }

    /// Returns the current leader.
    pub fn leader(&self) -> Option<NodeId> {
        todo!("R3")
    }

    /// Returns whether this node is the leader.
    pub fn is_leader(&self) -> bool {
        todo!("R3")
    }
}

/// The move of a shard to another node.
#[derive(Debug)]
pub struct ShardMove {
    /// The shard.
    pub shard: ShardId,
    /// The previous owner.
    pub from: NodeId,
    /// The new owner.
    pub to: NodeId,
}

/// The assignment of shards to nodes.
pub struct ShardManager {
    // Your choice.
}

impl ShardManager {
    /// Creates `num_shards` shards without owners, numbered from 0.
    pub fn new(num_shards: u32) -> Self {
        todo!("R9: {num_shards}")
    }

    /// Assigns the shards from scratch.
    pub fn assign(&self, nodes: &[NodeId]) {
        todo!("R9: {nodes:?}")
    }

    /// Spreads the shards over these nodes, and returns the moves.
    pub fn rebalance(&self, nodes: &[NodeId]) -> Vec<ShardMove> {
        todo!("R10: {nodes:?}")
    }

    /// Returns the owner of a shard.
    pub fn get_owner(&self, shard: ShardId) -> Option<NodeId> {
        todo!("R9: {shard:?}")
    }

    /// Records the node that is in charge of assigning shards.
    pub fn set_coordinator(&mut self, coordinator: NodeId) {
        todo!("R9: {coordinator:?}")
    }
}

/// The results of the probes.
#[derive(Debug, Clone)]
pub struct HealthProbes {
    /// Whether the process is alive.
    pub liveness: bool,
    /// Whether the process can serve.
    pub readiness: bool,
    /// The time of the check.
    pub last_check: Instant,
}

/// Checks the health of nodes.
pub struct HealthChecker {
    // Your choice.
}

impl HealthChecker {
    /// Creates a checker that is meant to run every `interval`.
    pub fn new(interval: Duration) -> Self {
        todo!("R11: {interval:?}")
    }

    /// Sets the path of the liveness probe.
    pub fn with_liveness(self, endpoint: &str) -> Self {
        todo!("R11: {endpoint}")
    }

    /// Sets the path of the readiness probe.
    pub fn with_readiness(self, endpoint: &str) -> Self {
        todo!("R11: {endpoint}")
    }

    /// Runs both probes.
    pub async fn check(&self, node: &NodeInfo) -> HealthProbes {
        todo!("R11: {node:?}")
    }
}

/// The cluster's configuration.
#[derive(Debug, Clone)]
pub struct ClusterConfig {
    /// The expected interval between two heartbeats.
    pub heartbeat_interval: Duration,
    /// The suspicion threshold.
    pub phi_threshold: f64,
    /// The election algorithm.
    pub election_algorithm: LeaderElectionAlgorithm,
    /// The number of shards.
    pub num_shards: u32,
}

impl Default for ClusterConfig {
    /// Returns an interval of 1 s, a threshold of 8.0, `Bully` and 64 shards.
    fn default() -> Self {
        todo!("R7")
    }
}

/// An error of the cluster.
#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    /// The seed is unreachable.
    #[error("Failed to join cluster: {0}")]
    JoinFailed(String),
    /// The node is not a member.
    #[error("Node not found: {0:?}")]
    NodeNotFound(NodeId),
    /// There is no leader.
    #[error("No leader elected")]
    NoLeader,
    /// The network failed.
    #[error("Network error: {0}")]
    Network(String),
}

/// The cluster as seen from one node.
pub struct ClusterManager {
    // Your choice.
}

impl ClusterManager {
    /// Creates a node that has not joined yet.
    pub fn new(local_id: NodeId, config: ClusterConfig) -> Self {
        todo!("R7: {local_id:?}, {config:?}")
    }

    /// Joins the cluster through `seed`, the address `host:port` of a known node.
    pub async fn join(&self, seed: &str) -> Result<(), ClusterError> {
        todo!("R7: {seed}")
    }

    /// Leaves the cluster.
    pub async fn leave(&self) -> Result<(), ClusterError> {
        todo!("R7")
    }

    /// Records a heartbeat now.
    pub fn on_heartbeat(&self, from: NodeId) {
        todo!("R7: {from:?}")
    }

    /// Records a heartbeat at the instant `at`.
    pub fn on_heartbeat_at(&self, from: NodeId, at: Instant) {
        todo!("R7: {from:?}, {at:?}")
    }

    /// Judges each member's silence by φ, and updates the member's state.
    pub async fn check_members(&self) -> Vec<NodeId> {
        todo!("R6")
    }

    /// Like `check_members`, with `now` as the current time.
    pub fn check_members_at(&self, now: Instant) -> Vec<NodeId> {
        todo!("R6: {now:?}")
    }

    /// Returns the members.
    pub fn members(&self) -> Vec<NodeInfo> {
        todo!("R7")
    }

    /// Subscribes to the list of present members.
    pub fn subscribe(&self) -> watch::Receiver<Vec<NodeId>> {
        todo!("R7")
    }

    /// Holds an election among the members.
    pub async fn trigger_election(&mut self) {
        todo!("R8")
    }

    /// Returns the current leader.
    pub fn leader(&self) -> Option<NodeId> {
        todo!("R8")
    }

    /// Returns this node's shards.
    pub fn my_shards(&self) -> Vec<ShardId> {
        todo!("R8")
    }
}

// Extensions. The statement says whether they count.

impl LeaderElection {
    /// Extension: handles the response timeout and returns the messages to send.
    pub fn on_timeout(&mut self) -> Vec<(NodeId, ElectionMessage)> {
        todo!("R14")
    }
}

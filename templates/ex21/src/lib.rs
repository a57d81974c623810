//! EX21: single-leader, multi-leader and leaderless replication. Replace each `todo!()`, and choose
//! the private fields. The requirements are in the statement.

use std::collections::HashMap;
use std::sync::Arc;

use chrono::{DateTime, Utc};
use tokio::sync::RwLock;

/// A value as a node stores it.
#[derive(Clone)]
pub struct VersionedValue {
    /// The text that was written.
    pub value: String,
    /// The version, which is greater for a newer value.
    pub version: u64,
    /// The time of the write.
    pub timestamp: DateTime<Utc>,
}

/// The reason why a write is refused.
#[derive(Debug)]
pub enum ReplicationError {
    /// No leader can take the write (R1).
    NoLeader,
    /// Too few nodes can store the value.
    QuorumNotReached,
    /// The write conflicts with another write.
    ConflictDetected,
}

/// The followers that a leader waits for before it confirms a write.
#[derive(Clone)]
pub enum ReplicationMode {
    /// Waits for all followers (R2).
    Synchronous,
    /// Waits for no follower (R4).
    Asynchronous,
    /// Waits for some followers (R3).
    SemiSynchronous {
        /// The number of followers to wait for. The leader does not count.
        min_acks: usize,
    },
}

/// A node of a [`SingleLeaderCluster`].
#[derive(Clone)]
pub struct ReplicaNode {
    /// The node's ID, unique in its cluster.
    pub id: String,
    /// The node's copy of the data, by key. The checks read this map.
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    /// Whether the node is the leader. A node joins as a follower.
    pub is_leader: bool,
    /// The time that a write takes to reach this follower, in milliseconds (R15).
    pub replication_lag: u64,
}

/// A cluster in which one leader takes all writes, and passes them to its followers.
pub struct SingleLeaderCluster {}

impl SingleLeaderCluster {
    /// Creates a cluster without nodes, which replicates in this `mode`.
    pub fn new(mode: ReplicationMode) -> Self {
        drop(mode);
        todo!()
    }

    /// Elects a leader and returns its ID (R1, R6).
    pub async fn elect_leader(&self) -> Option<String> {
        todo!()
    }

    /// Writes to the leader and replicates as the mode requires (R2 to R5).
    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError> {
        todo!("write {key} {value}")
    }

    /// Returns the leader's value of a key (R6).
    pub async fn read_from_leader(&self, key: &str) -> Option<String> {
        todo!("read_from_leader {key}")
    }
}

/// A value that one of several leaders has accepted.
#[derive(Clone)]
pub struct ConflictableValue {
    /// The text that was written.
    pub value: String,
    /// The version, which is greater for a newer value.
    pub version: u64,
    /// The time of the write.
    pub timestamp: DateTime<Utc>,
    /// The ID of the leader that accepted the write.
    pub origin: String,
}

/// The way to make one value out of two conflicting values.
pub enum ConflictResolver {
    /// Keeps the value with the later `timestamp` (R7).
    LastWriteWins,
    /// Combines both values with this function (R8).
    Merge(Box<dyn Fn(&str, &str) -> String + Send + Sync>),
}

/// A node of a [`MultiLeaderCluster`].
pub struct LeaderNode {
    /// The node's ID, unique in its cluster.
    pub id: String,
    /// The node's copy of the data, by key. The checks read this map.
    pub data: Arc<RwLock<HashMap<String, ConflictableValue>>>,
    /// The name of the region that the leader serves.
    pub region: String,
}

/// A cluster in which several leaders take writes, which may conflict.
pub struct MultiLeaderCluster {}

impl MultiLeaderCluster {
    /// Creates a cluster without leaders, which resolves conflicts with `resolver`.
    pub fn new(resolver: ConflictResolver) -> Self {
        drop(resolver);
        todo!()
    }

    /// Resolves a conflict between two values (R7, R8).
    pub fn resolve_conflict(&self, v1: &ConflictableValue, v2: &ConflictableValue) -> ConflictableValue {
        todo!("resolve_conflict {} {}", v1.value, v2.value)
    }
}

/// A hint: a write that a node keeps for an unavailable node (R11).
#[derive(Clone)]
pub struct HintedWrite {
    /// The ID of the node that missed the write.
    pub target_node: String,
    /// The key that was written.
    pub key: String,
    /// The value to deliver, with its version.
    pub value: VersionedValue,
}

/// A node of a [`LeaderlessCluster`].
pub struct QuorumNode {
    /// The node's ID, unique in its cluster.
    pub id: String,
    /// The node's copy of the data, by key. The checks read this map.
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    /// Whether the node responds to reads and writes.
    pub available: bool,
    /// The hints that this node keeps for other nodes (R11).
    pub hints: Arc<RwLock<Vec<HintedWrite>>>,
}

/// A cluster in which each read and each write goes to a quorum of nodes.
pub struct LeaderlessCluster {
    /// `R`, the number of nodes in a read quorum.
    pub read_quorum: usize,
    /// `W`, the number of nodes in a write quorum.
    pub write_quorum: usize,
}

impl LeaderlessCluster {
    /// Creates a cluster to which `n` nodes will be added (R9).
    pub fn new(n: usize, r: usize, w: usize) -> Self {
        todo!("new {n} {r} {w}")
    }

    /// Writes to a quorum, which may be sloppy (R10, R11).
    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError> {
        todo!("write {key} {value}")
    }

    /// Reads from a quorum and repairs its nodes (R10, R12).
    pub async fn read(&self, key: &str) -> Option<String> {
        todo!("read {key}")
    }

    /// Brings the nodes to the same data (R13).
    pub async fn anti_entropy(&self) {
        todo!()
    }
}

// Methods that add nodes and make nodes fail.

impl SingleLeaderCluster {
    /// Adds an empty follower with a new ID, at any time.
    pub async fn add_node(&self, node: ReplicaNode) {
        todo!("add_node {}", node.id)
    }
}

impl LeaderlessCluster {
    /// Adds one of the `n` nodes, which may already hold data.
    pub async fn add_node(&self, node: QuorumNode) {
        todo!("add_node {}", node.id)
    }

    /// Sets whether a node responds, and delivers hints (R11).
    pub async fn set_available(&self, id: &str, available: bool) {
        todo!("set_available {id} {available}")
    }
}

// Extensions. The statement says whether they count.

impl SingleLeaderCluster {
    /// Removes a node (R16).
    pub async fn remove_node(&self, id: &str) {
        todo!("remove_node {id}")
    }
}

impl MultiLeaderCluster {
    /// Adds an empty leader (R17).
    pub async fn add_leader(&self, leader: LeaderNode) {
        todo!("add_leader {}", leader.id)
    }

    /// Writes to the named leader only (R17).
    pub async fn write(&self, leader: &str, key: String, value: String) -> Result<(), ReplicationError> {
        todo!("write {leader} {key} {value}")
    }

    /// Brings all leaders to the same data (R17).
    pub async fn replicate(&self) {
        todo!()
    }
}

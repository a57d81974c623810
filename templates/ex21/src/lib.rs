//! EX21: single-leader, multi-leader and leaderless replication. Replace each `todo!()`, and choose
//! the private fields. The requirements are in the statement.

use std::collections::HashMap;
use std::sync::Arc;

use chrono::{DateTime, Utc};
use tokio::sync::RwLock;

#[derive(Clone)]
pub struct VersionedValue {
    pub value: String,
    pub version: u64,
    pub timestamp: DateTime<Utc>,
}

#[derive(Debug)]
pub enum ReplicationError {
    NoLeader,
    QuorumNotReached,
    ConflictDetected,
}

#[derive(Clone)]
pub enum ReplicationMode {
    Synchronous,
    Asynchronous,
    SemiSynchronous { min_acks: usize },
}

#[derive(Clone)]
pub struct ReplicaNode {
    pub id: String,
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    pub is_leader: bool,
    pub replication_lag: u64,
}

pub struct SingleLeaderCluster {}

impl SingleLeaderCluster {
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

#[derive(Clone)]
pub struct ConflictableValue {
    pub value: String,
    pub version: u64,
    pub timestamp: DateTime<Utc>,
    pub origin: String,
}

pub enum ConflictResolver {
    LastWriteWins,
    Merge(Box<dyn Fn(&str, &str) -> String + Send + Sync>),
}

pub struct LeaderNode {
    pub id: String,
    pub data: Arc<RwLock<HashMap<String, ConflictableValue>>>,
    pub region: String,
}

pub struct MultiLeaderCluster {}

impl MultiLeaderCluster {
    pub fn new(resolver: ConflictResolver) -> Self {
        drop(resolver);
        todo!()
    }

    /// Resolves a conflict between two values (R7, R8).
    pub fn resolve_conflict(&self, v1: &ConflictableValue, v2: &ConflictableValue) -> ConflictableValue {
        todo!("resolve_conflict {} {}", v1.value, v2.value)
    }
}

#[derive(Clone)]
pub struct HintedWrite {
    pub target_node: String,
    pub key: String,
    pub value: VersionedValue,
}

pub struct QuorumNode {
    pub id: String,
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    pub available: bool,
    pub hints: Arc<RwLock<Vec<HintedWrite>>>,
}

pub struct LeaderlessCluster {
    pub read_quorum: usize,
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

// Declarations that complete the course text.

impl SingleLeaderCluster {
    pub async fn add_node(&self, node: ReplicaNode) {
        todo!("add_node {}", node.id)
    }
}

impl LeaderlessCluster {
    pub async fn add_node(&self, node: QuorumNode) {
        todo!("add_node {}", node.id)
    }

    /// Sets whether a node responds, and delivers hints (R11).
    pub async fn set_available(&self, id: &str, available: bool) {
        todo!("set_available {id} {available}")
    }
}

// Optional extensions. You may leave the rest of this file as it is, or delete it.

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

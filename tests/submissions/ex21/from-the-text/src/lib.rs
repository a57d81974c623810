//! Single-leader, multi-leader and leaderless replication, in memory.

use chrono::{DateTime, Utc};
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::{RwLock, mpsc};

#[derive(Clone)]
pub struct ReplicaNode {
    pub id: String,
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    pub is_leader: bool,
    pub replication_lag: u64,
}

#[derive(Clone)]
pub struct VersionedValue {
    pub value: String,
    pub version: u64,
    pub timestamp: DateTime<Utc>,
}

#[derive(Clone)]
pub enum ReplicationMode {
    Synchronous,
    Asynchronous,
    SemiSynchronous { min_acks: usize },
}

#[derive(Debug)]
pub enum ReplicationError {
    NoLeader,
    QuorumNotReached,
    ConflictDetected,
}

pub struct LeaderNode {
    pub id: String,
    pub data: Arc<RwLock<HashMap<String, ConflictableValue>>>,
    pub region: String,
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

pub struct QuorumNode {
    pub id: String,
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    pub available: bool,
    pub hints: Arc<RwLock<Vec<HintedWrite>>>,
}

#[derive(Clone)]
pub struct HintedWrite {
    pub target_node: String,
    pub key: String,
    pub value: VersionedValue,
}

type Table = HashMap<String, VersionedValue>;

impl VersionedValue {
    fn rank(&self) -> (u64, DateTime<Utc>, &str) {
        (self.version, self.timestamp, &self.value)
    }
}

/// Applying copies this way makes their order of arrival irrelevant.
fn keep_newest(table: &mut Table, key: &str, value: &VersionedValue) {
    if table.get(key).is_none_or(|old| old.rank() < value.rank()) {
        table.insert(key.to_owned(), value.clone());
    }
}

fn merge_table(into: &mut Table, from: &Table) {
    for (key, value) in from {
        keep_newest(into, key, value);
    }
}

pub struct SingleLeaderCluster {
    nodes: RwLock<Vec<ReplicaNode>>,
    replication_mode: ReplicationMode,
}

impl SingleLeaderCluster {
    pub fn new(mode: ReplicationMode) -> Self {
        Self {
            nodes: RwLock::default(),
            replication_mode: mode,
        }
    }

    /// Adds a follower, and brings it up to date with the leader.
    pub async fn add_node(&self, node: ReplicaNode) {
        let data = node.data.clone();
        let mut table = data.write().await;
        let mut nodes = self.nodes.write().await;
        if let Some(leader) = nodes.iter().find(|n| n.is_leader) {
            merge_table(&mut table, &*leader.data.read().await);
        }
        nodes.push(node);
    }

    /// Keeps a sitting leader, which has every write, or else picks the least lagging node.
    pub async fn elect_leader(&self) -> Option<String> {
        let mut nodes = self.nodes.write().await;
        let winner = nodes
            .iter_mut()
            .min_by_key(|n| (!n.is_leader, n.replication_lag))?;
        winner.is_leader = true;
        Some(winner.id.clone())
    }

    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError> {
        let nodes = self.nodes.read().await;
        let leader = nodes
            .iter()
            .find(|n| n.is_leader)
            .ok_or(ReplicationError::NoLeader)?;
        let followers = nodes.len() - 1;
        let needed = match self.replication_mode {
            ReplicationMode::Synchronous => followers,
            ReplicationMode::Asynchronous => 0,
            ReplicationMode::SemiSynchronous { min_acks } => min_acks,
        };
        if needed > followers {
            return Err(ReplicationError::QuorumNotReached);
        }
        let mut table = leader.data.write().await;
        let version = table.get(&key).map_or(1, |old| old.version + 1);
        let value = VersionedValue {
            value,
            version,
            timestamp: Utc::now(),
        };
        table.insert(key.clone(), value.clone());
        drop(table);

        let (ack, mut acks) = mpsc::unbounded_channel();
        for follower in nodes.iter().filter(|n| !n.is_leader) {
            let (data, ack) = (follower.data.clone(), ack.clone());
            let (key, value) = (key.clone(), value.clone());
            tokio::spawn(async move {
                keep_newest(&mut *data.write().await, &key, &value);
                let _ = ack.send(());
            });
        }
        drop((nodes, ack));
        for _ in 0..needed {
            acks.recv()
                .await
                .ok_or(ReplicationError::QuorumNotReached)?;
        }
        Ok(())
    }

    pub async fn read_from_leader(&self, key: &str) -> Option<String> {
        let nodes = self.nodes.read().await;
        let leader = nodes.iter().find(|n| n.is_leader)?;
        leader.data.read().await.get(key).map(|v| v.value.clone())
    }
}

impl ConflictableValue {
    fn rank(&self) -> (DateTime<Utc>, u64, &str, &str) {
        (self.timestamp, self.version, &self.origin, &self.value)
    }
}

pub struct MultiLeaderCluster {
    conflict_resolver: ConflictResolver,
}

impl MultiLeaderCluster {
    pub fn new(resolver: ConflictResolver) -> Self {
        Self {
            conflict_resolver: resolver,
        }
    }

    pub fn resolve_conflict(
        &self,
        v1: &ConflictableValue,
        v2: &ConflictableValue,
    ) -> ConflictableValue {
        match &self.conflict_resolver {
            ConflictResolver::LastWriteWins if v1.rank() > v2.rank() => v1.clone(),
            ConflictResolver::LastWriteWins => v2.clone(),
            ConflictResolver::Merge(merge) => ConflictableValue {
                value: merge(&v1.value, &v2.value),
                version: v1.version.max(v2.version) + 1,
                timestamp: v1.timestamp.max(v2.timestamp),
                origin: "merged".into(),
            },
        }
    }
}

pub struct LeaderlessCluster {
    nodes: RwLock<Vec<QuorumNode>>,
    read_quorum: usize,
    write_quorum: usize,
    last_version: AtomicU64,
}

fn reachable(nodes: &[QuorumNode]) -> Vec<&QuorumNode> {
    nodes.iter().filter(|n| n.available).collect()
}

async fn newest(nodes: &[&QuorumNode], key: &str) -> Option<VersionedValue> {
    let mut copies = Vec::new();
    for node in nodes {
        copies.extend(node.data.read().await.get(key).cloned());
    }
    copies.into_iter().max_by(|a, b| a.rank().cmp(&b.rank()))
}

async fn spread(nodes: &[&QuorumNode], key: &str, value: &VersionedValue) {
    for node in nodes {
        keep_newest(&mut *node.data.write().await, key, value);
    }
}

impl LeaderlessCluster {
    pub fn new(n: usize, r: usize, w: usize) -> Self {
        assert!(r + w > n, "Quorum condition: R + W > N");
        Self {
            nodes: RwLock::default(),
            read_quorum: r,
            write_quorum: w,
            last_version: AtomicU64::new(0),
        }
    }

    pub async fn add_node(&self, node: QuorumNode) {
        for value in node.data.read().await.values() {
            self.observe(value);
        }
        for hint in node.hints.read().await.iter() {
            self.observe(&hint.value);
        }
        self.nodes.write().await.push(node);
    }

    fn observe(&self, value: &VersionedValue) {
        self.last_version.fetch_max(value.version, Ordering::SeqCst);
    }

    pub async fn set_available(&self, id: &str, available: bool) {
        let mut nodes = self.nodes.write().await;
        if let Some(node) = nodes.iter_mut().find(|n| n.id == id) {
            node.available = available;
        }
        let up = reachable(&nodes);
        for holder in &up {
            let mut hints = holder.hints.write().await;
            for target in &up {
                for hint in hints.iter().filter(|h| h.target_node == target.id) {
                    let mut table = target.data.write().await;
                    keep_newest(&mut table, &hint.key, &hint.value);
                }
                hints.retain(|h| h.target_node != target.id);
            }
        }
    }

    /// Writes to the available nodes, and leaves a hint for each other one.
    /// The quorum is sloppy: hints count as copies.
    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError> {
        let nodes = self.nodes.read().await;
        let up = reachable(&nodes);
        if up.is_empty() || nodes.len() < self.write_quorum {
            return Err(ReplicationError::QuorumNotReached);
        }
        if let Some(current) = newest(&up, &key).await {
            self.observe(&current);
        }
        let version = self.last_version.fetch_add(1, Ordering::SeqCst) + 1;
        let value = VersionedValue {
            value,
            version,
            timestamp: Utc::now(),
        };
        spread(&up, &key, &value).await;
        let down: Vec<_> = nodes.iter().filter(|n| !n.available).collect();
        for (target, holder) in down.iter().zip(up.iter().cycle()) {
            holder.hints.write().await.push(HintedWrite {
                target_node: target.id.clone(),
                key: key.clone(),
                value: value.clone(),
            });
        }
        Ok(())
    }

    /// Returns the newest reachable copy, and repairs stale or missing ones.
    pub async fn read(&self, key: &str) -> Option<String> {
        let nodes = self.nodes.read().await;
        let up = reachable(&nodes);
        if up.len() < self.read_quorum {
            return None;
        }
        let latest = newest(&up, key).await?;
        spread(&up, key, &latest).await;
        Some(latest.value)
    }

    /// Makes all available nodes agree on every key.
    pub async fn anti_entropy(&self) {
        let nodes = self.nodes.read().await;
        let up = reachable(&nodes);
        let mut union = Table::new();
        for node in &up {
            merge_table(&mut union, &*node.data.read().await);
        }
        for node in &up {
            merge_table(&mut *node.data.write().await, &union);
        }
    }
}

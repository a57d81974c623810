//! Leaderless replication with overlapping read and write quorums.

mod hints;

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::sync::RwLock;

pub use hints::HintedWrite;

use crate::ReplicationError;
use crate::value::{VersionedValue, keep_newest};

/// A replica in a leaderless cluster.
#[derive(Clone, Debug)]
pub struct QuorumNode {
    /// The node ID.
    pub id: String,
    /// The node's copy of the data.
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    /// Whether the node is reachable.
    pub available: bool,
    /// Writes stored on behalf of unavailable nodes.
    pub hints: Arc<RwLock<Vec<HintedWrite>>>,
}

/// A cluster of `N` nodes with read quorum `R` and write quorum `W`.
#[derive(Debug)]
pub struct LeaderlessCluster {
    nodes: RwLock<Vec<QuorumNode>>,
    /// `R`, the number of nodes that must answer a read.
    pub read_quorum: usize,
    /// `W`, the number of nodes that must acknowledge a write.
    pub write_quorum: usize,
    /// The greatest version on any node. All clients share this counter. Real systems use clocks or
    /// version vectors instead (Dynamo, section 4.4).
    version: AtomicU64,
}

impl LeaderlessCluster {
    /// Creates an empty cluster configured for `n` nodes.
    ///
    /// # Panics
    ///
    /// Panics if the quorums need not overlap (`r + w <= n`).
    pub fn new(n: usize, r: usize, w: usize) -> Self {
        assert!(r + w > n, "{r} and {w} of {n} nodes need not have one in common");
        Self {
            nodes: RwLock::default(),
            read_quorum: r,
            write_quorum: w,
            version: AtomicU64::new(0),
        }
    }

    /// Adds a node with the data that it holds. Later writes get greater versions than that data.
    pub async fn add_node(&self, node: QuorumNode) {
        for held in node.data.read().await.values() {
            self.version.fetch_max(held.version, Ordering::Relaxed);
        }
        self.nodes.write().await.push(node);
    }

    /// Marks a node as available or not. A recovering node receives the hints stored for it and
    /// delivers those it stored for others.
    pub async fn set_available(&self, id: &str, available: bool) {
        let mut nodes = self.nodes.write().await;
        if let Some(node) = nodes.iter_mut().find(|node| node.id == id) {
            node.available = available;
        }
        hints::deliver_hints(&nodes).await;
    }

    /// Writes to every available node. Fails only if there is none.
    ///
    /// With fewer than `W` available, this uses a sloppy quorum: it stores hints for the
    /// unavailable nodes, and reads may miss the write until those recover.
    pub async fn write(&self, key: String, value: String) -> Result<(), ReplicationError> {
        let nodes = self.nodes.read().await;
        let present = nodes.iter().filter(|node| node.available).count();
        if present == 0 {
            return Err(ReplicationError::QuorumNotReached);
        }
        let version = self.version.fetch_add(1, Ordering::Relaxed) + 1;
        let value = VersionedValue::new(value, version);
        for node in nodes.iter().filter(|node| node.available) {
            keep_newest(&node.data, &key, &value).await;
        }
        if present < self.write_quorum {
            hints::store_hints(&nodes, &key, &value).await;
        }
        Ok(())
    }

    /// Returns the newest value on the available nodes, and copies it to those that lack it (read
    /// repair). Returns `None` if the key is absent or fewer than `R` nodes are available.
    pub async fn read(&self, key: &str) -> Option<String> {
        let nodes = self.nodes.read().await;
        let present: Vec<&QuorumNode> = nodes.iter().filter(|node| node.available).collect();
        if present.len() < self.read_quorum {
            return None;
        }
        let mut newest: Option<VersionedValue> = None;
        for node in &present {
            if let Some(held) = node.data.read().await.get(key) {
                newest = Some(newer(newest, held));
            }
        }
        let newest = newest?;
        for node in &present {
            keep_newest(&node.data, key, &newest).await;
        }
        Some(newest.value)
    }

    /// Synchronizes the available nodes so that each has the newest value of every key.
    ///
    /// Real systems compare Merkle trees and exchange only the differences (Dynamo, section 4.7).
    pub async fn anti_entropy(&self) {
        let nodes = self.nodes.read().await;
        let present = || nodes.iter().filter(|node| node.available);
        let mut newest: HashMap<String, VersionedValue> = HashMap::new();
        for node in present() {
            for (key, held) in node.data.read().await.iter() {
                let known = newest.remove(key);
                newest.insert(key.clone(), newer(known, held));
            }
        }
        for node in present() {
            for (key, value) in &newest {
                keep_newest(&node.data, key, value).await;
            }
        }
    }
}

/// Returns the value with the higher version, preferring `known` on a tie.
fn newer(known: Option<VersionedValue>, held: &VersionedValue) -> VersionedValue {
    match known {
        Some(known) if known.version >= held.version => known,
        _ => held.clone(),
    }
}

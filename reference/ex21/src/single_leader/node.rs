//! The nodes of a single-leader cluster.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::RwLock;
use tokio::sync::mpsc::unbounded_channel;

use super::stream::{Acks, Entries, ReplicationStream};
use crate::value::VersionedValue;

/// The public state of a node in a single-leader cluster.
#[derive(Clone, Debug)]
pub struct ReplicaNode {
    /// The node ID.
    pub id: String,
    /// The node's copy of the data.
    pub data: Arc<RwLock<HashMap<String, VersionedValue>>>,
    /// Whether the node is the leader.
    pub is_leader: bool,
    /// How many milliseconds a write takes to arrive here.
    pub replication_lag: u64,
}

/// A node and its incoming replication stream.
#[derive(Debug)]
pub(super) struct Replica {
    pub(super) node: ReplicaNode,
    stream: ReplicationStream,
}

impl Replica {
    /// Opens a stream to `node`.
    pub(super) fn new(node: ReplicaNode) -> Self {
        let stream = ReplicationStream::open(Arc::clone(&node.data));
        Self { node, stream }
    }

    /// Sends entries that reach this node after its replication lag.
    pub(super) fn send(&self, entries: Entries, acks: Acks) {
        let lag = Duration::from_millis(self.node.replication_lag);
        self.stream.send(entries, lag, acks);
    }

    /// Discards the writes that are on their way to this node, and opens a new stream.
    pub(super) fn reconnect(&mut self) {
        self.stream.cut();
        self.stream = ReplicationStream::open(Arc::clone(&self.node.data));
    }

    /// Sends the leader's snapshot to this node, ignoring the acknowledgement.
    pub(super) fn catch_up(&self, snapshot: Entries) {
        let (nobody, _) = unbounded_channel();
        self.send(snapshot, nobody);
    }

    /// Returns a copy of the node's data.
    pub(super) async fn snapshot(&self) -> Entries {
        let data = self.node.data.read().await;
        data.iter().map(|(key, value)| (key.clone(), value.clone())).collect()
    }

    /// The version of the newest write that it has; 0 if it has none.
    pub(super) async fn newest_version(&self) -> u64 {
        let data = self.node.data.read().await;
        data.values().map(|value| value.version).max().unwrap_or(0)
    }
}

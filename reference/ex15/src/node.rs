//! Node and shard IDs, and per-node membership data.

use std::collections::HashMap;
use std::time::Instant;

/// The ID of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u64);

/// The ID of a shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ShardId(pub u32);

/// A member's state, as seen by the local node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NodeState {
    /// The node is joining the cluster.
    Joining,
    /// The node is considered alive.
    Healthy,
    /// The node's heartbeat is overdue.
    Suspected,
    /// The node was still overdue on a later check and is considered failed.
    Unreachable,
    /// The node is leaving the cluster.
    Leaving,
    /// The node has left the cluster.
    Left,
}

impl NodeState {
    /// Returns whether a node in this state is in the published membership and can own shards.
    pub(crate) fn is_present(&self) -> bool {
        matches!(self, Self::Joining | Self::Healthy | Self::Suspected)
    }
}

/// Information about a cluster member.
#[derive(Debug, Clone)]
pub struct NodeInfo {
    /// The node's ID.
    pub id: NodeId,
    /// The address as `host:port`, or empty if unknown.
    pub addr: String,
    /// The membership state.
    pub state: NodeState,
    /// The time of the latest heartbeat.
    pub last_heartbeat: Instant,
    /// The shards assigned to the node.
    pub shards: Vec<ShardId>,
    /// Arbitrary key-value metadata.
    pub metadata: HashMap<String, String>,
}

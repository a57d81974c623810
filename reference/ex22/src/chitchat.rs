//! Per-node key-value state, replicated by gossip.

use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::RwLock;

/// A node's view of the cluster: each node writes its own keys, and reads those of all.
#[derive(Debug)]
pub struct ChitchatCluster {
    /// The name of this node.
    pub node_id: String,
    /// This node's copy of the cluster state.
    pub state: Arc<RwLock<ClusterState>>,
}

/// The last known state of every node.
#[derive(Clone, Debug, Default)]
pub struct ClusterState {
    /// Node states by node ID.
    pub nodes: HashMap<String, NodeState>,
}

/// The key-value pairs published by one node.
#[derive(Clone, Debug)]
pub struct NodeState {
    /// The node ID.
    pub id: String,
    /// The published keys and values.
    pub key_values: HashMap<String, String>,
    /// Incremented on each write. Only the owning node writes, so one counter orders all its states
    /// (van Renesse et al., *Efficient Reconciliation and Flow Control for Anti-Entropy Protocols*,
    /// 2008, section 2).
    pub version: u64,
}

impl ChitchatCluster {
    /// Creates a view that contains only this node.
    pub fn new(node_id: String) -> Self {
        let own = NodeState {
            id: node_id.clone(),
            key_values: HashMap::new(),
            version: 0,
        };
        let nodes = HashMap::from([(node_id.clone(), own)]);
        Self {
            node_id,
            state: Arc::new(RwLock::new(ClusterState { nodes })),
        }
    }

    /// Returns this node's own state.
    pub async fn self_node_state(&self) -> Option<NodeState> {
        self.state.read().await.nodes.get(&self.node_id).cloned()
    }

    /// Writes a key of this node.
    pub async fn set(&self, key: String, value: String) {
        let mut state = self.state.write().await;
        if let Some(own) = state.nodes.get_mut(&self.node_id) {
            own.key_values.insert(key, value);
            own.version += 1;
        }
    }

    /// Returns the last known state of every node.
    pub async fn node_states(&self) -> HashMap<String, NodeState> {
        self.state.read().await.nodes.clone()
    }

    /// Merges in the node states that are unknown here or have a higher version.
    pub async fn merge(&self, other_state: &ClusterState) {
        let mut state = self.state.write().await;
        for (id, heard) in &other_state.nodes {
            match state.nodes.get(id) {
                Some(known) if known.version >= heard.version => {}
                _ => {
                    state.nodes.insert(id.clone(), heard.clone());
                }
            }
        }
    }
}

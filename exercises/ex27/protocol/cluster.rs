//! The nodes of a simulated cluster, and their observable state.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::Entry;

/// The ID of a node minus one, modulo the cluster size.
pub type NodeIndex = u8;

/// A set of nodes: bit `k` stands for the node with index `k`.
pub type NodeSet = u8;

/// Returns the nodes of `set`, in ascending order.
pub fn members(set: NodeSet) -> Vec<NodeIndex> {
    let mut nodes = Vec::new();
    for node in 0..NodeSet::BITS as NodeIndex {
        if set & (1 << node) != 0 {
            nodes.push(node);
        }
    }
    nodes
}

/// Returns the name of a node in reports: `n1` for index 0.
pub fn node_name(node: NodeIndex) -> String {
    format!("n{}", u16::from(node) + 1)
}

/// A `RaftState`.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Role {
    /// Follows.
    #[default]
    Follower,
    /// Asks for votes.
    Candidate,
    /// Leads.
    Leader,
}

/// The observable state of a node in the cluster.
#[derive(Default, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NodeState {
    /// The node.
    pub node: NodeIndex,
    /// The node's role.
    pub role: Role,
    /// The node's term.
    pub term: u64,
    /// The node's commit index.
    pub commit: u64,
    /// The entries that no snapshot covers.
    pub entries: Vec<Entry>,
    /// The state machine: all commands that the node has applied.
    pub applied: Vec<u8>,
}

/// The states of the nodes that took part in a step.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStates(pub Vec<NodeState>);

impl fmt::Debug for NodeState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?} t{}", node_name(self.node), self.role, self.term)?;
        write!(f, " {:?} commit {} state {:?}", self.entries, self.commit, self.applied)
    }
}

impl fmt::Debug for NodeStates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nodes: Vec<String> = self.0.iter().map(|state| format!("{state:?}")).collect();
        f.write_str(&nodes.join("; "))
    }
}

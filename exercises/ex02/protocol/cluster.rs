//! The nodes of a simulated cluster, and the effects of a step on these nodes.

use serde::{Deserialize, Serialize};

use crate::{Entry, common_prefix_len};

/// The ID of a node minus one, modulo the cluster size.
pub type NodeIndex = u8;

/// A set of nodes of a cluster: bit `k` stands for the node with index `k`.
pub type NodeSet = u8;

/// Returns the nodes in `set`, in ascending order.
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

/// The variants of `RaftState`.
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

/// The state of a node apart from its log. The default is the state of a new node.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeState {
    /// The role.
    pub role: Role,
    /// The current term.
    pub term: u64,
    /// The commit index.
    pub commit: u64,
}

/// A change to a log.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogChange {
    /// The length of the unchanged prefix.
    pub kept: usize,
    /// The entries after that prefix.
    pub entries: Vec<Entry>,
}

/// The new state of a node that a step has changed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeUpdate {
    /// The node.
    pub node: NodeIndex,
    /// The role, term and commit index.
    pub state: NodeState,
    /// The change to the log, if any.
    pub log: Option<LogChange>,
    /// The entries that the node applied during the step.
    pub applied: Vec<Entry>,
}

/// The state of a node that the driver has last reported to the judge.
#[derive(Debug, Clone, Default)]
pub struct Reported {
    state: NodeState,
    log: Vec<Entry>,
}

impl Reported {
    /// Records the current `state` and `log` of a node. Returns the difference from the last
    /// report, or `None` if nothing has changed and nothing was `applied`.
    pub fn update(
        &mut self,
        node: NodeIndex,
        state: NodeState,
        log: Vec<Entry>,
        applied: Vec<Entry>,
    ) -> Option<NodeUpdate> {
        let mut log_change = None;
        if log != self.log {
            let kept = common_prefix_len(&self.log, &log);
            let entries = log[kept..].to_vec();
            log_change = Some(LogChange { kept, entries });
        }

        let is_unchanged = state == self.state && log_change.is_none() && applied.is_empty();
        if is_unchanged {
            return None;
        }

        self.state = state;
        self.log = log;
        Some(NodeUpdate {
            node,
            state,
            log: log_change,
            applied,
        })
    }
}

/// A vote that was granted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Vote {
    /// The voter.
    pub voter: NodeIndex,
    /// The candidate.
    pub candidate: NodeIndex,
    /// The term of the election.
    pub term: u64,
}

/// The effects of a cluster step.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Effects {
    /// The nodes that changed.
    pub nodes: Vec<NodeUpdate>,
    /// The votes that were granted, including the votes of candidates for themselves.
    pub votes: Vec<Vote>,
    /// Whether the call was skipped because its timer was not running.
    pub skipped: bool,
}

/// The effects of a proposal.
#[derive(Default, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// The index of the command, if the node accepted the command.
    pub index: Option<u64>,
    /// The nodes that changed.
    pub nodes: Vec<NodeUpdate>,
}

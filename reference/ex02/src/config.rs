//! Node configuration and derived values: peers, majority size and timeouts.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use crate::{NodeId, Term};

/// The configuration of one node. It does not change.
#[derive(Debug, Clone)]
pub struct RaftConfig {
    /// This node's ID.
    pub node_id: NodeId,
    /// All nodes of the cluster, this one included.
    pub cluster: Vec<NodeId>,
    /// The shortest election timeout, in milliseconds.
    pub election_timeout_min: u64,
    /// The longest election timeout, in milliseconds.
    pub election_timeout_max: u64,
    /// The time between heartbeats, in milliseconds.
    pub heartbeat_interval: u64,
}

impl RaftConfig {
    /// The other nodes.
    pub(crate) fn peers(&self) -> impl Iterator<Item = NodeId> {
        self.cluster.iter().copied().filter(|node| *node != self.node_id)
    }

    /// Returns the size of the smallest majority of the cluster.
    pub(crate) fn majority(&self) -> usize {
        self.cluster.len() / 2 + 1
    }

    /// Returns this node's election timeout for `term`, within the inclusive configured range.
    ///
    /// Randomized timeouts make split votes rare (section 5.2). Hashing the node ID and term varies
    /// the timeout between elections while keeping runs deterministic.
    pub(crate) fn election_timeout(&self, term: Term) -> Duration {
        let width = self.election_timeout_max.saturating_sub(self.election_timeout_min);
        let mut hasher = DefaultHasher::new();
        (self.node_id, term).hash(&mut hasher);
        let offset = hasher.finish() % (width + 1);
        Duration::from_millis(self.election_timeout_min + offset)
    }

    /// The time until the next heartbeat.
    pub(crate) fn heartbeat(&self) -> Duration {
        Duration::from_millis(self.heartbeat_interval)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn config(nodes: u64, min: u64, max: u64) -> RaftConfig {
        RaftConfig {
            node_id: 1,
            cluster: (1..=nodes).collect(),
            election_timeout_min: min,
            election_timeout_max: max,
            heartbeat_interval: 50,
        }
    }

    #[test]
    fn two_majorities_share_a_node() {
        for nodes in 1..10 {
            let majority = config(nodes, 1, 1).majority();
            assert!(2 * majority > nodes as usize);
            assert!(2 * (majority - 1) <= nodes as usize);
        }
    }

    #[test]
    fn timeouts_fill_their_range() {
        let config = config(3, 10, 14);
        let drawn: BTreeSet<_> = (0..200).map(|term| config.election_timeout(term).as_millis()).collect();
        assert_eq!(drawn, BTreeSet::from([10, 11, 12, 13, 14]));
    }
}

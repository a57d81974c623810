//! A fixed number of partitions, usually far more than nodes. Rebalancing moves whole partitions.

use std::collections::BTreeMap;

/// A fixed number of partitions and their nodes.
pub struct FixedPartitionScheme {
    num_partitions: u32,
    nodes: BTreeMap<u32, String>,
}

impl FixedPartitionScheme {
    /// Creates `num_partitions` unassigned partitions.
    #[must_use]
    pub fn new(num_partitions: u32) -> Self {
        Self {
            num_partitions,
            nodes: BTreeMap::new(),
        }
    }

    /// Assigns a partition to `node`, replacing any previous assignment. Out-of-range IDs are
    /// ignored.
    pub fn assign_partition(&mut self, partition: u32, node: String) {
        if partition < self.num_partitions {
            self.nodes.insert(partition, node);
        }
    }

    /// Returns the node assigned to `partition`, if any.
    #[must_use]
    pub fn get_node(&self, partition: u32) -> Option<&String> {
        self.nodes.get(&partition)
    }
}

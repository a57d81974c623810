//! Maps keys to nodes.

use crate::partitioner::{PartitionKey, Partitioner};
use std::collections::{BTreeMap, BTreeSet};

/// A routing table from partitions to nodes. Moving a partition changes only this table.
pub struct PartitionRouter {
    nodes: BTreeMap<u32, String>,
    partitioner: Partitioner,
}

impl PartitionRouter {
    /// Creates a router with an empty routing table.
    #[must_use]
    pub fn new(partitioner: Partitioner) -> Self {
        Self {
            nodes: BTreeMap::new(),
            partitioner,
        }
    }

    /// Routes `partition` to `node`.
    pub fn update_routing(&mut self, partition: u32, node: String) {
        self.nodes.insert(partition, node);
    }

    /// Returns the node for `key`, or `None` if its partition is unassigned.
    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String> {
        self.nodes.get(&self.partitioner.partition_for_key(key))
    }

    /// Returns the nodes that host a partition, sorted and without duplicates.
    #[must_use]
    pub fn all_nodes(&self) -> Vec<&String> {
        let nodes: BTreeSet<&String> = self.nodes.values().collect();
        nodes.into_iter().collect()
    }
}

//! EX01: consistent hashing.
//!
//! Replace each `todo!()` and choose the internal structure of [`ConsistentHashRing`]. Keep the
//! names and types of this interface; the requirements are in the statement. You may split the code
//! into modules, provided that you re-export everything here.

use std::collections::{HashMap, HashSet};

/// The ring's configuration.
#[derive(Debug, Clone)]
pub struct ConsistentHashConfig {
    /// The number of virtual nodes of a physical node of weight 1.
    pub virtual_nodes: usize,
    /// The number of physical nodes that hold a key, including the primary.
    pub replication_factor: usize,
}

impl Default for ConsistentHashConfig {
    /// 150 virtual nodes per node and three copies of each key.
    fn default() -> Self {
        Self {
            virtual_nodes: 150,
            replication_factor: 3,
        }
    }
}

/// A physical node.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct PhysicalNode {
    /// The node's name, unique in the ring.
    pub id: String,
    /// The node's address, which the ring only stores.
    pub address: String,
    /// The node's weight, which multiplies its number of virtual nodes.
    pub weight: u32,
}

/// A consistent hash ring.
pub struct ConsistentHashRing {
    // Your choice: the ring itself (a `BTreeMap`?), the members, the configuration, ...
}

/// The nodes responsible for a key.
#[derive(Debug, Clone)]
pub struct LookupResult {
    /// The primary node.
    pub primary: PhysicalNode,
    /// The other nodes that hold a copy, all distinct.
    pub replicas: Vec<PhysicalNode>,
    /// The position on the ring, from 0.0 to 1.0.
    pub ring_position: f64,
}

/// The distribution of a set of keys over the nodes.
#[derive(Debug, Clone)]
pub struct DistributionStats {
    /// The number of keys for which each node is the primary.
    pub keys_per_node: HashMap<String, usize>,
    /// The standard deviation of those numbers.
    pub standard_deviation: f64,
    /// The standard deviation divided by the mean.
    pub coefficient_of_variation: f64,
}

impl ConsistentHashRing {
    /// Creates a ring without nodes.
    pub fn new(config: ConsistentHashConfig) -> Self {
        todo!("new {config:?}")
    }

    /// Adds a physical node (R2, R10). Returns what must migrate to it, in the interpretation of
    /// your choice.
    pub fn add_node(&mut self, node: PhysicalNode) -> HashSet<u64> {
        todo!("add_node {node:?}")
    }

    /// Removes a node (R6, R10). Returns what must be redistributed.
    pub fn remove_node(&mut self, node_id: &str) -> HashSet<u64> {
        todo!("remove_node {node_id}")
    }

    /// Returns the nodes responsible for a key (R3, R5), or `None` if the ring has no nodes.
    pub fn lookup(&self, key: &str) -> Option<LookupResult> {
        todo!("lookup {key}")
    }

    /// Returns the nodes responsible for position `hash` (R3, R5).
    pub fn lookup_hash(&self, hash: u64) -> Option<LookupResult> {
        todo!("lookup_hash {hash}")
    }

    /// Returns the physical nodes in the ring, in any order (R10).
    pub fn nodes(&self) -> Vec<&PhysicalNode> {
        todo!()
    }

    /// Returns the number of physical nodes (R10).
    pub fn node_count(&self) -> usize {
        todo!()
    }

    /// Returns the distribution of the given keys (R9).
    pub fn distribution_stats(&self, keys: &[String]) -> DistributionStats {
        todo!("distribution_stats {keys:?}")
    }

    /// Returns the fraction of keys whose primary would change if `node` joined (R7).
    pub fn simulate_add(&self, node: &PhysicalNode, sample_keys: &[String]) -> f64 {
        todo!("simulate_add {node:?} {sample_keys:?}")
    }

    /// Returns the fraction of keys whose primary would change if `node_id` left (R7).
    pub fn simulate_remove(&self, node_id: &str, sample_keys: &[String]) -> f64 {
        todo!("simulate_remove {node_id} {sample_keys:?}")
    }

    /// Returns all ring positions, each with a string of your choice (R2).
    pub fn ring_debug(&self) -> Vec<(u64, String)> {
        todo!()
    }
}

/// Returns a key's position: its SHA-256 digest, truncated to 64 bits (R1).
pub fn hash_key(key: &str) -> u64 {
    todo!("hash_key {key}")
}

/// Returns a virtual node's position (R1).
pub fn hash_vnode(node_id: &str, vnode_index: usize) -> u64 {
    todo!("hash_vnode {node_id} {vnode_index}")
}

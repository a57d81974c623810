//! Consistent hashing with weighted virtual nodes.

use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::{Arc, RwLock};

#[derive(Debug, Clone)]
pub struct ConsistentHashConfig {
    pub virtual_nodes: usize,
    pub replication_factor: usize,
}

impl Default for ConsistentHashConfig {
    fn default() -> Self {
        Self {
            virtual_nodes: 150,
            replication_factor: 3,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct PhysicalNode {
    pub id: String,
    pub address: String,
    pub weight: u32,
}

#[derive(Debug, Clone)]
pub struct ConsistentHashRing {
    config: ConsistentHashConfig,
    ring: BTreeMap<u64, String>,
    nodes: BTreeMap<String, PhysicalNode>,
}

#[derive(Debug, Clone)]
pub struct LookupResult {
    pub primary: PhysicalNode,
    pub replicas: Vec<PhysicalNode>,
    pub ring_position: f64,
}

#[derive(Debug, Clone)]
pub struct DistributionStats {
    pub keys_per_node: HashMap<String, usize>,
    pub standard_deviation: f64,
    pub coefficient_of_variation: f64,
}

pub type SharedRing = Arc<RwLock<ConsistentHashRing>>;

impl ConsistentHashRing {
    pub fn new(config: ConsistentHashConfig) -> Self {
        Self {
            config,
            ring: BTreeMap::new(),
            nodes: BTreeMap::new(),
        }
    }

    pub fn into_shared(self) -> SharedRing {
        Arc::new(RwLock::new(self))
    }

    /// Adds or replaces a node. The ring stores no keys, so this returns the ends of the arcs it takes.
    pub fn add_node(&mut self, node: PhysicalNode) -> HashSet<u64> {
        self.remove_node(&node.id);
        let count = self.config.virtual_nodes * node.weight as usize;
        let points: HashSet<u64> = (0..count).map(|i| hash_vnode(&node.id, i)).collect();
        self.ring
            .extend(points.iter().map(|&p| (p, node.id.clone())));
        self.nodes.insert(node.id.clone(), node);
        points
    }

    /// Returns the ends of the arcs that the node gives up.
    pub fn remove_node(&mut self, node_id: &str) -> HashSet<u64> {
        let mut freed = HashSet::new();
        if self.nodes.remove(node_id).is_some() {
            self.ring.retain(|&point, owner| {
                if owner == node_id {
                    freed.insert(point);
                }
                owner != node_id
            });
        }
        freed
    }

    pub fn lookup(&self, key: &str) -> Option<LookupResult> {
        self.lookup_hash(hash_key(key))
    }

    pub fn lookup_hash(&self, hash: u64) -> Option<LookupResult> {
        let copies = self.config.replication_factor.max(1).min(self.nodes.len());
        let mut owners = Vec::new();
        for id in self.clockwise(hash) {
            if !owners.contains(&id) {
                owners.push(id);
            }
            if owners.len() == copies {
                break;
            }
        }
        let mut owners = owners.into_iter().map(|id| self.nodes[id].clone());
        Some(LookupResult {
            primary: owners.next()?,
            replicas: owners.collect(),
            ring_position: hash as f64 / u64::MAX as f64,
        })
    }

    pub fn nodes(&self) -> Vec<&PhysicalNode> {
        self.nodes.values().collect()
    }

    pub fn node_count(&self) -> usize {
        self.nodes.len()
    }

    pub fn distribution_stats(&self, keys: &[String]) -> DistributionStats {
        let mut keys_per_node: HashMap<String, usize> =
            self.nodes.keys().map(|id| (id.clone(), 0)).collect();
        for id in keys.iter().filter_map(|k| self.owner(k)) {
            *keys_per_node.entry(id.clone()).or_default() += 1;
        }
        let n = keys_per_node.len().max(1) as f64;
        let mean = keys_per_node.values().sum::<usize>() as f64 / n;
        let squares: f64 = keys_per_node
            .values()
            .map(|&c| (c as f64 - mean).powi(2))
            .sum();
        let standard_deviation = (squares / n).sqrt();
        DistributionStats {
            keys_per_node,
            standard_deviation,
            coefficient_of_variation: if mean > 0.0 {
                standard_deviation / mean
            } else {
                0.0
            },
        }
    }

    /// Fraction (0 to 1) of the sample whose primary would change.
    pub fn simulate_add(&self, node: &PhysicalNode, sample_keys: &[String]) -> f64 {
        let mut after = self.clone();
        after.add_node(node.clone());
        self.moved_fraction(&after, sample_keys)
    }

    pub fn simulate_remove(&self, node_id: &str, sample_keys: &[String]) -> f64 {
        let mut after = self.clone();
        after.remove_node(node_id);
        self.moved_fraction(&after, sample_keys)
    }

    pub fn ring_debug(&self) -> Vec<(u64, String)> {
        self.ring.iter().map(|(&p, id)| (p, id.clone())).collect()
    }

    fn clockwise(&self, hash: u64) -> impl Iterator<Item = &String> {
        let wrapped = self.ring.range(..hash);
        self.ring.range(hash..).chain(wrapped).map(|(_, id)| id)
    }

    fn owner(&self, key: &str) -> Option<&String> {
        self.clockwise(hash_key(key)).next()
    }

    fn moved_fraction(&self, after: &Self, keys: &[String]) -> f64 {
        let moved = keys.iter().filter(|k| self.owner(k) != after.owner(k));
        moved.count() as f64 / keys.len().max(1) as f64
    }
}

pub fn hash_key(key: &str) -> u64 {
    let digest = Sha256::digest(key.as_bytes());
    u64::from_be_bytes(digest[..8].try_into().expect("eight bytes"))
}

pub fn hash_vnode(node_id: &str, vnode_index: usize) -> u64 {
    hash_key(&format!("{node_id}#{vnode_index}"))
}

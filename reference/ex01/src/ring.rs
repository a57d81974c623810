//! The hash ring: membership and key lookup.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use crate::{hash_key, hash_vnode};

/// Virtual node and replication settings.
#[derive(Debug, Clone)]
pub struct ConsistentHashConfig {
    /// Virtual nodes per unit of weight. Node loads vary by about `1 / √virtual_nodes`.
    pub virtual_nodes: usize,
    /// The number of physical nodes that store each key, including the primary. 0 is treated as 1.
    pub replication_factor: usize,
}

/// A machine of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct PhysicalNode {
    /// The unique node ID, from which ring positions are derived.
    pub id: String,
    /// The network address. The ring does not interpret it.
    pub address: String,
    /// The multiplier for the number of virtual nodes. A node with weight 0 receives no keys.
    pub weight: u32,
}

/// The nodes that store a key.
#[derive(Debug, Clone)]
pub struct LookupResult {
    /// The node responsible for the key.
    pub primary: PhysicalNode,
    /// The other nodes that store a copy, in failover order.
    pub replicas: Vec<PhysicalNode>,
    /// The key's position on the ring, scaled to 0.0 to 1.0.
    pub ring_position: f64,
}

/// A consistent hash ring of physical nodes.
#[derive(Debug, Clone)]
pub struct ConsistentHashRing {
    config: ConsistentHashConfig,
    /// Nodes by ID. `points` shares these `Arc`s, so lookups can compare nodes by pointer.
    pub(crate) nodes: BTreeMap<String, Arc<PhysicalNode>>,
    /// Maps each virtual node's position to its physical node.
    points: BTreeMap<u64, Arc<PhysicalNode>>,
}

impl Default for ConsistentHashConfig {
    /// Uses 150 virtual nodes and a replication factor of 3.
    fn default() -> Self {
        Self {
            virtual_nodes: 150,
            replication_factor: 3,
        }
    }
}

impl ConsistentHashRing {
    /// Creates an empty ring.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing};
    ///
    /// let ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    /// assert!(ring.lookup("key").is_none());
    /// ```
    pub fn new(config: ConsistentHashConfig) -> Self {
        Self {
            config,
            nodes: BTreeMap::new(),
            points: BTreeMap::new(),
        }
    }

    /// Adds `node`, replacing any node with the same ID.
    ///
    /// Returns the positions of its virtual nodes. The caller must migrate the keys between each
    /// position and the preceding point to `node`.
    ///
    /// If two positions collide (probability about 3e-8 with a million points), the node added last
    /// owns the point.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
    ///
    /// let config = ConsistentHashConfig { virtual_nodes: 100, replication_factor: 1 };
    /// let mut ring = ConsistentHashRing::new(config);
    /// let moved = ring.add_node(PhysicalNode { id: "a".into(), address: "10.0.0.1:80".into(), weight: 2 });
    /// assert_eq!(moved.len(), 200);
    /// ```
    pub fn add_node(&mut self, node: PhysicalNode) -> HashSet<u64> {
        self.release(&node.id);
        let node = Arc::new(node);
        self.nodes.insert(node.id.clone(), Arc::clone(&node));
        let claimed: HashSet<u64> = self.positions(&node).collect();
        self.points
            .extend(claimed.iter().map(|&position| (position, Arc::clone(&node))));
        claimed
    }

    /// Removes the node `node_id`, if present.
    ///
    /// Returns the positions of its virtual nodes. The caller must migrate the keys between each
    /// position and the preceding point to the next node on the ring.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing};
    ///
    /// let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    /// assert!(ring.remove_node("nobody").is_empty());
    /// ```
    pub fn remove_node(&mut self, node_id: &str) -> HashSet<u64> {
        self.release(node_id)
    }

    /// Removes a member and its points, and returns the positions of the points.
    fn release(&mut self, node_id: &str) -> HashSet<u64> {
        let Some(node) = self.nodes.remove(node_id) else {
            return HashSet::new();
        };
        let released: HashSet<u64> = self.positions(&node).collect();
        for position in &released {
            self.points.remove(position);
        }
        released
    }

    /// Returns the nodes that store `key`, or `None` if the ring has no virtual nodes.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
    ///
    /// let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    /// ring.add_node(PhysicalNode { id: "a".into(), address: "10.0.0.1:80".into(), weight: 1 });
    /// let found = ring.lookup("key").expect("the ring has a node");
    /// assert_eq!(found.primary.id, "a");
    /// assert!(found.replicas.is_empty(), "there is no other node to replicate to");
    /// ```
    pub fn lookup(&self, key: &str) -> Option<LookupResult> {
        self.locate(hash_key(key))
    }

    /// Returns the nodes responsible for position `hash`, or `None` if the ring has no virtual
    /// nodes. The primary owns the first point at or after `hash`.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
    ///
    /// let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    /// ring.add_node(PhysicalNode { id: "a".into(), address: "10.0.0.1:80".into(), weight: 1 });
    /// let found = ring.lookup_hash(u64::MAX).expect("behind the last point comes the first");
    /// assert_eq!((found.primary.id.as_str(), found.ring_position), ("a", 1.0));
    /// ```
    pub fn lookup_hash(&self, hash: u64) -> Option<LookupResult> {
        self.locate(hash)
    }

    /// Collects the first distinct nodes of the walk from `hash`.
    fn locate(&self, hash: u64) -> Option<LookupResult> {
        let copies = self.config.replication_factor.clamp(1, self.nodes.len().max(1));
        let mut holders: Vec<&Arc<PhysicalNode>> = Vec::with_capacity(copies);
        for node in self.walk(hash) {
            if !holders.iter().any(|holder| Arc::ptr_eq(holder, node)) {
                holders.push(node);
                if holders.len() == copies {
                    break;
                }
            }
        }
        let (primary, replicas) = holders.split_first()?;
        Some(LookupResult {
            primary: PhysicalNode::clone(primary),
            replicas: replicas.iter().map(|node| PhysicalNode::clone(node)).collect(),
            ring_position: hash as f64 / u64::MAX as f64,
        })
    }

    /// The members, sorted by id.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
    ///
    /// let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    /// let node = PhysicalNode { id: "a".into(), address: "10.0.0.1:80".into(), weight: 1 };
    /// ring.add_node(node.clone());
    /// assert_eq!(ring.nodes(), [&node]);
    /// ```
    pub fn nodes(&self) -> Vec<&PhysicalNode> {
        self.nodes.values().map(Arc::as_ref).collect()
    }

    /// The number of members.
    pub fn node_count(&self) -> usize {
        self.nodes.len()
    }

    /// Returns `(position, node ID)` for every virtual node, sorted by position.
    ///
    /// ```
    /// use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
    ///
    /// let config = ConsistentHashConfig { virtual_nodes: 4, replication_factor: 1 };
    /// let mut ring = ConsistentHashRing::new(config);
    /// ring.add_node(PhysicalNode { id: "a".into(), address: "10.0.0.1:80".into(), weight: 2 });
    /// let points = ring.ring_debug();
    /// assert_eq!(points.len(), 8);
    /// assert!(points.is_sorted());
    /// ```
    pub fn ring_debug(&self) -> Vec<(u64, String)> {
        self.points
            .iter()
            .map(|(&position, node)| (position, node.id.clone()))
            .collect()
    }

    /// The id of the node responsible for `key`, without copying anything.
    pub(crate) fn owner(&self, key: &str) -> Option<&str> {
        let node = self.walk(hash_key(key)).next()?;
        Some(&node.id)
    }

    /// Yields the physical node of each point, going once around the ring clockwise from `hash`.
    fn walk(&self, hash: u64) -> impl Iterator<Item = &Arc<PhysicalNode>> {
        let ahead = self.points.range(hash..);
        let from_the_start = self.points.range(..hash);
        ahead.chain(from_the_start).map(|(_, node)| node)
    }

    /// Yields the positions of the virtual nodes of `node`. Raising its weight adds positions
    /// without moving existing ones.
    fn positions(&self, node: &PhysicalNode) -> impl Iterator<Item = u64> {
        let weight = usize::try_from(node.weight).unwrap_or(usize::MAX);
        let count = self.config.virtual_nodes.saturating_mul(weight);
        (0..count).map(|index| hash_vnode(&node.id, index))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(id: &str, weight: u32) -> PhysicalNode {
        PhysicalNode {
            id: id.to_owned(),
            address: format!("{id}:8080"),
            weight,
        }
    }

    fn ring(virtual_nodes: usize, replication_factor: usize, ids: &[&str]) -> ConsistentHashRing {
        let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
            virtual_nodes,
            replication_factor,
        });
        for id in ids {
            ring.add_node(node(id, 1));
        }
        ring
    }

    #[test]
    fn the_circle_closes() {
        let ring = ring(3, 1, &["a", "b"]);
        let points = ring.ring_debug();
        let (last, _) = points[points.len() - 1];
        let found = ring.lookup_hash(last + 1).unwrap();
        assert_eq!(found.primary.id, points[0].1);
    }

    #[test]
    fn a_point_owns_its_position() {
        let ring = ring(5, 1, &["a", "b", "c"]);
        for (position, id) in ring.ring_debug() {
            assert_eq!(ring.lookup_hash(position).unwrap().primary.id, id);
        }
    }

    #[test]
    fn replicas_are_the_next_distinct_nodes() {
        let ring = ring(20, 3, &["a", "b", "c", "d"]);
        let found = ring.lookup_hash(0).unwrap();
        let mut distinct: Vec<String> = Vec::new();
        for (_, id) in ring.ring_debug() {
            if !distinct.contains(&id) {
                distinct.push(id);
            }
        }
        assert_eq!(found.primary.id, distinct[0]);
        assert_eq!(found.replicas[0].id, distinct[1]);
        assert_eq!(found.replicas[1].id, distinct[2]);
        assert_eq!(found.replicas.len(), 2);
    }

    #[test]
    fn a_ring_remembers_no_history() {
        let straight = ring(30, 2, &["a", "b", "c"]);
        let mut winding = ring(30, 2, &["c", "gone", "a"]);
        winding.remove_node("gone");
        winding.add_node(node("b", 7));
        winding.add_node(node("b", 1));
        assert_eq!(straight.ring_debug(), winding.ring_debug());
        assert_eq!(straight.nodes(), winding.nodes());
    }

    #[test]
    fn a_factor_of_zero_and_a_weight_of_zero_have_a_meaning() {
        let mut ring = ring(10, 0, &["a"]);
        ring.add_node(node("idle", 0));
        let found = ring.lookup("key").unwrap();
        assert_eq!((found.primary.id.as_str(), found.replicas.len()), ("a", 0));
        ring.remove_node("a");
        assert!(ring.lookup("key").is_none());
        assert_eq!(ring.node_count(), 1);
    }
}

//! The public checks: examples of the requirements.

use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode, hash_key, hash_vnode};
use std::collections::{BTreeSet, HashSet};
use std::sync::{Arc, RwLock};
use std::thread;

/// The node `id` of that weight, at an address of its own.
fn node(id: &str, weight: u32) -> PhysicalNode {
    PhysicalNode {
        id: id.to_owned(),
        address: format!("{id}.example:8080"),
        weight,
    }
}

/// A ring of the nodes node0, node1, ... of weight 1.
fn ring(virtual_nodes: usize, replication_factor: usize, nodes: usize) -> ConsistentHashRing {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes,
        replication_factor,
    });
    for number in 0..nodes {
        ring.add_node(node(&format!("node{number}"), 1));
    }
    ring
}

/// The keys key_0, key_1, ...
fn keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("key_{number}")).collect()
}

/// The id of the node responsible for `key`.
fn owner(ring: &ConsistentHashRing, key: &str) -> String {
    ring.lookup(key).expect("the ring has nodes").primary.id
}

/// R3: with the default configuration, a key has a primary.
#[test]
fn test_basic_lookup() {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig::default());
    ring.add_node(node("node1", 1));
    ring.add_node(node("node2", 1));

    assert!(!owner(&ring, "my_key").is_empty());
}

/// R4: a key always goes to the same node.
#[test]
fn test_consistent_lookup() {
    let ring = ring(100, 3, 5);
    assert_eq!(owner(&ring, "consistent_key"), owner(&ring, "consistent_key"));
}

/// R3: `lookup` and `lookup_hash` return `None` exactly if the ring is empty.
#[test]
fn test_empty_ring() {
    let mut empty = ring(100, 1, 0);
    assert!(empty.lookup("key").is_none());
    assert!(empty.lookup_hash(42).is_none());

    empty.add_node(node("node0", 1));
    assert!(empty.lookup("key").is_some());
    empty.remove_node("node0");
    assert!(empty.lookup("key").is_none());
}

/// R7: `simulate_add` finds that about one key in eleven would move to an eleventh node.
#[test]
fn test_minimal_redistribution() {
    let simulated = ring(150, 1, 10).simulate_add(&node("node_new", 1), &keys(10_000));
    assert!(simulated < 0.15, "too many keys move: {simulated}");
    assert!(simulated > 0.05, "too few keys move: {simulated}");
}

/// R5: `lookup` returns `replication_factor` distinct nodes, including the primary.
#[test]
fn test_replication_different_nodes() {
    let found = ring(100, 3, 5).lookup("test_key").expect("the ring has nodes");
    let holders = std::iter::once(&found.primary).chain(&found.replicas);
    let ids: HashSet<&String> = holders.map(|holder| &holder.id).collect();
    assert_eq!(ids.len(), 3);
}

/// R8: a node of weight 3 holds about three times the keys of a node of weight 1.
#[test]
fn test_weight_distribution() {
    // With 100 virtual nodes, one labelling of them in a hundred would exceed these bounds by
    // chance; with 1000, not one in a million.
    let mut ring = ring(1000, 1, 0);
    ring.add_node(node("light", 1));
    ring.add_node(node("heavy", 3));

    let stats = ring.distribution_stats(&keys(10_000));
    let count = |id: &str| stats.keys_per_node.get(id).copied().unwrap_or(0);
    let (light, heavy) = (count("light"), count("heavy"));
    let ratio = heavy as f64 / light as f64;
    assert!(ratio > 2.0 && ratio < 4.0, "heavy holds {ratio} times as much");
}

/// R9: `distribution_stats` counts each key once, and derives its statistics from the counts.
#[test]
fn test_distribution_stats() {
    let stats = ring(100, 1, 4).distribution_stats(&keys(4_000));
    let counted: usize = stats.keys_per_node.values().sum();
    assert_eq!(counted, 4_000, "every key is counted once");
    let squares: f64 = stats
        .keys_per_node
        .values()
        .map(|&count| (count as f64 - 1_000.0).powi(2))
        .sum();
    let population = (squares / 4.0).sqrt();
    let sample = (squares / 3.0).sqrt();
    let deviation = stats.standard_deviation;
    assert!((deviation - population).abs() < 1e-6 || (deviation - sample).abs() < 1e-6);
    assert!((stats.coefficient_of_variation - deviation / 1_000.0).abs() < 1e-9);
}

/// R1: a hash depends on its arguments alone, and distinct virtual nodes have distinct positions.
#[test]
fn test_hash_functions() {
    assert_eq!(hash_key("abc"), hash_key("abc"));
    assert_ne!(hash_key("abc"), hash_key("abd"));

    let mut positions = BTreeSet::new();
    for id in ["n1", "n11", "n111"] {
        for index in 0..120 {
            assert_eq!(hash_vnode(id, index), hash_vnode(id, index));
            assert!(positions.insert(hash_vnode(id, index)), "{id} {index}");
        }
    }
}

/// R10: the members are those that were added and not removed, as they were added.
#[test]
fn test_membership() {
    let mut ring = ring(20, 1, 0);
    assert_eq!(ring.node_count(), 0);
    ring.add_node(node("a", 1));
    ring.add_node(node("b", 2));
    assert_eq!(ring.node_count(), 2);

    let mut members: Vec<(String, String, u32)> = ring
        .nodes()
        .into_iter()
        .map(|member| (member.id.clone(), member.address.clone(), member.weight))
        .collect();
    members.sort();
    let expected = [
        ("a".to_owned(), "a.example:8080".to_owned(), 1),
        ("b".to_owned(), "b.example:8080".to_owned(), 2),
    ];
    assert_eq!(members, expected);

    ring.remove_node("a");
    assert_eq!(ring.node_count(), 1);
    assert_eq!(owner(&ring, "any key"), "b");
}

/// R11: several threads use one ring, and a change is seen by all of them.
#[test]
fn test_shared_ring() {
    let shared = Arc::new(RwLock::new(ring(50, 2, 3)));
    let look_up = |shared: &Arc<RwLock<ConsistentHashRing>>| {
        let shared = Arc::clone(shared);
        thread::spawn(move || owner(&shared.read().expect("nobody panicked"), "key"))
    };
    let before: Vec<_> = (0..4).map(|_| look_up(&shared)).collect();
    let before: HashSet<String> = before
        .into_iter()
        .map(|reader| reader.join().expect("a lookup does not panic"))
        .collect();
    assert_eq!(before.len(), 1, "all threads find the same node");

    let old = before.into_iter().next().expect("there is one");
    shared.write().expect("nobody panicked").remove_node(&old);
    let new = look_up(&shared).join().expect("a lookup does not panic");
    assert_ne!(new, old);
}

//! The protocol of EX01: rings in numbered slots, and numbered nodes that join and leave them.
//!
//! A node's number determines its ID, address and weight, so a node always rejoins unchanged.
//! Weights and configuration values are never zero, because the statement leaves that case open.

use std::collections::BTreeMap;
use std::ops::Range;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a ring.
pub type Slot = u8;

/// A physical node, as plain data.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Node {
    /// The ID.
    pub id: String,
    /// The network address.
    pub address: String,
    /// Its share of the keys, relative to others.
    pub weight: u32,
}

/// Nodes with similar IDs. They share one address.
pub const SIMILAR: Range<u16> = 1000..1016;

/// The one among them whose ID is the empty string.
pub const EMPTY_ID: u16 = 1010;

/// A node with a very large weight.
pub const HEAVY: u16 = 2000;

/// Returns node `n`. Ordinary nodes are named `n0`, `n1` and so on, and have a weight of 1 to 3.
pub fn node(n: u16) -> Node {
    let ids = [
        "db", "DB", "db ", "db.eu", "xdb", "db#a", "db:a", "db/a", "db-a", "db_a", "", "dé", "dè",
    ];
    let (id, host) = if SIMILAR.contains(&n) {
        let id = ids.get(usize::from(n - SIMILAR.start));
        (
            id.map_or_else(|| format!("{n:x>70}"), |id| (*id).to_owned()),
            SIMILAR.start,
        )
    } else {
        (format!("n{n}"), n)
    };
    Node {
        id,
        address: format!("10.0.{}.{}:8080", host / 256, host % 256),
        weight: if n == HEAVY { 1030 } else { u32::from(n % 3) + 1 },
    }
}

/// The number of virtual nodes and the replication factor of a ring that was not created: those of
/// the default configuration.
pub const DEFAULT_CONFIG: (usize, usize) = (150, 3);

/// The number of virtual nodes and the replication factor that `create` asks for: at least one
/// each.
pub fn config(virtual_nodes: u16, replication: u8) -> (usize, usize) {
    (usize::from(virtual_nodes.max(1)), usize::from(replication.max(1)))
}

/// The key number `i`.
pub fn key(i: u16) -> String {
    format!("key_{i}")
}

/// Renders a node as Rust code.
fn literal(n: u16) -> String {
    let Node { id, address, weight } = node(n);
    format!("PhysicalNode {{ id: {id:?}.into(), address: {address:?}.into(), weight: {weight} }}")
}

/// Renders the first `keys` keys as Rust code.
fn literals(keys: u16) -> String {
    format!("(0..{keys}).map(|i| format!(\"key_{{i}}\")).collect::<Vec<_>>()")
}

runner::protocol! {
    /// Rings by number. A ring that was not created has the default configuration, and no node
    /// joins it, so shrinking keeps the set-up.
    /// Bulk steps use the keys `key_0`, `key_1`..
    pub trait Rings {
        /// A ring without nodes, in place of the one in the slot.
        fn create(r: Slot, virtual_nodes: u16, replication: u8) => {
            let (virtual_nodes, replication_factor) = config(*virtual_nodes, *replication);
            format!(
                "let mut ring{r} = ConsistentHashRing::new(ConsistentHashConfig {{ \
                 virtual_nodes: {virtual_nodes}, replication_factor: {replication_factor} }});"
            )
        };
        /// A node joins.
        fn add_node(r: Slot, n: u16) => { format!("ring{r}.add_node({});", literal(*n)) };
        /// A node leaves.
        fn remove_node(r: Slot, n: u16) => { format!("ring{r}.remove_node({:?});", node(*n).id) };
        /// Adds a node and returns the size of the resulting set.
        fn keys_claimed(r: Slot, n: u16) -> usize => { format!("ring{r}.add_node({}).len()", literal(*n)) };
        /// Removes a node and returns the size of the resulting set.
        fn keys_released(r: Slot, n: u16) -> usize => { format!("ring{r}.remove_node({:?}).len()", node(*n).id) };

        /// The members. Sorted: the contract fixes no order.
        fn nodes(r: Slot) -> Vec<Node> => "ring{r}.nodes()";
        /// The number of members.
        fn node_count(r: Slot) -> usize => "ring{r}.node_count()";
        /// The positions of all virtual nodes.
        fn points(r: Slot) -> Vec<u64> => "ring{r}.ring_debug() // positions";

        /// The primary of a key.
        fn owner(r: Slot, key: String) -> Option<String> => "ring{r}.lookup({key:?}).map(|found| found.primary.id)";
        /// The primary of a position.
        fn owner_of_hash(r: Slot, hash: u64) -> Option<String> =>
            "ring{r}.lookup_hash({hash}).map(|found| found.primary.id)";
        /// The primary of the position of a key.
        fn owner_of_hashed_key(r: Slot, key: String) -> Option<String> =>
            "ring{r}.lookup_hash(hash_key({key:?})).map(|found| found.primary.id)";
        /// The primary of each of the first keys.
        fn owners(r: Slot, keys: u16) -> Vec<Option<String>> =>
            "(0..{keys}).map(|i| ring{r}.lookup(&format!(\"key_{{i}}\")).map(|found| found.primary.id))";
        /// How many of the first keys each node is the primary of.
        fn count_owners(r: Slot, keys: u16) -> BTreeMap<String, u64> =>
            "(0..{keys}).map(|i| ring{r}.lookup(&format!(\"key_{{i}}\")).map(|found| found.primary.id)) // counted";
        /// The holders of a key: the primary, then the replicas, sorted: the contract fixes no
        /// order.
        fn holders(r: Slot, key: String) -> Option<Vec<Node>> =>
            "ring{r}.lookup({key:?}).map(|found| (found.primary, found.replicas))";
        /// The holders of a position, in the same way, by name.
        fn holders_of_hash(r: Slot, hash: u64) -> Option<Vec<String>> =>
            "ring{r}.lookup_hash({hash}).map(|found| (found.primary, found.replicas))";
        /// Where a position lies on the circle.
        fn ring_position(r: Slot, hash: u64) -> Option<f64> =>
            "ring{r}.lookup_hash({hash}).map(|found| found.ring_position)";

        /// The number of keys per node. Zero counts are optional, and therefore omitted.
        fn keys_per_node(r: Slot, keys: u16) -> BTreeMap<String, u64> => {
            format!("ring{r}.distribution_stats(&{}).keys_per_node", literals(*keys))
        };
        /// The standard deviation of the key counts.
        fn standard_deviation(r: Slot, keys: u16) -> f64 => {
            format!("ring{r}.distribution_stats(&{}).standard_deviation", literals(*keys))
        };
        /// The standard deviation divided by the mean.
        fn coefficient_of_variation(r: Slot, keys: u16) -> f64 => {
            format!("ring{r}.distribution_stats(&{}).coefficient_of_variation", literals(*keys))
        };
        /// The fraction of the first keys that would move if a node joined.
        fn simulate_add(r: Slot, n: u16, keys: u16) -> f64 => {
            format!("ring{r}.simulate_add(&{}, &{})", literal(*n), literals(*keys))
        };
        /// The fraction of the first keys that would move if a node left.
        fn simulate_remove(r: Slot, n: u16, keys: u16) -> f64 => {
            format!("ring{r}.simulate_remove({:?}, &{})", node(*n).id, literals(*keys))
        };

        /// The position of a key.
        fn hash_key(key: String) -> u64 => "hash_key({key:?})";
        /// The positions of `count` consecutive virtual nodes.
        fn hash_vnodes(id: String, first: usize, count: u16) -> Vec<u64> =>
            "({first}..).take({count}).map(|i| hash_vnode({id:?}, i))";

        /// Two threads look up a key each, and return the IDs of its holders. If the ring is not
        /// `Sync`, they do so in turn.
        fn race_lookups(r: Slot, a: String, b: String, schedule: Schedule) -> Raced<Vec<String>> =>
            "race(|| ring{r}.lookup({a:?}), || ring{r}.lookup({b:?}))";
        /// A node joins while another thread looks up a key, each under a `RwLock`.
        fn race_join(r: Slot, n: u16, key: String, schedule: Schedule) -> Raced<Vec<String>> => {
            format!(
                "let shared = RwLock::new(&mut ring{r}); \
                 race(|| shared.write().unwrap().add_node({}), || shared.read().unwrap().lookup({key:?}))",
                literal(*n)
            )
        };

        /// The primaries just before, at and just after the first 16 points, by position.
        fn owners_near_points(r: Slot) -> Vec<(u64, Option<String>)> =>
            "ring{r}.lookup_hash(p) // for p within 1 of the first 16 positions of ring_debug()";
        /// The holders and `ring_position` of a key, from `lookup` and from `lookup_hash`.
        fn lookup_both(r: Slot, key: String) -> [Option<(Vec<Node>, f64)>; 2] =>
            "[ring{r}.lookup({key:?}), ring{r}.lookup_hash(hash_key({key:?}))]";
        /// Like `keys_per_node`, for explicit keys.
        fn count_sample(r: Slot, keys: Vec<String>) -> BTreeMap<String, u64> =>
            "ring{r}.distribution_stats(&{keys:?}).keys_per_node";
        /// Like `simulate_add`, for explicit keys.
        fn simulate_add_sample(r: Slot, n: u16, keys: Vec<String>) -> f64 => {
            format!("ring{r}.simulate_add(&{}, &{keys:?})", literal(*n))
        };
        /// Like `simulate_remove`, for explicit keys.
        fn simulate_remove_sample(r: Slot, n: u16, keys: Vec<String>) -> f64 => {
            format!("ring{r}.simulate_remove({:?}, &{keys:?})", node(*n).id)
        };
    }
    setup = |script| runner::default_setup(script, &[
        "let mut ring0 = ConsistentHashRing::new(ConsistentHashConfig::default());",
        "let mut ring1 = ConsistentHashRing::new(ConsistentHashConfig::default());",
    ]);
}

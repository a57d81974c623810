//! The protocol of EX01: rings in numbered slots, and numbered nodes that join and leave them.
//!
//! A node's number determines its ID, address and weight, so a node always rejoins unchanged.
//! Weights and configuration values are never zero, because the statement leaves that case open.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a ring.
pub type Slot = u8;

/// The number from which [`node`] makes a node.
pub type NodeNumber = u16;

/// A physical node, as plain data.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Node {
    /// The ID.
    pub id: String,
    /// The network address.
    pub address: String,
    /// The node's share of the keys, relative to other nodes.
    pub weight: u32,
}

/// Shows a `PhysicalNode`. An ordinary node at its own address is shortened to `node(id, weight)`.
impl fmt::Debug for Node {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let number = self
            .id
            .strip_prefix('n')
            .and_then(|digits| digits.parse::<NodeNumber>().ok());
        let has_own_address = number.is_some_and(|number| node(number).address == self.address);

        let Self { id, address, weight } = self;
        if has_own_address {
            write!(formatter, "node({id:?}, {weight})")
        } else {
            let mut fields = formatter.debug_struct("PhysicalNode");
            fields.field("id", id).field("weight", weight);
            fields.field("address", address).finish()
        }
    }
}

/// The configuration of a ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Config {
    /// The number of points per unit of weight.
    pub virtual_nodes: usize,
    /// The number of nodes that hold each key.
    pub replication_factor: usize,
}

impl Config {
    /// The statement's default, which a ring has if no step created the ring.
    pub const DEFAULT: Self = Self {
        virtual_nodes: 150,
        replication_factor: 3,
    };

    /// Returns the configuration for the arguments of a `create` step. Zero counts as one.
    pub fn new(virtual_nodes: u16, replication: u8) -> Self {
        Self {
            virtual_nodes: usize::from(virtual_nodes.max(1)),
            replication_factor: usize::from(replication.max(1)),
        }
    }
}

/// Nodes with similar IDs. They share one address.
pub const SIMILAR: Range<NodeNumber> = 1000..1016;

/// The IDs of the first [`SIMILAR`] nodes. The other IDs are long, and differ only at the end.
const SIMILAR_IDS: [&str; 12] = [
    "db", "DB", "db ", "db.eu", "xdb", "db#a", "db:a", "db/a", "db-a", "db_a", "dé", "dè",
];

/// The node whose weight is [`HEAVY_WEIGHT`].
pub const HEAVY: NodeNumber = 2000;

/// A weight that gives a node more than 1024 points.
pub const HEAVY_WEIGHT: u32 = 1030;

/// Returns the node with this `number`. Ordinary nodes are named `n0`, `n1` and so on, and their
/// weights are 1, 2 and 3 in turn.
pub fn node(number: NodeNumber) -> Node {
    let host = if SIMILAR.contains(&number) {
        SIMILAR.start
    } else {
        number
    };
    let [subnet, machine] = host.to_be_bytes();

    let weight = if number == HEAVY {
        HEAVY_WEIGHT
    } else {
        u32::from(number % 3) + 1
    };

    Node {
        id: node_id(number),
        address: format!("10.0.{subnet}.{machine}:8080"),
        weight,
    }
}

/// Returns the ID of the node with this `number`.
pub fn node_id(number: NodeNumber) -> String {
    if !SIMILAR.contains(&number) {
        return format!("n{number}");
    }

    let index = usize::from(number - SIMILAR.start);
    match SIMILAR_IDS.get(index) {
        Some(id) => (*id).to_owned(),
        None => format!("{number:x>70}"),
    }
}

/// Returns the key with this `index`, such as `key_7`.
pub fn key(index: u16) -> String {
    format!("key_{index}")
}

/// Renders the first `count` keys as an array, without the middle of a long array.
fn keys_code(count: u16) -> String {
    match count {
        0..=2 => format!("{:?}", Vec::from_iter((0..count).map(key))),
        _ => format!("[{:?}, .., {:?}]", key(0), key(count - 1)),
    }
}

/// The rings that exist without a `create` step.
const SETUP: &[&str] = &[
    "let mut ring0 = ConsistentHashRing::new(ConsistentHashConfig::default());",
    "let mut ring1 = ConsistentHashRing::new(ConsistentHashConfig::default());",
];

/// Returns the lines that precede a printed script.
fn setup_lines(script: &[Step]) -> Vec<String> {
    let mut lines = Vec::new();
    if script.iter().any(|step| matches!(step, Step::holders { .. })) {
        lines.push("// `lookup` is shown as a list: the primary, then the sorted replicas.".to_owned());
    }
    if script.iter().any(|step| step.to_string().contains("(node(")) {
        lines.push("// `node(id, weight)` stands for a `PhysicalNode`.".to_owned());
    }
    lines.extend(runner::default_setup(script, SETUP));
    lines
}

/// Returns whether the node `number` is a member of the ring in `slot` after `script`.
fn is_member(script: &[Step], slot: Slot, number: NodeNumber) -> bool {
    for step in script.iter().rev() {
        let is_new_ring = matches!(step, Step::create { slot: created, .. } if *created == slot);
        if is_new_ring || *step == steps::remove_node(slot, number) {
            return false;
        }
        if *step == steps::add_node(slot, number) {
            return true;
        }
    }
    false
}

/// Returns whether the last step changes no member, or finds no key.
fn has_nothing_to_do(script: &[Step], responses: &[Response]) -> Option<bool> {
    let (last, earlier) = script.split_last()?;
    match (last, responses.last()?) {
        (&Step::add_node { slot, number }, _) => Some(is_member(earlier, slot, number)),
        (&Step::remove_node { slot, number }, _) => Some(!is_member(earlier, slot, number)),
        (_, Response::owners(owners)) => Some(owners.iter().all(Option::is_none)),
        _ => None,
    }
}

runner::protocol! {
    /// Rings by number. A ring that was not created has the default configuration, and no node
    /// joins it, so shrinking keeps the set-up.
    /// Bulk steps use the keys `key_0`, `key_1`..
    pub trait Rings {
        /// A ring without nodes, in place of the one in the slot.
        fn create(slot: Slot, virtual_nodes: u16, replication: u8) => {
            let Config { virtual_nodes, replication_factor } = Config::new(*virtual_nodes, *replication);
            format!(
                "let mut ring{slot} = new({{ \
                 virtual_nodes: {virtual_nodes}, replication_factor: {replication_factor} }});"
            )
        };
        /// A node joins.
        fn add_node(slot: Slot, number: NodeNumber) => {
            format!("ring{slot}.add_node({:?});", node(*number))
        };
        /// A node leaves.
        fn remove_node(slot: Slot, number: NodeNumber) => {
            format!("ring{slot}.remove_node({:?});", node_id(*number))
        };

        /// The members, sorted, because the statement fixes no order.
        fn nodes(slot: Slot) -> Vec<Node> => "ring{slot}.nodes() /* sorted */";
        /// The number of members.
        fn node_count(slot: Slot) -> usize => "ring{slot}.node_count()";
        /// The positions of all virtual nodes.
        fn points(slot: Slot) -> Vec<u64> => "ring{slot}.ring_debug() // positions";

        /// The primary of a key.
        fn owner(slot: Slot, key: String) -> Option<String> =>
            "ring{slot}.lookup({key:?}).map(|found| found.primary.id)";
        /// The primary of a position.
        fn owner_of_hash(slot: Slot, hash: u64) -> Option<String> =>
            "ring{slot}.lookup_hash({hash}).map(|found| found.primary.id)";
        /// The primary of the position of a key.
        fn owner_of_hashed_key(slot: Slot, key: String) -> Option<String> =>
            "ring{slot}.lookup_hash(hash_key({key:?})).map(|found| found.primary.id)";
        /// The primary of each of the first keys.
        fn owners(slot: Slot, keys: u16) -> Vec<Option<String>> => {
            format!("{}.map(|key| ring{slot}.lookup(key)) /* primaries */", keys_code(*keys))
        };
        /// How many of the first keys each node is the primary of.
        fn count_owners(slot: Slot, keys: u16) -> BTreeMap<String, u64> => {
            format!("{}.map(|key| ring{slot}.lookup(key)) /* keys per primary */", keys_code(*keys))
        };
        /// The holders of a key: the primary, then the sorted replicas.
        fn holders(slot: Slot, key: String) -> Option<Vec<Node>> =>
            "ring{slot}.lookup({key:?})";
        /// The holders of a position, in the same way, by name.
        fn holders_of_hash(slot: Slot, hash: u64) -> Option<Vec<String>> =>
            "ring{slot}.lookup_hash({hash}) /* primary, then sorted replicas */";
        /// The holders of the position of a node's first virtual node, by name.
        fn holders_of_vnode(slot: Slot, number: NodeNumber) -> Option<Vec<String>> => {
            let id = node_id(*number);
            format!("ring{slot}.lookup_hash(hash_vnode({id:?}, 0)) /* primary, then sorted replicas */")
        };
        /// Where a position lies on the circle.
        fn ring_position(slot: Slot, hash: u64) -> Option<f64> =>
            "ring{slot}.lookup_hash({hash}).map(|found| found.ring_position)";

        /// The number of keys per node. Zero counts are optional, and therefore omitted.
        fn keys_per_node(slot: Slot, keys: u16) -> BTreeMap<String, u64> => {
            format!("ring{slot}.distribution_stats(&{}).keys_per_node", keys_code(*keys))
        };
        /// The standard deviation of the key counts.
        fn standard_deviation(slot: Slot, keys: u16) -> f64 => {
            format!("ring{slot}.distribution_stats(&{}).standard_deviation", keys_code(*keys))
        };
        /// The standard deviation divided by the mean.
        fn coefficient_of_variation(slot: Slot, keys: u16) -> f64 => {
            format!("ring{slot}.distribution_stats(&{}).coefficient_of_variation", keys_code(*keys))
        };
        /// The fraction of the first keys that would move if a node joined.
        fn simulate_add(slot: Slot, number: NodeNumber, keys: u16) -> f64 => {
            format!("ring{slot}.simulate_add(&{:?}, &{})", node(*number), keys_code(*keys))
        };
        /// The fraction of the first keys that would move if a node left.
        fn simulate_remove(slot: Slot, number: NodeNumber, keys: u16) -> f64 => {
            format!("ring{slot}.simulate_remove({:?}, &{})", node_id(*number), keys_code(*keys))
        };

        /// The position of a key.
        fn hash_key(key: String) -> u64 => "hash_key({key:?})";
        /// The positions of the first `count` virtual nodes.
        fn hash_vnodes(id: String, count: u16) -> Vec<u64> =>
            "(0..{count}).map(|i| hash_vnode({id:?}, i))";

        /// Two threads look up a key each, and return the IDs of its holders. If the ring is not
        /// `Sync`, they do so in turn.
        fn race_lookups(slot: Slot, first_key: String, second_key: String, schedule: Schedule) -> Raced<Vec<String>> =>
            "race(|| ring{slot}.lookup({first_key:?}), || ring{slot}.lookup({second_key:?})) \
             /* primary, then sorted replicas */";

        /// The primaries just before, at and just after the first 16 points, by position.
        fn owners_near_points(slot: Slot) -> Vec<(u64, Option<String>)> =>
            "ring{slot}.lookup_hash(p) // (p, primary) for each p next to a point";
    }
    setup = setup_lines;
    refusal = has_nothing_to_do;
}

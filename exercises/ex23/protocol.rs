//! The protocol of EX23: keys and partitioners, counts of accesses, schemes, plans, routes,
//! indexes, questions to many partitions.
//!
//! What the contract leaves open cannot be said: boundaries ascend, nodes and partitions in a list differ, and an entry is indexed once.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Many keys at once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Keys {
    /// Numbers so far apart, from 0 on.
    Spaced(u8),
    /// `user-0`, `user-1`..
    Names,
    /// Long URLs that differ only in the middle, so that neither end tells them apart.
    LongUrls,
}

impl Keys {
    /// The bytes of a key of these.
    pub fn key(self, number: u16) -> Vec<u8> {
        match self {
            Self::Spaced(step) => (i64::from(step) * i64::from(number)).to_be_bytes().to_vec(),
            Self::Names => format!("user-{number}").into_bytes(),
            Self::LongUrls => {
                let (path, query) = ("catalog/".repeat(32), "&lang=fr".repeat(8));
                format!("https://example.org/{path}?item={number}{query}").into_bytes()
            }
        }
    }
}

/// What a plan aims at, where no capacities are given.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Aim {
    /// `MinimumMovement`.
    MinimumMovement,
    /// `ProportionalCapacity`, all capacities being the same.
    ProportionalCapacity,
    /// `Random`.
    Random,
}

/// A partition, the node that it leaves, the one that it goes to.
pub type Move = (u32, String, String);

/// A vertical partition: its number, its columns, their values.
pub type Columns = (u32, Vec<String>, BTreeMap<String, Vec<String>>);

/// A range of a dynamic scheme.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// Its number.
    pub id: u32,
    /// Its first key.
    pub start: i64,
    /// Its end.
    pub end: i64,
    /// How much is in it.
    pub size: u32,
    /// Where it is.
    pub node: String,
}

/// A key, by its name if it is the least or the greatest one.
pub fn named(key: i64) -> String {
    match key {
        i64::MIN => "i64::MIN".to_owned(),
        i64::MAX => "i64::MAX".to_owned(),
        key => key.to_string(),
    }
}

/// Kept short, because counterexamples print lists of these.
impl fmt::Debug for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { id, size, node, .. } = self;
        write!(
            f,
            "#{id} {} to {}, size {size}, {node}",
            named(self.start),
            named(self.end)
        )
    }
}

/// From which size on partitions split, and below which they merge, in most scripts.
pub const THRESHOLDS: (u32, u32) = (10, 4);

/// The thresholds of a scheme: an empty partition never splits.
pub fn thresholds(split: u32, merge: u32) -> (u32, u32) {
    (split.max(1), merge)
}

/// The ratio of a detector.
pub fn ratio(halves: u8) -> f64 {
    f64::from(halves) / 2.0
}

/// The name of a node.
pub fn node(n: u8) -> String {
    format!("n{n}")
}

/// The same numbers, ascending.
pub fn ascending(numbers: &[i64]) -> Vec<i64> {
    let numbers: BTreeSet<i64> = numbers.iter().copied().collect();
    numbers.into_iter().collect()
}

/// The same things, each once, where it came first.
pub fn distinct<T: Copy + Ord>(things: &[T]) -> Vec<T> {
    let mut known = BTreeSet::new();
    things.iter().copied().filter(|thing| known.insert(*thing)).collect()
}

fn nodes(numbers: &[u8]) -> Vec<String> {
    distinct(numbers).into_iter().map(node).collect()
}

fn by_range(boundaries: &[i64], partitions: u32) -> String {
    let boundaries = ascending(boundaries);
    format!("Partitioner::new(PartitionStrategy::Range {{ boundaries: vec!{boundaries:?} }}, {partitions})")
}

fn by_hash(partitions: u32) -> String {
    format!("Partitioner::new(PartitionStrategy::Hash {{ num_partitions: {partitions} }}, {partitions})")
}

fn on_a_ring(partitions: u32, virtual_nodes: u16) -> String {
    let virtual_nodes = virtual_nodes.max(1);
    format!("Partitioner::new(PartitionStrategy::ConsistentHash {{ virtual_nodes: {virtual_nodes} }}, {partitions})")
}

fn placed(current: &[u8]) -> String {
    let nodes: Vec<String> = current.iter().copied().map(node).collect();
    format!("/* partitions 0.. on {nodes:?} */")
}

runner::protocol! {
    /// Partitioning of all kinds. Keys are bytes, or numbers as their eight bytes. A detector, a scheme or a router that was not made is not
    /// there: steps on it do nothing.
    pub trait Partitioning {
        /// Cuts rows by ranges of their keys; the partitions that have some, their rows in order.
        fn rows(boundaries: Vec<i64>, keys: Vec<i64>) -> Vec<(u32, Vec<i64>)> => {
            let partitioner = by_range(boundaries, ascending(boundaries).len() as u32 + 1);
            format!("HorizontalPartition::split(/* rows with the keys {keys:?} */, &{partitioner});")
        };
        /// Cuts a table of so many columns and rows into groups of columns; the number of each, its columns, its data.
        fn columns(columns: u8, rows: u8, groups: Vec<Vec<u8>>) -> Vec<Columns> =>
            "VerticalPartition::split(/* {columns} columns, {rows} rows */, /* groups {groups:?} */);";

        /// The partition of a number, by range; there are as many partitions as the boundaries make.
        fn range(boundaries: Vec<i64>, key: i64) -> u32 => {
            let partitioner = by_range(boundaries, ascending(boundaries).len() as u32 + 1);
            format!("{partitioner}.partition_for_key(/* {key} */);")
        };
        /// The same for another number of partitions.
        fn range_of(boundaries: Vec<i64>, partitions: u32, key: i64) -> u32 => {
            format!("{}.partition_for_key(/* {key} */);", by_range(boundaries, *partitions))
        };
        /// On which side of a boundary the number is that some bytes are.
        fn side(boundary: i64, key: Vec<u8>) -> u32 => {
            format!("{}.partition_for_key(/* the bytes {key:?} */);", by_range(&[*boundary], 2))
        };
        /// The partition of a key, by hash.
        fn hash(partitions: u32, key: Vec<u8>) -> u32 => {
            format!("{}.partition_for_key(/* the bytes {key:?} */);", by_hash(*partitions))
        };
        /// The partition of a key, by its place on a ring.
        fn ring(partitions: u32, virtual_nodes: u16, key: Vec<u8>) -> u32 => {
            format!("{}.partition_for_key(/* the bytes {key:?} */);", on_a_ring(*partitions, *virtual_nodes))
        };
        /// How many of the first keys are in each partition, by hash.
        fn hashed(partitions: u32, keys: Keys, count: u16) -> BTreeMap<u32, u16> => {
            format!("{}.partition_for_key(/* {count} keys, {keys:?} */);", by_hash(*partitions))
        };
        /// The partition of each of the first keys, by its place on a ring.
        fn ringed(partitions: u32, virtual_nodes: u16, keys: Keys, count: u16) -> Vec<u32> => {
            format!("{}.partition_for_key(/* {count} keys, {keys:?} */);", on_a_ring(*partitions, *virtual_nodes))
        };

        /// A detector that knows partitions from their first access on. Ratios come in halves.
        fn watch(halves: u8) => { format!("let mut detector = HotSpotDetector::new({:?});", ratio(*halves)) };
        /// One that knows all partitions.
        fn watch_all(halves: u8, partitions: u8) => {
            format!("let mut detector = HotSpotDetector::with_partitions({:?}, {partitions});", ratio(*halves))
        };
        /// A partition is used so many times.
        fn access(partition: u8, times: u16) => "for _ in 0..{times} {{ detector.record_access({partition}); }}";
        /// The hot partitions.
        fn hot() -> Vec<u32> => "detector.detect_hot_spots();";

        /// A scheme of so many partitions.
        fn fixed(partitions: u8) => "let mut fixed = FixedPartitionScheme::new({partitions});";
        /// A partition goes to a node.
        fn assign(partition: u8, n: u8) => "fixed.assign_partition({partition}, \"n{n}\".into());";
        /// Its node.
        fn assigned(partition: u8) -> Option<String> => "fixed.get_node({partition});";

        /// A scheme whose partitions split from a size on and merge below another; the partitions, as after each of the following steps.
        fn dynamic(split: u32, merge: u32) -> Vec<Part> => {
            let (split, merge) = thresholds(*split, *merge);
            format!("let mut dynamic = DynamicPartitionScheme::new({split}, {merge}); dynamic.partitions();")
        };
        /// Says how much is in the partition of a key.
        fn resize(key: i64, size: u32) -> Vec<Part> => { format!("dynamic.set_size(/* the partition of {} */, {size}); dynamic.partitions();", named(*key)) };
        /// Splits the partition of a key, if it is large.
        fn split(key: i64) -> (Option<u32>, Vec<Part>) => { format!("dynamic.maybe_split(/* the partition of {} */); dynamic.partitions();", named(*key)) };
        /// Merges the partition of a key, if it is small.
        fn merge(key: i64) -> (bool, Vec<Part>) => { format!("dynamic.maybe_merge(/* the partition of {} */); dynamic.partitions();", named(*key)) };
        /// The partition of a key, as the scheme says.
        fn locate(key: i64) -> (u32, Vec<Part>) => { format!("dynamic.partition_for({}); dynamic.partitions();", named(*key)) };

        /// A plan for partitions that are on these nodes, in order of their numbers.
        fn plan(aim: Aim, current: Vec<u8>, to: Vec<u8>) -> Vec<Move> => {
            format!("PartitionRebalancer::new(RebalanceStrategy::{aim:?}).plan_rebalance({}, &{:?});", placed(current), nodes(to))
        };
        /// The same for nodes of these capacities, `n0`, `n1`.., of which those of 1 are not in the table.
        fn plan_by_capacity(capacities: Vec<u8>, current: Vec<u8>) -> Vec<Move> => {
            let known = (0..).zip(capacities).filter(|(_, capacity)| **capacity != 1);
            let known: BTreeMap<String, u8> = known.map(|(n, capacity)| (node(n), *capacity)).collect();
            let nodes: Vec<String> = (0..).map(node).take(capacities.len()).collect();
            format!("PartitionRebalancer::with_capacities(/* {known:?} */).plan_rebalance({}, &{nodes:?});", placed(current))
        };
        /// A random plan for so many partitions, all on `n0`, and so many nodes.
        fn plan_at_random(partitions: u16, nodes: u8) -> Vec<Move> =>
            "PartitionRebalancer::new(RebalanceStrategy::Random).plan_rebalance(/* {partitions} partitions on n0 */, /* {nodes} nodes, n0.. */);";

        /// A router by range.
        fn router(boundaries: Vec<i64>) => {
            let partitioner = by_range(boundaries, ascending(boundaries).len() as u32 + 1);
            format!("let mut router = PartitionRouter::new({partitioner});")
        };
        /// A partition is on a node.
        fn routing(partition: u8, n: u8) => "router.update_routing({partition}, \"n{n}\".into());";
        /// The node of a key.
        fn lookup(key: i64) -> Option<String> => "router.lookup(/* {key} */);";
        /// All nodes, sorted.
        fn all_nodes() -> Vec<String> => "router.all_nodes();";

        /// Indexes an entry in its partition, unless it is there.
        fn local_add(partition: u8, key: u8, value: u8) => "local.index({partition}, {key}, {value});";
        /// Takes it out; whether it was there.
        fn local_remove(partition: u8, key: u8, value: u8) -> bool => "local.remove({partition}, &{key}, &{value});";
        /// The entries of all partitions, sorted.
        fn local_query(key: u8) -> Vec<u8> => "local.query(&{key});";
        /// The entries of one partition, sorted.
        fn local_part(partition: u8, key: u8) -> Vec<u8> => "local.query_partition({partition}, &{key});";
        /// Indexes an entry of a partition for all of them, unless it is there.
        fn global_add(partition: u8, key: u8, value: u8) => "global.index({partition}, {key}, {value});";
        /// Takes it out; whether it was there.
        fn global_remove(partition: u8, key: u8, value: u8) -> bool => "global.remove({partition}, &{key}, &{value});";
        /// The entries and their partitions, sorted.
        fn global_query(key: u8) -> Vec<(u32, u8)> => "global.query(&{key});";

        /// Asks partitions, each of which answers with its number. A rank for each says who answers first. How many of them are being asked when
        /// the first one answers; none if the end is never noticed.
        fn scatter(partitions: Vec<u32>, ranks: Vec<u8>) -> Option<u32> => {
            format!("scatter.scatter(&{:?}, /* they answer by rank {ranks:?} */).await;", distinct(partitions))
        };
        /// All answers until now.
        fn gather() -> Vec<u32> => "scatter.gather();";
    }
}

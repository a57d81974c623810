//! The protocol of EX23: partitioners, hot spots, schemes, plans, routing, indexes and
//! scatter-gather.
//!
//! Arguments are normalised to avoid unspecified input: boundaries are sorted, and duplicate nodes,
//! partitions and index entries are dropped.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// A family of keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Keys {
    /// The multiples of this number, as eight bytes.
    Spaced(i64),
    /// `user-0`, `user-1`..
    Names,
    /// Long URLs that differ only in the middle, so that neither end tells them apart.
    LongUrls,
    /// Sequences of 16 bytes drawn from these two, such as `a` and `A`.
    TwoBytes(u8, u8),
    /// Keys of 1,030 bytes that differ only in the last two.
    LongPrefix,
}

impl Keys {
    /// Returns the key with this index.
    pub fn key(self, number: u16) -> Vec<u8> {
        match self {
            Self::Spaced(step) => (step * i64::from(number)).to_be_bytes().to_vec(),
            Self::TwoBytes(zero, one) => (0..16)
                .map(|bit| if (number >> bit) & 1 == 0 { zero } else { one })
                .collect(),
            Self::LongPrefix => [&[b'x'; 1028][..], &number.to_be_bytes()].concat(),
            Self::Names => format!("user-{number}").into_bytes(),
            Self::LongUrls => {
                let (path, query) = ("catalog/".repeat(32), "&lang=fr".repeat(8));
                format!("https://example.org/{path}?item={number}{query}").into_bytes()
            }
        }
    }
}

/// A `RebalanceStrategy`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PlanStrategy {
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
pub struct RangePartition {
    /// Its number.
    pub id: u32,
    /// Its first key.
    pub start: i64,
    /// Its end.
    pub end: i64,
    /// Its size.
    pub size: u64,
    /// Its node.
    pub node: String,
}

/// Formats a key, naming the limits of `i64`.
pub fn named(key: i64) -> String {
    match key {
        i64::MIN => "i64::MIN".to_owned(),
        i64::MAX => "i64::MAX".to_owned(),
        key => key.to_string(),
    }
}

/// Kept short, because counterexamples print lists of these.
impl fmt::Debug for RangePartition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { id, size, node, .. } = self;
        write!(
            f,
            "#{id} ({} to {}, size {size}, {node})",
            named(self.start),
            named(self.end)
        )
    }
}

/// The split and merge thresholds of most scripts.
pub const THRESHOLDS: (u64, u64) = (10, 4);

/// The thresholds of a scheme: an empty partition never splits.
pub fn thresholds(split: u64, merge: u64) -> (u64, u64) {
    (split.max(1), merge)
}

/// The ratio of a detector.
pub fn ratio(sixteenths: u32) -> f64 {
    f64::from(sixteenths) / 16.0
}

/// The number of the node `N1`, which differs from `n1` only in case.
pub const UPPER_CASE_NODE: u32 = 9001;

/// Returns the ID of a partition in a plan. IDs have gaps, as they do after merges.
pub fn partition_id(index: u32) -> u32 {
    1 + 1001 * index
}

/// The partitions of a dynamic scheme, sorted by range.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ranges {
    /// All partitions.
    pub all: Vec<RangePartition>,
    /// The key of the step. `Debug` shows only its partition and the two neighbours.
    pub key: i64,
}

impl fmt::Debug for Ranges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let first = self
            .all
            .partition_point(|part| part.start <= self.key)
            .saturating_sub(2)
            .min(self.all.len().saturating_sub(3));
        f.debug_list().entries(self.all.iter().skip(first).take(3)).finish()?;
        if self.all.len() > 3 {
            write!(f, " and {} more", self.all.len() - 3)?;
        }
        Ok(())
    }
}

/// The name of a node.
pub fn node(n: u32) -> String {
    if n == UPPER_CASE_NODE {
        "N1".into()
    } else {
        format!("n{n}")
    }
}

/// Sorts and deduplicates numbers.
pub fn ascending(numbers: &[i64]) -> Vec<i64> {
    let numbers: BTreeSet<i64> = numbers.iter().copied().collect();
    numbers.into_iter().collect()
}

/// Removes duplicates, keeping first occurrences.
pub fn distinct<T: Copy + Ord>(things: &[T]) -> Vec<T> {
    let mut known = BTreeSet::new();
    things.iter().copied().filter(|thing| known.insert(*thing)).collect()
}

fn nodes(numbers: &[u32]) -> Vec<String> {
    distinct(numbers).into_iter().map(node).collect()
}

fn by_range(boundaries: &[i64], partitions: u32) -> String {
    let boundaries = ascending(boundaries);
    let gaps: BTreeSet<u64> = boundaries.windows(2).map(|two| two[1].abs_diff(two[0])).collect();
    let boundaries = match (&boundaries[..], gaps.first()) {
        ([first, .., last], Some(gap)) if boundaries.len() > 8 && gaps.len() == 1 => {
            format!("({first}..={last}).step_by({gap}).collect()")
        }
        (all, _) => format!("vec!{all:?}"),
    };
    format!("Partitioner::new(PartitionStrategy::Range {{ boundaries: {boundaries} }}, {partitions})")
}

fn by_hash(partitions: u32) -> String {
    format!("Partitioner::new(PartitionStrategy::Hash {{ num_partitions: {partitions} }}, {partitions})")
}

fn on_a_ring(partitions: u32, virtual_nodes: u16) -> String {
    let virtual_nodes = virtual_nodes.max(1);
    format!("Partitioner::new(PartitionStrategy::ConsistentHash {{ virtual_nodes: {virtual_nodes} }}, {partitions})")
}

fn placed(current: &[u32]) -> String {
    if current.len() > 8 {
        let repeats = |period: &usize| current.iter().zip(&current[*period..]).all(|(one, later)| one == later);
        let nodes: Vec<String> = match (2..=4).find(repeats).filter(|_| !repeats(&1)) {
            Some(period) => current[..period]
                .iter()
                .copied()
                .map(node)
                .chain(["and so on".into()])
                .collect(),
            None => current
                .chunk_by(u32::eq)
                .map(|run| format!("{} x {}", run.len(), node(run[0])))
                .collect(),
        };
        let (first, second, last) = (partition_id(0), partition_id(1), partition_id(current.len() as u32 - 1));
        return format!("/* partitions {first}, {second}, .. {last} on {} */", nodes.join(", "));
    }
    let current: BTreeMap<_, _> = (0..).map(partition_id).zip(current.iter().copied().map(node)).collect();
    format!("&{current:?}")
}

runner::protocol! {
    /// Calls to the partitioning API. Steps on an object that was not created do nothing.
    pub trait Partitioning {
        /// Splits rows by range. The result is that of `hashed_rows`.
        fn rows(boundaries: Vec<i64>, keys: Vec<i64>) -> [Vec<(i64, u32)>; 2] => {
            let partitioner = by_range(boundaries, ascending(boundaries).len() as u32 + 1);
            format!("HorizontalPartition::split(/* rows with the keys {keys:?} */, &{partitioner}); // (key, partition) by split, then by partition_for_key")
        };
        /// Splits rows with the keys `0..count` by hash. Returns sorted (key, partition) pairs,
        /// from `split` and from `partition_for_key`.
        fn hashed_rows(partitions: u32, count: u16) -> [Vec<(i64, u32)>; 2] => {
            format!("HorizontalPartition::split(/* rows with the keys 0..{count} */, &{});", by_hash(*partitions))
        };
        /// Splits a generated table into groups of columns.
        fn columns(columns: u8, rows: u16, groups: Vec<Vec<u8>>) -> Vec<Columns> =>
            "VerticalPartition::split(/* {columns} columns, {rows} rows */, /* groups {groups:?} */);";

        /// The partition of a number, by range; there are as many partitions as the boundaries
        /// make.
        fn range(boundaries: Vec<i64>, key: i64) -> u32 => {
            let partitioner = by_range(boundaries, ascending(boundaries).len() as u32 + 1);
            format!("{partitioner}.partition_for_key(/* {key} */);")
        };
        /// The same for another number of partitions.
        fn range_of(boundaries: Vec<i64>, partitions: u32, key: i64) -> u32 => {
            format!("{}.partition_for_key(/* {key} */);", by_range(boundaries, *partitions))
        };
        /// Returns the partition of a byte key, given one boundary.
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
        fn ring_partitions(partitions: u32, virtual_nodes: u16, keys: Keys, count: u16) -> Vec<u32> => {
            format!("{}.partition_for_key(/* {count} keys, {keys:?} */);", on_a_ring(*partitions, *virtual_nodes))
        };

        /// Creates a detector with `new`.
        fn detector(sixteenths: u32) => { format!("let mut detector = HotSpotDetector::new({:?});", ratio(*sixteenths)) };
        /// Creates a detector with `with_partitions`.
        fn detector_with_partitions(sixteenths: u32, partitions: u32) => {
            format!("let mut detector = HotSpotDetector::with_partitions({:?}, {partitions});", ratio(*sixteenths))
        };
        /// Records accesses.
        fn access(partition: u32, times: u32) => "for _ in 0..{times} {{ detector.record_access({partition}); }}";
        /// The hot partitions.
        fn hot() -> Vec<u32> => "detector.detect_hot_spots();";

        /// Creates a fixed scheme.
        fn fixed(partitions: u32) => "let mut fixed = FixedPartitionScheme::new({partitions});";
        /// Assigns a partition to a node.
        fn assign(partition: u32, n: u32) => "fixed.assign_partition({partition}, \"n{n}\".into());";
        /// Returns the node of a partition.
        fn assigned(partition: u32) -> Option<String> => "fixed.get_node({partition});";

        /// Creates a dynamic scheme. Each step on it also returns its partitions.
        fn dynamic(split: u64, merge: u64) -> Ranges => {
            let (split, merge) = thresholds(*split, *merge);
            format!("let mut dynamic = DynamicPartitionScheme::new({split}, {merge}); dynamic.partitions();")
        };
        /// Sets the size of the partition that contains `key`.
        fn resize(key: i64, size: u64) -> Ranges => { format!("dynamic.set_size(/* the partition of {} */, {size}); dynamic.partitions();", named(*key)) };
        /// Splits the partition of a key, if it is large.
        fn split(key: i64) -> (Option<u32>, Ranges) => { format!("dynamic.maybe_split(/* the partition of {} */); dynamic.partitions();", named(*key)) };
        /// Gives the partition of a key size 20 and splits it, until it refuses or `times` times.
        fn split_repeatedly(key: i64, times: u8) -> Ranges => {
            format!("for _ in 0..{times} {{ let id = /* the partition of {} */; dynamic.set_size(id, 20); dynamic.maybe_split(id); }}", named(*key))
        };
        /// Returns the partition of the first key of each range, and of the key before it.
        fn locate_edges() -> (Vec<(i64, u32)>, Ranges) => "dynamic.partition_for(/* the keys on both sides of each range_start */);";
        /// Merges the partition of a key, if it is small.
        fn merge(key: i64) -> (bool, Ranges) => { format!("dynamic.maybe_merge(/* the partition of {} */); dynamic.partitions();", named(*key)) };
        /// The partition of a key, as the scheme says.
        fn locate(key: i64) -> (u32, Ranges) => { format!("dynamic.partition_for({}); dynamic.partitions();", named(*key)) };

        /// Plans a rebalance. `current[i]` is the node of `partition_id(i)`.
        fn plan(aim: PlanStrategy, current: Vec<u32>, to: Vec<u32>) -> Vec<Move> => {
            format!("PartitionRebalancer::new(RebalanceStrategy::{aim:?}).plan_rebalance({}, &{:?});", placed(current), nodes(to))
        };
        /// Plans by capacity. `capacities[i]` belongs to node `i`, and is left out of the table if
        /// it is 1.
        fn plan_by_capacity(capacities: Vec<u32>, current: Vec<u32>, to: Vec<u32>) -> Vec<Move> => {
            let known = (0..).zip(capacities).filter(|(_, capacity)| **capacity != 1);
            let known: BTreeMap<String, u32> = known.map(|(n, capacity)| (node(n), *capacity)).collect();
            let nodes = nodes(to);
            format!("PartitionRebalancer::with_capacities(/* {known:?} */).plan_rebalance({}, &{nodes:?});", placed(current))
        };
        /// A random plan for so many partitions, all on `n0`, and so many nodes.
        fn plan_at_random(partitions: u16, nodes: u32) -> Vec<Move> =>
            "PartitionRebalancer::new(RebalanceStrategy::Random).plan_rebalance(/* {partitions} partitions on n0 */, /* {nodes} nodes, n0.. */);";

        /// A router by range.
        fn router(boundaries: Vec<i64>) => {
            let partitioner = by_range(boundaries, ascending(boundaries).len() as u32 + 1);
            format!("let mut router = PartitionRouter::new({partitioner});")
        };
        /// Routes a partition to a node.
        fn routing(partition: u32, n: u32) => { format!("router.update_routing({partition}, {:?}.into());", node(*n)) };
        /// The node of a key.
        fn lookup(key: i64) -> Option<String> => "router.lookup(/* {key} */);";
        /// All nodes, sorted.
        fn all_nodes() -> Vec<String> => "router.all_nodes();";

        /// Indexes an entry in its partition, unless it is there.
        fn local_add(partition: u32, key: u32, value: u32) => "local.index({partition}, {key}, {value});";
        /// Removes an entry from the local index.
        fn local_remove(partition: u32, key: u32, value: u32) -> bool => "local.remove({partition}, &{key}, &{value});";
        /// The entries of all partitions, sorted.
        fn local_query(key: u32) -> Vec<u32> => "local.query(&{key});";
        /// The entries of one partition, sorted.
        fn local_part(partition: u32, key: u32) -> Vec<u32> => "local.query_partition({partition}, &{key});";
        /// Adds an entry to the global index, unless it is there.
        fn global_add(partition: u32, key: u32, value: u32) => "global.index({partition}, {key}, {value});";
        /// Adds the values below `count` to both indexes, spread over so many partitions and keys.
        fn index_values(count: u32, partitions: u32, keys: u32) =>
            "for n in 0..{count} {{ local.index(n % {partitions}, n % {keys}, n); global.index(n % {partitions}, n % {keys}, n); }}";
        /// Removes an entry from the global index.
        fn global_remove(partition: u32, key: u32, value: u32) -> bool => "global.remove({partition}, &{key}, &{value});";
        /// The entries and their partitions, sorted.
        fn global_query(key: u32) -> Vec<(u32, u32)> => "global.query(&{key});";

        /// Queries partitions that respond with their number, in order of rank; rank 0 responds at
        /// once. Returns how many queries had started when `scatter` first waited, or `None` if it
        /// never finishes.
        fn scatter(partitions: Vec<u32>, ranks: Vec<u32>) -> Option<u32> => {
            format!("scatter.scatter(&{:?}, /* response order {ranks:?}, 0 is immediate */).await; // queries started", distinct(partitions))
        };
        /// Returns the responses so far.
        fn gather() -> Vec<u32> => "scatter.gather();";
    }
    setup = |script| runner::default_setup(script, &[
        "let mut local = LocalSecondaryIndex::new();",
        "let mut global = GlobalSecondaryIndex::new();",
        "let mut scatter = ScatterGather::new();",
    ]);
}

//! EX23: data partitioning.
//!
//! Replace each `todo!()` and choose the internal structure of the types. Do not change the names
//! and types of this interface. The requirements are in the statement. You may split the code into
//! several files.

use std::collections::HashMap;
use std::hash::Hash;
use std::marker::PhantomData;

/// Whole rows of a table.
#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    /// The ID of the partition.
    pub partition_id: u32,
    /// The rows that this partition holds.
    pub data: Vec<T>,
}

/// Some columns of a table, for all rows.
#[derive(Debug, Clone)]
pub struct VerticalPartition {
    /// The ID of the partition.
    pub partition_id: u32,
    /// The names of its columns.
    pub columns: Vec<String>,
    /// The values of each column, row by row.
    pub data: HashMap<String, Vec<String>>,
}

/// An item that can be placed in a partitioned table.
pub trait PartitionKey {
    /// Returns the bytes that determine the partition.
    fn partition_key(&self) -> Vec<u8>;
}

/// A way to distribute keys.
#[derive(Debug, Clone)]
pub enum PartitionStrategy {
    /// By range: the eight bytes of a key are a big-endian `i64` (R2).
    Range {
        /// The first key of each partition except the first.
        boundaries: Vec<i64>,
    },
    /// By hash.
    Hash {
        /// The number of partitions.
        num_partitions: u32,
    },
    /// By consistent hashing.
    ConsistentHash {
        /// The number of positions of each partition on the ring.
        virtual_nodes: u32,
    },
}

/// Finds the partition of a key.
pub struct Partitioner {}

impl Partitioner {
    /// Creates a partitioner over the partitions `0..num_partitions`.
    #[must_use]
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self {
        let _ = (strategy, num_partitions);
        todo!()
    }

    /// Returns the partition of a key (R2, R3, R4).
    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32 {
        let _ = key.partition_key();
        todo!()
    }
}

/// Counts accesses and finds hot partitions.
pub struct HotSpotDetector {}

impl HotSpotDetector {
    /// Creates a detector without accesses. A hot partition exceeds `threshold_ratio` times the
    /// mean (R5).
    #[must_use]
    pub fn new(threshold_ratio: f64) -> Self {
        let _ = threshold_ratio;
        todo!()
    }

    /// Counts an access.
    pub fn record_access(&mut self, partition: u32) {
        let _ = partition;
        todo!()
    }

    /// Returns the hot partitions (R5).
    #[must_use]
    pub fn detect_hot_spots(&self) -> Vec<u32> {
        todo!()
    }
}

/// A fixed number of partitions.
pub struct FixedPartitionScheme {}

impl FixedPartitionScheme {
    /// Creates `num_partitions` unassigned partitions.
    #[must_use]
    pub fn new(num_partitions: u32) -> Self {
        let _ = num_partitions;
        todo!()
    }

    /// Assigns a partition to a node (R6).
    pub fn assign_partition(&mut self, partition: u32, node: String) {
        let _ = (partition, node);
        todo!()
    }

    /// Returns the node of a partition, or `None` if the partition has no node (R6).
    #[must_use]
    pub fn get_node(&self, partition: u32) -> Option<&String> {
        let _ = partition;
        todo!()
    }
}

/// A range of keys.
#[derive(Debug, Clone)]
pub struct DynamicPartition {
    /// The ID, unique among the partitions.
    pub id: u32,
    /// The first key of the range.
    pub range_start: i64,
    /// The last key of the range or the next key, as you choose.
    pub range_end: i64,
    /// The amount of data, in the unit of the thresholds.
    pub size: usize,
    /// The name of the node that holds the partition.
    pub node: String,
}

/// Partitions that split and merge.
pub struct DynamicPartitionScheme {
    /// The partitions, in any order. Keep this field, and add your own.
    pub partitions: Vec<DynamicPartition>,
}

impl DynamicPartitionScheme {
    /// Creates a single partition that holds all keys (R7).
    #[must_use]
    pub fn new(split_threshold: usize, merge_threshold: usize) -> Self {
        let _ = (split_threshold, merge_threshold);
        todo!()
    }

    /// Splits a partition whose size reaches `split_threshold`, and returns the new ID (R7).
    pub fn maybe_split(&mut self, partition_id: u32) -> Option<u32> {
        let _ = partition_id;
        todo!()
    }

    /// Merges a partition that is too small with a neighbor. Returns whether it did.
    pub fn maybe_merge(&mut self, partition_id: u32) -> bool {
        let _ = partition_id;
        todo!()
    }
}

/// The goal of a plan.
#[derive(Debug, Clone)]
pub enum RebalanceStrategy {
    /// Balance, with as few moves as possible.
    MinimumMovement,
    /// Shares proportional to capacities.
    ProportionalCapacity,
    /// A random node for each partition.
    Random,
}

/// Decides which partitions move to another node.
pub struct PartitionRebalancer {}

impl PartitionRebalancer {
    /// Creates a rebalancer for nodes of equal capacity.
    #[must_use]
    pub fn new(strategy: RebalanceStrategy) -> Self {
        let _ = strategy;
        todo!()
    }

    /// Returns the moves as (partition, source node, destination node) (R8, R9).
    #[must_use]
    pub fn plan_rebalance(&self, current: &HashMap<u32, String>, nodes: &[String]) -> Vec<(u32, String, String)> {
        let _ = (current, nodes);
        todo!()
    }
}

/// Tracks the node of each partition.
pub struct PartitionRouter {}

impl PartitionRouter {
    /// Creates a router that knows no nodes.
    #[must_use]
    pub fn new(partitioner: Partitioner) -> Self {
        let _ = partitioner;
        todo!()
    }

    /// Records that a partition is now on this node.
    pub fn update_routing(&mut self, partition: u32, node: String) {
        let _ = (partition, node);
        todo!()
    }

    /// Returns the node of a key (R10).
    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String> {
        let _ = key.partition_key();
        todo!()
    }

    /// Returns the nodes that have a partition.
    #[must_use]
    pub fn all_nodes(&self) -> Vec<&String> {
        todo!()
    }
}

/// The two kinds of secondary index.
#[derive(Debug, Clone)]
pub enum SecondaryIndexType {
    /// One index per partition.
    Local,
    /// A single index.
    Global,
}

/// An index in each partition.
pub struct LocalSecondaryIndex<K, V> {
    // Choose your own fields. This one exists only to use `K` and `V`.
    unused: PhantomData<(K, V)>,
}

impl<K: Eq + Hash + Clone, V: Clone> LocalSecondaryIndex<K, V> {
    /// Creates an empty index.
    #[must_use]
    pub fn new() -> Self {
        todo!()
    }

    /// Adds an entry for a partition.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        let _ = (partition, key, value);
        todo!()
    }

    /// Returns the entries of all partitions (R11).
    #[must_use]
    pub fn query(&self, key: &K) -> Vec<&V> {
        let _ = key;
        todo!()
    }

}

/// One index for all partitions.
pub struct GlobalSecondaryIndex<K, V> {
    // Choose your own fields. This one exists only to use `K` and `V`.
    unused: PhantomData<(K, V)>,
}

impl<K: Eq + Hash + Clone, V: Clone> GlobalSecondaryIndex<K, V> {
    /// Creates an empty index.
    #[must_use]
    pub fn new() -> Self {
        todo!()
    }

    /// Adds an entry for a partition.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        let _ = (partition, key, value);
        todo!()
    }

    /// Returns the entries with their partitions (R11).
    #[must_use]
    pub fn query(&self, key: &K) -> Option<&Vec<(u32, V)>> {
        let _ = key;
        todo!()
    }

}

/// The responses of several partitions to a query.
pub struct ScatterGather<T> {
    // Choose your own fields. This one exists only to use `T`.
    unused: PhantomData<T>,
}

impl<T> ScatterGather<T> {
    /// Creates a collector with no responses.
    #[must_use]
    pub fn new() -> Self {
        todo!()
    }

    /// Queries all these partitions (R12).
    pub async fn scatter<F, Fut>(&mut self, partitions: &[u32], query_fn: F)
    where
        F: Fn(u32) -> Fut,
        Fut: Future<Output = T>,
    {
        let _ = (partitions, query_fn);
        todo!()
    }

    /// Returns the responses of all calls to `scatter` (R12).
    #[must_use]
    pub fn gather(self) -> Vec<T> {
        todo!()
    }
}

// Extensions. The statement says whether they count.

impl PartitionRebalancer {
    /// Creates a rebalancer that aims for shares proportional to these capacities.
    #[must_use]
    pub fn with_capacities(capacities: HashMap<String, u32>) -> Self {
        let _ = capacities;
        todo!()
    }
}

//! Ranges, hashes, hot spots, a fixed scheme, a router and a local index; no ring, no splits, no plans, no global index, no questions to all.

use std::collections::hash_map::DefaultHasher;
use std::collections::{HashMap, HashSet};
use std::hash::{Hash, Hasher};

/// Some rows.
#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    /// Which one.
    pub partition_id: u32,
    /// The rows.
    pub data: Vec<T>,
}

/// Some columns.
#[derive(Debug, Clone)]
pub struct VerticalPartition {
    /// Which one.
    pub partition_id: u32,
    /// Their names.
    pub columns: Vec<String>,
    /// Their values.
    pub data: HashMap<String, Vec<String>>,
}

/// What decides.
pub trait PartitionKey {
    /// As bytes.
    fn partition_key(&self) -> Vec<u8>;
}

/// The ways.
#[derive(Debug, Clone)]
pub enum PartitionStrategy {
    /// Order.
    Range {
        /// Where partitions end.
        boundaries: Vec<i64>,
    },
    /// Hash.
    Hash {
        /// How many.
        num_partitions: u32,
    },
    /// To do.
    ConsistentHash {
        /// Places.
        virtual_nodes: u32,
    },
}

/// Finds partitions.
pub struct Partitioner {
    strategy: PartitionStrategy,
    num_partitions: u32,
}

impl Partitioner {
    /// By a strategy.
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self {
        Self {
            strategy,
            num_partitions,
        }
    }

    /// Short keys are 0.
    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32 {
        let bytes = key.partition_key();
        let remainder = |partitions: u32| {
            let mut hasher = DefaultHasher::new();
            bytes.hash(&mut hasher);
            (hasher.finish() % u64::from(partitions)) as u32
        };
        match &self.strategy {
            PartitionStrategy::Range { boundaries } => {
                let first = bytes.first_chunk::<8>().copied().unwrap_or_default();
                let value = i64::from_be_bytes(first);
                let ends_behind = |boundary: &i64| value < *boundary;
                let found = boundaries.iter().position(ends_behind).unwrap_or(boundaries.len());
                (found as u32).min(self.num_partitions.max(1) - 1)
            }
            PartitionStrategy::Hash { num_partitions } => remainder(*num_partitions),
            PartitionStrategy::ConsistentHash { .. } => todo!("places on a ring"),
        }
    }
}

/// Counts accesses.
pub struct HotSpotDetector {
    counts: HashMap<u32, u64>,
    ratio: f64,
}

impl HotSpotDetector {
    /// With a threshold.
    pub fn new(threshold_ratio: f64) -> Self {
        Self {
            counts: HashMap::new(),
            ratio: threshold_ratio,
        }
    }

    /// One more.
    pub fn record_access(&mut self, partition: u32) {
        *self.counts.entry(partition).or_insert(0) += 1;
    }

    /// Above the mean of those that were used.
    pub fn detect_hot_spots(&self) -> Vec<u32> {
        let sum: u64 = self.counts.values().sum();
        let limit = sum as f64 / self.counts.len().max(1) as f64 * self.ratio;
        let mut hot = Vec::new();
        for (partition, count) in &self.counts {
            if *count as f64 > limit {
                hot.push(*partition);
            }
        }
        hot
    }
}

/// A fixed number.
pub struct FixedPartitionScheme {
    count: u32,
    nodes: HashMap<u32, String>,
}

impl FixedPartitionScheme {
    /// So many.
    pub fn new(num_partitions: u32) -> Self {
        Self {
            count: num_partitions,
            nodes: HashMap::new(),
        }
    }

    /// Here.
    pub fn assign_partition(&mut self, partition: u32, node: String) {
        if partition < self.count {
            self.nodes.insert(partition, node);
        }
    }

    /// Where.
    pub fn get_node(&self, partition: u32) -> Option<&String> {
        self.nodes.get(&partition)
    }
}

/// Partitions and nodes.
pub struct PartitionRouter {
    table: HashMap<u32, String>,
    partitioner: Partitioner,
}

impl PartitionRouter {
    /// No nodes.
    pub fn new(partitioner: Partitioner) -> Self {
        Self {
            table: HashMap::new(),
            partitioner,
        }
    }

    /// Here now.
    pub fn update_routing(&mut self, partition: u32, node: String) {
        self.table.insert(partition, node);
    }

    /// Where.
    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String> {
        self.table.get(&self.partitioner.partition_for_key(key))
    }

    /// Each once.
    pub fn all_nodes(&self) -> Vec<&String> {
        let nodes: HashSet<&String> = self.table.values().collect();
        nodes.into_iter().collect()
    }
}

/// An index for each partition; nothing ever leaves it.
pub struct LocalSecondaryIndex<K, V> {
    partitions: HashMap<u32, HashMap<K, Vec<V>>>,
}

impl<K: Eq + Hash + Clone, V: Clone> LocalSecondaryIndex<K, V> {
    /// Empty.
    pub fn new() -> Self {
        Self {
            partitions: HashMap::new(),
        }
    }

    /// One more.
    pub fn index(&mut self, partition: u32, key: K, value: V) {
        let own = self.partitions.entry(partition).or_default();
        own.entry(key).or_default().push(value);
    }

    /// Of all partitions.
    pub fn query(&self, key: &K) -> Vec<&V> {
        self.partitions
            .values()
            .filter_map(|own| own.get(key))
            .flatten()
            .collect()
    }

}

//! Keys, partitions, nodes.

use std::collections::HashMap;
use std::collections::hash_map::DefaultHasher;
use std::hash::Hasher;

/// Rows.
#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    /// Number.
    pub partition_id: u32,
    /// Rows.
    pub data: Vec<T>,
}

/// Columns.
#[derive(Debug, Clone)]
pub struct VerticalPartition {
    /// Number.
    pub partition_id: u32,
    /// Names.
    pub columns: Vec<String>,
    /// Values.
    pub data: HashMap<String, Vec<String>>,
}

/// A key.
pub trait PartitionKey {
    /// Its bytes.
    fn partition_key(&self) -> Vec<u8>;
}

/// How.
#[derive(Debug, Clone)]
pub enum PartitionStrategy {
    /// By order.
    Range {
        /// First keys.
        boundaries: Vec<i64>,
    },
    /// By remainder.
    Hash {
        /// How many.
        num_partitions: u32,
    },
    /// By jumps.
    ConsistentHash {
        /// Not needed: jumps are even.
        virtual_nodes: u32,
    },
}

/// Finds partitions.
pub struct Partitioner {
    strategy: PartitionStrategy,
    count: u32,
}

/// J. Lamping, E. Veach, *A fast, minimal memory, consistent hash algorithm* (2014).
fn jump(mut key: u64, buckets: u32) -> u32 {
    let (mut bucket, mut next) = (0, 0);
    while next < i64::from(buckets) {
        bucket = next;
        key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = ((bucket + 1) as f64 * ((1_u64 << 31) as f64 / ((key >> 33) + 1) as f64)) as i64;
    }
    bucket as u32
}

impl Partitioner {
    /// At least one partition.
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self {
        Self {
            strategy,
            count: num_partitions.max(1),
        }
    }

    /// The partition of a key.
    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32 {
        let bytes = key.partition_key();
        let mut hasher = DefaultHasher::new();
        hasher.write(&bytes);
        match &self.strategy {
            PartitionStrategy::Range { boundaries } => {
                let mut wide = [if bytes.first() > Some(&127) { 255 } else { 0 }; 8];
                let short = &bytes[..bytes.len().min(8)];
                wide[8 - short.len()..].copy_from_slice(short);
                let value = i64::from_be_bytes(wide);
                let usable = boundaries.iter().take(self.count as usize - 1);
                usable.take_while(|first| **first <= value).count() as u32
            }
            PartitionStrategy::Hash { .. } => (hasher.finish() % u64::from(self.count)) as u32,
            PartitionStrategy::ConsistentHash { .. } => jump(hasher.finish(), self.count),
        }
    }
}

/// Partitions on nodes.
pub struct PartitionRouter {
    partitioner: Partitioner,
    table: HashMap<u32, String>,
}

impl PartitionRouter {
    /// Empty.
    pub fn new(partitioner: Partitioner) -> Self {
        Self {
            partitioner,
            table: HashMap::new(),
        }
    }

    /// There it is, if there is one.
    pub fn update_routing(&mut self, partition: u32, node: String) {
        if partition < self.partitioner.count {
            self.table.insert(partition, node);
        }
    }

    /// Where it is.
    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String> {
        self.table.get(&self.partitioner.partition_for_key(key))
    }

    /// Who there is.
    pub fn all_nodes(&self) -> Vec<&String> {
        let mut nodes: Vec<&String> = self.table.values().collect();
        nodes.sort();
        nodes.dedup();
        nodes
    }
}

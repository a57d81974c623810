//! Maps keys to partitions.

use crate::hashing::{self, Ring};

/// A value that can be assigned to a partition.
pub trait PartitionKey {
    /// Returns the bytes that determine the partition. Range partitioning reads them as a
    /// big-endian signed integer.
    fn partition_key(&self) -> Vec<u8>;
}

/// How keys are spread over partitions.
#[derive(Debug, Clone)]
pub enum PartitionStrategy {
    /// Partition `i` ends just before `boundaries[i]`. Adjacent keys stay together, which can cause
    /// hot spots.
    Range {
        /// The exclusive upper bounds, in ascending order.
        boundaries: Vec<i64>,
    },
    /// Uses a hash modulo the partition count. Keys spread evenly, but nearly all move if the count
    /// changes.
    Hash {
        /// How many partitions there are.
        num_partitions: u32,
    },
    /// Uses a hash ring. Adding a partition moves only the keys that it takes over.
    ConsistentHash {
        /// The number of ring positions per partition. More positions spread keys more evenly.
        virtual_nodes: u32,
    },
}

/// Finds the partition of a key.
pub struct Partitioner {
    strategy: PartitionStrategy,
    /// Empty unless the strategy is consistent hashing.
    ring: Ring,
}

impl Partitioner {
    /// Creates a partitioner for at least one partition.
    #[must_use]
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self {
        let ring = match strategy {
            PartitionStrategy::ConsistentHash { virtual_nodes } => Ring::new(num_partitions, virtual_nodes),
            PartitionStrategy::Range { .. } | PartitionStrategy::Hash { .. } => Ring::new(0, 0),
        };
        Self { strategy, ring }
    }

    /// Returns the zero-based partition ID for `key`.
    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32 {
        let bytes = key.partition_key();
        match &self.strategy {
            PartitionStrategy::Range { boundaries } => {
                let number = number(&bytes);
                let below = boundaries.partition_point(|boundary| *boundary <= number);
                below as u32
            }
            PartitionStrategy::Hash { num_partitions } => {
                let partitions = u64::from(*num_partitions);
                (hashing::hash(&bytes) % partitions) as u32
            }
            PartitionStrategy::ConsistentHash { .. } => self.ring.find(hashing::hash(&bytes)),
        }
    }
}

/// Reads the first 8 bytes as a big-endian signed integer. A shorter key counts as 0.
fn number(bytes: &[u8]) -> i64 {
    bytes.first_chunk().copied().map_or(0, i64::from_be_bytes)
}

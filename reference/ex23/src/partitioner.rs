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
    /// At least 1, so that every key has a partition.
    num_partitions: u32,
    /// Empty unless the strategy is consistent hashing.
    ring: Ring,
}

impl Partitioner {
    /// Creates a partitioner. A `num_partitions` of 0 is treated as 1.
    #[must_use]
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self {
        let num_partitions = num_partitions.max(1);
        let ring = match strategy {
            PartitionStrategy::ConsistentHash { virtual_nodes } => Ring::new(num_partitions, virtual_nodes),
            PartitionStrategy::Range { .. } | PartitionStrategy::Hash { .. } => Ring::new(0, 0),
        };
        Self {
            strategy,
            num_partitions,
            ring,
        }
    }

    /// Returns the zero-based partition ID for `key`.
    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32 {
        let bytes = key.partition_key();
        match &self.strategy {
            PartitionStrategy::Range { boundaries } => {
                let number = number(&bytes);
                let below = boundaries.partition_point(|boundary| *boundary <= number);
                // If there are too many boundaries, the last partition takes all remaining keys.
                (below as u32).min(self.num_partitions - 1)
            }
            PartitionStrategy::Hash { num_partitions } => {
                let partitions = u64::from((*num_partitions).max(1));
                (hashing::hash(&bytes) % partitions) as u32
            }
            PartitionStrategy::ConsistentHash { .. } => self.ring.find(hashing::hash(&bytes)),
        }
    }
}

/// Reads up to the first 8 bytes as a big-endian signed integer. Shorter inputs are sign-extended,
/// so `5_i32` and `5_i64` give the same result.
fn number(bytes: &[u8]) -> i64 {
    let bytes = &bytes[..bytes.len().min(8)];
    let is_negative = bytes.first().is_some_and(|first| *first >= 0x80);
    let sign = if is_negative { -1 } else { 0 };
    bytes.iter().fold(sign, |number, byte| (number << 8) | i64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_keep_their_value_whatever_their_width() {
        for value in [0_i16, 1, 255, 256, -1, -256, i16::MIN, i16::MAX] {
            assert_eq!(number(&value.to_be_bytes()), i64::from(value));
            assert_eq!(number(&i64::from(value).to_be_bytes()), i64::from(value));
        }
        assert_eq!(number(&[]), 0);
        assert_eq!(number(&[0, 0, 0, 0, 0, 0, 0, 7, 99]), 7);
        assert_eq!(number(&i64::MIN.to_be_bytes()), i64::MIN);
    }
}

//! Partitioners of all strategies, and the router, which has one.

use ex23::{PartitionKey, PartitionRouter, PartitionStrategy, Partitioner};
use ex23_protocol::{Keys, ascending, range_count};

/// A key of any bytes.
pub(super) struct Key(pub(super) Vec<u8>);

impl PartitionKey for Key {
    fn partition_key(&self) -> Vec<u8> {
        self.0.clone()
    }
}

/// Creates a range partitioner.
pub(super) fn by_range(boundaries: &[i64]) -> Partitioner {
    let partitions = range_count(boundaries);
    let boundaries = ascending(boundaries);
    Partitioner::new(PartitionStrategy::Range { boundaries }, partitions)
}

/// Creates a hash partitioner.
pub(super) fn by_hash(partitions: u32) -> Partitioner {
    let num_partitions = partitions.max(1);
    Partitioner::new(PartitionStrategy::Hash { num_partitions }, num_partitions)
}

/// Creates a consistent-hashing partitioner, with at least one virtual node for each partition.
pub(super) fn on_a_ring(partitions: u32, virtual_nodes: u16) -> Partitioner {
    let virtual_nodes = u32::from(virtual_nodes.max(1));
    Partitioner::new(PartitionStrategy::ConsistentHash { virtual_nodes }, partitions.max(1))
}

/// Returns the partition of the key with these bytes.
pub(super) fn place(partitioner: &Partitioner, key: Vec<u8>) -> u32 {
    Partitioner::partition_for_key(partitioner, &Key(key))
}

/// Returns the partition of a number, written as eight bytes.
pub(super) fn place_number(partitioner: &Partitioner, key: i64) -> u32 {
    place(partitioner, key.to_be_bytes().to_vec())
}

/// Returns the partition of each of the first `count` keys of the family `keys`.
pub(super) fn place_all(partitioner: &Partitioner, keys: Keys, count: u16) -> Vec<u32> {
    (0..count).map(|number| place(partitioner, keys.key(number))).collect()
}

/// Creates a router over as many ranges as the boundaries make.
pub(super) fn router(boundaries: &[i64]) -> PartitionRouter {
    PartitionRouter::new(by_range(boundaries))
}

/// Returns the node that `router` gives for `key`.
pub(super) fn lookup(router: &PartitionRouter, key: Vec<u8>) -> Option<String> {
    PartitionRouter::lookup(router, &Key(key)).cloned()
}

//! What could be timed: finding partitions on a ring. No budget rests on it.

use ex23::{PartitionKey, PartitionStrategy, Partitioner};
use runner::Work;

runner::workloads! { place }

struct Number(u64);

impl PartitionKey for Number {
    fn partition_key(&self) -> Vec<u8> {
        self.0.to_be_bytes().to_vec()
    }
}

/// Places 100 keys on a ring of `size` partitions; how many of them have one.
fn place(size: usize) -> Work {
    let partitions = size as u32;
    let partitioner = Partitioner::new(PartitionStrategy::ConsistentHash { virtual_nodes: 16 }, partitions);
    runner::work(move || {
        let places = (0..100).map(|key| partitioner.partition_for_key(&Number(key)));
        places.filter(|place| *place < partitions).count() as u64
    })
}

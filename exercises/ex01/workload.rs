//! The workload of the budget. Its result does not depend on the labels of virtual nodes.

use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode};
use runner::Work;

runner::workloads! { lookup }

/// Looks up 100 keys on ten nodes of `size` virtual nodes each. Counts the keys that are found.
fn lookup(size: usize) -> Work {
    let mut ring = ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes: size,
        replication_factor: 1,
    });
    for number in 0..10 {
        ring.add_node(PhysicalNode {
            id: format!("node{number}"),
            address: format!("10.0.0.{number}:8080"),
            weight: 1,
        });
    }

    let keys: Vec<String> = (0..100).map(|number| format!("key_{number}")).collect();
    runner::work(move || keys.iter().filter_map(|key| ring.lookup(key)).count() as u64)
}

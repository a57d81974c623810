//! The timed workload.

use ex14::{NodeAddr, NodeId, RoutingTable};
use ex14_protocol::{K, addresses, pseudo_random_id};
use runner::Work;

runner::workloads! { closest }

/// Finds the 20 closest of `size` contacts for each of 20 targets. Returns a checksum of the
/// results.
fn closest(size: usize) -> Work {
    const TARGET_SEEDS: std::ops::Range<u64> = 5000..5020;
    let id_from = |seed| NodeId(pseudo_random_id(seed).0);

    let mut table = RoutingTable::new(NodeId([0; 32]), size);
    for seed in 1..=size as u64 {
        table.add(NodeAddr {
            id: id_from(seed),
            addresses: addresses(pseudo_random_id(seed)),
        });
    }
    let targets: Vec<NodeId> = TARGET_SEEDS.map(id_from).collect();

    runner::work(move || {
        let mut checksum = 0;
        for target in &targets {
            for contact in table.closest(target, K) {
                checksum += u64::from(contact.id.0[0]) + 1;
            }
        }
        checksum
    })
}

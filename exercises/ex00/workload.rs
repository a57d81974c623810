//! The workloads of the budgets: comparing and merging large clocks.

use ex00::{CausalOrder, VectorClock};
use runner::Work;
use std::mem;

runner::workloads! { compare, merge }

/// The names of `size` nodes.
fn nodes(size: usize) -> Vec<String> {
    (0..size).map(|number| format!("node-{number}")).collect()
}

/// Returns a clock with one event per node.
fn clock(nodes: &[String]) -> VectorClock {
    let mut clock = VectorClock::new();
    for node in nodes {
        clock.tick(node);
    }
    clock
}

/// Compares two clocks of `size` nodes that differ in one counter. The operands swap on each call,
/// so a constant answer fails.
fn compare(size: usize) -> Work {
    let nodes = nodes(size);
    let mut left = clock(&nodes);
    let mut right = clock(&nodes);
    right.tick(&nodes[size - 1]);

    runner::work(move || {
        mem::swap(&mut left, &mut right);
        match left.compare(&right) {
            CausalOrder::Before => 1,
            CausalOrder::After => 2,
            CausalOrder::Concurrent => 3,
            CausalOrder::Equal => 4,
        }
    })
}

/// A node that knows the first two thirds of the nodes receives a message that knows the last two
/// thirds.
fn merge(size: usize) -> Work {
    let nodes = nodes(size);
    let receiver = clock(&nodes[..size * 2 / 3]);
    let message = clock(&nodes[size / 3..]);

    let local_node = nodes[0].clone();
    let shared_node = nodes[size / 2].clone();
    let new_node = nodes[size - 1].clone();

    runner::work(move || {
        let mut receiver = receiver.clone();
        receiver.merge(&message, &local_node);
        receiver.get(&shared_node) + receiver.get(&new_node)
    })
}

//! The workload of the budget: merging overlapping sets.

use ex03::{CRDT, ORSet};
use runner::Work;

runner::workloads! { merge_sets }

/// A replica merges the state of another replica. Each has inserted `size` values, and half of the
/// values are common. The sender has observed the receiver's insertions, and both have since
/// removed some values.
fn merge_sets(size: usize) -> Work {
    let mut receiver = ORSet::new("receiver".to_owned());
    let mut sender = ORSet::new("sender".to_owned());
    for value in 0..size {
        receiver.insert(value);
    }
    sender.merge(&receiver);

    for value in 0..size / 2 {
        match value % 4 {
            0 => receiver.remove(&value),
            1 => sender.remove(&value),
            _ => false,
        };
    }
    for value in size / 2..size * 3 / 2 {
        sender.insert(value);
    }

    let probes = [0, 1, 2, size / 2, size, size * 3 / 2 - 1];
    runner::work(move || {
        let mut receiver = receiver.clone();
        receiver.merge(&sender);
        probes.iter().map(|value| u64::from(receiver.contains(value))).sum()
    })
}

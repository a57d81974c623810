//! The workload of the budget: merging small sets after many removals.

use ex17::{Orswot, StateCrdt};
use runner::Work;

runner::workloads! { merge_after_removals }

/// The actor of the set that merges.
const RECEIVER: u64 = 1;
/// The actor of the set that is merged.
const SENDER: u64 = 2;

/// Measures a merge of two small sets, which have both observed the addition and the removal of
/// `size` other values.
fn merge_after_removals(size: usize) -> Work {
    const REMAINING: usize = 16;

    let mut receiver = Orswot::new();
    for value in 0..size {
        receiver.add(value, RECEIVER);
        receiver.remove(&value);
    }
    for value in size..size + REMAINING {
        receiver.add(value, RECEIVER);
    }

    let mut sender = Orswot::new();
    sender.merge(&receiver);
    sender.add(size + REMAINING, SENDER);

    let queries = [0, size / 2, size, size + REMAINING];
    runner::work(move || merge_and_count(&receiver, &sender, &queries))
}

/// Merges `sender` into a clone of `receiver`, and counts the `queries` that the result contains.
fn merge_and_count(receiver: &Orswot<usize>, sender: &Orswot<usize>, queries: &[usize]) -> u64 {
    let mut merged = receiver.clone();
    merged.merge(sender);
    queries.iter().map(|value| u64::from(merged.contains(value))).sum()
}

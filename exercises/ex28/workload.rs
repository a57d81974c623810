//! What could be timed: merging counters. No budget rests on it.

use ex28::CRDTCounter;
use runner::Work;

runner::workloads! { merge }

/// Merges a counter of `size` nodes into another; its value.
fn merge(size: usize) -> Work {
    let mut other = CRDTCounter::new();
    for node in 0..size as u64 {
        other.increment(node);
    }
    let mut counter = CRDTCounter::new();
    runner::work(move || {
        counter.merge(&other);
        counter.value()
    })
}

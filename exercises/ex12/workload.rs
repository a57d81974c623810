//! The workload of the budget: a log written under one leader.

use ex12::{ConsensusResult, MultiPaxos, Value};
use runner::Work;

runner::workloads! { append }

/// Appends `size` entries to a new log, one by one, and returns the sum of the chosen entries.
fn append(size: usize) -> Work {
    let runtime = runner::aio::Runtime::new(runner::aio::Flavor::CurrentThread);
    runner::work(move || {
        runtime.block_on(async {
            let mut log = MultiPaxos::new(3);
            let mut sum = 0;
            for entry in 1..=size as u64 {
                sum += chosen(&log.append(0, Value(entry.to_le_bytes().to_vec())).await);
            }
            sum
        })
    })
}

/// Returns the chosen entry, whose bytes are a little-endian number, or 0 if no entry was chosen.
fn chosen(result: &ConsensusResult) -> u64 {
    match result {
        ConsensusResult::Chosen(Value(bytes)) => bytes.iter().rev().fold(0, |sum, byte| sum << 8 | u64::from(*byte)),
        ConsensusResult::NoQuorum | ConsensusResult::Conflict(_) => 0,
    }
}

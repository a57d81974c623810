//! The hidden checks of EX23.
//!
//! Properties accept every choice that the statement leaves open, such as the hash function or the
//! split point. Each fixed script is named after the mistake that it catches. `notes.md` lists the
//! designs that must pass.

mod balance;
mod fixed_scheme;
mod hashing;
mod hot_spots;
mod indexes;
mod partitioning;
mod plan_model;
mod range_rules;
mod ranges;
mod rebalancing;
mod routes;
mod scatter_gather;

use ex23_protocol::{Script, Step, UPPER_CASE_NODE};

judge::main!(crate::driver::Driver);

/// A number that becomes 0 in 16 bits.
const ZERO_IN_U16: u32 = 65_536;
/// A count that becomes 1 in 8 bits.
const WRAPS_U8: u32 = 257;
/// More partitions than a batch of 1,024 holds, but few enough for a quadratic design.
const PAST_A_BATCH: u32 = 1_025;

/// Pairs of nodes with similar names, such as `n1` and `n10`, in both orders.
const RELATED_NODES: [(u32, u32); 6] = [
    (1, 10),
    (10, 1),
    (2, 12),
    (12, 2),
    (1, UPPER_CASE_NODE),
    (UPPER_CASE_NODE, 1),
];

/// Returns numbers from all over a burst, including the first and the last.
fn burst_sample() -> impl Iterator<Item = u32> {
    let interval = 499;
    let last = u32::from(judge::BURST) - 1;
    (0..last).step_by(interval).chain([last])
}

/// Makes each of the `steps` a script of its own.
fn each_alone(steps: impl IntoIterator<Item = Step>) -> Vec<Vec<Step>> {
    steps.into_iter().map(|step| vec![step]).collect()
}

/// Returns the script that consists of `setup` and then `steps`.
fn starting_with(setup: Step, steps: impl IntoIterator<Item = Step>) -> Vec<Step> {
    let mut script = vec![setup];
    script.extend(steps);
    script
}

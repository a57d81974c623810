//! Generates the scripts of proposers, clusters and logs, and the proposal numbers in all scripts.

pub mod cluster;
pub mod log;
pub mod proposer;

use std::ops::RangeInclusive;

use ex12_protocol::{Number, RoleIndex};
use proptest::{prelude::*, sample::subsequence};

/// The [`small_numbers`] have rounds below this limit.
pub const SMALL_ROUNDS: u64 = 4;

/// Generates the ID of a role from a small range, so that steps often reuse a role.
pub fn role_ids() -> impl Strategy<Value = u64> {
    0..3_u64
}

/// Generates proposal numbers from a small range, so that rounds and proposers are often equal.
pub fn small_numbers() -> impl Strategy<Value = Number> {
    (0..SMALL_ROUNDS, role_ids()).prop_map(|(round, proposer)| Number { round, proposer })
}

/// Generates a subset of `total` acceptors in ascending order, with one of these `sizes`.
pub fn acceptor_subsets(total: usize, sizes: RangeInclusive<usize>) -> impl Strategy<Value = Vec<RoleIndex>> {
    subsequence(Vec::from_iter(0..total), sizes)
}

/// Returns the size of the smallest majority of `total` acceptors.
pub fn bare_majority(total: usize) -> usize {
    total / 2 + 1
}

//! Generates the scripts of proposers, clusters and logs, and the proposal numbers in all scripts.

pub mod cluster;
pub mod log;
pub mod proposer;

use std::ops::RangeInclusive;

use ex12_protocol::{LONG, Number, RoleIndex};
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

/// Returns ascending numbers whose order is lost by truncation, by packing, by comparing their
/// text, or by conversion to `f64`.
pub fn wide_numbers() -> Vec<Number> {
    const PAST_U32: u64 = 1 << 32;
    const LAST_EXACT_F64: u64 = 1 << 53;
    const PAST_I64: u64 = 1 << 63;

    let rounds = [
        0,
        1,
        9,
        10,
        256,
        LONG,
        PAST_U32,
        LAST_EXACT_F64,
        LAST_EXACT_F64 + 1,
        PAST_I64,
    ];

    let mut numbers = Vec::new();
    for round in rounds {
        for proposer in [0, 2, PAST_U32, u64::MAX] {
            numbers.push(Number { round, proposer });
        }
    }
    numbers
}

/// Generates a subset of `total` acceptors in ascending order, with one of these `sizes`.
pub fn acceptor_subsets(total: usize, sizes: RangeInclusive<usize>) -> impl Strategy<Value = Vec<RoleIndex>> {
    subsequence(Vec::from_iter(0..total), sizes)
}

/// Returns the size of the smallest majority of `total` acceptors.
pub fn bare_majority(total: usize) -> usize {
    total / 2 + 1
}

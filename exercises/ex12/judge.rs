//! The hidden checks of EX12.
//!
//! Single roles and engines are compared with small models, which accept any valid choice of
//! proposal numbers. Clusters are checked against the properties of Paxos. `notes.md` lists other
//! designs that must pass.

mod acceptor;
mod adoption;
mod cluster;
mod instance;
mod leader;
mod learner;
mod log;
mod progress;
mod proposer;
mod safety;
mod search;
mod vacuity;

use std::fmt::Display;

use ex12_protocol::{Number, Script, Slot};
use judge::{Case, Violation};
use proptest::prelude::*;

judge::main!(crate::driver::Driver);

/// More acceptors than a mask of 64 bits holds.
const PAST_64: u16 = 70;
/// More acceptors than a mask of 128 bits holds.
const PAST_128: u16 = 131;
/// More acceptors than a `u8` counts.
const PAST_U8: u16 = 300;
/// So many acceptors that a `u8` cannot count a majority of them.
const MAJORITY_PAST_U8: u16 = 520;
/// More entries or proposals than a table of 1,024 holds.
const LONG_HISTORY: u64 = 1100;

/// Picks from a small range, so that steps often reuse a role.
fn slot() -> impl Strategy<Value = Slot> {
    0..3_u64
}

/// Generates proposal numbers from a small range, so that rounds and proposers are often equal.
fn number() -> impl Strategy<Value = Number> {
    (0..4_u64, 0..3_u64).prop_map(|(round, proposer)| Number { round, proposer })
}

/// Returns whether `count` is more than half of `total`.
fn is_majority(count: usize, total: usize) -> bool {
    2 * count > total
}

/// Returns ascending numbers whose order is lost by truncation, packing or conversion to `f64`.
fn wide_numbers() -> Vec<Number> {
    let rounds = [
        0,
        1,
        9,
        10,
        256,
        ex12_protocol::LONG,
        1 << 32,
        1 << 53,
        (1 << 53) + 1,
        1 << 63,
    ];
    rounds
        .into_iter()
        .flat_map(|round| [0, 2, 1 << 32, u64::MAX].map(|proposer| Number { round, proposer }))
        .collect()
}

/// A property of a script and its responses.
type Predicate = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// The expected and the actual outcome of a step.
type Mismatch = (String, String);

fn mismatch(expected: impl Display, actual: impl Display) -> Mismatch {
    (expected.to_string(), actual.to_string())
}

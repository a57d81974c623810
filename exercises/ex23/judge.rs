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

use ex23_protocol::{Script, Step};
use judge::generators::{Alphabet, texts};
use judge::{Case, Violation};

judge::main!(crate::driver::Driver);

/// A number that becomes 0 in 16 bits.
const ZERO_IN_U16: u32 = 65_536;
/// A count that becomes 1 in 8 bits.
const WRAPS_U8: u32 = 257;
/// A count that becomes 1 in 16 bits.
const WRAPS_U16: u32 = ZERO_IN_U16 + 1;
/// More partitions than a batch of 1,024 holds, but few enough for a quadratic design.
const PAST_A_BATCH: u32 = 1_025;

/// A property of scripts.
type Holds = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Returns keys for hashing: unusual texts, and bytes that are no text.
fn unusual_keys() -> Vec<Vec<u8>> {
    let texts = texts(Alphabet::Any, PAST_A_BATCH as usize);

    let mut keys = Vec::from_iter(texts.into_iter().map(String::into_bytes));
    keys.extend([vec![0], vec![0xff; 3]]);
    keys.extend([0, -1, i64::MIN, i64::MAX].map(|number| number.to_be_bytes().to_vec()));
    keys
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

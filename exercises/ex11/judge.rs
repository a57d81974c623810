//! The hidden checks of EX11.
//!
//! The critical checks test the property of [`model`]. The statement determines most results, so
//! the other checks compare them with the reference's. Version numbers, `acks` and error details
//! have their own checks, so a mistake in them costs points only once.
//!
//! Each fixed script is named after the mistake that it catches. `notes.md` lists the designs that
//! must pass.

mod calls;
mod comparison;
mod consistency;
mod convergence;
mod definitions;
mod generators;
mod model;
mod replicas;
mod safety;
mod scenarios;
mod session_scenarios;
mod sessions;
mod systems;

use ex11_protocol::{Kind, Level, Script};

judge::main!(crate::driver::Driver);

/// A script and its responses.
type Case<'a> = judge::Case<'a, Script>;

const KINDS: [Kind; 3] = [Kind::CP, Kind::AP, Kind::CA];
const LEVELS: [Level; 5] = [
    Level::Eventual,
    Level::Session,
    Level::Causal,
    Level::Sequential,
    Level::Linearizable,
];
/// The levels for which a CP system needs its read quorum.
const STRONG_LEVELS: [Level; 2] = [Level::Sequential, Level::Linearizable];

/// A number of nodes that a byte cannot count.
const LARGE_CLUSTER: u32 = 258;
/// More keys or writes than a batch of 1,024 holds.
const PAST_A_BATCH: usize = 1025;

//! The hidden checks of EX10.
//!
//! Deterministic results are compared with the reference's, and random results are counted. The
//! critical checks use [`model`] or a property of their own instead, and demand only the
//! invariants.
//!
//! Each fixed script is named after the mistake that it catches. `notes.md` lists the designs that
//! must pass.

mod actions;
mod calls;
mod clock;
mod comparison;
mod conditions;
mod determinism;
mod events;
mod failpoint_corners;
mod failpoint_limits;
mod failpoints;
mod fault_corners;
mod faults;
mod generators;
mod latency;
mod losses;
mod model;
mod network_corners;
mod network_safety;
mod partitions;
mod plans;
mod scenario_corners;
mod scenarios;
mod statistics;
mod violations;

use ex10_protocol::Script;

judge::main!(crate::driver::Driver);

/// A script and its responses.
type Case<'a> = judge::Case<'a, Script>;

/// Seeds that sentinel values and truncation mishandle.
const SEEDS: [u64; 6] = [0, 1, 2, 1 << 32, (1 << 63) + 1, u64::MAX];
/// The seed of a script that needs no particular seed.
const SEED: u64 = 7;

/// A probability of 1, in percent.
const CERTAIN: u8 = 100;
/// A probability of one half, in percent.
const HALF: u8 = 50;

/// The latency of a rule whose size does not matter.
const DELAY_MICROS: u32 = 1500;

/// The largest size at which a naive solution is quick.
const MANY: u16 = 1025;
/// The largest size for a script that takes quadratic time in a naive design.
const FEW: u16 = 257;
/// The deepest nesting of actions or of steps.
const DEEPEST: u16 = 33;

/// Probabilities that rounding makes 0 or 1. A correct submission misses the rarer outcome in
/// [`ex10_protocol::MOST_DRAWS`] draws with a probability below 1e-12.
const EXTREME_RATES: [f64; 2] = [0.0009, 0.9991];

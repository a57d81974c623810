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
mod expiry;
mod failpoint_limits;
mod failpoints;
mod fault_histories;
mod faults;
mod generators;
mod invariants;
mod latency;
mod losses;
mod model;
mod network_safety;
mod parallel;
mod partitions;
mod plans;
mod safety;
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

/// A count that a `u8` would wrap to 1.
const PAST_U8: u32 = 257;
/// A count that a `u16` would wrap to 1.
const PAST_U16: u32 = 65_537;
/// A number that a `u32` would wrap to 0.
const PAST_U32: u64 = 1 << 32;
/// The first number of nanoseconds that an `f64` cannot hold.
const PAST_F64: u64 = (1 << 53) + 1;
/// Nanoseconds that are no whole number of microseconds.
const ODD_NANOS: u64 = 1_500_001;
const NANOS_PER_MS: u64 = 1_000_000;

/// A probability of 1, in percent.
const CERTAIN: u8 = 100;
/// A probability of one half, in percent.
const HALF: u8 = 50;

/// More nodes, rules or branches than a mask of 64 bits holds.
const MANY: u8 = 70;
/// A depth of nesting that a stack of 16 levels cannot hold.
const DEPTH: usize = 17;
/// The size of a burst whose items are costly: more than a table of 1,024 holds.
const SMALL_BURST: u16 = 1100;
/// The latency of a rule or fault whose size does not matter.
const DELAY_MICROS: u32 = 1500;

//! The hidden checks of EX15: detectors, elections, shards, the manager and health probes.
//!
//! Values of phi are compared with each other, never with a formula. `notes.md` lists the designs
//! that must pass.

mod bully_safety;
mod clusters;
mod corners;
mod detector_corners;
mod election_corners;
mod elections;
mod health;
mod manager_corners;
mod members;
mod messages;
mod progress;
mod raft;
mod readings;
mod rebalancing;
mod rhythm;
mod shard_safety;
mod shards;
mod suspicion;

use std::ops::Range;

use ex15_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{prelude::*, sample::subsequence};

judge::main!(crate::driver::Driver);

/// The usual threshold of phi, in tenths.
const THRESHOLD: u16 = 80;
/// A silence of hundreds of intervals, in milliseconds.
const LONG_SILENCE: u32 = 1_000_000;
/// The number of missed heartbeats after which every distribution gives a phi above the threshold.
const SILENT_INTERVALS: u32 = 50;

type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Checks `holds` on fixed `scripts`. The scripts are not shrunk, because shrinking could turn them
/// into cases that the statement leaves open.
fn check_fixed(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>], holds: Property) -> Verdict {
    property.every(shrink::never(scripts), holds)
}

/// Generates distinct IDs from `pool`, in ascending order. Their number is in the range `count`.
fn distinct_ids(pool: Range<u64>, count: Range<usize>) -> impl Strategy<Value = Vec<u64>> {
    subsequence(Vec::from_iter(pool), count)
}

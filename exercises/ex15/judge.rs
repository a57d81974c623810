//! The hidden checks of EX15: detectors, elections, shards, the manager and health probes.
//!
//! Values of phi are compared with each other, never with a formula. A single node is compared with
//! the reference where the statement determines its response, and a manager with `model.rs`. The
//! critical checks are in `agreement.rs`, `ownership.rs`, `races.rs`, `manager_election.rs` and the
//! modules whose names end in `_safety`. `notes.md` lists the designs that must pass.

mod agreement;
mod bully;
mod bully_safety;
mod clusters;
mod elections;
mod failures;
mod health;
mod histories;
mod manager_election;
mod member_shards;
mod members;
mod messages;
mod model;
mod notifications;
mod ownership;
mod progress;
mod races;
mod raft;
mod raft_safety;
mod readings;
mod rebalancing;
mod rhythm;
mod ring;
mod shard_safety;
mod shards;
mod specified;
mod suspicion;

use std::ops::Range;

use ex15_protocol::{Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{prelude::*, sample::subsequence};

judge::main!(crate::driver::Driver);

/// The ID of the local node. Other members have lower and higher IDs.
const LOCAL: u64 = 5;
/// The usual threshold of phi, in tenths.
const THRESHOLD: u16 = 80;
/// The usual number of shards.
const SHARDS: u16 = 16;
/// Enough regular heartbeats to outweigh a detector's initial estimate.
const BEATS: u8 = 6;
/// A silence of hundreds of intervals, in milliseconds.
const LONG_SILENCE: u32 = 1_000_000;
/// A silence that is long even for a node whose intervals include [`LONG_SILENCE`].
const LONGER_SILENCE: u32 = 100 * LONG_SILENCE;

/// IDs that collide or change order when narrowed, signed or converted to `f64`.
const EXTREME_IDS: [u64; 5] = [0, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX];
/// A number of shards, nodes or samples that a `u8` would wrap to 1.
const PAST_U8: u16 = 257;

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

/// Returns the steps of `events`, with the `queries` after each event.
fn with_queries(events: impl IntoIterator<Item = Vec<Step>>, queries: &[Step]) -> Vec<Step> {
    let mut script = Vec::new();
    for event in events {
        script.extend(event);
        script.extend_from_slice(queries);
    }
    script
}

/// Returns `steps`, with the `queries` after each step.
fn with_queries_after_each(steps: Vec<Step>, queries: &[Step]) -> Vec<Step> {
    with_queries(steps.into_iter().map(|step| vec![step]), queries)
}

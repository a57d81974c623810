//! The hidden checks of EX15: detectors, elections, shards, the manager and health probes.
//!
//! Values of phi are compared with each other, never with a formula. A single node is compared with
//! the reference where the statement determines its response. `notes.md` lists the designs that
//! must pass.

mod bully;
mod clusters;
mod detector;
mod elections;
mod fixed;
mod health;
mod leadership;
mod members;
mod model;
mod ownership;
mod raft;
mod shards;
mod specified;
mod vacuity;

use ex15_protocol::Script;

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

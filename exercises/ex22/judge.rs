//! The hidden checks of EX22: membership, rounds, clusters, averages and keys.
//!
//! Ordinary checks compare responses with the reference's. Critical checks test invariants, and
//! accept late or cautious answers. Each fixed script is named after the mistake that it catches.
//! `notes.md` explains the checks of random choices and of locks.

mod agreement;
mod averages;
mod cluster;
mod convergence;
mod corners;
mod keys;
mod member_corners;
mod member_model;
mod member_safety;
mod peers;
mod precedence;
mod progress;
mod replies;
mod rounds;
mod share_model;
mod totals;
mod updates;

use ex22_protocol::{Mode, Script};

judge::main!(crate::driver::Driver);

/// The port that a node announces first.
const PORT: u16 = 7000;
/// The port that a node moves to.
const NEXT_PORT: u16 = 7001;

const MODES: [Mode; 3] = [Mode::Push, Mode::Pull, Mode::PushPull];

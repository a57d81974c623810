//! The hidden checks of EX12.
//!
//! Each role and each engine has a small model, which accepts any valid choice of proposal numbers.
//! Clusters are checked against the properties of Paxos. `notes.md` lists other designs that must
//! pass.
//!
//! A fixed script is named after the mistake that it catches.

mod acceptor;
mod cluster;
mod histories;
mod instance;
mod leader;
mod learner;
mod liveness;
mod log;
mod model;
mod numbering;
mod offers;
mod progress;
mod quorum;
mod search;

use ex12_protocol::Script;

judge::main!(crate::driver::Driver);

/// More acceptors than a mask of 64 bits holds.
const PAST_64: usize = 70;
/// More acceptors than a mask of 128 bits holds.
const PAST_128: usize = 131;
/// More acceptors than a `u8` counts.
const PAST_U8: usize = 300;
/// So many acceptors that a `u8` cannot count a majority of them.
const MAJORITY_PAST_U8: usize = 520;
/// More entries or proposals than a table of 1,024 holds.
const LONG_HISTORY: u64 = 1100;

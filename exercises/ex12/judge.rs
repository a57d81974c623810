//! The hidden checks of EX12.
//!
//! Each role and each engine has a small model, which accepts any valid choice of proposal numbers.
//! Clusters are checked against the properties of Paxos. `notes.md` lists other designs that must
//! pass.
//!
//! A fixed script is named after the mistake that it catches.

mod acceptor;
mod cluster;
mod corners;
mod histories;
mod instance;
mod leader;
mod learner;
mod log;
mod model;
mod numbering;
mod offers;
mod progress;
mod quorum;
mod search;

use ex12_protocol::Script;

judge::main!(crate::driver::Driver);

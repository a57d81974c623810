//! The hidden checks of EX24.
//!
//! Single replicas are compared with a model or with the reference. Groups are checked for
//! agreement and progress. `notes.md` lists other designs that must pass.

mod agreement;
mod attacks;
mod backup;
mod commits;
mod group;
mod hotstuff;
mod hotstuff_safety;
mod liveness;
mod long_history;
mod progress;
mod quorums;
mod refusals;
mod replica;
mod reproposals;
mod scenarios;
mod tendermint;
mod view_change_manager;
mod views;
mod votes;

use ex24_protocol::Script;

judge::main!(crate::driver::Driver);

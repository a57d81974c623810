//! The hidden checks of EX25: atomicity of two-phase and three-phase commit, and sagas.
//!
//! Small cases are enumerated, and larger cases are generated. Time is virtual. `notes.md` lists
//! the designs that must pass.

mod commit;
mod corners;
mod events;
mod execution;
mod lists;
mod panics;
mod sagas;
mod scenarios;
mod termination;

use ex25_protocol::Script;

judge::main!(crate::driver::Driver);

/// A script and the submission's responses.
type Case<'a> = judge::Case<'a, Script>;

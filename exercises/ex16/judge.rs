//! The hidden checks of EX16 that need scripts. `checks.rs` has the others.
//!
//! The statement determines nearly every result, so most checks compare with the reference. The
//! critical checks, in `safety`, use a model instead. `notes.md` lists the designs that must pass.
//!
//! A fixed script is named after the mistake that it catches.

mod addresses;
mod clients;
mod definitions;
mod histories;
mod metadata;
mod model;
mod plain;
mod safety;
mod users;

use ex16_protocol::{Port, Script};

judge::main!(crate::driver::Driver);

/// More users or tasks than a table of 1,024 holds.
const MANY: u16 = 1025;
/// More servers or failed calls than a limit of 64 allows.
const PAST_64: u16 = 70;
/// The length of a name, a key or a value that a `u8` cannot count.
const LONG: usize = 300;

const PORT: Port = 50051;
const OTHER_PORT: Port = 50052;

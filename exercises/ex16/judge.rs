//! The hidden checks of EX16.
//!
//! The statement determines nearly every result, so most checks compare with the reference.
//! The critical ones, in `safety`, do not. notes.md lists the designs that must pass.

mod clients;
mod definitions;
mod envelopes;
mod safety;
mod users;

use ex16_protocol::Script;

judge::main!(crate::driver::Driver);

/// More users or tasks than a table of 1,024 holds.
const MANY: u16 = 1025;
/// The length of a name, a key or a value that a `u8` cannot count.
const LONG: usize = 300;

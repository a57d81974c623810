//! The hidden checks of EX17.
//!
//! Responses that the statement determines are compared with the reference or with the causal
//! history. Concurrent writes to documents and lists may be ordered either way, so those checks
//! look for one order that explains all reads. The merge laws compare states that were merged in
//! different orders.
//!
//! `notes.md` lists the designs that must pass.

mod bursts;
mod clocks;
mod counters;
mod document_cases;
mod documents;
mod gset;
mod list;
mod map;
mod orswot;
mod register;
mod traits;

use ex17_protocol::{SIMILAR, Script, Slot};
use judge::replicas::histories::Histories;

judge::main!(crate::driver::Driver);

const HISTORIES: Histories = Histories { similar: SIMILAR };

/// In a fixed script, the replica that writes first.
const WRITER: Slot = 0;
/// The replica that merges the state of [`WRITER`].
const READER: Slot = 1;
/// A replica that hears of the writes only through another one.
const THIRD: Slot = 2;

/// More actors, elements or keys than a table of 1,024 entries holds.
const MANY: u32 = 1030;

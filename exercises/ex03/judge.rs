//! The hidden checks of EX03.
//!
//! Counters and unmerged replicas are compared with the reference, and merged sets with their
//! causal history. Either of two concurrent writes to a register or map may win, so those checks
//! look for one causally consistent order of writes that explains all reads. The merge laws compare
//! states that were merged in different orders.
//!
//! `notes.md` lists the designs that must pass.

mod counters;
mod map;
mod progress;
mod register;
mod set;
mod timestamps;
mod tombstones;

use ex03_protocol::{SIMILAR, Script, Slot};
use judge::replicas::histories::Histories;

judge::main!(crate::driver::Driver);

const HISTORIES: Histories = Histories { similar: SIMILAR };

// The replicas of fixed scripts, by their IDs.
const A: Slot = 0;
const B: Slot = 1;
const C: Slot = 2;

// The two IDs under which a counter counts.
const OWN_ID: u8 = 0;
const SECOND_ID: u8 = 1;

/// More entries than a buffer of 1024 holds.
const MANY: u32 = 1030;

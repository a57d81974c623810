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

use ex03_protocol::{EMPTY_ID, SIMILAR, Script, Slot, Step};
use judge::PropertyRunner;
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

/// More entries than a buffer of 10,000 holds.
const BURST: u32 = judge::BURST as u32;

/// More operations than a byte can count.
const PAST_8_BITS: u32 = 260;

/// More operations than 16 bits can count.
const PAST_16_BITS: u32 = 66_000;

/// Returns the histories of a critical check. They leave out the empty replica ID if `write` panics
/// for it, because such a refusal loses no write.
fn critical_histories(property: &mut PropertyRunner<Script>, write: fn(Slot) -> Step) -> Histories {
    if property.returns(&[write(EMPTY_ID)]) {
        return HISTORIES;
    }
    Histories {
        similar: SIMILAR.start..EMPTY_ID,
    }
}

//! The hidden checks of EX03.
//!
//! Counters and unmerged replicas are compared with the reference, and merged sets with their
//! causal history. Either of two concurrent writes to a register or map may win, so those checks
//! look for one causally consistent order of writes that explains all reads. The merge laws compare
//! states that were merged in different orders.
//!
//! `notes.md` lists the designs that must pass.

mod amounts;
mod causality;
mod gcounter;
mod map;
mod map_scripts;
mod pncounter;
mod progress;
mod register;
mod register_timestamps;
mod set;
mod set_scripts;
mod timestamps;
mod tombstones;

use std::ops::Range;

use ex03_protocol::{EMPTY_ID, SIMILAR, Script, Slot, Step};
use judge::PropertyRunner;
use judge::replicas::histories::Histories;

judge::main!(crate::driver::Driver);

/// The input of a property: a script and the submission's responses.
type Case<'a> = judge::Case<'a, Script>;

const HISTORIES: Histories = Histories { similar: SIMILAR };

// The replicas of fixed scripts, by their IDs.
const A: Slot = 0;
const B: Slot = 1;
const C: Slot = 2;
/// A replica that generated scripts leave unused, so that an epilogue can create it.
const NEWCOMER: Slot = 3;

/// The replicas of scripts without merges. With two replicas, shared state shows.
const UNMERGED: Range<Slot> = A..C;

/// A value that no generated write has.
const LATE_VALUE: u32 = 1000;

/// More entries than a buffer of 1024 holds.
const MANY: u32 = 1030;

/// More entries than a buffer of 10,000 holds.
const BURST: u32 = judge::BURST as u32;

/// More operations than a byte can count.
const PAST_8_BITS: u32 = 260;

/// More operations than 16 bits can count.
const PAST_16_BITS: u32 = 66_000;

/// Returns the histories of a critical check. They leave out the empty replica ID if `write` panics
/// for that ID, because such a refusal loses no write.
fn critical_histories(property: &mut PropertyRunner<Script>, write: fn(Slot) -> Step) -> Histories {
    if property.returns(&[write(EMPTY_ID)]) {
        return HISTORIES;
    }
    Histories {
        similar: SIMILAR.start..EMPTY_ID,
    }
}

/// Returns the other slot of a pair in [`SIMILAR`]. Each pair starts at an even slot.
fn similar_to(slot: Slot) -> Slot {
    slot ^ 1
}

/// Gives each write of a register or a map a distinct value, so that a read identifies the write.
fn with_distinct_values(mut script: Vec<Step>) -> Vec<Step> {
    for (step, number) in script.iter_mut().zip(1..) {
        if let Step::register_set { value, .. } | Step::map_insert { value, .. } = step {
            *value = number;
        }
    }
    script
}

//! The slots that hold replicas, and their replica IDs.

use std::ops::Range;

/// The number of a replica.
pub type Slot = u8;

/// Slots whose replica IDs are easily confused, in consecutive pairs.
pub const SIMILAR: Range<Slot> = 30..48;

/// The slot whose replica ID is empty. This slot starts the last pair of [`SIMILAR`].
pub const EMPTY_ID: Slot = SIMILAR.end - 2;

/// The slot whose replica ID is `"0"`, which ends the last pair of [`SIMILAR`].
const ZERO_ID: Slot = EMPTY_ID + 1;

/// The number of letters from `A` to `Z`.
const LETTERS: Slot = 26;

/// The IDs of the first pairs of [`SIMILAR`]. The next pair has long IDs with a common prefix.
const SHORT_SIMILAR_IDS: [&str; 14] = [
    "db", "DB", "n1", "n10", "n2", "n02", "a", "a ", "é", "è", "host:1", "host:2", "Aa", "BB",
];

/// Returns the replica ID of a slot. The first 26 IDs are letters.
pub fn replica_id(slot: Slot) -> String {
    match slot {
        0..LETTERS => char::from(b'A' + slot).to_string(),
        EMPTY_ID => String::new(),
        ZERO_ID => "0".to_owned(),
        _ if SIMILAR.contains(&slot) => similar_id(slot),
        _ => format!("Z{slot}"),
    }
}

/// Returns the ID of a slot in [`SIMILAR`]: a short ID from the list, or else the slot's number
/// after so many `x` that the ID has 70 characters.
fn similar_id(slot: Slot) -> String {
    match SHORT_SIMILAR_IDS.get(usize::from(slot - SIMILAR.start)) {
        Some(id) => (*id).to_owned(),
        None => format!("{slot:x>70}"),
    }
}

/// Returns a replica ID under which only the counter in `slot` counts. Number 0 is the slot's own
/// ID, such as `A`, and number 1 is `A1`.
pub fn counter_id(slot: Slot, number: u8) -> String {
    match number {
        0 => replica_id(slot),
        _ => format!("{}{number}", replica_id(slot)),
    }
}

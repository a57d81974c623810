//! Checks of `Timestamp`.

use ex03_protocol::{SIMILAR, Script, Slot, Stamp, Step, replica_id, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{A, B, similar_to};

/// IDs whose lexicographic order differs from their order by length, case or number.
const IDS: &[&str] = &["", "A", "AB", "B", "b", "node-10", "node-9", "é"];

/// A time that does not fit in 32 bits.
const LARGE_TIME: u64 = 1 << 40;

fn any_id() -> impl Strategy<Value = String> {
    select(IDS).prop_map(str::to_owned)
}

/// Generates a timestamp. Most times are from a small range, so that some times are equal.
fn any_stamp() -> impl Strategy<Value = Stamp> {
    let time = prop_oneof![4 => 0..4_u64, 1 => Just(LARGE_TIME)];
    (time, any_id()).prop_map(|(time, replica)| Stamp { time, replica })
}

/// Returns the timestamp with this time and the replica ID of `slot`.
fn stamp(time: u64, slot: Slot) -> Stamp {
    Stamp {
        time,
        replica: replica_id(slot),
    }
}

/// Returns the steps that compare two timestamps with `<`, `==` and `cmp`.
fn comparisons(left: Stamp, right: Stamp) -> Vec<Step> {
    vec![
        stamp_is_less(left.clone(), right.clone()),
        stamp_is_equal(left.clone(), right.clone()),
        stamp_compare(left, right),
    ]
}

/// R1: timestamps are ordered by time, then by replica.
pub fn timestamps_are_ordered_by_time_then_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let comparison = (any_stamp(), any_stamp()).prop_map(|(left, right)| stamp_compare(left, right));

    let mut times_are_compared_inexactly = Vec::new();
    for time in boundary_values(1..=u64::MAX) {
        for other_time in [0, time - 1, time] {
            times_are_compared_inexactly.push(comparisons(stamp(other_time, B), stamp(time, A)));
        }
    }

    let mut ids_are_compared_inexactly = Vec::new();
    for slot in SIMILAR {
        for other_slot in [slot, similar_to(slot)] {
            ids_are_compared_inexactly.push(comparisons(stamp(1, slot), stamp(1, other_slot)));
        }
    }

    property
        .cases(64)
        .forall(vec(comparison, 1..12), matches_reference)
        .and_then(|| property.every(times_are_compared_inexactly, matches_reference))
        .and_then(|| property.every(ids_are_compared_inexactly, matches_reference))
}

/// R1: `Timestamp::new` keeps the replica ID, and `increment` only adds 1 to the time.
pub fn a_timestamp_keeps_its_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let call = prop_oneof![any_id().prop_map(stamp_replica), any_stamp().prop_map(stamp_increment)];

    let mut time_is_truncated = Vec::new();
    for time in boundary_values(0..=u64::MAX - 1) {
        time_is_truncated.push(stamp_increment(stamp(time, A)));
    }
    let id_is_normalized = SIMILAR.map(|slot| stamp_replica(replica_id(slot))).collect();

    property
        .cases(64)
        .forall(vec(call, 1..12), matches_reference)
        .and_then(|| property.every([time_is_truncated, id_is_normalized], matches_reference))
}

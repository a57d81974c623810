//! Checks of `Timestamp`.

use ex03_protocol::{SIMILAR, Script, Step, replica, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// Generates IDs whose lexicographic order differs from their order by length, case or number.
fn name() -> impl Strategy<Value = String> {
    select(vec!["", "A", "AB", "B", "b", "node-10", "node-9", "é"]).prop_map(str::to_owned)
}

/// Generates times from a small range, so that some are equal.
fn time() -> impl Strategy<Value = u64> {
    prop_oneof![4 => 0..4_u64, 1 => Just(1 << 40)]
}

fn query(read: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(read, 1..12)
}

/// R1: timestamps are ordered by time, then by replica.
pub fn timestamps_are_ordered_by_time_then_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = (time(), name(), time(), name());
    let read =
        read.prop_map(|(time, replica, other, other_replica)| stamp_compare(time, replica, other, other_replica));
    property.cases(64).forall(query(read), matches_reference).and_then(|| {
        let mut pairs = Vec::new();
        for time in boundary_values(1..=u64::MAX) {
            pairs.extend([0, time - 1, time].map(|earlier| ((earlier, replica(1)), (time, replica(0)))));
        }
        pairs.extend(SIMILAR.flat_map(|c| [c, c ^ 1].map(|other| ((1, replica(c)), (1, replica(other))))));
        let scripts = pairs
            .into_iter()
            .map(|(a, b)| vec![stamp_operators(a.clone(), b.clone()), stamp_compare(a.0, a.1, b.0, b.1)]);
        property.every(scripts, matches_reference)
    })
}

/// R1: `Timestamp::new` keeps the replica ID, and `increment` only adds 1 to the time.
pub fn a_timestamp_keeps_its_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let read = prop_oneof![
        name().prop_map(stamp_replica),
        (time(), name()).prop_map(|(time, replica)| stamp_increment(time, replica)),
    ];
    property.cases(64).forall(query(read), matches_reference).and_then(|| {
        let times = boundary_values(0..=u64::MAX - 1).into_iter();
        let steps = times
            .map(|time| stamp_increment(time, replica(0)))
            .chain(SIMILAR.map(replica).map(stamp_replica));
        property.every(vec![steps.collect()], matches_reference)
    })
}

//! The update that wins among several about the same member (R3).

use crate::judge::member_corners::precedence_corners;
use crate::judge::updates::{STATES, record, state_at, updates_without_ties};
use ex22_protocol::{Record, Script, steps::*};

use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// R3: `handle_data` adopts a whole update exactly if its member is unknown or its heartbeat is
/// higher.
pub fn update_with_a_higher_heartbeat_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let update_step = prop_oneof![3 => updates_without_ties().prop_map(receive), 2 => Just(members())];
    let record_step = prop_oneof![3 => vec(any_record(), 1..4).prop_map(push_records), 2 => Just(records())];

    property
        .cases(48)
        .forall(vec(update_step, 1..10), matches_reference)
        .and_then(|| property.cases(64).forall(vec(record_step, 4..12), matches_reference))
        .and_then(|| precedence_corners(property))
}

/// Generates a record of one of two members. The other fields follow from the heartbeat, so there
/// are no ties. A new heartbeat may keep or change the address, and may add or remove metadata.
fn any_record() -> impl Strategy<Value = Record> {
    const ADDRESSES: [&str; 3] = ["a:1", "b:2", "c:3"];
    const METADATA: [&[(&str, &str)]; 4] = [&[("a", "1"), ("b", "2")], &[("a", "3")], &[], &[("c", "")]];

    (select(&["n1", "n10"]), 0..12_usize).prop_map(|(id, number)| {
        let heartbeat = number as u64;
        let address = ADDRESSES[number % ADDRESSES.len()];
        let metadata = METADATA[number / ADDRESSES.len()];
        record(id, heartbeat, state_at(heartbeat), address, metadata)
    })
}

/// R3: of two updates with the same heartbeat and state, `handle_data` keeps the first.
pub fn update_with_an_equal_heartbeat_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..99_u64, select(&STATES)).prop_map(|(heartbeat, state)| {
        let first = record("n1", heartbeat, state, "b:2", &[("b", "2")]);
        let second = record("n1", heartbeat, state, "a:1", &[("a", "1")]);
        vec![push_records(vec![first]), push_records(vec![second]), records()]
    });
    property.cases(8).forall(scripts, matches_reference)
}

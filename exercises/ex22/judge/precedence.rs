//! The update that wins among several about the same member (R3).

use crate::judge::updates::{
    STATES, alive, any_update, members_at_own_address, mixed_members, names_similar_to_own, record, state_at, update,
    updates_without_ties,
};
use crate::judge::{PAST_A_BATCH, PORT};
use ex22_protocol::{Record, Script, State, Step, steps::*};
use judge::generators::{boundary_values, related_names};
use judge::{BURST, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// R3: an update about an unknown node, or with a higher heartbeat, is adopted with all its fields.
pub fn update_with_a_higher_heartbeat_is_adopted(property: &mut PropertyRunner<Script>) -> Verdict {
    let update_step = prop_oneof![3 => updates_without_ties().prop_map(receive), 2 => Just(members())];
    let record_step = prop_oneof![3 => vec(any_record(), 1..4).prop_map(push_records), 2 => Just(records())];

    let comparison_overflows = vec![receive(vec![alive(1, 0), alive(1, u64::MAX)]), members()];
    let long_message_is_truncated = vec![receive(mixed_members(PAST_A_BATCH)), members()];
    let mut fixed = vec![
        heartbeat_is_narrowed(),
        names_are_compared_inexactly(),
        comparison_overflows,
        long_message_is_truncated,
        metadata_is_truncated(),
    ];
    fixed.extend(old_fields_survive());

    property
        .cases(48)
        .forall(vec(update_step, 1..10), matches_reference)
        .and_then(|| property.cases(16).forall(vec(record_step, 4..12), matches_reference))
        .and_then(|| property.every(fixed, matches_reference))
        .and_then(|| property.burst(&[receive(mixed_members(BURST)), members()], matches_reference))
}

/// Generates a record of one of two members. The other fields follow from the heartbeat, so there
/// are no ties. A new heartbeat may keep or change the address, and may add or remove metadata.
fn any_record() -> impl Strategy<Value = Record> {
    const ADDRESSES: [&str; 3] = ["a:1", "b:2", ""];
    const METADATA: [&[(&str, &str)]; 4] = [&[("a", "1"), ("b", "2")], &[("a", "3")], &[], &[("c", "")]];

    (select(&["n1", "n10"]), 0..12_usize).prop_map(|(id, number)| {
        let heartbeat = number as u64;
        let address = ADDRESSES[number % ADDRESSES.len()];
        let metadata = METADATA[number / ADDRESSES.len()];
        record(id, heartbeat, state_at(heartbeat), address, metadata)
    })
}

/// Returns a script in which the heartbeat of n1 rises through the limits of all number types.
fn heartbeat_is_narrowed() -> Vec<Step> {
    let mut script = Vec::new();
    for heartbeat in boundary_values(0..=u64::MAX) {
        script.extend([receive(vec![alive(1, heartbeat), alive(1, 0)]), members()]);
    }
    script
}

/// Returns a script with members whose names resemble each other or the node's own name.
fn names_are_compared_inexactly() -> Vec<Step> {
    let mut names = related_names("n1");
    names.extend(names_similar_to_own());
    names.extend(["n".to_owned(), "é".repeat(70), "é".repeat(71)]);

    vec![
        announce(PORT),
        push_records(members_at_own_address(&names, 1, &[])),
        records(),
    ]
}

/// Returns a script with a member that has very many metadata entries.
fn metadata_is_truncated() -> Vec<Step> {
    let mut member = record("n1", 1, State::Alive, "a:1", &[]);
    for key in 0..PAST_A_BATCH {
        member.metadata.push((format!("{key:04}"), "v".to_owned()));
    }
    vec![push_records(vec![member]), records()]
}

/// Returns a script for each change of state, in which later records have less metadata and an
/// empty address, and then an old record arrives.
fn old_fields_survive() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for old_state in STATES {
        for new_state in STATES {
            let versions = [
                record("n1", 1, old_state, "a:1", &[("a", "1"), ("b", "2")]),
                record("n1", 2, new_state, "a:1", &[("A", "")]),
                record("n1", 3, new_state, "", &[]),
                record("n1", 2, old_state, "b:2", &[("c", "3")]),
            ];
            let deliveries = versions.map(|version| [push_records(vec![version]), records()]);
            scripts.push(deliveries.concat());
        }
    }
    scripts
}

/// Returns the result of `script` for each ordered pair of different states.
fn for_each_tie(script: fn(State, State) -> Vec<Step>) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for first_state in STATES {
        for second_state in STATES {
            if first_state != second_state {
                scripts.push(script(first_state, second_state));
            }
        }
    }
    scripts
}

/// R3: at equal heartbeats, the worse state wins in any order of arrival.
pub fn worse_state_wins_at_equal_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let frequent_ties = vec(any_update(1..3, 3..5_u64), 1..3);
    let step = prop_oneof![3 => frequent_ties.prop_map(receive), 2 => Just(members())];
    let one_tie_is_decided_wrongly = for_each_tie(|first_state, second_state| {
        vec![
            receive(vec![update(1, 0, first_state)]),
            receive(vec![update(1, 0, second_state)]),
            members(),
        ]
    });

    property
        .cases(64)
        .forall(vec(step, 2..10), matches_reference)
        .and_then(|| property.every(one_tie_is_decided_wrongly, matches_reference))
}

/// R3: at equal heartbeats, the address and metadata are those of the update with the worse state.
pub fn worse_state_also_replaces_address_and_metadata(property: &mut PropertyRunner<Script>) -> Verdict {
    let tie_takes_only_the_state = for_each_tie(|first_state, second_state| {
        vec![
            push_records(vec![record("n1", 4, first_state, "a:1", &[("a", "1")])]),
            push_records(vec![record("n1", 4, second_state, "b:2", &[("b", "2")])]),
            records(),
        ]
    });
    property.every(tie_takes_only_the_state, matches_reference)
}

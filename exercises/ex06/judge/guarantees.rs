//! Checks of the delivery guarantees: at most once, at least once and exactly once.

use ex06_protocol::{Client, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{SEMANTICS, after, after_any, any_consumer, poll_size, polling_by, publishing};
use crate::judge::model::{NOTHING_LOST, Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, repeated, subscribe, unusual_contents};
use crate::judge::{ALICE, ALICE_IN_B, ALL, BOB, BRIEF_MS, CAROL, CASES, TOPIC};

/// R7: as long as nothing fails, each guarantee delivers each message once.
pub fn all_semantics_deliver_once_without_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    const PARTITIONS: u16 = 3;

    let setups = select(&SEMANTICS).prop_map(|semantics| {
        vec![
            create(TOPIC, PARTITIONS),
            join(ALICE, vec![TOPIC], semantics),
            join(BOB, vec![TOPIC], semantics),
        ]
    });
    let steps = prop_oneof![3 => publishing(), 2 => polling_by(any_consumer())];

    // A poll may look at only one partition.
    let ending = repeated(&[poll(ALICE, ALL), poll(BOB, ALL)], PARTITIONS.into());

    property
        .cases(CASES)
        .forall(with_suffix(after_any(setups, steps, 20), &ending), obeys(NOTHING_LOST))
        .and_then(|| compare(property, &SEMANTICS.map(different_messages_count_as_duplicates)))
}

/// Returns a script in which two groups each read two messages with equal contents.
fn different_messages_count_as_duplicates(semantics: Semantics) -> Vec<Step> {
    vec![
        create(TOPIC, 1),
        join(ALICE, vec![TOPIC], semantics),
        join(ALICE_IN_B, vec![TOPIC], semantics),
        publish_contents(TOPIC, unusual_contents()),
        publish_contents(TOPIC, unusual_contents()),
        poll(ALICE, 3),
        poll(ALICE_IN_B, 3),
    ]
}

fn join_at_most_once(client: Client) -> Step {
    join(client, vec![TOPIC], Semantics::AtMostOnce)
}

/// R7: `AtMostOnce` never delivers a message twice, even after timeouts or membership changes.
pub fn at_most_once_never_repeats(property: &mut PropertyRunner<Script>) -> Verdict {
    const HISTORIES: u32 = 32;

    let setup = vec![ack_timeout(BRIEF_MS), create(TOPIC, 2), join_at_most_once(ALICE)];
    let steps = prop_oneof![
        6 => publishing(),
        2 => any_consumer().prop_map(join_at_most_once),
        1 => any_consumer().prop_map(leave),
        1 => Just(wait()),
        6 => polling_by(any_consumer()),
    ];

    let timeout_or_departure_moves_the_group = vec![
        ack_timeout(BRIEF_MS),
        create(TOPIC, 1),
        join_at_most_once(ALICE),
        fill(TOPIC, 3),
        poll(ALICE, 1),
        wait(),
        poll(ALICE, 1),
        rejoin(ALICE),
        poll(ALICE, 3),
    ];

    let verdict = property
        .cases(HISTORIES)
        .forall(after(setup, steps, 30), obeys(&[Rule::Delivery]));
    require_delivery(property, Semantics::AtMostOnce, verdict)
        .and_then(|| compare(property, &[timeout_or_departure_moves_the_group]))
}

/// R8: when a consumer leaves, exactly its unacknowledged messages are redelivered.
pub fn unacknowledged_messages_are_redelivered_after_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![create(TOPIC, 2), subscribe(ALICE, &[TOPIC]), subscribe(BOB, &[TOPIC])];
    let steps = prop_oneof![
        5 => publishing(),
        1 => any_consumer().prop_map(|client| subscribe(client, &[TOPIC])),
        1 => any_consumer().prop_map(leave),
        4 => polling_by(any_consumer()),
        2 => any_consumer().prop_map(acknowledge),
    ];
    let scripts = prop_oneof![3 => after(setup, steps, 24), 1 => departures_after_a_rebalance()];

    let alice_reads_the_rest = [
        subscribe(ALICE, &[TOPIC]),
        leave(BOB),
        leave(CAROL),
        poll(ALICE, ALL),
        poll(ALICE, ALL),
    ];
    let fixed = [
        handover_loses_held_messages(ALICE, BOB),
        handover_loses_held_messages(BOB, ALICE),
    ];

    property
        .cases(CASES)
        .forall(with_suffix(scripts, &alice_reads_the_rest), obeys(NOTHING_LOST))
        .and_then(|| compare(property, &fixed))
}

/// Generates scripts in which Bob holds messages, loses a partition to Alice, and then leaves.
fn departures_after_a_rebalance() -> impl Strategy<Value = Vec<Step>> {
    (vec(publishing(), 1..12), poll_size()).prop_map(|(publications, max)| {
        let mut script = vec![create(TOPIC, 2), subscribe(BOB, &[TOPIC])];
        script.extend(publications);
        script.extend([poll(BOB, max), subscribe(ALICE, &[TOPIC]), leave(BOB)]);
        script
    })
}

/// Returns a script in which `holder` holds two messages when `successor` joins, and then leaves.
fn handover_loses_held_messages(holder: Client, successor: Client) -> Vec<Step> {
    vec![
        create(TOPIC, 1),
        subscribe(holder, &[TOPIC]),
        fill(TOPIC, 2),
        poll(holder, 2),
        subscribe(successor, &[TOPIC]),
        leave(holder),
        poll(successor, 3),
    ]
}

//! Checks of repeated rejections and dead letters.

use ex06_protocol::{DEAD_LETTERS, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::generators::{after, poll_size};
use crate::judge::scenarios::{compare, published, repeated, subscribe, unusual_contents};
use crate::judge::{ALICE, ALICE_IN_B, CASES, Case, MAX_REJECTIONS, TOPIC, TOPIC_B};

/// Generates rejections by one group, and reads by two groups.
fn rejecting_and_reading() -> impl Strategy<Value = Step> {
    prop_oneof![
        2 => Just(publish(TOPIC, None)),
        4 => (1..8_u8).prop_map(|times| poll_and_nack(ALICE, times)),
        1 => poll_size().prop_map(|max| consume(ALICE, max)),
        1 => poll_size().prop_map(|max| consume(ALICE_IN_B, max)),
        2 => Just(dead_letters(TOPIC)),
    ]
}

/// R15: a group's fifth `nack` moves a message, unchanged, to the dead letter topic, for that group
/// only.
pub fn fifth_nack_moves_a_message_to_the_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 1),
        create_dead_letters(TOPIC),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
        publish(TOPIC, None),
    ];
    let steps = prop_oneof![8 => rejecting_and_reading(), 1 => Just(rejoin(ALICE))];
    let fixed = [dead_letter_is_changed()];

    property
        .cases(CASES)
        .forall(after(setup, steps, 16), matches_reference)
        .and_then(|| compare(property, &fixed))
        .and_then(|| check_dead_letter_behind_held_message(property))
}

/// R15: without a dead letter topic, a message is redelivered after every `nack`.
pub fn nack_always_redelivers_without_a_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 1),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
        publish(TOPIC, None),
    ];

    let uses_the_dead_letters_of_another_topic = published(1, &[create_dead_letters(TOPIC_B), poll_and_nack(ALICE, 7)]);
    let uses_a_deleted_topic_or_count_overflows = published(
        1,
        &[
            create(DEAD_LETTERS, 1),
            delete(DEAD_LETTERS),
            poll_and_nack(ALICE, u8::MAX),
            poll_and_nack(ALICE, 3),
        ],
    );
    let fixed = [
        uses_the_dead_letters_of_another_topic,
        uses_a_deleted_topic_or_count_overflows,
    ];

    property
        .cases(CASES)
        .forall(after(setup, rejecting_and_reading(), 12), matches_reference)
        .and_then(|| compare(property, &fixed))
}

/// Helper: rejects `m2` five times while `m1` is unacknowledged, and then reads on.
fn check_dead_letter_behind_held_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = reject_behind_a_held_message();
    let first_judged_step = script.len();
    script.extend([poll(ALICE, 2), rejoin(ALICE), poll(ALICE, 2), dead_letters(TOPIC)]);

    property.every(shrink::never([script]), |case| {
        moves_m2_and_keeps_m1(case, first_judged_step)
    })
}

/// Requires that, from the step `first_judged_step` on, `m2` is not delivered and is a dead letter
/// exactly once. A `nack` may affect `m1` too, so `m1` may be redelivered or be a dead letter.
fn moves_m2_and_keeps_m1(case: &Case<'_>, first_judged_step: usize) -> Result<(), Violation> {
    let mut is_m1_redelivered = false;
    for (at, _, response) in case.steps().skip(first_judged_step) {
        match response {
            Response::poll(Ok(records)) => {
                let has_m2 = records.iter().any(|record| record.id == "m2");
                let expected = "no delivery of m2 after its fifth nack";
                ensure!(!has_m2, Violation::new(at, expected, format!("{records:?}")));
                is_m1_redelivered = !records.is_empty();
            }
            Response::dead_letters(ids) => {
                let copies_of_m2 = ids.iter().filter(|id| *id == "m2").count();
                ensure!(
                    copies_of_m2 == 1,
                    Violation::new(at, "m2 exactly once", format!("{ids:?}"))
                );

                let is_m1_kept = is_m1_redelivered || ids.iter().any(|id| id == "m1");
                ensure!(
                    is_m1_kept,
                    Violation::new(at, "m1 is redelivered or is a dead letter", "m1 is lost")
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the steps in which Alice rejects `m2` five times, while she never acknowledges `m1`.
fn reject_behind_a_held_message() -> Vec<Step> {
    let offset_of_m2 = 1;
    let rejection = [poll(ALICE, 2), nack_offsets(ALICE, vec![(TOPIC, offset_of_m2)])];

    let mut script = published(2, &[create_dead_letters(TOPIC)]);
    script.extend(repeated(&rejection, MAX_REJECTIONS.into()));
    script
}

/// Returns a script that makes a dead letter, and reads its contents.
fn dead_letter_is_changed() -> Vec<Step> {
    vec![
        create(TOPIC, 1),
        create(DEAD_LETTERS, 1),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[DEAD_LETTERS]),
        publish_contents(TOPIC, unusual_contents()),
        poll_and_nack(ALICE, MAX_REJECTIONS),
        poll_contents(ALICE_IN_B, 1),
    ]
}

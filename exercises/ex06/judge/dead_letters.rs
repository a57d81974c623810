//! Checks of repeated rejections and dead letters.

use ex06_protocol::{Contents, DEAD_LETTERS, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::generators::{after, poll_size};
use crate::judge::rejections::reject_behind_a_held_message;
use crate::judge::scenarios::{
    compare, configured, many_timeouts, one_topic, published, repeated, subscribe, two_topics, unusual_contents,
};
use crate::judge::timing::{FIRST_TIMEOUT_MS, check_in_time, outlast, timed};
use crate::judge::{ALICE, ALICE_IN_B, BOB, BRIEF_MS, CASES, Case, MAX_REJECTIONS, TOPIC, TOPIC_B};

/// The most rejections that make no dead letter.
const ONE_TOO_FEW: u8 = MAX_REJECTIONS - 1;
/// The rejections that make a dead letter, and one more round to see that the message is gone.
const ONE_TOO_MANY: u8 = MAX_REJECTIONS + 1;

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

/// R11: a group's fifth `nack` of a message moves it unchanged to the dead letter topic, for that
/// group only.
pub fn fifth_nack_moves_a_message_to_the_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 1),
        create_dead_letters(TOPIC),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
        publish(TOPIC, None),
    ];
    let steps = prop_oneof![8 => rejecting_and_reading(), 1 => Just(rejoin(ALICE))];
    let fixed = [mistakes_after_four_rejections(), counting_mistakes(), moving_mistakes()].concat();

    property
        .cases(CASES)
        .forall(after(setup, steps, 16), matches_reference)
        .and_then(|| compare(property, &fixed))
        .and_then(|| check_dead_letter_behind_held_message(property))
        .and_then(|| {
            check_in_time(
                property,
                FIRST_TIMEOUT_MS,
                &timeout_resets_the_count,
                &has_one_dead_letter,
            )
        })
}

/// R8: without a dead letter topic, a message is redelivered after every `nack`.
pub fn nack_always_redelivers_without_a_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = vec![
        create(TOPIC, 1),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[TOPIC]),
        publish(TOPIC, None),
    ];

    let uses_the_dead_letters_of_another_topic = one_topic(1, &[create_dead_letters(TOPIC_B), poll_and_nack(ALICE, 7)]);
    let uses_a_deleted_topic_or_count_overflows = one_topic(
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

/// Returns scripts in which Alice rejects a message four times before the dead letter topic exists.
/// Some calls follow, and then the dead letters are read.
fn mistakes_after_four_rejections() -> Vec<Vec<Step>> {
    let groups_share_the_count = vec![subscribe(ALICE_IN_B, &[TOPIC]), poll_and_nack(ALICE_IN_B, ONE_TOO_FEW)];
    let empty_group_loses_the_count = vec![leave(ALICE), subscribe(BOB, &[TOPIC]), poll_and_nack(BOB, 2)];
    let departure_counts_as_rejection = vec![poll(ALICE, 1), rejoin(ALICE), poll(ALICE, 1)];
    let departure_of_holder_resets_the_count = vec![poll(ALICE, 1), rejoin(ALICE), poll_and_nack(ALICE, 2)];
    let new_owner_resets_the_count = vec![
        poll(ALICE, 1),
        subscribe(BOB, &[TOPIC]),
        leave(ALICE),
        poll_and_nack(BOB, 2),
    ];
    let other_group_or_topic_resets_the_count = vec![
        subscribe(ALICE_IN_B, &[TOPIC]),
        consume(ALICE_IN_B, 1),
        create(TOPIC_B, 1),
        delete(TOPIC_B),
        poll_and_nack(ALICE, 2),
    ];
    let second_group_makes_no_dead_letter = vec![
        poll_and_nack(ALICE, 1),
        subscribe(ALICE_IN_B, &[TOPIC]),
        poll_and_nack(ALICE_IN_B, ONE_TOO_MANY),
    ];
    let rejected_dead_letter_is_moved_again = vec![
        poll_and_nack(ALICE, 1),
        subscribe(ALICE_IN_B, &[DEAD_LETTERS]),
        poll_and_nack(ALICE_IN_B, ONE_TOO_MANY),
    ];
    let count_outlives_its_topic = vec![
        recreate_topic(ALICE, TOPIC),
        publish(TOPIC, None),
        poll_and_nack(ALICE, ONE_TOO_FEW),
    ];

    let mistakes = [
        groups_share_the_count,
        empty_group_loses_the_count,
        departure_counts_as_rejection,
        departure_of_holder_resets_the_count,
        new_owner_resets_the_count,
        other_group_or_topic_resets_the_count,
        second_group_makes_no_dead_letter,
        rejected_dead_letter_is_moved_again,
        count_outlives_its_topic,
    ];
    Vec::from(mistakes.map(after_four_rejections))
}

/// Returns a script that rejects a message four times, creates the dead letter topic, makes the
/// `calls`, and reads the dead letters.
fn after_four_rejections(calls: Vec<Step>) -> Vec<Step> {
    let mut script = one_topic(1, &[poll_and_nack(ALICE, ONE_TOO_FEW), create_dead_letters(TOPIC)]);
    script.extend(calls);
    script.push(dead_letters(TOPIC));
    script
}

/// Returns scripts in which only the `nack` calls on one message may add up to five.
fn counting_mistakes() -> Vec<Vec<Step>> {
    let deliveries_are_counted = one_topic(
        1,
        &[
            create_dead_letters(TOPIC),
            poll(ALICE, 1),
            rejoin(ALICE),
            poll_and_nack(ALICE, ONE_TOO_MANY),
        ],
    );

    let mut timeouts_are_counted = configured(ack_timeout(BRIEF_MS), one_topic(1, &[create_dead_letters(TOPIC)]));
    timeouts_are_counted.extend(many_timeouts());
    timeouts_are_counted.extend(repeated(&[poll_and_nack(ALICE, 1), wait()], ONE_TOO_FEW.into()));
    timeouts_are_counted.push(dead_letters(TOPIC));

    let reject_in_both_topics = [poll(ALICE, 2), nack_offsets(ALICE, vec![(TOPIC, 0), (TOPIC_B, 0)])];
    let mut topics_share_the_count = two_topics(1, &[create_dead_letters(TOPIC), create_dead_letters(TOPIC_B)]);
    topics_share_the_count.extend(repeated(&reject_in_both_topics, MAX_REJECTIONS.into()));
    topics_share_the_count.extend([poll(ALICE, 2), dead_letters(TOPIC), dead_letters(TOPIC_B)]);

    vec![
        deliveries_are_counted,
        timeouts_are_counted,
        topics_share_the_count,
        partitions_share_the_count(),
    ]
}

/// Returns a script that rejects messages with different keys. It publishes them one at a time, so
/// that their partitions do not affect the responses.
fn partitions_share_the_count() -> Vec<Step> {
    const KEY_COUNT: u8 = 8;

    let mut script = vec![create(TOPIC, 4), create_dead_letters(TOPIC), subscribe(ALICE, &[TOPIC])];
    for key in 0..KEY_COUNT {
        let contents = Contents {
            key: Some(vec![key]),
            ..unusual_contents()
        };
        script.extend([
            publish_contents(TOPIC, contents),
            poll_and_nack(ALICE, ONE_TOO_MANY),
            dead_letters(TOPIC),
        ]);
    }
    script
}

/// Returns scripts for mistakes in moving a message to the dead letter topic.
fn moving_mistakes() -> Vec<Vec<Step>> {
    let rounds_for_two_messages = MAX_REJECTIONS + ONE_TOO_MANY;
    let dead_letter_counts_towards_the_limit = one_topic(
        2,
        &[
            create_dead_letters(TOPIC),
            poll_and_nack(ALICE, rounds_for_two_messages),
        ],
    );

    let contents_are_changed = vec![
        create(TOPIC, 1),
        create(DEAD_LETTERS, 1),
        subscribe(ALICE, &[TOPIC]),
        subscribe(ALICE_IN_B, &[DEAD_LETTERS]),
        publish_contents(TOPIC, unusual_contents()),
        poll_and_nack(ALICE, MAX_REJECTIONS),
        poll_contents(ALICE_IN_B, 2),
    ];

    vec![
        configured(limit_unacked(1), dead_letter_counts_towards_the_limit),
        contents_are_changed,
    ]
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

/// Returns a script in which a message times out between its fourth and its fifth rejection.
fn timeout_resets_the_count(timeout_ms: u64) -> Vec<Step> {
    let mut script = configured(ack_timeout(timeout_ms), published(1, &[create_dead_letters(TOPIC)]));
    script.extend(timed(timeout_ms, &[poll_and_nack(ALICE, ONE_TOO_FEW)]));
    script.extend([poll(ALICE, 1), outlast(timeout_ms)]);
    script.extend(timed(timeout_ms, &[poll_and_nack(ALICE, 1)]));
    script.push(dead_letters(TOPIC));
    script
}

/// Requires that `m1` is the only dead letter.
fn has_one_dead_letter(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::dead_letters(ids) = response {
            let expected = "m1 is a dead letter after its fifth nack";
            ensure!(*ids == ["m1"], Violation::new(at, expected, format!("{ids:?}")));
        }
    }
    Ok(())
}

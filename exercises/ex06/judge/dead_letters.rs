//! Checks of repeated rejections and dead letters.

use ex06_protocol::{Contents, DEAD_LETTERS, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::scenarios::{compare, one_topic, two_topics, unusual_contents, with};
use crate::judge::{ALICE, BOB, CASES, Case, GROUP, GROUP_B, TOPIC, TOPIC_B, after, joining, poll_size};

/// Generates rejections by one group and reads by two.
fn refusing() -> impl Strategy<Value = Step> {
    prop_oneof![
        2 => Just(publish(TOPIC, None)),
        4 => (1..8_u8).prop_map(|times| refuse(GROUP, ALICE, times)),
        1 => poll_size().prop_map(|max| consume(GROUP, ALICE, max)),
        1 => poll_size().prop_map(|max| consume(GROUP_B, ALICE, max)),
        2 => Just(dead_letters(TOPIC)),
    ]
}

/// R11: a group's fifth `nack` of a message moves it unchanged to the dead letter topic, for that
/// group only.
pub fn fifth_nack_moves_a_message_to_the_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![
        create(TOPIC, 1),
        create_dead_letters(TOPIC),
        joining(GROUP, ALICE, &[TOPIC]),
        joining(GROUP_B, ALICE, &[TOPIC]),
        publish(TOPIC, None),
    ];
    let steps = prop_oneof![8 => refusing(), 1 => Just(rejoin(GROUP, ALICE))];
    property
        .cases(CASES)
        .forall(after(beginning, steps, 16), matches_reference)
        .and_then(|| compare(property, &rejection_counts()))
        .and_then(|| check_dead_letter_behind_held_message(property))
        .and_then(|| property.every(shrink::never([[nack_around_timeout()]]), keeps_count_after_timeout))
}

/// R8: without a dead letter topic, a message is redelivered after every `nack`.
pub fn nack_always_redelivers_without_a_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![
        create(TOPIC, 1),
        joining(GROUP, ALICE, &[TOPIC]),
        joining(GROUP_B, ALICE, &[TOPIC]),
        publish(TOPIC, None),
    ];
    property
        .cases(CASES)
        .forall(after(beginning, refusing(), 12), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[
                    one_topic(1, &[create_dead_letters(TOPIC_B), refuse(GROUP, ALICE, 7)]),
                    one_topic(
                        1,
                        &[
                            create(DEAD_LETTERS, 1),
                            delete(DEAD_LETTERS),
                            refuse(GROUP, ALICE, 255),
                            refuse(GROUP, ALICE, 3),
                        ],
                    ),
                ],
            )
        })
}

/// Returns scripts in which only one group's `nack` calls on one message may add up to five.
fn rejection_counts() -> Vec<Vec<Step>> {
    let four = |rest: &[Step]| {
        [
            &one_topic(1, &[refuse(GROUP, ALICE, 4), create_dead_letters(TOPIC)]),
            rest,
            &[dead_letters(TOPIC)],
        ]
        .concat()
    };
    let both = vec![
        [
            poll(GROUP, ALICE, 2),
            nack_offsets(GROUP, ALICE, vec![(TOPIC, 0), (TOPIC_B, 0)])
        ];
        5
    ]
    .concat();
    let timeouts = vec![[poll(GROUP, ALICE, 1), wait()]; 7].concat();
    vec![
        four(&[joining(GROUP_B, ALICE, &[TOPIC]), refuse(GROUP_B, ALICE, 4)]),
        four(&[
            leave(GROUP, ALICE),
            joining(GROUP, BOB, &[TOPIC]),
            refuse(GROUP, BOB, 2),
        ]),
        four(&[poll(GROUP, ALICE, 1), rejoin(GROUP, ALICE), poll(GROUP, ALICE, 1)]),
        four(&[poll(GROUP, ALICE, 1), rejoin(GROUP, ALICE), refuse(GROUP, ALICE, 2)]),
        four(&[
            poll(GROUP, ALICE, 1),
            joining(GROUP, BOB, &[TOPIC]),
            leave(GROUP, ALICE),
            refuse(GROUP, BOB, 2),
        ]),
        four(&[
            joining(GROUP_B, ALICE, &[TOPIC]),
            consume(GROUP_B, ALICE, 1),
            create(TOPIC_B, 1),
            delete(TOPIC_B),
            refuse(GROUP, ALICE, 2),
        ]),
        four(&[
            refuse(GROUP, ALICE, 1),
            joining(GROUP_B, ALICE, &[TOPIC]),
            refuse(GROUP_B, ALICE, 6),
        ]),
        four(&[
            refuse(GROUP, ALICE, 1),
            joining(GROUP_B, ALICE, &[DEAD_LETTERS]),
            refuse(GROUP_B, ALICE, 6),
        ]),
        one_topic(
            1,
            &[
                create_dead_letters(TOPIC),
                poll(GROUP, ALICE, 1),
                rejoin(GROUP, ALICE),
                refuse(GROUP, ALICE, 6),
            ],
        ),
        in_several_partitions(),
        four(&[
            recreate_topic(GROUP, ALICE, TOPIC),
            publish(TOPIC, None),
            refuse(GROUP, ALICE, 4),
        ]),
        [
            two_topics(1, &[create_dead_letters(TOPIC), create_dead_letters(TOPIC_B)]),
            both,
            vec![poll(GROUP, ALICE, 2), dead_letters(TOPIC), dead_letters(TOPIC_B)],
        ]
        .concat(),
        [
            with(ack_timeout(1), one_topic(1, &[create_dead_letters(TOPIC)])),
            timeouts,
            vec![[refuse(GROUP, ALICE, 1), wait()]; 4].concat(),
            vec![dead_letters(TOPIC)],
        ]
        .concat(),
        with(
            limit_unacked(1),
            one_topic(2, &[create_dead_letters(TOPIC), refuse(GROUP, ALICE, 11)]),
        ),
        vec![
            create(TOPIC, 1),
            create(DEAD_LETTERS, 1),
            joining(GROUP, ALICE, &[TOPIC]),
            joining(GROUP_B, ALICE, &[DEAD_LETTERS]),
            publish_contents(TOPIC, unusual_contents()),
            refuse(GROUP, ALICE, 5),
            poll_contents(GROUP_B, ALICE, 2),
        ],
    ]
}

/// Helper: rejects `m2` five times while `m1` is unacknowledged. A `nack` may affect `m1` too, so
/// `m1` may be redelivered or become a dead letter, but must not be lost.
fn check_dead_letter_behind_held_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = one_topic(2, &[create_dead_letters(TOPIC)]);
    script.extend(vec![[poll(GROUP, ALICE, 2), nack_offsets(GROUP, ALICE, vec![(TOPIC, 1)])]; 5].concat());
    let rejected = script.len();
    script.extend([
        poll(GROUP, ALICE, 2),
        rejoin(GROUP, ALICE),
        poll(GROUP, ALICE, 2),
        dead_letters(TOPIC),
    ]);
    property.every(shrink::never([&script]), |case| {
        let mut redelivered = false;
        for (at, _, response) in case.steps().skip(rejected) {
            match response {
                Response::poll(Ok(records)) if records.iter().any(|record| record.offset == 1) => {
                    return Err(Violation::new(
                        at,
                        "no delivery of m2 after its fifth nack",
                        format!("{records:?}"),
                    ));
                }
                Response::poll(Ok(records)) => redelivered = !records.is_empty(),
                Response::dead_letters(ids) => {
                    let count = |wanted: &str| ids.iter().filter(|id| *id == wanted).count();
                    if count("m2") != 1 {
                        return Err(Violation::new(at, "m2 exactly once", format!("{ids:?}")));
                    }
                    ensure!(
                        redelivered || count("m1") > 0,
                        Violation::new(at, "m1 is redelivered or is a dead letter", "m1 is lost")
                    );
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Rejects messages with different keys one at a time, so that their partitions do not matter.
fn in_several_partitions() -> Vec<Step> {
    let mut script = vec![
        create(TOPIC, 4),
        create_dead_letters(TOPIC),
        joining(GROUP, ALICE, &[TOPIC]),
    ];
    for key in 0..8 {
        let contents = Contents {
            key: Some(vec![key]),
            ..unusual_contents()
        };
        script.extend([
            publish_contents(TOPIC, contents),
            refuse(GROUP, ALICE, 6),
            dead_letters(TOPIC),
        ]);
    }
    script
}

fn keeps_count_after_timeout(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::nack_around_timeout(Some(ids)) = response
            && *ids != ["m1"]
        {
            return Err(Violation::new(
                at,
                "m1 is a dead letter after its fifth nack",
                format!("{ids:?}"),
            ));
        }
    }
    Ok(())
}

//! Checks of acknowledgement, flow control and dead letters.

use ex06_protocol::{Contents, DEAD_LETTERS, Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::consumer_model::{delivers_in_order, matches_logs};
use crate::judge::scenarios::{compare, fill, one_topic, two_topics, unusual_contents, with};
use crate::judge::{CASES, Case, after, joining, poll_size, publishing_to};

fn polling() -> impl Strategy<Value = Step> {
    poll_size().prop_map(|max| poll(0, 0, max))
}

/// R8: a consumer that rejoins resumes right after the last acknowledged offset.
pub fn acknowledged_messages_are_not_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(publish(0, None)),
        3 => polling(),
        3 => (0..4_u8).prop_map(|nth| acknowledge_up_to(0, 0, nth)),
        1 => Just(leave(0, 0)),
        2 => Just(joining(0, 0, &[0])),
    ];
    property
        .cases(CASES)
        .forall(
            after(vec![create(0, 1), joining(0, 0, &[0])], steps, 24),
            delivers_in_order,
        )
        .and_then(|| {
            let scripts = vec![
                one_topic(
                    3,
                    &[poll(0, 0, 3), acknowledge_up_to(0, 0, 1), rejoin(0, 0), poll(0, 0, 3)],
                ),
                two_topics(
                    2,
                    &[
                        poll(0, 0, 4),
                        acknowledge_up_to(0, 0, 0),
                        rejoin(0, 0),
                        consume(0, 0, 4),
                        rejoin(0, 0),
                        poll(0, 0, 4),
                    ],
                ),
                one_topic(
                    300,
                    &[
                        poll(0, 0, 300),
                        rejoin(0, 0),
                        consume(0, 0, 299),
                        rejoin(0, 0),
                        poll(0, 0, 2),
                    ],
                ),
            ];
            property.every(scripts, delivers_in_order)
        })
}

/// R8: a message rejected by `nack` is redelivered before later messages.
pub fn nacked_message_is_redelivered_before_later_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => Just(publish(0, None)),
        3 => prop_oneof![2 => Just(1), 1 => 2..4_usize].prop_map(|max| poll(0, 0, max)),
        2 => Just(nack(0, 0)),
        1 => (0..4_u8).prop_map(|nth| acknowledge_up_to(0, 0, nth)),
    ];
    property
        .cases(CASES)
        .forall(
            after(vec![create(0, 1), joining(0, 0, &[0])], steps, 24),
            matches_reference,
        )
        .and_then(|| {
            compare(
                property,
                &[
                    two_topics(
                        1,
                        &[
                            poll(0, 0, 2),
                            nack_offsets(0, 0, vec![(0, 0), (1, 0)]),
                            poll(0, 0, 3),
                            poll(0, 0, 3),
                        ],
                    ),
                    one_topic(3, &[poll(0, 0, 3), nack_offsets(0, 0, vec![(0, 0)]), poll(0, 0, 1)]),
                    vec![
                        create(0, 1),
                        joining(0, 0, &[0]),
                        publish_contents(0, unusual_contents()),
                        refuse(0, 0, 1),
                        poll_contents(0, 0, 1),
                    ],
                    // Another member keeps its messages.
                    one_topic(
                        1,
                        &[
                            create(1, 1),
                            fill(1, 1),
                            joining(0, 1, &[1]),
                            poll(0, 1, 1),
                            refuse(0, 0, 1),
                            poll(0, 1, 1),
                        ],
                    ),
                    one_topic(
                        1,
                        &[
                            joining(1, 0, &[0]),
                            poll(1, 0, 1),
                            refuse(0, 0, 1),
                            poll(1, 0, 1),
                            rejoin(0, 0),
                            poll(0, 0, 3),
                        ],
                    ),
                    with(
                        limit_unacked(1),
                        one_topic(2, &[refuse(0, 0, 3), consume(0, 0, 1), poll(0, 0, 1)]),
                    ),
                ],
            )
        })
}

/// R10: each consumer can hold up to `max_unacked_messages` unacknowledged messages, and no more.
pub fn unacknowledged_messages_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => publishing_to(0..1_u8),
        3 => (1..5_usize).prop_map(|max| poll(0, 0, max)),
        1 => Just(acknowledge(0, 0)),
    ];
    let script = (1..7_u8, vec(steps, 1..30))
        .prop_map(|(limit, steps)| [vec![limit_unacked(limit), create(0, 2), joining(0, 0, &[0])], steps].concat());
    property
        .cases(CASES)
        .forall(script, within_the_limit)
        .and_then(|| compare(property, &full_consumers()))
}

/// R10: `max_unacked_messages` does not limit an `AtMostOnce` consumer.
pub fn at_most_once_ignores_max_unacked_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => publishing_to(0..1_u8), 1 => poll_size().prop_map(|max| poll(0, 0, max))];
    let member = join(0, 0, vec![0], Semantics::AtMostOnce);
    let beginning = vec![limit_unacked(2), create(0, 2), member];
    property
        .cases(64)
        .forall(after(beginning, steps, 20), matches_logs)
        .and_then(|| {
            property.every(
                shrink::by_steps([vec![
                    create(0, 1),
                    join(0, 0, vec![0], Semantics::AtMostOnce),
                    fill(0, 1025),
                    poll(0, 0, 2000),
                ]]),
                matches_logs,
            )
        })
}

fn within_the_limit(case: &Case<'_>) -> Result<(), Violation> {
    let (mut limit, mut published, mut delivered, mut held) = (1000, 0, 0, 0);
    let (mut exists, mut joined) = (false, false);
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::limit_unacked { messages }, _) => {
                limit = usize::from((*messages).max(1));
                (published, delivered, held, exists, joined) = (0, 0, 0, false, false);
            }
            (Step::create { .. }, _) => exists = true,
            (Step::join { .. }, _) => joined = exists,
            (Step::publish { .. }, Response::publish(Ok(_))) => published += 1,
            (Step::acknowledge { .. }, _) => held = 0,
            (Step::poll { max, .. }, Response::poll(Ok(records))) if joined => {
                let room = limit - held;
                held += records.len();
                if held > limit {
                    return Err(Violation::new(
                        at,
                        format!("at most {limit} unacknowledged messages"),
                        format!("the consumer holds {held}"),
                    ));
                }
                let due = (*max).min(published - delivered);
                if *max <= room && records.len() != due {
                    return Err(Violation::new(
                        at,
                        format!("{due} message(s), because there is room for {room}"),
                        records.len(),
                    ));
                }
                delivered += records.len();
            }
            _ => {}
        }
    }
    Ok(())
}

/// Generates rejections by one group and reads by two.
fn refusing() -> impl Strategy<Value = Step> {
    prop_oneof![
        2 => Just(publish(0, None)),
        4 => (1..8_u8).prop_map(|times| refuse(0, 0, times)),
        1 => poll_size().prop_map(|max| consume(0, 0, max)),
        1 => poll_size().prop_map(|max| consume(1, 0, max)),
        2 => Just(dead_letters(0)),
    ]
}

/// R11: a group's fifth `nack` of a message moves it unchanged to the dead letter topic, for that
/// group only.
pub fn fifth_nack_moves_a_message_to_the_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![
        create(0, 1),
        create_dead_letters(0),
        joining(0, 0, &[0]),
        joining(1, 0, &[0]),
        publish(0, None),
    ];
    let steps = prop_oneof![8 => refusing(), 1 => Just(rejoin(0, 0))];
    property
        .cases(CASES)
        .forall(after(beginning, steps, 16), matches_reference)
        .and_then(|| compare(property, &rejection_counts()))
        .and_then(|| check_dead_letter_behind_held_message(property))
        .and_then(|| property.every(shrink::never([[nack_around_timeout()]]), keeps_count_after_timeout))
}

/// R8: without a dead letter topic, a message is redelivered after every `nack`.
pub fn nack_always_redelivers_without_a_dead_letter_topic(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![create(0, 1), joining(0, 0, &[0]), joining(1, 0, &[0]), publish(0, None)];
    property
        .cases(CASES)
        .forall(after(beginning, refusing(), 12), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[
                    one_topic(1, &[create_dead_letters(1), refuse(0, 0, 7)]),
                    one_topic(
                        1,
                        &[
                            create(DEAD_LETTERS, 1),
                            delete(DEAD_LETTERS),
                            refuse(0, 0, 255),
                            refuse(0, 0, 3),
                        ],
                    ),
                ],
            )
        })
}

/// Returns scripts in which each poll either fits in the limit or finds no room at all.
fn full_consumers() -> Vec<Vec<Step>> {
    let topics = [create(0, 1), create(1, 1), fill(0, 4)];
    let mut scripts = vec![
        // Redelivered messages count too, and leaving another group frees no room.
        one_topic(
            5,
            &[
                joining(1, 0, &[0]),
                poll(0, 0, 2),
                rejoin(0, 0),
                poll(0, 0, 2),
                leave(1, 0),
                poll(0, 0, 1),
            ],
        ),
        one_topic(
            5,
            &[
                poll(0, 0, 2),
                acknowledge_up_to(0, 0, 0),
                poll(0, 0, 1),
                poll(0, 0, 1),
                rejoin(0, 0),
                poll(0, 0, 2),
            ],
        ),
        [
            &topics[..],
            &[
                joining(0, 0, &[0, 1]),
                poll(0, 0, 2),
                fill(1, 2),
                poll(0, 0, 1),
                delete(0),
                poll(0, 0, 2),
            ],
        ]
        .concat(),
        [
            &topics[..],
            &[
                join(0, 0, vec![0], Semantics::ExactlyOnce),
                consume(0, 0, 1),
                poll(0, 0, 2),
                poll(0, 0, 1),
            ],
        ]
        .concat(),
    ];
    // The limit is per consumer, whatever its name and group.
    for (first, g, c) in [(0, 0, 1), (1, 0, 0), (0, 0, 2), (0, 1, 0)] {
        let rest = [
            fill(1, 4),
            joining(0, first, &[0]),
            joining(g, c, &[1]),
            poll(0, first, 2),
            consume(g, c, 2),
            poll(0, first, 1),
        ];
        scripts.push([&topics[..], &rest].concat());
    }
    let default_limit = one_topic(1001, &[poll(0, 0, 1000), poll(0, 0, 1)]);
    scripts
        .into_iter()
        .map(|script| with(limit_unacked(2), script))
        .chain([default_limit])
        .collect()
}

/// Returns scripts in which only one group's `nack` calls on one message may add up to five.
fn rejection_counts() -> Vec<Vec<Step>> {
    let four = |rest: &[Step]| {
        [
            &one_topic(1, &[refuse(0, 0, 4), create_dead_letters(0)]),
            rest,
            &[dead_letters(0)],
        ]
        .concat()
    };
    let both = vec![[poll(0, 0, 2), nack_offsets(0, 0, vec![(0, 0), (1, 0)])]; 5].concat();
    let timeouts = vec![[poll(0, 0, 1), wait()]; 7].concat();
    vec![
        four(&[joining(1, 0, &[0]), refuse(1, 0, 4)]),
        four(&[leave(0, 0), joining(0, 1, &[0]), refuse(0, 1, 2)]),
        four(&[poll(0, 0, 1), rejoin(0, 0), poll(0, 0, 1)]),
        four(&[poll(0, 0, 1), rejoin(0, 0), refuse(0, 0, 2)]),
        four(&[poll(0, 0, 1), joining(0, 1, &[0]), leave(0, 0), refuse(0, 1, 2)]),
        four(&[
            joining(1, 0, &[0]),
            consume(1, 0, 1),
            create(1, 1),
            delete(1),
            refuse(0, 0, 2),
        ]),
        four(&[refuse(0, 0, 1), joining(1, 0, &[0]), refuse(1, 0, 6)]),
        four(&[refuse(0, 0, 1), joining(1, 0, &[DEAD_LETTERS]), refuse(1, 0, 6)]),
        one_topic(
            1,
            &[create_dead_letters(0), poll(0, 0, 1), rejoin(0, 0), refuse(0, 0, 6)],
        ),
        in_several_partitions(),
        four(&[recreate_topic(0, 0, 0), publish(0, None), refuse(0, 0, 4)]),
        [
            two_topics(1, &[create_dead_letters(0), create_dead_letters(1)]),
            both,
            vec![poll(0, 0, 2), dead_letters(0), dead_letters(1)],
        ]
        .concat(),
        [
            with(ack_timeout(1), one_topic(1, &[create_dead_letters(0)])),
            timeouts,
            vec![[refuse(0, 0, 1), wait()]; 4].concat(),
            vec![dead_letters(0)],
        ]
        .concat(),
        with(
            limit_unacked(1),
            one_topic(2, &[create_dead_letters(0), refuse(0, 0, 11)]),
        ),
        vec![
            create(0, 1),
            create(DEAD_LETTERS, 1),
            joining(0, 0, &[0]),
            joining(1, 0, &[DEAD_LETTERS]),
            publish_contents(0, unusual_contents()),
            refuse(0, 0, 5),
            poll_contents(1, 0, 2),
        ],
    ]
}

/// Helper: rejects `m2` five times while `m1` is unacknowledged. A `nack` may affect `m1` too, so
/// `m1` may be redelivered or become a dead letter, but must not be lost.
fn check_dead_letter_behind_held_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = one_topic(2, &[create_dead_letters(0)]);
    script.extend(vec![[poll(0, 0, 2), nack_offsets(0, 0, vec![(0, 1)])]; 5].concat());
    let rejected = script.len();
    script.extend([poll(0, 0, 2), rejoin(0, 0), poll(0, 0, 2), dead_letters(0)]);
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
    let mut script = vec![create(0, 4), create_dead_letters(0), joining(0, 0, &[0])];
    for key in 0..8 {
        let contents = Contents {
            key: Some(vec![key]),
            ..unusual_contents()
        };
        script.extend([publish_contents(0, contents), refuse(0, 0, 6), dead_letters(0)]);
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

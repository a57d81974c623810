//! Checks of acknowledgement and flow control.

use ex06_protocol::{Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::consumer_model::{delivers_in_order, matches_logs};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, two_topics, unusual_contents, with};
use crate::judge::{
    ALICE, BOB, CASES, Case, GROUP, GROUP_B, PAST_A_BATCH, TOPIC, TOPIC_B, after, joining, poll_size, publishing_to,
};

fn polling() -> impl Strategy<Value = Step> {
    poll_size().prop_map(|max| poll(GROUP, ALICE, max))
}

/// R8: a consumer that rejoins resumes right after the last acknowledged offset.
pub fn acknowledged_messages_are_not_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(publish(TOPIC, None)),
        3 => polling(),
        3 => (0..4_u8).prop_map(|nth| acknowledge_up_to(GROUP, ALICE, nth)),
        1 => Just(leave(GROUP, ALICE)),
        2 => Just(joining(GROUP, ALICE, &[TOPIC])),
    ];
    let verdict = property
        .cases(CASES)
        .forall(
            after(vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])], steps, 24),
            delivers_in_order,
        )
        .and_then(|| {
            let scripts = vec![
                one_topic(
                    3,
                    &[
                        poll(GROUP, ALICE, 3),
                        acknowledge_up_to(GROUP, ALICE, 1),
                        rejoin(GROUP, ALICE),
                        poll(GROUP, ALICE, 3),
                    ],
                ),
                two_topics(
                    2,
                    &[
                        poll(GROUP, ALICE, 4),
                        acknowledge_up_to(GROUP, ALICE, 0),
                        rejoin(GROUP, ALICE),
                        consume(GROUP, ALICE, 4),
                        rejoin(GROUP, ALICE),
                        poll(GROUP, ALICE, 4),
                    ],
                ),
                one_topic(
                    300,
                    &[
                        poll(GROUP, ALICE, 300),
                        rejoin(GROUP, ALICE),
                        consume(GROUP, ALICE, 299),
                        rejoin(GROUP, ALICE),
                        poll(GROUP, ALICE, 2),
                    ],
                ),
            ];
            property.every(scripts, delivers_in_order)
        });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R8: a message rejected by `nack` is redelivered before later messages.
pub fn nacked_message_is_redelivered_before_later_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => Just(publish(TOPIC, None)),
        3 => prop_oneof![2 => Just(1), 1 => 2..4_usize].prop_map(|max| poll(GROUP, ALICE, max)),
        2 => Just(nack(GROUP, ALICE)),
        1 => (0..4_u8).prop_map(|nth| acknowledge_up_to(GROUP, ALICE, nth)),
    ];
    property
        .cases(CASES)
        .forall(
            after(vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])], steps, 24),
            matches_reference,
        )
        .and_then(|| {
            compare(
                property,
                &[
                    two_topics(
                        1,
                        &[
                            poll(GROUP, ALICE, 2),
                            nack_offsets(GROUP, ALICE, vec![(TOPIC, 0), (TOPIC_B, 0)]),
                            poll(GROUP, ALICE, 3),
                            poll(GROUP, ALICE, 3),
                        ],
                    ),
                    one_topic(
                        3,
                        &[
                            poll(GROUP, ALICE, 3),
                            nack_offsets(GROUP, ALICE, vec![(TOPIC, 0)]),
                            poll(GROUP, ALICE, 1),
                        ],
                    ),
                    vec![
                        create(TOPIC, 1),
                        joining(GROUP, ALICE, &[TOPIC]),
                        publish_contents(TOPIC, unusual_contents()),
                        refuse(GROUP, ALICE, 1),
                        poll_contents(GROUP, ALICE, 1),
                    ],
                    // Another member keeps its messages.
                    one_topic(
                        1,
                        &[
                            create(TOPIC_B, 1),
                            fill(TOPIC_B, 1),
                            joining(GROUP, BOB, &[TOPIC_B]),
                            poll(GROUP, BOB, 1),
                            refuse(GROUP, ALICE, 1),
                            poll(GROUP, BOB, 1),
                        ],
                    ),
                    one_topic(
                        1,
                        &[
                            joining(GROUP_B, ALICE, &[TOPIC]),
                            poll(GROUP_B, ALICE, 1),
                            refuse(GROUP, ALICE, 1),
                            poll(GROUP_B, ALICE, 1),
                            rejoin(GROUP, ALICE),
                            poll(GROUP, ALICE, 3),
                        ],
                    ),
                    with(
                        limit_unacked(1),
                        one_topic(
                            2,
                            &[refuse(GROUP, ALICE, 3), consume(GROUP, ALICE, 1), poll(GROUP, ALICE, 1)],
                        ),
                    ),
                ],
            )
        })
}

/// R10: each consumer can hold up to `max_unacked_messages` unacknowledged messages, and no more.
pub fn unacknowledged_messages_are_limited(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => publishing_to(0..1_u8),
        3 => (1..5_usize).prop_map(|max| poll(GROUP, ALICE, max)),
        1 => Just(acknowledge(GROUP, ALICE)),
    ];
    let script = (1..7_u8, vec(steps, 1..30)).prop_map(|(limit, steps)| {
        [
            vec![limit_unacked(limit), create(TOPIC, 2), joining(GROUP, ALICE, &[TOPIC])],
            steps,
        ]
        .concat()
    });
    property
        .cases(CASES)
        .forall(script, within_the_limit)
        .and_then(|| compare(property, &full_consumers()))
}

/// R10: `max_unacked_messages` does not limit an `AtMostOnce` consumer.
pub fn at_most_once_ignores_max_unacked_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => publishing_to(0..1_u8), 1 => poll_size().prop_map(|max| poll(GROUP, ALICE, max))];
    let member = join(GROUP, ALICE, vec![TOPIC], Semantics::AtMostOnce);
    let beginning = vec![limit_unacked(2), create(TOPIC, 2), member];
    let verdict = property
        .cases(64)
        .forall(after(beginning, steps, 20), matches_logs)
        .and_then(|| {
            property.every(
                shrink::by_steps([vec![
                    create(TOPIC, 1),
                    join(GROUP, ALICE, vec![TOPIC], Semantics::AtMostOnce),
                    fill(TOPIC, PAST_A_BATCH),
                    poll(GROUP, ALICE, 2000),
                ]]),
                matches_logs,
            )
        });
    require_delivery(property, Semantics::AtMostOnce, verdict)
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

/// Returns scripts in which each poll either fits in the limit or finds no room at all.
fn full_consumers() -> Vec<Vec<Step>> {
    let topics = [create(TOPIC, 1), create(TOPIC_B, 1), fill(TOPIC, 4)];
    let mut scripts = vec![
        // Redelivered messages count too, and leaving another group frees no room.
        one_topic(
            5,
            &[
                joining(GROUP_B, ALICE, &[TOPIC]),
                poll(GROUP, ALICE, 2),
                rejoin(GROUP, ALICE),
                poll(GROUP, ALICE, 2),
                leave(GROUP_B, ALICE),
                poll(GROUP, ALICE, 1),
            ],
        ),
        one_topic(
            5,
            &[
                poll(GROUP, ALICE, 2),
                acknowledge_up_to(GROUP, ALICE, 0),
                poll(GROUP, ALICE, 1),
                poll(GROUP, ALICE, 1),
                rejoin(GROUP, ALICE),
                poll(GROUP, ALICE, 2),
            ],
        ),
        [
            &topics[..],
            &[
                joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
                poll(GROUP, ALICE, 2),
                fill(TOPIC_B, 2),
                poll(GROUP, ALICE, 1),
                delete(TOPIC),
                poll(GROUP, ALICE, 2),
            ],
        ]
        .concat(),
        [
            &topics[..],
            &[
                join(GROUP, ALICE, vec![TOPIC], Semantics::ExactlyOnce),
                consume(GROUP, ALICE, 1),
                poll(GROUP, ALICE, 2),
                poll(GROUP, ALICE, 1),
            ],
        ]
        .concat(),
    ];
    // The limit is per consumer, whatever its name and group.
    for (first, g, c) in [(0, 0, 1), (1, 0, 0), (0, 0, 2), (0, 1, 0)] {
        let rest = [
            fill(TOPIC_B, 4),
            joining(GROUP, first, &[TOPIC]),
            joining(g, c, &[TOPIC_B]),
            poll(GROUP, first, 2),
            consume(g, c, 2),
            poll(GROUP, first, 1),
        ];
        scripts.push([&topics[..], &rest].concat());
    }
    let default_limit = one_topic(1001, &[poll(GROUP, ALICE, 1000), poll(GROUP, ALICE, 1)]);
    scripts
        .into_iter()
        .map(|script| with(limit_unacked(2), script))
        .chain([default_limit])
        .collect()
}

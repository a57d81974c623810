//! Checks of the creation, configuration, statistics and deletion of topics.

use ex06_protocol::{DEAD_LETTERS, Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*};
use runner::Protocol;

use crate::judge::consumer_model::{delivers_in_order, matches_logs};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, two_topics};
use crate::judge::{
    ALICE, BOB, CASES, Case, GROUP, GROUP_B, GROUP_C, TOPIC, TOPIC_B, after, joining, poll_size, publishing_to,
};

fn t() -> impl Strategy<Value = u8> {
    0..3_u8
}

fn creating() -> impl Strategy<Value = Step> {
    (t(), 1..5_u16).prop_map(|(t, partitions)| create(t, partitions))
}

/// R1: a topic exists from creation to deletion, and repeating either fails without effect.
pub fn duplicate_topic_create_or_delete_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => creating(), 2 => t().prop_map(delete), 2 => Just(topics())];
    property
        .cases(CASES)
        .forall(vec(steps, 1..16), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[
                    one_topic(
                        2,
                        &[
                            poll(GROUP, ALICE, 1),
                            create(TOPIC, 3),
                            publish(TOPIC, None),
                            poll(GROUP, ALICE, 3),
                        ],
                    ),
                    vec![
                        create(TOPIC, 1),
                        create(DEAD_LETTERS, 1),
                        topics(),
                        delete(TOPIC),
                        topics(),
                    ],
                    (0..130).map(|t| create(t, 1)).chain([topics()]).collect(),
                ],
            )
        })
}

/// R1: a topic's configuration is that with which it was created; an unknown topic has none.
pub fn topics_keep_their_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    let settings = (t(), 1..9_u16, option::of(1..100_000_u64), option::of(0..100_000_usize));
    let creating = settings.prop_map(|(t, partitions, retention, size)| create_with(t, partitions, retention, size));
    let steps = prop_oneof![2 => creating, 2 => t().prop_map(topic_settings)];
    property
        .cases(CASES)
        .forall(vec(steps, 1..12), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[vec![
                    create_with(TOPIC, 300, Some(u64::MAX), Some(1 << 30)),
                    topic_settings(TOPIC),
                    delete(TOPIC),
                    topic_settings(TOPIC),
                    create_with(TOPIC, 1, Some(0), Some(0)),
                    topic_settings(TOPIC),
                ]],
            )
        })
}

/// R1: a recreated topic starts empty, at offset 0.
pub fn recreated_topic_starts_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    let t = || 0..2_u8;
    let steps = prop_oneof![
        2 => t().prop_map(|t| create(t, 1)),
        4 => t().prop_map(|t| publish(t, None)),
        1 => t().prop_map(delete),
    ];
    property
        .cases(CASES)
        .forall(after(vec![create(TOPIC, 1)], steps, 16), matches_reference)
}

/// R1: a group reads a recreated topic from the beginning.
pub fn a_recreated_topic_is_read_from_its_beginning(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(publish(TOPIC, None)),
        3 => poll_size().prop_map(|max| consume(GROUP, ALICE, max)),
        1 => Just(recreate_topic(GROUP, ALICE, TOPIC)),
    ];
    let beginning = vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])];
    let verdict = property
        .cases(CASES)
        .forall(after(beginning, steps, 20), delivers_in_order)
        .and_then(|| {
            let mut scripts = Vec::new();
            for partitions in [1, 3] {
                // One group is empty during the deletion, and the other is not.
                let before = one_topic(
                    3,
                    &[
                        joining(GROUP_B, ALICE, &[TOPIC]),
                        consume(GROUP, ALICE, 1),
                        consume(GROUP_B, ALICE, 1),
                        poll(GROUP, ALICE, 1),
                        poll(GROUP_B, ALICE, 1),
                        leave(GROUP, ALICE),
                    ],
                );
                let after = vec![
                    delete(TOPIC),
                    create(TOPIC, partitions),
                    fill(TOPIC, 4),
                    joining(GROUP, ALICE, &[TOPIC]),
                    rejoin(GROUP_B, ALICE),
                    poll(GROUP, ALICE, 9),
                    poll(GROUP_B, ALICE, 9),
                ];
                scripts.push([before, after].concat());
            }
            property.every(shrink::never(scripts), delivers_in_order)
        });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R1: deleting a topic does not disturb the reading of other topics.
pub fn deleting_a_topic_does_not_affect_other_topics(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        6 => publishing_to(0..2_u8),
        3 => poll_size().prop_map(|max| poll(GROUP, ALICE, max)),
        1 => Just(delete(TOPIC_B)),
    ];
    let beginning = vec![
        create(TOPIC, 2),
        create(TOPIC_B, 1),
        joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
    ];
    property
        .cases(CASES)
        .forall(after(beginning, steps, 20), matches_logs)
        .and_then(|| {
            compare(
                property,
                &[0, 1].map(|t| {
                    two_topics(
                        1,
                        &[
                            consume(GROUP, ALICE, 2),
                            delete(t),
                            fill(1 - t, 1),
                            consume(GROUP, ALICE, 3),
                            rejoin(GROUP, ALICE),
                            poll(GROUP, ALICE, 3),
                        ],
                    )
                }),
            )
        })
}

/// R1: a topic that requests 0 partitions has `default_partitions`.
pub fn zero_partitions_selects_default_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..9_u16, vec(option::of(1..5_u16), 1..4)).prop_map(|(default, topics)| {
        let creations = (0..)
            .zip(topics)
            .map(|(t, partitions)| partitions.map_or_else(|| create_default(t), |partitions| create(t, partitions)));
        [default_partitions(default)]
            .into_iter()
            .chain(creations)
            .chain([total_partitions()])
            .collect::<Vec<_>>()
    });
    property.cases(32).forall(script, matches_reference)
}

/// R14: the statistics count the existing topics and partitions, and the retained messages.
pub fn stats_count_topics_partitions_and_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let total = prop_oneof![
        Just(total_messages()),
        Just(total_topics()),
        Just(total_partitions()),
        Just(messages_per_topic())
    ];
    let steps = prop_oneof![
        2 => creating(),
        4 => publishing_to(t()),
        1 => t().prop_map(delete),
        3 => total,
    ];
    property
        .cases(CASES)
        .forall(after(vec![create(TOPIC, 2)], steps, 20), matches_ignoring_positions)
        .and_then(|| {
            compare(
                property,
                &[
                    one_topic(
                        300,
                        &[
                            consume(GROUP, ALICE, 2),
                            publish_sized(TOPIC, (1 << 20) + 1),
                            total_messages(),
                            messages_per_topic(),
                        ],
                    ),
                    vec![
                        create(TOPIC, 300),
                        create(DEAD_LETTERS, 1),
                        fill(DEAD_LETTERS, 1),
                        total_partitions(),
                        total_topics(),
                        total_messages(),
                    ],
                ],
            )
        })
}

/// Compares with the reference, ignoring the partitions that `publish` chooses.
fn matches_ignoring_positions(case: &Case<'_>) -> Result<(), Violation> {
    let differ = |seen: &Response, expected: &Response| match (seen, expected) {
        (Response::publish(seen), Response::publish(expected)) => seen.is_ok() != expected.is_ok(),
        _ => seen != expected,
    };
    match case
        .steps()
        .zip(case.expected())
        .find(|((_, _, seen), expected)| differ(seen, expected))
    {
        Some(((at, _, actual), expected)) => Err(Violation::new(at, Script::show(expected), Script::show(actual))),
        None => Ok(()),
    }
}

/// R14: the statistics count consumer groups, not their members.
pub fn stats_count_consumer_groups(property: &mut PropertyRunner<Script>) -> Verdict {
    let joins = (0..3_u8, 0..3_u8).prop_map(|(g, c)| joining(g, c, &[TOPIC]));
    let steps = prop_oneof![2 => joins, 1 => Just(total_groups())];
    property
        .cases(64)
        .forall(after(vec![create(TOPIC, 2)], steps, 12), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[two_topics(
                    1,
                    &[
                        joining(GROUP, BOB, &[TOPIC_B]),
                        leave(GROUP, BOB),
                        poll(GROUP_B, ALICE, 1),
                        leave(GROUP_C, ALICE),
                        total_groups(),
                    ],
                )],
            )
        })
}

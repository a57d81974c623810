//! Checks of committing and seeking.

use std::collections::BTreeMap;

use ex06_protocol::{Response, Script, Semantics, Slot, Step, steps::*, topic};
use judge::{PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::consumer_model::matches_logs;
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, two_topics, with};
use crate::judge::{
    ALICE, CASES, Case, GROUP, GROUP_B, PARTITION, TOPIC, TOPIC_B, after, joining, key, poll_size, publishing_to,
};

/// The group's last commit in one partition.
#[derive(Clone, Copy)]
enum Mark {
    Nothing,
    Acknowledged(u64),
    Committed(u64),
}

fn committing(query: Step) -> impl Strategy<Value = Vec<Step>> {
    let steps = prop_oneof![
        3 => (1..4_u8).prop_map(|many| publish_batch(TOPIC, vec![None; usize::from(many)])),
        3 => poll_size().prop_map(|max| poll(GROUP, ALICE, max)),
        2 => (0..4_u8).prop_map(|nth| commit(GROUP, ALICE, nth)),
        2 => Just(acknowledge(GROUP, ALICE)),
        1 => Just(leave(GROUP, ALICE)),
        1 => Just(joining(GROUP, ALICE, &[TOPIC])),
        3 => Just(query),
    ];
    after(vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])], steps, 24)
}

/// R9: `get_committed_offsets` returns the group's last commit or acknowledgement in each
/// partition.
pub fn get_committed_offsets_returns_the_last_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(CASES).forall(committing(committed(GROUP)), |case| {
        replay(case, |at, step, mark, _| match step {
            Response::committed(offsets) => {
                let right = match mark {
                    Mark::Nothing => offsets.is_empty(),
                    // Either this offset or the next may be stored. The driver omits 0.
                    Mark::Acknowledged(offset) | Mark::Committed(offset) => match offsets.as_slice() {
                        [] => offset == 0,
                        [(name, 0, committed)] => *name == topic(0) && (offset..=offset + 1).contains(committed),
                        _ => false,
                    },
                };
                let expected = match mark {
                    Mark::Nothing => "no committed offset".to_owned(),
                    Mark::Acknowledged(offset) | Mark::Committed(offset) => {
                        format!("offset {offset} or {} for {}:0", offset + 1, topic(0))
                    }
                };
                if right {
                    Ok(())
                } else {
                    Err(Violation::new(at, expected, format!("{offsets:?}")))
                }
            }
            _ => Ok(()),
        })
    });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
        .and_then(|| {
            let consumed = |step| two_topics(3, &[consume(GROUP, ALICE, 6), step, committed(GROUP)]);
            let cases: [(_, &[_]); 7] = [
                (consumed(rebalance(GROUP)), &[(0, 2), (1, 2)]),
                (consumed(delete(TOPIC)), &[(1, 2)]),
                (
                    two_topics(
                        3,
                        &[
                            consume(GROUP, ALICE, 6),
                            leave(GROUP, ALICE),
                            delete(TOPIC_B),
                            create(TOPIC_B, 1),
                            committed(GROUP),
                        ],
                    ),
                    &[(0, 2)],
                ),
                (
                    two_topics(
                        5,
                        &[
                            poll(GROUP, ALICE, 10),
                            commit_offsets(GROUP, ALICE, vec![(TOPIC, 1), (TOPIC_B, 1)]),
                            commit_offsets(GROUP, ALICE, vec![(TOPIC_B, 4)]),
                            committed(GROUP),
                        ],
                    ),
                    &[(0, 1), (1, 4)],
                ),
                (
                    one_topic(
                        3,
                        &[
                            joining(GROUP_B, ALICE, &[TOPIC]),
                            consume(GROUP_B, ALICE, 3),
                            committed(GROUP),
                        ],
                    ),
                    &[],
                ),
                (one_topic(3, &[consume(GROUP, ALICE, 3), committed(GROUP_B)]), &[]),
                (
                    one_topic(300, &[consume(GROUP, ALICE, 300), committed(GROUP)]),
                    &[(0, 299)],
                ),
            ];
            cases.iter().fold(Verdict::Passed, |verdict, (script, commits)| {
                verdict.and_then(|| property.every(shrink::never([script]), |case| has_commits(case, commits)))
            })
        })
        .and_then(|| {
            let keys = (0..24).map(Some).collect();
            let script = [
                create(TOPIC, 3),
                joining(GROUP, ALICE, &[TOPIC]),
                publish_batch(TOPIC, keys),
                consume(GROUP, ALICE, 24),
                committed(GROUP),
            ];
            property.every(shrink::never([&script]), commits_each_partition)
        })
}

/// R9: a consumer that joins starts at the group's committed offset.
pub fn joining_consumer_starts_at_the_committed_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_>| {
        replay(case, |at, step, mark, first| match (step, first) {
            (Response::poll(Ok(records)), true) => {
                let Some(record) = records.first() else {
                    return Ok(());
                };
                let (least, most) = match mark {
                    Mark::Nothing => (0, 0),
                    Mark::Acknowledged(offset) => (offset + 1, offset + 1),
                    Mark::Committed(offset) => (offset, offset + 1),
                };
                if (least..=most).contains(&record.offset) {
                    return Ok(());
                }
                let alternative = if least == most {
                    String::new()
                } else {
                    format!(" or {most}")
                };
                Err(Violation::new(
                    at,
                    format!("offset {least}{alternative} first"),
                    format!("{record:?}"),
                ))
            }
            _ => Ok(()),
        })
    };
    let rejoins = |before_leaving: &[Step]| {
        let start = [
            create(TOPIC, 1),
            joining(GROUP, ALICE, &[TOPIC]),
            publish_batch(TOPIC, vec![None; 3]),
        ];
        let end = [
            poll(GROUP, ALICE, 1),
            leave(GROUP, ALICE),
            joining(GROUP, ALICE, &[TOPIC]),
            poll(GROUP, ALICE, 1),
        ];
        [&start, before_leaving, &end].concat()
    };
    let examples = [
        rejoins(&[]),
        rejoins(&[poll(GROUP, ALICE, 1), acknowledge(GROUP, ALICE)]),
    ];
    let verdict = property
        .cases(CASES)
        .forall(committing(poll(GROUP, ALICE, 1)), predicate)
        .and_then(|| property.every(shrink::if_short(examples), predicate));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Calls `ask` with each response, the last commit, and whether nothing was delivered since the
/// join.
fn replay(
    case: &Case<'_>,
    ask: impl Fn(usize, &Response, Mark, bool) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let (mut mark, mut held, mut fresh, mut member, mut exists) = (Mark::Nothing, None, true, false, false);
    for (at, step, seen) in case.steps() {
        ask(at, seen, mark, fresh && member)?;
        match (step, seen) {
            (Step::create { .. }, Response::create(Ok(()))) => exists = true,
            (Step::join { .. }, Response::join(Ok(()))) if exists && !member => (fresh, member) = (true, true),
            (Step::leave { .. }, _) => (held, member) = (None, false),
            (Step::poll { .. }, Response::poll(Ok(records))) => {
                held = records.last().map(|record| record.offset).or(held);
                fresh &= records.is_empty();
            }
            (Step::acknowledge { .. }, _) => {
                if let Some(offset) = held.take() {
                    mark = Mark::Acknowledged(offset);
                }
            }
            (Step::commit { .. }, Response::commit(Some(offset))) => {
                mark = Mark::Committed(*offset);
                held = held.filter(|held| held > offset);
            }
            _ => {}
        }
    }
    Ok(())
}

fn seeking(partition: impl Strategy<Value = u8> + Clone) -> impl Strategy<Value = Step> {
    prop_oneof![
        2 => (partition.clone(), 0..6_u8).prop_map(|(partition, back)| seek_back(GROUP, ALICE, TOPIC, partition, back)),
        1 => partition.clone().prop_map(|partition| seek_to_beginning(GROUP, ALICE, TOPIC, partition)),
        1 => partition.prop_map(|partition| seek_to_end(GROUP, ALICE, TOPIC, partition)),
    ]
}

/// R12: after a seek, reading resumes at the new position and held messages are forgotten.
pub fn poll_resumes_at_the_position_of_a_seek(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => Just(publish(TOPIC, None)),
        1 => (1..6_usize).prop_map(|many| publish_batch(TOPIC, vec![None; many])),
        3 => poll_size().prop_map(|max| poll(GROUP, ALICE, max)),
        1 => Just(acknowledge(GROUP, ALICE)),
        2 => seeking(Just(0)),
    ];
    property
        .cases(CASES)
        .forall(
            after(vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])], steps, 20),
            matches_logs,
        )
        .and_then(|| {
            let seeks = [
                seek_back(GROUP, ALICE, TOPIC, PARTITION, 1),
                seek_to_beginning(GROUP, ALICE, TOPIC, PARTITION),
                seek_to_end(GROUP, ALICE, TOPIC, PARTITION),
            ];
            let mut scripts = vec![one_topic(
                300,
                &[
                    consume(GROUP, ALICE, 300),
                    seek_back(GROUP, ALICE, TOPIC, PARTITION, 1),
                    poll(GROUP, ALICE, 3),
                    seek_to_beginning(GROUP, ALICE, TOPIC, PARTITION),
                    poll(GROUP, ALICE, 301),
                ],
            )];
            // Replayed messages are held, rejected and acknowledged like new ones.
            for rewind in [
                seek_back(GROUP, ALICE, TOPIC, PARTITION, 3),
                seek_to_beginning(GROUP, ALICE, TOPIC, PARTITION),
            ] {
                let start = one_topic(4, &[consume(GROUP, ALICE, 2), consume(GROUP, ALICE, 2), rewind]);
                let replay = vec![refuse(GROUP, ALICE, 2), consume(GROUP, ALICE, 2), poll(GROUP, ALICE, 2)];
                scripts.push(with(limit_unacked(2), [start, replay].concat()));
            }
            for seek in seeks {
                scripts.push(with(
                    limit_unacked(2),
                    one_topic(
                        5,
                        &[
                            poll(GROUP, ALICE, 2),
                            seek.clone(),
                            fill(TOPIC, 2),
                            poll(GROUP, ALICE, 2),
                        ],
                    ),
                ));
                scripts.push(with(
                    ack_timeout(1),
                    one_topic(5, &[poll(GROUP, ALICE, 1), seek.clone(), wait(), poll(GROUP, ALICE, 1)]),
                ));
                scripts.push(one_topic(5, &[refuse(GROUP, ALICE, 1), seek, poll(GROUP, ALICE, 9)]));
            }
            compare(property, &scripts)
        })
}

/// R12: a seek affects only one partition of one group.
pub fn seeking_moves_one_partition_of_one_group(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => publishing_to(0..1_u8),
        1 => vec(key(), 1..6).prop_map(|keys| publish_batch(TOPIC, keys)),
        3 => (0..2_u8, poll_size()).prop_map(|(g, max)| poll(g, ALICE, max)),
        2 => seeking(0..3_u8),
    ];
    let beginning = vec![
        create(TOPIC, 3),
        joining(GROUP, ALICE, &[TOPIC]),
        joining(GROUP_B, ALICE, &[TOPIC]),
    ];
    property
        .cases(CASES)
        .forall(after(beginning, steps, 20), matches_logs)
        .and_then(|| {
            compare(
                property,
                &[0, 1].map(|t| {
                    two_topics(
                        2,
                        &[
                            poll(GROUP, ALICE, 4),
                            seek_to_beginning(GROUP, ALICE, t, PARTITION),
                            poll(GROUP, ALICE, 4),
                        ],
                    )
                }),
            )
        })
        .and_then(|| {
            // Messages held from other partitions still time out.
            let script = two_topics(
                1,
                &[
                    poll(GROUP, ALICE, 2),
                    seek_to_end(GROUP, ALICE, TOPIC, PARTITION),
                    wait(),
                    poll(GROUP, ALICE, 1),
                ],
            );
            compare(property, &[with(ack_timeout(1), script)])
        })
}

/// R12: seeking to a position that does not exist fails and changes nothing.
pub fn seek_to_invalid_position_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let place = || (0..2_u8, 0..4_u8, 0..4_u8);
    let steps = prop_oneof![
        2 => publishing_to(0..1_u8),
        1 => poll_size().prop_map(|max| poll(GROUP, ALICE, max)),
        1 => place().prop_map(|(t, partition, beyond)| seek_beyond(GROUP, ALICE, t, partition, beyond.into())),
        1 => place().prop_map(|(t, partition, back)| seek_back(GROUP, ALICE, t, partition, back)),
        1 => place().prop_map(|(t, partition, _)| seek_to_beginning(GROUP, ALICE, t, partition)),
        1 => place().prop_map(|(t, partition, _)| seek_to_end(GROUP, ALICE, t, partition)),
    ];
    let beginning = vec![create(TOPIC, 2), joining(GROUP, ALICE, &[TOPIC])];
    property
        .cases(CASES)
        .forall(after(beginning, steps, 20), matches_logs)
        .and_then(|| {
            compare(
                property,
                &[one_topic(
                    2,
                    &[
                        seek_beyond(GROUP, ALICE, TOPIC, PARTITION, u32::MAX - 1),
                        poll(GROUP, ALICE, 2),
                    ],
                )],
            )
        })
}

/// Requires that `committed` steps list these topics, each with this offset or the next.
fn has_commits(case: &Case<'_>, commits: &[(Slot, u64)]) -> Result<(), Violation> {
    let expected: Vec<_> = commits
        .iter()
        .map(|(t, offset)| (topic(*t), 0, *offset..=offset + 1))
        .collect();
    for (at, _, response) in case.steps() {
        let Response::committed(actual) = response else {
            continue;
        };
        let agree = actual
            .iter()
            .zip(&expected)
            .all(|(a, e)| a.0 == e.0 && a.1 == e.1 && e.2.contains(&a.2));
        if !agree || actual.len() != expected.len() {
            return Err(Violation::new(at, format!("{expected:?}"), format!("{actual:?}")));
        }
    }
    Ok(())
}

/// Requires a commit at the last consumed offset of each partition, or at the next.
fn commits_each_partition(case: &Case<'_>) -> Result<(), Violation> {
    let mut last = BTreeMap::new();
    for (at, _, response) in case.steps() {
        match response {
            Response::consume(Ok(records)) => {
                last.extend(records.iter().map(|record| (record.partition, record.offset)))
            }
            Response::committed(actual) => {
                for (&partition, &offset) in &last {
                    let found = actual.iter().find(|entry| entry.1 == partition);
                    if !(offset..=offset + 1).contains(&found.map_or(0, |entry| entry.2)) {
                        let expected = format!("offset {offset} or {} for partition {partition}", offset + 1);
                        return Err(Violation::new(at, expected, format!("{actual:?}")));
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}

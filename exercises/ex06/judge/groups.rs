//! Checks of consumer groups and rebalancing.

use std::collections::{BTreeMap, BTreeSet};

use ex06_protocol::{
    DEAD_LETTERS, Refusal, Response, Script, Semantics, Slot, Step, consumer as name_of, group as group_name, steps::*,
};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{prelude::*, sample::subsequence};

use crate::judge::group_model::{each_message_once, nothing_lost};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic};
use crate::judge::{
    ALICE, ALL, BOB, CAROL, CASES, Case, GROUP, GROUP_B, PARTITION, TOPIC, TOPIC_B, TOPIC_C, after, consumer, joining,
    poll_size, publishing_to,
};

/// Polls each member once per possible partition, so that short polls do not count as loss.
fn everybody_polls() -> Vec<Step> {
    (0..3).flat_map(|c| vec![poll(GROUP, c, ALL); 3]).collect()
}

/// R5: each message is delivered to exactly one member of a group.
pub fn each_message_goes_to_one_group_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => publishing_to(0..1_u8), 2 => (consumer(), poll_size()).prop_map(|(c, max)| poll(GROUP, c, max))];
    let beginning = (1..4_u16, 1..4_u8).prop_map(|(partitions, members)| {
        let joins = (0..members).map(|c| joining(GROUP, c, &[TOPIC]));
        [create(TOPIC, partitions)].into_iter().chain(joins).collect::<Vec<_>>()
    });
    let script =
        (beginning, proptest::collection::vec(steps, 1..20)).prop_map(|(beginning, steps)| [beginning, steps].concat());
    let verdict = property
        .cases(CASES)
        .forall(with_suffix(script, &everybody_polls()), each_message_once);
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R5: a consumer receives only its subscribed topics, and its group receives each message once.
pub fn members_read_their_topics_only(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => publishing_to(0..3_u8), 2 => (consumer(), poll_size()).prop_map(|(c, max)| poll(GROUP, c, max))];
    let topics = || subsequence(vec![0_u8, 1, 2], 1..3);
    let beginning = [topics(), topics(), topics()].prop_map(|topics| {
        let joins = (0..).zip(topics).map(|(c, topics)| joining(GROUP, c, &topics));
        [create(TOPIC, 2), create(TOPIC_B, 1), create(TOPIC_C, 3)]
            .into_iter()
            .chain(joins)
            .collect::<Vec<_>>()
    });
    let script =
        (beginning, proptest::collection::vec(steps, 1..20)).prop_map(|(beginning, steps)| [beginning, steps].concat());
    property
        .cases(CASES)
        .forall(with_suffix(script, &everybody_polls()), each_message_once)
        .and_then(|| {
            compare(
                property,
                &[
                    vec![
                        create(TOPIC, 1),
                        joining(GROUP, ALICE, &[TOPIC, TOPIC]),
                        fill(TOPIC, 1),
                        poll(GROUP, ALICE, 3),
                    ],
                    one_topic(
                        2,
                        &[
                            create(TOPIC_B, 1),
                            fill(TOPIC_B, 1),
                            consume(GROUP, ALICE, 1),
                            leave(GROUP, ALICE),
                            joining(GROUP, ALICE, &[TOPIC_B]),
                            consume(GROUP, ALICE, 3),
                            joining(GROUP, BOB, &[TOPIC]),
                            poll(GROUP, BOB, 3),
                        ],
                    ),
                    one_topic(
                        1,
                        &[
                            create(DEAD_LETTERS, 1),
                            fill(DEAD_LETTERS, 1),
                            rejoin(GROUP, ALICE),
                            poll(GROUP, ALICE, 3),
                        ],
                    ),
                ],
            )
        })
}

/// Generates a join or a leave.
fn changing() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => (0..5_u8).prop_map(|c| joining(GROUP, c, &[TOPIC])),
        2 => (0..5_u8).prop_map(|c| leave(GROUP, c)),
    ]
}

/// R6: each partition has one owner, and the subscribers' shares of a topic differ by at most one.
pub fn partitions_are_split_evenly(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..9_u16, proptest::collection::vec(changing(), 1..8)).prop_map(|(partitions, changes)| {
        [
            vec![create(TOPIC, partitions), joining(GROUP, ALICE, &[TOPIC])],
            changes,
        ]
        .concat()
    });
    let verdict = property
        .cases(48)
        .forall(with_suffix(script, &[owners(GROUP, TOPIC)]), is_balanced)
        .and_then(|| {
            let mut scripts = Vec::new();
            for partitions in [2, 7, 10, 17] {
                let changes = (0..5)
                    .map(|c| joining(GROUP, c, &[TOPIC]))
                    .chain([1, 4, 0].map(|c| leave(GROUP, c)));
                scripts.push(
                    [create(TOPIC, partitions)]
                        .into_iter()
                        .chain(changes.flat_map(|change| [change, owners(GROUP, TOPIC)]))
                        .collect(),
                );
            }
            // Each topic is balanced among its own subscribers.
            for topics in [&[0][..], &[1], &[0, 1], &[0, 0, 1]] {
                scripts.push(vec![
                    create(TOPIC, 4),
                    create(TOPIC_B, 5),
                    joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
                    joining(GROUP, BOB, topics),
                    owners(GROUP, TOPIC),
                    owners(GROUP, TOPIC_B),
                    joining(GROUP, CAROL, &[TOPIC_B]),
                    owners(GROUP, TOPIC),
                    owners(GROUP, TOPIC_B),
                ]);
            }
            property.every(scripts, is_balanced)
        });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

fn is_balanced(case: &Case<'_>) -> Result<(), Violation> {
    let mut topics = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::create { t, partitions }, Response::create(Ok(()))) => {
                topics.insert(t, u32::from((*partitions).max(1)));
            }
            (Step::owners { t, .. }, Response::owners(owners)) if !owners.is_empty() => {
                let partitions = topics.get(t).copied().unwrap_or_default();
                let mut owned: Vec<u32> = owners.iter().flat_map(|(_, partitions)| partitions).copied().collect();
                owned.sort_unstable();
                if !owned.iter().copied().eq(0..partitions) {
                    return Err(Violation::new(
                        at,
                        format!("one owner for each of the {partitions} partitions"),
                        format!("{owners:?}"),
                    ));
                }
                let numbers = || owners.iter().map(|(_, partitions)| partitions.len());
                let (least, most) = (numbers().min().unwrap_or_default(), numbers().max().unwrap_or_default());
                ensure!(
                    most <= least + 1,
                    Violation::new(at, "shares that differ by at most one partition", format!("{owners:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6: `rebalance_group` preserves even shares and the delivery guarantees, and fails for an
/// unknown group.
pub fn rebalance_group_keeps_balance_and_delivery_guarantees(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => publishing_to(0..1_u8),
        1 => (0..2_u8).prop_map(rebalance),
        3 => (consumer(), poll_size()).prop_map(|(c, max)| consume(GROUP, c, max)),
    ];
    let beginning = vec![
        create(TOPIC, 3),
        joining(GROUP, ALICE, &[TOPIC]),
        joining(GROUP, BOB, &[TOPIC]),
    ];
    property
        .cases(CASES)
        .forall(with_suffix(after(beginning, steps, 24), &everybody_polls()), |case| {
            only_members(case)?;
            each_message_once(case)
        })
        .and_then(|| {
            property.every(
                shrink::never([one_topic(
                    2,
                    &[
                        poll(GROUP, ALICE, 1),
                        rebalance(GROUP),
                        leave(GROUP, ALICE),
                        joining(GROUP, BOB, &[TOPIC]),
                        poll(GROUP, BOB, 3),
                    ],
                )]),
                nothing_lost,
            )
        })
        .and_then(|| {
            compare(
                property,
                &[vec![
                    create(TOPIC, 1),
                    join(GROUP, ALICE, vec![TOPIC], Semantics::AtMostOnce),
                    fill(TOPIC, 2),
                    poll(GROUP, ALICE, 1),
                    rebalance(GROUP),
                    poll(GROUP, ALICE, 3),
                ]],
            )
        })
        .and_then(|| {
            let script = [
                create(TOPIC, 4),
                joining(GROUP, ALICE, &[TOPIC]),
                joining(GROUP, BOB, &[TOPIC]),
                rebalance(GROUP),
                owners(GROUP, TOPIC),
            ];
            property.every(shrink::never([&script]), is_balanced)
        })
}

fn who() -> impl Strategy<Value = (Slot, Slot)> {
    (0..2_u8, 0..2_u8)
}

/// Generates requests by members and non-members.
fn mixed_callers(asking: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let joins = who().prop_map(|(g, c)| joining(g, c, &[TOPIC]));
    let steps = prop_oneof![6 => asking, 1 => joins];
    after(
        vec![create(TOPIC, 1), publish(TOPIC, None), joining(GROUP, ALICE, &[TOPIC])],
        steps,
        14,
    )
}

/// R5: `poll`, `acknowledge` and `leave_group` fail without effect for an unknown group or
/// consumer.
pub fn poll_acknowledge_and_leave_fail_for_non_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = prop_oneof![
        who().prop_map(|(g, c)| poll(g, c, 1)),
        who().prop_map(|(g, c)| acknowledge_first(g, c, TOPIC)),
        who().prop_map(|(g, c)| leave(g, c)),
    ];
    property
        .cases(CASES)
        .forall(mixed_callers(asking), only_members)
        .and_then(|| {
            compare(
                property,
                &[one_topic(
                    2,
                    &[
                        poll(GROUP, BOB, 0),
                        poll(GROUP_B, ALICE, 0),
                        poll(GROUP, BOB, 1),
                        acknowledge_first(GROUP, BOB, TOPIC),
                        leave(GROUP, BOB),
                        poll(GROUP, ALICE, 2),
                    ],
                )],
            )
        })
}

/// R5: `nack`, `commit_offsets` and seeking fail without effect for an unknown group or consumer.
pub fn nack_commit_and_seek_fail_for_non_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = prop_oneof![
        who().prop_map(|(g, c)| nack_first(g, c, TOPIC)),
        who().prop_map(|(g, c)| commit_first(g, c, TOPIC)),
        who().prop_map(|(g, c)| seek_back(g, c, TOPIC, PARTITION, 0)),
        who().prop_map(|(g, c)| seek_to_beginning(g, c, TOPIC, PARTITION)),
        who().prop_map(|(g, c)| seek_to_end(g, c, TOPIC, PARTITION)),
    ];
    property
        .cases(CASES)
        .forall(mixed_callers(asking), only_members)
        .and_then(|| {
            let calls = [
                nack_first(GROUP, BOB, TOPIC),
                nack_offsets(GROUP, BOB, vec![]),
                commit_offsets(GROUP, BOB, vec![]),
                commit_offsets(GROUP, BOB, vec![(TOPIC, 1)]),
                seek_back(GROUP, BOB, TOPIC, PARTITION, 0),
                seek_to_beginning(GROUP, BOB, TOPIC, PARTITION),
                seek_to_end(GROUP, BOB, TOPIC, PARTITION),
            ];
            compare(
                property,
                &calls.map(|call| one_topic(3, &[poll(GROUP, ALICE, 1), call, poll(GROUP, ALICE, 3)])),
            )
        })
}

fn only_members(case: &Case<'_>) -> Result<(), Violation> {
    let mut exists = false;
    let mut groups = BTreeMap::<Slot, BTreeSet<Slot>>::new();
    for (at, step, seen) in case.steps() {
        let (g, c, refusal) = match (step, seen) {
            (Step::create { .. }, _) => {
                exists = true;
                continue;
            }
            (Step::join { g, c, .. }, Response::join(Ok(()))) if exists => {
                groups.entry(*g).or_default().insert(*c);
                continue;
            }
            // Without a topic there are two reasons to refuse.
            _ if !exists => continue,
            (Step::poll { g, c, .. }, Response::poll(answer)) => (g, Some(c), answer.as_ref().err()),
            (Step::acknowledge_first { g, c, .. }, Response::acknowledge_first(answer))
            | (Step::nack_first { g, c, .. }, Response::nack_first(answer))
            | (Step::commit_first { g, c, .. }, Response::commit_first(answer))
            | (Step::leave { g, c }, Response::leave(answer)) => (g, Some(c), answer.as_ref().err()),
            (Step::rebalance { g }, Response::rebalance(answer)) => (g, None, answer.as_ref().err()),
            (Step::seek_back { g, c, .. }, Response::seek_back(answer))
            | (Step::seek_to_beginning { g, c, .. }, Response::seek_to_beginning(answer))
            | (Step::seek_to_end { g, c, .. }, Response::seek_to_end(answer)) => (g, Some(c), answer.as_ref().err()),
            _ => continue,
        };
        let expected = match (groups.get(g), c) {
            (None, _) => Refusal::GroupNotFound(group_name(*g)),
            // A group that everybody left may be gone.
            (Some(members), _) if members.is_empty() => continue,
            (Some(members), Some(c)) if !members.contains(c) => Refusal::ConsumerNotRegistered(name_of(*c)),
            (Some(members), _) => {
                if let (Step::leave { c, .. }, None) = (step, refusal) {
                    let rest: BTreeSet<Slot> = members.iter().copied().filter(|member| member != c).collect();
                    groups.insert(*g, rest);
                }
                continue;
            }
        };
        if refusal != Some(&expected) {
            let actual = refusal.map_or("Ok".to_owned(), |refusal| format!("Err({refusal:?})"));
            return Err(Violation::new(at, format!("Err({expected:?})"), actual));
        }
    }
    Ok(())
}

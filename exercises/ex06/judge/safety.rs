//! The critical checks.

use ex06_protocol::{Contents, Response, Script, Semantics, Slot, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select, strategy::Union};

use crate::judge::progress::require_delivery;
use crate::judge::safety_model::is_safe;
use crate::judge::scenarios::{fill, unusual_contents};
use crate::judge::{CASES, Case, consumer, joining, key, poll_size, publishing_to};

const SEMANTICS: [Semantics; 3] = [Semantics::AtLeastOnce, Semantics::AtMostOnce, Semantics::ExactlyOnce];

/// Generates short runs of steps, with a weight.
type Moves = Vec<(u32, BoxedStrategy<Vec<Step>>)>;

fn single(weight: u32, step: impl Strategy<Value = Step> + 'static) -> (u32, BoxedStrategy<Vec<Step>>) {
    (weight, step.prop_map(|step| vec![step]).boxed())
}

/// Generates a consumer of one of the first `groups` groups.
fn member(groups: Slot) -> impl Strategy<Value = (Slot, Slot)> {
    (0..groups, prop_oneof![2 => Just(0), 3 => consumer()])
}

/// Joins with the guarantee of the group: that of `SEMANTICS` at its number.
fn joining_group(g: Slot, c: Slot, topics: &[Slot]) -> Step {
    join(g, c, topics.to_vec(), SEMANTICS[usize::from(g)])
}

/// Returns the calls of consumers in ordinary operation, on two topics.
fn consuming(groups: Slot) -> Moves {
    let topics = select(vec![vec![0], vec![0, 1], vec![0, 1, 2], vec![1]]);
    vec![
        single(10, publishing_to(prop_oneof![3 => Just(0), 1 => Just(1)])),
        single(
            10,
            (member(groups), poll_size()).prop_map(|((g, c), max)| poll(g, c, max)),
        ),
        single(3, member(groups).prop_map(|(g, c)| acknowledge(g, c))),
        single(
            2,
            (member(groups), 0..3_u8).prop_map(|((g, c), nth)| acknowledge_up_to(g, c, nth)),
        ),
        (
            2,
            member(groups)
                .prop_map(|(g, c)| vec![poll(g, c, 1), nack(g, c)])
                .boxed(),
        ),
        single(
            3,
            (member(groups), topics).prop_map(|((g, c), topics)| joining_group(g, c, &topics)),
        ),
        single(2, member(groups).prop_map(|(g, c)| leave(g, c))),
    ]
}

/// Generates `start`, two topics, a member of each group and `moves`. In the end all members leave,
/// and a new one must receive every message that was not acknowledged.
fn histories(start: Vec<Step>, groups: Slot, moves: Moves) -> impl Strategy<Value = Vec<Step>> {
    let idle = prop::option::weighted(0.15, Just(cleanup()));
    (1..4_u16, vec(Union::new_weighted(moves), 8..32), idle).prop_map(move |(partitions, moves, idle)| {
        let mut script = [&start[..], &[create(0, partitions), create(1, 1)]].concat();
        script.extend((0..groups).map(|g| joining_group(g, 0, &[0, 1])));
        script.extend(moves.concat());
        for g in 0..groups {
            script.push(drain(g));
            script.extend((0..3).map(|c| leave(g, c)));
        }
        script.extend(idle);
        script.extend((0..groups).flat_map(|g| [joining_group(g, 1, &[0, 1]), drain(g)]));
        script
    })
}

/// Returns calls of the methods outside the core API that the submission has implemented.
fn optional_moves(property: &mut PropertyRunner<Script>) -> Moves {
    let place = || (0..3_u8, 0..2_u8, 0..2_u8);
    let batch = (0..2_u8, vec(key(), 1..5)).prop_map(|(t, keys)| publish_batch(t, keys));
    let candidates = [
        (fill(0, 1), single(3, batch)),
        (rebalance(0), single(1, (0..3_u8).prop_map(rebalance))),
        (
            seek_back(0, 0, 0, 0, 0),
            single(
                1,
                (place(), 0..3_u8).prop_map(|((g, t, p), n)| seek_back(g, 0, t, p, n)),
            ),
        ),
        (
            seek_to_beginning(0, 0, 0, 0),
            single(1, place().prop_map(|(g, t, p)| seek_to_beginning(g, 0, t, p))),
        ),
        (
            seek_to_end(0, 0, 0, 0),
            single(1, place().prop_map(|(g, t, p)| seek_to_end(g, 0, t, p))),
        ),
    ];
    let implemented = candidates.into_iter().filter(|(call, _)| {
        let script = [published(1), vec![call.clone()]].concat();
        property.every(shrink::never([&script]), |_| Ok(())) == Verdict::Passed
    });
    implemented.map(|(_, moves)| moves).collect()
}

/// Creates topic 0 with one partition, a subscriber and `count` messages.
fn published(count: usize) -> Vec<Step> {
    [vec![create(0, 1), joining(0, 0, &[0])], vec![publish(0, None); count]].concat()
}

/// R4, R1, R2, R13: each group receives the messages of a partition once and in order, whatever
/// happens to other topics, groups and partitions. Keys keep their partition, and offsets are not
/// reused.
pub fn partitions_are_delivered_in_order_without_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut moves = consuming(3);
    moves.extend(optional_moves(property));
    let recreate = (0..2_u8, 1..3_u16).prop_map(|(t, partitions)| vec![delete(t), create(t, partitions)]);
    moves.extend([(1, recreate.boxed()), single(1, (0..2_u8).prop_map(|t| create(t, 2)))]);
    let mut aging = consuming(2);
    aging.extend([single(6, publishing_to(2..3_u8)), single(3, Just(cleanup()))]);
    let short = || create_with(2, 1, Some(1), None);
    let keys = || (0..32).map(|key| publish(0, Some(key))).collect::<Vec<_>>();
    let mut examples = vec![
        [
            published(1025),
            vec![poll(0, 0, 600), drain(0), joining(1, 0, &[0]), drain(1)],
        ]
        .concat(),
        [vec![limit_unacked(2)], published(7), vec![drain(0)]].concat(),
        [
            vec![create(0, 5)],
            keys(),
            vec![create(1, 2), joining(0, 0, &[0])],
            keys(),
            vec![drain(0)],
        ]
        .concat(),
        [vec![short()], vec![vec![publish(2, None), cleanup()]; 3].concat()].concat(),
    ];
    for t in [0, 1] {
        // One group is empty during the deletion, and the other is not.
        let both = |g| vec![leave(g, 0), joining(g, 0, &[0, 1]), drain(g)];
        let read = [
            published(2),
            vec![create(1, 1), publish(1, None)],
            both(0),
            both(1),
            vec![leave(0, 0)],
        ];
        let again = vec![delete(t), create(t, 1), publish(t, None)];
        examples.push([read.concat(), again, both(0), both(1)].concat());
    }
    let verdict = property
        .cases(CASES)
        .forall(histories(Vec::new(), 3, moves), is_safe)
        .and_then(|| property.cases(12).forall(histories(vec![short()], 2, aging), is_safe))
        .and_then(|| property.every(examples, is_safe))
        .and_then(|| {
            property.every(
                shrink::never([[poll_after_cleanup(4, 2)]]),
                retained_messages_are_delivered,
            )
        });
    SEMANTICS.into_iter().fold(verdict, |verdict, semantics| {
        require_delivery(property, semantics, verdict)
    })
}

fn retained_messages_are_delivered(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::poll_after_cleanup(Some(polls)) = response
            && let Some(ids) = polls.iter().find(|ids| !ids.ends_with(&["m5", "m6"].map(String::from)))
        {
            return Err(Violation::new(
                at,
                "m5 and m6, which have not expired",
                format!("{ids:?}"),
            ));
        }
    }
    Ok(())
}

/// R6, R5, R8, R9: as members come and go, a group receives again exactly the messages that it has
/// not acknowledged, even after a cleanup while it had no member.
pub fn membership_changes_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut moves = consuming(1);
    let late = (
        consumer(),
        select(vec![acknowledge_first as fn(_, _, _) -> _, commit_first]),
    );
    moves.extend([
        single(2, (consumer(), 0..3_u8).prop_map(|(c, nth)| commit(0, c, nth))),
        single(2, consumer().prop_map(|c| joining(0, c, &[0]))),
        (1, late.prop_map(|(c, call)| vec![leave(0, c), call(0, c, 0)]).boxed()),
    ]);
    let resumed = |middle: &[Step]| [&published(3), middle, &[joining(0, 1, &[0]), leave(0, 0), drain(0)]].concat();
    let examples = vec![
        resumed(&[poll(0, 0, 2)]),
        resumed(&[poll(0, 0, 3), acknowledge_up_to(0, 0, 1)]),
        resumed(&[poll(0, 0, 3), commit(0, 0, 2)]),
        resumed(&[poll(0, 0, 2), acknowledge(0, 0), leave(0, 0), cleanup()]),
        resumed(&vec![[poll(0, 0, 1), nack(0, 0)]; 12].concat()),
        [
            published(2),
            vec![
                leave(0, 0),
                joining(0, 1, &[0]),
                poll(0, 1, 2),
                joining(0, 0, &[0]),
                leave(0, 1),
                drain(0),
            ],
        ]
        .concat(),
    ];
    let verdict = property
        .every(examples, is_safe)
        .and_then(|| property.cases(CASES).forall(histories(Vec::new(), 1, moves), is_safe));
    let script = [published(1), vec![poll(0, 0, 1), acknowledge(0, 0), leave(0, 0)]].concat();
    let verdict = require_delivery(property, Semantics::AtLeastOnce, verdict);
    let progress = Progress::new(&script, "the acknowledgement is refused", |response| {
        *response == Response::acknowledge(Ok(()))
    });
    let verdict = property.require_progress(verdict, progress);
    let progress = Progress::new(&script, "the member cannot leave", |response| {
        *response == Response::leave(Ok(()))
    });
    property.require_progress(verdict, progress)
}

/// R8, R7: after a timeout, `AtLeastOnce` delivers the unacknowledged messages again and no other,
/// and `AtMostOnce` delivers none again.
pub fn timeouts_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut moves = consuming(2);
    moves.push(single(3, Just(wait())));
    let rounds = vec![[poll(0, 0, 1), wait()]; 7].concat();
    let neglected = [vec![ack_timeout(1)], published(1), rounds, vec![drain(0)]].concat();
    let verdict = property
        .every(shrink::by_steps([neglected]), is_safe)
        .and_then(|| {
            property
                .cases(24)
                .forall(histories(vec![ack_timeout(1)], 2, moves), is_safe)
        })
        .and_then(|| property.every(shrink::never([[time_out(3, 1)]]), redelivers_only_unacknowledged));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

fn redelivers_only_unacknowledged(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::time_out(Some(offsets)) = response
            && (offsets.is_empty() || offsets.contains(&0))
        {
            return Err(Violation::new(
                at,
                "unacknowledged messages only",
                format!("offsets {offsets:?}"),
            ));
        }
    }
    Ok(())
}

/// R4: every delivery of a message has the key, payload and headers that were published.
pub fn deliveries_keep_the_contents_of_a_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let large = Contents {
        key: Some(vec![1; 300]),
        payload: vec![2; 5000],
        headers: (0..65).map(|number| (number.to_string(), String::new())).collect(),
    };
    [unusual_contents(), large]
        .into_iter()
        .fold(Verdict::Passed, |verdict, contents| {
            // Equal contents do not make the second message a duplicate.
            let mut script = [published(0), vec![publish_contents(0, contents.clone()); 2]].concat();
            script.extend([
                poll_contents(0, 0, 1),
                leave(0, 0),
                joining(0, 1, &[0]),
                poll_contents(0, 1, 1),
            ]);
            script.extend([
                joining_group(2, 0, &[0]),
                poll_contents(2, 0, 1),
                poll_contents(2, 0, 1),
            ]);
            verdict.and_then(|| {
                property.every(shrink::never([&script]), |case| {
                    for (at, _, response) in case.steps() {
                        if let Response::poll_contents(actual) = response
                            && actual.first() != Some(&contents)
                        {
                            return Err(Violation::new(at, "the published contents", format!("{actual:?}")));
                        }
                    }
                    Ok(())
                })
            })
        })
}

/// R11: a message that is rejected many times is still delivered or is a dead letter, and other
/// groups still receive it.
pub fn rejected_messages_are_never_dropped(property: &mut PropertyRunner<Script>) -> Verdict {
    let rejected = [create_dead_letters(0), joining(1, 0, &[0]), refuse(0, 0, 8)];
    let script = [
        &published(1)[..],
        &rejected,
        &[poll(0, 0, 1), dead_letters(0), drain(1)],
    ]
    .concat();
    let verdict = property.every(shrink::never([&script]), |case| {
        let mut is_kept = false;
        for (at, _, response) in case.steps() {
            match response {
                Response::poll(Ok(records)) => is_kept = !records.is_empty(),
                Response::dead_letters(ids) if !is_kept && ids.is_empty() => {
                    return Err(Violation::new(at, "m1, which is no longer delivered", "no dead letter"));
                }
                Response::drain(drained) if drained.polls.is_empty() => {
                    return Err(Violation::new(
                        at,
                        "m1, which this group has not rejected",
                        "no message",
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

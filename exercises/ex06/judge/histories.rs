//! Generates the scripts of the critical checks.
//!
//! A panic on a call that must be refused does no harm to any message, so it must not cap the mark.
//! Such calls are tried once, and the scripts contain them only if they return.

use std::collections::BTreeSet;

use ex06_protocol::{DEAD_LETTERS, Script, Semantics, Slot, Step, steps::*};
use judge::PropertyRunner;
use proptest::{collection::vec, prelude::*, sample::select, strategy::Union};

use crate::judge::scenarios::fill;
use crate::judge::{
    ALICE, BOB, GROUP, GROUP_B, PARTITION, TOPIC, TOPIC_B, consumer, joining, key, poll_size, publishing_to,
};

pub const SEMANTICS: [Semantics; 3] = [Semantics::AtLeastOnce, Semantics::AtMostOnce, Semantics::ExactlyOnce];

/// Generates short runs of steps, with a weight.
pub type Moves = Vec<(u32, BoxedStrategy<Vec<Step>>)>;

pub fn single(weight: u32, step: impl Strategy<Value = Step> + 'static) -> (u32, BoxedStrategy<Vec<Step>>) {
    (weight, step.prop_map(|step| vec![step]).boxed())
}

/// Generates a consumer of one of the first `groups` groups.
fn member(groups: Slot) -> impl Strategy<Value = (Slot, Slot)> {
    (0..groups, prop_oneof![2 => Just(0), 3 => consumer()])
}

/// Joins with the guarantee of the group: that of `SEMANTICS` at its number.
pub fn joining_group(g: Slot, c: Slot, topics: &[Slot]) -> Step {
    join(g, c, topics.to_vec(), SEMANTICS[usize::from(g)])
}

/// Returns the calls of consumers in ordinary operation, on two topics.
pub fn consuming(groups: Slot) -> Moves {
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
            2,
            (member(groups), 0..3_u8).prop_map(|((g, c), nth)| nack_nth(g, c, nth)),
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
pub fn histories(start: Vec<Step>, groups: Slot, moves: Moves) -> impl Strategy<Value = Vec<Step>> {
    let idle = prop::option::weighted(0.15, Just(cleanup()));
    (1..4_u16, vec(Union::new_weighted(moves), 8..32), idle).prop_map(move |(partitions, moves, idle)| {
        let mut script = [&start[..], &[create(TOPIC, partitions), create(TOPIC_B, 1)]].concat();
        script.extend((0..groups).map(|g| joining_group(g, ALICE, &[TOPIC, TOPIC_B])));
        script.extend(moves.concat());
        for g in 0..groups {
            script.push(drain(g));
            script.extend((0..3).map(|c| leave(g, c)));
        }
        script.extend(idle);
        script.extend((0..groups).flat_map(|g| [joining_group(g, BOB, &[TOPIC, TOPIC_B]), drain(g)]));
        script
    })
}

/// Generates histories of a group whose polls often exceed `max_unacked_messages`.
pub fn histories_with_limit() -> impl Strategy<Value = Vec<Step>> {
    histories(vec![limit_unacked(2)], 1, consuming(1)).prop_map(|mut script| {
        // Members at their limit receive nothing, so only the last member must receive everything.
        if let Some(first_drain) = script.iter().position(|step| matches!(step, Step::drain { .. })) {
            script.remove(first_drain);
        }
        script
    })
}

/// Generates histories in which cleanups find old and fresh messages in one partition, in any order.
pub fn histories_with_old_messages() -> impl Strategy<Value = Vec<Step>> {
    let mut moves = consuming(2);
    moves.push(single(8, key().prop_map(|key| publish_old(TOPIC, key))));
    moves.push(single(4, Just(cleanup())));
    histories(Vec::new(), 2, moves)
}

/// Generates histories in which a group rejects messages often enough to make dead letters. Only the
/// first topic has a dead letter topic, whose size limit is `max_size`.
pub fn histories_with_dead_letters(max_size: Option<usize>) -> impl Strategy<Value = Vec<Step>> {
    let rejections = (0..2_u8, 5..12_usize)
        .prop_map(|(nth, rounds)| vec![[poll(GROUP, ALICE, 1), nack_nth(GROUP, ALICE, nth)]; rounds].concat());
    let recreate = vec![
        leave(GROUP, ALICE),
        delete(TOPIC),
        create(TOPIC, 1),
        joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
    ];

    let mut moves = consuming(1);
    moves.push(single(8, publishing_to(0..2_u8)));
    moves.push((6, rejections.boxed()));
    moves.push((1, Just(recreate).boxed()));
    histories(vec![create_with(DEAD_LETTERS, 1, None, max_size)], 1, moves)
}

/// Returns the calls that need not return, if they do: those of methods outside the core API, and
/// the creation of a topic that exists.
pub fn optional_moves(property: &mut PropertyRunner<Script>) -> Moves {
    let place = || (0..3_u8, 0..2_u8, 0..2_u8);
    let batch = (0..2_u8, vec(key(), 1..5)).prop_map(|(t, keys)| publish_batch(t, keys));
    let rebalances = vec![
        rebalance(GROUP),
        rebalance(GROUP_B),
        leave(GROUP, ALICE),
        rebalance(GROUP),
    ];
    let back = (place(), 0..3_u8).prop_map(|((g, t, p), back)| seek_back(g, ALICE, t, p, back));
    let candidates = [
        (vec![fill(TOPIC, 1)], single(3, batch)),
        (vec![create(TOPIC, 2)], single(1, (0..2_u8).prop_map(|t| create(t, 2)))),
        (rebalances, single(1, (0..3_u8).prop_map(rebalance))),
        (seeks(|g, c, t, p| seek_back(g, c, t, p, 0)), single(1, back)),
        (
            seeks(|g, c, t, p| seek_beyond(g, c, t, p, 0)),
            single(1, place().prop_map(|(g, t, p)| seek_beyond(g, ALICE, t, p, 0))),
        ),
        (
            seeks(seek_to_beginning),
            single(1, place().prop_map(|(g, t, p)| seek_to_beginning(g, ALICE, t, p))),
        ),
        (
            seeks(seek_to_end),
            single(1, place().prop_map(|(g, t, p)| seek_to_end(g, ALICE, t, p))),
        ),
    ];
    let implemented = candidates.into_iter().filter(|(calls, _)| all_return(property, calls));
    implemented.map(|(_, moves)| moves).collect()
}

/// Returns a valid seek, and one for each reason to refuse it.
fn seeks(seek: fn(Slot, Slot, Slot, u8) -> Step) -> Vec<Step> {
    let missing_partition = PARTITION + 1;
    vec![
        seek(GROUP, ALICE, TOPIC, PARTITION),
        seek(GROUP, ALICE, TOPIC, missing_partition),
        seek(GROUP, BOB, TOPIC, PARTITION),
        seek(GROUP_B, ALICE, TOPIC, PARTITION),
        // The second topic is empty, and only the second group subscribes to it.
        create(TOPIC_B, 1),
        joining(GROUP_B, ALICE, &[TOPIC_B]),
        seek(GROUP, ALICE, TOPIC_B, PARTITION),
        seek(GROUP_B, ALICE, TOPIC_B, PARTITION),
    ]
}

/// Returns whether `calls` compile and return, after one message was published.
fn all_return(property: &mut PropertyRunner<Script>, calls: &[Step]) -> bool {
    let script = [&published(1), calls].concat();
    property.returns(&script)
}

/// Returns a function that removes the calls of non-members from a script, unless they all return.
pub fn caller_filter(property: &mut PropertyRunner<Script>) -> fn(Vec<Step>) -> Vec<Step> {
    let calls = |(g, c): (Slot, Slot)| {
        [
            poll(g, c, 1),
            acknowledge_first(g, c, TOPIC),
            commit_first(g, c, TOPIC),
            leave(g, c),
        ]
    };
    let by_non_members = [
        &calls((GROUP, BOB))[..],
        &calls((GROUP_B, ALICE)),
        &[leave(GROUP, ALICE)],
        &calls((GROUP, ALICE)),
    ];
    if all_return(property, &by_non_members.concat()) {
        std::convert::identity
    } else {
        without_non_members
    }
}

fn without_non_members(mut script: Vec<Step>) -> Vec<Step> {
    let mut members = BTreeSet::new();
    script.retain(|step| match step {
        Step::join { g, c, .. } => {
            members.insert((*g, *c));
            true
        }
        Step::leave { g, c } => members.remove(&(*g, *c)),
        Step::poll { g, c, .. } | Step::acknowledge_first { g, c, .. } | Step::commit_first { g, c, .. } => {
            members.contains(&(*g, *c))
        }
        // The driver skips the other core calls of a consumer that holds nothing.
        _ => true,
    });
    script
}

/// Creates topic 0 with one partition, a subscriber and `count` messages.
pub fn published(count: usize) -> Vec<Step> {
    [
        vec![create(TOPIC, 1), joining(GROUP, ALICE, &[TOPIC])],
        vec![publish(TOPIC, None); count],
    ]
    .concat()
}

//! Generates the histories of the suites.
//!
//! A history opens with two topics and a member in each group, and goes on with random moves.
//!
//! Members leave only in the histories of the membership suite, so that a mistake in `leave_group`
//! fails no other critical check. These histories end with a *handover*: all members leave, and a
//! new member of each group reads the messages that were not acknowledged.

use ex06_protocol::{Client, Slot, Step, WAIT_MS, steps::*};
use proptest::{bool::weighted, collection::vec, prelude::*, sample::select};

use crate::judge::generators::{CONSUMERS, KEYS, any_consumer, key, one_of_two_topics, publishing_to};
use crate::judge::moves::{Moves, Part, moves_with_departures, moves_with_joins, rejecting_moves, steady_moves};
use crate::judge::scenarios::{create_with_retention, subscribe};
use crate::judge::timing::{LONG_DEADLINE_MS, LONG_RETENTION_MS, outlast_long_deadline};
use crate::judge::{ALICE, ALICE_IN_B, BOB, BRIEF_MS, CAROL, TOPIC, TOPIC_B, TOPIC_C};

/// A `max_unacked_messages` that polls often reach.
pub const LOW_LIMIT: u8 = 2;

/// Generates a script that consists of the `parts`, in order.
fn concatenate(parts: Vec<Part>) -> Part {
    parts.prop_map(|parts| parts.concat()).boxed()
}

/// Returns a part that always consists of `steps`.
fn always(steps: &[Step]) -> Part {
    Just(steps.to_vec()).boxed()
}

/// Generates the steps that create two topics. The first has up to three partitions.
fn two_new_topics() -> Part {
    let partitions = 1..=3_u16;
    partitions
        .prop_map(|partitions| vec![create(TOPIC, partitions), create(TOPIC_B, 1)])
        .boxed()
}

/// Generates two topics, and a subscriber of both in each of the first `group_count` groups.
fn opening(group_count: Slot) -> Part {
    let mut joins = Vec::new();
    for group in 0..group_count {
        joins.push(subscribe(Client { group, ..ALICE }, &[TOPIC, TOPIC_B]));
    }
    concatenate(vec![two_new_topics(), always(&joins)])
}

/// Returns the part that drains each of the first `group_count` groups.
fn drains(group_count: Slot) -> Part {
    always(&Vec::from_iter((0..group_count).map(drain)))
}

/// Generates a handover in the first `group_count` groups. Sometimes a cleanup runs while the
/// groups have no members.
fn handover(group_count: Slot) -> Part {
    let mut departures = Vec::new();
    let mut arrivals = Vec::new();
    for group in 0..group_count {
        departures.extend(CONSUMERS.map(|namesake| leave(Client { group, ..namesake })));
        arrivals.push(subscribe(Client { group, ..BOB }, &[TOPIC, TOPIC_B]));
    }

    let idle_cleanup = weighted(0.25).prop_map(|has_cleanup| Vec::from_iter(has_cleanup.then(cleanup_at_once)));
    concatenate(vec![
        always(&departures),
        idle_cleanup.boxed(),
        always(&arrivals),
        drains(group_count),
    ])
}

/// Generates an opening, some `moves`, drains and a handover, in `group_count` groups.
fn histories_with_handover(group_count: Slot, moves: &Moves) -> Part {
    concatenate(vec![
        opening(group_count),
        moves.sequence(),
        drains(group_count),
        handover(group_count),
    ])
}

/// Generates an opening of two groups, in which the first group also gets a second member.
fn steady_opening() -> Part {
    concatenate(vec![opening(2), always(&[subscribe(BOB, &[TOPIC])])])
}

/// Generates `setup`, a steady opening, some `moves` and drains.
fn steady_histories(setup: &[Step], moves: &Moves) -> Part {
    concatenate(vec![always(setup), steady_opening(), moves.sequence(), drains(2)])
}

/// Generates histories of one group whose members change often.
pub fn histories_with_many_members() -> Part {
    let mut moves = moves_with_departures(1);
    moves.add(2, any_consumer().prop_map(|client| subscribe(client, &[TOPIC])));
    moves.add(1, any_consumer().prop_map(leave));
    histories_with_handover(1, &moves)
}

/// Generates histories of two groups whose members change.
pub fn histories_with_two_groups() -> Part {
    histories_with_handover(2, &moves_with_departures(2))
}

/// Generates histories of one group whose polls often exceed `max_unacked_messages`.
///
/// A member at its limit receives nothing, so the group is drained only after the handover.
pub fn histories_with_limit() -> Part {
    concatenate(vec![
        always(&[limit_unacked(LOW_LIMIT.into())]),
        opening(1),
        moves_with_departures(1).sequence(),
        handover(1),
    ])
}

/// Generates histories in which some messages are published in batches.
pub fn histories_with_batches() -> Part {
    let batches = (one_of_two_topics(), vec(key(), 1..5));

    let mut moves = steady_moves(2);
    moves.add(3, batches.prop_map(|(topic, keys)| publish_batch(topic, keys)));
    steady_histories(&[], &moves)
}

/// Generates histories in which cleanups empty a third topic, whose retention is brief.
pub fn histories_with_brief_retention() -> Part {
    let setup = [create_with_retention(TOPIC_C, BRIEF_MS), subscribe(CAROL, &[TOPIC_C])];

    let mut moves = steady_moves(2);
    moves.add(6, publishing_to(Just(TOPIC_C)));
    moves.add(3, Just(cleanup()));
    steady_histories(&setup, &moves)
}

/// Generates histories in which cleanups find old and fresh timestamps in one partition, in any
/// order.
pub fn histories_with_old_messages() -> Part {
    let mut moves = steady_moves(2);
    moves.add(8, key().prop_map(|key| publish_old(TOPIC, key)));
    moves.add(4, Just(cleanup_at_once()));
    steady_histories(&[], &moves)
}

/// Generates histories in whose middle all messages so far expire. The second half is timed, so
/// its messages must survive its cleanups. New messages follow the last cleanup, and show a loss.
pub fn histories_with_expiry() -> Part {
    let mut moves = steady_moves(2);
    moves.add(4, Just(cleanup_at_once()));
    let new_messages = Vec::from_iter((0..KEYS).map(|key| publish(TOPIC, Some(key))));

    concatenate(vec![
        always(&[retention(LONG_RETENTION_MS)]),
        steady_opening(),
        moves.sequence(),
        always(&[outlast_long_deadline(), outlast_long_deadline(), start_stopwatch()]),
        moves.sequence(),
        always(&new_messages),
        drains(2),
        always(&[is_within(LONG_RETENTION_MS)]),
    ])
}

/// Generates histories in which held messages time out at each pause. Half of them have a low
/// limit on unacknowledged messages.
pub fn histories_with_timeouts() -> Part {
    let configurations = select(vec![
        vec![ack_timeout(BRIEF_MS)],
        vec![ack_timeout_and_limit(BRIEF_MS, LOW_LIMIT)],
    ]);

    let mut moves = moves_with_joins(2);
    moves.add(3, (WAIT_MS..2 * WAIT_MS).prop_map(linger));

    concatenate(vec![
        configurations.boxed(),
        opening(2),
        moves.sequence(),
        // All held messages time out, so no member stays at its limit.
        always(&[linger(WAIT_MS)]),
        drains(2),
    ])
}

/// Generates histories of two `AtLeastOnce` groups with one member each. They have two timed
/// rounds, whose acknowledgements therefore beat the timeout. The timeout passes between the
/// rounds, and again in the aftermath. The model does not count that time, so it allows these
/// redeliveries but demands none.
pub fn histories_with_timely_acknowledgements() -> Part {
    const READERS: [Client; 2] = [ALICE, ALICE_IN_B];

    let joins = READERS.map(|reader| subscribe(reader, &[TOPIC, TOPIC_B]));
    let moves = rejecting_moves(&select(&READERS).boxed());

    concatenate(vec![
        always(&[ack_timeout(LONG_DEADLINE_MS)]),
        two_new_topics(),
        always(&joins),
        always(&[start_stopwatch()]),
        moves.sequence(),
        always(&[is_within(LONG_DEADLINE_MS), outlast_long_deadline(), start_stopwatch()]),
        moves.sequence(),
        always(&[is_within(LONG_DEADLINE_MS)]),
        drains(2),
    ])
}

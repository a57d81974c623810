//! Checks of the consumer groups of Redis Streams, and of their pending entries.

use ex18_protocol::{Script, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::redis::{INVALID_IDS, adding, count};
use crate::judge::{BACKLOG, PAST_U8, after, for_related};

/// Creates a stream with three entries, and a group that starts before them.
fn beginning() -> Vec<Step> {
    vec![add(0, 3), group(0, 0, StreamId::Number(0))]
}

/// Generates a read in group 0.
fn reading() -> impl Strategy<Value = Step> {
    (0..3_u8, count()).prop_map(|(consumer, count)| group_read(0, 0, consumer, count))
}

/// `$` is an ID only for `xread` and `xgroup_create`.
fn invalid_id() -> impl Strategy<Value = String> {
    prop_oneof![Just("$"), prop::sample::select(INVALID_IDS.to_vec())].prop_map(str::to_owned)
}

/// Generates entry numbers, some of which are past the end of the stream.
fn entries() -> impl Strategy<Value = Vec<u8>> {
    vec(0..10_u8, 0..5)
}

/// R17: each entry goes once to one consumer of the group, in order, at most `count` at a time, and
/// none is skipped.
pub fn xreadgroup_delivers_each_entry_to_one_consumer(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => adding(1), 3 => reading()];
    let ending = [group_read(0, 0, 0, None)];
    property
        .cases(96)
        .forall(with_suffix(after(beginning(), steps, 16), &ending), matches_reference)
        .and_then(|| {
            let script = [
                add(0, BACKLOG),
                group(0, 0, StreamId::Number(0)),
                group_read(0, 0, 0, Some(1)),
                group_read(0, 0, 0, None),
                add(0, 1),
                group_read(0, 0, 0, None),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = [
                vec![add(0, 1)],
                for_related(&[|g| group(0, g, StreamId::Number(0)), |g| group_read(0, g, 0, None)]),
            ]
            .concat();
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R16: a new group receives exactly the entries after its start ID.
pub fn stream_group_begins_after_its_start_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = prop_oneof![
        2 => Just(StreamId::Last),
        2 => (0..8_u8).prop_map(StreamId::Entry),
        1 => (0..8_u8).prop_map(StreamId::Before),
        1 => Just(StreamId::Number(0)),
        1 => Just(StreamId::Number(9)),
    ];
    let steps = prop_oneof![
        2 => adding(2),
        2 => (0..2_u8, 0..3_u8, start).prop_map(|(x, g, start)| group(x, g, start)),
        3 => (0..2_u8, 0..3_u8, count()).prop_map(|(x, g, count)| group_read(x, g, 0, count)),
    ];
    property
        .cases(96)
        .forall(after(vec![add(0, 3), add(1, 1)], steps, 16), matches_reference)
        .and_then(|| {
            let script = vec![
                add(0, 1),
                group(0, 0, StreamId::Number(u64::MAX)),
                group_read(0, 0, 0, None),
                add(0, 1),
                group_read(0, 0, 0, None),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R16: creating an existing group is an error, and changes neither its last delivered ID nor its
/// pending entries.
pub fn creating_a_stream_group_twice_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = prop_oneof![Just(StreamId::Number(0)), Just(StreamId::Last)];
    let steps = prop_oneof![
        1 => adding(1),
        2 => start.prop_map(|start| group(0, 0, start)),
        2 => reading(),
        1 => (0..10_u8).prop_map(|entry| group_ack(0, 0, vec![entry])),
    ];
    property
        .cases(72)
        .forall(after(beginning(), steps, 12), matches_reference)
        .and_then(|| {
            let script = [
                beginning(),
                vec![
                    group_read(0, 0, 0, Some(1)),
                    group(0, 0, StreamId::Number(0)),
                    group_read(0, 0, 0, None),
                    group_ack(0, 0, vec![0]),
                ],
            ]
            .concat();
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R17: for an unknown group, `xreadgroup` is an error and `xack` returns 0.
pub fn xreadgroup_and_xack_reject_an_unknown_group(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (0..2_u8, 0..2_u8).prop_map(|(x, g)| group_read(x, g, 0, None)),
        1 => (0..2_u8, 0..2_u8).prop_map(|(x, g)| group_ack(x, g, vec![0, 1])),
    ];
    property
        .cases(32)
        .forall(
            after(vec![add(0, 2), add(1, 2), group(0, 0, StreamId::Number(0))], steps, 6),
            matches_reference,
        )
        .and_then(|| {
            let script = vec![
                group_read(0, 0, 0, None),
                group_ack(0, 0, vec![0]),
                add(0, 1),
                group_ack(0, 0, vec![0]),
                group(0, 0, StreamId::Number(0)),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R18: `xack` counts each pending entry once, whichever consumer received it, and ignores other
/// IDs.
pub fn xack_counts_only_pending_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => adding(1),
        2 => reading(),
        3 => entries().prop_map(|entries| group_ack(0, 0, entries)),
        1 => (0..3_u8, invalid_id()).prop_map(|(entry, id)| ack_invalid(entry, id)),
    ];
    property
        .cases(96)
        .forall(
            with_suffix(after(beginning(), steps, 14), &[group_ack(0, 0, vec![0, 1, 2])]),
            matches_reference,
        )
        .and_then(|| {
            // Acknowledged entries stay in the stream, and old entries stay pending.
            let script = [
                add(0, BACKLOG),
                group(0, 0, StreamId::Number(0)),
                group_read(0, 0, 0, None),
                group_ack(0, 0, (0..=255).rev().collect()),
                read(0, StreamId::Number(0), Some(2)),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R17, R18, R22: a delivered entry is pending for its consumer and group until it is acknowledged.
pub fn xpending_lists_unacknowledged_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let g = || 0..2_u8;
    let steps = prop_oneof![
        1 => adding(1),
        3 => (g(), 0..3_u8, count()).prop_map(|(g, consumer, count)| group_read(0, g, consumer, count)),
        2 => (g(), entries()).prop_map(|(g, entries)| group_ack(0, g, entries)),
        2 => g().prop_map(|g| pending(0, g)),
    ];
    let beginning = [beginning(), vec![group(0, 1, StreamId::Number(0))]].concat();
    property
        .cases(96)
        .forall(
            with_suffix(after(beginning, steps, 14), &[pending(0, 0), pending(0, 1)]),
            matches_reference,
        )
        .and_then(|| {
            let script = [
                vec![add(0, PAST_U8), group(0, 0, StreamId::Number(0))],
                for_related(&[|c| group_read(0, 0, c, Some(1))]),
                vec![group_read(0, 0, 0, None), pending(0, 0)],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R17, R22: `xinfo_group` returns the names of the group and its stream, and the last delivered
/// ID.
pub fn xinfo_group_returns_the_last_delivered_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let g = || 0..3_u8;
    let steps = prop_oneof![
        1 => adding(1),
        1 => Just(group(0, 1, StreamId::Last)),
        2 => (0..2_u8, count()).prop_map(|(g, count)| group_read(0, g, 0, count)),
        3 => g().prop_map(|g| delivered(0, g)),
        1 => g().prop_map(|g| described(0, g)),
    ];
    property
        .cases(72)
        .forall(after(beginning(), steps, 12), matches_reference)
        .and_then(|| {
            let script = [
                add(0, 2),
                group(0, 0, StreamId::Number(5)),
                start_id(0, 0),
                group(0, 200, StreamId::Pair(u64::MAX, 10)),
                start_id(0, 200),
                described(0, 200),
                group_read(0, 0, 0, None),
                group_ack(0, 0, vec![0, 1]),
                delivered(0, 0),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R19: `xclaim` transfers and returns the given entries that are pending, and changes nothing
/// else.
pub fn pending_entries_can_be_claimed(property: &mut PropertyRunner<Script>) -> Verdict {
    let claiming = (0..3_u8, entries()).prop_map(|(consumer, entries)| group_claim(0, 0, consumer, entries));
    let steps = prop_oneof![
        1 => adding(1),
        2 => reading(),
        1 => entries().prop_map(|entries| group_ack(0, 0, entries)),
        3 => claiming,
        1 => (0..3_u8, invalid_id()).prop_map(|(entry, id)| claim_invalid(entry, id)),
        1 => Just(pending(0, 0)),
    ];
    property
        .cases(96)
        .forall(
            with_suffix(after(beginning(), steps, 14), &[pending(0, 0)]),
            matches_reference,
        )
        .and_then(|| {
            let script = [
                add(0, 200),
                group_claim(0, 0, 1, vec![0]),
                group_claim(1, 0, 1, vec![]),
                group(0, 0, StreamId::Number(0)),
                group(0, 1, StreamId::Number(0)),
                group_read(0, 0, 0, None),
                group_read(0, 1, 0, Some(2)),
                group_claim(0, 0, 1, (0..150).collect()),
                pending(0, 0),
                pending(0, 1),
                delivered(0, 0),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

//! Checks of the creation and the reads of consumer groups in Redis Streams.

use ex18_protocol::{Script, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::redis::count;
use crate::judge::scripts::*;

/// Creates a stream with three entries, and a group that starts before them.
pub fn stream_with_group() -> Vec<Step> {
    vec![add(STREAM, 3), create_stream_group()]
}

/// Generates a read by one of three consumers of [`GROUP`].
pub fn reading_in_group() -> impl Strategy<Value = Step> {
    (one_of_three(), count()).prop_map(|(consumer, count)| group_read(STREAM, GROUP, consumer, count))
}

/// Reads all new entries of [`GROUP`] in one call, as consumer 0.
pub fn read_new_entries() -> Step {
    group_read(STREAM, GROUP, 0, None)
}

/// Reads the next entry of [`GROUP`], as consumer 0.
fn read_one_entry() -> Step {
    group_read(STREAM, GROUP, 0, Some(1))
}

/// R17: each entry goes once to one consumer of the group, in order, at most `count` at a time, and
/// none is skipped.
pub fn xreadgroup_delivers_each_entry_to_one_consumer(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => adding(1), 3 => reading_in_group()];
    let histories = after(stream_with_group(), step, 16);

    let long_read_is_cut_short = [
        add(STREAM, BACKLOG),
        create_stream_group(),
        read_one_entry(),
        read_new_entries(),
        add(STREAM, 1),
        read_new_entries(),
    ];

    let mut similar_groups_are_confused = vec![add(STREAM, 1)];
    similar_groups_are_confused.extend(for_related(&[
        |slot| group(STREAM, slot, START),
        |slot| group_read(STREAM, slot, 0, None),
    ]));

    property
        .cases(96)
        .forall(with_suffix(histories, &[read_new_entries()]), matches_reference)
        .and_then(|| property.every(shrink::never([long_read_is_cut_short]), matches_reference))
        .and_then(|| property.every(shrink::by_steps([similar_groups_are_confused]), matches_reference))
}

/// R16: a new group receives exactly the entries after its start ID.
pub fn stream_group_begins_after_its_start_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = prop_oneof![
        2 => Just(StreamId::Last),
        2 => (0..8_u8).prop_map(StreamId::Entry),
        1 => (0..8_u8).prop_map(StreamId::Before),
        1 => Just(START),
        1 => Just(START_UNLESS_TEXT),
    ];
    let creating = (one_of_two(), one_of_three(), start).prop_map(|(stream, slot, start)| group(stream, slot, start));
    let reading =
        (one_of_two(), one_of_three(), count()).prop_map(|(stream, group, count)| group_read(stream, group, 0, count));
    let step = prop_oneof![2 => adding(2), 2 => creating, 3 => reading];
    let histories = after(vec![add(STREAM, 3), add(OTHER, 1)], step, 16);

    let future_start_becomes_the_end = vec![
        add(STREAM, 1),
        group(STREAM, GROUP, StreamId::Number(u64::MAX)),
        read_new_entries(),
        add(STREAM, 1),
        read_new_entries(),
    ];

    property
        .cases(96)
        .forall(histories, matches_reference)
        .and_then(|| property.every(shrink::by_steps([future_start_becomes_the_end]), matches_reference))
}

/// R16: creating an existing group is an error, and changes neither its last delivered ID nor its
/// pending entries.
pub fn creating_a_stream_group_twice_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = prop_oneof![Just(START), Just(StreamId::Last)];
    let step = prop_oneof![
        1 => adding(1),
        2 => start.prop_map(|start| group(STREAM, GROUP, start)),
        2 => reading_in_group(),
        1 => (0..10_u8).prop_map(|entry| group_ack(STREAM, GROUP, vec![entry])),
    ];

    let mut refusal_resets_the_group = stream_with_group();
    refusal_resets_the_group.extend([
        read_one_entry(),
        create_stream_group(),
        read_new_entries(),
        group_ack(STREAM, GROUP, vec![0]),
    ]);

    property
        .cases(72)
        .forall(after(stream_with_group(), step, 12), matches_reference)
        .and_then(|| property.every(shrink::by_steps([refusal_resets_the_group]), matches_reference))
}

/// R17: for an unknown group, `xreadgroup` is an error and `xack` returns 0.
pub fn xreadgroup_and_xack_reject_an_unknown_group(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![add(STREAM, 2), add(OTHER, 2), create_stream_group()];
    let step = prop_oneof![
        2 => (one_of_two(), one_of_two()).prop_map(|(stream, group)| group_read(stream, group, 0, None)),
        1 => (one_of_two(), one_of_two()).prop_map(|(stream, group)| group_ack(stream, group, vec![0, 1])),
    ];

    let ack_first_entry = group_ack(STREAM, GROUP, vec![0]);
    let use_creates_the_group = vec![
        read_new_entries(),
        ack_first_entry.clone(),
        add(STREAM, 1),
        ack_first_entry,
        create_stream_group(),
    ];

    property
        .cases(32)
        .forall(after(beginning, step, 6), matches_reference)
        .and_then(|| property.every(shrink::by_steps([use_creates_the_group]), matches_reference))
}

/// R17, R22: `xinfo_group` returns the names of the group and its stream, and the last delivered
/// ID.
pub fn xinfo_group_returns_the_last_delivered_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => adding(1),
        1 => Just(group(STREAM, OTHER, StreamId::Last)),
        2 => (one_of_two(), count()).prop_map(|(group, count)| group_read(STREAM, group, 0, count)),
        3 => one_of_three().prop_map(|group| delivered(STREAM, group)),
        1 => one_of_three().prop_map(|group| described(STREAM, group)),
    ];

    let start_id_or_acknowledged_id_is_forgotten = [
        add(STREAM, 2),
        group(STREAM, GROUP, StreamId::Number(5)),
        start_id(STREAM, GROUP),
        group(STREAM, UPPER_CASE, StreamId::Pair(u64::MAX, 10)),
        start_id(STREAM, UPPER_CASE),
        described(STREAM, UPPER_CASE),
        read_new_entries(),
        group_ack(STREAM, GROUP, vec![0, 1]),
        delivered(STREAM, GROUP),
    ];

    property
        .cases(72)
        .forall(after(stream_with_group(), step, 12), matches_reference)
        .and_then(|| {
            property.every(
                shrink::never([start_id_or_acknowledged_id_is_forgotten]),
                matches_reference,
            )
        })
}

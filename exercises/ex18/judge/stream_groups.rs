//! Checks of the creation and the reads of consumer groups in Redis Streams.

use std::collections::BTreeSet;

use ex18_protocol::{Script, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::model::delivers_once;
use crate::judge::progress::require_delivery;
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

/// R13: `xreadgroup` delivers the group's next entries once, up to `count`, and fails for an
/// unknown group.
pub fn xreadgroup_delivers_each_entry_to_one_consumer(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => adding(1), 3 => reading_in_group()];
    let histories = after(stream_with_group(), step, 16).prop_map(space_entries);

    let fields = [("name".to_owned(), "value".to_owned())];
    let fields_are_lost = [
        add_fields(STREAM, fields.into()),
        create_stream_group(),
        group_read_fields(STREAM, GROUP),
    ];

    property
        .cases(96)
        .forall(with_suffix(histories, &[read_new_entries()]), matches_reference)
        .and_then(|| property.every(shrink::never([fields_are_lost]), matches_reference))
}

/// Generates scripts that create a group at one of the `starts`, and then add and read entries.
fn groups_starting_at(starts: impl Strategy<Value = StreamId>) -> impl Strategy<Value = Vec<Step>> {
    (adding(1), starts, adding(1))
        .prop_map(|(earlier, start, later)| vec![earlier, group(STREAM, GROUP, start), later, read_new_entries()])
        .prop_map(space_entries)
}

/// R12: a group receives exactly the entries after the start ID of its `xgroup_create`.
pub fn stream_group_begins_after_its_start_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let starts = prop_oneof![Just(START), (0..3_u16).prop_map(StreamId::Entry)];
    property.cases(96).forall(groups_starting_at(starts), matches_reference)
}

/// R12, R14: `xgroup_create` and `xack` tell apart the IDs of one millisecond.
pub fn stream_groups_tell_apart_ids_of_one_millisecond(property: &mut PropertyRunner<Script>) -> Verdict {
    // These sequence numbers are in another order as text.
    const STARTS: [u16; 3] = [8, 9, 10];

    let mut script = vec![add(STREAM, 14)];
    for (name, start) in (GROUP..).zip(STARTS) {
        script.push(group(STREAM, name, StreamId::Entry(start)));
        script.push(group_read(STREAM, name, 0, None));
    }
    script.push(group_ack(STREAM, GROUP, vec![10]));
    script.push(group_ack(STREAM, GROUP, vec![13, 10, 9]));

    property.every(shrink::never([script]), matches_reference)
}

/// R18: after `xgroup_create` at `$`, a group receives exactly the later entries.
pub fn stream_group_can_begin_at_the_end(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(16)
        .forall(groups_starting_at(Just(StreamId::Last)), matches_reference)
}

/// R12: a second `xgroup_create` leaves the group's position as it is.
pub fn creating_a_stream_group_twice_keeps_its_position(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![1 => adding(1), 2 => Just(create_stream_group()), 2 => reading_in_group()];
    let ending = [group_read_all(STREAM, GROUP)];
    let histories = after(stream_with_group(), step, 12).prop_map(space_entries);

    let verdict = property
        .cases(72)
        .forall(with_suffix(histories, &ending), delivers_once);
    require_delivery(property, verdict, &[stream_with_group(), ending.to_vec()].concat())
}

/// R19: `xinfo_group` returns the names of the group and its stream, and the last delivered
/// ID.
pub fn xinfo_group_returns_the_last_delivered_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => adding(1),
        1 => Just(group(STREAM, OTHER, StreamId::Last)),
        2 => (one_of_two(), count()).prop_map(|(group, count)| group_read(STREAM, group, 0, count)),
        3 => one_of_three().prop_map(|group| delivered(STREAM, group)),
        1 => one_of_three().prop_map(|group| described(STREAM, group)),
    ];

    let histories = after(stream_with_group(), step, 12).prop_map(drop_repeated_creations);
    property.cases(72).forall(histories, matches_reference)
}

/// Keeps only the first creation of each group, because the result of a second is unspecified.
fn drop_repeated_creations(mut script: Vec<Step>) -> Vec<Step> {
    let mut created = BTreeSet::new();
    script.retain(|step| match step {
        Step::group { stream, group, .. } => created.insert((*stream, *group)),
        _ => true,
    });
    script
}

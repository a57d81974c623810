//! The critical check of Redis Streams.

use ex18_protocol::{Script, Slot, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, shrink, with_suffix};
use proptest::sample::select;
use proptest::{collection::vec, prelude::*};

use crate::judge::bursts::{BURST, loses_no_message};
use crate::judge::model::delivers_once;
use crate::judge::races::{check_races, stream_group_races, xadd_race};
use crate::judge::redis::count;
use crate::judge::safety::{CASES, Scripts, check_delivery};
use crate::judge::scripts::*;

/// A group of a stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Target {
    stream: Slot,
    group: Slot,
}

/// The groups that exist from the beginning of a history.
const EARLY_GROUPS: [Target; 3] = [
    Target {
        stream: STREAM,
        group: GROUP,
    },
    Target {
        stream: STREAM,
        group: OTHER,
    },
    Target {
        stream: OTHER,
        group: GROUP,
    },
];

/// The group that a history creates later, so that it can start anywhere.
const LATE_GROUP: Target = Target {
    stream: OTHER,
    group: OTHER,
};

fn all_groups() -> Vec<Target> {
    [&EARLY_GROUPS[..], &[LATE_GROUP]].concat()
}

/// Returns the `step` for each group of a history.
fn for_each_group(step: fn(Slot, Slot) -> Step) -> Vec<Step> {
    all_groups()
        .into_iter()
        .map(|target| step(target.stream, target.group))
        .collect()
}

/// Generates the ID of one of the first entries.
fn entry_id() -> impl Strategy<Value = StreamId> {
    (0..12_u8).prop_map(StreamId::Entry)
}

/// Generates an `xread` on one stream or on both.
fn reading() -> impl Strategy<Value = Step> {
    let id = prop_oneof![4 => entry_id(), 1 => Just(START)];
    let one_stream = (one_of_two(), id, count()).prop_map(|(stream, id, count)| read(stream, id, count));
    let both_streams = (entry_id(), entry_id(), count())
        .prop_map(|(first_id, second_id, count)| read_several(vec![(STREAM, first_id), (OTHER, second_id)], count));
    prop_oneof![2 => one_stream, 1 => both_streams]
}

/// Generates a call, or lets time pass.
fn stream_step() -> impl Strategy<Value = Step> {
    let start = prop_oneof![Just(START), entry_id()];
    let creating = start.prop_map(|start| group(LATE_GROUP.stream, LATE_GROUP.group, start));
    let reading_in_group = (select(all_groups()), one_of_three(), count())
        .prop_map(|(target, consumer, count)| group_read(target.stream, target.group, consumer, count));
    let acknowledging = (select(all_groups()), vec(0..8_u8, 1..4))
        .prop_map(|(target, entries)| group_ack(target.stream, target.group, entries));

    prop_oneof![
        6 => adding(2),
        6 => reading(),
        4 => creating,
        10 => reading_in_group,
        6 => acknowledging,
        1 => Just(next_millisecond()),
        1 => Just(idle()),
    ]
}

/// Generates histories that begin with two streams and the [`EARLY_GROUPS`].
fn histories(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let mut beginning = vec![add(STREAM, 3), add(OTHER, 2)];
    beginning.extend(EARLY_GROUPS.map(|target| group(target.stream, target.group, START)));
    after(beginning, step, 24).prop_map(avoid_unknown_group)
}

/// Makes `history` create [`LATE_GROUP`] exactly once, before any other call on that group. Other
/// checks judge the calls on an unknown or existing group.
fn avoid_unknown_group(history: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    let mut is_created = false;
    for step in history {
        let is_on_late_group = target_of(&step) == Some(LATE_GROUP);
        if is_on_late_group && matches!(step, Step::group { .. }) {
            if is_created {
                continue;
            }
            is_created = true;
        }
        if is_created || !is_on_late_group {
            script.push(step);
        }
    }

    if !is_created {
        script.push(group(LATE_GROUP.stream, LATE_GROUP.group, START));
    }
    script
}

/// Returns the group that a generated step names, if it names one.
fn target_of(step: &Step) -> Option<Target> {
    match *step {
        Step::group { stream, group, .. }
        | Step::group_read { stream, group, .. }
        | Step::group_ack { stream, group, .. } => Some(Target { stream, group }),
        _ => None,
    }
}

/// R13, R10, R11, R12: `xread` and each group receive a stream's entries once each, in order.
pub fn stream_readers_skip_and_repeat_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = Scripts {
        ending: for_each_group(group_read_all),
        progress: vec![add(STREAM, 1), read(STREAM, START, None)],
        fixed: vec![sequence_numbers_compare_as_text(), similar_streams_are_confused()],
    };

    // An unwritten `xread` ends the check, so the scripts without `xread` come first.
    check_groups(property)
        .and_then(|| check_delivery(property, histories(stream_step()), scripts))
        .and_then(|| check_races(property, vec![xadd_race()]))
}

/// Helper: checks that each group receives each entry once, in scripts that never call `xread`.
fn check_groups(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = for_each_group(group_read_all);
    let group_histories = with_suffix(histories(stream_step()).prop_map(remove_xread), &ending);

    let mut similar_groups_are_confused = vec![add(STREAM, 1)];
    similar_groups_are_confused.extend(for_related(&[
        |slot| group(STREAM, slot, START),
        |slot| group_read_all(STREAM, slot),
    ]));
    let fixed = [
        remove_xread(sequence_numbers_compare_as_text()),
        similar_groups_are_confused,
    ];

    let create_and_read = [create_stream_group(), group_read_all(STREAM, GROUP)];
    let second_creation_resets_the_group = [&[add(STREAM, 2)][..], &create_and_read, &create_and_read].concat();
    let similar_streams_share_entries = for_related(&[
        |stream| add(stream, 1),
        |stream| group(stream, GROUP, START),
        |stream| group_read_all(stream, GROUP),
    ]);
    let with_refusals = [second_creation_resets_the_group, similar_streams_share_entries];

    property
        .cases(CASES)
        .forall(group_histories, delivers_once)
        .and_then(|| property.every(shrink::never(fixed), delivers_once))
        .and_then(|| property.every_unless_panic(with_refusals, delivers_once))
        .and_then(|| check_races(property, stream_group_races()))
        .and_then(|| property.burst(&[add_burst(BURST)], loses_no_message))
}

/// Returns `script` without its calls of `xread`.
fn remove_xread(mut script: Vec<Step>) -> Vec<Step> {
    script.retain(|step| !matches!(step, Step::read { .. } | Step::read_several { .. }));
    script
}

/// Returns a script that reads across the places where a sequence number gains a digit.
fn sequence_numbers_compare_as_text() -> Vec<Step> {
    const ONE_DIGIT_NUMBERS: usize = 10;
    const PAST_TWO_DIGITS: u8 = 120;

    let mut script = vec![
        add(STREAM, BACKLOG),
        create_stream_group(),
        group_read(STREAM, GROUP, 0, Some(ONE_DIGIT_NUMBERS)),
        group_read_all(STREAM, GROUP),
    ];
    for entry in 0..PAST_TWO_DIGITS {
        script.push(read(STREAM, StreamId::Entry(entry), Some(2)));
    }
    script
}

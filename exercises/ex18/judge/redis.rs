//! Checks of the IDs of Redis Streams, and of reading without a group.

use std::collections::BTreeMap;

use ex18_protocol::{Response, Script, Step, StreamId, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{
    collection::{btree_map, vec},
    option,
    prelude::*,
    sample::select,
};

use crate::judge::{BACKLOG, PAST_U8, after, for_related};

/// Strings that no command accepts as an ID.
pub const INVALID_IDS: [&str; 18] = [
    "abc",
    "12-abc",
    "x-1",
    "1-2-3",
    "12 3",
    "",
    "-",
    "1-",
    "-1",
    "1--2",
    " 1",
    "1 ",
    "1.5",
    ">",
    "*",
    "$1",
    "18446744073709551616",
    "1-18446744073709551616",
];

/// Generates the `count` argument.
pub fn count() -> impl Strategy<Value = Option<usize>> {
    option::of(prop_oneof![8 => 1..5_usize, 1 => select(vec![256, 1 << 32, usize::MAX])])
}

/// Generates an ID whose position does not depend on the time.
fn start_id() -> impl Strategy<Value = StreamId> {
    prop_oneof![
        4 => (0..12_u8).prop_map(StreamId::Entry),
        2 => (0..12_u8).prop_map(StreamId::Before),
        1 => Just(StreamId::Number(0)),
        1 => Just(StreamId::Last),
    ]
}

/// Generates an addition of entries to one of the first `streams` streams.
pub fn adding(streams: u8) -> impl Strategy<Value = Step> {
    (0..streams, 1..4_u16).prop_map(|(x, entries)| add(x, entries))
}

/// R14: an id is `ms-seq`, and larger than all ids of its stream before, also within one
/// millisecond.
pub fn xadd_ids_increase_within_a_millisecond(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = (0..2_u8, 1..200_u16).prop_map(|(x, entries)| add_in_order(x, entries));
    property
        .cases(8)
        .forall(vec(adding, 1..5), |case| {
            match case
                .steps()
                .find(|(_, _, seen)| **seen == Response::add_in_order(false))
            {
                Some((at, _, _)) => Err(Violation::new(
                    at,
                    "IDs of the form ms-seq, each greater than the previous one",
                    "a malformed, repeated or smaller ID",
                )),
                None => Ok(()),
            }
        })
        .and_then(|| {
            let script = [add_in_order(0, BACKLOG)];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R14: the first number of an id is the time, in milliseconds since 1970.
pub fn xadd_id_starts_with_the_current_time(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[add(0, PAST_U8), add_dated(0)]]), |case| {
        match case.steps().find(|(_, _, seen)| **seen == Response::add_dated(false)) {
            Some((at, _, _)) => Err(Violation::new(
                at,
                "an ID that starts with the current time in milliseconds",
                "another ID",
            )),
            None => Ok(()),
        }
    })
}

/// R14: an entry keeps its fields.
pub fn stream_entries_keep_their_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let fields = btree_map("[a-z]{1,3}", "[a-zé ]{0,4}", 1..4);
    let steps = prop_oneof![
        3 => fields.prop_map(|fields: BTreeMap<String, String>| add_fields(0, fields)),
        1 => Just(read_fields(0)),
    ];
    property
        .cases(64)
        .forall(with_suffix(vec(steps, 1..8), &[read_fields(0)]), matches_reference)
        .and_then(|| {
            let names = judge::generators::related_names("id")
                .into_iter()
                .chain((0..PAST_U8).map(|n| n.to_string()));
            let mut fields: BTreeMap<_, _> = names.map(|name| (name, "a=b,\n".to_owned())).collect();
            fields.insert("long".into(), "é".repeat(3000));
            property.every(
                shrink::never([[add_fields(0, fields.clone()), add_fields(0, fields), read_fields(0)]]),
                matches_reference,
            )
        })
}

/// R15: `xread` returns the entries after the given ID, in order, at most `count` of them.
pub fn xread_returns_the_entries_after_the_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => adding(1),
        3 => (start_id(), count()).prop_map(|(after, count)| read(0, after, count)),
    ];
    property
        .cases(96)
        .forall(vec(steps, 1..14), matches_reference)
        .and_then(|| {
            let script = [
                add(0, BACKLOG),
                read(0, StreamId::Number(0), None),
                read(0, StreamId::Entry(1), Some(usize::from(BACKLOG) - 50)),
                short_ids_agree(0),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = for_related(&[|x| add(x, 1), |x| read(x, StreamId::Number(0), None)]);
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R15: ids compare as numbers, whatever their lengths, and the second number decides where the
/// first is equal.
pub fn stream_ids_compare_as_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    let number = select(vec![0, 1, 2, 9, 10, 99, 999_999_999_999, 99_999_999_999_999, u64::MAX]);
    let reading = prop_oneof![
        2 => number.prop_map(StreamId::Number),
        3 => (0..255_u8).prop_map(StreamId::Entry),
        1 => (0..255_u8).prop_map(StreamId::Before),
    ];
    let reading = (reading, count()).prop_map(|(after, count)| read(0, after, count));
    property
        .cases(16)
        .forall(after(vec![add(0, 255)], reading, 8), matches_reference)
        .and_then(|| {
            let script = vec![
                add(0, 2),
                read(0, StreamId::Number(9), None),
                read(0, StreamId::Pair(9, u64::MAX), None),
                read(0, StreamId::EndOfMillisecond, None),
                read(0, StreamId::Pair(u64::MAX, u64::MAX), None),
                read(0, StreamId::Number(1 << 63), None),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R15: several streams are read at once, each from its own id and up to `count`; those without new
/// entries are left out.
pub fn several_streams_are_read_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let reading = (vec((0..4_u8, start_id()), 1..4), count());
    let steps = prop_oneof![
        2 => adding(3),
        3 => reading.prop_map(|(streams, count)| read_several(streams, count)),
    ];
    property.cases(72).forall(vec(steps, 1..12), matches_reference)
}

/// R15: an invalid ID is an error, and so are unequal numbers of streams and IDs.
pub fn xread_rejects_invalid_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    // Stream 2 does not exist. A refused group must not be created.
    let script = |id: &str| {
        vec![
            add(0, 2),
            read_raw_id(0, id.into()),
            read_raw_id(2, id.into()),
            group_raw_id(0, id.into()),
            group_raw_id(0, "0".into()),
            read(0, StreamId::Entry(0), None),
        ]
    };
    let mut scripts = INVALID_IDS.map(script).to_vec();
    scripts.push(vec![
        add(0, 2),
        add(1, 1),
        read_unbalanced(2, 1),
        read_unbalanced(1, 2),
        read_unbalanced(1, 0),
        read_unbalanced(0, 1),
    ]);
    property.every(scripts, matches_reference)
}

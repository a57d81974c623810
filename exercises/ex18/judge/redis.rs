//! Redis Streams: ids, and reading without a group.

use std::collections::BTreeMap;

use ex18_protocol::{Place, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{
    collection::{btree_map, vec},
    option,
    prelude::*,
    sample::select,
};

use crate::judge::after;

/// How many entries one asks for.
pub fn count() -> impl Strategy<Value = Option<u8>> {
    option::of(1..5_u8)
}

/// A place that the order of the entries determines.
fn place() -> impl Strategy<Value = Place> {
    prop_oneof![
        4 => (0..12_u8).prop_map(Place::Entry),
        2 => (0..12_u8).prop_map(Place::Before),
        1 => Just(Place::Number(0)),
        1 => Just(Place::Last),
    ]
}

/// Entries are added to one of the first streams.
pub fn adding(streams: u8) -> impl Strategy<Value = Step> {
    (0..streams, 1..4_u16).prop_map(|(x, entries)| add(x, entries))
}

/// R14: an id is `ms-seq`, and larger than all ids of its stream before, also within one millisecond.
pub fn ids_grow_within_a_millisecond(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = (0..2_u8, 1..200_u16).prop_map(|(x, entries)| add_in_order(x, entries));
    property.cases(16).forall(vec(adding, 1..5), |case| {
        match case
            .steps()
            .find(|(_, _, seen)| **seen == Response::add_in_order(false))
        {
            Some((at, _, _)) => {
                let text = "each id must be two numbers, `ms-seq`, and larger than the one before as a pair of numbers";
                Err(Violation::at(at, text))
            }
            None => Ok(()),
        }
    })
}

/// R14: the first number of an id is the time, in milliseconds since 1970.
pub fn ids_tell_the_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let adding = (0..2_u8).prop_map(add_dated);
    property.cases(4).forall(vec(adding, 1..4), |case| {
        match case.steps().find(|(_, _, seen)| **seen == Response::add_dated(false)) {
            Some((at, _, _)) => Err(Violation::at(at, "the first number of the id must be the time of now")),
            None => Ok(()),
        }
    })
}

/// R14: an entry keeps its fields.
pub fn entries_keep_their_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let fields = btree_map("[a-z]{1,3}", "[a-zé ]{0,4}", 1..4);
    let steps = prop_oneof![
        3 => fields.prop_map(|fields: BTreeMap<String, String>| add_fields(0, fields)),
        1 => Just(read_fields(0)),
    ];
    property
        .cases(64)
        .forall_then(vec(steps, 1..8), &[read_fields(0)], matches_reference)
}

/// R15: `xread` gives the entries behind an id, in order, at most `count` of them; behind `$` there are none.
pub fn reading_begins_behind_the_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => adding(1),
        3 => (place(), count()).prop_map(|(after, count)| read(0, after, count)),
    ];
    property.cases(128).forall(vec(steps, 1..14), matches_reference)
}

/// R15: ids compare as numbers, whatever their lengths, and the second number decides where the first is equal.
pub fn ids_compare_as_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    let number = select(vec![0, 1, 2, 9, 10, 99, 999_999_999_999, 99_999_999_999_999, u64::MAX]);
    let reading = prop_oneof![
        2 => number.prop_map(Place::Number),
        3 => (0..255_u8).prop_map(Place::Entry),
        1 => (0..255_u8).prop_map(Place::Before),
    ];
    let reading = (reading, count()).prop_map(|(after, count)| read(0, after, count));
    property
        .cases(32)
        .forall(after(vec![add(0, 255)], reading, 8), matches_reference)
}

/// R15: several streams are read at once, each from its own id and up to `count`; those without new entries are left out.
pub fn several_streams_are_read_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let reading = (vec((0..4_u8, place()), 1..4), count());
    let steps = prop_oneof![
        2 => adding(3),
        3 => reading.prop_map(|(streams, count)| read_several(streams, count)),
    ];
    property.cases(96).forall(vec(steps, 1..12), matches_reference)
}

/// R15: what is no id is refused, and so is a list of ids that does not fit the streams.
pub fn nonsense_is_no_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let nonsense = || select(vec!["abc", "12-abc", "x-1", "1-2-3", "12 3"]).prop_map(str::to_owned);
    let steps = prop_oneof![
        3 => nonsense().prop_map(|id| read_nonsense(0, id)),
        2 => nonsense().prop_map(|id| group_nonsense(0, id)),
        1 => Just(read_unbalanced()),
        1 => Just(read(0, Place::Entry(0), None)),
    ];
    property
        .cases(32)
        .forall(after(vec![add(0, 2), add(1, 1)], steps, 6), matches_reference)
}

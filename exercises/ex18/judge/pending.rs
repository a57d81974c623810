//! Redis Streams: groups, and what is pending in them.

use ex18_protocol::{Place, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::after;
use crate::judge::redis::{adding, count};

/// A stream with entries and a group that begins at its beginning.
fn beginning() -> Vec<Step> {
    vec![add(0, 3), group(0, 0, Place::Number(0))]
}

/// Somebody of group 0 reads.
fn reading() -> impl Strategy<Value = Step> {
    (0..3_u8, count()).prop_map(|(consumer, count)| group_read(0, 0, consumer, count))
}

/// Numbers of entries, some too large.
fn entries() -> impl Strategy<Value = Vec<u8>> {
    vec(0..10_u8, 0..5)
}

/// R17: each entry goes once to one consumer of the group, in order, at most `count` at a time, and none is skipped.
pub fn each_entry_goes_to_one_consumer(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => adding(1), 3 => reading()];
    let ending = [group_read(0, 0, 0, None)];
    property
        .cases(128)
        .forall_then(after(beginning(), steps, 16), &ending, matches_reference)
}

/// R16: a group begins behind the id that it is given: `0`, an entry, or `$` for what is added from now on.
pub fn a_group_begins_where_it_is_told(property: &mut PropertyRunner<Script>) -> Verdict {
    let place = prop_oneof![
        2 => Just(Place::Last),
        2 => (0..8_u8).prop_map(Place::Entry),
        1 => (0..8_u8).prop_map(Place::Before),
        1 => Just(Place::Number(0)),
        1 => Just(Place::Number(9)),
    ];
    let steps = prop_oneof![
        2 => adding(2),
        2 => (0..2_u8, 0..3_u8, place).prop_map(|(x, g, place)| group(x, g, place)),
        3 => (0..2_u8, 0..3_u8, count()).prop_map(|(x, g, count)| group_read(x, g, 0, count)),
    ];
    property
        .cases(128)
        .forall(after(vec![add(0, 3), add(1, 1)], steps, 16), matches_reference)
}

/// R16: creating a group once more is refused, and changes neither its place nor what is pending.
pub fn a_group_is_created_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let place = prop_oneof![Just(Place::Number(0)), Just(Place::Last)];
    let steps = prop_oneof![
        1 => adding(1),
        2 => place.prop_map(|place| group(0, 0, place)),
        2 => reading(),
        1 => entries().prop_map(|entries| group_ack(0, 0, entries)),
    ];
    property
        .cases(96)
        .forall(after(beginning(), steps, 12), matches_reference)
}

/// R17: a group that was never created can be read by nobody; acknowledging in it counts nothing.
pub fn unknown_groups_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (0..2_u8, 0..2_u8).prop_map(|(x, g)| group_read(x, g, 0, None)),
        1 => (0..2_u8, 0..2_u8).prop_map(|(x, g)| group_ack(x, g, vec![0, 1])),
    ];
    property.cases(32).forall(
        after(vec![add(0, 2), add(1, 2), group(0, 0, Place::Number(0))], steps, 6),
        matches_reference,
    )
}

/// R18: `xack` counts the entries that were pending, whoever got them, each once; other ids count nothing.
pub fn acknowledgements_are_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => adding(1),
        2 => reading(),
        3 => entries().prop_map(|entries| group_ack(0, 0, entries)),
        1 => (0..3_u8).prop_map(ack_invalid),
    ];
    property.cases(128).forall_then(
        after(beginning(), steps, 14),
        &[group_ack(0, 0, vec![0, 1, 2])],
        matches_reference,
    )
}

/// R17, R18, R22: what a consumer got is pending for it until it is acknowledged, in this group and no other.
pub fn what_is_delivered_is_pending(property: &mut PropertyRunner<Script>) -> Verdict {
    let g = || 0..2_u8;
    let steps = prop_oneof![
        1 => adding(1),
        3 => (g(), 0..3_u8, count()).prop_map(|(g, consumer, count)| group_read(0, g, consumer, count)),
        2 => (g(), entries()).prop_map(|(g, entries)| group_ack(0, g, entries)),
        2 => g().prop_map(|g| pending(0, g)),
    ];
    let beginning = [beginning(), vec![group(0, 1, Place::Number(0))]].concat();
    property.cases(128).forall_then(
        after(beginning, steps, 14),
        &[pending(0, 0), pending(0, 1)],
        matches_reference,
    )
}

/// R17, R22: `xinfo_group` names the group and its stream, and the last entry that it got.
pub fn a_group_tells_its_place(property: &mut PropertyRunner<Script>) -> Verdict {
    let g = || 0..3_u8;
    let steps = prop_oneof![
        1 => adding(1),
        1 => Just(group(0, 1, Place::Last)),
        2 => (0..2_u8, count()).prop_map(|(g, count)| group_read(0, g, 0, count)),
        3 => g().prop_map(|g| delivered(0, g)),
        1 => g().prop_map(|g| described(0, g)),
    ];
    property
        .cases(96)
        .forall(after(beginning(), steps, 12), matches_reference)
}

/// R19: `xclaim` makes pending entries those of another consumer and gives them; what is not pending stays as it is.
pub fn pending_entries_can_be_claimed(property: &mut PropertyRunner<Script>) -> Verdict {
    let claiming = (0..3_u8, entries()).prop_map(|(consumer, entries)| group_claim(0, 0, consumer, entries));
    let steps = prop_oneof![
        1 => adding(1),
        2 => reading(),
        1 => entries().prop_map(|entries| group_ack(0, 0, entries)),
        3 => claiming,
        1 => (0..3_u8).prop_map(claim_invalid),
        1 => Just(pending(0, 0)),
    ];
    property
        .cases(128)
        .forall_then(after(beginning(), steps, 14), &[pending(0, 0)], matches_reference)
}

//! Checks of `CrdtMap`. Its values are the driver's own sets of numbers, which merge by union, so
//! the statement determines every response.

use std::collections::BTreeSet;
use std::ops::Range;

use ex17_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::histories::{KEYS, illustrated};
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::check_map_keys;
use crate::judge::{HISTORIES, READER, WRITER};

/// The number of keys of a large map: more than a `u8` counts.
const LARGE: u32 = 300;
/// The number of those keys that the other map has too.
const SHARED: u32 = 270;

const MAP: Replicas<Script> = Replicas {
    copy: map_copy,
    merge: map_merge,
    look: |c| KEYS.map(|key| map_get(c, key.to_owned())).to_vec(),
};

fn key() -> impl Strategy<Value = String> {
    select(KEYS.to_vec()).prop_map(str::to_owned)
}

fn inserting(maps: Range<Slot>) -> impl Strategy<Value = Step> {
    (maps, key(), 0..5_u32).prop_map(|(c, key, note)| map_insert(c, key, note))
}

fn updating(maps: Range<Slot>) -> impl Strategy<Value = Step> {
    (maps, key(), 0..5_u32).prop_map(|(c, key, note)| map_note(c, key, note))
}

fn query(maps: Range<Slot>) -> impl Strategy<Value = Step> {
    (maps, key()).prop_map(|(c, key)| map_get(c, key))
}

/// Drops repeated insertions of a key, which have their own check.
fn each_key_once(script: Vec<Step>) -> Vec<Step> {
    let mut inserted = BTreeSet::new();
    let is_new = |step: &Step| match step {
        Step::map_insert { c, key, .. } => inserted.insert((*c, key.clone())),
        _ => true,
    };
    script.into_iter().filter(is_new).collect()
}

/// R11: `get` returns the value inserted under a key, or `None` if there is none.
pub fn map_get_returns_the_inserted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![inserting(0..2), query(0..2)]).prop_map(each_key_once);
    property.cases(96).forall(script, matches_reference)
}

/// R11: inserting under a key that has a value merges into it.
pub fn map_insert_merges_into_an_existing_value(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(some(prop_oneof![inserting(0..2), query(0..2)]), matches_reference)
        .and_then(|| {
            HISTORIES.check(
                property,
                MAP,
                [
                    |c, key, note| map_insert(c, KEYS[key].into(), note),
                    |c, key, note| map_note(c, KEYS[key].into(), note),
                ],
                matches_reference,
            )
        })
}

/// R11: changes made through `get_mut` are stored in the map.
pub fn map_get_mut_changes_the_stored_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![inserting(0..2), updating(0..2), query(0..2)]).prop_map(each_key_once);
    property.cases(96).forall(script, matches_reference)
}

/// R11: `keys` gives the keys that have a value, each once, also after a merge.
pub fn map_keys_lists_each_inserted_key_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = some(prop_oneof![2 => MAP.among(REPLICAS, inserting(REPLICAS)), 1 => REPLICAS.prop_map(map_keys)]);
    let large = [
        map_insert_many(WRITER, LARGE),
        map_insert_many(READER, SHARED),
        map_merge(READER, WRITER),
        map_keys(READER),
    ];
    property
        .cases(96)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::never([&large]), matches_reference))
}

/// R11: merging two maps merges the values of common keys and adds the new keys.
pub fn maps_merge_key_by_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let inserts = some(inserting(REPLICAS)).prop_map(each_key_once);
    let traffic = some(prop_oneof![2 => MAP.among(REPLICAS, updating(REPLICAS)), 1 => query(REPLICAS)]);
    let script = (inserts, traffic).prop_map(|(inserts, traffic)| [inserts, traffic].concat());
    property
        .cases(96)
        .forall(script, illustrated(MAP, matches_reference))
        .and_then(|| {
            let script = [
                map_insert_many(WRITER, LARGE),
                map_insert_many(READER, SHARED),
                map_merge(READER, WRITER),
                map_count(READER, LARGE),
                map_get(READER, "0".into()),
                map_get(READER, (SHARED - 1).to_string()),
                map_get(READER, (LARGE - 1).to_string()),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| check_map_keys(property))
}

fn updates(maps: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    let writing = prop_oneof![2 => inserting(maps.clone()), 1 => updating(maps.clone())];
    some(MAP.among(maps, writing))
}

/// R18: the merge of two `CrdtMap` is commutative, associative and idempotent.
pub fn map_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(16), &MAP, updates(REPLICAS))
}

/// R18: `CrdtMap` replicas that have observed each other's writes have the same keys and values.
pub fn maps_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &MAP, |count| updates(0..count))
}

//! Checks of `CrdtMap`. Its values are the driver's own sets of numbers, called *notes*. The sets
//! merge by union, so the statement determines every response.

use std::collections::BTreeSet;
use std::ops::Range;

use ex17_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::histories::{KEYS, illustrated};
use judge::replicas::traffic::{REPLICAS, some};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::check_map_keys;
use crate::judge::{HISTORIES, READER, TWO_REPLICAS, WRITER};

/// The number of keys of a large map: more than a `u8` counts.
const LARGE: u32 = 300;
/// The number of keys of a large map that the other map has too.
const SHARED: u32 = 270;
/// The numbers that generated scripts put into the values.
const NOTES: Range<u32> = 0..5;

const MAP: Replicas<Script> = Replicas {
    copy: map_copy,
    merge: map_merge,
    look: |slot| KEYS.map(|key| map_get(slot, key.to_owned())).to_vec(),
};

fn key() -> impl Strategy<Value = String> {
    select(&KEYS).prop_map(str::to_owned)
}

/// Generates an `insert` into one of the maps in `slots`.
fn insert(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, key(), NOTES).prop_map(|(slot, key, note)| map_insert(slot, key, note))
}

/// Generates a change through `get_mut` in one of the maps in `slots`.
fn update_in_place(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, key(), NOTES).prop_map(|(slot, key, note)| map_note(slot, key, note))
}

/// Generates a `get` on one of the maps in `slots`.
fn read(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    (slots, key()).prop_map(|(slot, key)| map_get(slot, key))
}

/// Keeps only the first insertion of each key into each map. Repeated insertions have their own
/// check.
fn drop_repeated_insertions(mut script: Vec<Step>) -> Vec<Step> {
    let mut inserted = BTreeSet::new();
    script.retain(|step| match step {
        Step::map_insert { slot, key, .. } => inserted.insert((*slot, key.clone())),
        _ => true,
    });
    script
}

/// R11: `get` returns the value inserted under a key, or `None` if there is none.
pub fn map_get_returns_the_inserted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![insert(TWO_REPLICAS), read(TWO_REPLICAS)];
    let scripts = some(step).prop_map(drop_repeated_insertions);
    property.cases(96).forall(scripts, matches_reference)
}

/// R11: inserting under a key that has a value merges into it.
pub fn map_insert_merges_into_an_existing_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![insert(TWO_REPLICAS), read(TWO_REPLICAS)]);

    // A map has no removals, so a history has changes through `get_mut` instead.
    let write = |slot, key_index: usize, note| map_insert(slot, KEYS[key_index].into(), note);
    let other_write = |slot, key_index: usize, note| map_note(slot, KEYS[key_index].into(), note);

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| HISTORIES.check(property, MAP, [write, other_write], matches_reference))
}

/// R11: changes made through `get_mut` are stored in the map.
pub fn map_get_mut_changes_the_stored_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![insert(TWO_REPLICAS), update_in_place(TWO_REPLICAS), read(TWO_REPLICAS)];
    let scripts = some(step).prop_map(drop_repeated_insertions);
    property.cases(96).forall(scripts, matches_reference)
}

/// R11: `keys` gives the keys that have a value, each once, also after a merge.
pub fn map_keys_lists_each_inserted_key_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = MAP.among(REPLICAS, insert(REPLICAS));
    let scripts = some(prop_oneof![2 => change, 1 => REPLICAS.prop_map(map_keys)]);
    let keys_are_truncated = after_large_merge(&[map_keys(READER)]);

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::never([keys_are_truncated]), matches_reference))
}

/// R11: merging two maps merges the values of common keys and adds the new keys.
pub fn maps_merge_key_by_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let insertions = some(insert(REPLICAS)).prop_map(drop_repeated_insertions);
    let change = MAP.among(REPLICAS, update_in_place(REPLICAS));
    let later_steps = some(prop_oneof![2 => change, 1 => read(REPLICAS)]);
    let scripts = (insertions, later_steps).prop_map(|(insertions, later_steps)| [insertions, later_steps].concat());

    let large_merge_skips_keys = after_large_merge(&[
        map_count(READER, LARGE),
        map_get(READER, "0".into()),
        map_get(READER, (SHARED - 1).to_string()),
        map_get(READER, (LARGE - 1).to_string()),
    ]);

    let verdict = property.cases(96).forall(scripts, illustrated(MAP, matches_reference));
    verdict
        .and_then(|| property.every(shrink::never([large_merge_skips_keys]), matches_reference))
        .and_then(|| check_map_keys(property))
}

/// Returns a script in which [`READER`] merges a large map, most of whose keys both maps have. The
/// script ends with `reads`.
fn after_large_merge(reads: &[Step]) -> Vec<Step> {
    let mut script = vec![
        map_insert_many(WRITER, LARGE),
        map_insert_many(READER, SHARED),
        map_merge(READER, WRITER),
    ];
    script.extend_from_slice(reads);
    script
}

/// Generates a script of writes, merges and messages among the maps in `slots`.
fn changes(slots: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    let write = prop_oneof![2 => insert(slots.clone()), 1 => update_in_place(slots.clone())];
    some(MAP.among(slots, write))
}

/// R18: the merge of two `CrdtMap` is commutative, associative and idempotent.
pub fn map_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(16), &MAP, changes(REPLICAS))
}

/// R18: `CrdtMap` replicas that have observed each other's writes have the same keys and values.
pub fn maps_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(16), &MAP, |count| changes(0..count))
}

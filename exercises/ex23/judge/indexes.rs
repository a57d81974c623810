//! Secondary indexes.

use std::ops::Range;

use ex23_protocol::{Entry, Script, Step, steps::*};
use judge::{BURST, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::burst_sample;

const KEYS: Range<u32> = 0..3;
const VALUES: Range<u32> = 0..16;

/// R11: `LocalSecondaryIndex::query` returns each value that `index` got for the key, in any
/// partition.
pub fn local_index_query_covers_all_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    check_index(property, local_add, local_query)
}

/// R11: `GlobalSecondaryIndex::query` returns each value that `index` got for the key, with its
/// partition.
pub fn global_index_query_returns_values_with_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    check_index(property, global_add, global_query)
}

/// R11: `query` of either index finds nothing for a key that was never indexed.
pub fn unknown_key_has_no_index_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let local = query_unknown_keys(local_add, local_query);
    let global = query_unknown_keys(global_add, global_query);
    property.every([[local, global].concat()], matches_reference)
}

/// Returns a script that queries an empty index, and then an unknown key and a known key.
fn query_unknown_keys(add: fn(Entry) -> Step, query: fn(u32) -> Step) -> Vec<Step> {
    vec![query(0), add(first_entry(0)), query(1), query(0)]
}

/// Returns an entry of `key` with a value that no generated entry has.
fn first_entry(key: u32) -> Entry {
    Entry {
        partition: key,
        key,
        value: VALUES.end + key,
    }
}

/// Compares an index with the reference, on a few entries and then on very many.
fn check_index(property: &mut PropertyRunner<Script>, add: fn(Entry) -> Step, query: fn(u32) -> Step) -> Verdict {
    // A panic on an unknown key loses no entry, so the script then writes every key first.
    let mut setup: Vec<Step> = Vec::new();
    if !property.returns(&query_unknown_keys(add, query)) {
        setup.extend(KEYS.map(first_entry).map(add));
    }

    // A value stands for a row, and a row is in one partition only.
    let addition = (KEYS, VALUES).prop_map(move |(key, value)| {
        add(Entry {
            partition: value % 4,
            key,
            value,
        })
    });
    let scripts = vec(prop_oneof![3 => addition, 2 => KEYS.prop_map(query)], 1..16);
    let scripts = scripts.prop_map(move |steps| [setup.clone(), steps].concat());

    let entry = |key, value| Entry {
        partition: 0,
        key,
        value,
    };
    let mut index_is_bounded = Vec::new();
    index_is_bounded.extend((0..BURST.into()).map(|value| add(entry(0, value))));
    index_is_bounded.extend((1..BURST.into()).map(|key| add(entry(key, 0))));
    index_is_bounded.extend(burst_sample().map(query));

    let verdict = property.cases(64).forall(scripts, matches_reference);
    verdict.and_then(|| property.burst(&index_is_bounded, matches_reference))
}

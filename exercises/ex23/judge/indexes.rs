//! Secondary indexes.

use std::collections::BTreeSet;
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

/// R11: `LocalSecondaryIndex::query` returns no value for a key that was never indexed.
pub fn local_index_query_of_an_unknown_key_is_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    check_unknown_key(property, local_add, local_query)
}

/// R11: `GlobalSecondaryIndex::query` returns no entry for a key that was never indexed.
pub fn global_index_query_of_an_unknown_key_is_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    check_unknown_key(property, global_add, global_query)
}

/// Returns the entry for a row. A `value` stands for a row, and a row is in one partition only.
fn entry_of_row(key: u32, value: u32) -> Entry {
    Entry {
        partition: value % 4,
        key,
        value,
    }
}

/// Compares an index with the reference while the index is empty, and while only key 0 has entries.
fn check_unknown_key(property: &mut PropertyRunner<Script>, add: fn(Entry) -> Step, query: fn(u32) -> Step) -> Verdict {
    let mut script = vec![query(0), add(entry_of_row(0, 0)), add(entry_of_row(0, 1))];
    script.extend(KEYS.map(query));
    property.every([script], matches_reference)
}

/// Returns `steps` without the queries of keys that no earlier step has indexed.
fn drop_unknown_queries(mut steps: Vec<Step>) -> Vec<Step> {
    let mut known_keys = BTreeSet::new();
    steps.retain(|step| match step {
        Step::local_add { entry } | Step::global_add { entry } => {
            known_keys.insert(entry.key);
            true
        }
        Step::local_query { key } | Step::global_query { key } => known_keys.contains(key),
        _ => true,
    });
    steps
}

/// Compares an index with the reference, on a few entries and then on very many.
fn check_index(property: &mut PropertyRunner<Script>, add: fn(Entry) -> Step, query: fn(u32) -> Step) -> Verdict {
    let addition = (KEYS, VALUES).prop_map(move |(key, value)| add(entry_of_row(key, value)));
    let steps = vec(prop_oneof![3 => addition, 2 => KEYS.prop_map(query)], 1..16);
    let scripts = steps.prop_map(drop_unknown_queries);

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

//! Secondary indexes.

use std::collections::BTreeSet;
use std::ops::Range;

use ex23_protocol::{Entry, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{BURST, PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{PAST_A_BATCH, WRAPS_U8, WRAPS_U16};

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

/// Compares an index with the reference, on a few entries.
fn check_index(property: &mut PropertyRunner<Script>, add: fn(Entry) -> Step, query: fn(u32) -> Step) -> Verdict {
    let addition = (KEYS, VALUES).prop_map(move |(key, value)| add(entry_of_row(key, value)));
    let steps = vec(prop_oneof![3 => addition, 2 => KEYS.prop_map(query)], 1..16);
    let scripts = steps.prop_map(drop_unknown_queries);

    property.cases(64).forall(scripts, matches_reference)
}

/// R11: a local index keeps every entry, with many entries, keys and partitions.
pub fn local_index_handles_large_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    check_corners(property, local_add, local_query, PAST_A_BATCH)
}

/// R11: a global index keeps every entry, with many entries, keys and partitions.
pub fn global_index_handles_large_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    check_corners(property, global_add, global_query, BURST.into())
}

/// Compares an index with the reference, on large partition numbers and on up to `most_keys` keys.
fn check_corners(
    property: &mut PropertyRunner<Script>,
    add: fn(Entry) -> Step,
    query: fn(u32) -> Step,
    most_keys: u32,
) -> Verdict {
    /// The number of keys that are queried among many.
    const SAMPLE_SIZE: u32 = 24;

    let add = |partition, key, value| add(Entry { partition, key, value });

    let in_partitions = |partitions: Vec<u32>| {
        let mut script = Vec::from_iter(partitions.into_iter().map(|partition| add(partition, 0, partition)));
        script.push(query(0));
        script
    };
    let number_is_narrowed = in_partitions(boundary_values(0..=WRAPS_U16));
    let partitions_are_limited = |count| in_partitions((0..count).rev().collect());

    // A design may keep its partitions in a vector, for which the largest number is too large.
    let number_is_huge = |partition| in_partitions(vec![partition, 0]);

    let index_is_bounded = |count: u32| {
        let mut script = Vec::from_iter((0..count).map(|value| add(0, 0, value)));
        script.extend((1..count).map(|key| add(0, key, 0)));

        let sample = (0..count).step_by(count.div_ceil(SAMPLE_SIZE) as usize);
        script.extend(sample.chain([count - 1]).map(query));
        script
    };

    property
        .corners(|property| property.every([number_is_narrowed], matches_reference))
        .and_then(|| property.burst(WRAPS_U8, PAST_A_BATCH, partitions_are_limited, matches_reference))
        .and_then(|| property.burst(PAST_A_BATCH, u32::MAX, number_is_huge, matches_reference))
        .and_then(|| property.burst(PAST_A_BATCH, most_keys, index_is_bounded, matches_reference))
}

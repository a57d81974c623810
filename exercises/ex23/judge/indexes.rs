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

/// Compares an index with the reference, on a few entries and then on very many.
fn check_index(property: &mut PropertyRunner<Script>, add: fn(Entry) -> Step, query: fn(u32) -> Step) -> Verdict {
    // A value stands for a row, and a row is in one partition only.
    let addition = (KEYS, VALUES).prop_map(move |(key, value)| {
        add(Entry {
            partition: value % 4,
            key,
            value,
        })
    });
    let scripts = vec(prop_oneof![3 => addition, 2 => KEYS.prop_map(query)], 1..16);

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

//! The critical checks of secondary indexes: a query misses no entry and invents none.

use std::collections::BTreeSet;
use std::fmt::Debug;

use crate::judge::burst_sample;
use crate::judge::routes::{PAST_16_BITS, dense_entries, large_indexes};
use ex23_protocol::{Response, Script, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

/// A step on an entry: its partition, key and value.
type EntryStep = fn(u32, u32, u32) -> Step;

/// Queries both indexes.
fn queries_of(key: u32) -> [Step; 2] {
    [local_query(key), global_query(key)]
}

/// Generates `changes` to few distinct entries, with queries of both indexes.
fn histories(changes: Vec<[EntryStep; 2]>) -> impl Strategy<Value = Vec<Step>> {
    let change = (select(changes), 0..3_u32, 0..2_u32, 0..2_u32)
        .prop_map(|(steps, partition, key, value)| steps.map(|step| step(partition, key, value)));
    let query = (0..2_u32).prop_map(queries_of);
    vec(prop_oneof![2 => change, 1 => query], 2..20).prop_map(|steps| steps.concat())
}

/// R11: a query returns every entry of its key, and no other.
pub fn queries_find_every_indexed_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let large = [
        large_indexes(local_add, local_query),
        large_indexes(global_add, global_query),
    ];
    let by_partition = [
        dense_entries(local_add),
        [0, 1, PAST_16_BITS].map(|partition| local_part(partition, 1)).into(),
    ]
    .concat();
    let verdict = property.tolerating_panics(&[queries_of(0)], |property| {
        property
            .cases(32)
            .forall(histories(vec![[local_add, global_add]]), finds_the_entries)
    });

    // The entries of a burst have one key and partition, many partitions, or many keys.
    let count = u32::from(BURST);
    let one_key = |partitions| [vec![index_values(count, partitions, 1)], queries_of(0).into()].concat();
    let mut many_keys = vec![index_values(count, 1, count)];
    many_keys.extend(burst_sample().flat_map(queries_of));

    verdict
        .and_then(|| property.every(large.concat(), finds_the_entries))
        .and_then(|| property.every_unless_panic([by_partition], finds_the_entries))
        .and_then(|| property.burst(&one_key(1), finds_the_entries))
        .and_then(|| property.burst(&one_key(count), finds_the_entries))
        .and_then(|| property.burst(&many_keys, finds_the_entries))
}

/// R11, R13: after `remove`, queries no longer find that entry, and still find all others.
pub fn index_queries_omit_only_removed_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let dense = |add: EntryStep, remove: EntryStep, query: fn(u32) -> Step| {
        [
            dense_entries(add),
            vec![
                remove(PAST_16_BITS, 1, 0),
                remove(0, 0, 256),
                remove(0, 0, 3),
                query(1),
                query(0),
            ],
        ]
        .concat()
    };
    let large = vec![
        dense(local_add, local_remove, local_query),
        dense(global_add, global_remove, global_query),
    ];
    let refused = [
        local_remove(0, 0, 0),
        global_remove(0, 0, 0),
        local_add(0, 0, 0),
        global_add(0, 0, 0),
        local_remove(0, 0, 1),
        global_remove(0, 0, 1),
        local_query(1),
        global_query(1),
    ];
    let removal = [
        local_add(0, 0, 1),
        global_add(0, 0, 1),
        local_add(0, 0, 0),
        global_add(0, 0, 0),
        local_remove(0, 0, 0),
        global_remove(0, 0, 0),
        local_query(0),
        global_query(0),
    ];

    let verdict = property.tolerating_panics(&[refused], |property| {
        property
            .cases(96)
            .forall(
                histories(vec![[local_add, global_add], [local_remove, global_remove]]),
                finds_the_entries,
            )
            .and_then(|| property.every(large, finds_the_entries))
    });
    verdict.and_then(|| property.every(shrink::never([removal]), finds_the_entries))
}

/// Compares queries with the entries that the script has indexed. Results of `remove` are ignored.
fn finds_the_entries(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut local, mut global) = (BTreeSet::new(), BTreeSet::new());
    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::local_add { partition, key, value }, _) => _ = local.insert((key, partition, value)),
            (&Step::local_remove { partition, key, value }, _) => _ = local.remove(&(key, partition, value)),
            (&Step::global_add { partition, key, value }, _) => _ = global.insert((key, partition, value)),
            (&Step::global_remove { partition, key, value }, _) => _ = global.remove(&(key, partition, value)),
            (
                &Step::index_values {
                    count,
                    partitions,
                    keys,
                },
                _,
            ) => {
                let entries = (0..count).map(|value| (value % keys, value % partitions, value));
                local.extend(entries.clone());
                global.extend(entries);
            }
            (&Step::local_part { partition, key }, Response::local_part(found)) => {
                let entries = local.iter().filter(|entry| (entry.0, entry.1) == (key, partition));
                compare(at, entries.map(|entry| entry.2).collect(), found)?;
            }
            (Step::local_query { key }, Response::local_query(found)) => {
                compare(
                    at,
                    local
                        .iter()
                        .filter(|entry| entry.0 == *key)
                        .map(|entry| entry.2)
                        .collect(),
                    found,
                )?;
            }
            (Step::global_query { key }, Response::global_query(found)) => {
                compare(
                    at,
                    global
                        .iter()
                        .filter(|entry| entry.0 == *key)
                        .map(|entry| (entry.1, entry.2))
                        .collect(),
                    found,
                )?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Requires the same values, and no more of them. Equal values of several partitions may be merged.
fn compare<T: Ord + Debug>(at: usize, mut expected: Vec<T>, found: &[T]) -> Result<(), Violation> {
    expected.sort();
    if BTreeSet::from_iter(&expected) != BTreeSet::from_iter(found) || found.len() > expected.len() {
        return Err(Violation::wrong_value(at, expected, found));
    }
    Ok(())
}

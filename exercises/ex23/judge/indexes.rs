//! Secondary indexes. The critical checks use the model, and the others compare with the reference.

use ex23_protocol::{Entry, Script, Step, steps::*};
use judge::generators::long_lengths;
use judge::{BURST, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::index_model::finds_the_entries;
use crate::judge::{WRAPS_U8, ZERO_IN_U8, ZERO_IN_U16, burst_sample};

/// The steps on one kind of index.
struct Index {
    add: fn(Entry) -> Step,
    remove: fn(Entry) -> Step,
    query: fn(u32) -> Step,
}

const LOCAL: Index = Index {
    add: local_add,
    remove: local_remove,
    query: local_query,
};
const GLOBAL: Index = Index {
    add: global_add,
    remove: global_remove,
    query: global_query,
};

/// The entry from which the entries of fixed scripts differ in one field.
const BASE: Entry = Entry {
    partition: 0,
    key: 0,
    value: 0,
};
/// A key that has the same hash as the key of [`BASE`].
const OTHER_KEY: u32 = 1;

/// A function that returns the steps of one change of an entry.
type Change = fn(Entry) -> Vec<Step>;

fn add_to_both(entry: Entry) -> Vec<Step> {
    vec![local_add(entry), global_add(entry)]
}

fn remove_from_both(entry: Entry) -> Vec<Step> {
    vec![local_remove(entry), global_remove(entry)]
}

fn query_both(key: u32) -> Vec<Step> {
    vec![local_query(key), global_query(key)]
}

/// Generates one of a dozen entries, so that removals often find their entry.
fn any_of_few_entries() -> impl Strategy<Value = Entry> {
    (0..3_u32, 0..2_u32, 0..2_u32).prop_map(|(partition, key, value)| Entry { partition, key, value })
}

/// Generates `changes` of a few entries, mixed with queries of both indexes.
fn histories(changes: &'static [Change]) -> impl Strategy<Value = Vec<Step>> {
    let change = (select(changes), any_of_few_entries()).prop_map(|(change, entry)| change(entry));
    let query = (0..2_u32).prop_map(query_both);
    vec(prop_oneof![2 => change, 1 => query], 2..20).prop_map(|steps| steps.concat())
}

/// Generates additions to one index, mixed with the steps that `query` makes of an entry.
fn additions(index: &Index, query: fn(Entry) -> Step) -> impl Strategy<Value = Vec<Step>> + use<> {
    let entry = || (0..4_u32, 0..3_u32, 0..4_u32).prop_map(|(partition, key, value)| Entry { partition, key, value });
    vec(
        prop_oneof![3 => entry().prop_map(index.add), 2 => entry().prop_map(query)],
        1..16,
    )
}

impl Index {
    /// Returns steps that give [`OTHER_KEY`] the same value in partitions that are equal in their
    /// low bits, and give the key of [`BASE`] 257 values in one partition.
    fn add_dense_entries(&self) -> Vec<Step> {
        let mut steps = Vec::new();
        for partition in [0, 64, ZERO_IN_U8, ZERO_IN_U16] {
            steps.push((self.add)(Entry {
                partition,
                key: OTHER_KEY,
                ..BASE
            }));
        }
        for value in 0..WRAPS_U8 {
            steps.push((self.add)(Entry { value, ..BASE }));
        }
        steps
    }

    /// Returns scripts that query a key with many entries, in many partitions or in one.
    fn long_result_is_cut(&self) -> Vec<Vec<Step>> {
        let mut scripts = Vec::new();
        for length in long_lengths(WRAPS_U8 as usize) {
            let two_per_partition = (0..length as u32).map(|number| Entry {
                partition: number / 2,
                value: number % 2,
                ..BASE
            });
            let mut script: Vec<Step> = two_per_partition.map(self.add).collect();
            script.push((self.query)(BASE.key));
            scripts.push(script);
        }

        let mut dense = self.add_dense_entries();
        dense.extend([OTHER_KEY, BASE.key].map(self.query));
        scripts.push(dense);
        scripts
    }

    /// Returns a script that removes a few of the dense entries, and queries both keys.
    fn remove_hits_a_similar_entry(&self) -> Vec<Step> {
        let removed = [
            Entry {
                partition: ZERO_IN_U16,
                key: OTHER_KEY,
                ..BASE
            },
            Entry {
                value: ZERO_IN_U8,
                ..BASE
            },
            Entry { value: 3, ..BASE },
        ];

        let mut script = self.add_dense_entries();
        script.extend(removed.map(self.remove));
        script.extend([OTHER_KEY, BASE.key].map(self.query));
        script
    }

    /// Returns a script that goes on adding and removing entries after removals from a long list.
    fn removal_leaves_stale_positions(&self) -> Vec<Step> {
        let Self { add, remove, query } = self;

        let mut script = self.remove_hits_a_similar_entry();
        script.extend([
            remove(Entry { value: 255, ..BASE }),
            add(Entry { partition: 2, ..BASE }),
            add(Entry { partition: 1, ..BASE }),
            add(Entry { value: 3, ..BASE }),
            remove(Entry { partition: 2, ..BASE }),
            query(BASE.key),
        ]);
        script
    }

    /// Returns a script that removes an entry twice, adds it again, and removes it once more.
    fn removed_entry_cannot_return(&self) -> Vec<Step> {
        let Self { add, remove, query } = self;
        vec![
            add(BASE),
            add(Entry { key: OTHER_KEY, ..BASE }),
            remove(BASE),
            remove(BASE),
            query(OTHER_KEY),
            add(BASE),
            query(BASE.key),
            remove(BASE),
            query(BASE.key),
        ]
    }
}

/// Returns a script that asks single partitions for the dense entries of the local index.
fn queried_partition_is_truncated() -> Vec<Step> {
    let mut script = LOCAL.add_dense_entries();
    script.extend([0, 1, ZERO_IN_U16].map(|partition| local_query_partition(partition, OTHER_KEY)));
    script
}

/// R11: `LocalSecondaryIndex::query` returns the key's entries from all partitions.
pub fn local_index_query_covers_all_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(additions(&LOCAL, |entry| local_query(entry.key)), matches_reference)
        .and_then(|| property.every(LOCAL.long_result_is_cut(), matches_reference))
}

/// R11, R13: `query_partition` returns the key's entries from that partition only.
pub fn query_partition_returns_only_that_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = additions(&LOCAL, |entry| local_query_partition(entry.partition, entry.key));

    let mut fixed = queried_partition_is_truncated();
    fixed.extend([ZERO_IN_U8, 0].map(|partition| local_query_partition(partition, BASE.key)));

    property
        .cases(48)
        .forall(generated, matches_reference)
        .and_then(|| property.every([fixed], matches_reference))
}

/// R11: `GlobalSecondaryIndex::query` returns each entry of the key with its partition.
pub fn global_index_query_returns_values_with_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(additions(&GLOBAL, |entry| global_query(entry.key)), matches_reference)
        .and_then(|| property.every(GLOBAL.long_result_is_cut(), matches_reference))
}

/// R11, R13: `remove` removes exactly that entry and returns whether it was there.
pub fn index_remove_deletes_the_entry_and_reports_it(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = Vec::new();
    for index in [LOCAL, GLOBAL] {
        fixed.push(index.removed_entry_cannot_return());
        fixed.push(index.removal_leaves_stale_positions());
    }

    property
        .cases(64)
        .forall(histories(&[add_to_both, remove_from_both]), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R11: a query returns every entry of its key, and no other.
pub fn queries_find_every_indexed_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_results = [LOCAL.long_result_is_cut(), GLOBAL.long_result_is_cut()].concat();

    let unknown_key = query_both(BASE.key);
    let mut verdict = property
        .tolerating_panics(&[unknown_key], |property| {
            property.cases(32).forall(histories(&[add_to_both]), finds_the_entries)
        })
        .and_then(|| property.every(long_results, finds_the_entries))
        .and_then(|| property.every_unless_panic([queried_partition_is_truncated()], finds_the_entries));

    for burst in bursts() {
        verdict = verdict.and_then(|| property.burst(&burst, finds_the_entries));
    }
    verdict
}

/// Returns scripts that index very many values: under one key in one partition, in as many
/// partitions, or under as many keys.
fn bursts() -> [Vec<Step>; 3] {
    let count = u32::from(BURST);

    let mut entries_are_limited = vec![index_values(count, 1, 1)];
    entries_are_limited.extend(query_both(0));

    let mut partitions_are_limited = vec![index_values(count, count, 1)];
    partitions_are_limited.extend(query_both(0));

    let mut keys_are_limited = vec![index_values(count, 1, count)];
    keys_are_limited.extend(burst_sample().flat_map(query_both));

    [entries_are_limited, partitions_are_limited, keys_are_limited]
}

/// R11, R13: after `remove`, queries no longer find that entry, and still find all others.
pub fn index_queries_omit_only_removed_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let other_value = Entry { value: 1, ..BASE };
    let generated = histories(&[add_to_both, remove_from_both]);
    let among_many = [
        LOCAL.remove_hits_a_similar_entry(),
        GLOBAL.remove_hits_a_similar_entry(),
    ];

    // A panic on an entry or key that is missing loses nothing.
    let missing_entries = [
        remove_from_both(BASE),
        add_to_both(BASE),
        remove_from_both(other_value),
        query_both(OTHER_KEY),
    ];
    let verdict = property.tolerating_panics(&[missing_entries.concat()], |property| {
        property
            .cases(96)
            .forall(generated, finds_the_entries)
            .and_then(|| property.every(among_many, finds_the_entries))
            .and_then(|| check_partitions_after_removals(property))
    });

    let plain_removal = [
        add_to_both(other_value),
        add_to_both(BASE),
        remove_from_both(BASE),
        query_both(BASE.key),
    ];
    verdict.and_then(|| property.every(shrink::never([plain_removal.concat()]), finds_the_entries))
}

/// Helper: checks `query_partition` after each change of the local index. That method is no core
/// operation, so it is judged only if it returns for present, removed and unknown entries.
fn check_partitions_after_removals(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = |entry: Entry| local_query_partition(entry.partition, entry.key);

    let other_key = Entry { key: OTHER_KEY, ..BASE };
    let probe = [
        query(BASE),
        local_add(BASE),
        query(BASE),
        query(other_key),
        local_remove(BASE),
        query(BASE),
    ];
    if !property.returns(&probe) {
        return Verdict::Passed;
    }

    let change = select(vec![LOCAL.add, LOCAL.remove]);
    let change_and_query =
        (change, any_of_few_entries()).prop_map(move |(change, entry)| [change(entry), query(entry)]);
    let scripts = vec(change_and_query, 8..24).prop_map(|steps| steps.concat());
    property.cases(16).forall(scripts, finds_the_entries)
}

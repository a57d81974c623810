//! Checks that transactions take the right branch, and are atomic.

use ex09_protocol::Operation::{Delete, GetAbsent, GetPrefix, GetPrefixAt, Put, PutLeased, PutTwice};
use ex09_protocol::{Relation, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{
    RELATIONS, framed, hot_key, leased_puts, moment_or_zero, relation, similar_values, value, writes,
};
use crate::judge::safety::{Invariant, fallible_transactions, grant_two_leases, leased_writes, read_all};
use crate::judge::{L0, L1};

/// R7: `txn` runs the branch that its comparisons select, entirely or not at all.
pub fn transactions_apply_the_right_branch_or_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = prop_oneof![
        3 => writes(hot_key()),
        1 => hot_key().prop_map(erase),
        3 => fallible_transactions(leased_writes()),
    ];
    let part = prop_oneof![4 => change.prop_map(|step| vec![step]), 3 => equalities(), 1 => Just(read_state())];
    let scripts = vec(part, 10..20).prop_map(|parts| parts.concat());

    let invariant = Invariant {
        rule: "R7: `txn` runs the branch that its comparisons select, entirely or not at all.",
        simple: vec![
            commit(vec![Put("/a".into(), 1), Put("/b".into(), 1)]),
            get("/a".into()),
            if_modified("/a".into(), Relation::Equal, 1),
        ],
        histories: framed(grant_two_leases(), scripts.boxed(), read_state()),
        fixed: branch_is_applied_in_part(),
    };
    invariant.check(property)
}

/// R7: `txn` compares each `CompareTarget` as its `CompareResult` says.
pub fn transaction_compares_each_field_in_each_relation(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = prop_oneof![
        3 => writes(hot_key()),
        1 => leased_puts(hot_key(), L0..=L1),
        1 => hot_key().prop_map(erase),
    ];
    let part = prop_oneof![change.prop_map(|step| vec![step]), comparisons()];
    let scripts = vec(part, 10..20).prop_map(|parts| parts.concat());

    let mut lease_relation_is_ignored = grant_two_leases();
    lease_relation_is_ignored.push(put_leased("/a".into(), 1, L0));
    lease_relation_is_ignored.extend([L0, L1].map(|slot| if_lease("/a".into(), Relation::NotEqual, slot)));

    let mut fixed = vec![lease_relation_is_ignored];
    fixed.extend(similar_values().into_iter().map(values_are_not_compared_bytewise));

    let invariant = Invariant {
        rule: "R7: `txn` compares each `CompareTarget` as its `CompareResult` says.",
        simple: vec![write("/a".into(), 1), if_modified("/a".into(), Relation::Equal, 1)],
        histories: framed(grant_two_leases(), scripts.boxed(), Vec::new()),
        fixed,
    };
    invariant.check(property)
}

/// Returns reads of all keys but `/yes` and `/no`, which comparisons write and the model ignores.
fn read_state() -> Vec<Step> {
    vec![list("/a".into()), list("/b".into())]
}

/// Generates a transaction that compares a field, after the reads from which the model learns that
/// field.
fn comparisons() -> BoxedStrategy<Vec<Step>> {
    let of_version = (hot_key(), relation(), 0..4_u64)
        .prop_map(|(key, relation, given)| vec![version(key.clone()), if_version(key, relation, given)]);
    let of_creation = (hot_key(), relation(), moment_or_zero())
        .prop_map(|(key, relation, given)| vec![created(key.clone()), if_created(key, relation, given)]);
    let of_modification = (hot_key(), relation(), moment_or_zero())
        .prop_map(|(key, relation, given)| vec![if_modified(key, relation, given)]);
    let of_value =
        (hot_key(), relation(), value()).prop_map(|(key, relation, given)| vec![if_value(key, relation, vec![given])]);

    let of_lease = (hot_key(), L0..=L1).prop_map(|(key, slot)| vec![if_lease(key, Relation::Equal, slot)]);

    prop_oneof![of_version, of_creation, of_modification, of_value, of_lease].boxed()
}

/// Generates a compare-and-swap: a transaction that tests a value, or the versions of two keys, for
/// equality.
fn equalities() -> BoxedStrategy<Vec<Step>> {
    let of_value = (hot_key(), value()).prop_map(|(key, given)| vec![if_value(key, Relation::Equal, vec![given])]);

    let of_two_versions = (0..2_u8, 0..2_u8).prop_map(|(first, second)| {
        let versions = vec![("/a".into(), first), ("/b".into(), second)];
        vec![version("/a".into()), version("/b".into()), if_all(versions)]
    });
    prop_oneof![of_value, of_two_versions].boxed()
}

/// Returns scripts whose transaction reads its own writes or fails half-way, in either branch.
fn branch_is_applied_in_part() -> Vec<Vec<Step>> {
    let reads_its_writes = vec![
        Put("/b".into(), 7),
        GetPrefix("/".into()),
        Delete("/a0".into()),
        GetPrefix("/".into()),
    ];

    let mut uses_an_unknown_lease = reads_its_writes.clone();
    uses_an_unknown_lease.extend([PutLeased("/c".into(), L0), Put("/d".into(), 1)]);

    let mut reads_an_absent_key = reads_its_writes.clone();
    reads_an_absent_key.push(GetAbsent);
    let mut reads_a_compacted_revision = reads_its_writes.clone();
    reads_a_compacted_revision.push(GetPrefixAt("/a".into(), 1));

    // A rollback must restore the value from before the first write.
    let fails_after_two_writes = vec![PutTwice("/a0".into(), 7, 8), PutLeased("/c".into(), L0)];

    let mut scripts = Vec::new();
    for operations in [
        reads_its_writes,
        uses_an_unknown_lease,
        reads_a_compacted_revision,
        reads_an_absent_key,
        fails_after_two_writes,
    ] {
        for holds in [true, false] {
            let transaction = branch(holds, operations.clone(), operations.clone());
            scripts.push(vec![fill("/a".into(), 3), compact_to(2), transaction, read_all()]);
        }
    }
    scripts
}

/// Returns a script that compares the value `stored` with each similar value, in each relation.
fn values_are_not_compared_bytewise(stored: Vec<u8>) -> Vec<Step> {
    let mut steps = vec![put_bytes("/a".into(), stored)];
    for given in similar_values() {
        for relation in RELATIONS {
            steps.push(if_value("/a".into(), relation, given.clone()));
        }
    }
    steps
}

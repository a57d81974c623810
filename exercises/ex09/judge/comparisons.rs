//! Checks of the comparisons of transactions.

use ex09_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{
    RELATIONS, grants, hot_key, leased_puts, moment_or_zero, one_of, puts, recorded_changes, relation, script,
    similar_values, slot, value,
};
use crate::judge::{NO_MOMENT, PAST_I8, compare};

/// R7: a transaction runs `success` if all its version and value comparisons hold, and otherwise
/// `failure`.
pub fn transaction_comparisons_select_the_branch(property: &mut PropertyRunner<Script>) -> Verdict {
    let given_value = vec(value(), 1..=2);
    let steps = prop_oneof![
        4 => puts(hot_key()),
        1 => hot_key().prop_map(delete),
        2 => (hot_key(), relation(), 0..4_u64).prop_map(|(key, relation, given)| if_version(key, relation, given)),
        2 => (hot_key(), relation(), given_value).prop_map(|(key, relation, given)| if_value(key, relation, given)),
        1 => vec((hot_key(), 0..3_u8), 0..3).prop_map(if_all),
        2 => one_of(&["/yes", "/no"]).prop_map(get),
    ];
    compare(property, script(steps, 24), inexact_comparisons())
}

/// Returns scripts that compare values and versions near the limits of their representations.
pub fn inexact_comparisons() -> Vec<Vec<Step>> {
    let mut scripts: Vec<_> = similar_values()
        .into_iter()
        .map(values_are_not_compared_bytewise)
        .collect();
    scripts.extend([version_is_truncated(), some_comparison_is_skipped()]);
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

/// Returns a script that compares a version with numbers that equal it in 8 or in 32 bits.
fn version_is_truncated() -> Vec<Step> {
    const VERSION: u64 = 10;

    let mut steps = vec![rewrite("/a".into(), VERSION as u16), version("/a".into())];
    for given in [VERSION - 1, VERSION, (1 << 8) + VERSION, (1 << 32) + VERSION, u64::MAX] {
        for relation in RELATIONS {
            steps.push(if_version("/a".into(), relation, given));
        }
    }
    steps
}

/// Returns transactions with many comparisons, of which only the first, second or last is false.
fn some_comparison_is_skipped() -> Vec<Step> {
    let count = usize::from(PAST_I8);

    let mut steps = Vec::new();
    for false_index in [0, 1, count - 1] {
        // The key is absent, so its version is 0.
        let mut versions = vec![("/a".to_owned(), 0); count];
        versions[false_index] = ("/a".to_owned(), 1);
        steps.push(if_all(versions));
    }
    steps
}

/// R7: a transaction compares `create_revision` and `mod_revision`, which are 0 for an absent key.
pub fn transaction_compares_create_and_mod_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = || (hot_key(), relation(), moment_or_zero());
    let steps = prop_oneof![
        4 => recorded_changes(hot_key()),
        1 => arguments().prop_map(|(key, relation, moment)| if_created(key, relation, moment)),
        1 => arguments().prop_map(|(key, relation, moment)| if_modified(key, relation, moment)),
    ];
    compare(property, script(steps, 20), revisions_of_a_former_life_are_compared())
}

/// Returns a script for each relation, which compares both revisions of a key after its creation,
/// its deletion and its second creation.
fn revisions_of_a_former_life_are_compared() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for relation in RELATIONS {
        let mut steps = Vec::new();
        for change in [rewrite("/a".into(), 2), erase("/a".into()), rewrite("/a".into(), 2)] {
            steps.push(change);
            for moment in [NO_MOMENT, 1, 2, 4] {
                steps.push(if_created("/a".into(), relation, moment));
                steps.push(if_modified("/a".into(), relation, moment));
            }
        }
        scripts.push(steps);
    }
    scripts
}

/// R7: a transaction compares a key's lease, which is 0 for a permanent key.
pub fn transaction_compares_the_lease_of_a_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => grants(),
        3 => leased_puts(hot_key(), slot()),
        1 => puts(hot_key()),
        3 => (hot_key(), slot()).prop_map(|(key, slot)| if_lease(key, slot)),
        1 => hot_key().prop_map(if_permanent),
    ];
    compare(property, script(steps, 20), Vec::new())
}

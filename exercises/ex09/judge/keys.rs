//! Checks of writing, reading and deleting current keys.

use ex09_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{hot_key, key, on_related_keys, prefix, puts, script, similar_values, value};
use crate::judge::{MANY_KEYS, PAST_U8, PAST_U16_BYTES, compare};

/// R1: `get` returns the last value written, or `KeyNotFound` for an absent key.
pub fn reads_see_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => puts(key()), 1 => key().prop_map(delete), 2 => key().prop_map(get)];

    let keys_are_normalised = on_related_keys(get);
    let mut values_are_altered = Vec::new();
    for value in [vec![255, 0, b'\n'], Vec::new(), vec![7; PAST_U16_BYTES]] {
        values_are_altered.extend([put_bytes("/a".into(), value), get("/a".into())]);
    }

    compare(
        property,
        script(steps, 24),
        vec![keys_are_normalised, values_are_altered],
    )
}

/// R1: `delete` removes a key or a prefix, and counts and returns the removed keys.
pub fn deletions_are_counted_and_returned(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => puts(key()),
        1 => key().prop_map(delete),
        1 => prefix().prop_map(delete_prefix),
        1 => prefix().prop_map(delete_with_prev_kvs),
        1 => key().prop_map(get),
    ];

    let keys_are_normalised = on_related_keys(delete);
    let prefix_has_a_wrong_bound = on_related_keys(delete_prefix);
    let prev_kvs_are_incomplete = vec![
        rewrite("/a".into(), 2),
        fill("/b".into(), PAST_U8),
        delete_with_prev_kvs("".into()),
        delete_prefix("/".into()),
    ];
    let large_deletion_is_cut = vec![
        fill("/a".into(), MANY_KEYS),
        delete_prefix("/a".into()),
        delete_prefix("/a".into()),
    ];

    let fixed = vec![
        keys_are_normalised,
        prefix_has_a_wrong_bound,
        prev_kvs_are_incomplete,
        large_deletion_is_cut,
    ];
    compare(property, script(steps, 24), fixed)
}

/// R1: with `prev_kv`, `put` returns the entry that it replaced.
pub fn put_with_prev_kv_returns_the_previous_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (hot_key(), value()).prop_map(|(key, value)| put_with_prev_kv(key, value)),
        1 => puts(key()),
        1 => hot_key().prop_map(delete),
    ];

    let same_or_empty_value_has_no_prev_kv = vec![
        rewrite("/a".into(), 3),
        put_with_prev_kv("/a".into(), 2),
        put_bytes("/a".into(), Vec::new()),
        put_with_prev_kv("/a".into(), 0),
    ];
    compare(property, script(steps, 16), vec![same_or_empty_value_has_no_prev_kv])
}

/// R1: with `ignore_value`, `put` does nothing if and only if the key already has that value.
pub fn put_with_ignore_value_skips_an_unchanged_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => puts(hot_key()),
        2 => (hot_key(), value()).prop_map(|(key, value)| put_if_changed(key, vec![value])),
        1 => hot_key().prop_map(delete),
        2 => hot_key().prop_map(version),
        1 => hot_key().prop_map(get),
    ];

    // Each value follows each of its neighbours, and the empty value follows itself.
    let mut values = vec![Vec::new()];
    values.extend(similar_values());
    values.extend(similar_values().into_iter().rev());

    let mut values_are_compared_inexactly = Vec::new();
    for value in values {
        values_are_compared_inexactly.extend([put_if_changed("/a".into(), value), version("/a".into())]);
    }
    compare(property, script(steps, 20), vec![values_are_compared_inexactly])
}

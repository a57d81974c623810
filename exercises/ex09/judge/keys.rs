//! Checks of writing, reading and deleting current keys.

use ex09_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::compare;
use crate::judge::generators::{hot_key, key, prefix, puts, script, value, writes};
use crate::judge::safe_keys::rewrite_with_similar_values;

/// R1: `delete` removes a key or a prefix, and counts and returns the removed keys.
pub fn deletions_are_counted_and_returned(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => puts(key()),
        1 => key().prop_map(delete),
        1 => prefix().prop_map(delete_prefix),
        1 => prefix().prop_map(delete_with_prev_kvs),
    ];

    compare(property, script(steps, 24), Vec::new())
}

/// R1: with `prev_kv`, `put` returns the entry that it replaced.
pub fn put_with_prev_kv_returns_the_previous_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => (hot_key(), value()).prop_map(|(key, value)| put_with_prev_kv(key, value)),
        1 => puts(key()),
        1 => hot_key().prop_map(delete),
    ];

    compare(property, script(steps, 16), Vec::new())
}

/// R1: with `ignore_value`, `put` does nothing if and only if the key already has that value.
pub fn put_with_ignore_value_skips_an_unchanged_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => writes(hot_key()),
        2 => (hot_key(), value()).prop_map(|(key, value)| put_if_changed(key, vec![value])),
        1 => hot_key().prop_map(delete),
        2 => hot_key().prop_map(modified),
    ];

    let values_are_compared_inexactly = rewrite_with_similar_values(put_if_changed);
    compare(property, script(steps, 20), vec![values_are_compared_inexactly])
}

//! The fixed scripts of the checks of keys. Each is named after the mistake that it catches.

use crate::judge::updates::{names_similar_to_own, owned_pairs};
use crate::judge::{PAST_A_BATCH, PAST_U8};
use ex22_protocol::{KeyState, Pairs, Replica, Step, steps::*};
use judge::BURST;
use judge::generators::{boundary_values, related_names};

/// Returns texts that resemble each other, a long text and the empty text.
pub fn unusual_texts() -> Vec<String> {
    let mut texts = related_names("key");
    texts.push("é".repeat(PAST_A_BATCH.into()));
    texts.push(String::new());
    texts
}

/// Returns the keys from `k0` on, `count` in all, each with the same value.
fn many_keys(count: u16) -> Pairs {
    (0..count).map(|key| (format!("k{key}"), "v".to_owned())).collect()
}

/// Returns the steps in which c0 writes [`many_keys`].
fn write_many_keys(count: u16) -> Vec<Step> {
    many_keys(count)
        .into_iter()
        .map(|(key, value)| set_text(0, key, value))
        .collect()
}

/// Returns the step in which c0 merges a state of n1 with this version and these keys.
pub fn merge_n1(version: u64, keys: &[(&str, &str)]) -> Step {
    let state = KeyState {
        id: "n1".to_owned(),
        version,
        keys: owned_pairs(keys),
    };
    merge_nodes(0, vec![state])
}

/// Returns the scripts for mistakes in `set`. `read` makes the step that reads a node's keys.
pub fn mistakes_in_set(read: fn(Replica) -> Step) -> Vec<Vec<Step>> {
    let mut keys_are_compared_inexactly = Vec::new();
    for key in unusual_texts() {
        keys_are_compared_inexactly.push(set_text(0, key.clone(), key));
    }
    keys_are_compared_inexactly.push(read(0));

    let mut similar_value_is_not_written = Vec::new();
    for value in unusual_texts() {
        let first_write = set_text(0, "k".to_owned(), "key".to_owned());
        let second_write = set_text(0, "k".to_owned(), value);
        similar_value_is_not_written.extend([first_write, second_write, read(0)]);
    }

    let mut keys_are_limited = write_many_keys(PAST_U8);
    keys_are_limited.push(read(0));

    vec![
        keys_are_compared_inexactly,
        similar_value_is_not_written,
        keys_are_limited,
    ]
}

/// Returns a script in which c0 changes one key 257 times, with `after_each_write` in between.
pub fn version_wraps_in_a_byte(after_each_write: &Step) -> Vec<Step> {
    let mut script = Vec::new();
    for value in (0..=u8::MAX).chain([0]) {
        script.extend([set(0, 0, value), after_each_write.clone()]);
    }
    script
}

/// Returns the scripts for mistakes in `merge`.
pub fn mistakes_in_merge() -> Vec<Vec<Step>> {
    let unchanged_keys_keep_the_old_version = vec![
        merge_n1(0, &[]),
        other_nodes(0),
        merge_n1(3, &[("a", "1")]),
        merge_n1(5, &[("a", "1")]),
        merge_n1(4, &[("a", "2")]),
        other_nodes(0),
        merge_n1(u64::MAX, &[("a", "3")]),
        other_nodes(0),
    ];

    let mut version_is_narrowed = Vec::new();
    for version in boundary_values(1..=u64::MAX) {
        let newer_state = merge_n1(version, &[("a", &version.to_string())]);
        version_is_narrowed.extend([newer_state, merge_n1(0, &[]), other_nodes(0)]);
    }

    let mut similar_value_does_not_spread = vec![merge(0, 1)];
    for value in unusual_texts().into_iter().rev() {
        similar_value_does_not_spread.extend([set_text(1, "k".to_owned(), value), merge(0, 1), keys(0)]);
    }

    vec![
        unchanged_keys_keep_the_old_version,
        version_is_narrowed,
        similar_value_does_not_spread,
        nodes_are_confused_or_limited(),
    ]
}

/// Returns a script that merges many nodes, some with similar names, and then a node with many
/// keys.
fn nodes_are_confused_or_limited() -> Vec<Step> {
    let mut names = related_names("n1");
    names.extend(names_similar_to_own());
    names.extend((2..2 + PAST_U8).map(|node| format!("n{node}")));

    let small_states = names.into_iter().map(|id| KeyState {
        id,
        version: 1,
        keys: many_keys(1),
    });
    let large_state = KeyState {
        id: "n1".to_owned(),
        version: 2,
        keys: many_keys(PAST_U8),
    };
    vec![
        merge_nodes(0, small_states.collect()),
        merge_nodes(0, vec![large_state]),
        other_nodes(0),
    ]
}

/// Returns a burst of writes of distinct keys, which another node then merges.
pub fn set_drops_keys_when_full() -> Vec<Step> {
    let mut script = write_many_keys(BURST);
    script.extend([merge(1, 0), keys(1)]);
    script
}

/// Returns a merge of a burst of nodes, of which n1 has a burst of keys.
pub fn large_merge_is_truncated() -> Vec<Step> {
    let mut states = Vec::new();
    for node in 1..BURST {
        let key_count = if node == 1 { BURST } else { 1 };
        states.push(KeyState {
            id: format!("n{node}"),
            version: 1,
            keys: many_keys(key_count),
        });
    }
    vec![merge_nodes(0, states), other_nodes(0)]
}

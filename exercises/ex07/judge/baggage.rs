//! Checks of `Baggage`.

use ex07_protocol::{Script, Slot, Step, steps::*};
use judge::generators::{long_lengths, related_names};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::generators::{long_text, one_of, scripts_of, slot};

/// The slot of fixed scripts.
const BAG: Slot = 0;

fn key() -> impl Strategy<Value = String> {
    one_of(&["tenant", "user", "User", "", "clé"])
}

/// Generates an insertion or a removal.
fn change() -> impl Strategy<Value = Step> {
    let value = one_of(&["1", "2", "", "a=b, c"]);
    prop_oneof![
        3 => (slot(), key(), value).prop_map(|(bag, key, value)| set_item(bag, key, value)),
        1 => (slot(), key()).prop_map(|(bag, key)| remove_item(bag, key)),
    ]
}

/// Generates a call of `get`.
fn lookup() -> impl Strategy<Value = Step> {
    (slot(), key()).prop_map(|(bag, key)| get_item(bag, key))
}

/// Returns scripts that set several similar keys, remove one key, and read all keys.
fn similar_keys_are_confused() -> Vec<Vec<Step>> {
    let keys = related_names("user");

    let mut scripts = Vec::new();
    for removed in &keys {
        let mut script = Vec::new();
        script.extend(keys.iter().map(|key| set_item(BAG, key.clone(), key.clone())));
        script.push(remove_item(BAG, removed.clone()));
        script.extend(keys.iter().map(|key| get_item(BAG, key.clone())));
        scripts.push(script);
    }
    scripts
}

/// R13: `get` returns the last value set, unless it was removed. Removing an absent key does
/// nothing.
pub fn baggage_keeps_the_last_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => change(), 1 => lookup()];
    let size_is_limited = [
        set_item(BAG, long_text(), long_text()),
        set_item(BAG, "a".into(), "1".into()),
        get_item(BAG, long_text()),
        get_item(BAG, long_text() + "x"),
        get_item(BAG, "a".into()),
    ];

    property
        .cases(128)
        .forall(scripts_of(step, 24), matches_reference)
        .and_then(|| property.every(similar_keys_are_confused(), matches_reference))
        .and_then(|| property.every(shrink::never([&size_is_limited]), matches_reference))
}

/// Returns a script that sets `count` items and lists them.
fn list_many_items(count: usize) -> Vec<Step> {
    let mut script = Vec::new();
    for number in 0..count {
        script.push(set_item(BAG, format!("k{number}"), "1".into()));
    }
    script.push(items(BAG));
    script
}

/// R13: `iter` gives each item once.
pub fn baggage_iter_yields_each_item_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => change(), 1 => slot().prop_map(items)];
    let number_of_items_is_limited = long_lengths(257).map(list_many_items);

    property
        .cases(128)
        .forall(scripts_of(step, 24), matches_reference)
        .and_then(|| property.every(number_of_items_is_limited, matches_reference))
}

/// R13: changing a clone of a `Baggage` does not change the original, or the reverse.
pub fn baggage_clone_is_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    let cloning = (slot(), slot()).prop_map(|(bag, copy)| clone_baggage(bag, copy));
    let step = prop_oneof![3 => change(), 1 => cloning, 2 => lookup()];

    property.cases(96).forall(scripts_of(step, 24), matches_reference)
}

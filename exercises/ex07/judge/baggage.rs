//! Checks of `Baggage`.

use ex07_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

use crate::judge::generators::{one_of, scripts_of, slot};

fn key() -> impl Strategy<Value = String> {
    one_of(&["tenant", "user", "user_id"])
}

/// Generates an insertion or a removal.
fn change() -> impl Strategy<Value = Step> {
    let value = one_of(&["1", "", "acme", "a=b, é"]);
    prop_oneof![
        3 => (slot(), key(), value).prop_map(|(bag, key, value)| set_item(bag, key, value)),
        1 => (slot(), key()).prop_map(|(bag, key)| remove_item(bag, key)),
    ]
}

/// Generates a call of `get`.
fn lookup() -> impl Strategy<Value = Step> {
    (slot(), key()).prop_map(|(bag, key)| get_item(bag, key))
}

/// R13: `Baggage::get` returns the last value that `set` gave to this key, unless `remove` took it
/// away.
pub fn baggage_keeps_the_last_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => change(), 1 => lookup()];
    property.cases(128).forall(scripts_of(step, 24), matches_reference)
}

/// R13: `iter` gives each item once.
pub fn baggage_iter_yields_each_item_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => change(), 1 => slot().prop_map(items)];
    property.cases(128).forall(scripts_of(step, 24), matches_reference)
}

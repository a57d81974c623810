//! Checks of prefix reads and of their options.

use ex09_protocol::{Order, Script, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{prelude::*, sample::select};

use crate::judge::compare;
use crate::judge::generators::{key, one_of, prefix, puts, script};

const ORDERS: [Order; 2] = [Order::Ascend, Order::Descend];

/// R6: with `prefix`, `get` returns and counts exactly the keys that start with the prefix.
pub fn prefix_get_returns_exactly_the_matching_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    // Keys just inside and outside a prefix, where a computed bound goes wrong.
    let neighbours = one_of(&["/a/é", "/a.", "/a/a", "/`", "/"]);
    let steps = prop_oneof![
        4 => prop_oneof![2 => puts(key()), 1 => puts(neighbours)],
        1 => key().prop_map(delete),
        2 => prefix().prop_map(list),
        1 => prefix().prop_map(count),
    ];

    compare(property, script(steps, 24), Vec::new())
}

/// R6: `get` sorts the keys as requested, and `limit` then keeps the first keys.
pub fn prefix_get_applies_sort_order_and_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let order = || select(&ORDERS[..]);
    let steps = prop_oneof![
        4 => puts(key()),
        1 => key().prop_map(delete),
        1 => (prefix(), order()).prop_map(|(prefix, order)| sorted(prefix, order)),
        1 => (prefix(), order(), 1..5_u8).prop_map(|(prefix, order, limit)| first(prefix, order, limit)),
    ];

    compare(property, script(steps, 24), Vec::new())
}

/// R6: with `keys_only`, `get` returns empty values, and leaves the stored values alone.
pub fn keys_only_leaves_values_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => puts(key()), 1 => prefix().prop_map(keys_only)];
    let stored_value_is_emptied = vec![put("/a".into(), 1), keys_only("/".into()), get("/a".into())];
    compare(property, script(steps, 12), vec![stored_value_is_emptied])
}

//! Checks of prefix reads and of their options.

use ex09_protocol::{Moment, Order, Query, Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{prelude::*, sample::select};

use crate::judge::generators::{key, on_related_keys, one_of, prefix, put_related_keys, puts, script};
use crate::judge::{MANY_KEYS, NO_MOMENT, PAST_U8, compare};

const ORDERS: [Order; 2] = [Order::Ascend, Order::Descend];

/// R6: a prefix read returns and counts exactly the keys that start with the prefix.
pub fn prefix_get_returns_exactly_the_matching_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    // Keys just inside and outside a prefix, where a computed bound goes wrong.
    let neighbours = one_of(&["/a/\u{10ffff}", "/a/é", "/a.", "/a/a", "/`", "/"]);
    let steps = prop_oneof![
        4 => prop_oneof![2 => puts(key()), 1 => puts(neighbours)],
        1 => key().prop_map(delete),
        2 => prefix().prop_map(list),
        1 => prefix().prop_map(count),
    ];

    let keys_are_normalised = on_related_keys(list);
    let prefix_has_a_wrong_bound = vec![put("/a0".into(), 0), put("/a/é".into(), 0), list("/a/".into())];
    let large_result_is_cut = vec![fill("/a".into(), MANY_KEYS), count("/a".into()), list("".into())];

    let fixed = vec![keys_are_normalised, prefix_has_a_wrong_bound, large_result_is_cut];
    compare(property, script(steps, 24), fixed)
}

/// R6: keys are sorted as requested, and `limit` keeps the first ones.
pub fn prefix_get_applies_sort_order_and_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let order = || select(&ORDERS[..]);
    let steps = prop_oneof![
        4 => puts(key()),
        1 => (prefix(), order()).prop_map(|(prefix, order)| sorted(prefix, order)),
        1 => (prefix(), order(), 1..5_u8).prop_map(|(prefix, order, limit)| first(prefix, order, limit)),
    ];

    let mut fixed = Vec::new();
    for order in ORDERS {
        let order_is_not_bytewise = [put_related_keys(), vec![sorted("".into(), order)]].concat();
        let limit_counts_deleted_keys = vec![
            fill("/a".into(), PAST_U8),
            delete("/a0".into()),
            delete("/a99".into()),
            first("/a".into(), order, 1),
            first("/a".into(), order, u8::MAX),
        ];
        fixed.extend([order_is_not_bytewise, limit_counts_deleted_keys]);
    }
    compare(property, script(steps, 24), fixed)
}

/// R6: with `keys_only`, a read returns keys without their values.
pub fn keys_only_leaves_values_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => puts(key()), 1 => prefix().prop_map(keys_only)];
    let stored_value_is_emptied = vec![put("/a".into(), 1), keys_only("/".into()), get("/a".into())];
    compare(property, script(steps, 12), vec![stored_value_is_emptied])
}

/// R4, R6: `revision`, `prefix`, `limit`, `keys_only` and `sort_order` work together and return
/// complete entries.
pub fn read_options_can_be_combined(property: &mut PropertyRunner<Script>) -> Verdict {
    let history = vec![
        rewrite("/a".into(), 2),
        fill("/a".into(), 3),
        erase("/a0".into()),
        write("/a".into(), 9),
        erase("/a2".into()),
        write("/a3".into(), 0),
    ];

    let mut scripts = Vec::new();
    for moment in [NO_MOMENT, 2, 6] {
        let mut steps = history.clone();
        for options in all_queries(moment) {
            steps.push(query("/a".into(), options));
        }
        scripts.push(steps);
    }
    property.every(shrink::if_short(scripts), matches_reference)
}

/// Returns every combination of read options at the moment `at`.
fn all_queries(at: Moment) -> Vec<Query> {
    let mut queries = Vec::new();
    for order in ORDERS {
        for keys_only in [false, true] {
            for limit in [None, Some(2)] {
                for prefix in [false, true] {
                    queries.push(Query {
                        prefix,
                        at,
                        limit,
                        keys_only,
                        order,
                    });
                }
            }
        }
    }
    queries
}

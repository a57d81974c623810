//! Checks of current keys: values, versions, revisions and prefixes.

use ex09_protocol::{Order, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::{CASES, MANY_KEYS, PAST_U8, key, one_of_two, prefix, related_keys, script, value};

fn putting() -> impl Strategy<Value = Step> {
    (key(), value()).prop_map(|(key, value)| put(key, value))
}

/// Writes each related key, then runs `step` on each.
pub fn on_related_keys(step: fn(String) -> Step) -> Vec<Step> {
    (0..)
        .zip(related_keys())
        .map(|(value, key)| put(key, value))
        .chain(related_keys().into_iter().map(step))
        .collect()
}

/// Generates commits whose revisions are recorded.
fn committing() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (key(), value()).prop_map(|(key, value)| write(key, value)),
        1 => key().prop_map(erase),
    ]
}

/// R1: `get` returns the last value written, or `KeyNotFound` for an absent key.
pub fn reads_see_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => putting(), 1 => key().prop_map(delete), 2 => key().prop_map(get)];
    let examples = [
        on_related_keys(get),
        [vec![255, 0, 10], Vec::new(), vec![7; 65_537]]
            .map(|value| [put_bytes("/a".into(), value), get("/a".into())])
            .concat(),
    ];
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R1: `delete` removes a key or a prefix, and counts and returns the removed keys.
pub fn deletions_are_counted_and_returned(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => putting(),
        1 => key().prop_map(delete),
        1 => prefix().prop_map(delete_prefix),
        1 => prefix().prop_map(delete_with_prev_kvs),
        1 => key().prop_map(get),
    ];
    let examples = [
        on_related_keys(delete),
        on_related_keys(delete_prefix),
        vec![
            rewrite("/a".into(), 2),
            fill("/b".into(), PAST_U8),
            delete_with_prev_kvs("".into()),
            delete_prefix("/".into()),
        ],
        vec![
            fill("/a".into(), MANY_KEYS),
            delete_prefix("/a".into()),
            delete_prefix("/a".into()),
        ],
    ];
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R1: with `prev_kv`, `put` returns the entry that it replaced.
pub fn put_with_prev_kv_returns_the_previous_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = (one_of_two(), value()).prop_map(|(key, value)| put_with_prev_kv(key, value));
    let steps = prop_oneof![2 => asking, 1 => putting(), 1 => one_of_two().prop_map(delete)];
    let examples = [vec![
        rewrite("/a".into(), 3),
        put_with_prev_kv("/a".into(), 2),
        put_bytes("/a".into(), Vec::new()),
        put_with_prev_kv("/a".into(), 0),
    ]];
    property
        .cases(CASES)
        .forall(script(steps, 16), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R1: with `ignore_value`, `put` does nothing if and only if the key already has that value.
pub fn put_with_ignore_value_skips_an_unchanged_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => (one_of_two(), value()).prop_map(|(key, value)| put(key, value)),
        2 => (one_of_two(), value()).prop_map(|(key, value)| put_if_changed(key, vec![value])),
        1 => one_of_two().prop_map(delete),
        2 => one_of_two().prop_map(version),
        1 => one_of_two().prop_map(get),
    ];
    let values = [
        vec![],
        vec![],
        vec![1],
        vec![1, 0],
        vec![1, 2],
        vec![1],
        vec![254],
        vec![255],
        vec![65],
        vec![97],
        vec![7; 70],
        [vec![7; 69], vec![8]].concat(),
        vec![],
    ];
    let examples = [values
        .map(|value| [put_if_changed("/a".into(), value), version("/a".into())])
        .concat()];
    property
        .cases(CASES)
        .forall(script(steps, 20), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R2: each commit has a greater revision than all before it.
pub fn revisions_rise_with_each_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [vec![
        write("/a".into(), 0),
        write("/a".into(), 0),
        erase("/a".into()),
        fill("/a".into(), 2),
        erase_prefix("/".into()),
        rewrite("/a".into(), PAST_U8),
        revisions(),
    ]];
    property
        .cases(CASES)
        .forall(
            with_suffix(script(committing(), 20), &[revisions()]),
            revisions_increase,
        )
        .and_then(|| property.every(shrink::if_short(examples), revisions_increase))
}

fn revisions_increase(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, seen) in case.steps() {
        if let Response::write(false) = seen {
            return Err(Violation::wrong_value(at, true, false));
        }
        if let Response::revisions(revisions) = seen {
            if let Some(pair) = revisions.windows(2).find(|pair| pair[0] >= pair[1]) {
                return Err(Violation::new(at, format!("a revision above {}", pair[0]), pair[1]));
            }
            if revisions.first() == Some(&0) {
                return Err(Violation::new(at, "revisions above 0", 0));
            }
        }
    }
    Ok(())
}

/// R2: the current revision is that of the last commit; a read creates no revision.
pub fn the_current_revision_is_the_last_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    // Only existing keys are deleted, because deleting an absent key may or may not create a
    // revision.
    let committing = (key(), value(), any::<bool>()).prop_map(|(key, value, erased)| {
        let erasing = erased.then(|| erase(key.clone()));
        [write(key, value)].into_iter().chain(erasing).collect::<Vec<Step>>()
    });
    let steps = prop_oneof![
        2 => committing,
        1 => key().prop_map(|key| vec![get(key)]),
        2 => Just(vec![current_revision()]),
    ];
    let examples = [vec![
        fill("/a".into(), 130),
        erase_prefix("/".into()),
        current_revision(),
    ]];
    property
        .cases(CASES)
        .forall(vec(steps, 1..16).prop_map(|steps| steps.concat()), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R3: the version is 1 when a key is created, also when it is created again, and rises by 1 with
/// each put.
pub fn version_counts_the_puts_since_creation(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => (one_of_two(), value()).prop_map(|(key, value)| put(key, value)),
        1 => one_of_two().prop_map(delete),
        2 => one_of_two().prop_map(version),
    ];
    let examples = [vec![
        rewrite("/a".into(), MANY_KEYS),
        version("/a".into()),
        delete_prefix("/".into()),
        rewrite("/a".into(), 2),
        version("/a".into()),
    ]];
    property
        .cases(CASES)
        .forall(script(steps, 20), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R3, R2: a key carries the revision of the commit that created it and of the last that wrote it.
pub fn key_records_its_create_and_mod_revision(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => committing(), 1 => key().prop_map(created), 1 => key().prop_map(modified)];
    let examples = [vec![
        rewrite("/a".into(), PAST_U8),
        created("/a".into()),
        modified("/a".into()),
        erase("/a".into()),
        rewrite("/a".into(), 3),
        created("/a".into()),
        modified("/a".into()),
    ]];
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R6: a prefix read returns and counts exactly the keys that start with the prefix.
pub fn prefix_get_returns_exactly_the_matching_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    // Keys just inside and outside a prefix, where a computed bound goes wrong.
    let neighbours = select(vec!["/a/\u{10ffff}", "/a/é", "/a.", "/a/a", "/`", "/"]).prop_map(str::to_owned);
    let writing = (prop_oneof![2 => key(), 1 => neighbours], value()).prop_map(|(key, value)| put(key, value));
    let steps = prop_oneof![
        4 => writing,
        1 => key().prop_map(delete),
        2 => prefix().prop_map(list),
        1 => prefix().prop_map(count),
    ];
    let examples = [
        on_related_keys(list),
        vec![put("/a0".into(), 0), put("/a/é".into(), 0), list("/a/".into())],
        vec![fill("/a".into(), MANY_KEYS), count("/a".into()), list("".into())],
    ];
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R6: keys are sorted as requested, and `limit` keeps the first ones.
pub fn prefix_get_applies_sort_order_and_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let order = || select(vec![Order::Ascend, Order::Descend]);
    let steps = prop_oneof![
        4 => putting(),
        1 => (prefix(), order()).prop_map(|(prefix, order)| sorted(prefix, order)),
        1 => (prefix(), order(), 1..5_u8).prop_map(|(prefix, order, limit)| first(prefix, order, limit)),
    ];
    let examples = [Order::Ascend, Order::Descend].into_iter().flat_map(|order| {
        [
            related_keys()
                .into_iter()
                .map(|key| put(key, 0))
                .chain([sorted("".into(), order)])
                .collect(),
            vec![
                fill("/a".into(), PAST_U8),
                delete("/a0".into()),
                delete("/a99".into()),
                first("/a".into(), order, 1),
                first("/a".into(), order, 255),
            ],
        ]
    });
    property
        .cases(CASES)
        .forall(script(steps, 24), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R6: with `keys_only`, a read returns keys without their values.
pub fn keys_only_leaves_values_out(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => putting(), 1 => prefix().prop_map(keys_only)];
    let examples = [vec![put("/a".into(), 1), keys_only("/".into()), get("/a".into())]];
    property
        .cases(CASES)
        .forall(script(steps, 12), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

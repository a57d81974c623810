//! Checks of `MetadataMap`.

use ex16_protocol::{Script, Step, steps};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

const LOWER_CASE_KEYS: &[&str] = &["auth", "x-tenant", "authorization"];
const MIXED_CASE_KEYS: &[&str] = &["auth", "Auth", "AUTH", "x-tenant", "X-Tenant", "X-TENANT"];
const ORDINARY_VALUES: &[&str] = &["a", "A", "b", "a, b"];
const VALUES: &[&str] = &["a", "A", "b", "a, b", ""];

/// R2: `MetadataMap::get` returns the last value that `insert` gave to that key.
pub fn metadata_get_returns_the_last_inserted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = inserts_and_gets(LOWER_CASE_KEYS, ORDINARY_VALUES).prop_map(|later_steps| {
        let mut script = Vec::from_iter(LOWER_CASE_KEYS.iter().map(|key| insert(key, "first")));
        script.extend(later_steps);
        script
    });
    property.cases(64).forall(scripts, matches_reference)
}

/// R2: `MetadataMap::get` returns `None` for a missing key, and not for a key with an empty value.
pub fn metadata_get_returns_none_only_for_a_missing_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for inserted_key in LOWER_CASE_KEYS {
        let mut script = vec![get(inserted_key), insert(inserted_key, "")];
        script.extend(LOWER_CASE_KEYS.iter().copied().map(get));
        scripts.push(script);
    }
    property.every(scripts, matches_reference)
}

/// R2: `MetadataMap::get` finds a key with capitals under the spelling that `insert` was given.
pub fn metadata_get_finds_a_key_with_capitals(property: &mut PropertyRunner<Script>) -> Verdict {
    // A script uses one spelling, so the result is the same whether or not keys ignore case.
    let scripts = ["Auth", "X-TENANT"].map(|key| vec![insert(key, "a"), get(key)]);
    property.every(scripts, matches_reference)
}

/// R11: `get` returns the last value that `insert` gave to the key, whatever the key's ASCII case.
pub fn metadata_keys_ignore_case(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(inserts_and_gets(MIXED_CASE_KEYS, VALUES), matches_reference)
}

/// R11: `append` adds a value, `insert` replaces all, `get` gives the first and `get_all` all; keys
/// ignore case.
pub fn metadata_append_keeps_every_value_of_a_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let entries = || (select(MIXED_CASE_KEYS), select(VALUES));
    let step = prop_oneof![
        1 => entries().prop_map(|(key, value)| insert(key, value)),
        3 => entries().prop_map(|(key, value)| append(key, value)),
        1 => select(MIXED_CASE_KEYS).prop_map(get),
        2 => select(MIXED_CASE_KEYS).prop_map(get_all),
    ];

    property.cases(96).forall(vec(step, 1..14), matches_reference)
}

/// Generates calls to `insert` and `get` with these `keys` and `values`.
fn inserts_and_gets(
    keys: &'static [&'static str],
    values: &'static [&'static str],
) -> impl Strategy<Value = Vec<Step>> {
    let insertion = (select(keys), select(values)).prop_map(|(key, value)| insert(key, value));
    vec(prop_oneof![insertion, select(keys).prop_map(get)], 1..10)
}

fn insert(key: &str, value: &str) -> Step {
    steps::insert(key.to_owned(), value.to_owned())
}

fn append(key: &str, value: &str) -> Step {
    steps::append(key.to_owned(), value.to_owned())
}

fn get(key: &str) -> Step {
    steps::value(key.to_owned())
}

fn get_all(key: &str) -> Step {
    steps::values(key.to_owned())
}

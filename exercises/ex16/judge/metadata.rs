//! Checks of `MetadataMap`.

use ex16_protocol::{Script, Step, steps};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

const LOWER_CASE_KEYS: &[&str] = &["auth", "x-tenant", "authorization"];
const MIXED_CASE_KEYS: &[&str] = &["auth", "Auth", "AUTH", "x-tenant", "X-Tenant", "X-TENANT"];
const VALUES: &[&str] = &["a", "A", "b", "a, b", ""];

/// R2: `MetadataMap::get` returns the last value that `insert` gave to that key, or `None`.
pub fn metadata_get_returns_the_last_inserted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = inserts_and_gets(LOWER_CASE_KEYS);
    property.cases(64).forall(scripts, matches_reference)
}

/// R11: `get` returns the last value that `insert` gave to the key, whatever the key's ASCII case.
pub fn metadata_keys_ignore_case(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(inserts_and_gets(MIXED_CASE_KEYS), matches_reference)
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

/// Generates calls to `insert` and `get` with these `keys`.
fn inserts_and_gets(keys: &'static [&'static str]) -> impl Strategy<Value = Vec<Step>> {
    let insertion = (select(keys), select(VALUES)).prop_map(|(key, value)| insert(key, value));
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

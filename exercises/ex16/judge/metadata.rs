//! Checks of `MetadataMap`.

use ex16_protocol::{Script, Step, steps};
use judge::{PropertyRunner, Verdict, generators::related_names, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::LONG;

/// More keys or values than a `u8` counts.
const PAST_U8: usize = 260;
/// So many two-byte characters exceed 16 KiB.
const PAST_16_KIB: usize = 9000;

const LOWER_CASE_KEYS: &[&str] = &["auth", "x-tenant", "trace"];
const MIXED_CASE_KEYS: &[&str] = &["auth", "Auth", "AUTH", "x-tenant", "X-Tenant", "X-TENANT"];
const VALUES: &[&str] = &["", "a", "A", "b", "a, b", " é "];

/// R2: `get` returns the last value inserted under that key.
pub fn metadata_get_returns_the_last_inserted_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut related_keys = related_names("auth");
    related_keys.retain(|key| key != "AUTH");
    related_keys.extend(["a-b", "a_b", "a^", "a~", "auth-bin", "grpc-timeout", "content-type"].map(String::from));
    related_keys.extend(["k".repeat(LONG), "k".repeat(LONG + 1)]);
    let keys_are_compared_inexactly = write_and_read(&related_keys);

    let many_keys = Vec::from_iter((0..PAST_U8).map(|number| format!("k{number}")));
    let full_map_loses_keys = write_and_read(&many_keys);

    let mut value_is_altered = Vec::new();
    for value in [
        "",
        " A, b;c=d: ",
        "100% \"é\" \\ %20",
        "two\nlines",
        &"é".repeat(PAST_16_KIB),
    ] {
        value_is_altered.extend([insert("k", value), get("k")]);
    }

    let fixed = vec![keys_are_compared_inexactly, full_map_loses_keys, value_is_altered];
    check(property.cases(64), inserts_and_gets(LOWER_CASE_KEYS), fixed)
}

/// R2: metadata keys ignore ASCII case.
pub fn metadata_keys_ignore_case(property: &mut PropertyRunner<Script>) -> Verdict {
    let lower = String::from_iter('a'..='z').repeat(3);
    let upper = lower.to_uppercase();
    let some_letters_keep_their_case = vec![insert(&upper, "a"), get(&lower), insert(&lower, "b"), get(&upper)];

    check(
        property.cases(64),
        inserts_and_gets(MIXED_CASE_KEYS),
        vec![some_letters_keep_their_case],
    )
}

/// R2, R16: `append` adds a value, `get` finds the first, `get_all` all in order, and `insert`
/// replaces them.
pub fn metadata_append_keeps_every_value_of_a_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let entries = || (select(LOWER_CASE_KEYS), select(VALUES));
    let step = prop_oneof![
        1 => entries().prop_map(|(key, value)| insert(key, value)),
        3 => entries().prop_map(|(key, value)| append(key, value)),
        1 => select(LOWER_CASE_KEYS).prop_map(get),
        2 => select(LOWER_CASE_KEYS).prop_map(get_all),
    ];

    let one_method_keeps_the_case = vec![
        append("Auth", "b"),
        append("AUTH", "a"),
        append("auth", "a"),
        get_all("aUth"),
        get("auth"),
        insert("auth", "b"),
        get_all("Auth"),
        append("Auth", "c"),
        get_all("auth"),
    ];
    let values_are_joined_or_keys_numbered = vec![
        append("k", "a"),
        append("k1", "b, c"),
        append("k1", ""),
        append("k1", "d"),
        get_all("k"),
        insert("k", "e"),
        get_all("k1"),
    ];
    let mut full_key_loses_values = Vec::from_iter((0..PAST_U8).map(|number| append("k", &number.to_string())));
    full_key_loses_values.extend([get_all("k"), get("k")]);

    let fixed = vec![
        one_method_keeps_the_case,
        values_are_joined_or_keys_numbered,
        full_key_loses_values,
    ];
    check(property.cases(96), vec(step, 1..14), fixed)
}

/// Compares the submission with the reference on the `generated` and the `fixed` scripts.
fn check(
    property: &mut PropertyRunner<Script>,
    generated: impl Strategy<Value = Vec<Step>>,
    fixed: Vec<Vec<Step>>,
) -> Verdict {
    let verdict = property.forall(generated, matches_reference);
    verdict.and_then(|| property.every(shrink::if_short(fixed), matches_reference))
}

/// Generates calls to `insert` and `get` with these `keys`.
fn inserts_and_gets(keys: &'static [&'static str]) -> impl Strategy<Value = Vec<Step>> {
    let insertion = (select(keys), select(VALUES)).prop_map(|(key, value)| insert(key, value));
    vec(prop_oneof![insertion, select(keys).prop_map(get)], 1..10)
}

/// Returns a script that inserts each of the `keys` with itself as its value, and then reads all.
fn write_and_read(keys: &[String]) -> Vec<Step> {
    let writes = keys.iter().map(|key| insert(key, key));
    let reads = keys.iter().map(|key| get(key));
    writes.chain(reads).collect()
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

//! The keys of the in-memory etcd, without leases.

use ex29_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::scenarios::keys::{self, for_each_key, put_related_keys};
use crate::judge::shorthand::put_a;
use crate::judge::{CASES, PAST_A_PAGE, one_of};

/// Keys of which some are prefixes of others.
const NESTED_KEYS: &[&str] = &["a", "a/", "a/b", "a/b/c", "ab", "b", "é", "/services/web"];

/// Generates a value, which may be empty or not ASCII.
pub fn value() -> impl Strategy<Value = String> {
    prop_oneof![Just(String::new()), "[a-z ]{1,6}", Just("10.0.0.1:80 é".to_owned())]
}

/// Generates a `put` of one of `keys`.
pub fn put_one_of(keys: &'static [&'static str]) -> impl Strategy<Value = Step> {
    (one_of(keys), value()).prop_map(|(key, value)| put(key, value))
}

/// R1: `get` returns the last value written to the key, through any clone of the client.
pub fn get_returns_the_last_value_written(property: &mut PropertyRunner<Script>) -> Verdict {
    const KEYS: &[&str] = &["a", "a/b", "é"];

    let step = prop_oneof![put_one_of(KEYS), one_of(KEYS).prop_map(get)];
    let verdict = property.cases(CASES).forall(vec(step, 1..14), matches_reference);
    verdict.and_then(|| property.every(keys::altered_values_and_keys(), matches_reference))
}

/// R1, R14: `delete` removes exactly its key and returns whether it existed.
pub fn delete_returns_whether_the_key_existed(property: &mut PropertyRunner<Script>) -> Verdict {
    const KEYS: &[&str] = &["a", "a/b", "b"];

    let step = prop_oneof![
        put_one_of(KEYS),
        one_of(KEYS).prop_map(delete),
        one_of(KEYS).prop_map(get)
    ];

    let mut related_keys_are_confused = put_related_keys();
    related_keys_are_confused.push(put_a(""));
    related_keys_are_confused.extend(for_each_key(delete));
    related_keys_are_confused.push(all_keys());
    related_keys_are_confused.extend(put_related_keys());
    related_keys_are_confused.extend(for_each_key(get));

    let verdict = property.cases(CASES).forall(vec(step, 1..12), matches_reference);
    verdict.and_then(|| property.every([related_keys_are_confused], matches_reference))
}

/// R2: `get_prefix` finds all keys that begin with the prefix, and no others.
pub fn get_prefix_returns_exactly_the_matching_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let writes = vec(put_one_of(NESTED_KEYS), 0..10);
    let some_prefix = prop_oneof![8 => one_of(NESTED_KEYS), 1 => Just(String::new())];
    let reads = vec(some_prefix.prop_map(prefix), 1..4);
    let scripts = (writes, reads).prop_map(|(writes, reads)| [writes, reads].concat());

    let prefix_matches_wrongly = [keys::prefix_matches_wrongly(), vec![all_keys()]].concat();
    let only_one_page_is_listed = vec![put_many(PAST_A_PAGE), prefix("k".into())];

    let verdict = property.cases(CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every([prefix_matches_wrongly, only_one_page_is_listed], matches_reference))
}

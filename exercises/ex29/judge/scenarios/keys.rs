//! Fixed scripts for the keys of etcd and Consul.

use ex29_protocol::{Step, steps::*};
use judge::generators::related_names;

use super::Scripts;
use crate::judge::shorthand::{get_a, put_a};

/// More bytes than a length of 16 bits can count.
pub const LONG_VALUE_BYTES: usize = 65_537;
/// More bytes than a length of 8 bits can count.
const LONG_KEY_BYTES: usize = 260;

/// Returns keys that normalisation, truncation or prefix matching would confuse with each other.
fn related_keys() -> Vec<String> {
    let paths = ["a/", "a/b", "a//b", "b/a", "a*"];
    let past_a_computed_bound = ["a~", "aé", "a\u{7f}", "a¿", "aÀ", "a\u{10ffff}z"];
    let long_start = "k".repeat(LONG_KEY_BYTES);

    let mut keys = related_names("a");
    keys.extend(paths.map(String::from));
    keys.extend(past_a_computed_bound.map(String::from));
    keys.push(format!("{long_start}1"));
    keys.push(format!("{long_start}2"));
    keys
}

/// Returns the etcd `step` for each related key, and for a key with a leading slash.
pub fn for_each_key(step: fn(String) -> Step) -> Vec<Step> {
    let mut keys = related_keys();
    keys.push("/a".into());
    keys.into_iter().map(step).collect()
}

/// Writes a distinct value to each related key of etcd.
pub fn put_related_keys() -> Vec<Step> {
    for_each_key(|key| put(key.clone(), key))
}

/// Returns scripts that overwrite an etcd key with unusual values, and read related keys.
pub fn altered_values_and_keys() -> Scripts {
    let long_value = "x".repeat(LONG_VALUE_BYTES);
    let mut value_is_altered = Vec::new();
    for value in ["x", "X", "", " x\n", "\0é🦀", &long_value] {
        value_is_altered.extend([put_a(value), get_a()]);
    }

    let keys_are_confused = [put_related_keys(), for_each_key(get)].concat();
    vec![value_is_altered, keys_are_confused]
}

/// Returns a script that reads each related key as a prefix.
pub fn prefix_matches_wrongly() -> Vec<Step> {
    [put_related_keys(), for_each_key(prefix)].concat()
}

/// Returns a script that writes a distinct value to each related key of Consul, and reads them all.
/// No key starts with a slash, which Consul may treat as part of the path.
pub fn consul_keys_are_confused() -> Vec<Step> {
    let mut script = Vec::new();
    for key in related_keys() {
        script.push(kv_put(key.clone(), key.into_bytes()));
    }
    script.extend(related_keys().into_iter().map(kv_get));
    script
}

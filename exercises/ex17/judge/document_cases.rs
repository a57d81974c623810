//! The keys and values of documents: generators, and lists of similar and extreme cases.

use ex17_protocol::{Datum, Step};
use judge::generators::related_names;
use proptest::{collection::btree_map, collection::vec, prelude::*, sample::select};

use crate::judge::MANY;

/// The keys of generated scripts.
pub const KEYS: [&str; 2] = ["x", "y"];

pub fn key() -> impl Strategy<Value = String> {
    select(&KEYS).prop_map(str::to_owned)
}

/// Returns keys that an inexact comparison confuses, or that a document may treat specially.
fn similar_keys() -> Vec<String> {
    const LONG_PREFIX: usize = 299;

    let mut keys = related_names("key");
    keys.extend(["", "key/id", "_key", "key\0", "1", "01", "é", "è", "🦀"].map(String::from));

    let prefix = "x".repeat(LONG_PREFIX);
    keys.extend([format!("{prefix}1"), format!("{prefix}2")]);
    keys
}

/// Returns a script that reads each of many similar keys, and then writes a number of its own under
/// that key. The steps `afterwards` follow, and finally a read of every key. `put` and `get` build
/// the writes and the reads.
pub fn confuses_similar_keys(put: fn(String, u32) -> Step, get: fn(String) -> Step, afterwards: &[Step]) -> Vec<Step> {
    let mut script = Vec::new();
    for (key, number) in similar_keys().into_iter().zip(1..) {
        script.extend([get(key.clone()), put(key, number)]);
    }

    script.extend_from_slice(afterwards);
    script.extend(similar_keys().into_iter().map(get));
    script
}

/// Generates a value that is neither a list nor a map.
pub fn scalar() -> BoxedStrategy<Datum> {
    prop_oneof![
        Just(Datum::Null),
        any::<bool>().prop_map(Datum::Bool),
        any::<i64>().prop_map(Datum::Int),
        any::<i32>().prop_map(|eighths| Datum::Float(f64::from(eighths) / 8.0)),
        select(vec!["", "x", "é\n\""]).prop_map(|text| Datum::String(text.to_owned())),
    ]
    .boxed()
}

/// Generates a list of up to two of the `values`.
pub fn list_of(values: BoxedStrategy<Datum>) -> impl Strategy<Value = Datum> {
    vec(values, 0..3).prop_map(Datum::List)
}

/// Generates a map with up to two of the `values`.
pub fn map_of(values: BoxedStrategy<Datum>) -> impl Strategy<Value = Datum> {
    btree_map(key(), values, 0..3).prop_map(Datum::Map)
}

/// Generates mostly nested lists and maps, and rarely a scalar.
pub fn nested_value() -> impl Strategy<Value = Datum> {
    const MAX_DEPTH: u32 = 3;
    const TOTAL_SIZE: u32 = 12;
    const SIZE_OF_A_COLLECTION: u32 = 3;

    let collection_of = |inner: BoxedStrategy<Datum>| prop_oneof![list_of(inner.clone()), map_of(inner)];
    scalar().prop_recursive(MAX_DEPTH, TOTAL_SIZE, SIZE_OF_A_COLLECTION, collection_of)
}

/// Generates a scalar or a nested value, equally often.
pub fn any_value() -> impl Strategy<Value = Datum> {
    prop_oneof![nested_value(), scalar()]
}

fn map_with(key: &str, value: Datum) -> Datum {
    Datum::Map([(key.to_owned(), value)].into())
}

fn list_with(numbers: &[i64]) -> Datum {
    Datum::List(numbers.iter().copied().map(Datum::Int).collect())
}

/// Returns extreme values of every kind. Neighbours in the list are often similar.
pub fn extreme_values() -> Vec<Datum> {
    const LONG_LIST: usize = 300;
    const DEPTH: usize = 40;

    let mut values = vec![
        Datum::Int(i64::MIN),
        Datum::Int(i64::MAX),
        Datum::Int(i64::MAX - 1),
        Datum::Null,
        Datum::Bool(false),
        Datum::Int(0),
    ];
    values.extend([0.0, -0.0, 1e-300, 0.1, f64::MAX, f64::INFINITY, f64::NAN].map(Datum::Float));
    values.extend([" a\0🦀 ".to_owned(), "é".repeat(MANY as usize), String::new()].map(Datum::String));
    values.extend([
        map_with("a", Datum::Null),
        map_with("b", Datum::Null),
        Datum::Map([].into()),
    ]);
    values.extend([2, LONG_LIST, 0].map(|length| Datum::List(vec![Datum::Null; length])));

    let mut deeply_nested = Datum::Int(1);
    for _ in 0..DEPTH {
        deeply_nested = Datum::List(vec![deeply_nested]);
    }
    values.push(deeply_nested);
    values
}

/// Returns a sequence of values, each of which a wrong `put` could combine with its predecessor, or
/// skip as unchanged.
pub fn successive_values() -> Vec<Datum> {
    let mut values = vec![
        map_with("a", Datum::Int(1)),
        map_with("b", Datum::Int(1)),
        Datum::Null,
        list_with(&[1]),
        list_with(&[2]),
        list_with(&[]),
    ];
    for [first, second] in close_values() {
        values.extend([first.clone(), second, first]);
    }
    values
}

/// Returns pairs of values that an inexact comparison takes for equal.
pub fn close_values() -> Vec<[Datum; 2]> {
    vec![
        [Datum::Int(1), Datum::Float(1.0)],
        [Datum::Int(1), Datum::String("1".into())],
        [Datum::Int(i64::MAX), Datum::Int(i64::MAX - 1)],
        [Datum::String("a".into()), Datum::String("A".into())],
        [Datum::String(String::new()), Datum::Bool(false)],
        [Datum::Float(0.25), Datum::Float(0.5)],
        [Datum::Float(f64::NAN), Datum::Float(1.0)],
        [list_with(&[0, 1]), list_with(&[0, 2])],
        [list_with(&[0, 1]), list_with(&[0])],
        [map_with("a", Datum::Int(1)), map_with("a", Datum::Int(2))],
        [map_with("a", Datum::Int(1)), map_with("b", Datum::Int(1))],
    ]
}

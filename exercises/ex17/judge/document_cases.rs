//! Fixed scripts for documents: similar keys, extreme values and long histories.

use ex17_protocol::{Datum, Response, Script, Step, steps::*};
use judge::generators::related_names;
use judge::replicas::histories::OLD;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::Protocol;

use crate::judge::{MANY, READER, WRITER};

/// The number of keys among the writes of [`long_log`]: more than a `u8` counts.
const LOGGED_KEYS: u32 = 260;
/// The depth of the most deeply nested value.
const DEPTH: usize = 40;

/// Returns a script that writes many similar keys, reading each before and afterwards.
pub fn similar_keys(put: fn(String, u32) -> Step, get: fn(String) -> Step) -> Vec<Step> {
    let mut keys = related_names("key");
    keys.extend(["", "key/id", "_key", "key\0", "1", "01", "é", "è", "🦀"].map(String::from));
    keys.extend([1, 2].map(|last| format!("{last:x>300}")));
    let writes = keys
        .iter()
        .zip(1..)
        .flat_map(|(key, value)| [get(key.clone()), put(key.clone(), value)]);
    writes.chain(keys.iter().cloned().map(get)).collect()
}

/// Returns a script that reads an old key of an `AutoCommit` after many other writes.
pub fn long_log(read: Step) -> Vec<Step> {
    vec![
        commit_put(WRITER, "x".into(), 1),
        commit_put(WRITER, "x".into(), 2),
        commit_put_many(WRITER, MANY, LOGGED_KEYS),
        read,
    ]
}

/// Helper: checks that each value replaces its predecessor in a list of similar and extreme values.
pub fn check_overwrites(property: &mut PropertyRunner<Script>) -> Verdict {
    let map = |key: &str| Datum::Map([(key.to_owned(), Datum::Null)].into());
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
    values.extend([map("a"), map("b"), Datum::Map([].into())]);
    values.extend([2, 300, 0].map(|length| Datum::List(vec![Datum::Null; length])));
    values.push((0..DEPTH).fold(Datum::Int(1), |inner, _| Datum::List(vec![inner])));
    values.windows(2).fold(Verdict::Passed, |verdict, pair| {
        let x = || "x".to_owned();
        let mut script = Vec::new();
        for (c, value) in (0..2).zip(pair) {
            script.extend([
                commit_hold(0, x(), value.clone()),
                commit_keys(0),
                document_hold(0, x(), value.clone()),
                document_held(0, x()),
                document_merge(c + 1, 0),
                document_held(c + 1, x()),
            ]);
        }
        verdict.and_then(|| property.every(shrink::never([&script]), prints_like_reference))
    })
}

/// Returns values that a write could combine with their predecessors, or skip as unchanged.
fn successive_values() -> Vec<Datum> {
    let map = |key: &str| Datum::Map([(key.to_owned(), Datum::Int(1))].into());
    let mut values = vec![
        map("a"),
        map("b"),
        Datum::Null,
        Datum::List(vec![Datum::Int(1)]),
        Datum::List(vec![Datum::Int(2)]),
        Datum::List(Vec::new()),
    ];
    for (one, other) in close_values() {
        values.extend([one.clone(), other, one]);
    }
    values
}

/// Helper: checks that a write to an `AutoCommit` replaces the old value whole, whatever its kind.
pub fn check_committed_overwrites(property: &mut PropertyRunner<Script>) -> Verdict {
    let write = |value: &Datum| commit_hold(WRITER, "x".into(), value.clone());
    let values = successive_values();
    let scripts = values.windows(2).map(|pair| pair.iter().map(write).collect::<Vec<_>>());
    property.every(shrink::never(scripts), shows_no_replaced_value)
}

/// Helper: checks that a merged write replaces the receiver's value whole, whatever its kind.
pub fn check_merged_overwrites(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = |value: &Datum| {
        [
            document_hold(WRITER, "x".into(), value.clone()),
            document_merge(WRITER, READER),
            document_merge(READER, WRITER),
            document_held(READER, "x".into()),
        ]
    };
    let values = successive_values();
    // With three writes, a value also comes back after it was replaced.
    let scripts = values
        .windows(3)
        .map(|writes| writes.iter().flat_map(round).collect::<Vec<_>>());
    property.every(shrink::never(scripts), shows_no_replaced_value)
}

/// Compares with the reference, but accepts a refused write, and a `Null` that reads as absent.
fn shows_no_replaced_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let is_harmless = match actual {
            Response::commit_hold(None) => true,
            Response::document_held(None) => *expected == Response::document_held(Some(Datum::Null)),
            _ => false,
        };
        // NaN differs from itself.
        let is_equal = Script::show(actual) == Script::show(expected);
        ensure!(is_harmless || is_equal, case.wrong_response(at));
    }
    Ok(())
}

/// Returns pairs of values that an inexact comparison takes for equal.
pub fn close_values() -> Vec<(Datum, Datum)> {
    let list = |value| Datum::List(vec![Datum::Int(0), value]);
    let map = |key: &str, value| Datum::Map([(key.to_owned(), Datum::Int(value))].into());
    vec![
        (Datum::Int(1), Datum::Float(1.0)),
        (Datum::Int(1), Datum::String("1".into())),
        (Datum::Int(i64::MAX), Datum::Int(i64::MAX - 1)),
        (Datum::String("a".into()), Datum::String("A".into())),
        (Datum::String(String::new()), Datum::Bool(false)),
        (Datum::Float(0.25), Datum::Float(0.5)),
        (Datum::Float(f64::NAN), Datum::Float(1.0)),
        (list(Datum::Int(1)), list(Datum::Int(2))),
        (list(Datum::Int(1)), Datum::List(vec![Datum::Int(0)])),
        (map("a", 1), map("a", 2)),
        (map("a", 1), map("b", 1)),
    ]
}

/// Returns the steps by which two documents exchange their states, and then read the key `x`.
pub fn exchange() -> [Step; 5] {
    [
        document_copy(WRITER, OLD),
        document_merge(WRITER, READER),
        document_merge(READER, OLD),
        document_held(WRITER, "x".into()),
        document_held(READER, "x".into()),
    ]
}

/// Compares responses as text, which distinguishes `0.0` from `-0.0`.
fn prints_like_reference(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (expected, actual) = (Script::show(&case.expected()[at]), Script::show(response));
        ensure!(
            expected == actual,
            Violation::wrong_value(at, format_args!("{expected}"), format_args!("{actual}"))
        );
    }
    Ok(())
}

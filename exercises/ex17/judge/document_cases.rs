//! Fixed scripts for documents: similar keys, extreme values and long histories.

use ex17_protocol::{Datum, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::Protocol;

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
        commit_put(0, "x".into(), 1),
        commit_put(0, "x".into(), 2),
        commit_put_many(0, 1100, 260),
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
    values.extend([" a\0🦀 ".to_owned(), "é".repeat(1100), String::new()].map(Datum::String));
    values.extend([map("a"), map("b"), Datum::Map([].into())]);
    values.extend([2, 300, 0].map(|length| Datum::List(vec![Datum::Null; length])));
    values.push((0..40).fold(Datum::Int(1), |inner, _| Datum::List(vec![inner])));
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

/// Helper: checks that a merged write replaces the receiver's value whole, whatever its kind.
pub fn check_merged_overwrites(property: &mut PropertyRunner<Script>) -> Verdict {
    let map = |key: &str| Datum::Map([(key.to_owned(), Datum::Null)].into());
    let values = [
        map("a"),
        map("b"),
        Datum::Null,
        Datum::List(vec![Datum::Null]),
        Datum::List(Vec::new()),
    ];
    let round = |value| {
        [
            document_hold(0, "x".into(), value),
            document_merge(0, 1),
            document_merge(1, 0),
            document_held(1, "x".into()),
        ]
    };
    property.every(shrink::never([values.map(round).concat()]), prints_like_reference)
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

//! `resolve_conflict` on pairs of values, in both argument orders.

use ex21_protocol::{Conflictable, OTHER_TIME, Resolver, Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::Case;
use crate::judge::scripts::*;

const SECOND: i64 = 1_000_000_000;
const RECENT: i64 = 1_700_000_000 * SECOND;

/// Pairs of increasing times: tiny gaps, carries, 1970, the future and the limits of 32-bit
/// seconds.
const TIMES: [(i64, i64); 9] = [
    (SECOND, 2 * SECOND),
    (0, 1_000_000),
    (RECENT, RECENT + 1),
    (SECOND - 1, SECOND),
    (-SECOND, 0),
    (-2 * SECOND, -SECOND),
    (RECENT, SECOND << 31),
    (RECENT, SECOND << 32),
    (SECOND << 32, SECOND << 33),
];
const ORIGINS: [(&str, &str); 5] = [
    ("l1", "l2"),
    ("l2", "l1"),
    ("l1", "l10"),
    ("l1", "L1"),
    ("eu-1", "us-1"),
];

/// Returns a script per combination of fields. Each resolves its pair in both orders.
fn pairs(rule: Resolver, times: &[(i64, i64)], origins: &[(&str, &str)]) -> Vec<Vec<Step>> {
    let new = |value: &str, origin: &str, nanos, version| Conflictable {
        value: value.into(),
        origin: origin.into(),
        nanos,
        version,
    };
    let contents = [
        ("a", 1, "b", 1),
        ("b", 3, "a", 1),
        ("a", 1, "a", 1),
        ("a", 1, "a", 2),
        ("a", 0, "", 1),
        ("", 1 << 53, "b", 2),
    ];
    let mut scripts = Vec::new();
    for time in times {
        for origin in origins {
            for (left, left_version, right, right_version) in contents {
                let (left, right) = (
                    new(left, origin.0, time.0, left_version),
                    new(right, origin.1, time.1, right_version),
                );
                scripts.push(vec![
                    resolve(rule, vec![left.clone(), right.clone()]),
                    resolve(rule, vec![right, left]),
                ]);
            }
        }
    }
    scripts
}

/// R12: `LastWriteWins` returns the value with the greater timestamp, unchanged.
pub fn last_write_wins_returns_the_later_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        pairs(Resolver::LastWrite, &TIMES, &ORIGINS[1..2]),
        pairs(Resolver::LastWrite, &TIMES[..3], &[("l1", "l2"), ("l1", "l1")]),
    ];
    property.every(scripts.concat(), resolves_correctly)
}

/// R12: on equal timestamps, `LastWriteWins` returns the same one of the two values in either
/// argument order.
pub fn timestamp_tie_break_ignores_argument_order(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        pairs(Resolver::LastWrite, &[(SECOND, SECOND)], &ORIGINS),
        resolves_correctly,
    )
}

/// R12: the winner of a tie does not depend on argument order, even if both values have the same
/// origin.
pub fn same_origin_tie_break_ignores_argument_order(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        pairs(Resolver::LastWrite, &[(SECOND, SECOND)], &[("l1", "l1")]),
        resolves_correctly,
    )
}

/// R13: a merge returns the function's result, the later timestamp and a version greater than both,
/// in either argument order.
pub fn custom_merge_combines_value_timestamp_and_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        pairs(Resolver::Sum, &TIMES, &ORIGINS[1..2]),
        pairs(Resolver::Sum, &[(0, 0), (0, 1)], &[("l1", "l2"), ("l1", "l1")]),
    ];
    property.every(scripts.concat(), resolves_correctly)
}

/// R12, R13: for writes of two leaders, `resolve_conflict` returns the text of the later one, or
/// the merge of both texts, and the same text in either argument order.
pub fn resolve_conflict_gives_all_leaders_the_same_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        pairs(Resolver::LastWrite, &TIMES, &ORIGINS[..2]),
        pairs(Resolver::LastWrite, &[(SECOND, SECOND)], &ORIGINS),
        pairs(Resolver::Sum, &[(0, 0), (0, 1)], &ORIGINS[..2]),
    ];
    property.every(scripts.concat(), |case| {
        let mut known = std::collections::BTreeMap::new();
        for (at, step, response) in case.steps() {
            let (Step::resolve { rule, values }, Response::resolve(Some(actual))) = (step, response) else {
                continue;
            };
            let [left, right] = values.as_slice() else { continue };
            if left.origin == right.origin {
                continue;
            }
            let allowed = match rule {
                Resolver::LastWrite => {
                    let latest = values.iter().filter(|value| value.nanos == left.nanos.max(right.nanos));
                    latest.map(|value| value.value.clone()).collect()
                }
                Resolver::Sum | Resolver::Union => vec![merged_text(left, right)],
            };
            let first = *known.entry((left.min(right), left.max(right))).or_insert(&actual.value);
            let expected = if !allowed.contains(&actual.value) {
                format!("a text among {allowed:?}")
            } else if *first != actual.value {
                format!("the text {first:?}, as with the arguments swapped")
            } else {
                continue;
            };
            let broken_rule = match rule {
                Resolver::LastWrite => {
                    "R12: the later value wins, and a tie does not depend on the order of the arguments."
                }
                Resolver::Sum | Resolver::Union => "R13: a merge returns the function's result for the two strings.",
            };
            return Err(Violation::new(at, expected, format!("{:?}", actual.value)).rule(broken_rule));
        }
        Ok(())
    })
}

/// Returns the result of [`Resolver::Sum`].
fn merged_text(left: &Conflictable, right: &Conflictable) -> String {
    let (left, right) = (&left.value, &right.value);
    format!("{}+{}", left.min(right), left.max(right))
}

/// Checks each result, and that swapping the arguments does not change it.
fn resolves_correctly(case: &Case<'_>) -> Result<(), Violation> {
    let mut known = std::collections::BTreeMap::new();
    for (at, step, response) in case.steps() {
        let (Step::resolve { rule, values }, Response::resolve(Some(actual))) = (step, response) else {
            continue;
        };
        let [left, right] = values.as_slice() else { continue };
        let (latest, version) = (left.nanos.max(right.nanos), left.version.max(right.version));
        let merged = merged_text(left, right);
        let first = *known.entry((left.min(right), left.max(right))).or_insert(actual);
        let expected = match rule {
            _ if actual.nanos == OTHER_TIME => {
                return Err(Violation::new(
                    at,
                    format!("the timestamp {latest} ns"),
                    "a timestamp that neither argument has",
                ));
            }
            _ if actual.nanos != latest => format!("the later timestamp, {latest} ns"),
            Resolver::LastWrite if !values.contains(actual) => "one of the two arguments, unchanged".into(),
            Resolver::Sum if actual.value != merged => format!("the value {merged:?}"),
            Resolver::Sum if actual.version <= version => format!("a version greater than {version}"),
            _ if first != actual => format!("{first:?}, as with the arguments swapped"),
            _ => continue,
        };
        return Err(Violation::new(at, expected, format!("{actual:?}")));
    }
    Ok(())
}

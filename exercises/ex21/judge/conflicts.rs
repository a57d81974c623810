//! `resolve_conflict` on pairs of values, in both argument orders.

use ex21_protocol::{Conflictable, OTHER_TIME, Resolver, Response, Script, Step};
use judge::{PropertyRunner, Verdict, Violation, ensure};

use crate::judge::Case;
use crate::judge::scripts::*;

/// Times in nanoseconds since 1970.
const MILLISECOND: i64 = 1_000_000;
const SECOND: i64 = 1_000 * MILLISECOND;
const RECENT: i64 = 1_700_000_000 * SECOND;

/// Pairs of increasing times: tiny gaps, carries, 1970, the future and the limits of 32-bit
/// seconds.
const DIFFERENT_TIMES: &[[i64; 2]] = &[
    [SECOND, 2 * SECOND],
    [0, MILLISECOND],
    [RECENT, RECENT + 1],
    [SECOND - 1, SECOND],
    [-SECOND, 0],
    [-2 * SECOND, -SECOND],
    [RECENT, SECOND << 31],
    [RECENT, SECOND << 32],
    [SECOND << 32, SECOND << 33],
];
const ORDINARY_TIMES: &[[i64; 2]] = &[[SECOND, 2 * SECOND], [0, MILLISECOND], [RECENT, RECENT + 1]];
const EQUAL_TIMES: &[[i64; 2]] = &[[SECOND, SECOND]];
const EQUAL_OR_CLOSE_TIMES: &[[i64; 2]] = &[[0, 0], [0, 1]];

/// The leaders that wrote the two values.
const ASCENDING: [&str; 2] = ["l1", "l2"];
const DESCENDING: [&str; 2] = ["l2", "l1"];
const SAME_ORIGIN: [&str; 2] = ["l1", "l1"];

/// Different leaders, including IDs that an inexact comparison confuses.
const DIFFERENT_ORIGINS: &[[&str; 2]] = &[ASCENDING, DESCENDING, ["l1", "l10"], ["l1", "L1"], ["eu-1", "us-1"]];

/// The text and the version of each of two values.
const CONTENTS: [[(&str, u64); 2]; 6] = [
    [("a", 1), ("b", 1)],
    [("b", 3), ("a", 1)],
    [("a", 1), ("a", 1)],
    [("a", 1), ("a", 2)],
    [("a", 0), ("", 1)],
    [("", 1 << 53), ("b", 2)],
];

/// Returns a script for each combination of `times`, `origins` and [`CONTENTS`]. Each script
/// resolves its two values in both orders.
fn pairs(resolver: Resolver, times: &[[i64; 2]], origins: &[[&str; 2]]) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for time in times {
        for origin in origins {
            for content in CONTENTS {
                let left = conflictable(content[0], origin[0], time[0]);
                let right = conflictable(content[1], origin[1], time[1]);

                let in_order = resolve(resolver, left.clone(), right.clone());
                let swapped = resolve(resolver, right, left);
                scripts.push(vec![in_order, swapped]);
            }
        }
    }
    scripts
}

fn conflictable((text, version): (&str, u64), origin: &str, nanos: i64) -> Conflictable {
    Conflictable {
        value: text.into(),
        origin: origin.into(),
        nanos,
        version,
    }
}

/// R12: `LastWriteWins` returns the value with the greater timestamp, unchanged.
pub fn last_write_wins_returns_the_later_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        pairs(Resolver::LastWrite, DIFFERENT_TIMES, &[DESCENDING]),
        pairs(Resolver::LastWrite, ORDINARY_TIMES, &[ASCENDING, SAME_ORIGIN]),
    ];
    property.every(scripts.concat(), resolves_correctly)
}

/// R12: on equal timestamps, `LastWriteWins` returns the same one of the two values in either
/// argument order.
pub fn timestamp_tie_break_ignores_argument_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = pairs(Resolver::LastWrite, EQUAL_TIMES, DIFFERENT_ORIGINS);
    property.every(scripts, resolves_correctly)
}

/// R12: the winner of a tie does not depend on argument order, even if both values have the same
/// origin.
pub fn same_origin_tie_break_ignores_argument_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = pairs(Resolver::LastWrite, EQUAL_TIMES, &[SAME_ORIGIN]);
    property.every(scripts, resolves_correctly)
}

/// R13: a merge returns the function's result, the later timestamp and a version greater than both,
/// in either argument order.
pub fn custom_merge_combines_value_timestamp_and_version(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        pairs(Resolver::Sum, DIFFERENT_TIMES, &[DESCENDING]),
        pairs(Resolver::Sum, EQUAL_OR_CLOSE_TIMES, &[ASCENDING, SAME_ORIGIN]),
    ];
    property.every(scripts.concat(), resolves_correctly)
}

/// R12, R13: for writes of two leaders, `resolve_conflict` returns the text of the later one, or
/// the merge of both texts, and the same text in either argument order.
pub fn resolve_conflict_gives_all_leaders_the_same_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        pairs(Resolver::LastWrite, DIFFERENT_TIMES, &[ASCENDING, DESCENDING]),
        pairs(Resolver::LastWrite, EQUAL_TIMES, DIFFERENT_ORIGINS),
        pairs(Resolver::Sum, EQUAL_OR_CLOSE_TIMES, &[ASCENDING, DESCENDING]),
    ];
    property.every(scripts.concat(), resolves_to_the_right_text)
}

/// Checks every field of each result, and that swapping the arguments does not change the result.
fn resolves_correctly(case: &Case<'_>) -> Result<(), Violation> {
    let calls = resolutions(case);
    for call in &calls {
        call.check_fields()?;

        if let Some(swapped) = call.earlier_swapped(&calls) {
            let expected = format!("{:?}, as with the arguments swapped", swapped.result);
            ensure!(call.result == swapped.result, call.violation(expected));
        }
    }
    Ok(())
}

/// Like [`resolves_correctly`], but checks only the text, and only for values of different leaders.
fn resolves_to_the_right_text(case: &Case<'_>) -> Result<(), Violation> {
    let mut calls = resolutions(case);
    calls.retain(|call| call.left.origin != call.right.origin);

    for call in &calls {
        let text = &call.result.value;
        let wrong_text = |expected: String| Violation::new(call.at, expected, format!("{text:?}")).rule(call.rule());

        let allowed = call.allowed_texts();
        ensure!(allowed.contains(text), wrong_text(format!("a text among {allowed:?}")));

        if let Some(swapped) = call.earlier_swapped(&calls) {
            let expected = format!("the text {:?}, as with the arguments swapped", swapped.result.value);
            ensure!(*text == swapped.result.value, wrong_text(expected));
        }
    }
    Ok(())
}

/// A call of `resolve_conflict`, and its result.
struct Resolution<'a> {
    /// The index of the step.
    at: usize,
    resolver: Resolver,
    left: &'a Conflictable,
    right: &'a Conflictable,
    result: &'a Conflictable,
}

/// Returns the calls of `resolve_conflict` in a script.
fn resolutions<'a>(case: &Case<'a>) -> Vec<Resolution<'a>> {
    let mut calls = Vec::new();
    for (at, step, response) in case.steps() {
        if let (Step::resolve { resolver, left, right }, Response::resolve(result)) = (step, response) {
            let resolver = *resolver;
            calls.push(Resolution {
                at,
                resolver,
                left,
                right,
                result,
            });
        }
    }
    calls
}

impl Resolution<'_> {
    /// Returns the earlier call among `calls` that has this call's arguments in the other order.
    fn earlier_swapped<'c>(&self, calls: &'c [Self]) -> Option<&'c Self> {
        calls.iter().find(|other| {
            let is_swapped = other.left == self.right && other.right == self.left;
            other.at < self.at && other.resolver == self.resolver && is_swapped
        })
    }

    /// Checks the timestamp, the text and the version of the result.
    fn check_fields(&self) -> Result<(), Violation> {
        let latest = self.latest_nanos();
        ensure!(
            self.result.nanos != OTHER_TIME,
            Violation::new(
                self.at,
                format!("the timestamp {latest} ns"),
                "a timestamp that neither argument has"
            )
        );
        ensure!(
            self.result.nanos == latest,
            self.violation(format!("the later timestamp, {latest} ns"))
        );

        if self.resolver == Resolver::LastWrite {
            let is_an_argument = self.result == self.left || self.result == self.right;
            ensure!(
                is_an_argument,
                self.violation("one of the two arguments, unchanged".into())
            );
            return Ok(());
        }

        let merged = self.merged_text();
        ensure!(
            self.result.value == merged,
            self.violation(format!("the value {merged:?}"))
        );

        let version = self.left.version.max(self.right.version);
        ensure!(
            self.result.version > version,
            self.violation(format!("a version greater than {version}"))
        );
        Ok(())
    }

    /// Returns the texts that the result may have. A tie of `LastWriteWins` allows two.
    fn allowed_texts(&self) -> Vec<String> {
        if self.resolver != Resolver::LastWrite {
            return vec![self.merged_text()];
        }

        let arguments = [self.left, self.right].into_iter();
        let latest = arguments.filter(|argument| argument.nanos == self.latest_nanos());
        latest.map(|argument| argument.value.clone()).collect()
    }

    fn latest_nanos(&self) -> i64 {
        self.left.nanos.max(self.right.nanos)
    }

    /// Returns the text that [`Resolver::Sum`] makes of the arguments.
    fn merged_text(&self) -> String {
        let mut texts = [self.left.value.as_str(), self.right.value.as_str()];
        texts.sort_unstable();
        texts.join("+")
    }

    /// Returns the requirement that determines the text of the result.
    fn rule(&self) -> &'static str {
        match self.resolver {
            Resolver::LastWrite => {
                "R12: the later value wins, and a tie does not depend on the order of the arguments."
            }
            Resolver::Sum | Resolver::Union => "R13: a merge returns the function's result for the two strings.",
        }
    }

    /// Returns the violation that the result is not the `expected` one.
    fn violation(&self, expected: String) -> Violation {
        Violation::new(self.at, expected, format!("{:?}", self.result))
    }
}

//! Compares the grader's verdicts with cargo's, and lists the differences that are allowed.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::combination::{Combination, Kind, Mistake};
use crate::course_tests::{FAILURE_TEST, IMPOSSIBLE_TEST, PANIC_TEST};
use crate::package::Work;

pub const PASSED: &str = "passed";
pub const FAILED: &str = "failed";
const NOT_COMPILED: &str = "not_compiled";

// The differences that `docs/public-checks.md` describes.
const SKIPPED: &str = "a test that the solution fails is skipped";
const TODO: &str = "`todo!()` does not satisfy `should_panic`";
const PARTIAL_CREDIT: &str = "a missing function costs only the tests that need it";

/// The verdict of each test as a scorecard writes it, by [`test_name`] or [`doctest_name`].
pub type Verdicts = BTreeMap<String, String>;

/// The result of comparing the submissions of one combination.
#[derive(Default)]
pub struct Comparison {
    /// The number of equal verdicts.
    pub equal: usize,
    /// The documented differences that occurred.
    pub documented: BTreeSet<&'static str>,
    /// Any other differences.
    pub problems: Vec<String>,
}

/// Returns the last part of a test's path.
pub fn test_name(path: &str) -> String {
    path.rsplit("::").next().unwrap_or(path).to_owned()
}

/// Returns a name for the example of an `item`, whichever module that is in.
pub fn doctest_name(item: &str) -> String {
    format!("example_of_{}", test_name(item))
}

/// Returns the exercise `id` of a scorecard, or null.
pub fn find_exercise<'a>(card: &'a Value, id: &str) -> &'a Value {
    let mut exercises = card["exercises"].as_array().into_iter().flatten();
    let exercise = exercises.find(|exercise| exercise["id"] == id);
    exercise.unwrap_or(&Value::Null)
}

/// Returns the verdicts of one exercise of a scorecard.
fn read_checks(exercise: &Value) -> Verdicts {
    let mut verdicts = Verdicts::new();
    for check in exercise["checks"].as_array().into_iter().flatten() {
        let id = check["id"].as_str().unwrap_or_default();
        let path = id.trim_start_matches("spec/");
        let name = match path.strip_prefix("doc::") {
            Some(example) => doctest_name(example.trim_end_matches("::1")),
            None => test_name(path),
        };
        let verdict = check["verdict"].as_str().unwrap_or_default();
        verdicts.insert(name, verdict.to_owned());
    }
    verdicts
}

/// Compares the right and the wrong submission. `graded` has their exercises of the scorecards, and
/// `summary` is what adoption printed about the exercise.
pub fn compare(
    combination: &Combination,
    cargo: &[Verdicts; 2],
    graded: [&Value; 2],
    summary: &str,
) -> Comparison {
    let mut comparison = Comparison::default();
    if let Some(problem) = check_generator(combination, cargo) {
        comparison.problems.push(problem.to_owned());
        return comparison;
    }

    for (index, work) in Work::BOTH.into_iter().enumerate() {
        let ours = read_checks(graded[index]);
        let mistake = (work == Work::Wrong).then_some(combination.mistake);

        // Cargo has no verdicts for work that does not compile, so the right work gives the tests.
        let tests: BTreeSet<&String> = cargo[0].keys().chain(ours.keys()).collect();

        for test in tests {
            let expected = cargo[index].get(test).map(String::as_str);
            let actual = ours.get(test).map(String::as_str);

            if expected == actual && actual.is_some() {
                comparison.equal += 1;
            } else if let Some(reason) = excuse(combination, mistake, test, expected, actual) {
                comparison.documented.insert(reason);
            } else {
                comparison.problems.push(format!(
                    "`{test}` of the {} work: {} under cargo, {} here",
                    work.name(),
                    expected.unwrap_or("not run"),
                    actual.unwrap_or("not graded"),
                ));
            }
        }
    }

    if comparison.documented.contains(SKIPPED) && !summary.contains(IMPOSSIBLE_TEST) {
        let problem = format!("adoption skips `{IMPOSSIBLE_TEST}` without naming it");
        comparison.problems.push(problem);
    }
    let [right, wrong] = graded.map(|exercise| exercise["percentage"].as_f64());
    if right != Some(100.0) || wrong >= right {
        let [right, wrong] = graded.map(|exercise| &exercise["percentage"]);
        let problem = format!("the right work gets {right} %, and the wrong work {wrong} %");
        comparison.problems.push(problem);
    }
    comparison
}

/// Returns the documented reason for which the `actual` verdict differs from cargo's, if any.
fn excuse(
    combination: &Combination,
    mistake: Option<Mistake>,
    test: &str,
    expected: Option<&str>,
    actual: Option<&str>,
) -> Option<&'static str> {
    if test == IMPOSSIBLE_TEST && actual.is_none() {
        return Some(SKIPPED);
    }

    let panics_in_test = test == PANIC_TEST && !combination.starts_program();
    let is_denied = expected == Some(PASSED) && actual == Some(FAILED);
    if mistake == Some(Mistake::Todo) && panics_in_test && is_denied {
        return Some(TODO);
    }

    let lacks_function = mistake == Some(Mistake::Missing) && expected.is_none();
    let is_allowed = actual == Some(verdict_without_double(combination, test));
    (lacks_function && is_allowed).then_some(PARTIAL_CREDIT)
}

/// Returns the verdict of `test` on work that lacks `double`. A program calls that function, so the
/// program's `main` is graded as `todo!()`, and always fails.
fn verdict_without_double(combination: &Combination, test: &str) -> &'static str {
    let calls_function = test.ends_with("double") || test.ends_with("square");
    let calls_through_program = combination.starts_program() && combination.kind != Kind::Unit;
    let starts_program = test.ends_with("program") || (calls_function && calls_through_program);
    let expects_failure = [FAILURE_TEST, PANIC_TEST].contains(&test);

    if starts_program && !expects_failure {
        FAILED
    } else if !starts_program && test.ends_with("double") {
        NOT_COMPILED
    } else {
        PASSED
    }
}

/// Returns a problem if cargo does not find the right work right, and the wrong work wrong.
fn check_generator(
    combination: &Combination,
    [right, wrong]: &[Verdicts; 2],
) -> Option<&'static str> {
    let has_failure = |verdicts: &Verdicts| {
        let mut tests = verdicts.iter();
        tests.any(|(test, verdict)| test != IMPOSSIBLE_TEST && verdict == FAILED)
    };

    if right.is_empty() || has_failure(right) {
        Some("the generator is at fault: the right work fails under cargo")
    } else if combination.mistake != Mistake::Missing && !has_failure(wrong) {
        Some("the generator is at fault: no test of the wrong work fails under cargo")
    } else {
        None
    }
}

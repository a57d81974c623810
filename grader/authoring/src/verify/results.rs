//! Scores the results of a case, and describes how they differ from the expected results.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_course::catalog::Package;
use moulinette_engine::grade::score_alone;
use moulinette_model::ids::CheckId;
use moulinette_model::lint::Lint;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, CompileError, RunResults};
use moulinette_model::verdict::{Finding, Verdict};
use moulinette_score::scorecard::ExerciseScore;

/// The verdict that each check must get. A check that is not listed must pass.
pub(super) type Verdicts = BTreeMap<CheckId, Verdict>;

/// Applies the exercise's rubric to `results`, and returns the exercise's score. No late penalty
/// applies.
pub fn score_results(
    package: &Package,
    rules: &CourseRules,
    results: &RunResults,
) -> ExerciseScore {
    let mut scorecard = score_alone(package, rules, results.clone(), BTreeSet::new());
    scorecard.exercises.remove(0)
}

/// Returns a message for each verdict in `results` that differs from the verdict in `wanted`. A
/// check that `wanted` lacks must pass. Messages begin with `rule`, such as "the reference must
/// pass everything".
///
/// A failed build is no difference if every check is wanted as `not_compiled`.
pub(super) fn differences(results: &RunResults, wanted: &Verdicts, rule: &str) -> Vec<String> {
    match results {
        RunResults::Graded { checks, .. } => {
            let mut messages = Vec::new();
            for check in checks {
                let expected = wanted.get(&check.id).copied().unwrap_or(Verdict::Passed);
                if check.verdict != expected {
                    messages.push(describe_wrong_verdict(check, expected, rule));
                }
            }
            messages
        }
        RunResults::BuildFailed { .. } if !expects_build(wanted) => Vec::new(),
        RunResults::BuildFailed { errors, .. } => {
            let error = first_error(errors);
            vec![format!("{rule}, but it does not compile: {error}")]
        }
        RunResults::Refused { findings } => {
            vec![format!(
                "{rule}, but it is refused:{}",
                list_findings(findings)
            )]
        }
        other => vec![format!("{rule}, but nothing was checked: {other:?}")],
    }
}

/// Returns the checks of the lints that course.toml adds to every exercise.
pub(super) fn course_lints(rules: &CourseRules) -> Vec<CheckId> {
    rules.lints.iter().map(Lint::check_id).collect()
}

/// Returns a copy of `results` without the results of the `ignored` checks.
pub(super) fn without_checks(results: &RunResults, ignored: &[CheckId]) -> RunResults {
    let mut remaining = results.clone();
    if let RunResults::Graded { checks, .. } = &mut remaining {
        checks.retain(|check| !ignored.contains(&check.id));
    }
    remaining
}

/// Returns whether the sources must compile to get the `wanted` verdicts.
pub(super) fn expects_build(wanted: &Verdicts) -> bool {
    wanted
        .values()
        .any(|verdict| *verdict != Verdict::NotCompiled)
}

/// Returns a message that `check` did not get the `expected` verdict. The message begins with
/// `rule`, and lists the check's measurement, findings and counterexample on further lines.
fn describe_wrong_verdict(check: &CheckRecord, expected: Verdict, rule: &str) -> String {
    let mut message = format!(
        "{rule}: `{}` is {} instead of {expected}: {}",
        check.id, check.verdict, check.detail
    );
    if let Some(measurement) = &check.measurement {
        message += &format!(
            "\n        measured {:.2}; the limit is in the rubric's `[budget_limits]`",
            measurement.value
        );
    }

    // The detail is the first finding.
    for finding in check.findings.iter().skip(1) {
        message += &format!(
            "\n        {}:{}: {}",
            finding.file, finding.line, finding.message
        );
    }
    message + &list_steps(check)
}

/// Returns a text with each step of the check's counterexample on a new, indented line.
pub(super) fn list_steps(check: &CheckRecord) -> String {
    let mut text = String::new();
    if let Some(counterexample) = &check.counterexample {
        for step in &counterexample.steps {
            text += &format!("\n        {}  // {}", step.call, step.actual);
        }
    }
    text
}

/// Returns the first error as `file:line: message`, or an empty string if there is none.
pub(super) fn first_error(errors: &[CompileError]) -> String {
    match errors.first() {
        Some(error) => format!("{}:{}: {}", error.file, error.line, error.message),
        None => String::new(),
    }
}

/// Returns a text with each finding on a new, indented line.
pub(super) fn list_findings(findings: &[Finding]) -> String {
    let mut text = String::new();
    for finding in findings {
        text += &format!(
            "\n    {}:{}: {}",
            finding.file, finding.line, finding.message
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_budget_gives_its_measurement_and_the_place_of_its_limit() {
        let json = r#"{
            "id": "budget/merge", "verdict": "failed", "detail": "over the limit",
            "wall_ms": 0, "cpu_ms": 0,
            "measurement": {
                "unit": "exponent", "value": 1.02, "low": 1, "high": 1.1, "limit": 0.5, "samples": 5
            }
        }"#;
        let check: CheckRecord = serde_json::from_str(json).expect("a check's record");

        let message = describe_wrong_verdict(&check, Verdict::Passed, "rule");
        assert!(message.contains("measured 1.02"), "{message}");
        assert!(message.contains("[budget_limits]"), "{message}");
    }
}

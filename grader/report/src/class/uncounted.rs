//! The section of the class page on checks that run but do not count: those of weight 0, and voided
//! checks.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use maud::{Markup, html};
use serde::{Deserialize, Serialize};

use super::ClassPage;
use super::layout::text;
use super::sections::report_links;
use crate::failures::Failure;
use crate::view;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::locale::tr;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

/// The number of different failures of one check that are shown in full.
const SHOWN_FAILURES: usize = 5;

/// The results of a class on the checks that do not count.
#[derive(Debug, Default)]
pub(super) struct Checks(BTreeMap<(ExerciseId, CheckId), Results>);

/// The results of a class on one check.
#[derive(Debug, Default)]
struct Results {
    /// The reason why the check does not count.
    reason: String,
    passed: usize,
    /// The number of students whose work was not built, or gave the check no verdict.
    undecided: usize,
    /// The indices of the rows of the students who fail, by the lines that describe the failure.
    failures: BTreeMap<Vec<String>, Vec<usize>>,
}

/// One student's result in a check that does not count.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct CheckResult {
    id: CheckId,
    /// The reason why the check does not count.
    reason: String,
    outcome: Outcome,
}

#[derive(Debug, Serialize, Deserialize)]
enum Outcome {
    Passed,
    /// The work was not built, or gave the check no verdict.
    Undecided,
    /// The check failed as these lines describe.
    Failed(Vec<String>),
}

/// Returns the results of the checks of `exercise` that do not count.
pub(super) fn list_results(card: &Scorecard, exercise: &ExerciseScore) -> Vec<CheckResult> {
    let mut results = Vec::new();
    for voided in &exercise.voided {
        let check = &voided.check;
        let is_undecided = matches!(check.verdict, Verdict::NotRun | Verdict::Inconclusive);
        let outcome = if is_undecided || exercise.state != State::Graded {
            Outcome::Undecided
        } else if check.verdict.is_pass() {
            Outcome::Passed
        } else {
            Outcome::Failed(view::failure(card, exercise, &Failure::from_check(check)))
        };

        results.push(CheckResult {
            id: check.id.clone(),
            reason: voided.reason.clone(),
            outcome,
        });
    }
    results
}

impl Checks {
    /// Adds the result in one `check` of `exercise`, for the student whose row has the index `row`.
    pub(super) fn add(&mut self, row: usize, exercise: &ExerciseId, check: CheckResult) {
        let results = self.0.entry((exercise.clone(), check.id)).or_default();
        results.reason = check.reason;

        match check.outcome {
            Outcome::Passed => results.passed += 1,
            Outcome::Undecided => results.undecided += 1,
            Outcome::Failed(lines) => results.failures.entry(lines).or_default().push(row),
        }
    }

    /// Renders each check with the students who fail it, unless there is no such check.
    pub(super) fn render(&self, page: &ClassPage) -> Option<Markup> {
        if self.0.is_empty() {
            return None;
        }

        Some(html! {
            p.faint { (tr!("class-uncounted-help")) }
            @for ((exercise, check), results) in &self.0 {
                details.card open[!results.failures.is_empty()] {
                    summary { (exercise) " " code { (text(&check.to_string())) } " · " (results.summarize()) }
                    p.faint { (text(&tr!("class-reason", text = results.reason))) }
                    (results.render_failures(page, exercise))
                }
            }
        })
    }
}

impl Results {
    /// Returns a line such as `failed by 3 of 40 students`.
    fn summarize(&self) -> String {
        let failed: usize = self.failures.values().map(Vec::len).sum();
        let line = tr!(
            "class-failed-by",
            failed = failed,
            count = failed + self.passed
        );
        if self.undecided == 0 {
            return line;
        }

        let undecided = tr!("class-no-verdict", count = self.undecided);
        tr!("joined", first = line, second = undecided)
    }

    /// Renders the groups of students who fail in the same way, largest group first.
    fn render_failures(&self, page: &ClassPage, id: &ExerciseId) -> Markup {
        let mut groups = Vec::from_iter(&self.failures);
        groups.sort_by_key(|(_, members)| Reverse(members.len()));

        let (shown, rare) = groups.split_at(groups.len().min(SHOWN_FAILURES));
        let others = Vec::from_iter(rare.iter().flat_map(|(_, members)| *members).copied());
        html! {
            @for (lines, members) in shown {
                p.members { (tr!("class-group", count = members.len())) " " (report_links(page, id, *members)) }
                pre { @for line in *lines { (line) "\n" } }
            }
            @if !others.is_empty() {
                p.members { (tr!("class-other-failures")) " " (report_links(page, id, &others)) }
            }
        }
    }
}

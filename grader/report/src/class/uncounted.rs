//! The section of the class page on checks that run but do not count: those of weight 0, and voided
//! checks.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use maud::{Markup, html};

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

impl Checks {
    /// Adds the results in `exercise` of the student whose row has the index `row`.
    pub(super) fn add(&mut self, row: usize, card: &Scorecard, exercise: &ExerciseScore) {
        for voided in &exercise.voided {
            let check = &voided.check;
            let results = self
                .0
                .entry((exercise.id.clone(), check.id.clone()))
                .or_default();
            results.reason.clone_from(&voided.reason);

            let is_undecided = matches!(check.verdict, Verdict::NotRun | Verdict::Inconclusive);
            if is_undecided || exercise.state != State::Graded {
                results.undecided += 1;
            } else if check.verdict.is_pass() {
                results.passed += 1;
            } else {
                let lines = view::failure(card, exercise, &Failure::from_check(check));
                results.failures.entry(lines).or_default().push(row);
            }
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

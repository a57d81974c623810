//! Statistics of one exercise: groups of students with the same failures, and *suspect* checks,
//! which strong students fail unusually often and which may therefore be unfair.

use std::collections::{BTreeMap, HashMap};

use serde::{Deserialize, Serialize};

use super::{ExerciseResults, Ratio, Row};
use crate::failures::{Failure, lacks_code};
use crate::{escape, values, view};
use moulinette_model::ids::CheckId;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, Scorecard, State};

/// The share of the other checks that a student must pass to count as *strong* when a check is
/// reviewed for fairness. The top quarter of the class also counts as strong.
const STRONG_PASS_RATE: f64 = 0.9;
/// The number of strong students who must fail a check before it is suspected of being unfair.
const MIN_FAILURES: usize = 3;
/// The share of strong students who must fail a check before it is suspected of being unfair.
const MIN_FAILURE_RATE: f64 = 0.25;
/// The most lines that the class page shows of an example failure. The student's report has the
/// whole text.
const EXAMPLE_LINES: usize = 40;
const EXAMPLE_COLUMNS: usize = 240;

#[derive(Debug, Default)]
pub(super) struct ExerciseStats {
    pub(super) title: String,
    pub(super) checks: Vec<CheckStats>,
    positions: HashMap<CheckId, usize>,
    /// The groups of students who fail alike.
    pub(super) groups: BTreeMap<FailurePattern, Group>,
}

/// The way in which the students of a group fail.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct FailurePattern {
    /// The phase that grading reached.
    pub(super) state: State,
    /// The positions of the failed checks in [`ExerciseStats::checks`].
    pub(super) failed: Vec<usize>,
}

#[derive(Debug)]
pub(super) struct CheckStats {
    pub(super) id: CheckId,
    pub(super) summary: String,
    results: Vec<StudentResult>,
}

/// The verdict of one check in a student's [`ExerciseResults`].
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct CheckResult {
    id: CheckId,
    summary: String,
    pub(super) passed: bool,
    /// Whether the check ran on code that the student wrote.
    is_written: bool,
}

/// One student's result in a check.
#[derive(Debug, Clone, Copy)]
struct StudentResult {
    row: usize,
    passed: bool,
}

impl StudentResult {
    /// Returns the student's strength: the share of all other checks that the student passes.
    /// `rows` has the totals of each student. The check of this result is left out, or the strong
    /// students would simply be the students who pass that check.
    fn strength(self, rows: &[Row]) -> f64 {
        let all = rows[self.row].checks;
        let others = Ratio {
            count: all.count - usize::from(self.passed),
            total: all.total - 1,
        };
        others.value()
    }
}

/// Students who fail exactly the same checks.
#[derive(Debug, Default)]
pub(super) struct Group {
    pub(super) student_rows: Vec<usize>,
    /// An example failure: the index of one member in the class's table, and the text of one of
    /// that member's failures. A group of one student gets no example, to keep the page small.
    pub(super) example: Option<(usize, String)>,
}

/// A check that may be unfair, with its failure rates among strong students (who pass most other
/// checks) and among the other students.
pub(super) struct Suspect<'a> {
    pub(super) check: &'a CheckStats,
    pub(super) strong: Ratio,
    pub(super) others: Ratio,
    /// The students who fail this check although they pass most other checks, as indices into the
    /// class's table.
    pub(super) student_rows: Vec<usize>,
}

/// Returns the checks of `exercise` whose verdict says something about the student's work.
/// Leaves out inconclusive checks, checks that wait for a completion, and all checks of a missing or
/// unfinished exercise.
fn conclusive_checks(exercise: &ExerciseScore) -> impl Iterator<Item = &CheckScore> {
    let is_graded = !matches!(exercise.state, State::Missing | State::Unfinished);
    let awaits_completion = exercise.provisional && exercise.missing_completion.is_some();

    exercise
        .checks
        .iter()
        .filter(move |check| match check.verdict {
            Verdict::Inconclusive => false,
            Verdict::NotCompiled | Verdict::Unwritten if awaits_completion => false,
            _ => is_graded,
        })
}

/// Returns the results of the [`conclusive_checks`] of `exercise`.
pub(super) fn list_results(exercise: &ExerciseScore) -> Vec<CheckResult> {
    // The unchanged starter code may pass up to a third of the checks, so only a student who passes
    // more has certainly begun the exercise.
    let is_started = exercise.passed() * 3 > exercise.checks.len();

    let mut results = Vec::new();
    for check in conclusive_checks(exercise) {
        // A failure is one of written code only if the student has begun the exercise, the check
        // ran, and the check did not end in a `todo!()`.
        let passed = check.verdict.is_pass();
        let has_run = is_started && check.verdict != Verdict::NotRun;
        results.push(CheckResult {
            id: check.id.clone(),
            summary: check.summary.clone(),
            passed,
            is_written: passed || (has_run && !lacks_code(exercise, check)),
        });
    }
    results
}

impl ExerciseStats {
    /// Records one student's result in the exercise, and groups the student with others who fail in
    /// the same way. `row` is the student's index in the class's table.
    pub(super) fn add(&mut self, row: usize, exercise: &ExerciseResults) {
        self.title.clone_from(&exercise.title);
        let state = exercise.cell.state;
        let failed = match state {
            State::Missing | State::Unfinished => return,
            State::Refused | State::BuildFailed => Vec::new(),
            State::Graded => self.record_checks(row, &exercise.checks),
        };

        let has_failures = state != State::Graded || !failed.is_empty();
        if has_failures {
            let pattern = FailurePattern { state, failed };
            let group = self.groups.entry(pattern).or_default();
            group.student_rows.push(row);

            // The second member supplies the example, so that a group of one stores none.
            if group.student_rows.len() == 2 {
                group.example = exercise.example.clone().map(|text| (row, text));
            }
        }
    }

    /// Records the verdicts of one student, whose index in the class's table is `row`. Returns the
    /// checks that did not pass, as sorted indices into `self.checks`.
    fn record_checks(&mut self, row: usize, checks: &[CheckResult]) -> Vec<usize> {
        let mut failed = Vec::new();

        for check in checks {
            let position = self.find_or_add(check);
            let passed = check.passed;
            if !passed {
                failed.push(position);
            }

            // The recorded results serve to find unfair checks, and code that was never written
            // says nothing about fairness.
            if check.is_written {
                self.checks[position]
                    .results
                    .push(StudentResult { row, passed });
            }
        }

        failed.sort_unstable();
        failed
    }

    /// Returns the position of `check` in `self.checks`, and adds the check if it is not there yet.
    fn find_or_add(&mut self, check: &CheckResult) -> usize {
        if let Some(&position) = self.positions.get(&check.id) {
            return position;
        }

        let position = self.checks.len();
        self.positions.insert(check.id.clone(), position);
        self.checks.push(CheckStats {
            id: check.id.clone(),
            summary: check.summary.clone(),
            results: Vec::new(),
        });
        position
    }

    /// Returns the checks that may be unfair. A check is suspect if strong students fail it often,
    /// and at least twice as often as they fail the exercise's other checks. A strong student is
    /// one who passes most other checks. `rows` has the totals of each student.
    pub(crate) fn suspects(&self, rows: &[Row]) -> Vec<Suspect<'_>> {
        let mut all: Vec<_> = self
            .checks
            .iter()
            .filter_map(|check| check.failure_rates(rows))
            .collect();

        let failures: usize = all.iter().map(|check| check.strong.count).sum();
        let results: usize = all.iter().map(|check| check.strong.total).sum();
        all.retain(|Suspect { strong, .. }| {
            // The failure rate of strong students in all the other checks.
            let usual = Ratio {
                count: failures - strong.count,
                total: results - strong.total,
            };
            strong.count >= MIN_FAILURES
                && strong.value() >= MIN_FAILURE_RATE.max(2.0 * usual.value())
        });
        all
    }
}

impl CheckStats {
    /// Returns how often this check is failed by strong students and by the others, or `None` if
    /// nobody has a result. The result also lists the strong students who fail it, as indices into
    /// `rows`, the table of the class. The caller decides whether the check is really suspect.
    ///
    /// A student's strength is the fraction of their other checks that they pass. A student is
    /// strong if that fraction is in the top quarter of the class, or is at least
    /// `STRONG_PASS_RATE`.
    fn failure_rates(&self, rows: &[Row]) -> Option<Suspect<'_>> {
        let mut strengths: Vec<f64> = self
            .results
            .iter()
            .map(|result| result.strength(rows))
            .collect();
        if strengths.is_empty() {
            return None;
        }
        let rank = strengths.len() * 3 / 4;
        let (_, upper_quartile, _) = strengths.select_nth_unstable_by(rank, f64::total_cmp);
        let threshold = STRONG_PASS_RATE.min(*upper_quartile);

        let mut rates = Suspect {
            check: self,
            strong: Ratio::default(),
            others: Ratio::default(),
            student_rows: Vec::new(),
        };
        for result in &self.results {
            let failed = !result.passed;
            if result.strength(rows) >= threshold {
                rates.strong.record(failed);
                if failed {
                    rates.student_rows.push(result.row);
                }
            } else {
                rates.others.record(failed);
            }
        }
        Some(rates)
    }
}

/// Returns the lines that describe one problem of a student's exercise: the first compiler error,
/// the reason for a refusal, or the failed check with the shortest counterexample.
pub(super) fn example(card: &Scorecard, exercise: &ExerciseScore) -> Option<Vec<String>> {
    match exercise.state {
        State::BuildFailed => exercise.errors.first().map(view::compile_error),
        State::Refused => {
            let finding = view::finding(view::findings(exercise).first()?);
            Some(vec![escape::line(&finding)])
        }
        _ => {
            let failed = conclusive_checks(exercise).filter(|check| !check.verdict.is_pass());
            let shortest = failed.min_by_key(|check| {
                let steps = match &check.counterexample {
                    Some(example) => example.steps.len(),
                    None => usize::MAX,
                };
                (steps, check.verdict == Verdict::NotRun)
            })?;
            Some(view::failure(
                card,
                exercise,
                &Failure::from_check(shortest),
            ))
        }
    }
}

/// Joins the `lines` of an example failure, shortened for the class page. Excess lines are cut from
/// the middle, because the first lines name the failure and the last lines show what went wrong.
pub(super) fn shorten(mut lines: Vec<String>) -> String {
    values::fit(&mut lines, EXAMPLE_COLUMNS);
    if lines.len() > EXAMPLE_LINES {
        let middle = EXAMPLE_LINES / 2..lines.len() - EXAMPLE_LINES / 2;
        lines.splice(middle, ["...".to_owned()]);
    }
    let cut = lines
        .iter()
        .map(|line| escape::truncate(line, EXAMPLE_COLUMNS));
    cut.collect::<Vec<_>>().join("\n")
}

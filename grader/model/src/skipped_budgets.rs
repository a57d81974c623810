//! Decides which budgets of hanging work are not measured.
//!
//! A budget has long time limits, and earns nothing if a check that it needs has timed out. The
//! needs come from the rubric, so stored results may lack a budget that a later rubric counts.

use super::ids::{CheckId, CheckKind};
use super::rubric::Rubric;
use super::run_results::{CheckRecord, RunResults};
use super::verdict::Verdict;

/// The `detail` of a budget that was not measured. Scoring replaces it by the needed check.
pub const DETAIL: &str = "skipped";

/// Returns whether a public check among `records` has timed out. Only then do budgets wait for the
/// results of the hidden checks, instead of running beside them.
pub fn has_hanging_test(records: &[CheckRecord]) -> bool {
    let mut tests = records.iter().filter(|record| record.id.kind().is_test());
    tests.any(|test| test.verdict == Verdict::TimedOut)
}

/// Returns whether `budget` is not to be measured, given the `records` of the functional checks.
pub fn should_skip(budget: &CheckId, records: &[CheckRecord], rubric: &Rubric) -> bool {
    if !has_hanging_test(records) {
        return false;
    }

    let needed = rubric.needed_by(budget);
    let mut timeouts = records.iter().filter(|it| it.verdict == Verdict::TimedOut);
    timeouts.any(|record| needed.contains(&record.id))
}

/// Returns whether `record` belongs to a budget that was not measured.
pub fn is_skipped(record: &CheckRecord) -> bool {
    record.verdict == Verdict::NotRun && record.detail == DETAIL
}

/// Returns whether `results` have a budget that was not measured.
pub fn has_any(results: &RunResults) -> bool {
    list_records(results).iter().any(is_skipped)
}

/// Returns whether `results` have skipped a budget that `rubric` would measure, so that they cannot
/// give a mark under `rubric`. A measured budget that `rubric` would skip does no harm.
pub fn needs_regrading(results: &RunResults, rubric: &Rubric) -> bool {
    let records = list_records(results);
    let mut skipped = records.iter().filter(|record| is_skipped(record));
    skipped.any(|budget| !should_skip(&budget.id, records, rubric))
}

/// Returns whether a new grading under `rubric` would skip just the budgets that `results` skip.
/// A cache needs this test, which is stricter than [`needs_regrading`]: the cache must not return a
/// measurement that a new grading would lack.
pub fn equals_new_grading(results: &RunResults, rubric: &Rubric) -> bool {
    let records = list_records(results);
    let mut budgets = Vec::from_iter(records);
    budgets.retain(|it| it.id.kind() == CheckKind::Budget && it.verdict != Verdict::NotCompiled);

    let agrees =
        |budget: &CheckRecord| is_skipped(budget) == should_skip(&budget.id, records, rubric);
    budgets.into_iter().all(agrees)
}

fn list_records(results: &RunResults) -> &[CheckRecord] {
    match results {
        RunResults::Graded { checks, .. } => checks,
        _ => &[],
    }
}

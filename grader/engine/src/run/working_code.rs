//! Takes a budget away from code that does not work.
//!
//! A stub is quick, allocates nothing and counts nothing, and may well be right on a budget's one
//! input. Only the tests and the hidden checks show whether the measured code works. This module
//! collects their verdicts, and [`blame`] weighs them.

use super::job::{CheckJob, run_in_slot};
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::programs::Programs;
use moulinette_course::suite::COMPILES;
use moulinette_model::check::{CheckInfo, ReducedCheck};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

mod blame;

use blame::Evidence;

/// Gives the verdict `NotRun` to each of the `budgets` that is within its limit, but measures code
/// which fails a check. `others` are the results of the other checks on `programs`.
///
/// A failed hidden check with operations runs again with only the operations that a budget needs.
///
/// # Errors
///
/// Fails if the judge cannot run.
pub async fn require(
    context: &Context,
    programs: &Programs,
    options: &RunOptions,
    others: &[CheckRecord],
    budgets: &mut [CheckRecord],
) -> Result<(), RunError> {
    let checks = &context.package.checks;
    let mut results = list_evidence(others, checks);
    results.retain(|result| !context.package.rubric.is_weightless(&result.check.id));

    for record in budgets {
        let may_earn = matches!(record.verdict, Verdict::Passed | Verdict::Inconclusive);
        let budget = checks.iter().find(|check| check.id == record.id);
        let Some(budget) = budget.filter(|_| may_earn) else {
            continue;
        };

        let mut evidence = results.clone();
        for (check, reduced) in list_reduced_checks(budget, &results, programs) {
            let (id, operations) = (check.id.clone(), reduced.operations.clone());
            let work = move |job: &CheckJob<'_>| job.reduced(&id, &operations);
            let rerun = run_in_slot(context, programs, options, work).await?;

            if rerun.verdict == Verdict::Inconclusive {
                record.verdict = Verdict::Inconclusive;
                record.detail = rerun.detail;
            }
            evidence.push(Evidence {
                check,
                calls: &reduced.calls,
                verdict: rerun.verdict,
                is_reduced: true,
            });
        }
        record.block(blame::find_related_failures(budget, &evidence));
    }
    Ok(())
}

/// Returns the verdicts of the tests, cases and hidden checks among `records` that have run.
fn list_evidence<'a>(records: &[CheckRecord], checks: &'a [CheckInfo]) -> Vec<Evidence<'a>> {
    let mut evidence = Vec::new();
    for record in records {
        let is_functional = !matches!(record.id.kind(), CheckKind::Budget | CheckKind::Lint);
        let runs_code = record.id != CheckId::new(CheckKind::Spec, COMPILES);
        if let Some(check) = checks.iter().find(|check| check.id == record.id)
            && is_functional
            && runs_code
            && record.verdict != Verdict::NotRun
        {
            let verdict = if record.is_stand_in {
                Verdict::Passed
            } else {
                record.verdict
            };
            evidence.push(Evidence {
                check,
                calls: &check.calls,
                verdict,
                is_reduced: false,
            });
        }
    }
    evidence
}

/// Returns the reduced checks for `budget` of the checks that failed, each with its whole check.
fn list_reduced_checks<'a>(
    budget: &CheckInfo,
    results: &[Evidence<'a>],
    programs: &Programs,
) -> Vec<(&'a CheckInfo, &'a ReducedCheck)> {
    if programs.runner.is_none() {
        return Vec::new();
    }

    let mut reduced_checks = Vec::new();
    for failure in results.iter().filter(|result| !result.has_passed()) {
        for reduced in &failure.check.reduced_checks {
            if reduced.budget == budget.id {
                reduced_checks.push((failure.check, reduced));
            }
        }
    }
    reduced_checks
}

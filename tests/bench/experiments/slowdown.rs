//! Checks that slower code never scores higher, by slowing the reference down in steps.
//!
//! In a step, each operation does extra work in proportion to its size, like code that scans its
//! input. The steps go on until an operation reaches the CPU limit.

use clap::Args;
use futures_util::future::try_join_all;
use moulinette_authoring::verify::score_results;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Build;
use moulinette_engine::run::RunOptions;
use moulinette_engine::run::checks::record;
use moulinette_model::exercise::{Budget, BudgetUnit};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::Verdict;

use super::{Options, Report, Setup, budgets};
use crate::Result;

/// The extra work grows by this factor in each step.
const FACTOR: f64 = 5.0;
/// Enough steps to take an operation from a nanosecond to a minute.
const MAX_STEPS: i32 = 17;

#[derive(Args)]
pub struct Slowdown {
    #[command(flatten)]
    options: Options,
}

/// The records of one budget, one for each step.
struct Series {
    id: CheckId,
    records: Vec<CheckRecord>,
}

impl Slowdown {
    pub fn run(&self) -> Result<()> {
        let setup = Setup::new(&self.options)?;
        // The steps run one after another, so it takes several exercises to fill the job slots.
        let at_once = setup.grader.env.scheduler.jobs();
        setup.run(at_once, async |package| check(&setup, package).await)
    }
}

/// Measures the time and growth budgets of the reference at each step.
async fn check(setup: &Setup, package: &Package) -> Result<Report> {
    let grader = &setup.grader;
    let mut report = Report::default();

    let mut timed: Vec<&Budget> = package.exercise.budgets.iter().collect();
    timed.retain(|budget| matches!(budget.kind, BudgetUnit::Time | BudgetUnit::Growth));
    if timed.is_empty() {
        report.summary = "no budget measures time".to_owned();
        return Ok(report);
    }

    let ids: Vec<CheckId> = timed.iter().copied().map(check_id).collect();
    let sources = reference::sources(&grader.env.course, package);
    let Some(build) = budgets::compile(grader, package, sources, &ids).await? else {
        report.summary = "0 measurements".to_owned();
        report
            .problems
            .push("the reference does not compile".to_owned());
        return Ok(report);
    };
    let runs = timed
        .iter()
        .map(|budget| slow_down(&build, budget, &grader.options));
    let all_series = try_join_all(runs).await?;

    let mut measurements = 0;
    let mut inconclusive = 0;
    for Series { id, records } in &all_series {
        measurements += records.len();
        inconclusive += budgets::count_inconclusive(records);

        let verdicts: Vec<Verdict> = records.iter().map(|record| record.verdict).collect();
        if !goes_from_passing_to_failing(&verdicts) {
            let names: Vec<&str> = verdicts.into_iter().map(Verdict::as_str).collect();
            report.problems.push(format!(
                "{id} must go from passing to failing, but gave: {}",
                names.join(", ")
            ));
        }
    }

    let marks = describe_marks(package, &setup.catalog.rules, &all_series).join(", ");
    report.summary =
        format!("{measurements} measurements, {inconclusive} inconclusive; marks {marks}");
    Ok(report)
}

fn check_id(budget: &Budget) -> CheckId {
    CheckId::new(CheckKind::Budget, budget.id.clone())
}

/// Measures a budget with 0, 1, 5, 25... extra calls per operation at its largest size.
async fn slow_down(build: &Build, budget: &Budget, options: &RunOptions) -> Result<Series> {
    let largest_size = budget.size.or(budget.sizes.last().copied()).unwrap_or(1);
    let mut extra_calls = vec![0.0];
    extra_calls.extend((0..MAX_STEPS).map(|step| FACTOR.powi(step)));

    let id = check_id(budget);
    let mut records = Vec::new();
    for calls in extra_calls {
        let calls_per_item = calls / largest_size as f64;
        let slowed = RunOptions {
            env: vec![(runner::SLOWDOWN.into(), calls_per_item.to_string().into())],
            ..options.clone()
        };
        records.extend(budgets::measure(build, std::slice::from_ref(&id), &slowed).await?);

        // A run that reached a limit has no figures.
        if records
            .last()
            .is_none_or(|record| record.measurement.is_none())
        {
            break;
        }
    }
    Ok(Series { id, records })
}

/// Returns the mark in each step, supposing that all other checks pass. An inconclusive budget
/// makes it a range, such as `95 to 100`.
fn describe_marks(package: &Package, rules: &CourseRules, all_series: &[Series]) -> Vec<String> {
    let mut other_checks = Vec::new();
    for check in &package.checks {
        if all_series.iter().all(|series| series.id != check.id) {
            other_checks.push(record(check.id.clone(), Verdict::Passed, ""));
        }
    }
    let steps = all_series.iter().map(|series| series.records.len()).max();

    let mut marks = Vec::new();
    for step in 0..steps.unwrap_or(0) {
        let mut checks = other_checks.clone();
        for Series { records, .. } in all_series {
            // A budget that has reached its limit keeps its last verdict.
            if let Some(record) = records.get(step).or(records.last()) {
                checks.push(record.clone());
            }
        }

        let results = RunResults::graded(checks, Vec::new());
        let score = score_results(package, rules, &results);
        if score.percentage < score.upper_bound() {
            marks.push(format!("{} to {}", score.percentage, score.upper_bound()));
        } else {
            marks.push(score.percentage.to_string());
        }
    }
    marks
}

/// Returns whether the verdicts start with a pass, end with a failure and never improve. Neither
/// bound of the mark can rise then.
fn goes_from_passing_to_failing(verdicts: &[Verdict]) -> bool {
    let rank = |verdict: &Verdict| match verdict {
        Verdict::Passed => 0,
        Verdict::Inconclusive => 1,
        _ => 2,
    };
    verdicts.first().map(rank) == Some(0)
        && verdicts.last().map(rank) == Some(2)
        && verdicts.is_sorted_by_key(rank)
}

#[cfg(test)]
mod tests {
    use super::*;
    use Verdict::{Failed, Inconclusive, Passed, TimedOut};

    #[test]
    fn a_verdict_that_improves_is_a_problem() {
        assert!(goes_from_passing_to_failing(&[
            Passed,
            Passed,
            Inconclusive,
            Failed,
            TimedOut
        ]));
        assert!(!goes_from_passing_to_failing(&[
            Passed,
            Failed,
            Inconclusive,
            TimedOut
        ]));
        assert!(!goes_from_passing_to_failing(&[
            Passed,
            Inconclusive,
            Passed,
            Failed
        ]));
        assert!(!goes_from_passing_to_failing(&[Passed, Passed]));
        assert!(!goes_from_passing_to_failing(&[Failed, Failed]));
    }
}

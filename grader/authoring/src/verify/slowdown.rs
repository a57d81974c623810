//! Checks that slower code never scores higher, by slowing the reference down in steps.
//!
//! In a step, each operation does extra work in proportion to its size, like code that scans its
//! input. The steps go on until an operation reaches the CPU limit.

use std::fmt;

use futures_util::future::try_join_all;

use super::budgets::Bench;
use super::score_results;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::checks::record;
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::exercise::{Budget, BudgetUnit};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::verdict::Verdict;

/// The extra work grows by this factor in each step.
const FACTOR: f64 = 5.0;
/// Enough steps to take an operation from a nanosecond to a minute.
const MAX_STEPS: i32 = 17;

/// The marks of one exercise's reference as it gets slower.
#[derive(Debug, Default)]
pub struct SlowdownReport {
    /// The lower and upper bound of the mark in each step.
    marks: Vec<(Points, Points)>,
    measurements: usize,
    inconclusive: usize,
    /// One message for each budget whose verdicts do not go from passing to failing.
    pub problems: Vec<String>,
}

impl fmt::Display for SlowdownReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.marks.is_empty() && self.problems.is_empty() {
            return f.write_str("no budget measures time");
        }
        let show = |(low, high): &(Points, Points)| {
            if low < high {
                format!("{low} to {high}")
            } else {
                low.to_string()
            }
        };
        let marks: Vec<String> = self.marks.iter().map(show).collect();
        write!(
            f,
            "{} measurements, {} inconclusive; marks {}",
            self.measurements,
            self.inconclusive,
            marks.join(", ")
        )?;
        self.problems
            .iter()
            .try_for_each(|problem| write!(f, "\n  {problem}"))
    }
}

/// Measures the time and growth budgets of the reference at each step.
pub async fn run(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
) -> Result<SlowdownReport, RunError> {
    let mut report = SlowdownReport::default();
    let is_timed = |budget: &&Budget| matches!(budget.kind, BudgetUnit::Time | BudgetUnit::Growth);
    let budgets: Vec<&Budget> = package.exercise.budgets.iter().filter(is_timed).collect();
    if budgets.is_empty() {
        return Ok(report);
    }
    let ids: Vec<CheckId> = budgets.iter().map(|budget| check_id(budget)).collect();
    let sources = reference::sources(&grader.env.course, package);
    let Some(bench) = Bench::compile(grader, package, sources, &ids).await? else {
        report
            .problems
            .push("the reference does not compile".to_owned());
        return Ok(report);
    };
    let series = try_join_all(
        budgets
            .iter()
            .map(|budget| slow_down(&bench, budget, &grader.options)),
    )
    .await?;
    for (id, records) in ids.iter().zip(&series) {
        let verdicts: Vec<Verdict> = records.iter().map(|record| record.verdict).collect();
        report.measurements += verdicts.len();
        report.inconclusive += verdicts
            .iter()
            .filter(|verdict| **verdict == Verdict::Inconclusive)
            .count();
        if !goes_from_passing_to_failing(&verdicts) {
            let names: Vec<&str> = verdicts.iter().map(|verdict| verdict.as_str()).collect();
            report.problems.push(format!(
                "{id} must go from passing to failing, but gave: {}",
                names.join(", ")
            ));
        }
    }
    for step in 0..series.iter().map(Vec::len).max().unwrap_or_default() {
        let others = package
            .checks
            .iter()
            .filter(|check| !ids.contains(&check.id));
        let others = others.map(|check| record(check.id.clone(), Verdict::Passed, ""));
        let measured = series
            .iter()
            .filter_map(|records| records.get(step).or(records.last()).cloned());
        let results = RunResults::Graded {
            checks: others.chain(measured).collect(),
            findings: Vec::new(),
        };
        let score = score_results(package, rules, &results);
        report.marks.push((score.percentage, score.upper_bound()));
    }
    Ok(report)
}

fn check_id(budget: &Budget) -> CheckId {
    CheckId::new(CheckKind::Budget, budget.id.clone())
}

/// Measures a budget with 0, 1, 5, 25... extra calls per operation at its largest size.
async fn slow_down(
    bench: &Bench,
    budget: &Budget,
    options: &RunOptions,
) -> Result<Vec<CheckRecord>, RunError> {
    let size = budget.size.or(budget.sizes.last().copied()).unwrap_or(1);
    let mut records: Vec<CheckRecord> = Vec::new();
    for extra in std::iter::once(0.0).chain((0..MAX_STEPS).map(|step| FACTOR.powi(step))) {
        let options = RunOptions {
            env: vec![(
                runner::SLOWDOWN.into(),
                (extra / size as f64).to_string().into(),
            )],
            ..options.clone()
        };
        records.extend(bench.measure(&[check_id(budget)], &options).await?);
        // A run that reached a limit has no figures.
        if records
            .last()
            .is_none_or(|record| record.measurement.is_none())
        {
            break;
        }
    }
    Ok(records)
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

//! Checks that budgets give the same verdicts in every run: correct samples pass, and slow mutants
//! and samples fail. Run it on a busy host to test that verdicts do not depend on load.

use std::fmt;

use futures_util::future::try_join_all;

use super::case::VerifyCase;
use super::{mutants, samples};
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, BuildMode, BuildStage, Grader};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// Mutants take much longer to measure, so they run once for this many runs of a correct sample.
const RUNS_PER_MUTANT_RUN: usize = 10;

/// The results of repeated measurements of one exercise.
#[derive(Debug, Default)]
pub struct BudgetReport {
    measurements: usize,
    inconclusive: usize,
    /// The range of the measured values for each case and budget.
    ranges: Vec<String>,
    /// One message for each case and budget that had a wrong verdict.
    pub problems: Vec<String>,
}

impl fmt::Display for BudgetReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} measurements, {} inconclusive, {} budgets with wrong verdicts",
            self.measurements,
            self.inconclusive,
            self.problems.len()
        )?;
        let mut lines = self.ranges.iter().chain(&self.problems);
        lines.try_for_each(|line| write!(f, "\n  {line}"))
    }
}

/// Measures the budgets of the correct samples `runs` times, and those that catch a mutant or a
/// sample a tenth as often.
pub async fn run(
    grader: &Grader,
    package: &Package,
    runs: usize,
) -> Result<BudgetReport, RunError> {
    let (course, mut report) = (&grader.env.course, BudgetReport::default());
    let mutants = mutants::read(course, package).unwrap_or_else(|found| {
        let messages = found
            .iter()
            .map(|(location, message)| format!("{location}: {message}"));
        report.problems.extend(messages);
        Vec::new()
    });
    let correct = samples::correct_cases(course, package, |id| id.kind() == CheckKind::Budget);
    let correct = correct.into_iter().map(|case| (case, true, runs));
    let slow = mutants
        .iter()
        .map(mutants::Mutant::case)
        .chain(samples::slow_cases(course, package))
        .map(|case| (case, false, runs.div_ceil(RUNS_PER_MUTANT_RUN)));
    let cases: Vec<_> = correct.chain(slow).collect();
    let measured = cases
        .iter()
        .map(|(case, _, runs)| repeat(grader, package, case, *runs));
    for ((case, passes, _), records) in cases.iter().zip(try_join_all(measured).await?) {
        match records {
            Some(mut records) => {
                records.sort_by(|a, b| a.id.cmp(&b.id));
                for records in records.chunk_by(|a, b| a.id == b.id) {
                    report.add(&case.location, records, *passes);
                }
            }
            None => report
                .problems
                .push(format!("{}: it does not compile", case.location)),
        }
    }
    Ok(report)
}

impl BudgetReport {
    /// Adds the records of one budget, which must all pass or all fail.
    fn add(&mut self, location: &str, records: &[CheckRecord], passes: bool) {
        let name = format!("{location}: {}", records[0].id);
        let decided = records
            .iter()
            .filter(|record| record.verdict != Verdict::Inconclusive);
        self.measurements += records.len();
        self.inconclusive += records.len() - decided.clone().count();
        let measurements = records
            .iter()
            .filter_map(|record| record.measurement.as_ref());
        if let Some(first) = measurements.clone().next() {
            let values = measurements.map(|measurement| measurement.value);
            let (low, high) = (
                values.clone().fold(first.value, f64::min),
                values.fold(first.value, f64::max),
            );
            self.ranges.push(format!(
                "{name}: {low:.2} to {high:.2}, limit {}",
                first.limit
            ));
        }
        let is_wrong = |record: &&CheckRecord| {
            record.verdict.earns() != passes || record.verdict == Verdict::NotCompiled
        };
        if let [first, ..] = decided.clone().filter(is_wrong).collect::<Vec<_>>()[..] {
            let count = decided.filter(is_wrong).count();
            self.problems.push(format!(
                "{name}: WRONG in {count} of {} runs: {}",
                records.len(),
                first.verdict
            ));
        } else if decided.count() == 0 {
            self.problems
                .push(format!("{name}: never decided: {}", records[0].detail));
        }
    }
}

/// Compiles a case once and measures its budgets `runs` times. Returns `None` if it is rejected.
async fn repeat(
    grader: &Grader,
    package: &Package,
    case: &VerifyCase<'_>,
    runs: usize,
) -> Result<Option<Vec<CheckRecord>>, RunError> {
    let ids = package.checks.iter().map(|check| check.id.clone());
    let ids: Vec<_> = ids
        .filter(|id| id.kind() == CheckKind::Budget && case.scope.contains(id))
        .collect();
    if ids.is_empty() {
        return Ok(Some(Vec::new()));
    }
    let Some(bench) = Bench::compile(grader, package, case.sources.clone(), &ids).await? else {
        return Ok(None);
    };
    let records = try_join_all((0..runs).map(|_| bench.measure(&ids, &grader.options))).await?;
    Ok(Some(records.concat()))
}

/// Sources that were compiled for measuring budgets.
pub(super) struct Bench {
    build: Build,
}

impl Bench {
    /// Compiles `sources` for the budgets `ids`. Returns `None` if they are rejected.
    pub async fn compile(
        grader: &Grader,
        package: &Package,
        sources: Sources,
        ids: &[CheckId],
    ) -> Result<Option<Self>, RunError> {
        let scope = Scope::Only(ids.to_vec());
        let stage = BuildStage::new(grader, package);
        let built = stage.build(sources, BuildMode::Clean(&scope)).await?;
        Ok(built.ok().map(|build| Self { build }))
    }

    /// Measures the budgets `ids` once.
    pub async fn measure(
        &self,
        ids: &[CheckId],
        options: &RunOptions,
    ) -> Result<Vec<CheckRecord>, RunError> {
        let scope = Scope::Only(ids.to_vec());
        Ok(match self.build.run_checks(&scope, options).await? {
            RunResults::Graded { checks, .. } => checks,
            _ => Vec::new(),
        })
    }
}

//! Checks that budgets give the same verdicts in every run: correct samples pass, and slow mutants
//! and samples fail. Run it on a busy host to test that verdicts do not depend on load.

use std::num::NonZeroUsize;

use clap::Args;
use futures_util::future::try_join_all;
use moulinette_authoring::verify::case::VerifyCase;
use moulinette_authoring::verify::samples;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, BuildMode, BuildPhase, Grader};
use moulinette_engine::run::RunOptions;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

use super::{Options, Report, Setup};
use crate::Result;

/// Slow code takes much longer to measure, so it runs once for this many runs of a correct sample.
const RUNS_PER_SLOW_RUN: usize = 10;

#[derive(Args)]
pub struct Budgets {
    /// Measurements of each correct sample; slow code gets a tenth as many
    #[arg(long, value_name = "N", default_value = "20")]
    runs: NonZeroUsize,
    #[command(flatten)]
    options: Options,
}

/// A case whose budgets are measured repeatedly.
struct Series<'p> {
    case: VerifyCase<'p>,
    must_pass: bool,
    runs: usize,
}

impl Budgets {
    pub fn run(&self) -> Result<()> {
        let setup = Setup::new(&self.options)?;
        let at_once = setup.grader.env.scheduler.jobs();
        setup.run(at_once, async |package| self.check(&setup, package).await)
    }

    /// Measures the budgets of the correct samples, and those that catch a mutant or a sample.
    async fn check(&self, setup: &Setup, package: &Package) -> Result<Report> {
        let mut report = Report::default();
        let all_series = self.plan(setup, package, &mut report);

        let runs = all_series
            .iter()
            .map(|series| series.measure(&setup.grader, package));
        let all_records = try_join_all(runs).await?;

        let mut measurements = 0;
        let mut inconclusive = 0;
        for (series, records) in all_series.iter().zip(all_records) {
            let Some(mut records) = records else {
                let location = &series.case.location;
                report
                    .problems
                    .push(format!("{location}: it does not compile"));
                continue;
            };
            measurements += records.len();
            inconclusive += count_inconclusive(&records);

            records.sort_by(|one, other| one.id.cmp(&other.id));
            for of_one_budget in records.chunk_by(|one, other| one.id == other.id) {
                let name = format!("{}: {}", series.case.location, of_one_budget[0].id);
                if let Some(range) = describe_range(of_one_budget) {
                    report.details.push(format!("{name}: {range}"));
                }
                if let Some(fault) = describe_fault(of_one_budget, series.must_pass) {
                    report.problems.push(format!("{name}: {fault}"));
                }
            }
        }

        report.summary = format!(
            "{measurements} measurements, {inconclusive} inconclusive, {} budgets with wrong verdicts",
            report.problems.len()
        );
        Ok(report)
    }

    /// Lists the cases to measure. A mutant that no budget catches has nothing to measure.
    fn plan<'p>(&self, setup: &Setup, package: &Package, report: &mut Report) -> Vec<Series<'p>> {
        let course = &setup.grader.env.course;
        let mut all_series = Vec::new();

        for case in samples::correct_cases(course, package, is_budget) {
            all_series.push(Series {
                case,
                must_pass: true,
                runs: self.runs.get(),
            });
        }

        let mut slow_cases = Vec::new();
        for mutant in setup.read_mutants(package, report) {
            slow_cases.push(mutant.case());
        }
        slow_cases.extend(slow_samples(course, package));
        for case in slow_cases {
            let runs = self.runs.get().div_ceil(RUNS_PER_SLOW_RUN);
            all_series.push(Series {
                case,
                must_pass: false,
                runs,
            });
        }
        all_series
    }
}

impl Series<'_> {
    /// Compiles the case once, and returns the records of its budgets in all runs. Returns `None`
    /// if it is rejected.
    async fn measure(
        &self,
        grader: &Grader,
        package: &Package,
    ) -> Result<Option<Vec<CheckRecord>>> {
        let mut ids = Vec::new();
        for check in &package.checks {
            if is_budget(&check.id) && self.case.scope.contains(&check.id) {
                ids.push(check.id.clone());
            }
        }
        if ids.is_empty() {
            return Ok(Some(Vec::new()));
        }

        let Some(build) = compile(grader, package, self.case.sources.clone(), &ids).await? else {
            return Ok(None);
        };
        let runs = (0..self.runs).map(|_| measure(&build, &ids, &grader.options));
        Ok(Some(try_join_all(runs).await?.concat()))
    }
}

fn is_budget(id: &CheckId) -> bool {
    id.kind() == CheckKind::Budget
}

/// Returns the samples that list a failed budget, as cases for those budgets.
fn slow_samples<'p>(course: &Course, package: &Package) -> Vec<VerifyCase<'p>> {
    samples::selected_cases(course, package, Verdict::Failed, |expected, id| {
        is_budget(id) && expected.verdicts.get(&id.to_string()) == Some(&Verdict::Failed)
    })
}

/// Describes the values that were measured for one budget, if any: `0.98 to 1.07, limit 1.4`.
fn describe_range(records: &[CheckRecord]) -> Option<String> {
    let mut measurements = records
        .iter()
        .filter_map(|record| record.measurement.as_ref());
    let first = measurements.next()?;

    let mut low = first.value;
    let mut high = first.value;
    for measurement in measurements {
        low = low.min(measurement.value);
        high = high.max(measurement.value);
    }
    Some(format!("{low:.2} to {high:.2}, limit {}", first.limit))
}

/// Describes the wrong verdicts of one budget. Some runs may be inconclusive, but not all.
fn describe_fault(records: &[CheckRecord], must_pass: bool) -> Option<String> {
    if count_inconclusive(records) == records.len() {
        return Some(format!("never decided: {}", records[0].detail));
    }

    let mut wrong = Vec::new();
    for record in records {
        let is_wrong = match record.verdict {
            Verdict::Inconclusive => false,
            Verdict::NotCompiled => true,
            verdict => verdict.is_pass() != must_pass,
        };
        if is_wrong {
            wrong.push(record.verdict);
        }
    }

    let first = wrong.first()?;
    Some(format!(
        "WRONG in {} of {} runs: {first}",
        wrong.len(),
        records.len()
    ))
}

pub(super) fn count_inconclusive(records: &[CheckRecord]) -> usize {
    records
        .iter()
        .filter(|record| record.verdict == Verdict::Inconclusive)
        .count()
}

/// Compiles `sources` for the budgets `ids`. Returns `None` if they are rejected.
pub(super) async fn compile(
    grader: &Grader,
    package: &Package,
    sources: Sources,
    ids: &[CheckId],
) -> Result<Option<Build>> {
    let scope = Scope::Only(ids.to_vec());
    let phase = BuildPhase::new(grader, package);
    Ok(phase.build(sources, BuildMode::Clean(&scope)).await?.ok())
}

/// Measures the budgets `ids` once.
pub(super) async fn measure(
    build: &Build,
    ids: &[CheckId],
    options: &RunOptions,
) -> Result<Vec<CheckRecord>> {
    match build
        .run_checks(&Scope::Only(ids.to_vec()), options)
        .await?
    {
        RunResults::Graded { checks, .. } => Ok(checks),
        _ => Ok(Vec::new()),
    }
}

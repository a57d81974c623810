//! Measures performance budgets: the judge compares the submission's bench with the baseline.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use judge_shared::wire::{self, Bound, Event, Request};

use crate::run::check_run::{CheckRun, Conditions};
use crate::run::checks::{full_timeouts, record, runner_limits};
use crate::run::judging::{self, Judged};
use crate::run::reasons::{self, OwnFiles};
use crate::run::{JudgeError, RunError, repeat};
use moulinette_compile::context::Context;
use moulinette_compile::partial::Loss;
use moulinette_compile::prebuilt;
use moulinette_compile::rustc::{Executable, Program};
use moulinette_model::exercise::{Budget, BudgetUnit};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::locale::msg;
use moulinette_model::reason::Reason;
use moulinette_model::run_results::{CheckRecord, MeasuredPoint, Measurement};
use moulinette_model::verdict::{CLOSE_LIMIT, LOW_LIMIT, Verdict};
use sandbox::{Job, Launcher, Outcome, Profile, SandboxError};

mod reference_growth;

/// The glibc settings that keep freed memory in a bench's process. By default glibc may return the
/// memory after every operation, and the time then goes into page faults, whose cost depends on the
/// host. These are the values to which glibc raises the thresholds by itself in a long-running
/// program (`mallopt(3)`).
const MALLOC_TUNABLES: &str =
    "glibc.malloc.mmap_threshold=33554432:glibc.malloc.trim_threshold=67108864";

/// Measures the budgets `ids` on `bench`, and returns their results. A measurement that the host
/// may have disturbed is repeated. A budget over its limit is inconclusive if the reference is not
/// within that limit either.
///
/// `bench` is the program that runs the exercise's workloads on the submission, and `env` is added
/// to its environment. The baseline is the same program built with the reference solution.
///
/// # Errors
///
/// Fails if the judge or the baseline cannot run.
pub(super) fn measure(
    context: &Context,
    bench: &Executable,
    ids: &[CheckId],
    env: &[(OsString, OsString)],
    own_files: &OwnFiles,
) -> Result<Vec<CheckRecord>, RunError> {
    let baseline = prebuilt::baseline(context)?;

    repeat::settle(context, ids, |unsettled| {
        let mut budgets = context.package.exercise.budgets.clone();
        budgets.retain(|budget| unsettled.iter().any(|id| id.name() == budget.id));

        let workdir = context.workdir()?;
        let measuring = Measuring {
            context,
            candidate: &bench.program,
            baseline: &baseline,
            candidate_scratch: workdir.scratch("measure")?,
            baseline_scratch: workdir.scratch("measure-baseline")?,
            reference_scratch: workdir.scratch("measure-reference")?,
            judge_scratch: workdir.scratch("measure-judge")?,
            env,
            own_files,
        };
        let check_runs = measuring.measure(&budgets);
        check_runs.map_err(|error| RunError::of_judge(error, context))
    })
}

/// The programs and directories of one measurement of budgets.
struct Measuring<'a> {
    context: &'a Context,
    /// The submission's bench.
    candidate: &'a Program,
    /// The reference's bench, built with the same flags.
    baseline: &'a Path,
    candidate_scratch: PathBuf,
    baseline_scratch: PathBuf,
    /// The directory of the reference while it is measured in the place of the submission.
    reference_scratch: PathBuf,
    judge_scratch: PathBuf,
    /// Environment variables for the submission's bench.
    env: &'a [(OsString, OsString)],
    own_files: &'a OwnFiles,
}

impl Measuring<'_> {
    /// Measures the `budgets`, and returns a result for each, in order. A budget whose workload
    /// does not compile with the submission gets the verdict `NotCompiled` without being measured.
    fn measure(&self, budgets: &[Budget]) -> Result<Vec<CheckRun>, JudgeError> {
        let measurable: Vec<&Budget> = budgets
            .iter()
            .filter(|budget| self.compile_error(budget).is_none())
            .collect();
        let mut measured = self
            .run_judge(
                &self.candidate.path,
                &self.candidate_scratch,
                self.env,
                &measurable,
            )?
            .into_iter();

        let mut check_runs = Vec::new();
        for budget in budgets {
            let id = budget.check_id();
            if let Some(error) = self.compile_error(budget) {
                check_runs.push(CheckRun::settled(record(
                    id,
                    Verdict::NotCompiled,
                    &error.message,
                )));
                continue;
            }

            // The judge answers in the order of the request.
            match measured.next() {
                Some(mut check_run) if check_run.record.id == id => {
                    set_unit_and_limit(&mut check_run.record, budget, self.limit(budget));
                    self.excuse_low_limit(budget, &mut check_run.record)?;
                    if let Some(measurement) = &mut check_run.record.measurement {
                        self.add_reference(budget, measurement);
                    }
                    check_runs.push(check_run);
                }
                _ => return Err(JudgeError::Incomplete(self.context.kit.judge().to_owned())),
            }
        }
        Ok(check_runs)
    }

    /// Adds the reference's figures to the `measurement` of a submission.
    fn add_reference(&self, budget: &Budget, measurement: &mut Measurement) {
        match budget.kind {
            BudgetUnit::Time => measurement.reference = Some(1.0),
            BudgetUnit::Count | BudgetUnit::Allocations => {
                measurement.reference = measurement.points.first().map(|point| point.reference);
            }
            BudgetUnit::Growth => {
                // These figures are only shown, so a failure to measure them must not cost a mark.
                let measure = || self.measure_reference(budget).ok()?.measurement;
                let reference = reference_growth::read_or_measure(self.context, budget, measure);
                reference_growth::add(reference.as_ref(), measurement);
            }
        }
    }

    /// Measures the reference in the place of the submission.
    fn measure_reference(&self, budget: &Budget) -> Result<CheckRecord, JudgeError> {
        let mut runs = self.run_judge(self.baseline, &self.reference_scratch, &[], &[budget])?;
        let incomplete = || JudgeError::Incomplete(self.context.kit.judge().to_owned());
        Ok(runs.pop().ok_or_else(incomplete)?.record)
    }

    /// Makes `record` inconclusive if both the submission and the reference miss the budget's limit.
    fn excuse_low_limit(
        &self,
        budget: &Budget,
        record: &mut CheckRecord,
    ) -> Result<(), JudgeError> {
        if !misses_limit(record) {
            return Ok(());
        }
        let Some(reference) = self.find_reference_over_limit(budget, record)? else {
            return Ok(());
        };

        let is_too_low = reference >= self.limit(budget);
        let actual = msg!(
            if is_too_low { LOW_LIMIT } else { CLOSE_LIMIT },
            check = record.id.to_string(),
            exercise = self.context.package.exercise.id.to_string(),
            limit = self.limit(budget).to_string(),
            value = ((reference * 100.0).round() / 100.0).to_string()
        );
        record.verdict = Verdict::Inconclusive;
        record.detail.clone_from(&actual.text);
        record.reason = Some(Box::new(Reason {
            actual: Some(actual),
            ..Reason::default()
        }));
        Ok(())
    }

    /// Returns the reference's value, in the budget's unit, if the reference misses the limit.
    /// `record` is the submission's result.
    fn find_reference_over_limit(
        &self,
        budget: &Budget,
        record: &CheckRecord,
    ) -> Result<Option<f64>, JudgeError> {
        let limit = self.limit(budget);
        match budget.kind {
            // The reference's time is the unit, and a time passes only below its limit.
            BudgetUnit::Time => Ok((limit <= 1.0).then_some(1.0)),
            BudgetUnit::Count | BudgetUnit::Allocations => {
                let points = record.measurement.iter().flat_map(|it| &it.points);
                Ok(points.map(|it| it.reference).find(|count| *count > limit))
            }
            // A stored figure says nothing about the host's present load.
            BudgetUnit::Growth => read_missed_growth(self.measure_reference(budget)?),
        }
    }

    fn limit(&self, budget: &Budget) -> f64 {
        let limit = self.context.package.rubric.limit(&budget.check_id());
        limit.expect("every budget has a limit").number()
    }

    /// Returns the compiler error for which the budget's workload was disabled in the submission's
    /// bench, or `None` if the workload compiles.
    fn compile_error(&self, budget: &Budget) -> Option<&Loss> {
        self.candidate.lost.get("workload.rs", &budget.workload)
    }

    /// Starts one judge to measure the `budgets` on `bench`, which runs in `scratch` with the
    /// variables `env`. Returns the results that the judge reports.
    fn run_judge(
        &self,
        bench: &Path,
        scratch: &Path,
        env: &[(OsString, OsString)],
        budgets: &[&Budget],
    ) -> Result<Vec<CheckRun>, JudgeError> {
        if budgets.is_empty() {
            return Ok(Vec::new());
        }
        let exercise = &self.context.package.exercise;
        let limits = exercise.limits.limits();
        let sandbox = self.context.sandbox();

        // The judge gets the commands that start the submission's bench (the candidate) and the
        // reference's bench (the baseline) in the sandbox.
        let candidate = self.launcher(bench, scratch, env)?;
        let baseline = self.launcher(self.baseline, &self.baseline_scratch, &[])?;
        let request = Request::Measure {
            candidate: judging::for_judge(&candidate, scratch, &limits)?,
            baseline: judging::for_judge(&baseline, &self.baseline_scratch, &limits)?,
            budgets: budgets
                .iter()
                .map(|it| to_request(it, self.limit(it)))
                .collect(),
            timeouts: full_timeouts(&limits),
        };

        let judge = self.context.kit.judge();
        match judging::run(sandbox, judge, &self.judge_scratch, &request, &limits) {
            Ok(Judged { events, outcome }) => {
                let conditions = Conditions::of(exercise, sandbox);
                let convert = |event| to_check_run(event, &outcome, conditions, self.own_files);
                Ok(events.into_iter().filter_map(convert).collect())
            }
            Err(error) => {
                // If the submission may have killed the judge, the budgets count as crashed.
                let ids = budgets.iter().copied().map(Budget::check_id);
                judging::blame_submission(error, sandbox, exercise.starts_programs(), ids)
            }
        }
    }

    /// Returns the command with which the judge starts `bench` in the directory `scratch`.
    fn launcher(
        &self,
        bench: &Path,
        scratch: &Path,
        env: &[(OsString, OsString)],
    ) -> Result<Launcher, SandboxError> {
        let exercise = &self.context.package.exercise;
        let limits = runner_limits(exercise.limits.limits());

        let mut job = Job::new(bench, scratch, limits, Profile::Run);
        job.network = exercise.network;
        job.allows_children = exercise.starts_programs();
        job.env = env.to_vec();
        job.env
            .push(("GLIBC_TUNABLES".into(), MALLOC_TUNABLES.into()));
        self.context.sandbox().launcher(&job)
    }
}

/// Returns the exponent in the `reference`'s result, unless the reference is within the limit. An
/// inconclusive exponent counts as a miss, so that a busy host can delay but not change a mark.
fn read_missed_growth(reference: CheckRecord) -> Result<Option<f64>, JudgeError> {
    match (reference.verdict, reference.measurement) {
        (Verdict::Failed | Verdict::Inconclusive, Some(growth)) => Ok(Some(growth.value)),
        // A reference that is too quick to time has no measurement.
        (Verdict::Passed | Verdict::Inconclusive, _) => Ok(None),
        _ => Err(JudgeError::Faulty {
            name: reference.id.name().to_owned(),
            reason: format!("the reference cannot be measured: {}", reference.detail),
        }),
    }
}

/// Returns whether a budget was measured over its limit, or too close to the limit to tell.
fn misses_limit(record: &CheckRecord) -> bool {
    match record.verdict {
        // A budget has a `reason` if the workload panicked or gave a wrong result.
        Verdict::Failed => record.reason.is_none(),
        Verdict::Inconclusive => record.measurement.is_some(),
        _ => false,
    }
}

/// Converts a `budget` from the exercise's settings to the form that is sent to the judge.
fn to_request(budget: &Budget, limit: f64) -> wire::Budget {
    let size = budget.size.unwrap_or_default();
    let bound = match budget.kind {
        BudgetUnit::Time => Bound::Time { size, limit },
        BudgetUnit::Growth => Bound::Growth {
            sizes: budget.sizes.clone(),
            limit,
        },
        BudgetUnit::Count => Bound::Count {
            size,
            limit,
            unit: budget.unit_name().to_owned(),
        },
        BudgetUnit::Allocations => Bound::Allocations { size, limit },
    };

    wire::Budget {
        id: budget.id.clone(),
        workload: budget.workload.clone(),
        bound,
    }
}

/// Converts an `event` that a judge has printed to the result of one budget. Returns `None` if the
/// event is not about a budget. `outcome` says how the judge's job ended, and together with
/// `conditions` decides whether the host may have caused the verdict.
fn to_check_run(
    event: Event,
    outcome: &Outcome,
    conditions: Conditions,
    own_files: &OwnFiles,
) -> Option<CheckRun> {
    let Event::Budget {
        name,
        verdict,
        detail,
        reason,
        crash,
        figures,
        cpu_ms,
        wall_ms,
    } = event
    else {
        return None;
    };

    let (verdict, resource) = judging::verdict(verdict);
    let point = |point: wire::Point| MeasuredPoint {
        size: point.size,
        submission: point.submission,
        reference: point.reference,
    };
    // The caller fills in the unit, the limit and the reference.
    let measurement = figures.map(|figures| Measurement {
        unit: String::new(),
        value: figures.value,
        low: figures.low,
        high: figures.high,
        limit: 0.0,
        reference: None,
        samples: figures.samples,
        points: figures.points.into_iter().map(point).collect(),
    });

    let record = CheckRecord {
        reason: reason.map(|reason| reasons::of_judge(&reason, own_files)),
        resource,
        measurement,
        wall_ms,
        cpu_ms,
        ..record(CheckId::new(CheckKind::Budget, name), verdict, &detail)
    };
    Some(CheckRun::new(record, crash, outcome, conditions))
}

/// Adds the budget's unit and limit, which the judge does not report, to the measurement in
/// `record`.
fn set_unit_and_limit(record: &mut CheckRecord, budget: &Budget, limit: f64) {
    if let Some(measurement) = &mut record.measurement {
        measurement.limit = limit;
        measurement.unit = budget.unit_name().to_owned();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broken_reference_is_an_error() {
        let id = CheckId::new(CheckKind::Budget, "growth");
        let read = |verdict| read_missed_growth(record(id.clone(), verdict, ""));

        assert_eq!(read(Verdict::Passed).unwrap(), None);
        for verdict in [Verdict::Crashed, Verdict::TimedOut, Verdict::Failed] {
            assert!(read(verdict).is_err(), "{verdict:?}");
        }
    }
}

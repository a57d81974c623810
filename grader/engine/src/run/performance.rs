//! Measures performance budgets: the judge compares the submission's bench with the baseline.

use std::ffi::OsString;
use std::path::Path;

use judge::Hangs;
use judge::wire::{self, Bound, Event, Request};

use crate::run::checks::{record, timeouts};
use crate::run::evidence::Attempt;
use crate::run::judging::{self, JudgeError, Judged};
use moulinette_compile::rustc::Program;
use moulinette_model::exercise::{Budget, BudgetUnit, Network};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::limits::Limits;
use moulinette_model::run_results::{CheckRecord, MeasuredPoint, Measurement};
use moulinette_model::verdict::Verdict;
use sandbox::{Job, Profile, Sandbox};

/// Keeps freed memory in the process. By default glibc may return it after every operation, and the
/// time then goes into page faults, whose cost depends on the host. These are the values to which
/// glibc raises the thresholds by itself in a long-running program (`mallopt(3)`).
const MALLOC_TUNABLES: &str =
    "glibc.malloc.mmap_threshold=33554432:glibc.malloc.trim_threshold=67108864";

/// The programs and environment for measuring the budgets of one exercise.
pub struct Measuring<'a> {
    /// The submission's bench.
    pub candidate: &'a Program,
    /// The reference's bench, built with the same flags.
    pub baseline: &'a Path,
    /// The judge.
    pub judge: &'a Path,
    /// The sandbox for untrusted processes.
    pub sandbox: &'a dyn Sandbox,
    /// The scratch directories of the submission, the baseline and the judge.
    pub scratch: [&'a Path; 3],
    /// The limits of one request to a bench.
    pub limits: Limits,
    /// The network access of both benches.
    pub network: Network,
    /// Whether both benches may start programs.
    pub children: bool,
    /// Environment variables for the submission's bench.
    pub env: &'a [(OsString, OsString)],
}

impl Measuring<'_> {
    /// Measures the budgets and returns their records in order. `hangs` comes from the public
    /// checks.
    ///
    /// # Errors
    ///
    /// Fails if the judge or the baseline cannot run.
    pub fn measure(&self, budgets: &[Budget], hangs: Hangs) -> Result<Vec<Attempt>, JudgeError> {
        let lost = |budget: &Budget| self.candidate.lost.get("workload.rs", &budget.workload);
        let wanted: Vec<wire::Budget> = budgets
            .iter()
            .filter(|budget| lost(budget).is_none())
            .map(to_request)
            .collect();
        let mut measured = if wanted.is_empty() {
            Vec::new()
        } else {
            self.run_judge(wanted, hangs)?
        }
        .into_iter();
        budgets
            .iter()
            .map(|budget| {
                let id = CheckId::new(CheckKind::Budget, budget.id.clone());
                match lost(budget) {
                    Some(loss) => Ok(Attempt::settled(record(
                        id,
                        Verdict::NotCompiled,
                        &loss.message,
                    ))),
                    None => measured
                        .next()
                        .filter(|attempt| attempt.record.id == id)
                        .ok_or_else(|| JudgeError::Incomplete(self.judge.to_owned())),
                }
                .map(|attempt| Attempt {
                    record: with_limit(attempt.record, budget),
                    ..attempt
                })
            })
            .collect()
    }

    fn run_judge(
        &self,
        budgets: Vec<wire::Budget>,
        hangs: Hangs,
    ) -> Result<Vec<Attempt>, JudgeError> {
        let mut limits = self.limits;
        limits.cpu *= 60;
        limits.wall = limits.cpu * 4;
        let bench = |program: &Path, scratch, env: &[(OsString, OsString)]| {
            let mut job = Job::new(program, scratch, limits, Profile::Run);
            job.network = self.network;
            job.children = self.children;
            job.env = env.to_vec();
            job.env
                .push(("GLIBC_TUNABLES".into(), MALLOC_TUNABLES.into()));
            self.sandbox.launcher(&job)
        };
        let candidate = bench(&self.candidate.path, self.scratch[0], self.env)?;
        let baseline = bench(self.baseline, self.scratch[1], &[])?;
        let ids: Vec<_> = budgets
            .iter()
            .map(|budget| CheckId::new(CheckKind::Budget, budget.id.clone()))
            .collect();
        let request = Request::Measure {
            candidate: judging::argv(&candidate)?,
            baseline: judging::argv(&baseline)?,
            budgets,
            timeouts: timeouts(&self.limits),
            hangs,
        };
        match judging::run(
            self.sandbox,
            self.judge,
            self.scratch[2],
            &request,
            &self.limits,
        ) {
            Ok(Judged { events, outcome }) => {
                let records = events.into_iter().filter_map(to_record);
                Ok(records
                    .map(|record| Attempt::new(record, &outcome, &self.limits, self.sandbox))
                    .collect())
            }
            Err(error) => {
                judging::blame_submission(error, self.sandbox, self.children, ids.into_iter())
            }
        }
    }
}

fn to_request(budget: &Budget) -> wire::Budget {
    let size = budget.size.unwrap_or_default();
    let bound = match budget.kind {
        BudgetUnit::Time => Bound::Time {
            size,
            limit: budget.limit,
        },
        BudgetUnit::Growth => Bound::Growth {
            sizes: budget.sizes.clone(),
            limit: budget.limit,
        },
        BudgetUnit::Count => Bound::Count {
            size,
            limit: budget.limit,
            unit: unit(budget).to_owned(),
        },
        BudgetUnit::Allocations => Bound::Allocations {
            size,
            limit: budget.limit,
        },
    };
    wire::Budget {
        id: budget.id.clone(),
        workload: budget.workload.clone(),
        bound,
    }
}

fn to_record(event: Event) -> Option<CheckRecord> {
    let Event::Budget {
        name,
        verdict,
        detail,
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
    let measurement = figures.map(|figures| Measurement {
        unit: String::new(),
        value: figures.value,
        low: figures.low,
        high: figures.high,
        limit: 0.0,
        samples: figures.samples,
        points: figures.points.into_iter().map(point).collect(),
    });
    let record = record(CheckId::new(CheckKind::Budget, name), verdict, &detail);
    Some(CheckRecord {
        resource,
        measurement,
        wall_ms,
        cpu_ms,
        ..record
    })
}

/// Adds the budget's unit and limit, which the judge does not report.
fn with_limit(mut record: CheckRecord, budget: &Budget) -> CheckRecord {
    if let Some(measurement) = &mut record.measurement {
        measurement.limit = budget.limit;
        measurement.unit = unit(budget).to_owned();
    }
    record
}

/// Returns the unit's name on the scorecard.
fn unit(budget: &Budget) -> &str {
    match budget.kind {
        BudgetUnit::Count => budget.unit.as_deref().unwrap_or("operations"),
        BudgetUnit::Time => "ratio",
        BudgetUnit::Growth => "exponent",
        BudgetUnit::Allocations => "allocations",
    }
}

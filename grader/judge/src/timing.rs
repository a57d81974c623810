//! Measures performance budgets by comparing the CPU clocks of the submission and the baseline.
//!
//! Sources of error and their countermeasures:
//!
//! - *Cold caches* add the same cost to both processes and bias the ratio towards 1. Batches are
//!   long ([`Settings::batch`]) and start with untimed work ([`Settings::warm_up`]). They grow if
//!   other processes evict the caches.
//! - *Calibration under load* can overestimate the cost tenfold. The minimum of several runs is
//!   used, and sampling restarts if batches turn out short.
//! - *Unequal cores* cause a bias that sampling cannot reveal, so both processes share one core.
//! - *Drift* cancels out because batches run in A B B A order.
//! - *State* builds up as a workload runs, such as the history of a key, and may make each call
//!   slower. A loaded host needs more iterations, so the workload is set up again at a fixed age
//!   ([`Settings::max_age`]).
//! - *Noise* is handled by a distribution-free confidence interval of the median. Sampling
//!   continues while it contains the limit; if effort runs out, the result is inconclusive.
//! - *A coarse clock* cannot time a batch, so time and growth budgets are inconclusive on its host.

use std::io;
use std::time::{Duration, Instant};

use crate::property::Violation;
use crate::timeouts::{Hang, Hangs, Timeouts};
use crate::wire::{Bound, Budget, Event, Point, Status};

mod affinity;
mod bench_process;
mod clock;
mod cold_cache;
mod sampling;
mod settings;
pub mod stats;

pub use bench_process::BenchError;
use bench_process::{Batch, BenchProcess};
use cold_cache::ColdCacheDetector;
pub use sampling::Outcome;
use sampling::{Sampling, measured, over_limit_message};
pub use settings::Settings;
use stats::Interval;

/// The unit of a time budget, for messages.
const TIMES: &str = "times the reference's CPU time";

/// Batches grow by this factor if they were timed with cold caches.
const COLD_FACTOR: u64 = 3;

const COARSE_CLOCK: &str =
    "not measured: this host's CPU clock is too coarse; grade on another host";

/// Measures the budgets in order and emits an event for each.
pub(crate) fn measure(
    candidate: &[String],
    baseline: &[String],
    budgets: &[Budget],
    timeouts: Timeouts,
    hangs: Hangs,
    emit: &mut dyn FnMut(&Event) -> io::Result<()>,
) -> io::Result<()> {
    let mut bench = Bench::new(candidate, baseline, timeouts, Settings::default());
    bench.candidate.hangs = hangs;
    for budget in budgets {
        let (started, cpu) = (Instant::now(), bench.candidate.cpu());
        let (verdict, detail, figures) = match bench.measure(budget) {
            Ok(outcome) => outcome,
            Err(BenchError::Internal(error)) => return Err(error),
            Err(BenchError::Submission(verdict, detail)) => (verdict, detail, None),
            Err(BenchError::CpuLimit { .. }) => (Status::TimedOut, Hang::Busy.to_string(), None),
        };
        let cpu_ms = bench.candidate.cpu().saturating_sub(cpu).as_secs_f64() * 1e3;
        let wall_ms = started.elapsed().as_secs_f64() * 1e3;
        emit(&Event::Budget {
            name: budget.id.clone(),
            verdict,
            detail,
            figures,
            cpu_ms,
            wall_ms,
        })?;
    }
    Ok(())
}

/// The submission's and the baseline's workload processes.
pub struct Bench {
    candidate: BenchProcess,
    baseline: BenchProcess,
    settings: Settings,
    /// The current workload and size, for messages.
    prepared: String,
}

impl Bench {
    /// Creates a bench from two command lines. The processes start on first use.
    pub fn new(
        candidate: &[String],
        baseline: &[String],
        timeouts: Timeouts,
        settings: Settings,
    ) -> Self {
        if settings.one_core {
            // Child processes inherit the affinity.
            affinity::stay_on_one_core();
        }
        Self {
            candidate: BenchProcess::new(candidate, timeouts),
            baseline: BenchProcess::new(baseline, timeouts),
            settings,
            prepared: String::new(),
        }
    }

    /// Measures one budget.
    pub fn measure(&mut self, budget: &Budget) -> Result<Outcome, BenchError> {
        match &budget.bound {
            Bound::Time { size, .. } if self.settings.coarse_clock => {
                self.untimed(&budget.workload, &[*size])
            }
            Bound::Growth { sizes, .. } if self.settings.coarse_clock => {
                self.untimed(&budget.workload, sizes)
            }
            Bound::Time { size, limit } => self.time(&budget.workload, *size, *limit),
            Bound::Growth { sizes, limit } => self.growth(&budget.workload, sizes, *limit),
            Bound::Count { size, limit, unit } => self.count(&budget.workload, *size, *limit, unit),
            Bound::Allocations { size, limit } => self.allocations(&budget.workload, *size, *limit),
        }
    }

    /// Checks only the results of a workload that this host cannot time.
    fn untimed(&mut self, workload: &str, sizes: &[u64]) -> Result<Outcome, BenchError> {
        match sizes
            .iter()
            .try_for_each(|size| self.prepare_and_compare(workload, *size))
        {
            Ok(()) | Err(BenchError::CpuLimit { .. }) => {
                Ok((Status::Inconclusive, COARSE_CLOCK.to_owned(), None))
            }
            Err(error) => Err(error),
        }
    }

    /// Sets up the workload in both processes.
    fn prepare(&mut self, workload: &str, size: u64) -> Result<(), BenchError> {
        self.baseline
            .prepare(workload, size)
            .map_err(BenchError::internal)?;
        self.candidate.reference = self.baseline.peak;
        self.candidate.prepare(workload, size)?;
        self.prepared = format!("the workload `{workload}` with size {size}");
        Ok(())
    }

    /// Sets up the workload and compares its first result. Later iteration counts depend on the
    /// host, so only this result can be quoted in a reproducible message.
    fn prepare_and_compare(&mut self, workload: &str, size: u64) -> Result<(), BenchError> {
        let (expected, actual) = self.run_once(workload, size)?;
        if expected == actual {
            return Ok(());
        }
        Err(self.wrong_result(Violation::wrong_value(0, expected, actual)))
    }

    /// Returns the first result of the reference and of the submission.
    fn run_once(&mut self, workload: &str, size: u64) -> Result<(u64, u64), BenchError> {
        self.prepare(workload, size)?;
        let baseline = self.baseline.run(1).map_err(BenchError::internal)?;
        self.candidate.reference = self.baseline.peak;
        Ok((baseline.last, self.candidate.run(1)?.last))
    }

    fn wrong_result(&self, violation: Violation) -> BenchError {
        let violation = violation
            .rule("Code that returns wrong results is not measured. Fix the other checks first.");
        BenchError::Submission(Status::Failed, violation.message(&self.prepared))
    }

    /// Runs one batch in each process and checks that their results agree.
    fn pair(
        &mut self,
        iterations: u64,
        baseline_first: bool,
    ) -> Result<(Batch, Batch), BenchError> {
        let warm_up = self.settings.warm_up;
        let (baseline, candidate) = if baseline_first {
            let baseline = self
                .baseline
                .run_warm(iterations, warm_up)
                .map_err(BenchError::internal)?;
            self.candidate.reference = self.baseline.peak;
            (baseline, self.candidate.run_warm(iterations, warm_up)?)
        } else {
            let candidate = self.candidate.run_warm(iterations, warm_up)?;
            (
                self.baseline
                    .run_warm(iterations, warm_up)
                    .map_err(BenchError::internal)?,
                candidate,
            )
        };
        if baseline.checksum == candidate.checksum {
            return Ok((baseline, candidate));
        }
        Err(self.wrong_result(Violation::new(
            0,
            "the same result as the reference in every repetition",
            "the first result is right, but a later one differs",
        )))
    }

    fn time(&mut self, workload: &str, size: u64, limit: f64) -> Result<Outcome, BenchError> {
        match self
            .prepare_and_compare(workload, size)
            .and_then(|()| self.ratio(workload, size, limit))
        {
            // Whether very slow code times out depends on the host, so report it as over the limit.
            Err(BenchError::CpuLimit { cpu, iterations }) if iterations > 0 => {
                let baseline = self
                    .baseline
                    .run(iterations)
                    .map_err(BenchError::internal)?;
                if cpu > baseline.cpu.mul_f64(limit) {
                    Ok((Status::Failed, over_limit_message(limit, TIMES), None))
                } else {
                    Err(BenchError::CpuLimit { cpu, iterations })
                }
            }
            done => done,
        }
    }

    /// Samples the ratio of the submission's time to the reference's.
    fn ratio(&mut self, workload: &str, size: u64, limit: f64) -> Result<Outcome, BenchError> {
        let mut sampling = Sampling::new(self.settings, limit, limit * 0.25, TIMES);
        let (mut iterations, mut cold_retries) = (1, 0);
        loop {
            iterations = self.iterations(iterations)?;
            let (mut batches, mut caches) = (Vec::new(), ColdCacheDetector::default());
            let (mut is_cold, mut costs) = (false, Vec::new());
            let max_age = self.settings.max_age * iterations / COLD_FACTOR.pow(cold_retries);
            while sampling.needs_samples() && !is_cold {
                if self.candidate.age + self.settings.with_warm_up(2 * iterations) > max_age {
                    let before = self.candidate.cpu() + self.baseline.cpu();
                    self.prepare_and_compare(workload, size)?;
                    sampling
                        .spend((self.candidate.cpu() + self.baseline.cpu()).saturating_sub(before));
                }
                for baseline_first in [true, false] {
                    let (baseline, candidate) = self.pair(iterations, baseline_first)?;
                    batches.push(self.settings.length(baseline.cpu, candidate.cpu));
                    costs.push(Point {
                        size,
                        submission: nanos_each(&candidate, iterations),
                        reference: nanos_each(&baseline, iterations),
                    });
                    caches.add(baseline_first, baseline.cpu, candidate.cpu);
                    sampling.add(
                        candidate.cpu.as_secs_f64() / baseline.cpu.as_secs_f64().max(1e-9),
                        baseline.cpu + candidate.cpu,
                    );
                }
                is_cold = cold_retries < self.settings.cold_retries
                    && batches.len() >= self.settings.min_samples
                    && caches.is_cold();
            }
            batches.sort_unstable();
            let is_short = batches
                .get(batches.len() / 2)
                .is_some_and(|batch| *batch < self.settings.batch / 2);
            if !(is_short || is_cold) || sampling.is_spent() {
                costs.sort_by(|a, b| {
                    (a.submission / a.reference).total_cmp(&(b.submission / b.reference))
                });
                return Ok(with_points(
                    sampling.outcome(),
                    costs.get(costs.len() / 2).copied(),
                ));
            }
            cold_retries += u32::from(is_cold);
            iterations *= if is_cold { COLD_FACTOR } else { 2 };
            sampling.restart();
        }
    }

    /// Calibrates the iterations per batch, starting from `least`.
    fn iterations(&mut self, least: u64) -> Result<u64, BenchError> {
        let Settings {
            batch,
            calibration_runs,
            ..
        } = self.settings;
        let mut iterations = least;
        loop {
            let (mut baseline, mut candidate) = (Duration::MAX, Duration::MAX);
            for run in 0..calibration_runs.max(1) {
                let (one, other) = self.pair(iterations, run % 2 == 0)?;
                (baseline, candidate) = (baseline.min(one.cpu), candidate.min(other.cpu));
                if self
                    .settings
                    .is_settled(self.settings.length(baseline, candidate))
                {
                    break;
                }
            }
            let length = self.settings.length(baseline, candidate);
            if length >= batch {
                return Ok(iterations);
            }
            iterations = scale_iterations(iterations, length, batch);
        }
    }

    fn growth(&mut self, workload: &str, sizes: &[u64], limit: f64) -> Result<Outcome, BenchError> {
        let mut processes = Vec::new();
        for size in sizes {
            self.prepare_and_compare(workload, *size)?;
            self.pair(1, true)?;
            // One process per size lets samples interleave without repeating the setup.
            let mut process = self.candidate.detach();
            let iterations = self.lone_iterations(&mut process)?;
            processes.push((*size, iterations, process));
        }
        let mut sampling = Sampling::new(
            self.settings,
            limit,
            0.2,
            "for the exponent k, where time grows as size^k",
        );
        let mut costs = vec![Vec::new(); sizes.len()];
        while sampling.needs_samples() {
            let (mut points, mut effort) = (Vec::new(), Duration::ZERO);
            for ((size, iterations, process), costs) in processes.iter_mut().zip(&mut costs) {
                if process.age + self.settings.with_warm_up(*iterations)
                    > self.settings.max_age * *iterations
                {
                    let before = process.cpu();
                    process.prepare(workload, *size)?;
                    process.run(1)?;
                    effort += process.cpu().saturating_sub(before);
                }
                let batch = process.run_warm(*iterations, self.settings.warm_up)?;
                effort += batch.cpu;
                costs.push(nanos_each(&batch, *iterations));
                points.push((*size as f64, batch.cpu.as_secs_f64() / *iterations as f64));
            }
            sampling.add(stats::log_log_slope(&points), effort);
        }
        for (_, _, process) in processes {
            self.candidate.absorb(process);
        }
        let (outcome, mut points) = (sampling.outcome(), Vec::new());
        for (&size, costs) in sizes
            .iter()
            .zip(&costs)
            .filter(|_| outcome.0 == Status::Failed)
        {
            points.push(Point {
                size,
                submission: stats::range(costs).map_or(0.0, |range| range.median),
                reference: self
                    .reference_nanos(workload, size)
                    .map_err(BenchError::internal)?,
            });
        }
        Ok(with_points(outcome, points))
    }

    /// Times one operation of the reference, for the plot of a failed growth budget.
    fn reference_nanos(&self, workload: &str, size: u64) -> Result<f64, BenchError> {
        let mut process = self.baseline.another();
        process.prepare(workload, size)?;
        let iterations = self.lone_iterations(&mut process)?;
        Ok(nanos_each(
            &process.run_warm(iterations, self.settings.warm_up)?,
            iterations,
        ))
    }

    /// Calibrates the iterations per batch without a baseline.
    fn lone_iterations(&self, process: &mut BenchProcess) -> Result<u64, BenchError> {
        let Settings {
            batch,
            calibration_runs,
            ..
        } = self.settings;
        let mut iterations = 1;
        loop {
            let mut least = Duration::MAX;
            for _ in 0..calibration_runs.max(1) {
                least = least.min(process.run_warm(iterations, self.settings.warm_up)?.cpu);
                if self.settings.is_settled(least) {
                    break;
                }
            }
            if least >= batch {
                return Ok(iterations);
            }
            iterations = scale_iterations(iterations, least, batch);
        }
    }

    fn count(
        &mut self,
        workload: &str,
        size: u64,
        limit: f64,
        unit: &str,
    ) -> Result<Outcome, BenchError> {
        let (reference, count) = self.run_once(workload, size)?;
        let point = Point {
            size,
            submission: count as f64,
            reference: reference as f64,
        };
        Ok(with_points(counted(count as f64, limit, 1, unit), [point]))
    }

    fn allocations(
        &mut self,
        workload: &str,
        size: u64,
        limit: f64,
    ) -> Result<Outcome, BenchError> {
        const CALLS: u64 = 8;
        self.prepare_and_compare(workload, size)?;
        self.pair(2, true)?;
        let (baseline, batch) = self.pair(CALLS, true)?;
        let each = batch.allocations as f64 / CALLS as f64;
        let point = Point {
            size,
            submission: each,
            reference: baseline.allocations as f64 / CALLS as f64,
        };
        Ok(with_points(
            counted(each, limit, CALLS as usize, "allocations per operation"),
            [point],
        ))
    }
}

/// Adds the points of the plot to a failed outcome.
fn with_points(mut outcome: Outcome, points: impl IntoIterator<Item = Point>) -> Outcome {
    if let (Status::Failed, _, Some(figures)) = &mut outcome {
        figures.points.extend(points);
    }
    outcome
}

fn nanos_each(batch: &Batch, iterations: u64) -> f64 {
    batch.cpu.as_secs_f64() * 1e9 / iterations as f64
}

/// Returns the outcome of a measurement without noise.
fn counted(value: f64, limit: f64, samples: usize, unit: &str) -> Outcome {
    let verdict = if value <= limit {
        Status::Passed
    } else {
        Status::Failed
    };
    let interval = Interval {
        median: value,
        low: value,
        high: value,
    };
    measured(verdict, interval, limit, samples, unit)
}

/// Extrapolates the iterations needed to fill `batch`. Capped, since cost may be superlinear.
fn scale_iterations(iterations: u64, cost: Duration, batch: Duration) -> u64 {
    let factor = 1.2 * batch.as_secs_f64() / cost.as_secs_f64().max(1e-7);
    (iterations as f64 * factor.clamp(1.5, 10.0)).ceil() as u64
}

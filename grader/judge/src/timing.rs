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
//!   ([`Settings::max_batches_per_setup`]).
//! - *Inputs* that an operation changes or consumes are made anew for each iteration, before the
//!   batch. If a batch would need too many, the result is inconclusive.
//! - *Remembered answers* make all calls but the first cheap. The cost that they save is measured
//!   in new processes, and added.
//! - *Noise* is handled by a distribution-free confidence interval of the median. Sampling
//!   continues while it contains the limit; if effort runs out, the result is inconclusive.
//! - *A coarse clock* cannot time a batch, so time and growth budgets are inconclusive on its host.

use std::time::Instant;

use crate::launcher::Launcher;
use crate::reason::Reason;
use crate::timeouts::{HangReport, Timeouts};
use crate::violation::Violation;
use crate::wire::{Bound, Budget, Event, Status};

mod affinity;
mod bench_process;
mod calibration;
mod clock;
mod cold_cache;
mod count_budget;
mod error;
mod first_call;
mod growth_budget;
mod outcome;
mod sampling;
mod settings;
pub mod stats;
mod time_budget;

use bench_process::{Batch, BenchProcess};
pub use error::{BenchError, InternalError};
pub use outcome::Outcome;
pub use settings::Settings;

const COARSE_CLOCK: &str =
    "not measured: this host's CPU clock is too coarse; grade on another host";

const SLOW_SETUP: &str =
    "not measured: the calls that prepare the input reached the CPU time limit";

/// The two processes whose workloads a budget compares: the candidate, built with the submission,
/// and the baseline, built with the reference.
pub struct Bench {
    candidate: BenchProcess,
    baseline: BenchProcess,
    settings: Settings,
    /// The current workload and size, for messages.
    prepared: String,
}

/// One measurement of the baseline (the reference), and the same measurement of the candidate (the
/// submission).
#[derive(Clone, Copy)]
struct Pair<T> {
    baseline: T,
    candidate: T,
}

/// The order in which the two processes run a batch each.
#[derive(Clone, Copy)]
enum Order {
    BaselineFirst,
    CandidateFirst,
}

impl Order {
    /// The two orders, which alternate so that the baseline (A) and the submission (B) run as A B B
    /// A. A steady drift in the host's speed then cancels out.
    const ALTERNATING: [Self; 2] = [Self::BaselineFirst, Self::CandidateFirst];
}

impl Bench {
    /// Creates a bench from the commands that start the workloads of the submission (`candidate`)
    /// and of the reference (`baseline`). The processes start on first use.
    pub fn new(
        candidate: &Launcher,
        baseline: &Launcher,
        timeouts: Timeouts,
        settings: Settings,
    ) -> Self {
        // Child processes inherit the affinity.
        affinity::stay_on_one_core();

        Self {
            candidate: BenchProcess::new(candidate, timeouts),
            baseline: BenchProcess::new(baseline, timeouts),
            settings,
            prepared: String::new(),
        }
    }

    /// Measures one budget on the submission (the candidate), and returns the event that reports
    /// the result to the grader. A failure of the submission becomes the event's verdict. Only a
    /// failure of the grader or the baseline is an error.
    pub(crate) fn grade(&mut self, budget: &Budget) -> Result<Event, InternalError> {
        let started = Instant::now();
        let cpu_before = self.candidate.cpu();

        let mut crash = None;
        let mut reason = None;
        let outcome = match self.measure(budget) {
            Ok(outcome) => outcome,
            Err(BenchError::Internal(error)) => return Err(error),
            Err(BenchError::Submission(verdict, detail)) => Outcome::unmeasured(verdict, detail),
            Err(BenchError::Failed(cause)) => {
                let detail = cause.message();
                reason = Some(cause);
                Outcome::unmeasured(Status::Failed, detail)
            }
            Err(BenchError::Crashed(termination)) => {
                crash = Some(termination);
                Outcome::unmeasured(Status::Crashed, termination.to_string())
            }
            Err(BenchError::SlowSetup) => {
                Outcome::unmeasured(Status::Inconclusive, SLOW_SETUP.to_owned())
            }
            Err(BenchError::CpuLimit { hang, .. } | BenchError::Hung(hang)) => {
                reason = Some(explain_hang(budget, hang));
                Outcome::unmeasured(Status::TimedOut, hang.to_string())
            }
        };

        let cpu = self.candidate.cpu().saturating_sub(cpu_before);
        Ok(Event::Budget {
            name: budget.id.clone(),
            verdict: outcome.verdict,
            detail: outcome.detail,
            reason,
            crash,
            figures: outcome.figures,
            cpu_ms: cpu.as_secs_f64() * 1e3,
            wall_ms: started.elapsed().as_secs_f64() * 1e3,
        })
    }

    /// Measures one budget.
    pub fn measure(&mut self, budget: &Budget) -> Result<Outcome, BenchError> {
        let workload = budget.workload.as_str();
        let cannot_time = self.settings.coarse_clock;
        match &budget.bound {
            Bound::Time { size, .. } if cannot_time => self.check_untimed(workload, &[*size]),
            Bound::Growth { sizes, .. } if cannot_time => self.check_untimed(workload, sizes),
            Bound::Time { size, limit } => self.measure_time(workload, *size, *limit),
            Bound::Growth { sizes, limit } => self.measure_growth(workload, sizes, *limit),
            Bound::Count { size, limit, unit } => self.measure_count(workload, *size, *limit, unit),
            Bound::Allocations { size, limit } => self.measure_allocations(workload, *size, *limit),
        }
    }

    /// Compares the results of the submission and the baseline at each of the `sizes`, on a host
    /// whose CPU clock is too coarse to time `workload`. Fails if the results differ. Otherwise the
    /// outcome is inconclusive.
    fn check_untimed(&mut self, workload: &str, sizes: &[u64]) -> Result<Outcome, BenchError> {
        for &size in sizes {
            match self.prepare_and_compare(workload, size) {
                Ok(_) => {}
                // The CPU limit is measured by the same unreliable clock.
                Err(BenchError::SlowSetup | BenchError::CpuLimit { .. }) => break,
                Err(error) => return Err(error),
            }
        }
        Ok(Outcome::unmeasured(
            Status::Inconclusive,
            COARSE_CLOCK.to_owned(),
        ))
    }

    /// Sets up the workload in both processes, and returns its first call in each. Fails if their
    /// results differ. Later iteration counts depend on the host, so only the first result can be
    /// quoted in a reproducible message.
    fn prepare_and_compare(
        &mut self,
        workload: &str,
        size: u64,
    ) -> Result<Pair<Batch>, BenchError> {
        let calls = self.prepare_and_run_once(workload, size)?;
        if calls.baseline.last == calls.candidate.last {
            return Ok(calls);
        }
        let violation = Violation::wrong_value(0, calls.baseline.last, calls.candidate.last);
        Err(self.wrong_result(violation))
    }

    /// Sets up the workload in both processes, and returns its first call in each.
    fn prepare_and_run_once(
        &mut self,
        workload: &str,
        size: u64,
    ) -> Result<Pair<Batch>, BenchError> {
        self.baseline
            .prepare(workload, size)
            .map_err(BenchError::blame_baseline)?;
        self.candidate.prepare(workload, size)?;
        self.prepared = format!("the workload `{workload}` with size {size}");

        let baseline = self.baseline.run(1).map_err(BenchError::blame_baseline)?;
        let candidate = self.candidate.run(1)?;
        Ok(Pair {
            baseline,
            candidate,
        })
    }

    /// Runs a batch of `iterations` in the reference's process (the baseline) and in the
    /// submission's (the candidate), in the given `order`. Fails if the checksums of their results
    /// differ.
    fn run_pair(&mut self, iterations: u64, order: Order) -> Result<Pair<Batch>, BenchError> {
        let warm_up = self.settings.warm_up;
        let batches = match order {
            Order::BaselineFirst => {
                let baseline = self.run_baseline(iterations)?;
                let candidate = self.candidate.run_warm(iterations, warm_up)?;
                Pair {
                    baseline,
                    candidate,
                }
            }
            Order::CandidateFirst => {
                let candidate = self.candidate.run_warm(iterations, warm_up)?;
                let baseline = self.run_baseline(iterations)?;
                Pair {
                    baseline,
                    candidate,
                }
            }
        };

        if batches.baseline.checksum != batches.candidate.checksum {
            return Err(self.wrong_later_result());
        }
        Ok(batches)
    }

    fn wrong_later_result(&self) -> BenchError {
        // A workload is not a script, so there is no particular step to name.
        let step = 0;
        self.wrong_result(Violation::new(
            step,
            "the same result as the reference in every repetition",
            "the first result is right, but a later one differs",
        ))
    }

    fn run_baseline(&mut self, iterations: u64) -> Result<Batch, BenchError> {
        self.baseline
            .run_warm(iterations, self.settings.warm_up)
            .map_err(BenchError::blame_baseline)
    }

    fn wrong_result(&self, violation: Violation) -> BenchError {
        let rule = "Code that returns wrong results is not measured.";
        BenchError::Failed(violation.rule(rule).reason(&self.prepared).into())
    }
}

/// Returns the reason for a `hang` in the workload of `budget`. The size is left out, because the
/// size at which slow code times out depends on the host.
fn explain_hang(budget: &Budget, hang: HangReport) -> Box<Reason> {
    Box::new(Reason {
        call: format!("the workload `{}`", budget.workload),
        actual: hang.to_string(),
        ..Reason::default()
    })
}

//! Growth budgets, which limit the exponent k of a time that grows as size to the k.

use std::time::Duration;

use super::bench_process::{Batch, BenchProcess};
use super::first_call::Calls;
use super::outcome::{Outcome, with_points};
use super::sampling::Sampling;
use super::{Bench, BenchError, Order, Pair, stats};
use crate::wire::{Point, Status};

/// The unit of a growth budget, for messages.
const UNIT: &str = "for the exponent k, where time grows as size^k";

/// The distance from a growth budget's limit that the measured exponents must have to decide the
/// verdict when there are too few samples for a confidence interval.
const MARGIN: f64 = 0.2;

/// The measurements of the submission's workload at one size. Each size has its own process, so
/// that the sizes can be timed in turn without repeating the setup.
struct Series {
    size: u64,
    /// The iterations per batch.
    iterations: u64,
    /// The first call at this size.
    first: Pair<Batch>,
    process: BenchProcess,
    /// The CPU nanoseconds per iteration of each batch so far.
    costs: Vec<f64>,
}

impl Bench {
    /// Measures a growth budget. The submission's time on `workload` is assumed to grow as size to
    /// the power k over `sizes`, and the budget passes if k is at most `limit`. The outcome
    /// also has the submission's time at each size, for the report's plot.
    pub(super) fn measure_growth(
        &mut self,
        workload: &str,
        sizes: &[u64],
        limit: f64,
    ) -> Result<Outcome, BenchError> {
        // Each size gets a series: a process of the submission, and the costs measured in it.
        let mut all_series = Vec::new();
        for &size in sizes {
            match self.start_series(workload, size) {
                Ok(series) => all_series.push(series),
                // The smaller sizes can still show that the operation is too slow.
                Err(BenchError::SlowSetup) if all_series.len() >= 2 => break,
                Err(error) => return Err(error),
            }
        }
        let has_all_sizes = all_series.len() == sizes.len();

        let mut sampling = Sampling::new(self.settings, limit, MARGIN, UNIT);
        while sampling.needs_samples() {
            self.sample_exponent(workload, &mut all_series, &mut sampling)?;
        }

        // Take the median cost at each size.
        let mut median_costs = Vec::new();
        let mut all_calls = Vec::new();
        for series in all_series {
            let cost = median(&series.costs);
            median_costs.push((series.size, cost));
            all_calls.push(Calls {
                size: series.size,
                first: series.first,
                later: Duration::from_nanos(cost as u64),
            });
            self.candidate.end_and_add_cpu_of(series.process);
        }

        // Remembered answers save the most at the largest size.
        if sampling.outcome().verdict != Status::Failed
            && let Some(&largest) = all_calls.last()
            && self.remembers(workload, largest)?
        {
            sampling = Sampling::new(self.settings, limit, MARGIN, UNIT);
            median_costs = self.sample_first_calls(workload, &all_calls, &mut sampling)?;
        }

        if !has_all_sizes && sampling.outcome().verdict != Status::Failed {
            return Err(BenchError::SlowSetup);
        }

        // The exponent depends only on the submission: `start_series` ran the reference only to
        // compare results and set timeouts.
        let points = median_costs.into_iter().map(|(size, submission)| Point {
            size,
            submission,
            reference: 0.0,
        });
        Ok(with_points(sampling.outcome(), points))
    }

    /// Sets up the workload at `size` in a process of the submission, compares its first results
    /// with the baseline's, and finds the number of iterations per timed batch.
    fn start_series(&mut self, workload: &str, size: u64) -> Result<Series, BenchError> {
        let first = self.prepare_and_compare(workload, size)?;
        self.run_pair(1, Order::BaselineFirst)?;

        let mut process = self.candidate.detach();
        let iterations = self.calibrate_alone(&mut process)?;
        Ok(Series {
            size,
            iterations,
            first,
            process,
            costs: Vec::new(),
        })
    }

    /// Takes one sample for a growth budget: times one batch of iterations at each size, and adds
    /// to `sampling` the exponent k for which these times best fit size to the power k.
    ///
    /// Each element of `all_series` holds the submission's process and the measured times for one
    /// size. `sampling` is also told the CPU time that this sample took (`effort`), so that it can
    /// limit the total time of measuring.
    fn sample_exponent(
        &self,
        workload: &str,
        all_series: &mut [Series],
        sampling: &mut Sampling,
    ) -> Result<(), BenchError> {
        let mut seconds_by_size = Vec::new();
        let mut effort = Duration::ZERO;

        for series in all_series {
            // State builds up and may slow the workload down, so the workload is set up again
            // regularly.
            let iterations = series.iterations;
            let iterations_after_batch =
                series.process.iterations_since_setup + self.settings.with_warm_up(iterations);
            if iterations_after_batch > self.settings.max_batches_per_setup * iterations {
                effort += series.prepare_again(workload)?;
            }

            let batch = series.process.run_warm(iterations, self.settings.warm_up)?;
            effort += batch.cpu + batch.inputs.cpu;
            series.costs.push(batch.nanos_each(iterations));

            let seconds_each = batch.cpu.as_secs_f64() / iterations as f64;
            seconds_by_size.push((series.size as f64, seconds_each));
        }

        sampling.add(stats::log_log_slope(&seconds_by_size), effort);
        Ok(())
    }

    /// Samples the exponent of a submission that remembers answers, by adding the time that
    /// remembering saves. Returns each size with its median cost in CPU nanoseconds.
    fn sample_first_calls(
        &mut self,
        workload: &str,
        all_calls: &[Calls],
        sampling: &mut Sampling,
    ) -> Result<Vec<(u64, f64)>, BenchError> {
        let mut all_costs = vec![Vec::new(); all_calls.len()];
        while sampling.needs_samples() {
            let mut nanos_by_size = Vec::new();
            let mut effort = Duration::ZERO;
            for (&calls, costs) in all_calls.iter().zip(&mut all_costs) {
                let probe = self.probe_time(workload, calls)?;
                let nanos = (calls.later + probe.saved_time()).as_nanos() as f64;
                costs.push(nanos);
                nanos_by_size.push((calls.size as f64, nanos));
                effort += probe.effort;
            }
            sampling.add(stats::log_log_slope(&nanos_by_size), effort);
        }

        let sizes = all_calls.iter().map(|calls| calls.size);
        let medians = all_costs.iter().map(|costs| median(costs));
        Ok(sizes.zip(medians).collect())
    }
}

fn median(costs: &[f64]) -> f64 {
    stats::range(costs).map_or(0.0, |range| range.median)
}

impl Series {
    /// Sets the workload up again and makes its first call. Returns the CPU time that this took.
    fn prepare_again(&mut self, workload: &str) -> Result<Duration, BenchError> {
        let before = self.process.cpu();
        self.process.prepare(workload, self.size)?;
        self.process.run(1)?;
        Ok(self.process.cpu().saturating_sub(before))
    }
}

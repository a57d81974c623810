//! Time budgets, which limit the ratio of the submission's CPU time to the reference's.

use std::time::Duration;

use super::bench_process::Batch;
use super::cold_cache::ColdCacheDetector;
use super::first_call::Calls;
use super::outcome::{Outcome, over_limit_message, with_points};
use super::sampling::Sampling;
use super::{Bench, BenchError, Order, Pair};
use crate::wire::{Point, Status};

/// The unit of a time budget, for messages.
const UNIT: &str = "times the reference's CPU time";

/// The fraction of a time budget's limit by which the samples must differ from the limit to decide
/// the verdict, when there are too few samples for a confidence interval.
const MARGIN: f64 = 0.25;

/// The factor by which the number of iterations per batch is raised if the batches were timed with
/// cold CPU caches.
const COLD_FACTOR: u64 = 3;
/// The factor by which the iterations of a batch are multiplied if the timed batches were shorter
/// than calibration had predicted.
const SHORT_FACTOR: u64 = 2;

/// The samples of a time budget that were taken with one batch size.
struct Measurement {
    /// The iterations per batch.
    iterations: u64,
    /// The number of earlier measurements that were abandoned because of cold caches.
    cold_retries: u32,
    /// Whether this measurement was abandoned because its batches were timed with cold CPU caches.
    is_cold: bool,
    pairs: Vec<Pair<Batch>>,
}

impl Bench {
    /// Measures whether the submission takes at most `limit` times the reference's CPU time.
    pub(super) fn measure_time(
        &mut self,
        workload: &str,
        size: u64,
        limit: f64,
    ) -> Result<Outcome, BenchError> {
        match self.measure_ratio(workload, size, limit) {
            // Whether very slow code times out depends on the host, so report it as over the limit.
            Err(
                error @ BenchError::CpuLimit {
                    cpu, iterations, ..
                },
            ) => {
                let baseline = self
                    .baseline
                    .run(iterations)
                    .map_err(BenchError::blame_baseline)?;
                if cpu > baseline.cpu.mul_f64(limit) {
                    Ok(Outcome::unmeasured(
                        Status::Failed,
                        over_limit_message(limit, UNIT),
                    ))
                } else {
                    Err(error)
                }
            }
            other => other,
        }
    }

    /// Samples the ratio of the submission's time to the reference's, and compares it with `limit`.
    ///
    /// A sample compares one batch of iterations of the submission with one batch of the reference.
    /// If the batches turn out too short, or were timed with cold CPU caches, the samples are
    /// discarded and taken again with larger batches. Once the allowance of time or samples is
    /// spent, the last samples decide even if they are unreliable.
    fn measure_ratio(
        &mut self,
        workload: &str,
        size: u64,
        limit: f64,
    ) -> Result<Outcome, BenchError> {
        let first = self.prepare_and_compare(workload, size)?;

        let decisive_distance = limit * MARGIN;
        let mut sampling = Sampling::new(self.settings, limit, decisive_distance, UNIT);
        let mut min_iterations = 1;
        let mut cold_retries = 0;
        loop {
            let mut measurement = Measurement {
                iterations: self.calibrate_batch_size(min_iterations)?,
                cold_retries,
                is_cold: false,
                pairs: Vec::new(),
            };
            self.take_samples(workload, size, &mut measurement, &mut sampling)?;

            let is_reliable = !measurement.is_cold && !self.has_short_batches(&measurement);
            if is_reliable || sampling.is_spent() {
                let outcome = sampling.outcome();
                let Some(point) = measurement.median_point(size) else {
                    return Ok(outcome);
                };

                let later = Duration::from_nanos(point.submission as u64);
                let calls = Calls { size, first, later };
                if outcome.verdict != Status::Failed && self.remembers(workload, calls)? {
                    return self.measure_first_calls(workload, calls, point.reference, limit);
                }

                // A failed outcome also gets one point for the report's plot: the times of the
                // sample with the median ratio.
                return Ok(with_points(outcome, [point]));
            }

            if measurement.is_cold {
                cold_retries += 1;
                min_iterations = measurement.iterations * COLD_FACTOR;
            } else {
                min_iterations = measurement.iterations * SHORT_FACTOR;
            }
            sampling.restart();
        }
    }

    /// Decides a time budget for a submission that remembers answers, by adding the time that
    /// remembering saves. `reference` is the CPU nanoseconds of one call of the reference.
    fn measure_first_calls(
        &mut self,
        workload: &str,
        calls: Calls,
        reference: f64,
        limit: f64,
    ) -> Result<Outcome, BenchError> {
        let mut sampling = Sampling::new(self.settings, limit, limit * MARGIN, UNIT);
        while sampling.needs_samples() {
            let probe = self.probe_time(workload, calls)?;
            let cost = calls.later + probe.saved_time();
            sampling.add(cost.as_nanos() as f64 / reference, probe.effort);
        }

        let outcome = sampling.outcome();
        let point = outcome.figures.as_ref().map(|figures| Point {
            size: calls.size,
            submission: figures.value * reference,
            reference,
        });
        Ok(with_points(outcome, point))
    }

    /// Takes samples for a time budget. Each sample times a batch of iterations of the reference
    /// (the baseline) and a batch of the submission (the candidate), which take turns going first.
    /// Adds each pair of batches to `measurement`, and the ratio of their times to `sampling`.
    ///
    /// Stops when no more samples are needed. Also stops, and sets `measurement.is_cold`, if cold
    /// CPU caches distort the times. The measurement is then retried with larger batches.
    fn take_samples(
        &mut self,
        workload: &str,
        size: u64,
        measurement: &mut Measurement,
        sampling: &mut Sampling,
    ) -> Result<(), BenchError> {
        let iterations = measurement.iterations;
        // A workload that gets new inputs for each iteration is never retried for cold caches.
        // Creating the inputs leaves the caches in the same state, whichever process ran before.
        let may_retry =
            measurement.cold_retries < self.settings.cold_retries && !self.baseline.takes_inputs;

        // State builds up and may slow the workload down, so the workload is set up again
        // regularly. The setting counts batches of the size that they had before the retries for
        // cold caches.
        let max_iterations = self.settings.max_batches_per_setup * iterations
            / COLD_FACTOR.pow(measurement.cold_retries);

        let mut caches = ColdCacheDetector::default();
        while sampling.needs_samples() && !measurement.is_cold {
            // In one round, each process runs two batches: one going first and one going second.
            let round_iterations = self.settings.with_warm_up(2 * iterations);
            let iterations_after_round = self.candidate.iterations_since_setup + round_iterations;
            if iterations_after_round > max_iterations {
                let setup_cost = self.prepare_again(workload, size)?;
                sampling.spend(setup_cost);
            }

            for order in Order::ALTERNATING {
                let pair = self.run_pair(iterations, order)?;
                let baseline = pair.baseline.cpu;
                let candidate = pair.candidate.cpu;
                let ratio = candidate.as_secs_f64() / baseline.as_secs_f64().max(1e-9);

                // Both batches count towards the limit on the total CPU time, and so does making
                // their inputs.
                let effort = baseline + candidate;
                sampling.add(ratio, effort);
                sampling.spend(pair.baseline.inputs.cpu + pair.candidate.inputs.cpu);
                caches.add(order, baseline, candidate);
                measurement.pairs.push(pair);
            }

            let has_enough_samples = measurement.pairs.len() >= self.settings.min_samples;

            // Cold caches make slow code look quicker, so an early pass must be checked too.
            let has_passed =
                !sampling.needs_samples() && sampling.outcome().verdict == Status::Passed;
            measurement.is_cold =
                may_retry && (has_enough_samples || has_passed) && caches.is_cold();
        }
        Ok(())
    }

    /// Sets the workload up again in both processes, and returns the CPU time that this took.
    fn prepare_again(&mut self, workload: &str, size: u64) -> Result<Duration, BenchError> {
        let before = self.candidate.cpu() + self.baseline.cpu();
        self.prepare_and_compare(workload, size)?;
        let after = self.candidate.cpu() + self.baseline.cpu();
        Ok(after.saturating_sub(before))
    }

    /// Returns whether the median batch took less than half the time that it was calibrated for.
    fn has_short_batches(&self, measurement: &Measurement) -> bool {
        let mut lengths = Vec::new();
        for pair in &measurement.pairs {
            lengths.push(self.settings.length(pair.baseline.cpu, pair.candidate.cpu));
        }
        lengths.sort_unstable();

        let median = lengths.get(lengths.len() / 2);
        median.is_some_and(|length| *length < self.settings.batch / 2)
    }
}

impl Measurement {
    /// Returns the submission's and the reference's time per iteration, for the report's plot. The
    /// times come from the sample with the median ratio.
    fn median_point(&self, size: u64) -> Option<Point> {
        let mut points = Vec::new();
        for pair in &self.pairs {
            points.push(Point {
                size,
                submission: pair.candidate.nanos_each(self.iterations),
                reference: pair.baseline.nanos_each(self.iterations),
            });
        }

        points.sort_by(|left, right| ratio(left).total_cmp(&ratio(right)));
        points.get(points.len() / 2).copied()
    }
}

fn ratio(point: &Point) -> f64 {
    point.submission / point.reference
}

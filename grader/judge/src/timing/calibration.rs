//! Finds the number of iterations that makes a batch long enough to time.
//!
//! Load can only make a run slower, so each number is judged by the fastest of several runs.

use std::time::Duration;

use super::bench_process::BenchProcess;
use super::{Bench, BenchError, Order};

impl Bench {
    /// Returns the iterations per batch for comparing both processes: at least `iterations`.
    pub(super) fn calibrate_pair(&mut self, mut iterations: u64) -> Result<u64, BenchError> {
        loop {
            let length = self.time_shortest_pair(iterations)?;
            if length >= self.settings.batch {
                return Ok(iterations);
            }
            iterations = scale_iterations(iterations, length, self.settings.batch);
        }
    }

    /// Returns the length of a batch of `iterations`, from the fastest run of each process.
    fn time_shortest_pair(&mut self, iterations: u64) -> Result<Duration, BenchError> {
        let mut baseline = Duration::MAX;
        let mut candidate = Duration::MAX;
        for run in 0..self.settings.calibration_runs.max(1) {
            let batches = self.run_pair(iterations, Order::ALTERNATING[run % 2])?;
            baseline = baseline.min(batches.baseline.cpu);
            candidate = candidate.min(batches.candidate.cpu);

            let length = self.settings.length(baseline, candidate);
            if self.settings.is_settled(length) {
                break;
            }
        }
        Ok(self.settings.length(baseline, candidate))
    }

    /// Returns the iterations per batch for timing `process` without a baseline.
    pub(super) fn calibrate_alone(&self, process: &mut BenchProcess) -> Result<u64, BenchError> {
        let mut iterations = 1;
        loop {
            let mut shortest = Duration::MAX;
            for _ in 0..self.settings.calibration_runs.max(1) {
                let batch = process.run_warm(iterations, self.settings.warm_up)?;
                shortest = shortest.min(batch.cpu);
                if self.settings.is_settled(shortest) {
                    break;
                }
            }

            if shortest >= self.settings.batch {
                return Ok(iterations);
            }
            iterations = scale_iterations(iterations, shortest, self.settings.batch);
        }
    }
}

/// Extrapolates the iterations that take a little longer than `target`, given that `iterations`
/// took `cost`. The growth is capped, since cost may be superlinear.
fn scale_iterations(iterations: u64, cost: Duration, target: Duration) -> u64 {
    let factor = 1.2 * target.as_secs_f64() / cost.as_secs_f64().max(1e-7);
    (iterations as f64 * factor.clamp(1.5, 10.0)).ceil() as u64
}

//! Finds the number of iterations that makes a batch long enough to time.
//!
//! Load can only make a run slower, so each number is judged by the fastest of several runs.

use std::time::Duration;

use super::bench_process::{BenchProcess, InputCost};
use super::{Bench, BenchError, Order};
use crate::wire::Status;

/// The maximum CPU time and memory for making the inputs of one batch. An operation that reads all
/// of its input stays far below these limits.
const MAX_INPUT_COST: InputCost = InputCost {
    cpu: Duration::from_millis(400),
    bytes: 64 << 20,
};

const TOO_QUICK: &str = "not measured: the operation is too quick to time, compared with making \
    its input; the budget should do more work on each input";

impl Bench {
    /// Returns the number of iterations that makes a batch long enough to compare the times of the
    /// baseline and the submission. The number is at least `iterations`.
    pub(super) fn calibrate_batch_size(&mut self, mut iterations: u64) -> Result<u64, BenchError> {
        loop {
            let (length, inputs) = self.time_shortest_pair(iterations)?;
            if length >= self.settings.batch {
                return Ok(iterations);
            }
            iterations = scale_iterations(iterations, length, self.settings.batch, &inputs)?;
        }
    }

    /// Times batches of `iterations` calls in the baseline and in the submission (the candidate).
    /// Returns one duration, which `Settings::length` derives from the fastest batch of each
    /// process, and the cost of making the inputs in each process.
    fn time_shortest_pair(
        &mut self,
        iterations: u64,
    ) -> Result<(Duration, [InputCost; 2]), BenchError> {
        let mut inputs = [InputCost::default(); 2];
        let mut baseline = Duration::MAX;
        let mut candidate = Duration::MAX;
        for run in 0..self.settings.calibration_runs.max(1) {
            let batches = self.run_pair(iterations, Order::ALTERNATING[run % 2])?;
            baseline = baseline.min(batches.baseline.cpu);
            candidate = candidate.min(batches.candidate.cpu);
            inputs = [batches.baseline.inputs, batches.candidate.inputs];

            // Repeat only if the batch is just long enough, which load on the host could have
            // caused.
            let length = self.settings.length(baseline, candidate);
            if self.settings.is_settled(length) {
                break;
            }
        }
        Ok((self.settings.length(baseline, candidate), inputs))
    }

    /// Returns the iterations per batch for timing `process` without a baseline.
    pub(super) fn calibrate_alone(&self, process: &mut BenchProcess) -> Result<u64, BenchError> {
        let mut iterations = 1;
        loop {
            let mut shortest = Duration::MAX;
            let mut inputs = InputCost::default();
            for _ in 0..self.settings.calibration_runs.max(1) {
                let batch = process.run_warm(iterations, self.settings.warm_up)?;
                shortest = shortest.min(batch.cpu);
                inputs = batch.inputs;
                if self.settings.is_settled(shortest) {
                    break;
                }
            }

            if shortest >= self.settings.batch {
                return Ok(iterations);
            }
            iterations = scale_iterations(iterations, shortest, self.settings.batch, &[inputs])?;
        }
    }
}

/// Estimates the number of iterations that take a little longer than `target`, given that
/// `iterations` took the time `cost`. The number grows at most tenfold, since the time may be
/// superlinear.
///
/// Fails with an inconclusive verdict if making the `inputs` of the larger batch would take too
/// much time or memory. Timing a shorter batch instead is not safe: the overhead of requesting the
/// batch would be much of the measured time, and slow code could pass.
fn scale_iterations(
    iterations: u64,
    cost: Duration,
    target: Duration,
    inputs: &[InputCost],
) -> Result<u64, BenchError> {
    let factor = 1.2 * target.as_secs_f64() / cost.as_secs_f64().max(1e-7);
    let factor = factor.clamp(1.5, 10.0);

    for InputCost { cpu, bytes } in inputs {
        let is_too_slow = cpu.mul_f64(factor) > MAX_INPUT_COST.cpu;
        let is_too_large = *bytes as f64 * factor > MAX_INPUT_COST.bytes as f64;
        if is_too_slow || is_too_large {
            let detail = TOO_QUICK.to_owned();
            return Err(BenchError::Submission(Status::Inconclusive, detail));
        }
    }
    Ok((iterations as f64 * factor).ceil() as u64)
}

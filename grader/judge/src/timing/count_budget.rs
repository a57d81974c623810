//! Budgets that count something, and so have no noise.

use super::outcome::{Outcome, measured, with_points};
use super::stats::Interval;
use super::{Bench, BenchError, Order};
use crate::wire::{Point, Status};

/// The number of calls that are made before allocations are counted, so that one-off allocations
/// are left out.
const UNCOUNTED_CALLS: u64 = 2;
/// The number of calls over which allocations are averaged.
const COUNTED_CALLS: u64 = 8;

impl Bench {
    /// Compares the number that the workload returns with `limit`. There is only one call, in a new
    /// process, so nothing can be remembered.
    pub(super) fn measure_count(
        &mut self,
        workload: &str,
        size: u64,
        limit: f64,
        unit: &str,
    ) -> Result<Outcome, BenchError> {
        let counts = self.prepare_and_run_once(workload, size)?;

        let point = Point {
            size,
            submission: counts.candidate.last as f64,
            reference: counts.baseline.last as f64,
        };
        Ok(exact_outcome(point, limit, 1, unit))
    }

    /// Compares the mean number of allocations per call with `limit`.
    pub(super) fn measure_allocations(
        &mut self,
        workload: &str,
        size: u64,
        limit: f64,
    ) -> Result<Outcome, BenchError> {
        let first = self.prepare_and_compare(workload, size)?;
        self.run_pair(UNCOUNTED_CALLS, Order::BaselineFirst)?;
        let batches = self.run_pair(COUNTED_CALLS, Order::BaselineFirst)?;

        // The uncounted calls may have stored the answer.
        let mut allocations = batches.candidate.allocations as f64 / COUNTED_CALLS as f64;
        let is_only_first_over = allocations <= limit && first.candidate.allocations as f64 > limit;
        if is_only_first_over {
            allocations += self.saved_allocations(workload, size, first)? as f64;
        }

        let point = Point {
            size,
            submission: allocations,
            reference: batches.baseline.allocations as f64 / COUNTED_CALLS as f64,
        };
        let unit = "allocations per operation";
        Ok(exact_outcome(point, limit, COUNTED_CALLS as usize, unit))
    }
}

/// Returns the outcome of a budget whose value is counted exactly: `point.submission` must be at
/// most `limit`.
fn exact_outcome(point: Point, limit: f64, samples: usize, unit: &str) -> Outcome {
    let value = point.submission;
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
    with_points(measured(verdict, interval, limit, samples, unit), [point])
}

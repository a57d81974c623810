//! Keeps remembered answers from passing a budget.
//!
//! A budget repeats one operation on equal input. Code that stores its answer in a static or a file
//! does the work only once, in a call that is not measured. If that first call costs much more than
//! the later calls, a *probe* finds out why. In a new process and an empty folder, a probe makes
//! three calls, each on a new set-up of the workload:
//!
//! 1. A call at another size initialises everything that does not depend on the input, such as a
//!    table.
//! 2. The *first* call at the budget's size does the whole work.
//! 3. The *repeated* call has equal input, but new objects. An index that an object builds on
//!    demand is therefore built again.
//!
//! The difference between the last two calls is the cost that remembering saves. The budget is then
//! decided with that cost added, so a cache does no harm to code that is fast enough without it.
//!
//! The smaller size may not reach a table that the budget's size needs. A last probe therefore goes
//! from the budget's size to twice that size. A table is complete by then, while a cache has to
//! compute new answers.

use std::time::Duration;

use super::bench_process::{Batch, BenchProcess};
use super::{Bench, BenchError, Pair};

/// The factor by which a first call must be slower than a later call to suggest remembering.
const MIN_FACTOR: u32 = 3;
/// The CPU time that a single request may take besides the operation.
const REQUEST_COST: Duration = Duration::from_micros(20);
/// The number of probes whose quickest calls are compared. Load can only slow a call down.
const CONFIRMATIONS: usize = 4;
/// The share of a first call's cost that must recur at twice the size. A smaller share shows that
/// most of the cost was for a table.
const RECURRING_SHARE: f64 = 0.75;
/// The number of allocations with which reused buffers may grow for a larger input.
const BUFFER_ALLOCATIONS: u64 = 4;
/// The number of calls before the repeated call, for a cache that stores only frequent inputs.
const CALLS_BETWEEN: u64 = 12;

/// The calls of a workload at one size, as they were measured without a probe.
#[derive(Clone, Copy)]
pub(super) struct Calls {
    pub size: u64,
    /// The first call in a new process.
    pub first: Pair<Batch>,
    /// The CPU time of one later call of the submission.
    pub later: Duration,
}

/// The result of a probe. The default shows no saving.
#[derive(Default)]
pub(super) struct Probe {
    first: Batch,
    repeated: Batch,
    /// The CPU time of the whole probe.
    pub effort: Duration,
}

impl Probe {
    /// Returns the CPU time that the repeated call saved.
    pub(super) fn saved_time(&self) -> Duration {
        self.first.cpu.saturating_sub(self.repeated.cpu)
    }

    fn saved_allocations(&self) -> u64 {
        let repeated = self.repeated.allocations;
        self.first.allocations.saturating_sub(repeated)
    }
}

impl Bench {
    /// Returns whether the submission saves much of its time by remembering earlier calls.
    pub(super) fn remembers(&mut self, workload: &str, calls: Calls) -> Result<bool, BenchError> {
        if !is_much_slower(calls.first.candidate.cpu, calls.later) {
            return Ok(false);
        }

        let mut first = Duration::MAX;
        let mut repeated = Duration::MAX;
        for _ in 0..CONFIRMATIONS {
            let probe = self.probe_time(workload, calls)?;
            first = first.min(probe.first.cpu);
            repeated = repeated.min(probe.repeated.cpu);
            if !is_much_slower(first, calls.later) {
                return Ok(false);
            }
        }
        if !is_much_slower(first, repeated) {
            return Ok(false);
        }

        for _ in 0..CONFIRMATIONS {
            match self.call_at_double_size(workload, calls.size, calls.first)? {
                Some(call) if call.cpu < first.mul_f64(RECURRING_SHARE) => return Ok(false),
                Some(_) => {}
                None => break,
            }
        }
        Ok(true)
    }

    /// Measures a first call. The warm-up has a smaller size, so that it caches little of the real
    /// input.
    pub(super) fn probe_time(&mut self, workload: &str, calls: Calls) -> Result<Probe, BenchError> {
        let Calls { size, first, .. } = calls;
        self.probe(workload, size, smaller_sizes(size), first)
    }

    /// Returns the number of allocations that the submission saves by remembering earlier calls.
    pub(super) fn saved_allocations(
        &mut self,
        workload: &str,
        size: u64,
        first: Pair<Batch>,
    ) -> Result<u64, BenchError> {
        // After a larger input, a reused buffer need not grow, so every saved allocation counts.
        let after_larger = self.probe(workload, size, [size * 2, size / 2], first)?;
        let saved = after_larger.saved_allocations();

        // But the larger input may contain the real one, and so fill a cache of partial answers.
        let after_smaller = self.probe(workload, size, smaller_sizes(size), first)?;
        let saved_in_parts = after_smaller.saved_allocations();
        if saved_in_parts <= saved.max(BUFFER_ALLOCATIONS) {
            return Ok(saved);
        }

        let recurring = after_smaller.first.allocations as f64 * RECURRING_SHARE;
        match self.call_at_double_size(workload, size, first)? {
            Some(call) if (call.allocations as f64) < recurring => Ok(saved),
            _ => Ok(saved_in_parts),
        }
    }

    /// Calls the workload at `size` in a new process, and then measures a call at twice that size.
    /// Returns `None` if a call fails, since the author did not choose the larger size.
    fn call_at_double_size(
        &mut self,
        workload: &str,
        size: u64,
        known: Pair<Batch>,
    ) -> Result<Option<Batch>, BenchError> {
        let process = &mut self.candidate;
        initialise(process, workload, [size, size])?;

        let heap_bytes = count_heap_bytes(known.candidate).saturating_mul(2);
        match call_on_new_objects(process, workload, size * 2, heap_bytes) {
            Err(error @ BenchError::Internal(_)) => Err(error),
            call => Ok(call.ok().flatten()),
        }
    }

    /// Runs a probe at `size`, after a call at one of the `other_sizes`. `known` is a first call at
    /// `size` that was made earlier.
    fn probe(
        &mut self,
        workload: &str,
        size: u64,
        other_sizes: [u64; 2],
        known: Pair<Batch>,
    ) -> Result<Probe, BenchError> {
        let cpu_before = self.candidate.cpu();
        let heap_bytes = count_heap_bytes(known.candidate);
        let calls = call_twice(&mut self.candidate, workload, size, other_sizes, heap_bytes);

        let (first, repeated) = match calls {
            Ok(Some(calls)) => calls,
            Ok(None) => return Ok(Probe::default()),
            Err(error @ BenchError::Internal(_)) => return Err(error),
            // Timing decides whether there is a probe, so a failure must not decide the budget. If
            // the baseline completes the same calls, the whole first call counts as saved.
            Err(_) => match call_twice(&mut self.baseline, workload, size, other_sizes, 0) {
                Ok(Some(_)) => (known.candidate, Batch::default()),
                Err(error @ BenchError::Internal(_)) => return Err(error),
                Ok(None) | Err(_) => return Ok(Probe::default()),
            },
        };
        let effort = self.candidate.cpu().saturating_sub(cpu_before);

        // A cache that ignores its input returns the answer of the warm-up. Compare with the
        // baseline after the same calls, since a result may depend on earlier calls.
        if first.last != known.baseline.last {
            let expected = self.probe_baseline(workload, size, other_sizes);
            if first.last != expected.map_err(BenchError::blame_baseline)? {
                return Err(self.wrong_later_result());
            }
        }

        Ok(Probe {
            first,
            repeated,
            effort,
        })
    }

    /// Returns the baseline's result for the first call of a probe.
    fn probe_baseline(
        &mut self,
        workload: &str,
        size: u64,
        other_sizes: [u64; 2],
    ) -> Result<u64, BenchError> {
        initialise(&mut self.baseline, workload, other_sizes)?;
        self.baseline.prepare_in_same_process(workload, size)?;
        Ok(self.baseline.run(1)?.last)
    }
}

/// Returns the sizes to try for a warm-up that caches little of the input at `size`.
fn smaller_sizes(size: u64) -> [u64; 2] {
    [size / 8, size / 2]
}

/// Returns the bytes that `call` and its input allocated.
fn count_heap_bytes(call: Batch) -> u64 {
    call.bytes.saturating_add(call.inputs.bytes)
}

/// Makes the calls of a probe in a new process, and returns the first and the repeated call at
/// `size`. Returns `None` if the process cannot set the workload up again.
fn call_twice(
    process: &mut BenchProcess,
    workload: &str,
    size: u64,
    other_sizes: [u64; 2],
    heap_bytes: u64,
) -> Result<Option<(Batch, Batch)>, BenchError> {
    initialise(process, workload, other_sizes)?;
    let Some(first) = call_on_new_objects(process, workload, size, heap_bytes)? else {
        return Ok(None);
    };

    for _ in 0..CALLS_BETWEEN {
        process.run(1)?;
    }
    let repeated = call_on_new_objects(process, workload, size, heap_bytes)?;
    Ok(repeated.map(|repeated| (first, repeated)))
}

/// Restarts `process`, and calls the workload at the first of `sizes` at which the call succeeds.
/// The author did not choose these sizes, so a failure is nobody's fault.
fn initialise(
    process: &mut BenchProcess,
    workload: &str,
    sizes: [u64; 2],
) -> Result<(), BenchError> {
    for size in sizes {
        let call = process
            .prepare(workload, size)
            .and_then(|()| process.run(1));
        match call {
            Ok(_) => return Ok(()),
            Err(error @ BenchError::Internal(_)) => return Err(error),
            Err(_) => process.stop(),
        }
    }
    Ok(())
}

/// Sets the workload up in the running `process`, and calls the workload once. Returns `None` if
/// the set-up fails, since no statement demands that a process can set a workload up twice.
fn call_on_new_objects(
    process: &mut BenchProcess,
    workload: &str,
    size: u64,
    heap_bytes: u64,
) -> Result<Option<Batch>, BenchError> {
    match process.prepare_in_same_process(workload, size) {
        Ok(()) => {}
        Err(error @ BenchError::Internal(_)) => return Err(error),
        Err(_) => return Ok(None),
    }

    process.touch_heap(heap_bytes)?;
    process.run(1).map(Some)
}

fn is_much_slower(first: Duration, later: Duration) -> bool {
    first > later * MIN_FACTOR + REQUEST_COST
}

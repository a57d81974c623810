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

use std::time::Duration;

use super::bench_process::{Batch, BenchProcess};
use super::{Bench, BenchError, Pair};

/// The factor by which a first call must be slower than a later call to suggest remembering.
const MIN_FACTOR: u32 = 3;
/// The CPU time that a single request may take besides the operation.
const REQUEST_COST: Duration = Duration::from_micros(20);
/// The number of probes that must all show a saving. Load can slow down any single call.
const CONFIRMATIONS: usize = 4;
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
}

impl Bench {
    /// Returns whether the submission saves much of its time by remembering earlier calls.
    pub(super) fn remembers(&mut self, workload: &str, calls: Calls) -> Result<bool, BenchError> {
        if !is_much_slower(calls.first.candidate.cpu, calls.later) {
            return Ok(false);
        }

        for _ in 0..CONFIRMATIONS {
            let probe = self.probe_time(workload, calls)?;
            if !is_much_slower(probe.first.cpu, probe.repeated.cpu) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Probes the time of a first call. The other size is smaller, so that few of the partial
    /// answers for that size are of any use.
    pub(super) fn probe_time(&mut self, workload: &str, calls: Calls) -> Result<Probe, BenchError> {
        let Calls { size, first, .. } = calls;
        self.probe(workload, size, [size / 8, size / 2], first)
    }

    /// Returns the number of allocations that the submission saves by remembering earlier calls.
    /// The other size is larger if possible, so that a buffer which is kept for reuse need not grow.
    pub(super) fn saved_allocations(
        &mut self,
        workload: &str,
        size: u64,
        first: Pair<Batch>,
    ) -> Result<u64, BenchError> {
        let probe = self.probe(workload, size, [size * 2, size / 2], first)?;
        let repeated = probe.repeated.allocations;
        Ok(probe.first.allocations.saturating_sub(repeated))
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
        let process = &mut self.candidate;
        let cpu_before = process.cpu();
        initialise(process, workload, other_sizes)?;

        let bytes = known.candidate.bytes;
        let heap_bytes = bytes.saturating_add(known.candidate.inputs.bytes);
        let Some(first) = call_on_new_objects(process, workload, size, heap_bytes)? else {
            return Ok(Probe::default());
        };

        for _ in 0..CALLS_BETWEEN {
            process.run(1)?;
        }
        let Some(repeated) = call_on_new_objects(process, workload, size, heap_bytes)? else {
            return Ok(Probe::default());
        };
        let effort = process.cpu().saturating_sub(cpu_before);

        // Code that returns its answer for the other size would seem to save nothing. A result may
        // rightly depend on earlier calls, so the baseline gets the same calls before it decides.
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

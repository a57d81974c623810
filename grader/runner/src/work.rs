//! Workloads: the operations that performance budgets measure.

use std::io;

use crate::caught::{Caught, caught};
use crate::wire::{self, MAX_FRAME_BYTES, WorkOutcome, WorkReply, WorkRequest};
use crate::{alloc, channel, std_hooks};

mod inputs;
mod memory;
mod slowdown;

use inputs::MakeInputs;
pub use inputs::work_on;
pub use memory::shared_input;
pub use slowdown::SLOWDOWN;

/// The operation of a workload, which is called repeatedly and returns a number. The numbers must
/// be the same for every correct implementation. The exception is a `count` budget, where the
/// operation returns the count and asserts that its task was done.
pub type Work = Box<dyn FnMut() -> u64>;

/// Boxes `operation` as the operation of a workload.
pub fn work(operation: impl FnMut() -> u64 + 'static) -> Work {
    Box::new(operation)
}

/// The workloads of an exercise. Each has a name, and a function that sets up the workload's
/// operation for a given size.
pub type Table = &'static [(&'static str, fn(usize) -> Work)];

/// Lists the workloads of an exercise: `runner::workloads! { compare, merge }`, each a
/// `fn(usize) -> runner::Work`.
#[macro_export]
macro_rules! workloads {
    ($($name:ident),+ $(,)?) => {
        /// The workloads by name.
        pub const WORKLOADS: $crate::Table = &[$((stringify!($name), $name)),+];

        #[cfg(test)]
        mod workloads_run {
            #[test]
            fn each_operation_can_be_repeated() {
                for (name, make) in super::WORKLOADS {
                    let mut once = make(16);
                    let mut again = make(16);
                    for call in 0..3 {
                        assert_eq!(once(), again(), "call {call} of {name} is not determined by its size");
                    }
                }
            }
        }
    };
}

/// A workload that is set up.
struct Prepared {
    operation: Work,
    make_inputs: Option<MakeInputs>,
}

/// Executes workload requests until the judge closes the channel.
pub(crate) fn serve(table: Table) -> io::Result<()> {
    let Some(mut channel) = channel::accept()? else {
        return Ok(());
    };

    std_hooks::announce_next_print();

    let mut current: Option<Prepared> = None;
    while let Some(request) = wire::receive(&mut channel.requests, MAX_FRAME_BYTES)? {
        // Printing is a cost of the measured operation, but must not hold up the set-up.
        let is_measured = matches!(request, WorkRequest::Run { .. });
        std_hooks::set_prints_discarded(!is_measured);

        let outcome = match (request, &mut current) {
            (WorkRequest::Prepare { workload, size }, _) => {
                prepare(table, &workload, size, &mut current)
            }
            (WorkRequest::MakeInputs { count }, Some(prepared)) => make_inputs(prepared, count),
            (WorkRequest::Run { iterations }, Some(prepared)) => {
                run(&mut prepared.operation, iterations)
            }
            (WorkRequest::TouchHeap { bytes }, Some(_)) => {
                memory::touch_heap(bytes);
                WorkOutcome::Ready
            }
            (_, None) => WorkOutcome::Unavailable("no workload is set up".to_owned()),
        };

        let nonce = channel.nonce;
        wire::send(&mut channel.replies, &WorkReply { nonce, outcome })?;
    }
    Ok(())
}

/// Replaces the `current` operation with that of `workload` at `size`.
fn prepare(table: Table, workload: &str, size: u64, current: &mut Option<Prepared>) -> WorkOutcome {
    // Dropping the old operation runs submitted code too.
    let result = caught(|| {
        drop(current.take());
        *current = make_operation(table, workload, size);
    });

    match (result, current) {
        (Ok(()), Some(prepared)) if prepared.make_inputs.is_some() => WorkOutcome::TakesInputs,
        (Ok(()), Some(_)) => WorkOutcome::Ready,
        (Ok(()), None) => WorkOutcome::Unavailable(format!("there is no workload `{workload}`")),
        (Err(failure), _) => failure.into(),
    }
}

fn make_operation(table: Table, workload: &str, size: u64) -> Option<Prepared> {
    let (_, make) = table.iter().find(|(name, _)| *name == workload)?;
    let operation = slowdown::prepare(*make, usize::try_from(size).ok()?);
    Some(Prepared {
        operation,
        make_inputs: inputs::take_latest(),
    })
}

/// Makes the inputs of the next `count` calls, and reports their size.
fn make_inputs(prepared: &Prepared, count: u64) -> WorkOutcome {
    let before = alloc::counts();
    if let Some(make) = &prepared.make_inputs
        && let Err(failure) = caught(|| make(count))
    {
        return failure.into();
    }

    let bytes = alloc::counts().bytes - before.bytes;
    WorkOutcome::InputsMade { bytes }
}

/// Calls `operation` `iterations` times, and reports its results and its allocations.
fn run(operation: &mut Work, iterations: u64) -> WorkOutcome {
    let before = alloc::counts();
    let result = caught(|| {
        let mut checksum = 0;
        let mut last = 0;
        for _ in 0..iterations {
            last = std::hint::black_box(operation());
            checksum = wire::fold(checksum, last);
        }
        (checksum, last)
    });
    let (checksum, last) = match result {
        Ok(values) => values,
        Err(failure) => return failure.into(),
    };

    let after = alloc::counts();
    WorkOutcome::Done {
        checksum,
        last,
        allocations: after.allocations - before.allocations,
        bytes: after.bytes - before.bytes,
    }
}

impl From<Caught> for WorkOutcome {
    fn from(caught: Caught) -> Self {
        match caught {
            Caught::Panicked(panic) => Self::Panicked(panic),
            Caught::Unavailable(reason) => Self::Unavailable(reason),
        }
    }
}

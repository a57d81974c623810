//! Workloads: the operations that performance budgets measure.

use std::io;

use crate::caught::{Caught, caught};
use crate::wire::{self, Hello, MAX_FRAME_BYTES, WorkOutcome, WorkReply, WorkRequest};
use crate::{alloc, channel, slowdown};

/// A repeatable operation. Its results must be the same for every correct implementation, except
/// in a `count` budget, where it returns the count and asserts that the work was done.
pub type Work = Box<dyn FnMut() -> u64>;

/// Boxes an operation.
pub fn work(operation: impl FnMut() -> u64 + 'static) -> Work {
    Box::new(operation)
}

/// Workloads by name, each a function from a size to its operation.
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
                    let (mut once, mut again) = (make(16), make(16));
                    for call in 0..3 {
                        assert_eq!(once(), again(), "call {call} of {name} is not determined by its size");
                    }
                }
            }
        }
    };
}

/// Executes workload requests until the judge closes the channel.
pub(crate) fn serve(table: Table) -> io::Result<()> {
    let (mut requests, mut answers) = channel::open()?;
    let Some(Hello { nonce }) = wire::receive(&mut requests, MAX_FRAME_BYTES)? else {
        return Ok(());
    };
    wire::send(&mut answers, &Hello { nonce })?;
    let mut current: Option<Work> = None;
    while let Some(request) = wire::receive(&mut requests, MAX_FRAME_BYTES)? {
        let outcome = match request {
            WorkRequest::Prepare { workload, size } => {
                let made = caught(|| {
                    current = None;
                    let (_, make) = table.iter().find(|(name, _)| *name == workload)?;
                    current = Some(slowdown::prepare(*make, usize::try_from(size).ok()?));
                    Some(())
                });
                match made {
                    Ok(Some(())) => WorkOutcome::Ready,
                    Ok(None) => {
                        WorkOutcome::Unavailable(format!("there is no workload `{workload}`"))
                    }
                    Err(caught) => caught.into(),
                }
            }
            WorkRequest::Run { iterations } => match &mut current {
                Some(operation) => run(operation, iterations),
                None => WorkOutcome::Unavailable("no workload is set up".to_owned()),
            },
        };
        wire::send(&mut answers, &WorkReply { nonce, outcome })?;
    }
    Ok(())
}

fn run(operation: &mut Work, iterations: u64) -> WorkOutcome {
    let (allocations, bytes) = alloc::counts();
    let iterate = |(checksum, _), _| {
        let value = std::hint::black_box(operation());
        (wire::fold(checksum, value), value)
    };
    match caught(|| (0..iterations).fold((0, 0), iterate)) {
        Ok((checksum, last)) => {
            let (more, larger) = alloc::counts();
            WorkOutcome::Done {
                checksum,
                last,
                allocations: more - allocations,
                bytes: larger - bytes,
            }
        }
        Err(caught) => caught.into(),
    }
}

impl From<Caught> for WorkOutcome {
    fn from(caught: Caught) -> Self {
        match caught {
            Caught::Panicked { message, .. } => Self::Panicked(message),
            Caught::Unavailable(reason) => Self::Unavailable(reason),
        }
    }
}

//! Runs one operation after the other, in builds that are not instrumented.

use std::panic::resume_unwind;
use std::thread;
#[cfg(feature = "tokio")]
use std::{future::Future, pin::Pin};

use super::{Log, Operations, Schedule};

/// Runs each operation on a new thread, in the schedule's order.
pub(crate) fn run(schedule: Schedule, mut operations: Operations<'_>) -> Log {
    if schedule.is_reversed {
        operations.reverse();
    }
    for operation in operations {
        let result = thread::scope(|scope| scope.spawn(operation).join());
        if let Err(panic) = result {
            resume_unwind(panic);
        }
    }
    Log {
        is_sequential: true,
        ..Log::default()
    }
}

/// Runs `code`. This build is not instrumented, so there are no atomic operations to count.
pub(crate) fn counted<T>(_is_counted: bool, code: impl FnOnce() -> T) -> T {
    code()
}

/// Runs the futures of an async race.
#[cfg(feature = "tokio")]
pub(crate) struct Executor<'a>(&'a tokio::runtime::Runtime);

#[cfg(feature = "tokio")]
impl<'a> Executor<'a> {
    pub(crate) fn new(runtime: &'a tokio::runtime::Runtime) -> Self {
        Self(runtime)
    }

    /// Runs the future of one operation on its thread.
    pub(crate) fn block_on(&self, future: Pin<&mut dyn Future<Output = ()>>) {
        self.0.block_on(future);
    }

    /// Runs operations that call [`Self::block_on`].
    pub(crate) fn run(&self, schedule: Schedule, operations: Operations<'_>) -> Log {
        run(schedule, operations)
    }
}

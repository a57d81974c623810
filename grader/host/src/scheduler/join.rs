//! Lets a job use a second CPU that would otherwise stay idle.

use std::panic::resume_unwind;
use std::thread;

use super::RUNTIME;
use super::current::CurrentJob;
use super::dispatch::Slot;
use crate::exclusion;

/// Runs two independent parts of the current job, and returns both results or the first error.
///
/// The parts run at the same time if a slot is free and no job waits for it. Otherwise they run in
/// order, and an error of `first` leaves out `second`. The result is the same in both cases.
pub fn try_join<A, B: Send, E: Send>(
    first: impl FnOnce() -> Result<A, E>,
    second: impl FnOnce() -> Result<B, E> + Send,
) -> Result<(A, B), E> {
    let Some((job, slot)) = take_idle_slot() else {
        let first_value = first()?;
        return Ok((first_value, second()?));
    };

    thread::scope(|scope| {
        let second_thread = scope.spawn(move || {
            let _slot = slot;
            let _runtime = RUNTIME.enter();
            job.enter(second)
        });

        let first_result = first();
        let second_result = second_thread
            .join()
            .unwrap_or_else(|panic| resume_unwind(panic));
        Ok((first_result?, second_result?))
    })
}

/// Returns the current job with a further slot, if there is a slot that no other job wants.
fn take_idle_slot() -> Option<(CurrentJob, Slot)> {
    // A second thread could start no process before this thread ends, and would wait for ever.
    if exclusion::is_alone() {
        return None;
    }

    let job = CurrentJob::get()?;
    let slot = job.dispatcher.acquire_if_idle()?;
    Some((job, slot))
}

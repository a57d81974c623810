//! Lets one thread keep all others from running sandboxed processes.

use std::cell::Cell;
use std::sync::{PoisonError, RwLock};

/// A lock that is held for reading while a sandboxed process runs, and for writing by a thread that
/// must be the only one to run such processes.
static PROCESSES: RwLock<()> = RwLock::new(());

thread_local! {
    /// Whether this thread holds the lock `PROCESSES` for writing, and so must not take that lock
    /// again.
    static IS_ALONE: Cell<bool> = const { Cell::new(false) };
}

/// Clears [`IS_ALONE`] when dropped, even after a panic.
struct ResetOnDrop;

impl Drop for ResetOnDrop {
    fn drop(&mut self) {
        IS_ALONE.set(false);
    }
}

/// Calls `process`, which runs a sandboxed process. Waits first while another thread is in
/// [`run_alone`].
pub(crate) fn run_shared<T>(process: impl FnOnce() -> T) -> T {
    if IS_ALONE.get() {
        return process();
    }

    let _shared = PROCESSES.read().unwrap_or_else(PoisonError::into_inner);
    process()
}

/// Runs `work` while no other thread has a sandboxed process. Calls may be nested.
pub(crate) fn run_alone<T>(work: impl FnOnce() -> T) -> T {
    if IS_ALONE.get() {
        return work();
    }

    let _exclusive = PROCESSES.write().unwrap_or_else(PoisonError::into_inner);
    IS_ALONE.set(true);
    let _reset = ResetOnDrop;
    work()
}

/// Returns whether this thread is in [`run_alone`].
pub(crate) fn is_alone() -> bool {
    IS_ALONE.get()
}

//! Aborts an async operation from inside a waker that the driver supplies.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::task::{Wake, Waker};
use std::thread;

/// Simulates a crash of an async operation between a send on a channel and the operation's next
/// statement.
///
/// A channel calls its receiver's waker inside `send`. [`Self::waker`] unwinds from there, at most
/// once, which releases the sender's locks so that the driver can inspect its state. Dropping the
/// `Crash` disarms the waker.
pub struct Crash(Arc<Unwinder>);

struct Unwinder {
    /// Whether the crash has happened or was disarmed.
    spent: AtomicBool,
    driver: Waker,
}

impl Wake for Unwinder {
    fn wake(self: Arc<Self>) {
        if !thread::panicking() && !self.spent.swap(true, SeqCst) {
            self.driver.wake_by_ref();
            resume_unwind(Box::new("simulated crash"));
        }
    }
}

impl Crash {
    /// Creates a simulated crash. When the crash happens, it also wakes the task that `driver`
    /// belongs to, because the crash may happen in another task.
    pub fn new(driver: Waker) -> Self {
        let spent = AtomicBool::new(false);
        Self(Arc::new(Unwinder { spent, driver }))
    }

    /// Returns a waker that triggers the simulated crash the first time that it is woken. Poll a
    /// channel's receiver with this waker, so that the crash happens when the operation sends on
    /// that channel.
    pub fn waker(&self) -> Waker {
        Arc::clone(&self.0).into()
    }

    /// Runs `operation` and returns its result, or `None` if the simulated crash unwinds the
    /// operation.
    ///
    /// # Panics
    ///
    /// Propagates a panic that precedes the crash.
    pub fn catch<T>(&self, operation: impl FnOnce() -> T) -> Option<T> {
        let panic = match catch_unwind(AssertUnwindSafe(operation)) {
            Ok(value) => return Some(value),
            Err(panic) => panic,
        };

        let has_crashed = self.0.spent.load(SeqCst);
        if !has_crashed {
            resume_unwind(panic);
        }
        None
    }
}

impl Drop for Crash {
    fn drop(&mut self) {
        self.0.spent.store(true, SeqCst);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crash_happens_once_and_hides_no_earlier_panic() {
        let new = || Crash::new(Waker::noop().clone());
        let crash = new();
        assert_eq!(crash.catch(|| crash.waker().wake()), None);
        assert_eq!(crash.catch(|| crash.waker().wake()), Some(()));
        assert!(catch_unwind(|| new().catch(|| panic!("bug"))).is_err());
        let disarmed = new().waker();
        disarmed.wake();
    }
}

//! Makes two harmless habits cheap: printing, and blocking sleeps while tokio's clock is paused.
//!
//! A hidden check makes thousands of calls, so either habit would use up the check's time. The
//! grader therefore redirects some functions of the standard library to this module, when it links
//! a runner. `compile/std_hooks.rs.in` has the redirections.

use std::cell::Cell;
use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use crate::repeats::Repeated;

/// The longest sleep that is skipped. A longer sleep stays a wait that a report can name.
const MAX_SKIPPED_SLEEP: Duration = Duration::from_secs(10);

/// The text on standard error which tells the judge that a workload prints.
pub const PRINT_NOTICE: &str = "\u{1e}printing\n";

static ARE_PRINTS_DISCARDED: AtomicBool = AtomicBool::new(false);
static IS_NOTICE_DUE: AtomicBool = AtomicBool::new(false);
/// The total time of all skipped sleeps, in nanoseconds.
static SKIPPED_NANOS: AtomicU64 = AtomicU64::new(0);

thread_local! {
    static IS_CLOCK_PAUSED: Cell<bool> = const { Cell::new(false) };
}

/// Sets whether `print!`, `eprint!` and their relatives only evaluate their arguments.
pub fn set_prints_discarded(are_discarded: bool) {
    ARE_PRINTS_DISCARDED.store(are_discarded, Relaxed);
}

/// Makes the next print that is not discarded write [`PRINT_NOTICE`] first.
pub fn announce_next_print() {
    IS_NOTICE_DUE.store(true, Relaxed);
}

/// Starts a print. Returns `false` if the print is to be discarded.
pub fn begin_print() -> bool {
    if ARE_PRINTS_DISCARDED.load(Relaxed) {
        Repeated::Print.count();
        return false;
    }

    if IS_NOTICE_DUE.swap(false, Relaxed) {
        let _ = io::stderr().write_all(PRINT_NOTICE.as_bytes());
    }
    true
}

/// Lets `time` pass at once on the standard library's clocks, if this thread runs on a paused clock.
/// Returns `false` if the caller must really sleep.
pub fn skip_sleep(time: Duration) -> bool {
    if !is_clock_paused() || time > MAX_SKIPPED_SLEEP {
        return false;
    }
    SKIPPED_NANOS.fetch_add(time.as_nanos() as u64, Relaxed);
    Repeated::Sleep.count();

    // The caller may be waiting for another thread.
    std::thread::yield_now();
    true
}

/// Returns the time by which the standard library's clocks are ahead of the system's clocks.
pub fn skipped_time() -> Duration {
    Duration::from_nanos(SKIPPED_NANOS.load(Relaxed))
}

/// Returns whether this thread runs the futures of a runtime whose clock is paused.
pub fn is_clock_paused() -> bool {
    IS_CLOCK_PAUSED.get()
}

/// Sets the answer of [`is_clock_paused`] on this thread, until the guard is dropped.
#[must_use]
pub fn set_clock_paused(is_paused: bool) -> ClockGuard {
    let was_paused = IS_CLOCK_PAUSED.replace(is_paused);
    ClockGuard { was_paused }
}

/// Undoes [`set_clock_paused`] when it is dropped.
#[derive(Debug)]
pub struct ClockGuard {
    was_paused: bool,
}

impl Drop for ClockGuard {
    fn drop(&mut self) {
        IS_CLOCK_PAUSED.set(self.was_paused);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_short_sleep_on_a_paused_clock_is_skipped() {
        let second = Duration::from_secs(1);
        assert!(!skip_sleep(second));

        let paused = set_clock_paused(true);
        assert!(skip_sleep(second));
        assert!(!skip_sleep(Duration::MAX));
        assert_eq!(skipped_time(), second);

        drop(paused);
        assert!(!skip_sleep(second));
    }
}

//! Tells the judge that a call keeps printing, or keeps sleeping on a paused clock.
//!
//! Neither takes time in a script, so an endless loop around either looks like any other endless
//! loop. Prints and sleeps are counted, and not timed. The notices go to standard error, because a
//! reply would start the judge's timeouts again.

use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

/// The number of prints, or of sleeps, in one call that causes a notice. An endless loop gets there
/// long before the shortest CPU limit.
const COUNT_FOR_NOTICE: u64 = 500;

/// The text that withdraws the earlier notices, because their call has returned.
const WITHDRAWAL: &str = "\u{1e}returned\n";

static IS_COUNTING: AtomicBool = AtomicBool::new(false);
static PRINTS: AtomicU64 = AtomicU64::new(0);
static SLEEPS: AtomicU64 = AtomicU64::new(0);

/// An action that a call repeats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Repeated {
    /// A print that is discarded.
    Print,
    /// A sleep on a paused clock.
    Sleep,
}

impl Repeated {
    /// Returns the action that the running call repeats, given the end of the runner's standard
    /// error.
    pub fn find(stderr: &str) -> Option<Self> {
        let of_running_call = stderr.rsplit(WITHDRAWAL).next()?;
        let mut actions = [Self::Sleep, Self::Print].into_iter();
        actions.find(|action| of_running_call.contains(action.notice()))
    }

    /// Counts one such action of the running call.
    pub(crate) fn count(self) {
        if !IS_COUNTING.load(Relaxed) {
            return;
        }

        let counter = match self {
            Self::Print => &PRINTS,
            Self::Sleep => &SLEEPS,
        };
        if counter.fetch_add(1, Relaxed) + 1 == COUNT_FOR_NOTICE {
            let _ = io::stderr().write_all(self.notice().as_bytes());
        }
    }

    fn notice(self) -> &'static str {
        match self {
            Self::Print => "\u{1e}keeps printing\n",
            Self::Sleep => "\u{1e}keeps sleeping\n",
        }
    }
}

/// Turns the counts and their notices on, for the rest of the process.
pub(crate) fn start_counting() {
    IS_COUNTING.store(true, Relaxed);
}

/// Forgets the prints and sleeps of earlier calls.
pub(crate) fn begin_call() {
    if !IS_COUNTING.load(Relaxed) {
        return;
    }

    let highest_count = PRINTS.swap(0, Relaxed).max(SLEEPS.swap(0, Relaxed));
    if highest_count >= COUNT_FOR_NOTICE {
        let _ = io::stderr().write_all(WITHDRAWAL.as_bytes());
    }
}

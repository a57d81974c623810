//! Notices when the host stalls during a script that depends on the real clock.
//!
//! A stall can hide a bug. For example, a lease that the submission wrongly keeps renewing expires
//! during the stall, just as the lease should. So the judge discards such a run, and repeats the
//! script.
//!
//! ```
//! use runner::real_time;
//! use std::time::{Duration, Instant};
//!
//! let deadline = Instant::now() + Duration::from_millis(50);
//! real_time::sleep(Duration::from_millis(10));
//!
//! // The driver calls the submission here.
//!
//! if Instant::now() > deadline {
//!     real_time::report_stall();
//! }
//! ```
//!
//! If the host stalls in every repetition, the check is inconclusive, unless the last run violates
//! the property. A property must therefore still accept a correct submission after a stall.
//!
//! The right answers after a [`sleep`] depend on the time that has really passed. A report therefore
//! offers no test for a wrong answer in such a script.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

/// The longest delay of a wake-up that is no stall. On a busy host, a thread waits for up to one
/// time slice of the scheduler, which is about 3 ms.
const MAX_DELAY: Duration = Duration::from_millis(5);

/// Whether the host has stalled in the current script.
static HAS_STALLED: AtomicBool = AtomicBool::new(false);
/// Whether the current script has called [`sleep`].
static HAS_SLEPT: AtomicBool = AtomicBool::new(false);

/// The way in which the real clock has affected one run of a script.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The script has neither called [`sleep`] nor missed a deadline.
    Unaffected,
    /// The script has called [`sleep`], and has always woken in time.
    OnTime,
    /// The script has woken late or missed a deadline.
    Stalled,
}

/// Sleeps for `time`, and reports a stall if the thread wakes more than 5 ms late.
///
/// To wait until a deadline has passed, use `std::thread::sleep`, because a delay does no harm then.
pub fn sleep(time: Duration) {
    HAS_SLEPT.store(true, Ordering::Relaxed);

    let start = Instant::now();
    std::thread::sleep(time);

    if start.elapsed() > time + MAX_DELAY {
        report_stall();
    }
}

/// Records that the current script has missed a deadline, so that the judge repeats the script.
pub fn report_stall() {
    HAS_STALLED.store(true, Ordering::Relaxed);
}

/// Forgets the previous script. Called at the start of each script.
pub(crate) fn begin() {
    HAS_SLEPT.store(false, Ordering::Relaxed);
    HAS_STALLED.store(false, Ordering::Relaxed);
}

/// Returns the way in which the real clock has affected the current script.
pub(crate) fn outcome() -> Outcome {
    if HAS_STALLED.load(Ordering::Relaxed) {
        Outcome::Stalled
    } else if HAS_SLEPT.load(Ordering::Relaxed) {
        Outcome::OnTime
    } else {
        Outcome::Unaffected
    }
}

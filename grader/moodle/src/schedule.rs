//! Decides when an assignment is read in full, and when it is tried again after a fault.

use std::time::Duration;

use crate::exchange::Depth;

/// The time after which everything is read again.
const FULL_READ_INTERVAL: Duration = Duration::from_mins(15);

/// The time after which a fault counts as lasting. Maintenance takes hours at times.
const PATIENCE: Duration = Duration::from_hours(6);

/// The longest wait between two tries during a fault.
const MAX_WAIT: Duration = Duration::from_mins(5);

/// The timers of one assignment.
pub(crate) struct Schedule {
    /// The time between two rounds.
    interval: Duration,
    /// The time left until everything is read.
    until_full_read: Duration,
    /// The time after which unfinished work is tried again. It doubles with each try.
    retry_delay: Duration,
    /// The time left until the next try after a fault.
    pause: Duration,
    /// The sum of the pauses of the present fault. No clock is read, so a long grading is no long fault.
    outage: Duration,
}

impl Schedule {
    /// Returns a schedule whose first round reads everything.
    pub(crate) fn new(interval: Duration) -> Self {
        Self {
            interval,
            until_full_read: Duration::ZERO,
            retry_delay: interval,
            pause: Duration::ZERO,
            outage: Duration::ZERO,
        }
    }

    pub(crate) fn next_depth(&self) -> Depth {
        if self.until_full_read.is_zero() {
            Depth::Everything
        } else {
            Depth::News
        }
    }

    /// Takes note of a round of this `depth` that did not fail. A round that `has_unfinished_work`,
    /// such as a student who was held back, brings the next full read forward.
    pub(crate) fn finish_round(&mut self, depth: Depth, has_unfinished_work: bool) {
        self.outage = Duration::ZERO;
        if depth == Depth::Everything {
            self.until_full_read = FULL_READ_INTERVAL;
        }

        if has_unfinished_work {
            self.until_full_read = self.until_full_read.min(self.retry_delay);
            self.retry_delay = (self.retry_delay * 2).min(FULL_READ_INTERVAL);
        } else if depth == Depth::Everything {
            self.retry_delay = self.interval;
        }
    }

    /// Takes note of a round that failed, and pauses the assignment.
    pub(crate) fn fail_round(&mut self) {
        self.pause = self.interval.max(self.outage.min(MAX_WAIT));
        self.outage += self.pause;
    }

    pub(crate) fn is_paused(&self) -> bool {
        !self.pause.is_zero()
    }

    /// Returns whether a fault has lasted for too long to be maintenance.
    pub(crate) fn has_lasting_fault(&self) -> bool {
        self.outage >= PATIENCE
    }

    /// Ends any pause, and makes the next round read everything.
    pub(crate) fn request_full_read(&mut self) {
        self.until_full_read = Duration::ZERO;
        self.pause = Duration::ZERO;
    }

    pub(crate) fn advance(&mut self, elapsed: Duration) {
        self.until_full_read = self.until_full_read.saturating_sub(elapsed);
        self.pause = self.pause.saturating_sub(elapsed);
    }
}

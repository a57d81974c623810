//! Repeats rounds, and decides which faults are worth waiting out.

use std::io;
use std::time::{Duration, Instant};

use super::{Depth, Exchange};
use crate::{Address, Connection, Log, SyncError, Token};

/// The time after which everything is read again.
const FULL_READ_INTERVAL: Duration = Duration::from_mins(15);

/// The time after which a fault of the whole exchange ends it. Maintenance takes hours at times.
const PATIENCE: Duration = Duration::from_hours(6);

/// The longest wait between two tries during a fault.
const MAX_WAIT: Duration = Duration::from_mins(5);

/// The number of rounds that a single run makes at most.
const MAX_ROUNDS: u32 = 3;

impl Connection {
    /// Like [`Self::open`], but waits while Moodle is unavailable, as [`Exchange::run_every`] does
    /// at this `interval`.
    pub fn open_when_available(
        address: Address,
        token: Token,
        interval: Duration,
        log: Log<'_>,
        sleep: impl Fn(Duration) -> io::Result<()>,
    ) -> Result<Self, SyncError> {
        let mut outage = Outage::default();
        Self::open_with_retries(address, token, |error| {
            let is_unavailable = matches!(error, SyncError::Unavailable(_));
            if !is_unavailable {
                return false;
            }
            let wait = outage.extend(error, interval, log);
            wait.is_some_and(|wait| sleep(wait).is_ok())
        })
    }
}

/// A fault of the whole exchange. Its waits are added up in place of reading a clock, so that a long
/// grading is no long fault.
#[derive(Default)]
struct Outage {
    duration: Duration,
}

impl Outage {
    /// Takes note of `error`, and returns how long to wait before the next try. Returns `None` if
    /// waiting is of no use.
    fn extend(&mut self, error: &SyncError, interval: Duration, log: Log<'_>) -> Option<Duration> {
        if !error.may_pass() || self.duration >= PATIENCE {
            return None;
        }
        if self.duration.is_zero() {
            log(&format!("{error}; trying again"));
        }

        let wait = interval.max(self.duration.min(MAX_WAIT));
        self.duration += wait;
        Some(wait)
    }

    fn end(&mut self, log: Log<'_>) {
        if !self.duration.is_zero() {
            log("the fault is over");
        }
        self.duration = Duration::ZERO;
    }
}

/// Decides which rounds read everything.
struct Schedule {
    /// The time between two rounds.
    interval: Duration,
    /// The time left until everything is read.
    until_full_read: Duration,
    /// The time after which unfinished work is tried again. It doubles with each try.
    retry_delay: Duration,
}

impl Schedule {
    /// Returns a schedule whose first round reads everything.
    fn new(interval: Duration) -> Self {
        Self {
            interval,
            until_full_read: Duration::ZERO,
            retry_delay: interval,
        }
    }

    fn next_depth(&self) -> Depth {
        if self.until_full_read.is_zero() {
            Depth::Everything
        } else {
            Depth::News
        }
    }

    /// Takes note of a round of this `depth` that did not fail. A round that `has_unfinished_work`,
    /// such as a student who was held back, brings the next full read forward.
    fn finish_round(&mut self, depth: Depth, has_unfinished_work: bool) {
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

    fn advance(&mut self, elapsed: Duration) {
        self.until_full_read = self.until_full_read.saturating_sub(elapsed);
    }
}

impl Exchange<'_> {
    /// Brings the class and the students' reports up to date once.
    ///
    /// # Errors
    ///
    /// Fails if a fault outlasts a few tries, even if the fault holds back only one student.
    pub fn run_once(&mut self) -> Result<(), SyncError> {
        for round in 1..=MAX_ROUNDS {
            let fault = match self.run_round(Depth::Everything) {
                Ok(()) if self.fault.is_none() && !self.is_outdated => break,
                Ok(()) => self.fault.take(),
                Err(error) if error.may_pass() => Some(error),
                Err(error) => return Err(error),
            };

            match fault {
                Some(fault) if round == MAX_ROUNDS => return Err(fault),
                Some(_) => self.host.sleep(Duration::from_secs(round.into()))?,
                None => {}
            }
        }
        Ok(())
    }

    /// Asks Moodle for news at this `interval`, until the user stops the process.
    ///
    /// # Errors
    ///
    /// Fails at once if the instructor must act, as on an expired token. Any other fault must last
    /// for hours.
    pub fn run_every(&mut self, interval: Duration) -> Result<(), SyncError> {
        self.takes_turns = true;
        let mut schedule = Schedule::new(interval);
        let mut outage = Outage::default();

        loop {
            let start = Instant::now();
            let depth = schedule.next_depth();
            self.needs_page = depth == Depth::Everything;
            let result = self.run_round(depth);

            let is_stopped = self.host.sleep(Duration::ZERO).is_err();
            if is_stopped {
                return Ok(());
            }

            let wait = match result {
                Ok(()) => {
                    outage.end(self.log);
                    let has_unfinished_work = self.fault.is_some() || self.is_outdated;
                    schedule.finish_round(depth, has_unfinished_work);
                    interval
                }
                Err(error) => outage.extend(&error, interval, self.log).ok_or(error)?,
            };

            schedule.advance(start.elapsed() + wait);
            if self.host.sleep(wait).is_err() {
                return Ok(());
            }
        }
    }
}

//! Time limits, and the shorter limits under which a script that hangs is shrunk.
//!
//! An endless loop cannot be told from slow code, so only the full limit decides a verdict. If the
//! reference does the same work in a small fraction of that limit, the hang is *confirmed*.
//! Shrinking then allows each call a generous multiple of the reference's time.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// After a confirmed hang, the reduced CPU limit is at least this multiple of the reference's CPU
/// time.
const CPU_FACTOR: u32 = 100;
/// After a confirmed hang, the reduced CPU limit is at least the full limit divided by this number.
const CPU_DIVISOR: u64 = 40;
/// The lowest value, in milliseconds, to which the CPU limit is reduced after a submission has
/// hung. A shorter limit would be sensitive to page faults and similar noise.
const MIN_CPU_MS: u64 = 50;
/// After a confirmed hang, the limit on waiting time is reduced to [`MIN_IDLE_MS`] plus this
/// multiple of the reference's elapsed time.
const IDLE_FACTOR: u32 = 4;
const MIN_IDLE_MS: u64 = 1000;

/// The time limits of one script, one public check or one request to run a workload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeouts {
    /// CPU time of all threads, in milliseconds.
    pub cpu_ms: u64,
    /// Elapsed time in milliseconds, excluding time spent waiting for a free CPU.
    pub idle_ms: u64,
}

impl Default for Timeouts {
    fn default() -> Self {
        Self {
            cpu_ms: 2000,
            idle_ms: 5000,
        }
    }
}

/// The most time that a check has used under one timeout: in a test, or in one of its scripts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeakTime {
    /// CPU time of all threads, in milliseconds.
    pub cpu_ms: u64,
    /// The time during which all threads slept, in milliseconds.
    pub asleep_ms: u64,
}

impl PeakTime {
    /// Returns whether both times were too short to measure.
    pub fn is_zero(&self) -> bool {
        *self == Self::default()
    }

    /// Raises each time to at least that of `other`.
    pub fn raise_to(&mut self, other: Self) {
        self.cpu_ms = self.cpu_ms.max(other.cpu_ms);
        self.asleep_ms = self.asleep_ms.max(other.asleep_ms);
    }
}

/// The way in which a call failed to return.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Hang {
    /// Every thread is blocked, and no timer expires within the time limit.
    Deadlock,
    /// The CPU limit was exceeded.
    Busy,
    /// The limit on the time spent waiting, as opposed to CPU time, was exceeded.
    Idle,
}

impl fmt::Display for Hang {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Deadlock => {
                "deadlock: every thread is blocked (look for a lock taken twice, a lost wake-up or a very long sleep)"
            }
            Self::Busy => "CPU time limit exceeded (look for an endless loop or very slow code)",
            Self::Idle => "timed out while waiting (look for a deadlock or a condition that never becomes true)",
        })
    }
}

/// A hang, with the limit that applied and the activity that was observed. The text has no measured
/// figures, which would vary with the host's load.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HangReport {
    activity: Activity,
    limit_ms: u64,
}

/// The activity of a process that hangs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Activity {
    Running,
    Printing,
    RepeatingPrints,
    RepeatingPausedSleeps,
    Sleeping,
    Waiting,
    Deadlocked,
}

impl HangReport {
    /// Describes a `hang` under the limits `timeouts`. `has_sleeping_thread` is the observation of
    /// [`Wait::has_sleeping_thread`](crate::monitor::Wait::has_sleeping_thread).
    pub fn new(hang: Hang, timeouts: Timeouts, has_sleeping_thread: bool) -> Self {
        let (activity, limit_ms) = match hang {
            Hang::Busy => (Activity::Running, timeouts.cpu_ms),
            // A sleep beyond the limit blocks as a deadlock does, but has another remedy.
            _ if has_sleeping_thread => (Activity::Sleeping, timeouts.idle_ms),
            Hang::Idle => (Activity::Waiting, timeouts.idle_ms),
            Hang::Deadlock => (Activity::Deadlocked, timeouts.idle_ms),
        };
        Self { activity, limit_ms }
    }

    /// Describes a process that has printed until it reached the limits `timeouts`.
    pub fn of_printing(timeouts: Timeouts) -> Self {
        Self {
            activity: Activity::Printing,
            limit_ms: timeouts.cpu_ms,
        }
    }

    /// Describes a call that keeps printing at the CPU limit, although its prints are discarded.
    pub fn of_discarded_prints(timeouts: Timeouts) -> Self {
        Self {
            activity: Activity::RepeatingPrints,
            limit_ms: timeouts.cpu_ms,
        }
    }

    /// Describes a call that keeps sleeping on a paused clock at the CPU limit.
    pub fn of_paused_sleeps(timeouts: Timeouts) -> Self {
        Self {
            activity: Activity::RepeatingPausedSleeps,
            limit_ms: timeouts.cpu_ms,
        }
    }
}

impl fmt::Display for HangReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let limit = self.limit_ms;
        match self.activity {
            Activity::Running => write!(
                f,
                "still running at the CPU time limit of {limit} ms (look for an endless loop or very slow code)"
            ),
            Activity::Printing => write!(
                f,
                "it prints, and reaches the CPU time limit of {limit} ms (printing is slow: remove the prints, then try again)"
            ),
            Activity::RepeatingPrints => write!(
                f,
                "keeps printing until the CPU time limit of {limit} ms (prints take no time in this check, so look for an endless loop)"
            ),
            Activity::RepeatingPausedSleeps => write!(
                f,
                "keeps sleeping on tokio's paused clock until the CPU time limit of {limit} ms (look for an endless loop that sleeps or yields, or for an event that never comes)"
            ),
            Activity::Sleeping => write!(
                f,
                "waits beyond the limit of {limit} ms, with a thread in `thread::sleep` (look for a long or repeated sleep, or for a `join` or a lock that waits meanwhile)"
            ),
            Activity::Waiting => write!(
                f,
                "still waiting at the limit of {limit} ms (look for a long timer, an event that never comes or a lock taken twice)"
            ),
            Activity::Deadlocked => Hang::Deadlock.fmt(f),
        }
    }
}

/// The time that the reference needs for some work.
#[derive(Debug, Clone, Copy, Default)]
pub struct Cost {
    /// CPU time of all threads.
    pub cpu: Duration,
    /// Elapsed time.
    pub wall: Duration,
}

/// The kinds of hang that have been confirmed in one search, and that shorten the limits of its
/// shrinking. Deadlocks are not recorded, because they are detected without waiting for a limit.
#[derive(Debug, Clone, Copy, Default)]
pub struct Hangs {
    busy: bool,
    idle: bool,
}

impl Hangs {
    /// Returns whether any hang is confirmed.
    pub fn any(self) -> bool {
        self.busy || self.idle
    }

    /// Records that a run ended with `hang`. `full` are the unreduced time limits, and `reference`
    /// is the time that the reference needs for the same work.
    ///
    /// Exceeding the CPU limit confirms a hang only if the reference needs very little CPU time.
    /// Otherwise the submission may just be slow.
    pub fn record(&mut self, hang: Hang, full: Timeouts, reference: Cost) {
        match hang {
            Hang::Deadlock => {}
            Hang::Busy => {
                let is_cheap = millis(reference.cpu * CPU_FACTOR) <= full.cpu_ms / 4;
                self.busy |= is_cheap;
            }
            Hang::Idle => self.idle = true,
        }
    }

    /// Returns the time limits for an operation that takes the reference the time `reference`. The
    /// limits are `full` unless a hang is confirmed, and never exceed `full`.
    pub fn timeouts(self, full: Timeouts, reference: Cost) -> Timeouts {
        let mut limits = full;
        if self.busy {
            let floor = (full.cpu_ms / CPU_DIVISOR).max(MIN_CPU_MS);
            let needed = millis(reference.cpu * CPU_FACTOR);
            limits.cpu_ms = needed.max(floor).min(full.cpu_ms);
        }
        if self.idle {
            // Running time counts as waiting time too, so leave room for it.
            let needed = millis(reference.wall * IDLE_FACTOR + reference.cpu * CPU_FACTOR);
            limits.idle_ms = (MIN_IDLE_MS + needed).min(full.idle_ms);
        }
        limits
    }
}

pub(crate) fn millis(time: Duration) -> u64 {
    time.as_millis() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cost(cpu_ms: u64) -> Cost {
        let cpu = Duration::from_millis(cpu_ms);
        Cost { cpu, wall: cpu }
    }

    #[test]
    fn an_endless_loop_reduces_only_the_cpu_limit_of_cheap_work() {
        let mut hangs = Hangs::default();
        let full = Timeouts::default();
        hangs.record(Hang::Busy, full, cost(0));
        assert_eq!(
            hangs.timeouts(full, cost(0)),
            Timeouts { cpu_ms: 50, ..full }
        );
        assert_eq!(hangs.timeouts(full, cost(3)).cpu_ms, 300);
        assert_eq!(hangs.timeouts(full, cost(30)), full);
    }

    #[test]
    fn slow_code_and_deadlocks_reduce_no_limit() {
        let mut hangs = Hangs::default();
        let full = Timeouts::default();
        hangs.record(Hang::Busy, full, cost(30));
        hangs.record(Hang::Deadlock, full, cost(0));
        assert_eq!(hangs.timeouts(full, cost(0)), full);
    }
}

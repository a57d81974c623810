//! The result of running a job.

use std::fmt;
use std::time::Duration;

use crate::config::Resource;

/// The termination, output and resource usage of a job.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outcome {
    /// The reason why the job ended.
    pub termination: Termination,
    /// Standard output, truncated to the output limit.
    pub stdout: Vec<u8>,
    /// Standard error, truncated to the output limit. A submission's last KiB is always kept.
    pub stderr: Vec<u8>,
    /// Whether any output was dropped.
    pub truncated: bool,
    /// The cpu time of all the job's processes.
    pub cpu: Duration,
    /// The wall-clock time.
    pub wall: Duration,
    /// The largest resident size of a process of the job, in bytes.
    pub max_rss: u64,
    /// Whether a process of the job was seen stopped, or the host was paused for over a second.
    /// Such time did not count towards the limits, but the program's own clocks include it.
    pub paused: bool,
    /// Whether the kernel killed a process meanwhile because the host, and not the job, had reached
    /// its memory limit. For a job that can fork and has no control group, that may have been any
    /// process of the host.
    pub host_out_of_memory: bool,
    /// The output on descriptor 4.
    pub channel: Vec<u8>,
}

/// How a job ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Termination {
    /// The program exited with this status.
    Exited(i32),
    /// The program was killed by this signal.
    Signalled(i32),
    /// The program exceeded a time limit.
    TimedOut(Clock),
    /// The program exceeded another limit.
    Exhausted(Resource),
    /// The job's watchdog found that the program could make no more progress.
    Stalled,
    /// One of the program's processes was stopped by a signal, and not continued for ten seconds.
    Suspended,
}

impl Termination {
    /// Returns whether the program exited with status 0.
    pub fn success(self) -> bool {
        self == Self::Exited(0)
    }
}

impl fmt::Display for Termination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exited(status) => write!(f, "exited with status {status}"),
            Self::Signalled(signal) => write!(f, "was killed by signal {signal}"),
            Self::Stalled => f.write_str("stopped making progress"),
            Self::Suspended => f.write_str("was suspended by a signal and not continued"),
            Self::TimedOut(Clock::Cpu) => f.write_str("used up its cpu time"),
            Self::TimedOut(Clock::Wall) => f.write_str("took too long"),
            Self::Exhausted(Resource::Memory) => f.write_str("ran out of memory"),
            Self::Exhausted(Resource::Output) => f.write_str("printed too much"),
            Self::Exhausted(Resource::Processes) => {
                f.write_str("started too many processes or threads")
            }
            Self::Exhausted(Resource::Disk) => f.write_str("wrote too much to disk"),
        }
    }
}

/// A clock that a job can run out of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Clock {
    /// The cpu time of the job's processes.
    Cpu,
    /// Elapsed time; see [`Limits::wall`](crate::Limits::wall).
    Wall,
}

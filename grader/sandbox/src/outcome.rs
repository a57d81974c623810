//! The result of running a job.

use std::fmt;
use std::time::Duration;

use crate::config::Resource;

/// How a job ended and what it said.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outcome {
    /// How it ended.
    pub ending: Termination,
    /// What it printed on standard output, cut at the limit.
    pub stdout: Vec<u8>,
    /// What it printed on standard error, cut at the limit.
    pub stderr: Vec<u8>,
    /// Whether output was cut.
    pub truncated: bool,
    /// The cpu time of all its processes.
    pub cpu: Duration,
    /// From start to end.
    pub wall: Duration,
    /// The largest resident size of one of its processes, bytes.
    pub max_rss: u64,
    /// What it wrote to descriptor 4.
    pub channel: Vec<u8>,
}

/// How a job ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Termination {
    /// By itself, with this status.
    Exited(i32),
    /// By this signal.
    Signalled(i32),
    /// It used up its time.
    TimedOut(Clock),
    /// It used up something else.
    Exhausted(Resource),
    /// The job's watchdog found that it could make no more progress.
    Stalled,
}

impl Termination {
    /// Whether the program ended by itself and reported success.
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
            Self::TimedOut(Clock::Cpu) => f.write_str("used up its cpu time"),
            Self::TimedOut(Clock::Wall) => f.write_str("took too long"),
            Self::Exhausted(Resource::Memory) => f.write_str("ran out of memory"),
            Self::Exhausted(Resource::Output) => f.write_str("printed too much"),
            Self::Exhausted(Resource::Processes) => f.write_str("started too many processes or threads"),
            Self::Exhausted(Resource::Disk) => f.write_str("wrote too large a file"),
        }
    }
}

/// A clock that a job can run out of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Clock {
    /// The cpu time of its processes.
    Cpu,
    /// The time on the wall.
    Wall,
}

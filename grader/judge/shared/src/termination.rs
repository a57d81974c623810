//! The ways in which a runner can end too early.

use serde::{Deserialize, Serialize};

use crate::disk::OutOfDisk;
use crate::timeouts::Hang;

/// How a runner ended in the middle of a script.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Termination {
    /// Exited with this status.
    Exited(i32),
    /// Killed by this signal.
    Killed(i32),
    /// Overflowed its stack.
    StackOverflow,
    /// Exceeded the memory limit.
    OutOfMemory,
    /// Reached the disk limit.
    OutOfDisk(OutOfDisk),
    /// Could not be loaded within the memory limit.
    Unstartable,
    /// Deadlocked or exceeded a timeout.
    Hung(Hang),
    /// Exceeded the cumulative time limit of the check.
    TooSlow,
    /// Sent an invalid reply or closed its channel.
    InvalidReply,
}

impl Termination {
    /// Returns whether the runner reached a limit on its time, memory, stack or disk space. A
    /// correct design may do that on a large enough script. Which limit it reaches first depends on
    /// the host.
    pub fn is_limit(self) -> bool {
        match self {
            Self::Hung(Hang::Busy | Hang::Idle)
            | Self::TooSlow
            | Self::OutOfMemory
            | Self::StackOverflow
            | Self::OutOfDisk(_) => true,
            Self::Hung(Hang::Deadlock)
            | Self::Exited(_)
            | Self::Killed(_)
            | Self::Unstartable
            | Self::InvalidReply => false,
        }
    }
}

impl std::fmt::Display for Termination {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Exited(status) => write!(f, "the process exited with status {status}"),
            Self::Killed(signal) => {
                let explanation = explain_signal(*signal);
                write!(f, "the process was killed by signal {signal}{explanation}")
            }
            Self::StackOverflow => f.write_str("stack overflow (look for endless or very deep recursion)"),
            Self::OutOfMemory => f.write_str("the process ran out of memory"),
            Self::OutOfDisk(excess) => write!(f, "{excess}"),
            Self::Unstartable => f.write_str(
                "the program cannot start: its statics or thread-locals are larger than the memory it may use",
            ),
            Self::Hung(hang) => write!(f, "{hang}"),
            Self::TooSlow => f.write_str("the test cases of this check exceeded their total time limit"),
            Self::InvalidReply => f.write_str("the process sent an invalid or oversized reply to the grader"),
        }
    }
}

/// Returns the meaning of a common signal, to be appended to its number.
fn explain_signal(signal: i32) -> &'static str {
    match signal {
        4 => " (illegal instruction)",
        6 => " (abort)",
        9 => " (killed)",
        11 => " (segmentation fault)",
        31 => " (a forbidden system call)",
        _ => "",
    }
}

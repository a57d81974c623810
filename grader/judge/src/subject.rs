//! The interface to an implementation under test.

use runner::wire::Answer;
use runner::{Protocol, real_time};
use serde::{Deserialize, Serialize};

use crate::disk::OutOfDisk;
use crate::timeouts::Hang;

/// The events that a driver recorded during a script, with one list per step. The events come from
/// the runner, so they are untrusted.
pub type Trace = Vec<Vec<runner::trace::Event>>;

/// The answers to a script, and the events that its driver recorded.
pub type Traced<L> = (Vec<Answer<<L as Protocol>::Response>>, Trace);

/// An implementation under test. Each script runs on a new driver.
pub trait Subject<L: Protocol> {
    /// Runs a non-empty prefix of `scripts` in order and returns one transcript per script run.
    fn run_all(&mut self, scripts: &[Vec<L::Step>]) -> Vec<Transcript<L::Response>>;

    /// Runs one script.
    fn run(&mut self, script: &[L::Step]) -> Transcript<L::Response> {
        let mut transcripts = self.run_all(&[script.to_vec()]);
        transcripts.pop().unwrap_or_else(Transcript::invalid)
    }

    /// Runs one script with [`runner::trace`] on. Returns `None` if that is not possible.
    fn trace(&mut self, _script: &[L::Step]) -> Option<Traced<L>> {
        None
    }

    /// Removes and returns the tail of the output so far, if it is captured.
    fn take_output(&mut self) -> Vec<u8> {
        Vec::new()
    }

    /// Makes the next script run in a new process, without the statics of earlier scripts.
    fn restart(&mut self) {}

    /// Gives the subject a new allowance of time, by resetting the limit on the total time of its
    /// scripts. Called before each check and before shrinking.
    fn reset_total_time(&mut self) {}

    /// Like [`Self::reset_total_time`], before a burst. Until the next reset, reaching a limit is
    /// no fault of the subject: the script is not repeated, and later scripts keep their full
    /// limits.
    fn begin_burst(&mut self) {
        self.reset_total_time();
    }

    /// Gives the following scripts their full time limits. A hang shortens the limits for the sake
    /// of shrinking, so this must be called before scripts that can decide a verdict.
    fn restore_limits(&mut self) {}

    /// Returns whether the scripts since [`Self::reset_total_time`] have each taken most of their
    /// time limit.
    fn is_slow(&self) -> bool {
        false
    }
}

/// The result of running one script.
#[derive(Debug, Clone, PartialEq)]
pub struct Transcript<V> {
    /// One answer per completed step.
    pub answers: Vec<Answer<V>>,
    /// How the process ended during the step after the last answer, if it did.
    pub termination: Option<Termination>,
    /// Whether the driver gave up waiting for a result of the submission, which makes the script
    /// slow to repeat.
    pub gave_up: bool,
    /// The way in which the real clock has affected the script.
    pub real_time: real_time::Outcome,
}

impl<V> Transcript<V> {
    /// Creates the transcript of a script after which the process was still running. `gave_up` says
    /// whether the driver stopped waiting for the submission's background work.
    pub(crate) fn completed(answers: Vec<Answer<V>>, gave_up: bool) -> Self {
        Self {
            answers,
            termination: None,
            gave_up,
            real_time: real_time::Outcome::Unaffected,
        }
    }

    /// Creates the transcript of a script whose process ended after giving `answers`.
    pub(crate) fn terminated(answers: Vec<Answer<V>>, termination: Termination) -> Self {
        Self {
            answers,
            termination: Some(termination),
            gave_up: false,
            real_time: real_time::Outcome::Unaffected,
        }
    }

    /// Creates the transcript of a script that got no valid reply.
    pub(crate) fn invalid() -> Self {
        Self::terminated(Vec::new(), Termination::InvalidReply)
    }
}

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
    pub(crate) fn is_limit(self) -> bool {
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

//! The record of a check or a compiler call that was run again.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::verdict::Verdict;

/// A run of a check or of the compiler whose result was discarded, so that the check or compiler
/// was run again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Repetition {
    /// The reason why the run was repeated.
    pub cause: RepetitionCause,
    /// The verdict of the run, if it gave one. A compiler call gives none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Verdict>,
}

/// The reason for a repetition. The grader has itself observed each cause except `unknown`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RepetitionCause {
    /// A process was stopped, or the host stood still.
    Paused,
    /// A process was ended by a signal that the job had no means to send.
    Signal,
    /// The kernel killed a process because the host had run out of memory.
    HostMemory,
    /// The disk was full, although the job stayed within its own limit.
    FullDisk,
    /// Code that is known to work failed just afterwards.
    ControlFailed,
    /// The grader could not complete the run, for example because a judge was killed.
    Interrupted,
    /// The cause of the failure is unknown: it may be the host or the submission. If the check
    /// passes when it is repeated, its verdict is `inconclusive`.
    Unknown,
}

//! The result of a hidden check.

use serde::{Deserialize, Serialize};

use crate::counterexample::Counterexample;
use crate::subject::Termination;

/// The result of a hidden check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// Every script satisfied the property.
    Passed,
    /// A script violated the property or panicked.
    Failed(Counterexample),
    /// A script made the runner's process end. The `Termination` says how the process ended.
    Crashed(Counterexample, Termination),
    /// A script deadlocked or exceeded a time limit.
    TimedOut(Counterexample),
    /// A script exceeded the memory limit.
    OutOfMemory(Counterexample),
    /// A script reached the disk limit. Contains the message that tells the student the limit.
    OutOfDisk(String),
    /// A required item is missing. Contains the compiler's message.
    NotCompiled(String),
    /// The check needs a function that is unwritten. Contains the reason.
    Unwritten(String),
    /// The check could neither confirm nor refute the property. Contains the reason.
    Inconclusive(String),
    /// The check itself is faulty, so the judge fails and there is no mark. Contains the reason.
    Error(String),
}

impl Verdict {
    /// Runs the next part of a check if this one passed; otherwise returns this verdict.
    #[must_use]
    pub fn and_then(self, next: impl FnOnce() -> Self) -> Self {
        if self == Self::Passed { next() } else { self }
    }
}

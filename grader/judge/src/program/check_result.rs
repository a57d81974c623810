//! Converts the verdict of a check to the fields of its event.

use super::error::JudgeError;
use crate::counterexample::Counterexample;
use crate::property::Verdict;
use crate::sanitize::sanitize;
use crate::subject::Termination;
use crate::wire::Status;

/// A verdict in the form that the grader receives.
pub(super) struct CheckResult {
    pub status: Status,
    /// An explanation; empty if the check passed.
    pub detail: String,
    pub counterexample: Option<Counterexample>,
    /// How the runner ended, if the status is `Crashed`.
    pub crash: Option<Termination>,
}

impl CheckResult {
    /// Converts the verdict of the hidden check `name` to the form that the grader receives. Fails
    /// if the verdict says that the check itself is faulty.
    pub(super) fn new(name: &str, verdict: Verdict) -> Result<Self, JudgeError> {
        let result = match verdict {
            Verdict::Passed => Self::with_message(Status::Passed, ""),
            Verdict::Failed(example) => Self::with_counterexample(Status::Failed, example),
            Verdict::Crashed(example, termination) => Self {
                crash: Some(termination),
                ..Self::with_counterexample(Status::Crashed, example)
            },
            Verdict::TimedOut(example) => Self::with_counterexample(Status::TimedOut, example),
            Verdict::OutOfMemory(example) => {
                Self::with_counterexample(Status::OutOfMemory, example)
            }
            Verdict::OutOfDisk(message) => Self::with_message(Status::OutOfDisk, &message),
            Verdict::NotCompiled(message) => Self::with_message(Status::NotCompiled, &message),
            Verdict::Unwritten(message) => Self::with_message(Status::Unwritten, &message),
            Verdict::Inconclusive(message) => Self::with_message(Status::Inconclusive, &message),
            Verdict::Error(message) => {
                return Err(JudgeError::FaultyCheck {
                    name: name.to_owned(),
                    message: sanitize(&message),
                });
            }
        };
        Ok(result)
    }

    /// Returns the body of the Rust test that reproduces the counterexample, if there is such a
    /// test.
    pub(super) fn test(&self) -> Option<&str> {
        self.counterexample.as_ref()?.test.as_deref()
    }

    /// Inserts `lines` before the Rust test that reproduces the counterexample, if there is a test.
    pub(super) fn prepend_to_test(&mut self, lines: &str) {
        if let Some(counterexample) = &mut self.counterexample
            && let Some(test) = &mut counterexample.test
        {
            test.insert_str(0, lines);
        }
    }

    fn with_message(status: Status, message: &str) -> Self {
        Self {
            status,
            detail: sanitize(message),
            counterexample: None,
            crash: None,
        }
    }

    fn with_counterexample(status: Status, counterexample: Counterexample) -> Self {
        Self {
            status,
            detail: counterexample.violation.clone(),
            counterexample: Some(counterexample),
            crash: None,
        }
    }
}

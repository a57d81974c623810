//! A failing script and the reason for its failure.

use runner::Protocol;
use runner::wire::Answer;

use crate::counterexample::FINAL_DROP;
use crate::diagram::{self, Diagram};
use crate::subject::{Subject, Termination, Transcript};
use crate::timeouts::{Hang, HangReport};
use crate::violation::Violation;

/// The message for a hang quotes at most this many bytes of the call.
const MAX_QUOTED_BYTES: usize = 120;

/// The reason why a script failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Fault {
    /// The property does not hold.
    Violation(Violation),
    /// A step panicked.
    Panicked { step: usize, message: String },
    /// The process ended at a step.
    Ended {
        step: usize,
        termination: Termination,
    },
    /// A step does not compile with the submission. `message` is the compiler's.
    Missing { step: usize, message: String },
    /// The property panicked on the responses, with this message.
    ModelPanicked(String),
    /// The reference did not finish the script, so the check is faulty.
    Internal(String),
}

impl Fault {
    /// Returns the index of the step that is blamed, if one is.
    pub(super) fn step(&self) -> Option<usize> {
        match self {
            Self::Violation(violation) => Some(violation.step),
            _ => self.unfinished_step(),
        }
    }

    /// Returns the index of the step that panicked or ended the process, if one did.
    pub(super) fn unfinished_step(&self) -> Option<usize> {
        match self {
            Self::Panicked { step, .. } | Self::Ended { step, .. } => Some(*step),
            Self::Violation(_)
            | Self::Missing { .. }
            | Self::ModelPanicked(_)
            | Self::Internal(_) => None,
        }
    }

    /// Returns how the process ended, if that is the fault.
    pub(super) fn termination(&self) -> Option<Termination> {
        match self {
            Self::Ended { termination, .. } => Some(*termination),
            _ => None,
        }
    }

    /// Returns whether a step has used up a time limit.
    pub(super) fn is_timeout(&self) -> bool {
        matches!(
            self.termination(),
            Some(Termination::Hung(Hang::Busy | Hang::Idle))
        )
    }
}

/// A failing script with its transcript.
pub(super) struct Failure<L: Protocol> {
    pub script: Vec<L::Step>,
    pub transcript: Transcript<L::Response>,
    pub fault: Fault,
    /// Whether the property used the reference's responses.
    pub has_used_reference: bool,
}

// Deriving this would require `L: Clone`.
impl<L: Protocol> Clone for Failure<L> {
    fn clone(&self) -> Self {
        Self {
            script: self.script.clone(),
            transcript: self.transcript.clone(),
            fault: self.fault.clone(),
            has_used_reference: self.has_used_reference,
        }
    }
}

impl<L: Protocol> Failure<L> {
    /// Returns whether two failures violate the same rule, panic in the same place or end the
    /// process in the same way. A difference suggests a different bug.
    pub(super) fn is_same_kind(&self, other: &Self) -> bool {
        match (&self.fault, &other.fault) {
            (Fault::Violation(first), Fault::Violation(second)) => first.rule == second.rule,
            (Fault::Panicked { .. }, Fault::Panicked { .. }) => {
                self.panic_place() == other.panic_place()
            }
            (Fault::Ended { .. }, Fault::Ended { .. }) => {
                self.fault.termination() == other.fault.termination()
                    && self.transcript.has_ended_in_drop == other.transcript.has_ended_in_drop
            }
            _ => false,
        }
    }

    /// Returns whether the script has reached `todo!()`. A shorter script would tell the student no
    /// more.
    pub(super) fn is_todo(&self) -> bool {
        self.transcript.todo.is_some()
    }

    fn panic_place(&self) -> Option<&str> {
        match self.transcript.answers.last()? {
            Answer::Panicked(panic) => Some(&panic.place),
            Answer::Returned(_) | Answer::Unavailable(_) => None,
        }
    }

    /// Returns the message for the fault. The message is empty for a violation of a property,
    /// because a violation has a message of its own.
    pub(super) fn describe_fault(&self) -> String {
        match &self.fault {
            Fault::Violation(_) => String::new(),
            Fault::Panicked { message, .. } => format!("panicked: {message}"),
            Fault::Ended { step, termination } => {
                match (self.transcript.hang, self.script.get(*step)) {
                    (Some(hang), _) if self.transcript.has_ended_in_drop => {
                        describe_hang(hang, FINAL_DROP)
                    }
                    (Some(hang), Some(call)) => describe_hang(hang, &call.to_string()),
                    _ => termination.to_string(),
                }
            }
            Fault::Missing { message, .. }
            | Fault::ModelPanicked(message)
            | Fault::Internal(message) => message.clone(),
        }
    }

    /// Returns the diagram of the failure, which may take another run of the script.
    ///
    /// The first choice is a history of concurrent operations that the property attached to its
    /// violation. The second is a diagram of the events that the driver traces, and the last is any
    /// other attached diagram.
    pub(super) fn draw(
        &self,
        subject: &mut dyn Subject<L>,
        reference: &mut dyn Subject<L>,
    ) -> Option<Box<Diagram>> {
        let step = self.fault.step()?.min(self.script.len());
        let attached = match &self.fault {
            Fault::Violation(violation) => violation.diagram.clone(),
            _ => None,
        };
        if matches!(attached.as_deref(), Some(Diagram::History(_))) {
            return attached;
        }

        match diagram::record(subject, reference, &self.script, &self.transcript, step) {
            Some(trace) => Some(Box::new(trace)),
            None => attached,
        }
    }
}

/// Returns the message for a call that hung. Long calls are abbreviated to leave room for the
/// cause.
fn describe_hang(hang: HangReport, statement: &str) -> String {
    let call = statement.trim_end_matches(';');
    let (shown, omitted) = call.split_at(call.floor_char_boundary(MAX_QUOTED_BYTES));
    let ellipsis = if omitted.is_empty() { "" } else { "..." };
    format!("`{shown}{ellipsis}` did not return: {hang}")
}

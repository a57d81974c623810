//! A failing script and the reason for its failure.

use runner::Protocol;

use super::violation::Violation;
use crate::diagram::{self, Diagram};
use crate::subject::{Subject, Termination, Transcript};

/// The reason why a script failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fault {
    /// The property does not hold.
    Violation(Violation),
    /// A step panicked.
    Panicked { step: usize, message: String },
    /// The process ended at a step.
    Ended {
        step: usize,
        termination: Termination,
    },
    /// A step does not compile with the submission.
    Missing(String),
    /// The check itself is faulty.
    Internal(String),
}

/// A failing script with its transcript.
pub(crate) struct Failure<L: Protocol> {
    pub script: Vec<L::Step>,
    pub transcript: Transcript<L::Response>,
    pub fault: Fault,
    /// Whether the property used the reference's responses.
    pub compared: bool,
}

impl<L: Protocol> Failure<L> {
    /// Returns the picture of the failure, which may take another run of the script.
    pub(crate) fn draw(
        &self,
        subject: &mut dyn Subject<L>,
        reference: &mut dyn Subject<L>,
    ) -> Option<Box<Diagram>> {
        let (step, attached) = match &self.fault {
            Fault::Violation(violation) => (violation.step, violation.diagram.clone()),
            Fault::Panicked { step, .. } | Fault::Ended { step, .. } => (*step, None),
            Fault::Missing(_) | Fault::Internal(_) => return None,
        };
        if matches!(attached.as_deref(), Some(Diagram::History(_))) {
            return attached;
        }
        let step = step.min(self.script.len());
        diagram::record(subject, reference, &self.script, &self.transcript, step)
            .map(Box::new)
            .or(attached)
    }
}

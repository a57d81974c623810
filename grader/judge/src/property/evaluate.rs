//! Decides whether a run of a script has failed, and why.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use runner::wire::Answer;
use runner::{Protocol, real_time};

use super::failure::{Failure, Fault};
use super::{Case, Property, PropertyRunner, Violation};
use crate::calls::AuthorError;
use crate::subject::Transcript;

const STALLED: &str = "a test case missed a deadline on the real clock in every repetition, \
    because the host is busy or the code is very slow";

/// The result of calling a property once.
pub(super) struct Evaluation {
    outcome: Outcome,
    /// Whether the property used the reference's responses.
    pub(super) has_used_reference: bool,
}

impl Evaluation {
    /// Returns the violation that the property reported, if it reported one.
    pub(super) fn violation(&self) -> Option<&Violation> {
        match &self.outcome {
            Outcome::Violated(violation) => Some(violation),
            Outcome::Holds | Outcome::Panicked(_) | Outcome::ReferenceFailed(_) => None,
        }
    }
}

/// The way in which a call of a property ended.
enum Outcome {
    Holds,
    Violated(Violation),
    /// The property itself panicked, with this message.
    Panicked(String),
    /// The property asked for the reference's responses, and the reference failed in this way.
    ReferenceFailed(String),
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs one script on the subject, and returns its failure, if any. A call that the check
    /// would drop is no failure.
    pub(super) fn run_once(
        &mut self,
        script: &[L::Step],
        property: Property<'_, L>,
    ) -> Option<Failure<L>> {
        // Shrinking may change an argument so that the step calls an unwritten function.
        if !script.iter().all(|step| self.omissions.can_run::<L>(step)) {
            return None;
        }

        self.runs += 1;
        let transcript = self.subject.run(script);
        let failure = self.find_failure(script, transcript, property)?;

        let droppable = self.find_droppable_call(script, &failure.fault);
        droppable.is_none().then_some(failure)
    }

    /// Runs a script on the reference, and returns whether that fails.
    pub(super) fn reference_fails(
        &mut self,
        script: &[L::Step],
        property: Property<'_, L>,
    ) -> bool {
        let transcript = self.reference.run(script);
        self.find_failure(script, transcript, property).is_some()
    }

    /// Decides whether a run of `script`, whose answers are in `transcript`, has failed. Returns
    /// the failure if a step did not return or if `property` does not hold.
    ///
    /// A property can also report that it could not decide. That is no failure, but the reason is
    /// recorded for the check's verdict.
    pub(super) fn find_failure(
        &mut self,
        script: &[L::Step],
        transcript: Transcript<L::Response>,
        property: Property<'_, L>,
    ) -> Option<Failure<L>> {
        // If a step did not return, the property is not evaluated.
        if let Some(fault) = find_unfinished_step(&transcript, script.len()) {
            return Some(Failure {
                script: script.to_vec(),
                transcript,
                fault,
                has_used_reference: false,
            });
        }

        let evaluation = self.evaluate(script, &transcript, property);
        let fault = match evaluation.outcome {
            Outcome::Holds => {
                // The subject has repeated the script already, and the stall may hide a bug.
                if transcript.real_time == real_time::Outcome::Stalled && !transcript.gave_up {
                    self.record_undecided(STALLED);
                }
                return None;
            }
            Outcome::Violated(violation) => {
                if let Some(reason) = violation.undecided_reason() {
                    self.record_undecided(reason);
                    return None;
                }
                Fault::Violation(violation)
            }
            Outcome::Panicked(message) => Fault::ModelPanicked(message),
            Outcome::ReferenceFailed(message) => Fault::Internal(message),
        };
        Some(Failure {
            script: script.to_vec(),
            transcript,
            fault,
            has_used_reference: evaluation.has_used_reference,
        })
    }

    /// Calls `property` on a run of `script`, and catches a panic of the property. The reference
    /// runs only if the property asks for the reference's responses.
    pub(super) fn evaluate(
        &mut self,
        script: &[L::Step],
        transcript: &Transcript<L::Response>,
        property: Property<'_, L>,
    ) -> Evaluation {
        let mut run_reference = |script: &[L::Step]| self.reference.run(script);
        let case = Case::new(script, transcript, &mut run_reference);

        let outcome = match catch_unwind(AssertUnwindSafe(|| property(&case))) {
            Ok(Ok(())) => Outcome::Holds,
            Ok(Err(violation)) => Outcome::Violated(violation),
            Err(payload) if payload.is::<AuthorError>() => resume_unwind(payload),
            Err(payload) if case.has_reference_failed() => {
                Outcome::ReferenceFailed(panic_message(&*payload))
            }
            Err(payload) => Outcome::Panicked(panic_message(&*payload)),
        };
        Evaluation {
            outcome,
            has_used_reference: case.compared(),
        }
    }
}

/// Returns the fault of the first step that did not return, in a script of `step_count` steps.
pub(super) fn find_unfinished_step<R>(
    transcript: &Transcript<R>,
    step_count: usize,
) -> Option<Fault> {
    for (step, answer) in transcript.answers.iter().enumerate() {
        match answer {
            Answer::Returned(_) => {}
            Answer::Panicked(panic) => {
                let message = panic.message.clone();
                return Some(Fault::Panicked { step, message });
            }
            Answer::Unavailable(message) => {
                let message = message.clone();
                return Some(Fault::Missing { step, message });
            }
        }
    }

    // A process that ends after its last answer is blamed on the last step.
    let termination = transcript.termination?;
    let step = transcript.answers.len().min(step_count.saturating_sub(1));
    Some(Fault::Ended { step, termination })
}

/// Returns the text of a caught panic.
pub(super) fn panic_message(payload: &(dyn Any + Send)) -> String {
    if let Some(text) = payload.downcast_ref::<String>() {
        text.clone()
    } else if let Some(text) = payload.downcast_ref::<&str>() {
        (*text).to_owned()
    } else if let Some(error) = payload.downcast_ref::<AuthorError>() {
        error.to_string()
    } else {
        "it panicked".to_owned()
    }
}

//! Turns a failure into a verdict with a counterexample.

use runner::Protocol;
use runner::wire::Answer;

use super::failure::{Failure, Fault};
use super::shrinker::{self, Origin};
use super::{Property, PropertyRunner, Verdict};
use crate::counterexample::{Counterexample, Expectation};
use crate::replay::StoredScript;
use crate::subject::Termination;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Returns the verdict for a failure, which was found in the script number `found_after`.
    ///
    /// The script is shrunk first, unless it has no `origin` or shrinking is turned off.
    pub(super) fn conclude(
        &mut self,
        mut failure: Failure<L>,
        origin: Option<&Origin<'_, L::Step>>,
        found_after: u32,
        property: Property<'_, L>,
    ) -> Verdict {
        if let Some(verdict) = verdict_without_script(&failure.fault) {
            return verdict;
        }

        let mut is_shrunk = false;
        if self.shrinks
            && let Some(origin) = origin
        {
            failure = self.shrink_failure(failure, origin, property);
            is_shrunk = true;
        }

        let mut counterexample = self.render(&failure, found_after, property);
        counterexample.script = StoredScript::encode::<L>(self.parts - 1, &failure.script);

        // The picture and the test cost further runs, so they are not made for every failure.
        if is_shrunk {
            counterexample.diagram = failure.draw(self.subject, self.reference);
        }
        let wants_test = is_shrunk || self.is_detailed_replay();
        if wants_test && counterexample.script.is_some() {
            counterexample.test = self.derive_test(&failure, property, &counterexample.violation);
        }

        match failure.fault.termination() {
            None => Verdict::Failed(counterexample),
            Some(Termination::Hung(_)) => Verdict::TimedOut(counterexample),
            Some(Termination::OutOfMemory) => Verdict::OutOfMemory(counterexample),
            Some(_) => Verdict::Crashed(counterexample),
        }
    }

    /// Shrinks a failure. If that leads to a script on which the reference violates the property too,
    /// shrinks again, among the scripts on which it does not.
    fn shrink_failure(
        &mut self,
        original: Failure<L>,
        origin: &Origin<'_, L::Step>,
        property: Property<'_, L>,
    ) -> Failure<L> {
        self.subject.begin();
        let mut attempt = |script: &[L::Step]| self.attempt(script, property);
        let shrunk = shrinker::shrink(&mut attempt, original.clone(), origin);

        let became_invalid = self.fails_reference_too(&shrunk, property)
            && !self.fails_reference_too(&original, property);
        if !became_invalid {
            return shrunk;
        }

        self.subject.begin();
        let mut attempt_if_valid = |script: &[L::Step]| {
            let failure = self.attempt(script, property)?;
            if self.fails_reference_too(&failure, property) {
                return None;
            }
            Some(failure)
        };
        shrinker::shrink(&mut attempt_if_valid, original, origin)
    }

    /// Returns whether `failure` is a violation on whose script the reference fails as well. A
    /// property that compares with the reference is taken to hold for it.
    fn fails_reference_too(&mut self, failure: &Failure<L>, property: Property<'_, L>) -> bool {
        let is_violation = matches!(failure.fault, Fault::Violation(_));
        is_violation && !failure.compared && self.reference_fails(&failure.script, property)
    }

    /// Returns the lines and the message of the counterexample for a failure.
    fn render(
        &mut self,
        failure: &Failure<L>,
        found_after: u32,
        property: Property<'_, L>,
    ) -> Counterexample {
        // After a panic or a crash, differences from the reference are shown only from that step on.
        let expectation = Expectation {
            answers: &self.expected_answers(failure, property),
            from: failure.fault.unfinished_step().unwrap_or(0),
        };
        let mut counterexample = Counterexample::render::<L>(
            &failure.script,
            &failure.transcript,
            expectation,
            &failure.describe_fault(),
            found_after,
        );

        if let Fault::Violation(violation) = &failure.fault {
            counterexample.describe::<L>(&failure.script, violation);
        }
        counterexample.shorten(L::setup(&failure.script));
        counterexample
    }

    /// Returns the reference's answers to the failing script if the property compares with them.
    /// Otherwise returns none, because other responses may be valid too.
    fn expected_answers(
        &mut self,
        failure: &Failure<L>,
        property: Property<'_, L>,
    ) -> Vec<Answer<L::Response>> {
        if failure.compared {
            return self.reference.run(&failure.script).answers;
        }

        // The property is not called if a step does not return. Call it on the reference's run, to
        // learn whether it would have compared.
        if failure.fault.unfinished_step().is_some() {
            let reference = self.reference.run(&failure.script);
            let evaluation = self.evaluate(&failure.script, &reference, property);
            if evaluation.compared {
                return reference.answers;
            }
        }
        Vec::new()
    }
}

/// Returns the verdict for a fault that is reported without its script.
fn verdict_without_script(fault: &Fault) -> Option<Verdict> {
    match fault {
        Fault::Missing(message) => Some(Verdict::NotCompiled(message.clone())),
        Fault::Internal(message) => Some(Verdict::Error(message.clone())),
        // The script at which time ran out varies between runs.
        Fault::Ended {
            termination: Termination::TooSlow,
            ..
        } => {
            let message = Termination::TooSlow.to_string();
            Some(Verdict::TimedOut(Counterexample::without_steps(&message)))
        }
        _ => None,
    }
}

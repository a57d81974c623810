//! Derives from a failure a test that the student can run with `cargo test`.

use nix::libc::SIGABRT;
use runner::wire::Answer;
use runner::{Protocol, real_time};

use super::confirmation::{Confirmation, Symptom};
use super::failure::{Failure, Fault};
use super::races::schedule_of;
use super::replaying::show_results;
use super::{Property, PropertyRunner, Violation};
use crate::subject::Termination;
use crate::test_case::{self, Assertion};

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Returns the body of a test that fails on the subject and passes on the reference, if there
    /// is one. `message` describes the failure. See [`Self::take_confirmation`].
    pub(super) fn derive_test(
        &mut self,
        failure: &Failure<L>,
        property: Property<'_, L>,
        message: &str,
    ) -> Option<String> {
        // `cargo test` cannot repeat the thread schedule of a race.
        let is_race = schedule_of::<L>(&failure.script).is_some();
        if is_race {
            return None;
        }

        match &failure.fault {
            Fault::Violation(violation) => {
                self.derive_violation_test(failure, violation, property, message)
            }
            Fault::Panicked { step, .. } => self.derive_return_test(failure, *step, message),
            Fault::Ended {
                step,
                termination:
                    Termination::Hung(_) | Termination::StackOverflow | Termination::Killed(SIGABRT),
            } => self.derive_return_test(failure, *step, message),
            // `cargo test` has no sandbox and no memory limit, and may take an exit for a pass.
            _ => None,
        }
    }

    /// Returns a test that only runs the script up to `step`, which panicked, crashed or hung.
    fn derive_return_test(
        &mut self,
        failure: &Failure<L>,
        step: usize,
        message: &str,
    ) -> Option<String> {
        let steps = failure.script.get(..=step)?;
        let test = test_case::write::<L>(steps, &Assertion::Returns, message)?;

        // Repeating a crash or a hang would cost a process or a timeout.
        if failure.transcript.termination.is_some() {
            return Some(test);
        }

        Some(self.require_symptom(test, failure, Symptom::Panics(step)))
    }

    /// Returns a test that asserts the only correct value of the offending step. If there is no
    /// such value, the test asserts that the results differ from those of the failing run.
    fn derive_violation_test(
        &mut self,
        failure: &Failure<L>,
        violation: &Violation,
        property: Property<'_, L>,
        message: &str,
    ) -> Option<String> {
        // A test compares only the answers. After a little more or less time, correct code may give
        // the same answers.
        if failure.transcript.real_time != real_time::Outcome::Unaffected {
            return None;
        }

        let script = &failure.script;
        let reference = self.reference.run(script);
        let reference_failure = self.find_failure(script, reference.clone(), property);
        if reference_failure.is_some() {
            return None;
        }

        let step = violation.step;
        if let Some(expected) = reference.answers.get(step)
            && let Some(test) = self.write_value_test(script, violation, expected, message)
        {
            let symptom = Symptom::DiffersFrom(step, expected.clone());
            return Some(self.require_symptom(test, failure, symptom));
        }

        let wrong_results = show_results::<L>(&failure.transcript);
        let test = test_case::write::<L>(script, &Assertion::Differs(&wrong_results), message)?;
        if show_results::<L>(&reference) == wrong_results {
            return None;
        }
        Some(self.require_symptom(test, failure, Symptom::Gives(wrong_results)))
    }

    /// Returns a test that the offending step gives `expected`, the reference's answer, provided
    /// that the violation demands this very value and that it can be written as Rust code.
    fn write_value_test(
        &mut self,
        script: &[L::Step],
        violation: &Violation,
        expected: &Answer<L::Response>,
        message: &str,
    ) -> Option<String> {
        let Answer::Returned(response) = expected else {
            return None;
        };
        if violation.expected_value()? != L::show(response) {
            return None;
        }

        // The value may hold a NaN, or a varying field that `Debug` omits.
        let rerun = self.reference.run(script);
        if rerun.answers.get(violation.step) != Some(expected) {
            return None;
        }

        let assertion = Assertion::Equals(test_case::expression::<L>(response)?);
        test_case::write::<L>(&script[..=violation.step], &assertion, message)
    }

    /// Notes that `test` is reliable only if the failing script always shows `symptom`, and returns
    /// the test.
    fn require_symptom(
        &mut self,
        test: String,
        failure: &Failure<L>,
        symptom: Symptom<L::Response>,
    ) -> String {
        let confirmation = Confirmation::new(failure, symptom);
        self.confirmations.insert(test.clone(), confirmation);
        test
    }

    /// Returns the confirmation that must succeed before a derived `test` is offered, if it needs
    /// one.
    pub(crate) fn take_confirmation(&mut self, test: &str) -> Option<Confirmation<L>> {
        self.confirmations.remove(test)
    }
}

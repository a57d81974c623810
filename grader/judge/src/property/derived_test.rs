//! Derives from a failure a test that the student can run with `cargo test`.

use std::thread;
use std::time::{Duration, Instant};

use nix::libc::SIGABRT;
use runner::Protocol;
use runner::wire::Answer;

use super::failure::{Failure, Fault};
use super::races::schedule_of;
use super::replaying::show_results;
use super::{Property, PropertyRunner, Violation};
use crate::subject::{Termination, Transcript};
use crate::test_case::{self, Assertion};

/// A violation or a panic must recur this often before a test is offered.
const CONFIRMATIONS: usize = 3;
/// A quick script is repeated more often, to reveal results that depend on chance or on the order
/// of a `HashMap`. For a deterministic submission the number of runs makes no difference.
const MAX_CONFIRMATIONS: usize = 100;
const CONFIRMATION_TIME: Duration = Duration::from_millis(30);

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Returns the body of a test that fails reliably on the subject and passes on the reference,
    /// if there is one. `message` describes the failure.
    pub(super) fn derive_test(
        &mut self,
        failure: &Failure<L>,
        property: Property<'_, L>,
        message: &str,
    ) -> Option<String> {
        // `cargo test` cannot repeat the thread schedule of a race.
        let is_race = self.tries > 1 || schedule_of::<L>(&failure.script).is_some();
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

        let is_reliable = self.recurs(failure, &|rerun| {
            matches!(rerun.answers.get(step), Some(Answer::Panicked(_)))
        });
        is_reliable.then_some(test)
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
            let is_reliable =
                self.recurs(failure, &|rerun| rerun.answers.get(step) != Some(expected));
            return is_reliable.then_some(test);
        }

        let wrong_results = show_results::<L>(&failure.transcript);
        let test = test_case::write::<L>(script, &Assertion::Differs(&wrong_results), message)?;
        if show_results::<L>(&reference) == wrong_results {
            return None;
        }
        let is_reliable = self.recurs(failure, &|rerun| show_results::<L>(rerun) == wrong_results);
        is_reliable.then_some(test)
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

    /// Runs the failing script several more times, and returns whether `fails` holds for each run.
    fn recurs(
        &mut self,
        failure: &Failure<L>,
        fails: &dyn Fn(&Transcript<L::Response>) -> bool,
    ) -> bool {
        let is_slow = failure.transcript.gave_up;
        let min_runs = if is_slow { 1 } else { CONFIRMATIONS };

        self.subject.begin();
        // Results that contain a time in milliseconds must not look repeatable.
        thread::sleep(Duration::from_millis(2));

        let started = Instant::now();
        let mut always_fails = true;
        for run in 0..MAX_CONFIRMATIONS {
            if run >= min_runs && started.elapsed() >= CONFIRMATION_TIME {
                break;
            }
            let rerun = self.subject.run(&failure.script);
            if !fails(&rerun) {
                always_fails = false;
                break;
            }
        }

        // The number of runs depends on the host's load, so they must not affect later checks.
        self.subject.restart();
        always_fails
    }
}

//! Confirms that a test that was derived from a counterexample fails reliably, by running the
//! test's script again.
//!
//! The number of runs depends on the host's load. Confirmations therefore run after the last check,
//! where the state that they leave in the runner cannot affect a verdict.

use std::thread;
use std::time::{Duration, Instant};

use runner::Protocol;
use runner::wire::Answer;

use super::failure::Failure;
use super::replaying::show_results;
use crate::subject::{Subject, Transcript};

/// The number of times that a violation or a panic must recur before the student is offered a Rust
/// test that reproduces it.
const MIN_RUNS: usize = 3;
/// The most runs with which a failure is confirmed. A quick script is repeated up to this often, to
/// reveal results that depend on chance or on the order of a `HashMap`.
const MAX_RUNS: usize = 100;
const MAX_TIME: Duration = Duration::from_millis(30);
/// The number of repetitions of a failing script that are sent to the runner in one request. This
/// applies after the first [`MIN_RUNS`] runs.
const BATCH: usize = 8;

/// The wrong behaviour that makes a Rust test fail, where the test was derived from a
/// counterexample.
#[derive(PartialEq)]
pub(super) enum Symptom<R> {
    /// The step with this index panics.
    Panics(usize),
    /// The step with this index gives an answer other than this expected answer.
    DiffersFrom(usize, Answer<R>),
    /// The steps give exactly these results, as reports show them.
    Gives(Vec<String>),
}

/// A failing script that must fail again in the same way before the student is offered a Rust test
/// that reproduces the failure.
pub(crate) struct Confirmation<L: Protocol> {
    script: Vec<L::Step>,
    symptom: Symptom<L::Response>,
    /// Whether each run of the script is slow, because the driver polls for a result until it gives
    /// up. One run is then enough to confirm the failure.
    is_slow: bool,
}

// Deriving this would require `L: PartialEq`.
impl<L: Protocol> PartialEq for Confirmation<L> {
    fn eq(&self, other: &Self) -> bool {
        self.script == other.script && self.symptom == other.symptom
    }
}

impl<L: Protocol> Confirmation<L> {
    pub(super) fn new(failure: &Failure<L>, symptom: Symptom<L::Response>) -> Self {
        Self {
            script: failure.script.clone(),
            symptom,
            is_slow: failure.transcript.gave_up,
        }
    }

    /// Runs the script several times on `subject`, and returns whether each run has the symptom.
    pub(crate) fn recurs(&self, subject: &mut dyn Subject<L>) -> bool {
        let min_runs = if self.is_slow { 1 } else { MIN_RUNS };

        subject.reset_total_time();
        // Results that contain a time in milliseconds must not look repeatable.
        thread::sleep(Duration::from_millis(2));

        let started = Instant::now();
        let mut runs = 0;
        while runs < min_runs || (runs < MAX_RUNS && started.elapsed() < MAX_TIME) {
            let count = if runs < min_runs {
                min_runs - runs
            } else {
                BATCH
            };
            let reruns = subject.run_all(&vec![self.script.clone(); count]);
            if reruns.is_empty() || !reruns.iter().all(|rerun| self.has_symptom(rerun)) {
                return false;
            }
            runs += reruns.len();
        }
        true
    }

    fn has_symptom(&self, run: &Transcript<L::Response>) -> bool {
        match &self.symptom {
            Symptom::Panics(step) => matches!(run.answers.get(*step), Some(Answer::Panicked(_))),
            Symptom::DiffersFrom(step, expected) => run.answers.get(*step) != Some(expected),
            Symptom::Gives(results) => show_results::<L>(run) == *results,
        }
    }
}

//! Makes counterexamples repeatable: stores their scripts, runs stored ones, and derives tests.

use std::thread;
use std::time::{Duration, Instant};

use nix::libc::SIGABRT;
use runner::Protocol;
use runner::wire::Answer;

use super::races::schedule_of;
use super::{Property, PropertyRunner, Verdict};
use crate::counterexample::{Counterexample, sanitize, show};
use crate::property::failure::{Failure, Fault};
use crate::replay::{ReplayedCall, StoredScript, attach_output};
use crate::subject::{Termination, Transcript};
use crate::test_case::{self, Assertion};

/// A detailed replay repeats a passing script, because a failure may depend on chance.
const DETAILED_ROUNDS: u32 = 8;
/// A violation or a panic must recur this often before a test is offered.
const CONFIRMATIONS: usize = 3;
/// A quick script is repeated more often, to reveal results that depend on chance or on the order
/// of a `HashMap`. For a deterministic submission the number of runs makes no difference.
const MAX_CONFIRMATIONS: usize = 100;
const CONFIRMATION_TIME: Duration = Duration::from_millis(30);

pub(super) const STALE: &str =
    "the stored counterexample does not apply to this check any more; grade again";

/// The state of a runner that replays a script instead of generating any.
pub(super) struct Replaying {
    script: StoredScript,
    detailed: bool,
    calls: Vec<ReplayedCall>,
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Makes the check run only `script`, against the property that it violated. A `detailed`
    /// replay also records the calls and derives a test.
    pub(crate) fn start_replay(&mut self, script: StoredScript, detailed: bool) {
        self.shrinks = false;
        self.replaying = Some(Replaying {
            script,
            detailed,
            calls: Vec::new(),
        });
    }

    /// Returns the final verdict of the check and, after a detailed replay, the calls.
    pub(crate) fn finish_replay(&mut self, verdict: Verdict) -> (Verdict, Vec<ReplayedCall>) {
        match self.replaying.take() {
            Some(replaying)
                if replaying.script.part >= self.parts && !matches!(verdict, Verdict::Error(_)) =>
            {
                (Verdict::Inconclusive(STALE.to_owned()), Vec::new())
            }
            Some(replaying) => (verdict, replaying.calls),
            None => (verdict, Vec::new()),
        }
    }

    /// Counts a part of the check. During a replay, returns its verdict: other parts pass unrun.
    pub(super) fn begin_part(&mut self, property: Property<'_, L>) -> Option<Verdict> {
        Some(match self.next_part()? {
            Ok(script) => self
                .replay(&script, property)
                .unwrap_or_else(|| Verdict::Inconclusive(STALE.to_owned())),
            Err(verdict) => *verdict,
        })
    }

    /// Counts a part of the check. During a replay, returns the script to run or else the verdict.
    pub(super) fn next_part(&mut self) -> Option<Result<Vec<L::Step>, Box<Verdict>>> {
        self.parts += 1;
        let stored = &self.replaying.as_ref()?.script;
        if stored.part != self.parts - 1 {
            return Some(Err(Verdict::Passed.into()));
        }
        let stale = || Verdict::Inconclusive(STALE.to_owned()).into();
        Some(stored.decode::<L>().ok_or_else(stale))
    }

    /// Runs a script. A detailed replay shows the calls of the last such run.
    pub(super) fn record_run(&mut self, script: &[L::Step]) -> Transcript<L::Response> {
        self.subject.begin();
        let transcript = self.subject.run(script);
        if let Some(replaying) = self
            .replaying
            .as_mut()
            .filter(|replaying| replaying.detailed)
        {
            replaying.calls = calls::<L>(script, &transcript);
            attach_output(&mut replaying.calls, &self.subject.take_output());
        }
        transcript
    }

    pub(super) fn is_detailed(&self) -> bool {
        self.replaying
            .as_ref()
            .is_some_and(|replaying| replaying.detailed)
    }

    /// Returns `None` if the reference violates the property on this script too.
    fn replay(&mut self, script: &[L::Step], property: Property<'_, L>) -> Option<Verdict> {
        let rounds = if self.is_detailed() {
            DETAILED_ROUNDS
        } else {
            1
        };
        for _ in 0..rounds * self.tries {
            self.runs += 1;
            self.reference.begin();
            let transcript = self.record_run(script);
            let Some(found) = self.find_failure(script.to_vec(), transcript, property) else {
                continue;
            };
            if matches!(found.fault, Fault::Violation(_) | Fault::Internal(_)) {
                let reference = self.reference.run(script);
                if self
                    .find_failure(script.to_vec(), reference, property)
                    .is_some()
                {
                    return None;
                }
            }
            return Some(self.conclude(found, &[], property, 1, 1, &Vec::new));
        }
        Some(Verdict::Passed)
    }

    /// Adds the stored script to a counterexample and, if a student will read it, a test.
    pub(super) fn make_repeatable(
        &mut self,
        counterexample: &mut Counterexample,
        found: &Failure<L>,
        property: Property<'_, L>,
    ) {
        counterexample.script = StoredScript::encode::<L>(self.parts - 1, &found.script);
        // `cargo test` cannot repeat the thread schedule of a race.
        let is_race = self.tries > 1 || schedule_of::<L>(&found.script).is_some();
        if counterexample.script.is_some() && !is_race && (self.shrinks || self.is_detailed()) {
            counterexample.test = self.derive_test(found, property, &counterexample.violation);
        }
    }

    /// Returns a test that fails reliably on the subject and passes on the reference.
    fn derive_test(
        &mut self,
        found: &Failure<L>,
        property: Property<'_, L>,
        message: &str,
    ) -> Option<String> {
        let script = &found.script;
        let violation = match &found.fault {
            Fault::Violation(violation) => violation,
            Fault::Panicked { step, .. }
            | Fault::Ended {
                step,
                termination:
                    Termination::Hung(_) | Termination::StackOverflow | Termination::Killed(SIGABRT),
            } => {
                let test =
                    test_case::write::<L>(script.get(..=*step)?, &Assertion::Returns, message)?;
                // Repeating a crash or a hang would cost a process or a timeout.
                let panics = |again: &Transcript<_>| {
                    matches!(again.answers.get(*step), Some(Answer::Panicked(_)))
                };
                return (found.transcript.termination.is_some() || self.recurs(found, &panics))
                    .then_some(test);
            }
            // `cargo test` has no sandbox and no memory limit, and may take an exit for a pass.
            _ => return None,
        };
        let reference = self.reference.run(script);
        if self
            .find_failure(script.clone(), reference.clone(), property)
            .is_some()
        {
            return None;
        }
        let (step, failing) = (violation.step, results::<L>(&found.transcript));
        if let Some(answer @ Answer::Returned(expected)) = reference.answers.get(step)
            && violation.expected_value() == Some(&L::show(expected))
            // The value may hold a NaN, or a varying field that `Debug` omits.
            && self.reference.run(script).answers.get(step) == Some(answer)
            && let Some(value) = test_case::expression::<L>(expected)
            && let Some(test) = test_case::write::<L>(&script[..=step], &Assertion::Equals(value), message)
        {
            return self
                .recurs(found, &|again| again.answers.get(step) != Some(answer))
                .then_some(test);
        }
        let test = test_case::write::<L>(script, &Assertion::Differs(&failing), message)?;
        (results::<L>(&reference) != failing
            && self.recurs(found, &|again| results::<L>(again) == failing))
        .then_some(test)
    }

    /// Returns whether `fails` holds for further runs of the failing script.
    fn recurs(
        &mut self,
        found: &Failure<L>,
        fails: &dyn Fn(&Transcript<L::Response>) -> bool,
    ) -> bool {
        let runs = if found.transcript.gave_up {
            1
        } else {
            CONFIRMATIONS
        };
        self.subject.begin();
        // Results that contain a time in milliseconds must not look repeatable.
        thread::sleep(Duration::from_millis(2));
        let started = Instant::now();
        (0..MAX_CONFIRMATIONS)
            .take_while(|run| *run < runs || started.elapsed() < CONFIRMATION_TIME)
            .all(|_| fails(&self.subject.run(&found.script)))
    }
}

/// Returns the result of each step that was started, as reports show it.
fn results<L: Protocol>(transcript: &Transcript<L::Response>) -> Vec<String> {
    let mut results: Vec<String> = transcript.answers.iter().map(show::<L>).collect();
    results.extend(transcript.termination.as_ref().map(Termination::to_string));
    results
}

fn calls<L: Protocol>(
    script: &[L::Step],
    transcript: &Transcript<L::Response>,
) -> Vec<ReplayedCall> {
    let call = |(step, result): (&L::Step, String)| ReplayedCall {
        call: sanitize(&step.to_string()),
        result: sanitize(&result),
        output: String::new(),
    };
    script
        .iter()
        .zip(results::<L>(transcript))
        .map(call)
        .collect()
}

//! Property-based testing: generates scripts, evaluates a property and reports a verdict.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};

use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use runner::Protocol;
use runner::wire::Answer;
use serde::{Deserialize, Serialize};

use super::case::Case;
use super::failure::{Failure, Fault};
use super::shrinker;
use super::violation::Violation;
use crate::counterexample::{Counterexample, Expectation};
use crate::subject::{Subject, Termination, Transcript};
use crate::timeouts::Hang;

pub(super) mod races;
mod replaying;

/// Scripts per request. Batching saves context switches; larger batches gain little.
const BATCH: usize = 32;

/// Number of scripts generated to infer the argument domain for shrinking.
pub(super) const DOMAIN_SAMPLES: u32 = 256;

/// Default number of scripts per check.
pub(crate) const CASES: u32 = 256;

/// The result of a hidden check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// Every script satisfied the property.
    Passed,
    /// A script violated the property or panicked.
    Failed(Counterexample),
    /// A script terminated the process.
    Crashed(Counterexample),
    /// A script deadlocked or exceeded a time limit.
    TimedOut(Counterexample),
    /// A script exceeded the memory limit.
    OutOfMemory(Counterexample),
    /// A required item is missing. Contains the compiler's message.
    NotCompiled(String),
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

/// A predicate over a script and its responses.
pub(crate) type Property<'l, L> = &'l dyn Fn(&Case<'_, L>) -> Result<(), Violation>;

/// Runs the scripts of one check on a subject and on the reference.
pub struct PropertyRunner<'a, L: Protocol> {
    subject: &'a mut dyn Subject<L>,
    reference: &'a mut dyn Subject<L>,
    seed: [u8; 32],
    cases: u32,
    tries: u32,
    runs: u32,
    shrinks: bool,
    /// The number of properties that the check has started.
    parts: u32,
    /// The reason for the first script on which a property was undecided.
    undecided: Option<String>,
    replaying: Option<replaying::Replaying>,
}

impl<'a, L: Protocol> PropertyRunner<'a, L> {
    /// Creates a runner whose scripts depend only on `seed` and the name of the check.
    pub(crate) fn new(
        subject: &'a mut dyn Subject<L>,
        reference: &'a mut dyn Subject<L>,
        seed: u64,
        check: &str,
    ) -> Self {
        let mut bytes = [0_u8; 32];
        bytes[..8].copy_from_slice(&seed.to_le_bytes());
        for (at, byte) in check.bytes().enumerate() {
            let slot = &mut bytes[8 + at % 24];
            *slot = slot.rotate_left(3) ^ byte;
        }
        subject.begin();
        Self {
            subject,
            reference,
            seed: bytes,
            cases: CASES,
            tries: 1,
            runs: 0,
            shrinks: true,
            parts: 0,
            undecided: None,
            replaying: None,
        }
    }

    /// Sets whether failing scripts are shrunk.
    pub(crate) fn shrinks(&mut self, shrinks: bool) {
        self.shrinks = shrinks;
    }

    /// Runs a check. A panic gives [`Verdict::Error`], and a pass with an undecided script gives
    /// [`Verdict::Inconclusive`].
    pub(crate) fn run_check(&mut self, check: impl FnOnce(&mut Self) -> Verdict) -> Verdict {
        match catch_unwind(AssertUnwindSafe(|| check(self))) {
            Ok(Verdict::Passed) => self
                .undecided
                .take()
                .map_or(Verdict::Passed, Verdict::Inconclusive),
            Ok(verdict) => verdict,
            Err(payload) => Verdict::Error(panic_message(&*payload)),
        }
    }

    /// Sets the number of scripts that later calls of [`Self::forall`]
    /// generate. The default is 256.
    pub fn cases(&mut self, cases: u32) -> &mut Self {
        self.cases = cases;
        self
    }

    /// Sets how often each script runs, also during shrinking. Use this for concurrent scripts,
    /// whose responses vary between runs.
    pub fn tries(&mut self, tries: u32) -> &mut Self {
        self.tries = tries.max(1);
        self
    }

    /// Returns the number of scripts that the subject has run.
    pub fn runs(&self) -> u32 {
        self.runs
    }

    /// Runs generated scripts until one violates the property.
    pub fn forall<'s>(
        &mut self,
        scripts: impl Into<super::Generated<'s, L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict
    where
        L::Step: 's,
    {
        let scripts = scripts.into();
        self.generate(self.cases, &scripts.draw, scripts.suffix, &property)
    }

    /// Returns a new random generator, seeded for this check.
    pub(super) fn random(&self) -> TestRunner {
        let config = Config {
            failure_persistence: None,
            ..Config::default()
        };
        TestRunner::new_with_rng(config, TestRng::from_seed(RngAlgorithm::ChaCha, &self.seed))
    }

    pub(super) fn generate(
        &mut self,
        cases: u32,
        make: &dyn Fn(&mut TestRunner) -> Vec<L::Step>,
        suffix: &[L::Step],
        property: Property<'_, L>,
    ) -> Verdict {
        let (mut runner, sampler) = (self.random(), self.random());
        let mut next = || Some([make(&mut runner).as_slice(), suffix].concat());
        let samples = || {
            let mut runner = sampler.clone();
            (0..DOMAIN_SAMPLES).map(|_| make(&mut runner)).collect()
        };
        self.search(cases, &mut next, suffix, property, &samples)
    }

    /// Runs up to `cases` scripts in batches. `None` from `next` ends a batch, and an empty batch
    /// ends the search.
    pub(super) fn search(
        &mut self,
        cases: u32,
        next: &mut dyn FnMut() -> Option<Vec<L::Step>>,
        suffix: &[L::Step],
        property: Property<'_, L>,
        samples: &dyn Fn() -> Vec<Vec<L::Step>>,
    ) -> Verdict {
        if let Some(verdict) = self.begin_part(property) {
            return verdict;
        }
        let (mut made, tries) = (0, self.tries as usize);
        while made < cases {
            let count = BATCH.div_ceil(tries).min((cases - made) as usize);
            let batch: Vec<Vec<L::Step>> = (0..count)
                .map_while(|_| next())
                .flat_map(|script| vec![script; tries])
                .collect();
            if batch.is_empty() {
                break;
            }
            let mut ran = 0;
            while ran < batch.len() {
                let transcripts = self.subject.run_all(&batch[ran..]);
                self.runs += transcripts.len() as u32;
                if transcripts.is_empty() {
                    return Verdict::Error("no script was run".to_owned());
                }
                let last = ran + transcripts.len();
                for (at, transcript) in (ran..).zip(transcripts) {
                    if let Some(found) = self.find_failure(batch[at].clone(), transcript, property)
                    {
                        let after = made + (at / tries) as u32 + 1;
                        return self.conclude(found, suffix, property, after, cases, samples);
                    }
                }
                ran = last;
            }
            made += (batch.len() / tries) as u32;
        }
        Verdict::Passed
    }

    /// Runs one script up to `tries` times and returns the first failure.
    pub(crate) fn attempt(
        &mut self,
        script: &[L::Step],
        property: Property<'_, L>,
    ) -> Option<Failure<L>> {
        (0..self.tries).find_map(|_| {
            self.runs += 1;
            let transcript = self.subject.run(script);
            self.find_failure(script.to_vec(), transcript, property)
        })
    }

    fn find_failure(
        &mut self,
        script: Vec<L::Step>,
        transcript: Transcript<L::Response>,
        property: Property<'_, L>,
    ) -> Option<Failure<L>> {
        let stopped =
            transcript
                .answers
                .iter()
                .enumerate()
                .find_map(|(step, answer)| match answer {
                    Answer::Returned(_) => None,
                    Answer::Panicked(message) => Some(Fault::Panicked {
                        step,
                        message: message.clone(),
                    }),
                    Answer::Unavailable(message) => Some(Fault::Missing(message.clone())),
                });
        let last = script.len().saturating_sub(1);
        let ended = transcript.termination.map(|termination| Fault::Ended {
            step: transcript.answers.len().min(last),
            termination,
        });
        if let Some(fault) = stopped.or(ended) {
            return Some(Failure {
                script,
                transcript,
                fault,
                compared: false,
            });
        }
        let (violation, compared) = self.evaluate(&script, &transcript, property);
        let fault = match violation {
            Ok(Ok(())) => return None,
            Ok(Err(violation)) => match violation.undecided_reason() {
                Some(reason) => {
                    self.undecided.get_or_insert_with(|| reason.to_owned());
                    return None;
                }
                None => Fault::Violation(violation),
            },
            Err(message) => self.attribute_panic(&script, property, message),
        };
        Some(Failure {
            script,
            transcript,
            fault,
            compared,
        })
    }

    /// Returns the property's result or panic message, and whether it used the reference.
    fn evaluate(
        &mut self,
        script: &[L::Step],
        transcript: &Transcript<L::Response>,
        property: Property<'_, L>,
    ) -> (Result<Result<(), Violation>, String>, bool) {
        let mut reference = |script: &[L::Step]| self.reference.run(script);
        let case = Case::new(script, transcript, &mut reference);
        let result = catch_unwind(AssertUnwindSafe(|| property(&case)))
            .map_err(|payload| panic_message(&*payload));
        (result, case.compared())
    }

    /// Attributes a panic in a property. The check is faulty if it also panics on the reference.
    fn attribute_panic(
        &mut self,
        script: &[L::Step],
        property: Property<'_, L>,
        message: String,
    ) -> Fault {
        let transcript = self.reference.run(script);
        let is_whole = transcript
            .answers
            .iter()
            .all(|answer| matches!(answer, Answer::Returned(_)));
        if is_whole && self.evaluate(script, &transcript, property).0.is_ok() {
            let text = format!("the returned values are inconsistent: {message}");
            return Fault::Violation(Violation::new(
                script.len().saturating_sub(1),
                "values that agree with the earlier calls",
                text,
            ));
        }
        Fault::Internal(message)
    }

    /// Shrinks a failure. If that leads to a script on which the reference violates the property too,
    /// shrinks again, among the scripts on which it does not.
    fn shrink_failure(
        &mut self,
        found: Failure<L>,
        suffix: &[L::Step],
        property: Property<'_, L>,
        cases: u32,
        samples: &dyn Fn() -> Vec<Vec<L::Step>>,
    ) -> Failure<L> {
        let original = Failure {
            script: found.script.clone(),
            transcript: found.transcript.clone(),
            fault: found.fault.clone(),
            compared: found.compared,
        };
        self.subject.begin();
        let shrunk = shrinker::shrink(
            &mut |script| self.attempt(script, property),
            found,
            suffix,
            cases,
            samples,
        );
        if !self.fails_reference_too(&shrunk, property)
            || self.fails_reference_too(&original, property)
        {
            return shrunk;
        }
        self.subject.begin();
        let mut attempt = |script: &[L::Step]| {
            let failure = self.attempt(script, property);
            failure.filter(|failure| !self.fails_reference_too(failure, property))
        };
        shrinker::shrink(&mut attempt, original, suffix, cases, samples)
    }

    fn fails_reference_too(&mut self, found: &Failure<L>, property: Property<'_, L>) -> bool {
        matches!(found.fault, Fault::Violation(_)) && !found.compared && {
            let transcript = self.reference.run(&found.script);
            self.find_failure(found.script.clone(), transcript, property)
                .is_some()
        }
    }

    fn conclude(
        &mut self,
        found: Failure<L>,
        suffix: &[L::Step],
        property: Property<'_, L>,
        after: u32,
        cases: u32,
        samples: &dyn Fn() -> Vec<Vec<L::Step>>,
    ) -> Verdict {
        match &found.fault {
            Fault::Missing(message) => return Verdict::NotCompiled(message.clone()),
            Fault::Internal(message) => return Verdict::Error(message.clone()),
            Fault::Ended {
                termination: Termination::TooSlow,
                ..
            } => {
                // The script at which time ran out varies between runs, so it is not reported.
                return Verdict::TimedOut(Counterexample::without_steps(
                    &Termination::TooSlow.to_string(),
                ));
            }
            _ => {}
        }
        let found = if self.shrinks {
            self.shrink_failure(found, suffix, property, cases, samples)
        } else {
            found
        };
        let (text, from) = match &found.fault {
            Fault::Violation(_) => (String::new(), found.compared.then_some(0)),
            Fault::Panicked { step, message } => (format!("panicked: {message}"), Some(*step)),
            Fault::Ended {
                step,
                termination: Termination::Hung(hang),
            } if *step < found.script.len() => (
                describe_hang(*hang, &found.script[*step].to_string()),
                Some(*step),
            ),
            Fault::Ended { step, termination } => (termination.to_string(), Some(*step)),
            Fault::Missing(message) | Fault::Internal(message) => (message.clone(), None),
        };
        // Unless the property compares with the reference, other responses may be valid too.
        let known = from
            .map(|from| (from, self.reference.run(&found.script)))
            .filter(|(_, reference)| {
                found.compared || self.evaluate(&found.script, reference, property).1
            });
        let mut counterexample = Counterexample::render::<L>(
            &found.script,
            &found.transcript,
            Expectation {
                answers: known
                    .as_ref()
                    .map_or(&[], |(_, reference)| &reference.answers),
                from: known.as_ref().map_or(0, |(from, _)| *from),
            },
            &text,
            after,
        );
        if let Fault::Violation(violation) = &found.fault {
            counterexample.describe::<L>(&found.script, violation);
        }
        counterexample.shorten(L::setup(&found.script));
        if self.shrinks {
            counterexample.diagram = found.draw(self.subject, self.reference);
        }
        self.make_repeatable(&mut counterexample, &found, property);
        match found.fault {
            Fault::Ended {
                termination: Termination::Hung(_),
                ..
            } => Verdict::TimedOut(counterexample),
            Fault::Ended {
                termination: Termination::OutOfMemory,
                ..
            } => Verdict::OutOfMemory(counterexample),
            Fault::Ended { .. } => Verdict::Crashed(counterexample),
            _ => Verdict::Failed(counterexample),
        }
    }
}

fn panic_message(payload: &(dyn Any + Send)) -> String {
    let text = payload
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| payload.downcast_ref::<&str>().copied());
    text.unwrap_or("it panicked").to_owned()
}

/// Returns the message for a call that hung. Long calls are abbreviated to leave room for the
/// cause.
fn describe_hang(hang: Hang, call: &str) -> String {
    let call = call.trim_end_matches(';');
    let (shown, rest) = call.split_at(call.floor_char_boundary(120));
    let ellipsis = if rest.is_empty() { "" } else { "..." };
    format!("`{shown}{ellipsis}` did not return: {hang}")
}

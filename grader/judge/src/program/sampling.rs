//! Records the scripts of a check with the reference's answers, for its author to review.

use std::io::{self, Write};

use runner::wire::Answer;
use runner::{Driver, Protocol};

use super::Check;
use super::check_result::CheckResult;
use super::error::JudgeError;
use crate::counterexample::show;
use crate::in_process::InProcess;
use crate::property::PropertyRunner;
use crate::replay::ReplayedCall;
use crate::sanitize::sanitize;
use crate::subject::{Subject, Transcript};
use crate::wire::SAMPLE_MARKER;

/// Runs `check` on the reference alone, and returns the calls of each script. The scripts on which
/// the reference panics come last.
pub(super) fn sample<L: Protocol>(
    check: &Check<L>,
    reference: Driver<L>,
    seed: u64,
) -> Result<Vec<Vec<ReplayedCall>>, JudgeError> {
    let mut subject = Recorder::new(reference);
    let mut oracle = Recorder::new(reference);

    let mut runner = PropertyRunner::new(&mut subject, &mut oracle, seed, check.name);
    runner.shrinks(false);
    let verdict = runner.run_check(check.run);
    CheckResult::new(check.name, verdict)?;

    // A check may leave out such a script before the subject gets it.
    subject.completed.append(&mut oracle.panicked);
    Ok(subject.completed)
}

/// The reference, with a record of the scripts that it has run.
struct Recorder<L: Protocol> {
    reference: InProcess<L>,
    completed: Vec<Vec<ReplayedCall>>,
    panicked: Vec<Vec<ReplayedCall>>,
}

impl<L: Protocol> Recorder<L> {
    fn new(reference: Driver<L>) -> Self {
        Self {
            reference: InProcess::new(reference),
            completed: Vec::new(),
            panicked: Vec::new(),
        }
    }

    fn record(&mut self, script: &[L::Step]) -> Transcript<L::Response> {
        // If the script never ends, this line tells the grader which one it was.
        let steps: Vec<String> = script.iter().map(ToString::to_string).collect();
        let line = format!("{SAMPLE_MARKER}{}\n", sanitize(&steps.join(" ")));
        let _ = io::stderr().write_all(line.as_bytes());

        let transcript = self.reference.run(script);
        let mut calls = Vec::new();
        for (step, answer) in steps.iter().zip(&transcript.answers) {
            calls.push(ReplayedCall {
                call: sanitize(step),
                result: sanitize(&show::<L>(answer)),
                output: String::new(),
            });
        }

        match transcript.answers.last() {
            Some(Answer::Panicked(_)) => self.panicked.push(calls),
            _ => self.completed.push(calls),
        }
        transcript
    }
}

impl<L: Protocol> Subject<L> for Recorder<L> {
    fn run_all(&mut self, scripts: &[Vec<L::Step>]) -> Vec<Transcript<L::Response>> {
        scripts.iter().map(|script| self.record(script)).collect()
    }
}

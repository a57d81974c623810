//! Runs hidden checks through the exercise's judge.

use judge::wire::{Event, Request};
use sandbox::Outcome;

use super::check_run::{CheckRun, Conditions};
use super::checks::{Checking, record, timeouts};
use super::error::JudgeError;
use super::judging::{self, Judged};
use super::reasons::{self, OwnFiles};
use super::repeat;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::repetition::{Repetition, RepetitionCause};
use moulinette_model::run_results::CheckRecord;

impl Checking<'_> {
    /// Runs the hidden checks `names` in one judge process, and returns their results in order.
    ///
    /// # Errors
    ///
    /// Fails if the judge cannot run or does not report every check.
    pub fn hidden(&self, names: &[&str]) -> Result<Vec<CheckRun>, JudgeError> {
        self.hidden_with(names, None)
    }

    /// Like [`Self::hidden`], but the checks call only the given `operations`, if any are given.
    pub(super) fn hidden_with(
        &self,
        names: &[&str],
        operations: Option<Vec<String>>,
    ) -> Result<Vec<CheckRun>, JudgeError> {
        if names.is_empty() {
            return Ok(Vec::new());
        }

        // The judge uses this command to start the submission in the sandbox.
        let launcher = self.script_launcher()?;

        // The judge empties the folder that it meters, so let it meter its own instead.
        let metered = if self.keeps_files {
            self.judge_scratch
        } else {
            self.scratch
        };
        let request = Request::Check {
            launcher: judging::for_judge(&launcher, metered, &self.limits)?,
            checks: names.iter().map(|name| (*name).to_owned()).collect(),
            operations: operations.clone(),
            seed: self.seed,
            shrinks: self.shrinks,
            timeouts: timeouts(&self.limits),
        };

        match judging::run(
            self.sandbox,
            self.kit.judge(),
            self.judge_scratch,
            &request,
            &self.limits,
        ) {
            // Convert the events that the judge has printed to one result for each check.
            Ok(judged) => self.hidden_runs(names, judged),
            Err(error) => {
                let crashes =
                    judging::blame_submission(error, self.sandbox, self.children, ids(names))?;
                if names.len() == 1 {
                    return Ok(crashes);
                }

                // The submission may have killed the judge, which costs only the check at fault.
                let mut check_runs = Vec::new();
                for name in names {
                    check_runs.extend(self.hidden_with(&[name], operations.clone())?);
                }
                Ok(check_runs)
            }
        }
    }

    /// Converts the events that a judge has printed to the results of the hidden checks `names`.
    /// Fails unless the judge has reported exactly these checks, in order.
    pub(super) fn hidden_runs(
        &self,
        names: &[&str],
        judged: Judged,
    ) -> Result<Vec<CheckRun>, JudgeError> {
        let mut check_runs = Vec::new();
        for event in judged.events {
            check_runs.extend(to_check_run(
                event,
                &judged.outcome,
                self.conditions(),
                self.own_files,
            ));
        }

        let reported = check_runs.iter().map(|run| run.record.id.clone());
        if !reported.eq(ids(names)) {
            return Err(JudgeError::Incomplete(self.kit.judge().to_owned()));
        }
        Ok(check_runs)
    }
}

/// Converts an `event` that a judge has printed to the result of one hidden check. Returns `None`
/// if the event is not about a hidden check. `outcome` says how the judge's job ended, and together
/// with `conditions` decides whether the host may have caused the verdict.
fn to_check_run(
    event: Event,
    outcome: &Outcome,
    conditions: Conditions,
    own_files: &OwnFiles,
) -> Option<CheckRun> {
    let Event::Check {
        name,
        verdict: status,
        detail,
        counterexample,
        crash,
        unreproduced,
        cpu_ms,
        wall_ms,
        ..
    } = event
    else {
        return None;
    };

    let (verdict, resource) = judging::verdict(status);

    // A check that ran out of its total time has no failing step, and only a `detail`.
    let with_steps = counterexample.as_ref().filter(|it| !it.lines.is_empty());
    let mut record = CheckRecord {
        reason: with_steps.map(|example| reasons::of_judge(&example.reason, own_files)),
        resource,
        counterexample: counterexample.map(judging::counterexample),
        wall_ms,
        cpu_ms,
        ..record(CheckId::new(CheckKind::Hidden, name), verdict, &detail)
    };

    // The crashes and hangs in `unreproduced` did not recur when the judge repeated their scripts.
    // Unless the host is known to have caused them, the check cannot count as passed.
    for termination in unreproduced {
        let cause = conditions.cause_of_termination(termination);
        record.repetitions.push(Repetition {
            cause,
            verdict: None,
        });
        if cause == RepetitionCause::Unknown {
            repeat::withhold_pass(&mut record, &termination.to_string());
        }
    }
    Some(CheckRun::new(record, crash, outcome, conditions))
}

fn ids(names: &[&str]) -> impl Iterator<Item = CheckId> {
    names
        .iter()
        .map(|name| CheckId::new(CheckKind::Hidden, *name))
}

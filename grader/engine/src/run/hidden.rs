//! Runs hidden checks through the exercise's judge.

use judge_shared::wire::{Event, Request};
use sandbox::{Launcher, Outcome};

use super::check_run::{CheckRun, Conditions};
use super::checks::{Checking, full_timeouts, record};
use super::error::JudgeError;
use super::judging::{self, Judged};
use super::reasons::{self, OwnFiles};
use super::repeat;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::repetition::{Repetition, RepetitionCause};
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

impl Checking<'_> {
    /// Runs the hidden checks `names`, and returns their results in order. One judge process runs
    /// the checks up to the next timeout.
    ///
    /// # Errors
    ///
    /// Fails if the judge cannot run or does not report every check.
    pub fn run_hidden(&self, names: &[&str]) -> Result<Vec<CheckRun>, JudgeError> {
        let mut check_runs = Vec::new();
        while check_runs.len() < names.len() {
            for check_run in self.run_until_timeout(&names[check_runs.len()..])? {
                self.first_hang.note(&check_run);
                check_runs.push(check_run);
            }
        }
        Ok(check_runs)
    }

    /// Runs at least the first of the hidden checks `names`, and stops after a check that times out.
    fn run_until_timeout(&self, names: &[&str]) -> Result<Vec<CheckRun>, JudgeError> {
        // The launcher reserves the runner's user ID, so the launcher must outlive the judge.
        let launcher = self.script_launcher()?;
        let request = self.check_request(&launcher, names)?;
        let judge = self.kit.judge();
        let error = match judging::run(
            self.sandbox,
            judge,
            self.judge_scratch,
            &request,
            &self.limits,
        ) {
            Ok(judged) => return self.to_check_runs(names, judged),
            Err(error) => error,
        };

        let crashes =
            judging::blame_submission(error, self.sandbox, self.starts_programs, ids(names))?;
        if names.len() == 1 {
            return Ok(crashes);
        }

        // The submission may have killed the judge. Give each check a judge of its own, so that
        // only the check at fault fails.
        let mut check_runs = Vec::new();
        for name in names {
            check_runs.extend(self.run_hidden(&[name])?);
        }
        Ok(check_runs)
    }

    /// Returns the request that makes a judge run the hidden checks `names`.
    fn check_request(&self, launcher: &Launcher, names: &[&str]) -> Result<Request, JudgeError> {
        // The judge empties the folder whose size it limits. If the submission's files must stay,
        // the judge gets its own folder instead.
        let limited_folder = if self.keeps_files {
            self.judge_scratch
        } else {
            self.scratch
        };
        Ok(Request::Check {
            launcher: judging::for_judge(launcher, limited_folder, &self.limits)?,
            checks: names.iter().map(|name| (*name).to_owned()).collect(),
            needs: self.needs.clone(),
            seed: self.seed,
            shrinks: self.shrinks,
            timeouts: full_timeouts(&self.limits),
        })
    }

    /// Converts the events that a judge has printed to the results of the hidden checks `names`.
    /// Fails unless the judge has reported these checks in order, up to the end or to a timeout.
    pub(super) fn to_check_runs(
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

        let last_verdict = check_runs.last().map(|run| run.record.verdict);
        let expected_count = match last_verdict {
            Some(Verdict::TimedOut) => check_runs.len(),
            _ => names.len(),
        };

        let reported = check_runs.iter().map(|run| run.record.id.clone());
        if !reported.eq(ids(names).take(expected_count)) {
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
        peak,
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
        peak,
        counterexample: counterexample.map(judging::counterexample),
        wall_ms,
        cpu_ms,
        ..record(CheckId::new(CheckKind::Hidden, name), verdict, &detail)
    };

    // Unless the host is known to have caused a crash or hang that did not recur, the check cannot
    // count as passed.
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

//! Runs stored counterexamples again. Nothing is generated or shrunk, so no seed is needed.

use std::slice;

use judge_shared::ReplayedCall;
use judge_shared::wire::{Event, Request};
use runner::wire::DEBUG_VARIABLE;

use super::check_run::CheckRun;
use super::checks::{Checking, full_timeouts};
use super::error::JudgeError;
use super::job::{CheckJob, run_in_slot};
use super::judging;
use super::{RunError, RunOptions, run_checks};
use moulinette_compile::context::Context;
use moulinette_compile::prebuilt;
use moulinette_compile::programs::Programs;
use moulinette_model::ids::{CheckId, CheckKind};
pub use moulinette_model::run_results::{CheckRecord, Replayed, RunResults, StoredScript};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The CPU time that a replay gets for printing backtraces, in milliseconds.
const BACKTRACE_CPU_MS: u64 = 2000;

/// Runs stored counterexamples in one judge, and returns a result for each, in order. Each item of
/// `cases` is the ID of a hidden check and the script on which that check failed.
///
/// `passed` means that the script no longer fails, though the whole check may. A script that does
/// not fit the current version of its check is `inconclusive`. The scripts must come from this
/// course's judge, because they run on the reference without confinement.
pub async fn counterexamples(
    context: &Context,
    programs: &Programs,
    cases: Vec<(CheckId, StoredScript)>,
    options: &RunOptions,
) -> Result<Vec<CheckRecord>, RunError> {
    if cases.is_empty() {
        return Ok(Vec::new());
    }

    let work = move |job: &CheckJob<'_>| {
        let ids: Vec<_> = cases.iter().map(|(id, _)| id.clone()).collect();
        job.settle(&ids, |checking, pending_ids| {
            let mut pending = cases.clone();
            pending.retain(|(id, _)| pending_ids.contains(id));
            let (check_runs, _calls) = checking.replay(&pending, None)?;
            Ok(check_runs)
        })
    };
    run_in_slot(context, programs, options, work).await
}

/// Runs the check `id` again and captures prints and backtraces. A public check runs its test, and
/// a hidden check runs `script`, a stored counterexample.
///
/// A budget, or a hidden check without a script, is run as in grading, and nothing is captured.
///
/// The script is not trusted: the reference runs it in a sandbox of its own, like a submission.
pub async fn with_output(
    context: &Context,
    programs: &Programs,
    id: CheckId,
    script: Option<StoredScript>,
    options: &RunOptions,
) -> Result<Replayed, RunError> {
    if script.is_none() && !id.kind().is_test() {
        let record = whole_check(context, programs, id, options).await?;
        return Ok(Replayed {
            record,
            calls: Vec::new(),
        });
    }

    // Make the runner write all prints and panics to standard error.
    let mut options = options.clone();
    for name in [DEBUG_VARIABLE, "RUST_BACKTRACE"] {
        options.env.push((name.into(), "1".into()));
    }

    let work = move |job: &CheckJob<'_>| match script {
        Some(script) => replay_script(job, id, script),
        None => replay_public_test(job, &id),
    };
    let replayed = run_in_slot(context, programs, &options, work.clone()).await?;
    let has_short_timeouts = !context.package.exercise.timeouts.is_empty();
    if replayed.record.verdict != Verdict::TimedOut || !has_short_timeouts {
        return Ok(replayed);
    }

    // A backtrace may have used up the timeout. Code that passes with more time is still too slow.
    options.extra_cpu_ms = BACKTRACE_CPU_MS;
    let repeated = run_in_slot(context, programs, &options, work).await?;
    match repeated.record.verdict {
        Verdict::Failed | Verdict::Crashed => Ok(repeated),
        _ => Ok(replayed),
    }
}

/// Runs `script`, a stored counterexample of the hidden check `id`, on the submission and on the
/// reference. Returns the check's result, and each call that the script made with its output.
fn replay_script(
    job: &CheckJob<'_>,
    id: CheckId,
    script: StoredScript,
) -> Result<Replayed, RunError> {
    let context = job.context;

    // The script is not trusted, so the reference runs it in a sandboxed runner too.
    let Some(reference_runner) = prebuilt::runner(context)? else {
        return Err(JudgeError::Incomplete(context.kit.judge().to_owned()).into());
    };
    let cases = [(id.clone(), script)];

    // The script runs again if the host may have caused a failure. The last run's calls are kept.
    let mut calls = Vec::new();
    let mut records = job.settle(&[id], |checking, _| {
        let workdir = context.workdir()?;

        // The reference runs with the submission's settings, but in a folder of its own and without
        // the environment variables that are set for the submission's runner.
        let reference = Checking {
            program: &reference_runner,
            scratch: &workdir.scratch("run")?,
            env: &[],
            ..*checking
        };
        let (check_runs, replayed_calls) = checking.replay(&cases, Some(&reference))?;
        calls = replayed_calls;
        Ok(check_runs)
    })?;

    Ok(Replayed {
        record: records.remove(0),
        calls,
    })
}

/// Runs the public check `id`. Returns its result, and a single call that stands for the whole test
/// and holds all of the test's output.
fn replay_public_test(job: &CheckJob<'_>, id: &CheckId) -> Result<Replayed, RunError> {
    let mut output = String::new();
    let mut records = job.settle_public(slice::from_ref(id), |testing, id| {
        let (check_run, printed) = testing.run_with_output(id)?;
        output = printed;
        Ok(check_run)
    })?;

    let call = ReplayedCall {
        call: match id.kind() {
            CheckKind::Case => id.to_string(),
            _ => format!("{}()", id.name()),
        },
        result: String::new(),
        output,
    };
    Ok(Replayed {
        record: records.remove(0),
        calls: vec![call],
    })
}

/// Runs the check `id` as in grading, so a hidden check generates its scripts anew.
pub async fn whole_check(
    context: &Context,
    programs: &Programs,
    id: CheckId,
    options: &RunOptions,
) -> Result<CheckRecord, RunError> {
    match run_checks(context, programs, &Scope::Only(vec![id]), options).await? {
        RunResults::Graded { mut checks, .. } if checks.len() == 1 => Ok(checks.remove(0)),
        _ => Err(JudgeError::Incomplete(context.kit.judge().to_owned()).into()),
    }
}

impl Checking<'_> {
    /// Runs stored counterexamples in one judge, and returns a run for each. Each item of `cases`
    /// is the ID of a hidden check and the script on which that check failed.
    ///
    /// The judge normally calls a copy of the reference solution in its own process. With a
    /// `reference`, it starts that sandboxed program instead, and reports every call of the
    /// scripts. Those calls are the second value returned, which is otherwise empty.
    fn replay(
        &self,
        cases: &[(CheckId, StoredScript)],
        reference: Option<&Checking<'_>>,
    ) -> Result<(Vec<CheckRun>, Vec<ReplayedCall>), JudgeError> {
        // The judge gets the commands that start the runners. Each launcher must outlive the judge.
        let launcher = self.script_launcher()?;
        let reference_launcher = reference.map(Checking::script_launcher).transpose()?;
        let mut confined_reference = None;
        if let Some(reference) = reference
            && let Some(launcher) = &reference_launcher
        {
            let command = judging::for_judge(launcher, reference.scratch, &reference.limits)?;
            confined_reference = Some(command);
        }
        let request = Request::Replay {
            launcher: judging::for_judge(&launcher, self.scratch, &self.limits)?,
            reference: confined_reference,
            cases: cases.iter().map(to_request).collect(),
            needs: self.needs.clone(),
            timeouts: full_timeouts(&self.limits),
            detailed: reference.is_some(),
        };

        let mut judged = judging::run(
            self.sandbox,
            self.kit.judge(),
            self.judge_scratch,
            &request,
            &self.limits,
        )?;

        let mut calls = Vec::new();
        for event in &mut judged.events {
            if let Event::Calls(more) = event {
                calls.append(more);
            }
        }

        let names: Vec<&str> = cases.iter().map(|(id, _)| id.name()).collect();
        Ok((self.to_check_runs(&names, judged)?, calls))
    }
}

/// Converts a check's ID and its stored script to the types of a request to the judge.
fn to_request((id, script): &(CheckId, StoredScript)) -> (String, judge_shared::StoredScript) {
    let StoredScript { property, steps } = script.clone();
    (
        id.name().to_owned(),
        judge_shared::StoredScript {
            part: property,
            steps,
        },
    )
}

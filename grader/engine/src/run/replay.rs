//! Runs stored counterexamples again. Nothing is generated or shrunk, so no seed is needed.

use std::slice;

use judge::ReplayedCall;
use judge::wire::{Event, Request};
use runner::wire::DEBUG_VARIABLE;

use super::checks::{Checking, timeouts};
use super::evidence::Attempt;
use super::judging::{self, JudgeError};
use super::{RunError, RunOptions, check_job, run_checks};
use moulinette_compile::context::Context;
use moulinette_compile::prebuilt;
use moulinette_compile::programs::Programs;
use moulinette_model::ids::{CheckId, CheckKind};
pub use moulinette_model::run_results::{CheckRecord, Replayed, RunResults, StoredScript};
use moulinette_model::scope::Scope;

/// Runs the counterexamples of hidden checks in one judge, and returns their records in order.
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
    check_job(context, programs, options, move |job| {
        let ids: Vec<_> = cases.iter().map(|(id, _)| id.clone()).collect();
        job.settle(&ids, |checking, ids| {
            let cases: Vec<_> = cases
                .iter()
                .filter(|(id, _)| ids.contains(id))
                .cloned()
                .collect();
            Ok(checking.replay(&cases, None)?.0)
        })
    })
    .await
}

/// Runs a public test or a stored script, and captures prints and backtraces. A budget, or a
/// hidden check without a script, is run as in grading.
///
/// The script is not trusted: the reference runs it in a sandbox of its own, like a submission.
pub async fn with_output(
    context: &Context,
    programs: &Programs,
    id: CheckId,
    script: Option<StoredScript>,
    options: &RunOptions,
) -> Result<Replayed, RunError> {
    if script.is_none() && id.kind() != CheckKind::Spec {
        let record = whole_check(context, programs, id, options).await?;
        return Ok(Replayed {
            record,
            calls: Vec::new(),
        });
    }
    let mut options = options.clone();
    options
        .env
        .extend([DEBUG_VARIABLE, "RUST_BACKTRACE"].map(|name| (name.into(), "1".into())));
    check_job(context, programs, &options, move |job| {
        let (context, mut calls) = (job.context, Vec::new());
        let ids = slice::from_ref(&id);
        let mut records = if let Some(script) = script {
            let reference = prebuilt::runner(context)?;
            let reference =
                reference.ok_or_else(|| JudgeError::Incomplete(context.kit.judge().to_owned()))?;
            job.settle(ids, |checking, _| {
                let workdir = context.workdir()?;
                let reference = Checking {
                    program: &reference,
                    scratch: &workdir.scratch("run")?,
                    env: &[],
                    ..*checking
                };
                let attempts;
                (attempts, calls) =
                    checking.replay(&[(id.clone(), script.clone())], Some(&reference))?;
                Ok(attempts)
            })?
        } else {
            job.settle_public(ids, |testing, id| {
                let (attempt, output) = testing.run_with_output(id)?;
                calls = vec![ReplayedCall {
                    call: format!("{}()", id.name()),
                    result: String::new(),
                    output,
                }];
                Ok(attempt)
            })?
        };
        Ok(Replayed {
            record: records.remove(0),
            calls,
        })
    })
    .await
}

/// Runs one check as in grading.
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
    /// With a `reference`, the judge starts that runner instead of calling its own copy of the
    /// reference, and reports every call.
    fn replay(
        &self,
        cases: &[(CheckId, StoredScript)],
        reference: Option<&Checking<'_>>,
    ) -> Result<(Vec<Attempt>, Vec<ReplayedCall>), JudgeError> {
        let launcher = self.script_launcher()?;
        let reference = reference.map(Checking::script_launcher).transpose()?;
        let convert = |(id, StoredScript { property, steps }): (CheckId, _)| {
            (
                id.name().to_owned(),
                judge::StoredScript {
                    part: property,
                    steps,
                },
            )
        };
        let request = Request::Replay {
            launcher: judging::argv(&launcher)?,
            reference: reference.as_ref().map(judging::argv).transpose()?,
            cases: cases.iter().cloned().map(convert).collect(),
            timeouts: timeouts(&self.limits),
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
        Ok((self.hidden_attempts(&names, judged)?, calls))
    }
}

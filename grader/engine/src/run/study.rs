//! Runs hidden checks on the reference alone, for `verify`.

use judge_shared::wire::{Event, Request};

use super::error::{JudgeError, RunError};
use super::judging;
pub use judge_shared::wire::{Answers, StepUse, Study, Survey};
use moulinette_compile::context::Context;
use moulinette_host::scheduler::Phase;

/// Runs each of the hidden checks `names` on the reference, with many more inputs than a grading
/// has, and returns a study of each check's answers. One judge process does all the work.
///
/// # Errors
///
/// Fails if the judge cannot run. A mistake in a check is part of that check's study.
pub async fn reference(context: &Context, names: Vec<String>) -> Result<Vec<Study>, RunError> {
    let count = names.len();
    let events = ask_judge(context, Request::Study { checks: names }, count).await?;

    let mut studies = Vec::new();
    for event in events {
        if let Event::Study(study) = event {
            studies.push(study);
        }
    }
    Ok(studies)
}

/// Returns the steps that each of the hand-written hidden checks `names` takes on the reference.
///
/// # Errors
///
/// Fails if the judge cannot run, or if a check has a bug.
pub async fn survey(context: &Context, names: Vec<String>) -> Result<Vec<Survey>, RunError> {
    let count = names.len();
    let events = ask_judge(context, Request::Survey { checks: names }, count).await?;

    let mut surveys = Vec::new();
    for event in events {
        if let Event::Survey(survey) = event {
            surveys.push(survey);
        }
    }
    Ok(surveys)
}

/// Sends `request` to one judge process, which must answer with `count` events.
async fn ask_judge(
    context: &Context,
    request: Request,
    count: usize,
) -> Result<Vec<Event>, RunError> {
    let job = move |context: &Context| run_judge(context, &request, count);
    context.job(Phase::Checks, job).await
}

fn run_judge(context: &Context, request: &Request, count: usize) -> Result<Vec<Event>, RunError> {
    let judge = context.kit.judge();
    let workdir = context.workdir()?;
    let scratch = workdir.scratch("judge")?;
    let limits = context.package.exercise.limits.limits();
    let judged = judging::run(context.sandbox(), judge, &scratch, request, &limits)?;

    if judged.events.len() != count {
        return Err(JudgeError::Incomplete(judge.to_owned()).into());
    }
    Ok(judged.events)
}

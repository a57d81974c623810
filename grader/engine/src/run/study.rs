//! Runs the hidden checks of a `checks.rs` on the reference alone, for `verify`.

use judge::wire::{Event, Request};

use super::error::{JudgeError, RunError};
use super::judging;
pub use judge::wire::{Answers, Study};
use moulinette_compile::context::Context;
use moulinette_host::scheduler::Stage;

/// Runs each of the hidden checks `names` on the reference, with many more inputs than a grading
/// has, and returns a study of each check's answers. One judge process does all the work.
///
/// # Errors
///
/// Fails if the judge cannot run. A mistake in a check is part of that check's study.
pub async fn reference(context: &Context, names: Vec<String>) -> Result<Vec<Study>, RunError> {
    let job = move |context: &Context| run_judge(context, names);
    context.job(Stage::Checks, job).await
}

fn run_judge(context: &Context, names: Vec<String>) -> Result<Vec<Study>, RunError> {
    let expected_count = names.len();
    let request = Request::Study { checks: names };

    let judge = context.kit.judge();
    let workdir = context.workdir()?;
    let scratch = workdir.scratch("judge")?;
    let limits = context.package.exercise.limits.limits();
    let judged = judging::run(context.sandbox(), judge, &scratch, &request, &limits)?;

    let mut studies = Vec::new();
    for event in judged.events {
        if let Event::Study(study) = event {
            studies.push(study);
        }
    }
    if studies.len() != expected_count {
        return Err(JudgeError::Incomplete(judge.to_owned()).into());
    }
    Ok(studies)
}

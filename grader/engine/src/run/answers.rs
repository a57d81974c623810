//! Runs the reference on the cases that leave out their expected output or status.
//!
//! A case without a reliable answer gets none. The reference then fails it, so no mark is given.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::job::{CheckJob, check_job};
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::{programs, reference};
use moulinette_course::cases::Answer;
use moulinette_course::catalog::exercise_key;
use moulinette_course::listing::Listing;
use moulinette_model::ids::CheckId;
use moulinette_model::scope::Scope;
use moulinette_submission::policy::{self, Admission};

/// The number of runs that must agree. Each has another seed, and so another order of hash maps.
const RUNS: u64 = 4;

/// Adds the reference's answers to `listing`. The package of `unlisted` has no tests yet.
pub(crate) async fn record(unlisted: &Context, listing: &mut Listing) -> Result<(), RunError> {
    let course = &unlisted.env.course;
    let mut ids = Vec::new();
    for (id, case) in &unlisted.package.suite.cases {
        if !case.is_complete() {
            ids.push(id.clone());
        }
    }
    if ids.is_empty() {
        return Ok(());
    }

    let context = Context {
        package: Arc::new(unlisted.package.for_observation(course, listing)),
        ..unlisted.clone()
    };
    listing.answers = run_repeatedly(&context, &ids).await?;

    // Other settings, such as higher limits, may let the reference answer.
    if listing.answers.len() < ids.len() {
        listing.files.failed_with = Some(exercise_key(course, &context.package.exercise.id));
    }
    Ok(())
}

/// Returns the answers to the cases `ids` that are the same in every run.
async fn run_repeatedly(
    context: &Context,
    ids: &[CheckId],
) -> Result<BTreeMap<CheckId, Answer>, RunError> {
    // Listing the tests has reported a reference that is refused or does not compile.
    let sources = reference::sources(&context.env.course, &context.package);
    let Admission::Admitted(solution) = policy::scan(sources, &context.package.exercise) else {
        return Ok(BTreeMap::new());
    };
    let scope = Scope::Only(ids.to_vec());
    let Ok(programs) = programs::compile(context, solution, &scope).await? else {
        return Ok(BTreeMap::new());
    };

    let run_with_seed = async |ids: Vec<CheckId>, seed| {
        let options = RunOptions {
            seed,
            ..RunOptions::default()
        };
        check_job(context, &programs, &options, move |job| run_once(job, &ids)).await
    };

    let mut answers = run_with_seed(ids.to_vec(), 0).await?;
    for seed in 1..RUNS {
        if answers.is_empty() {
            break;
        }
        let again = run_with_seed(answers.keys().cloned().collect(), seed).await?;
        answers.retain(|id, answer| again.get(id) == Some(answer));
    }
    Ok(answers)
}

fn run_once(job: &CheckJob<'_>, ids: &[CheckId]) -> Result<BTreeMap<CheckId, Answer>, RunError> {
    let mut answers = BTreeMap::new();
    job.settle_public(ids, |testing, id| {
        let (check_run, answer) = testing.answer(id)?;
        // A run that the host has disturbed is repeated, and the last one counts.
        answers.remove(id);
        answers.extend(answer.map(|answer| (id.clone(), answer)));
        Ok(check_run)
    })?;
    Ok(answers)
}

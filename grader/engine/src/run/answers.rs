//! Runs the reference on the cases that leave out their expected output or status.
//!
//! The reference's output and status for such a case are its *answer*. No answer is recorded if the
//! runs of the reference disagree. The reference then fails the case, so no mark is given.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::job::{CheckJob, run_in_slot};
use super::public::is_same_output;
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::{programs, reference};
use moulinette_course::cases::{Answer, Case};
use moulinette_course::catalog::exercise_key;
use moulinette_course::suite::listing::Listing;
use moulinette_model::ids::CheckId;
use moulinette_model::scope::Scope;
use moulinette_submission::policy::{self, Admission};

/// The number of runs that must give the same answer. Each run has another seed, and so another
/// order of hash maps.
const RUNS: u64 = 4;

/// Runs the reference on each case that states no expected output or status, and stores the
/// reference's output and status (the answer) in `listing`. `unlisted` is the context of the
/// exercise before its tests were listed.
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

    // Run in a context whose exercise has the checks from `listing`.
    let context = Context {
        package: Arc::new(unlisted.package.for_observation(course, listing)),
        ..unlisted.clone()
    };
    listing.answers = run_repeatedly(&context, &ids).await?;

    // A case gets no answer if the reference's runs fail or disagree. Other settings, such as
    // higher limits, may help. Recording the key of the current settings makes the listing stale
    // when they change.
    if listing.answers.len() < ids.len() {
        listing.files.failed_with = Some(exercise_key(course, &context.package.exercise.id));
    }
    Ok(())
}

/// Compiles the reference, and runs the cases `ids` on it several times with different seeds.
/// Returns the answer (output and status) of each case for which all runs agree. An answer that
/// varies, for example with the order of a hash map, cannot be expected of students.
async fn run_repeatedly(
    context: &Context,
    ids: &[CheckId],
) -> Result<BTreeMap<CheckId, Answer>, RunError> {
    // A reference that is refused or does not compile was reported when its tests were listed.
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
        run_in_slot(context, &programs, &options, move |job| run_once(job, &ids)).await
    };

    // Keep the answers of the first run that every further run confirms.
    let mut answers = run_with_seed(ids.to_vec(), 0).await?;
    for seed in 1..RUNS {
        if answers.is_empty() {
            break;
        }
        let again = run_with_seed(answers.keys().cloned().collect(), seed).await?;
        answers.retain(|id, first| {
            let case = &context.package.suite.cases[id];
            again.get(id).is_some_and(|later| agree(case, first, later))
        });
    }
    Ok(answers)
}

/// Returns whether the `later` run of the reference would pass `case`, if the `first` run gave the
/// answer. The outputs for an `accept` function may differ freely. That function judges the
/// reference's output before any mark is given.
fn agree(case: &Case, first: &Answer, later: &Answer) -> bool {
    let has_same_output = match (&first.stdout, &later.stdout) {
        (Some(first), Some(later)) if case.accept.is_none() => {
            is_same_output(first, later, case.output_comparison())
        }
        _ => true,
    };
    has_same_output && first.status == later.status
}

/// Runs the cases `ids` on the reference with one seed. Returns the reference's output and exit
/// status for each case. A case is left out if its run cannot serve as the expected result.
fn run_once(job: &CheckJob<'_>, ids: &[CheckId]) -> Result<BTreeMap<CheckId, Answer>, RunError> {
    let mut answers = BTreeMap::new();
    job.settle_public(ids, |testing, id| {
        let (check_run, answer) = testing.answer(id)?;
        // A run that the host has disturbed is repeated, and only the last run counts.
        match answer {
            Some(answer) => answers.insert(id.clone(), answer),
            None => answers.remove(id),
        };
        Ok(check_run)
    })?;
    Ok(answers)
}

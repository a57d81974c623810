//! Brings a course's lists of tests up to date, in memory. Catalogs are read from these lists.

use std::path::PathBuf;

use futures_util::future::try_join_all;

use super::{BuildPhase, Grader};
use crate::run::{RunError, answers};
use moulinette_compile::context::{Context, PrepareError};
use moulinette_compile::kit::Kit;
use moulinette_compile::rustc::BuildError;
use moulinette_compile::suite;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::suite::listing::Listing;
use moulinette_host::cache;
use moulinette_host::scheduler::Phase;
use moulinette_model::ids::ExerciseId;

mod file_use;
mod paths;
mod secrets;

/// Returns the exercises whose listing, `tests.lock`, is missing or out of date. The returned
/// packages have no tests yet.
///
/// Only the `wanted` exercises are examined, or all exercises if `wanted` is empty. An invalid
/// exercise is skipped, because reading the catalog reports it.
pub fn stale(course: &Course, wanted: &[ExerciseId]) -> Vec<Package> {
    if course.handout().is_some() {
        return Vec::new();
    }

    let mut stale = Vec::new();
    for name in course.entries("exercises") {
        let Ok(id) = name.parse::<ExerciseId>() else {
            continue;
        };
        let is_wanted = wanted.is_empty() || wanted.contains(&id);
        if is_wanted
            && let Ok(package) = Package::unlisted(course, &id)
            && Listing::read(course, &package.exercise.id, &package.suite.listing.digest).is_none()
        {
            stale.push(package);
        }
    }
    stale
}

/// Lists the tests of the `stale` exercises, and stores each listing in `course` as the exercise's
/// `tests.lock`, in memory only.
pub async fn complete(
    grader: &Grader,
    course: &mut Course,
    stale: &[Package],
) -> Result<(), RunError> {
    let texts = try_join_all(stale.iter().map(|package| list(grader, package))).await?;
    for (package, text) in stale.iter().zip(texts) {
        course.insert(Listing::path(&package.exercise.id), text);
    }
    Ok(())
}

/// Returns the text of `tests.lock` for an exercise whose tests are not listed yet, from
/// [`Package::unlisted`]. The text is cached in the kit.
async fn list(grader: &Grader, package: &Package) -> Result<String, RunError> {
    let phase = BuildPhase::new(grader, package);
    list_with_phase(grader, package, &phase).await
}

/// Returns the text of the exercise's `tests.lock`, from the copy cached in the kit or else by
/// building and running the reference's tests. This is like [`list`], but compiles with the
/// caller's `phase`, which must be a phase for `package`.
pub async fn list_with_phase(
    grader: &Grader,
    package: &Package,
    phase: &BuildPhase<'_>,
) -> Result<String, RunError> {
    let env = &grader.env;
    if let Some(text) = read_kept(&env.kit, &env.course, package, env.engine_digest) {
        return Ok(text);
    }

    let context = phase.context().await?;

    // If the tests do not compile, the reference is broken, since no submission is involved.
    let text = match list_tests_and_files(context).await {
        Err(RunError::Prepare(PrepareError::Build(BuildError::Checks {
            exercise,
            text,
            refusals,
            ..
        }))) => {
            let problems = vec![text];
            return Err(RunError::Reference {
                exercise,
                problems,
                refusals,
            });
        }
        listing => listing?.to_toml(),
    };

    let path = kept_path(&env.kit, &env.course, package);
    // Cache the text in the kit. Another build of the grader may find other tests, and the kit
    // outlasts an edit of the tests. So the cached copy starts with the digests of both.
    let kept = format!("{}{}{text}", env.engine_digest, package.key);
    if let Err(error) = cache::write_checked(&path, &kept) {
        tracing::debug!("cannot keep the list of tests: {error}");
    }
    Ok(text)
}

/// Builds an exercise's listing: asks the compiler for the reference's tests, observes which files
/// the tests use, and records the reference's output for the cases that state no expected result.
async fn list_tests_and_files(context: &Context) -> Result<Listing, RunError> {
    let mut listing = context.job(Phase::Build, suite::list).await?;
    listing.files = file_use::observe(context, &mut listing).await?;
    answers::record(context, &mut listing).await?;
    Ok(listing)
}

/// Returns the text of `tests.lock` that [`list`] has cached in the kit. Returns `None` if there is
/// no such text, or if the text is out of date. `engine_digest` identifies the build of the grader.
pub fn read_kept(
    kit: &Kit,
    course: &Course,
    package: &Package,
    engine_digest: &str,
) -> Option<String> {
    let kept = cache::read_checked(&kept_path(kit, course, package))?;
    // The kit outlasts edits of the starter's code, which can change the list.
    let is_current = kept.contains(&package.suite.listing.digest);
    let text = kept
        .strip_prefix(engine_digest)?
        .strip_prefix(&package.key)?;
    is_current.then(|| text.to_owned())
}

fn kept_path(kit: &Kit, course: &Course, package: &Package) -> PathBuf {
    kit.folder(course, &package.exercise.id)
        .with_extension("tests")
}

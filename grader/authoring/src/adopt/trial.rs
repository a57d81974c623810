//! The trial of a new exercise: lists its tests, and grades its solution and its starter.
//!
//! An exercise passes if the solution passes every graded test and the starter does not. If the
//! solution fails only because of a setting, the trial changes that setting and asks to be repeated.

use super::built_solution::BuiltSolution;
use super::counts::Counts;
use super::error::{FullMarksCause, HostError, TrialError};
use super::new_exercise::NewExercise;
use super::{AdoptError, build_faults, oracle};
use crate::unknown_items;
use crate::verify::{Review, Weaknesses, lazy, template_sources};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::suite::listing::Listing;
use moulinette_engine::grade::{self, Build, BuildMode, BuildPhase, Grader, listing};
use moulinette_model::points::Points;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_submission::sources::Sources;

/// The result of a trial that gave no reason to leave the exercise out.
pub(super) enum TrialOutcome {
    /// The exercise can be adopted.
    Passed(Box<Counts>),
    /// The trial has changed the exercise's settings, files or skipped tests, and must be repeated.
    Repeat,
}

/// Runs one trial of `exercise`, which must be in the course of `grader`.
///
/// A failure is returned only if the trial has changed no setting. Otherwise the trial is to be
/// repeated with the more permissive settings.
pub(super) async fn run(
    grader: &Grader,
    exercise: &mut NewExercise,
) -> Result<TrialOutcome, AdoptError> {
    let tried_settings = exercise.settings.clone();
    let error = match grade_solution_and_starter(grader, exercise).await {
        Ok(outcome) => return Ok(outcome),
        Err(error) => build_faults::without_control(error),
    };

    // If the policy refused the solution for unsafe code, allow unsafe code in the next trial.
    let refusals = build_faults::refusals(&error);
    exercise.settings.allow_unsafe_if_refused(refusals);

    let error = build_faults::attribute_to_exercise(error);
    if error.is_input_fault() && exercise.settings != tried_settings {
        return Ok(TrialOutcome::Repeat);
    }

    if let AdoptError::Trial(TrialError::NotBuilt { .. } | TrialError::SolutionRejected { .. }) =
        error
    {
        let failures = &mut exercise.failures;
        let build = oracle::build(grader, &exercise.name.id, &failures.original).await?;
        oracle::require_no_generated_sources(&build, &failures.original)?;
        failures.build_remark = Some(oracle::explain(
            &build,
            &failures.original,
            failures.has_original_tests,
        ));
    }
    Err(error)
}

/// Does the work of one trial: lists the tests of `exercise`, and grades its solution and its
/// starter. Asks for the trial to be repeated if it has changed the exercise's settings or files.
///
/// Fails in two cases that make the exercise useless: the solution passes no check, or the starter
/// passes every check. Also fails if the tests cannot be listed or run.
async fn grade_solution_and_starter(
    grader: &Grader,
    exercise: &mut NewExercise,
) -> Result<TrialOutcome, AdoptError> {
    // 1. Ask the compiler for the tests.
    let id = exercise.name.id.clone();
    let mut course = add_listing(grader, exercise).await?;
    let catalog =
        Catalog::read(&course, std::slice::from_ref(&id)).map_err(TrialError::InvalidExercise)?;
    let package = &catalog.packages[&id];

    // 2. Grade the solution. A failed test changes the exercise's settings or is skipped, which
    // calls for another trial.
    let Some(solution_checks) = grade_solution(grader, &course, package, exercise).await? else {
        return Ok(TrialOutcome::Repeat);
    };

    exercise.failures.require_no_limits(&id)?;

    // 3. Adoption took the graded test files out of the starter's `tests/`. Put back the files that
    // no graded test uses, and try the changed starter in another trial.
    let starter_tests = &mut exercise.starter_tests;
    if starter_tests.restore_unused(package, &mut exercise.copies) {
        return Ok(TrialOutcome::Repeat);
    }

    // 4. Grade the starter, which must leave students something to do.
    let starter = reference::starter(&course, package);
    let mut starter_results = grade_starter(grader, starter, package, exercise).await?;
    let has_broken_starter = starter_results.has_broken_crate();
    let starter_passes = count_passes_of_starter(&starter_results);
    if starter_passes.is_none() && exercise.starter.build_script.is_some() {
        let build = oracle::build(grader, &id, &exercise.starter).await?;
        oracle::require_no_generated_sources(&build, &exercise.starter)?;
    }

    let mut counts = Counts::of(&course, package, starter_passes);
    if counts.starter_passes == Some(solution_checks.len()) {
        let cause = cause_of_full_marks(&counts, exercise);
        let skipped = exercise.failures.describe();
        return Err(TrialError::StarterPassesAll { cause, skipped }.into());
    }

    if !package.exercise.earlier.is_empty() {
        let starter = template_sources(&course, package);
        let names =
            Vec::from_iter(starter.path_crates.keys().map(ToString::to_string)).join("`, `");
        starter_results = grade_starter(grader, starter, package, exercise).await?;
        counts.file_decisions.push(format!(
            "it builds on each student's own `{names}`; once that is solved, the starter passes {}",
            count_passes_of_starter(&starter_results).unwrap_or_default()
        ));
    }

    // 5. Find the tests that need an item which students cannot know of. The starter's own test
    //    files, which the template has lost, may mention an item too.
    let mut names = unknown_items::unmentioned_names(&course, package);
    let in_tests = names.extract_if(.., |name| exercise.starter_tests.mentions(name));
    exercise.names_in_tests.extend(in_tests);
    counts.unknown_items = unknown_items::find(grader, &course, package, &names).await?;

    // 6. Decide whether making the starter compile is the task. It is not if the errors are only in
    //    functions that students must write anyway.
    if has_broken_starter && !exercise.decisions.are_kept {
        let must_compile = package.penalty_for_compile_errors().is_none()
            || grader.mark_untouched_starter(package).await? != Some(Points::ZERO);
        exercise.decisions.must_compile = must_compile;
        let rubric_path = format!("rubrics/{id}.toml");
        course.insert(rubric_path, exercise.rubric());
    }

    // 7. Grade work that does nothing, and accept the weak spots for which `verify` would fail.
    let rules = &catalog.rules;
    let study = lazy::study(grader, package, rules).await?;
    let unknown_items = &counts.unknown_items;
    let weaknesses = Weaknesses::of_trial(&course, package, &starter_results, unknown_items, study);
    let is_complete = false;
    let assessment = weaknesses.assess(&course, package, rules, &Review::default(), is_complete);
    counts.lazy_mark = assessment.lazy_mark;
    counts.is_solved_by_lazy_work = assessment.problem.is_some();
    if !exercise.decisions.are_kept {
        exercise
            .decisions
            .accept(assessment.warnings.list_weak_spots());
    }

    // 8. Grade the instructor's own tree, in whose layout students will hand in their work.
    let warning = exercise.upload.grade(grader, &catalog, package).await?;
    counts.file_decisions.extend(warning);

    // 9. Make the settings final. A CPU limit that the solution came close to is raised, since
    // students' code may be slower.
    exercise.settings.finish_trials(&solution_checks);
    Ok(TrialOutcome::Passed(Box::new(counts)))
}

/// Lists the tests of `exercise`, and adds the listing to the exercise's files. Returns a copy of
/// the grader's course that has the listing too.
async fn add_listing(grader: &Grader, exercise: &mut NewExercise) -> Result<Course, AdoptError> {
    let id = &exercise.name.id;
    let mut course = grader.env.course.clone();
    let unlisted = Package::unlisted(&course, id).map_err(TrialError::InvalidExercise)?;

    let phase = BuildPhase::new(grader, &unlisted);
    let listed = listing::list_with_phase(grader, &unlisted, &phase).await;
    if listed.is_err() {
        let reached_limits = phase.reached_compiler_limits();
        exercise.settings.raise_compiler_limits(&reached_limits);
    }
    let listing = listed?;

    let path = Listing::path(id);
    course.insert(path.clone(), listing.clone());
    exercise.copies.insert(path, listing.into_bytes());
    Ok(course)
}

/// Grades the solution in a trial, and returns the results of its checks if it has passed them all.
/// `package` is `exercise` as read from the temporary `course`.
///
/// Otherwise makes the settings of `exercise` more permissive or skips tests, and returns `None` so
/// that the trial is repeated. Fails if no test would be left.
async fn grade_solution(
    grader: &Grader,
    course: &Course,
    package: &Package,
    exercise: &mut NewExercise,
) -> Result<Option<Vec<CheckRecord>>, AdoptError> {
    let tried_settings = exercise.settings.clone();
    let build = build_solution(grader, course, package, exercise).await?;

    let results = build.run_checks(&Scope::All, &grader.options).await?;

    // Change the settings to permit the code that the policy objected to.
    exercise.settings.allow_findings(&results);
    let RunResults::Graded { checks, .. } = results else {
        return Err(AdoptError::for_rejected_solution(results));
    };

    // A test may have failed only because it lacked a setting that was just changed.
    if count_passes(&checks) < checks.len() && exercise.settings != tried_settings {
        return Ok(None);
    }

    let solution = BuiltSolution {
        grader,
        course,
        package,
        options: grader.options.clone(),
        build: &build,
        checks: &checks,
    };
    let failures = &mut exercise.failures;
    let passes_all = failures
        .adjust_settings_or_skip(&solution, &mut exercise.settings)
        .await?;
    if passes_all {
        return Ok(Some(checks));
    }

    let skipped = &failures.skipped;
    if checks.iter().all(|check| skipped.contains_key(&check.id)) {
        // The caller repeats a failed trial if the settings have changed. Restore the settings, so
        // that this failure is final.
        exercise.settings = tried_settings;
        exercise.failures.require_no_limits(&exercise.name.id)?;
        let causes = describe_why_no_test_passes(package, exercise);
        return Err(TrialError::NoTestPasses { causes }.into());
    }
    Ok(None)
}

/// Compiles the solution and its tests. If that fails, relaxes the settings of `exercise` for the
/// next trial: each limit that the compiler reached is raised, and code that the policy refused is
/// allowed.
async fn build_solution(
    grader: &Grader,
    course: &Course,
    package: &Package,
    exercise: &mut NewExercise,
) -> Result<Build, AdoptError> {
    let sources = reference::sources(course, package);
    let phase = BuildPhase::new(grader, package);
    let built = phase.build(sources, BuildMode::Clean(&Scope::All)).await;

    let reached_limits = phase.reached_compiler_limits();
    exercise.settings.raise_compiler_limits(&reached_limits);

    match built? {
        Ok(build) => Ok(build),
        Err(rejected) => {
            exercise.settings.allow_findings(&rejected);
            Err(AdoptError::for_rejected_solution(rejected))
        }
    }
}

/// Returns a line for each private file that the tests need, and then for each skipped test.
fn describe_why_no_test_passes(package: &Package, exercise: &NewExercise) -> Vec<String> {
    let mut lines = Vec::new();
    for path in package.suite.withheld.iter().rev() {
        lines.push(format!(
            "tests use `{path}`, which the solution is compiled from; give the starter a file of that name"
        ));
    }
    lines.extend(exercise.failures.describe());
    lines
}

/// Grades the starter in a trial. Changes the settings of `exercise` to permit the starter's code
/// that the policy objects to. Fails if the policy has refused the starter.
async fn grade_starter(
    grader: &Grader,
    sources: Sources,
    package: &Package,
    exercise: &mut NewExercise,
) -> Result<RunResults, AdoptError> {
    let results = grader.check(package, sources, &Scope::All).await?;
    exercise.settings.allow_findings(&results);

    match results {
        RunResults::Graded { .. } | RunResults::BuildFailed { .. } => Ok(results),
        RunResults::Unfinished { reason } => Err(HostError::Unsupported { reason }.into()),
        RunResults::Refused { .. } | RunResults::Missing => {
            let problems = grade::reference_problems(results);
            Err(TrialError::StarterRejected { problems }.into())
        }
    }
}

/// Returns the number of checks that the starter passes, or `None` if it does not compile.
fn count_passes_of_starter(results: &RunResults) -> Option<usize> {
    match results {
        RunResults::Graded { checks, .. } => Some(count_passes(checks)),
        _ => None,
    }
}

fn count_passes(checks: &[CheckRecord]) -> usize {
    checks
        .iter()
        .filter(|check| check.verdict.is_pass())
        .count()
}

/// Returns the likely reason why the starter of `exercise` passes every check.
fn cause_of_full_marks(counts: &Counts, exercise: &NewExercise) -> FullMarksCause {
    if !exercise.failures.skipped.is_empty() {
        FullMarksCause::SkippedTests
    } else if counts.ignored == 0 && !exercise.notes.changed_tests.is_empty() {
        FullMarksCause::WorkInsideTests
    } else if counts.tests == 0 {
        FullMarksCause::NoTests
    } else if counts.ignored == 0 {
        FullMarksCause::AlreadySolved
    } else {
        FullMarksCause::IgnoredTests
    }
}

//! Lists the tests of a draft, and grades its solution and its starter.

use super::AdoptError;
use super::draft::Draft;
use moulinette_compile::context::PrepareError;
use moulinette_compile::kit::KitError;
use moulinette_compile::reference;
use moulinette_compile::rustc::BuildError;
use moulinette_course::catalog::{Catalog, Invalid, Package};
use moulinette_course::listing::{Listing, TargetKind};
use moulinette_engine::grade::{self, Grader, listing};
use moulinette_engine::run::RunError;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;

/// The number of lines of an error that the summary quotes.
const MAX_LINES: usize = 8;

/// The result of a trial that gave no reason to leave the exercise out.
pub(super) enum Trial {
    Passed(Counts),
    /// The settings were widened, and must be tried.
    Repeat,
}

/// Numbers of tests.
#[derive(Debug, Clone)]
pub(super) struct Counts {
    pub tests: usize,
    /// Those with `#[ignore]` that are not graded.
    pub ignored: usize,
    /// The graded ones in `src/`.
    pub unit_tests: usize,
    /// `None` if the starter does not compile.
    pub starter_passes: Option<usize>,
    /// Names the test functions that the compiler did not list.
    pub unlisted: Option<String>,
}

/// Tries `draft`, which must be in the course of `grader`, and updates its settings.
pub(super) async fn run(grader: &Grader, draft: &mut Draft) -> Result<Trial, AdoptError> {
    let before = draft.settings.clone();
    match grade_both(grader, draft).await.map_err(blame) {
        Err(AdoptError::Input(reason)) => {
            draft.settings.allow_unsafe_for(&reason);
            if draft.settings == before {
                return Err(AdoptError::Input(shorten(&reason)));
            }
            Ok(Trial::Repeat)
        }
        other => other.map(Trial::Passed),
    }
}

async fn grade_both(grader: &Grader, draft: &mut Draft) -> Result<Counts, AdoptError> {
    let (mut course, id) = (grader.env.course.clone(), draft.name.id.clone());
    let unlisted = Package::unlisted(&course, &id).map_err(invalid)?;
    let listing = listing::list(grader, &unlisted).await?;
    course.insert(Listing::path(&id), listing.clone());
    draft
        .copies
        .insert(Listing::path(&id), listing.into_bytes());
    let catalog = Catalog::read(&course, std::slice::from_ref(&id)).map_err(invalid)?;
    let package = &catalog.packages[&id];

    let solution = finished(
        grader
            .check(package, reference::sources(&course, package), &Scope::All)
            .await?,
    )?;
    draft.settings.allow_findings(&solution);
    let checks = match &solution {
        RunResults::Graded { checks, .. } if checks.iter().all(|check| check.verdict.earns()) => {
            checks
        }
        _ => {
            draft.settings.widen(&solution, &draft.copies);
            let problems = grade::reference_problems(solution).join("\n");
            return Err(AdoptError::Input(format!(
                "the solution fails:\n{problems}"
            )));
        }
    };

    let starter = finished(
        grader
            .check(package, reference::starter(&course, package), &Scope::All)
            .await?,
    )?;
    draft.settings.allow_findings(&starter);
    let starter_passes = match starter {
        RunResults::Graded { checks, .. } => {
            Some(checks.iter().filter(|check| check.verdict.earns()).count())
        }
        RunResults::BuildFailed { .. } => None,
        refused => {
            let problems = grade::reference_problems(refused).join("\n");
            return Err(AdoptError::Input(format!(
                "the starter cannot be graded:\n{problems}"
            )));
        }
    };
    let tests = package
        .suite
        .tests
        .iter()
        .filter(|test| test.program.is_some())
        .count();
    let listed = package
        .suite
        .listing
        .programs
        .iter()
        .map(|program| program.tests.len());
    let ignored = listed.sum::<usize>() - tests;
    if starter_passes == Some(checks.len()) {
        let cause = match (tests, ignored) {
            (_, 0) if draft.differences.changes_tests => {
                "it passes the solution's tests, which replace its own; work inside tests cannot be graded"
            }
            (0, _) => "it compiles, and there are no tests",
            (_, 0) => "it passes all the tests",
            _ => "it passes all the tests without `#[ignore]`; try `--include-ignored`",
        };
        return Err(AdoptError::Input(format!(
            "the starter would get full marks: {cause}"
        )));
    }
    draft.settings.add_margin(checks);
    let programs = package.suite.tests.iter().filter_map(|test| test.program);
    let is_unit = |at: &usize| {
        matches!(
            package.suite.listing.programs[*at].kind,
            TargetKind::Lib | TargetKind::Bin
        )
    };
    Ok(Counts {
        tests,
        unit_tests: programs.filter(is_unit).count(),
        ignored,
        starter_passes,
        unlisted: package.suite.describe_unlisted(&course, &id),
    })
}

/// Fails if this host cannot run the exercise.
fn finished(results: RunResults) -> Result<RunResults, AdoptError> {
    match results {
        RunResults::Unfinished { reason } => Err(AdoptError::Host(reason.text)),
        results => Ok(results),
    }
}

fn invalid(Invalid(problems): Invalid) -> AdoptError {
    let lines = problems
        .iter()
        .map(|problem| format!("{}; {}", problem.message, problem.remedy));
    AdoptError::Input(Vec::from_iter(lines).join("\n"))
}

/// Turns an error that the exercise's own files caused into a reason for leaving it out.
fn blame(error: AdoptError) -> AdoptError {
    let AdoptError::Run(cause) = &error else {
        return error;
    };
    let log = match cause {
        RunError::Reference { problems, .. } => &problems.join("\n"),
        RunError::Prepare(PrepareError::Build(BuildError::Checks { text, .. })) => text,
        RunError::Kit(kit) | RunError::Prepare(PrepareError::Kit(kit)) => match kit {
            KitError::Exercise { log, .. } | KitError::Build { log, .. }
                if is_fault_of_crate(log) =>
            {
                log
            }
            _ => return error,
        },
        _ => return error,
    };
    // Cargo's progress comes first.
    let start = log
        .find("\nerror")
        .filter(|_| !log.starts_with("error"))
        .unwrap_or(0);
    AdoptError::Input(format!(
        "the solution or its tests cannot be built:\n{}",
        log[start..].trim()
    ))
}

/// Returns whether cargo failed for a reason that another attempt, or another host, would not remove.
/// A git repository counts too, since it may be gone while the registry can be reached.
fn is_fault_of_crate(log: &str) -> bool {
    const OF_HOST: [&str; 6] = [
        "(signal:",
        "No space left",
        "os error",
        "offline",
        "linking with",
        "update registry",
    ];
    const OF_CRATE: [&str; 6] = [
        "could not compile",
        "failed to run custom build command",
        "failed to select a version",
        "no matching package",
        "failed to parse",
        "requires rustc",
    ];
    let is_git = log.contains("/git/db/") && !log.contains("registry `");
    (is_git || OF_CRATE.iter().any(|text| log.contains(text)))
        && !OF_HOST.iter().any(|text| log.contains(text))
}

fn shorten(reason: &str) -> String {
    let mut lines = reason.lines().filter(|line| !line.trim().is_empty());
    let shown = Vec::from_iter(lines.by_ref().take(MAX_LINES)).join("\n");
    if lines.next().is_some() {
        shown + "\n..."
    } else {
        shown
    }
}

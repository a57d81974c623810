//! Lists the tests of a draft, and grades its solution and its starter.

use super::AdoptError;
use super::draft::Draft;
use super::failures::Solution;
use crate::leaks;
use moulinette_compile::context::PrepareError;
use moulinette_compile::kit::KitError;
use moulinette_compile::reference;
use moulinette_compile::rustc::BuildError;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Invalid, Package};
use moulinette_course::listing::{Listing, TargetKind};
use moulinette_engine::grade::{self, BuildMode, BuildStage, Grader, listing};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;

/// The start of the reason for leaving out an exercise that does not compile.
pub(super) const NOT_BUILT: &str = "the solution or its tests cannot be built";

/// The number of lines of an error that the summary quotes.
const MAX_LINES: usize = 8;

/// A log of cargo with one of these reports a failure of the host.
const HOST_FAULTS: [&str; 6] = [
    "(signal:",
    "No space left",
    "os error",
    "offline",
    "linking with",
    "update registry",
];

/// A log of cargo with one of these reports a failure of the crate, unless the host failed too.
const CRATE_FAULTS: [&str; 6] = [
    "could not compile",
    "failed to run custom build command",
    "failed to select a version",
    "no matching package",
    "failed to parse",
    "requires rustc",
];

/// The result of a trial that gave no reason to leave the exercise out.
pub(super) enum Trial {
    Passed(Counts),
    /// The settings, the files or the skipped tests have changed, and the draft must be tried again.
    Repeat,
}

/// Numbers of tests.
#[derive(Debug, Clone)]
pub(super) struct Counts {
    /// Those that are graded.
    pub tests: usize,
    /// The cases among them.
    pub cases: usize,
    /// The secret ones among those cases.
    pub secret_cases: usize,
    /// Those with `#[ignore]` that are not graded.
    pub ignored: usize,
    /// The graded ones in `src/`.
    pub unit_tests: usize,
    /// `None` if the starter does not compile.
    pub starter_passes: Option<usize>,
    /// Names the test functions that the compiler did not list.
    pub unlisted: Option<String>,
    /// Says which files of the solution's folder are published.
    pub files: Vec<String>,
    /// The files and modules by which assignments could divide the tests.
    pub groups: Vec<String>,
    /// The test for which the limit on CPU time is raised.
    pub slowest: Option<CheckId>,
}

/// Tries `draft`, which must be in the course of `grader`, and updates its settings. A failure is
/// final only if it widened no setting.
pub(super) async fn run(grader: &Grader, draft: &mut Draft) -> Result<Trial, AdoptError> {
    let tried_settings = draft.settings.clone();
    let reason = match grade_both(grader, draft).await.map_err(blame) {
        Ok(trial) => return Ok(trial),
        Err(AdoptError::Input(reason)) => reason,
        Err(error) => return Err(error),
    };

    draft.settings.allow_unsafe_for(&reason);
    draft.settings.raise_compiler_limits(&reason);
    if draft.settings == tried_settings {
        return Err(AdoptError::Input(shorten(&reason)));
    }
    Ok(Trial::Repeat)
}

/// Lists the tests of `draft`, and grades its solution and its starter. Fails if the solution
/// passes no check, or if the starter passes all that the solution does.
async fn grade_both(grader: &Grader, draft: &mut Draft) -> Result<Trial, AdoptError> {
    let id = draft.name.id.clone();
    let course = add_listing(grader, draft).await?;
    let catalog = Catalog::read(&course, std::slice::from_ref(&id)).map_err(invalid)?;
    let package = &catalog.packages[&id];

    let Some(checks) = judge_solution(grader, &course, package, draft).await? else {
        return Ok(Trial::Repeat);
    };
    if draft
        .starter_tests
        .restore_unused(package, &mut draft.copies)
    {
        return Ok(Trial::Repeat);
    }

    // `starter_passes` is the number of checks that the starter passes, or `None` if it does not
    // compile.
    let starter_sources = reference::starter(&course, package);
    let starter_results = grader.check(package, starter_sources, &Scope::All).await?;
    let starter_passes = judge_starter(finished(starter_results)?, draft)?;

    let mut counts = count_tests(&course, package, draft, starter_passes);
    if starter_passes == Some(checks.len()) {
        let cause = cause_of_full_marks(&counts, draft);
        let mut lines = vec![format!("the starter would get full marks: {cause}")];
        lines.extend(draft.failures.describe());
        return Err(AdoptError::Input(lines.join("\n")));
    }

    // Raise the CPU limit if the solution came close to it, since students' code may be slower.
    counts.slowest = draft.settings.add_margin(&checks);
    Ok(Trial::Passed(counts))
}

/// Lists the tests of `draft`, and adds that list to its files. Returns the grader's course with
/// the list added too.
async fn add_listing(grader: &Grader, draft: &mut Draft) -> Result<Course, AdoptError> {
    let id = &draft.name.id;
    let mut course = grader.env.course.clone();
    let unlisted = Package::unlisted(&course, id).map_err(invalid)?;
    let listing = listing::list(grader, &unlisted).await?;

    course.insert(Listing::path(id), listing.clone());
    draft.copies.insert(Listing::path(id), listing.into_bytes());
    Ok(course)
}

/// Returns the solution's checks if it passed them all. Otherwise changes `draft` for the next
/// round, and returns `None`. Either way, allows what the policy objected to.
async fn judge_solution(
    grader: &Grader,
    course: &Course,
    package: &Package,
    draft: &mut Draft,
) -> Result<Option<Vec<CheckRecord>>, AdoptError> {
    let sources = reference::sources(course, package);
    let stage = BuildStage::new(grader, package);
    let build = match stage.build(sources, BuildMode::Clean(&Scope::All)).await? {
        Ok(build) => build,
        Err(rejected) => return Err(reject_solution(rejected, draft)),
    };

    let options = RunOptions {
        is_reference: true,
        ..grader.options.clone()
    };
    let results = build.run_checks(&Scope::All, &options).await?;
    let tried_settings = draft.settings.clone();
    draft.settings.allow_findings(&results);
    let RunResults::Graded { checks, .. } = results else {
        return Err(reject_solution(results, draft));
    };

    // A test may have failed for want of what the policy has just allowed.
    if count_passes(&checks) < checks.len() && draft.settings != tried_settings {
        return Ok(None);
    }

    let solution = Solution {
        grader,
        course,
        package,
        options,
        build: &build,
        checks: &checks,
    };
    if draft
        .failures
        .examine(&solution, &mut draft.settings)
        .await?
    {
        return Ok(Some(checks));
    }

    let skipped = &draft.failures.skipped;
    if checks.iter().all(|check| skipped.contains_key(&check.id)) {
        let mut lines = draft.failures.describe();
        for path in &package.suite.withheld {
            let line = format!(
                "tests use `{path}`, which the solution is compiled from; give the starter a file of that name"
            );
            lines.insert(0, line);
        }
        let reason = format!("the solution passes no test:\n{}", lines.join("\n"));
        // Skipping has changed the settings, but they are not worth another round.
        draft.settings = tried_settings;
        return Err(AdoptError::Input(reason));
    }
    Ok(None)
}

/// Returns the error for a solution that was refused or does not compile, and allows in `draft`
/// what the policy objected to.
fn reject_solution(results: RunResults, draft: &mut Draft) -> AdoptError {
    draft.settings.allow_findings(&results);
    describe_rejection(results)
}

/// Returns the error for a solution whose tests were not run.
pub(super) fn describe_rejection(results: RunResults) -> AdoptError {
    if let RunResults::Unfinished { reason } = results {
        return AdoptError::Host(reason.text);
    }
    let problems = grade::reference_problems(results).join("\n");
    AdoptError::Input(format!("the solution fails:\n{problems}"))
}

/// Returns the number of checks that the starter passed, or `None` if it does not compile. Fails if
/// it was refused. Either way, allows in `draft` what the policy objected to.
fn judge_starter(results: RunResults, draft: &mut Draft) -> Result<Option<usize>, AdoptError> {
    draft.settings.allow_findings(&results);
    match results {
        RunResults::Graded { checks, .. } => Ok(Some(count_passes(&checks))),
        RunResults::BuildFailed { .. } => Ok(None),
        refused => {
            let problems = grade::reference_problems(refused).join("\n");
            Err(AdoptError::Input(format!(
                "the starter cannot be graded:\n{problems}"
            )))
        }
    }
}

fn count_passes(checks: &[CheckRecord]) -> usize {
    checks.iter().filter(|check| check.verdict.earns()).count()
}

/// Counts the tests of `package`, which is `draft` as a part of `course`.
///
/// `starter_passes`, the number of checks that the starter passed, is only copied into the result.
fn count_tests(
    course: &Course,
    package: &Package,
    draft: &Draft,
    starter_passes: Option<usize>,
) -> Counts {
    let suite = &package.suite;
    let programs = &suite.listing.programs;

    let mut tests = 0;
    let mut unit_tests = 0;
    for test in &suite.tests {
        // Neither a case nor the check that an exercise compiles is a cargo test.
        let Some(program) = test.program else {
            continue;
        };
        tests += 1;
        // Unit tests are those that are compiled into the library or into a binary.
        if matches!(programs[program].kind, TargetKind::Lib | TargetKind::Bin) {
            unit_tests += 1;
        }
    }

    // The listing has every test that the compiler found. Those that are neither graded nor skipped
    // have `#[ignore]`.
    let listed: usize = programs.iter().map(|program| program.tests.len()).sum();
    let skipped = suite.skipped.iter().filter(|test| test.program.is_some());
    let cases = suite.graded_cases().count();
    Counts {
        tests: tests + cases,
        cases,
        secret_cases: suite.graded_cases().filter(|case| case.is_secret).count(),
        ignored: listed - tests - skipped.count(),
        unit_tests,
        starter_passes,
        groups: suite.groups().into_iter().collect(),
        unlisted: suite.describe_unlisted(course, &draft.name.id),
        files: leaks::describe_files(course, package),
        slowest: None,
    }
}

/// Explains why the starter of `draft` passes every check.
fn cause_of_full_marks(counts: &Counts, draft: &Draft) -> &'static str {
    if !draft.failures.skipped.is_empty() {
        "it passes all the tests that the solution passes"
    } else if counts.ignored == 0 && draft.differences.changes_tests {
        "it passes the solution's tests, which replace its own; work inside tests cannot be graded"
    } else if counts.tests == 0 {
        "it compiles, and there are no tests"
    } else if counts.ignored == 0 {
        "it passes all the tests"
    } else {
        "it passes all the tests without `#[ignore]`; try `--include-ignored`"
    }
}

/// Fails if this host cannot run the exercise.
fn finished(results: RunResults) -> Result<RunResults, AdoptError> {
    match results {
        RunResults::Unfinished { reason } => Err(AdoptError::Host(reason.text)),
        results => Ok(results),
    }
}

/// Turns the problems of an invalid exercise into a reason for leaving it out.
pub(super) fn invalid(Invalid(problems): Invalid) -> AdoptError {
    let lines: Vec<String> = problems
        .iter()
        .map(|problem| format!("{}; {}", problem.message, problem.remedy))
        .collect();
    AdoptError::Input(lines.join("\n"))
}

/// Turns an error that the exercise's own files caused into a reason for leaving it out.
fn blame(error: AdoptError) -> AdoptError {
    if let AdoptError::Run(cause) = &error
        && let Some(log) = log_of_crate_fault(cause)
    {
        let errors = skip_progress(&log).trim();
        return AdoptError::Input(format!("{NOT_BUILT}:\n{errors}"));
    }
    error
}

/// Returns the log of a failed build, if the exercise's own files are at fault.
fn log_of_crate_fault(error: &RunError) -> Option<String> {
    match error {
        RunError::Reference { problems, .. } => Some(problems.join("\n")),
        RunError::Prepare(PrepareError::Build(BuildError::Checks { text, .. })) => {
            Some(text.clone())
        }
        RunError::Kit(kit) | RunError::Prepare(PrepareError::Kit(kit)) => match kit {
            KitError::Exercise { log, .. } | KitError::Build { log, .. }
                if is_fault_of_crate(log) =>
            {
                Some(log.clone())
            }
            _ => None,
        },
        _ => None,
    }
}

/// Returns `log` from its first error on, without cargo's progress before that.
fn skip_progress(log: &str) -> &str {
    if log.starts_with("error") {
        return log;
    }
    match log.find("\nerror") {
        Some(start) => &log[start..],
        None => log,
    }
}

/// Returns whether cargo failed for a reason that another attempt, or another host, would not
/// remove. A git repository counts too, since it may be gone while the registry can be reached.
fn is_fault_of_crate(log: &str) -> bool {
    let is_git_fault = log.contains("/git/db/") && !log.contains("registry `");
    let is_crate_fault = CRATE_FAULTS.iter().any(|sign| log.contains(sign));
    let is_host_fault = HOST_FAULTS.iter().any(|sign| log.contains(sign));
    (is_git_fault || is_crate_fault) && !is_host_fault
}

/// Returns the first [`MAX_LINES`] lines of `reason` that are not blank, and `...` if there are
/// more.
fn shorten(reason: &str) -> String {
    let mut lines: Vec<&str> = reason
        .lines()
        .filter(|line| !line.trim().is_empty())
        .collect();
    if lines.len() > MAX_LINES {
        lines.truncate(MAX_LINES);
        lines.push("...");
    }
    lines.join("\n")
}

//! Checks that references, templates, mutants and samples get their expected results.
//!
//! Verification uses the same stages as grading. A course is valid if it finds no problems.

use std::collections::BTreeMap;
use std::fmt;

use jiff::Timestamp;

use moulinette_course::catalog::Package;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::scorecard::{Digests, ExerciseDigests, ExerciseScore, SandboxReport};
use moulinette_model::verdict::{Finding, Verdict};
use moulinette_score as score;

mod api;
mod batch;
mod cap;
mod cargo_test;
pub mod case;
pub mod concepts;
mod core_api;
pub mod files;
pub mod generated;
mod metamutant;
pub mod mutants;
mod never_failed;
mod outline;
pub mod samples;
pub mod seeds;
mod selection;
mod starter;
mod translations;
mod written_tests;

use case::{Outcome, VerifyCase};
pub use selection::Selection;

/// A fault in the course.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The file or folder, relative to the course.
    pub location: String,
    /// The fault and its remedy.
    pub message: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.location, self.message)
    }
}

/// The result of verifying one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Verification {
    /// The faults found.
    pub problems: Vec<Problem>,
    /// The number of curated mutants that were run, and of those that were caught.
    pub mutants: (usize, usize),
    /// The number of cases that test the cap, and of those that got their expected verdicts.
    pub cap_cases: (usize, usize),
    /// The number of curated mutants for which reports offer a test that was proven.
    pub tests: usize,
    /// The number of samples that were run, and of those that got their expected verdicts.
    pub samples: (usize, usize),
    /// The number of cases whose results came from the cache.
    pub cached: usize,
}

impl Selection<'_> {
    fn apply<'p>(&self, mut cases: Vec<VerifyCase<'p>>, package: &Package) -> Vec<VerifyCase<'p>> {
        cases.retain(|case| self.matches(&case.location));
        let mut selected = Vec::new();
        for (index, case) in cases.into_iter().enumerate() {
            if self.is_in_share(&package.exercise.id, index) {
                selected.push(case);
            }
        }
        selected
    }
}

/// Verifies the files of one exercise and its selected cases.
pub async fn exercise(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    selection: Selection<'_>,
) -> Result<Verification, RunError> {
    let mut verification = Verification {
        problems: files::problems(&grader.env.course, package, rules),
        ..Verification::default()
    };
    let report = |location: &str, message: String| Problem {
        exercise: package.exercise.id.clone(),
        location: location.to_owned(),
        message,
    };
    if let Some(reason) = grader.unsupported(package) {
        let location = format!("exercises/{}", package.exercise.id);
        verification
            .problems
            .push(report(&location, format!("cannot be verified: {reason}")));
        return Ok(verification);
    }
    let course = &grader.env.course;
    let mut invalid = Vec::new();
    let mutants = mutants::read(course, package);
    if let Ok(mutants) = &mutants {
        invalid.extend(cap::problems(course, package, rules, mutants));
        if selection.patterns.is_empty() {
            invalid.extend(never_failed::problems(course, package, mutants));
        }
    }
    let mutants = mutants
        .map_err(|found| invalid.extend(found))
        .unwrap_or_default();
    let samples = samples::cases(course, package, rules);
    let samples = samples
        .map_err(|found| invalid.extend(found))
        .unwrap_or_default();
    let problems = invalid
        .into_iter()
        .map(|(location, message)| report(&location, message));
    verification.problems.extend(problems);

    let mut cases = vec![reference(grader, package, rules)];
    cases.extend(template(grader, package));
    cases.extend(cap::core_case(course, package));
    let has_reference = selection.matches(&cases[0].location);
    cases.retain(|case| selection.matches(&case.location));
    let mut add = |more| {
        let start = cases.len();
        cases.extend(selection.apply(more, package));
        start..cases.len()
    };
    let curated = add(mutants.iter().map(mutants::Mutant::case).collect());
    let cap_cases = add(cap::mutant_cases(course, package, &mutants));
    let samples = add(samples);
    let outcomes = case::run(grader, package, &cases).await?;
    let count = |range: &[Outcome]| {
        (
            range.len(),
            range
                .iter()
                .filter(|outcome| outcome.found.is_empty())
                .count(),
        )
    };
    verification.mutants = count(&outcomes[curated.clone()]);
    verification.cap_cases = count(&outcomes[cap_cases]);
    verification.samples = count(&outcomes[samples]);
    verification.cached = outcomes.iter().filter(|outcome| outcome.cached).count();
    if has_reference && outcomes[0].found.is_empty() {
        if selection.is_in_share(&package.exercise.id, 0) {
            let differences = cargo_test::differences(grader, package).await?.into_iter();
            let problems = differences.map(|message| report(&cases[0].location, message));
            verification.problems.extend(problems);
        }
        let subject = |number: usize| (&cases[number], outcomes[number].version.clone());
        let mutants = curated.map(subject).collect();
        let proof = written_tests::prove(grader, package, subject(0), mutants).await?;
        verification.tests = proof.proven;
        let problems = proof.problems.into_iter();
        verification
            .problems
            .extend(problems.map(|(location, message)| report(&location, message)));
    }
    for (case, Outcome { found, .. }) in cases.iter().zip(outcomes) {
        verification.problems.extend(
            found
                .into_iter()
                .map(|message| report(&case.location, message)),
        );
    }
    Ok(verification)
}

/// Returns the case that the reference gets full marks.
fn reference<'p>(grader: &Grader, package: &'p Package, rules: &'p CourseRules) -> VerifyCase<'p> {
    let judge = |results: &RunResults| {
        let wanted = package
            .checks
            .iter()
            .map(|check| (check.id.clone(), Verdict::Passed))
            .collect();
        let mut found = differences(results, &wanted, "the reference must pass everything");
        let score = score_results(package, rules, results);
        let mark = score.percentage.number();
        if mark < 100.0 && found.is_empty() {
            let is_priced = |finding: &&Finding| {
                score
                    .penalties
                    .iter()
                    .any(|penalty| penalty.kind == finding.kind)
            };
            let findings = score.findings.iter().filter(is_priced);
            found.push(format!(
                "the reference gets {mark} points; it must get 100, so correct it, or the penalties in the rubric{}",
                list(findings)
            ));
        }
        found
    };
    VerifyCase {
        location: format!("reference/{}", package.exercise.id),
        sources: moulinette_compile::reference::sources(&grader.env.course, package),
        scope: Scope::All,
        compiles: true,
        judge: Box::new(judge),
    }
}

/// Returns the case that the template fails a check. That of a specified exercise must compile,
/// and pass at most a tenth of the checks.
fn template<'p>(grader: &Grader, package: &'p Package) -> Option<VerifyCase<'p>> {
    let root = format!("templates/{}/", package.exercise.id);
    let sources = moulinette_compile::reference::starter(&grader.env.course, package);
    if sources.files.is_empty() {
        return None;
    }
    let judge = move |results: &RunResults| match results {
        RunResults::Graded { checks, .. } => {
            let passed: Vec<_> = checks
                .iter()
                .filter(|check| check.verdict.earns())
                .map(|check| check.id.to_string())
                .collect();
            // A few checks need no work, such as those of a derived trait. More passes mean that
            // the template contains a solution, or that a check cannot fail.
            if passed.len() == checks.len()
                || package.is_specified() && passed.len() * 10 > checks.len()
            {
                vec![format!(
                    "the template passes {}: {}; leave the work to the student, or strengthen the checks",
                    passed.len(),
                    passed.join(", ")
                )]
            } else {
                Vec::new()
            }
        }
        RunResults::BuildFailed { .. } if !package.is_specified() => Vec::new(),
        RunResults::BuildFailed { errors, .. } => {
            let first = errors
                .first()
                .map(|error| format!("{}:{}: {}", error.file, error.line, error.message))
                .unwrap_or_default();
            vec![format!("the template does not compile: {first}")]
        }
        RunResults::Refused { findings } => {
            vec![format!("the template is refused:{}", list(findings))]
        }
        RunResults::Missing => vec!["the template is missing".to_owned()],
        RunResults::Unfinished { reason } => vec![reason.text.clone()],
    };
    Some(VerifyCase {
        location: root,
        sources,
        scope: Scope::Unmeasured,
        compiles: package.is_specified(),
        judge: Box::new(judge),
    })
}

/// Writes each finding on a line of its own.
fn list<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> String {
    let line = |it: &Finding| format!("\n    {}:{}: {}", it.file, it.line, it.message);
    findings.into_iter().map(line).collect()
}

/// Scores `results` as an exercise that was submitted on time.
pub fn score_results(
    package: &Package,
    rules: &CourseRules,
    results: &RunResults,
) -> ExerciseScore {
    let result = ExerciseResult {
        exercise: &package.exercise,
        rubric: &package.rubric,
        checks: &package.checks,
        folder: String::new(),
        results: results.clone(),
        digests: ExerciseDigests::default(),
        wall_ms: 0.0,
        cached: false,
    };
    let session = Session {
        hand_marks: None,
        digests: Digests::default(),
        toolchain: String::new(),
        seed: 0,
        sandbox: SandboxReport::default(),
        submitted_at: None,
        notes: Vec::new(),
        ignored: Vec::new(),
        started_at: Timestamp::UNIX_EPOCH,
        wall_ms: 0.0,
        jobs: 1,
        stages_ms: BTreeMap::new(),
    };
    score::score(&[result], rules, &session).exercises.remove(0)
}

/// Describes each verdict that differs from `wanted`. Messages begin with `rule`.
pub(crate) fn differences(
    results: &RunResults,
    wanted: &BTreeMap<CheckId, Verdict>,
    rule: &str,
) -> Vec<String> {
    let RunResults::Graded { checks, .. } = results else {
        return match results {
            RunResults::BuildFailed { errors, .. } => {
                if wanted
                    .values()
                    .all(|verdict| *verdict == Verdict::NotCompiled)
                {
                    return Vec::new();
                }
                let first = errors
                    .first()
                    .map(|error| format!("{}:{}: {}", error.file, error.line, error.message))
                    .unwrap_or_default();
                vec![format!("{rule}, but it does not compile: {first}")]
            }
            RunResults::Refused { findings } => {
                vec![format!("{rule}, but it is refused:{}", list(findings))]
            }
            other => vec![format!("{rule}, but nothing was checked: {other:?}")],
        };
    };
    let mut found = Vec::new();
    for check in checks {
        let expected = wanted.get(&check.id).copied().unwrap_or(Verdict::Passed);
        if check.verdict != expected {
            let counterexample = check
                .counterexample
                .iter()
                .flat_map(|example| &example.steps)
                .map(|line| format!("\n        {}  // {}", line.call, line.actual));
            found.push(format!(
                "{rule}: `{}` is {} instead of {expected}: {}{}",
                check.id,
                check.verdict,
                check.detail,
                counterexample.collect::<String>()
            ));
        }
    }
    found
}

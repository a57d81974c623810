//! Sample submissions and the verdicts that they must get.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::Problem;
use super::case::VerifyCase;
use super::results::{self, Verdicts, score_results};
use crate::samples;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::test_work::TestWork;
use moulinette_engine::run::checks::record;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The start of the message for a wrong verdict.
const MISMATCH: &str = "does not match expected.toml";

/// The contents of a sample's expected.toml.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expected {
    /// A description of the sample.
    about: String,
    /// The range of the expected percentage.
    pub points: Range,
    /// The expected verdicts, by check ID. The key `default` gives the verdict of all checks that
    /// are not listed.
    pub verdicts: BTreeMap<String, Verdict>,
}

/// A closed range.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Range {
    /// The lower bound.
    pub min: f64,
    /// The upper bound.
    pub max: f64,
}

/// A fault in a sample's expected.toml.
#[derive(Debug, thiserror::Error)]
pub(super) enum InvalidExpected {
    #[error("is missing; list the sample's expected verdicts in it")]
    Missing,
    #[error(transparent)]
    Syntax(#[from] toml::de::Error),
    #[error("`{name}` is not a check of {exercise}")]
    UnknownCheck { name: String, exercise: ExerciseId },
}

impl Expected {
    /// Returns the expected verdict of every check of the exercise. Fails if expected.toml lists an
    /// unknown check.
    fn verdict_of_each_check(&self, package: &Package) -> Result<Verdicts, InvalidExpected> {
        let default = self.verdicts.get("default").unwrap_or(&Verdict::Passed);
        let mut all = Verdicts::new();
        for check in &package.checks {
            all.insert(check.id.clone(), *default);
        }

        for (name, verdict) in &self.verdicts {
            if name == "default" {
                continue;
            }
            match name.parse::<CheckId>() {
                Ok(id) if all.contains_key(&id) => all.insert(id, *verdict),
                _ => {
                    return Err(InvalidExpected::UnknownCheck {
                        name: name.clone(),
                        exercise: package.exercise.id.clone(),
                    });
                }
            };
        }
        Ok(all)
    }
}

/// A sample of the course, whose files have not been read.
pub(super) struct Sample {
    /// The exercise's ID and the sample's folder, such as `ex07/perfect`.
    name: String,
}

impl Sample {
    pub(super) fn all(course: &Course, exercise: &ExerciseId) -> Vec<Self> {
        let mut all = Vec::new();
        for entry in course.entries(&format!("{}/{exercise}", samples::FOLDER)) {
            let name = format!("{exercise}/{entry}");
            all.push(Self { name });
        }
        all
    }

    fn folder(&self) -> String {
        format!("{}/{}", samples::FOLDER, self.name)
    }

    fn expected_path(&self) -> String {
        format!("{}/{}", self.folder(), samples::EXPECTED)
    }

    pub(crate) fn read_expected(&self, course: &Course) -> Result<Expected, InvalidExpected> {
        let text = course
            .text(&self.expected_path())
            .ok_or(InvalidExpected::Missing)?;
        Ok(toml::from_str(&text)?)
    }

    /// Returns the sample as a job for the command `verify`, which expects the verdicts and the
    /// points that the sample's expected.toml gives.
    fn case<'p>(
        &self,
        course: &Course,
        package: &'p Package,
        rules: &'p CourseRules,
    ) -> Result<VerifyCase<'p>, Problem> {
        let files = samples::files(course, &self.name)
            .map_err(|error| Problem::new(self.folder(), error))?;
        let invalid = |error| Problem::new(self.expected_path(), error);
        let expected = self.read_expected(course).map_err(invalid)?;
        let wanted = expected.verdict_of_each_check(package).map_err(invalid)?;

        Ok(VerifyCase {
            location: self.folder(),
            sources: to_sources(files, &package.suite.test_work),
            scope: choose_scope(&expected, &wanted),
            compiles: results::expects_build(&wanted),
            judge: Box::new(move |results| {
                judge(package, rules, results, &wanted, expected.points)
            }),
        })
    }
}

/// Returns each sample of an exercise as a job for the command `verify`, or else the problems in
/// the samples' files.
pub(super) fn cases<'p>(
    course: &Course,
    package: &'p Package,
    rules: &'p CourseRules,
) -> Result<Vec<VerifyCase<'p>>, Vec<Problem>> {
    let mut cases = Vec::new();
    let mut problems = Vec::new();
    for sample in Sample::all(course, &package.exercise.id) {
        match sample.case(course, package, rules) {
            Ok(case) => cases.push(case),
            Err(problem) => problems.push(problem),
        }
    }

    if problems.is_empty() {
        Ok(cases)
    } else {
        Err(problems)
    }
}

/// Selects the manifest and the Rust sources among a crate's files. Of the test files, only those
/// with the student's `work` are selected.
pub fn to_sources(files: samples::Files, work: &TestWork) -> Sources {
    let mut sources = Sources::default();
    for (path, text) in files {
        if path == "Cargo.toml" {
            sources.manifest = Some(text);
        } else if (path.starts_with("src/") || work.contains(&path)) && path.ends_with(".rs") {
            sources.files.insert(path, text);
        }
    }
    sources
}

/// Selects the checks to run on a sample. Budgets need a slow optimized build, so they are measured
/// only if expected.toml lists a budget, or expects every check to pass.
fn choose_scope(expected: &Expected, wanted: &Verdicts) -> Scope {
    let lists_budget = expected
        .verdicts
        .keys()
        .any(|name| name.starts_with("budget/"));
    let passes_all = wanted.values().all(|verdict| *verdict == Verdict::Passed);

    if lists_budget || passes_all {
        Scope::All
    } else {
        Scope::Unmeasured
    }
}

/// Compares the `results` of a sample with the sample's expected.toml. Returns a message for each
/// verdict that differs from `wanted`, and a message if the sample's points are outside the range
/// `points`.
fn judge(
    package: &Package,
    rules: &CourseRules,
    results: &RunResults,
    wanted: &Verdicts,
    points: Range,
) -> Vec<String> {
    let mut messages = results::differences(results, wanted, MISMATCH);

    // Budgets are not always measured. To compute the points, each unmeasured budget is given its
    // expected verdict.
    let score = score_results(package, rules, &with_budgets(results, wanted));
    let mark = score.percentage.number();

    // A failed critical check caps the points. If that cap is below the expected range, the message
    // names the check as the cause.
    if let Some(cap) = score.cap
        && cap.limit.number() < points.min
    {
        messages.push(format!(
            "`{}` caps it at {}; expected.toml says at least {}",
            cap.checks[0], cap.limit, points.min
        ));
    } else if !(points.min..=points.max).contains(&mark) {
        messages.push(format!(
            "it gets {mark} points; expected.toml says {} to {}",
            points.min, points.max
        ));
    }
    messages
}

/// Returns a copy of `results` in which each budget that was not measured has its verdict from
/// `wanted`, so that points can be computed.
fn with_budgets(results: &RunResults, wanted: &Verdicts) -> RunResults {
    let mut completed = results.clone();
    if let RunResults::Graded { checks, .. } = &mut completed {
        for (id, verdict) in wanted {
            let has_record = checks.iter().any(|check| check.id == *id);
            if id.kind() == CheckKind::Budget && !has_record {
                checks.push(record(id.clone(), *verdict, ""));
            }
        }
    }
    completed
}

/// Returns a job for the command `verify` for each sample that is expected to pass everything. The
/// jobs run only the checks that `selects` accepts.
pub fn correct_cases<'p>(
    course: &Course,
    package: &Package,
    selects: impl Fn(&CheckId) -> bool,
) -> Vec<VerifyCase<'p>> {
    selected_cases(course, package, Verdict::Passed, |expected, id| {
        let mut verdicts = expected.verdicts.values();
        selects(id) && verdicts.all(|verdict| *verdict == Verdict::Passed)
    })
}

/// Returns a `VerifyCase` (sources to grade, and their expected results) for each sample of the
/// exercise. Each case runs the checks that `selects` accepts, and expects `verdict` from all these
/// checks.
///
/// `selects` is given the sample's expected.toml and a check. A sample for which `selects` accepts
/// no check gets no case.
///
/// Invalid samples are skipped. [`super::exercise`] reports them.
pub fn selected_cases<'p>(
    course: &Course,
    package: &Package,
    verdict: Verdict,
    selects: impl Fn(&Expected, &CheckId) -> bool,
) -> Vec<VerifyCase<'p>> {
    let mut cases = Vec::new();
    for sample in Sample::all(course, &package.exercise.id) {
        let Ok(expected) = sample.read_expected(course) else {
            continue;
        };
        let Ok(files) = samples::files(course, &sample.name) else {
            continue;
        };

        let mut selected = Vec::new();
        let mut wanted = Verdicts::new();
        for check in &package.checks {
            if selects(&expected, &check.id) {
                selected.push(check.id.clone());
                wanted.insert(check.id.clone(), verdict);
            }
        }

        if !selected.is_empty() {
            cases.push(VerifyCase {
                location: sample.folder(),
                sources: to_sources(files, &package.suite.test_work),
                scope: Scope::Only(selected),
                compiles: true,
                judge: Box::new(move |results| results::differences(results, &wanted, MISMATCH)),
            });
        }
    }
    cases
}

//! Sample submissions and the verdicts that they must get.
//!
//! A sample has no expected points, because points change with every edit of the rubric.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::Problem;
use super::case::VerifyCase;
use super::results::{self, Verdicts};
use crate::samples;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::suite::test_work::TestWork;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::{FindingKind, Verdict};
use moulinette_submission::load::Sources;

pub mod marks;

/// The start of the message for a wrong verdict.
const MISMATCH: &str = "does not match expected.toml";

/// The contents of a sample's expected.toml.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expected {
    /// A description of the sample.
    about: String,
    /// With `false`, the checks of extensions are not run on the sample.
    extensions: Option<bool>,
    /// Whether the sample must pass every check of the exercise's invariants, or must not. `None`
    /// allows both.
    keeps_invariants: Option<bool>,
    /// The kinds of findings, such as compiler warnings, that the sample must have. Other kinds
    /// must not occur. `None` allows any findings.
    findings: Option<BTreeSet<FindingKind>>,
    /// The expected verdicts, by check ID. The key `default` gives the verdict of all checks that
    /// are not listed.
    pub verdicts: BTreeMap<String, Verdict>,
}

/// A fault in a sample's expected.toml.
#[derive(Debug, thiserror::Error)]
pub(super) enum InvalidExpected {
    #[error("is missing; list the sample's expected verdicts in it")]
    Missing,
    #[error(transparent)]
    Syntax(#[from] toml::de::Error),
    #[error("`{name}` is not a check of {exercise} that runs on this sample")]
    UnknownCheck { name: String, exercise: ExerciseId },
    #[error(
        "has `keeps_invariants = true`, but the sample does not pass `{0}`, which tests an invariant; make that check accept harmless work, or correct the key"
    )]
    InvariantViolated(CheckId),
    #[error(
        "has `keeps_invariants = false`, but the sample passes the checks of all invariants; list one of the sample's failed checks in an `[[invariant]]`, or correct the key"
    )]
    InvariantsKept,
}

impl Expected {
    /// Returns whether the sample is correct work, which must pass every check.
    pub(super) fn is_correct_work(&self) -> bool {
        self.verdicts.values().all(|verdict| verdict.is_pass())
    }

    /// Returns whether expected.toml has a line for `check`.
    pub(super) fn lists(&self, check: &CheckId) -> bool {
        self.verdicts.contains_key(&check.to_string())
    }

    /// Returns advice if a check that expected.toml does not list lacks its `wanted` verdict.
    fn suggest_acceptance(&self, results: &RunResults, wanted: &Verdicts) -> Option<String> {
        let RunResults::Graded { checks, .. } = results else {
            return None;
        };
        if self.is_correct_work() {
            return None;
        }

        let mut unlisted = checks.iter().filter(|check| !self.lists(&check.id));
        let check = unlisted.find(|check| wanted.get(&check.id) != Some(&check.verdict))?;
        Some(format!(
            "if `{0}` is a new check, `--accept {0}` adds its verdict to expected.toml",
            check.id
        ))
    }

    /// Returns whether `check` runs on the sample.
    fn runs(&self, package: &Package, check: &CheckInfo) -> bool {
        let is_extension = package.exercise.has_extension_among(&check.requirements);
        !is_extension || self.extensions != Some(false)
    }

    /// Returns the expected verdict of every check that runs on the sample. Fails if expected.toml
    /// lists another check.
    pub(super) fn verdict_of_each_check(
        &self,
        package: &Package,
    ) -> Result<Verdicts, InvalidExpected> {
        let default = self.verdicts.get("default").unwrap_or(&Verdict::Passed);
        let mut all = Verdicts::new();
        for check in &package.checks {
            if self.runs(package, check) {
                all.insert(check.id.clone(), *default);
            }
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

    /// Checks that the `wanted` verdicts agree with `keeps_invariants`. Otherwise an author who
    /// updates the verdicts could overlook that harmless work is now capped.
    fn check_invariants(
        &self,
        package: &Package,
        wanted: &Verdicts,
    ) -> Result<(), InvalidExpected> {
        let mut checks = package.invariant_checks().into_iter();
        let violation = checks.find(|id| wanted.get(id).is_some_and(|verdict| !verdict.is_pass()));

        match (self.keeps_invariants, violation) {
            (Some(true), Some(id)) => Err(InvalidExpected::InvariantViolated(id)),
            (Some(false), None) => Err(InvalidExpected::InvariantsKept),
            _ => Ok(()),
        }
    }

    /// Returns a message if `results` have other kinds of findings than the expected kinds.
    fn compare_findings(&self, results: &RunResults) -> Option<String> {
        let expected = self.findings.as_ref()?;
        let RunResults::Graded { findings, .. } = results else {
            return None;
        };

        // Notes about files never cost points.
        let mut findings = findings.clone();
        findings.retain(|finding| finding.kind != FindingKind::Files);

        let mut unexpected = findings.clone();
        unexpected.retain(|finding| !expected.contains(&finding.kind));
        if !unexpected.is_empty() {
            let list = results::list_findings(&unexpected);
            return Some(format!(
                "{MISMATCH}: `findings` does not allow these findings:{list}"
            ));
        }

        let found: BTreeSet<_> = findings.iter().map(|finding| finding.kind).collect();
        let absent = expected.difference(&found).next()?;
        let name = serde_json::json!(absent);
        Some(format!(
            "{MISMATCH}: `findings` lists {name}, but the sample has no such finding"
        ))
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

    /// Returns the name without the exercise's ID, such as `perfect`.
    fn short_name(&self) -> &str {
        self.name.rsplit('/').next().unwrap_or_default()
    }

    pub(super) fn folder(&self) -> String {
        format!("{}/{}", samples::FOLDER, self.name)
    }

    pub(super) fn expected_path(&self) -> String {
        format!("{}/{}", self.folder(), samples::EXPECTED)
    }

    /// Returns the sample's files, with its patch applied.
    pub(super) fn files(&self, course: &Course) -> Result<samples::Files, samples::SampleError> {
        samples::files(course, &self.name)
    }

    pub(crate) fn read_expected(&self, course: &Course) -> Result<Expected, InvalidExpected> {
        let text = course
            .text(&self.expected_path())
            .ok_or(InvalidExpected::Missing)?;
        Ok(toml::from_str(&text)?)
    }

    /// Returns the sample as a job for the command `verify`, which expects the verdicts and the
    /// findings that the sample's expected.toml gives.
    pub(super) fn case<'p>(
        &self,
        course: &Course,
        package: &Package,
        rules: &CourseRules,
    ) -> Result<VerifyCase<'p>, Problem> {
        let files = self
            .files(course)
            .map_err(|error| Problem::new(self.folder(), error))?;
        let invalid = |error| Problem::new(self.expected_path(), error);
        let expected = self.read_expected(course).map_err(invalid)?;
        let wanted = expected.verdict_of_each_check(package).map_err(invalid)?;
        expected
            .check_invariants(package, &wanted)
            .map_err(invalid)?;

        // An instructor may add a lint to course.toml at any time, so `default` does not cover it.
        let mut unpinned = results::course_lints(rules);
        unpinned.retain(|id| !expected.lists(id));

        Ok(VerifyCase {
            location: self.folder(),
            sources: to_submission(files, course, package),
            scope: choose_scope(&expected, &wanted, &package.rubric),
            compiles: results::expects_build(&wanted),
            judge: Box::new(move |results| {
                let pinned = results::without_checks(results, &unpinned);
                let mut messages = results::differences(&pinned, &wanted, MISMATCH);
                if !messages.is_empty() {
                    messages.extend(expected.suggest_acceptance(&pinned, &wanted));
                }
                messages.extend(expected.compare_findings(results));
                messages
            }),
        })
    }
}

/// Returns each sample of an exercise as a job for the command `verify`, or else the problems in
/// the samples' files.
pub fn cases<'p>(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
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

/// Returns the `files` of a sample as a submission whose earlier exercises are solved.
fn to_submission(files: samples::Files, course: &Course, package: &Package) -> Sources {
    Sources {
        path_crates: moulinette_compile::reference::earlier(course, &package.exercise, "reference"),
        ..to_sources(files, &package.suite.test_work)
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
/// only if expected.toml lists a budget, or if the sample passes the checks that a budget needs.
fn choose_scope(expected: &Expected, wanted: &Verdicts, rubric: &Rubric) -> Scope {
    let may_pass = |id: &&CheckId| wanted.get(*id).is_none_or(|verdict| verdict.is_pass());
    let lists_budget = expected
        .verdicts
        .keys()
        .any(|name| name.starts_with("budget/"));

    // `rubric show` relies on the verdict of each budget that can earn points.
    let mut budgets = Vec::from_iter(wanted.keys());
    budgets.retain(|id| id.kind() == CheckKind::Budget);
    let mut unmeasured = budgets.clone();
    unmeasured.retain(|id| !lists_budget && !rubric.needed_by(id).iter().all(may_pass));

    let has_all_checks = expected.extensions != Some(false);
    if has_all_checks && unmeasured.is_empty() {
        return Scope::All;
    }
    if has_all_checks && unmeasured == budgets {
        return Scope::WithoutBudgets;
    }

    let selected = wanted.keys().filter(|id| !unmeasured.contains(id));
    Scope::Only(selected.cloned().collect())
}

/// Returns a job for the command `verify` for each sample that is expected to pass everything. The
/// jobs run only the checks that `selects` accepts.
pub fn correct_cases<'p>(
    course: &Course,
    package: &Package,
    selects: impl Fn(&CheckId) -> bool,
) -> Vec<VerifyCase<'p>> {
    selected_cases(course, package, Verdict::Passed, |expected, id| {
        selects(id) && expected.is_correct_work()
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
        let Ok(files) = sample.files(course) else {
            continue;
        };

        let mut selected = Vec::new();
        let mut wanted = Verdicts::new();
        for check in &package.checks {
            if expected.runs(package, check) && selects(&expected, &check.id) {
                selected.push(check.id.clone());
                wanted.insert(check.id.clone(), verdict);
            }
        }

        if !selected.is_empty() {
            cases.push(VerifyCase {
                location: sample.folder(),
                sources: to_submission(files, course, package),
                scope: Scope::Only(selected),
                compiles: true,
                judge: Box::new(move |results| results::differences(results, &wanted, MISMATCH)),
            });
        }
    }
    cases
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;

    #[test]
    fn verdicts_must_agree_with_keeps_invariants() {
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, &["ex26".parse().unwrap()]).unwrap();
        let package = catalog.packages.values().next().unwrap();
        let agrees = |keeps: bool, failed: &str| {
            let text =
                format!("about = ''\nkeeps_invariants = {keeps}\nverdicts.'{failed}' = 'failed'");
            let expected: Expected = toml::from_str(&text).unwrap();
            let wanted = expected.verdict_of_each_check(package).unwrap();
            expected.check_invariants(package, &wanted).is_ok()
        };

        let harm = "hidden/lamport_times_respect_happened_before";
        assert!(agrees(false, harm));
        assert!(!agrees(true, harm));

        let detail = "spec/test_clock_skew";
        assert!(agrees(true, detail));
        assert!(!agrees(false, detail));
    }

    #[test]
    fn findings_are_compared_by_kind_if_listed() {
        let warning = "kind = 'warning'\nrule = ''\nfile = ''\nline = 1\nmessage.text = 'unused'";
        let results = RunResults::graded(Vec::new(), vec![toml::from_str(warning).unwrap()]);
        let compare = |line: &str| {
            let text = format!("about = ''\n{line}\n[verdicts]");
            let expected: Expected = toml::from_str(&text).unwrap();
            expected.compare_findings(&results)
        };

        assert_eq!(compare(""), None);
        assert_eq!(compare("findings = ['warning']"), None);
        assert!(compare("findings = []").unwrap().contains("unused"));
        assert!(compare("findings = ['warning', 'policy']").is_some());
    }

    #[test]
    fn a_budget_is_measured_if_it_can_earn_points() {
        let course = moulinette_course::testing::built_in_course();
        let catalog = Catalog::read(&course, &["ex26".parse().unwrap()]).unwrap();
        let package = catalog.packages.values().next().unwrap();
        let budget = package.exercise.budgets[0].check_id();
        let needed = package.rubric.needed_by(&budget);

        for check in package
            .checks
            .iter()
            .filter(|it| it.id.kind().is_functional())
        {
            let text = format!("about = ''\nverdicts.'{}' = 'failed'", check.id);
            let expected: Expected = toml::from_str(&text).unwrap();
            let wanted = expected.verdict_of_each_check(package).unwrap();

            let scope = choose_scope(&expected, &wanted, &package.rubric);
            assert_eq!(scope.contains(&budget), !needed.contains(&check.id));
        }
    }
}

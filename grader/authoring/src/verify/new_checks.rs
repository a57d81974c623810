//! Runs new checks alone on the reference and the samples, and finds the lines that each
//! expected.toml lacks.

use std::collections::{BTreeMap, BTreeSet};

use toml_edit::DocumentMut;

use super::case::{self, Outcome, VerifyCase};
use super::results::Verdicts;
use super::samples::{Expected, Sample};
use super::{Problem, reference_and_template};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::suite::listing::Listing;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_model::ids::CheckId;
use moulinette_model::rules::CourseRules;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;

/// The results of some checks on the reference and the samples of one exercise.
#[derive(Debug, Default)]
pub struct Trial {
    /// The wrong verdicts that cannot be accepted, such as a failure of correct work.
    pub problems: Vec<Problem>,
    /// The verdicts that differ from a sample's `default`, by the path of its expected.toml.
    unlisted: BTreeMap<String, Verdicts>,
}

/// Returns the tests of `package` that the tests.lock of the `stored` course lacks. No test is new
/// if that course has no such file.
pub fn find(stored: &Course, package: &Package) -> Vec<CheckId> {
    let bytes = stored.bytes(&Listing::path(&package.exercise.id));
    let Some(old) = bytes.and_then(|it| toml::from_slice::<Listing>(it).ok()) else {
        return Vec::new();
    };

    let mut known = BTreeSet::new();
    for listed in &old.programs {
        known.extend(listed.tests.iter().map(|name| (&listed.target, name)));
    }

    let suite = &package.suite;
    let mut new = Vec::new();
    for test in &suite.tests {
        if let Some(index) = test.program
            && !known.contains(&(&suite.listing.programs[index].target, &test.name))
        {
            new.push(test.id.clone());
        }
    }
    new
}

impl Trial {
    /// Runs only the `checks` on the reference and the valid samples of `package`. Nothing runs if
    /// the exercise has no such sample.
    pub async fn run(
        grader: &Grader,
        package: &Package,
        rules: &CourseRules,
        checks: &[CheckId],
    ) -> Result<Self, RunError> {
        let course = &grader.env.course;

        let mut cases = vec![VerifyCase {
            scope: Scope::Only(checks.to_vec()),
            ..reference_and_template::reference_case(course, package, rules)
        }];
        let mut samples = Vec::new();
        for sample in Sample::all(course, &package.exercise.id) {
            // The review reports an invalid sample.
            if let Ok(mut case) = sample.case(course, package, rules)
                && let Ok(expected) = sample.read_expected(course)
                && let Ok(mut wanted) = expected.verdict_of_each_check(package)
                && checks.iter().any(|id| wanted.contains_key(id))
            {
                wanted.retain(|id, _| checks.contains(id));
                case.scope = Scope::Only(wanted.keys().cloned().collect());
                cases.push(case);
                samples.push((sample.expected_path(), expected, wanted));
            }
        }

        let mut trial = Self::default();
        if samples.is_empty() {
            return Ok(trial);
        }

        let outcomes = case::run(grader, package, &cases).await?;
        for message in &outcomes[0].differences {
            trial
                .problems
                .push(Problem::new(&cases[0].location, message));
        }

        // The samples' verdicts mean nothing for a check that the reference fails.
        if !trial.problems.is_empty() {
            return Ok(trial);
        }

        for ((path, expected, wanted), outcome) in samples.iter().zip(&outcomes[1..]) {
            trial.compare(path, expected, wanted, outcome);
        }
        Ok(trial)
    }

    /// Notes the verdicts of a sample's `outcome` that are not the `wanted` ones. `file` is the
    /// sample's expected.toml, at `path`.
    fn compare(&mut self, path: &str, file: &Expected, wanted: &Verdicts, outcome: &Outcome) {
        for check in &outcome.checks {
            let (id, verdict) = (&check.id, check.verdict);
            if wanted.get(id).is_none_or(|wanted| *wanted == verdict) {
                continue;
            }

            let obstacle = if matches!(verdict, Verdict::Inconclusive | Verdict::NotRun) {
                "such a verdict is neither a pass nor a failure"
            } else if file.is_correct_work() {
                "the sample is correct work"
            } else if file.lists(id) {
                "this file lists another verdict"
            } else {
                let verdicts = self.unlisted.entry(path.to_owned()).or_default();
                verdicts.insert(id.clone(), verdict);
                continue;
            };
            let message = format!(
                "`{id}` is {verdict}, but {obstacle}; correct the check, or write `{}` by hand",
                format_line(id, verdict)
            );
            self.problems.push(Problem::new(path, message));
        }
    }

    /// Returns a line for each verdict that an expected.toml lacks, with the text to write.
    pub fn describe_unlisted(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (path, verdicts) in &self.unlisted {
            for (id, verdict) in verdicts {
                let line = format_line(id, *verdict);
                lines.push(format!("{path} needs below `[verdicts]`: {line}"));
            }
        }
        lines
    }

    /// Returns the new text of each expected.toml of `course` that lacks a verdict, by path.
    pub fn complete_files(&self, course: &Course) -> BTreeMap<String, String> {
        let mut texts = BTreeMap::new();
        for (path, verdicts) in &self.unlisted {
            let text = course.text(path).unwrap_or_default();
            let mut file: DocumentMut = text.parse().expect("the trial has parsed this file");
            for (id, verdict) in verdicts {
                file["verdicts"][&id.to_string()] = toml_edit::value(verdict.as_str());
            }
            texts.insert(path.clone(), file.to_string());
        }
        texts
    }
}

fn format_line(id: &CheckId, verdict: Verdict) -> String {
    format!("{:?} = {:?}", id.to_string(), verdict.as_str())
}

//! Sample submissions and the verdicts that they must get.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::trial::VerifyCase;
use super::{differences, mark};
use crate::course::Course;
use crate::course::catalog::Package;
use crate::examine::Scope;
use crate::model::ids::{CheckId, CheckKind};
use crate::model::rules::CourseRules;
use crate::model::run_results::RunResults;
use crate::model::verdict::Verdict;
use crate::run::checks::record;
use crate::submission::load::Sources;

/// What expected.toml says.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expected {
    /// What the sample is.
    pub about: String,
    /// The exercise's percentage lies here.
    pub points: Range,
    /// The verdicts: `default`, and the checks that differ from it.
    pub verdicts: BTreeMap<String, Verdict>,
}

/// A closed range.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Range {
    /// The least.
    pub min: f64,
    /// The most.
    pub max: f64,
}

impl Expected {
    /// The verdict of every check of an exercise.
    pub fn verdicts(&self, package: &Package) -> Result<BTreeMap<CheckId, Verdict>, String> {
        let default = self.verdicts.get("default").copied().unwrap_or(Verdict::Passed);
        let mut all: BTreeMap<CheckId, Verdict> =
            package.checks.iter().map(|check| (check.id.clone(), default)).collect();
        for (name, verdict) in self.verdicts.iter().filter(|(name, _)| *name != "default") {
            let known = name.parse::<CheckId>().ok().and_then(|id| all.get_mut(&id));
            *known.ok_or_else(|| format!("`{name}` is no check of {}", package.exercise.id))? = *verdict;
        }
        Ok(all)
    }
}

/// The sources below a folder of the course, as intake would read them.
pub(super) fn sources(course: &Course, root: &str) -> Sources {
    let root = root.trim_end_matches('/');
    let below = course.below(root).map(|(path, bytes)| (&path[root.len() + 1..], bytes));
    let mut sources = Sources::default();
    for (path, bytes) in below {
        let text = String::from_utf8_lossy(bytes).into_owned();
        if path == "Cargo.toml" {
            sources.manifest = Some(text);
        } else if path.starts_with("src/") && path.ends_with(".rs") {
            sources.files.insert(path.to_owned(), text);
        }
    }
    sources
}

/// What a sample is examined for. Measuring takes an optimised build, the most of a grading: it is done where expected.toml says something
/// of budgets, or that the sample earns everything.
fn scope(wanted: &BTreeMap<CheckId, Verdict>, expected: &Expected) -> Scope {
    let of_budgets = expected.verdicts.keys().any(|name| name.starts_with("budget/"));
    if of_budgets || wanted.values().all(|verdict| *verdict == Verdict::Passed) {
        Scope::All
    } else {
        Scope::Unmeasured
    }
}

/// RunResults with the expected verdicts of the budgets that were not measured, for the mark.
fn with_budgets(evidence: &RunResults, wanted: &BTreeMap<CheckId, Verdict>) -> RunResults {
    let mut evidence = evidence.clone();
    if let RunResults::Examined { checks, .. } = &mut evidence {
        let measured: BTreeSet<CheckId> = checks.iter().map(|check| check.id.clone()).collect();
        let budgets = wanted.iter().filter(|(id, _)| id.kind() == CheckKind::Budget);
        let missing = budgets.filter(|(id, _)| !measured.contains(id));
        checks.extend(missing.map(|(id, verdict)| record(id.clone(), *verdict, "")));
    }
    evidence
}

/// The samples of an exercise as trials, or what is wrong with their expectations.
pub(super) fn trials<'p>(
    course: &Course,
    package: &'p Package,
    rules: &'p CourseRules,
) -> Result<Vec<VerifyCase<'p>>, Vec<(String, String)>> {
    let folder = format!("tests/submissions/{}", package.exercise.id);
    let (mut trials, mut problems) = (Vec::new(), Vec::new());
    for name in course.entries(&folder) {
        let root = format!("{folder}/{name}");
        let place = format!("{root}/expected.toml");
        let read = course
            .text(&place)
            .ok_or_else(|| "is missing: say which verdicts the sample must get".to_owned());
        let read = read.and_then(|text| toml::from_str::<Expected>(&text).map_err(|error| error.to_string()));
        match read.and_then(|expected| Ok((expected.verdicts(package)?, expected))) {
            Ok((wanted, expected)) => {
                let scope = scope(&wanted, &expected);
                let points = expected.points;
                let compiles = wanted.values().any(|verdict| *verdict != Verdict::NotCompiled);
                let judge = move |evidence: &RunResults| {
                    let mut found = differences(evidence, &wanted, "expected.toml says otherwise");
                    let mark = mark(package, rules, &with_budgets(evidence, &wanted));
                    if !(points.min..=points.max).contains(&mark) {
                        found.push(format!(
                            "it gets {mark} points; expected.toml says {} to {}",
                            points.min, points.max
                        ));
                    }
                    found
                };
                trials.push(VerifyCase {
                    sources: sources(course, &root),
                    place: root,
                    scope,
                    compiles,
                    judge: Box::new(judge),
                });
            }
            Err(message) => problems.push((place, message)),
        }
    }
    if problems.is_empty() { Ok(trials) } else { Err(problems) }
}

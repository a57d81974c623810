//! Sample submissions and the verdicts that they must get.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::case::VerifyCase;
use super::{differences, score_results};
use moulinette_course::catalog::Package;
use moulinette_course::{Course, samples};
use moulinette_engine::run::checks::record;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The contents of a sample's expected.toml.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Expected {
    /// A description of the sample.
    pub about: String,
    /// The range of the expected percentage.
    pub points: Range,
    /// The verdicts: `default`, and the checks that differ from it.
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

impl Expected {
    /// Returns the expected verdict of every check. Fails if an unknown check is listed.
    pub fn verdicts(&self, package: &Package) -> Result<BTreeMap<CheckId, Verdict>, String> {
        let default = self
            .verdicts
            .get("default")
            .copied()
            .unwrap_or(Verdict::Passed);
        let mut all: BTreeMap<CheckId, Verdict> = package
            .checks
            .iter()
            .map(|check| (check.id.clone(), default))
            .collect();
        for (name, verdict) in self.verdicts.iter().filter(|(name, _)| *name != "default") {
            let known = name.parse::<CheckId>().ok().and_then(|id| all.get_mut(&id));
            *known
                .ok_or_else(|| format!("`{name}` is not a check of {}", package.exercise.id))? =
                *verdict;
        }
        Ok(all)
    }
}

/// Returns the sources of the crate in a folder of the course.
pub(super) fn sources(course: &Course, root: &str) -> Sources {
    to_sources(course.texts(root))
}

/// Selects the manifest and the Rust sources among a crate's files.
pub fn to_sources(files: samples::Files) -> Sources {
    let mut sources = Sources::default();
    for (path, text) in files {
        if path == "Cargo.toml" {
            sources.manifest = Some(text);
        } else if path.starts_with("src/") && path.ends_with(".rs") {
            sources.files.insert(path, text);
        }
    }
    sources
}

/// Selects the checks to run. Budgets need a slow optimized build, so they are only measured if
/// expected.toml lists one or expects full marks.
fn scope(wanted: &BTreeMap<CheckId, Verdict>, expected: &Expected) -> Scope {
    let of_budgets = expected
        .verdicts
        .keys()
        .any(|name| name.starts_with("budget/"));
    if of_budgets || wanted.values().all(|verdict| *verdict == Verdict::Passed) {
        Scope::All
    } else {
        Scope::Unmeasured
    }
}

/// Adds the expected verdicts of unmeasured budgets, so that a mark can be computed.
fn with_budgets(results: &RunResults, wanted: &BTreeMap<CheckId, Verdict>) -> RunResults {
    let mut results = results.clone();
    if let RunResults::Graded { checks, .. } = &mut results {
        let measured: BTreeSet<CheckId> = checks.iter().map(|check| check.id.clone()).collect();
        let budgets = wanted
            .iter()
            .filter(|(id, _)| id.kind() == CheckKind::Budget);
        let missing = budgets.filter(|(id, _)| !measured.contains(id));
        checks.extend(missing.map(|(id, verdict)| record(id.clone(), *verdict, "")));
    }
    results
}

/// Returns the samples of an exercise as cases, or the problems in their files.
pub(super) fn cases<'p>(
    course: &Course,
    package: &'p Package,
    rules: &'p CourseRules,
) -> Result<Vec<VerifyCase<'p>>, Vec<(String, String)>> {
    let folder = format!("{}/{}", samples::FOLDER, package.exercise.id);
    let (mut cases, mut problems) = (Vec::new(), Vec::new());
    for name in course.entries(&folder) {
        let root = format!("{folder}/{name}");
        let files = match samples::files(course, &format!("{}/{name}", package.exercise.id)) {
            Ok(files) => files,
            Err(error) => {
                problems.push((root, error.to_string()));
                continue;
            }
        };
        let location = format!("{root}/{}", samples::EXPECTED);
        let read = course
            .text(&location)
            .ok_or_else(|| "is missing; list the sample's expected verdicts in it".to_owned());
        let read = read
            .and_then(|text| toml::from_str::<Expected>(&text).map_err(|error| error.to_string()));
        match read.and_then(|expected| Ok((expected.verdicts(package)?, expected))) {
            Ok((wanted, expected)) => {
                let scope = scope(&wanted, &expected);
                let points = expected.points;
                let compiles = wanted
                    .values()
                    .any(|verdict| *verdict != Verdict::NotCompiled);
                let judge = move |results: &RunResults| {
                    let mut found = differences(results, &wanted, "does not match expected.toml");
                    let score = score_results(package, rules, &with_budgets(results, &wanted));
                    let mark = score.percentage.number();
                    if let Some(cap) = score.cap.filter(|cap| points.min > cap.limit.number()) {
                        found.push(format!(
                            "`{}` caps it at {}; expected.toml says at least {}",
                            cap.checks[0], cap.limit, points.min
                        ));
                    } else if !(points.min..=points.max).contains(&mark) {
                        found.push(format!(
                            "it gets {mark} points; expected.toml says {} to {}",
                            points.min, points.max
                        ));
                    }
                    found
                };
                cases.push(VerifyCase {
                    sources: to_sources(files),
                    location: root,
                    scope,
                    compiles,
                    judge: Box::new(judge),
                });
            }
            Err(message) => problems.push((location, message)),
        }
    }
    if problems.is_empty() {
        Ok(cases)
    } else {
        Err(problems)
    }
}

/// Returns the samples that must pass everything, as cases for the selected checks. Invalid
/// samples are left to [`cases`].
pub fn correct_cases<'p>(
    course: &Course,
    package: &Package,
    selects: impl Fn(&CheckId) -> bool,
) -> Vec<VerifyCase<'p>> {
    selected_cases(course, package, Verdict::Passed, |expected, id| {
        selects(id)
            && expected
                .verdicts
                .values()
                .all(|verdict| *verdict == Verdict::Passed)
    })
}

/// Returns a case for each sample of which `selects` picks some checks. They must give `verdict`.
pub fn selected_cases<'p>(
    course: &Course,
    package: &Package,
    verdict: Verdict,
    selects: impl Fn(&Expected, &CheckId) -> bool,
) -> Vec<VerifyCase<'p>> {
    let id = &package.exercise.id;
    let case = |name: String| {
        let location = format!("{}/{id}/{name}", samples::FOLDER);
        let expected: Expected =
            toml::from_str(&course.text(&format!("{location}/{}", samples::EXPECTED))?).ok()?;
        let ids = package.checks.iter().map(|check| check.id.clone());
        let selected: Vec<_> = ids.filter(|id| selects(&expected, id)).collect();
        let wanted = selected.iter().map(|id| (id.clone(), verdict)).collect();
        (!selected.is_empty()).then_some(VerifyCase {
            location,
            sources: to_sources(samples::files(course, &format!("{id}/{name}")).ok()?),
            scope: Scope::Only(selected),
            compiles: true,
            judge: Box::new(move |results| {
                differences(results, &wanted, "does not match expected.toml")
            }),
        })
    };
    course
        .entries(&format!("{}/{id}", samples::FOLDER))
        .into_iter()
        .filter_map(case)
        .collect()
}

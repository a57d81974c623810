//! Measures the strength and fairness of the checks on edits of a correct solution.
//!
//! Unlike mutants, these bugs name no check, because their authors have not seen the checks.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use moulinette_authoring::verify::case::{self, VerifyCase};
use moulinette_authoring::verify::samples::to_sources;
use moulinette_authoring::verify::{mutants, score_results};
use moulinette_course::catalog::Package;
use moulinette_course::samples;
use moulinette_engine::grade::Grader;
use moulinette_model::points::Points;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;
use serde::Deserialize;

use super::{Options, Report, Setup};
use crate::Result;

/// The message for a bug that passes every check.
const MISSED: &str = "no check catches it";
/// The lowest mark that is fair for one harmless slip.
const FAIR_MARK: f64 = 80.0;

#[derive(Args)]
pub struct Bugs {
    /// Grade the bugs that DIR/EXERCISE.toml plants in DIR/EXERCISE, or in the `perfect` sample
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// Grade only the bugs whose name contains TEXT; can be repeated
    #[arg(long = "case", value_name = "TEXT")]
    patterns: Vec<String>,
    #[command(flatten)]
    options: Options,
}

impl Bugs {
    pub fn run(&self) -> Result<()> {
        let setup = Setup::new(&self.options)?;
        let rules = &setup.catalog.rules;
        setup.run(1, async |package| {
            run(
                &setup.grader,
                package,
                rules,
                &self.directory,
                &self.patterns,
            )
            .await
        })
    }
}

#[derive(Deserialize)]
struct File {
    bug: Vec<Bug>,
}

/// The result that an edit deserves.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Kind {
    /// Some check fails.
    #[default]
    Bug,
    /// It gets full marks.
    Valid,
    /// It gets at least [`FAIR_MARK`].
    Harmless,
    /// A critical check fails.
    Safety,
}

/// Other keys, such as `mistake`, are for readers.
#[derive(Deserialize)]
struct Bug {
    name: String,
    #[serde(default)]
    kind: Kind,
    #[serde(flatten)]
    edit: Edit,
    #[serde(default)]
    also: Vec<Edit>,
}

#[derive(Deserialize)]
struct Edit {
    file: String,
    find: String,
    replace: String,
}

/// Describes the number of bugs with the result that they deserve, and the number of all.
fn summarize(counts: &BTreeMap<Kind, (usize, usize)>) -> String {
    let counts = counts.iter().map(|(kind, (right, total))| match kind {
        Kind::Bug => format!("{right}/{total} bugs caught"),
        Kind::Valid => format!("{right}/{total} valid variants at 100"),
        Kind::Harmless => format!("{right}/{total} slips at {FAIR_MARK} or more"),
        Kind::Safety => format!("{right}/{total} safety bugs capped"),
    });
    counts.collect::<Vec<_>>().join(", ")
}

/// Grades the bugs in `directory/EXERCISE.toml`. They edit the solution in `directory/EXERCISE`,
/// or else the `perfect` sample. That solution is stored like a sample, and counts as a valid variant.
async fn run(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    directory: &Path,
    patterns: &[String],
) -> Result<Report> {
    let folder = directory.join(package.exercise.id.as_str());
    let path = folder.with_extension("toml");
    let invalid = |message: String| format!("{}: {message}", path.display());
    let text = std::fs::read_to_string(&path).map_err(|error| invalid(error.to_string()))?;
    let file: File = toml::from_str(&text).map_err(|error| invalid(error.to_string()))?;
    let (course, id) = (&grader.env.course, package.exercise.id.as_str());
    let solution = if folder.is_dir() {
        samples::files_in(course, id, &folder)
    } else {
        samples::files(course, &format!("{id}/perfect"))
    };
    let solution = to_sources(solution?);
    let mut versions = Vec::new();
    if folder.is_dir() {
        versions.push(("solution".to_owned(), Kind::Valid, solution.clone()));
    }
    for bug in &file.bug {
        versions.push((
            bug.name.clone(),
            bug.kind,
            plant(bug, solution.clone()).map_err(invalid)?,
        ));
    }
    versions.retain(|(name, ..)| {
        patterns.is_empty() || patterns.iter().any(|pattern| name.contains(pattern))
    });
    let ids = package.checks.iter().map(|check| check.id.clone());
    let (functional, budgets): (Vec<_>, Vec<_>) =
        ids.partition(|id| Scope::Unmeasured.contains(id));
    let kinds: Vec<Kind> = versions.iter().map(|(_, kind, _)| *kind).collect();
    let to_case = |(location, kind, sources)| VerifyCase {
        location,
        sources,
        scope: match kind {
            Kind::Bug => Scope::FailFast(functional.clone()),
            Kind::Safety => {
                Scope::FailFast(package.rubric.critical().checks.iter().cloned().collect())
            }
            Kind::Valid | Kind::Harmless => Scope::All,
        },
        compiles: true,
        judge: Box::new(move |results| match kind {
            Kind::Bug => check_caught(results, MISSED),
            Kind::Safety => check_caught(results, "no critical check catches it"),
            Kind::Valid => check_mark(package, rules, results, Points::FULL.number()),
            Kind::Harmless => check_mark(package, rules, results, FAIR_MARK),
        }),
    };
    let cases: Vec<_> = versions.into_iter().map(to_case).collect();
    let outcomes = case::run(grader, package, &cases).await?;
    let mut report = Report::default();
    let mut counts: BTreeMap<Kind, (usize, usize)> = BTreeMap::new();
    for ((case, outcome), kind) in cases.into_iter().zip(outcomes).zip(kinds) {
        let mut found = outcome.found;
        // Budgets need a build of their own, so only the remaining bugs get one.
        if found == [MISSED] && !budgets.is_empty() {
            let results = grader
                .check(package, case.sources, &Scope::Only(budgets.clone()))
                .await?;
            found = check_caught(&results, MISSED);
        }
        let (right, total) = counts.entry(kind).or_default();
        (*right, *total) = (*right + usize::from(found.is_empty()), *total + 1);
        let problem = found
            .first()
            .map(|message| format!("{}: {message}", case.location));
        report.problems.extend(problem);
    }
    report.summary = summarize(&counts);
    Ok(report)
}

/// Describes a mark below `least`, with the checks that did not pass.
fn check_mark(
    package: &Package,
    rules: &CourseRules,
    results: &RunResults,
    least: f64,
) -> Vec<String> {
    let RunResults::Graded { checks, .. } = results else {
        return mutants::check_caught(results, &[], "");
    };
    let score = score_results(package, rules, results);
    if score.percentage.number() >= least {
        return Vec::new();
    }
    let failed = checks.iter().filter(|check| !check.verdict.earns());
    let failed: Vec<String> = failed.map(|check| check.id.to_string()).collect();
    let cap = score
        .cap
        .map(|cap| format!(", capped by `{}`", cap.checks[0]));
    vec![format!(
        "it gets {}{}; failed: {}",
        score.percentage,
        cap.unwrap_or_default(),
        failed.join(", ")
    )]
}

fn plant(bug: &Bug, mut sources: Sources) -> Result<Sources, String> {
    for Edit {
        file,
        find,
        replace,
    } in [&bug.edit].into_iter().chain(&bug.also)
    {
        let text = sources
            .files
            .get_mut(file)
            .filter(|text| text.matches(find).count() == 1);
        let text =
            text.ok_or_else(|| format!("bug `{}`: `find` must occur once in `{file}`", bug.name))?;
        *text = text.replacen(find, replace, 1);
    }
    Ok(sources)
}

/// A compile error is a fault of the planted bug, so it does not count as a catch.
fn check_caught(results: &RunResults, missed: &str) -> Vec<String> {
    let catches = |verdict| {
        matches!(
            verdict,
            Verdict::Failed | Verdict::TimedOut | Verdict::Crashed | Verdict::Exhausted
        )
    };
    match results {
        RunResults::Graded { checks, .. } if checks.iter().any(|check| catches(check.verdict)) => {
            Vec::new()
        }
        RunResults::Graded { .. } => vec![missed.to_owned()],
        other => mutants::check_caught(other, &[], ""),
    }
}

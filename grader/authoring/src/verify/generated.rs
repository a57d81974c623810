//! Measures how many generated mutants of a reference the checks catch.
//!
//! cargo-mutants supplies the diffs, and each mutant is graded as a submission. Budgets are
//! skipped, because a slower mutant is not incorrect.

use std::collections::BTreeMap;
use std::fmt;
use std::process::{Command, Stdio};

use serde::Deserialize;

use super::case::{self, VerifyCase};
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildStage, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_submission::load::Sources;

/// The share of mutants that must be caught, not counting unviable ones and allowed survivors.
const MIN_CAUGHT_SHARE: f64 = 0.9;

/// The results for the generated mutants of one exercise.
#[derive(Debug, Clone, PartialEq)]
pub struct Generated {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The number of mutants that fail a check.
    pub caught: usize,
    /// The number of mutants that do not compile.
    pub unviable: usize,
    /// The mutants that pass every check, each with its reason if mutants.toml allows it.
    pub survivors: Vec<(String, Option<String>)>,
}

/// One mutant as cargo-mutants lists it.
#[derive(Debug, Deserialize)]
struct Listed {
    name: String,
    file: String,
    diff: String,
}

/// A failure to grade the generated mutants.
#[derive(Debug, thiserror::Error)]
pub enum GeneratedError {
    /// The program is missing or failed.
    #[error(
        "cannot list mutants with cargo-mutants: {0}; install it with `cargo install --locked cargo-mutants`"
    )]
    List(String),
    /// Grading failed.
    #[error(transparent)]
    Run(#[from] RunError),
}

impl Generated {
    /// Returns whether enough mutants were caught. Allowed survivors do not count.
    pub fn is_enough(&self) -> bool {
        let wrong = self.caught + self.survivors.len() - self.permitted();
        wrong == 0 || self.caught as f64 >= MIN_CAUGHT_SHARE * wrong as f64
    }

    fn permitted(&self) -> usize {
        self.survivors
            .iter()
            .filter(|(_, reason)| reason.is_some())
            .count()
    }
}

impl fmt::Display for Generated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let viable = self.caught + self.survivors.len();
        let share = if viable == 0 {
            100.0
        } else {
            100.0 * self.caught as f64 / viable as f64
        };
        let judgement = if self.is_enough() { "" } else { ": TOO FEW" };
        write!(
            f,
            "{} generated mutants: {} of {viable} caught ({share:.1} %), {} survive with a reason, {} do not compile{judgement}",
            self.exercise,
            self.caught,
            self.permitted(),
            self.unviable
        )?;
        for (name, reason) in &self.survivors {
            write!(
                f,
                "\n  survives: {name}\n    {}",
                reason
                    .as_deref()
                    .unwrap_or("no reason is given in mutants.toml")
            )?;
        }
        Ok(())
    }
}

/// Lists and grades the generated mutants of one exercise.
pub async fn run(grader: &Grader, package: &Package) -> Result<Generated, GeneratedError> {
    BuildStage::new(grader, package).context().await?;
    let reference = moulinette_compile::reference::sources(&grader.env.course, package);
    let reasons = super::mutants::reasons(&grader.env.course, &package.exercise.id);
    let functional: Vec<_> = package
        .checks
        .iter()
        .filter(|check| check.id.kind() != CheckKind::Budget)
        .map(|check| check.id.clone())
        .collect();
    let listed = list(grader, package)?;
    let mut cases = Vec::new();
    for mutant in &listed {
        let sources = mutate(&reference, package, mutant)?;
        let judge = |results: &RunResults| match results {
            RunResults::Graded { checks, .. }
                if checks.iter().all(|check| check.verdict.earns()) =>
            {
                vec!["survives".to_owned()]
            }
            RunResults::BuildFailed { .. } => vec!["unviable".to_owned()],
            _ => Vec::new(),
        };
        cases.push(VerifyCase {
            location: mutant.name.clone(),
            sources,
            scope: Scope::FailFast(functional.clone()),
            compiles: true,
            judge: Box::new(judge),
        });
    }
    let outcomes = case::run(grader, package, &cases).await?;
    let mut generated = Generated {
        exercise: package.exercise.id.clone(),
        caught: 0,
        unviable: 0,
        survivors: Vec::new(),
    };
    for (mutant, outcome) in listed.into_iter().zip(outcomes) {
        match outcome.found.first().map(String::as_str) {
            None => generated.caught += 1,
            Some("unviable") => generated.unviable += 1,
            Some(_) => {
                let reason = find_reason(&reasons, &mutant.name);
                generated.survivors.push((mutant.name, reason));
            }
        }
    }
    Ok(generated)
}

/// Matches by suffix, because a mutant's name begins with a line number, which changes.
fn find_reason(reasons: &BTreeMap<String, String>, name: &str) -> Option<String> {
    reasons
        .iter()
        .find(|(mutant, _)| name.ends_with(mutant.as_str()))
        .map(|(_, reason)| reason.clone())
}

fn list(grader: &Grader, package: &Package) -> Result<Vec<Listed>, GeneratedError> {
    let folder = grader
        .env
        .kit
        .folder(&grader.env.course, &package.exercise.id);
    let failed = |text: &dyn fmt::Display| GeneratedError::List(text.to_string());
    let output = Command::new("cargo")
        .args([
            "mutants",
            "--list",
            "--json",
            "--diff",
            "--no-config",
            "--package",
            package.exercise.id.as_str(),
            "--dir",
        ])
        .arg(&folder)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| failed(&error))?;
    if !output.status.success() {
        return Err(failed(&String::from_utf8_lossy(&output.stderr).trim()));
    }
    serde_json::from_slice(&output.stdout).map_err(|error| failed(&error))
}

fn mutate(
    reference: &Sources,
    package: &Package,
    mutant: &Listed,
) -> Result<Sources, GeneratedError> {
    let root = format!("reference/{}/", package.exercise.id);
    let file = mutant.file.strip_prefix(&root).unwrap_or(&mutant.file);
    let wrong = |text: String| GeneratedError::List(format!("{}: {text}", mutant.name));
    let original = reference
        .files
        .get(file)
        .ok_or_else(|| wrong(format!("the reference has no `{file}`")))?;
    // Replace the header: it has the mutant's name in place of a file name, which may not parse.
    let hunks = mutant.diff.find("@@").map_or("", |at| &mutant.diff[at..]);
    let diff = format!("--- reference\n+++ mutant\n{hunks}");
    let patch = diffy::Patch::from_str(&diff).map_err(|error| wrong(error.to_string()))?;
    let mutated = diffy::apply(original, &patch).map_err(|error| wrong(error.to_string()))?;
    let mut sources = reference.clone();
    sources.files.insert(file.to_owned(), mutated);
    Ok(sources)
}

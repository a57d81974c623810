//! Measures how many generated mutants of a reference the checks catch.
//!
//! cargo-mutants supplies the diffs, and each mutant is graded as a submission. Budgets are
//! skipped, because a slower mutant is not incorrect.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::{fmt, io};

use serde::Deserialize;

use super::case::{self, VerifyCase};
use super::mutants;
use crate::written;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_course::suite::Target;
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_model::ids::ExerciseId;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The share of mutants that the checks must catch. Mutants that do not compile, and mutants that
/// mutants.toml allows to survive, are not counted.
const MIN_CAUGHT_SHARE: f64 = 0.9;

/// The results for the generated mutants of one exercise.
#[derive(Debug, Clone, PartialEq)]
pub struct Generated {
    exercise: ExerciseId,
    /// The number of mutants that fail a check.
    caught: usize,
    /// The number of mutants that do not compile.
    unviable: usize,
    survivors: Vec<Survivor>,
}

/// A mutant that passes every check.
#[derive(Debug, Clone, PartialEq)]
struct Survivor {
    name: String,
    /// The reason that mutants.toml gives for allowing the mutant to survive, if it gives one.
    reason: Option<String>,
}

/// One mutant in the JSON output of `cargo mutants --list`.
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
    List(#[from] io::Error),
    /// The diff of the mutant with this name cannot be applied.
    #[error("the diff of `{0}` does not fit the reference; update cargo-mutants")]
    Diff(String),
    /// Grading failed.
    #[error(transparent)]
    Run(#[from] RunError),
}

impl Generated {
    /// Returns whether any mutant compiles, and the checks have caught at least 90 % of the mutants
    /// that compile and are not allowed to survive.
    pub fn is_enough(&self) -> bool {
        let to_catch = self.viable() - self.allowed_survivors();
        self.viable() > 0 && self.caught as f64 >= MIN_CAUGHT_SHARE * to_catch as f64
    }

    fn viable(&self) -> usize {
        self.caught + self.survivors.len()
    }

    fn allowed_survivors(&self) -> usize {
        let survivors = self.survivors.iter();
        survivors
            .filter(|survivor| survivor.reason.is_some())
            .count()
    }
}

impl fmt::Display for Generated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A mutant is viable if it compiles. A viable mutant is caught if it fails a check, and
        // otherwise survives.
        let viable = self.viable();
        if viable == 0 {
            return write!(
                f,
                "{} generated mutants: NONE, so the checks were not tested; cargo-mutants finds no change to the reference that compiles",
                self.exercise
            );
        }

        let percent = 100.0 * self.caught as f64 / viable as f64;
        let judgement = if self.is_enough() { "" } else { ": TOO FEW" };
        write!(
            f,
            "{} generated mutants: {} of {viable} caught ({percent:.1} %), {} survive with a reason, {} do not compile{judgement}",
            self.exercise,
            self.caught,
            self.allowed_survivors(),
            self.unviable
        )?;

        for Survivor { name, reason } in &self.survivors {
            match reason {
                Some(reason) => write!(f, "\n  survives: {name}\n    {reason}")?,
                None => write!(f, "\n  no check notices: {name}")?,
            }
        }
        Ok(())
    }
}

/// Has cargo-mutants generate mutants of the exercise's reference, grades each mutant, and returns
/// how many the checks catch. The reference itself must pass its checks.
pub async fn run(grader: &Grader, package: &Package) -> Result<Generated, GeneratedError> {
    let reference = reference::sources(&grader.env.course, package);
    let listed_mutants = list(&reference, package)?;

    let cases = to_cases(&reference, package, listed_mutants)?;
    let outcomes = case::run(grader, package, &cases).await?;

    // In mutants.toml, the author may explain why a mutant survives, that is, passes every check.
    let reasons = mutants::survivor_reasons(&grader.env.course, &package.exercise.id);
    let mut generated = Generated {
        exercise: package.exercise.id.clone(),
        caught: 0,
        unviable: 0,
        survivors: Vec::new(),
    };
    for (case, outcome) in cases.into_iter().zip(outcomes) {
        // Each case expects its mutant to fail a check, so a "right" outcome means that the mutant
        // was caught.
        if outcome.build_failed {
            generated.unviable += 1;
        } else if outcome.is_right() {
            generated.caught += 1;
        } else {
            generated.survivors.push(Survivor {
                reason: find_reason(&reasons, &case.location),
                name: case.location,
            });
        }
    }
    Ok(generated)
}

/// Returns a `VerifyCase` (sources to grade, and their expected results) for each of the `mutants`.
/// Each mutant is graded on the public and hidden checks until one check fails, and is expected to
/// fail a check. The `location` of the case ends with the mutant's name.
fn to_cases(
    reference: &Sources,
    package: &Package,
    mutants: Vec<Listed>,
) -> Result<Vec<VerifyCase<'static>>, GeneratedError> {
    // Budgets and lints are left out, because they do not test whether the code is correct.
    let mut functional_checks = Vec::new();
    for check in &package.checks {
        if check.id.kind().is_functional() {
            functional_checks.push(check.id.clone());
        }
    }

    let mut cases = Vec::new();
    for mutant in mutants {
        let Some(sources) = mutate(reference, &mutant) else {
            return Err(GeneratedError::Diff(mutant.name));
        };
        cases.push(VerifyCase {
            location: format!("reference/{}/{}", package.exercise.id, mutant.name),
            sources,
            scope: Scope::FailFast(functional_checks.clone()),
            compiles: true,
            judge: Box::new(expect_caught),
        });
    }
    Ok(cases)
}

/// Returns a message if a mutant has survived: it compiles, and no check fails on it.
fn expect_caught(results: &RunResults) -> Vec<String> {
    let may_pass =
        |check: &CheckRecord| matches!(check.verdict, Verdict::Passed | Verdict::Inconclusive);
    match results {
        RunResults::Graded { checks, .. } if checks.iter().all(may_pass) => {
            vec!["it passes every check".to_owned()]
        }
        _ => Vec::new(),
    }
}

/// Returns the reason that mutants.toml gives for the survival of the mutant `name`. The keys of
/// `reasons` match the end of a name, because a name begins with a line number that changes with
/// every edit.
fn find_reason(reasons: &BTreeMap<String, String>, name: &str) -> Option<String> {
    for (suffix, reason) in reasons {
        if name.ends_with(suffix) {
            return Some(reason.clone());
        }
    }
    None
}

/// Asks cargo-mutants for the mutants of the reference, with their diffs.
fn list(reference: &Sources, package: &Package) -> io::Result<Vec<Listed>> {
    let folder = tempfile::tempdir()?;
    write_crate(folder.path(), reference, package)?;

    let output = Command::new("cargo")
        .args(["mutants", "--list", "--json", "--diff", "--no-config"])
        .arg("--dir")
        .arg(folder.path())
        .stdin(Stdio::null())
        .output()?;

    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(stderr.trim()));
    }
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// Writes the code of `reference` into the folder `root`, as a Cargo package for cargo-mutants to
/// read. Nothing is compiled there, so the manifest lists only the targets.
fn write_crate(root: &Path, reference: &Sources, package: &Package) -> io::Result<()> {
    let mut manifest =
        "[package]\nname = \"reference\"\nedition = \"2021\"\nautobins = false\n[workspace]\n"
            .to_owned();
    if let Some(library) = package.suite.library() {
        manifest += &format!("[lib]\npath = {:?}\n", library.path);
    }
    for program in package.suite.programs() {
        let Target { name, path, .. } = program;
        manifest += &format!("[[bin]]\nname = {name:?}\npath = {path:?}\n");
    }
    written::write(root, "Cargo.toml", manifest.as_bytes())?;

    for (path, text) in &reference.files {
        written::write(root, path, text.as_bytes())?;
    }
    Ok(())
}

/// Returns the reference with the diff of `mutant` applied, if the diff fits.
fn mutate(reference: &Sources, mutant: &Listed) -> Option<Sources> {
    let file = &mutant.file;
    let original = reference.files.get(file)?;

    // Replace the header: it has the mutant's name in place of a file name, which may not parse.
    let hunks = match mutant.diff.find("@@") {
        Some(start) => &mutant.diff[start..],
        None => "",
    };
    let diff = format!("--- reference\n+++ mutant\n{hunks}");
    // The hunks must keep their context: without any, diffy 0.5.2 can delete the wrong line.
    let mutated = diffy::apply(original, &diffy::Patch::from_str(&diff).ok()?).ok()?;

    let mut sources = reference.clone();
    sources.files.insert(file.to_owned(), mutated);
    Some(sources)
}

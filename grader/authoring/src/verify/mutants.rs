//! Curated mutants: incorrect versions of the reference that specific checks must catch.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use super::case::VerifyCase;
use super::{Problem, core_api, results};
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

/// The contents of mutants.toml.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    mutant: Vec<Declaration>,
    #[serde(default)]
    survivor: Vec<Survivor>,
}

/// A mutant that cargo-mutants generates, and that is allowed to pass all checks.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Survivor {
    /// The end of the mutant's name in cargo-mutants, such as `replace f -> u64 with 0`.
    mutant: String,
    reason: String,
}

/// A hand-written mutant as mutants.toml declares it: a replacement of text in one file of the
/// reference.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declaration {
    name: String,
    mistake: String,
    /// Whether the mistake does harm, so that the mutant must fail a check of an invariant.
    #[serde(default)]
    pub(super) safety: bool,
    /// The functions without which the harm does not show, apart from the functions that the
    /// mutant changes.
    #[serde(default)]
    pub(super) needs: Vec<String>,
    /// Whether the mistake is minor, so that the mutant must pass the checks of all invariants.
    #[serde(default)]
    pub(super) harmless: bool,
    /// Whether the mistake is a harmless panic, which must not hide the harm of a `safety` mutant.
    #[serde(default)]
    panics: bool,
    /// Whether the mistake shows only in some interleavings of threads.
    #[serde(default)]
    race: bool,
    file: String,
    find: String,
    replace: String,
    /// The checks that must fail.
    pub(super) caught_by: Vec<CheckId>,
}

/// A declared mutant, applied to the reference.
pub struct Mutant {
    /// The mutant's declaration in mutants.toml.
    pub(super) declared: Declaration,
    /// The path of mutants.toml and the mutant's name, for messages.
    pub(super) location: String,
    pub(super) sources: Sources,
}

/// A fault in the declaration of a mutant.
#[derive(Debug, thiserror::Error)]
enum InvalidMutant {
    #[error("`caught_by` names `{0}`, which the exercise does not have")]
    UnknownCheck(CheckId),
    #[error("`caught_by` is empty; name the checks that must fail")]
    NoChecks,
    #[error(
        "it breaks safety but violates no invariant; add one of its `caught_by` to an `[[invariant]]` in exercises/{0}/exercise.toml"
    )]
    SafetyNotCapped(ExerciseId),
    #[error(
        "it is harmless, but `{0}`, which tests an invariant, catches it; move the exact rule to an ordinary check"
    )]
    HarmlessCapped(CheckId),
    #[error("the reference has no file `{0}`")]
    UnknownFile(String),
    #[error("`find` occurs {count} times in `{file}`; it must occur once")]
    NotUnique { file: String, count: usize },
}

/// Returns the path of an exercise's mutants.toml in the course.
pub(super) fn path(exercise: &ExerciseId) -> String {
    format!("exercises/{exercise}/mutants.toml")
}

/// Parses an exercise's mutants.toml. A missing file counts as an empty one.
fn parse(course: &Course, exercise: &ExerciseId) -> Result<File, toml::de::Error> {
    toml::from_str(&course.text(&path(exercise)).unwrap_or_default())
}

/// Returns the reasons that mutants.toml gives for generated mutants that no check needs to catch.
/// Each key is the end of a mutant's name. An invalid file gives no reasons, and is reported by
/// [`read`].
pub(super) fn survivor_reasons(course: &Course, exercise: &ExerciseId) -> BTreeMap<String, String> {
    let mut reasons = BTreeMap::new();
    if let Ok(file) = parse(course, exercise) {
        for survivor in file.survivor {
            reasons.insert(survivor.mutant, survivor.reason);
        }
    }
    reasons
}

/// Reads the hand-written mutants that an exercise's mutants.toml declares, and applies each to a
/// copy of the reference. Returns the problems in the file instead if any declaration is invalid.
pub fn read(course: &Course, package: &Package) -> Result<Vec<Mutant>, Vec<Problem>> {
    let path = path(&package.exercise.id);
    let file = match parse(course, &package.exercise.id) {
        Ok(file) => file,
        Err(error) => return Err(vec![Problem::new(path, error)]),
    };
    let reference = reference::sources(course, package);

    let mut mutants = Vec::new();
    let mut problems = Vec::new();
    for declared in file.mutant {
        // The mistake of a race mutant shows only in some interleavings of threads.
        let kind = if declared.race {
            "race mutant"
        } else {
            "mutant"
        };
        let location = format!("{path}: {kind} `{}`", declared.name);

        match declared
            .validate(package)
            .and_then(|()| declared.apply(&reference))
        {
            Ok(sources) => mutants.push(Mutant {
                declared,
                location,
                sources,
            }),
            Err(error) => problems.push(Problem::new(location, error)),
        }
    }

    if problems.is_empty() {
        Ok(mutants)
    } else {
        Err(problems)
    }
}

impl Declaration {
    /// Checks that `caught_by`, the list of checks that the mutant must fail, is not empty and
    /// names only existing checks. The list must have a check of an invariant for a `safety`
    /// mutant, and none for a `harmless` mutant.
    fn validate(&self, package: &Package) -> Result<(), InvalidMutant> {
        for id in &self.caught_by {
            let exists = package.checks.iter().any(|check| check.id == *id);
            if !exists {
                return Err(InvalidMutant::UnknownCheck(id.clone()));
            }
        }
        if self.caught_by.is_empty() {
            return Err(InvalidMutant::NoChecks);
        }

        // All of `caught_by` must fail, so a check of an invariant among them proves a violation.
        let of_invariants = package.invariant_checks();
        let capping_check = self.caught_by.iter().find(|id| of_invariants.contains(id));
        match capping_check {
            None if self.safety => Err(InvalidMutant::SafetyNotCapped(package.exercise.id.clone())),
            Some(id) if self.harmless => Err(InvalidMutant::HarmlessCapped(id.clone())),
            _ => Ok(()),
        }
    }

    /// Returns the reference with the one occurrence of `find` replaced.
    fn apply(&self, reference: &Sources) -> Result<Sources, InvalidMutant> {
        let mut sources = reference.clone();
        let Some(text) = sources.files.get_mut(&self.file) else {
            return Err(InvalidMutant::UnknownFile(self.file.clone()));
        };

        let count = text.matches(&self.find).count();
        if count != 1 {
            let file = self.file.clone();
            return Err(InvalidMutant::NotUnique { file, count });
        }
        *text = text.replacen(&self.find, &self.replace, 1);
        Ok(sources)
    }
}

impl Mutant {
    /// Returns the mutant as a job for the command `verify`, which expects the mutant to fail every
    /// check that its declaration lists under `caught_by`.
    pub fn case<'p>(&self) -> VerifyCase<'p> {
        let caught_by = self.declared.caught_by.clone();
        let mistake = self.declared.mistake.clone();
        VerifyCase {
            location: self.location.clone(),
            sources: self.sources.clone(),
            scope: Scope::Only(caught_by.clone()),
            compiles: true,
            judge: Box::new(move |results| check_caught_by_all(results, &caught_by, &mistake)),
        }
    }

    /// Returns the mutant as a job for the command `verify`, which expects the mutant to fail at
    /// least one of `checks`.
    pub(super) fn case_failing_any<'p>(&self, checks: Vec<CheckId>) -> VerifyCase<'p> {
        let mistake = self.declared.mistake.clone();
        VerifyCase {
            scope: Scope::Only(checks.clone()),
            judge: Box::new(move |results| check_caught_by_any(results, &checks, &mistake)),
            ..self.case()
        }
    }

    /// Returns the name that mutants.toml gives the mutant.
    pub fn name(&self) -> &str {
        &self.declared.name
    }

    /// Returns the checks that the mutant must fail.
    pub fn caught_by(&self) -> &[CheckId] {
        &self.declared.caught_by
    }

    /// Returns whether the mistake must violate an invariant.
    pub fn breaks_safety(&self) -> bool {
        self.declared.safety
    }

    /// Returns the names of the functions without which the mistake does no harm: the functions
    /// that differ from the `reference`, and those of `needs`.
    pub fn harmful_functions(&self, reference: &Sources) -> BTreeSet<String> {
        let mut names = core_api::changed_names(reference, &self.sources);
        names.extend(self.declared.needs.iter().cloned());
        names
    }

    /// Returns this mutant's sources, with the harmless panics among `mutants` added. A panic is
    /// left out if it lies in a harmful function, or if its text has been replaced already.
    pub fn add_panics(&self, mutants: &[Self], reference: &Sources) -> Sources {
        let harmful = self.harmful_functions(reference);

        let mut sources = self.sources.clone();
        for panicking in mutants.iter().filter(|it| it.declared.panics) {
            let changed = core_api::changed_names(reference, &panicking.sources);
            if changed.is_disjoint(&harmful)
                && let Ok(combined) = panicking.declared.apply(&sources)
            {
                sources = combined;
            }
        }
        sources
    }

    /// Returns the checks of invariants that the mutant is declared to fail, in the
    /// order of the declaration.
    pub(super) fn invariant_checks(&self, package: &Package) -> Vec<CheckId> {
        let of_invariants = package.invariant_checks();
        let mut checks = self.declared.caught_by.clone();
        checks.retain(|id| of_invariants.contains(id));
        checks
    }
}

/// Returns a message for each check of `caught_by` that the mutant does not fail in `results`. The
/// messages quote `mistake`, the author's description of the mutant.
fn check_caught_by_all(results: &RunResults, caught_by: &[CheckId], mistake: &str) -> Vec<String> {
    let records = match graded_checks(results) {
        Ok(records) => records,
        Err(reason) => return vec![reason.to_string()],
    };

    let mut messages = Vec::new();
    for id in caught_by {
        let Some(record) = records.iter().find(|record| record.id == *id) else {
            continue;
        };
        if record.verdict == Verdict::Inconclusive && id.kind() == CheckKind::Hidden {
            messages.push(format!("`{id}` is inconclusive: {}", record.detail));
        } else if may_pass(record.verdict) {
            messages.push(format!("`{id}` does not catch it ({mistake})"));
        }
    }
    // A mutant may remove an item that a check needs, but budgets must still compile.
    for record in records {
        if record.id.kind() == CheckKind::Budget && record.verdict == Verdict::NotCompiled {
            messages.push(NotGraded::BuildFailed(record.detail.clone()).to_string());
        }
    }
    messages
}

/// Checks that at least one of the `checks` catches the mutant, and returns an empty list if so.
/// Otherwise returns the messages that say why one of the checks does not catch it.
fn check_caught_by_any(results: &RunResults, checks: &[CheckId], mistake: &str) -> Vec<String> {
    let mut alternatives = Vec::new();
    for id in checks {
        alternatives.push(check_caught_by_all(
            results,
            std::slice::from_ref(id),
            mistake,
        ));
    }
    alternatives
        .into_iter()
        .min_by_key(Vec::len)
        .unwrap_or_default()
}

fn may_pass(verdict: Verdict) -> bool {
    matches!(
        verdict,
        Verdict::Passed | Verdict::Inconclusive | Verdict::Unwritten
    )
}

/// The reason why no check ran on a mutant. Such a mutant is faulty, and does not count as caught.
#[derive(Debug, thiserror::Error)]
pub enum NotGraded {
    /// The mutant does not compile, with this error.
    #[error("the mutant does not compile: {0}")]
    BuildFailed(String),
    /// The mutant is missing, or the policy refuses it.
    #[error("it was not graded")]
    Rejected,
    /// Grading stopped for this reason.
    #[error("it was not graded: {0}")]
    Unfinished(String),
}

/// Returns the result of each check that ran on a mutant, or the reason why no check ran.
pub fn graded_checks(results: &RunResults) -> Result<&[CheckRecord], NotGraded> {
    match results {
        RunResults::Graded { checks, .. } => Ok(checks),
        RunResults::BuildFailed { errors, .. } => {
            Err(NotGraded::BuildFailed(results::first_error(errors)))
        }
        RunResults::Refused { .. } | RunResults::Missing => Err(NotGraded::Rejected),
        RunResults::Unfinished { reason } => Err(NotGraded::Unfinished(reason.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_exercise_has_safety_mutants_that_need_its_invariants() {
        let course = moulinette_course::testing::built_in_course();
        for (id, mut package) in moulinette_course::testing::built_in_catalog().packages {
            assert_eq!(read(&course, &package).err(), None);

            for check in &mut package.checks {
                check.invariants.clear();
            }
            let problems = read(&course, &package)
                .err()
                .unwrap_or_else(|| panic!("{id}"));
            assert!(
                problems
                    .iter()
                    .all(|problem| problem.message.contains("violates no invariant"))
            );
        }
    }
}

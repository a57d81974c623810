//! Curated mutants: incorrect versions of the reference that specific checks must catch.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::case::VerifyCase;
use moulinette_compile::reference;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    mutant: Vec<Declaration>,
    #[serde(default)]
    survivor: Vec<Survivor>,
}

/// A generated mutant that is allowed to survive.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Survivor {
    /// The end of its name as cargo-mutants gives it: `replace f -> u64 with 0`.
    mutant: String,
    reason: String,
}

/// Returns the reason for each allowed survivor, by mutant name.
pub(super) fn reasons(course: &Course, exercise: &ExerciseId) -> BTreeMap<String, String> {
    let text = course
        .text(&format!("exercises/{exercise}/mutants.toml"))
        .unwrap_or_default();
    let file: Result<File, _> = toml::from_str(&text);
    file.map(|file| {
        file.survivor
            .into_iter()
            .map(|survivor| (survivor.mutant, survivor.reason))
            .collect()
    })
    .unwrap_or_default()
}

/// One wrong version, as mutants.toml declares it.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declaration {
    name: String,
    mistake: String,
    /// Whether the mistake does harm, so that the mark must be capped.
    #[serde(default)]
    pub safety: bool,
    /// Whether the mistake must cost points without capping the mark.
    #[serde(default)]
    pub harmless: bool,
    /// Whether the mistake shows only in some interleavings of threads.
    #[serde(default)]
    pub race: bool,
    file: String,
    find: String,
    replace: String,
    /// The checks that must fail.
    pub caught_by: Vec<CheckId>,
}

/// A declared mutant, applied to the reference.
pub struct Mutant {
    /// Its entry in mutants.toml.
    pub declared: Declaration,
    /// The file and the name, for diagnostics.
    pub location: String,
    pub(super) sources: Sources,
}

/// Returns the mutants of an exercise, or the problems in its mutants.toml.
pub fn read(course: &Course, package: &Package) -> Result<Vec<Mutant>, Vec<(String, String)>> {
    let path = format!("exercises/{}/mutants.toml", package.exercise.id);
    let text = course.text(&path).unwrap_or_default();
    let file: File =
        toml::from_str(&text).map_err(|error| vec![(path.clone(), error.to_string())])?;
    let reference = reference::sources(course, package);
    let (mut mutants, mut problems) = (Vec::new(), Vec::new());
    for declared in file.mutant {
        let kind = if declared.race {
            "race mutant"
        } else {
            "mutant"
        };
        let location = format!("{path}: {kind} `{}`", declared.name);
        match validate(&declared, package).and_then(|()| apply(&declared, reference.clone())) {
            Ok(sources) => mutants.push(Mutant {
                declared,
                location,
                sources,
            }),
            Err(message) => problems.push((location, message)),
        }
    }
    if problems.is_empty() {
        Ok(mutants)
    } else {
        Err(problems)
    }
}

fn validate(mutant: &Declaration, package: &Package) -> Result<(), String> {
    let is_unknown = |id: &&CheckId| package.checks.iter().all(|check| check.id != **id);
    if let Some(id) = mutant.caught_by.iter().find(is_unknown) {
        return Err(format!(
            "`caught_by` names `{id}`, which the exercise does not have"
        ));
    }
    if mutant.caught_by.is_empty() {
        return Err("`caught_by` is empty; name the checks that must fail".to_owned());
    }
    // All of `caught_by` must fail, so a critical check among them proves the cap.
    let critical = &package.rubric.critical().checks;
    match mutant.caught_by.iter().find(|id| critical.contains(id)) {
        None if mutant.safety => Err(format!(
            "it breaks safety but is not capped; make one of its `caught_by` critical in rubrics/{}.toml",
            package.exercise.id
        )),
        Some(id) if mutant.harmless => Err(format!(
            "it is harmless, but the critical check `{id}` catches it; move the exact rule to an ordinary check"
        )),
        _ => Ok(()),
    }
}

fn apply(
    Declaration {
        file,
        find,
        replace,
        ..
    }: &Declaration,
    mut sources: Sources,
) -> Result<Sources, String> {
    let text = sources.files.get_mut(file);
    let text = text.ok_or_else(|| format!("the reference has no file `{file}`"))?;
    match text.matches(find).count() {
        1 => *text = text.replacen(find, replace, 1),
        count => {
            return Err(format!(
                "`find` occurs {count} times in `{file}`; it must occur once"
            ));
        }
    }
    Ok(sources)
}

impl Mutant {
    /// Returns the case that every check of `caught_by` fails.
    pub fn case<'p>(&self) -> VerifyCase<'p> {
        let (caught_by, mistake) = (
            self.declared.caught_by.clone(),
            self.declared.mistake.clone(),
        );
        VerifyCase {
            location: self.location.clone(),
            sources: self.sources.clone(),
            scope: Scope::Only(caught_by.clone()),
            compiles: true,
            judge: Box::new(move |results| check_caught(results, &caught_by, &mistake)),
        }
    }

    /// Returns the case that one of `checks` fails.
    pub fn case_for_any<'p>(&self, checks: Vec<CheckId>) -> VerifyCase<'p> {
        let mistake = self.declared.mistake.clone();
        VerifyCase {
            scope: Scope::Only(checks.clone()),
            judge: Box::new(move |results| {
                let each = checks
                    .chunks(1)
                    .map(|id| check_caught(results, id, &mistake));
                each.min_by_key(Vec::len).unwrap_or_default()
            }),
            ..self.case()
        }
    }

    /// Returns the critical checks of `caught_by`, in its order.
    pub fn critical_checks(&self, package: &Package) -> Vec<CheckId> {
        let checks = self.declared.caught_by.iter();
        let critical = checks.filter(|id| package.rubric.critical().checks.contains(id));
        critical.cloned().collect()
    }
}

/// Describes each check of `caught_by` that does not fail.
pub fn check_caught(results: &RunResults, caught_by: &[CheckId], mistake: &str) -> Vec<String> {
    match results {
        RunResults::Graded { checks, .. } => {
            let passes = |id: &&CheckId| {
                checks.iter().any(|check| {
                    check.id == **id
                        && (check.verdict.earns() || check.verdict == Verdict::Inconclusive)
                })
            };
            // A mutant may remove an item that a check needs, but budgets must still compile.
            let unmeasured = checks
                .iter()
                .filter(|check| {
                    check.id.kind() == CheckKind::Budget && check.verdict == Verdict::NotCompiled
                })
                .map(|check| format!("the mutant does not compile: {}", check.detail));
            let missed: Vec<_> = caught_by.iter().filter(passes).collect();
            missed
                .into_iter()
                .map(|id| format!("`{id}` does not catch it ({mistake})"))
                .chain(unmeasured)
                .collect()
        }
        RunResults::BuildFailed { errors, .. } => {
            let first = errors
                .first()
                .map(|error| format!("{}:{}: {}", error.file, error.line, error.message))
                .unwrap_or_default();
            vec![format!("the mutant does not compile: {first}")]
        }
        RunResults::Refused { .. } | RunResults::Missing => vec!["it was not graded".to_owned()],
        RunResults::Unfinished { reason } => vec![format!("it was not graded: {reason}")],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_model::rubric::Critical;

    #[test]
    fn every_exercise_has_safety_mutants_that_need_its_critical_checks() {
        let course = moulinette_course::testing::built_in_course();
        for (id, mut package) in Catalog::read(&course, &[]).unwrap().packages {
            assert_eq!(read(&course, &package).err(), None);
            package.rubric = package.rubric.with_critical(Critical::default());
            let problems = read(&course, &package)
                .err()
                .unwrap_or_else(|| panic!("{id}"));
            assert!(
                problems
                    .iter()
                    .all(|(_, message)| message.contains("is not capped"))
            );
        }
    }
}

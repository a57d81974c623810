//! Checks that the files of an exercise are complete and consistent with each other.

use std::collections::BTreeSet;

use super::warnings::Warning;
use super::{Problem, starter, translations};
use crate::{samples, statement};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::config::suggest;
use moulinette_course::loading::skeleton;
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::language::Language;

/// The files that every exercise has.
const REQUIRED: &[&str] = &["exercise.toml", "statement.md"];

/// The files that an exercise with a judge needs. The exercise may provide them, or get default
/// ones. An exercise with budgets also needs `workload.rs`.
const REQUIRED_FOR_JUDGE: &[&str] = &[
    "Cargo.toml",
    "protocol.rs",
    "driver.rs",
    "judge.rs",
    "main.rs",
];

/// The files and folders that an exercise may have in addition to the required ones.
const OPTIONAL: &[&str] = &[
    "acceptor.rs",
    "cases",
    "checks.rs",
    "clippy.toml",
    "driver",
    "judge",
    "mutants.toml",
    "notes.md",
    "phrases.en.toml",
    "phrases.fr.toml",
    "protocol",
    "rustfmt.toml",
    "shims.rs",
    "spec.rs",
    "starters.lock",
    "tests.lock",
];

/// The names of the samples that an exercise must have if the exercise has any samples at all.
const REQUIRED_SAMPLES: &[&str] = &["perfect", "half-finished", "does-not-compile"];

/// Returns the problems that can be found in the files of an exercise without compiling them:
/// missing or unused files, faults in the starter's manifest and in the statement, untested
/// requirements, and faulty translations.
pub(super) fn problems(course: &Course, package: &Package) -> Vec<Problem> {
    let exercise = &package.exercise;
    let mut problems = check_layout(course, package);

    // An exercise is "specified" if every check other than the lints names a requirement. Stricter
    // rules then apply to its starter. An exercise that was adopted from existing crates has no
    // requirements, and is spared these rules.
    //
    // An exercise with a spec.rs is likely to be specified once its requirements are linked to its
    // tests. Its author should learn of the stricter rules in the same run.
    let requirement_problems = check_requirements(package);
    let is_unlinked = has_spec(course, &exercise.id) && !requirement_problems.is_empty();
    let is_strict = package.is_specified() || is_unlinked;

    problems.extend(check_starter_and_statement(course, exercise, is_strict));
    problems.extend(requirement_problems);
    problems.extend(check_completion(package));
    problems.extend(translations::problems(course, exercise));
    problems
}

/// Returns the path of an exercise's exercise.toml in the course.
pub(super) fn settings_path(package: &Package) -> String {
    format!("exercises/{}/exercise.toml", package.exercise.id)
}

fn has_spec(course: &Course, id: &ExerciseId) -> bool {
    course.bytes(&format!("exercises/{id}/spec.rs")).is_some()
}

/// Returns the problems of the statement and, if `is_strict`, of the starter's manifest.
fn check_starter_and_statement(
    course: &Course,
    exercise: &Exercise,
    is_strict: bool,
) -> Vec<Problem> {
    let mut problems = Vec::new();
    let manifest_path = format!("templates/{}/Cargo.toml", exercise.id);
    if is_strict && let Some(manifest) = course.text(&manifest_path) {
        // The starter must depend on exactly the crates that the kit is built with.
        for message in starter::check(course, exercise, &manifest) {
            problems.push(Problem::new(&manifest_path, message));
        }
    }

    let statement_path = format!("exercises/{}/statement.md", exercise.id);
    if let Some(text) = course.text(&statement_path) {
        for message in statement::validate(&text, &exercise.requirements) {
            problems.push(Problem::new(&statement_path, message));
        }
    }
    problems
}

/// Returns the problems in the files of the `wanted` exercises, or of all if `wanted` is empty, for
/// a course that cannot be read as a whole. A default rubric replaces each invalid rubric.
pub fn problems_without_rubrics(course: &Course, wanted: &[ExerciseId]) -> Vec<Problem> {
    let names = course.entries("exercises");
    let mut ids: Vec<ExerciseId> = names.iter().filter_map(|it| it.parse().ok()).collect();
    ids.retain(|id| wanted.is_empty() || wanted.contains(id));

    let mut found = Vec::new();
    for id in &ids {
        found.extend(match read_despite_rubric(course, id) {
            Some(catalog) => problems(course, &catalog.packages[id]),
            None => problems_without_checks(course, id),
        });
    }
    found
}

/// Returns a catalog with the exercise `id` and its extensions, unless more than the exercise's
/// rubric is invalid. A default rubric replaces an invalid rubric, and keeps its limits of budgets.
pub fn read_despite_rubric(course: &Course, id: &ExerciseId) -> Option<Catalog> {
    let only_this = std::slice::from_ref(id);
    if let Ok(catalog) = Catalog::read_with_extensions(course, only_this) {
        return Some(catalog);
    }

    let path = format!("rubrics/{id}.toml");
    let text = course.text(&path).unwrap_or_default();
    let mut limits: toml::Table = text.parse().unwrap_or_default();
    limits.retain(|key, _| key == "budget_limits");

    let mut course = course.clone();
    course.insert(path, format!("{}{limits}", skeleton::rubric(id)));
    Catalog::read_with_extensions(&course, only_this).ok()
}

/// Returns the problems that show even if the settings or the checks of an exercise are invalid.
fn problems_without_checks(course: &Course, id: &ExerciseId) -> Vec<Problem> {
    let required = [
        format!("exercises/{id}/statement.md"),
        format!("templates/{id}/Cargo.toml"),
    ];
    let known_names = [REQUIRED, REQUIRED_FOR_JUDGE, OPTIONAL, &["workload.rs"]].concat();
    let mut problems = check_paths(course, id, &required, &known_names);

    // An unknown key or a refused value leaves the other settings readable.
    if let Some(text) = course.text(&format!("exercises/{id}/exercise.toml"))
        && let Ok(mut exercise) = toml::from_str::<Exercise>(&text)
    {
        exercise.id = id.clone();
        let is_strict = has_spec(course, id) && !exercise.requirements.is_empty();
        problems.extend(check_starter_and_statement(course, &exercise, is_strict));
        problems.extend(translations::problems(course, &exercise));
    }
    problems
}

/// Returns a problem for each missing or unexpected file of an exercise.
pub fn check_layout(course: &Course, package: &Package) -> Vec<Problem> {
    let required = required_paths(course, package);
    check_paths(course, &package.exercise.id, &required, OPTIONAL)
}

/// Like [`check_layout`], with the `required` paths and the `optional` names in `exercises/ID/`.
fn check_paths(
    course: &Course,
    id: &ExerciseId,
    required: &[String],
    optional: &[&str],
) -> Vec<Problem> {
    let mut problems = Vec::new();
    for path in required {
        if course.bytes(path).is_none() {
            problems.push(Problem::new(path, "is missing"));
        }
    }

    let translations = Language::ALL.map(|language| statement::translation_path(id, language));
    for name in course.entries(&format!("exercises/{id}")) {
        let path = format!("exercises/{id}/{name}");
        let is_used = required.contains(&path)
            || optional.contains(&name.as_str())
            || translations.contains(&path);
        if !is_used {
            let remedy = suggest(&name, OPTIONAL, "rename it, or move it out of the exercise");
            problems.push(Problem::new(path, format!("is not used; {remedy}")));
        }
    }
    problems
}

/// Returns the paths of the files that the course must have for an exercise.
fn required_paths(course: &Course, package: &Package) -> Vec<String> {
    let id = &package.exercise.id;
    let mut names = REQUIRED.to_vec();
    if course.has_judge(id) {
        names.extend(REQUIRED_FOR_JUDGE);
    }
    if !package.exercise.budgets.is_empty() {
        names.push("workload.rs");
    }

    let mut paths = Vec::new();
    for name in names {
        paths.push(format!("exercises/{id}/{name}"));
    }

    paths.push(format!("reference/{id}/{}", package.exercise.entry));
    paths.push(format!("templates/{id}/Cargo.toml"));
    paths.push(format!("rubrics/{id}.toml"));

    let samples_folder = format!("{}/{id}", samples::FOLDER);
    let has_samples = !course.entries(&samples_folder).is_empty();
    if has_samples {
        for name in REQUIRED_SAMPLES {
            paths.push(format!("{samples_folder}/{name}/{}", samples::EXPECTED));
        }
    }
    paths
}

/// Returns a problem for each check that is defined twice or names an unknown requirement, and for
/// each requirement that no check tests.
fn check_requirements(package: &Package) -> Vec<Problem> {
    let folder = format!("exercises/{}", package.exercise.id);
    let requirements = package.exercise.requirements.iter();
    let declared: BTreeSet<&str> = requirements
        .map(|requirement| requirement.id.as_str())
        .collect();

    let mut problems = Vec::new();
    let mut seen_checks = BTreeSet::new();
    let mut covered = BTreeSet::new();
    for check in &package.checks {
        let id = &check.id;
        if !seen_checks.insert(id) {
            let message = format!("the check `{id}` is defined twice; rename one");
            problems.push(Problem::new(&folder, message));
        }
        for requirement in &check.requirements {
            if !declared.contains(requirement.as_str()) {
                let message =
                    format!("`{id}` refers to `{requirement}`, which exercise.toml does not have");
                problems.push(Problem::new(&folder, message));
            }
            covered.insert(requirement.as_str());
        }
    }

    for requirement in declared.difference(&covered) {
        let message = format!(
            "no check covers `{requirement}`; start a test's doc comment with `/// {requirement}:`, or drop the requirement"
        );
        problems.push(Problem::new(format!("{folder}/exercise.toml"), message));
    }
    problems
}

/// Returns a warning for each public test without a requirement, if most public tests have one.
pub(super) fn warn_of_unlinked_tests(package: &Package) -> Vec<Warning> {
    let exercise = &package.exercise;
    let checks = package.checks.iter();
    let tests = checks
        .filter(|it| it.id.kind() == CheckKind::Spec && !exercise.is_completion_check(&it.id));
    let (unlinked, linked): (Vec<_>, Vec<_>) = tests.partition(|it| it.requirements.is_empty());
    if unlinked.len() > linked.len() {
        return Vec::new();
    }

    let message = "a test names no requirement, so reports have no hint for the test; start its \
        doc comment with a line such as `/// R1: what it checks`";
    let to_warning = |check: &CheckInfo| Warning::new("requirement", &check.id, message);
    unlinked.into_iter().map(to_warning).collect()
}

/// Returns a problem if the check of the exercise's completion does not run by default.
fn check_completion(package: &Package) -> Option<Problem> {
    let exercise = &package.exercise;
    let id = exercise.completion.as_ref()?.check.as_ref()?;
    let fault = match package.checks.iter().find(|check| check.id == *id) {
        None => "is not a check",
        Some(check) if exercise.has_extension_among(&check.requirements) => "names an extension",
        Some(_) => return None,
    };

    let path = format!("exercises/{}/exercise.toml", exercise.id);
    let message = format!("`{id}` {fault}; set `completion.check` to a test that always runs");
    Some(Problem::new(path, message))
}

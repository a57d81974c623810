//! Checks that the files of an exercise are complete and consistent with each other.

use std::collections::BTreeSet;

use super::Problem;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::{discovery, samples, statement};
use moulinette_model::ids::CheckKind;
use moulinette_model::language::Language;
use moulinette_model::rules::CourseRules;

/// The files that every exercise has.
const REQUIRED: &[&str] = &["exercise.toml", "statement.md"];

/// The files that an exercise with a judge has, its own or by default. Budgets add `workload.rs`.
const OF_JUDGE: &[&str] = &[
    "Cargo.toml",
    "protocol.rs",
    "driver.rs",
    "judge.rs",
    "main.rs",
];

/// The other files and folders that an exercise may have.
const OPTIONAL: &[&str] = &[
    "driver",
    "judge",
    "mutants.toml",
    "notes.md",
    "protocol",
    "shims.rs",
    "spec.rs",
    "tests.lock",
];

/// The samples that an exercise must have if it has any.
const REQUIRED_SAMPLES: &[&str] = &["perfect", "half-finished", "does-not-compile"];

/// Returns the path of each missing or unexpected file of an exercise, with a message.
pub fn check_layout(course: &Course, package: &Package) -> Vec<(String, &'static str)> {
    let id = &package.exercise.id;
    let mut names = REQUIRED.to_vec();
    if course.has_judge(id) {
        names.extend(OF_JUDGE);
    }
    if !package.exercise.budgets.is_empty() {
        names.push("workload.rs");
    }
    let mut required: Vec<String> = names
        .iter()
        .map(|name| format!("exercises/{id}/{name}"))
        .collect();
    required.push(format!("reference/{id}/{}", package.exercise.entry));
    required.push(format!("templates/{id}/Cargo.toml"));
    required.push(format!("rubrics/{id}.toml"));
    if !course
        .entries(&format!("{}/{id}", samples::FOLDER))
        .is_empty()
    {
        let path = |name| format!("{}/{id}/{name}/{}", samples::FOLDER, samples::EXPECTED);
        required.extend(REQUIRED_SAMPLES.iter().map(path));
    }
    required.retain(|path| course.bytes(path).is_none());
    let mut found: Vec<_> = required
        .into_iter()
        .map(|path| (path, "is missing"))
        .collect();
    let translations = Language::ALL.map(|language| statement::translation_path(id, language));
    for name in course.entries(&format!("exercises/{id}")) {
        let path = format!("exercises/{id}/{name}");
        if !names.contains(&name.as_str())
            && !OPTIONAL.contains(&name.as_str())
            && !translations.contains(&path)
        {
            found.push((path, "is not used; remove it"));
        }
    }
    found
}

/// Returns the problems in the files of an exercise.
pub(super) fn problems(course: &Course, package: &Package, rules: &CourseRules) -> Vec<Problem> {
    let mut found = Vec::new();
    let mut report = |location: String, message: String| {
        found.push(Problem {
            exercise: package.exercise.id.clone(),
            location,
            message,
        })
    };
    for (path, message) in check_layout(course, package) {
        report(path, message.to_owned());
    }
    let manifest = format!("templates/{}/Cargo.toml", package.exercise.id);
    if let Some(text) = course.text(&manifest).filter(|_| package.is_specified()) {
        for message in super::starter::check(course, &package.exercise, &text) {
            report(manifest.clone(), message);
        }
    }
    let path = format!("exercises/{}/statement.md", package.exercise.id);
    if let Some(text) = course.text(&path) {
        for message in statement::validate(&text, &package.exercise.requirements) {
            report(path.clone(), message);
        }
    }
    requirements(package, &mut report);
    if course.has_hidden_checks(&package.exercise.id) {
        steps(course, package, &mut report);
    }
    if package.is_specified() {
        items(course, package, &mut report);
    }
    found.extend(super::translations::problems(course, package, rules));
    found
}

/// Checks that checks name only existing requirements, and that every requirement has a check.
fn requirements(package: &Package, report: &mut impl FnMut(String, String)) {
    let id = &package.exercise.id;
    let known: BTreeSet<&str> = package
        .exercise
        .requirements
        .iter()
        .map(|requirement| requirement.id.as_str())
        .collect();
    let mut checked = BTreeSet::new();
    let mut seen = BTreeSet::new();
    for check in &package.checks {
        if !seen.insert(&check.id) {
            report(
                format!("exercises/{id}"),
                format!("the check `{}` is defined twice; rename one", check.id),
            );
        }
        for requirement in &check.requirements {
            if !known.contains(requirement.as_str()) {
                report(
                    format!("exercises/{id}"),
                    format!(
                        "`{}` refers to `{requirement}`, which exercise.toml does not have",
                        check.id
                    ),
                );
            }
            checked.insert(requirement.as_str());
        }
    }
    for requirement in known.difference(&checked) {
        report(
            format!("exercises/{id}/exercise.toml"),
            format!("no check covers `{requirement}`; write one, or drop the requirement"),
        );
    }
}

/// Checks that the judge uses every step of the protocol.
fn steps(course: &Course, package: &Package, report: &mut impl FnMut(String, String)) {
    let id = &package.exercise.id;
    let location = format!("exercises/{id}/protocol.rs");
    let Some(text) = course.text(&location) else {
        return;
    };
    let names = match discovery::protocol_steps(&location, &text) {
        Ok(names) => names,
        Err(problem) => return report(location, problem.message),
    };
    let judges: Vec<_> = course
        .below(&format!("exercises/{id}"))
        .filter(|(path, _)| path.ends_with("judge.rs") || path.contains("/judge/"))
        .map(|(_, bytes)| String::from_utf8_lossy(bytes).into_owned())
        .collect();
    for name in names {
        let mentioned = |text: &String| {
            text.split(|c: char| !c.is_alphanumeric() && c != '_')
                .any(|word| word == name)
        };
        if !judges.iter().any(mentioned) {
            report(
                location.clone(),
                format!("no judge uses the step `{name}`; use it in a check, or drop it"),
            );
        }
    }
    let hidden = package
        .checks
        .iter()
        .filter(|check| check.id.kind() == CheckKind::Hidden)
        .count();
    if hidden == 0 {
        report(
            format!("exercises/{id}/judge.rs"),
            "has no hidden check".to_owned(),
        );
    }
}

/// Checks that every public item of the reference is used by a public check, the driver or a
/// workload.
fn items(course: &Course, package: &Package, report: &mut impl FnMut(String, String)) {
    let id = &package.exercise.id;
    let below = |folder: &str| -> Vec<String> {
        let rust = course
            .below(folder)
            .filter(|(path, _)| path.ends_with(".rs"));
        rust.map(|(_, bytes)| String::from_utf8_lossy(bytes).into_owned())
            .collect()
    };
    let reference = below(&format!("reference/{id}/src"));
    let mut checks: Vec<String> = package
        .driver
        .iter()
        .map(|(_, text)| text.clone())
        .collect();
    checks.extend(
        package
            .suite
            .files
            .values()
            .map(|bytes| String::from_utf8_lossy(bytes).into_owned()),
    );
    checks.extend(package.workload.clone());
    for name in super::api::unused(reference.iter().map(String::as_str), &checks) {
        let message = format!(
            "no public check, step or workload uses `{name}`; use it in one, or make it private"
        );
        report(format!("reference/{id}"), message);
    }
}

//! Compares the checks of an exercise before and after an update, and validates the exercise's
//! rubric against the new checks.

use super::paths::rubric_path;
use moulinette_course::catalog::{self, Catalog, Invalid};
use moulinette_course::diagnostic::Diagnostic;
use moulinette_course::loading::skeleton;
use moulinette_course::{Course, config};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::ExerciseId;

/// Compares the exercise `id` in the `old` course, before an adoption, and in the `new` course,
/// after the adoption. Returns lines for the instructor: a list of the new tests, a list of the
/// removed tests, and each problem of the rubric that must now be corrected.
pub(super) fn compare(old: &Course, new: &Course, id: &ExerciseId) -> Vec<String> {
    let new_checks = match read_checks(new, id) {
        Ok(checks) => checks,
        Err(Invalid(problems)) => return problems.iter().map(describe).collect(),
    };
    let mut lines = Vec::new();
    let mut problems = rubric_problems(new, id, &new_checks);

    // Reading the old checks fails if the reference was edited after its tests were listed. The
    // lists of new and removed tests are then left out.
    if let Ok(old_checks) = read_checks(old, id) {
        let added = difference(&new_checks, &old_checks);
        let gone = difference(&old_checks, &new_checks);
        for (heading, checks) in [("new tests", &added), ("tests that are gone", &gone)] {
            let ids: Vec<String> = checks.iter().map(|check| check.id.to_string()).collect();
            if !ids.is_empty() {
                lines.push(format!("{heading}: {}", ids.join(", ")));
            }
        }

        // Renaming a test causes two problems: the rubric names a test that is gone, and no
        // criterion has the new test. Validation stops at the first problem, so it is repeated
        // with the old tests added, to reveal the second.
        if !problems.is_empty() {
            problems.extend(rubric_problems(new, id, &[new_checks, gone].concat()));
        }
    }

    for line in problems.iter().map(describe) {
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
    lines
}

/// Returns the checks of an exercise, even if the exercise's rubric does not fit them.
fn read_checks(course: &Course, id: &ExerciseId) -> Result<Vec<CheckInfo>, Invalid> {
    let mut course = course.clone();
    course.insert(rubric_path(id), skeleton::rubric(id));

    let catalog = Catalog::read_with_extensions(&course, std::slice::from_ref(id))?;
    let packages = catalog.packages.into_values();
    Ok(packages.flat_map(|package| package.checks).collect())
}

/// Returns the problems that the rubric of the exercise `id` would have if the exercise had these
/// `checks`.
fn rubric_problems(course: &Course, id: &ExerciseId, checks: &[CheckInfo]) -> Vec<Diagnostic> {
    let rules = match catalog::read_rules(course) {
        Ok(rules) => rules,
        Err(Invalid(problems)) => return problems,
    };

    let path = rubric_path(id);
    let text = course.text(&path).unwrap_or_default();
    let rubric = config::rubric(&course.label(&path), &text, id, checks, &rules);
    rubric.err().unwrap_or_default()
}

/// Returns the `checks` whose IDs do not occur among the `others`.
fn difference(checks: &[CheckInfo], others: &[CheckInfo]) -> Vec<CheckInfo> {
    let is_missing = |check: &&CheckInfo| others.iter().all(|other| other.id != check.id);
    checks.iter().filter(is_missing).cloned().collect()
}

fn describe(problem: &Diagnostic) -> String {
    format!(
        "correct `{}` before grading: {}; {}",
        problem.file, problem.message, problem.remedy
    )
}

//! Compares the checks of an exercise before and after an update, and tries its rubric on them.

use super::merge::rubric_path;
use moulinette_course::catalog::{self, Catalog, Invalid};
use moulinette_course::diagnostic::Diagnostic;
use moulinette_course::{Course, config, skeleton};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::ExerciseId;

/// Returns a line for the new tests, one for those that are gone, and one for each problem that
/// the instructor must now correct.
pub(super) fn compare(old: &Course, new: &Course, id: &ExerciseId) -> Vec<String> {
    let new_checks = match read_checks(new, id) {
        Ok(checks) => checks,
        Err(Invalid(problems)) => return problems.iter().map(describe).collect(),
    };
    let mut lines = Vec::new();
    let mut problems = try_rubric(new, id, &new_checks);

    // The old checks are unknown if the reference was edited after they were listed.
    if let Ok(old_checks) = read_checks(old, id) {
        let added = without(&new_checks, &old_checks);
        let gone = without(&old_checks, &new_checks);
        for (heading, checks) in [("new tests", &added), ("tests that are gone", &gone)] {
            let ids: Vec<String> = checks.iter().map(|check| check.id.to_string()).collect();
            if !ids.is_empty() {
                lines.push(format!("{heading}: {}", ids.join(", ")));
            }
        }

        // A selector that matches nothing hides the checks that no criterion selects. After a test
        // was renamed there are both, so the rubric is tried with the old name added too.
        if !problems.is_empty() {
            problems.extend(try_rubric(new, id, &[new_checks, gone].concat()));
        }
    }

    for line in problems.iter().map(describe) {
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
    lines
}

/// Returns the checks of an exercise, whether or not its rubric fits them.
fn read_checks(course: &Course, id: &ExerciseId) -> Result<Vec<CheckInfo>, Invalid> {
    let mut course = course.clone();
    course.insert(rubric_path(id), skeleton::rubric(id));

    let catalog = Catalog::read_with_extensions(&course, std::slice::from_ref(id))?;
    let packages = catalog.packages.into_values();
    Ok(packages.flat_map(|package| package.checks).collect())
}

/// Returns the problems that the course's rubric has with these `checks`.
fn try_rubric(course: &Course, id: &ExerciseId, checks: &[CheckInfo]) -> Vec<Diagnostic> {
    let rules = match catalog::read_rules(course) {
        Ok(rules) => rules,
        Err(Invalid(problems)) => return problems,
    };

    let path = rubric_path(id);
    let text = course.text(&path).unwrap_or_default();
    let rubric = config::rubric(&course.label(&path), &text, id, checks, &rules);
    rubric.err().unwrap_or_default()
}

/// Returns the `checks` whose IDs the `others` lack.
fn without(checks: &[CheckInfo], others: &[CheckInfo]) -> Vec<CheckInfo> {
    let is_missing = |check: &&CheckInfo| others.iter().all(|other| other.id != check.id);
    checks.iter().filter(is_missing).cloned().collect()
}

fn describe(problem: &Diagnostic) -> String {
    format!(
        "correct `{}` before grading: {}; {}",
        problem.file, problem.message, problem.remedy
    )
}

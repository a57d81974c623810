//! Finds the checks that the `tests` of each assignment in course.toml select in one exercise.

use std::collections::BTreeSet;

use super::Package;
use crate::diagnostic::Diagnostic;
use crate::files::assignment_part::{Part, Parts};
use crate::suite::Places;
use crate::{Course, config};
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::rules::CourseRules;

/// Returns whether any assignment counts only some tests of the exercise `id`.
pub(in crate::catalog) fn is_divided(id: &ExerciseId, rules: &CourseRules) -> bool {
    let mut assignments = rules.assignments.iter();
    assignments.any(|assignment| assignment.tests.contains_key(id))
}

/// Returns the checks of `package` that each of its assignments counts, by the assignment's name.
/// In course.toml, an assignment's `tests` can list the files, modules or checks that count in an
/// exercise. The result is empty if all assignments count the whole exercise.
///
/// # Errors
///
/// Reports each string in `tests` that selects nothing, and each part without points.
pub(super) fn read(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
) -> Result<Parts, Vec<Diagnostic>> {
    let id = &package.exercise.id;
    if !is_divided(id, rules) {
        return Ok(Parts::new());
    }

    let mut reader = PartReader {
        course,
        package,
        // The exercise's tests, grouped by file, folder and module.
        places: package.suite.places(),
        problems: Vec::new(),
    };
    let mut parts = Parts::new();
    for (index, assignment) in rules.assignments.iter().enumerate() {
        if !assignment.exercises.contains(id) {
            continue;
        }

        // Without a list, the assignment counts every check.
        let part = match assignment.tests.get(id) {
            Some(entries) => reader.read_part(entries, &format!("assignment.{index}.tests.{id}")),
            None => Part {
                tests: Vec::new(),
                checks: reader.all_checks(),
            },
        };
        parts.insert(assignment.name.clone(), part);
    }

    if reader.problems.is_empty() {
        Ok(parts)
    } else {
        Err(reader.problems)
    }
}

/// Reads the parts of one exercise, and collects the mistakes in them.
struct PartReader<'a> {
    course: &'a Course,
    package: &'a Package,
    /// The exercise's tests by file, folder and module.
    places: Places,
    problems: Vec<Diagnostic>,
}

impl PartReader<'_> {
    /// Returns the part of the exercise that one assignment counts. `entries` are the strings of
    /// the assignment's `tests`, each of which names a file, a module or checks. `key` is the path
    /// of that list in course.toml, for error messages.
    fn read_part(&mut self, entries: &[String], key: &str) -> Part {
        let id = &self.package.exercise.id;

        let mut checks = BTreeSet::new();
        for (index, entry) in entries.iter().enumerate() {
            let selected = self.select(entry);
            if selected.is_empty() {
                let message = format!("`{entry}` selects no graded test of {id}");
                self.report(&format!("{key}.{index}"), &message, &self.suggest(entry));
            }
            checks.extend(selected);
        }

        // The rubric is scaled to the selected checks, which is impossible if they have no points.
        let unselected = Vec::from_iter(&self.all_checks() - &checks);
        if !checks.is_empty() && self.package.rubric.without(&unselected).is_none() {
            let remedy = "select a test that is neither voided nor a bonus";
            self.report(key, "these tests carry no points", remedy);
        }

        Part {
            tests: entries.to_vec(),
            checks,
        }
    }

    fn all_checks(&self) -> BTreeSet<CheckId> {
        let checks = self.package.checks.iter();
        checks.map(|check| check.id.clone()).collect()
    }

    /// Returns the checks that `entry`, one string of an assignment's `tests`, selects. The string
    /// is looked up as a file, a folder or a module first. Otherwise it is matched like a pattern
    /// by which a rubric selects checks.
    fn select(&self, entry: &str) -> BTreeSet<CheckId> {
        let place = entry
            .trim_start_matches("./")
            .trim_start_matches("crate::")
            .trim_end_matches('/');
        if let Some(tests) = self.places.get(place) {
            return tests.clone();
        }

        let checks = self.package.checks.iter();
        let selected = checks.filter(|check| config::selects(entry, check));
        selected.map(|check| check.id.clone()).collect()
    }

    /// Returns the remedy for `entry`, a string of an assignment's `tests` that selects no check.
    fn suggest(&self, entry: &str) -> String {
        // The start of the path may be missing, as in `week2.rs` for `tests/week2.rs`.
        for place in self.places.keys() {
            if place.ends_with(&format!("/{entry}")) || place.ends_with(&format!("::{entry}")) {
                return format!("did you mean `{place}`?");
            }
        }

        let fallback = "name a file or module with tests, or a check";
        config::suggest(entry, self.places.keys(), fallback)
    }

    fn report(&mut self, key: &str, message: &str, remedy: &str) {
        let problems = config::report_in_course(self.course, key, message, remedy);
        self.problems.extend(problems);
    }
}

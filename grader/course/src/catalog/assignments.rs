//! Assignments that count only some tests of an exercise, as when one crate grows over the term.
//!
//! A [`Package`] is read whole, with the [`Part`] that each assignment has of it. Selecting an
//! assignment removes all other checks, so that no later stage needs to know of parts.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{Catalog, Package};
use crate::diagnostic::Diagnostic;
use crate::suite::Places;
use crate::{Course, config};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::rules::{Assignment, CourseRules};

/// The most places that the remedy for an unknown one names.
const MAX_SUGGESTED: usize = 20;

/// The share of an exercise that one assignment counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The entries of its `tests`, as they are written. Empty if it counts the whole exercise.
    pub tests: Vec<String>,
    /// The checks that they select.
    pub checks: BTreeSet<CheckId>,
}

/// The parts of an exercise, by the name of their assignment.
pub type Parts = BTreeMap<String, Part>;

/// The reason why a catalog cannot be reduced to an assignment.
#[derive(Debug, thiserror::Error)]
pub enum PartError {
    /// A handout has only the tests of other assignments.
    #[error("this handout lacks the tests of assignment `{0}`; download that assignment's handout")]
    Unpublished(String),
    /// The selected checks are worth nothing, for example because extensions are switched off.
    #[error("the selected tests of {0} carry no points; correct `tests` in `rubrics/course.toml`")]
    NoPoints(ExerciseId),
}

impl Catalog {
    /// Makes `name` the assignment that is graded, and removes the checks that it does not count.
    pub fn select_assignment(&mut self, name: &str) -> Result<(), PartError> {
        self.retain_assignments(&[name])?;
        self.rules.selected_assignment = Some(name.to_owned());

        for package in self.packages.values_mut() {
            let part = package.parts.get(name);
            if part.is_some_and(|part| !part.tests.is_empty()) {
                package.exercise.starter.assigned_folders = package.suite.tested_folders();
            }
        }
        Ok(())
    }

    /// Removes the checks that none of the named assignments counts.
    pub(super) fn retain_assignments(&mut self, names: &[&str]) -> Result<(), PartError> {
        if let Some(name) = names.iter().find(|name| self.lacks_tests_of(name)) {
            return Err(PartError::Unpublished((*name).to_owned()));
        }

        for package in self.packages.values_mut() {
            if package.has_part_in(names) {
                let counted = package.checks_of(names);
                package.retain_checks(|id| counted.contains(id))?;
            }
        }
        Ok(())
    }

    /// Returns whether an exercise lacks checks that the assignment `name` counts, because they
    /// were removed or not published.
    pub fn lacks_tests_of(&self, name: &str) -> bool {
        let Some(assignment) = self.rules.assignment(name) else {
            return false;
        };
        self.packages.iter().any(|(id, package)| {
            let has_part = assignment.exercises.contains(id) && is_divided(id, &self.rules);
            has_part && !package.parts.contains_key(name)
        })
    }
}

impl Package {
    /// Returns the exercise as the assignment `name` grades it.
    pub fn part(&self, name: &str) -> Result<Self, PartError> {
        let counted = self.checks_of(&[name]);
        let mut package = self.clone();
        package.retain_checks(|id| counted.contains(id))?;
        Ok(package)
    }

    /// Returns whether the exercise is divided, and one of the named assignments has a part of it.
    pub(super) fn has_part_in(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.parts.contains_key(*name))
    }

    /// Returns the checks that any of the named assignments counts.
    pub(super) fn checks_of(&self, names: &[&str]) -> BTreeSet<CheckId> {
        let parts = names.iter().filter_map(|name| self.parts.get(*name));
        parts.flat_map(|part| part.checks.clone()).collect()
    }

    /// Removes the other checks with their code, and scales the rubric to those that are kept.
    pub(super) fn retain_checks(
        &mut self,
        is_kept: impl Fn(&CheckId) -> bool,
    ) -> Result<(), PartError> {
        let mut dropped: Vec<CheckId> = self.checks.iter().map(|it| it.id.clone()).collect();
        dropped.retain(|id| !is_kept(id));
        if dropped.is_empty() {
            return Ok(());
        }

        // A handout has no check of an assignment whose tests are all secret.
        let is_all_secret = self.is_published && dropped.len() == self.checks.len();

        self.suite.cut_tests(&dropped);
        self.parts
            .retain(|_, part| dropped.iter().all(|id| !part.checks.contains(id)));
        self.drop_checks(&dropped);

        if is_all_secret {
            self.grade_only_compilation();
        } else {
            let rubric = self.rubric.without(&dropped);
            self.rubric = rubric.ok_or_else(|| PartError::NoPoints(self.exercise.id.clone()))?;
        }
        Ok(())
    }
}

/// Returns whether any assignment counts only some tests of the exercise.
fn is_divided(id: &ExerciseId, rules: &CourseRules) -> bool {
    let mut assignments = rules.assignments.iter();
    assignments.any(|assignment| assignment.tests.contains_key(id))
}

/// Returns the part of `package` that each of its assignments counts, or none if all count it whole.
///
/// # Errors
///
/// Reports each entry of `tests` that selects nothing, and each part without points.
pub(super) fn read_parts(
    course: &Course,
    package: &Package,
    rules: &CourseRules,
) -> Result<Parts, Vec<Diagnostic>> {
    let id = &package.exercise.id;
    if !is_divided(id, rules) {
        return Ok(Parts::new());
    }

    let places = package.suite.places();
    let mut parts = Parts::new();
    let mut problems = Vec::new();
    for (index, assignment) in rules.assignments.iter().enumerate() {
        if !assignment.exercises.contains(id) {
            continue;
        }

        let mut report = |entry: Option<usize>, message: String, remedy: &str| {
            let suffix = entry.map(|entry| format!(".{entry}")).unwrap_or_default();
            let key = format!("assignment.{index}.tests.{id}{suffix}");
            problems.extend(config::report_in_course(course, &key, &message, remedy));
        };
        let part = read_part(assignment, package, &places, &mut report);
        parts.insert(assignment.name.clone(), part);
    }

    if problems.is_empty() {
        Ok(parts)
    } else {
        Err(problems)
    }
}

/// Resolves the `tests` of one assignment. `report` takes the index of the entry at fault, if one
/// is, the problem and its remedy.
fn read_part(
    assignment: &Assignment,
    package: &Package,
    places: &Places,
    report: &mut dyn FnMut(Option<usize>, String, &str),
) -> Part {
    let id = &package.exercise.id;
    let all: BTreeSet<CheckId> = package.checks.iter().map(|it| it.id.clone()).collect();
    let Some(entries) = assignment.tests.get(id) else {
        return Part {
            tests: Vec::new(),
            checks: all,
        };
    };

    let mut checks = BTreeSet::new();
    for (index, entry) in entries.iter().enumerate() {
        let selected = select(entry, places, &package.checks);
        if selected.is_empty() {
            let message = format!("`{entry}` selects no graded test of {id}");
            report(Some(index), message, &suggest(entry, places, package));
        }
        checks.extend(selected);
    }

    let others = Vec::from_iter(&all - &checks);
    if !checks.is_empty() && package.rubric.without(&others).is_none() {
        let remedy = "select a test that is neither voided nor a bonus";
        report(None, "these tests carry no points".to_owned(), remedy);
    }
    Part {
        tests: entries.clone(),
        checks,
    }
}

/// Returns the checks that `entry` names: as a place, or else as a selector of a rubric.
fn select(entry: &str, places: &Places, checks: &[CheckInfo]) -> BTreeSet<CheckId> {
    let place = entry
        .trim_start_matches("./")
        .trim_start_matches("crate::")
        .trim_end_matches('/');
    if let Some(tests) = places.get(place) {
        return tests.clone();
    }

    let selected = checks.iter().filter(|check| config::selects(entry, check));
    selected.map(|check| check.id.clone()).collect()
}

/// Returns the remedy for an `entry` that selects nothing.
fn suggest(entry: &str, places: &Places, package: &Package) -> String {
    // The start of the path is missing, as in `week2.rs` for `tests/week2.rs`.
    let endings = [format!("/{entry}"), format!("::{entry}")];
    let is_completion = |place: &&String| endings.iter().any(|ending| place.ends_with(ending));
    if let Some(place) = places.keys().find(is_completion) {
        return format!("did you mean `{place}`?");
    }

    let groups = Vec::from_iter(package.suite.groups().into_iter().take(MAX_SUGGESTED));
    let fallback = if groups.is_empty() {
        "name a file or module with tests, or a check".to_owned()
    } else {
        format!("name a file or module, such as `{}`", groups.join("`, `"))
    };
    config::suggest(entry, places.keys(), &fallback)
}

//! Reduces a catalog to the checks that an assignment counts.
//!
//! A [`Package`] is read whole, together with the [part](super::Part) that each assignment counts.
//! Selecting an assignment removes all other checks, so that no later stage needs to know of parts.

use std::collections::BTreeSet;

use super::Catalog;
use super::package::{Package, is_divided};
use moulinette_model::ids::{CheckId, ExerciseId};

/// The reason why a catalog cannot be reduced to an assignment.
#[derive(Debug, thiserror::Error)]
pub enum PartError {
    /// The course is a handout that has only the tests of other assignments. Holds the name of the
    /// requested assignment.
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
        self.rules.select_assignment(name);

        // If a student uploads a source file without its folders, the folders that the assignment
        // tests tell where in the crate the file belongs.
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

    /// Returns whether any exercise lacks checks that the assignment `name` counts. That happens if
    /// the checks were removed from the catalog, or were not published in the handout.
    pub fn lacks_tests_of(&self, name: &str) -> bool {
        let Some(assignment) = self.rules.assignment(name) else {
            return false;
        };
        self.packages.iter().any(|(id, package)| {
            let needs_part = assignment.exercises.contains(id) && is_divided(id, &self.rules);
            needs_part && !package.parts.contains_key(name)
        })
    }
}

impl Package {
    /// Returns a copy of the package with only the checks that the assignment `name` counts.
    pub fn part(&self, name: &str) -> Result<Self, PartError> {
        let counted = self.checks_of(&[name]);
        let mut package = self.clone();
        package.retain_checks(|id| counted.contains(id))?;
        Ok(package)
    }

    /// Returns whether [`Package::parts`] has an entry for any of the named assignments.
    pub(super) fn has_part_in(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.parts.contains_key(*name))
    }

    /// Returns the checks that any of the named assignments counts.
    pub(super) fn checks_of(&self, names: &[&str]) -> BTreeSet<CheckId> {
        let parts = names.iter().filter_map(|name| self.parts.get(*name));
        parts.flat_map(|part| part.checks.clone()).collect()
    }

    /// Removes each check for which `is_kept` is false, together with its test code. The rubric is
    /// scaled so that the remaining checks give full points. Fails if the remaining checks have no
    /// points.
    pub(super) fn retain_checks(
        &mut self,
        is_kept: impl Fn(&CheckId) -> bool,
    ) -> Result<(), PartError> {
        self.practice_checks.retain(|check| is_kept(&check.id));

        let mut dropped: Vec<CheckId> = self.checks.iter().map(|it| it.id.clone()).collect();
        dropped.retain(|id| !is_kept(id));
        if dropped.is_empty() {
            return Ok(());
        }

        // If all tests of an assignment are secret, a handout has none of the assignment's checks.
        // The handout can then only tell students whether their code compiles.
        let is_all_secret = self.is_from_handout && dropped.len() == self.checks.len();

        self.suite.cut_tests(&dropped);
        // Forget each part that has lost a check, so that it cannot be selected later.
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

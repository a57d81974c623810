//! Leaves out the exercises and checks that are not released yet.
//!
//! One rule serves both: an exercise or a check is left out if it belongs only to assignments whose
//! `release` is in the future. An assignment without a `release` is released from the start, but
//! one without any date yields to another assignment's `release`.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::Catalog;
use super::assignments::PartError;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Every exercise belongs only to assignments whose release is in the future.
#[derive(Debug, thiserror::Error)]
#[error("no exercise is released yet; select some with `--assignment`")]
pub struct NothingReleased;

impl Catalog {
    /// Returns the assignment that supersedes the assignment `current`, if there is one. That is the
    /// newest assignment which is released at `time`, whose exercises and tests are all here, and
    /// for which `is_begun` holds. `is_begun` gets the assignment's new exercises, which no earlier
    /// assignment from `current` on has.
    ///
    /// Assignments are ordered by their release, and then as in `course.toml`. An assignment without
    /// any date comes before one with a date, and an unknown `current` comes before all.
    pub fn newer_assignment(
        &self,
        current: &str,
        time: Timestamp,
        is_begun: impl Fn(&[&ExerciseId]) -> bool,
    ) -> Option<&str> {
        let mut term = Vec::from_iter(&self.rules.assignments);
        term.sort_by_key(|assignment| (assignment.release, assignment.has_dates()));
        let start = term.iter().position(|it| it.name == current).unwrap_or(0);

        let mut newest = None;
        let mut assigned = BTreeSet::new();
        for assignment in &term[start..] {
            let mut new_exercises = Vec::from_iter(&assignment.exercises);
            new_exercises.retain(|id| assigned.insert(*id));

            let is_available =
                |id| self.packages.contains_key(id) && self.rules.releases(assignment, id, time);
            let has_exercises = assignment.exercises.iter().all(is_available);
            let can_be_graded = has_exercises && !self.lacks_tests_of(&assignment.name);
            if assignment.name != current && can_be_graded && is_begun(&new_exercises) {
                newest = Some(assignment.name.as_str());
            }
        }
        newest
    }

    /// Removes the exercises that are not released at `time`. Returns a note that names the removed
    /// exercises, if there are any.
    pub fn retain_released(&mut self, time: Timestamp) -> Result<Option<Message>, NothingReleased> {
        let unreleased: Vec<String> = self
            .packages
            .extract_if(.., |id, _| !self.rules.is_released(id, time))
            .map(|(id, _)| id.into())
            .collect();
        if unreleased.is_empty() {
            return Ok(None);
        }
        if self.packages.is_empty() {
            return Err(NothingReleased);
        }

        let note = msg!("note-unreleased", exercises = unreleased.join(", "));
        Ok(Some(note))
    }

    /// Removes the checks that count only in assignments that are still unreleased at `time`. This
    /// concerns exercises whose tests are divided into parts among several assignments. Returns a
    /// note that names the assignments of the removed checks, if there are any.
    pub fn retain_released_tests(&mut self, time: Timestamp) -> Result<Option<Message>, PartError> {
        let mut left_out = BTreeSet::new();
        for (id, package) in &mut self.packages {
            let mut released = Vec::new();
            let mut unreleased = Vec::new();
            for assignment in &self.rules.assignments {
                if !assignment.is_released(time) {
                    unreleased.push(assignment.name.as_str());
                } else if self.rules.releases(assignment, id, time) {
                    released.push(assignment.name.as_str());
                }
            }

            // If no released assignment has a part of the exercise, the exercise keeps all its
            // checks. It is then either left out as a whole, or graded because the user chose its
            // folder or its handout.
            if !package.has_part_in(&released) {
                continue;
            }

            let unreleased_checks = &package.checks_of(&unreleased) - &package.checks_of(&released);
            for (name, part) in &package.parts {
                let is_unreleased = unreleased.contains(&name.as_str());
                if is_unreleased && !part.checks.is_disjoint(&unreleased_checks) {
                    left_out.insert(name.clone());
                }
            }
            package.retain_checks(|id| !unreleased_checks.contains(id))?;
        }

        if left_out.is_empty() {
            return Ok(None);
        }
        let names = Vec::from_iter(left_out).join(", ");
        Ok(Some(msg!("note-unreleased-tests", assignments = names)))
    }

    /// Keeps only the checks that students get with the assignments `names`. These are the checks
    /// of the named assignments, and those of each earlier assignment that has the setting `tests`.
    ///
    /// An assignment is earlier than a named assignment if both of these hold:
    ///
    /// - It comes before the named assignment in `course.toml`.
    /// - It is released by `now`, or by the time that the named assignment is released.
    pub fn retain_assignments_up_to(
        &mut self,
        names: &[&str],
        now: Timestamp,
    ) -> Result<(), PartError> {
        let assignments = self.rules.assignments.clone();
        let mut kept = names.to_vec();
        for (index, assignment) in assignments.iter().enumerate() {
            if !names.contains(&assignment.name.as_str()) {
                continue;
            }

            // A handout may be prepared in advance, for the day of the assignment's release.
            let published_at = assignment.release.map_or(now, |release| release.max(now));
            for earlier in &assignments[..index] {
                let selects_tests = !earlier.tests.is_empty();

                // A handout, for example, may lack the tests of an earlier assignment.
                let is_available = !self.lacks_tests_of(&earlier.name);
                if earlier.is_released(published_at) && selects_tests && is_available {
                    kept.push(&earlier.name);
                }
            }
        }
        self.retain_assignments(&kept)
    }
}

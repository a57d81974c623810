//! The first half of an update: takes over the instructor's files, and finds what they change.

use super::Update;
use super::error::UpdateError;
use crate::CohortError;
use crate::class::{renumbering, state_diff, version};
use crate::decisions::marking;
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;

impl Update {
    /// Copies the inputs of the update into the class's state: the rubrics of `course`, the
    /// assignment of `catalog`, the adjustments and the hand marks. Then finds the settings that
    /// have changed.
    ///
    /// # Errors
    ///
    /// Fails in these cases:
    ///
    /// - The adjustments are invalid.
    /// - The class was graded with other checks than `catalog` has.
    /// - The new roster gives a student's ID to another person, and that student another ID.
    pub fn prepare(&mut self, course: &Course, catalog: &Catalog) -> Result<(), CohortError> {
        if !self.is_restoring()
            && let Some(saved) = &self.saved_state
        {
            renumbering::refuse(saved, &self.class.state).map_err(UpdateError::from)?;
        }
        self.require_same_checks(catalog)?;

        // Remove the exercises that are no longer assigned. Then fail if an exercise is in several
        // assignments with different due dates, and no assignment is selected.
        self.take_over_exercises(catalog)?;
        self.require_clear_due_dates(catalog)?;

        // Copy the instructor's files into the state. When an earlier state is being restored, that
        // state keeps its own adjustments.
        self.class.state.assignment = catalog.rules.selected_assignment.clone();
        self.take_over_rubrics(course);
        self.class.state.derive_if_outdated();
        self.read_adjustments(&catalog.rules)?;
        self.read_marker_files()?;
        self.record_judgements(catalog)?;
        self.give_chosen_times(catalog)?;
        version::CURRENT.clone_into(&mut self.class.state.scored_by);

        self.find_changes();
        self.read_saved_answers()
    }

    /// Fails if `catalog` has an exercise that the class has not graded, or has graded with other
    /// checks or limits.
    fn require_same_checks(&self, catalog: &Catalog) -> Result<(), CohortError> {
        for (id, package) in &catalog.packages {
            let graded_key = self.class.state.settings.exercises.get(id);
            let has_checks = graded_key == Some(&package.key);
            let graded_rules = self.class.state.settings.verdict_rules_of(id);
            if has_checks && graded_rules == *package.rubric.verdict_rules() {
                continue;
            }

            let dir = self.class.dir.clone();
            let exercise = id.clone();
            let error = if has_checks {
                UpdateError::OtherVerdictRules { dir, exercise }
            } else if graded_key.is_none() {
                UpdateError::AddedExercise { dir, exercise }
            } else if let Some(number) = self.restored {
                UpdateError::StateWithOtherChecks { number, exercise }
            } else {
                UpdateError::OtherChecks { dir, exercise }
            };
            return Err(error.into());
        }
        Ok(())
    }

    /// Removes from the class the exercises that `catalog`, the new selection of exercises, lacks.
    /// The stored results stay valid.
    ///
    /// Fails if both the assignment and the exercises change, because the run is then probably
    /// meant for another class directory.
    fn take_over_exercises(&mut self, catalog: &Catalog) -> Result<(), UpdateError> {
        // Restoring an earlier state may change anything.
        if let Some(saved) = &self.saved_state
            && !self.is_restoring()
            && saved.assignment.is_some()
            && saved.assignment != catalog.rules.selected_assignment
            && !saved.settings.exercises.keys().eq(catalog.packages.keys())
        {
            let dir = self.class.dir.clone();
            return Err(UpdateError::OtherExercises { dir });
        }

        let state = &mut self.class.state;
        let has_removed_exercises = state.settings.exercises.len() > catalog.packages.len();
        if has_removed_exercises {
            // The names of the stored results depend on the settings, so keep the original ones.
            if state.graded_with.is_none() {
                state.graded_with = Some(state.settings.clone());
            }
            state
                .settings
                .exercises
                .retain(|id, _| catalog.packages.contains_key(id));
            let rules = &mut state.settings.verdict_rules;
            rules.retain(|id, _| catalog.packages.contains_key(id));
        }
        Ok(())
    }

    /// Fails if an exercise is in several assignments with different due dates, and no assignment
    /// is selected. This does not matter if no attempt has a submission time.
    fn require_clear_due_dates(&self, catalog: &Catalog) -> Result<(), UpdateError> {
        let students = &self.class.state.students;
        let mut attempts = students.iter().flat_map(|student| &student.attempts);
        let has_times = attempts.any(|attempt| attempt.submitted_at.is_some());
        if !has_times {
            return Ok(());
        }

        let exercises = self.class.exercises();
        for id in &exercises {
            catalog.rules.require_one_due_date(id)?;
        }
        catalog.rules.require_common_due_date(&exercises)?;
        Ok(())
    }

    /// Stores the rubrics of `course` in the class.
    fn take_over_rubrics(&mut self, course: &Course) {
        let exercises = self.class.exercises();
        let rubrics = &mut self.class.state.rubrics;
        *rubrics = rubrics.succeed(course, &exercises);
    }

    /// Compares the class's new settings with those that are saved in `class.json`.
    fn find_changes(&mut self) {
        let state = &self.class.state;

        // An earlier run may have been interrupted after it saved its changes, and before it showed
        // them to the instructor. Include those changes.
        self.changes = state.unannounced_changes.clone().unwrap_or_default();
        if let Some(saved) = &self.saved_state {
            self.changes.extend(state_diff::between(saved, state));
            self.changes.extend(marking::list_changes(saved, state));
        }
    }
}

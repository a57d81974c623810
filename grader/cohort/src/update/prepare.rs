//! The first half of an update: takes over the instructor's files, and checks that the change is
//! safe.

use super::Update;
use super::announce;
use super::error::{Unconfirmed, UpdateError};
use crate::CohortError;
use crate::class::setting_change::Change;
use crate::class::{renumbering, state_diff};
use crate::decisions::marking;
use crate::disk::layout::APPLIED_RUBRICS;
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
    /// - The new roster gives a student's ID to another person.
    ///
    /// Without `--confirm`, also fails if the update would undo an earlier change, or if the scale
    /// of the marks changes while an adjustment keeps its number.
    pub fn prepare(&mut self, course: &Course, catalog: &Catalog) -> Result<(), CohortError> {
        if !self.is_restoring()
            && let Some(saved) = &self.saved_state
        {
            renumbering::refuse_reassigned_ids(saved, &self.class.state, self.confirmed)
                .map_err(UpdateError::from)?;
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
        if !self.is_restoring() {
            self.read_adjustments(&catalog.rules)?;
        }
        self.read_marker_files()?;
        self.record_judgements(catalog)?;
        self.upgrade(course, catalog);

        // Find the changed settings, and stop at changes that need `--confirm`. A preview, which
        // holds no lock, only lists those changes.
        self.compare_with_saved(course);
        let is_preview = self.lock.is_none();
        if self.confirmed || self.is_restoring() || is_preview {
            return Ok(());
        }
        Ok(self.refuse_unconfirmed_changes()?)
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
    ///
    /// Stores all changes in `self.changes`. Changes that need `--confirm` also go into
    /// `self.undone` or `self.unconverted`.
    ///
    /// Adds each replaced value to the state's `superseded_values`, so that a later return to an
    /// old value is noticed.
    fn compare_with_saved(&mut self, course: &Course) {
        let state = &self.class.state;
        let mut new_changes = Vec::new();
        if let Some(saved) = &self.saved_state {
            new_changes.extend(state_diff::between(saved, state));
            new_changes.extend(marking::list_changes(saved, state));
        }

        // Two things need confirmation. The first is a change that undoes an earlier change.
        self.undone = new_changes
            .iter()
            .filter(|change| change.undoes(&state.superseded_values))
            .cloned()
            .collect();

        // The second is an adjustment that keeps its number although the scale of the marks
        // changes, say from 100 to 20. A restored state brings its own scale and adjustments.
        self.unconverted = match &self.saved_state {
            Some(saved) if !self.is_restoring() => {
                state_diff::unconverted_adjustments(saved, state)
            }
            _ => Vec::new(),
        };

        // Remember each replaced value. If the class is given a rubric that differs from the
        // course's, the course's values count as replaced too, even on the first run.
        let changes_from_course = self.find_departures_from(course);
        for change in new_changes.iter().chain(&changes_from_course) {
            let old_value = (change.setting(), change.old.clone());
            self.class.state.superseded_values.insert(old_value);
        }

        // An earlier run may have been interrupted after it saved its changes, and before it showed
        // them to the instructor. Include those changes.
        self.changes = self
            .class
            .state
            .unannounced_changes
            .clone()
            .unwrap_or_default();
        self.changes.extend(new_changes);
    }

    /// Returns the settings in which the class's rubrics differ from the course's original rubric
    /// files. A file is compared only if this update has changed the class's copy of that file.
    fn find_departures_from(&self, course: &Course) -> Vec<Change> {
        let state = &self.class.state;
        let mut departures = Vec::new();
        for (name, text) in state.rubrics.files() {
            let is_new = self
                .saved_state
                .as_ref()
                .is_none_or(|saved| saved.rubrics.text(name) != text);
            if is_new {
                let original = course.original_rubric(name);
                departures.extend(state_diff::in_rubric(name, &original, text, state));
            }
        }
        departures
    }

    /// Fails with a list of the changes that need `--confirm`, if there are any.
    fn refuse_unconfirmed_changes(&self) -> Result<(), UpdateError> {
        let mut problems = Vec::new();
        if !self.unconverted.is_empty() {
            problems.push(self.describe_unconverted());
        }
        if !self.undone.is_empty() {
            problems.push(self.describe_undone());
        }

        if problems.is_empty() {
            return Ok(());
        }
        Err(UpdateError::Unconfirmed(problems))
    }

    /// Returns the error that lists the changes that would undo applied changes.
    fn describe_undone(&self) -> Unconfirmed {
        let concerns_rubrics = !self.undone.iter().all(Change::is_personal);
        Unconfirmed::Undo {
            changes: announce::list(&self.undone, &self.class.state),
            applied_rubrics: concerns_rubrics.then(|| self.class.dir.join(APPLIED_RUBRICS)),
        }
    }

    pub(super) fn describe_unconverted(&self) -> Unconfirmed {
        Unconfirmed::NewScale {
            adjustments: self.unconverted.clone(),
        }
    }
}

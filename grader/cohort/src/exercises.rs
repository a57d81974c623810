//! The exercises of a class, which follow its assignment unless the instructor named them.

use jiff::Timestamp;

use super::ClassState;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::CourseRules;

impl ClassState {
    /// Returns the exercises that count under `rules`. They may not all be graded yet.
    pub fn assigned_exercises(&self, rules: &CourseRules) -> Vec<ExerciseId> {
        match self.exercises_of_assignment(rules) {
            Some(assigned) if !self.has_named_exercises => assigned.to_vec(),
            _ => self.remaining_exercises(rules),
        }
    }

    /// Records the exercises that the instructor `named`, which may be none. Naming all those of
    /// the selected assignment is the same as naming none.
    pub fn name_exercises(&mut self, named: &[ExerciseId], rules: &CourseRules) {
        let selected = rules.selected_assignment.as_deref();
        let is_whole_assignment = selected
            .and_then(|name| rules.assignment(name))
            .is_some_and(|assignment| assignment.exercises.iter().all(|id| named.contains(id)));
        self.has_named_exercises = !named.is_empty() && !is_whole_assignment;
    }

    /// Returns the exercises that a new class would have, and this one lacks. Without an
    /// assignment, those are the ones that the course has released since.
    pub(super) fn lacking_exercises(&self, rules: &CourseRules) -> Vec<ExerciseId> {
        let mut exercises = self.assigned_exercises(rules);
        if self.assignment.is_none() && !self.has_named_exercises {
            exercises.clone_from(&rules.exercises);
            exercises.retain(|id| rules.is_released(id, Timestamp::now()));
        }
        exercises.retain(|id| !self.settings.exercises.contains_key(id));
        exercises
    }

    /// Returns the graded exercises, without those that the assignment no longer has.
    fn remaining_exercises(&self, rules: &CourseRules) -> Vec<ExerciseId> {
        let mut graded: Vec<ExerciseId> = self.settings.exercises.keys().cloned().collect();
        if let Some(assigned) = self.exercises_of_assignment(rules) {
            graded.retain(|id| assigned.contains(id));
        }
        graded
    }

    fn exercises_of_assignment<'a>(&self, rules: &'a CourseRules) -> Option<&'a [ExerciseId]> {
        let assignment = rules.assignment(self.assignment.as_deref()?)?;
        Some(&assignment.exercises)
    }
}

//! Decides which exercises a class grades.
//!
//! A class follows the exercises of its assignment, unless the instructor named exercises with
//! `--exercise`.

use jiff::Timestamp;

use crate::ClassState;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::CourseRules;

impl ClassState {
    /// Returns the exercises that count for this class under `rules`. The result may include
    /// exercises that were added to the assignment and are not graded yet.
    pub fn assigned_exercises(&self, rules: &CourseRules) -> Vec<ExerciseId> {
        match self.exercises_of_assignment(rules) {
            Some(assigned) if !self.has_named_exercises => assigned.to_vec(),
            _ => self.remaining_exercises(rules),
        }
    }

    /// Records whether the instructor has chosen the exercises of the class, or whether the
    /// assignment determines them. `named` has the values of `--exercise`.
    ///
    /// The assignment determines the exercises if `named` is empty, or has all exercises of the
    /// selected assignment.
    pub fn name_exercises(&mut self, named: &[ExerciseId], rules: &CourseRules) {
        let selected = rules.selected_assignment.as_deref();
        let is_whole_assignment = match selected.and_then(|name| rules.assignment(name)) {
            Some(assignment) => assignment.exercises.iter().all(|id| named.contains(id)),
            None => false,
        };
        self.has_named_exercises = !named.is_empty() && !is_whole_assignment;
    }

    /// Returns the exercises that this class does not grade, but would grade if it were created
    /// now. For a class without an assignment, these are the exercises that the course has released
    /// since the class was created.
    pub(crate) fn lacking_exercises(&self, rules: &CourseRules) -> Vec<ExerciseId> {
        let mut exercises = self.assigned_exercises(rules);
        if self.assignment.is_none() && !self.has_named_exercises {
            exercises.clone_from(&rules.exercises);
            exercises.retain(|id| rules.is_released(id, Timestamp::now()));
        }
        exercises.retain(|id| !self.settings.exercises.contains_key(id));
        exercises
    }

    /// Returns the graded exercises, except exercises that were removed from the class's
    /// assignment.
    fn remaining_exercises(&self, rules: &CourseRules) -> Vec<ExerciseId> {
        let mut graded: Vec<ExerciseId> = self.settings.exercises.keys().cloned().collect();
        if let Some(assigned) = self.exercises_of_assignment(rules) {
            graded.retain(|id| assigned.contains(id));
        }
        graded
    }

    /// Returns the exercises of the class's assignment in `rules`. Returns `None` if the class has
    /// no assignment, or if `rules` lack that assignment.
    fn exercises_of_assignment<'a>(&self, rules: &'a CourseRules) -> Option<&'a [ExerciseId]> {
        let assignment = rules.assignment(self.assignment.as_deref()?)?;
        Some(&assignment.exercises)
    }
}

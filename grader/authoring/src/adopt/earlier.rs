//! Gives each exercise the crates of the earlier exercises that it builds on.
//!
//! Such a crate is the student's work even if it cannot be an exercise, for example because it has
//! no tests. So the exercises that need the crate bring its starter and its solution along.

use std::collections::{BTreeMap, BTreeSet};

use super::Summary;
use super::new_exercise::NewExercise;
use moulinette_model::ids::ExerciseId;

/// Adds to each of the `exercises` the crates that it builds on, directly or not. Leaves out an
/// exercise that needs a crate of `refused`, which has the reason for each unusable exercise.
pub(super) fn attach(
    exercises: &mut Vec<NewExercise>,
    refused: &BTreeMap<ExerciseId, String>,
    summary: &mut Summary,
) {
    let needed = BTreeSet::from_iter(exercises.iter().flat_map(|it| it.earlier.clone()));
    let mut crates = BTreeMap::new();
    for exercise in exercises.iter().filter(|it| needed.contains(&it.name.id)) {
        let mut files = exercise.copies.clone();
        files.retain(|path, _| !path.starts_with("exercises/"));
        crates.insert(exercise.name.id.clone(), (files, exercise.earlier.clone()));
    }

    exercises.retain_mut(|exercise| {
        let mut pending = Vec::from_iter(std::mem::take(&mut exercise.earlier));
        while let Some(id) = pending.pop() {
            if let Some(reason) = refused.get(&id) {
                let reason = format!(
                    "it needs the students' work in `{id}`, which cannot be graded: {reason}"
                );
                summary.leave_out(&exercise.label, reason);
                return false;
            }

            if id != exercise.name.id && exercise.earlier.insert(id.clone()) {
                let (files, further) = crates[&id].clone();
                exercise.copies.extend(files);
                pending.extend(further);
            }
        }
        true
    });
}

/// Takes from `exercise` the crates of the other `adopted` exercises, which bring their own.
pub(super) fn detach(exercise: &mut NewExercise, adopted: &BTreeSet<ExerciseId>) {
    for id in exercise.earlier.intersection(adopted) {
        for folder in [format!("reference/{id}/"), format!("templates/{id}/")] {
            exercise.copies.retain(|path, _| !path.starts_with(&folder));
        }
    }
}

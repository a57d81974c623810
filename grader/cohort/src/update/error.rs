//! The reasons for which an update is refused. The class is then left as it was.

use std::path::PathBuf;

use crate::class::renumbering::ReassignedIds;
use moulinette_model::advise;
use moulinette_model::dates::AmbiguousDueDate;
use moulinette_model::ids::ExerciseId;

/// The input of a run does not fit the class that the run would change.
#[derive(Debug, thiserror::Error)]
pub enum UpdateError {
    #[error("`{dir}` holds a class that was graded with another seed; give another `--output`")]
    OtherSeed { dir: PathBuf },
    #[error("`{dir}` holds a class that was graded with other exercises; give another `--output`")]
    OtherExercises { dir: PathBuf },
    #[error(
        "{exercise} is now part of the assignment, but the class has not stored or graded it; give \
         the whole download to `cohort` again, with `{dir}` as its `--output`"
    )]
    AddedExercise { dir: PathBuf, exercise: ExerciseId },
    #[error(
        "the class was graded with other checks for {exercise}; use the same program, `--course`, \
         `extensions` setting and `tests` of the assignment, or grade again with `{command}`",
        command = advise!("cohort --output {}", dir.display())
    )]
    OtherChecks { dir: PathBuf, exercise: ExerciseId },
    #[error(
        "state {number} was graded with other checks for {exercise}, which the class has not kept; \
         choose a later state, or give a copy of your own course as it was then with `--course`"
    )]
    StateWithOtherChecks { number: u32, exercise: ExerciseId },
    #[error(
        "a budget's limit or a weight of 0 has changed in the rubric of {exercise} since the class \
         was graded; undo that edit, or apply it with `{command}`",
        command = advise!("rescore {} --apply", dir.display())
    )]
    OtherVerdictRules { dir: PathBuf, exercise: ExerciseId },
    // The inner message ends with the name of an option, which only `cohort` has.
    #[error("{0} of `cohort`")]
    AmbiguousDueDate(#[from] AmbiguousDueDate),
    #[error(transparent)]
    ReassignedIds(#[from] ReassignedIds),
}

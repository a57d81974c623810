//! The reasons for which an update is refused. The class is then left as it was.

use crate::StudentId;
use std::path::PathBuf;

use super::slips::Slip;
use crate::class::renumbering::ReassignedIds;
use crate::disk::layout::ADJUSTMENTS;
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
    #[error("{}", join_lines(.0))]
    Unconfirmed(Vec<Unconfirmed>),
    #[error(
        "the settings contradict the uploads:{}\nNo mark was changed. If the settings are right, add \
         `--confirm`.",
        String::from_iter(.0.iter().map(|slip| format!("\n  {slip}")))
    )]
    Slips(Vec<Slip>),
    #[error(
        "the marks would go into the column `{chosen}`, but the class's assignment seems to be \
         `{other}`; correct `--canvas-column`, or add `--confirm`"
    )]
    OtherColumn { chosen: String, other: String },
    #[error(
        "the mark of `{student}` was edited in grades.csv, which no export reads; give that mark in \
         adjustments.toml, or add `--confirm` to export the class's own marks"
    )]
    TypedMark { student: StudentId },
}

/// A change that is applied only with `--confirm`.
#[derive(Debug, thiserror::Error)]
pub enum Unconfirmed {
    /// The scale changes, but some adjustments were not converted to the new scale. `adjustments`
    /// has an indented line for each.
    #[error(
        "`scale` changes, but these numbers in {ADJUSTMENTS} do not:\n{lines}\nConvert them to the \
         new scale, or add `--confirm` to use them as they are.",
        lines = adjustments.join("\n")
    )]
    NewScale { adjustments: Vec<String> },
    /// The update would undo changes that were applied earlier. `changes` has an indented line for
    /// each.
    #[error(
        "this would undo changes that were applied to the class:\n{changes}\nNothing was changed. \
         To go ahead, add `--confirm`. Otherwise correct the file or the option that differs.{hint}",
        hint = point_to_rubrics(applied_rubrics)
    )]
    Undo {
        changes: String,
        /// The folder `applied-rubrics/`, which the message points to. `None` if all changes
        /// concern single students.
        applied_rubrics: Option<PathBuf>,
    },
}

fn join_lines(changes: &[Unconfirmed]) -> String {
    let lines: Vec<String> = changes.iter().map(Unconfirmed::to_string).collect();
    lines.join("\n")
}

fn point_to_rubrics(applied_rubrics: &Option<PathBuf>) -> String {
    let Some(folder) = applied_rubrics else {
        return String::new();
    };
    format!(
        " The rubrics in force are recorded in `{}`. Another assignment needs another `--output`.",
        folder.display()
    )
}

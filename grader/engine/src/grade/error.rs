//! Failures that leave a submission without a scorecard.

use std::path::PathBuf;

use crate::run::RunError;
use moulinette_course::catalog::NothingReleased;
use moulinette_model::dates::AmbiguousDueDate;
use moulinette_submission::load::LoadError;

const NAME_THE_EXERCISE: &str = "\nTo grade a single crate, name its exercise with `--exercise`.";

/// The reason why a submission has no scorecard.
#[derive(Debug, thiserror::Error)]
pub enum GradeError {
    /// The submission cannot be read.
    #[error(transparent)]
    Load(#[from] LoadError),
    /// The submission contains no exercise, and the request treats that as an error.
    #[error("cannot grade `{path}`: {reason}{}", if *names_exercise { "" } else { NAME_THE_EXERCISE })]
    Empty {
        /// The location of the submission.
        path: PathBuf,
        /// A description of what was expected and found.
        reason: String,
        /// Whether the user has named an exercise.
        names_exercise: bool,
    },
    /// No exercise of the course has been released yet.
    #[error(transparent)]
    NothingReleased(#[from] NothingReleased),
    /// An exercise has several due dates, so the late policy needs to know the assignment.
    #[error(transparent)]
    AmbiguousDueDate(#[from] AmbiguousDueDate),
    /// The host, the course or the grader failed.
    #[error(transparent)]
    Run(#[from] RunError),
}

//! Failures that leave a submission without a scorecard.

use std::path::{Path, PathBuf};

use crate::run::RunError;
use moulinette_course::catalog::NothingReleased;
use moulinette_model::dates::AmbiguousDueDate;
use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::message::Message;
use moulinette_submission::load::LoadError;

/// The reason why a submission has no scorecard.
#[derive(Debug, thiserror::Error)]
pub enum GradeError {
    /// The submission cannot be read.
    #[error(transparent)]
    Load(#[from] LoadError),
    /// The submission contains no exercise, and the request treats that as an error.
    #[error("{}", describe_empty(path, reasons, *names_exercise))]
    Empty {
        /// The location of the submission.
        path: PathBuf,
        /// The messages that name the expected and the actual contents.
        reasons: Vec<Message>,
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

/// Returns the text of [`GradeError::Empty`] in the current language.
fn describe_empty(path: &Path, reasons: &[Message], names_exercise: bool) -> String {
    let mut lines = Vec::from_iter(reasons.iter().map(translate_stored));
    let has_unread_part = reasons
        .iter()
        .any(moulinette_submission::load::is_about_ungraded_work);
    if !names_exercise && !has_unread_part {
        lines.push(tr!("submission-needs-name"));
    }

    tr!(
        "submission-is-empty",
        path = path.display(),
        reason = lines.join("\n")
    )
}

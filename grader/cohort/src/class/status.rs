//! How far the grading of a student has come.

use serde::{Deserialize, Serialize};

use crate::RemarkKind;

/// The grading status of a student.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display,
)]
#[serde(rename_all = "lowercase")]
#[display(rename_all = "lowercase")]
pub enum Status {
    /// The mark is final.
    Graded,
    /// A check was inconclusive, or waits for a completion or a crate, so the mark is a range.
    Provisional,
    /// The upload contains no exercise.
    Empty,
    /// There is no upload.
    Absent,
    /// The instructor has excused the student from the assignment.
    Excused,
    /// The checks are done, and hand marks are missing.
    Awaiting,
    /// The work is graded, but a doubt holds the mark.
    Held,
    /// The upload has not been graded yet.
    Pending,
    /// The upload could not be graded, through no fault of the student.
    Failed,
    /// Attempts with different marks have no known order, and the instructor must choose.
    Conflict,
}

impl Status {
    /// Returns whether a student with this status and these `concerns` has handed in work that got
    /// no mark because of an unsolved problem. Such a *gap* makes a run end with an error.
    pub(crate) fn is_gap(self, concerns: impl IntoIterator<Item = RemarkKind>) -> bool {
        let is_unresolved = matches!(self, Self::Pending | Self::Failed | Self::Conflict);
        is_unresolved || concerns.into_iter().any(|it| it == RemarkKind::Failed)
    }

    /// Returns whether a student with this status has a mark.
    pub(crate) fn has_mark(self) -> bool {
        matches!(self, Self::Graded | Self::Provisional | Self::Empty)
    }
}

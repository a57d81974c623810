//! The things in a class that the instructor should look at.

use serde::{Deserialize, Serialize};

/// The kind of an [`Attention`], most urgent first.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display,
)]
#[serde(rename_all = "lowercase")]
#[display(rename_all = "lowercase")]
pub enum Concern {
    /// An upload could not be read or graded, through no fault of the student.
    Failed,
    /// An upload is not graded yet.
    Pending,
    /// Uploads, identities, settings or the LMS contradict each other.
    Conflict,
    /// An upload could not be matched to a student with certainty. The roster must say whose it is.
    Unmatched,
    /// The student has uploaded files to Moodle, but has not submitted them.
    #[serde(rename = "draft")]
    Unsubmitted,
    /// Hand marks are missing.
    Awaiting,
    /// The mark is a range.
    Provisional,
    /// Work does not compile, or no test compiles with the work.
    Uncompiled,
    /// An exercise breaks the policy, and was not compiled.
    Refused,
    /// A public item of the submission gives the tests a type that the student wrote. The student
    /// controls how that type is compared, so it could pass any assertion.
    Signature,
    /// The student fails, but would pass without a cap.
    Capped,
    /// An upload contains no exercise.
    Empty,
    /// A hand mark, a comment, an adjustment or a choice is not applied, because it was made for
    /// other work, disagrees with another marker's, or has a mistake.
    Decision,
    /// The attempt that counts may not be the attempt that the student meant to be graded.
    Attempts,
    /// A submission time is missing or questionable.
    Time,
    /// The roster has a gap or a mistake.
    Roster,
    /// A teacher has entered a grade in Moodle.
    Teacher,
    /// A report leaves out the hidden checks, because the work is not due yet.
    Withheld,
    /// A part of the input had no effect, or an output that the instructor edited was moved to
    /// `kept/`.
    Ignored,
    /// A student has no upload.
    Absent,
}

/// One item in the list of things that the instructor should look at.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Attention {
    /// The kind of problem.
    pub concern: Concern,
    /// One line that says what happened and what to do. The line need not name the student.
    pub text: String,
}

impl Attention {
    /// Creates an item of the kind `concern`.
    pub(crate) fn new(concern: Concern, text: impl Into<String>) -> Self {
        Self {
            concern,
            text: text.into(),
        }
    }
}

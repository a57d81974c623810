//! The things in a class that the instructor should look at.

use serde::{Deserialize, Serialize};

use moulinette_model::locale::msg;
use moulinette_model::message::Message;

pub(crate) mod stored;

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
    #[serde(deserialize_with = "stored::one")]
    pub text: Message,
}

impl Attention {
    /// Creates an item of the kind `concern`.
    pub(crate) fn new(concern: Concern, text: Message) -> Self {
        Self { concern, text }
    }
}

/// What stands between the parts of a list.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Separator {
    Comma,
    Semicolon,
    And,
    Or,
}

/// Returns one message that lists `parts`, and that is empty if there are none.
pub(crate) fn join(parts: &[Message], separator: Separator) -> Message {
    if parts.len() <= 1 {
        return parts.first().cloned().unwrap_or_default();
    }

    // Halving keeps the nesting shallow, because only a few levels are translated.
    let (front, back) = parts.split_at(parts.len() / 2);
    let first = join(front, separator);
    let second = join(back, separator);
    match separator {
        Separator::Comma => msg!("remark-comma", first = first, second = second),
        Separator::Semicolon => msg!("joined", first = first, second = second),
        Separator::And => msg!("remark-and", first = first, second = second),
        Separator::Or => msg!("remark-or", first = first, second = second),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_model::locale::{self, Language, translate_stored};

    #[test]
    fn every_part_of_a_long_list_is_translated() {
        let list = join(&vec![msg!("remark-absent"); 12], Separator::Or);

        assert_eq!(list.text, ["no upload"; 12].join(" or "));
        let french = locale::with(Language::French, || translate_stored(&list));
        assert_eq!(french, ["aucun dépôt"; 12].join(" ou "));
    }
}

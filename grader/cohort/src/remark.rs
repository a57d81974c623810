//! The things in a class that the instructor should look at.
//!
//! A remark either informs, or is a *doubt*: see [`RemarkKind::is_doubt`]. A doubt whose answers give
//! different marks is a *question*, which holds the student's mark until the instructor answers.

use serde::{Deserialize, Serialize};

use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The kind of an [`Remark`], most urgent first.
#[derive(
    Debug,
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    clap::ValueEnum,
    derive_more::Display,
)]
#[serde(rename_all = "lowercase")]
#[display(rename_all = "lowercase")]
pub enum RemarkKind {
    /// An upload could not be read or graded, through no fault of the student.
    Failed,
    /// An upload is not graded yet.
    #[value(skip)]
    Pending,
    /// The student has no mark because of a doubt.
    #[value(skip)]
    Held,
    /// Uploads, identities, settings or the LMS contradict each other.
    Conflict,
    /// An upload could not be matched to a student with certainty. The roster must say whose it is.
    Unmatched,
    /// The student has uploaded files to Moodle, but has not submitted them.
    #[serde(rename = "draft")]
    Unsubmitted,
    /// The student may have work that was not read.
    Unread,
    /// Lateness costs points, and the submission time is not known.
    Undated,
    /// Moodle and the course disagree on how late the work is.
    Late,
    /// The submission time is earlier than the release of the assignment.
    Early,
    /// A commit claims to be on time, but no collection has seen it on time.
    Unverified,
    /// Work was pushed after the student's report was returned.
    Returned,
    /// Two students may be one person, or one team may be two.
    Identity,
    /// Hand marks are missing.
    #[value(skip)]
    Awaiting,
    /// The mark is a range.
    #[value(skip)]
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
    /// Lateness has brought the mark to 0.
    Overdue,
    /// An upload contains no exercise.
    Empty,
    /// An exercise is still the starter.
    Starter,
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

impl RemarkKind {
    /// Returns whether a remark of this kind may hold the mark of the student whom it concerns.
    pub(crate) fn is_doubt(self) -> bool {
        let concerns_work = matches!(self, Self::Failed | Self::Unsubmitted | Self::Unread);
        let concerns_person = matches!(self, Self::Conflict | Self::Unmatched | Self::Identity);
        let needs_decision = matches!(self, Self::Decision | Self::Returned);
        concerns_work || concerns_person || self.is_doubt_on_time() || needs_decision
    }

    /// Returns whether this kind of doubt matters only where lateness costs points.
    pub(crate) fn is_doubt_on_time(self) -> bool {
        matches!(
            self,
            Self::Undated | Self::Late | Self::Early | Self::Unverified
        )
    }
}

/// One item in the list of things that the instructor should look at.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Remark {
    /// The kind of problem.
    pub concern: RemarkKind,
    /// One line that says what happened and what to do. The line need not name the student.
    pub text: Message,
}

impl Remark {
    /// Creates an item of the kind `concern`.
    pub(crate) fn new(concern: RemarkKind, text: Message) -> Self {
        Self { concern, text }
    }
}

/// The separator between the parts of a list.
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
    fn every_kind_has_a_french_name() {
        use clap::ValueEnum;

        let mut kinds = RemarkKind::value_variants().to_vec();
        kinds.extend([
            RemarkKind::Pending,
            RemarkKind::Held,
            RemarkKind::Awaiting,
            RemarkKind::Provisional,
        ]);
        kinds.retain(|kind| {
            let name = msg!("class-concern", kind = kind.to_string());
            locale::with(Language::French, || translate_stored(&name)) == name.text
        });
        // These are the same word in French.
        assert_eq!(kinds, [RemarkKind::Signature, RemarkKind::Absent]);
    }

    #[test]
    fn every_part_of_a_long_list_is_translated() {
        let list = join(&vec![msg!("remark-absent"); 12], Separator::Or);

        assert_eq!(list.text, ["no upload"; 12].join(" or "));
        let french = locale::with(Language::French, || translate_stored(&list));
        assert_eq!(french, ["aucun dépôt"; 12].join(" ou "));
    }
}

//! Weighs how well one name in a download, or one student, fits one line of a roster.

use super::candidate::{Candidate, Forms};
use super::spellings::is_same_text;
use crate::{Author, Platform, Student};

mod folders;
mod lms_entries;
mod persons;

use folders::{weigh_classroom50, weigh_folder};
pub(super) use lms_entries::folded_endings;
use lms_entries::{weigh_canvas, weigh_moodle};
use persons::weigh_student;

/// The strength of the evidence that an identity, such as the author of an upload, is a given
/// person or team. The weakest comes first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    #[default]
    None,
    /// A folder's name contains an identifier or a name of this length. `Part(0)` means that only a
    /// number is the same.
    Part(usize),
    /// The names are equal apart from case, accents and punctuation. An exact name that a number or
    /// an address contradicts counts as similar too.
    Similar,
    /// Evidence that is too weak for a match, but strong enough to put any other match in doubt.
    Rival,
    /// The author's name is the student's name in any case, or is that name as the LMS rewrites it.
    /// Nothing else, such as an email address, contradicts the match.
    Name,
    /// An exact identifier.
    Id,
}

/// The evidence that an identity, such as the author of an upload, is the student on one line of
/// the roster, and the evidence that the identity is the student's team.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Fit {
    pub(super) person: Evidence,
    pub(super) team: Evidence,
}

impl Fit {
    pub(crate) fn strongest(&self) -> Evidence {
        self.person.max(self.team)
    }
}

/// An identity that is sought in a roster.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Claim<'a> {
    /// An author of an upload.
    Author(Platform, &'a Author),
    /// A student of our class who is sought in another list, such as a CSV file from an LMS.
    Student(&'a Student),
}

/// Returns how well `claim` fits each of `candidates`, the lines of the roster. A claim is an
/// identity that is sought: the author of an upload, or a student of another list.
///
/// Each platform writes names differently, and so has its own comparison. `has_groups` says that
/// Moodle uploads may be by groups.
pub(super) fn weigh(claim: Claim<'_>, candidates: &[&Candidate<'_>], has_groups: bool) -> Vec<Fit> {
    match claim {
        Claim::Author(Platform::Folders, author) => {
            // The forms of a name are its exact, lower-case and letters-and-digits-only spellings.
            let name = Forms::of(&author.name);
            candidates
                .iter()
                .map(|candidate| weigh_folder(&name, candidate))
                .collect()
        }
        Claim::Author(Platform::Classroom50, author) => {
            let username = Forms::of(&author.name);
            candidates
                .iter()
                .map(|candidate| weigh_classroom50(&username, &author.email, candidate))
                .collect()
        }
        Claim::Author(Platform::Moodle, author) => {
            // Moodle may write `Group-Full Name`, so the text after each dash is tried too.
            let endings = folded_endings(&author.name);
            candidates
                .iter()
                .map(|candidate| weigh_moodle(author, &endings, candidate, has_groups))
                .collect()
        }
        Claim::Author(Platform::Canvas, author) => weigh_canvas(author, candidates),
        Claim::Author(Platform::Gradescope, author) => {
            weigh_student(&author.to_student(Platform::Gradescope), candidates)
        }
        Claim::Student(student) => weigh_student(student, candidates),
    }
}

/// Returns whether two texts are equal and not empty.
fn known_and_equal(a: &str, b: &str) -> bool {
    !a.is_empty() && is_same_text(a, b)
}

/// Returns whether two texts contradict each other. An empty text contradicts nothing.
fn known_and_different(a: &str, b: &str) -> bool {
    !a.is_empty() && !b.is_empty() && !is_same_text(a, b)
}

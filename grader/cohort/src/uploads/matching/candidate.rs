//! A line of a roster, prepared for comparison with many names.

use super::spellings;
use crate::{Platform, Student};

/// A name or an identifier in the forms in which it is compared, strictest first.
pub(super) struct Forms<'a> {
    pub(super) exact: &'a str,
    pub(super) lower: String,
    /// The text without case, accents and punctuation.
    pub(super) folded: String,
}

impl<'a> Forms<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        Self {
            exact: text,
            lower: text.to_lowercase(),
            folded: spellings::fold_spelling(text),
        }
    }
}

/// One student of the roster, with the student's name, identifiers and team in every spelling that
/// matching compares.
pub(super) struct Candidate<'a> {
    pub(super) student: &'a Student,
    /// Whether the student is in a real team, and not in a placeholder such as `N/A`.
    pub(super) has_team: bool,
    /// The identifiers that a folder may be named after. A student without any identifier has their
    /// name here.
    pub(super) identifiers: Vec<Forms<'a>>,
    /// The name without case, accents and punctuation, in each rotation of its words. The family
    /// name may come first or last.
    pub(super) rotations: Vec<String>,
    pub(super) lower_name: String,
    pub(super) moodle_name: String,
    pub(super) canvas_name: String,
    pub(super) team: Forms<'a>,
    pub(super) moodle_team_spellings: [String; 2],
    pub(super) canvas_team: String,
}

impl<'a> Candidate<'a> {
    pub(super) fn new(student: &'a Student) -> Self {
        let mut identifiers: Vec<&str> = student.identifiers.iter().map(String::as_str).collect();
        identifiers.push(&student.lms_id);
        identifiers.push(&student.email);
        identifiers.retain(|id| !id.is_empty());
        if identifiers.is_empty() {
            identifiers.push(&student.name);
        }

        Self {
            student,
            has_team: !spellings::is_placeholder(&student.team),
            identifiers: identifiers.into_iter().map(Forms::of).collect(),
            rotations: spellings::rotations(&student.name),
            lower_name: student.name.to_lowercase(),
            moodle_name: spellings::moodle_person(&student.name),
            canvas_name: spellings::canvas_person(&student.name),
            team: Forms::of(&student.team),
            moodle_team_spellings: spellings::moodle_group(&student.team),
            canvas_team: spellings::canvas_group(&student.team),
        }
    }

    /// Returns the student's number in the LMS `platform`, or an empty string if the roster has no
    /// such number.
    ///
    /// [`Platform::Folders`] stands for an unknown platform, and so agrees with any other.
    pub(crate) fn number_on(&self, platform: Platform) -> &str {
        let origin = self.student.lms_platform;
        let is_either_unknown = origin == Platform::Folders || platform == Platform::Folders;
        if origin == platform || is_either_unknown {
            &self.student.lms_id
        } else {
            ""
        }
    }

    /// Returns whether `folded`, a name without case, accents and punctuation, is the student's
    /// name in some rotation of its words.
    pub(crate) fn has_name_like(&self, folded: &str) -> bool {
        self.rotations.iter().any(|name| name == folded)
    }

    /// Returns whether `id` is the student's `id` in the roster, login or student number.
    pub(crate) fn has_id(&self, id: &str) -> bool {
        self.student.identifiers.iter().any(|own| own == id)
    }
}

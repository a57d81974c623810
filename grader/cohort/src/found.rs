//! An upload as its download describes it, before it is read or matched with a student.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::Attention;

/// An upload that has not been read yet.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Found {
    /// The layout of its download.
    pub platform: Platform,
    /// Orders the attempts in one upload, or is 0 if they have no order. For Canvas it follows from
    /// file IDs, and also orders attempts of different uploads and downloads.
    pub sequence: u64,
    /// The files or folders that set this attempt apart from those others.
    pub version: String,
    /// The times of the authors' other attempts that the platform lists, but whose files the
    /// download lacks.
    pub unexported: Vec<Timestamp>,
    /// Remarks for the instructor.
    pub notes: Vec<Attention>,
    /// Its name in the input.
    pub name: String,
    /// Never empty.
    pub authors: Vec<Author>,
    /// The submission time, if the download gives one.
    pub submitted_at: Option<Timestamp>,
    /// Whether the LMS flags the upload as late.
    pub late: bool,
    /// A digest of all its code, graded or not, when it was first read. Empty if that is not known.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub fingerprint: String,
    /// The entries of the input that it consists of.
    #[serde(skip)]
    pub(crate) parts: Vec<Part>,
}

impl Found {
    /// Returns whether this is an entry of Moodle's blind marking, and `other` that of the same
    /// participant once their name is revealed, or the other way round.
    pub(crate) fn is_revealed_as(&self, other: &Self) -> bool {
        let ([own], [theirs]) = (&self.authors[..], &other.authors[..]) else {
            return false;
        };
        let is_from_moodle = self.platform == Platform::Moodle && other.platform == self.platform;
        is_from_moodle && own.lms_id == theirs.lms_id && own.is_anonymous() != theirs.is_anonymous()
    }

    /// Returns whether `other` is by exactly the same people.
    pub(crate) fn has_authors_of(&self, other: &Self) -> bool {
        let is_author = |author: &Author| self.authors.iter().any(|own| own.is_same(author));
        self.authors.len() == other.authors.len() && other.authors.iter().all(is_author)
    }
}

/// An entry of the input.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Part {
    pub entry: String,
    /// The name that it was uploaded under. A folder has none.
    pub file: String,
    /// Canvas's number of the file, which grows with time.
    pub file_id: Option<u64>,
    /// Whether Canvas flags it as late.
    pub late: bool,
}

/// A student or team, as the input names them. Unknown fields are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Author {
    /// The name of the person, the team or the folder.
    pub name: String,
    /// The platform's number.
    pub lms_id: String,
    /// The email address.
    pub email: String,
    /// Other ways to split the name of a Canvas entry into a name and a number.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub alternatives: Vec<Author>,
}

impl Author {
    /// With blind marking, Moodle calls everybody `Participant`.
    pub(crate) fn is_anonymous(&self) -> bool {
        self.name == "Participant"
    }

    /// Compares by address if both have one, because students can edit their names and numbers.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        if self.email.is_empty() || other.email.is_empty() {
            return self.name == other.name && self.lms_id == other.lms_id;
        }
        self.email.eq_ignore_ascii_case(&other.email)
    }
}

/// The origin of the uploads.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum Platform {
    /// One folder, git clone or archive per student.
    #[default]
    Folders,
    /// Moodle's "Download all submissions".
    Moodle,
    /// Canvas's "Download Submissions".
    Canvas,
    /// Gradescope's "Export Submissions".
    Gradescope,
    /// Classroom 50's `gh teacher download`.
    Classroom50,
}

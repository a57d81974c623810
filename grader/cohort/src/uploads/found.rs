//! An upload as its download describes it, before it is read or matched with a student.

use jiff::Timestamp;
use jiff::civil::DateTime;
use serde::{Deserialize, Serialize};

use super::git::Commit;
use crate::Remark;

/// The text between the names in [`Found::branch`]. Git allows no space in a name.
pub(crate) const NAME_SEPARATOR: &str = ", ";

/// The description of an upload that its download gives. The files are not read yet.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Found {
    /// The platform that the download is from.
    pub(crate) platform: Platform,
    /// A number that orders the attempts within one upload, or 0 if they have no known order. For
    /// Canvas, the number follows from file IDs, and also orders attempts of different uploads and
    /// downloads.
    pub(crate) sequence: u64,
    /// The names of the files or folders that tell this attempt from the other attempts in the same
    /// upload. Empty if the upload has only one attempt.
    pub(crate) version: String,
    /// The times of the authors' other attempts that the platform lists, but whose files the
    /// download lacks.
    #[serde(rename = "unexported")]
    pub(crate) unexported_times: Vec<Timestamp>,
    /// Remarks for the instructor.
    pub(crate) notes: Vec<Remark>,
    /// The name of the upload in the download.
    pub(crate) name: String,
    /// The students or the team who handed in the upload. Never empty.
    pub(crate) authors: Vec<Author>,
    /// The submission time, if the download gives one.
    pub(crate) submitted_at: Option<Timestamp>,
    /// The time of the latest file according to Moodle's zip, which names no zone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) files_time: Option<DateTime>,
    /// Whether the LMS flags the upload as late.
    pub(crate) late: bool,
    /// A digest of all code in the upload, including exercises that are not graded, from when the
    /// upload was first read. Empty if the digest is not known.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) fingerprint: String,
    /// The names of the branches and tags that have this work, separated by [`NAME_SEPARATOR`], unless
    /// the work is on the branch that counts or is checked out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) branch: Option<String>,
    /// The commit, if the upload was collected from the repository whose address is `name`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) commit: Option<Commit>,
    /// The upload's identity in Moodle, if `sync` fetched the upload.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) stamp: Option<Stamp>,
    /// The files and folders of the download that make up the upload.
    #[serde(skip)]
    pub(crate) parts: Vec<Part>,
}

impl Found {
    /// Returns whether both uploads are by the same Moodle participant.
    pub(crate) fn has_participant_of(&self, other: &Self) -> bool {
        let ([own], [theirs]) = (&self.authors[..], &other.authors[..]) else {
            return false;
        };
        let is_from_moodle = self.platform == Platform::Moodle && other.platform == self.platform;
        is_from_moodle && own.lms_id == theirs.lms_id
    }

    /// Returns whether both uploads are by the same Moodle participant, and only one of them hides
    /// the name. This happens when a teacher reveals the identities after blind marking.
    pub(crate) fn is_revealed_as(&self, other: &Self) -> bool {
        self.has_participant_of(other)
            && self.authors[0].is_anonymous() != other.authors[0].is_anonymous()
    }

    /// Returns whether `other` is by exactly the same people.
    pub(crate) fn has_authors_of(&self, other: &Self) -> bool {
        let is_author = |author: &Author| self.authors.iter().any(|own| own.is_same(author));
        self.authors.len() == other.authors.len() && other.authors.iter().all(is_author)
    }
}

/// Identifies one upload in Moodle's web services.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Stamp {
    /// The student or the group, as in `user-5` or `group-2`.
    pub owner: String,
    /// Moodle's number of the attempt, from 0. One such attempt can have many uploads.
    pub attempt: u32,
    /// A digest of the time of submission, and of the names, sizes and times of the files.
    pub digest: String,
}

/// A file or folder at the top level of a download.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Part {
    /// The name of the file or folder in the download.
    pub(crate) entry: String,
    /// The name under which the student uploaded the file. Empty for a folder.
    pub(crate) file: String,
    /// Canvas's number of the file, which grows with time.
    pub(crate) file_id: Option<u64>,
    /// Whether Canvas flags the file as late.
    pub(crate) late: bool,
}

/// A student or team, as the input names them. Unknown fields are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Author {
    /// The name of the person, the team or the folder.
    pub(crate) name: String,
    /// The number that the platform gives the author.
    pub(crate) lms_id: String,
    /// The email address.
    pub(crate) email: String,
    /// Other ways to split the name of a file in a Canvas download into the author's name and
    /// number.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) alternatives: Vec<Author>,
}

impl Author {
    /// Returns whether Moodle's blind marking hides the name. Moodle then calls everybody
    /// `Participant`.
    pub(crate) fn is_anonymous(&self) -> bool {
        self.name == "Participant"
    }

    /// Returns whether `other` is the same author. Email addresses decide if both authors have one,
    /// because students can edit their names and numbers.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        if self.email.is_empty() || other.email.is_empty() {
            return self.name == other.name && self.lms_id == other.lms_id;
        }
        self.email.eq_ignore_ascii_case(&other.email)
    }
}

/// The LMS or other platform that a download comes from.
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

impl Platform {
    /// Returns whether the uploads come from an LMS, and not from plain folders.
    pub(crate) fn is_lms(self) -> bool {
        self != Self::Folders
    }
}

//! Students and their uploads.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{Span, Timestamp};
use serde::{Deserialize, Serialize};

use super::git::Commit;
use super::work::{self, NO_UPLOAD, OtherWork, Work};
use crate::disk::layout;
use crate::{Found, Platform, Remark, RemarkKind};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::Extension;
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;

/// The maximum length of a [`StudentId`] in bytes.
const MAX_ID_BYTES: usize = 120;

/// A student's key in a class. It is safe as a file name and as part of a URL.
#[derive(
    Debug,
    Clone,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    derive_more::Display,
)]
#[serde(from = "String")]
pub struct StudentId(String);

impl StudentId {
    /// Makes an ID from any text, cut to the maximum length. Keeps letters and digits, and `.-@+`
    /// except at the start. Every other character becomes `_`.
    pub(crate) fn new(text: &str) -> Self {
        let mut id = String::new();
        for c in text[..text.floor_char_boundary(MAX_ID_BYTES)].chars() {
            let is_safe = c.is_alphanumeric() || (!id.is_empty() && ".-@+".contains(c));
            id.push(if is_safe { c } else { '_' });
        }
        Self(id)
    }

    /// Returns the ID as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<String> for StudentId {
    fn from(text: String) -> Self {
        Self::new(&text)
    }
}

/// A student of the class, or the author of an upload that matches no student of the roster. Text
/// fields are empty if their value is unknown.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Student {
    /// The student's ID: the roster's `id`, or else the LMS's number, or else the name of the
    /// upload.
    pub id: StudentId,
    /// The full name.
    pub name: String,
    /// The email address.
    pub(crate) email: String,
    /// Moodle's participant number, Canvas's user ID, Gradescope's SID or the GitHub username.
    pub(crate) lms_id: String,
    /// The platform that `lms_id` is from, or [`Platform::Folders`] if that is not known.
    pub(crate) lms_platform: Platform,
    /// All identifiers of the student: the roster's `id` as it was written, logins and student
    /// numbers.
    pub(crate) identifiers: Vec<String>,
    /// Whether the identity comes from a roster, and not from an upload.
    pub(crate) on_roster: bool,
    /// The name of the team. Its members have the same upload.
    pub(crate) team: String,
    /// The submission time of the upload that counts. In a line of a roster, this is the time that
    /// the roster gives.
    pub(crate) submitted_at: Option<Timestamp>,
    /// Calendar days added to every due date.
    pub(crate) extension_days: u16,
    /// A personal due date. It replaces each due date of the course that is earlier.
    pub(crate) due: Option<Timestamp>,
    /// The extension in `adjustments.toml`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) extension: Option<Extension>,
    /// The uploads of the student and the team, in order of arrival.
    pub(crate) attempts: Vec<Attempt>,
    /// The upload that counts; `None` for an absentee.
    pub upload: Option<Upload>,
    /// Whether this is the author of an upload that belongs to nobody on the roster. Always `false`
    /// in a class without a roster.
    #[serde(rename = "unmatched")]
    pub is_unmatched_author: bool,
    /// The names of the uploads that are probably this student's. They are suggested to the
    /// instructor for the roster's `upload` column.
    pub(crate) suggestion: BTreeSet<String>,
    /// In a synced class, the latest due date of the student and of any teammate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) last_due: Option<Timestamp>,
    /// Whether the last upload was saved in Moodle after the due date, but has only older files.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_early_files: bool,
    /// In a synced class, Moodle's own late penalty, if the student may get that penalty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) moodle_penalty: Option<MoodlePenalty>,
    /// In a synced class, the index of the student's last upload, even if it could not be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) last_synced_upload: Option<usize>,
    /// The time of a later submission than any that the class has, if a line has given one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) later_submission: Option<Timestamp>,
    /// The problems that were found while matching this student with the uploads.
    pub(crate) attention: Vec<Remark>,
}

/// The facts that decide whether Moodle deducts its own late penalty from a student's grade.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoodlePenalty {
    /// The time at which the latest attempt was opened or last saved, if Moodle counts that time as
    /// late. A new grade then gets the penalty.
    pub late_save: Option<Timestamp>,
    /// Whether Moodle has a grade for the student already.
    pub has_grade: bool,
}

impl Student {
    /// Returns the name followed by the ID, or the ID alone if the name adds nothing.
    pub(crate) fn label(&self) -> String {
        if self.name.is_empty() || self.name == self.id.as_str() {
            self.id.to_string()
        } else {
            format!("{} ({})", self.name, self.id)
        }
    }

    /// Returns whether a problem of the kind `concern` was found while matching this student with
    /// the uploads.
    pub(crate) fn has_concern(&self, concern: RemarkKind) -> bool {
        self.attention.iter().any(|item| item.concern == concern)
    }

    /// Returns the path of the instructor's scorecard, relative to the class directory.
    pub(crate) fn scorecard_path(&self) -> String {
        layout::scorecard_path(self.id.as_str())
    }

    /// Returns the path of the student's report, relative to the class directory.
    pub(crate) fn report_path(&self) -> String {
        layout::report_path(self.id.as_str())
    }

    /// Returns the [version](super::work) of the upload that counts, or [`NO_UPLOAD`].
    pub(crate) fn counted_version(&self) -> String {
        match &self.upload {
            Some(upload) => upload.version(),
            None => NO_UPLOAD.to_owned(),
        }
    }

    /// Returns the name, or the ID if the name is unknown.
    pub(crate) fn name_or_id(&self) -> &str {
        if self.name.is_empty() {
            self.id.as_str()
        } else {
            &self.name
        }
    }

    /// Returns the attempt with this `number`, from 1. Panics if there is none.
    pub(crate) fn attempt(&self, number: usize) -> &Attempt {
        &self.attempts[number - 1]
    }

    /// Returns the last attempt that is not set aside. An absentee has none.
    pub(crate) fn last_attempt(&self) -> Option<&Attempt> {
        self.attempts.iter().rfind(|attempt| !attempt.is_aside)
    }

    /// Sets `upload` and `submitted_at` from the attempt with this `number`, or else from the last
    /// attempt. `uploads` are those of the class.
    pub(crate) fn select_attempt(&mut self, number: Option<usize>, uploads: &[Upload]) {
        let counted = match number {
            Some(number) if (1..=self.attempts.len()).contains(&number) => {
                Some(self.attempt(number))
            }
            _ => self.last_attempt(),
        };

        if let Some(&attempt) = counted {
            self.upload = Some(uploads[attempt.upload].clone());
            self.submitted_at = attempt.submitted_at;
        }
    }

    /// Returns the student's due date for `exercise`: the latest date that the course, the roster or
    /// `adjustments.toml` gives. Returns `None` if the exercise has no due date.
    pub(crate) fn due_date(&self, rules: &CourseRules, exercise: &ExerciseId) -> Option<Timestamp> {
        let extension = self.extension.as_ref();
        let days = self.extension_days.max(extension.map_or(0, |it| it.days));
        let personal = self.due.max(extension.and_then(|it| it.due));

        let course_due = rules.due(exercise)?.to_zoned(rules.time_zone.clone());
        let extended = course_due.saturating_add(Span::new().days(i64::from(days)));
        personal.max(Some(extended.timestamp()))
    }

    /// Returns the latest of the student's due dates for the exercises of `catalog`.
    pub(crate) fn last_due_date(&self, catalog: &Catalog) -> Option<Timestamp> {
        let exercises = catalog.packages.keys();
        exercises
            .filter_map(|id| self.due_date(&catalog.rules, id))
            .max()
    }

    /// Returns whether the roster or `adjustments.toml` gives the student more time.
    pub(crate) fn has_extension(&self) -> bool {
        self.extension_days > 0 || self.due.is_some() || self.extension.is_some()
    }
}

/// One upload of a student, with what the [facts](crate::class::facts) say about it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Attempt {
    /// The index of the upload in the class's list of uploads.
    pub(crate) upload: usize,
    /// The submission time, if known.
    pub(crate) submitted_at: Option<Timestamp>,
    /// A later time that a roster gave for the same files.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) second_time: Option<Timestamp>,
    /// The latest time that a correction has replaced. The LMS may still show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) corrected_time: Option<Timestamp>,
    /// The time of the first download that had the upload, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) first_seen: Option<Timestamp>,
    /// Whether `submitted_at` is the time of a draft, and not of its submission.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_draft: bool,
    /// Whether `submitted_at` comes from a `[[choice]]`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_chosen_time: bool,
    /// Whether the LMS calls the upload late.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_late_in_lms: bool,
    /// Whether the attempt counts only if the instructor chooses it, like the work on another branch.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_aside: bool,
    /// Whether the last download with work of the student lacked this upload, or the collections do
    /// not select this commit.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_withdrawn: bool,
}

impl Attempt {
    /// Returns an attempt about which nothing is known yet.
    pub(crate) fn of(upload: usize) -> Self {
        Self {
            upload,
            ..Self::default()
        }
    }
}

/// The files that one student or team has handed in, as the class stores them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upload {
    /// The name of the upload in its download. For Moodle, this is `Full
    /// Name_123_assignsubmission_file`.
    pub name: String,
    /// The authors and the time of the upload, as the download gives them.
    pub(crate) found: Found,
    /// A digest of the graded sources, which names their stored copy. Empty if there is an `error`.
    pub key: String,
    /// A digest of the files that are not graded, which names their stored copy. Empty if there are
    /// no such files.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) other_files: String,
    /// The versions (digests of the files) that the upload had when it was read for other
    /// exercises, or by another release of moulinette.
    #[serde(
        rename = "earlier_keys",
        default,
        skip_serializing_if = "Vec::is_empty"
    )]
    pub(crate) earlier_versions: Vec<String>,
    /// For each exercise that the upload was read for, a digest of the graded sources, or `None` if
    /// the upload lacks the exercise.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) work: Work,
    /// For each exercise that the upload was read for, a digest of the authors' files that are not
    /// graded, such as a written answer or a PDF.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) other_work: OtherWork,
    /// The name of the authors' team, if the same authors have handed in together before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) team: Option<String>,
    /// The reason why the upload could not be read, if it could not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) error: Option<Message>,
    /// The number of the download that first brought this upload, from 1. Only downloads that
    /// brought a new upload are counted.
    #[serde(rename = "download")]
    pub(crate) download_number: u32,
    /// The number of an earlier download that may have had this upload, in an entry that was
    /// [passed over](crate::class::passed_over).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) oldest_possible_download: Option<u32>,
}

impl Upload {
    /// Returns the number of `uploads` that have sources for `exercise`.
    pub fn count_with_exercise(uploads: &[&Self], exercise: &ExerciseId) -> usize {
        let digests = uploads
            .iter()
            .filter_map(|upload| upload.work.get(exercise));
        digests.flatten().count()
    }

    /// Returns the name of the upload for display. Adds what tells this attempt from the others of
    /// that name: its commit, its branch, or the name of a file in the download.
    pub(crate) fn label(&self) -> String {
        let mut details = Vec::from_iter(self.commit().map(|it| format!("commit {:.12}", it.hash)));
        details.extend(self.found.branch.clone());
        details.extend(Some(self.found.version.clone()).filter(|it| !it.is_empty()));

        if details.is_empty() {
            return self.name.clone();
        }
        format!("{} ({})", self.name, details.join(", "))
    }

    /// Returns the commit, if the upload was collected from a repository.
    pub(crate) fn commit(&self) -> Option<&Commit> {
        self.found.commit.as_ref()
    }

    /// Returns the name of the team that the upload's authors form. A team is named after its first
    /// upload.
    pub(crate) fn team_name(&self) -> &str {
        self.team.as_deref().unwrap_or(&self.name)
    }

    /// Returns the [version](super::work) that names the upload's present contents.
    pub(crate) fn version(&self) -> String {
        work::join_keys(&self.key, &self.other_files)
    }

    /// Returns whether `version` is, or once was, the upload's version.
    pub(crate) fn has_version(&self, version: &str) -> bool {
        // Searches call this for every upload, so the version is not put together.
        let is_current = match self.key.as_str() {
            "" => version == NO_UPLOAD,
            key => work::split_version(version) == (key, self.other_files.as_str()),
        };
        is_current || self.earlier_versions.iter().any(|it| it == version)
    }

    /// Returns whether `key` is, or once was, the key of the upload's graded sources.
    pub(crate) fn has_key(&self, key: &str) -> bool {
        let mut earlier_versions = self.earlier_versions.iter();
        self.key == key || earlier_versions.any(|it| work::split_version(it).0 == key)
    }

    /// Returns whether `other` has the same graded sources and the same other files, in each
    /// exercise that both uploads were read for.
    pub(crate) fn has_same_files(&self, other: &Self) -> bool {
        self.has_same_sources(other) && work::agree(&self.other_work, &other.other_work)
    }

    fn has_same_sources(&self, other: &Self) -> bool {
        let are_both_read = !self.work.is_empty() && !other.work.is_empty();
        self.key == other.key || (are_both_read && work::agree(&self.work, &other.work))
    }

    /// Returns the first of `exercises` that the upload was not read for, because the exercise was
    /// added to the class later. The class lacks the upload's files for such an exercise.
    pub(crate) fn unread<'a>(
        &self,
        mut exercises: impl Iterator<Item = &'a ExerciseId>,
    ) -> Option<&'a ExerciseId> {
        // An upload that could not be read has no work at all.
        exercises.find(|id| !self.work.is_empty() && !self.work.contains_key(*id))
    }

    /// Returns whether `other` has this upload's name, or is from the same participant in Moodle,
    /// whose name may be spelled differently by now.
    pub(crate) fn has_author_of(&self, other: &Self) -> bool {
        self.name == other.name || self.found.has_participant_of(&other.found)
    }

    /// Returns whether this upload may be older than `other`, although it arrived later.
    pub(crate) fn may_precede(&self, other: &Self) -> bool {
        let number = other.download_number;
        self.oldest_download() < number && number < self.download_number
    }

    /// Returns the number of the oldest download that may have had this upload.
    pub(crate) fn oldest_download(&self) -> u32 {
        self.oldest_possible_download
            .unwrap_or(self.download_number)
    }

    /// Returns whether `other` is the same upload, seen in another download.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.has_same_origin(other) && self.has_same_files(other)
    }

    /// Returns whether the platform gives both uploads the same name, time and number.
    pub(crate) fn has_same_origin(&self, other: &Self) -> bool {
        let has_same_name = self.name == other.name || self.found.is_revealed_as(&other.found);
        let has_same_time = self.found.submitted_at == other.found.submitted_at;
        // Only Canvas's numbers are the same in every download.
        let has_other_number =
            self.found.platform == Platform::Canvas && self.found.sequence != other.found.sequence;
        has_same_name && has_same_time && !has_other_number
    }
}

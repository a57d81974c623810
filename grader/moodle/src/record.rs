//! Everything that Moodle has about one student, as it is read just before and after a write.

use std::collections::BTreeMap;

use jiff::Timestamp;

use crate::answers::{self, File, Grade, GradeItem, Plugin, PreviousAttempt, Status, Submission};
use crate::{Connection, SyncError};
use moulinette_cohort::Stamp;
use moulinette_cohort::export::ShownGrade;

/// The seconds by which each request for changes overlaps the previous request. Moodle dates a
/// change before it stores the change.
pub(crate) const OVERLAP: i64 = 60;

/// The state in which a marking workflow shows feedback.
pub(crate) const RELEASED: &str = "released";

/// The grades of the latest attempts. A student's status lacks the grade while the gradebook does,
/// as under blind marking, and Moodle lists grades only for the whole class.
#[derive(Debug, Default)]
pub(crate) struct Grades {
    by_attempt: BTreeMap<(u64, u32), Grade>,
    /// The time from which changes must be read next.
    since: i64,
}

impl Grades {
    /// Reads the grades that have changed since the last call.
    pub(crate) fn refresh(&mut self, moodle: &Connection) -> Result<(), SyncError> {
        // Take the time first, so that the next call sees a change made during this request.
        let asked_at = moodle.client.time();
        for grade in moodle.client.list_grades(moodle.settings.id, self.since)? {
            let key = (grade.userid, grade.attemptnumber);
            self.by_attempt.insert(key, grade);
        }
        self.since = asked_at - OVERLAP;
        Ok(())
    }

    pub(crate) fn get(&self, user: u64, attempt: u32) -> Option<&Grade> {
        self.by_attempt.get(&(user, attempt))
    }
}

/// One student's attempts, with their grades and feedback.
#[derive(Debug)]
pub(crate) struct Record {
    pub(crate) user: u64,
    pub(crate) status: Status,
    /// The grade of the latest attempt.
    latest_grade: Option<Grade>,
}

/// The comment and the files that teachers and `sync` have given one attempt.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Given {
    pub(crate) comment: String,
    pub(crate) files: Vec<File>,
}

impl Given {
    pub(crate) fn has_file(&self, name: &str) -> bool {
        self.files.iter().any(|file| file.filename == name)
    }
}

impl Record {
    /// Reads the record of `user`, and brings `grades` up to date.
    pub(crate) fn read(
        moodle: &Connection,
        grades: &mut Grades,
        user: u64,
    ) -> Result<Self, SyncError> {
        grades.refresh(moodle)?;
        Self::read_status(moodle, grades, user)
    }

    /// Like [`Self::read`], but takes `grades` as they are.
    pub(crate) fn read_status(
        moodle: &Connection,
        grades: &Grades,
        user: u64,
    ) -> Result<Self, SyncError> {
        let status = moodle.client.read_status(moodle.settings.id, user)?;
        let mut record = Self {
            user,
            status,
            latest_grade: None,
        };

        // Under blind marking, the status lacks a grade that the list has.
        let feedback = record.status.feedback.as_ref();
        let in_status = feedback.and_then(|feedback| feedback.grade.as_ref());
        let listed = grades.get(user, record.latest_attempt());
        record.latest_grade = in_status.or(listed).cloned();
        Ok(record)
    }

    /// Returns the latest attempt of the student, or of the student's group.
    pub(crate) fn latest(&self) -> Option<&Submission> {
        let last = &self.status.lastattempt;
        last.teamsubmission.as_ref().or(last.submission.as_ref())
    }

    /// Returns the number of the latest attempt, from 0.
    pub(crate) fn latest_attempt(&self) -> u32 {
        self.latest().map_or(0, |latest| latest.attemptnumber)
    }

    /// Returns the end of the student's extension, or 0.
    pub(crate) fn extension(&self) -> i64 {
        self.status.lastattempt.extensionduedate.unwrap_or(0)
    }

    /// Returns all attempts, oldest first.
    pub(crate) fn submissions(&self) -> Vec<&Submission> {
        let previous = self.status.previousattempts.iter();
        let mut all = Vec::from_iter(previous.filter_map(|it| it.submission.as_ref()));
        all.extend(self.latest());
        all.sort_by_key(|submission| submission.attemptnumber);
        all
    }

    /// Returns whether one of the attempts holds the upload with this `stamp`.
    pub(crate) fn has_upload(&self, stamp: &Stamp) -> bool {
        let mut submissions = self.submissions().into_iter();
        submissions.any(|submission| submission.stamp().as_ref() == Some(stamp))
    }

    /// Returns whether the upload with this `stamp` was removed, and a later attempt has been opened
    /// since. No other upload can then take its place.
    pub(crate) fn has_closed_without_upload(&self, stamp: &Stamp) -> bool {
        let attempt = self.find_previous(stamp.attempt);
        let submission = attempt.and_then(|attempt| attempt.submission.as_ref());
        submission.is_some_and(|it| it.owner() == stamp.owner && it.stamp().is_none())
    }

    /// Returns Moodle's record of the grade of `attempt`, which counts from 0.
    pub(crate) fn grade(&self, attempt: u32) -> Option<&Grade> {
        if attempt == self.latest_attempt() {
            return self.latest_grade.as_ref();
        }
        self.find_previous(attempt)?.grade.as_ref()
    }

    fn find_previous(&self, attempt: u32) -> Option<&PreviousAttempt> {
        let mut previous = self.status.previousattempts.iter();
        previous.find(|previous| previous.attemptnumber == attempt)
    }

    /// Returns the feedback on `attempt`, which is empty while a workflow has not released it.
    pub(crate) fn plugins(&self, attempt: u32) -> &[Plugin] {
        if attempt == self.latest_attempt() {
            return self.status.feedback.as_ref().map_or(&[], |it| &it.plugins);
        }
        let previous = self.find_previous(attempt);
        previous.map_or(&[], |previous| &previous.feedbackplugins)
    }

    /// Returns the comment and the feedback files of `attempt`.
    pub(crate) fn given(&self, attempt: u32) -> Given {
        let plugins = self.plugins(attempt);
        let comment = answers::comment_of(plugins).map(|it| it.text.clone());
        Given {
            comment: comment.unwrap_or_default(),
            files: answers::files_of(plugins).cloned().collect(),
        }
    }

    /// Returns whether a marking workflow keeps everybody from reading the feedback.
    pub(crate) fn is_unreleased(&self, moodle: &Connection) -> bool {
        moodle.settings.markingworkflow != 0 && self.status.lastattempt.gradingstatus != RELEASED
    }

    /// Returns whether the student may have a grade that no call shows. The list of grades lacks a
    /// student who joined a group after its upload, and the status may lack a grade that the
    /// gradebook does not have yet.
    pub(crate) fn may_hide_grade(&self, moodle: &Connection) -> bool {
        // The list has a member of a group only if the member has a record of this attempt.
        let own = self.status.lastattempt.submission.as_ref();
        let is_listed = !moodle.settings.has_groups()
            || own.is_some_and(|own| own.attemptnumber == self.latest_attempt());

        // In these cases the gradebook gets the grade late, and so does the status.
        let is_kept_back = moodle.settings.is_blind() || self.is_unreleased(moodle);
        !is_listed && is_kept_back && self.latest_grade.is_none()
    }

    /// Returns the grade that counts, with the student's `entry` in the gradebook.
    pub(crate) fn shown_grade(&self, moodle: &Connection, entry: &GradeItem) -> ShownGrade {
        // A reopened attempt has no grade yet, so the grade of an earlier attempt still counts.
        let latest = self.latest_attempt();
        let mut newest_first = (0..=latest).rev().filter_map(|attempt| self.grade(attempt));
        let grade = newest_first.find(|grade| grade.number().is_some());

        let is_of_earlier_attempt = grade.is_some_and(|grade| grade.attemptnumber < latest);
        let is_released = !self.is_unreleased(moodle);
        ShownGrade {
            is_of_earlier_attempt,
            ..show_grade(moodle, self.user, grade, entry, is_released)
        }
    }
}

/// Describes `grade`, the grade of the latest attempt of `user`, whose `entry` in the gradebook may
/// override it. `is_released` says that no marking workflow keeps the grade back.
pub(crate) fn show_grade(
    moodle: &Connection,
    user: u64,
    grade: Option<&Grade>,
    entry: &GradeItem,
    is_released: bool,
) -> ShownGrade {
    let grader = grade.and_then(Grade::grader);
    let saved_at = if entry.gradeisoverridden == Some(true) {
        entry.gradedategraded
    } else {
        grade.map(|grade| grade.timemodified)
    };

    let is_visible =
        is_released && !moodle.settings.is_blind() && entry.gradeishidden != Some(true);
    let has_number = grade.and_then(Grade::number).is_some();
    ShownGrade {
        user,
        grade: grade.and_then(Grade::number),
        attempt: grade.map_or(0, |grade| grade.attemptnumber),
        is_of_earlier_attempt: false,
        is_by_other: grader.is_some_and(|grader| grader != moodle.account),
        is_locked: entry.is_locked(),
        gradebook: entry.graderaw,
        is_missing_in_gradebook: has_number && is_visible && entry.graderaw.is_none(),
        graded_at: saved_at.and_then(|seconds| Timestamp::from_second(seconds).ok()),
        decimals: entry.decimals(),
    }
}

impl Connection {
    /// Reads the entry of `user` in the gradebook, which alone shows locks and overrides.
    pub(crate) fn read_entry(&self, user: u64) -> Result<GradeItem, SyncError> {
        let mut entries = self.client.read_gradebook(&self.settings, user)?;
        entries.remove(&user).ok_or_else(|| {
            SyncError::Answer(
                "the gradebook's user report does not show the grade, so a lock or an override \
                 would go unnoticed; turn on \"Show grades\" in the course's grade settings"
                    .to_owned(),
            )
        })
    }
}

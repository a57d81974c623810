//! Remembers the grades that were exported, to tell them from grades that a teacher gave in the
//! LMS.
//!
//! A grade that equals the last exported grade is ours, whoever saved it: Moodle names a teacher as
//! the grader even after a comment. An export may replace our own grade, but no other.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::disputes::{Cause, Dispute};
use crate::class::teachers_grades::convert_to_mark;
use crate::disk::sheet;
use crate::disk::storage::{self, Format, Remedy};
use crate::{CohortError, Row, StudentId};

/// The exports of one class to one LMS.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct History {
    format: Format,
    /// The history of each student, by [`LmsGrade::key`].
    lines: BTreeMap<String, LineHistory>,
}

/// A student's grade as a CSV file from the LMS shows it.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct LmsGrade {
    /// The LMS's number of the student in this assignment.
    #[serde(skip)]
    pub(super) key: String,
    /// The text in the grade's cell. The text is not a number if the student has no grade.
    pub(super) grade: String,
    /// The LMS's grade for full points.
    pub(super) maximum: f64,
    /// Whether the grade comes from the web services, which are never out of date.
    #[serde(skip)]
    pub(super) is_live: bool,
    /// The time of the last change to the grade. Only Moodle gives it.
    pub(super) graded_at: Option<Timestamp>,
    /// The time of the last change to the work. Only Moodle gives it.
    pub(super) submitted_at: Option<Timestamp>,
    /// Whether the last change to the work was that Moodle opened a new attempt.
    pub(super) is_reopened: bool,
    /// The name of the student's group, or empty.
    pub(super) group: String,
    /// Whether the grade is locked or overridden in Moodle's gradebook.
    #[serde(skip)]
    pub(super) is_locked: bool,
    /// Whether another account than ours saved the grade last. No sheet shows that.
    pub(super) is_by_other: bool,
    /// Moodle's number of the attempt that has the grade, from 0. No sheet shows that.
    pub(super) attempt: u32,
}

/// The history of the grades that were exported for one student.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct LineHistory {
    /// The student's grade in the newest CSV file from the LMS that was given so far.
    seen: Option<LmsGrade>,
    /// The grades that were exported, oldest first.
    sent: Vec<SentGrade>,
    /// The latest of `sent` that the LMS has shown.
    imported: Option<Import>,
    /// The last grade that the LMS showed. It is kept while a teacher has cleared it.
    last_grade: Option<LmsGrade>,
    /// The fact in the LMS that may contradict the student's mark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    dispute: Option<Dispute>,
}

/// An exported grade, with the LMS's maximum at the time and Moodle's number of the attempt.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
struct SentGrade {
    grade: f64,
    maximum: f64,
    attempt: u32,
}

/// The evidence that an exported grade has reached the LMS.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Import {
    /// The index of the grade in [`LineHistory::sent`].
    index: usize,
    /// The [`LmsGrade::graded_at`] with which the LMS last showed the grade.
    graded_at: Option<Timestamp>,
}

/// Whether an export may replace the grade that a student has in the LMS.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// The student has no grade, or the grade came from an export.
    Replaceable,
    /// A teacher gave the grade in the LMS.
    GivenByTeacher,
    /// The LMS shows an earlier grade of ours. Either the file is old, or a teacher has put that
    /// grade back.
    Earlier,
    /// A teacher has cleared the grade.
    Withdrawn,
    /// The CSV file from the LMS is older than a file that was given before, so the current grade
    /// is unknown.
    Outdated,
}

impl LmsGrade {
    /// Returns the grade as a number, or `None` if the student has no grade.
    pub(super) fn number(&self) -> Option<f64> {
        sheet::number(&self.grade)
    }

    /// Returns whether Canvas shows the student as excused.
    pub(super) fn is_excused(&self) -> bool {
        sheet::is_one_of(&self.grade, &["EX"])
    }

    /// Returns whether the LMS needs no export of `grade`, which is the mark of `row`. A teacher's
    /// grade can be more precise than the mark that it gives.
    pub(super) fn agrees_with(&self, grade: f64, row: &Row<'_>) -> bool {
        self.number().is_some_and(|shown| {
            shown == grade || row.mark == Some(convert_to_mark(shown, self.maximum, row.scale))
        })
    }

    /// Returns whether the grade that the LMS shows may be the grade that was `sent`. An LMS can be
    /// set to show one decimal or none, and a new maximum may or may not rescale its grades.
    fn may_stand_for(&self, sent: &SentGrade) -> bool {
        let Some(shown) = self.number() else {
            return false;
        };

        let tolerance = match self.grade.rsplit_once(['.', ',']) {
            None => 0.5,
            Some((_, decimals)) if decimals.len() == 1 => 0.05,
            Some(_) => 0.005,
        };
        let is_near = |grade: f64| (shown - grade).abs() <= tolerance + 1e-9;

        let rescaled = sent.grade * self.maximum / sent.maximum;
        self.attempt == sent.attempt && (is_near(sent.grade) || is_near(rescaled))
    }

    /// Returns whether `other` certainly comes from a CSV file that was downloaded from the LMS
    /// later than the file with this grade.
    fn is_older_than(&self, other: &Self) -> bool {
        // Reopening an attempt clears the time of the grade. So an earlier time of the grade
        // proves an older sheet only if the work is not newer.
        let precedes_grade =
            self.graded_at < other.graded_at && self.submitted_at <= other.submitted_at;

        // A student who changes groups gets the time of the new group's work, which may be earlier.
        let precedes_reopening = other.is_reopened
            && self.group == other.group
            && self.submitted_at < other.submitted_at;
        !self.is_live && (precedes_grade || precedes_reopening)
    }
}

impl History {
    /// Reads the history of exports to `file` in `dir`. Returns `None` if there is no history.
    pub(super) fn read(dir: &Path, file: &str) -> Result<Option<Self>, CohortError> {
        let path = dir.join(Self::name(file));
        Ok(storage::read_json(&path, Remedy::ForgetExports)?)
    }

    /// Stores this history beside the exported `file` in `dir`.
    pub fn save(&self, dir: &Path, file: &str) -> io::Result<()> {
        storage::write(&dir.join(Self::name(file)), &serde_json::to_vec(self)?)
    }

    fn name(file: &str) -> String {
        format!(".{file}.json")
    }

    /// Decides whether an export may replace `shown`, the grade that the LMS has for a student.
    pub(super) fn standing(&self, shown: &LmsGrade) -> Standing {
        match self.lines.get(&shown.key) {
            Some(record) => record.standing(shown),
            None => LineHistory::default().standing(shown),
        }
    }

    /// Returns the grade that was last exported for a student, unless a file downloaded from the
    /// LMS has since confirmed that the grade was imported. `shown` is the student's line in such a
    /// file, and only identifies the student.
    pub(super) fn unconfirmed(&self, shown: &LmsGrade) -> Option<f64> {
        Some(self.lines.get(&shown.key)?.unconfirmed()?.grade)
    }

    /// Takes note of `shown`, the grade that the LMS has for a student.
    pub(super) fn record_lms_grade(&mut self, shown: &LmsGrade) {
        let record = self.lines.entry(shown.key.clone()).or_default();
        let standing = record.standing(shown);
        if standing == Standing::Outdated {
            return;
        }

        let present = shown.number().map(|_| shown.clone());
        record.last_grade = record.find_withdrawn(shown).or(present);
        record.seen = Some(shown.clone());

        if standing == Standing::Replaceable
            && let Some(index) = record.find_sent(shown)
            && let Some(grade) = shown.number()
        {
            let graded_at = shown.graded_at;
            record.imported = Some(Import { index, graded_at });

            // It is now known how the LMS has rescaled or rounded the grade. A sheet only shows a
            // rounded copy.
            let sent = &mut record.sent[index];
            if shown.is_live || sent.maximum != shown.maximum {
                sent.grade = grade;
                sent.maximum = shown.maximum;
            }
        }
    }

    /// Returns the fact that `shown`, the grade of `student` in the LMS, holds and that no export
    /// accounts for.
    pub(super) fn find_dispute(&self, shown: &LmsGrade, student: &StudentId) -> Option<Dispute> {
        let record = self.lines.get(&shown.key);
        let (cause, grade) = match self.standing(shown) {
            // An old file says nothing new.
            Standing::Outdated => return record?.dispute.clone(),
            // A worksheet has the assignment's grade, and not the grade that overrides it.
            _ if shown.is_locked && !shown.is_live => (Cause::Lock, None),
            Standing::GivenByTeacher if shown.is_locked => (Cause::Override, shown.number()),
            _ if shown.is_locked => (Cause::Lock, shown.number()),
            _ if shown.is_excused() => (Cause::Excuse, None),
            Standing::GivenByTeacher => (Cause::Grade, shown.number()),
            Standing::Earlier => (Cause::EarlierGrade, shown.number()),
            Standing::Withdrawn => (Cause::Withdrawal, None),
            Standing::Replaceable => return None,
        };

        let last_sent = record.and_then(|record| record.sent.last());
        Some(Dispute {
            student: student.clone(),
            cause,
            grade,
            maximum: shown.maximum,
            graded_at: shown.graded_at,
            last_sent: last_sent.map(|sent| (sent.grade, sent.maximum)),
        })
    }

    /// Replaces the dispute of the student whose grade in the LMS is `shown`. Returns whether the
    /// dispute has changed.
    pub(super) fn set_dispute(&mut self, shown: &LmsGrade, dispute: Option<Dispute>) -> bool {
        let record = self.lines.entry(shown.key.clone()).or_default();
        let fact = |dispute: &Dispute| (dispute.cause, dispute.grade, dispute.maximum);
        let has_changed = record.dispute.as_ref().map(fact) != dispute.as_ref().map(fact);
        record.dispute = dispute;
        has_changed
    }

    pub(super) fn into_disputes(self) -> impl Iterator<Item = Dispute> {
        self.lines.into_values().filter_map(|record| record.dispute)
    }

    /// Records that `grade` is exported to the student and the attempt of `target`.
    pub(super) fn add(&mut self, target: &LmsGrade, grade: f64) {
        let record = self.lines.entry(target.key.clone()).or_default();

        // Only the instructor's decision exports a grade after a withdrawal, and that ends it.
        let seen = record.seen.as_ref();
        if seen.is_some_and(|seen| record.find_withdrawn(seen).is_some()) {
            record.last_grade = None;
        }

        let sent = SentGrade {
            grade,
            maximum: target.maximum,
            attempt: target.attempt,
        };
        if record.sent.last() != Some(&sent) {
            record.sent.push(sent);
        }
    }
}

impl LineHistory {
    fn standing(&self, shown: &LmsGrade) -> Standing {
        if self
            .seen
            .as_ref()
            .is_some_and(|seen| shown.is_older_than(seen))
        {
            return Standing::Outdated;
        }
        if self.find_withdrawn(shown).is_some() {
            return Standing::Withdrawn;
        }
        if shown.number().is_none() {
            return Standing::Replaceable;
        }

        let Some(index) = self.find_sent(shown) else {
            return Standing::GivenByTeacher;
        };
        let is_last = index + 1 == self.sent.len();
        let Some(imported) = self.imported.filter(|_| !is_last) else {
            return Standing::Replaceable;
        };

        let is_saved_since = shown.graded_at > imported.graded_at;
        match index.cmp(&imported.index) {
            // The LMS had a later grade of ours, so a teacher has chosen this grade.
            Ordering::Less if is_saved_since || shown.is_live => Standing::GivenByTeacher,
            Ordering::Less => Standing::Earlier,
            // A teacher has either added a comment, or taken the later export back.
            Ordering::Equal if is_saved_since => Standing::Earlier,
            // The later export has not reached the LMS yet.
            Ordering::Equal | Ordering::Greater => Standing::Replaceable,
        }
    }

    /// Returns the index of the last exported grade that `shown` may stand for.
    fn find_sent(&self, shown: &LmsGrade) -> Option<usize> {
        self.sent.iter().rposition(|sent| shown.may_stand_for(sent))
    }

    /// Returns the last exported grade, unless the LMS has shown that grade.
    fn unconfirmed(&self) -> Option<&SentGrade> {
        let confirmed = self.imported.map_or(0, |imported| imported.index + 1);
        self.sent.get(confirmed..)?.last()
    }

    /// Returns the grade that a teacher has cleared, if `shown` lacks such a grade.
    fn find_withdrawn(&self, shown: &LmsGrade) -> Option<LmsGrade> {
        let Some(last) = &self.last_grade else {
            return self.find_withdrawn_unseen(shown);
        };

        // The web services show the grade of an earlier attempt in place of a cleared grade.
        let is_gone = shown.number().is_none() || shown.attempt < last.attempt;

        // A sheet shows only the latest attempt, and a new attempt starts without a grade.
        let is_same_work = shown.submitted_at == last.submitted_at && !shown.is_reopened;
        (is_gone && is_same_work && !shown.is_excused()).then(|| last.clone())
    }

    /// Like [`Self::find_withdrawn`], for a grade that a killed run has sent but not read back. A
    /// teacher who has saved an empty grade since then may have cleared that grade.
    fn find_withdrawn_unseen(&self, shown: &LmsGrade) -> Option<LmsGrade> {
        let sent = self.unconfirmed()?;
        let seen = self.seen.as_ref()?;

        let is_saved_since = shown.is_by_other && !seen.is_by_other;
        (is_saved_since && shown.number().is_none()).then(|| LmsGrade {
            grade: sent.grade.to_string(),
            ..shown.clone()
        })
    }
}

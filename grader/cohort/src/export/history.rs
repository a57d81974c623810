//! Remembers the grades that were exported, to tell them from grades that a teacher gave in the
//! LMS.
//!
//! An export may replace our own earlier grade, but not a teacher's grade. A sheet does not say who
//! gave a grade, so the history keeps, for each student, the grades that we sent and the last grade
//! that a sheet showed.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::disputes::{Cause, Dispute};
use crate::storage::{self, Format, Remedy};
use crate::{CohortError, StudentId, sheet};
use moulinette_model::points::Points;

/// The exports of one class or term to one LMS.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct History {
    format: Format,
    /// The history of each student, by [`LmsGrade::key`].
    lines: BTreeMap<String, LineHistory>,
    /// The mark of each student whose grade was last sent or confirmed through the web services.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) sent_marks: BTreeMap<StudentId, Points>,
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
    /// Whether the grade in `seen` came from an export.
    is_ours: bool,
    /// The grades that were exported and have not been seen in the LMS yet, oldest first.
    sent: Vec<f64>,
    /// The exported grade that the LMS last showed. It is kept while a teacher has withdrawn it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    imported: Option<LmsGrade>,
    /// The fact in the LMS that may contradict the student's mark.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    dispute: Option<Dispute>,
}

/// Whether an export may replace the grade that a student has in the LMS.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// The student has no grade, or the grade came from an export.
    Replaceable,
    /// A teacher gave the grade in the LMS.
    Foreign,
    /// A teacher has cleared a grade that came from an export.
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

    pub(super) fn equals(&self, grade: f64) -> bool {
        self.number() == Some(grade)
    }

    /// Returns whether the grade that the LMS shows may be the exported `grade` after rounding. An
    /// LMS can be set to show one decimal or none.
    fn may_stand_for(&self, grade: f64) -> bool {
        let tolerance = match self.grade.rsplit_once(['.', ',']) {
            None => 0.5,
            Some((_, decimals)) if decimals.len() == 1 => 0.05,
            Some(_) => 0.0,
        };
        self.number()
            .is_some_and(|shown| (shown - grade).abs() <= tolerance + 1e-9)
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
        precedes_grade || precedes_reopening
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
        let record = self.lines.get(&shown.key);
        let seen = record.and_then(|record| record.seen.as_ref());
        if seen.is_some_and(|seen| shown.is_older_than(seen)) {
            return Standing::Outdated;
        }
        if record.is_some_and(|record| record.find_withdrawn(shown).is_some()) {
            return Standing::Withdrawn;
        }

        let is_ours = record.is_some_and(|record| record.accounts_for(shown));
        if shown.number().is_none() || is_ours {
            Standing::Replaceable
        } else {
            Standing::Foreign
        }
    }

    /// Returns the grade that was last exported for a student, unless a file downloaded from the
    /// LMS has since confirmed that the grade was imported. `shown` is the student's line in such a
    /// file, and only identifies the student.
    pub(super) fn unconfirmed(&self, shown: &LmsGrade) -> Option<f64> {
        self.lines.get(&shown.key)?.sent.last().copied()
    }

    /// Updates one student's history during an export, so that later exports can tell our grades
    /// from grades that a teacher gave in the LMS.
    ///
    /// `shown` is the student's grade in the CSV file that was downloaded from the LMS. `grade` is
    /// the grade that we export now, or `None` if the student's mark is not exported.
    pub(super) fn observe(&mut self, shown: &LmsGrade, grade: Option<f64>) {
        // Ignore a download that is older than the download of an earlier export, since it says
        // nothing about the current grade.
        if self.standing(shown) == Standing::Outdated {
            return;
        }
        let record = self.lines.entry(shown.key.clone()).or_default();

        // `is_ours` allows a later export to replace the shown grade. The shown grade is ours if it
        // comes from an earlier export (`accounts_for`). It is also ours if it equals the grade
        // that we export now, whoever entered it.
        let agrees = grade.is_some_and(|grade| shown.equals(grade));
        let is_imported = agrees || record.has_exported_number(shown);
        let withdrawn = record.find_withdrawn(shown);
        record.imported = withdrawn.or_else(|| is_imported.then(|| shown.clone()));
        record.is_ours = agrees || record.accounts_for(shown);
        record.seen = Some(shown.clone());

        // `sent` has the exported grades that the LMS has not shown yet, oldest first. Once the LMS
        // shows one of these grades, perhaps rounded, forget that export and all earlier exports.
        // If a forgotten grade appears again, a teacher has chosen it.
        let imported = record
            .sent
            .iter()
            .rposition(|&sent| shown.may_stand_for(sent));
        if let Some(index) = imported {
            record.sent.drain(..=index);
        }

        // Add the new export to `sent`, where it stays until the LMS shows it.
        if let Some(grade) = grade
            && !agrees
        {
            self.add(&shown.key, grade);
        }
    }

    /// Returns the fact that `shown`, the grade of `student` in the LMS, holds and that no export
    /// accounts for. `maximum` is the LMS's grade for full points.
    pub(super) fn find_dispute(
        &self,
        shown: &LmsGrade,
        student: &StudentId,
        maximum: f64,
    ) -> Option<Dispute> {
        let (cause, grade) = match self.standing(shown) {
            // An old file says nothing new.
            Standing::Outdated => return self.lines.get(&shown.key)?.dispute.clone(),
            // A worksheet has the assignment's grade, and not the grade that overrides it.
            _ if shown.is_locked => (Cause::Lock, None),
            _ if shown.is_excused() => (Cause::Excuse, None),
            Standing::Foreign => (Cause::Grade, shown.number()),
            Standing::Withdrawn => (Cause::Withdrawal, None),
            Standing::Replaceable => return None,
        };
        Some(Dispute {
            student: student.clone(),
            cause,
            grade,
            maximum,
        })
    }

    /// Replaces the dispute of the student whose grade in the LMS is `shown`. Returns whether the
    /// dispute has changed.
    pub(super) fn set_dispute(&mut self, shown: &LmsGrade, dispute: Option<Dispute>) -> bool {
        let record = self.lines.entry(shown.key.clone()).or_default();
        let has_changed = record.dispute != dispute;
        record.dispute = dispute;
        has_changed
    }

    pub(super) fn into_disputes(self) -> impl Iterator<Item = Dispute> {
        self.lines.into_values().filter_map(|record| record.dispute)
    }

    /// Returns the grade that a teacher has cleared in the LMS, if any: an earlier file from the
    /// LMS had that grade for the same work, and `shown`, from the current file, has no grade.
    pub(super) fn cleared(&self, shown: &LmsGrade) -> Option<f64> {
        let seen = self.lines.get(&shown.key)?.seen.as_ref()?;
        let is_cleared = shown.number().is_none() && seen.submitted_at == shown.submitted_at;
        if is_cleared { seen.number() } else { None }
    }

    /// Records that `grade` is exported for the student whose number in the LMS is `key`.
    pub(super) fn add(&mut self, key: &str, grade: f64) {
        let record = self.lines.entry(key.to_owned()).or_default();

        // Only the instructor's decision exports a grade after a withdrawal, and that ends it.
        let seen = record.seen.as_ref();
        if seen.is_some_and(|seen| record.find_withdrawn(seen).is_some()) {
            record.imported = None;
        }

        if record.sent.last() != Some(&grade) {
            record.sent.push(grade);
        }
    }
}

impl LineHistory {
    /// Returns the exported grade that the LMS last showed. A stored history may have that grade
    /// only in `seen`.
    fn last_imported(&self) -> Option<&LmsGrade> {
        let seen = self.seen.as_ref().filter(|_| self.is_ours);
        let imported = self.imported.as_ref().or(seen);
        imported.filter(|grade| grade.number().is_some())
    }

    /// Returns whether `shown` has the number of an export, even if a teacher has saved it again.
    fn has_exported_number(&self, shown: &LmsGrade) -> bool {
        let imported = self.last_imported();
        let is_unchanged = imported.is_some_and(|imported| imported.number() == shown.number());
        is_unchanged || self.sent.iter().any(|&sent| shown.may_stand_for(sent))
    }

    /// Returns the exported grade that a teacher has cleared, if `shown` lacks such a grade.
    fn find_withdrawn(&self, shown: &LmsGrade) -> Option<LmsGrade> {
        let Some(imported) = self.last_imported() else {
            return self.find_withdrawn_unseen(shown);
        };

        // The web services show the grade of an earlier attempt in place of a cleared grade.
        let is_gone = shown.number().is_none() || shown.attempt < imported.attempt;

        // A sheet shows only the latest attempt, and a new attempt starts without a grade.
        let is_same_work = shown.submitted_at == imported.submitted_at && !shown.is_reopened;
        (is_gone && is_same_work && !shown.is_excused()).then(|| imported.clone())
    }

    /// Like [`Self::find_withdrawn`], for a grade that a killed run has sent but not read back. A
    /// teacher who has saved an empty grade since then may have cleared that grade.
    fn find_withdrawn_unseen(&self, shown: &LmsGrade) -> Option<LmsGrade> {
        let sent = self.sent.last()?;
        let seen = self.seen.as_ref()?;

        let is_saved_since = shown.is_by_other && !seen.is_by_other;
        (is_saved_since && shown.number().is_none()).then(|| LmsGrade {
            grade: sent.to_string(),
            ..shown.clone()
        })
    }

    /// Returns whether `shown`, the student's grade in the LMS, came from one of our exports. That
    /// is so in two cases:
    ///
    /// - The grade was exported, and has not been seen in the LMS before.
    /// - The previous file from the LMS had the same grade, and that grade came from an export.
    fn accounts_for(&self, shown: &LmsGrade) -> bool {
        if shown.is_by_other {
            return false;
        }
        if self.sent.iter().any(|&sent| shown.may_stand_for(sent)) {
            return true;
        }
        let Some(seen) = &self.seen else {
            return false;
        };

        // A comment also changes the time. But after a later export, a new time with the old grade
        // may mean that a teacher took that export back.
        let may_be_restored = !self.sent.is_empty() && seen.graded_at != shown.graded_at;
        self.is_ours && seen.number() == shown.number() && !may_be_restored
    }
}

//! Facts in the LMS that may contradict a student's mark: a grade that a teacher gave or cleared
//! there, a lock, an override or an excuse.
//!
//! A teacher's grade in Moodle normally [becomes the mark](crate::class::teachers_grades), which
//! settles such a *dispute*. Until a dispute is settled, the class lists the student, and the
//! student gets no grade.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::read_disputes;
use crate::class::teachers_grades::convert_to_mark;
use crate::decisions::adjustments;
use crate::{Class, CohortError, Remark, RemarkKind, Row, Status, StudentId};
use moulinette_model::exact::Exact;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;

/// A fact about one student in the LMS that did not come from an export.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Dispute {
    pub(crate) student: StudentId,
    #[serde(default)]
    pub(super) cause: Cause,
    /// The grade that counts in the LMS, from 0 to `maximum`. `None` if there is no grade, or if
    /// the LMS does not show it.
    pub(super) grade: Option<f64>,
    /// The LMS's grade for full points.
    pub(crate) maximum: f64,
    /// The time at which the grade was last saved, if the LMS gives it.
    pub(crate) graded_at: Option<Timestamp>,
    /// The grade that was last exported, with its maximum.
    pub(crate) last_sent: Option<(f64, f64)>,
}

/// The kind of a [`Dispute`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Cause {
    /// A teacher gave the grade.
    #[default]
    Grade,
    /// A teacher gave the grade in Moodle's gradebook.
    Override,
    /// The LMS shows an earlier grade of ours, which a teacher may have put back.
    EarlierGrade,
    /// A teacher cleared the grade.
    Withdrawal,
    /// Moodle's gradebook keeps a grade from changing, and that grade is ours or unknown.
    Lock,
    /// The student is excused in Canvas.
    Excuse,
}

impl Dispute {
    /// Returns the grade, if a teacher has certainly chosen it.
    pub(crate) fn teachers_grade(&self) -> Option<f64> {
        let is_chosen = matches!(self.cause, Cause::Grade | Cause::Override);
        self.grade.filter(|_| is_chosen)
    }

    /// Returns whether the instructor need not decide anything, given the student's `row` of
    /// grades. That is so if the class excuses the student, or agrees with the LMS's grade. If that
    /// grade is unknown, an adjustment must set the mark.
    pub(crate) fn is_settled(&self, row: &Row<'_>) -> bool {
        if row.status == Status::Excused {
            return true;
        }
        // An adjustment may be older than a withdrawal, so only exporting anyway overrules that.
        if self.cause == Cause::Withdrawal {
            return row.status == Status::Absent;
        }
        let Some(grade) = self.grade else {
            return row.is_set_by_hand;
        };

        // An absentee has no mark, so a grade of 0 contradicts nothing.
        let is_zero_for_absence = row.status == Status::Absent && grade == 0.0;
        is_zero_for_absence || row.has_grade(grade, self.maximum)
    }

    /// Returns a remark unless the dispute is settled. The remark comes with the index of the
    /// student in `rows`.
    pub(crate) fn review(&self, rows: &[Row<'_>]) -> Option<(usize, Remark)> {
        let index = rows.iter().position(|row| row.student.id == self.student)?;
        if self.is_settled(&rows[index]) {
            return None;
        }
        let text = self.describe(&rows[index]);
        Some((index, Remark::new(RemarkKind::Conflict, text)))
    }

    /// Returns the fact, with the ways to settle it for the student with this `row`.
    pub(super) fn describe(&self, row: &Row<'_>) -> Message {
        let keep = match self.grade {
            Some(grade) => advise_on_keeping(grade, self.maximum, row),
            None => msg!("remark-set-mark"),
        };
        let remedy = match self.cause {
            Cause::Grade => msg!("remark-keep-or-correct", keep = keep),
            Cause::EarlierGrade => msg!("remark-keep-or-overwrite", keep = keep),
            Cause::Lock | Cause::Override => {
                msg!("remark-keep-or-unlock", keep = keep)
            }
            Cause::Withdrawal => msg!("remark-send-or-excuse"),
            Cause::Excuse => msg!("remark-excuse-or-keep", keep = keep),
        };
        msg!("joined", first = self.describe_fact(), second = remedy)
    }

    /// Returns the fact alone.
    fn describe_fact(&self) -> Message {
        let maximum = self.maximum.to_string();
        match (self.cause, self.grade) {
            (Cause::Grade, Some(grade)) => {
                msg!(
                    "remark-saved-grade",
                    grade = format!("{grade:.2}"),
                    maximum = maximum
                )
            }
            (Cause::EarlierGrade, _) => {
                msg!("remark-earlier-grade")
            }
            (Cause::Lock | Cause::Override, Some(grade)) => msg!(
                "remark-locked-grade",
                grade = format!("{grade:.2}"),
                maximum = maximum
            ),
            (Cause::Grade | Cause::Lock | Cause::Override, None) => {
                msg!("remark-unknown-locked-grade")
            }
            (Cause::Withdrawal, _) => msg!("remark-cleared-grade"),
            (Cause::Excuse, _) => msg!("remark-excused-in-canvas"),
        }
    }
}

/// Says how to make the mark of `row` agree with `grade`, which the LMS has out of `maximum`.
pub(super) fn advise_on_keeping(grade: f64, maximum: f64, row: &Row<'_>) -> Message {
    let mark = convert_to_mark(grade, maximum, row.scale).number();
    msg!("remark-keep-grade", mark = mark.to_string())
}

impl Class {
    /// Returns the students whose recorded mark does not settle a dispute with the LMS.
    ///
    /// # Errors
    ///
    /// Fails if the record of earlier exports cannot be read.
    pub fn list_lms_conflicts(
        &self,
        rules: &CourseRules,
    ) -> Result<BTreeSet<StudentId>, CohortError> {
        // A mistake in the adjustments must not stop the markers, and settles nothing.
        let decisions = adjustments::parse(self, rules.scale).unwrap_or_default();

        let mut ids = BTreeSet::new();
        for dispute in read_disputes(&self.dir, None)? {
            let mut students = self.state.students.iter();
            let student = students.find(|it| it.id == dispute.student);
            let outcome = self.state.marks.get(&dispute.student);
            let (Some(student), Some(outcome)) = (student, outcome) else {
                continue;
            };

            let row = Row {
                is_set_by_hand: adjustments::sets_mark(self, &decisions, student, outcome.attempt),
                ..Row::recorded(student, outcome, rules)
            };
            if !dispute.is_settled(&row) {
                ids.insert(student.id.clone());
            }
        }
        Ok(ids)
    }
}

impl Row<'_> {
    /// Returns whether the student's mark corresponds to `grade`, which is out of `maximum`.
    pub fn has_grade(&self, grade: f64, maximum: f64) -> bool {
        let Some(mark) = self.mark else {
            return false;
        };
        if mark == convert_to_mark(grade, maximum, self.scale) {
            return true;
        }

        // A mark can exceed the scale. Canvas accepts such a grade, but Moodle gets its maximum.
        let maximum = Exact::decimal(maximum);
        let to_grade = |mark| self.scale.convert(mark, self.pass_mark, &maximum).number();
        grade == to_grade(mark) || grade == to_grade(mark.min(self.scale.maximum()))
    }
}

//! Facts in the LMS that may contradict a student's mark: a grade that a teacher gave there, a
//! lock, an override or an excuse.
//!
//! The rule is the same for every way of reading the LMS. Until the instructor has settled such a
//! *dispute*, the class lists the student, and the student gets no total for the term.

use serde::{Deserialize, Serialize};

use crate::{Attention, Concern, Row, Status, StudentId};
use moulinette_model::exact::Exact;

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
    pub(super) maximum: f64,
}

/// The kind of a [`Dispute`].
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Cause {
    /// A teacher gave the grade.
    #[default]
    Grade,
    /// The grade is locked or overridden in Moodle's gradebook.
    Lock,
    /// The student is excused in Canvas.
    Excuse,
}

impl Dispute {
    /// Returns whether the instructor need not decide anything, given the student's `row` of
    /// grades. That is so if the class excuses the student, or agrees with the LMS's grade. If that
    /// grade is unknown, an adjustment must set the mark.
    pub(crate) fn is_settled(&self, row: &Row<'_>) -> bool {
        if row.status == Status::Excused {
            return true;
        }
        let Some(grade) = self.grade else {
            return row.is_set_by_hand;
        };
        let Some(mark) = row.mark else {
            // A term counts an absence as 0.
            return row.status == Status::Absent && grade == 0.0;
        };

        // A mark can exceed the scale. Canvas accepts such a grade, but Moodle gets its maximum.
        let maximum = Exact::decimal(self.maximum);
        let to_grade = |mark| row.scale.convert(mark, row.pass_mark, &maximum).number();
        grade == to_grade(mark) || grade == to_grade(mark.min(row.scale.maximum()))
    }

    /// Returns a remark unless the dispute is settled. The remark comes with the index of the
    /// student in `rows`.
    pub(crate) fn review(&self, rows: &[Row<'_>]) -> Option<(usize, Attention)> {
        let index = rows.iter().position(|row| row.student.id == self.student)?;
        if self.is_settled(&rows[index]) {
            return None;
        }
        Some((index, Attention::new(Concern::Conflict, self.describe())))
    }

    /// Returns the fact, with the ways to settle it.
    pub(super) fn describe(&self) -> String {
        let maximum = self.maximum;
        match (self.cause, self.grade) {
            (Cause::Grade, Some(grade)) => format!(
                "the LMS has the grade {grade:.2} of {maximum}, which was not exported from here; \
                 adjust the mark to keep it, or clear it in the LMS and export again"
            ),
            (Cause::Lock, Some(grade)) => format!(
                "Moodle's gradebook has the locked or overridden grade {grade:.2} of {maximum}; \
                 adjust the mark to keep it, or undo that in Moodle and export again"
            ),
            (Cause::Grade | Cause::Lock, None) => {
                "the grade is locked or overridden in Moodle's gradebook, and may differ from the \
                 mark; set the mark with an adjustment, or undo that in Moodle and export again"
                    .to_owned()
            }
            (Cause::Excuse, _) => {
                "excused in Canvas; excuse the student here too, or set the mark with an adjustment"
                    .to_owned()
            }
        }
    }
}

//! Grades that a teacher gave in the LMS, and that differ from our marks.
//!
//! Such a grade is never overwritten silently. The student is listed for attention until the mark
//! or the grade changes.

use serde::{Deserialize, Serialize};

use crate::{Attention, Concern, Row, StudentId};
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

/// A grade in the LMS that kept a student's mark from being exported.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Dispute {
    pub(crate) student: StudentId,
    /// The grade in the LMS, from 0 to `maximum`.
    pub(super) grade: f64,
    /// The LMS's grade for full points.
    pub(super) maximum: f64,
}

impl Dispute {
    /// Returns whether exporting `mark` would give another grade than the LMS has. `mark` and
    /// `pass_mark` are on `scale`.
    pub(crate) fn contradicts(&self, mark: Points, scale: Scale, pass_mark: Points) -> bool {
        let maximum = Exact::decimal(self.maximum);
        let to_grade = |mark| scale.convert(mark, pass_mark, &maximum).number();

        // A mark can exceed the scale. Canvas accepts such a grade, but Moodle gets its maximum.
        let grade_in_canvas = to_grade(mark);
        let grade_in_moodle = to_grade(mark.min(scale.maximum()));
        self.grade != grade_in_canvas && self.grade != grade_in_moodle
    }

    /// Returns a remark if the student's mark in `rows` still differs from the grade in the LMS.
    /// The remark comes with the index of the student in `rows`.
    pub(crate) fn review(&self, rows: &[Row<'_>]) -> Option<(usize, Attention)> {
        let index = rows.iter().position(|row| row.student.id == self.student)?;
        let row = &rows[index];
        if !self.contradicts(row.mark?, row.scale, row.pass_mark) {
            return None;
        }

        let text = format!(
            "the LMS's last sheet had the grade {:.2} of {}, which was not exported from here; adjust the mark \
             to keep it, or export with `--export-anyway overwrite`",
            self.grade, self.maximum
        );
        Some((index, Attention::new(Concern::Conflict, text)))
    }
}

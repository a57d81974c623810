//! The grades that teachers gave in the LMS, which stay listed until the mark or the grade changes.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{GRADEBOOK, History, Review, WORKSHEET};
use crate::{Attention, CohortError, Concern, Row, StudentId};
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

/// A grade in the LMS that kept a student's mark from being exported.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Dispute {
    pub student: StudentId,
    pub grade: f64,
    /// The LMS's grade for full points.
    pub maximum: f64,
}

impl Dispute {
    /// Reads the disputes of the class in `dir`, apart from those with an LMS whose sheet `review`
    /// has.
    pub fn recall(dir: &Path, review: Option<&Review>) -> Result<Vec<Self>, CohortError> {
        let has_worksheet = review.is_some_and(|review| review.worksheet.is_some());
        let has_gradebook = review.is_some_and(|review| review.gradebook.is_some());

        let mut disputes = Vec::new();
        for (file, is_given) in [(WORKSHEET, has_worksheet), (GRADEBOOK, has_gradebook)] {
            if !is_given && let Some(history) = History::read(dir, file)? {
                disputes.extend(history.into_disputes());
            }
        }
        Ok(disputes)
    }

    /// Returns whether `mark`, which is on `scale` like `pass_mark`, gives another grade.
    pub fn contradicts(&self, mark: Points, scale: Scale, pass_mark: Points) -> bool {
        // Moodle gets no grade above its maximum, but Canvas does.
        let maximum = Exact::decimal(self.maximum);
        [mark, mark.min(scale.maximum())]
            .into_iter()
            .all(|mark| scale.convert(mark, pass_mark, &maximum).number() != self.grade)
    }

    /// Returns the index of the student among `rows` and a remark, if their mark still differs.
    pub fn review(&self, rows: &[Row<'_>]) -> Option<(usize, Attention)> {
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

//! Facts in the LMS that may contradict a student's mark: a grade that a teacher gave or cleared
//! there, a lock, an override or an excuse.
//!
//! The rule is the same for every way of reading the LMS. Until the instructor has settled such a
//! *dispute*, the class lists the student, and the student gets no total for the term.

use serde::{Deserialize, Serialize};

use crate::{Attention, Concern, Row, Status, StudentId};
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;

/// Describes a [`Cause::Withdrawal`].
pub(super) const WITHDRAWN: &str = "the grade that was sent has been cleared in the LMS";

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
    /// A teacher cleared the grade that was exported.
    Withdrawal,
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
        // An adjustment may be older than a withdrawal, so only exporting anyway overrules that.
        if self.cause == Cause::Withdrawal {
            return row.status == Status::Absent;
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
        let text = self.describe(&rows[index]);
        Some((index, Attention::new(Concern::Conflict, text)))
    }

    /// Returns the fact, with the ways to settle it for the student with this `row`.
    pub(super) fn describe(&self, row: &Row<'_>) -> String {
        let keep = match self.grade {
            Some(grade) => advise_on_keeping(grade, self.maximum, row),
            None => "set the mark with an adjustment".to_owned(),
        };
        let remedy = match self.cause {
            Cause::Grade => {
                format!("{keep}; otherwise clear the grade in the LMS, and send the grades again")
            }
            Cause::Lock => {
                format!("{keep}; otherwise undo that in Moodle, and send the grades again")
            }
            Cause::Withdrawal => "to send a grade all the same, add `--export-anyway overwrite`; \
                otherwise enter a grade in the LMS, or excuse the student"
                .to_owned(),
            Cause::Excuse => format!("excuse the student here too, or {keep}"),
        };
        format!("{}; {remedy}", self.describe_fact())
    }

    /// Returns the fact alone.
    pub(crate) fn describe_fact(&self) -> String {
        let maximum = self.maximum;
        match (self.cause, self.grade) {
            (Cause::Grade, Some(grade)) => {
                format!("the LMS has the grade {grade:.2} of {maximum}, which somebody saved there")
            }
            (Cause::Lock, Some(grade)) => format!(
                "Moodle's gradebook has the locked or overridden grade {grade:.2} of {maximum}"
            ),
            (Cause::Grade | Cause::Lock, None) => {
                "the grade is locked or overridden in Moodle's gradebook, and may differ from the mark"
                    .to_owned()
            }
            (Cause::Withdrawal, _) => WITHDRAWN.to_owned(),
            (Cause::Excuse, _) => "excused in Canvas".to_owned(),
        }
    }
}

/// Says how to make the mark of `row` agree with `grade`, which the LMS has out of `maximum`.
pub(super) fn advise_on_keeping(grade: f64, maximum: f64, row: &Row<'_>) -> String {
    match find_mark(grade, maximum, row).map(Points::number) {
        Some(mark) if row.is_total => format!("to keep that grade, bring the total to {mark}"),
        Some(mark) => format!("to keep that grade, add an adjustment with `mark = {mark}`"),
        None => format!(
            "no mark out of {} gives exactly that grade, so round the grade in the LMS to keep it",
            row.scale.maximum().number()
        ),
    }
}

/// Returns a mark on the scale of `row` that gives `grade` out of `maximum`, if there is one.
fn find_mark(grade: f64, maximum: f64, row: &Row<'_>) -> Option<Points> {
    let full_mark = row.scale.maximum();
    let nearest = Points::rounded(grade / maximum * full_mark.number());

    // Near the pass mark, a grade is not rounded to the nearest hundredth.
    let step = Points::from_hundredths(1);
    let candidates = [nearest, nearest.less(step), nearest.plus(step)];

    let maximum = Exact::decimal(maximum);
    let gives_grade = |mark| row.scale.convert(mark, row.pass_mark, &maximum).number() == grade;
    candidates
        .into_iter()
        .find(|&mark| mark <= full_mark && gives_grade(mark))
}

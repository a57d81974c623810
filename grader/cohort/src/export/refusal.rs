//! The reasons for which a student gets no grade in the LMS.

use super::Withheld;
use crate::{Row, Status, StudentId};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The reason why a student's line in a CSV file from the LMS gets no mark.
#[derive(Debug, thiserror::Error)]
pub(super) enum Refusal {
    #[error("no upload matches")]
    NoUpload,
    #[error("several students match ({}); tell them apart in a roster", ids.join(", "))]
    SeveralStudents { ids: Vec<String> },
    /// The student has no mark, for the reason in `grades.csv`.
    #[error("{reason}")]
    NoMark { reason: String },
    /// A doubt holds the student's mark.
    #[error("{reason}; the mark is held")]
    Held { reason: String },
    /// The student is absent, and may still hand in work.
    #[error(
        "no upload; an absentee gets 0 after the late period, or with `--accept absent` of `rescore`"
    )]
    LatePeriod,
    /// The student is absent, but only the instructor can say that there is no work.
    #[error(
        "{reason}; to send a 0, settle the remarks and give `rescore` the option `--accept absent`"
    )]
    Absent { reason: String },
    #[error("the class has no upload, but the LMS shows a submission; grade a new download")]
    UnreadSubmission,
    #[error("{advice}, or add `--export-anyway {kind}`", advice = explain(*kind))]
    Withheld { kind: Withheld },
    #[error("{}", describe_foreign_grade(*old, *new, advice))]
    ForeignGrade { old: f64, new: f64, advice: Message },
    #[error(
        "{}; to send a grade all the same, add `--export-anyway overwrite`",
        msg!("remark-cleared-grade")
    )]
    Withdrawn,
    #[error("{}", msg!("remark-outdated-sheet"))]
    OutdatedSheet { student: StudentId },
    #[error("{}", describe_leftover_grade(*grade))]
    LeftoverGrade { student: StudentId, grade: f64 },
    #[error("the attempt was reopened and is still empty; a grade could use it up")]
    Reopened,
    #[error("{}", msg!("remark-group-reopened"))]
    GroupReopened { student: StudentId },
    #[error("it is locked in Moodle")]
    Locked,
    #[error("the student is excused")]
    Excused,
    #[error(
        "the upload is that of the group `{group}`, which the student is not in; grade the class with this \
         worksheet as `--roster`"
    )]
    OtherGroup { group: String },
}

/// Says that the grade `old` in the LMS keeps the grade `new` from being sent.
pub(super) fn describe_foreign_grade(old: f64, new: f64, advice: &Message) -> Message {
    msg!(
        "remark-foreign-grade",
        old = format!("{old:.2}"),
        new = format!("{new:.2}"),
        advice = advice.clone()
    )
}

/// Says that the LMS still has our `grade` for a student who should have none.
pub(super) fn describe_leftover_grade(grade: f64) -> Message {
    msg!("remark-leftover-grade", grade = format!("{grade:.2}"))
}

/// Says why a mark is left out of an export for the reason `kind`, and what the instructor can do
/// about it.
fn explain(kind: Withheld) -> &'static str {
    match kind {
        Withheld::Provisional => "the mark is provisional; grades.csv says what to do",
        Withheld::Unsubmitted => "the upload was not submitted; ask the student",
        Withheld::Late => {
            "the mark has a late deduction, but Moodle shows the work as on time; check the due date, the \
             extensions and `--time-zone`"
        }
        Withheld::Overwrite => "the LMS has another grade; adjust the mark",
    }
}

/// Returns the refusal for a student who has no mark.
pub(super) fn describe_lack_of_mark(row: &Row<'_>) -> Refusal {
    let reason = row.reason.to_string();
    match row.status {
        Status::Held => Refusal::Held { reason },
        _ => Refusal::NoMark { reason },
    }
}

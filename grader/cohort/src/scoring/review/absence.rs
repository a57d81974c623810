//! Decides from when an absentee goes to the LMS as 0.

use jiff::Timestamp;

use super::{holds, review_ignored_paths};
use crate::class::collected::Period;
use crate::scoring::entry::Scorer;
use crate::{ClassState, Concern, Row, Status, Student};
use moulinette_score::late;

/// Returns the time after which the absentee of `row` goes to the LMS as 0. Returns `None` for any
/// other student, and if only the instructor can decide.
pub(super) fn find_time_of_zero(scorer: &Scorer<'_>, row: &Row<'_>) -> Option<Timestamp> {
    let student = row.student;
    let is_absent = row.status == Status::Absent && student.attempts.is_empty();
    if !is_absent || !holds::list_doubts(row).is_empty() {
        return None;
    }
    if row.accepted.contains(&Concern::Absent) {
        return Some(Timestamp::MIN);
    }

    // Any other remark may be the reason why the student seems absent.
    let has_other_remark = row.attention.iter().any(|it| it.concern != Concern::Absent);
    let may_own_upload = row.accepted.contains(&Concern::Unmatched);
    if has_other_remark || may_own_upload || scorer.classmates.has_unmatched_upload {
        return None;
    }

    // The student may have pushed since the last collection.
    let period = scorer.class.state.period_of(student);
    if period.is_some_and(|it| it < Period::Closed) && !row.accepted.contains(&Concern::Failed) {
        return None;
    }

    late::find_end_of_period(
        &scorer.catalog.rules,
        find_last_due_of_team(scorer, student)?,
    )
}

/// Returns the last due date of `student` and their teammates, who can still hand in the student's
/// work. Returns `None` if an exercise has no due date.
pub(super) fn find_last_due_of_team(scorer: &Scorer<'_>, student: &Student) -> Option<Timestamp> {
    let mut members = vec![student];
    members.extend(scorer.classmates.team_of(student));

    let rules = &scorer.catalog.rules;
    let mut last_due = Timestamp::MIN;
    for member in members {
        for id in scorer.catalog.packages.keys() {
            last_due = last_due.max(member.due_date(rules, id)?);
        }
    }
    Some(last_due)
}

/// Returns whether the class has an upload or a loose file that belongs to no student, and that the
/// instructor has not accepted as such.
pub(super) fn has_unmatched_upload(state: &ClassState) -> bool {
    let loose_files = review_ignored_paths(state);
    let mut authors = state.students.iter().filter(|it| it.is_unmatched_author);

    loose_files.is_some_and(|remark| !state.is_accepted(None, &remark))
        || authors.any(|author| is_unmatched(state, author))
}

/// Returns whether `student` has a remark on an unmatched upload that is not accepted.
pub(super) fn is_unmatched(state: &ClassState, student: &Student) -> bool {
    student.attention.iter().any(|remark| {
        remark.concern == Concern::Unmatched && !state.is_accepted(Some(student), remark)
    })
}

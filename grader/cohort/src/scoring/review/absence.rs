//! Decides from when an absentee goes to the LMS as 0.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::review_ignored_paths;
use crate::class::collected::Period;
use crate::scoring::entry::Scorer;
use crate::{ClassState, RemarkKind, Row, Status, Student, StudentId};
use moulinette_score::late;

/// Returns the time after which the absentee of `row` goes to the LMS as 0. Returns `None` for any
/// other student, and if only the instructor can decide. `row` must have no open question.
pub(super) fn find_time_of_zero(scorer: &Scorer<'_>, row: &Row<'_>) -> Option<Timestamp> {
    let student = row.student;
    let is_absent = row.status == Status::Absent && student.last_attempt().is_none();
    if !is_absent {
        return None;
    }
    if row.accepted.contains(&RemarkKind::Absent) {
        return Some(Timestamp::MIN);
    }

    // Any other remark may be the reason why the student seems absent.
    let has_other_remark = row
        .attention
        .iter()
        .any(|it| it.concern != RemarkKind::Absent);
    let may_own_upload = row.accepted.contains(&RemarkKind::Unmatched);
    if has_other_remark || may_own_upload || suggests_missing_work(scorer, student) {
        return None;
    }

    let end = find_end_of_late_period(scorer, student)?;
    let has_looked = match scorer.class.state.period_of(student) {
        Some(period) => period == Period::Closed || row.accepted.contains(&RemarkKind::Failed),
        None => has_download_after(scorer, end),
    };
    has_looked.then_some(end)
}

/// Returns whether the rest of the class suggests that `student` has work which the class lacks.
pub(super) fn suggests_missing_work(scorer: &Scorer<'_>, student: &Student) -> bool {
    let classmates = &scorer.classmates;
    classmates.has_unmatched_upload || classmates.in_absent_groups.contains(&student.id)
}

/// Returns the students of each group of several in which nobody has work. An LMS can limit a
/// download to one group.
pub(super) fn list_absent_groups(state: &ClassState) -> BTreeSet<&StudentId> {
    let lines = state.roster.iter().flat_map(|roster| &roster.lines);
    let lines = lines.filter(|line| !line.group.is_empty());
    let group_names = BTreeMap::from_iter(lines.map(|line| (&line.student.id, &line.group)));

    let mut groups: BTreeMap<&String, Vec<&Student>> = BTreeMap::new();
    for student in &state.students {
        if let Some(name) = group_names.get(&student.id) {
            groups.entry(name).or_default().push(student);
        }
    }

    groups.retain(|_, members| {
        members.len() > 1 && members.iter().all(|it| it.last_attempt().is_none())
    });
    groups.into_values().flatten().map(|it| &it.id).collect()
}

/// Returns the time after which work of `student` or their team can earn nothing.
pub(super) fn find_end_of_late_period(scorer: &Scorer<'_>, student: &Student) -> Option<Timestamp> {
    let due = find_last_due_of_team(scorer, student)?;
    late::find_end_of_period(&scorer.catalog.rules, due)
}

/// Returns whether the class has a download that was made after `time`. `sync` asks Moodle anew
/// before it sends a grade, so a synced class always has one.
pub(super) fn has_download_after(scorer: &Scorer<'_>, time: Timestamp) -> bool {
    scorer.class.state.is_synced() || scorer.classmates.newest_download > Some(time)
}

/// Returns the last due date of `student` and their teammates, who can still hand in the student's
/// work. Returns `None` if an exercise has no due date.
fn find_last_due_of_team(scorer: &Scorer<'_>, student: &Student) -> Option<Timestamp> {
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
        remark.concern == RemarkKind::Unmatched && !state.is_accepted(Some(student), remark)
    })
}

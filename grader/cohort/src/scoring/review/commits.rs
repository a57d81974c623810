//! Finds reasons to doubt the work that was collected from a repository.

use jiff::SignedDuration;

use super::costs_points;
use super::questions::{Alternative, Finding};
use crate::class::collected::Period;
use crate::scoring::entry::Scorer;
use crate::uploads::git::Commit;
use crate::{ClassState, Remark, RemarkKind, Row, Status};
use moulinette_model::dates;
use moulinette_model::locale::msg;
use moulinette_score::late;

/// The time after the due time and the grace period in which a collection still vouches for a commit.
const TOLERANCE: SignedDuration = SignedDuration::from_mins(15);

/// Returns the remarks on the collections of the repositories of the student of `row`.
pub(super) fn review_collection(state: &ClassState, row: &Row<'_>) -> Vec<Remark> {
    let student = row.student;
    if !state.has_collected() || row.status == Status::Excused {
        return Vec::new();
    }
    let Some(collected) = state.collected.get(&student.id) else {
        let remark = Remark::new(RemarkKind::Roster, msg!("remark-no-repository"));
        return Vec::from_iter(student.attempts.is_empty().then_some(remark));
    };

    let mut remarks = Vec::new();
    for problem in collected.failures.iter().chain(&collected.unreadable) {
        remarks.push(Remark::new(RemarkKind::Failed, problem.clone()));
    }
    if remarks.is_empty() && collected.period == Period::OnTime {
        remarks.push(Remark::new(
            RemarkKind::Time,
            msg!("remark-collected-early"),
        ));
    }
    remarks
}

/// Returns a doubt if `commit`, the attempt `number` in `row`, is on time only by its own word.
pub(super) fn review_time(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
    number: usize,
    commit: &Commit,
) -> Option<Finding> {
    let rules = &scorer.catalog.rules;
    if rules.trusts_commit_dates || !costs_points(scorer.catalog) {
        return None;
    }

    let due = row.student.last_due_date(scorer.catalog)?;
    let is_on_time = |time| late::count_days(rules, due, time) == 0;
    let was_seen_on_time = is_on_time(commit.found_at.checked_sub(TOLERANCE).ok()?);
    if was_seen_on_time || !is_on_time(commit.time) {
        return None;
    }

    let text = msg!(
        "remark-unverified",
        name = format!("{:.12}", commit.hash),
        time = dates::show(commit.time, &rules.time_zone),
        date = dates::show(commit.found_at, &rules.time_zone)
    );
    let alternatives = vec![Alternative::Time(number, commit.found_at)];
    Some(Finding::new(RemarkKind::Unverified, text, alternatives))
}

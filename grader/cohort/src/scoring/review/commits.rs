//! Finds reasons to doubt the work that was collected from a repository.

use std::cmp::Reverse;
use std::slice;

use jiff::Timestamp;

use super::costs_points;
use super::questions::{Alternative, Finding};
use crate::class::collected::{Period, Selected};
use crate::class::deadline::Deadline;
use crate::scoring::entry::Scorer;
use crate::{ClassState, CohortError, Remark, RemarkKind, Row, Status, Student};
use moulinette_model::adjustment::Choice;
use moulinette_model::dates;
use moulinette_model::locale::msg;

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

/// Returns a doubt for each commit of the student of `row` that may count, and whose day only its own
/// date tells.
pub(super) fn review_times(
    scorer: &Scorer<'_>,
    row: &Row<'_>,
) -> Result<Vec<Finding>, CohortError> {
    let state = &scorer.class.state;
    let rules = &scorer.catalog.rules;
    let student = row.student;
    if rules.trusts_commit_dates || !costs_points(scorer.catalog) || !state.has_commits(student) {
        return Ok(Vec::new());
    }

    let contenders = match scorer.choice(student) {
        Choice::Attempt(number) => vec![number],
        Choice::Rule(_) => scorer.list_contenders(student)?,
    };
    let deadline = Deadline::new(rules, student.last_due_date(scorer.catalog));
    let open = list_open_times(state, student, &deadline, &contenders);

    // If commits came late, the one before them takes their place. The answer then says that it was on
    // time, since that would otherwise be the next question.
    let suppose_late = |late: &[OpenTime<'_>]| {
        let mut times = Vec::from_iter(late.iter().map(|it| (it.number, it.latest)));
        let mut others = open
            .iter()
            .filter(|it| late.iter().all(|late| late.number != it.number));
        let successor = others.find(|it| deadline.is_met_by(it.selected.time));
        let successor = successor.filter(|it| !contenders.contains(&it.number));
        times.extend(successor.map(|it| (it.number, it.selected.time)));

        match times[..] {
            [(number, time)] => Alternative::Time(number, time),
            _ => Alternative::Times(times),
        }
    };

    let mut findings = Vec::new();
    for time in open.iter().filter(|it| contenders.contains(&it.number)) {
        let mut alternatives = vec![suppose_late(slice::from_ref(time))];
        alternatives.extend((2..=open.len()).map(|count| suppose_late(&open[..count])));

        let text = msg!(
            "remark-unverified",
            name = format!("{:.12}", time.hash),
            time = dates::show(time.selected.time, &rules.time_zone),
            date = dates::show(time.selected.found_at, &rules.time_zone)
        );
        findings.push(Finding::new(RemarkKind::Unverified, text, alternatives));
    }
    Ok(findings)
}

/// An attempt whose commit may have been pushed on a later day than its date says.
struct OpenTime<'a> {
    number: usize,
    hash: &'a str,
    selected: &'a Selected,
    /// The latest time at which it may have been pushed.
    latest: Timestamp,
}

/// Returns the attempts of `student` whose day is open, the newest first. Work on another branch is left
/// out, unless it is among the `contenders`.
fn list_open_times<'a>(
    state: &'a ClassState,
    student: &Student,
    deadline: &Deadline<'_>,
    contenders: &[usize],
) -> Vec<OpenTime<'a>> {
    let mut open = Vec::new();
    for (number, attempt) in (1..).zip(&student.attempts) {
        let selected = state.find_selected(student, attempt);
        let Some((selected, commit)) = selected.zip(state.upload_of(attempt).commit()) else {
            continue;
        };

        let latest = deadline.find_latest_push(selected.found_at);
        let may_be_later = deadline.count_days(latest) > deadline.count_days(selected.time);
        let may_count = !attempt.is_aside || contenders.contains(&number);
        if may_be_later && may_count && !attempt.has_chosen_time {
            let hash = &commit.hash;
            open.push(OpenTime {
                number,
                hash,
                selected,
                latest,
            });
        }
    }
    open.sort_by_key(|it| Reverse(it.selected.rank));
    open
}

//! Tests whether the submission times of a class fit its assignment.

use std::collections::BTreeMap;

use jiff::SignedDuration;

use super::{MIN_UPLOADS, Stop};
use crate::scoring::review;
use crate::{Attempt, ClassState, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::dates;
use moulinette_score::late;

/// The time before its due date at which an assignment without a release is taken to start. Earlier
/// work suggests a due date in the wrong year.
const LONGEST_ASSIGNMENT: SignedDuration = SignedDuration::from_hours(300 * 24);

/// Returns a stop if most students and teams had handed in nothing by their due dates.
pub(super) fn find_late_class(state: &ClassState, catalog: &Catalog) -> Option<Stop> {
    let rules = &catalog.rules;
    let due = Student::default().last_due_date(catalog)?;

    let is_late = |student: &Student| {
        let own_due = student.last_due_date(catalog).unwrap_or(due);
        student
            .attempts
            .iter()
            .filter(|attempt| !attempt.is_withdrawn || !attempt.is_aside)
            .all(|attempt| match attempt.submitted_at {
                Some(time) => late::count_days(rules, own_due, time) > 0,
                None => attempt.is_late_in_lms,
            })
    };

    let due = dates::show(due, &rules.time_zone);
    holds_for_most(state, is_late).then_some(Stop::Late { due })
}

/// Returns a stop if most students and teams have handed in their last upload before the assignment
/// started. A commit may well be older than the assignment.
pub(super) fn find_early_class(state: &ClassState, catalog: &Catalog) -> Option<Stop> {
    let zone = &catalog.rules.time_zone;
    let (time, start) = match review::find_release(catalog) {
        Some(release) => (
            release,
            format!("the release on {}", dates::show(release, zone)),
        ),
        None if review::costs_points(catalog) => {
            let due = Student::default().last_due_date(catalog)?;
            let start = format!("ten months before the due date, {}", dates::show(due, zone));
            (due.checked_sub(LONGEST_ASSIGNMENT).ok()?, start)
        }
        None => return None,
    };

    let is_early = |attempt: &Attempt| {
        let is_commit = state.upload_of(attempt).commit().is_some();
        !is_commit && attempt.submitted_at.is_some_and(|it| it < time)
    };
    let has_early_work = |student: &Student| student.last_attempt().is_some_and(is_early);
    holds_for_most(state, has_early_work).then_some(Stop::Early { start })
}

/// Returns whether the class has enough uploads, and `test` holds for the authors of most.
fn holds_for_most(state: &ClassState, test: impl Fn(&Student) -> bool) -> bool {
    // A team has one upload.
    let mut results = BTreeMap::new();
    for student in state.students.iter().filter(|it| !it.is_unmatched_author) {
        if let Some(attempt) = student.last_attempt() {
            *results.entry(attempt.upload).or_insert(true) &= test(student);
        }
    }

    let count = results.values().filter(|holds| **holds).count();
    results.len() >= MIN_UPLOADS && 2 * count > results.len()
}

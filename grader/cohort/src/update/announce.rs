//! Describes a change to a class: the settings that differ, and whose marks move and why.

use std::collections::{BTreeMap, BTreeSet};

use crate::class::setting_change::{Change, DEDUCTIONS};
use crate::{ClassState, Outcome, Status, Student, StudentId};
use moulinette_report::diff::{self, Marks};
use moulinette_report::{count, escape};

/// The text that tells the instructor how a run changes a class.
pub(crate) struct Description {
    /// One line that counts the changed settings and marks.
    pub(crate) summary: String,
    /// Each changed setting, and each changed mark with its reason.
    pub(crate) details: String,
}

/// Describes how the `new` marks differ from the marks recorded in `state`, in a one-line summary
/// and in detail. `changes` are the settings that differ.
pub(crate) fn describe(
    state: &ClassState,
    new: &BTreeMap<StudentId, Outcome>,
    changes: &[Change],
) -> Description {
    let old = &state.marks;

    // Both tables list the same students. A student who joins or leaves has empty marks in one.
    let mut before = BTreeMap::new();
    let mut after = BTreeMap::new();
    for id in old.keys().chain(new.keys()) {
        before.insert(id.to_string(), marks_of(id, old));
        after.insert(id.to_string(), marks_of(id, new));
    }

    // Give a reason for each student who has left the class, and for each whose marks differ.
    let mut reasons = explain_departures(state, new);
    for student in &state.students {
        let id = student.id.as_str();
        if before.get(id) != after.get(id)
            && let Some(outcome) = new.get(&student.id)
        {
            let reason = explain(state, student, outcome, changes);
            reasons.insert(id.to_owned(), reason);
        }
    }

    let moved = before.keys().filter(|id| before[*id] != after[*id]).count();
    let summary = format!(
        "{} and {} changed",
        count(changes.len(), "setting"),
        count(moved, "mark")
    );

    let mut details = String::new();
    if !changes.is_empty() {
        details += &format!("Settings that differ:\n{}\n", list(changes, state));
    }
    let is_scale = |change: &Change| change.source == "course.toml" && change.key == "scale";
    if changes.iter().any(is_scale) {
        details += "The old and the new marks are on different scales.\n";
    }
    let mut members = list_members(state);
    members.retain(|id| after.contains_key(id));
    details += &diff::classes(&before, &after, &reasons, &members);
    Description { summary, details }
}

/// Returns the IDs of the students of the class, without the authors of unmatched uploads.
fn list_members(state: &ClassState) -> BTreeSet<String> {
    let members = state.students.iter().filter(|it| !it.is_unmatched_author);
    members.map(|student| student.id.to_string()).collect()
}

/// Lists `changes` as indented lines, with times in the time zone of `class`.
pub(crate) fn list(changes: &[Change], class: &ClassState) -> String {
    let zone = class.time_zone();
    let mut lines = Vec::new();
    for change in changes {
        lines.push(format!(
            "  {}",
            escape::line(&change.in_zone(&zone).to_string())
        ));
    }
    lines.join("\n")
}

fn marks_of(id: &StudentId, outcomes: &BTreeMap<StudentId, Outcome>) -> Marks {
    match outcomes.get(id) {
        Some(outcome) => outcome.marks.clone(),
        None => Marks::default(),
    }
}

/// Returns, for each student who has a recorded mark and is missing from `new`, the reason why the
/// student has left. The keys are the students' IDs.
fn explain_departures(
    state: &ClassState,
    new: &BTreeMap<StudentId, Outcome>,
) -> BTreeMap<String, String> {
    let mut reasons = BTreeMap::new();
    for id in state.marks.keys() {
        if new.contains_key(id) {
            continue;
        }
        let is_removed = state.removed.iter().any(|student| student.id == *id);
        let reason = if is_removed {
            "removed"
        } else {
            "no longer in the class under this ID"
        };
        reasons.insert(id.to_string(), reason.to_owned());
    }
    reasons
}

/// Says in a few words why the marks of `student` changed from the marks recorded in `state` to
/// `new`. `changes` are the settings that differ.
fn explain(state: &ClassState, student: &Student, new: &Outcome, changes: &[Change]) -> String {
    if !new.status.has_mark() {
        return format!("now {}", new.status);
    }
    // Only an absentee whom the instructor gave a mark has no attempt.
    let Some(attempt) = new.attempt else {
        return "marked by hand".to_owned();
    };

    match state.marks.get(&student.id) {
        Some(old) if old.status == Status::Awaiting && old.attempt == new.attempt => {
            "marked by hand".to_owned()
        }
        Some(old) if old.status == Status::Held && old.attempt == new.attempt => {
            "no longer held".to_owned()
        }
        Some(old) if old.status.has_mark() => {
            let causes = list_causes(state, student, old, new, attempt, changes).join(", ");
            let has_other_parts = old.marks.changed_exercises(&new.marks).next().is_some();
            if old.marks.overall == new.marks.overall && has_other_parts {
                return format!(
                    "{causes}; the marks of exercises differ, but not the overall mark"
                );
            }
            causes
        }
        _ => format!("attempt {attempt} counts"),
    }
}

/// Lists everything that may have changed a student's mark between the outcomes `old` and `new`,
/// which both have a mark. The list is never empty.
///
/// `attempt` is the number of the attempt that counts now. `changes` are the settings that differ.
fn list_causes(
    state: &ClassState,
    student: &Student,
    old: &Outcome,
    new: &Outcome,
    attempt: usize,
    changes: &[Change],
) -> Vec<String> {
    let mut causes = Vec::new();

    // A new grading usually has a new key, but a provisional result is graded again under the same
    // key. So if the old mark was provisional and no setting changed, assume a new grading.
    let has_new_results = old.results_key != new.results_key;
    let was_provisional_retried = old.status == Status::Provisional && changes.is_empty();

    if old.attempt != new.attempt {
        causes.push(format!("attempt {attempt} counts"));
    } else if !state
        .upload_of(student.attempt(attempt))
        .has_key(&old.upload)
    {
        causes.push("another upload counts".to_owned());
    } else if has_new_results || was_provisional_retried {
        causes.push("graded again".to_owned());
    }

    if old.days_late != new.days_late {
        causes.push(format!("days late {} -> {}", old.days_late, new.days_late));
    }

    for change in changes {
        if may_have_moved_mark(change, student, old, new) {
            let cause = summarize(change);
            if !causes.contains(&cause) {
                causes.push(cause);
            }
        }
    }

    // These fields count the manual adjustments that apply.
    if new.adjustments < old.adjustments {
        causes.push("an adjustment no longer applies".to_owned());
    }
    if causes.is_empty() {
        causes.push("scored again".to_owned());
    }
    causes
}

/// Returns whether the changed setting `change` can be a reason why the recorded mark of `student`
/// went from `old` to `new`.
fn may_have_moved_mark(change: &Change, student: &Student, old: &Outcome, new: &Outcome) -> bool {
    // A personal setting belongs to one student or team, such as an adjustment.
    if change.is_personal() {
        return change.concerns(student);
    }

    if change.source == "course.toml" {
        let is_other_attempt = old.attempt != new.attempt;
        if change.key.starts_with("late.") || change.is_due_date() {
            let is_or_was_late = old.days_late > 0 || new.days_late > 0;
            return is_or_was_late || is_other_attempt;
        }
        if change.key == "attempts" {
            return is_other_attempt;
        }
        return true;
    }

    // The rubric of an exercise matters only if the mark of that exercise moved.
    let mut moved_exercises = old.marks.changed_exercises(&new.marks);
    let concerns_all = change.key == "assignment" || change.source == DEDUCTIONS;
    concerns_all || moved_exercises.any(|id| change.source == format!("{id}.toml"))
}

/// Names `change` as the cause of a new mark, such as `ex00.toml changed`.
fn summarize(change: &Change) -> String {
    let source = &change.source;
    if change.is_personal() {
        return format!("{source} changed");
    }

    if change.key == "assignment" {
        "the assignment changed".to_owned()
    } else if change.is_void() {
        format!("voids of {source} changed")
    } else {
        format!("{source} changed")
    }
}

//! Describes a change to a class: the settings that differ, and whose marks move and why.

use std::collections::BTreeMap;

use super::adjustments::ADJUSTMENTS;
use super::changes::{Change, ROSTER};
use super::hand_marks::HAND_MARKS;
use super::{Manifest, Outcome, Revision, Status, Student, StudentId};
use moulinette_report::diff::{self, Marks};
use moulinette_report::{count, escape};

/// Describes the step from the recorded marks of `manifest` to `new`. Only the summary and the
/// details of the result are set.
pub(super) fn describe(
    manifest: &Manifest,
    new: &BTreeMap<StudentId, Outcome>,
    changes: &[Change],
) -> Revision {
    let old = &manifest.marks;
    let [before, after] = [old, new].map(|outcomes| {
        let marks = |id| outcomes.get(id).map(|outcome| outcome.marks.clone());
        let ids = old.keys().chain(new.keys());
        ids.map(|id| (id.to_string(), marks(id).unwrap_or_default()))
            .collect::<BTreeMap<String, Marks>>()
    });
    let mut reasons = BTreeMap::new();
    for student in &manifest.students {
        let id = student.id.as_str();
        if let Some(outcome) = new
            .get(&student.id)
            .filter(|_| before.get(id) != after.get(id))
        {
            reasons.insert(
                id.to_owned(),
                explain(student, old.get(&student.id), outcome, changes),
            );
        }
    }
    for id in old.keys().filter(|id| !new.contains_key(*id)) {
        let reason = match manifest.removed.iter().any(|student| student.id == *id) {
            true => "removed",
            false => "no longer in the class under this ID",
        };
        reasons.insert(id.to_string(), reason.to_owned());
    }
    let moved = before
        .iter()
        .filter(|(id, marks)| after.get(*id) != Some(marks))
        .count();
    let mut details = String::new();
    if !changes.is_empty() {
        details = format!("Settings that differ:\n{}\n", list(changes));
    }
    details += &diff::explained_classes(&before, &after, &reasons);
    Revision {
        summary: format!(
            "{} and {} changed",
            count(changes.len(), "setting"),
            count(moved, "mark")
        ),
        details,
        ..Revision::default()
    }
}

/// Returns one indented line for each change.
pub(super) fn list<'a>(changes: impl IntoIterator<Item = &'a Change>) -> String {
    let line = |change: &Change| format!("  {}", escape::line(&change.to_string()));
    changes.into_iter().map(line).collect::<Vec<_>>().join("\n")
}

fn explain(student: &Student, old: Option<&Outcome>, new: &Outcome, changes: &[Change]) -> String {
    let was_awaiting =
        old.is_some_and(|old| old.status == Status::Awaiting && old.attempt == new.attempt);
    if new.status.has_mark() && (new.attempt.is_none() || was_awaiting) {
        return "marked by hand".to_owned();
    }
    let Some(attempt) = new.attempt.filter(|_| new.status.has_mark()) else {
        return format!("now {}", new.status);
    };
    let Some(old) = old.filter(|old| old.status.has_mark()) else {
        return format!("attempt {attempt} counts");
    };
    let mut reasons = Vec::new();
    if (&old.upload, old.attempt) != (&new.upload, new.attempt) {
        let is_replaced = old.attempt == new.attempt;
        reasons.push(if is_replaced {
            "another upload counts".to_owned()
        } else {
            format!("attempt {attempt} counts")
        });
    } else if old.results != new.results
        || (old.status == Status::Provisional && changes.is_empty())
    {
        reasons.push("graded again".to_owned());
    }
    if old.days_late != new.days_late {
        reasons.push(format!("days late {} -> {}", old.days_late, new.days_late));
    }
    let exercises: Vec<_> = old
        .marks
        .changed_exercises(&new.marks)
        .map(|id| format!("{id}.toml"))
        .collect();
    for change in changes {
        let is_cause = match change.source.as_str() {
            ROSTER | ADJUSTMENTS | HAND_MARKS => change.concerns(student),
            "course.toml"
                if change.key.starts_with("late.")
                    || change.key.ends_with(".due")
                    || change.key.contains(".sections.") =>
            {
                old.days_late.max(new.days_late) > 0 || old.attempt != new.attempt
            }
            "course.toml" => change.key != "attempts" || old.attempt != new.attempt,
            _ => change.key == "assignment" || exercises.contains(&change.source),
        };
        let reason = match change.source.as_str() {
            ROSTER | ADJUSTMENTS | HAND_MARKS => format!("{} changed", change.source),
            _ if change.key == "assignment" => "the assignment changed".to_owned(),
            _ if change.key.starts_with("void.") => format!("voids of {} changed", change.source),
            source => format!("{source} changed"),
        };
        if is_cause && !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }
    if new.adjustments < old.adjustments {
        reasons.push("an adjustment no longer applies".to_owned());
    }
    if reasons.is_empty() {
        reasons.push("scored again".to_owned());
    }
    reasons.join(", ")
}

//! Finds the settings that differ between two states of a class.
//!
//! Each source of settings is turned into a flat map of [`Values`], and the maps are compared. A
//! comment, a reordering or `50.0` for `50` is therefore no change.

use std::collections::{BTreeMap, BTreeSet};

use super::setting_change::{CLASS, Change, LOST_UPLOAD_SUFFIX, MOODLE, ROSTER};
use super::teachers_grades::TeachersGrade;
use crate::disk::layout::ADJUSTMENTS;
use crate::uploads::roster::Line;
use crate::{ClassState, Student, StudentId};
use moulinette_course::Course;

mod values;

use values::Values;

/// Returns the settings that differ between two states, apart from the hand marks.
pub(crate) fn between(old: &ClassState, new: &ClassState) -> Vec<Change> {
    let mut changes = compare(CLASS, &values::of_class(old), &values::of_class(new));

    for (name, text) in new.rubrics.files() {
        // An added exercise is one change, and not one change for each line of its rubric.
        let is_of_added_exercise =
            is_rubric_of_exercise(name, new) && !is_rubric_of_exercise(name, old);
        if !is_of_added_exercise {
            changes.extend(in_rubric(name, old.rubrics.text(name), text, new));
        }
    }

    if old.adjustments != new.adjustments {
        let before = values::of_adjustments(&old.adjustments);
        let after = values::of_adjustments(&new.adjustments);
        changes.extend(compare(ADJUSTMENTS, &before, &after));
    }

    changes.extend(in_students(old, new));
    changes
}

/// Returns the differences between the `old` and the `new` grades that teachers have entered.
pub(crate) fn in_teachers_grades(
    old: &BTreeMap<StudentId, TeachersGrade>,
    new: &BTreeMap<StudentId, TeachersGrade>,
) -> Vec<Change> {
    let [old, new]: [Values; 2] = [old, new].map(|grades| {
        let entries = grades.iter();
        entries
            .map(|(id, grade)| (format!("{id} by a teacher"), grade.to_string()))
            .collect()
    });
    compare(MOODLE, &old, &new)
}

/// Returns whether the file `name`, such as `ex00.toml`, is for an exercise that the class grades.
fn is_rubric_of_exercise(name: &str, state: &ClassState) -> bool {
    let stem = name.strip_suffix(".toml");
    let mut exercises = state.settings.exercises.keys();
    exercises.any(|id| stem == Some(id.as_str()))
}

/// Returns the settings that differ between the `old` and the `new` text of the rubric file `name`.
/// Settings that cannot change a mark of `class` are left out.
pub(crate) fn in_rubric(name: &str, old: &str, new: &str, class: &ClassState) -> Vec<Change> {
    // Concepts change no mark.
    if old == new || name == "concepts.toml" {
        return Vec::new();
    }
    compare(
        name,
        &values::of_rubric(old, class),
        &values::of_rubric(new, class),
    )
}

/// Compares the rubrics that `class` was scored with to the rubrics of `course`, and returns the
/// settings that differ.
pub(crate) fn in_course(class: &ClassState, course: &Course) -> Vec<Change> {
    let mut changes = Vec::new();
    for (name, applied_text) in class.rubrics.files() {
        let new_text = course.text(&format!("rubrics/{name}")).unwrap_or_default();
        changes.extend(in_rubric(name, applied_text, &new_text, class));
    }
    changes
}

/// Returns the changes to the roster lines, uploads and submission times of the students who are in
/// both the `old` and the `new` state of a class.
fn in_students(old: &ClassState, new: &ClassState) -> Vec<Change> {
    let old_students: BTreeMap<_, _> = old
        .students
        .iter()
        .map(|student| (&student.id, student))
        .collect();

    let old_lines = index_lines(old);
    let new_lines = index_lines(new);

    let mut changes = Vec::new();
    for student in &new.students {
        let Some(earlier) = old_students.get(&student.id) else {
            continue;
        };

        // Only a student who is on both rosters has both lines.
        if let Some(old_line) = old_lines.get(&student.id)
            && let Some(new_line) = new_lines.get(&student.id)
        {
            let before = values::of_roster_line(earlier, old_line);
            let after = values::of_roster_line(student, new_line);
            changes.extend(compare(ROSTER, &before, &after));
        }

        // Add the uploads that are no longer matched to the student, and the attempts whose
        // submission time has changed.
        if earlier.on_roster {
            changes.extend(lost_uploads(old, earlier, new, student));
        }
        changes.extend(moved_times(old, earlier, new, student));
    }
    changes
}

/// Returns each student's line in the roster.
fn index_lines(state: &ClassState) -> BTreeMap<&StudentId, &Line> {
    let lines = state.roster.iter().flat_map(|roster| &roster.lines);
    lines.map(|line| (&line.student.id, line)).collect()
}

/// Returns a change for each upload that was matched to a student in the `old` state, and is no
/// longer matched to that student in the `new` state. `earlier` and `student` are that student in
/// the two states.
fn lost_uploads(
    old: &ClassState,
    earlier: &Student,
    new: &ClassState,
    student: &Student,
) -> Vec<Change> {
    let mut lost_names = BTreeSet::new();
    for old_attempt in &earlier.attempts {
        // An upload is kept if the student still has an upload with the same name, or the same
        // upload under another name.
        let upload = old.upload_of(old_attempt);
        let is_kept = student.attempts.iter().any(|new_attempt| {
            let new_upload = new.upload_of(new_attempt);
            new_upload.name == upload.name || new_upload.is_same(upload)
        });
        if !is_kept {
            lost_names.insert(upload.name.as_str());
        }
    }

    let mut changes = Vec::new();
    for name in lost_names {
        changes.push(Change {
            source: ROSTER.to_owned(),
            key: format!("{}{LOST_UPLOAD_SUFFIX}", student.id),
            old: Some(name.to_owned()),
            new: None,
        });
    }
    changes
}

/// Returns a change for each attempt that has the same contents in both states, but another
/// submission time. `earlier` and `student` are the same student in the `old` and the `new` state.
fn moved_times(
    old: &ClassState,
    earlier: &Student,
    new: &ClassState,
    student: &Student,
) -> Vec<Change> {
    let mut changes = Vec::new();
    for (index, (before, after)) in earlier.attempts.iter().zip(&student.attempts).enumerate() {
        let is_same_upload = old.upload_of(before).has_same_files(new.upload_of(after));

        // Only a choice is an edit of a commit's time, which otherwise follows from the collections.
        let is_chosen = before.has_chosen_time || after.has_chosen_time;
        let is_edit = is_chosen || new.upload_of(after).commit().is_none();
        if is_same_upload && is_edit && before.submitted_at != after.submitted_at {
            changes.push(Change {
                source: ROSTER.to_owned(),
                key: format!("{} submitted_at of attempt {}", student.id, index + 1),
                old: before.submitted_at.map(|time| time.to_string()),
                new: after.submitted_at.map(|time| time.to_string()),
            });
        }
    }
    changes
}

/// Lists the adjustments whose numbers stay the same although the scale of the marks changes. Each
/// gets an indented line, such as `ada adjustment: mark 15, out of 20 -> out of 100`.
pub(crate) fn unconverted_adjustments(old: &ClassState, new: &ClassState) -> Vec<String> {
    let old_scale = old.rubrics.scale();
    let new_scale = new.rubrics.scale();
    if old_scale == new_scale {
        return Vec::new();
    }

    let old_effects = values::of_adjustments(&old.adjustments);
    let mut lines = Vec::new();
    for (key, effect) in values::of_adjustments(&new.adjustments) {
        let Some(amount) = scaled_amount(&effect) else {
            continue;
        };
        if let Some(old_effect) = old_effects.get(&key)
            && scaled_amount(old_effect) == Some(amount)
        {
            lines.push(format!(
                "  {key}: {amount}, out of {old_scale} -> out of {new_scale}"
            ));
        }
    }
    lines
}

/// Returns the part of an adjustment's effect that depends on the scale, such as `mark 15` in `mark
/// 15, attempt 2`. Returns `None` for zero, which is the same on every scale.
fn scaled_amount(effect: &str) -> Option<&str> {
    let amount = effect.split(',').next()?;
    match amount.split_once(' ')? {
        ("mark" | "points", number) if number != "0" => Some(amount),
        _ => None,
    }
}

/// Returns a change for each key whose value differs between `old` and `new`, including keys that
/// only one of the two has.
fn compare(source: &str, old: &Values, new: &Values) -> Vec<Change> {
    let keys: BTreeSet<&String> = old.keys().chain(new.keys()).collect();

    let mut changes = Vec::new();
    for key in keys {
        if old.get(key) != new.get(key) {
            changes.push(Change {
                source: source.to_owned(),
                key: key.clone(),
                old: old.get(key).cloned(),
                new: new.get(key).cloned(),
            });
        }
    }
    changes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rubrics_are_compared_by_meaning() {
        let mut class = ClassState::default();
        class
            .settings
            .exercises
            .insert("ex00".parse().unwrap(), String::new());
        let old = "pass_mark = 50\nweights = { ex00 = 2, ex01 = 2 }\nlate.due = '2027-01-31'
            letter = [{ letter = 'A', from = 90 }, { letter = 'F', from = 0 }]
            assignment = [{ name = 'other', exercises = ['ex01'], due = 2027-01-01 }]";
        let new = "pass_mark = 50.0 # The same.\nweights = { ex00 = 3 }\nlate.due = 2027-01-31
            letter = [{ letter = 'F', from = 0 }, { letter = 'A', from = 85 }]";
        let changes = in_rubric("course.toml", old, new, &class);
        assert_eq!(
            Vec::from_iter(changes.iter().map(Change::to_string)),
            [
                "course.toml: letter.A.from: 90 -> 85",
                "course.toml: weights.ex00: 2 -> 3"
            ]
        );
    }
}

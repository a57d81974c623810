//! Turns the sources of a class's settings into flat maps of text, which can be compared.

use std::collections::BTreeMap;

use toml::{Table, Value};

use crate::class::setting_change::CHECKS;
use crate::uploads::roster::Line;
use crate::{ClassState, Student};
use moulinette_course::config::flat::{flatten, show};

/// The value of each setting as text, by the name of the setting.
pub(super) type Values = BTreeMap<String, String>;

/// Returns, by name, the settings that apply to the whole class, such as the compiler and the
/// language of reports.
pub(super) fn of_class(state: &ClassState) -> Values {
    let settings = &state.settings;

    let mut values = Values::new();
    values.insert(
        "language of reports".to_owned(),
        format!("{:?}", state.language),
    );
    values.insert("rules of scoring".to_owned(), state.scored_by.clone());
    values.insert("compiler".to_owned(), settings.toolchain.clone());
    for (name, digest) in settings.grader_parts() {
        values.insert(name.to_owned(), digest.to_owned());
    }
    if state.requires_completions {
        values.insert("marks without a completion".to_owned(), "final".to_owned());
    }
    if let Some(name) = &state.assignment {
        values.insert("assignment".to_owned(), name.clone());
    }
    if let Some((_, due)) = state.rubrics.moodle_due() {
        values.insert("due date in Moodle".to_owned(), due.to_string());
    }
    for (id, digest) in &settings.exercises {
        values.insert(format!("{CHECKS}{id}"), digest.clone());
    }
    values
}

/// Returns the cells of a student's roster line that are not empty, under keys such as `ada team`.
pub(super) fn of_roster_line(student: &Student, line: &Line) -> Values {
    let id = &student.id;

    let mut values = Values::new();
    values.insert(format!("{id} team"), student.team.clone());
    values.insert(format!("{id} upload"), line.upload.clone());
    values.insert(format!("{id} repository"), line.repository.clone());
    values.retain(|_, cell| !cell.is_empty());

    if student.extension_days > 0 {
        values.insert(
            format!("{id} extension_days"),
            student.extension_days.to_string(),
        );
    }
    if let Some(due) = student.due {
        values.insert(format!("{id} due"), due.to_string());
    }
    values
}

/// Returns the settings in the `text` of a rubric, under dotted keys such as `late.floor`. Settings
/// that concern only other exercises or other assignments are left out.
pub(super) fn of_rubric(text: &str, class: &ClassState) -> Values {
    let mut table: Table = text.parse().unwrap_or_default();
    if let Some(Value::Array(assignments)) = table.get_mut("assignment") {
        assignments.retain(|assignment| concerns_class(assignment, class));
    }

    let mut values = Values::new();
    flatten("", &table, &mut values);
    values.retain(|key, _| !is_for_other_exercise(key, class));
    values
}

/// Returns whether the table `assignment` of `course.toml` applies to `class`. A class without an
/// assignment takes its dates from every assignment that has one of the class's exercises.
fn concerns_class(assignment: &Value, class: &ClassState) -> bool {
    if let Some(own) = &class.assignment {
        return assignment.get("name").and_then(Value::as_str) == Some(own.as_str());
    }

    let Some(Value::Array(exercises)) = assignment.get("exercises") else {
        return false;
    };
    exercises
        .iter()
        .filter_map(Value::as_str)
        .any(|id| is_graded(id, class))
}

/// Returns whether `key` sets the weight of an exercise that `class` does not grade.
fn is_for_other_exercise(key: &str, class: &ClassState) -> bool {
    let exercise = key.strip_prefix("weights.");
    exercise.is_some_and(|id| !is_graded(id, class))
}

fn is_graded(exercise: &str, class: &ClassState) -> bool {
    class
        .settings
        .exercises
        .keys()
        .any(|id| id.as_str() == exercise)
}

/// Returns the effect of each table in the `text` of `adjustments.toml`, by a name made of the
/// table's student, exercise and kind. For example, `ada ex00 adjustment` has the effect `mark 15,
/// attempt 2`.
pub(super) fn of_adjustments(text: &str) -> Values {
    let file: Table = text.parse().unwrap_or_default();

    let mut values = Values::new();

    for (kind, entries) in &file {
        let Value::Array(entries) = entries else {
            continue;
        };

        let mut counts = BTreeMap::new();
        for entry in entries {
            let name = name_entry(kind, entry);
            let count = counts.entry(name.clone()).or_insert(0);
            *count += 1;

            // Entries with the same name are numbered from the second on, as in `ada adjustment 2`.
            // Otherwise they would share a key, and removing one could go unnoticed.
            let key = if *count == 1 {
                name
            } else {
                format!("{name} {count}")
            };
            values.insert(key, describe_effect(entry));
        }
    }
    values
}

/// Names one table of `adjustments.toml` by its student or team, its exercise and its `kind`, as in
/// `ada ex00 adjustment`.
fn name_entry(kind: &str, entry: &Value) -> String {
    let mut words = Vec::new();
    if let Some(student) = entry.get("student") {
        words.push(show(student));
    } else if let Some(team) = entry.get("team") {
        words.push(format!("team {}", show(team)));
    }
    if let Some(exercise) = entry.get("exercise") {
        words.push(show(exercise));
    }
    words.push(kind.to_owned());
    words.join(" ")
}

/// Lists the fields that affect a mark in one table of `adjustments.toml`, as in `mark 15, attempt
/// 2`. A table without such fields, such as an excuse, is described as `granted`.
fn describe_effect(entry: &Value) -> String {
    let mut fields = Vec::new();
    for key in [
        "mark",
        "points",
        "attempt",
        "days",
        "due",
        "submitted_at",
        "upload",
    ] {
        if let Some(value) = entry.get(key) {
            fields.push(format!("{key} {}", show(value)));
        }
    }

    if fields.is_empty() {
        return "granted".to_owned();
    }
    fields.join(", ")
}

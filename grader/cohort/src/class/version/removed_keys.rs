//! Finds the keys that moulinette 4.0 has removed in the settings that an older state records.
//!
//! A key that applies to the class makes the state unusable. Any other removed key, such as
//! `[term]`, is dropped when the state is read, because nobody can edit a record.

use toml::{Table, Value};

use crate::ClassState;
use crate::class::state_diff::{concerns_class, is_graded};
use crate::disk::layout::ADJUSTMENTS;
use moulinette_model::removed;

/// Names a removed key on which the marks or the reports of `state` depend, if there is one.
pub(super) fn find(state: &ClassState) -> Option<String> {
    let adjustments = (ADJUSTMENTS, state.adjustments.as_str());
    for (file, text) in state.rubrics.files().chain([adjustments]) {
        let settings: Table = text.parse().unwrap_or_default();
        if let Some(name) = find_in_file(&settings, state) {
            return Some(format!("`{name}` in {file}"));
        }
    }
    None
}

fn find_in_file(settings: &Table, state: &ClassState) -> Option<&'static str> {
    if let Some(late) = settings.get("late")
        && list_keys(late, "exercises").any(|id| is_graded(id, state))
    {
        return Some("late.exercises");
    }

    for assignment in list_tables(settings, "assignment") {
        let has_sections = list_keys(assignment, "sections").next().is_some();
        if has_sections && concerns_class(assignment, state) {
            return Some("assignment.sections");
        }
    }

    for criterion in list_tables(settings, "criterion") {
        if criterion.get("cap").is_some() {
            return Some("criterion.cap");
        }

        let visibility = criterion.get("visibility").and_then(Value::as_str);
        if visibility.is_some_and(|it| it != "public") {
            return Some("criterion.visibility");
        }
    }

    let has_rule = list_tables(settings, "choice").any(|choice| choice.get("rule").is_some());
    has_rule.then_some("choice.rule")
}

/// Returns the tables of the array `name`, such as each `[[criterion]]`.
fn list_tables<'a>(settings: &'a Table, name: &str) -> impl Iterator<Item = &'a Value> {
    let array = settings.get(name).and_then(Value::as_array);
    array.into_iter().flatten()
}

/// Returns the keys of the table `name` in `parent`.
fn list_keys<'a>(parent: &'a Value, name: &str) -> impl Iterator<Item = &'a String> {
    let table = parent.get(name).and_then(Value::as_table);
    table.into_iter().flat_map(Table::keys)
}

/// Drops all removed keys from the recorded rubrics of `state`, in which [`find`] finds none.
pub(crate) fn drop_unused(state: &mut ClassState) {
    for (name, text) in state.rubrics.files_mut() {
        // This file's keys are the instructor's IDs of concepts, and one could be `term`.
        if name == "concepts.toml" {
            continue;
        }

        let recorded: Table = text.parse().unwrap_or_default();
        let mut settings = recorded.clone();
        drop_from_table(&mut settings, "");

        // Writing the text anew loses its comments.
        if settings != recorded {
            *text = settings.to_string();
        }
    }
}

/// Drops the removed keys from `table`, whose keys' names start with `prefix`, as in `late.`.
fn drop_from_table(table: &mut Table, prefix: &str) {
    table.retain(|key, _| removed::replacement(&format!("{prefix}{key}")).is_none());

    for (key, value) in table {
        let values = match value {
            Value::Array(array) => array.as_mut_slice(),
            single => std::slice::from_mut(single),
        };
        for inner in values.iter_mut().filter_map(Value::as_table_mut) {
            drop_from_table(inner, &format!("{prefix}{key}."));
        }
    }
}

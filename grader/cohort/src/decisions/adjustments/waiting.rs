//! Leaves the edits that wait out of `adjustments.toml`, and keeps its other edits.

use toml::{Table, Value};

use crate::Student;

/// Returns the `edited` text of the file, with the tables about `students` and their teams as the
/// `recorded` text has them.
pub(crate) fn without_edits_for(students: &[&Student], recorded: &str, edited: &str) -> String {
    let (Ok(old), Ok(new)) = (recorded.parse::<Table>(), edited.parse::<Table>()) else {
        return recorded.to_owned();
    };
    let is_theirs = |table: &Value| {
        let cell = |key| table.get(key).and_then(Value::as_str);
        students.iter().any(|student| {
            cell("student") == Some(student.id.as_str()) || cell("team") == Some(&student.team)
        })
    };
    let is_of_others = |table: &Value| !is_theirs(table);

    // The texts have the instructor's comments, so one of them is used if it will do.
    if select(&old, is_theirs) == select(&new, is_theirs) {
        return edited.to_owned();
    }
    let mut merged = select(&new, is_of_others);
    if merged == select(&old, is_of_others) {
        return recorded.to_owned();
    }

    for (kind, tables) in select(&old, is_theirs) {
        let list = merged.entry(kind).or_insert(Value::Array(Vec::new()));
        if let (Value::Array(list), Value::Array(tables)) = (list, tables) {
            list.extend(tables);
        }
    }
    merged.to_string()
}

/// Returns the tables of `file` that are selected, by their kinds.
fn select(file: &Table, is_selected: impl Fn(&Value) -> bool) -> Table {
    let mut selection = Table::new();
    for (kind, tables) in file {
        let mut tables = tables.as_array().cloned().unwrap_or_default();
        tables.retain(&is_selected);
        if !tables.is_empty() {
            selection.insert(kind.clone(), Value::Array(tables));
        }
    }
    selection
}

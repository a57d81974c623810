//! Adds the missing columns and rows to `hand-marks.csv`, in the dialect in which it was saved.

use std::collections::BTreeMap;
use std::io;

use super::columns::{Columns, find_names, is_filled};
use super::owners::has_team;
use super::{HandSheet, ManualCriterion};
use crate::sheet::Sheet;
use crate::{Student, safe_cell};

/// Excel needs the byte order mark to read UTF-8.
const NEW_SHEET: &str = "\u{feff}id,team,name,attempt\n";

/// Returns `text`, which gave `parsed`, with columns for all criteria and rows for all `students`.
/// The heading of the names gets the number of the `state` whose work is to be marked, by which an
/// older copy of the sheet is recognised.
///
/// Unless a heading changes, the new rows are appended and `text` stays as it is, byte for byte.
pub(crate) fn extend(
    text: &str,
    parsed: &HandSheet,
    students: &[Student],
    state: u32,
) -> io::Result<String> {
    let text = if text.is_empty() { NEW_SHEET } else { text };
    let original = Sheet::parse(text.as_bytes()).map_err(io::Error::other)?;
    let newline = if text.contains("\r\n") { "\r\n" } else { "\n" };

    let mut sheet = original.clone();
    for criterion in &parsed.criteria {
        add_columns(&mut sheet, criterion);
    }
    add_rows(&mut sheet, parsed, students);
    if let Some((column, _)) = find_names(&sheet) {
        sheet.header[column] = format!("name (state {state})");
    }

    let rendered = render(&sheet)?;
    if sheet.header != original.header {
        return Ok(rendered.replace('\n', newline));
    }

    let new_rows = &rendered[render(&original)?.len()..];
    let mut extended = text.to_owned();
    if !new_rows.is_empty() && !text.ends_with(['\n', '\r']) {
        extended += newline;
    }
    extended += &new_rows.replace('\n', newline);
    Ok(extended)
}

/// Adds the columns that `criterion` lacks. An empty column of points gets the current maximum.
fn add_columns(sheet: &mut Sheet, criterion: &ManualCriterion) {
    let columns = Columns::find(sheet, criterion);
    let heading = format!("{criterion} (max {})", criterion.maximum);
    match columns.points {
        Some(column) if is_filled(sheet, column) => {}
        Some(column) => sheet.header[column] = heading,
        None => {
            sheet.add_column(&heading);
        }
    }

    if columns.comment.is_none() {
        sheet.add_column(&format!("{criterion} comment"));
    }
}

/// Appends a row to `sheet` for each of `students` who has none yet. The members of a team share
/// one. `parsed` is the parsed form of `sheet`.
fn add_rows(sheet: &mut Sheet, parsed: &HandSheet, students: &[Student]) {
    // The owner of a row is a column and its value, such as `("id", "ada")` or `("team", "red")`.
    let mut names_by_owner: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
    for student in students {
        // An `unmatched` student only stands for an upload that fits nobody on the roster.
        if student.unmatched || !parsed.lines_of(student).is_empty() {
            continue;
        }
        let heading_and_key = if has_team(student) {
            ("team", student.team.as_str())
        } else {
            ("id", student.id.as_str())
        };
        names_by_owner
            .entry(heading_and_key)
            .or_default()
            .push(student.name_or_id());
    }

    for ((heading, key), names) in names_by_owner {
        let key_column = match sheet.column(&[heading]) {
            Some(column) => column,
            None => sheet.add_column(heading),
        };

        let mut line = vec![String::new(); sheet.header.len()];
        line[key_column] = safe_cell(key);
        if let Some((name_column, _)) = find_names(sheet) {
            line[name_column] = safe_cell(&names.join(", "));
        }
        sheet.lines.push(line);
    }
}

fn render(sheet: &Sheet) -> io::Result<String> {
    String::from_utf8(sheet.render()?).map_err(io::Error::other)
}

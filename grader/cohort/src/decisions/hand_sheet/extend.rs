//! Adds the missing columns and rows to `hand-marks.csv`, in the dialect in which it was saved.

use std::collections::BTreeMap;
use std::io;

use super::HandSheet;
use super::columns::{Columns, find_names, is_filled};
use super::owners::team_owner;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::disk::sheet::Sheet;
use crate::{Student, escape_cell};

/// The text of a new sheet. Excel needs the byte order mark in order to read UTF-8.
const NEW_SHEET: &str = "\u{feff}id,team,name,attempt\n";

/// Returns the `text` of the sheet with columns for all criteria, and rows for all `students`.
/// `parsed` is the parsed form of `text`. No cell is changed.
///
/// The heading of the column `name` becomes `name (state N)`, where N is `state_number`, the state
/// whose work is to be marked. That number later shows which work the author of an old copy of the
/// sheet had seen.
pub(crate) fn extend(
    text: &str,
    parsed: &HandSheet,
    students: &[Student],
    state_number: u32,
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
        sheet.header[column] = format!("name (state {state_number})");
    }

    // New or changed headings need the whole sheet to be written again.
    let rendered = render(&sheet)?;
    if sheet.header != original.header {
        return Ok(rendered.replace('\n', newline));
    }

    // Otherwise the instructor's text stays byte for byte, and only the new rows are appended.
    // Rows were only added at the end, so the new rows are the text after the rendering of the
    // original.
    let new_rows = &rendered[render(&original)?.len()..];
    let mut extended = text.to_owned();
    if !new_rows.is_empty() && !text.ends_with(['\n', '\r']) {
        extended += newline;
    }
    extended += &new_rows.replace('\n', newline);
    Ok(extended)
}

/// Adds the columns of `criterion` that the sheet lacks. The heading of a column of points gets the
/// current maximum only while the column is empty, since it says what the points are out of.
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

/// Appends an empty row to `sheet`, the table of `hand-marks.csv`, for each of `students` who has
/// no row yet. The members of a team share one row. `parsed` is the parsed form of `sheet`.
fn add_rows(sheet: &mut Sheet, parsed: &HandSheet, students: &[Student]) {
    // The owner of a row is a column and its value, such as `("id", "ada")` or `("team", "red")`.
    let mut names_by_owner: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
    for student in students {
        let team = team_owner(student);
        let has_own_row = parsed.owners_with_rows.contains(student.id.as_str());
        let has_team_row = team.iter().any(|it| parsed.owners_with_rows.contains(it));

        if student.is_unmatched_author || has_own_row || has_team_row {
            continue;
        }
        let heading_and_key = if team.is_some() {
            ("team", student.team.as_str())
        } else {
            ("id", student.id.as_str())
        };
        names_by_owner
            .entry(heading_and_key)
            .or_default()
            .push(student.name_or_id());
    }

    // Fill in only the owner and the names.
    for ((heading, key), names) in names_by_owner {
        let key_column = match sheet.column(&[heading]) {
            Some(column) => column,
            None => sheet.add_column(heading),
        };

        let mut line = vec![String::new(); sheet.header.len()];
        line[key_column] = escape_cell(key);
        if let Some((name_column, _)) = find_names(sheet) {
            line[name_column] = escape_cell(&names.join(", "));
        }
        sheet.lines.push(line);
    }
}

fn render(sheet: &Sheet) -> io::Result<String> {
    String::from_utf8(sheet.render()?).map_err(io::Error::other)
}

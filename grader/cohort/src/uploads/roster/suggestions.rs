//! Fills in the suggested uploads in a copy of the roster.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;

use super::columns::{Column, Columns};
use super::{RosterError, count_headings, parse_lines};
use crate::disk::sheet::Sheet;
use crate::{Student, StudentId, escape_cell};

/// Returns a copy of `roster`, the contents of a file, with suggested uploads in its column
/// `upload`. The column is added if need be, formulas become text, and addresses lose their secrets.
///
/// The `suggestion` of each of `students` names the uploads that are probably theirs, but did not
/// match with certainty. Returns `None` if no student of the roster has a suggestion.
pub(crate) fn fill(roster: &[u8], students: &[Student]) -> Result<Option<Sheet>, RosterError> {
    let mut sheet = Sheet::parse(roster, count_headings)?;

    // Only the IDs of the lines are used, so the time zone does not matter.
    let lines = parse_lines(&sheet, &TimeZone::UTC)?;
    let columns = Columns::of(&sheet)?;
    let upload_column = match columns.position(Column::Upload) {
        Some(column) => column,
        None => sheet.add_column("upload"),
    };

    let students_by_id: BTreeMap<&StudentId, &Student> = students
        .iter()
        .map(|student| (&student.id, student))
        .collect();

    let mut is_changed = false;
    for (index, line) in lines {
        if let Some(column) = columns.position(Column::Repository) {
            sheet.lines[index][column] = line.repository;
        }
        if let Some(student) = students_by_id.get(&line.student.id)
            && !student.suggestion.is_empty()
        {
            let names = Vec::from_iter(student.suggestion.iter().map(|name| escape_cell(name)));
            sheet.lines[index][upload_column] = names.join(" | ");
            is_changed = true;
        }
    }
    sheet.escape_formulas();
    Ok(is_changed.then_some(sheet))
}

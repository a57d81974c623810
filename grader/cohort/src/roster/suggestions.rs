//! Fills in the suggested uploads in a copy of the roster.

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;

use fs_err as fs;
use jiff::tz::TimeZone;

use super::columns::{Column, Columns};
use super::{RosterError, RosterFiles, parse_lines};
use crate::ledger::write_export;
use crate::sheet::Sheet;
use crate::{Concern, Student, StudentId, Update, safe_cell};

const FILE: &str = "suggested-roster.csv";

/// Copies the roster's file into the class directory, and fills in the `upload` cell of each
/// student whom an upload probably belongs to. The instructor confirms these suggestions by using
/// the copy as the roster. `update` is the change to the class that is under way.
///
/// Returns the copy's path, or `None` if there is nothing to suggest or the copy is the roster in
/// use.
pub fn write_suggestions(
    update: &mut Update,
    files: RosterFiles<'_>,
) -> io::Result<Option<PathBuf>> {
    let class = &update.class;
    let Some(roster_path) = files.roster.or(files.worksheet) else {
        return Ok(None);
    };
    let copy_path = class.dir.join(FILE);
    let students = &class.state.students;

    // Writing into the roster in use would confirm suggestions that the instructor has removed.
    let is_in_use = copy_path.canonicalize().ok() == roster_path.canonicalize().ok();
    let has_suggestions = students
        .iter()
        .any(|student| !student.suggestion.is_empty());
    if is_in_use || !has_suggestions {
        return Ok(None);
    }

    let roster = fs::read(roster_path)?;
    let filled = fill(&roster, students)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    let Some(sheet) = filled else {
        return Ok(None);
    };

    // If the instructor has edited the file that this replaces, `write_export` backs it up first,
    // and returns a note that says where.
    if let Some(note) = write_export(&class.dir, FILE, &sheet.render()?)? {
        update.note(Concern::Ignored, note);
    }
    Ok(Some(copy_path))
}

/// Enters the suggestions of `students` in the `upload` column of `roster`, which is added if need
/// be. Returns `None` if no line of `roster` has a suggestion.
pub(crate) fn fill(roster: &[u8], students: &[Student]) -> Result<Option<Sheet>, RosterError> {
    let mut sheet = Sheet::parse(roster)?;

    // Only the IDs of the lines are used, so the time zone does not matter.
    let lines = parse_lines(&sheet, &TimeZone::UTC)?;
    let upload_column = match Columns::of(&sheet)?.position(Column::Upload) {
        Some(column) => column,
        None => sheet.add_column("upload"),
    };
    let students_by_id: BTreeMap<&StudentId, &Student> = students
        .iter()
        .map(|student| (&student.id, student))
        .collect();

    let mut is_changed = false;
    for (index, line) in lines {
        if let Some(student) = students_by_id.get(&line.student.id)
            && !student.suggestion.is_empty()
        {
            let names: Vec<String> = student
                .suggestion
                .iter()
                .map(|name| safe_cell(name))
                .collect();
            sheet.lines[index][upload_column] = names.join(" | ");
            is_changed = true;
        }
    }
    Ok(is_changed.then_some(sheet))
}

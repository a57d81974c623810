//! Writes `suggested-roster.csv`, with which the instructor confirms uncertain matches.

use std::io;
use std::path::PathBuf;

use super::Update;
use crate::disk::ledger::write_export;
use crate::uploads::roster::suggestions;
use crate::{RemarkKind, RosterFiles};
use moulinette_host::input;

const FILE: &str = "suggested-roster.csv";

impl Update {
    /// Copies the roster's file into the class directory, and fills in the `upload` cell of each
    /// student whom an upload probably belongs to. The instructor confirms these suggestions by
    /// using the copy as the roster.
    ///
    /// Returns the path of the copy. Returns `None` and writes nothing if there are no suggestions,
    /// or if the copy is itself the roster in use. `files` names the roster and the Moodle
    /// worksheet that the instructor gave.
    pub fn write_suggestions(&mut self, files: RosterFiles<'_>) -> io::Result<Option<PathBuf>> {
        let Some(roster_path) = files.roster.or(files.worksheet) else {
            return Ok(None);
        };
        let copy_path = self.class.dir.join(FILE);
        let students = &self.class.state.students;

        // Writing into the roster in use would confirm suggestions that the instructor has removed.
        let is_in_use = copy_path.canonicalize().ok() == roster_path.canonicalize().ok();
        let has_suggestions = students
            .iter()
            .any(|student| !student.suggestion.is_empty());
        if is_in_use || !has_suggestions {
            return Ok(None);
        }

        let roster = input::read(roster_path, input::SHEET_MIB)?;
        let filled = suggestions::fill(&roster, students)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
        let Some(sheet) = filled else {
            return Ok(None);
        };

        if let Some(note) = write_export(&self.class.dir, FILE, &sheet.render()?)? {
            self.note(RemarkKind::Ignored, note);
        }
        Ok(Some(copy_path))
    }
}

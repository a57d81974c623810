//! Notices an edit of the file that a class took its roster from.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::uploads::roster::Line;
use crate::uploads::roster_files::digest_file;
use crate::{Class, CohortError, FolderLink, Roster, RosterFiles};
use moulinette_model::rules::CourseRules;

/// The file of a class's roster, which was edited after it was read.
#[derive(Debug, Clone)]
pub struct EditedRoster {
    /// The path of the file.
    pub path: PathBuf,
    /// Whether the edit only adds students, none of whom joins a team of the class.
    pub only_adds_students: bool,
}

impl Class {
    /// Returns the class's roster, if that file now says something else than when it was
    /// read. `worksheet` is the Moodle worksheet of this run, which is read in any case.
    ///
    /// # Errors
    ///
    /// Fails if the edited file is no valid roster.
    pub fn find_edited_roster(
        &self,
        worksheet: Option<&Path>,
        rules: &CourseRules,
    ) -> Result<Option<EditedRoster>, CohortError> {
        let path = FolderLink::Roster.find(&self.dir)?;
        let (Some(path), Some(stored)) = (path, self.state.latest_roster()) else {
            return Ok(None);
        };
        let Some(digest) = &stored.file_digest else {
            return Ok(None);
        };

        let is_worksheet = worksheet.is_some_and(|it| it.canonicalize().is_ok_and(|it| it == path));
        if is_worksheet || *digest == digest_file(&path)? {
            return Ok(None);
        }

        // A gradebook that is downloaded again has other grades, but the same students.
        let present = self.read_roster(&path, rules)?;
        let Some(present) = present.filter(|present| present.lines != stored.lines) else {
            return Ok(None);
        };

        let stored_lines = BTreeMap::from_iter(stored.lines.iter().map(|it| (&it.student.id, it)));
        let (kept, added): (Vec<&Line>, Vec<&Line>) = present
            .lines
            .iter()
            .partition(|&line| stored_lines.get(&line.student.id) == Some(&line));
        let teams = BTreeSet::from_iter(kept.iter().map(|line| &line.student.team));
        let joins_team = |line: &&Line| {
            let team = &line.student.team;
            !team.is_empty() && teams.contains(team)
        };
        let only_adds_students = kept.len() == stored.lines.len() && !added.iter().any(joins_team);
        Ok(Some(EditedRoster {
            path,
            only_adds_students,
        }))
    }

    /// Replaces the roster with the file at `path`, as `--roster` without a download does.
    ///
    /// # Errors
    ///
    /// Fails if the file is no valid roster.
    pub fn read_roster_again(
        &mut self,
        path: &Path,
        rules: &CourseRules,
    ) -> Result<(), CohortError> {
        let roster = self.read_roster(path, rules)?;
        self.state.add_and_match(None, roster);
        Ok(())
    }

    fn read_roster(&self, path: &Path, rules: &CourseRules) -> Result<Option<Roster>, CohortError> {
        let files = RosterFiles {
            roster: Some(path),
            ..RosterFiles::default()
        };
        files.read(
            self.state.latest_roster().as_ref(),
            rules,
            &self.exercises(),
        )
    }
}

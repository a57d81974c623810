//! Notices an edit of the file that a class took its roster from.

use std::path::{Path, PathBuf};

use crate::uploads::roster_files::digest_file;
use crate::{Class, CohortError, FolderLink, RosterFiles};
use moulinette_model::rules::CourseRules;

impl Class {
    /// Returns the path of the class's roster, if that file or the assignment's `repository` in
    /// `rules` has changed since it was read.
    /// `worksheet` is the Moodle worksheet of this run, which is read in any case.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn find_edited_roster(
        &self,
        worksheet: Option<&Path>,
        rules: &CourseRules,
    ) -> Result<Option<PathBuf>, CohortError> {
        let Some(path) = FolderLink::Roster.find(&self.dir)? else {
            return Ok(None);
        };
        let roster = self.state.roster.as_ref();
        let has_file = roster.is_some_and(|roster| roster.file_digest.is_some());
        let is_worksheet = worksheet.is_some_and(|it| it.canonicalize().is_ok_and(|it| it == path));

        let pattern = rules.selected().and_then(|it| it.repository.as_ref());
        let has_other_pattern = roster.and_then(|it| it.pattern.as_ref()) != pattern;

        let is_edited =
            has_file && !is_worksheet && (has_other_pattern || !self.has_roster_of(&path)?);
        Ok(is_edited.then_some(path))
    }

    /// Returns whether the class's roster comes from a file with the contents of that at `path`.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn has_roster_of(&self, path: &Path) -> Result<bool, CohortError> {
        let roster = self.state.roster.as_ref();
        let digest = roster.and_then(|roster| roster.file_digest.as_ref());
        Ok(digest == Some(&digest_file(path)?))
    }

    /// Returns whether the class follows the edits of the roster at `path`.
    pub fn follows_roster(&self, path: &Path) -> bool {
        let followed = FolderLink::Roster.find(&self.dir).ok().flatten();
        followed.is_some() && followed == path.canonicalize().ok()
    }

    /// Takes in the edited roster at `path`, as `--roster` without a download does.
    ///
    /// # Errors
    ///
    /// Fails if the file is no valid roster.
    pub fn read_roster_again(
        &mut self,
        path: &Path,
        rules: &CourseRules,
    ) -> Result<(), CohortError> {
        let files = RosterFiles {
            roster: Some(path),
            is_followed: true,
            ..RosterFiles::default()
        };
        let roster = files.read(&self.state, rules, &self.exercises())?;
        self.state.take_in(None, roster);
        Ok(())
    }
}

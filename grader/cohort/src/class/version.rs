//! The rule for files that another version of moulinette has written.
//!
//! A class opens with its stored marks, and these move only after a preview. No version's rules of
//! scoring are known here: the class is scored again, and the marks are compared. Files from before
//! version 4.0 are refused.

use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde::de::IgnoredAny;

use super::{Class, ClassError};
use crate::decisions::adjustments;
use crate::disk::layout::STATE_FILE;
use crate::disk::storage;
use crate::scoring::entry::Scorer;
use crate::scoring::review;
use crate::{ClassState, CohortError, Status};
use moulinette_course::catalog::Catalog;

/// The version of this program.
pub(crate) const CURRENT: &str = env!("CARGO_PKG_VERSION");

/// A state or a scorecard is from before version 4.0.
#[derive(Debug, thiserror::Error)]
#[error("`{path}` is too old for this version of moulinette; {remedy}")]
pub struct TooOld {
    path: PathBuf,
    remedy: &'static str,
}

/// Checks the age of `json`, the state of a class or the scorecard that is stored at `path`.
///
/// # Errors
///
/// Fails with `remedy` if the file is from before version 4.0. Such a file may have today's name of
/// its format, but its fields had other meanings. A damaged file is left to its reader.
pub fn refuse_too_old(path: &Path, json: &[u8], remedy: &'static str) -> Result<(), TooOld> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Signs {
        /// The format of a state.
        format: String,
        settings: Settings,
        /// The version that wrote a scorecard.
        grader: String,
    }
    #[derive(Default, Deserialize)]
    struct Settings {
        /// A state has this key for as long as it has results from before version 4.0.
        expansion: Option<IgnoredAny>,
    }

    let signs: Signs = serde_json::from_slice(json).unwrap_or_default();
    let has_old_format = matches!(&*signs.format, "moulinette.class/2" | "moulinette.class/3");
    let has_old_results = signs.settings.expansion.is_some();
    let has_old_grader = matches!(signs.grader.split_once('.'), Some(("1" | "2" | "3", _)));

    if has_old_format || has_old_results || has_old_grader {
        let path = path.to_owned();
        return Err(TooOld { path, remedy });
    }
    Ok(())
}

impl ClassState {
    /// Returns whether another version of moulinette has computed the recorded marks.
    pub fn is_of_other_version(&self) -> bool {
        !self.marks.is_empty() && self.scored_by != CURRENT
    }
}

impl Class {
    /// Fails if `dir` holds a class that is [too old](refuse_too_old). Nothing is written. A missing
    /// or damaged `class.json` is reported when the class is opened.
    pub fn refuse_unsupported(dir: &Path) -> Result<(), CohortError> {
        let path = dir.join(STATE_FILE);
        let Ok(Some(state)) = storage::read(&path) else {
            return Ok(());
        };

        let remedy = "grade the class's uploads into a new class";
        refuse_too_old(&path, &state, remedy).map_err(ClassError::from)?;
        Ok(())
    }

    /// Fails if another version has recorded marks that this version would not give. A command that
    /// shows or sends marks without a preview must call this first.
    pub fn refuse_moved_marks(&self, catalog: &Catalog) -> Result<(), CohortError> {
        if self.state.is_of_other_version() && self.has_moved_marks(catalog) {
            let dir = self.dir.clone();
            return Err(ClassError::MovedMarks { dir }.into());
        }
        Ok(())
    }

    /// Returns whether the recorded results, rubrics and decisions now give other marks than the
    /// recorded ones. `present` stands in for the checks and rubrics of a class without materials.
    fn has_moved_marks(&self, present: &Catalog) -> bool {
        let mut class = self.clone();
        class.state.derive();

        let recorded = self.read_recorded_catalog();
        let catalog = recorded.as_ref().unwrap_or(present);
        let is_valid = adjustments::grant_extensions(&mut class, &catalog.rules).is_ok()
            && adjustments::give_chosen_times(&mut class, catalog.rules.scale).is_ok();
        !is_valid || !class.keeps_marks_with(catalog)
    }

    /// Returns whether scoring with `catalog` gives every student the recorded marks. That is not
    /// so if the scoring fails, for a reason that a preview then reports.
    fn keeps_marks_with(&self, catalog: &Catalog) -> bool {
        let Ok(scorer) = Scorer::new(self, catalog) else {
            return false;
        };

        for student in &self.state.students {
            let Some(recorded) = self.state.marks.get(&student.id) else {
                continue;
            };
            let is_ungraded = matches!(recorded.status, Status::Pending | Status::Failed);
            if is_ungraded {
                continue;
            }

            let entry = review::score(&scorer, student);
            if !entry.is_ok_and(|it| it.outcome(self).marks == recorded.marks) {
                return false;
            }
        }
        true
    }
}

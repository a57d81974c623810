//! Keeps the acceptances that the instructor has given or taken back on the page, until an update
//! records them. A run may hold the lock of the class for minutes, and the page does not wait for it.

use std::collections::BTreeSet;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::acceptance::Acceptance;
use super::lock_file;
use crate::CohortError;
use crate::disk::layout::ANSWERS;
use crate::disk::storage::{self, Format, Remedy};

const LOCK: &str = ".answers.lock";

/// Changes to the acceptances of a class. No acceptance is in both sets.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SavedAnswers {
    format: Format,
    pub(crate) accept: BTreeSet<Acceptance>,
    pub(crate) unaccept: BTreeSet<Acceptance>,
}

impl SavedAnswers {
    /// Reads the answers of the class in `dir` that no update has recorded.
    pub(crate) fn read(dir: &Path) -> Result<Self, CohortError> {
        let answers = storage::read_json(&dir.join(ANSWERS), Remedy::AnswerAgain)?;
        Ok(answers.unwrap_or_default())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.accept.is_empty() && self.unaccept.is_empty()
    }

    /// Adds the `later` answers, which overrule these.
    pub(crate) fn extend(&mut self, later: &Self) {
        self.accept = &(&self.accept | &later.accept) - &later.unaccept;
        self.unaccept = &(&self.unaccept | &later.unaccept) - &self.accept;
    }

    /// Returns the `recorded` acceptances after these answers.
    pub(crate) fn apply_to(&self, recorded: &BTreeSet<Acceptance>) -> BTreeSet<Acceptance> {
        &(recorded | &self.accept) - &self.unaccept
    }

    /// Adds these answers to the file of the class in `dir`.
    pub(crate) fn save(&self, dir: &Path) -> Result<(), CohortError> {
        self.edit_file(dir, |saved| saved.extend(self))
    }

    /// Takes these answers out of the file of the class in `dir`. Later answers stay.
    pub(crate) fn forget(&self, dir: &Path) -> Result<(), CohortError> {
        self.edit_file(dir, |saved| {
            saved.accept = &saved.accept - &self.accept;
            saved.unaccept = &saved.unaccept - &self.unaccept;
        })
    }

    fn edit_file(&self, dir: &Path, edit: impl FnOnce(&mut Self)) -> Result<(), CohortError> {
        if self.is_empty() {
            return Ok(());
        }

        let _lock = lock_file(dir, LOCK, || {})?;
        let mut saved = Self::read(dir)?;
        edit(&mut saved);

        let path = dir.join(ANSWERS);
        if saved.is_empty() {
            return Ok(storage::remove(&path)?);
        }
        let json = serde_json::to_vec_pretty(&saved).expect("all keys are strings");
        Ok(storage::write(&path, &json)?)
    }
}

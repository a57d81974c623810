//! Upgrades the classes of moulinette 4, and refuses older classes.
//!
//! Version 5 counts an unwritten check like a failed check, so the same results and rubrics can give
//! other marks. A class of version 4 keeps its marks until the instructor has applied that rule.

use std::path::Path;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use super::{Class, ClassError};
use crate::CohortError;
use crate::disk::layout::STATE_FILE;
use crate::disk::storage;
use moulinette_course::catalog::Catalog;

/// The rules by which a class's marks are computed from its results.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, derive_more::Display,
)]
pub(crate) enum ScoringVersion {
    /// The rules of moulinette 4.
    #[serde(rename = "4")]
    #[display("version 4")]
    V4,
    /// The present rules.
    #[default]
    #[serde(rename = "5")]
    #[display("version 5")]
    V5,
}

/// Returns whether the stored `state` was graded before version 4.0. A damaged state was not.
pub(super) fn predates_version_4(state: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct State {
        format: String,
        settings: Settings,
    }
    #[derive(Deserialize)]
    struct Settings {
        /// Version 4.0 keeps this key for as long as a class has results of an older version.
        expansion: Option<IgnoredAny>,
    }

    let Ok(State { format, settings }) = serde_json::from_slice(state) else {
        return false;
    };
    let has_older_format = matches!(&*format, "moulinette.class/2" | "moulinette.class/3");
    has_older_format || settings.expansion.is_some()
}

impl Class {
    /// Fails if `dir` holds a class that was graded before version 4.0. Nothing is written. A
    /// missing or damaged `class.json` is reported when the class is opened.
    pub fn refuse_unsupported(dir: &Path) -> Result<(), CohortError> {
        let state = storage::read(&dir.join(STATE_FILE)).unwrap_or_default();
        if state.is_some_and(|state| predates_version_4(&state)) {
            let dir = dir.to_owned();
            return Err(ClassError::UnsupportedClass { dir }.into());
        }
        Ok(())
    }

    /// Returns whether the class was scored by version 4, and has a cap, a budget or a side
    /// function, for which the rules differ. `catalog` has the present rubrics.
    pub fn awaits_new_scoring(&self, catalog: &Catalog) -> bool {
        if self.state.scoring == ScoringVersion::V5 {
            return false;
        }

        let is_affected = catalog.packages.values().any(|package| {
            let has_cap = !package.rubric.critical().checks.is_empty();
            let exercise = &package.exercise;
            has_cap || !exercise.budgets.is_empty() || !exercise.side.is_empty()
        });
        is_affected || self.state.rubrics.has_critical_checks()
    }

    /// Lets the class be scored by the present rules. Nothing is written.
    pub fn accept_new_scoring(&mut self) {
        self.state.scoring = ScoringVersion::V5;
    }

    /// Fails if the class [awaits the new scoring](Self::awaits_new_scoring).
    pub fn refuse_old_scoring(&self, catalog: &Catalog) -> Result<(), CohortError> {
        if self.awaits_new_scoring(catalog) {
            let dir = self.dir.clone();
            return Err(ClassError::OldScoring { dir }.into());
        }
        Ok(())
    }
}

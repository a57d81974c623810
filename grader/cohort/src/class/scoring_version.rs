//! Keeps the marks of an older class until the instructor has applied the scoring of version 5.
//!
//! Version 5 counts an unwritten check like a failed check. Version 4 began to scale capped work,
//! and changed the checks that a budget needs. The same results and rubrics can therefore give
//! other marks than before.

use serde::{Deserialize, Serialize};

use super::{Class, ClassError};
use crate::CohortError;
use moulinette_course::catalog::Catalog;

/// The rules by which a class's marks are computed from its results.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, derive_more::Display,
)]
pub(crate) enum ScoringVersion {
    /// The rules of moulinette 2 and 3.
    #[serde(rename = "3")]
    #[display("version 3")]
    V3,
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

impl ScoringVersion {
    /// Returns the version of a stored state that names no version.
    pub(super) fn of_older_state() -> Self {
        Self::V3
    }
}

impl Class {
    /// Returns whether the class was scored by older rules, and has a cap, a budget or a side
    /// function, for which those rules differ. `catalog` has the present rubrics.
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

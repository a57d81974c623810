//! The earlier states of a class. `history/N.json` is a copy of `class.json` after change `N`.

use std::path::{Path, PathBuf};

use super::class::read_state;
use super::layout::HISTORY;
use super::{ClassState, CohortError};
use moulinette_model::advise;

/// Reads one recorded state.
pub fn read(dir: &Path, number: u32) -> Result<ClassState, CohortError> {
    match read_state(&path(dir, number), "choose another state")? {
        Some(state) => Ok(state),
        None => Err(CohortError::Input(format!(
            "the class has no state {number}; `{}` lists them",
            advise!("history {}", dir.display())
        ))),
    }
}

pub(super) fn path(dir: &Path, number: u32) -> PathBuf {
    dir.join(format!("{HISTORY}/{number:04}.json"))
}

//! The earlier states of a class. `history/N.json` is a copy of `class.json` after change `N`.

use std::path::{Path, PathBuf};

use super::class::{ClassError, read_state};
use super::layout::HISTORY;
use super::storage::Remedy;
use super::{ClassState, CohortError};

/// Reads the state with this `number` from the history of the class in `dir`.
pub fn read(dir: &Path, number: u32) -> Result<ClassState, CohortError> {
    match read_state(&path(dir, number), Remedy::ChooseAnotherState)? {
        Some(state) => Ok(state),
        None => Err(ClassError::UnknownState {
            dir: dir.to_owned(),
            number,
        }
        .into()),
    }
}

pub(super) fn path(dir: &Path, number: u32) -> PathBuf {
    dir.join(format!("{HISTORY}/{number:04}.json"))
}

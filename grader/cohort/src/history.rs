//! The earlier states of a class. `history/N.json` is a copy of `class.json` after change `N`.

use std::path::Path;

use super::class::{ClassError, read_state};
use super::layout::history_file;
use super::storage::Remedy;
use super::{ClassState, CohortError};

/// Reads the state with this `number` from the history of the class in `dir`.
pub fn read(dir: &Path, number: u32) -> Result<ClassState, CohortError> {
    match read_state(&history_file(dir, number), Remedy::ChooseAnotherState)? {
        Some(state) => Ok(state),
        None => Err(ClassError::UnknownState {
            dir: dir.to_owned(),
            number,
        }
        .into()),
    }
}

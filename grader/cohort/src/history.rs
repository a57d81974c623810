//! The earlier states of a class. `history/N.json` is a copy of `class.json` after change `N`.

use std::path::{Path, PathBuf};

use super::class::read_manifest;
use super::layout::HISTORY;
use super::{CohortError, Manifest};
use moulinette_model::advise;

/// Reads one recorded state.
pub fn read(dir: &Path, number: u32) -> Result<Manifest, CohortError> {
    match read_manifest(&path(dir, number), "choose another state")? {
        Some(manifest) => Ok(manifest),
        None => Err(CohortError::Input(format!(
            "the class has no state {number}; `{}` lists them",
            advise!("history {}", dir.display())
        ))),
    }
}

pub(super) fn path(dir: &Path, number: u32) -> PathBuf {
    dir.join(format!("{HISTORY}/{number:04}.json"))
}

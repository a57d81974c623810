//! Recognises the folder of a term, and finds the term that has a class.

use std::path::{Path, PathBuf};

use super::folder;

/// The file with the settings of a term.
pub(crate) const FILE: &str = ".term.json";

/// Returns whether `dir` is the folder of a term.
pub fn is_term(dir: &Path) -> bool {
    dir.join(FILE).is_file() && !folder::is_class(dir)
}

/// Returns the folder of the term that has the class in `dir`, if there is one.
pub fn find_around(dir: &Path) -> Option<PathBuf> {
    let parent = dir.canonicalize().ok()?.parent()?.to_owned();
    is_term(&parent).then_some(parent)
}

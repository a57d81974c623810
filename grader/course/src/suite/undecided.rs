//! Finds the *undecided* files of a reference. Students get such a file only if the tests are
//! observed to use it.

use std::collections::BTreeSet;

use super::CrateFiles;
use super::file_use::is_kept_by_test_crate;
use crate::manifest::BUILD_SCRIPT;

/// The files that describe a Cargo package. Tests never get the reference's copy of these files.
const PACKAGE_FILES: [&str; 3] = ["Cargo.toml", "Cargo.lock", BUILD_SCRIPT];

/// Returns the files of the `reference` that tests may use, and that the `starter` does not
/// provide.
pub(super) fn find(reference: &CrateFiles<'_>, starter: &CrateFiles<'_>) -> BTreeSet<String> {
    let mut undecided = BTreeSet::new();
    for (&path, &bytes) in reference {
        if !PACKAGE_FILES.contains(&path) && is_undecided(path, bytes, starter.get(path).copied()) {
            undecided.insert(path.to_owned());
        }
    }
    undecided
}

/// Returns whether the reference's file at `path`, with the contents `bytes`, is undecided:
/// students get the file only if tests are observed to use it. `in_starter` is the contents of the
/// starter's file at the same path, if there is one.
fn is_undecided(path: &str, bytes: &[u8], in_starter: Option<&[u8]>) -> bool {
    let is_code = path.ends_with(".rs");

    // Outside `src/`, tests get the starter's data files anyway, so an identical data file needs no
    // observation.
    if !path.starts_with("src/") {
        return is_code || in_starter != Some(bytes);
    }

    // In `src/`, the code is the student's work, and so is a data file that the solution changes.
    // Tests never get the reference's copy of the student's work.
    let is_changed = in_starter.is_some_and(|original| original != bytes);
    let is_work = is_code || (is_changed && !is_kept_by_test_crate(path));
    !is_work
}

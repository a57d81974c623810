//! Finds the files of a reference that students get only if an observation shows that tests use them.

use std::collections::BTreeSet;

use super::CrateFiles;
use crate::file_use::is_kept_by_test_crate;
use crate::manifest::BUILD_SCRIPT;

/// The files that describe the package. Tests see the starter's.
const PACKAGE_FILES: [&str; 3] = ["Cargo.toml", "Cargo.lock", BUILD_SCRIPT];

/// Returns the files of the `reference` that tests may use, and that the `starter` does not provide.
pub(super) fn find(reference: &CrateFiles<'_>, starter: &CrateFiles<'_>) -> BTreeSet<String> {
    let mut undecided = BTreeSet::new();
    for (&path, &bytes) in reference {
        if !PACKAGE_FILES.contains(&path) && is_undecided(path, bytes, starter.get(path).copied()) {
            undecided.insert(path.to_owned());
        }
    }
    undecided
}

fn is_undecided(path: &str, bytes: &[u8], of_starter: Option<&[u8]>) -> bool {
    let is_code = path.ends_with(".rs");
    if !path.starts_with("src/") {
        // Tests get all files of the starter but its code.
        return is_code || of_starter != Some(bytes);
    }

    // In `src/`, tests see the student's copy of a file unless it is their data. A file that the
    // solution changes there is the student's to change.
    let is_changed = of_starter.is_some_and(|original| original != bytes);
    let is_work = is_code || (is_changed && !is_kept_by_test_crate(path));
    !is_work
}

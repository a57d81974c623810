//! Writes the repository that students copy out of a handout, so that they need no `init`.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use walkdir::WalkDir;

use super::HandoutError;
use crate::repository::{self, lockfile};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_course::files::handout::{HandoutIndex, REPOSITORY};
use moulinette_host::cache;
use moulinette_model::locale;

/// Writes the starting repository into the handout at `root`, in the handout's language. `course`
/// and `catalog` are those that students get. Returns warnings for the instructor.
pub(super) fn write(
    root: &Path,
    course: &Course,
    catalog: &Catalog,
    index: &HandoutIndex,
) -> Result<Vec<String>, HandoutError> {
    let folder = root.join(REPOSITORY);
    let rust = repository::rust_release(&index.toolchain);

    // The caller has searched the course's files for solutions.
    let write = || repository::write_without_search(&folder, course, catalog, rust, None);
    let summary = locale::with(index.language, write)?;

    Ok(lockfile::update_all(&folder, course, &summary.workspaces))
}

/// Returns the digest of each file of the starting repository, by path in the handout at `root`.
pub(super) fn digests(root: &Path) -> io::Result<BTreeMap<String, String>> {
    let mut digests = BTreeMap::new();
    for entry in WalkDir::new(root.join(REPOSITORY)) {
        let entry = entry?;
        if entry.file_type().is_file() {
            let path = entry.path().strip_prefix(root).map_err(io::Error::other)?;
            digests.insert(path.display().to_string(), cache::digest(entry.path())?);
        }
    }
    Ok(digests)
}

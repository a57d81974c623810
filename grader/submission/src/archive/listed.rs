//! Extracts files whose names and sizes are known beforehand, as those of a git commit are. The rules
//! and the limits are those of an archive.

use std::io::{self, Read};
use std::path::Path;

use super::{ArchiveError, Budget, Extractor, Limit, Selection, is_generated};

/// Returns the `listed` files that belong in `destination`, which leaves out build output. `describe`
/// gives the name and the size in bytes of a file.
///
/// # Errors
///
/// Fails if the files exceed a limit of an upload, or if the list cannot be read.
pub fn select_listed<File>(
    listed: impl Iterator<Item = io::Result<File>>,
    destination: &Path,
    describe: impl Fn(&File) -> (&Path, u64),
) -> Result<Vec<File>, ArchiveError> {
    let mut budget = Budget::default();
    let mut files = Vec::new();
    for file in listed {
        let file = file?;
        let (name, _) = describe(&file);
        if !is_generated(destination, name) {
            budget.spend(Limit::Entries, 1, name)?;
            files.push(file);
        }
    }

    // The error names the largest file.
    files.sort_by_key(|file| describe(file).1);
    for file in &files {
        let (name, size) = describe(file);
        budget.spend(Limit::WrittenBytes, size, name)?;
    }
    Ok(files)
}

/// Writes `content` to the file `name` below `destination`, unless that name is invalid or leaves the
/// destination.
///
/// # Errors
///
/// Fails if `budget` is used up, or if the file cannot be written.
pub fn extract_listed(
    name: &Path,
    content: &mut dyn Read,
    destination: &Path,
    budget: &mut Budget,
) -> Result<(), ArchiveError> {
    let is_file = true;
    Extractor::new(destination, Selection::Work, budget).write(name, is_file, content)
}

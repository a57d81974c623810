//! Walks the folders that are adopted, and reads their files.

use std::io;
use std::path::Path;

use fs_err as fs;
use walkdir::{DirEntry, WalkDir};

use super::error::CrateError;
use super::{AdoptError, Files};
use moulinette_course::MAX_FILE_BYTES;
use moulinette_model::clutter::is_clutter;

/// Reads the files below `root`, except the files that a course ignores, such as hidden files.
pub(super) fn read_files(root: &Path) -> Result<Files, AdoptError> {
    read_files_except(root, |_| false)
}

/// Like [`read_files`], but leaves out the files and folders that `is_skipped` accepts. Fails on a
/// file that is too large for a course.
pub(super) fn read_files_except(
    root: &Path,
    is_skipped: impl Fn(&Path) -> bool,
) -> Result<Files, AdoptError> {
    let is_wanted = |entry: &DirEntry| !is_skipped(entry.path());

    let mut files = Files::new();
    for entry in walk(root, is_wanted) {
        let path = entry?.into_path();
        if !path.is_file() {
            continue;
        }

        if fs::metadata(&path)?.len() > MAX_FILE_BYTES {
            return Err(CrateError::FileTooLarge { path }.into());
        }
        files.insert(relative(&path, root), fs::read(&path)?);
    }
    Ok(files)
}

/// Returns `root` and the files and folders below it, in order of name. Skips each file or folder
/// that `is_wanted` rejects or that a course ignores, with its contents. Follows links, but skips a
/// link that dangles or forms a loop.
pub(super) fn walk(
    root: &Path,
    is_wanted: impl Fn(&DirEntry) -> bool,
) -> impl Iterator<Item = io::Result<DirEntry>> {
    let base = root.to_owned();
    let is_visited = move |entry: &DirEntry| {
        let is_root = entry.depth() == 0;
        is_root || (!is_clutter(&base, entry.path()) && is_wanted(entry))
    };

    WalkDir::new(root)
        .follow_links(true)
        .sort_by_file_name()
        .into_iter()
        .filter_entry(is_visited)
        .filter(|entry| !entry.as_ref().is_err_and(is_broken_link))
        .map(|entry| entry.map_err(io::Error::other))
}

fn is_broken_link(error: &walkdir::Error) -> bool {
    match error.io_error() {
        Some(cause) => cause.kind() == io::ErrorKind::NotFound,
        // The only error without an I/O cause is a loop.
        None => true,
    }
}

/// Returns `path` relative to `root`. A path outside `root` is returned unchanged.
pub(super) fn relative(path: &Path, root: &Path) -> String {
    let relative = path.strip_prefix(root).unwrap_or(path);
    relative.to_string_lossy().into_owned()
}

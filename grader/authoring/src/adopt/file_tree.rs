//! Walks the folders that are adopted, and reads their files.

use std::io;
use std::path::Path;

use fs_err as fs;
use walkdir::{DirEntry, WalkDir};

use super::{AdoptError, Files};
use moulinette_course::{MAX_FILE_BYTES, is_ignored};

/// Reads the files below `root` that a course would keep.
pub(super) fn read_files(root: &Path) -> Result<Files, AdoptError> {
    read_files_except(root, |_| false)
}

/// Reads the files below `root` that a course would keep, apart from the folders for which
/// `is_skipped` holds. Fails on a file that is too large for a course.
pub(super) fn read_files_except(
    root: &Path,
    is_skipped: impl Fn(&Path) -> bool,
) -> Result<Files, AdoptError> {
    let is_wanted = |entry: &DirEntry| !entry.file_type().is_dir() || !is_skipped(entry.path());

    let mut files = Files::new();
    for entry in walk(root, is_wanted) {
        let path = entry?.into_path();
        if !path.is_file() {
            continue;
        }

        if fs::metadata(&path)?.len() > MAX_FILE_BYTES {
            let limit_mib = MAX_FILE_BYTES >> 20;
            let problem = format!("`{}` is larger than {limit_mib} MiB", path.display());
            return Err(AdoptError::Input(problem));
        }
        files.insert(relative(&path, root), fs::read(&path)?);
    }
    Ok(files)
}

/// Returns `root`, and then in name order the entries below it that are wanted and that a course
/// does not ignore. Follows links, but skips those that dangle or form a loop.
pub(super) fn walk(
    root: &Path,
    is_wanted: impl Fn(&DirEntry) -> bool,
) -> impl Iterator<Item = io::Result<DirEntry>> {
    let is_visited = move |entry: &DirEntry| {
        let is_root = entry.depth() == 0;
        is_root || (!is_ignored(&entry.file_name().to_string_lossy()) && is_wanted(entry))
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

/// Returns `path` relative to `root`, or unchanged if it is elsewhere.
pub(super) fn relative(path: &Path, root: &Path) -> String {
    let relative = path.strip_prefix(root).unwrap_or(path);
    relative.to_string_lossy().into_owned()
}

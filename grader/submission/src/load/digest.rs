//! Computes digests of the files that a class does not store, so that a revised PDF, picture or long
//! text counts as new work.

use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use fs_err::File;
use walkdir::{DirEntry, IntoIter};

use super::other_files::is_generated;
use moulinette_model::clutter;

/// The most bytes that are read below one folder. Beyond that, only the sizes of files count.
const MAX_BYTES: u64 = 1 << 30;
/// The most files and folders that [`Digester::of_remaining`] visits.
const MAX_ENTRIES: usize = 20_000;

/// The first bytes of compiled programs and libraries on Linux and macOS.
const COMPILED_STARTS: [&[u8]; 2] = [b"\x7fELF", b"\xcf\xfa\xed\xfe"];
/// The endings of other build output and of backups, and the files that Windows adds to folders.
const TOOL_ENDINGS: [&str; 8] = [
    ".exe",
    ".dll",
    ".pdb",
    ".rlib",
    ".rmeta",
    ".bak",
    "Thumbs.db",
    "desktop.ini",
];
/// The start of the name of the lock file of an open Office document.
const OFFICE_LOCK: &str = "~$";

/// Returns whether the file at `path` is a backup, or was left by a tool. A change of such a file is
/// no change of the student's work.
pub fn is_leftover(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default();
    clutter::is_backup(name)
        || name.starts_with(OFFICE_LOCK)
        || TOOL_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Digests the files below one folder, within a limit.
pub(super) struct Digester<'a> {
    root: &'a Path,
    bytes_left: u64,
}

impl<'a> Digester<'a> {
    pub(super) fn new(root: &'a Path) -> Self {
        Self {
            root,
            bytes_left: MAX_BYTES,
        }
    }

    /// Returns the digest of `entry`, or `None` if it is no regular file of the student's work, or
    /// cannot be read.
    pub(super) fn of_file(&mut self, entry: &DirEntry) -> Option<String> {
        let name = entry.file_name().to_string_lossy();
        let is_clutter = is_generated(self.root, entry) || is_leftover(&name);
        if is_clutter || !entry.file_type().is_file() {
            return None;
        }

        let mut reader = BufReader::new(File::open(entry.path()).ok()?);
        let start = reader.fill_buf().ok()?;
        if COMPILED_STARTS.iter().any(|magic| start.starts_with(magic)) {
            return None;
        }

        let size = entry.metadata().ok()?.len();
        let mut hasher = blake3::Hasher::new();
        hasher.update(&size.to_le_bytes());
        hasher.update_reader(reader.take(self.bytes_left)).ok()?;
        self.bytes_left = self.bytes_left.saturating_sub(size);
        Some(to_text(&hasher))
    }

    /// Returns one digest of an `earlier` digest, of the file `next`, and of the `remaining` files
    /// of a walk.
    pub(super) fn of_remaining(
        &mut self,
        earlier: &str,
        next: Option<DirEntry>,
        mut remaining: IntoIter,
    ) -> String {
        let root = self.root;
        let is_skipped_folder =
            |entry: &DirEntry| entry.file_type().is_dir() && is_generated(root, entry);
        if next.as_ref().is_some_and(is_skipped_folder) {
            remaining.skip_current_dir();
        }
        let remaining = remaining.filter_entry(|entry| !is_skipped_folder(entry));

        let mut hasher = blake3::Hasher::new();
        hasher.update(earlier.as_bytes());
        for entry in next
            .into_iter()
            .chain(remaining.take(MAX_ENTRIES).flatten())
        {
            hasher.update(self.of_file(&entry).unwrap_or_default().as_bytes());
        }
        to_text(&hasher)
    }
}

fn to_text(hasher: &blake3::Hasher) -> String {
    hasher.finalize().to_hex()[..32].to_owned()
}

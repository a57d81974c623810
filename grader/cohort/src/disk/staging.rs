//! Holds new outputs until the state that they show is recorded.
//!
//! The scorecards and reports of a class are too large for memory, and must not appear before their
//! marks are announced and recorded.

use std::io;
use std::path::{Path, PathBuf};

use super::layout::STAGED;
use super::storage;

/// The folder of the staged files of one run, which is removed when this value is dropped.
pub(crate) struct Staging {
    folder: PathBuf,
}

impl Staging {
    /// Begins to stage files in the class in `dir`, which must be locked. Removes the files that a
    /// killed run has staged.
    pub(crate) fn begin(dir: &Path) -> io::Result<Self> {
        let folder = dir.join(STAGED);
        if folder.exists() {
            fs_err::remove_dir_all(&folder)?;
        }
        Ok(Self { folder })
    }

    /// Stages `bytes`, which have this `digest`, as the next contents of the output `file`.
    pub(crate) fn add(&self, file: &str, digest: &str, bytes: &[u8]) -> io::Result<()> {
        storage::write_new(&self.path_of(file, digest), bytes)
    }

    /// Returns the place of the staged contents of `file`.
    pub(crate) fn path_of(&self, file: &str, digest: &str) -> PathBuf {
        self.folder.join(storage::digest_json(&(file, digest)))
    }
}

impl Drop for Staging {
    fn drop(&mut self) {
        // The next run removes whatever is left.
        let _ = fs_err::remove_dir_all(&self.folder);
    }
}

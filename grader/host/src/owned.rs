//! Finds the files and folders that earlier runs wrote, which alone may be removed.
//!
//! A user can choose the cache, the temporary directory and a class directory, and may keep other
//! files there. So a place such as `results/` proves nothing. An entry is ours only if it has the
//! signature of a [`Kind`]. A folder with a signature is ours with all its contents.

use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;
use tempfile::TempDir;

use crate::cache;

/// The start of the name of a folder that [`create_scratch`] creates.
const SCRATCH_PREFIX: &str = ".moulinette-scratch-";

/// The start of the name of a working directory.
pub(crate) const WORKDIR_PREFIX: &str = "moulinette-";

/// A file that marks a working directory, and stays locked while the directory is in use.
pub(crate) const WORKDIR_LOCK: &str = ".workdir-lock";

/// The number of hexadecimal digits in the key of a kit or a toolchain.
const KEY_DIGITS: usize = 16;

/// A kind of entry that outlasts the run that wrote it.
#[derive(Debug, Clone, Copy)]
pub enum Kind {
    /// The directory of the kits of one toolchain or handout.
    Kit,
    /// A copy of a toolchain.
    Toolchain,
    /// A cached result.
    Result,
    /// A folder that [`create_scratch`] has created.
    Scratch,
    /// A working directory, in which a submission is built and run.
    Workdir,
}

impl Kind {
    /// Returns whether the entry at `path` has the name and the contents of this kind.
    pub fn matches(self, path: &Path) -> bool {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let has_file = |file| path.join(file).is_file();

        let has_signature = match self {
            Self::Kit => match name.strip_prefix("handout-") {
                Some(key) => is_key(key) && path.is_dir(),
                None => is_key(&name) && has_file("lock"),
            },
            Self::Toolchain => is_key(&name) && has_file("bin/rustc"),
            Self::Result => {
                name.parse::<blake3::Hash>().is_ok() && cache::read_checked(path).is_some()
            }
            Self::Scratch => name.starts_with(SCRATCH_PREFIX),
            Self::Workdir => name.starts_with(WORKDIR_PREFIX) && has_file(WORKDIR_LOCK),
        };
        has_signature && !path.is_symlink()
    }

    /// Returns the sorted paths of the entries of this kind in `folder`, which need not exist.
    pub fn list(self, folder: &Path) -> Vec<PathBuf> {
        let entries = fs::read_dir(folder).into_iter().flatten().flatten();
        let mut paths = Vec::from_iter(entries.map(|entry| entry.path()));
        paths.retain(|path| self.matches(path));
        paths.sort();
        paths
    }
}

/// Returns whether `text` has the form of the key of a kit or a toolchain.
pub fn is_key(text: &str) -> bool {
    text.len() == KEY_DIGITS && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Creates a folder in `parent` that is removed on drop, or else by [`remove_scratch`].
pub fn create_scratch(parent: &Path) -> io::Result<TempDir> {
    tempfile::Builder::new()
        .prefix(SCRATCH_PREFIX)
        .tempdir_in(parent)
}

/// Removes the scratch folders that killed runs have left in `parent`. The caller must hold a lock
/// that keeps other runs out of `parent`.
pub fn remove_scratch(parent: &Path) -> io::Result<()> {
    for folder in Kind::Scratch.list(parent) {
        fs::remove_dir_all(folder)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::write;

    #[test]
    fn entries_that_only_resemble_ours_are_not_listed() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        let users_files = [
            "week-1/lock",
            "arm/bin/rustc",
            "2025010112000000/notes.txt",
            "handout-1/notes.txt",
            "unfinished-thesis/notes.txt",
            ".download-slides/notes.txt",
            &"d".repeat(64),
        ];
        for file in users_files {
            write(&path(file), "mine").unwrap();
        }

        let kit = path(&"a".repeat(KEY_DIGITS));
        write(&kit.join("lock"), "").unwrap();
        std::os::unix::fs::symlink(&kit, path(&"e".repeat(KEY_DIGITS))).unwrap();
        let toolchain = path(&"b".repeat(KEY_DIGITS));
        write(&toolchain.join("bin/rustc"), "").unwrap();
        let result = path(&"c".repeat(64));
        cache::write_checked(&result, "{}").unwrap();
        let scratch = create_scratch(folder.path()).unwrap().keep();

        assert_eq!(Kind::Kit.list(folder.path()), [kit]);
        assert_eq!(Kind::Toolchain.list(folder.path()), [toolchain]);
        assert_eq!(Kind::Result.list(folder.path()), [result]);
        assert_eq!(Kind::Scratch.list(folder.path()), [scratch]);
    }
}

//! The files of an instructor's crate, which are edited in memory before they join the course.

use super::crates::Crate;
use super::{AdoptError, Files, standalone_manifest};
use moulinette_course::manifest::Manifest;

/// An editable copy of a starter, a solution or a path crate.
pub(super) struct CrateCopy<'c> {
    /// The original crate.
    pub(super) source: &'c Crate,
    /// The files, by path in the crate.
    pub(super) files: Files,
    /// The manifest, which replaces the `Cargo.toml` in `files` when the copy joins the course.
    pub(super) manifest: Manifest,
}

impl<'c> CrateCopy<'c> {
    /// Reads the files and the manifest of the crate `source`.
    pub(super) fn read(source: &'c Crate) -> Result<Self, AdoptError> {
        Ok(Self {
            source,
            files: source.files()?,
            manifest: standalone_manifest::read(source)?,
        })
    }

    /// Gives the copy the lockfile of the workspace that the crate `owner` belongs to. Does nothing
    /// if `owner` has no dependencies, or if its workspace has no lockfile.
    pub(super) fn add_lockfile_of(&mut self, owner: &Crate) -> Result<(), AdoptError> {
        let lockfile = owner.workspace.join("Cargo.lock");
        if lockfile.exists() && !owner.package.dependencies.is_empty() {
            let bytes = fs_err::read(lockfile)?;
            self.files.insert("Cargo.lock".to_owned(), bytes);
        }
        Ok(())
    }

    /// Returns the paths of the Rust files in `tests/`.
    pub(super) fn test_files(&self) -> Vec<String> {
        let paths = self.files.keys();
        paths.filter(|path| is_test_file(path)).cloned().collect()
    }
}

/// Returns whether a `path` in a crate names a Rust file in `tests/`.
pub(super) fn is_test_file(path: &str) -> bool {
    path.starts_with("tests/") && path.ends_with(".rs")
}

//! Copies an exercise's crates, and the helpers that they depend on, to their paths in the course.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use cargo_metadata::Target;

use super::notes::UnsolvedHelper;
use crate::adopt::crate_copy::CrateCopy;
use crate::adopt::crates::Crate;
use crate::adopt::error::CrateError;
use crate::adopt::helper_crates::Helpers;
use crate::adopt::{AdoptError, Files, standalone_manifest};

/// Collects the copied files of one exercise.
pub(super) struct Copier<'h> {
    /// The path crates of the whole course.
    helpers: &'h mut Helpers,
    /// The files that were copied so far, by path in the course.
    pub(super) files: Files,
    /// The names in `crates/` of the path crates that were copied so far.
    pub(super) helper_names: BTreeSet<String>,
    /// The copied path crates that lack code which the solution's copy has.
    pub(super) unsolved_helpers: Vec<UnsolvedHelper>,
    /// The folders of the starter's path crates that replace different copies of the solution's.
    replacements: BTreeSet<PathBuf>,
}

impl<'h> Copier<'h> {
    pub(super) fn new(helpers: &'h mut Helpers, replacements: BTreeSet<PathBuf>) -> Self {
        Self {
            replacements,
            helpers,
            files: Files::new(),
            helper_names: BTreeSet::new(),
            unsolved_helpers: Vec::new(),
        }
    }

    /// Adds `files` below a `folder` of the course.
    pub(super) fn add_files(&mut self, folder: &str, files: Files) {
        for (path, bytes) in files {
            self.files.insert(format!("{folder}/{path}"), bytes);
        }
    }

    /// Adds the crate `copy` as a `folder` of the course, and adds the path crates that it depends
    /// on.
    pub(super) fn add_crate(
        &mut self,
        folder: &str,
        copy: CrateCopy<'_>,
    ) -> Result<(), AdoptError> {
        let CrateCopy {
            source,
            mut files,
            manifest,
        } = copy;

        let manifest_text =
            standalone_manifest::render(manifest, |path| self.add_dependency(path, source))?;
        files.insert("Cargo.toml".to_owned(), manifest_text);

        self.add_files(folder, files);
        Ok(())
    }

    /// Copies the crate at `path`, which the crate `user` depends on, into the course's `crates/`
    /// folder, unless it is there already. Returns the path to write in the manifest of the copy of
    /// `user`, such as `../../crates/utils`.
    fn add_dependency(&mut self, path: &Path, user: &Crate) -> Result<String, AdoptError> {
        let Ok(dir) = path.canonicalize() else {
            let path = path.to_owned();
            return Err(CrateError::MissingDependency { path }.into());
        };
        // A crate that depends on itself needs no second copy.
        if dir == user.dir {
            return Ok(".".to_owned());
        }

        // `helper` is the crate to copy, and `name` its folder in `crates/`. If `dir` holds the
        // solution of an exercise, `helper` is the starter of that exercise, so that students never
        // get the solution.
        let (helper, name) = self.helpers.resolve(&dir)?;

        // If that starter still lacks the solution's code, remember the starter as a likely cause
        // of a failed trial.
        if self.helpers.is_unsolved(&dir) || self.replacements.contains(&dir) {
            self.unsolved_helpers.push(UnsolvedHelper {
                name: name.clone(),
                is_macro: helper.package.targets.iter().any(Target::is_proc_macro),
            });
        }

        let is_new = self.helper_names.insert(name.clone());
        if is_new {
            // The tests of a path crate are never built.
            let mut copy = CrateCopy::read(&helper)?;
            copy.manifest.remove("dev-dependencies");
            self.add_crate(&format!("crates/{name}"), copy)?;
        }
        Ok(format!("../../crates/{name}"))
    }
}

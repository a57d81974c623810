//! Copies an exercise's crates, and the helpers that they depend on, to their paths in the course.

use std::collections::BTreeSet;
use std::path::Path;

use crate::adopt::crate_copy::CrateCopy;
use crate::adopt::crates::Crate;
use crate::adopt::error::CrateError;
use crate::adopt::helper_crates::Helpers;
use crate::adopt::{AdoptError, Files, standalone_manifest};
use moulinette_model::ids::ExerciseId;

/// Collects the copied files of one exercise.
pub(super) struct Copier<'h> {
    /// The path crates of the whole course.
    helpers: &'h mut Helpers,
    /// The files that were copied so far, by path in the course.
    pub(super) files: Files,
    /// The names in `crates/` of the path crates that were copied so far.
    pub(super) helper_names: BTreeSet<String>,
    /// The exercises that the copied crates depend on.
    pub(super) earlier: BTreeSet<ExerciseId>,
}

impl<'h> Copier<'h> {
    pub(super) fn new(helpers: &'h mut Helpers) -> Self {
        Self {
            helpers,
            files: Files::new(),
            helper_names: BTreeSet::new(),
            earlier: BTreeSet::new(),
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

        if let Some(id) = self.helpers.exercise_at(&dir) {
            self.earlier.insert(id.clone());
            return Ok(format!("../../templates/{id}"));
        }

        let (helper, name) = self.helpers.resolve(&dir)?;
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

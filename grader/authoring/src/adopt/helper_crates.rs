//! The path crates of a course, called *helpers* here: the crates that its exercises depend on by
//! path.
//!
//! Each helper is copied to one folder in `crates/`. Students get those sources, so where a helper
//! exists both as a starter and as a solution, the starter is the one that is used. A crate that
//! the solution changes is no helper: each student brings their own.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::AdoptError;
use super::crates::{Cargo, Crate};
use super::error::CrateError;
use moulinette_model::ids::ExerciseId;

/// Gives each crate that exercises depend on by path one folder in `crates/`.
pub(super) struct Helpers {
    cargo: Cargo,
    /// The folder name in `crates/` of each path crate so far, by the crate's original folder.
    names: BTreeMap<PathBuf, String>,
    /// The starter to use in place of a solution, by the solution's folder.
    substitutes: BTreeMap<PathBuf, PathBuf>,
    /// The ID of each exercise, by the folder of its starter.
    pub(super) exercises: BTreeMap<PathBuf, ExerciseId>,
    /// The folders of the solutions that students must not get, and that have no starter to use in
    /// their place.
    withheld: BTreeSet<PathBuf>,
}

impl Helpers {
    pub(super) fn new(cargo: Cargo) -> Self {
        Self {
            cargo,
            names: BTreeMap::new(),
            substitutes: BTreeMap::new(),
            exercises: BTreeMap::new(),
            withheld: BTreeSet::new(),
        }
    }

    /// Makes every crate that depends on the folder `solution` use the folder `starter` instead.
    pub(crate) fn substitute(&mut self, solution: &Path, starter: &Path) {
        self.substitutes
            .insert(solution.to_owned(), starter.to_owned());
    }

    /// Forbids copying the crate in the folder `solution` into the course as a path crate, since
    /// students would get its sources.
    pub(crate) fn withhold(&mut self, solution: &Path) {
        self.withheld.insert(solution.to_owned());
    }

    /// Returns whether `path` leads to a solution that must not be copied into the course as a path
    /// crate.
    pub(crate) fn is_withheld(&self, path: &Path) -> bool {
        path.canonicalize()
            .is_ok_and(|dir| self.withheld.contains(&dir))
    }

    /// Returns whether `path` leads to a solution that adoption has paired with a starter.
    pub(super) fn is_paired(&self, path: &Path) -> bool {
        path.canonicalize()
            .is_ok_and(|dir| self.substitutes.contains_key(&dir))
    }

    /// Returns the exercise whose starter or solution is in the folder `dir`.
    pub(super) fn exercise_at(&self, dir: &Path) -> Option<&ExerciseId> {
        self.exercises
            .get(self.substitutes.get(dir).map_or(dir, PathBuf::as_path))
    }

    /// Returns the crate to copy into the course for a path dependency on the folder `dir`, and
    /// that crate's folder name in `crates/`. If `dir` holds a solution, its starter is returned
    /// instead.
    ///
    /// Fails if `dir` holds a solution that has no starter.
    pub(super) fn resolve(&mut self, dir: &Path) -> Result<(Crate, String), AdoptError> {
        let used_dir = self.substitutes.get(dir).map_or(dir, PathBuf::as_path);
        let helper = self.cargo.describe(used_dir)?;
        if self.withheld.contains(dir) {
            let package = helper.package.name.to_string();
            return Err(CrateError::PrivateDependency { package }.into());
        }

        if !self.names.contains_key(&helper.dir) {
            let name = self.free_name(&helper.package.name);
            self.names.insert(helper.dir.clone(), name);
        }
        let name = self.names[&helper.dir].clone();
        Ok((helper, name))
    }

    /// Returns the first of the names `PACKAGE`, `PACKAGE-2`, `PACKAGE-3` and so on that no path
    /// crate in `crates/` has yet.
    fn free_name(&self, package: &str) -> String {
        let mut name = package.to_owned();
        let mut number = 1;
        while self.names.values().any(|taken| *taken == name) {
            number += 1;
            name = format!("{package}-{number}");
        }
        name
    }
}

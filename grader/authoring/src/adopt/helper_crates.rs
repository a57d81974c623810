//! The helpers of a course: the crates that its exercises depend on by path.
//!
//! Each helper is copied to one folder in `crates/`. Students get those sources, so where a helper
//! exists both as a starter and as a solution, the starter is the one that is used.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::AdoptError;
use super::crates::{Cargo, Crate};

/// Gives each crate that exercises depend on by path one folder in `crates/`.
pub(super) struct Helpers {
    cargo: Cargo,
    /// The name in `crates/` of each helper that was resolved, by its original folder.
    names: BTreeMap<PathBuf, String>,
    /// The starter to use in place of a solution, by the solution's folder.
    substitutes: BTreeMap<PathBuf, Substitute>,
    /// The folders of the solutions that have no starter to use in their place.
    withheld: BTreeSet<PathBuf>,
}

/// A starter that is used in place of its solution.
struct Substitute {
    dir: PathBuf,
    /// Whether the starter already has the solution's sources.
    is_solved: bool,
}

impl Helpers {
    pub fn new(cargo: Cargo) -> Self {
        Self {
            cargo,
            names: BTreeMap::new(),
            substitutes: BTreeMap::new(),
            withheld: BTreeSet::new(),
        }
    }

    /// Uses `starter` wherever `solution` is a dependency.
    pub(crate) fn substitute(&mut self, solution: &Path, starter: &Path, is_solved: bool) {
        let substitute = Substitute {
            dir: starter.to_owned(),
            is_solved,
        };
        self.substitutes.insert(solution.to_owned(), substitute);
    }

    /// Keeps `solution` from becoming a helper.
    pub(crate) fn withhold(&mut self, solution: &Path) {
        self.withheld.insert(solution.to_owned());
    }

    /// Returns whether `path` leads to a solution that must not become a helper.
    pub(crate) fn is_withheld(&self, path: &Path) -> bool {
        path.canonicalize()
            .is_ok_and(|dir| self.withheld.contains(&dir))
    }

    /// Returns whether the crate in `dir` is replaced by a starter with other sources.
    pub(crate) fn is_unsolved(&self, dir: &Path) -> bool {
        self.substitutes
            .get(dir)
            .is_some_and(|starter| !starter.is_solved)
    }

    /// Returns the crate to use for the one in `dir`, and the name of its folder in `crates/`.
    pub fn resolve(&mut self, dir: &Path) -> Result<(Crate, String), AdoptError> {
        let used_dir = match self.substitutes.get(dir) {
            Some(starter) => &starter.dir,
            None => dir,
        };
        let helper = self.cargo.describe(used_dir)?;
        if self.withheld.contains(dir) {
            return Err(AdoptError::Input(format!(
                "it needs `{}`, which only the solutions have and students must not get",
                helper.package.name
            )));
        }

        if !self.names.contains_key(&helper.dir) {
            let name = self.free_name(&helper.package.name);
            self.names.insert(helper.dir.clone(), name);
        }
        let name = self.names[&helper.dir].clone();
        Ok((helper, name))
    }

    /// Returns the first of `package`, `package-2`, `package-3` and so on that no helper has.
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

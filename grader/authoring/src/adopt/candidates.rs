//! Finds the crates below the given folders, and sorts them into starters, solutions and tests.
//!
//! A crate's folder gives its role. Where one folder holds several kinds, the names do: `lab_ref`
//! is the solution of `lab`, and `lab_test` has its tests.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use fs_err as fs;
use walkdir::DirEntry;

use super::crates::{Cargo, Crate, is_target_folder};
use super::file_tree::{relative, walk};
use super::partners::{Names, Role};
use super::{AdoptError, Inputs, Summary};
use moulinette_course::manifest::Manifest;

/// The crates that were found.
pub(super) struct Candidates {
    /// Empty for a course without starters.
    pub starters: Vec<Crate>,
    pub solutions: Vec<Crate>,
    pub tests: Vec<Crate>,
}

impl Candidates {
    /// Searches the folders of `inputs`. Fails if it finds no starter or no solution, unless
    /// `summary` already lists a crate that was left out, which may be the reason.
    pub fn find(
        inputs: &Inputs<'_>,
        cargo: &mut Cargo,
        summary: &mut Summary,
    ) -> Result<Self, AdoptError> {
        let starters_root = inputs.starters.map(canonical_folder).transpose()?;
        let solutions_root = canonical_folder(inputs.solutions)?;
        let tests_root = inputs.tests.map(canonical_folder).transpose()?;

        // One folder may lie inside another, so no search enters the starters or the solutions. The
        // folder of tests is entered, because it may also hold those.
        let mut roots = vec![solutions_root.as_path()];
        roots.extend(starters_root.as_deref());
        let mut search_in = |root: Option<&PathBuf>| match root {
            Some(root) => search(root, &roots, cargo, summary),
            None => Ok(Vec::new()),
        };
        let mut found = Self {
            starters: search_in(starters_root.as_ref())?,
            solutions: search_in(Some(&solutions_root))?,
            tests: search_in(tests_root.as_ref())?,
        };

        let is_empty = [
            (inputs.starters, found.starters.is_empty()),
            (Some(inputs.solutions), found.solutions.is_empty()),
        ];
        for (root, is_empty) in is_empty {
            if let Some(root) = root
                && is_empty
                && !summary.has_left_out()
            {
                return Err(AdoptError::Input(format!(
                    "`{}` holds no crate; give a folder with a Cargo.toml in it or below it",
                    root.display()
                )));
            }
        }

        let named_tests = found.remove_named_tests();
        let shares_tests_root = tests_root.is_none_or(|root| roots.contains(&root.as_path()));
        if shares_tests_root && !named_tests.is_empty() {
            found.tests = named_tests;
        }
        if starters_root.as_ref() == Some(&solutions_root) {
            found.separate_solutions(inputs.solutions)?;
        }
        Ok(found)
    }

    /// Removes the crates such as `lab_test` from the starters and the solutions, and returns them.
    fn remove_named_tests(&mut self) -> Vec<Crate> {
        let mut named: Vec<Crate> = Vec::new();
        let all: Vec<&Crate> = self.solutions.iter().chain(&self.starters).collect();
        for &candidate in &all {
            // With a starter and a solution of its own, it is an exercise.
            let is_exercise = all
                .iter()
                .any(|twin| twin.folder == candidate.folder && !twin.has_sources_of(candidate));
            if is_named_after_any(candidate, &all, Role::Tests) && !is_exercise {
                named.push(candidate.clone());
            }
        }

        let dirs: BTreeSet<PathBuf> = named.iter().map(|tests| tests.dir.clone()).collect();
        self.starters.retain(|starter| !dirs.contains(&starter.dir));
        self.solutions
            .retain(|solution| !dirs.contains(&solution.dir));

        // Both sides may have a copy. That of the solutions is first.
        let mut folders = BTreeSet::new();
        named.retain(|tests| folders.insert(tests.folder.clone()));
        named
    }

    /// Tells the solutions from the starters, when both lists have the crates of one `root`.
    fn separate_solutions(&mut self, root: &Path) -> Result<(), AdoptError> {
        let all: Vec<&Crate> = self.starters.iter().collect();
        self.solutions
            .retain(|candidate| is_named_after_any(candidate, &all, Role::Solution));
        if self.solutions.is_empty() {
            return Err(AdoptError::Input(format!(
                "`{}` holds both the starters and the solutions, but no crate is named like the \
                 solution of another; name them as in `lab` and `lab_ref`, or give two folders",
                root.display()
            )));
        }

        let solutions = &self.solutions;
        self.starters
            .retain(|starter| solutions.iter().all(|solution| solution.dir != starter.dir));
        Ok(())
    }
}

/// Returns whether the name of `candidate` is that of another crate with a word for `role`.
fn is_named_after_any(candidate: &Crate, others: &[&Crate], role: Role) -> bool {
    let names = Names::of(candidate);
    others
        .iter()
        .any(|other| other.dir != candidate.dir && names.is_named_after(Names::of(other), role))
}

fn canonical_folder(path: &Path) -> Result<PathBuf, AdoptError> {
    match path.canonicalize() {
        Ok(folder) if folder.is_dir() => Ok(folder),
        _ => Err(AdoptError::Input(format!(
            "`{}` is not a folder",
            path.display()
        ))),
    }
}

/// Returns the crates at or below `root`, but none below the `excluded` folders inside it. A crate
/// that cargo cannot read is skipped and noted in `summary`. If that crate is `root` itself, the
/// search fails instead.
fn search(
    root: &Path,
    excluded: &[&Path],
    cargo: &mut Cargo,
    summary: &mut Summary,
) -> Result<Vec<Crate>, AdoptError> {
    let is_searched = |entry: &DirEntry| entry.path().is_dir() && !excluded.contains(&entry.path());

    let mut crates: Vec<Crate> = Vec::new();
    for entry in walk(root, is_searched) {
        let path = entry?.into_path();
        let Ok(manifest) = fs::read_to_string(path.join("Cargo.toml")) else {
            continue;
        };
        let dir = fs::canonicalize(&path)?;

        // A manifest inside the `src/`, `tests/`, `benches/` or `examples/` of another crate is
        // test data. A virtual manifest declares only a workspace.
        let is_test_data = crates
            .iter()
            .any(|outer| is_target_folder(&dir, &outer.dir));
        if is_test_data || is_virtual(&manifest) {
            continue;
        }

        let folder = relative(&path, root);
        let is_root = folder.is_empty();
        match cargo.describe(&dir) {
            Ok(described) => crates.push(Crate {
                folder,
                ..described
            }),
            Err(AdoptError::Input(reason)) if !is_root => {
                summary.leave_out(&folder, reason);
            }
            Err(error) => return Err(error),
        }
    }
    Ok(crates)
}

/// Returns whether `manifest` is valid TOML without a package, like that of a workspace's root.
fn is_virtual(manifest: &str) -> bool {
    Manifest::parse(manifest).is_ok_and(|manifest| !manifest.has_package())
}

//! Finds the crates below the given folders, and sorts them into starters, solutions and tests.
//!
//! A crate's role usually follows from the folder in which it is found. If one folder holds crates
//! of several roles, their names decide: `lab_ref` is the solution of `lab`, and `lab_test` has the
//! tests of `lab`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use fs_err as fs;
use walkdir::DirEntry;

use super::crates::{Cargo, Crate};
use super::error::CrateError;
use super::file_tree::{relative, walk};
use super::partners::Role;
use super::{AdoptError, Inputs, Summary, contest};
use moulinette_course::manifest::Manifest;

/// The crates that were found, by role. They are not paired yet.
#[derive(Default)]
pub(super) struct Candidates {
    /// The starters. A course may have none.
    pub(super) starters: Vec<Crate>,
    pub(super) solutions: Vec<Crate>,
    pub(super) tests: Vec<Crate>,
}

impl Candidates {
    /// Searches the folders of `inputs` for starters, solutions and crates of tests. A crate that
    /// cargo cannot read is skipped, and noted in `summary`.
    ///
    /// Fails if the folder of starters or the folder of solutions holds no crate.
    pub(super) fn find(
        inputs: &Inputs<'_>,
        cargo: &mut Cargo,
        summary: &mut Summary,
    ) -> Result<Self, AdoptError> {
        let starters_root = inputs.starters.map(canonical_folder).transpose()?;
        let solutions_root = canonical_folder(inputs.solutions)?;
        let tests_root = inputs.tests.map(canonical_folder).transpose()?;

        // One of the three folders may lie inside another. So each search skips the folders of the
        // starters and of the solutions, unless it starts there. The folder of tests is not
        // skipped, because the starters and the solutions may be inside it.
        let mut exercise_roots = vec![solutions_root.as_path()];
        exercise_roots.extend(starters_root.as_deref());

        let mut found = Self::default();
        if let Some(root) = &starters_root {
            found.starters = search(root, &exercise_roots, cargo, summary)?;
        }
        found.solutions = search(&solutions_root, &exercise_roots, cargo, summary)?;
        if let Some(root) = &tests_root {
            found.tests = search(root, &exercise_roots, cargo, summary)?;
        }

        // If a crate was left out, the summary explains an empty folder better than an error would.
        if !summary.has_left_out() {
            found.require_crates(inputs)?;
        }

        // A crate such as `lab_test`, which is named after another crate `lab`, is never an
        // exercise. Such crates supply the tests, unless `--tests` names a separate folder.
        let named_tests = found.remove_named_tests();
        let has_own_tests_root =
            tests_root.is_some_and(|root| !exercise_roots.contains(&root.as_path()));
        if !has_own_tests_root && !named_tests.is_empty() {
            found.tests = named_tests;
        }

        // If one folder holds both starters and solutions, the names decide: `lab_ref` is the
        // solution of `lab`.
        if starters_root.as_ref() == Some(&solutions_root) {
            found.separate_solutions(inputs.solutions)?;
        }
        Ok(found)
    }

    /// Fails if no solution was found, or if a folder of starters was given and none was found.
    fn require_crates(&self, inputs: &Inputs<'_>) -> Result<(), CrateError> {
        if let Some(folder) = inputs.starters
            && self.starters.is_empty()
        {
            let folder = folder.to_owned();
            return Err(CrateError::NoCrates { folder });
        }
        if self.solutions.is_empty() {
            let folder = inputs.solutions.to_owned();
            return Err(CrateError::NoCrates { folder });
        }
        Ok(())
    }

    /// Removes the crates of tests from the starters and the solutions, and returns the removed
    /// crates. Such a crate is recognised by its name: `lab_test` has the tests of `lab`.
    fn remove_named_tests(&mut self) -> Vec<Crate> {
        let mut named_tests: Vec<Crate> = Vec::new();
        let all: Vec<&Crate> = self.solutions.iter().chain(&self.starters).collect();
        for &candidate in &all {
            // A crate with a starter and a solution that differ is an exercise, whatever its name.
            let is_exercise = all
                .iter()
                .any(|twin| twin.folder == candidate.folder && !twin.has_sources_of(candidate));
            if is_named_after_any(candidate, &all, Role::Tests) && !is_exercise {
                named_tests.push(candidate.clone());
            }
        }

        let dirs: BTreeSet<PathBuf> = named_tests.iter().map(|tests| tests.dir.clone()).collect();
        self.starters.retain(|starter| !dirs.contains(&starter.dir));
        self.solutions
            .retain(|solution| !dirs.contains(&solution.dir));

        // The starters and the solutions may each have a copy. Keep the solutions' copy, which is first.
        let mut folders = BTreeSet::new();
        named_tests.retain(|tests| folders.insert(tests.folder.clone()));
        named_tests
    }

    /// Divides the crates into starters and solutions by their names, such as `lab` and `lab_ref`.
    /// `root` is the one folder that holds both kinds. Before the call, both lists have all crates
    /// of `root`.
    fn separate_solutions(&mut self, root: &Path) -> Result<(), AdoptError> {
        let all: Vec<&Crate> = self.starters.iter().collect();
        self.solutions
            .retain(|candidate| is_named_after_any(candidate, &all, Role::Solution));
        if self.solutions.is_empty() {
            let folder = root.to_owned();
            return Err(CrateError::NoNamedSolutions { folder }.into());
        }

        let solutions = &self.solutions;
        self.starters
            .retain(|starter| solutions.iter().all(|solution| solution.dir != starter.dir));
        Ok(())
    }
}

/// Returns whether `candidate` is named like one of the `others` plus a word for `role`, as
/// `lab_ref` is named after `lab`.
fn is_named_after_any(candidate: &Crate, others: &[&Crate], role: Role) -> bool {
    let names = candidate.names();
    others
        .iter()
        .any(|other| other.dir != candidate.dir && names.is_named_after(other.names(), role))
}

fn canonical_folder(path: &Path) -> Result<PathBuf, AdoptError> {
    match path.canonicalize() {
        Ok(folder) if folder.is_dir() => Ok(folder),
        Ok(path) if contest::is_package(&path) => Err(CrateError::ContestPackage { path }.into()),
        _ => {
            let path = path.to_owned();
            Err(CrateError::NotAFolder { path }.into())
        }
    }
}

/// Returns the crates at or below `root`, without entering the `excluded` folders.
///
/// A crate that cargo cannot read is skipped, and `summary` records the reason. If that crate is
/// `root` itself, the search fails instead. The search also fails if it finds a contest package.
fn search(
    root: &Path,
    excluded: &[&Path],
    cargo: &mut Cargo,
    summary: &mut Summary,
) -> Result<Vec<Crate>, AdoptError> {
    let is_searched = |entry: &DirEntry| !excluded.contains(&entry.path());

    let mut crates: Vec<Crate> = Vec::new();
    for entry in walk(root, is_searched) {
        let path = entry?.into_path();
        if contest::is_package(&path) && !is_test_data(&path, &crates) {
            return Err(CrateError::ContestPackage { path }.into());
        }

        let Ok(manifest) = fs::read_to_string(path.join("Cargo.toml")) else {
            continue;
        };
        let dir = fs::canonicalize(&path)?;

        if is_test_data(&dir, &crates) || is_virtual(&manifest) {
            continue;
        }

        let folder = relative(&path, root);
        let is_root = folder.is_empty();
        match cargo.describe(&dir) {
            Ok(described) => crates.push(Crate {
                folder,
                ..described
            }),
            Err(error) if error.is_input_fault() && !is_root => summary.leave_out(&folder, error),
            Err(error) => return Err(error),
        }
    }
    Ok(crates)
}

/// Returns whether `path` belongs to the test data of one of the `crates`.
fn is_test_data(path: &Path, crates: &[Crate]) -> bool {
    crates.iter().any(|outer| outer.has_as_data(path))
}

/// Returns whether `manifest` is valid TOML without a `[package]` table, like the manifest of a
/// workspace's root.
fn is_virtual(manifest: &str) -> bool {
    Manifest::parse(manifest).is_ok_and(|manifest| !manifest.has_package())
}

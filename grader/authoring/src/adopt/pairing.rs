//! Finds the crates below the given folders, and pairs each starter with its solution.
//!
//! Crates are paired in passes, each with a weaker [`Key`] than the one before. The starter
//! `week1/stack` thus gets the solution `week1/stack` if there is one, and otherwise the only
//! remaining solution with the same package name, or the only one in a folder called `stack`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use fs_err as fs;
use walkdir::DirEntry;

use super::crates::{Cargo, Crate, Pair, is_target_folder};
use super::file_tree::{relative, walk};
use super::helper_crates::Helpers;
use super::{AdoptError, Inputs, Summary};

/// The crates below each of the given folders.
struct Candidates {
    starters: Vec<Crate>,
    solutions: Vec<Crate>,
    tests: Vec<Crate>,
}

/// The folders of the crates that another crate depends on by path.
struct HelperFolders(BTreeSet<PathBuf>);

/// A property that pairs two crates if they have it in common.
#[derive(Clone, Copy)]
enum Key {
    /// The path below the given folder.
    Path,
    /// The package's name, with `-` and `_` taken as equal.
    Package,
    /// The name of the crate's own folder.
    FolderName,
    /// Being the only crate on its side that is not a helper.
    OnlyExercise,
}

/// The indices of the unpaired crates that have the same value of a [`Key`].
#[derive(Default)]
struct Group {
    starters: Vec<usize>,
    others: Vec<usize>,
}

/// Returns the exercises, and the means to copy the crates that they depend on by path. Crates
/// without a partner are left out in `summary`.
pub(super) fn find(
    inputs: &Inputs<'_>,
    summary: &mut Summary,
) -> Result<(Vec<Pair>, Helpers), AdoptError> {
    let mut cargo = Cargo::default();
    let candidates = search_inputs(inputs, &mut cargo, summary)?;
    summary.starter_crates = candidates.starters.len();
    summary.solution_crates = candidates.solutions.len();

    let mut helpers = Helpers::new(cargo);
    let pairs = make_pairs(&candidates, &mut helpers, summary);
    Ok((pairs, helpers))
}

/// Searches the folders of `inputs` for crates. Fails if it finds no starter or no solution, unless
/// `summary` already lists a crate that was left out, which may be the reason.
fn search_inputs(
    inputs: &Inputs<'_>,
    cargo: &mut Cargo,
    summary: &mut Summary,
) -> Result<Candidates, AdoptError> {
    let starters_root = canonical_folder(inputs.starters)?;
    let solutions_root = canonical_folder(inputs.solutions)?;
    let tests_root = inputs.tests.map(canonical_folder).transpose()?;
    if starters_root == solutions_root {
        let problem = "`--starters` and `--solutions` must be different folders";
        return Err(AdoptError::Input(problem.to_owned()));
    }

    // One folder may lie inside another, so each search skips the folders in its second argument.
    // The folder of tests is never skipped, because it may also hold starters or solutions.
    let starters = search(&starters_root, &[&solutions_root], cargo, summary)?;
    let solutions = search(&solutions_root, &[&starters_root], cargo, summary)?;
    let tests = match &tests_root {
        Some(root) => search(root, &[&starters_root, &solutions_root], cargo, summary)?,
        None => Vec::new(),
    };

    for (crates, root) in [(&starters, inputs.starters), (&solutions, inputs.solutions)] {
        if crates.is_empty() && !summary.has_left_out() {
            return Err(AdoptError::Input(format!(
                "`{}` holds no crate; give a folder with a Cargo.toml in it or below it",
                root.display()
            )));
        }
    }
    Ok(Candidates {
        starters,
        solutions,
        tests,
    })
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
    match manifest.parse::<toml::Table>() {
        Ok(table) => !table.contains_key("package"),
        Err(_) => false,
    }
}

/// Returns the pairs of a starter and a solution that become exercises.
///
/// A helper is a crate that another crate depends on. Any other crate without a partner is noted in
/// `summary` as left out.
fn make_pairs(candidates: &Candidates, helpers: &mut Helpers, summary: &mut Summary) -> Vec<Pair> {
    let helper_folders = HelperFolders::of(candidates);

    // Both lists have one entry for each starter: its partner, or `None`.
    let solutions = find_partners(&candidates.starters, &candidates.solutions, &helper_folders);
    let test_crates = find_partners(&candidates.starters, &candidates.tests, &helper_folders);

    let mut pairs = Vec::new();
    for (index, starter) in candidates.starters.iter().enumerate() {
        let Some(solution) = solutions[index] else {
            if !helper_folders.contains(starter) {
                let reason = "no solution has the same folder or package name";
                summary.leave_out(starter.label(), reason.to_owned());
            }
            continue;
        };

        // Another crate may depend on this solution or on its crate of tests. Students must not get
        // those, so `helpers` is told to use the starter in their place. A starter counts as
        // already solved if its `src/` equals the solution's.
        let is_solved = starter.has_sources_of(solution);
        helpers.substitute(&solution.dir, &starter.dir, is_solved);
        if let Some(tests) = test_crates[index] {
            helpers.substitute(&tests.dir, &starter.dir, is_solved);
        }

        // A helper whose starter is already solved leaves students nothing to do. Every other pair
        // is an exercise.
        let is_helper = helper_folders.contains(starter) || helper_folders.contains(solution);
        if !is_helper || !is_solved {
            pairs.push(Pair {
                starter: starter.clone(),
                solution: solution.clone(),
                tests: test_crates[index].cloned(),
            });
        }
    }

    for solution in unpaired(&candidates.solutions, &solutions) {
        if !helper_folders.contains(solution) {
            let reason = "no starter has the same folder or package name";
            summary.leave_out(solution.label(), reason.to_owned());
        }
    }
    pairs
}

/// Returns those of `crates` that are not among the `partners`. Links may lead to one folder
/// several times, so they are compared by canonical path.
fn unpaired<'c>(crates: &'c [Crate], partners: &[Option<&Crate>]) -> Vec<&'c Crate> {
    let mut by_dir: BTreeMap<&PathBuf, &Crate> = BTreeMap::new();
    for candidate in crates {
        by_dir.insert(&candidate.dir, candidate);
    }
    for partner in partners.iter().flatten() {
        by_dir.remove(&partner.dir);
    }
    by_dir.into_values().collect()
}

/// Returns, for each of the `starters`, its partner among the `others`, which are solutions or
/// crates of tests.
///
/// A key is a property that partners share, such as the package name. The keys are tried in order.
/// A key pairs two crates only if they are the only unpaired starter and the only unpaired other
/// crate with that value.
fn find_partners<'c>(
    starters: &[Crate],
    others: &'c [Crate],
    helper_folders: &HelperFolders,
) -> Vec<Option<&'c Crate>> {
    let mut keys = vec![Key::Path, Key::Package, Key::FolderName];

    // A helper is a crate that another depends on. If each side has just one crate besides its
    // helpers, those two are partners whatever their names.
    let has_one_starter = helper_folders.count_non_helpers(starters) == 1;
    let has_one_other = helper_folders.count_non_helpers(others) == 1;
    if has_one_starter && has_one_other {
        keys.push(Key::OnlyExercise);
    }

    let mut partners: Vec<Option<&Crate>> = vec![None; starters.len()];
    let mut is_taken = vec![false; others.len()];
    for key in keys {
        // Group the indices of the unpaired crates by their value for this key.
        let mut groups: BTreeMap<String, Group> = BTreeMap::new();
        for (index, starter) in starters.iter().enumerate() {
            if partners[index].is_none()
                && let Some(value) = key.value(starter, helper_folders)
            {
                groups.entry(value).or_default().starters.push(index);
            }
        }
        for (index, other) in others.iter().enumerate() {
            if !is_taken[index]
                && let Some(value) = key.value(other, helper_folders)
            {
                groups.entry(value).or_default().others.push(index);
            }
        }

        for group in groups.values() {
            if let [starter] = group.starters[..]
                && let [other] = group.others[..]
            {
                partners[starter] = Some(&others[other]);
                is_taken[other] = true;
            }
        }
    }
    partners
}

impl Key {
    /// Returns the value of this key for a crate, or `None` if the key cannot pair that crate.
    fn value(self, of: &Crate, helper_folders: &HelperFolders) -> Option<String> {
        match self {
            Self::Path => Some(of.folder.clone()),
            Self::Package => Some(of.import_name()),
            Self::FolderName => Some(of.folder_name().to_owned()),
            Self::OnlyExercise if helper_folders.contains(of) => None,
            Self::OnlyExercise => Some(String::new()),
        }
    }
}

impl HelperFolders {
    /// Collects the path dependencies of all `candidates`, except those of a crate on itself.
    fn of(candidates: &Candidates) -> Self {
        let all = [
            &candidates.starters,
            &candidates.solutions,
            &candidates.tests,
        ];

        let mut folders = BTreeSet::new();
        for user in all.into_iter().flatten() {
            for dependency in &user.package.dependencies {
                if let Some(path) = &dependency.path
                    && let Ok(dir) = path.canonicalize()
                    && dir != user.dir
                {
                    folders.insert(dir);
                }
            }
        }
        Self(folders)
    }

    fn contains(&self, candidate: &Crate) -> bool {
        self.0.contains(&candidate.dir)
    }

    /// Returns how many of `crates` are not helpers.
    fn count_non_helpers(&self, crates: &[Crate]) -> usize {
        crates
            .iter()
            .filter(|candidate| !self.contains(candidate))
            .count()
    }
}

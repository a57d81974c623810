//! Finds the crates below a folder, and pairs each starter with its solution.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{env, io};

use cargo_metadata::{MetadataCommand, Package};
use fs_err as fs;
use walkdir::{DirEntry, WalkDir};

use super::{AdoptError, Files, Inputs, Summary};
use moulinette_course::{MAX_FILE_BYTES, is_ignored};

/// A package as cargo describes it.
#[derive(Debug, Clone)]
pub(super) struct Crate {
    /// The canonical path of its folder.
    pub dir: PathBuf,
    /// The same folder, relative to the one that was searched. Empty if they are equal.
    pub folder: String,
    /// The root of its workspace, which may be `dir`.
    pub workspace: PathBuf,
    pub package: Package,
}

/// The crates of one exercise.
pub(super) struct Pair {
    pub starter: Crate,
    pub solution: Crate,
    /// The matching crate of `--tests`, if that folder has one.
    pub tests: Option<Crate>,
}

impl Crate {
    /// Returns the name by which the user knows the crate.
    pub fn label(&self) -> &str {
        if self.folder.is_empty() {
            &self.package.name
        } else {
            &self.folder
        }
    }

    /// Reads the files of the crate, without those of the crates nested in it.
    pub fn files(&self) -> Result<Files, AdoptError> {
        read_files(&self.dir, |folder| {
            folder.join("Cargo.toml").exists() && !is_target_folder(folder, &self.dir)
        })
    }

    /// Returns the root file of the library, if there is one, and then those of the programs.
    pub fn roots(&self) -> impl Iterator<Item = String> {
        let targets = || self.package.targets.iter();
        let library = targets().filter(|target| target.is_lib() || target.is_rlib());
        let dir = self.package.manifest_path.with_file_name("");
        library
            .chain(targets().filter(|target| target.is_bin()))
            .map(move |target| relative(target.src_path.as_std_path(), dir.as_std_path()))
    }

    /// Returns whether both crates have the same files in `src/`.
    fn has_sources_of(&self, other: &Self) -> bool {
        let sources = |of: &Self| read_files(&of.dir.join("src"), |_| false).ok();
        sources(self) == sources(other)
    }
}

/// Runs `cargo metadata`, once for each workspace.
#[derive(Default)]
pub(super) struct Cargo(BTreeMap<PathBuf, Crate>);

impl Cargo {
    /// Describes the package in the canonical folder `dir`.
    pub fn describe(&mut self, dir: &Path) -> Result<Crate, AdoptError> {
        if !self.0.contains_key(dir) {
            let mut command = MetadataCommand::new();
            // In the crate's folder, rustup would install the toolchain that the crate names.
            command
                .manifest_path(dir.join("Cargo.toml"))
                .no_deps()
                .current_dir("/");
            command.cargo_path(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
            let metadata = command
                .env("CARGO_TERM_COLOR", "never")
                .exec()
                .map_err(|error| match error {
                    cargo_metadata::Error::CargoMetadata { stderr }
                        if stderr.contains("Cargo.toml") =>
                    {
                        AdoptError::Input(format!("cargo cannot read it: {}", stderr.trim()))
                    }
                    error => AdoptError::Host(format!(
                        "{error}; install Rust with rustup, or set CARGO to the cargo to use"
                    )),
                })?;
            for package in metadata.packages {
                let found = Crate {
                    dir: fs::canonicalize(package.manifest_path.with_file_name(""))?,
                    folder: String::new(),
                    workspace: metadata.workspace_root.clone().into(),
                    package,
                };
                self.0.insert(found.dir.clone(), found);
            }
        }
        let missing = || AdoptError::Input(format!("`{}` holds no package", dir.display()));
        self.0.get(dir).cloned().ok_or_else(missing)
    }

    /// Returns the crates at or below `root`, but none below the `other` roots inside it.
    fn search(
        &mut self,
        root: &Path,
        others: &[PathBuf],
        summary: &mut Summary,
    ) -> Result<Vec<Crate>, AdoptError> {
        let mut found: Vec<Crate> = Vec::new();
        let is_searched = |entry: &DirEntry| {
            entry.path().is_dir() && !others.iter().any(|other| other == entry.path())
        };
        for entry in walk(root, is_searched) {
            let path = entry?.into_path();
            let Ok(text) = fs::read_to_string(path.join("Cargo.toml")) else {
                continue;
            };
            let is_virtual = text
                .parse::<toml::Table>()
                .is_ok_and(|table| !table.contains_key("package"));
            let dir = fs::canonicalize(&path)?;
            if is_virtual || found.iter().any(|outer| is_target_folder(&dir, &outer.dir)) {
                continue;
            }
            let folder = relative(&path, root);
            match self.describe(&dir) {
                Ok(described) => found.push(Crate {
                    folder,
                    ..described
                }),
                Err(AdoptError::Input(reason)) if !folder.is_empty() => {
                    summary.leave_out(&folder, reason)
                }
                Err(error) => return Err(error),
            }
        }
        Ok(found)
    }
}

/// Returns the exercises, and the means to copy the crates that they depend on by path.
pub(super) fn find(
    inputs: &Inputs<'_>,
    summary: &mut Summary,
) -> Result<(Vec<Pair>, Helpers), AdoptError> {
    let given = [inputs.starters, inputs.solutions]
        .into_iter()
        .chain(inputs.tests);
    let roots = given.map(|path| {
        let root = path.canonicalize().ok().filter(|root| root.is_dir());
        root.ok_or_else(|| AdoptError::Input(format!("`{}` is not a folder", path.display())))
    });
    let roots = roots.collect::<Result<Vec<_>, _>>()?;
    if roots[0] == roots[1] {
        return Err(AdoptError::Input(
            "`--starters` and `--solutions` must be different folders".to_owned(),
        ));
    }
    let mut cargo = Cargo::default();
    // The tests may be kept in a folder of the starters or the solutions, so they exclude nothing.
    let starters = cargo.search(&roots[0], &roots[1..2], summary)?;
    let solutions = cargo.search(&roots[1], &roots[..1], summary)?;
    let tests = roots
        .get(2)
        .map(|root| cargo.search(root, &roots[..2], summary));
    let tests = tests.transpose()?.unwrap_or_default();
    for (found, root) in [(&starters, inputs.starters), (&solutions, inputs.solutions)] {
        if found.is_empty() && !summary.has_left_out() {
            return Err(AdoptError::Input(format!(
                "`{}` holds no crate; give a folder with a Cargo.toml in it or below it",
                root.display()
            )));
        }
    }
    summary.found = (starters.len(), solutions.len());

    let mut depended_on = BTreeSet::new();
    for user in starters.iter().chain(&solutions).chain(&tests) {
        let paths = user
            .package
            .dependencies
            .iter()
            .filter_map(|dependency| dependency.path.as_ref());
        depended_on.extend(
            paths
                .filter_map(|path| path.canonicalize().ok())
                .filter(|dir| *dir != user.dir),
        );
    }
    let is_helper = |one: &Crate| depended_on.contains(&one.dir);
    let (mut pairs, mut helpers) = (Vec::new(), Helpers::new(cargo));
    let mut unpaired: BTreeMap<_, _> = solutions
        .iter()
        .map(|solution| (&solution.dir, solution))
        .collect();
    let (partners, test_crates) = (
        match_crates(&starters, &solutions, is_helper),
        match_crates(&starters, &tests, is_helper),
    );
    for ((starter, solution), tests) in starters.iter().zip(partners).zip(test_crates) {
        let Some(solution) = solution else {
            if !is_helper(starter) {
                summary.leave_out(
                    starter.label(),
                    "no solution has the same folder or package name".to_owned(),
                );
            }
            continue;
        };
        unpaired.remove(&solution.dir);
        let is_solved = starter.has_sources_of(solution);
        for copy in tests.into_iter().chain([solution]) {
            helpers.substitute(&copy.dir, &starter.dir, is_solved);
        }
        if !(is_solved && (is_helper(starter) || is_helper(solution))) {
            pairs.push(Pair {
                starter: starter.clone(),
                solution: solution.clone(),
                tests: tests.cloned(),
            });
        }
    }
    for solution in unpaired
        .into_values()
        .filter(|solution| !is_helper(solution))
    {
        summary.leave_out(
            solution.label(),
            "no starter has the same folder or package name".to_owned(),
        );
    }
    Ok((pairs, helpers))
}

/// Returns the partner in `right` of each crate of `left`. A key pairs two crates only if no other
/// unpaired crate has it.
fn match_crates<'r>(
    left: &[Crate],
    right: &'r [Crate],
    is_helper: impl Fn(&Crate) -> bool,
) -> Vec<Option<&'r Crate>> {
    let is_alone = |all: &[Crate]| all.iter().filter(|one| !is_helper(one)).count() == 1;
    let is_single_exercise = is_alone(left) && is_alone(right);
    type Key<'k> = &'k dyn Fn(&Crate) -> Option<String>;
    let keys: [Key<'_>; 4] = [
        &|one| Some(one.folder.clone()),
        &|one| Some(one.package.name.replace('-', "_")),
        &|one| one.folder.rsplit('/').next().map(str::to_owned),
        &|one| (is_single_exercise && !is_helper(one)).then(String::new),
    ];
    let mut partners: Vec<Option<usize>> = vec![None; left.len()];
    for key in keys {
        let mut groups = BTreeMap::<String, [Vec<usize>; 2]>::new();
        let lefts = (0..left.len())
            .filter(|at| partners[*at].is_none())
            .map(|at| (0, at, &left[at]));
        let rights = (0..right.len())
            .filter(|at| !partners.contains(&Some(*at)))
            .map(|at| (1, at, &right[at]));
        for (side, at, one) in lefts.chain(rights) {
            if let Some(key) = key(one) {
                groups.entry(key).or_default()[side].push(at);
            }
        }
        for [lefts, rights] in groups.into_values() {
            if let ([left], [right]) = (&lefts[..], &rights[..]) {
                partners[*left] = Some(*right);
            }
        }
    }
    partners.into_iter().map(|at| Some(&right[at?])).collect()
}

/// Returns whether `path` lies among the targets of the crate in `dir`, where a manifest is test data.
fn is_target_folder(path: &Path, dir: &Path) -> bool {
    ["src", "tests", "benches", "examples"]
        .iter()
        .any(|name| path.starts_with(dir.join(name)))
}

/// Reads the files below `root` that a course would keep, apart from the `skipped` folders.
pub(super) fn read_files(
    root: &Path,
    skipped: impl Fn(&Path) -> bool,
) -> Result<Files, AdoptError> {
    let mut files = Files::new();
    for entry in walk(root, |entry| {
        !(entry.file_type().is_dir() && skipped(entry.path()))
    }) {
        let path = entry?.into_path();
        if !path.is_file() {
            continue;
        }
        if fs::metadata(&path)?.len() > MAX_FILE_BYTES {
            let limit = MAX_FILE_BYTES >> 20;
            return Err(AdoptError::Input(format!(
                "`{}` is larger than {limit} MiB",
                path.display()
            )));
        }
        files.insert(relative(&path, root), fs::read(&path)?);
    }
    Ok(files)
}

/// Walks in name order through links, skipping those that dangle or form a loop.
fn walk(
    root: &Path,
    keep: impl Fn(&DirEntry) -> bool,
) -> impl Iterator<Item = io::Result<DirEntry>> {
    let entries = WalkDir::new(root)
        .follow_links(true)
        .sort_by_file_name()
        .into_iter();
    let is_broken = |error: &walkdir::Error| {
        error
            .io_error()
            .is_none_or(|error| error.kind() == io::ErrorKind::NotFound)
    };
    entries
        .filter_entry(move |entry| {
            entry.depth() == 0 || !is_ignored(&entry.file_name().to_string_lossy()) && keep(entry)
        })
        .filter(move |entry| !entry.as_ref().is_err_and(is_broken))
        .map(|entry| entry.map_err(io::Error::other))
}

fn relative(path: &Path, root: &Path) -> String {
    path.strip_prefix(root)
        .unwrap_or(path)
        .to_string_lossy()
        .into_owned()
}

/// Gives each crate that exercises depend on by path one folder in `crates/`.
pub(super) struct Helpers {
    cargo: Cargo,
    names: BTreeMap<PathBuf, String>,
    /// The starter of each solution, and whether their sources are equal.
    starters: BTreeMap<PathBuf, (PathBuf, bool)>,
}

impl Helpers {
    pub fn new(cargo: Cargo) -> Self {
        Self {
            cargo,
            names: BTreeMap::new(),
            starters: BTreeMap::new(),
        }
    }

    /// Uses `starter` wherever `solution` is a dependency, because students get the helpers' sources.
    pub fn substitute(&mut self, solution: &Path, starter: &Path, is_solved: bool) {
        self.starters
            .insert(solution.to_owned(), (starter.to_owned(), is_solved));
    }

    /// Returns whether the crate in `dir` is replaced by a starter with other sources.
    pub fn is_unsolved(&self, dir: &Path) -> bool {
        self.starters
            .get(dir)
            .is_some_and(|(_, is_solved)| !is_solved)
    }

    /// Returns the crate to use for the one in `dir`, and its folder in `crates/`.
    pub fn resolve(&mut self, dir: &Path) -> Result<(Crate, String), AdoptError> {
        let helper = self
            .cargo
            .describe(self.starters.get(dir).map_or(dir, |(starter, _)| starter))?;
        if !self.names.contains_key(&helper.dir) {
            let stem = &helper.package.name;
            let mut names = [stem.to_string()]
                .into_iter()
                .chain((2..).map(|n| format!("{stem}-{n}")));
            let name = names.find(|name| self.names.values().all(|taken| taken != name));
            self.names
                .insert(helper.dir.clone(), name.expect("the numbers do not end"));
        }
        let name = self.names[&helper.dir].clone();
        Ok((helper, name))
    }
}

//! The crates that are adopted, as `cargo metadata` describes them.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::path::{Path, PathBuf};

use cargo_metadata::{Dependency, Metadata, MetadataCommand, Package, Target};
use fs_err as fs;

use super::file_tree::{read_files, read_files_except, relative};
use super::partners::Role;
use super::{AdoptError, Files};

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
    /// In a course without starters, this is the solution, which gives the exercise its names.
    pub starter: Crate,
    pub has_starter: bool,
    pub solution: Crate,
    /// The crate whose tests replace those of the solution, if there is one.
    pub tests: Option<Crate>,
}

impl Pair {
    pub fn without_starter(solution: &Crate) -> Self {
        Self {
            starter: solution.clone(),
            has_starter: false,
            solution: solution.clone(),
            tests: None,
        }
    }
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

    /// Returns the last name in [`Self::folder`]: `stack` for `week1/stack`.
    pub(crate) fn folder_name(&self) -> &str {
        self.folder.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the package's name as code spells it: `two_sum` for `two-sum`.
    pub(crate) fn import_name(&self) -> String {
        self.package.name.replace('-', "_")
    }

    /// Reads the files of the crate, without those of the crates nested in it.
    pub fn files(&self) -> Result<Files, AdoptError> {
        let is_nested_crate = |folder: &Path| {
            folder.join("Cargo.toml").exists() && !is_target_folder(folder, &self.dir)
        };
        read_files_except(&self.dir, is_nested_crate)
    }

    /// Returns whether its folder or its package has a name such as `lab_test`.
    pub fn is_named_like_tests(&self) -> bool {
        let names = [self.folder_name(), self.package.name.as_str()];
        names.iter().any(|name| Role::Tests.stem(name).is_some())
    }

    /// Returns the canonical folders of the other crates that it depends on by path.
    pub fn path_dependencies(&self) -> BTreeSet<PathBuf> {
        self.path_dependencies_if(|_| true)
    }

    /// Like [`Self::path_dependencies`], for the dependencies for which `is_wanted` holds.
    pub fn path_dependencies_if(
        &self,
        is_wanted: impl Fn(&Dependency) -> bool,
    ) -> BTreeSet<PathBuf> {
        let mut folders = BTreeSet::new();
        for dependency in &self.package.dependencies {
            if let Some(path) = &dependency.path
                && let Ok(dir) = path.canonicalize()
                && dir != self.dir
                && is_wanted(dependency)
            {
                folders.insert(dir);
            }
        }
        folders
    }

    pub fn library(&self) -> Option<&Target> {
        let mut targets = self.package.targets.iter();
        targets.find(|target| target.is_lib() || target.is_rlib())
    }

    pub fn programs(&self) -> impl Iterator<Item = &Target> {
        self.package.targets.iter().filter(|target| target.is_bin())
    }

    /// Returns the path in the crate of the root file of one of its targets.
    pub fn root(&self, target: &Target) -> String {
        let dir = self.package.manifest_path.with_file_name("");
        relative(target.src_path.as_std_path(), dir.as_std_path())
    }

    /// Returns the root file of the library, if there is one, and then those of the programs.
    pub(crate) fn roots(&self) -> Vec<String> {
        let targets = self.library().into_iter().chain(self.programs());
        targets.map(|target| self.root(target)).collect()
    }

    /// Returns whether both crates have the same files in `src/`.
    pub(crate) fn has_sources_of(&self, other: &Self) -> bool {
        let own_sources = read_files(&self.dir.join("src")).ok();
        let other_sources = read_files(&other.dir.join("src")).ok();
        own_sources == other_sources
    }
}

/// Runs `cargo metadata`, once for each workspace.
#[derive(Default)]
pub(super) struct Cargo {
    /// The members of the workspaces so far, by canonical folder.
    crates: BTreeMap<PathBuf, Crate>,
}

impl Cargo {
    /// Describes the package in the canonical folder `dir`. Its [`Crate::folder`] is empty.
    pub fn describe(&mut self, dir: &Path) -> Result<Crate, AdoptError> {
        if !self.crates.contains_key(dir) {
            self.add_workspace_of(dir)?;
        }
        match self.crates.get(dir) {
            Some(described) => Ok(described.clone()),
            None => Err(AdoptError::Input(format!(
                "`{}` holds no package",
                dir.display()
            ))),
        }
    }

    /// Records all members of the workspace that the crate in `dir` belongs to.
    fn add_workspace_of(&mut self, dir: &Path) -> Result<(), AdoptError> {
        let metadata = read_metadata(dir)?;
        for package in metadata.packages {
            let member = Crate {
                dir: fs::canonicalize(package.manifest_path.with_file_name(""))?,
                folder: String::new(),
                workspace: metadata.workspace_root.clone().into(),
                package,
            };
            self.crates.insert(member.dir.clone(), member);
        }
        Ok(())
    }
}

/// Runs `cargo metadata` on the crate in `dir`. A failure that names a manifest is the crate's
/// fault, and any other the host's.
fn read_metadata(dir: &Path) -> Result<Metadata, AdoptError> {
    let outcome = MetadataCommand::new()
        .cargo_path(env::var_os("CARGO").unwrap_or("cargo".into()))
        .manifest_path(dir.join("Cargo.toml"))
        .no_deps()
        // In the crate's folder, rustup would install the toolchain that the crate names.
        .current_dir("/")
        .env("CARGO_TERM_COLOR", "never")
        .exec();

    match outcome {
        Ok(metadata) => Ok(metadata),
        Err(cargo_metadata::Error::CargoMetadata { stderr }) if stderr.contains("Cargo.toml") => {
            Err(AdoptError::Input(format!(
                "cargo cannot read it: {}",
                stderr.trim()
            )))
        }
        Err(error) => Err(AdoptError::Host(format!(
            "{error}; install Rust with rustup, or set CARGO to the cargo to use"
        ))),
    }
}

/// Returns whether `path` lies among the targets of the crate in `dir`, where a manifest is test
/// data.
pub(super) fn is_target_folder(path: &Path, dir: &Path) -> bool {
    ["src", "tests", "benches", "examples"]
        .iter()
        .any(|name| path.starts_with(dir.join(name)))
}

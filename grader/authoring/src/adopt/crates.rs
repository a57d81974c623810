//! The crates that are adopted, as `cargo metadata` describes them.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::path::{Path, PathBuf};

use cargo_metadata::{Dependency, Metadata, MetadataCommand, Package, Target};
use fs_err as fs;

use super::error::{CrateError, HostError};
use super::file_tree::{read_files_except, relative};
use super::partners::{Names, Role};
use super::{AdoptError, Files};
use moulinette_compile::kit::Original;
use moulinette_course::rust::{modules::parent, tokens::compact};

/// A Cargo package as `cargo metadata` describes it, with its location.
#[derive(Debug, Clone)]
pub(super) struct Crate {
    /// The canonical path of the crate's folder.
    pub(super) dir: PathBuf,
    /// The path of the crate's folder below the folder that was searched. It is empty if the
    /// searched folder is the crate itself.
    pub(super) folder: String,
    /// The root folder of the crate's workspace, which may be `dir`.
    pub(super) workspace: PathBuf,
    /// The folders of the members of that workspace.
    pub(super) members: BTreeSet<PathBuf>,
    pub(super) package: Package,
}

/// The crates of one exercise.
pub(super) struct Pair {
    /// The crate that gives the exercise its names: the starter, or the solution if the course has
    /// no starters.
    pub(super) starter: Crate,
    /// Whether `starter` is a real starter, and not a second copy of the solution.
    pub(super) has_starter: bool,
    pub(super) solution: Crate,
    /// The crate whose tests replace the solution's tests, if there is one.
    pub(super) tests: Option<Crate>,
}

impl Pair {
    pub(super) fn without_starter(solution: &Crate) -> Self {
        Self {
            starter: solution.clone(),
            has_starter: false,
            solution: solution.clone(),
            tests: None,
        }
    }
}

impl Crate {
    /// Returns the name by which the instructor knows the crate: its folder, or its Cargo package
    /// name if the crate is the searched folder itself.
    pub(super) fn label(&self) -> &str {
        if self.folder.is_empty() {
            &self.package.name
        } else {
            &self.folder
        }
    }

    /// Returns the names by which the crate is matched with the other crates of its exercise.
    pub(super) fn names(&self) -> Names<'_> {
        Names {
            folder: &self.folder,
            package: &self.package.name,
        }
    }

    /// Returns the last name in [`Self::folder`]: `stack` for `week1/stack`.
    pub(crate) fn folder_name(&self) -> &str {
        self.folder.rsplit('/').next().unwrap_or_default()
    }

    /// Returns the name of the Cargo package as code spells it: `two_sum` for `two-sum`.
    pub(crate) fn import_name(&self) -> String {
        self.package.name.replace('-', "_")
    }

    /// Reads the files of the crate. The files of other crates inside its folder are left out.
    pub(super) fn files(&self) -> Result<Files, AdoptError> {
        let is_nested_crate =
            |folder: &Path| folder.join("Cargo.toml").exists() && !self.has_as_data(folder);
        read_files_except(&self.dir, is_nested_crate)
    }

    /// Returns whether the crate's folder or Cargo package has a name such as `lab_test`.
    pub(super) fn is_named_like_tests(&self) -> bool {
        let names = [self.folder_name(), self.package.name.as_str()];
        names.iter().any(|name| Role::Tests.stem(name).is_some())
    }

    /// Returns the canonical folders of the other crates that this crate depends on by path.
    pub(super) fn path_dependencies(&self) -> BTreeSet<PathBuf> {
        self.path_dependencies_if(|_| true)
    }

    /// Like [`Self::path_dependencies`], but considers only the dependencies that `is_wanted`
    /// accepts.
    pub(super) fn path_dependencies_if(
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

    pub(super) fn library(&self) -> Option<&Target> {
        let mut targets = self.package.targets.iter();
        targets.find(|target| target.is_lib() || target.is_rlib())
    }

    pub(super) fn programs(&self) -> impl Iterator<Item = &Target> {
        self.package.targets.iter().filter(|target| target.is_bin())
    }

    /// Returns the root file of one of the crate's targets, as a path in the crate such as
    /// `src/lib.rs`.
    pub(super) fn root(&self, target: &Target) -> String {
        let dir = self.package.manifest_path.with_file_name("");
        relative(target.src_path.as_std_path(), dir.as_std_path())
    }

    /// Returns the root file of the library, if there is one, followed by the root files of the
    /// programs.
    pub(crate) fn roots(&self) -> Vec<String> {
        let targets = self.library().into_iter().chain(self.programs());
        targets.map(|target| self.root(target)).collect()
    }

    /// Returns the root files of the integration tests.
    pub(super) fn test_roots(&self) -> Vec<String> {
        let tests = self.package.targets.iter().filter(|it| it.is_test());
        tests.map(|target| self.root(target)).collect()
    }

    /// Returns whether both crates have the same files in the folders of their libraries and
    /// programs. The comments and the layout of code do not count.
    pub(crate) fn has_sources_of(&self, other: &Self) -> bool {
        let mut targets = Vec::from_iter(&self.package.targets);
        targets.retain(|it| {
            !(it.is_test() || it.is_bench() || it.is_example() || it.is_custom_build())
        });
        let mut roots = other.roots();
        roots.extend(targets.into_iter().map(|target| self.root(target)));

        let [own_files, other_files] = [self, other].map(|source| {
            let mut files = source.files().unwrap_or_default();
            files.retain(|path, _| roots.iter().any(|root| path.starts_with(parent(root))));
            files
        });

        let code = |bytes: &[u8]| compact(&String::from_utf8_lossy(bytes));
        own_files.keys().eq(other_files.keys())
            && own_files
                .iter()
                .zip(other_files.values())
                .all(|((path, own), other)| {
                    own == other || (path.ends_with(".rs") && code(own) == code(other))
                })
    }

    /// Returns whether a manifest in `folder` is data of this crate, and declares no crate to adopt.
    /// That is so if it lies among the files of a target, and cargo does not know it.
    pub(super) fn has_as_data(&self, folder: &Path) -> bool {
        let is_known = self.members.contains(folder) || self.path_dependencies().contains(folder);
        let is_below = |root: String| {
            root.split_once('/')
                .is_some_and(|(top, _)| folder.starts_with(self.dir.join(top)))
        };

        // Unit tests keep their data in `tests/` too.
        let mut roots = self.package.targets.iter().map(|target| self.root(target));
        !is_known && (roots.any(is_below) || folder.starts_with(self.dir.join("tests")))
    }

    /// Describes the crate for a run of cargo. `searched` is the folder in which it was found.
    pub(super) fn original(&self, searched: &Path) -> Original {
        let outer = searched
            .canonicalize()
            .ok()
            .filter(|it| self.workspace.starts_with(it));
        let targets = &self.package.targets;
        Original {
            root: outer.unwrap_or_else(|| self.workspace.clone()),
            workspace: self.workspace.clone(),
            folder: self.dir.clone(),
            targets: targets.iter().map(|it| it.name.clone()).collect(),
            build_script: targets
                .iter()
                .find(|it| it.is_custom_build())
                .map(|it| self.root(it)),
        }
    }
}

/// Runs `cargo metadata`, once for each workspace.
#[derive(Default)]
pub(super) struct Cargo {
    /// The members of all workspaces that were read so far, by canonical folder.
    crates: BTreeMap<PathBuf, Crate>,
}

impl Cargo {
    /// Returns the description of the Cargo package in the canonical folder `dir`. The result's
    /// [`Crate::folder`] is empty.
    pub(super) fn describe(&mut self, dir: &Path) -> Result<Crate, AdoptError> {
        if !self.crates.contains_key(dir) {
            self.add_workspace_of(dir)?;
        }
        match self.crates.get(dir) {
            Some(described) => Ok(described.clone()),
            None => {
                let folder = dir.to_owned();
                Err(CrateError::NoPackage { folder }.into())
            }
        }
    }

    /// Records all members of the workspace that the crate in `dir` belongs to.
    fn add_workspace_of(&mut self, dir: &Path) -> Result<(), AdoptError> {
        let metadata = read_metadata(dir)?;
        let folders = metadata
            .packages
            .iter()
            .map(|it| it.manifest_path.with_file_name(""));
        let members = BTreeSet::from_iter(folders.map(PathBuf::from));

        for package in metadata.packages {
            let member = Crate {
                dir: fs::canonicalize(package.manifest_path.with_file_name(""))?,
                folder: String::new(),
                workspace: metadata.workspace_root.clone().into(),
                members: members.clone(),
                package,
            };
            self.crates.insert(member.dir.clone(), member);
        }
        Ok(())
    }
}

/// Runs `cargo metadata` on the crate in `dir`. If cargo's error names a manifest, the crate is at
/// fault. Otherwise the host is at fault.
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
            Err(CrateError::RejectedByCargo { stderr }.into())
        }
        Err(error) => Err(HostError::Cargo(error).into()),
    }
}

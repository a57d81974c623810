//! The description of the compiled files of one exercise, as the kit stores it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::JudgeBuild;
use moulinette_host::cache;
use moulinette_model::crates::{GeneralCrate, Series, lower_bound};
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::{Sources, normalize};
use moulinette_submission::student_manifest::ActiveDependency;

/// The compiled files of one exercise. Paths are absolute.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExerciseKit {
    /// The judge and the libraries of the runner. `None` if the exercise has neither hidden checks
    /// nor budgets.
    pub judged: Option<Judged>,
    /// Whether the judge was compiled with optimisation.
    #[serde(default)]
    pub judge_build: JudgeBuild,
    /// The library of the [`harness`](crate::harness).
    pub harness: PathBuf,
    /// The exercise's own crates, which a submission and the checks may use.
    pub allowed: Vec<Library>,
    /// The crates that only tests may use.
    pub dev: Vec<Library>,
    /// The crates that a submission may use if its manifest lists them: general crates, and in the
    /// copy from [`Self::with_added_crates`] the student's path crates.
    #[serde(default)]
    pub general: Vec<Library>,
    /// The path crates that are compiled with each submission, each after its dependencies.
    #[serde(default)]
    pub rebuilt: Vec<Rebuilt>,
    /// The crate among `rebuilt` for whose build this copy of the kit was made.
    #[serde(skip)]
    pub subject: Option<Box<Rebuilt>>,
    /// The directory where rustc finds transitive dependencies.
    pub dependencies: PathBuf,
    /// The folder with the output of the reference's build script, if the exercise has generated
    /// code. Submissions are compiled with this folder as `OUT_DIR`.
    #[serde(default)]
    pub generated: Option<PathBuf>,
    /// The `rustc-cfg` values that the reference's build script printed.
    #[serde(default)]
    pub script_cfgs: Vec<String>,
    /// The name and value of each `rustc-env` variable that the reference's build script printed.
    #[serde(default)]
    pub script_env: Vec<(String, String)>,
    /// Whether the libraries call the runner at each atomic operation. Otherwise the toolchain
    /// cannot control thread schedules, and race checks are undecided.
    pub is_instrumented: bool,
    /// Whether the protocol has a step that runs threads under a controlled schedule. Submissions
    /// are then also compiled to call the runner at each atomic operation.
    pub has_races: bool,
    /// The path of the reference's bench, if the bench is prebuilt. Otherwise `compile::prebuilt`
    /// builds the bench on demand.
    pub baseline: Option<PathBuf>,
    /// The path of the reference's runner, if the runner is prebuilt.
    pub reference_runner: Option<PathBuf>,
    /// The path of the program that calls the `accept` functions of the cases, if that program is
    /// prebuilt.
    pub acceptor: Option<PathBuf>,
    /// Every file that grading uses, with its digest at build time.
    pub digests: BTreeMap<PathBuf, String>,
}

/// The parts of a kit that hidden checks and budgets need.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// The path of the judge program. In a handout with only public checks, the file does not
    /// exist.
    pub judge: PathBuf,
    /// The exercise's protocol crate, such as `ex00_protocol`.
    pub protocol: Library,
    /// The crate `runner`, which every runner program links.
    pub runner: Library,
}

/// A student's path crate, or a path crate of the course that depends on an earlier lab. The kit
/// has only what cargo has found out about its build.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rebuilt {
    /// The name of the student's crate, or the folder of the course's crate. Messages put this name
    /// before the crate's files.
    pub(crate) name: String,
    /// The root file and the sources of a crate of the course.
    pub(crate) given: Option<(String, Sources)>,
    pub(crate) library: Library,
    pub(crate) dependencies: Vec<Library>,
    /// The `cfg` options from the enabled features and from the build script.
    pub(crate) cfgs: Vec<String>,
    pub(crate) script_env: Vec<(String, String)>,
    /// The folder with the output of the course's build script.
    pub generated: Option<PathBuf>,
}

impl Rebuilt {
    /// Returns the student's version of this crate, unless the crate is the course's.
    pub(crate) fn find_in<'a>(&self, admitted: &'a Admitted) -> Option<&'a Admitted> {
        let mut crates = admitted.path_crates().iter();
        let (_, code) = crates.find(|(name, _)| *name == self.name)?;
        Some(code)
    }
}

/// The exercise's crate in a submission, or one of its path crates.
pub struct StudentsCrate<'a> {
    /// The text that messages put before the crate's files, such as `common/`.
    pub prefix: String,
    /// The sources and the manifest.
    pub code: &'a Admitted,
    /// The libraries that the crate gets besides general crates.
    pub supplied: &'a [Library],
}

/// A compiled crate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Library {
    /// The name by which code imports the crate.
    pub name: String,
    /// The name of the crate's Cargo package, with `_` in place of `-`.
    #[serde(default)]
    pub package: String,
    /// Whether the course takes the crate from another source than crates.io, such as a path.
    #[serde(default)]
    pub has_own_source: bool,
    /// Whether the crate is [`Rebuilt`]. `path` is then relative to the compiler's output folder.
    #[serde(default)]
    pub(crate) is_rebuilt: bool,
    /// The path of the compiled library.
    pub path: PathBuf,
    /// The version of the crate's Cargo package.
    pub version: semver::Version,
    /// The features that the Cargo package defines and that this build lacks.
    pub(crate) disabled_features: Vec<String>,
}

impl Library {
    /// Returns the name that the package gives its library, from a path such as `libmd5-1a2b.rlib`.
    pub(crate) fn crate_name(&self) -> Option<&str> {
        let (stem, _) = self.path.file_name()?.to_str()?.split_once('-')?;
        stem.strip_prefix("lib")
    }

    /// Returns whether this library is a build of `general`.
    pub fn is_build_of(&self, general: &GeneralCrate) -> bool {
        general.is_version_of(&self.package) && general.series == Series::of(&self.version)
    }

    /// Returns whether this build has the source, the series and the features that `dependency`
    /// asks for. A path crate serves any dependency that it is linked for.
    pub fn serves(&self, dependency: &ActiveDependency<'_>) -> bool {
        let wanted = dependency.entry.try_req().ok();
        let has_version = wanted.is_none_or(|it| Series::of(&self.version).is_compatible(it));
        let is_as_asked = self.package == dependency.package
            && !dependency.has_own_source()
            && has_version
            && self.missing_features(dependency).is_empty();
        self.has_own_source || is_as_asked
    }

    /// Returns the release that `dependency` asks for, if this build is an earlier release from
    /// crates.io.
    pub fn find_later_release(&self, dependency: &ActiveDependency<'_>) -> Option<semver::Version> {
        let wanted = lower_bound(dependency.entry.try_req().ok()?)?;
        (!self.has_own_source && wanted > self.version).then_some(wanted)
    }

    /// Returns the features that `dependency` asks for and this build lacks, `default` included.
    pub(crate) fn missing_features<'d>(&self, dependency: &ActiveDependency<'d>) -> Vec<&'d str> {
        let mut features = Vec::from_iter(dependency.features.iter().copied());
        if dependency.has_default_features() {
            features.push("default");
        }

        features.retain(|feature| self.disabled_features.iter().any(|name| name == feature));
        features
    }
}

/// The outputs of the build script of a reference, which may reveal the solution.
pub struct ScriptOutput<'a> {
    /// The start of the names by which `tests.lock` and `may_publish` refer to the files and the
    /// variables: `ID/` for an earlier crate, and nothing for the exercise's own crate.
    pub prefix: String,
    /// The script's `OUT_DIR`.
    pub folder: &'a Path,
    /// The name and value of each variable that the script sets.
    pub variables: &'a [(String, String)],
}

impl ExerciseKit {
    /// Returns the outputs of the build scripts of the reference and of its earlier crates.
    pub fn script_outputs(&self) -> Vec<ScriptOutput<'_>> {
        let mut scripts = vec![(String::new(), &self.generated, &self.script_env)];
        for earlier in self.rebuilt.iter().filter(|it| it.given.is_none()) {
            let prefix = format!("{}/", earlier.name);
            scripts.push((prefix, &earlier.generated, &earlier.script_env));
        }

        let mut outputs = Vec::new();
        for (prefix, folder, variables) in scripts {
            if let Some(folder) = folder {
                outputs.push(ScriptOutput {
                    prefix,
                    folder,
                    variables,
                });
            }
        }
        outputs
    }

    /// Returns the name, with its [prefix](ScriptOutput::prefix), of the file at `path`, if the
    /// build script of a reference wrote the file.
    pub fn generated_name(&self, path: &Path) -> Option<String> {
        self.script_outputs().into_iter().find_map(|script| {
            let inside = path.strip_prefix(script.folder).ok()?;
            Some(script.prefix + &normalize(&inside.to_string_lossy())?)
        })
    }

    /// Removes each variable of [`Self::script_outputs`] whose prefixed name is not in `kept`.
    pub fn retain_variables(&mut self, kept: &BTreeSet<String>) {
        self.script_env.retain(|(name, _)| kept.contains(name));
        for earlier in self.rebuilt.iter_mut().filter(|it| it.given.is_none()) {
            let is_kept = |name: &str| kept.contains(&format!("{}/{name}", earlier.name));
            earlier.script_env.retain(|(name, _)| is_kept(name));
        }
    }

    /// Returns `admitted` and the student's path crates.
    pub fn students_crates<'a>(&'a self, admitted: &'a Admitted) -> Vec<StudentsCrate<'a>> {
        let mut crates = vec![StudentsCrate {
            prefix: String::new(),
            code: admitted,
            supplied: &self.allowed,
        }];
        for rebuilt in &self.rebuilt {
            if let Some(code) = rebuilt.find_in(admitted) {
                crates.push(StudentsCrate {
                    prefix: format!("{}/", rebuilt.name),
                    code,
                    supplied: &rebuilt.dependencies,
                });
            }
        }
        crates
    }

    /// Returns whether the kit has a build of `general`.
    pub(crate) fn has_general(&self, general: &GeneralCrate) -> bool {
        self.general.iter().any(|it| it.is_build_of(general))
    }

    /// Returns the path of the judge program. The path is empty if the exercise has no judge.
    pub fn judge(&self) -> &Path {
        match &self.judged {
            Some(judged) => &judged.judge,
            None => Path::new(""),
        }
    }

    /// Returns whether the judge, if there is one, is at least as optimised as `wanted`.
    pub(crate) fn serves(&self, wanted: JudgeBuild) -> bool {
        self.judged.is_none() || self.judge_build >= wanted
    }

    /// Returns this description of a kit with each of its paths replaced by `map(path)`. No file is
    /// moved. For example, this turns a handout's relative paths into absolute paths.
    #[must_use]
    pub fn map_paths(mut self, map: impl Fn(&Path) -> PathBuf) -> Self {
        let mut paths = vec![&mut self.harness, &mut self.dependencies];
        let mut lists = vec![&mut self.allowed, &mut self.dev, &mut self.general];
        for rebuilt in &mut self.rebuilt {
            lists.push(&mut rebuilt.dependencies);
            paths.extend(&mut rebuilt.generated);
        }
        for library in lists.into_iter().flatten().filter(|it| !it.is_rebuilt) {
            paths.push(&mut library.path);
        }
        if let Some(judged) = &mut self.judged {
            paths.extend([
                &mut judged.judge,
                &mut judged.protocol.path,
                &mut judged.runner.path,
            ]);
        }
        let optional = [
            &mut self.generated,
            &mut self.baseline,
            &mut self.reference_runner,
            &mut self.acceptor,
        ];
        paths.extend(optional.into_iter().flatten());

        for path in paths {
            *path = map(path);
        }
        self.digests = self
            .digests
            .into_iter()
            .map(|(path, digest)| (map(&path), digest))
            .collect();
        self
    }

    /// Returns whether the libraries, the judge and the generated code exist. Their contents are
    /// not checked.
    pub(super) fn is_complete(&self) -> bool {
        let mut files = vec![&self.harness];
        for library in self
            .allowed
            .iter()
            .chain(&self.dev)
            .filter(|it| !it.is_rebuilt)
        {
            files.push(&library.path);
        }
        if let Some(judged) = &self.judged {
            files.extend([&judged.judge, &judged.protocol.path, &judged.runner.path]);
        }

        let has_generated_code = self.generated.as_ref().is_none_or(|folder| folder.is_dir());
        has_generated_code && files.iter().all(|path| path.is_file())
    }

    /// Returns the files that are missing or have changed since they were built.
    pub(crate) fn damaged(&self) -> Vec<PathBuf> {
        let mut damaged = Vec::new();
        for (path, expected) in &self.digests {
            let is_intact = cache::digest(path).is_ok_and(|actual| actual == *expected);
            if !is_intact {
                damaged.push(path.clone());
            }
        }
        damaged
    }
}

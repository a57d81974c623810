//! The kit: everything that is compiled once and reused for every submission.
//!
//! For each exercise it holds the harness, the allowed crates and those of the tests. With hidden
//! checks or budgets, it also holds the protocol crate, the runner runtime and the judge. Cargo
//! builds it; after that, grading needs neither cargo nor the network.
//!
//! All kits of one toolchain share a directory and a cargo target, so third-party crates are
//! compiled once. Within it, names are content digests: `<kit>` covers the two runtimes and the
//! third-party versions, and `<ex>` the exercise's sources. Versions of a course therefore coexist.
//!
//! ```text
//! <cache>/kit/<toolchain>/
//!     runtime-<kit>/           workspace of the runner and judge crates
//!     ex00-<ex>-<kit>/         workspace of the exercise and its reference
//!     ex00-<ex>-<kit>.lib/     the only libraries that a submission's compiler can read
//!     ex00-<ex>-<kit>.out/     generated code, if the exercise has any
//!     ex00-<ex>-<kit>.judge/   the judge program
//!     ex00-<ex>-<kit>.json     the `ExerciseKit`, written last to mark the build complete
//!     ex00-<ex>-<kit>.tests    the list of tests, if the course's `tests.lock` is out of date
//!     target/                  cargo's target directory
//!     baselines/               see `compile::prebuilt` and `grade::reference`
//! ```

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::{harness, instrumentation};
use moulinette_course::Course;
use moulinette_course::catalog::exercise_key;
use moulinette_course::handout::Damaged;
use moulinette_host::cache;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::{Event, Observer};

mod cargo;
mod cargo_test;
mod dependencies;
mod prune;
pub mod published;
mod repair;
mod versions;
mod workspace;

pub use cargo::version as cargo_version;
pub use cargo_test::CargoTests;

/// The cargo profile of kits. It optimizes lightly, since judges are built once and run often.
const PROFILE: &str = "kit";

/// The location and version of a course's kit.
#[derive(Debug, Clone)]
pub struct Kit {
    directory: PathBuf,
    key: String,
}

/// The compiled files of one exercise. Paths are absolute.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExerciseKit {
    /// The parts for hidden checks and budgets, if the exercise has any.
    pub judged: Option<Judged>,
    /// The library of the [`harness`].
    pub harness: PathBuf,
    /// The crates that a submission may use.
    pub allowed: Vec<Library>,
    /// The crates that only tests may use.
    pub dev: Vec<Library>,
    /// The directory where rustc finds transitive dependencies.
    pub dependencies: PathBuf,
    /// The output of the reference's build script, if the exercise has generated code. Submissions
    /// are compiled with it as `OUT_DIR`.
    #[serde(default)]
    pub generated: Option<PathBuf>,
    /// The `rustc-cfg` values that the reference's build script printed.
    #[serde(default)]
    pub script_cfgs: Vec<String>,
    /// The `rustc-env` variables that it printed.
    #[serde(default)]
    pub script_env: Vec<(String, String)>,
    /// Whether the libraries call the runner at each atomic operation. Otherwise the toolchain
    /// cannot control thread schedules, and race checks are undecided.
    pub is_instrumented: bool,
    /// Whether the protocol has a race step, so that submissions are instrumented too.
    pub has_races: bool,
    /// The reference's bench, if it is prebuilt. Otherwise `compile::prebuilt` builds it on demand.
    pub baseline: Option<PathBuf>,
    /// The reference's runner, if it is prebuilt.
    pub reference_runner: Option<PathBuf>,
    /// The reference's test programs that are prebuilt, by their index in the listing.
    pub reference_tests: BTreeMap<usize, PathBuf>,
    /// Every file that grading uses, with its digest at build time.
    pub digests: BTreeMap<PathBuf, String>,
}

/// The parts of a kit that hidden checks and budgets need.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// The judge program. A public-only handout does not have the file.
    pub judge: PathBuf,
    /// The protocol crate, `ex00_protocol`.
    pub protocol: Library,
    /// The runner runtime.
    pub runner: Library,
}

/// A compiled crate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Library {
    /// The name it is imported by.
    pub name: String,
    /// The compiled file.
    pub path: PathBuf,
    /// The version of its package.
    pub version: semver::Version,
    /// The features that the package defines and that this build lacks.
    pub disabled_features: Vec<String>,
}

/// A failure to provide a kit. It is never the submission's fault.
#[derive(Debug, thiserror::Error)]
pub enum KitError {
    /// The kit belongs to a damaged handout.
    #[error(transparent)]
    Handout(#[from] Damaged),
    /// An I/O error whose message includes the path.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// An I/O error from a function that does not report the path.
    #[error("cannot {action} `{path}`: {source}")]
    File {
        /// The operation, as a verb.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// The course's Cargo.toml cannot be used.
    #[error("Cargo.toml of the course: {0}")]
    Manifest(String),
    /// Cargo cannot be started.
    #[error("cannot start cargo ({0}); install Rust with rustup, or set CARGO to the cargo to use")]
    NoCargo(io::Error),
    /// The exercise's own files do not compile.
    #[error("`exercises/{exercise}` or `reference/{exercise}` does not compile:\n{log}")]
    Exercise {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The end of cargo's output.
        log: String,
    },
    /// Cargo failed.
    #[error(
        "cargo could not build the kit of {exercise}:\n{log}\nthe kit's first build needs the crates of the course: check the network, or that they are in cargo's cache"
    )]
    Build {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The end of cargo's output.
        log: String,
    },
    /// Cargo succeeded but did not report an expected artifact.
    #[error(
        "cargo built the kit of {exercise} but named no library for `{library}`; run `moulinette kit clean` and try again"
    )]
    NotBuilt {
        /// The exercise being built.
        exercise: ExerciseId,
        /// The missing artifact.
        library: String,
    },
}

pub(crate) fn file_error(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> KitError {
    let path = path.to_owned();
    move |source| KitError::File {
        action,
        path,
        source,
    }
}

impl ExerciseKit {
    /// Returns the judge program. The path is empty if the exercise has none.
    pub fn judge(&self) -> &Path {
        self.judged
            .as_ref()
            .map_or(Path::new(""), |judged| &judged.judge)
    }

    /// Applies `map` to every path.
    #[must_use]
    pub fn map_paths(mut self, map: impl Fn(&Path) -> PathBuf) -> Self {
        let libraries = self.allowed.iter_mut().chain(&mut self.dev);
        let judged = self.judged.iter_mut();
        let optional = [
            &mut self.generated,
            &mut self.baseline,
            &mut self.reference_runner,
        ];
        let paths = libraries
            .map(|library| &mut library.path)
            .chain(
                judged.flat_map(|it| [&mut it.judge, &mut it.protocol.path, &mut it.runner.path]),
            )
            .chain(optional.into_iter().flatten())
            .chain(self.reference_tests.values_mut());
        for path in paths.chain([&mut self.harness, &mut self.dependencies]) {
            *path = map(path);
        }
        self.digests = self
            .digests
            .into_iter()
            .map(|(path, digest)| (map(&path), digest))
            .collect();
        self
    }

    /// Returns the files that are missing or have changed since they were built.
    pub fn damaged(&self) -> Vec<PathBuf> {
        let changed = |(path, expected): &(&PathBuf, &String)| {
            cache::digest(path).map_or(true, |digest| digest != **expected)
        };
        self.digests
            .iter()
            .filter(changed)
            .map(|(path, _)| path.clone())
            .collect()
    }
}

impl Kit {
    /// Locates the kit of `course` and `toolchain` in `cache`, without building anything.
    pub fn locate(cache: &Path, course: &Course, toolchain: &Toolchain) -> Self {
        if let Some(handout) = course.handout() {
            let directory = cache.join(format!("kit/handout-{:.16}", handout.digest));
            return Self {
                directory,
                key: handout.manifest.kit_key.clone(),
            };
        }
        let mut hasher = blake3::Hasher::new();
        hasher.update(toolchain.version().as_bytes());
        hasher.update(PROFILE.as_bytes());
        hasher.update(workspace::LAYOUT.as_bytes());
        // Versions of a course share a directory, so that cargo reuses third-party crates.
        let directory = cache.join("kit").join(&hasher.finalize().to_hex()[..16]);
        hasher.update(course.digest(&["grader/runner", "grader/judge"]).as_bytes());
        hasher.update(harness::SOURCE.as_bytes());
        hasher.update(versions::describe(course).as_bytes());
        let key = hasher.finalize().to_hex()[..16].to_owned();
        Self { directory, key }
    }

    /// Returns a digest of the toolchain, the runtimes and the third-party versions.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Returns the directory shared by all kits of this toolchain.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Returns the exercise's files if they have all been built. Does not check their digests.
    pub fn find(&self, course: &Course, exercise: &ExerciseId) -> Option<ExerciseKit> {
        if let Some(handout) = course.handout() {
            return published::read(handout, exercise, &handout.root).ok();
        }
        let text = fs::read_to_string(self.stamp(course, exercise)).ok()?;
        let kit: ExerciseKit = serde_json::from_str(&text).ok()?;
        let judged = kit
            .judged
            .iter()
            .flat_map(|it| [&it.judge, &it.protocol.path, &it.runner.path]);
        let libraries = kit
            .allowed
            .iter()
            .chain(&kit.dev)
            .map(|library| &library.path);
        let files = judged.chain(libraries).chain([&kit.harness]);
        let generated = kit.generated.iter().all(|path| path.is_dir());
        let complete = files.into_iter().all(|path| path.is_file());
        (complete && generated).then_some(kit)
    }

    /// Returns the exercise's files, first building them if they are missing or damaged.
    ///
    /// An interrupted build resumes, and concurrent builds wait for each other.
    pub fn prepare(
        &self,
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
        observer: &dyn Observer,
    ) -> Result<ExerciseKit, KitError> {
        if let Some(handout) = course.handout() {
            return published::prepare(handout, &exercise.id, &self.directory);
        }
        let found = || self.find(course, &exercise.id);
        if let Some(kit) = found().filter(|kit| kit.damaged().is_empty()) {
            return Ok(kit);
        }
        fs::create_dir_all(&self.directory)?;
        let lock_path = self.directory.join("lock");
        let _lock = cache::lock(&lock_path).map_err(file_error("lock", &lock_path))?;
        let previous = found();
        if let Some(kit) = &previous {
            let damaged = kit.damaged();
            let Some(file) = damaged.first().cloned() else {
                return Ok(kit.clone());
            };
            observer.on(Event::KitDamaged {
                exercise: exercise.id.clone(),
                file,
            });
            repair::remove(&damaged, &self.directory)?;
        }
        let mut kit = self.build(course, exercise, toolchain, observer)?;
        if previous.is_some_and(|previous| previous.digests != kit.digests) {
            // The rebuild differs from the original, so an intermediate file is damaged too.
            repair::remove_all(&self.directory)?;
            kit = self.build(course, exercise, toolchain, observer)?;
        }
        let text = serde_json::to_vec_pretty(&kit).expect("a kit is plain data");
        let stamp = self.stamp(course, &exercise.id);
        cache::write_atomically(&stamp, &text).map_err(file_error("write", &stamp))?;
        Ok(kit)
    }

    fn build(
        &self,
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
        observer: &dyn Observer,
    ) -> Result<ExerciseKit, KitError> {
        let (id, runtime) = (&exercise.id, format!("runtime-{}", self.key));
        let (folder, has_judge) = (self.folder(course, id), course.has_judge(id));
        let libraries = folder.with_extension("lib");
        if has_judge {
            workspace::write_runtime(&self.directory.join(&runtime), course)?;
        }
        let has_dependencies = workspace::write_exercise(&folder, &runtime, course, exercise)?;
        let sources = course.texts(&format!("exercises/{id}"));
        let has_race = |(path, text): (&String, &String)| {
            path.starts_with("protocol") && text.contains("Raced<")
        };
        let build = cargo::Build {
            has_judge,
            is_instrumented: has_judge
                && instrumentation::is_supported(toolchain, &self.directory.join(&runtime))?,
            has_races: sources.iter().any(has_race),
            workspace: &folder,
            target: &self.directory.join("target"),
            libraries: &libraries,
            judges: &folder.with_extension("judge"),
            generated: exercise.generated.then(|| folder.with_extension("out")),
            exercise: id,
            toolchain,
        };
        let mut kit = ExerciseKit::default();
        if has_judge || has_dependencies || exercise.generated {
            kit = build.run(observer)?;
            observer.on(Event::KitFinished {
                exercise: id.clone(),
            });
        }
        fs::create_dir_all(&libraries)?;
        kit.harness = harness::compile(toolchain, &libraries)?;
        let digest = cache::digest(&kit.harness).map_err(file_error("read", &kit.harness))?;
        kit.digests.insert(kit.harness.clone(), digest);
        kit.dependencies = libraries;
        Ok(kit)
    }

    /// Returns the cargo workspace that the exercise is built from.
    pub fn folder(&self, course: &Course, exercise: &ExerciseId) -> PathBuf {
        self.directory.join(format!(
            "{exercise}-{}-{}",
            exercise_key(course, exercise),
            self.key
        ))
    }

    fn stamp(&self, course: &Course, exercise: &ExerciseId) -> PathBuf {
        self.folder(course, exercise).with_extension("json")
    }
}

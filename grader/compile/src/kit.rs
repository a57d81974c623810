//! The kit: everything that is compiled once and reused for every submission.
//!
//! For each exercise it holds the harness, the allowed crates and those of the tests. With hidden
//! checks or budgets, it also holds the protocol crate, the runner runtime and the judge. Cargo
//! builds it; after that, grading needs neither cargo nor the network, unless a submission is the
//! first to use a general crate (`kit/general.rs`).
//!
//! All kits of one toolchain share a directory and cargo's targets, so third-party crates are
//! compiled once. Within it, names are content digests: `<kit>` covers the two runtimes and the
//! third-party versions, and `<ex>` the exercise's sources without its public tests. Versions of a
//! course therefore coexist.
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
//!     ex00-<ex>-<kit>.general/ the workspace with the general crates
//!     ex00-<ex>-<kit>.sets/    replacements of `.lib/` that have general crates
//!     target/                  cargo's target directory for the exercises with a judge
//!     target-unjudged/         the same for the other exercises
//!     baselines/               see `compile::prebuilt` and `grade::reference`
//! ```

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::{harness, instrumentation};
use moulinette_course::catalog::kit_key;
use moulinette_course::{Course, hash_file};
use moulinette_host::cache;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::progress::{Event, Observer};

mod added_crates;
mod cargo;
mod cargo_build;
pub mod cargo_test;
mod cargo_verdict;
mod collect;
mod dependencies;
mod error;
mod files;
mod first_error;
mod general;
mod judge_build;
mod locks;
mod original;
mod package_graph;
mod prune;
pub mod published;
mod repair;
mod runtime;
mod versions;
mod workspace;

pub use cargo::version as cargo_version;
pub use cargo_verdict::{CargoBuild, CargoVerdict};
pub(crate) use error::file_error;
pub use error::{KitError, ManifestError};
pub use files::{ExerciseKit, Judged, Library, Rebuilt, ScriptOutput, StudentsCrate};
pub(crate) use general::GeneralRequest;
pub use judge_build::JudgeBuild;
pub use original::Original;

/// The name of the cargo profile with which kits are built. The profile optimises lightly, apart
/// from some [judges](JudgeBuild).
const PROFILE: &str = "kit";

/// The directory and the cache key of a course's kit.
#[derive(Debug, Clone)]
pub struct Kit {
    directory: PathBuf,
    key: String,
}

impl Kit {
    /// Locates the kit of `course` and `toolchain` in `cache`, without building anything.
    pub fn locate(cache: &Path, course: &Course, toolchain: &Toolchain) -> Self {
        if let Some(handout) = course.handout() {
            let directory = cache.join(format!("kit/handout-{:.16}", handout.digest));
            return Self {
                directory,
                key: handout.index.kit_key.clone(),
            };
        }

        let mut hasher = blake3::Hasher::new();
        hasher.update(toolchain.version().as_bytes());
        hasher.update(PROFILE.as_bytes());
        hasher.update(workspace::LAYOUT.as_bytes());

        // Caches may share their kits through a link. A kit stores absolute paths, which must
        // outlast that link.
        let kits = cache.join("kit");
        let kits = kits.canonicalize().unwrap_or(kits);

        // Versions of a course share a directory, so that cargo reuses third-party crates.
        let directory = kits.join(&hasher.finalize().to_hex()[..16]);
        let key = Self::key_of(hasher, course);
        Self { directory, key }
    }

    /// Returns the cache key of a kit: a digest of the input of `hasher` so far, and of the parts
    /// of `course` that all exercises share.
    fn key_of(mut hasher: blake3::Hasher, course: &Course) -> String {
        for (path, bytes) in runtime::files(course) {
            hash_file(&mut hasher, path, &bytes);
        }
        hasher.update(harness::SOURCE.as_bytes());
        hasher.update(crate::child_limits::SOURCE.as_bytes());
        hasher.update(versions::describe(course).as_bytes());
        hasher.finalize().to_hex()[..16].to_owned()
    }

    /// Returns the kit's cache key: a digest of the toolchain, the crates `runner` and `judge`, the
    /// harness and the versions of third-party crates.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Returns the directory shared by all kits of this toolchain.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Returns the exercise's part of the kit, if all its files have been built. Does not check the
    /// digests of the files.
    pub fn find(&self, course: &Course, exercise: &ExerciseId) -> Option<ExerciseKit> {
        if let Some(handout) = course.handout() {
            return published::read(handout, exercise, &handout.root).ok();
        }

        let json = fs::read(self.stamp(course, exercise)).ok()?;
        let kit: ExerciseKit = serde_json::from_slice(&json).ok()?;
        kit.is_complete().then_some(kit)
    }

    /// Returns the exercise's part of the kit, first building its files if they are missing or
    /// damaged, or if its judge is less optimised than `judge_build`. `observer` receives progress
    /// events.
    ///
    /// An interrupted build resumes, and a build waits for other graders only if they write the
    /// same files.
    pub fn prepare(
        &self,
        course: &Course,
        exercise: &Exercise,
        mut judge_build: JudgeBuild,
        toolchain: &Toolchain,
        observer: &dyn Observer,
    ) -> Result<ExerciseKit, KitError> {
        // A handout comes with prebuilt kits.
        if let Some(handout) = course.handout() {
            return published::prepare(handout, &exercise.id, &self.directory);
        }

        if let Some(kit) = self.find(course, &exercise.id)
            && can_reuse(&kit, judge_build)
        {
            return Ok(kit);
        }

        let _pruning_lock = self.lock_against_pruning()?;
        let _exercise_lock = self.lock_exercise(course, &exercise.id)?;

        // Another grader may have built or repaired the kit while this grader waited for the lock.
        let previous = self.find(course, &exercise.id);
        if let Some(kit) = &previous
            && can_reuse(kit, judge_build)
        {
            return Ok(kit.clone());
        }

        // A repair may delete files in the target directory, even if cargo is not needed.
        let target = self.target(course, &exercise.id);
        let uses_target = previous.is_some() || needs_cargo(course, exercise);
        let _target_lock = uses_target.then(|| target.lock()).transpose()?;

        if let Some(kit) = &previous {
            let damaged_files = kit.damaged();
            if let Some(file) = damaged_files.first().cloned() {
                // Report the first damaged file, and delete all so that they are built again.
                observer.on(Event::KitDamaged {
                    exercise: exercise.id.clone(),
                    file,
                });
                repair::remove(&damaged_files, &self.directory, &target.directory)?;

                // Keep the judge at least as optimised as it was.
                judge_build = judge_build.max(kit.judge_build);
            }
        }

        let build = || self.build(course, exercise, judge_build, toolchain, observer);
        let mut kit = build()?;

        // A repaired kit should have the same digests as the original. If it does not, an
        // intermediate file is damaged too, so build again from scratch.
        let original = previous.filter(|previous| previous.judge_build == kit.judge_build);
        if original.is_some_and(|original| original.digests != kit.digests) {
            repair::remove_all(&self.directory, &target.directory)?;
            kit = build()?;
        }

        // The stamp is written last, to mark the build as complete.
        let text = serde_json::to_vec_pretty(&kit).expect("a kit is plain data");
        let stamp = self.stamp(course, &exercise.id);
        cache::write_atomically(&stamp, &text).map_err(file_error("write", &stamp))?;
        Ok(kit)
    }

    /// Builds the exercise's part of the kit, and returns a description of the files. Writes the
    /// cargo workspaces, runs cargo if the exercise needs any crate, and compiles the harness.
    ///
    /// `judge_build` says whether the judge is optimised, and `observer` receives progress events.
    /// The caller holds the [locks].
    fn build(
        &self,
        course: &Course,
        exercise: &Exercise,
        judge_build: JudgeBuild,
        toolchain: &Toolchain,
        observer: &dyn Observer,
    ) -> Result<ExerciseKit, KitError> {
        let id = &exercise.id;
        let has_judge = course.has_judge(id);

        let runtime_name = self.runtime_name();
        let runtime = self.directory.join(&runtime_name);
        let folder = self.folder(course, id);
        let libraries = folder.with_extension("lib");

        if has_judge {
            workspace::write_runtime(&runtime, course)?;
        }
        let no_general_crates = BTreeSet::new();
        workspace::write_exercise(&folder, &runtime_name, course, exercise, &no_general_crates)?;

        let mut kit = ExerciseKit::default();
        if needs_cargo(course, exercise) {
            let build = cargo_build::Build {
                has_judge,
                judge_build,
                // Instrumented code lets the runner control the order in which threads run.
                is_instrumented: has_judge && instrumentation::is_supported(toolchain, &runtime)?,
                // This says whether the exercise has checks that look for races between threads.
                has_races: has_races(course, id),
                workspace: &folder,
                target: &self.target(course, id).directory,
                libraries: &libraries,
                product: cargo_build::Product::PlainKit {
                    judges: &folder.with_extension("judge"),
                },
                generated: exercise.generated.then(|| folder.with_extension("out")),
                course,
                exercise: id,
                config: &exercise.cargo,
                toolchain,
                confined: None,
            };
            let output = build.run(observer)?;

            // Gather the libraries and the judge from cargo's output.
            kit = collect::exercise_kit(&build, &output)?;
            observer.on(Event::KitFinished {
                exercise: id.clone(),
            });
        }

        add_harness(&mut kit, &libraries, toolchain)?;
        Ok(kit)
    }

    /// Returns whether cargo finds versions for all crates of the exercise's kit, including the
    /// general crates. Builds nothing.
    pub fn can_resolve(
        &self,
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
    ) -> Result<bool, KitError> {
        if !needs_cargo(course, exercise) {
            return Ok(true);
        }

        let scratch = tempfile::tempdir()?;
        let folder = scratch.path().join("exercise");
        self.write_workspaces(&folder, course, exercise, &BTreeSet::new())?;

        let mut command = cargo::command(&folder, toolchain, &[]);
        command.args(["update", "--workspace"]);
        let output = command.output().map_err(KitError::NoCargo)?;
        Ok(output.status.success())
    }

    /// Returns the name of the workspace of the runner and judge crates.
    fn runtime_name(&self) -> String {
        format!("runtime-{}", self.key)
    }

    /// Returns the cargo workspace that the exercise is built from.
    pub fn folder(&self, course: &Course, exercise: &ExerciseId) -> PathBuf {
        self.directory.join(format!(
            "{exercise}-{}-{}",
            kit_key(course, exercise),
            self.key
        ))
    }

    /// Returns the path of the JSON file that describes the exercise's finished kit.
    fn stamp(&self, course: &Course, exercise: &ExerciseId) -> PathBuf {
        self.folder(course, exercise).with_extension("json")
    }
}

/// Returns a digest of the sources of the crates `runner` and `judge`, without their tests.
pub fn digest_runtimes(course: &Course) -> blake3::Hash {
    let mut hasher = blake3::Hasher::new();
    for (path, bytes) in runtime::files(course) {
        hash_file(&mut hasher, path, &bytes);
    }
    hasher.finalize()
}

/// Compiles the harness and `child_limits` into `libraries`, the folder of the libraries of `kit`.
///
/// `child_limits` is an object file that is linked into a submission's programs, so that they report
/// when they reach the memory or process limit.
fn add_harness(
    kit: &mut ExerciseKit,
    libraries: &Path,
    toolchain: &Toolchain,
) -> Result<(), KitError> {
    fs::create_dir_all(libraries)?;
    kit.dependencies = libraries.to_owned();
    kit.harness = harness::compile(toolchain, libraries)?;
    let child_limits = crate::child_limits::compile(toolchain, libraries)?;

    for file in [kit.harness.clone(), child_limits] {
        let digest = cache::digest(&file).map_err(file_error("read", &file))?;
        kit.digests.insert(file, digest);
    }
    Ok(())
}

/// Returns whether the judge of `kit` is at least as optimised as `judge_build`, and no file differs
/// from its recorded digest.
fn can_reuse(kit: &ExerciseKit, judge_build: JudgeBuild) -> bool {
    kit.serves(judge_build) && kit.damaged().is_empty()
}

/// Returns whether cargo must build a part of the exercise's kit: a judge, third-party crates, or
/// code that a build script generates.
fn needs_cargo(course: &Course, exercise: &Exercise) -> bool {
    let allowed = dependencies::allowed(course, exercise);
    let for_tests = dependencies::for_tests(course, exercise);
    let has_dependencies =
        !allowed.dependencies().is_empty() || !for_tests.dependencies().is_empty();

    course.has_judge(&exercise.id) || has_dependencies || exercise.generated
}

/// Returns whether the exercise's protocol has a step that races threads.
fn has_races(course: &Course, exercise: &ExerciseId) -> bool {
    let sources = course.texts(&format!("exercises/{exercise}"));
    sources
        .iter()
        .any(|(path, text)| path.starts_with("protocol") && text.contains("Raced<"))
}

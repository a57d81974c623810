//! Builds general crates on demand, together with all other libraries of a student's process.
//!
//! The plain kit's libraries and the wanted crates form a *set*. The judge is a separate process,
//! and stays as it is.
//!
//! Features are always resolved for all the general crates of the exercise, also for the plain kit,
//! although only the wanted crates are compiled. All sets thus agree on the libraries that they
//! share: cargo compiles a crate once, and a larger set gives the same verdicts as a smaller set. A
//! finished set never changes, because other graders may be reading its files.
//!
//! A set with an extra crate is built in the sandbox. It shares no file with other builds, and serves
//! only the submissions that use an extra crate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use fs_err as fs;
use sandbox::Sandbox;

use super::{ExerciseKit, Kit, KitError};
use super::{add_harness, cargo, cargo_build, collect, file_error, repair, workspace};
use moulinette_course::Course;
use moulinette_course::config::crates::extra_folder;
use moulinette_host::cache;
use moulinette_host::confined_cargo::ConfinedCargo;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::crates::GeneralCrate;
use moulinette_model::exercise::Exercise;
use moulinette_model::progress::{Event, Observer};

/// An exercise's plain kit, and the general crates to add.
pub(crate) struct GeneralRequest<'a> {
    pub(crate) course: &'a Course,
    pub(crate) exercise: &'a Exercise,
    pub(crate) plain: &'a ExerciseKit,
    pub(crate) wanted: &'a BTreeSet<GeneralCrate>,
    pub(crate) sandbox: &'a dyn Sandbox,
    /// The parent of all working directories.
    pub(crate) scratch: &'a Path,
}

impl Kit {
    /// Downloads the extra crates of `exercise`, and returns their lockfile. Builds nothing.
    pub fn lock_extra_crates(
        &self,
        course: &Course,
        exercise: &Exercise,
        toolchain: &Toolchain,
    ) -> Result<String, KitError> {
        let scratch = tempfile::tempdir()?;
        let folder = scratch.path().join("workspace");
        let all = exercise.general_crates.iter().cloned().collect();
        self.write_workspaces(&folder, course, exercise, &all)?;

        let fetch = cargo::command(&folder, toolchain, &[])
            .arg("fetch")
            .output();
        let output = fetch.map_err(KitError::NoCargo)?;
        if !output.status.success() {
            let exercise = exercise.id.clone();
            let log = cargo::end_of_log(&output.stderr);
            return Err(KitError::Build { exercise, log });
        }
        Ok(fs::read_to_string(folder.join("Cargo.lock"))?)
    }

    /// Writes the workspace of a set into `folder`, and the runtime beside it.
    pub(super) fn write_workspaces(
        &self,
        folder: &Path,
        course: &Course,
        exercise: &Exercise,
        wanted: &BTreeSet<GeneralCrate>,
    ) -> Result<(), KitError> {
        let runtime = self.runtime_name();
        if course.has_judge(&exercise.id) {
            workspace::write_runtime(&folder.with_file_name(&runtime), course)?;
        }
        workspace::write_exercise(folder, &runtime, course, exercise, wanted)
    }

    /// Returns the kit for `request`, if an intact set has all the wanted crates. Writes nothing.
    pub(crate) fn find_general(&self, request: &GeneralRequest<'_>) -> Option<ExerciseKit> {
        let mut sets = self.stored_sets(request).into_values();
        let intact = sets.find(|set| set.damaged().is_empty())?;
        Some(combine(request.plain, intact))
    }

    /// Returns the kit for `request`, first building a set if none is intact.
    pub(crate) fn prepare_general(
        &self,
        request: &GeneralRequest<'_>,
        toolchain: &Toolchain,
        observer: &dyn Observer,
    ) -> Result<ExerciseKit, KitError> {
        let id = &request.exercise.id;
        let _pruning_lock = self.lock_against_pruning()?;
        let _exercise_lock = self.lock_exercise(request.course, id)?;

        // Another grader may have built the set while this grader waited for the lock.
        if let Some(kit) = self.find_general(request) {
            return Ok(kit);
        }

        let target = self.target(request.course, id);
        let _target_lock = target.lock()?;
        for (stamp, set) in self.stored_sets(request) {
            repair::remove(&set.damaged(), &self.directory, &target.directory)?;
            fs::remove_file(stamp)?;
        }

        let digest = blake3::hash(format!("{:?}", request.wanted).as_bytes());
        let libraries = self.sets_folder(request).join(&digest.to_hex()[..16]);
        let set = self.build_set(request, &libraries, toolchain, observer)?;

        let stamp = libraries.with_extension("json");
        let text = serde_json::to_vec_pretty(&set).expect("a kit is plain data");
        cache::write_atomically(&stamp, &text).map_err(file_error("write", &stamp))?;
        Ok(combine(request.plain, set))
    }

    /// Builds a set into the folder `libraries`. The caller holds the locks.
    fn build_set(
        &self,
        request: &GeneralRequest<'_>,
        libraries: &Path,
        toolchain: &Toolchain,
        observer: &dyn Observer,
    ) -> Result<ExerciseKit, KitError> {
        let GeneralRequest {
            course,
            exercise,
            plain,
            wanted,
            sandbox,
            scratch,
        } = *request;
        let id = &exercise.id;

        let mut folder = self.folder(course, id).with_extension("general");
        let mut target = self.target(course, id).directory;
        let mut confined = None;
        if wanted.iter().any(|it| it.is_extra) {
            let cargo = confined.insert(ConfinedCargo::new(scratch, sandbox, toolchain)?);
            folder = cargo.workspace();
            target = cargo.target();
        }
        self.write_workspaces(&folder, course, exercise, wanted)?;

        let build = cargo_build::Build {
            workspace: &folder,
            target: &target,
            confined: confined.as_ref(),
            libraries,
            product: cargo_build::Product::GeneralCrates,
            generated: None,
            has_judge: plain.judged.is_some(),
            judge_build: plain.judge_build,
            is_instrumented: plain.is_instrumented,
            has_races: plain.has_races,
            course,
            exercise: id,
            config: &exercise.cargo,
            toolchain,
        };
        let output = build.run(observer)?;
        let mut set = collect::exercise_kit(&build, &output)?;
        observer.on(Event::KitFinished {
            exercise: id.clone(),
        });

        // A range such as `>=0.8` lets cargo choose another version than students were told.
        if let Some(missing) = wanted.iter().find(|it| !set.has_general(it)) {
            return Err(KitError::OtherVersion(Box::new(missing.clone())));
        }

        add_harness(&mut set, libraries, toolchain)?;
        Ok(set)
    }

    /// Returns the finished sets that have all the wanted crates, by the path of their stamps.
    fn stored_sets(&self, request: &GeneralRequest<'_>) -> BTreeMap<PathBuf, ExerciseKit> {
        let entries = fs::read_dir(self.sets_folder(request))
            .into_iter()
            .flatten();

        let mut sets = BTreeMap::new();
        for path in entries.flatten().map(|entry| entry.path()) {
            if path.extension() == Some("json".as_ref())
                && let Ok(text) = fs::read(&path)
                && let Ok(set) = serde_json::from_slice::<ExerciseKit>(&text)
                && request.wanted.iter().all(|it| set.has_general(it))
            {
                sets.insert(path, set);
            }
        }
        sets
    }

    fn sets_folder(&self, request: &GeneralRequest<'_>) -> PathBuf {
        let workspace = self.folder(request.course, &request.exercise.id);
        let mut folder = workspace.with_extension("sets");

        // The kit's key leaves the extra crates out, so that allowing one affects no other work.
        if request.wanted.iter().any(|it| it.is_extra) {
            let digest = request
                .course
                .digest(&[&extra_folder(&request.exercise.id)]);
            folder.push(format!("extra-{:.16}", digest.to_hex()));
        }
        folder
    }
}

/// Returns the `plain` kit with the libraries of `set` in place of its own.
fn combine(plain: &ExerciseKit, mut set: ExerciseKit) -> ExerciseKit {
    if let Some(judged) = &mut set.judged {
        judged.judge = plain.judge().to_owned();
    }

    // The course's build scripts for these crates do not run in the sandbox.
    for rebuilt in set.rebuilt.iter_mut().filter(|it| it.generated.is_none()) {
        let mut with_scripts = plain.rebuilt.iter().filter(|it| it.generated.is_some());
        if let Some(original) = with_scripts.find(|it| it.name == rebuilt.name) {
            rebuilt.generated.clone_from(&original.generated);
            rebuilt.cfgs.clone_from(&original.cfgs);
            rebuilt.script_env.clone_from(&original.script_env);
        }
    }

    let mut digests = plain.digests.clone();
    digests.retain(|path, _| !path.starts_with(&plain.dependencies));
    digests.extend(set.digests);

    ExerciseKit {
        judged: set.judged,
        harness: set.harness,
        allowed: set.allowed,
        dev: set.dev,
        rebuilt: set.rebuilt,
        general: set.general,
        dependencies: set.dependencies,
        digests,
        ..plain.clone()
    }
}

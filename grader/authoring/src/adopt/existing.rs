//! Adopts into a course that exists already. See `docs/courses.md`.
//!
//! A pair of crates becomes either an additional exercise, or the next version of an exercise that
//! the course has. A [`NewExercise`] is made from the crates alone. `merge` combines its files with
//! the course's files, once for each trial and once more for the `update` that is written. The
//! `record` of earlier adoptions shows which files the instructor has edited since.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use toml::Table;

use super::crates::{Crate, Pair};
use super::decisions::Decisions;
use super::error::ExistingError;
use super::failures::LEFT_OUT;
use super::file_tree::read_files;
use super::ids::Name;
use super::new_exercise::NewExercise;
use super::{AdoptError, Files};
use crate::verify::is_compiling_the_task;
use moulinette_course::files::embedded::Blob;
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_course::{Course, catalog};
use moulinette_model::ids::{CheckId, ExerciseId};

mod merge;
mod paths;
mod record;
mod settings;
mod update;

use merge::Merged;
pub use record::RECORD;
use record::Record;
pub use update::Update;

/// The files of a course that any of its exercises may need.
const SHARED_FILES: [&str; 3] = ["Cargo.toml", "Cargo.lock", "rubrics/concepts.toml"];

/// The files that an instructor may add to `exercises/ID`, and that the public tests are compiled
/// with.
const PUBLIC_SOURCES: [&str; 2] = ["spec.rs", "shims.rs"];

/// The course that exercises are adopted into. It is empty if the course is new.
#[derive(Default)]
pub(super) struct Existing {
    /// The course's folder and its files. `None` if the course is new.
    course: Option<(PathBuf, Course)>,
    exercises: BTreeMap<ExerciseId, ExistingExercise>,
    record: Record,
}

/// An exercise that the course has already.
struct ExistingExercise {
    /// The value of `folder` in the exercise's exercise.toml.
    folder: Option<String>,
    /// The Cargo package name of the exercise's starter.
    package: String,
    /// The folders in the course of the path crates that the exercise uses.
    path_crates: BTreeSet<String>,
    /// The tests that `--skip` has named.
    left_out: Vec<CheckId>,
}

impl Existing {
    /// Reads the course at `root`, or returns an empty course if there is no `root`. The rubrics
    /// and listings are not validated, because the adoption may be about to correct them.
    pub(super) fn read(root: Option<&Path>, runtimes: Blob) -> Result<Self, AdoptError> {
        let Some(root) = root else {
            return Ok(Self::default());
        };
        let course = Course::read(root, runtimes).map_err(ExistingError::Unreadable)?;
        catalog::read_rules(&course).map_err(ExistingError::InvalidRules)?;

        let mut exercises = BTreeMap::new();
        for name in course.entries("exercises") {
            if let Ok(id) = name.parse() {
                let known = ExistingExercise::read(&course, &id)?;
                exercises.insert(id, known);
            }
        }

        Ok(Self {
            course: Some((root.to_owned(), course)),
            exercises,
            record: Record::read(root)?,
        })
    }

    /// Takes `names`, the ID and folder that adoption derived for each of the `pairs` of starter
    /// and solution, and returns the corrected list. A pair that updates an existing exercise gets
    /// that exercise's ID and folder.
    ///
    /// A derived name depends on which other crates are adopted, so it could otherwise change from
    /// one adoption to the next.
    pub(super) fn keep_names(&self, pairs: &[Pair], mut names: Vec<Name>) -> Vec<Name> {
        for (id, known) in &self.exercises {
            let mut candidates = Vec::new();
            for (index, pair) in pairs.iter().enumerate() {
                if known.is_version(id, &pair.starter, &names[index]) {
                    candidates.push(index);
                }
            }

            // If several pairs fit the existing exercise, none is taken as its update.
            if let [index] = candidates[..] {
                names[index] = Name {
                    id: id.clone(),
                    folder: known.folder.clone(),
                };
            }
        }
        names
    }

    /// Returns `exercise` if the course can take it, either as an addition or as the next version
    /// of an existing exercise. Fails if an addition has the ID or the folder of an existing
    /// exercise.
    pub(super) fn admit(&self, mut exercise: NewExercise) -> Result<NewExercise, AdoptError> {
        let known = self.exercises.get(&exercise.name.id);
        let is_update = known.is_some_and(|known| known.folder == exercise.name.folder);
        for test in known.iter().flat_map(|known| &known.left_out) {
            exercise.failures.leave_out(test.clone());
        }

        if is_update {
            exercise.decisions = self.read_decisions(&exercise.name.id);
        } else {
            self.check_name(&exercise)?;
        }

        // The instructor may have edited the tests in the course.
        exercise.failures.has_original_tests &=
            self.merge(&exercise)?.kept_crate_files().is_empty();
        Ok(exercise)
    }

    /// Returns the decisions that stand for the existing exercise `id`.
    fn read_decisions(&self, id: &ExerciseId) -> Decisions {
        let settings = self.record.settings.get(id);
        let accepted = settings.and_then(|settings| settings.get("accepted_warnings"));
        let weak_spots = accepted.and_then(|table| table.clone().try_into().ok());

        let course = self.course.as_ref();
        Decisions {
            are_kept: true,
            must_compile: course.is_some_and(|(_, course)| is_compiling_the_task(course, id)),
            weak_spots: weak_spots.unwrap_or_default(),
        }
    }

    /// Fails if an existing exercise has the ID of `exercise`, or if a student's work on `exercise`
    /// would be taken for work on an existing exercise because of its folder.
    fn check_name(&self, exercise: &NewExercise) -> Result<(), ExistingError> {
        for (id, known) in &self.exercises {
            let folder = known.folder.as_deref().unwrap_or(id.as_str()).to_owned();
            let id = id.clone();

            if id.crate_name() == exercise.name.id.crate_name() {
                return Err(ExistingError::IdTaken { id, folder });
            }
            if Path::new(&exercise.label).ends_with(&folder) {
                return Err(ExistingError::FolderTaken { id, folder });
            }
        }
        Ok(())
    }

    /// Returns the files of the temporary course in which the `exercises` have their trials. These
    /// are the files that the course would have after the adoption, but without hidden checks and
    /// budgets, and with rubrics that give each test equal points.
    pub(super) fn trial_files(&self, exercises: &[NewExercise]) -> Result<Files, AdoptError> {
        let mut files = Files::new();
        for exercise in exercises {
            files.extend(self.public_files(exercise)?);
        }
        let Some((root, course)) = &self.course else {
            return Ok(files);
        };

        // When adopting into an existing course, add its files that any exercise may need, such as
        // `Cargo.lock`.
        for path in SHARED_FILES {
            if let Some(bytes) = read_file(root, path)? {
                files.insert(path.to_owned(), bytes);
            }
        }
        // A manifest that was edited by hand may depend on a path crate that no new exercise
        // brings.
        for folder in course.path_crates() {
            if !files.contains_key(&format!("{folder}/Cargo.toml")) {
                for (path, bytes) in course.below(folder) {
                    files.insert(path.to_owned(), bytes.to_vec());
                }
            }
        }
        Ok(files)
    }

    /// Returns the files that the trial of one `exercise` needs, by path in the course. The newly
    /// adopted files are merged with the course's copy of the exercise, and the hidden checks,
    /// budgets and lints are left out. The rubric is the one that adoption generates.
    fn public_files(&self, exercise: &NewExercise) -> Result<Files, AdoptError> {
        let id = &exercise.name.id;

        let Merged {
            mut files, adopted, ..
        } = self.merge(exercise)?;

        // In `exercises/ID/`, keep the cases, the adopted files and the sources of public tests.
        let folder = format!("exercises/{id}/");
        files.retain(|path, _| match path.strip_prefix(&folder) {
            Some(name) if name.starts_with("cases/") => true,
            Some(name) => adopted.contains_key(path) || PUBLIC_SOURCES.contains(&name),
            None => true,
        });
        if let Some(bytes) = files.get_mut(&paths::settings_path(id)) {
            *bytes = settings::without_hidden_checks(bytes)?;
        }

        // The instructor's rubric may name checks that the trial lacks.
        let rubric_path = paths::rubric_path(id);
        if let Some(generated_rubric) = adopted.get(&rubric_path) {
            files.insert(rubric_path, generated_rubric.clone());
        }
        Ok(files)
    }

    /// Returns a conflict if adopting `exercise` changes a file of a path crate that an existing
    /// exercise uses. There is no conflict if that existing exercise is in `passed`, the exercises
    /// that have passed a trial with the change.
    pub(super) fn find_helper_conflict(
        &self,
        exercise: &NewExercise,
        passed: &BTreeSet<ExerciseId>,
    ) -> Result<Option<ExistingError>, AdoptError> {
        let merged = self.merge(exercise)?;
        for path in merged.changed_paths() {
            let Some(folder) = paths::folder_of(path) else {
                continue;
            };

            for (id, known) in &self.exercises {
                if known.path_crates.contains(folder) && !passed.contains(id) {
                    return Ok(Some(ExistingError::ChangesSharedHelper {
                        path: path.clone(),
                        user: id.clone(),
                    }));
                }
            }
        }
        Ok(None)
    }

    /// Returns a line that tells the instructor that the course keeps its old version of an
    /// `exercise` whose trial has failed. Returns an empty text if the course has no such exercise.
    pub(super) fn explain_failure(&self, exercise: &NewExercise) -> Result<String, AdoptError> {
        let id = &exercise.name.id;
        if !self.exercises.contains_key(id) {
            return Ok(String::new());
        }

        let mut text = format!("\nthe course's `{id}` stays as it was");
        let kept_crate_files = self.merge(exercise)?.kept_crate_files();
        if !kept_crate_files.is_empty() {
            text += &format!(
                "; it was tried with your `{}`",
                kept_crate_files.join("`, `")
            );
        }
        Ok(text)
    }

    /// Merges the files of `exercise` with the course's version of that exercise.
    fn merge(&self, exercise: &NewExercise) -> Result<Merged, AdoptError> {
        let adopted = exercise.files();
        let old = self.read_counterparts(&adopted)?;
        merge::merge(&exercise.name.id, &self.record, old, adopted)
    }

    /// Reads the files that the course already has for an exercise that is being adopted. `adopted`
    /// holds the exercise's new files. Returns each file of the course that has the path of a new
    /// file, or that is in the same folder, such as `reference/ID`.
    fn read_counterparts(&self, adopted: &Files) -> Result<Files, AdoptError> {
        let mut files = Files::new();
        let Some((root, _)) = &self.course else {
            return Ok(files);
        };

        let folders = paths::folders(adopted);
        for folder in &folders {
            if root.join(folder).is_dir() {
                for (name, bytes) in read_files(&root.join(folder))? {
                    files.insert(format!("{folder}/{name}"), bytes);
                }
            }
        }

        // Reading the folders has missed their hidden files, and the rubric, which is in no such
        // folder. So also try the path of each new file, and each path that `adopted.lock` lists in
        // these folders.
        for path in adopted.keys().chain(self.record.paths_in(&folders)) {
            if !files.contains_key(path)
                && let Some(bytes) = read_file(root, path)?
            {
                files.insert(path.clone(), bytes);
            }
        }
        Ok(files)
    }
}

impl ExistingExercise {
    fn read(course: &Course, id: &ExerciseId) -> Result<Self, AdoptError> {
        let path = paths::settings_path(id);
        let settings: Table =
            toml::from_slice(course.bytes(&path).unwrap_or_default()).map_err(|error| {
                ExistingError::InvalidSettings {
                    file: course.label(&path),
                    error: Box::new(error),
                }
            })?;
        let folder = settings.get("folder").and_then(toml::Value::as_str);

        let starter = PortableManifest::read(course, &format!("templates/{id}"));
        let reference = PortableManifest::read(course, &format!("reference/{id}"));
        // A later exercise may bring a new version of these crates.
        let mut path_crates =
            BTreeSet::from([format!("templates/{id}"), format!("reference/{id}")]);
        for manifest in [&starter, &reference] {
            path_crates.extend(manifest.path_crates(course).into_keys());
        }

        let skipped = settings
            .get("tests")
            .and_then(|it| it.get("skip")?.as_table());
        let left_out = skipped
            .into_iter()
            .flatten()
            .filter(|(_, reason)| reason.as_str() == Some(LEFT_OUT));

        Ok(Self {
            left_out: left_out.filter_map(|(test, _)| test.parse().ok()).collect(),
            folder: folder.map(str::to_owned),
            package: starter.name().to_owned(),
            path_crates,
        })
    }

    /// Returns whether the crate `starter` is an update of this existing exercise, whose ID is
    /// `id`. `name` holds the ID and folder that the starter would get as a new exercise.
    fn is_version(&self, id: &ExerciseId, starter: &Crate, name: &Name) -> bool {
        let folder = self.folder.as_deref().unwrap_or(id.as_str());
        let has_folder = starter.dir.ends_with(folder);
        let has_id = name.id == *id;
        let has_package = starter.package.name.as_str() == self.package;

        if has_folder {
            has_id || has_package
        } else {
            // The starter has moved. Its ID counts only if that ID needs no folder to be unique.
            has_id && name.folder.is_none()
        }
    }
}

/// Reads the file `path` below `root`, if there is one.
fn read_file(root: &Path, path: &str) -> io::Result<Option<Vec<u8>>> {
    let file = root.join(path);
    file.is_file().then(|| fs_err::read(file)).transpose()
}

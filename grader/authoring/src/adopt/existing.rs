//! Adopts into a course that exists already. See `docs/corrections.md`.
//!
//! A pair of crates is a new exercise, or the next version of one that the course has. A draft
//! knows nothing of the course. Its files are merged with the course's (`merge`) for each trial, and
//! once more for the `update` that is written. The `record` tells which files were edited by hand.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use toml::Table;

use super::crates::{Crate, Pair};
use super::draft::Draft;
use super::file_tree::read_files;
use super::ids::Name;
use super::{AdoptError, Files};
use crate::written;
use moulinette_course::embedded::Blob;
use moulinette_course::portable_manifest::PortableManifest;
use moulinette_course::{Course, catalog, skeleton};
use moulinette_model::ids::ExerciseId;

mod checks;
mod merge;
mod record;
mod settings;
mod update;

use merge::Merged;
pub use record::RECORD;
use record::Record;
pub use update::Update;

/// The files of a course that any of its exercises may need.
const SHARED_FILES: [&str; 3] = ["Cargo.toml", "Cargo.lock", "rubrics/concepts.toml"];

/// The files in `exercises/ID` that an instructor can add to the public tests.
const PUBLIC_SOURCES: [&str; 2] = ["spec.rs", "shims.rs"];

/// The course that exercises are adopted into. It is empty if the course is new.
#[derive(Default)]
pub(super) struct Existing {
    course: Option<(PathBuf, Course)>,
    exercises: BTreeMap<ExerciseId, Known>,
    record: Record,
    /// Whether its `rubrics/course.toml` has any assignment.
    pub has_assignments: bool,
}

/// An exercise of the course.
struct Known {
    /// The key `folder` of its exercise.toml.
    folder: Option<String>,
    /// The name of its starter's package.
    package: String,
    /// The folders of the path crates that it uses.
    path_crates: BTreeSet<String>,
}

impl Existing {
    /// Reads the course at `root`. Its rubrics and its lists of tests may be out of date.
    pub fn read(root: Option<&Path>, runtimes: Blob) -> Result<Self, AdoptError> {
        let Some(root) = root else {
            return Ok(Self::default());
        };
        let course =
            Course::read(root, runtimes).map_err(|error| AdoptError::Input(error.to_string()))?;
        let rules =
            catalog::read_rules(&course).map_err(|error| AdoptError::Input(error.to_string()))?;

        let mut exercises = BTreeMap::new();
        for name in course.entries("exercises") {
            if let Ok(id) = name.parse() {
                let known = Known::read(&course, &id)?;
                exercises.insert(id, known);
            }
        }

        Ok(Self {
            course: Some((root.to_owned(), course)),
            exercises,
            record: Record::read(root)?,
            has_assignments: !rules.assignments.is_empty(),
        })
    }

    /// Gives each pair that is the next version of an exercise the name of that exercise. A
    /// derived name depends on the other crates, so it can differ from one adoption to the next.
    pub fn keep_names(&self, pairs: &[Pair], mut names: Vec<Name>) -> Vec<Name> {
        for (id, known) in &self.exercises {
            let mut candidates = Vec::new();
            for (index, pair) in pairs.iter().enumerate() {
                if known.is_version(id, &pair.starter, &names[index]) {
                    candidates.push(index);
                }
            }

            if let [index] = candidates[..] {
                names[index] = Name {
                    id: id.clone(),
                    folder: known.folder.clone(),
                };
            }
        }
        names
    }

    /// Refuses a draft that is no version of an exercise, but has the ID or the folder of one.
    pub fn admit(&mut self, mut draft: Draft) -> Result<Draft, AdoptError> {
        let known = self.exercises.get(&draft.name.id);
        let is_update = known.is_some_and(|known| known.folder == draft.name.folder);

        if !is_update {
            self.check_name(&draft)?;
        } else if !self.record.settings.contains_key(&draft.name.id) {
            self.infer_record(&mut draft)?;
        }
        Ok(draft)
    }

    /// Fails if an exercise has the draft's ID, or if work in the draft's folder would be taken for
    /// work on that exercise.
    fn check_name(&self, draft: &Draft) -> Result<(), AdoptError> {
        for (id, known) in &self.exercises {
            let folder = known.folder.as_deref().unwrap_or(id.as_str());
            if id.crate_name() == draft.name.id.crate_name() {
                return Err(AdoptError::Input(format!(
                    "the course has an exercise `{id}` from the folder `{folder}`; if this is that exercise, change \
                     `folder` in exercises/{id}/exercise.toml, and if not, rename its package"
                )));
            }
            if Path::new(&draft.label).ends_with(folder) {
                return Err(AdoptError::Input(format!(
                    "work in `{folder}` is graded as the course's `{id}`; if this is another exercise, rename its \
                     folder, or write a longer `folder` in exercises/{id}/exercise.toml"
                )));
            }
        }
        Ok(())
    }

    /// Records the rubric and the statement that an exercise without a record would have been given.
    /// Unlike its other files, these follow from what the course has.
    fn infer_record(&mut self, draft: &mut Draft) -> Result<(), AdoptError> {
        let id = draft.name.id.clone();
        let old_files = self.read_counterparts(&draft.files())?;

        let new_copies = std::mem::replace(&mut draft.copies, old_files);
        let generated = draft.files();
        draft.copies = new_copies;

        let statement = merge::statement_path(&id);
        if let Some(bytes) = generated.get(&statement) {
            self.record.files.insert(statement, written::digest(bytes));
        }
        let rubric = written::digest(skeleton::rubric(&id).as_bytes());
        self.record.files.insert(merge::rubric_path(&id), rubric);
        Ok(())
    }

    /// Returns the files with which the `drafts` are tried: those that the course would have, but
    /// without hidden checks and budgets, and with equal points.
    pub fn trial_files(&self, drafts: &[Draft]) -> Result<Files, AdoptError> {
        let mut files = Files::new();
        for draft in drafts {
            files.extend(self.public_files(draft)?);
        }
        let Some((root, course)) = &self.course else {
            return Ok(files);
        };

        for path in SHARED_FILES {
            if let Some(bytes) = read_file(root, path)? {
                files.insert(path.to_owned(), bytes);
            }
        }
        // A manifest that was edited by hand may name a crate that no draft has.
        for folder in course.path_crates() {
            if !files.contains_key(&format!("{folder}/Cargo.toml")) {
                for (path, bytes) in course.below(folder) {
                    files.insert(path.to_owned(), bytes.to_vec());
                }
            }
        }
        Ok(files)
    }

    fn public_files(&self, draft: &Draft) -> Result<Files, AdoptError> {
        let id = &draft.name.id;
        let Merged {
            mut files, adopted, ..
        } = self.merge(draft)?;

        let folder = format!("exercises/{id}/");
        files.retain(|path, _| match path.strip_prefix(&folder) {
            Some(name) if name.starts_with("cases/") => true,
            Some(name) => adopted.contains_key(path) || PUBLIC_SOURCES.contains(&name),
            None => true,
        });
        if let Some(bytes) = files.get_mut(&merge::settings_path(id)) {
            *bytes = settings::without_hidden_checks(bytes)?;
        }

        let rubric = merge::rubric_path(id);
        files.extend(adopted.into_iter().filter(|(path, _)| *path == rubric));
        Ok(files)
    }

    /// Returns why a draft must be left out if only the `passed` ones are written: it changes a path
    /// crate of an exercise that has not passed a trial with that change.
    pub fn find_objection(
        &self,
        draft: &Draft,
        passed: &BTreeSet<ExerciseId>,
    ) -> Result<Option<String>, AdoptError> {
        let merged = self.merge(draft)?;
        for path in merged.changed_paths() {
            let Some(folder) = merge::folder_of(path) else {
                continue;
            };

            let mut exercises = self.exercises.iter();
            let untried_user = exercises
                .find(|(id, known)| known.path_crates.contains(folder) && !passed.contains(id));
            if let Some((user, _)) = untried_user {
                return Ok(Some(format!(
                    "it changes `{path}`, with which the course's `{user}` has not passed a trial; adopt both \
                     together, rename the crate, or update the course's copy by hand"
                )));
            }
        }
        Ok(None)
    }

    /// Returns a line to add to the reason for leaving out `draft`, if the course has that exercise.
    pub fn explain_failure(&self, draft: &Draft) -> Result<String, AdoptError> {
        let id = &draft.name.id;
        if !self.exercises.contains_key(id) {
            return Ok(String::new());
        }

        let mut text = format!("\nthe course's `{id}` stays as it was");
        let own_paths = self.merge(draft)?.own_paths();
        if !own_paths.is_empty() {
            text += &format!("; it was tried with your `{}`", own_paths.join("`, `"));
        }
        Ok(text)
    }

    fn merge(&self, draft: &Draft) -> Result<Merged, AdoptError> {
        let adopted = draft.files();
        let old = self.read_counterparts(&adopted)?;
        merge::merge(&draft.name.id, &self.record, old, adopted)
    }

    /// Reads the course's files that have the paths of the `adopted` ones, or are in their folders.
    fn read_counterparts(&self, adopted: &Files) -> Result<Files, AdoptError> {
        let mut files = Files::new();
        let Some((root, _)) = &self.course else {
            return Ok(files);
        };

        let folders = merge::folders(adopted);
        for folder in &folders {
            if root.join(folder).is_dir() {
                for (name, bytes) in read_files(&root.join(folder))? {
                    files.insert(format!("{folder}/{name}"), bytes);
                }
            }
        }

        // Reading a folder skips its hidden files.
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

impl Known {
    fn read(course: &Course, id: &ExerciseId) -> Result<Self, AdoptError> {
        let path = merge::settings_path(id);
        let settings: Table = toml::from_slice(course.bytes(&path).unwrap_or_default())
            .map_err(|error| AdoptError::Input(format!("{}: {error}", course.label(&path))))?;
        let folder = settings.get("folder").and_then(toml::Value::as_str);

        let starter = PortableManifest::read(course, &format!("templates/{id}"));
        let reference = PortableManifest::read(course, &format!("reference/{id}"));
        let mut path_crates = BTreeSet::new();
        for manifest in [&starter, &reference] {
            path_crates.extend(manifest.path_crates(course).into_keys());
        }

        Ok(Self {
            folder: folder.map(str::to_owned),
            package: starter.name().to_owned(),
            path_crates,
        })
    }

    /// Returns whether `starter`, which would be called `name`, is a version of this exercise.
    fn is_version(&self, id: &ExerciseId, starter: &Crate, name: &Name) -> bool {
        let folder = self.folder.as_deref().unwrap_or(id.as_str());
        let has_folder = starter.dir.ends_with(folder);
        let has_id = name.id == *id;
        let has_package = starter.package.name.as_str() == self.package;

        if has_folder {
            has_id || has_package
        } else {
            has_id && name.folder.is_none()
        }
    }
}

/// Reads the file `path` below `root`, if there is one.
fn read_file(root: &Path, path: &str) -> io::Result<Option<Vec<u8>>> {
    let file = root.join(path);
    file.is_file().then(|| fs_err::read(file)).transpose()
}

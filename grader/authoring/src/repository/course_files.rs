//! Keeps the course's files in a student's repository up to date. See `docs/corrections.md`.
//!
//! A record has the digest of each file as the course gave it. A file that still has that digest
//! follows the course. Any other is the student's, and is never changed or removed.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::{Files, Writer};
use crate::written::{self, digest};
use moulinette_course::module_tree::other_module_file;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;

/// The path of the record in a repository.
const RECORD: &str = ".moulinette/files.lock";

/// The folder for the course's version of files that the student has edited. Git ignores it.
const NEW_VERSIONS: &str = ".moulinette/local/course";

const HEADER: &str =
    "# `moulinette init` tells your edits from its own files by this record. Commit it.\n";

/// The files that the course has given, by path. The path of a file in a folder that the student
/// has renamed has the folder's first name.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Record(BTreeMap<String, Entry>);

#[derive(Debug, Serialize, Deserialize)]
struct Entry {
    digest: String,
    /// The exercises that have the file. They can share a path crate.
    exercises: BTreeSet<ExerciseId>,
    /// For the manifest of a crate that grows, the assignments whose tests the crate was given.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    assignments: BTreeSet<String>,
}

/// The files that the course now has for the selected exercises.
#[derive(Default)]
pub(super) struct CourseFiles {
    /// The files in the current language.
    files: Files,
    /// The digests of each file in all languages. A change of language is no correction.
    digests: BTreeMap<String, BTreeSet<String>>,
    /// The exercises that have each file.
    exercises: BTreeMap<String, BTreeSet<ExerciseId>>,
    /// The assignments whose tests each exercise has, by the path of its manifest.
    assignments: BTreeMap<String, BTreeSet<String>>,
    /// The folder of each exercise that the student has renamed, by its ID.
    renamed: BTreeMap<String, String>,
}

impl Record {
    /// Reads the record of the repository at `root`. Version 1.0.0 wrote none. A damaged one counts
    /// as none, which is safe: no file is then changed.
    pub fn read(root: &Path) -> Self {
        let bytes = fs::read(root.join(RECORD)).unwrap_or_default();
        let mut record: Self = toml::from_slice(&bytes).unwrap_or_default();
        record.0.retain(|path, _| written::is_inside(path));
        record
    }

    /// Returns whether it has a file of the exercise.
    pub fn has(&self, id: &ExerciseId) -> bool {
        self.0.values().any(|entry| entry.exercises.contains(id))
    }

    /// Returns the assignments whose tests the exercise was given, if it is a crate that grows.
    pub fn assignments(&self, id: &ExerciseId) -> impl Iterator<Item = &String> {
        let entry = self.0.get(&manifest_path(id));
        entry.into_iter().flat_map(|entry| &entry.assignments)
    }

    fn write(&self, root: &Path) -> io::Result<()> {
        let text = HEADER.to_owned() + &toml::to_string(self).expect("a record is plain data");
        written::write(root, RECORD, text.as_bytes())
    }
}

impl CourseFiles {
    /// Adds the `files` of an exercise, in the current language.
    pub fn add(&mut self, id: &ExerciseId, files: Files) {
        self.add_translation(&files);
        for path in files.keys() {
            let exercises = self.exercises.entry(path.clone()).or_default();
            exercises.insert(id.clone());
        }
        self.files.extend(files);
    }

    /// Records the assignments whose tests are among the files of an exercise.
    pub fn set_assignments(&mut self, id: &ExerciseId, names: BTreeSet<String>) {
        self.assignments.insert(manifest_path(id), names);
    }

    /// Accepts `files`, which are in another language, as up to date too.
    pub fn add_translation(&mut self, files: &Files) {
        for (path, bytes) in files {
            let digests = self.digests.entry(path.clone()).or_default();
            digests.insert(digest(bytes));
        }
    }

    /// Sends the files of an exercise to the `folder` that the student has moved it to.
    pub fn rename(&mut self, id: &ExerciseId, folder: &str) {
        self.renamed.insert(id.to_string(), folder.to_owned());
    }

    /// Returns where the student has the file `path`.
    fn locate(&self, path: &str) -> String {
        let (folder, rest) = path.split_once('/').unwrap_or_default();
        match self.renamed.get(folder) {
            Some(renamed) => format!("{renamed}/{rest}"),
            None => path.to_owned(),
        }
    }
}

impl Writer<'_> {
    /// Writes the missing files, updates and removes the unedited ones, and names the others.
    pub(super) fn update_files(
        &mut self,
        course: &CourseFiles,
        mut record: Record,
    ) -> io::Result<()> {
        let selected: BTreeSet<&ExerciseId> = course.exercises.values().flatten().collect();
        for id in &selected {
            if !record.has(id) {
                self.name_unknown_tests(id, course);
            }
        }

        let mut edited = BTreeSet::new();
        for (path, entry) in &mut record.0 {
            let on_disk = self.read_digest(&course.locate(path));
            if on_disk.is_some_and(|on_disk| on_disk != entry.digest) {
                edited.insert(path.clone());
            }
            entry.exercises.retain(|id| !selected.contains(id));
        }

        // A folder may take the place of a file, so the obsolete files go first.
        let is_obsolete = |path: &String, entry: &mut Entry| {
            entry.exercises.is_empty() && !course.files.contains_key(path)
        };
        let obsolete: Vec<_> = record.0.extract_if(.., is_obsolete).collect();
        for (path, _) in obsolete {
            self.remove_obsolete(&path, course, &edited)?;
        }

        for (path, exercises) in &course.exercises {
            let old = record.0.remove(path);
            let recorded = old.as_ref().map(|entry| entry.digest.as_str());
            let digest = self.update_file(path, course, recorded)?;

            let mut exercises = exercises.clone();
            exercises.extend(old.into_iter().flat_map(|entry| entry.exercises));
            let assignments = course.assignments.get(path).cloned().unwrap_or_default();
            let entry = Entry {
                digest,
                exercises,
                assignments,
            };
            record.0.insert(path.clone(), entry);
        }
        record.write(self.root)
    }

    /// Brings one file up to date, or names it. Returns the digest to record, which is empty if it
    /// is unknown what the course once gave.
    fn update_file(
        &mut self,
        path: &str,
        course: &CourseFiles,
        recorded: Option<&str>,
    ) -> io::Result<String> {
        let bytes = &course.files[path];
        let current = &course.digests[path];
        let place = course.locate(path);

        let Some(on_disk) = self.read_digest(&place) else {
            // A crate with both the old and the new file would not compile, or have the starter's
            // program in place of the student's.
            let has_moved =
                self.has_moved_module(path, course) || self.has_moved_program(path, course);
            if !has_moved {
                self.create(&place, bytes)?;
            }
            return Ok(digest(bytes));
        };

        if current.contains(&on_disk) {
            self.summary.kept += 1;
            return Ok(on_disk);
        }
        if recorded == Some(&on_disk) {
            replace(&self.root.join(&place), bytes)?;
            self.summary.updated.push(place);
            return Ok(digest(bytes));
        }

        self.summary.kept += 1;
        let recorded = recorded.unwrap_or_default();
        if current.contains(recorded) {
            return Ok(recorded.to_owned());
        }

        let copy = format!("{NEW_VERSIONS}/{place}");
        written::write(self.root, &copy, bytes)?;
        self.warn(match recorded {
            "" => tr!("init-differs", path = place, copy = copy),
            _ => tr!("init-edited", path = place, copy = copy),
        });

        // The student's own work never comes to equal the course's file, so it is named only once.
        let is_work = path.ends_with("/Cargo.toml") || source_folder(path).is_some();
        let is_path_crate = path.starts_with('.');
        if is_work && !is_path_crate {
            return Ok(digest(bytes));
        }
        Ok(recorded.to_owned())
    }

    /// Removes a file that the course no longer has, unless the student's work may need it.
    /// `edited` are the recorded files that the student has changed.
    fn remove_obsolete(
        &mut self,
        path: &str,
        course: &CourseFiles,
        edited: &BTreeSet<String>,
    ) -> io::Result<()> {
        let place = course.locate(path);
        if self.read_digest(&place).is_none() {
            return Ok(());
        }

        // An edited source may still declare the module, and an edited manifest may still depend on
        // a path crate that the course has dropped.
        let is_in_edited_crate = source_folder(path)
            .is_some_and(|folder| edited.iter().any(|other| other.starts_with(folder)));
        let has_edited_manifest = edited.iter().any(|other| other.ends_with("/Cargo.toml"));
        let is_in_current_crate = Path::new(path).ancestors().any(|folder| {
            let manifest = format!("{}/Cargo.toml", folder.display());
            course.files.contains_key(&manifest)
        });
        let may_be_needed = is_in_edited_crate || (has_edited_manifest && !is_in_current_crate);

        if edited.contains(path) || may_be_needed {
            self.warn(tr!("init-obsolete", path = place));
        } else {
            written::remove(self.root, &place)?;
            self.summary.removed.push(place);
        }
        Ok(())
    }

    /// Names the test files of an exercise without a record that the course does not have. They
    /// may be obsolete, or the student's own.
    fn name_unknown_tests(&mut self, id: &ExerciseId, course: &CourseFiles) {
        let Ok(entries) = self.root.join(format!("{id}/tests")).read_dir() else {
            return;
        };

        let names: BTreeSet<_> = entries.flatten().map(|entry| entry.file_name()).collect();
        for name in names {
            let path = format!("{id}/tests/{}", name.display());
            if path.ends_with(".rs") && !course.files.contains_key(&path) {
                self.warn(tr!("init-unknown", path = path));
            }
        }
    }

    /// Returns whether the student has moved the module in `path` from `name.rs` to `name/mod.rs`,
    /// or the reverse.
    fn has_moved_module(&self, path: &str, course: &CourseFiles) -> bool {
        let Some(moved) = other_module_file(path) else {
            return false;
        };
        !course.files.contains_key(&moved) && self.root.join(course.locate(&moved)).exists()
    }

    /// Returns whether `path` is a `src/main.rs`, and the student has a `src/bin/` of their own.
    fn has_moved_program(&self, path: &str, course: &CourseFiles) -> bool {
        let Some(package) = path.strip_suffix("/src/main.rs") else {
            return false;
        };

        let programs = format!("{package}/src/bin/");
        let is_from_course = course.files.keys().any(|file| file.starts_with(&programs));
        let entries = self.root.join(course.locate(&programs)).read_dir();
        !is_from_course && entries.is_ok_and(|mut entries| entries.next().is_some())
    }

    /// Returns the digest of a file, if it can be read.
    fn read_digest(&self, place: &str) -> Option<String> {
        let bytes = fs::read(self.root.join(place)).ok()?;
        Some(digest(&bytes))
    }
}

fn manifest_path(id: &ExerciseId) -> String {
    format!("{id}/Cargo.toml")
}

/// Returns the start of `path` up to its `src/`, if it is in such a folder.
fn source_folder(path: &str) -> Option<&str> {
    let start = path.find("/src/")?;
    Some(&path[..start + "/src/".len()])
}

/// Replaces a file in one step. The next run would keep a truncated one as the student's work.
fn replace(file: &Path, bytes: &[u8]) -> io::Result<()> {
    let permissions = fs::metadata(file)?.permissions();
    let temporary = tempfile::NamedTempFile::new_in(file.parent().unwrap_or(file))?;
    fs::write(temporary.path(), bytes)?;
    fs::set_permissions(temporary.path(), permissions)?;
    temporary.persist(file)?;
    Ok(())
}

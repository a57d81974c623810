//! Keeps the course's files in a student's repository up to date. See `docs/publishing.md`.
//!
//! A record has the digest of each file as `init` wrote it. A file that still has that digest is
//! unedited, so it is updated or removed when the course changes. Any other file is the student's
//! work. Such a file is never removed, and only gains the unit tests that the course has added.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::{Files, Writer};
use crate::test_merge::TestMerge;
use crate::written::{self, digest};
use moulinette_course::rust::module_files::other_module_file;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;

/// The path in a student's repository of the list of files that `init` wrote, with their digests.
const RECORD: &str = ".moulinette/files.lock";

/// The folder for the course's new copy of each file that the student has edited. Git ignores the
/// folder.
const NEW_VERSIONS: &str = ".moulinette/local/course";

const HEADER: &str =
    "# `moulinette init` tells your edits from its own files by this record. Commit it.\n";

/// The files that `init` has written into a repository, by path. If the student has renamed an
/// exercise's folder, the paths still have the folder's original name.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Record(BTreeMap<String, Entry>);

/// The facts that `files.lock` stores about one file that `init` wrote.
#[derive(Debug, Serialize, Deserialize)]
struct Entry {
    /// The digest of the course's file that the student's file is based on, or an empty string if
    /// that is unknown.
    digest: String,
    /// The exercises that the file belongs to. A file of a path crate may belong to several.
    exercises: BTreeSet<ExerciseId>,
    /// For an exercise that is divided into weeks, the assignments whose tests the student has
    /// received. The set is empty for all files but the exercise's manifest.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    assignments: BTreeSet<String>,
}

/// The files that the course now has for the selected exercises.
#[derive(Default)]
pub(super) struct CourseFiles {
    /// The files in the current language.
    files: Files,
    /// For each path, the digests of the file in all languages, so that a student's file in another
    /// language is not taken as out of date.
    digests: BTreeMap<String, BTreeSet<String>>,
    /// The exercises that each file belongs to.
    exercises: BTreeMap<String, BTreeSet<ExerciseId>>,
    /// The assignments whose tests are among an exercise's files, by the path of the exercise's
    /// manifest.
    assignments: BTreeMap<String, BTreeSet<String>>,
    /// The new folder of each exercise whose folder the student has renamed, by the exercise's ID.
    renamed: BTreeMap<String, String>,
    /// The rules for adding tests to an edited file, for each file that may hold graded tests.
    test_merges: BTreeMap<String, TestMerge>,
}

impl Record {
    /// Reads `.moulinette/files.lock` of the repository at `root`. A missing or damaged file counts
    /// as empty, which is safe: no existing file is then changed.
    pub(super) fn read(root: &Path) -> Self {
        let bytes = fs::read(root.join(RECORD)).unwrap_or_default();
        let mut record: Self = toml::from_slice(&bytes).unwrap_or_default();
        record.0.retain(|path, _| written::is_inside(path));
        record
    }

    /// Returns whether `init` has written any file of the exercise `id` before.
    pub(super) fn has(&self, id: &ExerciseId) -> bool {
        self.0.values().any(|entry| entry.exercises.contains(id))
    }

    /// Returns the assignments whose tests the student has received for the exercise `id`. There
    /// are none unless the exercise is divided into weeks.
    pub(super) fn assignments(&self, id: &ExerciseId) -> impl Iterator<Item = &String> {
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
    pub(super) fn add(&mut self, id: &ExerciseId, files: Files) {
        self.add_translation(&files);
        for path in files.keys() {
            let exercises = self.exercises.entry(path.clone()).or_default();
            exercises.insert(id.clone());
        }
        self.files.extend(files);
    }

    /// Records the rules for adding tests to the student's edited files, by path.
    pub(super) fn add_test_merges(&mut self, merges: BTreeMap<String, TestMerge>) {
        self.test_merges.extend(merges);
    }

    /// Records the assignments whose tests are among the files of an exercise.
    pub(super) fn set_assignments(&mut self, id: &ExerciseId, names: BTreeSet<String>) {
        self.assignments.insert(manifest_path(id), names);
    }

    /// Records the digests of `files`, which are an exercise's files for students in one language.
    /// A student's file with one of these digests counts as up to date, whichever language it is
    /// in.
    pub(super) fn add_translation(&mut self, files: &Files) {
        for (path, bytes) in files {
            let digests = self.digests.entry(path.clone()).or_default();
            digests.insert(digest(bytes));
        }
    }

    /// Notes that the student has moved the exercise `id` to `folder`, so that its files are
    /// updated there.
    pub(super) fn rename(&mut self, id: &ExerciseId, folder: &str) {
        self.renamed.insert(id.to_string(), folder.to_owned());
    }

    /// Returns the path at which the student has the course's file `path`. The two differ if the
    /// student has renamed the exercise's folder.
    fn locate(&self, path: &str) -> String {
        let (folder, rest) = path.split_once('/').unwrap_or_default();
        match self.renamed.get(folder) {
            Some(renamed) => format!("{renamed}/{rest}"),
            None => path.to_owned(),
        }
    }
}

impl Writer<'_> {
    /// Brings the files of the selected exercises in a student's repository up to date. `course`
    /// holds the files that the course has now. `record` lists the files that earlier runs of
    /// `init` wrote, each with its digest and its exercises, and is saved with the new digests.
    ///
    /// Writes the missing files, and updates or removes the unedited files. Warns about each edited
    /// file that the course has changed or removed.
    pub(super) fn update_files(
        &mut self,
        course: &CourseFiles,
        mut record: Record,
    ) -> io::Result<()> {
        let selected: BTreeSet<&ExerciseId> = course.exercises.values().flatten().collect();
        let edited = self.find_edited(course, &record);

        // Remove the obsolete files, which no exercise has any more. To find them, take the
        // selected exercises off every entry of the record; the last loop adds them again. A file
        // is obsolete if its entry has no exercise left and the course lacks the file.
        //
        // Removing precedes writing, because a new folder may have the path of an obsolete file.
        for entry in record.0.values_mut() {
            entry.exercises.retain(|id| !selected.contains(id));
        }
        let is_obsolete = |path: &String, entry: &mut Entry| {
            entry.exercises.is_empty() && !course.files.contains_key(path)
        };
        for (path, _) in record.0.extract_if(.., is_obsolete) {
            self.remove_obsolete(&path, course, &edited)?;
        }

        // Update each file of the selected exercises, and its entry in the record.
        for (path, selected_owners) in &course.exercises {
            let old_entry = record.0.remove(path);
            let recorded_digest = old_entry.as_ref().map(|entry| entry.digest.as_str());
            let digest = self.update_file(path, course, recorded_digest)?;

            // A file of a path crate may also belong to exercises that are not selected now.
            let mut exercises = selected_owners.clone();
            if let Some(old_entry) = old_entry {
                exercises.extend(old_entry.exercises);
            }

            // For an exercise's manifest, also store the assignments whose tests the student now
            // has.
            let entry = Entry {
                digest,
                exercises,
                assignments: course.assignments.get(path).cloned().unwrap_or_default(),
            };
            record.0.insert(path.clone(), entry);
        }
        record.write(self.root)
    }

    /// Returns the paths of the files that `init` wrote, according to `record`, and that the
    /// student has changed since.
    fn find_edited(&self, course: &CourseFiles, record: &Record) -> BTreeSet<String> {
        let mut edited = BTreeSet::new();
        for (path, entry) in &record.0 {
            if let Some(student_digest) = self.read_digest(&course.locate(path))
                && student_digest != entry.digest
            {
                edited.insert(path.clone());
            }
        }
        edited
    }

    /// Brings the student's copy of the course's file `path` up to date, unless the student has
    /// edited it.
    ///
    /// `recorded_digest` is the digest of the file as `init` last wrote it, if known. Returns the
    /// digest to store for the next run, which is empty if the file that the student started from
    /// is unknown.
    fn update_file(
        &mut self,
        path: &str,
        course: &CourseFiles,
        recorded_digest: Option<&str>,
    ) -> io::Result<String> {
        let bytes = &course.files[path];
        let current_digests = &course.digests[path];

        // The student may have renamed the exercise's folder.
        let place = course.locate(path);

        // The student lacks the file.
        let Some(student_digest) = self.read_digest(&place) else {
            // If the student has moved the file, a second copy would break the build, or put the
            // starter's program in place of the student's.
            let has_moved =
                self.has_moved_module(path, course) || self.has_moved_program(path, course);
            if !has_moved {
                self.create(&place, bytes)?;
            }
            return Ok(digest(bytes));
        };

        // The student has the course's current file, but digests ignore the line ends.
        if student_digest == digest(bytes) {
            self.restore_line_ends(place, bytes)?;
            return Ok(student_digest);
        }

        // The student has the course's current file in another language.
        if current_digests.contains(&student_digest) {
            self.summary.kept += 1;
            return Ok(student_digest);
        }

        // The student has an older file of the course, unedited.
        if recorded_digest == Some(&student_digest) {
            replace(&self.root.join(&place), bytes)?;
            self.summary.updated.push(place);
            return Ok(digest(bytes));
        }

        // The student has edited the file. That is no problem unless the course has changed it too.
        self.summary.kept += 1;
        let recorded_digest = recorded_digest.unwrap_or_default();
        if current_digests.contains(recorded_digest) {
            return Ok(recorded_digest.to_owned());
        }

        // Both have changed the file. Add the course's new tests, save the course's new file
        // elsewhere, and tell the student.
        if let Some(merge) = course.test_merges.get(path) {
            self.add_new_tests(&place, bytes, merge)?;
        }
        self.offer_new_version(&place, bytes, !recorded_digest.is_empty())?;

        // Returning the new digest means that the student is told only once. That suits the
        // manifest and `src/`, which hold the student's own work and will never equal the course's
        // files.
        //
        // For any other file, such as a test or a file of a path crate in `.moulinette/`, return
        // the old digest. That file is then reported in every run until the student updates it.
        let is_source = source_folder(path).is_some() || course.test_merges.contains_key(path);
        let is_work = path.ends_with("/Cargo.toml") || is_source;
        let is_in_helper = path.starts_with('.');
        if is_work && !is_in_helper {
            return Ok(digest(bytes));
        }
        Ok(recorded_digest.to_owned())
    }

    /// Gives the student's unedited file `place` the line ends of `bytes`, the course's file. Git or
    /// an editor may have converted them, and a test may depend on them.
    fn restore_line_ends(&mut self, place: String, bytes: &[u8]) -> io::Result<()> {
        let file = self.root.join(&place);
        let is_converted = fs::read(&file)? != bytes;

        // Git may have converted only the committed copy, under earlier attributes. It reads the
        // file again only if the file was written since.
        let has_crlf = bytes.windows(2).any(|pair| pair == b"\r\n");
        if is_converted || has_crlf {
            replace(&file, bytes)?;
        }

        if is_converted {
            self.summary.updated.push(place);
        } else {
            self.summary.kept += 1;
        }
        Ok(())
    }

    /// Adds to the student's file `place` the tests that only `bytes`, the course's file, has.
    fn add_new_tests(&mut self, place: &str, bytes: &[u8], merge: &TestMerge) -> io::Result<()> {
        let file = self.root.join(place);
        let Ok(own) = fs::read_to_string(&file) else {
            return Ok(());
        };

        // In unfinished code, the end of a module may be unclear.
        let merged = merge.apply(&own, &String::from_utf8_lossy(bytes));
        if merged != own && syn::parse_file(&merged).is_ok() {
            replace(&file, merged.as_bytes())?;
            self.summary.extended.push(place.to_owned());
        }
        Ok(())
    }

    /// Saves `bytes`, the course's new copy of the student's file `place`, in [`NEW_VERSIONS`], and
    /// tells the student. `is_recorded` says whether the digest of the original file is known. Only
    /// then is it certain that the student edited the file.
    fn offer_new_version(
        &mut self,
        place: &str,
        bytes: &[u8],
        is_recorded: bool,
    ) -> io::Result<()> {
        let copy = format!("{NEW_VERSIONS}/{place}");
        written::write(self.root, &copy, bytes)?;

        if is_recorded {
            self.warn(tr!("init-edited", path = place, copy = copy));
        } else {
            self.warn(tr!("init-differs", path = place, copy = copy));
        }
        Ok(())
    }

    /// Removes from the student's repository the file `path`, which the course no longer has. If
    /// the student has edited the file, or if the student's work may need the file, it stays and
    /// gets a warning. `edited` lists the files that `init` wrote and that the student has changed.
    fn remove_obsolete(
        &mut self,
        path: &str,
        course: &CourseFiles,
        edited: &BTreeSet<String>,
    ) -> io::Result<()> {
        // Find the file, whose exercise's folder the student may have renamed. Do nothing if the
        // file is already gone.
        let place = course.locate(path);
        if self.read_digest(&place).is_none() {
            return Ok(());
        }

        // An edited source file of the same crate may still declare this file as a module.
        let is_in_edited_crate = source_folder(path)
            .is_some_and(|folder| edited.iter().any(|other| other.starts_with(folder)));

        // An edited manifest may still depend on a path crate that the course has dropped. The file
        // may belong to such a crate if it lies in none of the course's current crates.
        let has_edited_manifest = edited.iter().any(|other| other.ends_with("/Cargo.toml"));
        let is_in_current_crate = Path::new(path).ancestors().any(|folder| {
            let manifest = format!("{}/Cargo.toml", folder.display());
            course.files.contains_key(&manifest)
        });
        let may_be_dependency = has_edited_manifest && !is_in_current_crate;

        if edited.contains(path) || is_in_edited_crate || may_be_dependency {
            self.warn(tr!("init-obsolete", path = place));
        } else {
            written::remove(self.root, &place)?;
            self.summary.removed.push(place);
        }
        Ok(())
    }

    /// Returns whether the student has moved the module in `path` from `name.rs` to `name/mod.rs`,
    /// or the reverse.
    fn has_moved_module(&self, path: &str, course: &CourseFiles) -> bool {
        let Some(moved) = other_module_file(path) else {
            return false;
        };
        !course.files.contains_key(&moved) && self.root.join(course.locate(&moved)).exists()
    }

    /// Returns whether `path` is a `src/main.rs` that the student seems to have moved: the student
    /// has files in `src/bin/`, and the course has none there.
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

/// Returns the `src/` folder that contains `path`, such as `ex00/src/`. Returns `None` if `path` is
/// in no such folder.
fn source_folder(path: &str) -> Option<&str> {
    let start = path.find("/src/")?;
    Some(&path[..start + "/src/".len()])
}

/// Replaces the contents of `file` atomically. If an interrupted write left a truncated file, the
/// next run would keep that file as the student's work.
fn replace(file: &Path, bytes: &[u8]) -> io::Result<()> {
    let permissions = fs::metadata(file)?.permissions();
    let temporary = tempfile::NamedTempFile::new_in(file.parent().unwrap_or(file))?;
    fs::write(temporary.path(), bytes)?;
    fs::set_permissions(temporary.path(), permissions)?;
    temporary.persist(file)?;
    Ok(())
}

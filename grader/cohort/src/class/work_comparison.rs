//! Reads the text files of an upload, and decides whether work has changed.
//!
//! Hand marks, comments and adjustments all follow the one rule in [`WorkComparer`]: the work on
//! an exercise has changed if any of its files has. A file that the class does not store is
//! compared by its digest.

use std::collections::{BTreeMap, BTreeSet};

use crate::uploads::work::{self, NO_UPLOAD};
use crate::{Class, CohortError};
use moulinette_model::ids::ExerciseId;
use moulinette_report::GENERATOR_TAG;
use moulinette_submission::load::{self, FileSet, LoadOutcome, Submission};

/// The contents of text files, by path.
pub(crate) type Texts = BTreeMap<String, String>;

/// The files of an upload that concern one exercise. Paths are relative to the exercise's folder.
/// The path of a file that belongs to no exercise starts with `../`.
#[derive(Debug, Default)]
pub(crate) struct Files {
    /// The graded sources and all other text files.
    pub(crate) texts: Texts,
    /// The paths of the text files that the compiler was given.
    pub(crate) graded: BTreeSet<String>,
    /// The paths of the files that the class does not keep, each with the reason.
    pub(crate) left_out: BTreeMap<String, String>,
    /// The digests of the files that the class does not keep, by path.
    digests: BTreeMap<String, String>,
    /// Whether the upload has files for the exercise, but the class has stored none of them.
    is_lost: bool,
}

/// The files of one version of an upload, by exercise.
type FilesByExercise = BTreeMap<ExerciseId, Files>;

/// Compares versions of uploads by their files, and reads each version only once.
pub(crate) struct WorkComparer<'a> {
    class: &'a Class,
    /// The versions read so far. A version that the class does not have maps to `None`.
    files_by_version: BTreeMap<String, Option<FilesByExercise>>,
}

impl<'a> WorkComparer<'a> {
    pub(crate) fn new(class: &'a Class) -> Self {
        Self {
            class,
            files_by_version: BTreeMap::new(),
        }
    }

    /// Returns whether any of the `judged` versions has the same files for `exercise` as the
    /// `current` version. The `judged` versions identify the uploads that a hand mark or an
    /// adjustment was given for. Without an `exercise`, all exercises of the class are compared.
    ///
    /// A version that the class does not have differs from all others.
    ///
    /// # Errors
    ///
    /// Fails if the stored files of one of the class's uploads are damaged or missing.
    pub(crate) fn is_unchanged(
        &mut self,
        exercise: Option<&ExerciseId>,
        judged: &[impl AsRef<str>],
        current: &str,
    ) -> Result<bool, CohortError> {
        if judged.iter().any(|version| version.as_ref() == current) {
            return Ok(true);
        }

        let exercises = match exercise {
            Some(id) => vec![id.clone()],
            None => self.class.exercises(),
        };
        for version in judged {
            let version = version.as_ref();
            self.read(version)?;
            self.read(current)?;

            // Unknown files never count as the same.
            let has_same_files = |id: &ExerciseId| {
                let both = self
                    .known_files(version, id)
                    .zip(self.known_files(current, id));
                both.is_some_and(|(judged, current)| judged.is_same_work(current))
            };
            if exercises.iter().all(has_same_files) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Reads the files of `version` into `self.files_by_version`, unless they are there already.
    fn read(&mut self, version: &str) -> Result<(), CohortError> {
        if self.files_by_version.contains_key(version) {
            return Ok(());
        }

        let mut uploads = self.class.state.uploads.iter();
        let files = match self.class.files(version) {
            Ok(files) => Some(files),
            Err(error) if uploads.any(|upload| upload.version() == version) => return Err(error),
            // A marker with a copy of the class may have seen an upload that this class never had.
            Err(_) => None,
        };
        self.files_by_version.insert(version.to_owned(), files);
        Ok(())
    }

    /// Returns the files that this `version` of an upload has for `exercise`, or `None` if the files
    /// are not known.
    fn known_files(&self, version: &str, exercise: &ExerciseId) -> Option<&Files> {
        let files = self.files_by_version[version].as_ref()?.get(exercise)?;
        (!files.is_lost).then_some(files)
    }
}

impl Class {
    /// Reads the files that this `version` of an upload has for each exercise of the class.
    pub(crate) fn files(&self, version: &str) -> Result<FilesByExercise, CohortError> {
        let (sources_key, _) = work::split_version(version);
        let mut submission = match sources_key {
            NO_UPLOAD => Submission::default(),
            _ => self.submission(sources_key)?,
        };
        let other_files_key = self.find_other_files_key(version);
        let mut other_files = self.other_files(other_files_key)?;
        let lacks_other_files = other_files_key.is_empty() && sources_key != NO_UPLOAD;

        // A version that was stored without digests gets them when its upload is read again.
        let mut uploads = self.state.uploads.iter();
        if let Some(upload) = uploads.find(|upload| upload.has_version(version))
            && upload.other_files != other_files_key
        {
            other_files.complete_digests(self.other_files(&upload.other_files)?);
        }

        let mut by_exercise = FilesByExercise::new();
        for id in self.exercises() {
            let mut files = Files::default();

            // First add the ungraded files in the exercise's folder. Files that belong to no
            // exercise are listed with every exercise, under `../`.
            files.add("", &other_files.exercises.remove(&id).unwrap_or_default());
            files.add("../", &other_files.outside);

            match submission.exercises.remove(&id) {
                Some(LoadOutcome::Received(sources)) => {
                    files.graded.extend(sources.files.keys().cloned());
                    files.texts.extend(sources.files);
                    if let Some(manifest) = sources.manifest {
                        let path = "Cargo.toml".to_owned();
                        files.texts.entry(path).or_insert(manifest);
                    }
                }
                // A malformed exercise has no graded sources. So if its other files were not stored
                // either, nothing is known about the work.
                Some(LoadOutcome::Malformed(_)) => files.is_lost = lacks_other_files,
                None => {}
            }

            // The path `...` stands for all files that were not stored.
            if lacks_other_files {
                let reason = "only the graded files were stored; grade its download again";
                files.left_out.insert("...".to_owned(), reason.to_owned());
            }
            by_exercise.insert(id, files);
        }
        Ok(by_exercise)
    }

    /// Returns the key of the stored files that are not graded, for this `version` of an upload.
    /// The key is empty if no such files are stored.
    ///
    /// The key is missing from `version` if the upload was stored without these files. If a later
    /// download has supplied the files for the same upload, the key of those files is returned.
    fn find_other_files_key<'a>(&'a self, version: &'a str) -> &'a str {
        let (_, key) = work::split_version(version);
        if !key.is_empty() {
            return key;
        }

        let mut uploads = self.state.uploads.iter();
        match uploads.find(|upload| upload.has_version(version)) {
            Some(upload) => &upload.other_files,
            None => "",
        }
    }
}

impl Files {
    /// Returns the number of lines outside the graded sources that `other` lacks. A file that the class
    /// does not keep counts as one line.
    pub(crate) fn count_new_lines(&self, other: &Self) -> usize {
        let known = other.list_ungraded_lines();
        self.list_ungraded_lines().difference(&known).count()
    }

    fn list_ungraded_lines(&self) -> BTreeSet<&str> {
        let mut lines = BTreeSet::from_iter(self.digests.values().map(String::as_str));
        for (path, text) in &self.texts {
            let is_manifest = path.ends_with("Cargo.toml");
            let is_written = !is_manifest && !load::is_leftover(path) && !self.is_handed_out(path);
            if is_written && !self.graded.contains(path) {
                lines.extend(text.lines().map(str::trim).filter(|line| !line.is_empty()));
            }
        }
        lines
    }

    /// Returns whether the text at `path` is the statement, or a returned report in either format.
    fn is_handed_out(&self, path: &str) -> bool {
        let page = match path.strip_suffix(".md") {
            Some(stem) => self.texts.get(&format!("{stem}.html")),
            None => self.texts.get(path),
        };
        path == "STATEMENT.md" || page.is_some_and(|text| text.contains(GENERATOR_TAG))
    }

    /// Returns whether `other` has the same texts, and no other digest is known for any file.
    fn is_same_work(&self, other: &Self) -> bool {
        let has_same_texts = work::list_texts(&self.texts) == work::list_texts(&other.texts);
        has_same_texts && self.may_have_files_of(other) && other.may_have_files_of(self)
    }

    /// Returns whether each file that `other` has a digest of is here too: with that digest under any
    /// path, or without a digest under the same path.
    fn may_have_files_of(&self, other: &Self) -> bool {
        let own_digests = BTreeSet::from_iter(self.digests.values());
        let lacks_digest =
            |path: &str| self.left_out.contains_key(path) && !self.digests.contains_key(path);

        let mut files = other.digests.iter();
        files.all(|(path, digest)| {
            own_digests.contains(digest) || lacks_digest(path) || lacks_digest("...")
        })
    }

    /// Adds the files of `set`, with `prefix` before each path.
    fn add(&mut self, prefix: &str, set: &FileSet) {
        for (path, text) in &set.texts {
            self.texts.insert(format!("{prefix}{path}"), text.clone());
        }
        for (path, digest) in &set.digests {
            self.digests
                .insert(format!("{prefix}{path}"), digest.clone());
        }
        for (path, reason) in &set.left_out {
            self.left_out
                .insert(format!("{prefix}{path}"), reason.clone());
        }
    }
}

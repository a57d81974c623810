//! Reads a commit as an upload.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;
use std::rc::Rc;
use std::{env, io};

use jiff::Timestamp;

use crate::disk::storage;
use crate::scoring::review::list_own_exercises;
use crate::uploads::git::{self, Commit, GitError};
use crate::uploads::work;
use crate::{Author, Found, Input};
use moulinette_course::catalog::Catalog;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{MISPLACED_ENTRY, UNPLACED_FILE};
use moulinette_submission::load::{LoadOutcome, Submission, is_about_ungraded_work};

/// Reads the commits of one repository, each at most once.
pub(super) struct Reader<'a> {
    address: &'a str,
    catalog: &'a Catalog,
    exercises: BTreeMap<ExerciseId, Exercise>,
    /// The commits that were read, by their hashes.
    readings: RefCell<BTreeMap<String, Rc<Reading>>>,
}

/// The files of one commit.
pub(super) struct Reading {
    pub(super) hash: String,
    /// Each copy of the work that the commit has. There is usually one.
    pub(super) versions: Vec<(Found, Submission)>,
    /// A digest of the graded sources, and of the notes on code that may be work too.
    pub(super) sources: String,
    /// Like `sources`, with all files in the folders of the graded exercises.
    pub(super) exercise_files: String,
    /// The result of [`Self::may_have_work`].
    pub(super) has_work: bool,
}

/// The reason why a commit was not read.
#[derive(Debug, thiserror::Error)]
pub(super) enum ReadError {
    /// The commit is at fault, for example because it is too large.
    #[error("{0}")]
    Commit(Message),
    #[error(transparent)]
    Host(#[from] io::Error),
}

impl ReadError {
    /// Returns the error that the commit `hash` cannot be read for this `reason`.
    fn of_commit(hash: &str, reason: Message) -> Self {
        let name = format!("{hash:.12}");
        Self::Commit(msg!(
            "remark-unreadable-commit",
            name = name,
            reason = reason
        ))
    }

    /// Returns the error that a call of git on the commit `hash` has failed.
    pub(super) fn of_git(hash: &str, error: GitError) -> Self {
        match error.describe(str::to_owned) {
            Ok(reason) => Self::of_commit(hash, reason),
            Err(error) => Self::Host(error),
        }
    }
}

impl<'a> Reader<'a> {
    pub(super) fn new(address: &'a str, catalog: &'a Catalog) -> Self {
        Self {
            address,
            catalog,
            exercises: catalog.exercises(),
            readings: RefCell::default(),
        }
    }

    /// Returns the files of the commit `hash` in the bare repository `copy`.
    pub(super) fn read(&self, copy: &Path, hash: &str) -> Result<Rc<Reading>, ReadError> {
        if let Some(reading) = self.readings.borrow().get(hash) {
            return Ok(Rc::clone(reading));
        }

        let reading = Rc::new(self.load(copy, hash)?);
        let mut readings = self.readings.borrow_mut();
        readings.insert(hash.to_owned(), Rc::clone(&reading));
        Ok(reading)
    }

    fn load(&self, copy: &Path, hash: &str) -> Result<Reading, ReadError> {
        let blame = |reason| ReadError::of_commit(hash, reason);

        let scratch = Workdir::create(&env::temp_dir()).map_err(io::Error::from)?;
        let folder = scratch.path().join("repository");
        DirBuilder::new().mode(0o700).create(&folder)?;
        let link_remark = match git::export(copy, hash, &folder) {
            Ok(remark) => remark,
            Err(error) => return Err(blame(error.describe()?)),
        };

        // The times depend on the branch and the student, so the selection sets them.
        let commit = Commit {
            hash: hash.to_owned(),
            found_at: Timestamp::UNIX_EPOCH,
        };
        let found = Found {
            name: self.address.to_owned(),
            authors: vec![Author::default()],
            commit: Some(commit),
            ..Found::default()
        };
        let input = Input::of_one_upload(&folder, found, BTreeMap::new());

        let ids = Vec::from_iter(self.exercises.keys().cloned());
        let known = &self.catalog.rules.exercises;

        let mut versions = Vec::new();
        let mut sources = String::new();
        let mut exercise_files = String::new();
        for (mut found, submission) in input.load(&input.uploads[0], &self.exercises, known)? {
            let submission = submission.map_err(|error| blame(error.describe()))?;
            exercise_files += &work::digest_exercise_files(&submission);
            sources += &storage::digest_json(&work::digest_sources(&submission, &ids));

            let notes = submission
                .notes
                .iter()
                .filter(|it| is_about_ungraded_work(it));
            let doubts = storage::digest_json(&(&found.notes, Vec::from_iter(notes)));
            exercise_files += &doubts;
            sources += &doubts;

            // A link matters only where work is lacking.
            let has_all_work = self.exercises.iter().all(|(id, exercise)| {
                let outcome = submission.exercises.get(id);
                matches!(outcome, Some(LoadOutcome::Received(it)) if !it.list_own_files(exercise).is_empty())
            });
            found
                .notes
                .extend(link_remark.clone().filter(|_| !has_all_work));
            versions.push((found, submission));
        }

        let mut reading = Reading {
            hash: hash.to_owned(),
            versions,
            sources,
            exercise_files,
            has_work: false,
        };
        reading.has_work = reading.may_have_work(self.catalog);
        Ok(reading)
    }
}

impl Reading {
    /// Returns the folders in which the commit has the exercises.
    pub(super) fn list_folders(&self) -> BTreeSet<&str> {
        let folders = self.versions.iter().flat_map(|(_, it)| it.folders.values());
        folders.map(String::as_str).collect()
    }

    /// Returns whether the commit has more than the starters, or may have work that was not read. A
    /// student has a repository from the first day, so any other commit is no attempt.
    fn may_have_work(&self, catalog: &Catalog) -> bool {
        let is_in_doubt = |outcome: &LoadOutcome| match outcome {
            LoadOutcome::Received(sources) => {
                let mut rules = sources.findings.iter().map(|it| it.rule.as_str());
                let has_misplaced_file =
                    rules.any(|it| [MISPLACED_ENTRY, UNPLACED_FILE].contains(&it));
                has_misplaced_file || outcome.find_file_past_limit().is_some()
            }
            LoadOutcome::Malformed(_) => true,
        };

        let has_work_in_lfs = |(id, outcome): (&ExerciseId, &LoadOutcome)| {
            let exercise = &catalog.packages[id].exercise;
            outcome.find_work_in_lfs(exercise).is_some()
        };

        self.versions.iter().any(|(found, submission)| {
            !found.notes.is_empty()
                || !list_own_exercises(submission, catalog).is_empty()
                || submission.notes.iter().any(is_about_ungraded_work)
                || submission.exercises.values().any(is_in_doubt)
                || submission.exercises.iter().any(has_work_in_lfs)
        })
    }
}

//! Reads a commit as an upload, and stores it in a class.

use std::collections::BTreeMap;
use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::{env, io};

use crate::scoring::review::list_own_exercises;
use crate::uploads::git::{self, Commit};
use crate::uploads::input::branches;
use crate::uploads::work;
use crate::{Author, Class, ClassState, Found, Input, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_host::workdir::Workdir;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{MISPLACED_ENTRY, UNPLACED_FILE};
use moulinette_submission::load::{LoadOutcome, Submission, is_about_ungraded_work};

/// Reads the commits of one repository.
pub(super) struct Reader<'a> {
    address: &'a str,
    /// The path of the repository's bare copy.
    copy: PathBuf,
    exercises: BTreeMap<ExerciseId, Exercise>,
    /// All exercises of the course.
    known: &'a [ExerciseId],
}

/// The files of one commit.
pub(super) struct Reading {
    /// Each copy of the work that the commit has. There is usually one.
    versions: Vec<(Found, Submission)>,
    /// See [`Found::exercise_files`].
    pub(super) exercise_files: String,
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

impl<'a> Reader<'a> {
    pub(super) fn new(address: &'a str, copy: PathBuf, catalog: &'a Catalog) -> Self {
        Self {
            address,
            copy,
            exercises: catalog.exercises(),
            known: &catalog.rules.exercises,
        }
    }

    /// Reads `commit`, and looks for newer work on the `other_branches`, which are pairs of a hash and
    /// a name.
    pub(super) fn read(
        &self,
        commit: &Commit,
        other_branches: &[(String, String)],
    ) -> Result<Reading, ReadError> {
        let blame = |reason: Message| {
            let name = format!("{:.12}", commit.hash);
            ReadError::Commit(msg!(
                "remark-unreadable-commit",
                name = name,
                reason = reason
            ))
        };

        let scratch = Workdir::create(&env::temp_dir()).map_err(io::Error::from)?;
        let folder = scratch.path().join("repository");
        DirBuilder::new().mode(0o700).create(&folder)?;
        let link_remark = match git::export(&self.copy, &commit.hash, &folder) {
            Ok(remark) => remark,
            Err(error) => return Err(blame(error.describe()?)),
        };

        let found = Found {
            name: self.address.to_owned(),
            authors: vec![Author::default()],
            submitted_at: Some(commit.time),
            commit: Some(commit.clone()),
            ..Found::default()
        };
        let input = Input::of_one_upload(&folder, found, BTreeMap::new());

        let mut versions = Vec::new();
        let mut exercise_files = String::new();
        for (mut found, submission) in input.load(&input.uploads[0], &self.exercises, self.known)? {
            let submission = submission.map_err(|error| blame(error.describe()))?;
            exercise_files += &work::digest_exercise_files(&submission);

            // A link matters only where work is lacking.
            let has_all_work = self.exercises.iter().all(|(id, exercise)| {
                let outcome = submission.exercises.get(id);
                matches!(outcome, Some(LoadOutcome::Received(it)) if !it.list_own_files(exercise).is_empty())
            });
            found
                .notes
                .extend(link_remark.clone().filter(|_| !has_all_work));

            let (hash, folders) = (&commit.hash, &submission.folders);
            found.newer_branches = branches::find_newer_than(
                hash,
                &self.copy,
                other_branches,
                &self.exercises,
                folders,
            )
            .map_err(|error| blame(error.to_string().into()))?;
            versions.push((found, submission));
        }
        Ok(Reading {
            versions,
            exercise_files,
        })
    }
}

impl Reading {
    /// Returns whether the commit has more than the starters, or may have work that was not read. A
    /// student has a repository from the first day, so any other commit is no attempt.
    pub(super) fn may_have_work(&self, catalog: &Catalog) -> bool {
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
            let has_remark = !found.notes.is_empty() || !found.newer_branches.is_empty();
            has_remark
                || !list_own_exercises(submission, catalog).is_empty()
                || submission.notes.iter().any(is_about_ungraded_work)
                || submission.exercises.values().any(is_in_doubt)
                || submission.exercises.iter().any(has_work_in_lfs)
        })
    }
}

impl ClassState {
    /// Returns the uploads that were collected from the repository at `address`, with their commits.
    pub(super) fn list_commits(&self, address: &str) -> impl Iterator<Item = (&Upload, &Commit)> {
        let uploads = self.uploads.iter().filter(move |it| it.name == address);
        uploads.filter_map(|upload| Some((upload, upload.commit()?)))
    }
}

impl Class {
    /// Stores `reading` as uploads of the download with the number `download`.
    ///
    /// No upload is added for a commit that the class has, or that has the same files as the class's
    /// commit at the position `previous`.
    pub(super) fn add_commit(
        &mut self,
        reading: Reading,
        previous: Option<usize>,
        download: u32,
    ) -> io::Result<()> {
        for (mut found, submission) in reading.versions {
            found.exercise_files.clone_from(&reading.exercise_files);
            let new = self.store_upload(found, &submission)?;

            let is_known = |old: &&mut Upload| {
                let position = old.commit().map(|it| it.position);
                let is_same_commit =
                    old.commit() == new.commit() && old.found.version == new.found.version;
                let is_previous = position.is_some() && position == previous;
                let is_unchanged = old.has_same_files(&new) && old.work.len() == new.work.len();
                old.name == new.name && (is_same_commit || (is_previous && is_unchanged))
            };
            let uploads = &mut self.state.uploads;
            match uploads.iter_mut().find(is_known) {
                // The class may have gained an exercise.
                Some(old) if old.commit() == new.commit() => old.read_again(new),
                Some(old) => old.found.newer_branches = new.found.newer_branches,
                None => uploads.push(Upload {
                    download_number: download,
                    ..new
                }),
            }
        }
        Ok(())
    }
}

//! Watch mode: grades an exercise again whenever its sources change.
//!
//! One exercise runs at a time, and the latest save goes first. The results are a preview: they are
//! never cached, and their scorecards have no overall mark.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use tokio::sync::watch::{Receiver, Sender, channel};

use crate::grade::{GradeError, Grader};
use crate::run::RunError;
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::watch::Update;
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Submission};

mod exercise;
mod files;

use exercise::Watched;
use files::Files;

/// How long a file may be missing or empty while an editor replaces it.
const REPLACEMENT_DELAY: Duration = Duration::from_millis(150);

/// The reason why watching cannot start or continue.
#[derive(Debug, thiserror::Error)]
pub enum WatchError {
    /// The folder cannot be read or has no exercise, or the course is broken.
    #[error(transparent)]
    Grade(#[from] GradeError),
    /// File events are unavailable, usually because the limit on watches was reached.
    #[error("cannot watch `{0}` for changes: {1}; use `--poll`")]
    Events(PathBuf, #[source] io::Error),
}

/// A submission to watch.
pub struct Watch<'a> {
    /// The grader. Its result cache is only read.
    pub grader: &'a Grader,
    /// The exercises to watch.
    pub catalog: &'a Catalog,
    /// The folder of the submission.
    pub path: &'a Path,
    /// The exercises named by the user. A single one identifies a folder that has another name.
    pub named: &'a [ExerciseId],
    /// Whether to read the sources periodically instead of waiting for file events.
    pub poll: bool,
    /// Receives the results.
    pub show: &'a dyn Fn(Update<'_>),
}

impl Watch<'_> {
    /// Grades the exercise that was edited last, then each one that changes, until it is dropped.
    pub async fn run(&self) -> Result<Infallible, WatchError> {
        // Watch before reading, so that no save is missed.
        let files = Files::watch(self.path, self.poll)
            .map_err(|error| WatchError::Events(self.path.to_owned(), error))?;
        let mut initial = self.load()?;
        if initial.exercises.is_empty() {
            initial.note_unpublished(&self.catalog.rules.unpublished);
            let reason = if initial.is_empty {
                Message::join(&initial.notes, "\n")
            } else {
                "it has none of the selected exercises".to_owned()
            };
            return Err(GradeError::Empty {
                path: self.path.to_owned(),
                reason,
            }
            .into());
        }
        let (sender, receiver) = channel(initial);
        tokio::select! {
            biased;
            broken = self.grade_changes(receiver) => Err(GradeError::Run(broken).into()),
            failed = self.load_changes(files, &sender) => failed,
        }
    }

    fn load(&self) -> Result<Submission, GradeError> {
        let (exercises, known) = (self.catalog.exercises(), &self.catalog.rules.exercises);
        Ok(load::read(
            self.path,
            &exercises,
            known,
            self.named,
            &LoadLimits::default(),
        )?)
    }

    /// Publishes each version of the submission whose sources differ from the one before.
    async fn load_changes(
        &self,
        mut files: Files,
        latest: &Sender<Submission>,
    ) -> Result<Infallible, WatchError> {
        loop {
            files
                .changed()
                .await
                .map_err(|error| WatchError::Events(self.path.to_owned(), error))?;
            let mut submission = self.load()?;
            if count_files(&submission) < count_files(&latest.borrow()) {
                tokio::time::sleep(REPLACEMENT_DELAY).await;
                submission = self.load()?;
            }
            if submission.exercises != latest.borrow().exercises {
                latest.send_replace(submission);
            }
        }
    }

    /// Returns only with an error that no later save can cure.
    async fn grade_changes(&self, mut latest: Receiver<Submission>) -> RunError {
        let initial = latest.borrow_and_update().clone();
        let mut submission = initial.clone();
        let mut due: VecDeque<_> = self.edited_last(&initial).into_iter().collect();
        let (mut watched, mut results) = (BTreeMap::new(), BTreeMap::new());
        loop {
            while let Some(&id) = due.front() {
                let package = &self.catalog.packages[id];
                let exercise = watched.entry(id).or_insert_with(|| {
                    Watched::new(self.grader, package, initial.exercises.get(id), self.show)
                });
                (self.show)(Update::Started(id, package.checks.len()));
                let outcome = tokio::select! {
                    biased;
                    _ = latest.changed() => break,
                    outcome = exercise.run(submission.exercises.get(id).cloned()) => outcome,
                };
                due.pop_front();
                match outcome {
                    Ok(outcome) => {
                        results.insert(id.clone(), outcome);
                        (self.show)(Update::Finished(
                            id,
                            &self.grader.preview(self.catalog, &submission, &results),
                        ));
                    }
                    Err(error @ RunError::Reference { .. }) => return error,
                    Err(error) => {
                        // The next run validates the kit again, and forgets this run's verdicts.
                        watched.remove(id);
                        (self.show)(Update::Failed(&error.to_string()));
                    }
                }
            }
            if due.is_empty() {
                (self.show)(Update::Waiting);
                latest
                    .changed()
                    .await
                    .expect("the sender outlives this future");
            } else {
                (self.show)(Update::Cancelled);
            }
            let before = std::mem::replace(&mut submission, latest.borrow_and_update().clone());
            for id in self.catalog.packages.keys().rev() {
                if before.exercises.get(id) != submission.exercises.get(id) {
                    due.retain(|other| *other != id);
                    due.push_front(id);
                }
            }
        }
    }

    fn edited_last<'s>(&self, submission: &'s Submission) -> Option<&'s ExerciseId> {
        let folders = submission.folders.iter();
        folders
            .min_by_key(|(_, folder)| Reverse(files::last_edit(&self.path.join(folder))))
            .map(|(id, _)| id)
    }
}

/// Counts the sources and manifests that are not empty.
fn count_files(submission: &Submission) -> usize {
    let count = |outcome: &LoadOutcome| match outcome {
        LoadOutcome::Received(sources) => sources
            .files
            .values()
            .chain(&sources.manifest)
            .filter(|text| !text.is_empty())
            .count(),
        LoadOutcome::Malformed(_) => 0,
    };
    submission.exercises.values().map(count).sum()
}

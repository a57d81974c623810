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

use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::{GradeError, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::ExerciseId;
use moulinette_model::message::Message;
use moulinette_model::run_results::RunResults;
use moulinette_report::watch::Update;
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
    /// The grader. Watch mode reads the grader's result cache, and never writes to it.
    pub grader: &'a Grader,
    /// The exercises to watch.
    pub catalog: &'a Catalog,
    /// The folder of the submission.
    pub path: &'a Path,
    /// The exercises that the user named. If there is only one, the folder may have any name.
    pub named: &'a [ExerciseId],
    /// Whether to read the sources periodically instead of waiting for file events.
    pub poll: bool,
    /// The function that shows each update to the user.
    pub show: &'a dyn Fn(Update<'_>),
}

/// The state of watch mode that lasts from one save to the next.
struct Progress<'a> {
    /// The submission as it was when watching began.
    initial: Submission,
    /// The state of the submission's files that is being graded.
    current: Submission,
    /// The exercises that wait to be graded. The exercise that changed last comes first.
    due: VecDeque<ExerciseId>,
    watched: BTreeMap<ExerciseId, Watched<'a>>,
    /// The results of the last finished run of each exercise.
    results: BTreeMap<ExerciseId, RunResults>,
}

impl<'a> Watch<'a> {
    /// Grades the exercise that was edited last, and then each exercise that changes. The future
    /// runs until it is dropped or fails.
    pub async fn run(&self) -> Result<Infallible, WatchError> {
        // Watch before reading, so that no save is missed.
        let files = Files::watch(self.path, self.poll).map_err(|error| self.events_error(error))?;
        let initial = self.load()?;
        if initial.exercises.is_empty() {
            return Err(self.nothing_to_watch(initial).into());
        }

        let (sender, receiver) = channel(initial);
        tokio::select! {
            biased;
            broken = self.grade_changes(receiver) => Err(GradeError::Run(broken).into()),
            failed = self.load_changes(files, &sender) => failed,
        }
    }

    fn events_error(&self, error: io::Error) -> WatchError {
        WatchError::Events(self.path.to_owned(), error)
    }

    /// Returns the error for a submission that has no exercise of the catalog.
    fn nothing_to_watch(&self, mut submission: Submission) -> GradeError {
        submission.note_unpublished(&self.catalog.rules.unpublished);
        let reason = if submission.is_empty {
            Message::join(&submission.notes, "\n")
        } else {
            "it has none of the selected exercises".to_owned()
        };
        GradeError::Empty {
            path: self.path.to_owned(),
            reason,
        }
    }

    fn load(&self) -> Result<Submission, GradeError> {
        let exercises = self.catalog.exercises();
        let known = &self.catalog.rules.exercises;
        let limits = LoadLimits::default();
        Ok(load::read(
            self.path, &exercises, known, self.named, &limits,
        )?)
    }

    /// Reads the submission after each save, and sends it to `latest` if its sources have changed.
    async fn load_changes(
        &self,
        mut files: Files,
        latest: &Sender<Submission>,
    ) -> Result<Infallible, WatchError> {
        loop {
            files
                .changed()
                .await
                .map_err(|error| self.events_error(error))?;

            let mut submission = self.load()?;
            // A file that is gone or empty may be in the middle of being replaced by an editor.
            if count_files(&submission) < count_files(&latest.borrow()) {
                tokio::time::sleep(REPLACEMENT_DELAY).await;
                submission = self.load()?;
            }

            if submission.exercises != latest.borrow().exercises {
                latest.send_replace(submission);
            }
        }
    }

    /// Grades the submission again after each save, beginning with the exercise that was edited
    /// last. `latest` receives the submission's files whenever they change. Returns only with an
    /// error that no later save can fix.
    async fn grade_changes(&self, mut latest: Receiver<Submission>) -> RunError {
        let initial = latest.borrow_and_update().clone();
        let mut progress = Progress {
            due: self.edited_last(&initial).into_iter().collect(),
            current: initial.clone(),
            initial,
            watched: BTreeMap::new(),
            results: BTreeMap::new(),
        };

        loop {
            if let Err(error) = self.grade_due(&mut progress, &mut latest).await {
                return error;
            }

            // `due` is the queue of exercises to grade. If the queue is empty, wait for the next
            // save. Otherwise a save has already arrived, and has interrupted the first exercise in
            // the queue.
            if progress.due.is_empty() {
                (self.show)(Update::Waiting);
                latest
                    .changed()
                    .await
                    .expect("the sender outlives this future");
            } else {
                (self.show)(Update::Cancelled);
            }

            let saved = latest.borrow_and_update().clone();

            // Queue the exercises that this save has changed.
            progress.switch_to(saved, self.catalog);
        }
    }

    /// Grades the exercises in the queue `progress.due` and shows their results. Stops when the
    /// queue is empty, or when `latest` receives a newer save of the submission. An exercise that
    /// is interrupted stays in the queue.
    ///
    /// # Errors
    ///
    /// Fails only if the course is broken, because a reference is faulty. Other errors are shown,
    /// and grading goes on.
    async fn grade_due(
        &self,
        progress: &mut Progress<'a>,
        latest: &mut Receiver<Submission>,
    ) -> Result<(), RunError> {
        while let Some(id) = progress.due.front().cloned() {
            let package = &self.catalog.packages[&id];

            // `watched` holds the state that each exercise keeps between runs. A new state starts
            // from any cached results for the sources as they were when watching began.
            let initial = progress.initial.exercises.get(&id);
            let exercise = progress
                .watched
                .entry(id.clone())
                .or_insert_with(|| Watched::new(self.grader, package, initial, self.show));

            (self.show)(Update::Started(&id, package.checks.len()));
            let current_sources = progress.current.exercises.get(&id).cloned();
            let outcome = tokio::select! {
                biased;
                _ = latest.changed() => return Ok(()),
                outcome = exercise.run(current_sources) => outcome,
            };
            progress.due.pop_front();

            match outcome {
                Ok(results) => {
                    progress.results.insert(id.clone(), results);

                    // A preview is a scorecard of the results so far, without an overall mark.
                    let scorecard =
                        self.grader
                            .preview(self.catalog, &progress.current, &progress.results);
                    (self.show)(Update::Finished(&id, &scorecard));
                }
                Err(error @ RunError::Reference { .. }) => return Err(error),
                Err(error) => {
                    // Drop the exercise's state, so that the next run validates its prebuilt files
                    // again and does not rely on this run's verdicts.
                    progress.watched.remove(&id);
                    (self.show)(Update::Failed(&error.to_string()));
                }
            }
        }
        Ok(())
    }

    /// Returns the exercise with the newest Rust file. In a tie, the first exercise wins.
    fn edited_last(&self, submission: &Submission) -> Option<ExerciseId> {
        let (id, _) = submission
            .folders
            .iter()
            .min_by_key(|(_, folder)| Reverse(files::last_edit(&self.path.join(folder))))?;
        Some(id.clone())
    }
}

impl Progress<'_> {
    /// Makes the newly `saved` submission the current one, and puts each exercise that has changed
    /// at the front of the queue of exercises to grade.
    fn switch_to(&mut self, saved: Submission, catalog: &Catalog) {
        // In reverse, so that exercises which change together are graded in the catalog's order.
        for id in catalog.packages.keys().rev() {
            let has_changed = self.current.exercises.get(id) != saved.exercises.get(id);
            if has_changed {
                self.due.retain(|other| other != id);
                self.due.push_front(id.clone());
            }
        }
        self.current = saved;
    }
}

/// Counts the sources and manifests that are not empty.
fn count_files(submission: &Submission) -> usize {
    let mut count = 0;
    for outcome in submission.exercises.values() {
        if let LoadOutcome::Received(sources) = outcome {
            let texts = sources.files.values().chain(&sources.manifest);
            count += texts.filter(|text| !text.is_empty()).count();
        }
    }
    count
}

//! Watch mode: grades an exercise again whenever its sources change.
//!
//! One exercise runs at a time, and the latest save goes first. The results are a preview: `grade`
//! never reads them, and their scorecards have no overall mark.
//!
//! The student's own tests run after the checks, and the extensions once an exercise is finished.
//! Neither earns points.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{io, mem};

pub use tokio::sync::Notify;
use tokio::sync::watch::{Receiver, Sender, channel};

use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::{GradeError, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::run_results::RunResults;
use moulinette_report::practice;
use moulinette_report::watch::{Overview, Update};
use moulinette_submission::load::{self, LoadLimits, LoadOutcome, Submission};

mod exercise;
mod files;
mod finished;
mod saved;

use exercise::Watched;
use files::Files;
use finished::Finished;
use saved::Saved;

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
    /// The grader.
    pub grader: &'a Grader,
    /// The exercises to watch.
    pub catalog: &'a Catalog,
    /// The extensions of these exercises, from [`Catalog::for_practice`].
    pub practice: &'a Catalog,
    /// The folder of the submission.
    pub path: &'a Path,
    /// The exercises that the user named. If there is only one, the folder may have any name.
    pub named: &'a [ExerciseId],
    /// Whether to read the sources periodically instead of waiting for file events.
    pub poll: bool,
    /// The function that shows each update to the user.
    pub show: &'a dyn Fn(Update<'_>),
    /// Notified when the user asks for the next exercise.
    pub next: &'a Notify,
}

/// An action of the user that changes the exercise to grade.
enum Action {
    Save,
    Next,
}

/// The state of watch mode that lasts from one save to the next.
struct Progress<'a> {
    /// The state of the submission's files that is being graded.
    current: Saved,
    /// The exercises that wait to be graded. The exercise that changed last comes first.
    due: VecDeque<ExerciseId>,
    watched: BTreeMap<ExerciseId, Watched<'a>>,
    /// The state of each exercise's extensions.
    practised: BTreeMap<ExerciseId, Watched<'a>>,
    /// Whether the last grading has found its exercise finished, and the extensions have not run since.
    may_practise: bool,
    /// The results of the last finished run of each exercise.
    results: BTreeMap<ExerciseId, RunResults>,
    finished: Finished<'a>,
    /// The exercise whose grading started last.
    shown: ExerciseId,
    /// Whether `watch` has chosen the exercise, and so goes on if the exercise is finished. After a
    /// save, the student stays with the exercise.
    is_seeking_unfinished: bool,
}

impl<'a> Watch<'a> {
    /// Grades the exercise that was saved last, or else the next unfinished exercise, and then each
    /// exercise that changes. The future runs until it is dropped or fails.
    pub async fn run(&self) -> Result<Infallible, WatchError> {
        // Watch before reading, so that no save is missed.
        let files = Files::watch(self.path, self.poll).map_err(|error| self.events_error(error))?;
        let initial = self.load()?;
        if initial.submission.exercises.is_empty() {
            return Err(self.nothing_to_watch(initial.submission).into());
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
        let reasons = if submission.is_empty {
            submission.notes
        } else {
            vec![msg!("submission-lacks-selection")]
        };
        GradeError::Empty {
            path: self.path.to_owned(),
            reasons,
            names_exercise: !self.named.is_empty(),
        }
    }

    fn load(&self) -> Result<Saved, GradeError> {
        let exercises = self.catalog.exercises();
        let known = &self.catalog.rules.exercises;
        let limits = LoadLimits::default();
        let submission = load::read_quickly(self.path, &exercises, known, self.named, &limits)?;
        Ok(Saved::with_test_files(submission, self.path))
    }

    /// Reads the submission after each save, and sends it to `latest` if its sources have changed.
    async fn load_changes(
        &self,
        mut files: Files,
        latest: &Sender<Saved>,
    ) -> Result<Infallible, WatchError> {
        loop {
            files
                .changed()
                .await
                .map_err(|error| self.events_error(error))?;

            let mut saved = self.load()?;
            // A file that is gone or empty may be in the middle of being replaced by an editor.
            if saved.count_files() < latest.borrow().count_files() {
                tokio::time::sleep(REPLACEMENT_DELAY).await;
                saved = self.load()?;
            }

            if !saved.has_same_files(&latest.borrow()) {
                latest.send_replace(saved);
            }
        }
    }

    /// Grades the submission again after each save, beginning where the student has stopped.
    /// `latest` receives the submission's files whenever they change. Returns only with an error
    /// that no later save can fix.
    async fn grade_changes(&self, mut latest: Receiver<Saved>) -> RunError {
        let initial = latest.borrow_and_update().clone();
        let finished = Finished::recall(self.grader, self.catalog, &initial);
        let last = initial.submission.exercises.keys().next_back().cloned();
        let last_saved = self.find_last_saved(&initial.submission);
        let first = last_saved
            .filter(|id| !finished.ids.contains(id))
            .cloned()
            .or_else(|| finished.next(&initial.submission, last_saved))
            .or(last)
            .expect("there is an exercise");
        let mut progress = Progress {
            due: [first.clone()].into(),
            finished,
            shown: first,
            is_seeking_unfinished: true,
            current: initial,
            watched: BTreeMap::new(),
            practised: BTreeMap::new(),
            may_practise: false,
            results: BTreeMap::new(),
        };

        loop {
            let action = match self.grade_due(&mut progress, &mut latest).await {
                Ok(Some(action)) => action,
                Ok(None) => {
                    self.show_overview(&progress);
                    self.wait_for_action(&mut latest).await
                }
                Err(error) => return error,
            };

            match action {
                Action::Next => progress.go_to_next(),
                Action::Save => {
                    if !progress.due.is_empty() {
                        (self.show)(Update::Cancelled);
                    }
                    let saved = latest.borrow_and_update().clone();
                    progress.switch_to(saved, self.catalog);
                }
            }
        }
    }

    /// Returns the exercise of `submission` with the newest source file. Untouched starters are left
    /// out, because `init` may have added them since.
    fn find_last_saved<'s>(&self, submission: &'s Submission) -> Option<&'s ExerciseId> {
        let mut saves = Vec::new();
        for (id, outcome) in &submission.exercises {
            let LoadOutcome::Received(sources) = outcome else {
                continue;
            };
            if load::is_untouched_starter(&sources.files, &self.catalog.packages[id].exercise) {
                continue;
            }

            let folder = self.path.join(&submission.folders[id]);
            for file in sources.files.keys() {
                if let Ok(time) = folder.join(file).metadata().and_then(|it| it.modified()) {
                    saves.push((time, id));
                }
            }
        }
        saves.into_iter().max().map(|(_, id)| id)
    }

    async fn wait_for_action(&self, latest: &mut Receiver<Saved>) -> Action {
        tokio::select! {
            biased;
            _ = latest.changed() => Action::Save,
            () = self.next.notified() => Action::Next,
        }
    }

    /// Grades the exercises in the queue `progress.due` and shows their results. Stops when the
    /// queue is empty, or returns the user's action that has interrupted the grading. An exercise
    /// that is interrupted stays in the queue. The extensions of the last exercise follow.
    ///
    /// # Errors
    ///
    /// Fails only if the course is broken, because a reference is faulty. Other errors are shown,
    /// and grading goes on.
    async fn grade_due(
        &self,
        progress: &mut Progress<'a>,
        latest: &mut Receiver<Saved>,
    ) -> Result<Option<Action>, RunError> {
        while let Some(id) = progress.due.front().cloned() {
            progress.shown = id.clone();
            let outcome = tokio::select! {
                biased;
                action = self.wait_for_action(latest) => return Ok(Some(action)),
                outcome = self.grade(&id, progress) => outcome,
            };
            progress.due.pop_front();

            if outcome.is_ok() {
                progress.skip_if_finished();
            }
            self.show_error(outcome, &id, &mut progress.watched)?;
        }

        let id = progress.shown.clone();
        let outcome = tokio::select! {
            biased;
            action = self.wait_for_action(latest) => return Ok(Some(action)),
            outcome = self.practise(&id, progress) => outcome,
        };
        self.show_error(outcome, &id, &mut progress.practised)?;
        Ok(None)
    }

    /// Runs the checks of the exercise `id` and then the student's own tests, and shows the results.
    async fn grade(&self, id: &ExerciseId, progress: &mut Progress<'a>) -> Result<(), RunError> {
        let package = &self.catalog.packages[id];
        let submission = &progress.current.submission;
        let exercise = progress
            .watched
            .entry(id.clone())
            .or_insert_with(|| Watched::new(self.grader, package, self.show));
        progress.finished.ids.remove(id);
        progress.may_practise = false;

        (self.show)(Update::Started(id, package.checks.len()));
        let show_failure = |results| {
            let results = BTreeMap::from([(id.clone(), results)]);
            let scorecard = self.grader.preview(self.catalog, submission, &results);
            (self.show)(Update::BeforeBudgets(id, &scorecard));
        };
        let sources = submission.exercises.get(id).cloned();
        let results = exercise.run(sources, &show_failure).await?;

        progress.results.insert(id.clone(), results.clone());
        let scorecard = self
            .grader
            .preview(self.catalog, submission, &progress.results);
        (self.show)(Update::Finished(id, &scorecard));

        let has_compiled = matches!(results, RunResults::Graded { .. });
        if has_compiled && exercise.run_own_tests(&progress.current).await? {
            progress
                .finished
                .add_if_finished(id, &progress.current, &results);
        }
        progress.may_practise = progress.finished.ids.contains(id);
        Ok(())
    }

    /// Runs the checks of the extensions of the exercise `id`, if a grading has just found the
    /// exercise finished, and shows the results.
    async fn practise(&self, id: &ExerciseId, progress: &mut Progress<'a>) -> Result<(), RunError> {
        let may_practise = mem::take(&mut progress.may_practise);
        let Some(package) = self.practice.packages.get(id).filter(|_| may_practise) else {
            return Ok(());
        };
        let submission = &progress.current.submission;

        // The mark stays on the screen meanwhile, so single results are not shown.
        let exercise = progress
            .practised
            .entry(id.clone())
            .or_insert_with(|| Watched::new(self.grader, package, &|_| {}));

        (self.show)(Update::ExtensionsStarted);
        let sources = submission.exercises.get(id).cloned();
        let results = exercise.run(sources, &|_| {}).await?;

        let results = BTreeMap::from([(id.clone(), results)]);
        let mut scorecard = self.grader.preview(self.practice, submission, &results);
        practice::mark(&mut scorecard);

        let sources = progress.current.sources(id);
        (self.show)(Update::Extensions {
            card: &scorecard,
            are_begun: sources.is_some_and(|it| package.has_begun_extensions(&it.files)),
        });
        Ok(())
    }

    /// Shows the error of a run of the exercise `id`, if any. A faulty reference is passed on.
    fn show_error(
        &self,
        outcome: Result<(), RunError>,
        id: &ExerciseId,
        states: &mut BTreeMap<ExerciseId, Watched<'a>>,
    ) -> Result<(), RunError> {
        match outcome {
            Ok(()) => {}
            Err(error @ RunError::Reference { .. }) => return Err(error),
            Err(error) => {
                // Drop the exercise's state, so that the next run validates its prebuilt files again
                // and does not rely on this run's verdicts.
                states.remove(id);
                (self.show)(Update::Failed(&error.to_string()));
            }
        }
        Ok(())
    }

    /// Shows the progress through the selected assignment, or else through the submission.
    fn show_overview(&self, progress: &Progress<'_>) {
        let Progress {
            current,
            shown,
            finished,
            ..
        } = progress;
        let digest = current.sources(shown).map(|it| it.digest().to_hex());
        let current = &current.submission;
        let total = match self.catalog.rules.selected_assignment {
            Some(_) => self.catalog.packages.len(),
            None => current.exercises.len(),
        };
        let folder = current
            .folders
            .get(shown)
            .map_or(shown.as_str(), String::as_str);
        let entry = &self.catalog.packages[shown].exercise.entry;

        (self.show)(Update::Waiting(Overview {
            current: shown,
            file: &Path::new(folder).join(entry),
            digest: digest.as_deref().unwrap_or_default(),
            finished: &finished.ids,
            total,
        }));
    }
}

impl Progress<'_> {
    /// Replaces the queue with the next unfinished exercise, if there is one.
    fn go_to_next(&mut self) {
        self.due = VecDeque::from_iter(
            self.finished
                .next(&self.current.submission, Some(&self.shown)),
        );
        self.is_seeking_unfinished = true;
    }

    fn skip_if_finished(&mut self) {
        if self.is_seeking_unfinished && self.finished.ids.contains(&self.shown) {
            self.go_to_next();
        }
    }

    /// Makes the newly `saved` submission the current one, and puts each exercise that has changed
    /// at the front of the queue of exercises to grade.
    fn switch_to(&mut self, saved: Saved, catalog: &Catalog) {
        // The student has not edited the queued exercise, whose results would bury those of the save.
        if self.is_seeking_unfinished {
            self.due.clear();
        }
        self.is_seeking_unfinished = false;

        // In reverse, so that exercises which change together are graded in the catalog's order.
        for id in catalog.packages.keys().rev() {
            if !self.current.has_same_exercise(&saved, id) {
                self.finished.ids.remove(id);
                self.due.retain(|other| other != id);
                self.due.push_front(id.clone());
            }
        }
        self.current = saved;
    }
}

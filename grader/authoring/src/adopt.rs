//! Turns starter and solution crates into a course. See `docs/courses.md`.
//!
//! 1. `candidates` finds the crates, and `pairing` gives each solution its starter and its tests.
//!    `ids` names the pairs.
//! 2. Each pair becomes a [`NewExercise`]: the files of an exercise, in memory, with narrow
//!    `settings`.
//! 3. `trial` grades the solution and the starter of each new exercise in a temporary course. If
//!    the solution fails a test, `needs` searches for a setting that helps, and the trial is
//!    repeated. If no setting helps, `failures` skips a test that cargo fails too.
//! 4. The exercises that pass their trial become the course. The [`Summary`] says why the other
//!    crates were left out. If the course exists already, `existing` merges the new exercises into
//!    it.
//!
//! A *helper* is a path crate: a local crate that a starter or a solution depends on by path.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use futures_util::stream::{self, StreamExt};

use moulinette_course::Course;
use moulinette_course::files::embedded::Blob;
use moulinette_course::loading::skeleton;
use moulinette_engine::grade::Grader;
use moulinette_model::ids::{CheckId, ExerciseId};

use moulinette_host::scheduler;

mod build_faults;
mod built_solution;
mod candidates;
mod cargo_config;
mod cases;
mod contest;
mod counts;
mod crate_copy;
mod crates;
mod decisions;
mod differences;
mod earlier;
mod empty_starter;
mod error;
mod existing;
mod failures;
mod file_tree;
mod helper_crates;
mod ids;
mod lint_settings;
mod needs;
mod new_exercise;
mod oracle;
mod pairing;
mod partners;
mod private_crates;
mod rename;
mod settings;
mod standalone_manifest;
mod starter_tests;
mod summary;
mod tests_crate;
mod tests_folder;
mod trial;
mod upload_trial;
mod work_in_tests;
mod workspace_data;

use counts::Counts;
pub use error::{
    AdoptError, CrateError, ExistingError, FullMarksCause, HostError, TestsError, TrialError,
};
use existing::Existing;
pub use existing::{RECORD, Update};
use new_exercise::NewExercise;
pub use summary::Summary;
use trial::TrialOutcome;

/// File contents by relative path, with `/` between folders.
pub type Files = BTreeMap<String, Vec<u8>>;

/// The crates to adopt. Each path is a crate, a workspace or a folder with crates at any depth.
#[derive(Debug, Clone, Copy)]
pub struct Inputs<'a> {
    /// The folder of the crates that students start from. If this is `None`, students get empty
    /// crates.
    pub starters: Option<&'a Path>,
    /// The folder of the solution crates.
    pub solutions: &'a Path,
    /// The folder with the tests to grade. If this is `None`, each solution's own tests are graded.
    pub tests: Option<&'a Path>,
    /// Whether tests marked `#[ignore]` are graded.
    pub include_ignored: bool,
    /// The tests that the instructor leaves out, each with its exercise.
    pub skip: &'a [(ExerciseId, CheckId)],
    /// The course in which to add or update the exercises, if it exists already.
    pub course: Option<&'a Path>,
    /// The sources of the runtime crates, such as the judge and the runner, which are embedded in
    /// the program.
    pub runtimes: Blob,
}

/// An adoption in progress. Call [`Self::try_pending`] until [`Self::pending_course`] returns
/// `None`, and then [`Self::finish`].
pub struct Adoption {
    runtimes: Blob,
    /// The exercises that await a trial.
    pending: Vec<NewExercise>,
    /// The exercises that have passed their trial.
    passed: Vec<(NewExercise, Counts)>,
    existing: Existing,
    summary: Summary,
}

impl Adoption {
    /// Begins an adoption: finds the crates of `inputs`, pairs each solution with its starter, and
    /// reads each pair into an exercise that awaits its trial. Builds nothing.
    ///
    /// A pair that is unusable, or that conflicts with an exercise of the existing course, is left
    /// out and noted in the summary.
    pub fn start(inputs: &Inputs<'_>) -> Result<Self, AdoptError> {
        let mut summary = Summary::default();

        let (pairs, mut helpers) = pairing::find(inputs, &mut summary)?;

        let existing = Existing::read(inputs.course, inputs.runtimes)?;

        // Give each pair an ID. An exercise that the course already has keeps its ID.
        let names = existing.keep_names(&pairs, ids::assign(&pairs));

        if let Some((id, _)) = inputs
            .skip
            .iter()
            .find(|(id, _)| names.iter().all(|it| it.id != *id))
        {
            return Err(TestsError::UnknownExercise(id.clone()).into());
        }
        for (pair, name) in pairs.iter().zip(&names).filter(|(it, _)| it.has_starter) {
            helpers
                .exercises
                .insert(pair.starter.dir.clone(), name.id.clone());
        }

        let mut pending = Vec::new();
        let mut refused = BTreeMap::new();
        for (pair, name) in pairs.iter().zip(names) {
            let id = name.id.clone();
            let exercise = NewExercise::new(pair, name, inputs, &mut helpers);

            // A fault in the instructor's files leaves out only this exercise, while any other
            // error ends the adoption.
            match exercise.and_then(|exercise| existing.admit(exercise)) {
                Ok(admitted) => pending.push(admitted),
                Err(error) if error.is_input_fault() => {
                    refused.insert(id, error.to_string());
                    summary.leave_out(pair.starter.label(), error);
                }
                Err(error) => return Err(error),
            }
        }
        earlier::attach(&mut pending, &refused, &mut summary);

        Ok(Self {
            runtimes: inputs.runtimes,
            pending,
            passed: Vec::new(),
            existing,
            summary,
        })
    }

    /// Writes the exercises that await a trial into a temporary course. Returns that course and its
    /// folder, or `None` if no exercise awaits a trial.
    pub fn pending_course(&self) -> Result<Option<(Course, tempfile::TempDir)>, AdoptError> {
        if self.pending.is_empty() {
            return Ok(None);
        }

        let mut files = course_files();
        files.extend(self.existing.trial_files(&self.pending)?);

        let folder = tempfile::tempdir()?;
        write(folder.path(), &files)?;
        let course =
            Course::read(folder.path(), self.runtimes).map_err(HostError::TemporaryCourse)?;
        Ok(Some((course, folder)))
    }

    /// Runs one trial of each pending exercise, several at a time. `grader` must grade the course
    /// from [`Self::pending_course`]. Afterwards each exercise has passed, is left out, or is
    /// pending again with more permissive settings.
    pub async fn try_pending(&mut self, grader: &Grader) -> Result<(), AdoptError> {
        let exercises = std::mem::take(&mut self.pending);
        let trials = exercises.into_iter().map(|mut exercise| async {
            let outcome = trial::run(grader, &mut exercise).await;
            (exercise, outcome)
        });

        let mut finished = stream::iter(trials).buffer_unordered(scheduler::available_cpus());
        while let Some((exercise, outcome)) = finished.next().await {
            match outcome {
                Ok(TrialOutcome::Repeat) => self.pending.push(exercise),
                Ok(TrialOutcome::Passed(counts)) => self.passed.push((exercise, *counts)),
                Err(error) if error.is_input_fault() => {
                    let mut reason = exercise.explain(&error);
                    reason += &self.existing.explain_failure(&exercise)?;
                    self.summary.leave_out(&exercise.label, reason);
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Returns the changes to make to the course, and the summary of the adoption.
    pub fn finish(mut self) -> Result<(Update, Summary), AdoptError> {
        // Leaving out one exercise can be a reason to leave out another.
        while let Some((index, conflict)) = self.find_helper_conflict()? {
            let (exercise, _) = self.passed.remove(index);
            self.summary.leave_out(&exercise.label, conflict);
        }

        let ids = self
            .passed
            .iter()
            .map(|(it, _)| it.name.id.clone())
            .collect();
        for (exercise, _) in &mut self.passed {
            earlier::detach(exercise, &ids);
        }

        let adopted = self.passed.iter().map(|(exercise, _)| exercise);
        let update = Update::new(self.existing, adopted)?;
        for (exercise, counts) in self.passed {
            self.summary.add(&exercise, counts);
        }
        Ok((update, self.summary))
    }

    /// Finds the first exercise in `passed` that would change a path crate which another exercise
    /// of the course also uses. That is a conflict unless the other exercise has passed a trial
    /// too. Returns the index in `passed`, and the conflict.
    fn find_helper_conflict(&self) -> Result<Option<(usize, ExistingError)>, AdoptError> {
        let ids = self
            .passed
            .iter()
            .map(|(exercise, _)| exercise.name.id.clone());
        let passed_ids = ids.collect();

        for (index, (exercise, _)) in self.passed.iter().enumerate() {
            if let Some(conflict) = self.existing.find_helper_conflict(exercise, &passed_ids)? {
                return Ok(Some((index, conflict)));
            }
        }
        Ok(None)
    }
}

/// Writes `files` below `root`.
pub fn write(root: &Path, files: &Files) -> io::Result<()> {
    for (name, bytes) in files {
        crate::written::write(root, name, bytes)?;
    }
    Ok(())
}

/// Returns the `rubrics/course.toml` of a new course. The penalties for warnings and for missing
/// documentation are commented out, since the solutions were not written to avoid them.
fn course_files() -> Files {
    let (path, skeleton_text) = skeleton::COURSE;

    let mut text = String::new();
    for line in skeleton_text.lines() {
        if line.starts_with("warning =") || line.starts_with("missing_docs =") {
            text += "# ";
        }
        text += line;
        text += "\n";
    }
    Files::from([(path.to_owned(), text.into_bytes())])
}

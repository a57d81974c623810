//! Turns starter and solution crates into a course. See `docs/adoption.md`.
//!
//! 1. `candidates` finds the crates, and `pairing` gives each solution its starter and its tests.
//!    `ids` names the pairs.
//! 2. Each pair becomes a [`Draft`]: the files of an exercise, in memory, with narrow `settings`.
//! 3. `trial` grades the drafts in a temporary course, in rounds: a solution that fails for want of
//!    a setting is tried again with it. `needs` finds that setting, or else `failures` skips the
//!    test.
//! 4. The drafts that pass become the course. The [`Summary`] says why the others were left out.
//!    If the course exists, `existing` merges them with the exercises that it has.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use futures_util::stream::{self, StreamExt};

use moulinette_course::embedded::Blob;
use moulinette_course::{Course, skeleton};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_host::scheduler;

mod candidates;
mod cargo_config;
mod cases;
mod crates;
mod differences;
mod draft;
mod empty_starter;
mod existing;
mod failures;
mod file_tree;
mod helper_crates;
mod ids;
mod lint_settings;
mod needs;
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

use draft::Draft;
use existing::Existing;
pub use existing::{RECORD, Update};
pub use summary::Summary;
use trial::{Counts, Trial};

/// File contents by relative path, with `/` between folders.
pub type Files = BTreeMap<String, Vec<u8>>;

/// The crates to adopt. Each path is a crate, a workspace or a folder with crates at any depth.
#[derive(Debug, Clone, Copy)]
pub struct Inputs<'a> {
    /// The crates that students start from. Without them, students get empty crates.
    pub starters: Option<&'a Path>,
    /// The finished crates.
    pub solutions: &'a Path,
    /// The tests to grade, in place of those in the `tests/` of each solution.
    pub tests: Option<&'a Path>,
    /// Whether tests marked `#[ignore]` are graded.
    pub include_ignored: bool,
    /// The course in which to add or update the exercises, if it exists already.
    pub course: Option<&'a Path>,
    /// The program's runtimes, which the course uses.
    pub runtimes: Blob,
}

/// A failure to adopt a course or one of its exercises.
#[derive(Debug, thiserror::Error)]
pub enum AdoptError {
    /// The fault is in the given crates. If it concerns one exercise, only that one is left out.
    #[error("{0}")]
    Input(String),
    /// The host failed.
    #[error("{0}")]
    Host(String),
    /// A file could not be read or written. The message includes its path.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The grader failed.
    #[error(transparent)]
    Run(#[from] RunError),
}

/// An adoption in progress. Call [`Self::try_pending`] until [`Self::pending_course`] returns `None`.
pub struct Adoption {
    runtimes: Blob,
    /// The exercises to try in the next round.
    pending: Vec<Draft>,
    /// The exercises that have passed their trial.
    passed: Vec<(Draft, Counts)>,
    existing: Existing,
    summary: Summary,
}

impl Adoption {
    /// Finds and pairs the crates, and reads each pair into a draft that awaits its trial. Builds
    /// nothing. A pair that is unusable, or that conflicts with an exercise of the existing course,
    /// is left out and noted in the summary.
    pub fn start(inputs: &Inputs<'_>) -> Result<Self, AdoptError> {
        let mut summary = Summary::default();
        // A helper is a local crate that a starter or a solution depends on.
        let (pairs, mut helpers) = pairing::find(inputs, &mut summary)?;
        let mut existing = Existing::read(inputs.course, inputs.runtimes)?;
        summary.has_assignments = existing.has_assignments;
        let names = existing.keep_names(&pairs, ids::assign(&pairs));

        let mut pending = Vec::new();
        for (pair, name) in pairs.iter().zip(names) {
            let draft = Draft::new(pair, name, inputs, &mut helpers);
            match draft.and_then(|draft| existing.admit(draft)) {
                Ok(admitted) => pending.push(admitted),
                Err(AdoptError::Input(reason)) => summary.leave_out(pair.starter.label(), reason),
                Err(error) => return Err(error),
            }
        }

        Ok(Self {
            runtimes: inputs.runtimes,
            pending,
            passed: Vec::new(),
            existing,
            summary,
        })
    }

    /// Returns a course of the exercises that are still to be tried, with the folder that holds it.
    pub fn pending_course(&self) -> Result<Option<(Course, tempfile::TempDir)>, AdoptError> {
        if self.pending.is_empty() {
            return Ok(None);
        }

        let mut files = course_files();
        files.extend(self.existing.trial_files(&self.pending)?);

        let folder = tempfile::tempdir()?;
        write(folder.path(), &files)?;
        let course = Course::read(folder.path(), self.runtimes)
            .map_err(|error| AdoptError::Host(error.to_string()))?;
        Ok(Some((course, folder)))
    }

    /// Grades the pending exercises, several at a time, with a `grader` of
    /// [`Self::pending_course`]. Each is then adopted, left out, or pending again with wider
    /// settings.
    pub async fn try_pending(&mut self, grader: &Grader) -> Result<(), AdoptError> {
        let drafts = std::mem::take(&mut self.pending);
        let trials = drafts.into_iter().map(|mut draft| async {
            let outcome = trial::run(grader, &mut draft).await;
            (draft, outcome)
        });

        let mut finished = stream::iter(trials).buffer_unordered(scheduler::available_cpus());
        while let Some((draft, outcome)) = finished.next().await {
            match outcome {
                Ok(Trial::Repeat) => self.pending.push(draft),
                Ok(Trial::Passed(counts)) => self.passed.push((draft, counts)),
                Err(AdoptError::Input(reason)) => {
                    let reason = draft.explain(reason) + &self.existing.explain_failure(&draft)?;
                    self.summary.leave_out(&draft.label, reason);
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Returns the changes to make to the course, and what became of each crate.
    pub fn finish(mut self) -> Result<(Update, Summary), AdoptError> {
        // Leaving out one exercise can be a reason to leave out another.
        while let Some((index, reason)) = self.find_objection()? {
            let (draft, _) = self.passed.remove(index);
            self.summary.leave_out(&draft.label, reason);
        }

        let update = Update::new(self.existing, self.passed.iter().map(|(draft, _)| draft))?;
        for (draft, counts) in self.passed {
            self.summary.add(&draft, counts);
        }
        Ok((update, self.summary))
    }

    /// Returns the index of a passed exercise that would change another one, and the reason.
    fn find_objection(&self) -> Result<Option<(usize, String)>, AdoptError> {
        let ids = self.passed.iter().map(|(draft, _)| draft.name.id.clone());
        let passed = ids.collect();

        for (index, (draft, _)) in self.passed.iter().enumerate() {
            if let Some(reason) = self.existing.find_objection(draft, &passed)? {
                return Ok(Some((index, reason)));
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

/// Returns the settings of a new course, with the penalties for warnings and documentation
/// commented out.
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

//! Turns starter and solution crates into a course. See `docs/courses.md`.
//!
//! Each pair of crates becomes a [`Draft`] in memory. The drafts are graded in a temporary course,
//! in rounds: a solution that fails for want of a setting is tried again with it.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use futures_util::stream::{self, StreamExt};

use moulinette_course::embedded::Blob;
use moulinette_course::{Course, skeleton};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_host::scheduler;

mod crates;
mod differences;
mod draft;
mod existing;
mod ids;
mod manifest;
mod settings;
mod summary;
mod tests_folder;
mod trial;

use draft::Draft;
use existing::Existing;
pub use existing::has_file;
pub use summary::Summary;
use trial::Trial;

/// File contents by relative path, with `/` between folders.
pub type Files = BTreeMap<String, Vec<u8>>;

/// The crates to adopt. Each path is a crate, a workspace or a folder with crates at any depth.
#[derive(Debug, Clone, Copy)]
pub struct Inputs<'a> {
    /// The crates that students start from.
    pub starters: &'a Path,
    /// The finished crates.
    pub solutions: &'a Path,
    /// The tests to grade, in place of those in the `tests/` of each solution.
    pub tests: Option<&'a Path>,
    /// Whether tests marked `#[ignore]` are graded.
    pub include_ignored: bool,
    /// The course to add the exercises to, if it exists already.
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
    pending: Vec<Draft>,
    files: Files,
    summary: Summary,
}

impl Adoption {
    /// Finds and pairs the crates, and reads their files. Builds nothing.
    pub fn start(inputs: &Inputs<'_>) -> Result<Self, AdoptError> {
        let mut summary = Summary::default();
        let (pairs, mut helpers) = crates::find(inputs, &mut summary)?;
        let (existing, mut pending) = (Existing::read(inputs.course, inputs.runtimes)?, Vec::new());
        for (pair, name) in pairs.iter().zip(ids::assign(&pairs)) {
            match Draft::new(pair, name, inputs, &mut helpers)
                .and_then(|draft| existing.admit(draft))
            {
                Ok(draft) => pending.push(draft),
                Err(AdoptError::Input(reason)) => summary.leave_out(pair.starter.label(), reason),
                Err(error) => return Err(error),
            }
        }
        Ok(Self {
            runtimes: inputs.runtimes,
            pending,
            files: inputs.course.map_or_else(course_files, |_| Files::new()),
            summary,
        })
    }

    /// Returns a course of the exercises that are still to be tried, with the folder that holds it.
    pub fn pending_course(&self) -> Result<Option<(Course, tempfile::TempDir)>, AdoptError> {
        if self.pending.is_empty() {
            return Ok(None);
        }
        let place = tempfile::tempdir()?;
        let mut files = course_files();
        files.extend(self.pending.iter().flat_map(Draft::files));
        write(place.path(), &files)?;
        let course = Course::read(place.path(), self.runtimes)
            .map_err(|error| AdoptError::Host(error.to_string()))?;
        Ok(Some((course, place)))
    }

    /// Grades the pending exercises with a `grader` of [`Self::pending_course`].
    pub async fn try_pending(&mut self, grader: &Grader) -> Result<(), AdoptError> {
        let trials = std::mem::take(&mut self.pending)
            .into_iter()
            .map(|mut draft| async {
                let trial = trial::run(grader, &mut draft).await;
                (draft, trial)
            });
        let mut trials = stream::iter(trials).buffer_unordered(scheduler::available_cpus());
        while let Some((draft, trial)) = trials.next().await {
            match trial {
                Ok(Trial::Repeat) => self.pending.push(draft),
                Ok(Trial::Passed(counts)) => {
                    self.files.extend(draft.files());
                    self.summary.add(&draft, counts);
                }
                Err(AdoptError::Input(reason)) => {
                    self.summary.leave_out(&draft.label, draft.explain(reason))
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Returns the files to add to the course, and what became of each crate.
    pub fn finish(self) -> (Files, Summary) {
        (self.files, self.summary)
    }
}

/// Writes `files` below `root`.
pub fn write(root: &Path, files: &Files) -> io::Result<()> {
    files.iter().try_for_each(|(name, bytes)| {
        let path = root.join(name);
        fs_err::create_dir_all(path.parent().unwrap_or(root))?;
        fs_err::write(path, bytes)
    })
}

/// Returns the settings of a new course, without the penalties for warnings and documentation.
fn course_files() -> Files {
    let (path, text) = skeleton::COURSE;
    let lines = text.lines().map(|line| {
        let is_off = line.starts_with("warning =") || line.starts_with("missing_docs =");
        format!("{}{line}\n", if is_off { "# " } else { "" })
    });
    Files::from([(path.to_owned(), lines.collect::<String>().into_bytes())])
}

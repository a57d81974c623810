//! Finds similar submissions in a class directory, using copydetect. See `docs/class-page.md`.
//!
//! This module writes only below [`SIMILARITY_FOLDER`], so it cannot change a mark.

use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use crate::{Class, SIMILARITY_FOLDER};
use moulinette_course::Course;
use moulinette_course::starters::translation::TranslationError;
use moulinette_model::ids::ExerciseId;

mod copydetect;
mod corpus;
mod pages;

pub use copydetect::ScriptError;
use copydetect::{Comparison, Copydetect};
use corpus::{Author, Corpus};

/// A failure to compare a class. An earlier report is kept.
#[derive(Debug, thiserror::Error)]
pub enum SimilarityError {
    /// Python or copydetect is not installed.
    #[error(
        "cannot run copydetect with `{}`: {error}; install it with `pipx install copydetect==0.5.0`, or put a \
         `python3` that has it on PATH",
        python.display()
    )]
    Missing {
        /// The interpreter that was tried.
        python: PathBuf,
        /// The error from running the interpreter.
        error: ScriptError,
    },
    /// Copydetect failed on one exercise.
    #[error("cannot compare the submissions: copydetect failed on {exercise}: {error}")]
    Failed {
        /// The exercise on which copydetect failed.
        exercise: ExerciseId,
        /// The error from running copydetect.
        error: ScriptError,
    },
    /// A translation of the starter code is invalid.
    #[error("cannot compare the submissions: {0}")]
    Translation(#[from] TranslationError),
    /// The host failed.
    #[error("cannot compare the submissions: {0}")]
    Host(#[from] io::Error),
}

/// The sources of one exercise that were compared for similarity, with the results.
struct Compared {
    corpus: Corpus,
    comparison: Comparison,
}

impl Compared {
    /// Returns each group of authors who handed in identical sources. Sources that are little more
    /// than the starter code are left out.
    fn identical(&self) -> Vec<&[Author]> {
        let mut groups = Vec::new();
        for (number, authors) in self.corpus.authors.iter().enumerate() {
            if authors.len() > 1 && !self.comparison.trivial.contains(&number) {
                groups.push(authors.as_slice());
            }
        }
        groups
    }

    /// Writes an HTML page into `folder` for each of the most similar pairs of solutions.
    fn write_pairs(&self, folder: &Path) -> io::Result<()> {
        for (rank, pair) in self.comparison.pairs.iter().enumerate() {
            let page = pages::pair(&self.corpus, pair)?;
            fs::write(folder.join(pages::pair_file(&self.corpus, rank)), page)?;
        }
        Ok(())
    }

    fn summarize(&self) -> String {
        format!(
            "{}: ranked pairs: {}, groups of identical sources: {}",
            self.corpus.exercise,
            self.comparison.pairs.len(),
            self.identical().len()
        )
    }
}

/// Compares the uploads with each other and with the references, to find copied work, and replaces
/// the class's similarity report. Calls `progress` with a one-line summary of each of the
/// `exercises`.
pub fn write_report(
    class: &Class,
    course: &Course,
    exercises: &[ExerciseId],
    progress: impl Fn(&str),
) -> Result<(), SimilarityError> {
    // The report is built next to its final place, so that a failure leaves the earlier one intact.
    let scratch = tempfile::Builder::new()
        .prefix(".similarity-")
        .tempdir_in(&class.dir)?;

    // Copydetect is the Python tool that finds the matching passages.
    let copydetect = Copydetect::locate(scratch.path())?;
    let sources = scratch.path().join("sources");

    let (corpora, uploads_without_sources) = corpus::collect(class, course, exercises, &sources)?;

    let new_report = scratch.path().join("new");
    fs::create_dir(&new_report)?;
    let mut results = Vec::new();
    for corpus in corpora {
        let comparison = copydetect.compare(&corpus)?;
        let compared = Compared { corpus, comparison };
        compared.write_pairs(&new_report)?;
        progress(&compared.summarize());
        results.push(compared);
    }
    let index = pages::index(&results, &uploads_without_sources, &class.state.time_zone());
    fs::write(new_report.join("index.html"), index)?;

    // The earlier report is deleted with the scratch directory.
    let target = class.dir.join(SIMILARITY_FOLDER);
    if target.exists() {
        fs::rename(&target, scratch.path().join("old"))?;
    }
    fs::rename(new_report, target)?;
    Ok(())
}

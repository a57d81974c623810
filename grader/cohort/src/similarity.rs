//! Finds similar submissions in a class directory, using copydetect. See `docs/cohort.md`.
//!
//! This module writes only below [`SIMILARITY_FOLDER`], so it cannot change a mark.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use crate::disk::ledger::Writer;
use crate::outputs::page::SIMILARITY_PAGE;
use crate::{Class, SIMILARITY_FOLDER};
use moulinette_course::Course;
use moulinette_course::starters::translation::TranslationError;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale;

mod copydetect;
mod corpus;
mod pages;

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
        error: io::Error,
    },
    /// Copydetect failed on one exercise.
    #[error("cannot compare the submissions: copydetect failed on {exercise}: {error}")]
    Failed {
        /// The exercise on which copydetect failed.
        exercise: ExerciseId,
        /// The error from running copydetect.
        error: io::Error,
    },
    /// A translation of the starter code is invalid.
    #[error("cannot compare the submissions: {0}")]
    Translation(#[from] TranslationError),
    /// The host failed.
    #[error("cannot compare the submissions: {0}")]
    Host(#[from] io::Error),
}

/// The HTML pages of a report, by file name.
type Pages = BTreeMap<String, String>;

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

    /// Adds a page to `report` for each of the most similar pairs of solutions.
    fn add_pairs(&self, report: &mut Pages) -> io::Result<()> {
        for (rank, pair) in self.comparison.pairs.iter().enumerate() {
            let page = pages::pair(&self.corpus, pair)?;
            report.insert(pages::pair_file(&self.corpus, rank), page);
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
    let scratch = tempfile::Builder::new()
        .prefix(".similarity-")
        .tempdir_in(&class.dir)?;

    // Copydetect is the Python tool that finds the matching passages.
    let copydetect = Copydetect::locate(scratch.path())?;
    let sources = scratch.path().join("sources");

    let (corpora, uploads_without_sources) = corpus::collect(class, course, exercises, &sources)?;

    // The pages are written last, so that a failed comparison leaves the earlier report intact.
    let language = class.state.language;
    let mut report = Pages::new();
    let mut results = Vec::new();
    for corpus in corpora {
        let comparison = copydetect.compare(&corpus)?;
        let compared = Compared { corpus, comparison };
        locale::with(language, || compared.add_pairs(&mut report))?;
        progress(&compared.summarize());
        results.push(compared);
    }
    let zone = class.state.time_zone();
    let index = locale::with(language, || {
        pages::index(&results, &uploads_without_sources, &zone)
    });
    report.insert(SIMILARITY_PAGE.to_owned(), index);

    let copies = replace_pages(&class.dir.join(SIMILARITY_FOLDER), &report)?;
    if copies > 0 {
        progress(&format!(
            "the earlier pages that you may have edited are now in `{SIMILARITY_FOLDER}/kept`"
        ));
    }
    Ok(())
}

/// Replaces the pages of the earlier report in `folder`, and leaves other files alone. Returns the
/// number of pages that were copied first, because the instructor may have edited them.
fn replace_pages(folder: &Path, report: &Pages) -> io::Result<usize> {
    let planned = report.keys().cloned().collect();
    let is_current =
        |file: &str, old: &[u8]| report.get(file).is_some_and(|it| it.as_bytes() == old);
    let writer = Writer::begin_except(folder, planned, is_current, |_| false)?;

    for (file, page) in report {
        writer.write(file, page.as_bytes())?;
    }

    let copies = writer.backups.len();
    writer.finish()?;
    Ok(copies)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn the_first_report_keeps_no_copy_of_the_placeholder() {
        let class = tempfile::tempdir().unwrap();
        let folder = class.path().join(SIMILARITY_FOLDER);
        crate::outputs::page::write_similarity_placeholder(&folder).unwrap();

        let report = Pages::from([(SIMILARITY_PAGE.into(), "report".into())]);

        assert_eq!(replace_pages(&folder, &report).unwrap(), 0);
    }

    #[test]
    fn a_new_report_removes_only_unedited_pages() {
        let class = tempfile::tempdir().unwrap();
        let folder = class.path().join(SIMILARITY_FOLDER);
        let report =
            |names: &[&str]| Pages::from_iter(names.iter().map(|&it| (it.into(), it.into())));
        let read = |file| fs::read_to_string(folder.join(file)).unwrap();

        replace_pages(&folder, &report(&["lab.1.html", "lab.2.html"])).unwrap();
        fs::write(folder.join("notes.txt"), "mine").unwrap();
        fs::write(folder.join("lab.1.html"), "edited").unwrap();
        let copies = replace_pages(&folder, &report(&["index.html"])).unwrap();

        assert_eq!(copies, 1);
        assert_eq!(read("notes.txt"), "mine");
        assert_eq!(read("kept/1/lab.1.html"), "edited");
        assert!(!folder.join("lab.2.html").exists());
    }
}

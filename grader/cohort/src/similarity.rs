//! Finds similar submissions in a class directory, using copydetect. See `docs/class-page.md`.
//!
//! This module writes only below [`SIMILARITY_FOLDER`], so it cannot change a mark.

use std::io;
use std::path::Path;

use fs_err as fs;

use crate::{Class, SIMILARITY_FOLDER};
use moulinette_course::Course;
use moulinette_model::ids::ExerciseId;

mod copydetect;
mod corpus;
mod pages;

use copydetect::{Comparison, Copydetect};
use corpus::Corpus;

/// A failure to compare a class. An earlier report is kept.
#[derive(Debug, thiserror::Error)]
pub enum SimilarityError {
    /// Python or copydetect is not installed.
    #[error(
        "{0}; install it with `pipx install copydetect==0.5.0`, or name a Python that has it with `--python`"
    )]
    Missing(String),
    /// The host or copydetect failed.
    #[error("cannot compare the submissions: {0}")]
    Host(#[from] io::Error),
}

/// The settings of a comparison.
#[derive(Debug)]
pub struct Options<'a> {
    /// The exercises to compare.
    pub exercises: &'a [ExerciseId],
    /// The maximum number of pairs per exercise.
    pub pairs: u16,
    /// The interpreter that has copydetect; `None` searches `PATH`.
    pub python: Option<&'a Path>,
}

/// The results for one exercise.
struct Compared {
    corpus: Corpus,
    comparison: Comparison,
}

impl Compared {
    /// Returns the authors of each document that has several and is more than the starter code.
    fn identical(&self) -> impl Iterator<Item = &[corpus::Author]> {
        let documents = self.corpus.authors.iter().enumerate();
        documents
            .filter(|(number, authors)| {
                authors.len() > 1 && !self.comparison.trivial.contains(number)
            })
            .map(|(_, authors)| authors.as_slice())
    }
}

/// Compares the uploads with each other and with the references, and replaces the class's
/// similarity report. Calls `progress` with a one-line summary of each exercise.
pub fn write_report(
    class: &Class,
    course: &Course,
    options: &Options<'_>,
    progress: impl Fn(&str),
) -> Result<(), SimilarityError> {
    let scratch = tempfile::Builder::new()
        .prefix(".similarity-")
        .tempdir_in(&class.dir)?;
    let tool = Copydetect::locate(options.python, scratch.path())?;
    let (corpora, unread) = corpus::collect(
        class,
        course,
        options.exercises,
        &scratch.path().join("sources"),
    )?;
    let report = scratch.path().join("new");
    fs::create_dir(&report)?;
    let mut results = Vec::new();
    for corpus in corpora {
        let comparison = tool.compare(&corpus, options.pairs)?;
        for (rank, pair) in comparison.pairs.iter().enumerate() {
            fs::write(
                report.join(pages::pair_file(&corpus, rank)),
                pages::pair(&corpus, pair)?,
            )?;
        }
        let compared = Compared { corpus, comparison };
        let (pairs, identical) = (
            compared.comparison.pairs.len(),
            compared.identical().count(),
        );
        progress(&format!(
            "{}: ranked pairs: {pairs}, groups of identical sources: {identical}",
            compared.corpus.exercise
        ));
        results.push(compared);
    }
    fs::write(
        report.join("index.html"),
        pages::index(&results, &unread, options.pairs),
    )?;
    let target = class.dir.join(SIMILARITY_FOLDER);
    if target.exists() {
        fs::rename(&target, scratch.path().join("old"))?;
    }
    Ok(fs::rename(report, target)?)
}

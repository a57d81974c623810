//! Scores the students whose inputs have changed, and prepares their outputs for a state that is not
//! recorded yet.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::page;
use super::summary::{Summaries, Summary};
use crate::disk::ledger::Ledger;
use crate::disk::staging::Staging;
use crate::disk::storage;
use crate::scoring::entry::{Scorer, stream};
use crate::{CohortError, Outcome, Row, Student, StudentId};
use moulinette_report::class::ClassPage;

/// The results of scoring a class.
#[derive(Default)]
pub(crate) struct Scores {
    pub(crate) marks: BTreeMap<StudentId, Outcome>,
    /// The [detached](Row::detach) lines of grades, in the order of the students.
    pub(crate) rows: Vec<Row<'static>>,
}

/// The next outputs of a class, as far as they come from the students' scorecards.
pub(crate) struct Draft {
    pub(super) page: ClassPage,
    pub(super) staging: Staging,
    /// The digests of the scorecards and reports that are staged, by their paths.
    pub(super) staged: BTreeMap<String, String>,
    /// The paths of the scorecards and reports that are right as they are.
    pub(crate) current: BTreeSet<String>,
}

/// One student's part of a [`Draft`].
struct Prepared<'a> {
    student: &'a Student,
    summary: Summary,
    /// The paths of the student's files that are staged.
    staged: Vec<String>,
}

/// Prepares the outputs of single students.
struct Preparer<'a> {
    scorer: &'a Scorer<'a>,
    summaries: Summaries<'a>,
    ledger: Ledger,
    staging: Staging,
}

impl Scores {
    /// Scores the class of `scorer` without writing anything.
    ///
    /// # Errors
    ///
    /// Fails on a signal, and if stored results or files cannot be read.
    pub(crate) fn compute(scorer: &Scorer<'_>) -> Result<Self, CohortError> {
        let summaries = Summaries::new(scorer);

        let mut scores = Self::default();
        stream(
            &scorer.class.state.students,
            |student| (student, summaries.read_or_score(student)),
            |(student, summary)| -> Result<(), CohortError> {
                scores.add(student, summary?);
                Ok(())
            },
        )?;
        Ok(scores)
    }

    fn add(&mut self, student: &Student, summary: Summary) {
        self.marks.insert(student.id.clone(), summary.outcome);
        self.rows.push(summary.row);
    }
}

impl Draft {
    /// Scores the class of `scorer`, which must be locked, and stages the scorecards and reports that
    /// change. No output is replaced.
    ///
    /// # Errors
    ///
    /// Fails like [`Scores::compute`], and if a file cannot be written.
    pub(crate) fn prepare(scorer: &Scorer<'_>) -> Result<(Scores, Self), CohortError> {
        let class = scorer.class;
        let preparer = Preparer {
            scorer,
            summaries: Summaries::new(scorer),
            ledger: Ledger::read(&class.dir),
            staging: Staging::begin(&class.dir)?,
        };

        let mut scores = Scores::default();
        let mut class_page = ClassPage::default();
        let mut staged = BTreeMap::new();
        let mut current = BTreeSet::new();

        // The first closure runs in parallel, and the second gets its results in order.
        stream(
            &class.state.students,
            |student| preparer.prepare(student),
            |prepared| -> Result<(), CohortError> {
                let mut prepared = prepared?;
                let summary = &mut prepared.summary;
                for file in &prepared.staged {
                    staged.extend(summary.files.remove_entry(file));
                }
                current.extend(summary.files.keys().cloned());

                let row = summary.row.clone().attach(prepared.student);
                page::add(&mut class_page, scorer, &row, summary.results.take());
                scores.add(prepared.student, prepared.summary);
                Ok(())
            },
        )?;
        preparer.summaries.remove_unused()?;

        let draft = Self {
            page: class_page,
            staging: preparer.staging,
            staged,
            current,
        };
        Ok((scores, draft))
    }
}

impl Preparer<'_> {
    /// Returns the summary of `student`. Scores the student if an input has changed, or if one of
    /// their files is not as the stored summary describes it.
    fn prepare<'s>(&self, student: &'s Student) -> Result<Prepared<'s>, CohortError> {
        let has_files = |summary: &Summary| {
            let mut files = summary.files.iter();
            files.all(|(file, digest)| self.is_current(file, digest))
        };

        let mut staged = Vec::new();
        let stage = |file: &str, digest: &str, bytes: &[u8]| -> io::Result<()> {
            if !self.is_current(file, digest) {
                self.staging.add(file, digest, bytes)?;
                staged.push(file.to_owned());
            }
            Ok(())
        };

        let summary = match self.summaries.read(student).filter(has_files) {
            Some(summary) => summary,
            None => self.summaries.renew(student, stage)?,
        };
        Ok(Prepared {
            student,
            summary,
            staged,
        })
    }

    /// Returns whether moulinette wrote the output `file` with this `digest`, and the file still has it.
    fn is_current(&self, file: &str, digest: &str) -> bool {
        let read_digest = || storage::digest_file(&self.scorer.class.dir.join(file));
        self.ledger.is_unedited(file, digest)
            && read_digest().is_ok_and(|found| found.as_deref() == Some(digest))
    }
}

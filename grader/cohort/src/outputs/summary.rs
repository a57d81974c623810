//! Remembers what scoring and rendering gave for each student, so that a run scores only the students
//! whose inputs have changed.

use std::collections::BTreeMap;
use std::io;

use serde::{Deserialize, Serialize};

use crate::disk::memo::Memos;
use crate::disk::storage;
use crate::scoring::entry::{Entry, Inputs, Scorer};
use crate::scoring::review;
use crate::{CohortError, Outcome, Row, Student};
use moulinette_model::{advise, locale};
use moulinette_report::class::Results;

/// The contribution of one student to the state and to the outputs of a class.
#[derive(Serialize, Deserialize)]
pub(crate) struct Summary {
    pub(crate) outcome: Outcome,
    pub(crate) row: Row<'static>,
    /// The student's part of the class page, if there is a scorecard.
    pub(super) results: Option<Results>,
    /// The digests of the student's scorecard and report, by their paths.
    pub(super) files: BTreeMap<String, String>,
}

/// A [`Summary`] as its memo has it, with the inputs that not every reader needs to share.
#[derive(Serialize, Deserialize)]
struct Stored<S> {
    summary: S,
    /// The digest of the catalog.
    catalog: String,
    /// The [`Summaries::advice`] of the run, if the summary advises a command.
    advice: Option<String>,
}

/// The stored summaries of the students of a class.
pub(crate) struct Summaries<'a> {
    scorer: &'a Scorer<'a>,
    inputs: Inputs<'a>,
    memos: Memos,
    /// The digest of the catalog, or `None` if the summaries of any catalog will do.
    catalog: Option<String>,
    /// A command on the class as this run advises it. Its path and options differ between runs.
    advice: String,
}

impl Summary {
    /// Returns the summary of `entry` without the parts that only the outputs need.
    fn of_marks(scorer: &Scorer<'_>, entry: &Entry<'_>) -> Self {
        Self {
            outcome: entry.outcome(scorer.class),
            row: entry.row.clone().detach(),
            results: None,
            files: BTreeMap::new(),
        }
    }
}

impl<'a> Summaries<'a> {
    /// Returns the summaries that hold for the class and the catalog of `scorer`.
    pub(crate) fn new(scorer: &'a Scorer<'a>) -> Self {
        // Only this form of a catalog has all its fields. Another build reads no memo of this one.
        let catalog = storage::digest(format!("{:?}", scorer.catalog).as_bytes());
        Self {
            catalog: Some(catalog),
            ..Self::as_recorded(scorer)
        }
    }

    /// Like [`Self::new`], for a `scorer` whose catalog was restored from the class's materials.
    pub(crate) fn as_recorded(scorer: &'a Scorer<'a>) -> Self {
        let dir = &scorer.class.dir;
        let absolute_dir = scorer.class.absolute_dir();
        Self {
            scorer,
            inputs: Inputs::new(scorer),
            memos: Memos::new(dir, "students"),
            catalog: None,
            advice: advise!("rescore {}", absolute_dir.display()).to_string(),
        }
    }

    /// Returns the stored summary of `student`, unless an input has changed since.
    pub(crate) fn read(&self, student: &Student) -> Option<Summary> {
        // Scoring reports a file that cannot be read, and gives the remedy.
        let inputs = self.inputs.digest(student).ok()?;
        let stored: Stored<Summary> = self.memos.read(student.id.as_str(), &inputs)?;

        let has_catalog = self.catalog.as_ref().is_none_or(|it| *it == stored.catalog);
        let has_advice = stored.advice.is_none_or(|it| it == self.advice);
        (has_catalog && has_advice).then_some(stored.summary)
    }

    /// Returns a summary with the outcome and the row of `student`. Nothing is rendered or written.
    ///
    /// # Errors
    ///
    /// Fails if the student must be scored, and their stored results or files cannot be read.
    pub(crate) fn read_or_score(&self, student: &Student) -> Result<Summary, CohortError> {
        if let Some(summary) = self.read(student) {
            return Ok(summary);
        }
        let entry = review::score(self.scorer, student)?;
        Ok(Summary::of_marks(self.scorer, &entry))
    }

    /// Like [`Self::compute`], and stores the summary.
    pub(super) fn renew(
        &self,
        student: &Student,
        output: impl FnMut(&str, &str, &[u8]) -> io::Result<()>,
    ) -> Result<Summary, CohortError> {
        let inputs = self.inputs.digest(student).ok();
        let summary = self.compute(student, output)?;

        // Another process may have stored results meanwhile, or a due date may have passed.
        if let Some(inputs) = inputs
            && self.inputs.digest(student).is_ok_and(|now| now == inputs)
        {
            self.write(student, &inputs, &summary)?;
        }
        Ok(summary)
    }

    /// Scores `student`, and returns their summary. Calls `output` with the path, the digest and the
    /// contents of their scorecard and of their report.
    ///
    /// # Errors
    ///
    /// Fails if the student's stored results or files cannot be read, or if `output` fails.
    pub(crate) fn compute(
        &self,
        student: &Student,
        mut output: impl FnMut(&str, &str, &[u8]) -> io::Result<()>,
    ) -> Result<Summary, CohortError> {
        let class = self.scorer.class;
        let entry = review::score(self.scorer, student)?;
        let mut summary = Summary::of_marks(self.scorer, &entry);
        let Some(card) = entry.card else {
            return Ok(summary);
        };

        summary.results = Some(locale::with(class.state.language, || Results::of(&card)));
        let json = serde_json::to_vec(&card).map_err(io::Error::from)?;

        // The state does not have the attempt that counts before the marks are recorded.
        let mut reader = student.clone();
        reader.select_attempt(summary.outcome.attempt, &class.state.uploads);
        let html = class.render_report(card, &[&reader], &self.scorer.catalog.rules);

        for (file, bytes) in [
            (student.scorecard_path(), json),
            (student.report_path(), html.into_bytes()),
        ] {
            let digest = storage::digest(&bytes);
            output(&file, &digest, &bytes)?;
            summary.files.insert(file, digest);
        }
        Ok(summary)
    }

    fn write(&self, student: &Student, inputs: &str, summary: &Summary) -> io::Result<()> {
        let class = self.scorer.class;
        for attempt in &student.attempts {
            class.remember_overview(class.state.upload_of(attempt))?;
        }

        // Every advised command starts with the name of the program.
        let has_advice = serde_json::to_string(&summary.row)?.contains("moulinette ");
        let stored = Stored {
            summary,
            catalog: self.catalog.clone().unwrap_or_default(),
            advice: has_advice.then(|| self.advice.clone()),
        };
        self.memos.write(student.id.as_str(), inputs, &stored)
    }

    /// Removes the summaries of the students who have left the class.
    pub(super) fn remove_unused(&self) -> io::Result<()> {
        let students = self.scorer.class.state.students.iter();
        let ids = students.map(|student| student.id.as_str());
        self.memos.retain(&ids.collect())
    }
}

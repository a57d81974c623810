//! Files that carry marks and feedback back into Moodle and Canvas.
//!
//! Both platforms identify rows and columns by their own numbers. An export therefore fills in a
//! CSV file that the instructor has downloaded, here called the LMS's *sheet*, and does not write a
//! new file.
//!
//! In this module, a *mark* is our result and a *grade* is the number in the LMS. A *row* is a
//! student in our `grades.csv`, and a *line* is a student in the sheet of the LMS.

mod canvas;
mod disputes;
mod feedback;
mod history;
mod moodle;
mod online;
mod recipients;
mod refusal;

#[cfg(test)]
pub(super) mod tests;

use std::path::Path;

use super::{CohortError, Remark, RemarkKind, Row, Student, StudentId};

pub use crate::disk::ledger::write_export as write;
pub use canvas::{Gradebook, GradebookError};
pub(super) use disputes::Dispute;
pub use feedback::{Report, write_feedback};
pub use history::History;
pub use moodle::{Worksheet, WorksheetError};
pub(super) use online::read_online_disputes;
pub use online::{Decision, SentGrades, ShownGrade};

/// The name under which the history of the grades sent through Moodle's web services is stored.
const SERVICES: &str = "moodle-grades";

/// The name of the filled copy of Moodle's worksheet.
pub const WORKSHEET: &str = "moodle-worksheet.csv";
/// The name of the filled copy of Canvas's gradebook.
pub const GRADEBOOK: &str = "canvas-gradebook.csv";
/// The name of the zip of reports that Moodle imports as feedback files.
pub const FEEDBACK: &str = "moodle-feedback.zip";

/// A kind of mark that is not exported unless the instructor asks for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum, derive_more::Display)]
#[display(rename_all = "lowercase")]
pub enum Withheld {
    /// Provisional marks, at their lower bound
    Provisional,
    /// Marks of files that were uploaded to Moodle, but not submitted; accepts that remark
    Unsubmitted,
    /// Marks of work on whose lateness Moodle and the course disagree; accepts that remark
    Late,
    /// Marks whose grade was cleared in the LMS, or conflicts with a grade there
    Overwrite,
}

impl Withheld {
    /// Returns the kind of remark that exporting such marks accepts.
    pub fn concern(self) -> Option<RemarkKind> {
        match self {
            Self::Unsubmitted => Some(RemarkKind::Unsubmitted),
            Self::Late => Some(RemarkKind::Late),
            Self::Provisional | Self::Overwrite => None,
        }
    }
}

/// The CSV files from the LMS that a run will fill in with grades. The files are compared with the
/// marks before the class's outputs are written, so that the outputs can list the conflicts.
#[derive(Debug, Clone, Default)]
pub struct Review {
    /// Moodle's worksheet, if one is given.
    pub worksheet: Option<Worksheet>,
    /// Canvas's gradebook, if one is given.
    pub gradebook: Option<Gradebook>,
    /// The kinds of marks that are exported although they are normally withheld.
    pub allowed: Vec<Withheld>,
}

impl Review {
    /// Returns the dispute, if any, of each of `students` whom Moodle's worksheet lists. The times
    /// are those that the worksheet shows, read as UTC.
    pub(super) fn list_worksheet_disputes(
        &self,
        students: &[&Student],
    ) -> Vec<(StudentId, Option<Dispute>)> {
        match &self.worksheet {
            Some(worksheet) => worksheet.table.list_disputes(students),
            None => Vec::new(),
        }
    }

    /// Returns those of `students` whose work Moodle's worksheet shows as late.
    pub(super) fn list_late<'s>(&self, students: &[&'s Student]) -> Vec<&'s Student> {
        match &self.worksheet {
            Some(worksheet) => worksheet.table.list_late(students),
            None => Vec::new(),
        }
    }

    /// Returns a remark for each student whose mark conflicts with the LMS and is not exported.
    /// Each remark comes with the index of the student in `rows`.
    pub(super) fn remarks(&self, rows: &[Row<'_>]) -> Vec<(usize, Remark)> {
        let mut remarks = Vec::new();
        if let Some(worksheet) = &self.worksheet {
            remarks.extend(worksheet.recipients(rows, &self.allowed).conflicts(rows));
        }
        if let Some(gradebook) = &self.gradebook {
            remarks.extend(gradebook.recipients(rows, &self.allowed).conflicts(rows));
        }
        remarks
    }
}

/// Reads the disputes that earlier exports of the class in `dir` have recorded. A dispute is a
/// grade that a teacher gave in the LMS, and that differs from our mark.
///
/// If `review` has a newly downloaded CSV file from an LMS, the old disputes with that LMS are left
/// out, because the new file shows the current grades.
pub(super) fn read_disputes(
    dir: &Path,
    review: Option<&Review>,
) -> Result<Vec<Dispute>, CohortError> {
    let mut files = vec![SERVICES];
    if review.is_none_or(|review| review.worksheet.is_none()) {
        files.push(WORKSHEET);
    }
    if review.is_none_or(|review| review.gradebook.is_none()) {
        files.push(GRADEBOOK);
    }

    let mut disputes = Vec::new();
    for file in files {
        if let Some(history) = History::read(dir, file)? {
            disputes.extend(history.into_disputes());
        }
    }
    Ok(disputes)
}

/// A CSV file from an LMS with our grades filled in, ready to be imported into the LMS.
#[derive(Debug)]
pub struct Filled {
    /// The file's contents.
    pub csv: Vec<u8>,
    /// The number of grades entered.
    pub grades: usize,
    /// The number of marks that are not entered, because the LMS already has that grade.
    pub unchanged: usize,
    /// The history of exports, including this export. Save the history before writing `csv`.
    pub history: History,
    /// A line of text for each student who needs the instructor's attention.
    pub warnings: Vec<String>,
    /// Instructions for the import.
    pub advice: Vec<&'static str>,
}

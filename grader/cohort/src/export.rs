//! Files that carry marks and feedback back into Moodle and Canvas.
//!
//! Both platforms identify rows and columns by their own numbers, so the instructor's downloaded
//! sheet is filled in rather than a new one written.

mod canvas;
mod disputes;
mod feedback;
mod history;
mod moodle;
mod recipients;

#[cfg(test)]
pub(super) mod tests;

use super::{Attention, Row};

pub use super::ledger::write_export as write;
pub use canvas::{Gradebook, GradebookError};
pub(super) use disputes::Dispute;
pub use feedback::{Report, write_feedback};
pub use history::History;
pub use moodle::{Worksheet, WorksheetError};

/// The name of the filled copy of Moodle's worksheet.
pub const WORKSHEET: &str = "moodle-worksheet.csv";
/// The name of the filled copy of Canvas's gradebook.
pub const GRADEBOOK: &str = "canvas-gradebook.csv";

/// A kind of mark that is not exported unless the instructor asks for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum, derive_more::Display)]
#[display(rename_all = "lowercase")]
pub enum Withheld {
    /// Provisional marks, at their lower bound
    Provisional,
    /// Marks of drafts that were not submitted in Moodle
    Drafts,
    /// Marks of work that is late by the course's due date, but on time in Moodle
    Late,
    /// Marks that would replace a grade which was given in the LMS
    Overwrite,
}

/// The sheets that a run fills in, for finding conflicts before its outputs are written.
#[derive(Debug, Clone)]
pub struct Review {
    /// Moodle's worksheet, if one is given.
    pub worksheet: Option<Worksheet>,
    /// Canvas's gradebook, if one is given.
    pub gradebook: Option<Gradebook>,
    /// The kinds of marks that are exported although they are normally withheld.
    pub allowed: Vec<Withheld>,
}

impl Review {
    /// Returns a remark for each of `rows`, by index, whose mark the LMS keeps out.
    pub(super) fn remarks(&self, rows: &[Row<'_>]) -> Vec<(usize, Attention)> {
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

/// A sheet that is ready to upload.
#[derive(Debug)]
pub struct Filled {
    /// The file's contents.
    pub csv: Vec<u8>,
    /// The number of grades entered.
    pub grades: usize,
    /// The number of marks that the LMS has already.
    pub unchanged: usize,
    /// The history with this export, to be saved before the file.
    pub history: History,
    /// Students that need the instructor's attention.
    pub warnings: Vec<String>,
    /// Instructions for the import.
    pub advice: Vec<&'static str>,
}

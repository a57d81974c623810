//! Files that carry marks and feedback back into Moodle and Canvas.
//!
//! Both platforms identify rows and columns by their own numbers, so the instructor's downloaded
//! sheet is filled in rather than a new one written.

mod canvas;
mod feedback;
mod moodle;
mod recipients;

#[cfg(test)]
pub(super) mod tests;

pub use super::ledger::write_export as write;
pub use canvas::{Gradebook, GradebookError};
pub use feedback::{Report, write_feedback};
pub use moodle::{Worksheet, WorksheetError};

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
}

/// A sheet that is ready to upload.
#[derive(Debug)]
pub struct Filled {
    /// The file's contents.
    pub csv: Vec<u8>,
    /// The number of grades entered.
    pub grades: usize,
    /// Students that need the instructor's attention.
    pub warnings: Vec<String>,
    /// Instructions for the import.
    pub advice: Vec<&'static str>,
}

//! Grades a whole class into a class directory. See `docs/cohort.md`.
//!
//! Grading stores only raw results ([`Class`]). [`write_outputs`] derives everything else from
//! them, so marks can be recomputed without compiling.

use std::io;

mod attention;
mod class;
mod entry;
pub mod export;
mod grades;
mod heading;
mod input;
mod intake;
mod local;
mod matching;
mod merge;
mod moodle;
mod outputs;
mod page;
mod rescore;
mod roster;
mod sheet;
mod slurm;
mod student;
mod time;

pub use attention::{Attention, Concern};
pub use class::{Class, Manifest, Record, Settings};
pub use entry::{Entry, Row, Status};
pub use grades::safe_cell;
pub use input::{Author, Found, Input};
pub use intake::random_seed;
pub use local::{Completion, Partition};
pub use outputs::write_outputs;
pub use page::SIMILARITY_FOLDER;
pub use rescore::Adjustments;
pub use roster::{Roster, RosterFiles, write_suggestions};
pub use slurm::Slurm;
pub use student::{Attempt, Platform, Student, StudentId, Upload};

/// The reason recorded for an upload that made the grader panic.
const PANICKED: &str = "moulinette failed on this upload; please report this as a bug";

/// A failure that concerns the whole class.
#[derive(Debug, thiserror::Error)]
pub enum CohortError {
    /// A file or option given by the user is wrong.
    #[error("{0}")]
    Input(String),
    /// The host failed, for example because the disk is full.
    #[error("{0}; finished work is kept, so fix this and run the same command again")]
    Host(#[from] io::Error),
}

//! Grades a whole class into a class directory. See `docs/cohort.md`.
//!
//! A class stores the sources and raw results of every upload, and a [`Manifest`] with everything
//! else that marks depend on. All outputs derive from these, so marks can be recomputed without
//! compiling. Every change goes through an [`Update`].

use std::io;

mod adjustments;
mod announce;
mod attempts;
mod attention;
mod changes;
mod class;
mod download;
mod entry;
pub mod export;
mod grades;
mod hand_marks;
mod heading;
pub mod history;
mod input;
mod ledger;
mod local;
mod matching;
mod merge;
mod moodle;
mod outputs;
mod page;
mod renumbering;
mod review;
mod roster;
mod rubrics;
mod sheet;
pub mod similarity;
mod slurm;
mod state;
mod storage;
mod student;
mod term;
mod time;
mod update;

#[cfg(test)]
mod model_test;

pub use attention::{Attention, Concern};
pub use class::{Class, Record, state_numbers};
pub use download::{Download, random_seed};
pub use entry::{Row, Status};
pub use grades::safe_cell;
pub use input::{Author, Found, Input};
pub use local::{Completion, Partition};
pub use outputs::Published;
pub use page::SIMILARITY_FOLDER;
pub use review::AttentionList;
pub use roster::{Roster, RosterFiles, write_suggestions};
pub use slurm::Slurm;
pub use state::{Manifest, Outcome, Revision, Settings};
pub use student::{Attempt, Platform, Student, StudentId, Upload};
pub use term::{Term, Totals};
pub use update::Update;

/// The reason recorded for an upload that made the grader panic.
const PANICKED: &str = "moulinette failed on this upload; please report this as a bug";

/// A failure that concerns the whole class.
#[derive(Debug, thiserror::Error)]
pub enum CohortError {
    /// A file or option given by the user is wrong.
    #[error("{0}")]
    Input(String),
    /// Stored data is damaged or missing. Nothing was deleted.
    #[error("{0}")]
    Stored(String),
    /// The host failed, for example because the disk is full.
    #[error("{0}; finished work is kept, so fix this and run the same command again")]
    Host(#[from] io::Error),
}

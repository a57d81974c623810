//! Grades a whole class: from an LMS download and a roster to marks, reports and gradebooks.
//!
//! Everything about one assignment is kept in a *class directory*, a [`Class`]. It stores the
//! sources and raw results of every upload, and a [`ClassState`] with everything else that marks
//! depend on. All outputs derive from these, so marks can be recomputed without compiling.
//! `docs/class-reference.md` describes the same from an instructor's point of view.
//!
//! # Where to start
//!
//! Read `state.rs` and `student.rs` for the data, then `update.rs`: every change to a class goes
//! through an [`Update`]. A run of the command `cohort` takes these steps:
//!
//! | Step | Entry point | Modules |
//! |---|---|---|
//! | Read the download and the roster | [`Input`], [`Roster`] | `input`, `roster`, `roster_files` |
//! | Decide whose uploads are whose | [`ClassState::take_in`] | `download`, `matching`, `attempts` |
//! | Take over the instructor's files | [`Update::prepare`] | `rubrics`, `adjustments`, `hand_marks`, [`marking`], `judgement`, `changes` |
//! | Grade the new uploads | [`Class::grade`], [`Slurm`] | `local`, `slurm` |
//! | Score the class and record its marks | [`Update::finish`] | `entry`, `announce`, [`history`] |
//! | Write the outputs | [`Published`] | `outputs`, `grades`, `page`, `review` |
//!
//! The command `sync` takes the same steps for a few students at a time: see [`synced`].
//!
//! Three parts only read graded classes: [`export`] fills in the files that an LMS imports,
//! [`Term`] combines several assignments, and [`similarity`] looks for copied work.

use std::io;

use moulinette_course::catalog::Invalid;

mod adjustments;
mod announce;
mod applied_course;
mod attempts;
mod attention;
mod change;
mod changes;
mod class;
mod course_link;
mod download;
mod enrolment;
mod entry;
mod exercises;
pub mod export;
pub mod extra_crates;
mod files;
pub mod folder;
mod found;
mod grades;
mod hand_marks;
mod heading;
pub mod history;
mod input;
mod judged_work;
mod judgement;
mod layout;
mod ledger;
mod local;
mod manual_criterion;
mod marker_files;
pub mod marking;
mod matching;
mod materials;
mod moodle;
mod outputs;
mod page;
mod renumbering;
mod review;
mod roster;
mod roster_files;
mod rubrics;
mod sheet;
pub mod similarity;
mod slurm;
mod so_far;
mod state;
mod status;
mod storage;
mod student;
mod sync_reports;
pub mod synced;
mod teachers_grades;
mod term;
mod time;
mod update;
mod work;

#[cfg(test)]
mod model_test;

pub use attention::{Attention, Concern};
pub use class::{Class, Record, state_numbers};
pub use course_link::CourseLink;
pub use download::{Download, MIN_PRIVATE_SEED, random_seed};
pub use entry::Row;
pub use found::{Author, Found, Platform, Stamp};
pub use input::Input;
pub use local::{Completion, InvalidPartition, Partition};
pub use materials::Materials;
pub use moodle::Stage;
pub use outputs::Published;
pub use page::SIMILARITY_FOLDER;
pub use review::AttentionList;
pub use roster::Roster;
pub use roster_files::RosterFiles;
pub use rubrics::Rubrics;
pub use sheet::safe_cell;
pub use slurm::Slurm;
pub use so_far::{AdjustmentEdit, MarkSoFar, ScoreSoFar};
pub use state::{ClassState, Outcome, Revision, Settings};
pub use status::Status;
pub use student::{Attempt, Student, StudentId, Upload};
pub use sync_reports::Reports;
pub use term::{Term, Totals};
pub use update::{News, Update};

/// The reason that is recorded for an upload that made the grader panic.
const PANICKED: &str = "moulinette failed on this upload; please report this as a bug";

/// A failure that concerns the whole class. Each variant wraps the errors of one topic.
#[derive(Debug, thiserror::Error)]
pub enum CohortError {
    /// An argument names a class, a state or a student that cannot be used.
    #[error(transparent)]
    Class(#[from] class::ClassError),
    /// The download cannot be read.
    #[error(transparent)]
    Download(#[from] input::DownloadError),
    /// The roster or the Moodle worksheet cannot be read.
    #[error(transparent)]
    Roster(#[from] roster_files::RosterFileError),
    /// The input of a run does not fit the class.
    #[error(transparent)]
    Update(#[from] update::UpdateError),
    /// `adjustments.toml` is invalid.
    #[error(transparent)]
    Adjustments(#[from] adjustments::AdjustmentsError),
    /// `hand-marks.csv` is invalid.
    #[error(transparent)]
    HandMarks(#[from] hand_marks::InvalidSheet),
    /// A marker's request is invalid.
    #[error(transparent)]
    Marking(#[from] marking::RequestError),
    /// A rubric in `applied-rubrics/` is invalid.
    #[error(transparent)]
    Rubrics(#[from] Invalid),
    /// The classes and files of a term do not fit together.
    #[error(transparent)]
    Term(#[from] term::TermError),
    /// A stored file is damaged or missing. Nothing was deleted.
    #[error(transparent)]
    Storage(#[from] storage::StorageError),
    /// Results that existed earlier are gone.
    #[error(transparent)]
    Results(#[from] class::ResultsError),
    /// The host failed, for example because the disk is full.
    #[error("{0}; finished work is kept, so fix this and run the same command again")]
    Host(#[from] io::Error),
}

impl CohortError {
    /// Returns whether the cause is a file or an option that the user gave. The other causes are
    /// the stored data and the host.
    pub fn is_invalid_input(&self) -> bool {
        !matches!(self, Self::Storage(_) | Self::Results(_) | Self::Host(_))
    }
}

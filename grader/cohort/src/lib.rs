//! Grades a whole class: from an LMS download and a roster to marks, reports and gradebooks.
//!
//! Everything about one assignment is kept in a *class directory*, a [`Class`]. It stores the
//! sources and raw results of every upload, and a [`ClassState`] with everything else that marks
//! depend on. All outputs derive from these, so marks can be recomputed without compiling.
//! `docs/class-reference.md` describes the same from an instructor's point of view.
//!
//! # Where to start
//!
//! The modules lead from uploads to exported marks. Each uses only the modules above it.
//!
//! | Module | Job | Entry point |
//! |---|---|---|
//! | `uploads` | Read a download and a roster, and match them | [`Input`], [`Roster`] |
//! | [`class`] | Store the uploads, the state and its history | [`ClassState::take_in`] |
//! | [`grading`] | Grade the new uploads | [`Class::grade`], [`Slurm`] |
//! | [`decisions`] | Read adjustments and hand marks | [`decisions::marking`] |
//! | `scoring` | Compute each student's mark | [`Row`] |
//! | [`export`] | Fill in the files that an LMS imports | [`export::Worksheet`] |
//! | `outputs` | Write reports, `grades.csv` and the class page | [`Published`] |
//!
//! Every change to a class goes through an [`Update`], so read `update.rs` first. The command
//! `sync` takes the same steps for a few students at a time: see [`class::synced`].
//!
//! [`similarity`] and [`term`] only read graded classes. The first looks for copied work, and the
//! second computes the totals of a folder of classes.
//!
//! Sources and results are stored under digests, so a copy of `class.json` is a complete earlier
//! state. Restoring a state must not undo the places of the course and the rubrics, the exported
//! grades or the assistants' links, so these are stored beside the states.

use std::io;

use moulinette_course::catalog::Invalid;

pub mod class;
pub mod decisions;
mod disk;
pub mod export;
pub mod grading;
mod outputs;
mod remark;
mod scoring;
pub mod similarity;
mod spelling;
pub mod term;
mod update;
mod uploads;

#[cfg(test)]
mod model_test;

pub use class::folder_link::FolderLink;
pub use class::intake::{Download, MIN_PRIVATE_SEED, random_seed};
pub use class::materials::{Materials, PresentCourse, StoredScoring};
pub use class::rubrics::Rubrics;
pub use class::state::{ClassState, Outcome, Revision, Settings};
pub use class::status::Status;
pub use class::{Class, Record, state_numbers};
pub use disk::sheet::escape_cell;
pub use grading::local::Completion;
pub use grading::slurm::Slurm;
pub use outputs::Published;
pub use outputs::lookup::read_output;
pub use outputs::page::SIMILARITY_FOLDER;
pub use outputs::sync_reports::Reports;
pub use remark::{Remark, RemarkKind};
pub use scoring::entry::Row;
pub use scoring::review::{Listing, RemarkList};
pub use scoring::so_far::{AdjustmentEdit, MarkSoFar, ScoreSoFar};
pub use update::{News, Proposal, Prospect, RemarkFilter, Returns, Stop, Update, WaitingEdit};
pub use uploads::found::{Author, Found, Platform, Stamp};
pub use uploads::git::Collector;
pub use uploads::input::Input;
pub use uploads::roster::Roster;
pub use uploads::roster_files::RosterFiles;
pub use uploads::student::{Attempt, MoodlePenalty, Student, StudentId, Upload};
pub use uploads::worksheet_wording::Stage;

/// A failure that concerns the whole class. Each variant wraps the errors of one topic.
#[derive(Debug, thiserror::Error)]
pub enum CohortError {
    /// An argument names a class, a state or a student that cannot be used.
    #[error(transparent)]
    Class(#[from] class::ClassError),
    /// The download cannot be read.
    #[error(transparent)]
    Download(#[from] uploads::input::DownloadError),
    /// The roster or the Moodle worksheet cannot be read.
    #[error(transparent)]
    Roster(#[from] uploads::roster_files::RosterFileError),
    /// The input of a run does not fit the class.
    #[error(transparent)]
    Update(#[from] update::UpdateError),
    /// `adjustments.toml` is invalid.
    #[error(transparent)]
    Adjustments(#[from] decisions::adjustments::AdjustmentsError),
    /// A marker's request is invalid.
    #[error(transparent)]
    Marking(#[from] decisions::marking::RequestError),
    /// A recorded rubric is invalid.
    #[error(transparent)]
    Rubrics(#[from] Invalid),
    /// A stored file is damaged or missing. Nothing was deleted.
    #[error(transparent)]
    Storage(#[from] disk::storage::StorageError),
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

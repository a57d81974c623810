//! A *synced* class, which `sync` fills from Moodle's web services in place of downloads and
//! rosters.
//!
//! The services identify students and groups by number, so nothing is matched by name. This module
//! has the class's side, and the crate `moulinette-moodle` talks to Moodle.
//!
//! - [`Class::store_submitted`] copies an upload into the class.
//! - [`Update::follow_moodle`](crate::Update::follow_moodle) records uploads and [`Participant`]s.
//! - [`Reports`] renders what students get.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::path::Path;

use jiff::{RoundMode, SignedDuration, Timestamp};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::disk::storage::{self, Remedy};
use crate::uploads::found::Stamp;
use crate::uploads::roster::Line;
use crate::uploads::worksheet_wording::{Stage, Status};
use crate::{Attempt, MoodlePenalty, Roster, Student, StudentId, Upload};
use crate::{Author, Class, ClassState, CohortError, Found, Input, Platform, Remark, RemarkKind};
use moulinette_course::catalog::Catalog;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_submission::load::Submission;

/// The file in which `sync` remembers its assignment, and what it has sent.
const MEMORY: &str = ".moodle.json";

/// The file whose lock lets only one process at a time talk to Moodle about a class.
const LOCK: &str = ".moodle.lock";

/// A student of an assignment, as Moodle's web services describe the student.
#[derive(Debug, Clone, Default)]
pub struct Participant {
    /// Moodle's ID of the user, which is the same in all assignments.
    pub user: u64,
    /// The participant number, while blind marking hides the student's identity.
    pub anonymous_number: Option<u64>,
    /// The full name, or empty under blind marking.
    pub name: String,
    /// The email address, or empty if Moodle does not show it.
    pub email: String,
    /// The name of the student's group, or empty unless the work is handed in by groups.
    pub team: String,
    /// The [`Stamp::owner`] of the student's uploads.
    pub owner: String,
    /// The status of the latest attempt.
    pub stage: Stage,
    /// The student's due date in Moodle, if it is later than the course's.
    pub due: Option<Timestamp>,
    /// The latest due date of the student and of any teammate, in Moodle or in the course.
    pub last_due: Option<Timestamp>,
    /// Whether the latest upload was saved after the due date, but has only older files.
    pub has_early_files: bool,
    /// The time by which the latest upload missed Moodle's due date, if it did.
    pub delay: Option<SignedDuration>,
    /// The reason why the student's mark cannot be trusted yet, with its remedy.
    pub doubt: Option<Message>,
    /// The reason why the latest attempt must not get a grade, with its remedy.
    pub grading_obstacle: Option<Message>,
    /// Moodle's own late penalty, if the student may get that penalty.
    pub penalty: Option<MoodlePenalty>,
    /// Whether Moodle has a grade for the student, on any attempt.
    pub has_grade: bool,
}

impl Participant {
    /// Returns the ID that the student gets in a new class.
    pub fn new_id(&self) -> StudentId {
        match self.anonymous_number {
            Some(number) => StudentId::new(&number.to_string()),
            None => StudentId::new(&format!("user-{}", self.user)),
        }
    }

    /// Returns the student's line in the roster. The student keeps the ID of an `earlier` line,
    /// because hand marks and adjustments refer to the ID.
    pub(crate) fn to_line(&self, earlier: Option<&Line>) -> Line {
        let mut student = Student {
            id: self.new_id(),
            name: self.name.clone(),
            email: self.email.clone(),
            team: self.team.clone(),
            on_roster: true,
            last_due: self.last_due,
            has_early_files: self.has_early_files,
            moodle_penalty: self.penalty,
            ..Student::default()
        };

        if let Some(earlier) = earlier {
            student.id = earlier.student.id.clone();
            student.lms_id.clone_from(&earlier.student.lms_id);
            student.lms_platform = earlier.student.lms_platform;
        } else if self.anonymous_number.is_some() {
            student.lms_id = student.id.to_string();
            student.lms_platform = Platform::Moodle;
        }
        if self.anonymous_number.is_none() {
            student.identifiers.push(self.new_id().to_string());
        }

        if let Some(doubt) = &self.doubt {
            student.hold_back(doubt.clone());
        } else if self.stage == Stage::Unsubmitted {
            let text = msg!("remark-later-draft");
            let remark = Remark::new(RemarkKind::Unsubmitted, text);
            student.attention.push(remark);
        } else if let Some(obstacle) = &self.grading_obstacle
            && !self.has_grade
        {
            let remark = Remark::new(RemarkKind::Attempts, obstacle.clone());
            student.attention.push(remark);
        }

        let status = Status {
            stage: self.stage,
            due: self.due,
            late: self.delay.map(|delay| (delay, delay)),
            ..Status::default()
        };
        Line {
            student,
            upload: self.owner.clone(),
            repository: String::new(),
            group: String::new(),
            moodle: Some(status),
            moodle_user: Some(self.user),
            group_change: None,
            as_written: None,
        }
    }
}

impl Student {
    /// Holds the student's mark, for this `reason`.
    pub(crate) fn hold_back(&mut self, reason: Message) {
        let remark = Remark::new(RemarkKind::Conflict, reason);
        if !self.attention.contains(&remark) {
            self.attention.push(remark);
        }
    }
}

impl ClassState {
    /// Makes this new class a synced class, which has no students yet.
    pub fn start_syncing(&mut self) {
        self.platform = Platform::Moodle;
        self.roster = Some(Roster {
            is_synced: true,
            ..Roster::default()
        });
    }

    /// Returns whether `sync` created the class.
    pub fn is_synced(&self) -> bool {
        self.roster.as_ref().is_some_and(|roster| roster.is_synced)
    }

    /// Returns the time by which an upload that was `submitted_at` is late or on time. A synced
    /// class goes by the minute, as Moodle's worksheet does.
    pub(crate) fn counted_time(&self, submitted_at: Timestamp) -> Timestamp {
        if !self.is_synced() {
            return submitted_at;
        }
        dates::round_to_minute(submitted_at, RoundMode::Floor)
    }

    /// Returns the ID of the student who is the Moodle user with the ID `user`.
    pub fn id_of_user(&self, user: u64) -> Option<&StudentId> {
        let mut lines = self.roster.as_ref()?.lines.iter();
        let line = lines.find(|line| line.moodle_user == Some(user))?;
        Some(&line.student.id)
    }

    /// Returns whether `attempt` counts only if the instructor accepts it: the upload is past the
    /// student's due date, and its author may have seen somebody's final report.
    pub(crate) fn needs_acceptance(&self, student: &Student, attempt: &Attempt) -> bool {
        let latest_safe_time = self.first_final_report.max(student.last_due);
        self.first_final_report.is_some() && attempt.submitted_at > latest_safe_time
    }

    /// Returns the uploads that need not be fetched again.
    ///
    /// An upload is fetched again if it was stored before one of `exercises` was added. So is the
    /// upload of a held student if part of it was passed over, since this version may find more
    /// work. A student with a mark is left out, because nobody previews what `sync` finds.
    pub fn list_complete_uploads(&self, exercises: &[ExerciseId]) -> Vec<&Upload> {
        let mut held = BTreeSet::new();
        for student in &self.students {
            let outcome = self.marks.get(&student.id);
            let is_held = outcome.is_some_and(|it| it.status == crate::Status::Held);
            if is_held {
                held.extend(student.attempts.iter().map(|attempt| attempt.upload));
            }
        }

        let mut complete = Vec::new();
        for (index, upload) in self.uploads.iter().enumerate() {
            let may_hide_work =
                held.contains(&index) && self.passed_over.contains_key(&upload.name);
            let lacks_exercise = upload.unread(exercises.iter()).is_some();
            if !may_hide_work && !lacks_exercise {
                complete.push(upload);
            }
        }
        complete
    }

    /// Returns the ID of each student of a synced class, by Moodle's ID of the user.
    pub fn ids_by_user(&self) -> BTreeMap<u64, &StudentId> {
        let mut ids = BTreeMap::new();
        for line in self.roster.iter().flat_map(|roster| &roster.lines) {
            if let Some(user) = line.moodle_user {
                ids.insert(user, &line.student.id);
            }
        }
        ids
    }
}

impl Upload {
    /// Returns the upload's identity in Moodle, if `sync` fetched the upload.
    pub fn stamp(&self) -> Option<&Stamp> {
        self.found.stamp.as_ref()
    }

    /// Returns whether this is one of several versions in an upload, whose order is unknown.
    pub(crate) fn is_unordered_version(&self) -> bool {
        let mut notes = self.found.notes.iter();
        !self.found.version.is_empty() && notes.any(|note| note.concern == RemarkKind::Conflict)
    }
}

impl Class {
    /// Reads the files that were downloaded into `folder`, and stores a copy in the class
    /// directory. Returns an upload for each copy of the work among the files, oldest first.
    ///
    /// `file_times` has the time of each file or folder directly in `folder`, in seconds.
    pub fn store_submitted(
        &self,
        folder: &Path,
        stamp: &Stamp,
        submitted_at: Timestamp,
        file_times: BTreeMap<String, u64>,
        catalog: &Catalog,
    ) -> io::Result<Vec<Upload>> {
        let input = Input::of_one_upload(folder, describe(stamp, submitted_at), file_times);
        Ok(self.copy_in(&input, catalog)?.uploads)
    }

    /// Stores an upload that counts as empty, because of a fault of the student's that `reason`
    /// gives.
    pub fn store_empty(
        &self,
        stamp: &Stamp,
        submitted_at: Timestamp,
        reason: Message,
    ) -> io::Result<Upload> {
        let submission = Submission {
            is_empty: true,
            notes: vec![reason],
            ..Submission::default()
        };
        self.store_upload(describe(stamp, submitted_at), &submission)
    }
}

/// Describes an upload from Moodle. The upload gets its name when it is recorded.
fn describe(stamp: &Stamp, submitted_at: Timestamp) -> Found {
    Found {
        platform: Platform::Moodle,
        authors: vec![Author::default()],
        submitted_at: Some(submitted_at),
        stamp: Some(stamp.clone()),
        ..Found::default()
    }
}

/// Locks the exchange between Moodle and the class in `dir`, until the returned file is
/// closed. The class itself stays unlocked. Calls `on_wait` if another process has the lock.
pub fn lock(dir: &Path, on_wait: impl FnOnce()) -> Result<File, CohortError> {
    crate::class::lock_file(dir, LOCK, on_wait)
}

/// Returns whether an exchange about the class in `dir` would have to wait for another process.
pub fn is_busy(dir: &Path) -> bool {
    crate::class::is_locked(dir, LOCK)
}

/// Reads what `sync` remembers about the class in `dir`, if anything.
pub fn read_memory<T: DeserializeOwned>(dir: &Path) -> Result<Option<T>, CohortError> {
    Ok(storage::read_json(&dir.join(MEMORY), Remedy::GiveAddress)?)
}

/// Replaces what `sync` remembers about the class in `dir`.
pub fn write_memory(dir: &Path, memory: &impl Serialize) -> io::Result<()> {
    storage::write(&dir.join(MEMORY), &serde_json::to_vec(memory)?)
}

//! A setting that differs between two states of a class, and the kinds of such changes.

use std::fmt;

use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use crate::Student;
use crate::disk::layout::{ADJUSTMENTS, MARKS};
use moulinette_model::dates;

/// The `source` of a `Change` to a student's team, upload or dates.
pub(crate) const ROSTER: &str = "roster";
/// The `source` of a `Change` to a grade that a teacher has entered.
pub(crate) const MOODLE: &str = "grade in Moodle";
/// The `source` of a `Change` that accepts a remark, or takes that back.
pub(crate) const REMARKS: &str = "remarks";
/// The `source` of a `Change` that concerns the class as a whole.
pub(crate) const CLASS: &str = "class";
/// The `source` of a `Change` to the deductions that markers share.
pub(crate) const DEDUCTIONS: &str = "deductions";
/// The start of the `key` of a `Change` to an exercise's checks, as in `checks of ex00`.
pub(crate) const CHECKS: &str = "checks of ";
/// The end of the `key` of a `Change` in which a student loses an upload, as in `ada is matched
/// to`.
pub(crate) const LOST_UPLOAD_SUFFIX: &str = " is matched to";

/// A setting that has a new value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Change {
    /// Where the setting comes from: the name of a file, [`ROSTER`], [`CLASS`] or [`DEDUCTIONS`].
    pub(crate) source: String,
    /// The name of the setting within its source, such as `late.floor`. A personal setting starts
    /// with the student or the team, as in `ada extension_days`.
    pub(crate) key: String,
    /// The earlier value, or `None` if the setting is new.
    pub(crate) old: Option<String>,
    /// The new value, or `None` if the setting was removed.
    pub(crate) new: Option<String>,
}

impl Change {
    /// Returns the full name of the setting, such as `course.toml: late.floor`.
    fn setting(&self) -> String {
        format!("{}: {}", self.source, self.key)
    }

    /// Returns a copy of this change for display, with a roster's times converted from UTC to
    /// `zone`.
    pub(crate) fn in_zone(&self, zone: &TimeZone) -> Self {
        let mut change = self.clone();
        if self.source != ROSTER {
            return change;
        }

        for value in [&mut change.old, &mut change.new].into_iter().flatten() {
            if let Ok(time) = value.parse() {
                *value = dates::show_exactly(time, zone);
            }
        }
        change
    }

    /// Returns whether this is a setting of `student` or of their team.
    pub(crate) fn concerns(&self, student: &Student) -> bool {
        let is_theirs = self.key.starts_with(&format!("{} ", student.id));
        let is_their_teams = self.key.starts_with(&format!("team {} ", student.team));
        self.is_personal() && (is_theirs || is_their_teams)
    }

    /// Returns whether this is a setting of one student or team.
    pub(crate) fn is_personal(&self) -> bool {
        matches!(
            self.source.as_str(),
            ROSTER | ADJUSTMENTS | MARKS | MOODLE | REMARKS
        )
    }

    /// Returns whether this change voids a check in a rubric, or reinstates a voided check.
    pub(crate) fn is_void(&self) -> bool {
        self.key.starts_with("void.")
    }

    /// Returns whether the changed setting is the due date of the course or of an assignment.
    pub(crate) fn is_due_date(&self) -> bool {
        self.key.ends_with(".due")
    }
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let old = self.old.as_deref().unwrap_or("none");
        let new = self.new.as_deref().unwrap_or("none");

        if self.source == ROSTER
            && let Some(student) = self.key.strip_suffix(LOST_UPLOAD_SUFFIX)
        {
            return write!(out, "{ROSTER}: {student} loses the upload `{old}`");
        }
        if self.source == CLASS
            && let Some(exercise) = self.key.strip_prefix(CHECKS)
        {
            let event = match (&self.old, &self.new) {
                (None, _) => "is added",
                (_, None) => "is removed",
                _ => "has other checks",
            };
            return write!(out, "{CLASS}: the exercise {exercise} {event}");
        }

        write!(out, "{}: {old} -> {new}", self.setting())
    }
}

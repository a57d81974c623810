//! Reads a roster: our own CSV columns, a Moodle worksheet, a Canvas gradebook or a Classroom 50
//! list.

use std::io;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::moodle::{GROUP, Stage, Status};
use super::sheet::{Sheet, SheetError};
use super::{Student, StudentId};

mod columns;
mod deadlines;
mod files;
mod parsing;
pub(super) mod suggestions;
#[cfg(test)]
mod tests;

pub(super) use columns::canvas_assignment;
use columns::{Column, Columns};
pub use files::RosterFiles;
use parsing::LineError;
pub(super) use parsing::{parse_each_line, parse_lines};
pub use suggestions::write_suggestions;

/// The reason why the roster or the worksheet of a run cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum RosterFileError {
    #[error(transparent)]
    Unreadable(io::Error),
    #[error("invalid roster `{path}`: {source}")]
    Invalid { path: PathBuf, source: RosterError },
    #[error(
        "`{path}` has a time without a UTC offset for `{student}`, and the course has no time \
         zone; set `time_zone` at the top of `rubrics/course.toml`, or give `--time-zone`, with a \
         name such as `Europe/Paris`"
    )]
    TimeWithoutZone { path: PathBuf, student: StudentId },
    #[error("`--time-zone` applies to the times in a file; give `--roster` too")]
    ZoneWithoutFile,
    #[error("unknown time zone `{name}`; give `--time-zone` an IANA name such as `Europe/Paris`")]
    UnknownZone { name: String },
}

/// The reason why a file is no roster, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum RosterError {
    #[error(transparent)]
    Sheet(#[from] SheetError),
    #[error("it lists nobody; write a line of headings, then one line per student")]
    NoStudents,
    #[error("two columns are headed `{heading}`; remove one")]
    RepeatedColumn { heading: String },
    #[error("line {number}: {problem}")]
    Line { number: u64, problem: LineError },
}

/// The enrolled students.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roster {
    pub(super) lines: Vec<Line>,
    /// Problems that concern the whole roster, such as unknown columns.
    pub warnings: Vec<String>,
    /// The zone in which its times were read, if that is not the course's.
    time_zone: Option<String>,
    /// The course's zone when it was read, if any of its times depend on that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    course_zone: Option<String>,
    /// The latest of Moodle's due dates that was taken for the course's, and not as a personal one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    course_due: Option<Timestamp>,
    /// Whether its teams are the groups of a Moodle worksheet, and not a column of the instructor's.
    #[serde(default)]
    has_moodle_groups: bool,
    /// Whether a download brought it, so that the next one replaces it.
    #[serde(default)]
    pub is_from_download: bool,
}

/// One student of a roster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Line {
    /// The identity, and the times that the instructor gave.
    pub student: Student,
    /// The names of the student's uploads, separated by `|`, or empty to match them automatically.
    pub upload: String,
    /// The student's line in a Moodle worksheet.
    pub moodle: Option<Status>,
    /// If a worksheet has completed `student`, the instructor's own cells.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub written: Option<Box<Student>>,
}

impl Roster {
    /// Reads a CSV file. Times without an offset are in `zone`.
    fn read(path: &Path, zone: &TimeZone) -> Result<Self, RosterFileError> {
        let bytes = fs_err::read(path).map_err(RosterFileError::Unreadable)?;
        Self::parse(&bytes, zone).map_err(|source| RosterFileError::Invalid {
            path: path.to_owned(),
            source,
        })
    }

    /// Returns the stage of the student's latest attempt, if a Moodle worksheet gave it.
    pub(super) fn moodle_stage(&self, student: &Student) -> Option<Stage> {
        let line = self
            .lines
            .iter()
            .find(|line| line.student.id == student.id)?;
        Some(line.moodle.as_ref()?.stage)
    }

    /// Parses the contents of a CSV file. Times without an offset are in `zone`.
    pub(super) fn parse(bytes: &[u8], zone: &TimeZone) -> Result<Self, RosterError> {
        let sheet = Sheet::parse(bytes)?;
        let lines: Vec<Line> = parse_lines(&sheet, zone)?
            .into_iter()
            .map(|(_, line)| line)
            .collect();
        if lines.is_empty() {
            return Err(RosterError::NoStudents);
        }

        let columns = Columns::of(&sheet)?;
        let mut warnings = Vec::new();
        if let Some(warning) = columns.warn_of_unknown(&sheet) {
            warnings.push(warning);
        }
        if let Some(text) = first_unknown_status(&sheet, &columns, zone) {
            warnings.push(format!(
                "the status `{text}` is unknown, so drafts and extensions may go unnoticed; check them in Moodle"
            ));
        }

        Ok(Self {
            lines,
            warnings,
            time_zone: None,
            course_zone: None,
            course_due: None,
            has_moodle_groups: sheet.column(&["team"]).is_none() && sheet.column(GROUP).is_some(),
            is_from_download: false,
        })
    }
}

/// Returns the first `Status` cell of a Moodle worksheet whose wording names no known stage.
fn first_unknown_status<'a>(
    sheet: &'a Sheet,
    columns: &Columns,
    zone: &TimeZone,
) -> Option<&'a str> {
    for cells in &sheet.lines {
        let text = columns.cell(cells, Column::MoodleStatus);
        if !text.is_empty()
            && let Ok(status) = Status::parse(text, zone)
            && status.stage == Stage::Unknown
        {
            return Some(text);
        }
    }
    None
}

impl Line {
    /// Returns the student, with Moodle's times where the instructor gave none.
    pub(crate) fn to_student(&self) -> Student {
        let mut student = self.student.clone();
        if let Some(status) = &self.moodle {
            student.submitted_at = student.submitted_at.or(status.submitted_at);
            student.due = student.due.or(status.due.max(status.extension));
        }
        student
    }

    /// Returns whether a Moodle worksheet shows the student's work as late.
    pub(crate) fn is_late_in_moodle(&self) -> bool {
        self.moodle
            .as_ref()
            .is_some_and(|status| status.late.is_some())
    }
}

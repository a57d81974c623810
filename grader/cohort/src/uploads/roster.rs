//! Parses a roster: a CSV file or a workbook with our own columns, or a list from Moodle, Canvas,
//! ScoDoc or Classroom 50.

use std::collections::BTreeSet;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::worksheet_wording::{Stage, Status};
use crate::Student;
use crate::disk::sheet::{Sheet, SheetError};
use crate::disk::time;
use moulinette_model::dates;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::CourseRules;

mod columns;
mod deadlines;
mod headings;
mod near_misses;
mod parsing;
mod pattern;
#[cfg(test)]
mod saved_tests;
mod succession;
pub(crate) mod suggestions;
#[cfg(test)]
mod tests;
mod values;
#[cfg(test)]
mod workbook_tests;

use columns::{Column, Columns};
use deadlines::TOLERANCE;
pub(crate) use headings::{canvas_assignment, count_headings, find_canvas_id};
use parsing::LineError;
pub(crate) use parsing::{list_addresses, list_day_first_dates, parse_lines};

/// The reason why a file is no roster, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum RosterError {
    #[error(transparent)]
    Sheet(#[from] SheetError),
    #[error("it lists nobody; write a line of headings, then one line per student")]
    NoStudents,
    #[error("two columns are headed `{heading}`; remove one")]
    RepeatedColumn { heading: String },
    #[error("the columns `{first}` and `{second}` mean the same; remove one")]
    SameMeaning { first: String, second: String },
    #[error(
        "the column `{heading}` would be ignored, but looks like `{known}`; write `{known}` if you \
         mean that, and otherwise remove the column"
    )]
    NearMiss {
        heading: String,
        known: &'static str,
    },
    #[error(
        "the column `{heading}` may hold due dates or submission times; write `échéance` for a \
         personal due date, or `rendu le` for the time of submission"
    )]
    AmbiguousColumn { heading: String },
    #[error("it lacks the column `{heading}`, which the assignment's `repository` names")]
    ColumnOfPattern { heading: String },
    #[error("line {number}: {problem}")]
    Line { number: u64, problem: LineError },
}

/// The enrolled students.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roster {
    /// The students, in the order of the file.
    pub(crate) lines: Vec<Line>,
    /// Problems that concern the whole roster, such as unknown columns.
    pub(crate) warnings: Vec<Message>,
    /// The name of the zone in which the roster's times were read, if `--time-zone` gave one.
    pub(crate) time_zone: Option<String>,
    /// The name of the course's zone when the roster was read, if a time in the roster depends on
    /// that zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) course_zone: Option<String>,
    /// The latest due date in a Moodle worksheet that equalled a due date of the course. Such a
    /// date is not kept as a student's personal due date. It is stored here to detect that the
    /// course's due date has since been moved earlier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) course_due: Option<Timestamp>,
    /// The submission times for which this roster or an earlier one gave only the day. Each is the
    /// end of its day.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) days_without_hour: BTreeSet<Timestamp>,
    /// The digest of the file that `--roster` named, if the roster comes from that file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) file_digest: Option<String>,
    /// The assignment's `repository`, if the addresses come from that pattern.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) pattern: Option<String>,
    /// Whether the teams are the groups of a Moodle worksheet, and not from the instructor's `team`
    /// column.
    #[serde(default)]
    pub(crate) has_moodle_groups: bool,
    /// Whether the roster came with a download. The roster of the next download then replaces it.
    #[serde(default)]
    pub is_from_download: bool,
    /// Whether the roster comes from Moodle's web services.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_synced: bool,
    /// The time at which the worksheet was saved, until the class takes the roster in.
    #[serde(skip)]
    pub(crate) worksheet_time: Option<Timestamp>,
}

/// A roster as its file has it, before it is joined with what the class knows.
pub(crate) struct RosterFile {
    pub(crate) roster: Roster,
    columns: Columns,
}

/// One student of a roster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Line {
    /// The student's identity, and the times that the instructor gave in the roster.
    pub(crate) student: Student,
    /// The names of the student's uploads, separated by `|`, or empty to match them automatically.
    pub(crate) upload: String,
    /// The address of the student's git repository without its secrets, or empty.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) repository: String,
    /// The student's tutorial group if the roster has teams too, or else their section in the LMS.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) group: String,
    /// The status and the times of the student's submission, if a Moodle worksheet gave them.
    pub(crate) moodle: Option<Status>,
    /// Moodle's ID of the user, in a synced class.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) moodle_user: Option<u64>,
    /// The change of group that puts the student's work in doubt, in a synced class.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) group_change: Option<GroupChange>,
    /// The student as the instructor wrote them, if a worksheet has since filled in parts of
    /// `student`.
    #[serde(skip_serializing_if = "Option::is_none", rename = "written")]
    pub(crate) as_written: Option<Box<Student>>,
}

/// A student's move out of a group, after that group or the new group had uploaded work.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GroupChange {
    /// The group that the student left, as in [`Line::upload`].
    pub(crate) from: String,
    /// The number of the class's uploads when the student's last move was seen.
    pub(crate) upload_count: usize,
}

impl Roster {
    /// Returns the zone in which the roster's times were read, if `--time-zone` gave one.
    pub fn time_zone(&self) -> Option<TimeZone> {
        dates::find_zone(self.time_zone.as_deref()?)
    }

    /// Returns the name of the zone in which the roster's times were read. Returns `None` if no
    /// zone was given and all times have an offset.
    pub(crate) fn zone_name(&self) -> Option<&str> {
        self.time_zone.as_deref().or(self.course_zone.as_deref())
    }

    /// Names the time zone or the due date if that setting of the course has changed since the
    /// roster was read, so that the roster would now be read differently. `due` is a student's
    /// current due date.
    pub(crate) fn changed_time_setting(
        &self,
        rules: &CourseRules,
        due: Timestamp,
    ) -> Option<Message> {
        // Times without an offset were read in the zone that the course had then.
        if self.time_zone.is_none()
            && let Some(zone_when_read) = &self.course_zone
            && zone_when_read != name_zone(&rules.time_zone)
        {
            return Some(msg!("remark-time-zone"));
        }

        // Moodle's due date was dropped because the course had the same date. If the course's date
        // is now earlier, Moodle's date would count as an extension.
        if let Some(dropped_due) = self.course_due
            && dropped_due.duration_since(due) > TOLERANCE
        {
            return Some(msg!("remark-due-date"));
        }
        None
    }

    /// Returns whether the roster says something about one assignment, such as a submission time.
    pub(crate) fn is_for_one_assignment(&self) -> bool {
        self.lines.iter().any(|line| {
            let has_time = line.student.submitted_at.is_some() || line.student.has_extension();
            has_time || !line.upload.is_empty() || line.moodle.is_some()
        })
    }

    /// Returns whether a Moodle worksheet has served as this roster, or has completed it.
    pub(crate) fn has_worksheet(&self) -> bool {
        !self.is_synced && self.lines.iter().any(|line| line.moodle.is_some())
    }

    /// Parses the contents of a file as a roster. Times without a UTC offset are in `zone`.
    /// Fails if a line is invalid, or if the file lists nobody.
    pub(crate) fn parse(bytes: &[u8], zone: &TimeZone) -> Result<Self, RosterError> {
        RosterFile::parse(bytes, zone, None).map(|file| file.roster)
    }
}

impl RosterFile {
    /// Works like [`Roster::parse`]. `pattern` gives the addresses of the repositories.
    pub(crate) fn parse(
        bytes: &[u8],
        zone: &TimeZone,
        pattern: Option<&str>,
    ) -> Result<Self, RosterError> {
        let sheet = parse_sheet(bytes, pattern)?;
        let columns = Columns::of(&sheet)?;
        near_misses::refuse(&sheet, &columns)?;
        values::check(&sheet, &columns)?;

        let lines: Vec<Line> = parse_lines(&sheet, zone)?
            .into_iter()
            .map(|(_, line)| line)
            .collect();
        if lines.is_empty() {
            return Err(RosterError::NoStudents);
        }

        // Warn of columns and statuses that are not understood, since they may matter for marks.
        let mut warnings = Vec::new();
        if let Some(warning) = columns.warn_of_unknown(&sheet) {
            warnings.push(warning);
        }
        if let Some(text) = first_unknown_status(&sheet, &columns, zone) {
            warnings.push(msg!("remark-unknown-status", text = text));
        }

        // The caller records the time zones, and whether the roster came with a download. The teams
        // are Moodle's groups unless the instructor has added a column `team`.
        let roster = Roster {
            lines,
            warnings,
            time_zone: None,
            course_zone: None,
            course_due: None,
            days_without_hour: list_days_without_hour(&sheet, &columns, zone),
            file_digest: None,
            pattern: None,
            has_moodle_groups: !columns.has_own(Column::Team)
                && columns.position(Column::Team).is_some(),
            is_from_download: false,
            is_synced: false,
            worksheet_time: None,
        };
        Ok(Self { roster, columns })
    }
}

/// Parses the cells of a roster, with the addresses of repositories that `pattern` gives.
pub(crate) fn parse_sheet(bytes: &[u8], pattern: Option<&str>) -> Result<Sheet, RosterError> {
    let mut sheet = Sheet::parse(bytes, count_headings)?;
    if let Some(pattern) = pattern {
        pattern::fill_in(&mut sheet, pattern)?;
    }
    Ok(sheet)
}

/// Returns the IANA name of `zone`, or `UTC` if the zone has no name.
pub(crate) fn name_zone(zone: &TimeZone) -> &str {
    zone.iana_name().unwrap_or("UTC")
}

/// Returns the end of each day that the column of submission times gives without an hour.
fn list_days_without_hour(
    sheet: &Sheet,
    columns: &Columns,
    zone: &TimeZone,
) -> BTreeSet<Timestamp> {
    let mut times = BTreeSet::new();
    for line in &sheet.lines {
        let text = columns.cell(line, Column::SubmittedAt);
        if !time::has_hour(text) {
            times.extend(time::parse_any(text, zone));
        }
    }
    times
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

    /// Returns whether the submission time comes from Moodle's worksheet, because the instructor
    /// has not entered a time.
    pub(crate) fn is_dated_by_worksheet(&self) -> bool {
        self.moodle.is_some() && self.student.submitted_at.is_none()
    }

    /// Returns whether Moodle shows the student's work as a draft.
    pub(crate) fn is_draft(&self) -> bool {
        self.moodle.as_ref().map(|status| status.stage) == Some(Stage::Unsubmitted)
    }

    /// Returns whether a Moodle worksheet shows the student's work as late.
    pub(crate) fn is_late_in_moodle(&self) -> bool {
        self.moodle
            .as_ref()
            .is_some_and(|status| status.late.is_some())
    }
}

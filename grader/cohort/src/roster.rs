//! Reads a roster: our own CSV columns, a Moodle worksheet, a Canvas gradebook or a Classroom 50 list.

use std::collections::BTreeSet;
use std::path::Path;

use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::moodle::{Stage, Status};
use super::sheet::Sheet;
use super::{CohortError, Platform, Student, StudentId, time};

mod columns;
mod deadlines;
mod files;
pub(super) mod suggestions;
#[cfg(test)]
mod tests;

pub(super) use columns::canvas_assignment;
use columns::{Column, Columns};
pub use files::RosterFiles;
pub use suggestions::write_suggestions;

/// The enrolled students.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roster {
    pub(super) lines: Vec<Line>,
    /// Problems that concern the whole roster, such as unknown columns.
    pub warnings: Vec<String>,
    /// The zone in which its times were read, if that is not the course's.
    time_zone: Option<String>,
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
}

impl Roster {
    /// Reads a CSV file. Times without an offset are in `zone`.
    fn read(path: &Path, zone: &TimeZone) -> Result<Self, CohortError> {
        let bytes = fs_err::read(path).map_err(|error| CohortError::Input(error.to_string()))?;
        Self::parse(&bytes, zone).map_err(|reason| {
            CohortError::Input(format!("invalid roster `{}`: {reason}", path.display()))
        })
    }

    pub(super) fn parse(bytes: &[u8], zone: &TimeZone) -> Result<Self, String> {
        let sheet = Sheet::parse(bytes)?;
        let lines: Vec<Line> = parse_lines(&sheet, zone)?
            .into_iter()
            .map(|(_, line)| line)
            .collect();
        if lines.is_empty() {
            return Err(
                "it lists nobody; write a line of headings, then one line per student".to_owned(),
            );
        }
        let columns = Columns::of(&sheet)?;
        let mut warnings = Vec::from_iter(columns.warning(&sheet));
        let mut statuses = sheet
            .lines
            .iter()
            .map(|line| columns.cell(line, Column::MoodleStatus));
        let is_unknown = |text: &&str| {
            Status::parse(text, zone).is_ok_and(|status| status.stage == Stage::Unknown)
        };
        if let Some(text) = statuses.find(|text| !text.is_empty() && is_unknown(text)) {
            warnings.push(format!(
                "the status `{text}` is unknown, so drafts and extensions may go unnoticed; check them in Moodle"
            ));
        }
        Ok(Self {
            lines,
            warnings,
            time_zone: None,
        })
    }
}

impl Line {
    /// Returns the student, with Moodle's times where the instructor gave none.
    pub fn to_student(&self) -> Student {
        let mut student = self.student.clone();
        if let Some(status) = &self.moodle {
            student.submitted_at = student.submitted_at.or(status.submitted_at);
            student.due = student.due.or(status.due.max(status.extension));
        }
        student
    }
}

/// Returns the students of `sheet`, each with the index of their line.
pub(super) fn parse_lines(sheet: &Sheet, zone: &TimeZone) -> Result<Vec<(usize, Line)>, String> {
    let columns = Columns::of(sheet)?;
    let (mut lines, mut ids) = (Vec::new(), BTreeSet::new());
    for (index, cells) in sheet.lines.iter().enumerate() {
        // Canvas has extra heading lines, such as "Points Possible".
        let is_heading = columns.platform == Platform::Canvas && cells[1].trim().is_empty();
        let is_staff = ["teacher", "hta", "ta"]
            .contains(&columns.cell(cells, Column::Role).to_lowercase().as_str());
        if is_heading || is_staff || cells.iter().all(|cell| ["", "-"].contains(&cell.trim())) {
            continue;
        }
        let at_line = |reason: &str| format!("line {}: {reason}", sheet.line_numbers[index]);
        let line = parse_line(&columns, cells, zone).map_err(|reason| at_line(&reason))?;
        // Classroom 50's scores.csv repeats a student for each submission.
        let is_repeat = || lines.iter().any(|(_, earlier)| *earlier == line);
        if !ids.insert(line.student.id.as_str().to_lowercase()) {
            if columns.platform == Platform::Classroom50 && is_repeat() {
                continue;
            }
            return Err(at_line(&format!(
                "`{}` is listed twice; give each student an `id` that differs in more than case and punctuation",
                line.student.id
            )));
        }
        lines.push((index, line));
    }
    Ok(lines)
}

fn parse_line(columns: &Columns, cells: &[String], zone: &TimeZone) -> Result<Line, String> {
    let cell = |column| columns.cell(cells, column);
    let time = |column, title: &str| match cell(column) {
        "" => Ok(None),
        text => time::parse(text, zone)
            .map(Some)
            .ok_or_else(|| format!("invalid {title} `{text}`; write it like `2027-01-31 23:59`")),
    };
    let lms_id = cell(Column::LmsId).trim_start_matches("Participant").trim();
    let username = cell(Column::Username);
    let id = [
        cell(Column::Id),
        username,
        lms_id,
        cell(Column::Email),
        cell(Column::Name),
    ]
    .into_iter()
    .find(|id| !id.is_empty())
    .ok_or("no identity; fill in a column headed `id`, `lms_id`, `email` or `name`")?;
    let mut identifiers = [
        columns.cells(cells, Column::Id),
        columns.cells(cells, Column::OtherId),
    ]
    .concat();
    let (lms_id, lms_platform) = match (columns.platform, lms_id) {
        (Platform::Classroom50, "") => (username, Platform::Classroom50),
        // The instructor has added the numbers of another platform.
        (Platform::Classroom50, number) => {
            identifiers.extend(columns.cells(cells, Column::Username));
            (number, Platform::Folders)
        }
        (platform, number) => (number, platform),
    };
    let name = match cell(Column::Name) {
        "" => format!("{} {}", cell(Column::FirstName), cell(Column::LastName)),
        name => name.to_owned(),
    };
    let extension_days = match cell(Column::ExtensionDays) {
        "" => 0,
        days => days
            .parse()
            .map_err(|_| format!("invalid extension_days `{days}`; write it like `3`"))?,
    };
    let student = Student {
        id: StudentId::new(id),
        name: name.trim().to_owned(),
        email: cell(Column::Email).to_owned(),
        lms_id: lms_id.to_owned(),
        lms_platform,
        identifiers: identifiers.into_iter().map(str::to_owned).collect(),
        on_roster: true,
        team: cell(Column::Team).to_owned(),
        section: cell(Column::Section).to_owned(),
        submitted_at: time(Column::SubmittedAt, "submitted_at")?,
        extension_days,
        due: time(Column::Due, "due")?,
        ..Student::default()
    };
    let mut moodle = None;
    if columns.platform == Platform::Moodle {
        let mut status = Status::parse(cell(Column::MoodleStatus), zone)?;
        status.due = time(Column::MoodleDue, "due date")?;
        // Reopening and removing a submission also set this time.
        if !matches!(status.stage, Stage::Reopened | Stage::Missing) {
            status.submitted_at = time(Column::MoodleSubmittedAt, "submission time")?;
        }
        moodle = Some(status);
    }
    Ok(Line {
        student,
        upload: cell(Column::Upload).to_owned(),
        moodle,
    })
}

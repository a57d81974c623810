//! Reads a roster: our own CSV columns, a Moodle grading worksheet or a Canvas gradebook.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::{CohortError, Student, StudentId, time};

const COLUMNS: [&str; 9] = [
    "id",
    "name",
    "email",
    "lms_id",
    "team",
    "upload",
    "submitted_at",
    "extension_days",
    "due",
];

/// Headings of other programs, with our names for them.
type Aliases = &'static [(&'static str, &'static str)];

const MOODLE: Aliases = &[
    ("identifier", "lms_id"),
    ("identifiant", "lms_id"),
    ("full name", "name"),
    ("nom complet", "name"),
    ("email address", "email"),
    ("adresse de courriel", "email"),
    ("group", "team"),
    ("groupe", "team"),
    ("last modified (submission)", "submitted_at"),
    ("dernière modification (travail remis)", "submitted_at"),
];
const CANVAS: Aliases = &[("student", "name"), ("id", "lms_id")];

/// The enrolled students.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roster {
    pub(super) lines: Vec<Line>,
    /// Headings that mean nothing to us, and may be misspelt.
    pub unknown_columns: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Line {
    pub student: Student,
    /// The name of the student's upload, or empty to match it automatically.
    pub upload: String,
}

impl Roster {
    /// Reads a CSV file. Times without an offset are in `zone`.
    pub fn read(path: &Path, zone: &TimeZone) -> Result<Self, CohortError> {
        let bytes = fs_err::read(path).map_err(|error| CohortError::Input(error.to_string()))?;
        let text = String::from_utf8(bytes).map_err(|_| "it is not UTF-8; save it as \"CSV UTF-8\"".to_owned());
        text.and_then(|text| Self::parse(&text, zone))
            .map_err(|reason| CohortError::Input(format!("invalid roster `{}`: {reason}", path.display())))
    }

    pub(super) fn parse(text: &str, zone: &TimeZone) -> Result<Self, String> {
        let heading = text.lines().next().unwrap_or_default();
        let delimiter = heading.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
        let text = text.replace("\r\n", "\n");
        let mut reader = csv::ReaderBuilder::new()
            .delimiter(delimiter)
            .flexible(true)
            .trim(csv::Trim::All)
            .from_reader(text.as_bytes());
        let headings = reader.headers().map_err(|error| error.to_string())?;
        let headings: Vec<String> = headings.iter().map(str::to_lowercase).collect();
        let mut columns: Vec<&str> = headings.iter().map(String::as_str).collect();
        let aliases = match columns[..] {
            ["identifier" | "identifiant", ..] => MOODLE,
            ["student", "id", ..] => CANVAS,
            _ => &[],
        };
        for column in &mut columns {
            *column = aliases
                .iter()
                .find(|alias| alias.0 == *column)
                .map_or(*column, |alias| alias.1);
        }
        let unknown = columns
            .iter()
            .filter(|column| aliases.is_empty() && !COLUMNS.contains(column));
        let mut roster = Self {
            lines: Vec::new(),
            unknown_columns: unknown.map(ToString::to_string).collect(),
        };
        let mut ids = BTreeSet::new();
        for record in reader.records() {
            let record = record.map_err(|error| error.to_string())?;
            let at_line = |reason: &str| format!("line {}: {reason}", record.position().map_or(0, csv::Position::line));
            if record.iter().skip(columns.len()).any(|cell| !cell.is_empty()) {
                return Err(at_line(
                    "more cells than headings; put quotes around cells that contain the separator",
                ));
            }
            let cells = columns.iter().copied().zip(&record);
            let cells: BTreeMap<_, _> = cells.filter(|(_, cell)| !["", "-"].contains(cell)).collect();
            // Canvas has extra heading lines, such as "Points Possible".
            if cells.is_empty() || (aliases == CANVAS && !cells.contains_key("lms_id")) {
                continue;
            }
            let line = parse_line(&cells, zone).map_err(|reason| at_line(&reason))?;
            if !ids.insert(line.student.id.as_str().to_lowercase()) {
                return Err(at_line(&format!(
                    "`{}` is listed twice; give each student a distinct `id`",
                    line.student.id
                )));
            }
            roster.lines.push(line);
        }
        if roster.lines.is_empty() {
            return Err("it lists nobody; write a line of headings, then one line per student".to_owned());
        }
        Ok(roster)
    }
}

fn parse_line(cells: &BTreeMap<&str, &str>, zone: &TimeZone) -> Result<Line, String> {
    let cell = |column| cells.get(column).copied().unwrap_or_default();
    let invalid = |column, example| format!("invalid {column} `{}`; write it like `{example}`", cell(column));
    let time = |column| {
        let parse = |text: &&str| time::parse(text, zone).ok_or_else(|| invalid(column, "2027-01-31 23:59"));
        cells.get(column).map(parse).transpose()
    };
    let lms_id = cell("lms_id").trim_start_matches("Participant").trim();
    let id = [cell("id"), lms_id, cell("email"), cell("name")]
        .into_iter()
        .find(|id| !id.is_empty());
    let days = cells.get("extension_days").map_or(Ok(0), |days| days.parse());
    let student = Student {
        id: StudentId::new(id.ok_or("no identity; fill in a column headed `id`, `lms_id`, `email` or `name`")?),
        name: cell("name").to_owned(),
        email: cell("email").to_owned(),
        lms_id: lms_id.to_owned(),
        team: cell("team").to_owned(),
        submitted_at: time("submitted_at")?,
        extension_days: days.map_err(|_| invalid("extension_days", "3"))?,
        due: time("due")?,
        ..Student::default()
    };
    Ok(Line {
        student,
        upload: cell("upload").to_owned(),
    })
}

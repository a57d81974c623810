//! Gives each heading of a roster its meaning.

use crate::sheet::{Sheet, is_one_of, normalize};
use crate::{Platform, moodle};

/// The meaning of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Column {
    Id,
    Name,
    Email,
    LmsId,
    Team,
    Section,
    Upload,
    SubmittedAt,
    ExtensionDays,
    Due,
    /// A login or a student number in an LMS's sheet.
    OtherId,
    /// A GitHub username in a list of Classroom 50.
    Username,
    FirstName,
    LastName,
    /// `student`, or a kind of staff.
    Role,
    MoodleStatus,
    MoodleSubmittedAt,
    MoodleDue,
    /// An LMS's column that has no bearing on marks.
    Unused,
    Unknown,
}

/// Our own headings.
const OWN: [(&str, Column); 10] = [
    ("id", Column::Id),
    ("name", Column::Name),
    ("email", Column::Email),
    ("lms_id", Column::LmsId),
    ("team", Column::Team),
    ("section", Column::Section),
    ("upload", Column::Upload),
    ("submitted_at", Column::SubmittedAt),
    ("extension_days", Column::ExtensionDays),
    ("due", Column::Due),
];

const MOODLE: [(&[&str], Column); 15] = [
    (moodle::IDENTIFIER, Column::LmsId),
    (moodle::NAME, Column::Name),
    (moodle::EMAIL, Column::Email),
    (moodle::LOGIN, Column::OtherId),
    (moodle::ID_NUMBER, Column::OtherId),
    (moodle::GROUP, Column::Team),
    (moodle::STATUS, Column::MoodleStatus),
    (moodle::SUBMITTED_AT, Column::MoodleSubmittedAt),
    (moodle::DUE, Column::MoodleDue),
    (moodle::GRADE, Column::Unused),
    (moodle::MAXIMUM, Column::Unused),
    (moodle::WORKFLOW, Column::Unused),
    (moodle::EDITABLE, Column::Unused),
    (moodle::GRADED_AT, Column::Unused),
    (moodle::OTHERS, Column::Unused),
];

/// The endings of the headings of Canvas's totals.
const CANVAS_TOTALS: [&str; 9] = [
    "current score",
    "current points",
    "current grade",
    "final score",
    "final points",
    "final grade",
    "override score",
    "override grade",
    "override status",
];

/// The meanings of all columns of a sheet.
pub(super) struct Columns {
    /// The LMS that wrote the sheet, or [`Platform::Folders`] if none did.
    pub platform: Platform,
    meanings: Vec<Column>,
}

impl Columns {
    /// Reads the headings. Fails if one of ours is repeated, since either column could be meant.
    pub fn of(sheet: &Sheet) -> Result<Self, String> {
        let headings: Vec<String> = sheet
            .header
            .iter()
            .map(|heading| normalize(heading))
            .collect();
        let platform = match &headings[..] {
            [student, id, ..] if student == "student" && id == "id" => Platform::Canvas,
            _ if sheet.column(moodle::IDENTIFIER).is_some() => Platform::Moodle,
            [username, first, ..] if username == "username" && first == "first_name" => {
                Platform::Classroom50
            }
            _ if sheet
                .column(&["username"])
                .and(sheet.column(&["github_id"]))
                .is_some() =>
            {
                Platform::Classroom50
            }
            _ => Platform::Folders,
        };
        let (mut meanings, mut own) = (Vec::new(), Vec::new());
        for (index, heading) in headings.iter().enumerate() {
            let foreign = match platform {
                Platform::Canvas => canvas(index, heading),
                Platform::Moodle => MOODLE
                    .iter()
                    .find(|known| is_one_of(heading, known.0))
                    .map(|known| known.1),
                Platform::Classroom50 => classroom50(heading),
                _ => None,
            };
            let name = heading.replace([' ', '-'], "_");
            let ours = OWN
                .iter()
                .find(|known| known.0 == name)
                .map(|known| known.1);
            if let (None, Some(column)) = (foreign, ours) {
                if own.contains(&column) {
                    return Err(format!("two columns are headed `{name}`; remove one"));
                }
                own.push(column);
            }
            meanings.push(foreign.or(ours).unwrap_or(Column::Unknown));
        }
        Ok(Self { platform, meanings })
    }

    /// Returns the last column with this meaning.
    pub fn position(&self, column: Column) -> Option<usize> {
        self.meanings.iter().rposition(|meaning| *meaning == column)
    }

    /// Returns the cells with this meaning that have a value. Moodle writes a dash for "never".
    pub fn cells<'a>(&self, line: &'a [String], column: Column) -> Vec<&'a str> {
        let cells = self
            .meanings
            .iter()
            .zip(line)
            .filter(|(meaning, _)| **meaning == column);
        let cells = cells.map(|(_, cell)| cell.trim());
        cells.filter(|cell| !["", "-"].contains(cell)).collect()
    }

    /// Returns the last value with this meaning, so that an appended column wins over the LMS's.
    pub fn cell<'a>(&self, line: &'a [String], column: Column) -> &'a str {
        self.cells(line, column).pop().unwrap_or_default()
    }

    /// Returns a warning that names the unknown columns, if there are any.
    pub fn warning(&self, sheet: &Sheet) -> Option<String> {
        let unknown =
            (0..self.meanings.len()).filter(|index| self.meanings[*index] == Column::Unknown);
        let name = |index: usize| match sheet.header[index].trim() {
            "" if sheet.lines.iter().all(|line| line[index].trim().is_empty()) => None,
            "" => Some(format!("column {} (no heading)", index + 1)),
            heading => Some(format!("`{heading}`")),
        };
        let names: Vec<String> = unknown.filter_map(name).collect();
        (!names.is_empty()).then(|| {
            format!(
                "ignoring unknown roster columns: {}; the known ones are {}",
                names.join(", "),
                OWN.map(|known| known.0).join(", ")
            )
        })
    }
}

/// Knows the headings of `roster.csv` and of `scores.csv`.
fn classroom50(heading: &str) -> Option<Column> {
    match heading {
        "username" => Some(Column::Username),
        "first_name" => Some(Column::FirstName),
        "last_name" => Some(Column::LastName),
        "role" => Some(Column::Role),
        "github_id" | "score" | "max_score" | "datetime" | "submission_tag" | "submitted_by"
        | "review_url" | "late" | "override" => Some(Column::Unused),
        _ => None,
    }
}

fn canvas(index: usize, heading: &str) -> Option<Column> {
    let is_total = CANVAS_TOTALS.iter().any(|ending| heading.ends_with(ending));
    match (index, heading) {
        (0, _) => Some(Column::Name),
        (1, _) => Some(Column::LmsId),
        (_, "sis user id" | "sis login id") => Some(Column::OtherId),
        (_, "integration id" | "root account") => Some(Column::Unused),
        (_, "section") => Some(Column::Section),
        _ => (is_total || canvas_assignment(heading).is_some()).then_some(Column::Unused),
    }
}

/// Splits the heading of a Canvas assignment, `Title (123)`, into its title and its ID.
pub(crate) fn canvas_assignment(heading: &str) -> Option<(&str, &str)> {
    let (title, id) = heading.strip_suffix(')')?.rsplit_once(" (")?;
    id.parse::<u64>().is_ok().then_some((title, id))
}

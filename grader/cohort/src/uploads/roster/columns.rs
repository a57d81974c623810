//! Gives each heading of a roster its meaning.

use super::RosterError;
use crate::Platform;
use crate::attention::{Separator, join};
use crate::disk::sheet::{Sheet, is_one_of, normalize};
use crate::uploads::worksheet_wording;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The meaning of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Column {
    Id,
    Name,
    Email,
    LmsId,
    Team,
    /// The tutorial group, within which teams may be numbered.
    Group,
    Upload,
    SubmittedAt,
    ExtensionDays,
    Due,
    /// A login or a student number.
    OtherId,
    /// A GitHub username in a list of Classroom 50.
    Username,
    FirstName,
    LastName,
    /// The person's role in a list of Classroom 50: `student`, or a kind of staff.
    Role,
    MoodleStatus,
    MoodleSubmittedAt,
    MoodleDue,
    /// An LMS's column that has no bearing on marks.
    Unused,
    Unknown,
}

/// The headings that moulinette itself defines.
const OWN: [(&str, Column); 9] = [
    ("id", Column::Id),
    ("name", Column::Name),
    ("email", Column::Email),
    ("lms_id", Column::LmsId),
    ("team", Column::Team),
    ("upload", Column::Upload),
    ("submitted_at", Column::SubmittedAt),
    ("extension_days", Column::ExtensionDays),
    ("due", Column::Due),
];

/// The French headings of a roster. `groupe` is not among them: it usually names a tutorial group,
/// whose members must not share their uploads.
const FRENCH: [(&[&str], Column); 11] = [
    (&["identifiant"], Column::Id),
    (
        &[
            "matricule",
            "numéro étudiant",
            "numéro d'étudiant",
            "n° étudiant",
        ],
        Column::OtherId,
    ),
    (&["nom", "nom de famille"], Column::LastName),
    (&["prénom"], Column::FirstName),
    (&["nom complet"], Column::Name),
    (
        &[
            "courriel",
            "adresse de courriel",
            "adresse électronique",
            "mél",
        ],
        Column::Email,
    ),
    (&["équipe", "binôme"], Column::Team),
    (&["dépôt"], Column::Upload),
    (
        &[
            "rendu le",
            "remis le",
            "déposé le",
            "date de remise",
            "date de rendu",
            "date de dépôt",
        ],
        Column::SubmittedAt,
    ),
    (
        &["prolongation", "jours de prolongation"],
        Column::ExtensionDays,
    ),
    (&["échéance", "date limite"], Column::Due),
];

/// The headings of tutorial groups, which are read only beside a column of teams.
const GROUP: [&str; 7] = [
    "group",
    "groupe",
    "section",
    "td",
    "tp",
    "groupe_de_td",
    "groupe_de_tp",
];

const MOODLE: [(&[&str], Column); 15] = [
    (worksheet_wording::IDENTIFIER, Column::LmsId),
    (worksheet_wording::NAME, Column::Name),
    (worksheet_wording::EMAIL, Column::Email),
    (worksheet_wording::LOGIN, Column::OtherId),
    (worksheet_wording::ID_NUMBER, Column::OtherId),
    (worksheet_wording::GROUP, Column::Team),
    (worksheet_wording::STATUS, Column::MoodleStatus),
    (worksheet_wording::SUBMITTED_AT, Column::MoodleSubmittedAt),
    (worksheet_wording::DUE, Column::MoodleDue),
    (worksheet_wording::GRADE, Column::Unused),
    (worksheet_wording::MAXIMUM, Column::Unused),
    (worksheet_wording::WORKFLOW, Column::Unused),
    (worksheet_wording::EDITABLE, Column::Unused),
    (worksheet_wording::GRADED_AT, Column::Unused),
    (worksheet_wording::OTHERS, Column::Unused),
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

/// The meanings of all columns of a roster.
pub(super) struct Columns {
    /// The LMS that wrote the roster's file, or [`Platform::Folders`] if no LMS did.
    pub(super) platform: Platform,
    /// The headings as they are written.
    headings: Vec<String>,
    meanings: Vec<Column>,
    /// The meanings of the columns that no LMS wrote.
    own: Vec<Column>,
    /// Whether a heading is French, so that a date such as `02/01/2027` starts with the day.
    pub(super) is_french: bool,
}

impl Columns {
    /// Determines the meaning of each column from its heading. If the sheet comes from an LMS, that
    /// platform's headings take precedence over moulinette's own, which are listed in `OWN` and
    /// `FRENCH`.
    ///
    /// Fails if two of moulinette's own headings have one meaning, since either could be meant.
    pub(super) fn of(sheet: &Sheet) -> Result<Self, RosterError> {
        let headings: Vec<String> = sheet
            .header
            .iter()
            .map(|heading| normalize(heading))
            .collect();
        let platform = detect_platform(sheet, &headings);

        let mut meanings = Vec::new();
        let mut own_columns: Vec<(&str, Column)> = Vec::new();
        for (index, heading) in headings.iter().enumerate() {
            if let Some(column) = lms_meaning(platform, index, heading) {
                meanings.push(column);
                continue;
            }

            let Some(column) = own_meaning(heading) else {
                meanings.push(Column::Unknown);
                continue;
            };
            if let Some(&(earlier, _)) = own_columns.iter().find(|(_, it)| *it == column) {
                return Err(describe_repetition(earlier, heading));
            }
            own_columns.push((heading, column));
            meanings.push(column);
        }

        // Without a column of teams, the instructor may mean teams, and is told of the column.
        if own_columns.iter().any(|(_, it)| *it == Column::Team) {
            for (meaning, heading) in meanings.iter_mut().zip(&headings) {
                if *meaning == Column::Unknown && GROUP.contains(&simplify(heading).as_str()) {
                    *meaning = Column::Group;
                }
            }
        }

        Ok(Self {
            platform,
            headings: sheet.header.clone(),
            meanings,
            own: own_columns.into_iter().map(|(_, column)| column).collect(),
            is_french: headings.iter().any(|it| french_meaning(it).is_some()),
        })
    }

    /// Returns whether the instructor, and not an LMS, wrote a column with this meaning.
    pub(super) fn has_own(&self, column: Column) -> bool {
        self.own.contains(&column)
    }

    /// Returns the indices of the columns that have no meaning.
    pub(super) fn list_unknown(&self) -> Vec<usize> {
        let indices = 0..self.meanings.len();
        Vec::from_iter(indices.filter(|&index| self.meanings[index] == Column::Unknown))
    }

    /// Returns the last column with this meaning.
    pub(super) fn position(&self, column: Column) -> Option<usize> {
        self.meanings.iter().rposition(|meaning| *meaning == column)
    }

    /// Returns the cells of `line` that are not blank, from all columns with this meaning.
    pub(crate) fn cells<'a>(&self, line: &'a [String], column: Column) -> Vec<&'a str> {
        let mut values = Vec::new();
        for (meaning, cell) in self.meanings.iter().zip(line) {
            if *meaning == column && !is_blank(cell) {
                values.push(cell.trim());
            }
        }
        values
    }

    /// Returns the last cell of `line` that has this meaning and is not blank, or an empty text. A
    /// column that the instructor appended thus overrides the column of the LMS.
    pub(super) fn cell<'a>(&self, line: &'a [String], column: Column) -> &'a str {
        self.cells(line, column).pop().unwrap_or_default()
    }

    /// Returns the heading above the cell that [`Self::cell`] returns, or an empty text.
    pub(super) fn heading(&self, line: &[String], column: Column) -> &str {
        let mut cells = self.meanings.iter().zip(line);
        let index = cells.rposition(|(meaning, cell)| *meaning == column && !is_blank(cell));
        index.map_or("", |index| self.headings[index].trim())
    }

    /// Returns a warning that names the roster's unknown columns, if there are any. A column
    /// without a heading is named only if it has text. `sheet` is the roster's CSV table.
    pub(crate) fn warn_of_unknown(&self, sheet: &Sheet) -> Option<Message> {
        let mut unknown = Vec::new();
        for index in self.list_unknown() {
            let heading = sheet.header[index].trim();
            if !heading.is_empty() {
                unknown.push(Message::from(format!("`{heading}`")));
            } else if sheet
                .lines
                .iter()
                .any(|line| !line[index].trim().is_empty())
            {
                unknown.push(msg!(
                    "remark-nameless-column",
                    number = (index + 1).to_string()
                ));
            }
        }
        if unknown.is_empty() {
            return None;
        }

        let mut known = Vec::from(OWN.map(|(name, _)| name));
        if self.is_french {
            known.extend(FRENCH.map(|(titles, _)| titles[0]));
        }
        Some(msg!(
            "remark-unknown-columns",
            text = join(&unknown, Separator::Comma),
            names = known.join(", ")
        ))
    }
}

/// Returns each heading that an instructor may write, with its meaning.
pub(super) fn list_own_headings() -> Vec<(&'static str, Column)> {
    let mut headings = Vec::from(OWN);
    for (titles, column) in FRENCH {
        headings.extend(titles.iter().map(|title| (*title, column)));
    }
    headings
}

/// Returns a normalized heading without accents, and with underscores between its words.
pub(super) fn simplify(heading: &str) -> String {
    deunicode::deunicode(heading).replace([' ', '-'], "_")
}

fn own_meaning(heading: &str) -> Option<Column> {
    let simplified = simplify(heading);
    match OWN.iter().find(|(name, _)| *name == simplified) {
        Some(&(_, column)) => Some(column),
        None => french_meaning(heading),
    }
}

fn french_meaning(heading: &str) -> Option<Column> {
    let simplified = simplify(heading);
    let (_, column) = FRENCH
        .iter()
        .find(|(titles, _)| titles.iter().any(|title| simplify(title) == simplified))?;
    Some(*column)
}

fn describe_repetition(first: &str, second: &str) -> RosterError {
    if simplify(first) == simplify(second) {
        let heading = second.to_owned();
        return RosterError::RepeatedColumn { heading };
    }
    RosterError::SameMeaning {
        first: first.to_owned(),
        second: second.to_owned(),
    }
}

/// Returns whether a cell has no value. Moodle writes a dash for "never".
pub(super) fn is_blank(cell: &str) -> bool {
    matches!(cell.trim(), "" | "-")
}

/// Recognises the LMS that wrote `sheet`, whose normalized `headings` are given.
fn detect_platform(sheet: &Sheet, headings: &[String]) -> Platform {
    let starts_with =
        |first: &str, second: &str| headings.len() >= 2 && headings[..2] == [first, second];
    let has_column = |titles: &[&str]| sheet.column(titles).is_some();

    if starts_with("student", "id") {
        Platform::Canvas
    } else if is_moodle_worksheet(sheet) {
        Platform::Moodle
    } else if starts_with("username", "first_name")
        || (has_column(&["username"]) && has_column(&["github_id"]))
    {
        Platform::Classroom50
    } else {
        Platform::Folders
    }
}

fn is_moodle_worksheet(sheet: &Sheet) -> bool {
    let Some(column) = sheet.column(worksheet_wording::IDENTIFIER) else {
        return false;
    };

    // `Identifiant` also heads the IDs of an instructor's own roster.
    let is_ambiguous = french_meaning(&normalize(&sheet.header[column])).is_some();
    let mut identifiers = sheet.lines.iter().map(|line| line[column].trim());
    !is_ambiguous
        || identifiers.any(|it| it.starts_with("Participant"))
        || sheet.column(worksheet_wording::MAXIMUM).is_some()
}

/// Returns the meaning of the column at `index`, if `platform` writes such a column itself.
fn lms_meaning(platform: Platform, index: usize, heading: &str) -> Option<Column> {
    match platform {
        Platform::Canvas => canvas_meaning(index, heading),
        Platform::Moodle => moodle_meaning(heading),
        Platform::Classroom50 => classroom50_meaning(heading),
        Platform::Folders | Platform::Gradescope => None,
    }
}

fn moodle_meaning(heading: &str) -> Option<Column> {
    let (_, column) = MOODLE
        .iter()
        .find(|(titles, _)| is_one_of(heading, titles))?;
    Some(*column)
}

/// Returns the meaning of a heading in Classroom 50's `roster.csv` or `scores.csv`.
fn classroom50_meaning(heading: &str) -> Option<Column> {
    match heading {
        "username" => Some(Column::Username),
        "first_name" => Some(Column::FirstName),
        "last_name" => Some(Column::LastName),
        "role" => Some(Column::Role),
        "github_id" | "score" | "max_score" | "datetime" | "submission_tag" | "submitted_by"
        | "review_url" | "late" | "override" | "section" => Some(Column::Unused),
        _ => None,
    }
}

fn canvas_meaning(index: usize, heading: &str) -> Option<Column> {
    let is_total = CANVAS_TOTALS.iter().any(|ending| heading.ends_with(ending));
    match (index, heading) {
        (0, _) => Some(Column::Name),
        (1, _) => Some(Column::LmsId),
        (_, "sis user id" | "sis login id") => Some(Column::OtherId),
        (_, "integration id" | "root account" | "section") => Some(Column::Unused),
        _ if is_total || canvas_assignment(heading).is_some() => Some(Column::Unused),
        _ => None,
    }
}

/// Splits the heading of a Canvas assignment, `Title (123)`, into its title and its ID.
pub(crate) fn canvas_assignment(heading: &str) -> Option<(&str, &str)> {
    let (title, id) = heading.strip_suffix(')')?.rsplit_once(" (")?;
    id.parse::<u64>().is_ok().then_some((title, id))
}

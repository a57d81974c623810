//! Gives each heading of a roster its meaning.

use super::RosterError;
use super::headings::{
    FRENCH, GROUP, OWN, find_canvas_id, is_french, lms_meaning, own_meaning, simplify,
};
use crate::Platform;
use crate::disk::sheet::{Sheet, normalize, unescape_cell};
use crate::remark::{Separator, join};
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
    /// The address of a git repository.
    Repository,
    SubmittedAt,
    ExtensionDays,
    Due,
    /// A student number, or a login in an LMS's own file.
    OtherId,
    /// A further login or code, by which uploads may be named. A roster may have several.
    Alias,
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
    /// A column of due dates or of submission times.
    Ambiguous,
    Unknown,
}

impl Column {
    /// Returns whether a cell of this column alone can give a student an ID.
    pub(super) fn identifies(self) -> bool {
        use Column::{Alias, Email, FirstName, Id, LastName, LmsId, Name, OtherId, Username};
        matches!(
            self,
            Id | Name | Email | LmsId | OtherId | Alias | Username | FirstName | LastName
        )
    }
}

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
    /// platform's headings take precedence over moulinette's own.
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
            if let Some(column) = lms_meaning(platform, &headings, index) {
                meanings.push(column);
                continue;
            }

            let Some(column) = own_meaning(heading) else {
                meanings.push(Column::Unknown);
                continue;
            };
            let earlier = own_columns.iter().find(|(_, it)| *it == column);
            if let Some(&(earlier, _)) = earlier.filter(|_| column != Column::Alias) {
                return Err(describe_repetition(earlier, heading));
            }
            own_columns.push((heading, column));
            meanings.push(column);
        }

        // Without a column of teams, the instructor may mean teams, and is told of the column. A
        // team may span the sections of an LMS, so those count only where there are no teams.
        let has_teams = own_columns.iter().any(|(_, it)| *it == Column::Team);
        let of_groups = if has_teams {
            Column::Unknown
        } else {
            Column::Unused
        };
        for (meaning, heading) in meanings.iter_mut().zip(&headings) {
            if *meaning == of_groups && GROUP.contains(&simplify(heading).as_str()) {
                *meaning = Column::Group;
            }
        }

        Ok(Self {
            platform,
            headings: sheet.header.clone(),
            meanings,
            own: own_columns.into_iter().map(|(_, column)| column).collect(),
            is_french: headings.iter().any(|it| is_french(it)),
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

    /// Returns the indices of the columns whose cells are read.
    pub(super) fn list_read(&self) -> Vec<usize> {
        let is_read =
            |&index: &usize| !matches!(self.meanings[index], Column::Unknown | Column::Unused);
        (0..self.meanings.len()).filter(is_read).collect()
    }

    /// Returns whether `line` is blank in each column that has a heading.
    pub(super) fn is_blank(&self, line: &[String]) -> bool {
        let mut cells = self.headings.iter().zip(line);
        cells.all(|(heading, cell)| heading.is_empty() || is_blank(cell))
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
                values.push(unescape_cell(cell.trim()));
            }
        }
        values
    }

    /// Returns the cells of `line` that identify a student.
    pub(super) fn identifying_cells<'a>(
        &self,
        line: &'a [String],
    ) -> impl Iterator<Item = &'a String> {
        let cells = self.meanings.iter().zip(line);
        cells
            .filter(|(meaning, _)| meaning.identifies())
            .map(|(_, cell)| cell)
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
                    number = (sheet.file_columns[index] + 1).to_string()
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

    if find_canvas_id(headings).is_some() {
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
    let is_ambiguous = is_french(&normalize(&sheet.header[column]));
    let mut identifiers = sheet.lines.iter().map(|line| line[column].trim());
    !is_ambiguous
        || identifiers.any(|it| it.starts_with("Participant"))
        || sheet.column(worksheet_wording::MAXIMUM).is_some()
}

//! Turns the lines of a roster's table into students.

use std::collections::BTreeSet;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::columns::{Column, Columns};
use super::{Line, RosterError};
use crate::disk::sheet::Sheet;
use crate::disk::time::{self, Order};
use crate::uploads::git::Address;
use crate::uploads::matching::spellings::fold_spelling;
use crate::uploads::worksheet_wording::{Stage, Status, UnreadableStatus};
use crate::{Platform, Student, StudentId};
use moulinette_model::adjustment::Extension;

/// The values of Classroom 50's `role` column for people who are not graded.
const STAFF_ROLES: [&str; 3] = ["teacher", "hta", "ta"];
/// The words that stand for an empty cell in a column of times or days, without case and punctuation.
const NONE: [&str; 6] = ["no", "none", "na", "non", "aucun", "aucune"];

pub(super) const TIME_COLUMNS: [Column; 4] = [
    Column::SubmittedAt,
    Column::Due,
    Column::MoodleSubmittedAt,
    Column::MoodleDue,
];

/// A mistake in one line of a roster, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum LineError {
    #[error("no identity; fill in a column headed `id`, `lms_id`, `email` or `name`")]
    NoIdentity,
    #[error(
        "`{0}` is listed twice; merge the lines of one student, and give each student an `id` that differs in more than case and punctuation"
    )]
    RepeatedId(StudentId),
    #[error("invalid time `{text}` in the column `{heading}`; write it like `2027-01-31 23:59`")]
    Time { heading: String, text: String },
    #[error(
        "invalid time `{text}` in the column `{heading}`; write it like `31/01/2027 23:59`, with \
         the day first"
    )]
    FrenchTime { heading: String, text: String },
    #[error(
        "`{text}` in the column `{heading}` may start with the day or the {other}; write it like \
         `2027-01-31 23:59`, or use French headings such as `nom`, under which the day comes first"
    )]
    AmbiguousDate {
        heading: String,
        text: String,
        other: &'static str,
    },
    #[error(
        "`{text}` in the column `{heading}` may start with the month, as an English spreadsheet \
         writes it; write it like `2027-01-31 23:59` or `02/01/2027 23:59`, with the day first"
    )]
    EnglishDate { heading: String, text: String },
    #[error(
        "`{text}` in the column `{heading}` may start with the month, as `{other}` does; write it \
         like `2027-01-31 23:59`"
    )]
    MixedDates {
        heading: String,
        text: String,
        other: String,
    },
    #[error(
        "`{text}` in the column `{heading}` looks like a yes or a no; write the name of the \
         {subject} there, or remove the column"
    )]
    Yes {
        heading: String,
        text: String,
        subject: &'static str,
    },
    #[error(
        "{text:?} in the column `{heading}` has a control character; remove that character, or \
         save the file as \"CSV UTF-8\" if its encoding has garbled the accents"
    )]
    ControlCharacter { heading: String, text: String },
    #[error("invalid number of days `{text}` in the column `{heading}`; write it like `3`")]
    ExtensionDays { heading: String, text: String },
    #[error(
        "a spreadsheet has rounded the ID `{text}` in the column `{heading}`; format the column as \
         text, and enter the IDs again"
    )]
    RoundedId { heading: String, text: String },
    #[error("`{text}` in the column `{heading}` is no address; correct the cell or the heading")]
    NoAddress { heading: String, text: String },
    #[error(
        "`{text}` in the column `{heading}` is a date, but that column names uploads; write \
         `rendu le` or `submitted_at` above times of submission"
    )]
    DateAsUpload { heading: String, text: String },
    // An address may have a password, so these messages do not quote it.
    #[error(
        "the column `{heading}` has an address, but that column names uploads; write `repository` or \
         `dépôt git` above the addresses of repositories"
    )]
    AddressAsUpload { heading: String },
    #[error(
        "the column `{heading}` has no address of a repository; write a URL, an address such as \
         `git@host:path`, or a path"
    )]
    Repository { heading: String },
    #[error(
        "`{text}` looks like a title or a total, and not like a student; remove the line, or fill \
         in the student's other cells"
    )]
    Title { text: String },
    #[error(transparent)]
    Status(#[from] UnreadableStatus),
}

/// Returns the students in `sheet`, the table of a roster, each with the index of their line in
/// the table. Times without a UTC offset are in `zone`.
///
/// Fails if a line is invalid, or if two students have the same ID apart from case.
pub(crate) fn parse_lines(
    sheet: &Sheet,
    zone: &TimeZone,
) -> Result<Vec<(usize, Line)>, RosterError> {
    let columns = Columns::of(sheet)?;
    let mut lines = Vec::new();
    let mut used_ids = BTreeSet::new();

    for (index, values) in sheet.lines.iter().enumerate() {
        let cells = Cells {
            columns: &columns,
            values,
            zone,
        };
        if !cells.describe_a_student() {
            continue;
        }

        let line = cells.parse().map_err(|problem| RosterError::Line {
            number: sheet.line_numbers[index],
            problem,
        })?;
        let is_new_id = used_ids.insert(line.student.id.as_str().to_lowercase());
        if is_new_id {
            lines.push((index, line));
            continue;
        }

        // Classroom 50's scores.csv repeats a student for each submission.
        let is_expected_repeat = columns.platform == Platform::Classroom50
            && lines.iter().any(|(_, earlier)| *earlier == line);
        if !is_expected_repeat {
            return Err(RosterError::Line {
                number: sheet.line_numbers[index],
                problem: LineError::RepeatedId(line.student.id),
            });
        }
    }
    Ok(lines)
}

/// Returns the cells of `sheet` that its French headings give the day first, each with that time.
/// Times are in `zone`.
pub(crate) fn list_day_first_dates<'s>(
    sheet: &'s Sheet,
    zone: &TimeZone,
) -> Result<Vec<(Timestamp, &'s str)>, RosterError> {
    let columns = Columns::of(sheet)?;

    let mut dates = Vec::new();
    if !columns.is_french {
        return Ok(dates);
    }
    for line in &sheet.lines {
        for column in TIME_COLUMNS {
            let text = columns.cell(line, column);
            dates.extend(time::parse_day_first(text, zone).map(|time| (time, text)));
        }
    }
    Ok(dates)
}

/// Returns the addresses of repositories in `sheet`, with their secrets.
pub(crate) fn list_addresses(sheet: &Sheet) -> Result<Vec<Address>, RosterError> {
    let columns = Columns::of(sheet)?;
    let cells = sheet
        .lines
        .iter()
        .map(|line| columns.cell(line, Column::Repository));
    Ok(cells
        .filter(|cell| !cell.is_empty())
        .filter_map(Address::parse)
        .collect())
}

/// Returns whether the `text` of a cell says that there is no time, or no extension.
fn is_none(text: &str) -> bool {
    text.is_empty() || NONE.contains(&fold_spelling(text).as_str())
}

/// The cells of one line of a roster, with the meanings of the columns and the time zone.
struct Cells<'a> {
    columns: &'a Columns,
    values: &'a [String],
    /// The zone of times without an offset.
    zone: &'a TimeZone,
}

impl Cells<'_> {
    /// Returns whether the line describes a student. Blank lines, extra headings and members of
    /// staff do not.
    fn describe_a_student(&self) -> bool {
        // Canvas has extra heading lines, such as "Points Possible". They have no user ID.
        let is_heading =
            self.columns.platform == Platform::Canvas && self.text(Column::LmsId).is_empty();
        let role = self.text(Column::Role).to_lowercase();
        let is_staff = STAFF_ROLES.contains(&role.as_str());
        let is_empty = self.columns.is_blank(self.values);
        !is_heading && !is_staff && !is_empty
    }

    fn parse(&self) -> Result<Line, LineError> {
        let student = self.student()?;
        let moodle = match self.columns.platform {
            Platform::Moodle => Some(self.moodle_status()?),
            _ => None,
        };
        Ok(Line {
            moodle_user: None,
            student,
            upload: self.text(Column::Upload).to_owned(),
            repository: self.repository()?,
            group: self.text(Column::Group).to_owned(),
            moodle,
            group_change: None,
            as_written: None,
        })
    }

    /// Reads a student from this line of a roster: their identity and team, and the times that the
    /// instructor gave.
    fn student(&self) -> Result<Student, LineError> {
        let mut student = Student {
            id: self.id()?,
            name: self.full_name(),
            email: self.text(Column::Email).to_owned(),
            lms_id: self.lms_number().to_owned(),
            lms_platform: self.columns.platform,
            identifiers: [Column::Id, Column::OtherId, Column::Alias]
                .map(|column| self.all_texts(column))
                .concat(),
            on_roster: true,
            team: self.text(Column::Team).to_owned(),
            extension_days: self.extension_days()?,
            submitted_at: self.time(Column::SubmittedAt)?,
            due: self.time(Column::Due)?,
            ..Student::default()
        };

        // Classroom 50 has no numbers, so the username serves as the LMS ID.
        if self.columns.platform == Platform::Classroom50 {
            if student.lms_id.is_empty() {
                student.lms_id = self.text(Column::Username).to_owned();
            } else {
                // The instructor has added the numbers of another, unknown platform.
                student.lms_platform = Platform::Folders;
                student.identifiers.extend(self.all_texts(Column::Username));
            }
        }
        Ok(student)
    }

    /// Makes an ID from the first identifying cell that has a value.
    fn id(&self) -> Result<StudentId, LineError> {
        let student_number = match self.columns.platform {
            Platform::Folders => self.text(Column::OtherId),
            _ => "",
        };
        let name = self.full_name();
        let by_preference = [
            self.text(Column::Id),
            self.text(Column::Username),
            self.lms_number(),
            student_number,
            self.text(Column::Email),
            self.text(Column::Alias),
            &name,
        ];
        match by_preference.into_iter().find(|text| !text.is_empty()) {
            Some(text) => Ok(StudentId::new(text)),
            None => Err(LineError::NoIdentity),
        }
    }

    /// Returns the LMS's number. Moodle writes `12` as `Participant 12`.
    fn lms_number(&self) -> &str {
        self.text(Column::LmsId)
            .trim_start_matches("Participant")
            .trim()
    }

    fn full_name(&self) -> String {
        let name = self.text(Column::Name);
        if !name.is_empty() {
            return name.to_owned();
        }
        let first_name = self.text(Column::FirstName);
        let last_name = self.text(Column::LastName);
        format!("{first_name} {last_name}").trim().to_owned()
    }

    /// Returns the address of the student's repository, without its secrets.
    fn repository(&self) -> Result<String, LineError> {
        let address = Address::parse(self.text(Column::Repository));
        address
            .map(|it| it.public)
            .ok_or_else(|| LineError::Repository {
                heading: self.heading(Column::Repository),
            })
    }

    fn extension_days(&self) -> Result<u16, LineError> {
        let text = self.text(Column::ExtensionDays);
        if is_none(text) {
            return Ok(0);
        }

        // A spreadsheet may show 3 as `3,00`. Three decimals could be a group of thousands.
        let number = text.replace(',', ".").parse::<f64>().ok();
        let days = number.and_then(|number| number.to_string().parse().ok());
        days.filter(|days| *days <= Extension::MAX_DAYS && !text.ends_with("000"))
            .ok_or_else(|| LineError::ExtensionDays {
                heading: self.heading(Column::ExtensionDays),
                text: text.to_owned(),
            })
    }

    fn moodle_status(&self) -> Result<Status, LineError> {
        let mut status = Status::parse(self.text(Column::MoodleStatus), self.zone)?;
        status.due = self.time(Column::MoodleDue)?;
        // Reopening and removing a submission also set this time.
        if !matches!(status.stage, Stage::Reopened | Stage::Missing) {
            status.submitted_at = self.time(Column::MoodleSubmittedAt)?;
        }
        Ok(status)
    }

    /// Parses the time in `column`, if there is one.
    fn time(&self, column: Column) -> Result<Option<Timestamp>, LineError> {
        let text = self.text(column);
        if is_none(text) {
            return Ok(None);
        }
        if let Some(time) = time::parse(text, self.zone) {
            return Ok(Some(time));
        }

        let day_first = time::parse_day_first(text, self.zone);
        let heading = self.heading(column);
        let text = text.to_owned();
        match day_first {
            Some(time) if self.columns.is_french => Ok(Some(time)),
            Some(_) => {
                let has_two_orders = time::find_order(&text) == Some(Order::Either);
                let other = if has_two_orders { "month" } else { "year" };
                Err(LineError::AmbiguousDate {
                    heading,
                    text,
                    other,
                })
            }
            None if self.columns.is_french => Err(LineError::FrenchTime { heading, text }),
            None => Err(LineError::Time { heading, text }),
        }
    }

    fn heading(&self, column: Column) -> String {
        self.columns.heading(self.values, column).to_owned()
    }

    fn text(&self, column: Column) -> &str {
        self.columns.cell(self.values, column)
    }

    /// Returns the values of all columns with this meaning.
    fn all_texts(&self, column: Column) -> Vec<String> {
        let cells = self.columns.cells(self.values, column);
        cells.into_iter().map(str::to_owned).collect()
    }
}

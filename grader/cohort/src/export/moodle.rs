//! Moodle's offline grading worksheet, in English or French.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use jiff::tz::TimeZone;

use super::recipients::{self, Recipients, Table};
use super::refusal::Refusal;
use super::{Filled, Withheld};
use crate::disk::sheet::{self, Sheet, SheetError};
use crate::uploads::matching::spellings;
use crate::uploads::roster::{Line, RosterError, count_headings};
use crate::uploads::worksheet_wording::{
    EDITABLE, EMAIL, GRADE, GRADED_AT, GROUP, IDENTIFIER, MAXIMUM, NAME, STATUS, SUBMITTED_AT,
    WORKFLOW,
};
use crate::{Author, CohortError, Platform, Row, Student};
use moulinette_model::points::Points;

/// The columns that are sent back to Moodle. The other columns are dropped: importing them would
/// replace the teacher's comments with a copy that lacks links and layout, and plugins may import
/// further columns.
const KEPT: [&[&str]; 10] = [
    IDENTIFIER,
    NAME,
    EMAIL,
    STATUS,
    GROUP,
    GRADE,
    MAXIMUM,
    EDITABLE,
    SUBMITTED_AT,
    GRADED_AT,
];

/// The cell that gives a grade of 0.
///
/// Moodle 5.3 imports only grades that PHP takes as true, and 0 is false
/// (`public/mod/assign/feedback/offline/locallib.php`). This number is true, and the database
/// rounds it to 0, because a grade has five decimals there (`public/mod/assign/db/install.xml`).
const ZERO_CELL: &str = "0.000001";

/// The reason why a worksheet cannot be filled in, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum WorksheetError {
    /// The file is no CSV table.
    #[error(transparent)]
    Sheet(#[from] SheetError),
    /// The students cannot be read.
    #[error(transparent)]
    Students(#[from] RosterError),
    /// A column that every worksheet has is missing.
    #[error(
        "it has no column `{}`; use \"Download grading worksheet\" with Moodle in English or French",
        titles.join("` or `")
    )]
    MissingColumn {
        /// The heading of the missing column in each language.
        titles: &'static [&'static str],
    },
    /// The file has only headings.
    #[error("it lists nobody; clear the filters in Moodle and download it again")]
    NoStudents,
    /// The assignment has no maximum above 0.
    #[error("it has no maximum grade; set the assignment's grade type to \"Point\"")]
    NoMaximum,
}

/// A validated grading worksheet.
#[derive(Debug, Clone)]
pub struct Worksheet {
    pub(super) table: Table,
    grade_column: usize,
    maximum: f64,
}

/// The facts about the entered grades on which the advice for the import depends.
#[derive(Default)]
struct Entered {
    replaces_grades: bool,
    has_late_work: bool,
    /// Whether several members of one group get a grade.
    has_teammates: bool,
}

impl Worksheet {
    /// Reads a downloaded worksheet.
    pub fn parse(bytes: &[u8]) -> Result<Self, WorksheetError> {
        let sheet = Sheet::parse(bytes, count_headings)?;
        require_column(&sheet, IDENTIFIER)?;
        require_column(&sheet, GRADED_AT)?;
        let grade_column = require_column(&sheet, GRADE)?;

        let first_line = sheet.lines.first().ok_or(WorksheetError::NoStudents)?;
        let maximum = match sheet::number(sheet.cell(first_line, MAXIMUM)) {
            Some(maximum) if maximum > 0.0 => maximum,
            _ => return Err(WorksheetError::NoMaximum),
        };
        let mut table = Table::new(sheet, grade_column, maximum)?;

        // A worksheet that we have filled in is read as Moodle would store it.
        for lms_grade in &mut table.lms_grades {
            if lms_grade.grade == ZERO_CELL {
                lms_grade.grade = "0.00".to_owned();
            }
        }

        Ok(Self {
            table,
            grade_column,
            maximum,
        })
    }

    /// Loads the history of earlier exports to `file` in `dir`. An export replaces only grades that
    /// are in this history.
    pub fn load_export_history(&mut self, dir: &Path, file: &str) -> Result<(), CohortError> {
        let parse = |bytes: &[u8]| Some(Self::parse(bytes).ok()?.table);
        self.table.load_export_history(dir, file, parse)
    }

    /// Returns a copy of the worksheet with the marks of `rows`, scaled to Moodle's maximum grade.
    /// Only marks that differ from the worksheet's grades are entered.
    ///
    /// `allowed` lists the kinds of marks that are exported although they are normally withheld.
    ///
    /// All other grade cells are emptied. Moodle skips empty cells on import, so an old worksheet
    /// cannot undo a newer grade.
    pub fn fill(&self, rows: &[Row<'_>], allowed: &[Withheld]) -> io::Result<Filled> {
        let table = &self.table;

        // A line is a participant in Moodle's worksheet, and a row is a student in the class's
        // grades. Find, for each line, the row whose mark it gets, or the reason why it gets none.
        let mut recipients = self.recipients(rows, allowed);
        self.refuse_locked_lines(&mut recipients);
        let mut graded_groups = BTreeSet::new();

        let mut sheet = table.sheet.clone();
        let mut warnings = Vec::new();

        let mut entered = Entered::default();
        for (line, recipient) in recipients.row_by_line.iter().enumerate() {
            let sheet_index = table.sheet_indices[line];
            let cell = &mut sheet.lines[sheet_index][self.grade_column];
            cell.clear();

            // The cell stays empty if the line gets no mark, or if Moodle has this grade already.
            let Ok(row) = recipient else { continue };
            let mark = row.mark.unwrap_or_default();

            let lms_grade = &table.lms_grades[line];
            let grade = self.grade_of(row).number();
            if lms_grade.agrees_with(grade, row) {
                continue;
            }

            *cell = format_grade(grade);

            let name = table.name(line);
            if mark > row.scale.maximum() {
                warnings.push(format!(
                    "{name}: {mark} was lowered to Moodle's maximum grade"
                ));
            }
            if lms_grade.number().is_some() {
                warnings.push(format!(
                    "{name}: {grade:.2} replaces the grade {}",
                    lms_grade.grade
                ));
                entered.replaces_grades = true;
            }
            if row.days_late > 0 || table.lines[line].is_late_in_moodle() {
                entered.has_late_work = true;
            }
            if !lms_grade.group.is_empty() && !graded_groups.insert(&lms_grade.group) {
                entered.has_teammates = true;
            }
        }

        drop_other_columns(&mut sheet);
        let mut filled =
            recipients.render_and_record(table, sheet, warnings, |row| self.grade_of(row))?;
        filled.advice = self.advice(&entered);
        Ok(filled)
    }

    /// Converts the mark of `row` to a grade. The grade is capped at Moodle's maximum, because
    /// Moodle would skip a higher grade.
    fn grade_of(&self, row: &Row<'_>) -> Points {
        let mark = row.mark.unwrap_or_default().min(row.scale.maximum());
        recipients::scale(row, mark, self.maximum)
    }

    /// Refuses the marks of students whose grade Moodle does not allow to change.
    fn refuse_locked_lines(&self, recipients: &mut Recipients<'_>) {
        for (recipient, lms_grade) in recipients
            .row_by_line
            .iter_mut()
            .zip(&self.table.lms_grades)
        {
            if lms_grade.is_locked {
                *recipient = Err(Refusal::Locked);
            }
        }
    }

    /// Returns a warning for each student who was graded on older data than the worksheet shows,
    /// such as an earlier submission. The worksheet's times are in `zone`.
    pub fn check_times(
        &self,
        rows: &[Row<'_>],
        allowed: &[Withheld],
        zone: &TimeZone,
    ) -> Vec<String> {
        let mut warnings = Vec::new();
        for (line, recipient) in self
            .recipients(rows, allowed)
            .row_by_line
            .iter()
            .enumerate()
        {
            if let Ok(row) = recipient
                && let Some(problem) = compare_times(&self.table.lines[line], row.student, zone)
            {
                warnings.push(format!(
                    "{}: Moodle shows {problem}; grade a new download with this worksheet",
                    self.table.name(line)
                ));
            }
        }
        warnings
    }

    /// Returns the sentences that tell the instructor how to import the `entered` grades into
    /// Moodle.
    fn advice(&self, entered: &Entered) -> Vec<&'static str> {
        let has_workflow = self.table.sheet.column(WORKFLOW).is_some();
        let hides_names = self.table.sheet.column(NAME).is_none();

        let mut advice = Vec::new();
        if entered.has_late_work {
            advice.push(
                "Moodle's own late penalty, if the assignment has one, comes on top of these grades; turn off \
                 either that or the course's.",
            );
        }
        if entered.has_teammates {
            advice.push(
                "If Moodle reopens attempts automatically, each member's grade can use up one of the \
                 group's attempts. Set \"Grant attempts\" to \"Manually\" before the import.",
            );
        }
        if entered.replaces_grades {
            advice.push(
                "To replace grades, allow updating records that were modified more recently.",
            );
        }
        if has_workflow {
            advice
                .push("Grades reach the gradebook once you release them in the marking workflow.");
        }
        if hides_names {
            advice.push("Grades reach the gradebook once you reveal the students' identities.");
        }
        advice
    }

    /// Decides, for each participant's line in the worksheet, which of our `rows` of grades gives
    /// the line its mark. A line gets no mark if the upload is another group's, if the attempt was
    /// reopened, or if Moodle has a teacher's grade.
    pub(super) fn recipients<'a>(
        &self,
        rows: &'a [Row<'a>],
        allowed: &[Withheld],
    ) -> Recipients<'a> {
        let mut recipients = self.table.recipients(rows, allowed);
        if self.has_groups() {
            self.refuse_other_groups(&mut recipients);
        }
        self.refuse_reopened_lines(&mut recipients);
        self.table
            .protect_grades(&mut recipients, allowed, |row| self.grade_of(row));
        recipients
    }

    /// Refuses the marks of students whose attempt was reopened and is still empty, and the marks
    /// of the other members of their groups.
    ///
    /// Moodle can be set to reopen attempts until a student passes. Importing a mark would then
    /// make Moodle count the empty attempt as failed, and open the next attempt for the whole
    /// group.
    fn refuse_reopened_lines(&self, recipients: &mut Recipients<'_>) {
        let mut reopened_groups = BTreeSet::new();
        for (line, lms_grade) in self.table.lms_grades.iter().enumerate() {
            if lms_grade.is_reopened {
                recipients.row_by_line[line] = Err(Refusal::Reopened);
                reopened_groups.insert(lms_grade.group.as_str());
            }
        }

        // Students without a group do not share an attempt.
        reopened_groups.remove("");
        for (line, recipient) in recipients.row_by_line.iter_mut().enumerate() {
            if let Ok(row) = recipient
                && reopened_groups.contains(self.cell(line, GROUP))
            {
                let student = row.student.id.clone();
                *recipient = Err(Refusal::GroupReopened { student });
            }
        }
    }

    /// Refuses to export a participant's mark if the graded upload belongs to a Moodle group that
    /// the participant is not in.
    ///
    /// Such a mix-up is possible because Moodle numbers participants and groups separately. With a
    /// roster that has no names and groups, a student may have been matched with the group that has
    /// the same number.
    fn refuse_other_groups(&self, recipients: &mut Recipients<'_>) {
        let groups = self.list_groups();
        for (line, recipient) in recipients.row_by_line.iter_mut().enumerate() {
            if let Ok(row) = recipient
                && let Some(author) = moodle_author(row)
                && !self.is_member(line, author)
                && groups.contains(&author.name)
            {
                *recipient = Err(Refusal::OtherGroup {
                    group: author.name.clone(),
                });
            }
        }
    }

    /// Returns whether the assignment is submitted in groups.
    pub(super) fn has_groups(&self) -> bool {
        self.table.sheet.column(GROUP).is_some()
    }

    /// Returns the names of the worksheet's groups, in each form that a Moodle download can give them.
    fn list_groups(&self) -> BTreeSet<String> {
        let groups = (0..self.table.lines.len()).map(|line| self.cell(line, GROUP));
        groups.flat_map(spellings::moodle_group).collect()
    }

    /// Returns whether the student on this line is in the group `author`. The names are compared as
    /// a Moodle download writes them.
    pub(super) fn is_member(&self, line: usize, author: &Author) -> bool {
        spellings::moodle_group(self.cell(line, GROUP)).contains(&author.name)
    }

    /// Returns a cell of the worksheet. `line` is the index of the participant, and `titles` has
    /// the column's heading in each language.
    pub(super) fn cell(&self, line: usize, titles: &[&str]) -> &str {
        let sheet = &self.table.sheet;
        sheet.cell(&sheet.lines[self.table.sheet_indices[line]], titles)
    }
}

fn require_column(sheet: &Sheet, titles: &'static [&'static str]) -> Result<usize, WorksheetError> {
    sheet
        .column(titles)
        .ok_or(WorksheetError::MissingColumn { titles })
}

/// Returns the cell that gives `grade`. It has a decimal point, which Moodle reads in every
/// language.
fn format_grade(grade: f64) -> String {
    if grade == 0.0 {
        return ZERO_CELL.to_owned();
    }
    format!("{grade:.2}")
}

/// Keeps only the columns in [`KEPT`], in the order of the sheet.
fn drop_other_columns(sheet: &mut Sheet) {
    let mut columns: Vec<usize> = KEPT
        .iter()
        .filter_map(|titles| sheet.column(titles))
        .collect();
    columns.sort_unstable();
    sheet.select(&columns);
}

/// Describes how the worksheet's `line` contradicts the grading of `student`: Moodle has a later
/// submission, or shows a delay of work that was graded without a time.
fn compare_times(line: &Line, student: &Student, zone: &TimeZone) -> Option<&'static str> {
    // The table was read in UTC, so this is the time as it is written, which is local to `zone`.
    let shown_time = TimeZone::UTC.to_datetime(line.moodle.as_ref()?.submitted_at?);

    let latest_attempt = student
        .attempts
        .iter()
        .filter_map(|attempt| attempt.submitted_at.max(attempt.corrected_time))
        .max();
    match latest_attempt.or(student.submitted_at) {
        Some(graded_time) if shown_time > zone.to_datetime(graded_time) => {
            Some("a later submission than the graded one")
        }
        None if line.is_late_in_moodle() => Some("the work as late, but it was graded as on time"),
        _ => None,
    }
}

/// Returns the student or group that Moodle's download names as the author of the row's upload.
/// Returns `None` if the upload that counts is not from Moodle.
pub(super) fn moodle_author<'a>(row: &Row<'a>) -> Option<&'a Author> {
    let found = &row.student.upload.as_ref()?.found;
    if found.platform != Platform::Moodle {
        return None;
    }
    found.authors.first()
}

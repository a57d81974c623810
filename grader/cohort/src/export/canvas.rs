//! The CSV export of a Canvas gradebook.

use std::io;
use std::path::Path;

use super::recipients::{self, Recipients, Table};
use super::refusal::Refusal;
use super::{Filled, Withheld};
use crate::disk::sheet::{self, Sheet, SheetError, is_one_of};
use crate::uploads::roster::{RosterError, canvas_assignment, count_headings, find_canvas_id};
use crate::{CohortError, Row};
use moulinette_model::points::Points;

/// The reason why a gradebook cannot be filled in, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum GradebookError {
    /// The file is no CSV table.
    #[error(transparent)]
    Sheet(#[from] SheetError),
    /// The students cannot be read.
    #[error(transparent)]
    Students(#[from] RosterError),
    /// The columns that identify students are missing or out of place.
    #[error(
        "it lacks the column `Student`, `ID` or `Section`; use \"Export\" in the Canvas gradebook"
    )]
    MissingColumn,
    /// The gradebook has no column for an assignment.
    #[error("it has no assignment; publish one in Canvas and export again")]
    NoAssignment,
    /// Several assignments fit `--canvas-column`, or none does.
    #[error("choose one of `{}` with `--canvas-column`", headings.join("`, `"))]
    UnclearAssignment {
        /// The headings of all assignments.
        headings: Vec<String>,
    },
    /// The assignment has no maximum above 0.
    #[error("the assignment has no `Points Possible`; set them in Canvas and export again")]
    NoPointsPossible,
}

/// A gradebook, reduced to the columns that identify students and one assignment.
///
/// Importing the other assignments would undo any grading done since the download.
#[derive(Debug, Clone)]
pub struct Gradebook {
    table: Table,
    maximum: f64,
    decimal_separator: &'static str,
    /// The heading of the assignment that is filled in.
    heading: String,
    /// The headings of all columns in the exported file.
    all_headings: Vec<String>,
}

impl Gradebook {
    /// Reads a gradebook that Canvas has exported. `assignment` is the title or the ID of the
    /// assignment to fill in, and is needed only if the gradebook has several assignments.
    pub fn parse(bytes: &[u8], assignment: Option<&str>) -> Result<Self, GradebookError> {
        let mut sheet = Sheet::parse(bytes, count_headings)?;
        // The columns that identify a student end with `Section`. The assignments follow.
        let section_column = last_identity_column(&sheet).ok_or(GradebookError::MissingColumn)?;
        let grade_column =
            section_column + find_assignment(&sheet.header[section_column..], assignment)?;

        let heading = sheet.header[grade_column].clone();
        let all_headings = sheet.header.clone();

        let points = points_possible(&sheet, grade_column);
        let maximum = match sheet::number(points) {
            Some(maximum) if maximum > 0.0 => maximum,
            _ => return Err(GradebookError::NoPointsPossible),
        };
        // Grades are written like the maximum. Its last separator starts the decimals, as in `1.000,00`.
        let has_decimal_comma = points.rfind(',') > points.rfind('.');
        let decimal_separator = if has_decimal_comma { "," } else { "." };

        // Drop the other assignments, so that the import cannot change their grades.
        let mut kept_columns: Vec<usize> = (0..=section_column).collect();
        kept_columns.push(grade_column);
        sheet.select(&kept_columns);
        Ok(Self {
            table: Table::new(sheet, section_column + 1, maximum)?,
            maximum,
            decimal_separator,
            heading,
            all_headings,
        })
    }

    /// Returns the headings of the column that is filled in and of another column, if only that other
    /// column has the title `assignment`, apart from case and punctuation.
    pub(crate) fn find_better_column(&self, assignment: &str) -> Option<(&str, &str)> {
        let simplify = |text: &str| {
            text.to_lowercase()
                .replace(|it: char| !it.is_alphanumeric(), "")
        };
        let fits = |heading: &&String| {
            let title = canvas_assignment(heading).map(|(title, _)| simplify(title));
            title == Some(simplify(assignment))
        };

        let other = self.all_headings.iter().find(fits)?;
        (!fits(&&self.heading)).then_some((&self.heading, other))
    }

    /// Loads the history of earlier exports to `file` in `dir`. An export replaces only grades that
    /// are in this history.
    pub fn load_export_history(&mut self, dir: &Path, file: &str) -> Result<(), CohortError> {
        // Canvas's last export also repeats the grades that teachers gave, so it proves nothing.
        self.table.load_export_history(dir, file, |_| None)
    }

    /// Returns a copy of the gradebook with the marks of `rows`, scaled to the assignment's points
    /// possible.
    ///
    /// `allowed` lists the kinds of marks that are exported although they are normally withheld.
    pub fn fill(&self, rows: &[Row<'_>], allowed: &[Withheld]) -> io::Result<Filled> {
        let recipients = self.recipients(rows, allowed);
        let mut sheet = self.table.sheet.clone();
        let grade_column = sheet.header.len() - 1;

        for (recipient, &position) in recipients.row_by_line.iter().zip(&self.table.sheet_indices) {
            if let Ok(row) = recipient {
                let grade = format!("{:.2}", self.grade_of(row).number());
                sheet.lines[position][grade_column] = grade.replace('.', self.decimal_separator);
            }
        }
        recipients.render_and_record(&self.table, sheet, Vec::new(), |row| self.grade_of(row))
    }

    /// Decides, for each student's line in the gradebook, which of our `rows` of grades gives the
    /// line its mark. A line gets no mark if Canvas shows the student as excused, or has a
    /// teacher's grade.
    pub(super) fn recipients<'a>(
        &self,
        rows: &'a [Row<'a>],
        allowed: &[Withheld],
    ) -> Recipients<'a> {
        let mut recipients = self.table.recipients(rows, allowed);
        for (recipient, shown) in recipients
            .row_by_line
            .iter_mut()
            .zip(&self.table.lms_grades)
        {
            if shown.is_excused() {
                *recipient = Err(Refusal::Excused);
            }
        }
        self.table
            .protect_grades(&mut recipients, allowed, |row| self.grade_of(row));
        recipients
    }

    /// Converts the mark of `row` to a grade out of the assignment's points possible.
    fn grade_of(&self, row: &Row<'_>) -> Points {
        recipients::scale(row, row.mark.unwrap_or_default(), self.maximum)
    }
}

/// Returns the index of `Section`, if the headings start with the names and `ID`.
fn last_identity_column(sheet: &Sheet) -> Option<usize> {
    find_canvas_id(&sheet.header)?;
    sheet.column(&["Section"])
}

/// Returns the cell of `column` in the gradebook's line `Points Possible`, which holds each
/// assignment's maximum. Returns an empty string if there is no such line.
fn points_possible(sheet: &Sheet, column: usize) -> &str {
    for line in &sheet.lines {
        if is_one_of(&line[0], &["Points Possible"]) {
            return &line[column];
        }
    }
    ""
}

/// Returns the index in `header` of the assignment that is `wanted`. Without `wanted`, the
/// gradebook must have exactly one assignment.
///
/// The heading `Lab (5)` can be named as `Lab (5)`, `Lab` or `5`.
fn find_assignment(header: &[String], wanted: Option<&str>) -> Result<usize, GradebookError> {
    let mut headings = Vec::new();
    let mut wanted_columns = Vec::new();
    for (index, heading) in header.iter().enumerate() {
        let Some((title, id)) = canvas_assignment(heading) else {
            continue;
        };
        headings.push(heading.clone());
        if wanted.is_none_or(|wanted| is_one_of(wanted, &[heading, title, id])) {
            wanted_columns.push(index);
        }
    }

    match wanted_columns[..] {
        [index] => Ok(index),
        _ if headings.is_empty() => Err(GradebookError::NoAssignment),
        _ => Err(GradebookError::UnclearAssignment { headings }),
    }
}

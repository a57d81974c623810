//! The CSV export of a Canvas gradebook.

use std::io;

use super::recipients::{self, Refusal, Table};
use super::{Filled, Withheld};
use crate::Row;
use crate::roster::{RosterError, canvas_assignment};
use crate::sheet::{self, Sheet, SheetError, is_one_of};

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
    /// No column is an assignment's.
    #[error("it has no assignment; publish one in Canvas and export again")]
    NoAssignment,
    /// Several assignments fit the choice, or none does.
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
#[derive(Debug)]
pub struct Gradebook {
    table: Table,
    maximum: f64,
    decimal_separator: &'static str,
}

impl Gradebook {
    /// Reads an exported gradebook. `assignment` is a title or ID, needed if there are several.
    pub fn parse(bytes: &[u8], assignment: Option<&str>) -> Result<Self, GradebookError> {
        let mut sheet = Sheet::parse(bytes)?;
        let section_column = last_identity_column(&sheet).ok_or(GradebookError::MissingColumn)?;
        let grade_column =
            section_column + find_assignment(&sheet.header[section_column..], assignment)?;

        let points = points_possible(&sheet, grade_column);
        let maximum = match sheet::number(points) {
            Some(maximum) if maximum > 0.0 => maximum,
            _ => return Err(GradebookError::NoPointsPossible),
        };
        // The last separator starts the decimals, as in `1.000,00`.
        let has_decimal_comma = points.rfind(',') > points.rfind('.');
        let decimal_separator = if has_decimal_comma { "," } else { "." };

        let mut kept_columns: Vec<usize> = (0..=section_column).collect();
        kept_columns.push(grade_column);
        sheet.select(&kept_columns);
        Ok(Self {
            table: Table::new(sheet)?,
            maximum,
            decimal_separator,
        })
    }

    /// Enters the marks, scaled to the points possible. Excused students stay excused.
    pub fn fill(&self, rows: &[Row<'_>], allowed: &[Withheld]) -> io::Result<Filled> {
        let mut recipients = self.table.recipients(rows, allowed);
        let mut sheet = self.table.sheet.clone();
        let grade_column = sheet.header.len() - 1;

        for (recipient, &position) in recipients.rows.iter_mut().zip(&self.table.positions) {
            let cell = &mut sheet.lines[position][grade_column];
            if is_one_of(cell, &["EX"]) {
                *recipient = Err(Refusal::Excused);
            } else if let Ok(row) = recipient
                && let Some(mark) = row.mark
            {
                let grade = recipients::scale(row, mark, self.maximum);
                *cell = grade.replace('.', self.decimal_separator);
            }
        }
        recipients.finish(&self.table, sheet, Vec::new())
    }
}

/// Returns the index of `Section`, if the headings run `Student`, `ID`, ..., `Section`.
fn last_identity_column(sheet: &Sheet) -> Option<usize> {
    if sheet.column(&["Student"]) != Some(0) || sheet.column(&["ID"]) != Some(1) {
        return None;
    }
    sheet.column(&["Section"])
}

/// Returns the cell of `column` in the line `Points Possible`, or an empty text.
fn points_possible(sheet: &Sheet, column: usize) -> &str {
    for line in &sheet.lines {
        if is_one_of(&line[0], &["Points Possible"]) {
            return &line[column];
        }
    }
    ""
}

/// Returns the index of the only assignment that is `wanted`, or of the only one if none is named.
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

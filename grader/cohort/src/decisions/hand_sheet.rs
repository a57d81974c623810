//! The sheet `hand-marks.csv`, which gives points and comments like one more marker.
//!
//! This module only turns the sheet into entries. [`marking`](super::marking) treats those entries
//! like the entries in the markers' files.
//!
//! | Step | Modules |
//! |---|---|
//! | Parse the text into rows | `parse`, `columns`, `owners`, `problem` |
//! | Record which work each new cell is for | `import` |
//! | Turn a student's cells into entries | `entries` |
//! | Add rows for new students, and columns for new criteria | `extend` |

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use super::manual_criterion::ManualCriterion;
use crate::disk::layout::HAND_MARKS;
use crate::disk::sheet::{Sheet, SheetError};
use crate::disk::storage;
use crate::{Class, CohortError, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::points::Points;

mod columns;
mod entries;
mod extend;
mod import;
mod owners;
mod parse;
mod problem;
#[cfg(test)]
mod tests;

pub(crate) use extend::extend;
use problem::Problem;

/// The contents of `hand-marks.csv`.
///
/// The *owner* of a row is the student or team that the row is for. An owner is named by the
/// student's ID, or by `team NAME`.
#[derive(Debug, Default)]
pub(crate) struct HandSheet {
    criteria: Vec<ManualCriterion>,
    /// The number of the class's state that this copy of the sheet was written for, if a heading
    /// such as `name (state 3)` gives that number.
    state_number: Option<u32>,
    /// The rows that have points or comments, by owner. An owner has a row for each marked attempt.
    filled_rows: BTreeMap<String, Vec<Row>>,
    /// The owners in the class that have a row, whether it is filled or empty.
    owners_with_rows: BTreeSet<String>,
    /// The headings of the filled columns that name no manual criterion.
    unused_columns: Vec<String>,
}

/// A row of the sheet that has points or comments.
#[derive(Debug)]
struct Row {
    owner: String,
    /// Whether the owner is in the class. Otherwise `owner` is the text of the cell.
    has_known_owner: bool,
    /// The number of the row, as a spreadsheet shows it.
    number: usize,
    /// The number in the column `attempt`, if any.
    attempt: Option<usize>,
    /// The filled cells of the criteria's columns.
    filled_cells: Vec<Cell>,
    /// The mistakes in the row. A row with a mistake gives no entries.
    mistakes: Vec<Problem>,
}

/// A filled cell in one of the two columns of a criterion.
#[derive(Debug)]
struct Cell {
    criterion: ManualCriterion,
    /// The cell's text, trimmed. Points are normalised, so that equal numbers have the same text
    /// however they were typed.
    text: String,
    kind: CellKind,
}

/// Whether a [`Cell`] of the sheet holds points or a comment.
#[derive(Debug, Clone, Copy)]
enum CellKind {
    Points {
        /// The points, or `None` if the text is invalid.
        points: Option<Points>,
        /// The maximum in the column's heading, as in `ex00/design (max 20)`.
        stated_maximum: Option<Points>,
    },
    Comment,
}

/// The error for a sheet whose headings or layout cannot be read.
#[derive(Debug, thiserror::Error)]
#[error(
    "invalid hand marks in `{path}`:\n  {}\nNo mark was changed, and the sheet is as you left it.",
    Vec::from_iter(problems.iter().map(Problem::to_string)).join("\n  ")
)]
pub struct InvalidSheet {
    path: PathBuf,
    problems: Vec<Problem>,
}

impl HandSheet {
    /// Parses the copy of the sheet in the state of `class`.
    ///
    /// # Errors
    ///
    /// Fails if the headings or the layout are invalid. A mistake in a row is no error.
    pub(crate) fn of(class: &Class, catalog: &Catalog) -> Result<Self, CohortError> {
        let criteria = ManualCriterion::list(catalog);
        let students: Vec<&Student> = class.state.everyone().collect();
        parse::parse(&class.state.hand_marks, criteria, &students)
            .map_err(|problems| invalid_sheet(class, problems))
    }

    /// Parses the `text` of an earlier sheet with the present criteria and the present students of
    /// `class`, so that its rows can be compared with those of `self`. An earlier sheet that no
    /// longer fits the criteria counts as empty.
    pub(crate) fn parse_earlier(&self, text: &str, class: &Class) -> Self {
        let students: Vec<&Student> = class.state.everyone().collect();
        parse::parse(text, self.criteria.clone(), &students).unwrap_or_default()
    }

    /// Returns whether any criterion is marked by hand.
    pub(crate) fn has_criteria(&self) -> bool {
        !self.criteria.is_empty()
    }

    /// Returns a remark on each filled row that is for nobody in the class, and on each filled
    /// column that is for no manual criterion.
    pub(crate) fn describe_unused(&self) -> Vec<String> {
        let mut remarks = Vec::new();
        for row in self.rows().filter(|row| !row.has_known_owner) {
            remarks.extend(row.describe_mistakes());
        }
        for heading in &self.unused_columns {
            remarks.push(format!(
                "the column `{heading}` of {HAND_MARKS} is not a criterion with `manual = true`"
            ));
        }
        remarks
    }

    fn rows(&self) -> impl Iterator<Item = &Row> {
        self.filled_rows.values().flatten()
    }

    fn rows_of(&self, owner: &str) -> &[Row] {
        self.filled_rows.get(owner).map_or(&[], Vec::as_slice)
    }
}

impl Row {
    /// Returns the name under which the class records the judgement of `cell`, such as
    /// `ada ex00/design 12`.
    fn decision_name(&self, cell: &Cell) -> String {
        let value = match cell.kind {
            CellKind::Points { .. } => cell.text.clone(),
            CellKind::Comment => format!("comment {}", storage::digest(cell.text.as_bytes())),
        };
        format!("{} {} {value}", self.owner, cell.criterion)
    }

    /// Returns the row's cell with points for `criterion`, if that cell is filled.
    fn points_cell(&self, criterion: &ManualCriterion) -> Option<&Cell> {
        let mut cells = self.filled_cells.iter();
        cells.find(|cell| cell.has_points() && cell.criterion.name == criterion.name)
    }

    fn describe_mistakes(&self) -> impl Iterator<Item = String> {
        let mistakes = self.mistakes.iter();
        mistakes.map(|mistake| format!("{HAND_MARKS}, {mistake}"))
    }
}

impl Cell {
    fn has_points(&self) -> bool {
        matches!(self.kind, CellKind::Points { .. })
    }
}

/// Copies the text of the file `hand-marks.csv` into the state of `class`. If the file is gone, the
/// class keeps the text that it has.
pub(crate) fn read_file(class: &mut Class) -> Result<(), CohortError> {
    let Some(bytes) = storage::read(&class.dir.join(HAND_MARKS))? else {
        return Ok(());
    };
    let Ok(text) = String::from_utf8(bytes) else {
        let problem = Problem::Unreadable(SheetError::NotUtf8);
        return Err(invalid_sheet(class, vec![problem]));
    };
    class.state.hand_marks = text;
    Ok(())
}

/// Returns whether the sheet with these `bytes` has any points or comments. Nothing is validated.
pub(crate) fn is_filled_in(bytes: &[u8]) -> bool {
    let Ok(sheet) = Sheet::parse(String::from_utf8_lossy(bytes).as_bytes()) else {
        return false;
    };
    sheet.header.iter().enumerate().any(|(column, heading)| {
        columns::Heading::parse(heading).is_some() && columns::is_filled(&sheet, column)
    })
}

fn invalid_sheet(class: &Class, problems: Vec<Problem>) -> CohortError {
    let path = class.dir.join(HAND_MARKS);
    InvalidSheet { path, problems }.into()
}

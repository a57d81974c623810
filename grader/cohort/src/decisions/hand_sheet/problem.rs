//! The mistakes that `hand-marks.csv` can have. Each message gives a remedy.

use super::owners::TEAM_PREFIX;
use crate::disk::sheet::SheetError;
use moulinette_model::points::Points;

/// A reason why the sheet, or one of its rows, cannot be applied.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Problem {
    #[error(transparent)]
    Unreadable(SheetError),
    #[error("row 1: no column is headed `id` or `team`; restore the headings")]
    NoOwnerColumn,
    /// A mistake in the cell at `row`, which counts from 1, and `column`, which counts from 0.
    #[error("row {row}, column {} (`{heading}`): {mistake}", letters(*column))]
    Cell {
        row: usize,
        column: usize,
        heading: String,
        mistake: Mistake,
    },
}

/// A mistake in one cell.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Mistake {
    #[error("an earlier column has this meaning; keep one")]
    DuplicateColumn,
    #[error(
        "the class has no {}; write an `id` or a `team` from grades.csv, as text",
        quote_owner(owner)
    )]
    UnknownOwner { owner: String },
    #[error(
        "`{name}` is the name of someone other than `{owner}`; if only some columns were sorted, undo that, or \
         else correct the name"
    )]
    OtherName { name: String, owner: String },
    #[error(
        "`{points},{comment}` gives {points} points and the comment `{comment}`; write `{points}.{comment}`, or \
         put words in the comment"
    )]
    SplitNumber { points: String, comment: String },
    #[error(
        "invalid points `{text}` for `{owner}`; write a number from 0 to {maximum} with at most two decimals"
    )]
    InvalidPoints {
        text: String,
        owner: String,
        maximum: Points,
    },
    #[error("`{owner}` has no attempt `{text}`; empty the cell, or see grades.csv")]
    UnknownAttempt { text: String, owner: String },
    #[error("`{owner}` is in row {earlier_row} too; keep one row, or give each its own `attempt`")]
    DuplicateRow { owner: String, earlier_row: usize },
}

fn quote_owner(owner: &str) -> String {
    match owner.strip_prefix(TEAM_PREFIX) {
        Some(team) => format!("team `{team}`"),
        None => format!("`{owner}`"),
    }
}

/// Names a column as spreadsheets do: `A` for 0, `AA` for 26.
fn letters(column: usize) -> String {
    let last = char::from(b'A' + (column % 26) as u8);
    if column < 26 {
        return last.to_string();
    }
    format!("{}{last}", letters(column / 26 - 1))
}

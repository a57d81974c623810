//! The used cells of one sheet of a workbook, and the rows that they make.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Cursor;

use calamine::{Dimensions, Reader, SheetType, SheetVisible};

use super::{Row, SheetError};

/// The row and the column of a cell, from 0.
pub(super) type Position = (u32, u32);

/// The most cells that are read of a sheet.
pub(super) const MAX_CELLS: usize = 2_000_000;

/// One visible sheet.
#[derive(Default)]
pub(super) struct Grid {
    pub(super) name: String,
    /// The text of each cell that is not blank.
    cells: BTreeMap<Position, String>,
    /// The ranges of merged cells.
    pub(super) merged: Vec<Dimensions>,
}

impl Grid {
    pub(super) fn new(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ..Self::default()
        }
    }

    /// Records the `text` of a cell, unless it is blank. Fails beyond [`MAX_CELLS`].
    pub(super) fn insert(&mut self, position: Position, text: String) -> Result<(), SheetError> {
        if !text.trim().is_empty() {
            self.cells.insert(position, text);
        }
        if self.cells.len() > MAX_CELLS {
            return Err(SheetError::TooManyCells);
        }
        Ok(())
    }

    /// Returns the columns that have some text, and the rows that have text in those columns. Fails
    /// if that table has more than [`MAX_CELLS`].
    pub(super) fn into_rows(mut self) -> Result<(Vec<usize>, Vec<Row>), SheetError> {
        for range in std::mem::take(&mut self.merged) {
            self.merge(range)?;
        }

        let rows = BTreeSet::from_iter(self.cells.keys().map(|(row, _)| *row));
        let columns = BTreeSet::from_iter(self.cells.keys().map(|(_, column)| *column));
        if rows.len().saturating_mul(columns.len()) > MAX_CELLS {
            return Err(SheetError::TooManyCells);
        }

        let mut table = Vec::new();
        for row in rows {
            let text_at = |&column| self.cells.get(&(row, column)).map_or("", String::as_str);
            table.extend(Row::new(u64::from(row) + 1, columns.iter().map(text_at)));
        }
        let columns = columns.into_iter().map(|column| column as usize);
        Ok((columns.collect(), table))
    }

    /// Gives each row of `range` the text of its first cell, as a team's name is merged across the
    /// rows of its members. The other cells of the range are hidden, but may have kept their text.
    fn merge(&mut self, range: Dimensions) -> Result<(), SheetError> {
        let Dimensions { start, end } = range;
        if start > end {
            return Ok(());
        }

        let is_hidden = |&position: &Position, _: &mut String| {
            position != start && (start.1..=end.1).contains(&position.1)
        };
        self.cells.extract_if(start..=end, is_hidden).for_each(drop);

        let text = self.cells.get(&start).cloned().unwrap_or_default();
        let following = self.cells.range(start..=(end.0, u32::MAX));
        for row in BTreeSet::from_iter(following.map(|((row, _), _)| *row)) {
            self.insert((row, start.1), text.clone())?;
        }
        Ok(())
    }
}

/// Returns the index and the name of each visible sheet of `workbook` that has cells.
pub(super) fn list_visible<'b>(workbook: &impl Reader<Cursor<&'b [u8]>>) -> Vec<(usize, String)> {
    let mut visible = Vec::new();
    for (index, sheet) in workbook.sheets_metadata().iter().enumerate() {
        if sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible {
            visible.push((index, sheet.name.clone()));
        }
    }
    visible
}

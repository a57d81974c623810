//! Reads the sheets of an `.xlsx` file cell by cell, since calamine's ranges also store empty cells.

use std::io::Cursor;

use calamine::{Data, DataRef, Reader, Xlsx, XlsxError};

use super::SheetError;
use super::cell::{Format, UNCOMPUTED, show};
use super::grid::{Grid, list_visible};

impl From<XlsxError> for SheetError {
    fn from(error: XlsxError) -> Self {
        Self::workbook(error)
    }
}

/// Returns the visible sheets.
pub(super) fn read(bytes: &[u8]) -> Result<Vec<Grid>, SheetError> {
    let mut workbook = Xlsx::new(Cursor::new(bytes))?;

    let mut grids = Vec::new();
    for (_, name) in list_visible(&workbook) {
        let mut grid = Grid::new(&name);
        grid.merged = workbook.merge_cells_by_sheet_name(&name)?;
        read_values(&mut workbook, &mut grid)?;
        read_uncomputed(&mut workbook, &mut grid)?;
        grids.push(grid);
    }
    Ok(grids)
}

fn read_values(workbook: &mut Xlsx<Cursor<&[u8]>>, grid: &mut Grid) -> Result<(), SheetError> {
    let mut cells = workbook.worksheet_cells_reader(&grid.name)?;
    while let Some((cell, style)) = cells.next_cell_with_style_id()? {
        let style = cells.styles().get(style);
        let code = style.and_then(|it| it.number_format.as_ref());
        let format = code.map(|it| Format::of_code(&it.format_code));

        let value = Data::from(cell.get_value().clone());
        grid.insert(
            cell.get_position(),
            show(&value, &format.unwrap_or_default()),
        )?;
    }
    Ok(())
}

/// Adds the formulas that have no stored value, as scripts write them.
fn read_uncomputed(workbook: &mut Xlsx<Cursor<&[u8]>>, grid: &mut Grid) -> Result<(), SheetError> {
    let mut cells = workbook.worksheet_cells_reader(&grid.name)?;
    while let Some(cell) = cells.next_cell_with_formula_metadata()? {
        if cell.formula.is_some() && cell.value == DataRef::Empty {
            grid.insert(cell.pos, UNCOMPUTED.to_owned())?;
        }
    }
    Ok(())
}

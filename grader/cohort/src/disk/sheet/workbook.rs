//! Reads the rows of a workbook of Excel or LibreOffice.

use std::io::Cursor;

use zip::ZipArchive;

use super::grid::Grid;
use super::{CountHeadings, Row, SheetError, find_headings, ods, xls, xlsx};

/// The start of a zip, such as `.xlsx` and `.ods`.
const ZIP_SIGNATURE: &[u8] = b"PK\x03\x04";
/// The start of a compound file, such as `.xls`.
const COMPOUND_SIGNATURE: &[u8] = b"\xd0\xcf\x11\xe0";

pub(super) fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(ZIP_SIGNATURE) || bytes.starts_with(COMPOUND_SIGNATURE)
}

/// Returns the used columns and the rows of the visible sheet that has known headings, or else of
/// the first such sheet that is not empty. Fails if several sheets have known headings and further
/// rows.
pub(super) fn read_rows(
    bytes: &[u8],
    count_headings: CountHeadings,
) -> Result<(Vec<usize>, Vec<Row>), SheetError> {
    let mut names = Vec::new();
    let mut chosen = (Vec::new(), Vec::new());
    for grid in read_grids(bytes)? {
        let name = grid.name.clone();
        let (columns, rows) = grid.into_rows()?;

        let (index, known) = find_headings(&rows, count_headings);
        let lists_students = known > 0 && index + 1 < rows.len();
        if lists_students {
            names.push(name);
        }
        if lists_students || chosen.1.is_empty() {
            chosen = (columns, rows);
        }
    }

    if names.len() > 1 {
        return Err(SheetError::SeveralSheets { names });
    }
    Ok(chosen)
}

fn read_grids(bytes: &[u8]) -> Result<Vec<Grid>, SheetError> {
    if bytes.starts_with(COMPOUND_SIGNATURE) {
        return xls::read(bytes);
    }

    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(SheetError::workbook)?;
    if archive.index_for_name("xl/workbook.bin").is_some() {
        // calamine gives no number formats of this kind, so IDs and times could be misread.
        return Err(SheetError::BinaryWorkbook);
    }
    match archive.by_name("content.xml") {
        Ok(content) => ods::read(content),
        Err(_) => xlsx::read(bytes),
    }
}

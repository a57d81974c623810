//! Reads the sheets of an `.xls` file. calamine gives the values, but not the number formats.
//!
//! The records are those of Microsoft's specification MS-XLS, section 2.4.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read};

use calamine::{Reader, Xls, XlsError, XlsOptions};

use super::SheetError;
use super::cell::{Format, show};
use super::grid::{Grid, MAX_CELLS, Position, list_visible};

const FORMULA: u16 = 0x0006;
const EOF: u16 = 0x000a;
const BOUND_SHEET: u16 = 0x0085;
const MUL_RK: u16 = 0x00bd;
const XF: u16 = 0x00e0;
const NUMBER: u16 = 0x0203;
const RK: u16 = 0x027e;
const FORMAT: u16 = 0x041e;

/// The only built-in number format that has a date and a time, with its index.
const DATE_AND_TIME: (u16, &str) = (22, "m/d/yy h:mm");

impl From<XlsError> for SheetError {
    fn from(error: XlsError) -> Self {
        match error {
            XlsError::CellLimitExceeded { .. } => Self::TooManyCells,
            other => Self::workbook(other),
        }
    }
}

/// Returns the visible sheets.
pub(super) fn read(bytes: &[u8]) -> Result<Vec<Grid>, SheetError> {
    // For this format, calamine also stores the empty cells between the used ones.
    let mut options = XlsOptions::default();
    options.max_cells = MAX_CELLS;
    let mut workbook = Xls::new_with_options(Cursor::new(bytes), options)?;

    let stream = read_stream(bytes).map_err(SheetError::workbook)?;
    let globals = Globals::read(&stream);

    let mut grids = Vec::new();
    for (index, name) in list_visible(&workbook) {
        let mut grid = Grid::new(&name);
        grid.merged = workbook.merge_cells_by_sheet_name(&name)?;

        let formats = globals.read_formats(index);
        let values = workbook.worksheet_range(&name)?;
        let (first_row, first_column) = values.start().unwrap_or_default();
        for (row, column, value) in values.used_cells() {
            let position = (first_row + row as u32, first_column + column as u32);
            let format = formats.get(&position).cloned().unwrap_or_default();
            grid.insert(position, show(value, &format))?;
        }
        grids.push(grid);
    }
    Ok(grids)
}

/// Returns the records of the workbook. Fails for a file from before Excel 97, which names that
/// stream differently.
fn read_stream(bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut file = cfb::CompoundFile::open(Cursor::new(bytes))?;
    let mut stream = Vec::new();
    file.open_stream("Workbook")?.read_to_end(&mut stream)?;
    Ok(stream)
}

/// The records that come before the first sheet.
struct Globals<'s> {
    /// For each sheet, the stream from its first record on.
    sheets: Vec<&'s [u8]>,
    /// The number format of each style of cells.
    styles: Vec<Format>,
}

impl<'s> Globals<'s> {
    fn read(stream: &'s [u8]) -> Self {
        let mut sheets = Vec::new();
        let mut style_formats = Vec::new();
        let mut formats = BTreeMap::from([(DATE_AND_TIME.0, Format::of_code(DATE_AND_TIME.1))]);
        for (kind, data) in list_records(stream) {
            match (kind, &to_words(data)[..]) {
                (BOUND_SHEET, &[low, high, ..]) => {
                    let offset = usize::from(low) | usize::from(high) << 16;
                    sheets.push(stream.get(offset..).unwrap_or_default());
                }
                (XF, &[_font, format, ..]) => style_formats.push(format),
                (FORMAT, &[index, _length, ..]) => {
                    formats.insert(index, Format::of_code(&decode(&data[4..])));
                }
                _ => {}
            }
        }

        let look_up = |index| formats.get(index).cloned().unwrap_or_default();
        let styles = style_formats.iter().map(look_up).collect();
        Self { sheets, styles }
    }

    /// Returns the format of each cell that may have a number, in the sheet at `index`.
    fn read_formats(&self, index: usize) -> BTreeMap<Position, Format> {
        let mut formats = BTreeMap::new();
        for (kind, data) in list_records(self.sheets.get(index).copied().unwrap_or_default()) {
            let words = to_words(data);
            let (row, first_column, styles) = match (kind, &words[..]) {
                (FORMULA | NUMBER | RK, &[row, column, style, ..]) => (row, column, vec![style]),
                // Each cell of a run has a style, and two words of value.
                (MUL_RK, &[row, column, ref cells @ .., _last_column]) => {
                    (row, column, cells.iter().step_by(3).copied().collect())
                }
                _ => continue,
            };

            for (column, style) in (u32::from(first_column)..).zip(styles) {
                let format = self.styles.get(usize::from(style)).cloned();
                formats.insert((u32::from(row), column), format.unwrap_or_default());
            }
        }
        formats
    }
}

/// Returns the type and the data of each record of `stream`, up to the first end of a substream.
fn list_records(mut stream: &[u8]) -> impl Iterator<Item = (u16, &[u8])> {
    std::iter::from_fn(move || {
        let (header, rest) = stream.split_at_checked(4)?;
        let [kind, length] = to_words(header)[..] else {
            return None;
        };
        let (data, rest) = rest.split_at_checked(usize::from(length))?;
        stream = rest;
        (kind != EOF).then_some((kind, data))
    })
}

fn to_words(bytes: &[u8]) -> Vec<u16> {
    let (pairs, _) = bytes.as_chunks();
    pairs.iter().copied().map(u16::from_le_bytes).collect()
}

/// Decodes a text whose first byte says whether a character has one byte or two.
fn decode(bytes: &[u8]) -> String {
    match bytes {
        [0, narrow @ ..] => narrow.iter().copied().map(char::from).collect(),
        [_, wide @ ..] => String::from_utf16_lossy(&to_words(wide)),
        [] => String::new(),
    }
}

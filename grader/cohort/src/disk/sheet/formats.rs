//! Reads how a workbook shows its cells, which a cell's value alone does not say: the zeros of the
//! ID `00123`, whether a date has a time of day, and which cells are merged.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Read, Seek};

use calamine::{OdsError, Xlsx, XlsxError};
use quick_xml::events::{BytesStart, Event};
use zip::ZipArchive;

/// The row and the column of a cell, from 0.
pub(super) type Position = (u32, u32);

/// The most equal neighbours of a cell whose formats are recorded.
const MAX_REPEATS: usize = 100;

/// The formats of one sheet.
#[derive(Default)]
pub(super) struct Formats {
    /// The number format of each cell that has one, such as `00000` or `dd/mm/yyyy hh:mm`.
    pub(super) numbers: BTreeMap<Position, String>,
    /// The first cell and the last row of each merged range.
    merged: Vec<(Position, u32)>,
}

impl Formats {
    /// Returns the cell whose value shows at `position`: the first of the rows that are merged with
    /// that cell, or else the cell itself.
    pub(super) fn find_origin(&self, position: Position) -> Position {
        let (row, column) = position;
        for &((first_row, first_column), last_row) in &self.merged {
            if first_column == column && (first_row..=last_row).contains(&row) {
                return (first_row, column);
            }
        }
        position
    }

    /// Reads the formats of the cells at `positions` in the sheet `name`.
    pub(super) fn of_xlsx(
        workbook: &mut Xlsx<impl Read + Seek>,
        name: &str,
        positions: impl Iterator<Item = Position>,
    ) -> Result<Self, XlsxError> {
        let mut formats = Self::default();

        let styles = workbook.worksheet_style(name)?;
        for position in positions {
            if let Some(format) = styles
                .get(position)
                .and_then(|it| it.number_format.as_ref())
            {
                formats.numbers.insert(position, format.format_code.clone());
            }
        }

        for range in workbook.merge_cells_by_sheet_name(name)? {
            formats.merged.push((range.start, range.end.0));
        }
        Ok(formats)
    }

    /// Reads the formats of the sheet at `index` in the `.ods` file `bytes`, which calamine does not
    /// give. Such a file has each cell's text as it is shown, so `00123` stands for the format `00000`.
    pub(super) fn of_ods(bytes: &[u8], index: usize) -> Result<Self, OdsError> {
        let mut archive = ZipArchive::new(Cursor::new(bytes))?;
        let xml = io::read_to_string(archive.by_name("content.xml")?)?;
        let mut reader = quick_xml::Reader::from_str(&xml);
        reader.config_mut().expand_empty_elements = true;

        let mut formats = Self::default();
        let mut sheets_begun = 0;
        let (mut rows, mut columns) = (0..0_u32, 0..0_u32);
        loop {
            match reader.read_event()? {
                Event::Eof => return Ok(formats),
                Event::Start(tag) if tag.name().as_ref() == "table:table" => sheets_begun += 1,
                _ if sheets_begun != index + 1 => {}
                Event::Start(tag) => match tag.name().as_ref() {
                    "table:table-row" => {
                        let repeats = count(&tag, "table:number-rows-repeated");
                        rows = rows.end..rows.end.saturating_add(repeats);
                        columns = 0..0;
                    }
                    "table:table-cell" | "table:covered-table-cell" => {
                        let repeats = count(&tag, "table:number-columns-repeated");
                        columns = columns.end..columns.end.saturating_add(repeats);

                        let below = count(&tag, "table:number-rows-spanned").saturating_sub(1);
                        if below > 0 {
                            let first = (rows.start, columns.start);
                            formats
                                .merged
                                .push((first, rows.start.saturating_add(below)));
                        }
                    }
                    _ => {}
                },
                // A cell's own text comes after its comment.
                Event::Text(text) if !text.trim().is_empty() => {
                    let format = text.replace(|it: char| it.is_ascii_digit(), "0");
                    for column in columns.clone().take(MAX_REPEATS) {
                        formats.numbers.insert((rows.start, column), format.clone());
                    }
                }
                _ => {}
            }
        }
    }
}

/// Returns the number in the `attribute` of `tag`, or else 1.
fn count(tag: &BytesStart<'_>, attribute: &str) -> u32 {
    let found = tag.try_get_attribute(attribute).ok().flatten();
    found.and_then(|it| it.value.parse().ok()).unwrap_or(1)
}

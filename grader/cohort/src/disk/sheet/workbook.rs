//! Reads the rows of a workbook of Excel or LibreOffice.

use std::io::Cursor;

use calamine::{Data, ExcelDateTime, Range, Reader, SheetVisible, Sheets};

use super::formats::{Formats, Position};
use super::{CountHeadings, Row, SheetError, find_headings};

/// The starts of a zip, such as `.xlsx` and `.ods`, and of a compound file, such as `.xls`.
const SIGNATURES: [&[u8]; 2] = [b"PK\x03\x04", b"\xd0\xcf\x11\xe0"];

pub(super) fn is_workbook(bytes: &[u8]) -> bool {
    SIGNATURES.iter().any(|start| bytes.starts_with(start))
}

/// Returns the rows of the visible sheet that has known headings, or else of the first such sheet
/// that is not empty. Fails if several sheets have known headings and further rows.
pub(super) fn read_rows(
    bytes: &[u8],
    count_headings: CountHeadings,
) -> Result<Vec<Row>, SheetError> {
    let mut workbook = calamine::open_workbook_auto_from_rs(Cursor::new(bytes))?;

    let mut names = Vec::new();
    let mut chosen = Vec::new();
    for (position, sheet) in workbook.sheets_metadata().to_vec().into_iter().enumerate() {
        let has_cells = sheet.typ == calamine::SheetType::WorkSheet;
        if !has_cells || sheet.visible != SheetVisible::Visible {
            continue;
        }

        let values = workbook.worksheet_range(&sheet.name)?;
        let formats = match &mut workbook {
            Sheets::Xlsx(xlsx) => Formats::of_xlsx(xlsx, &sheet.name, list_positions(&values))
                .map_err(calamine::Error::Xlsx)?,
            Sheets::Ods(_) => Formats::of_ods(bytes, position).map_err(calamine::Error::Ods)?,
            Sheets::Xls(_) | Sheets::Xlsb(_) => Formats::default(),
        };

        let rows = to_rows(&values, &formats);
        let (index, known) = find_headings(&rows, count_headings);
        let lists_students = known > 0 && index + 1 < rows.len();
        if lists_students {
            names.push(sheet.name);
        }
        if lists_students || chosen.is_empty() {
            chosen = rows;
        }
    }

    if names.len() > 1 {
        return Err(SheetError::SeveralSheets { names });
    }
    Ok(chosen)
}

/// Returns the positions of the cells that have a value.
fn list_positions(values: &Range<Data>) -> impl Iterator<Item = Position> {
    let (first_row, first_column) = values.start().unwrap_or_default();
    let cells = values.used_cells();
    cells.map(move |(row, column, _)| (first_row + row as u32, first_column + column as u32))
}

/// Returns the rows of a sheet that are not blank.
fn to_rows(values: &Range<Data>, formats: &Formats) -> Vec<Row> {
    let show_cell = |position: Position| {
        // A team's name is often merged across the rows of its members.
        let position = formats.find_origin(position);
        let format = formats.numbers.get(&position).map_or("", String::as_str);
        values.get_value(position).map(|value| show(value, format))
    };

    let (Some((first_row, first_column)), Some((_, last_column))) = (values.start(), values.end())
    else {
        return Vec::new();
    };

    let mut rows = Vec::new();
    for (row, cells) in (first_row..).zip(values.rows()) {
        if cells.iter().any(|cell| *cell != Data::Empty) {
            let texts = (first_column..=last_column).map(|column| show_cell((row, column)));
            rows.extend(Row::new(
                u64::from(row) + 1,
                texts.map(Option::unwrap_or_default),
            ));
        }
    }
    rows
}

/// Returns the text of a cell whose number format is `format`, or empty if that is unknown.
fn show(value: &Data, format: &str) -> String {
    match value {
        // The format `00000` shows the number 123 as the ID `00123`.
        Data::Float(number) if format.bytes().all(|it| it == b'0') => {
            format!("{number:0width$}", width = format.len())
        }
        Data::DateTime(time) if time.is_datetime() => show_time(time, format),
        // LibreOffice leaves midnight out of a value.
        Data::DateTimeIso(date) if !date.contains('T') && format.contains(':') => {
            format!("{date} 00:00:00")
        }
        _ => value.to_string(),
    }
}

/// Returns `time` as `2027-01-31 23:59:00`, or as `2027-01-31` if the cell is a date alone.
fn show_time(time: &ExcelDateTime, format: &str) -> String {
    let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
    let date = format!("{year:04}-{month:02}-{day:02}");

    let is_midnight = (hour, minute, second) == (0, 0, 0);
    if is_midnight && !format.contains(':') {
        return date;
    }
    format!("{date} {hour:02}:{minute:02}:{second:02}")
}

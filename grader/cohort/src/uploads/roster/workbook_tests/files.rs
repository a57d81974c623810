//! Saves a table in each format, without the code under test.

use std::io::{Cursor, Write};

use jiff::civil::{DateTime, date};
use zip::write::SimpleFileOptions;

use crate::disk::sheet::name_column;

/// Error values, each with its code in an `.xls` file.
pub(super) const ERRORS: [(&str, u8); 3] = [("#REF!", 0x17), ("#N/A", 0x2a), ("#DIV/0!", 0x07)];

/// The number formats, in the order of [`Cell::to_number`].
const FORMATS: [&str; 8] = [
    "General",
    "00000",
    "dd/mm/yyyy",
    "dd/mm/yyyy hh:mm:ss",
    "hh:mm:ss",
    "[hh]:mm:ss",
    "\"B-\"00",
    "0.00",
];
/// The index that a file gives to its first own number format.
const FIRST_FORMAT: u16 = 164;

#[derive(Debug, Clone, Copy)]
pub(super) enum Cell {
    Text(&'static str),
    Number(f64),
    /// A number that is shown with five digits.
    Padded(u32),
    /// A number that is shown after a letter.
    Lettered(u32),
    /// A number of tenths that is shown with two decimals.
    Tenths(u32),
    Bool(bool),
    /// A midnight that is shown as a date alone.
    Date(DateTime),
    Time(DateTime),
    HourOfDay(u32),
    /// A duration.
    Hours(u32),
    Error((&'static str, u8)),
    /// A formula without a stored value.
    Uncomputed,
}

impl Cell {
    fn show(self) -> String {
        match self {
            Self::Text(text) | Self::Error((text, _)) => text.to_owned(),
            Self::Number(number) => number.to_string(),
            Self::Padded(number) => format!("{number:05}"),
            Self::Lettered(number) => format!("B-{number:02}"),
            Self::Tenths(tenths) => format!("{}.{}0", tenths / 10, tenths % 10),
            Self::Bool(value) => value.to_string().to_uppercase(),
            Self::Date(time) => time.date().to_string(),
            Self::Time(time) => time.strftime("%F %T").to_string(),
            Self::HourOfDay(hours) | Self::Hours(hours) => format!("{hours:02}:00:00"),
            Self::Uncomputed => String::new(),
        }
    }

    /// Returns the number that Excel stores, with the index of its format in [`FORMATS`].
    fn to_number(self) -> (f64, u16) {
        let days = |time: DateTime| {
            let elapsed = time.duration_since(date(1899, 12, 30).into());
            elapsed.as_secs_f64() / 86_400.0
        };
        match self {
            Self::Number(number) => (number, 0),
            Self::Padded(number) => (number.into(), 1),
            Self::Date(time) => (days(time), 2),
            Self::Time(time) => (days(time), 3),
            Self::HourOfDay(hours) => (f64::from(hours) / 24.0, 4),
            Self::Hours(hours) => (f64::from(hours) / 24.0, 5),
            Self::Lettered(number) => (number.into(), 6),
            Self::Tenths(tenths) => (f64::from(tenths) / 10.0, 7),
            other => panic!("{other:?} is no number"),
        }
    }

    fn to_xlsx(self, name: &str) -> String {
        let text = self.show();
        let text = quick_xml::escape::escape(&text);
        let rest = match self {
            Self::Text(_) => format!("t='inlineStr'><is><t xml:space='preserve'>{text}</t></is>"),
            Self::Bool(value) => format!("t='b'><v>{}</v>", u8::from(value)),
            Self::Error(_) => format!("t='e'><f>A1</f><v>{text}</v>"),
            Self::Uncomputed => "><f>1+2</f><v/>".to_owned(),
            _ => {
                let (number, style) = self.to_number();
                format!("s='{style}'><v>{number}</v>")
            }
        };
        format!("<c r='{name}' {rest}</c>")
    }

    /// Returns the cell's attributes and its paragraph.
    fn to_ods(self) -> String {
        let typed = |kind: &str, name: &str, value: String| {
            format!("office:value-type='{kind}' office:{name}='{value}'")
        };
        let attributes = match self {
            Self::Text(_) => "office:value-type='string'".to_owned(),
            Self::Number(_) | Self::Padded(_) | Self::Lettered(_) | Self::Tenths(_) => {
                typed("float", "value", self.to_number().0.to_string())
            }
            // LibreOffice has both forms.
            Self::Bool(true) => typed("float", "value", 1.to_string()),
            Self::Bool(false) => typed("boolean", "boolean-value", false.to_string()),
            Self::Date(time) | Self::Time(time) => typed("date", "date-value", time.to_string()),
            Self::HourOfDay(hours) | Self::Hours(hours) => {
                typed("time", "time-value", format!("PT{hours}H"))
            }
            Self::Error(_) => "office:value-type='string' calcext:value-type='error'".to_owned(),
            Self::Uncomputed => return "table:formula='of:=1+2'>".to_owned(),
        };
        let text = quick_xml::escape::escape(self.show()).replace("  ", " <text:s/>");
        format!("{attributes}><text:p>{text}</text:p>")
    }

    fn to_xls(self, row: u16, column: u16) -> Vec<u8> {
        match self {
            Self::Text(text) => record(0x0204, &[row, column, 0], &wide_text(text)),
            Self::Bool(value) => record(0x0205, &[row, column, 0], &[value.into(), 0]),
            Self::Error((_, code)) => record(0x0205, &[row, column, 0], &[code, 1]),
            // A whole number has a short form.
            Self::Padded(number) => {
                record(0x027e, &[row, column, 1], &(number << 2 | 2).to_le_bytes())
            }
            _ => {
                let (number, style) = self.to_number();
                record(0x0203, &[row, column, style], &number.to_le_bytes())
            }
        }
    }
}

#[derive(Debug, Clone)]
pub(super) struct Table {
    pub(super) rows: Vec<Vec<Cell>>,
    /// The row and the column of a cell that is merged with the cell below, and hides its value.
    pub(super) merged: Option<(usize, usize)>,
    /// Whether the last row of the sheet has a space.
    pub(super) has_stray_cell: bool,
}

impl Table {
    pub(super) fn to_csv(&self) -> Vec<u8> {
        let mut rows = self.rows.clone();
        if let Some((row, column)) = self.merged {
            rows[row + 1][column] = rows[row][column];
        }

        let mut text = String::new();
        for row in rows {
            let cells = row.iter().map(|cell| format!("\"{}\"", cell.show()));
            text += &(Vec::from_iter(cells).join(",") + "\n");
        }
        text.into_bytes()
    }

    pub(super) fn to_xlsx(&self) -> Vec<u8> {
        let name = |row: usize, column| format!("{}{}", name_column(column), row + 1);

        let mut sheet = "<worksheet><sheetData>".to_owned();
        for (row, cells) in self.rows.iter().enumerate() {
            sheet += "<row>";
            for (column, cell) in cells.iter().enumerate() {
                sheet += &cell.to_xlsx(&name(row, column));
            }
            sheet += "</row>";
        }
        if self.has_stray_cell {
            sheet += &format!("<row>{}</row>", Cell::Text(" ").to_xlsx("XFD1048576"));
        }
        sheet += "</sheetData>";
        if let Some((row, column)) = self.merged {
            let range = format!("{}:{}", name(row, column), name(row + 1, column));
            sheet += &format!("<mergeCells><mergeCell ref='{range}'/></mergeCells>");
        }
        sheet += "</worksheet>";

        let (mut formats, mut styles) = (String::new(), String::new());
        for (id, code) in (FIRST_FORMAT..).zip(FORMATS) {
            formats += &format!("<numFmt numFmtId='{id}' formatCode='{code}'/>");
            styles += &format!("<xf numFmtId='{id}'/>");
        }
        let styles = format!(
            "<styleSheet><numFmts>{formats}</numFmts><cellXfs>{styles}</cellXfs></styleSheet>"
        );

        let link = |kind: &str, target: &str| {
            let base = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
            let link = format!("<Relationship Id='r' Type='{base}/{kind}' Target='{target}'/>");
            format!("<Relationships>{link}</Relationships>")
        };
        let workbook = "<workbook><sheets><sheet name='a' r:id='r'/></sheets></workbook>";
        zip(&[
            ("_rels/.rels", &link("officeDocument", "xl/workbook.xml")),
            (
                "xl/_rels/workbook.xml.rels",
                &link("worksheet", "worksheets/a.xml"),
            ),
            ("xl/workbook.xml", workbook),
            ("xl/styles.xml", &styles),
            ("xl/worksheets/a.xml", &sheet),
        ])
    }

    pub(super) fn to_ods(&self) -> Vec<u8> {
        let mut xml = "<office:document-content><table:table table:name='a'>".to_owned();
        for (row, cells) in self.rows.iter().enumerate() {
            xml += "<table:table-row>";
            for (column, cell) in cells.iter().enumerate() {
                let span = 1 + u8::from(self.merged == Some((row, column)));
                xml += &format!("<table:table-cell table:number-rows-spanned='{span}' ");
                xml += &(cell.to_ods() + "</table:table-cell>");
            }
            xml += "</table:table-row>";
        }
        if self.has_stray_cell {
            xml += "<table:table-row table:number-rows-repeated='1048000'/><table:table-row>\
                <table:table-cell table:number-columns-repeated='16000'/><table:table-cell ";
            xml += &(Cell::Text(" ").to_ods() + "</table:table-cell></table:table-row>");
        }
        xml += "</table:table></office:document-content>";
        zip(&[("content.xml", &xml)])
    }

    pub(super) fn to_xls(&self) -> Vec<u8> {
        let begin = |kind| record(0x0809, &[0x0600, kind, 0, 0, 0, 0, 0, 0], &[]);
        let end = record(0x000a, &[], &[]);
        let sheet_at = |offset| record(0x0085, &[offset, 0, 0], b"\x01\0a");

        let mut stream = begin(0x0005);
        for (id, code) in (FIRST_FORMAT..).zip(FORMATS) {
            stream.extend(record(0x041e, &[id], &wide_text(code)));
            stream.extend(record(0x00e0, &[0, id], &[0; 16]));
        }
        let offset = stream.len() + sheet_at(0).len() + end.len();
        stream.extend([sheet_at(offset as u16), end.clone(), begin(0x0010)].concat());

        for (row, cells) in (0..).zip(&self.rows) {
            for (column, cell) in (0..).zip(cells) {
                stream.extend(cell.to_xls(row, column));
            }
        }
        if self.has_stray_cell {
            stream.extend(Cell::Text(" ").to_xls(u16::MAX, 0));
        }
        if let Some((row, column)) = self.merged {
            let range = [1, row, row + 1, column, column].map(|it| it as u16);
            stream.extend(record(0x00e5, &range, &[]));
        }
        stream.extend(end);

        let mut file = cfb::CompoundFile::create(Cursor::new(Vec::new())).unwrap();
        let mut workbook = file.create_stream("Workbook").unwrap();
        workbook.write_all(&stream).unwrap();
        drop(workbook);
        file.into_inner().into_inner()
    }
}

/// Returns a record of an `.xls` file, whose data are `words` and then `bytes`.
fn record(kind: u16, words: &[u16], bytes: &[u8]) -> Vec<u8> {
    let length = (2 * words.len() + bytes.len()) as u16;
    let start = [&[kind, length], words].concat();
    let start = start.into_iter().flat_map(u16::to_le_bytes);
    start.chain(bytes.iter().copied()).collect()
}

/// Returns `text` as an `.xls` file has it: its length, a flag for UTF-16, and its characters.
fn wide_text(text: &str) -> Vec<u8> {
    let length = text.encode_utf16().count() as u16;
    let mut bytes = Vec::from(length.to_le_bytes());
    bytes.push(1);
    bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes));
    bytes
}

pub(super) fn zip(files: &[(&str, &str)]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
    for (name, text) in files {
        writer.start_file(name, options).unwrap();
        writer.write_all(text.as_bytes()).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

//! CSV tables as instructors and LMSs write them.

use std::io;

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The reason why a file is no CSV table, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum SheetError {
    #[error("it is not UTF-8 text; save it as \"CSV UTF-8\"")]
    NotUtf8,
    #[error("it is empty; it needs a line of headings")]
    Empty,
    #[error(
        "line {line}: more cells than headings; put quotes around cells that contain the separator"
    )]
    ExtraCells { line: u64 },
    #[error(transparent)]
    Csv(#[from] csv::Error),
}

/// A CSV table whose lines are all as long as its header.
#[derive(Debug, Clone)]
pub(crate) struct Sheet {
    pub(crate) header: Vec<String>,
    pub(crate) lines: Vec<Vec<String>>,
    /// For each of `lines`, its line number in the file, from 1.
    pub(crate) line_numbers: Vec<u64>,
    pub(crate) delimiter: u8,
    has_bom: bool,
}

impl Sheet {
    /// Parses a CSV table from UTF-8 text whose cells are separated by commas, semicolons or tabs.
    /// A short line is padded with empty cells. Fails if a line has text beyond the last heading.
    pub(crate) fn parse(bytes: &[u8]) -> Result<Self, SheetError> {
        let text = str::from_utf8(bytes).map_err(|_| SheetError::NotUtf8)?;
        let delimiter = detect_delimiter(text);
        // The reader's line numbers are off by one after `\r\n`.
        let text = text.replace("\r\n", "\n");
        let mut records = csv::ReaderBuilder::new()
            .delimiter(delimiter)
            .has_headers(false)
            .flexible(true)
            .from_reader(text.as_bytes())
            .into_records();

        let first_record = records.next().ok_or(SheetError::Empty)?;
        let header = first_record?;
        let mut sheet = Self {
            header: header.iter().map(str::to_owned).collect(),
            lines: Vec::new(),
            line_numbers: Vec::new(),
            delimiter,
            has_bom: text.starts_with(BYTE_ORDER_MARK),
        };

        for record in records {
            let record = record?;
            let line_number = record.position().map_or(0, csv::Position::line);

            let extra_text: String = record.iter().skip(header.len()).collect();
            if !extra_text.trim().is_empty() {
                return Err(SheetError::ExtraCells { line: line_number });
            }

            let mut line: Vec<String> = record.iter().map(str::to_owned).collect();
            line.resize(header.len(), String::new());
            sheet.lines.push(line);
            sheet.line_numbers.push(line_number);
        }
        Ok(sheet)
    }

    /// Returns the first column that has one of these titles.
    pub(crate) fn column(&self, titles: &[&str]) -> Option<usize> {
        self.header
            .iter()
            .position(|title| is_one_of(title, titles))
    }

    /// Returns the cell of `line` under one of these titles, or an empty text.
    pub(crate) fn cell<'a>(&self, line: &'a [String], titles: &[&str]) -> &'a str {
        match self.column(titles) {
            Some(column) => line[column].trim(),
            None => "",
        }
    }

    /// Appends an empty column, and returns its index.
    pub(crate) fn add_column(&mut self, title: &str) -> usize {
        for line in &mut self.lines {
            line.push(String::new());
        }
        self.header.push(title.to_owned());
        self.header.len() - 1
    }

    /// Keeps only these columns, in this order.
    pub(crate) fn select(&mut self, columns: &[usize]) {
        self.header = pick_cells(&self.header, columns);
        for line in &mut self.lines {
            *line = pick_cells(line, columns);
        }
    }

    /// Returns the table as CSV, with the delimiter and the byte order mark of the original file.
    pub(crate) fn render(&self) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        if self.has_bom {
            bytes.extend_from_slice(BYTE_ORDER_MARK.as_bytes());
        }

        let mut csv = csv::WriterBuilder::new()
            .delimiter(self.delimiter)
            .from_writer(bytes);
        csv.write_record(&self.header)?;
        for line in &self.lines {
            csv.write_record(line)?;
        }
        csv.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}

/// Returns the first comma, semicolon or tab in the line of headings, or else a comma.
fn detect_delimiter(text: &str) -> u8 {
    let headings = text.lines().next().unwrap_or_default();
    headings
        .bytes()
        .find(|byte| b",;\t".contains(byte))
        .unwrap_or(b',')
}

fn pick_cells(line: &[String], columns: &[usize]) -> Vec<String> {
    columns.iter().map(|&column| line[column].clone()).collect()
}

/// Returns `text` in lower case, with single plain spaces and plain apostrophes.
pub(crate) fn normalize(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    words.join(" ").to_lowercase().replace('’', "'")
}

/// Compares a heading or a keyword with `titles`, without regard to case and typography.
pub(crate) fn is_one_of(text: &str, titles: &[&str]) -> bool {
    let text = normalize(text);
    titles.iter().any(|title| normalize(title) == text)
}

/// Parses a number whose last point or comma starts the decimals, such as `1.000,50`.
pub(crate) fn number(text: &str) -> Option<f64> {
    let (whole, decimals) = text.trim().rsplit_once(['.', ',']).unwrap_or((text, ""));
    let whole = whole.replace(|c: char| c.is_whitespace() || ".,".contains(c), "");
    format!("{whole}.{decimals}").parse().ok()
}

/// The characters with which a formula starts, and their full-width forms.
const FORMULA_STARTS: &str = "=+-@＝＋－＠";

/// Returns `text` on one line, in a form that no spreadsheet evaluates as a formula.
pub fn escape_cell(text: &str) -> String {
    let mut cell = String::new();
    let mut at_start = true;
    for c in text.replace(char::is_control, " ").chars() {
        if at_start && FORMULA_STARTS.contains(c) {
            cell.push('\'');
        }
        cell.push(c);

        // Depending on its locale, a spreadsheet starts a new cell at either separator.
        let is_separator = c == ';' || c == ',';
        let is_padding = c.is_whitespace() || c == '"';
        at_start = is_separator || (at_start && is_padding);
    }
    cell
}

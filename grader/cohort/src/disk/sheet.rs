//! Tables of students, as instructors, spreadsheets and LMSs save them.

use std::{fmt, io};

use unicode_normalization::UnicodeNormalization;

mod cell;
mod delimited;
mod grid;
mod ods;
mod workbook;
mod xls;
mod xlsx;

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The number of rows, not counting empty ones, among which the headings are looked for.
const MAX_TITLE_ROWS: usize = 50;

/// The reason why a file is no table, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum SheetError {
    #[error("it is neither a workbook nor text; save it as `.xlsx`, `.ods` or \"CSV UTF-8\"")]
    NotText,
    #[error(
        "HTML and plain XML, such as `.fods`, are not supported; save it as `.xlsx`, `.ods` or CSV"
    )]
    Markup,
    #[error(
        "cannot read it as a workbook ({0}); save it as `.xlsx`, `.ods` or CSV, without a password"
    )]
    Workbook(String),
    #[error("the format `.xlsb` is not supported; save it as `.xlsx`, `.ods` or CSV")]
    BinaryWorkbook,
    #[error(
        "it has more than {} cells, with the empty ones between them; delete the cells that are far \
         from the table",
        grid::MAX_CELLS
    )]
    TooManyCells,
    #[error("the cell {cell} has the error value `{text}`; correct the formula, or empty the cell")]
    ErrorValue { cell: String, text: String },
    #[error(
        "the cell {cell} has a formula without a stored value; open the file in a spreadsheet, and \
         save it again"
    )]
    Uncomputed { cell: String },
    #[error(
        "the sheets `{}` each list students; put all students on one sheet, and hide or delete the \
         others",
        names.join("`, `")
    )]
    SeveralSheets { names: Vec<String> },
    #[error("it is empty; it needs a line of headings")]
    Empty,
    #[error(
        "line {line}: more cells than headings; put quotes around cells that contain the separator"
    )]
    ExtraCells { line: u64 },
    #[error("line {line}: a quote is not closed; end the cell with `\"`, or remove the quote")]
    UnclosedQuote { line: u64 },
    #[error(transparent)]
    Csv(#[from] csv::Error),
}

impl SheetError {
    fn workbook(reason: impl fmt::Display) -> Self {
        Self::Workbook(reason.to_string())
    }
}

/// Returns the number of known headings among some cells, or 0 if the cells cannot be the headings
/// of the table.
pub(crate) type CountHeadings = fn(&[String]) -> usize;

/// A row of a file that has some text.
struct Row {
    /// The number of the row's first line in the file, from 1.
    number: u64,
    cells: Vec<String>,
}

impl Row {
    /// Returns a row with composed accents, or `None` if all `cells` are blank.
    fn new(number: u64, cells: impl Iterator<Item = impl AsRef<str>>) -> Option<Self> {
        let cells = Vec::from_iter(cells.map(|cell| String::from_iter(cell.as_ref().nfc())));
        let has_text = cells.iter().any(|cell| !cell.trim().is_empty());
        has_text.then_some(Self { number, cells })
    }
}

/// Returns the index of the first of `rows` that has the most known headings, and their number.
/// Without any known heading, that is the first row.
fn find_headings(rows: &[Row], count_headings: CountHeadings) -> (usize, usize) {
    let mut best = (0, 0);
    for (index, row) in rows.iter().enumerate().take(MAX_TITLE_ROWS) {
        let count = count_headings(&row.cells);
        if count > best.1 {
            best = (index, count);
        }
    }
    best
}

/// A table whose lines are all as long as its header.
#[derive(Debug, Clone)]
pub(crate) struct Sheet {
    pub(crate) header: Vec<String>,
    pub(crate) lines: Vec<Vec<String>>,
    /// For each of `lines`, its line number in the file, from 1.
    pub(crate) line_numbers: Vec<u64>,
    /// For each heading, the index of its column in the file. A workbook's empty columns are left out.
    pub(crate) file_columns: Vec<usize>,
    pub(crate) delimiter: u8,
    /// Whether a copy starts with a byte order mark, which Excel needs to read UTF-8.
    has_bom: bool,
}

impl Sheet {
    /// Parses a workbook, or text whose cells are separated by commas, semicolons or tabs.
    ///
    /// The table starts at the row for which `count_headings` is highest. Titles above that row,
    /// empty rows and repeated headings are left out, and a short line is padded with empty cells.
    pub(crate) fn parse(bytes: &[u8], count_headings: CountHeadings) -> Result<Self, SheetError> {
        if workbook::is_workbook(bytes) {
            let (file_columns, rows) = workbook::read_rows(bytes, count_headings)?;
            return Self::from_rows(rows, file_columns, count_headings);
        }

        let text = delimited::decode(bytes)?;
        let delimiter = delimited::find_delimiter(&text, count_headings);
        let rows = delimited::read_rows(&text, delimiter)?;

        let width = rows.iter().map(|row| row.cells.len()).max();
        let file_columns = Vec::from_iter(0..width.unwrap_or(0));

        let is_plain_utf8 = bytes == text.as_bytes();
        Ok(Self {
            delimiter,
            has_bom: !is_plain_utf8,
            ..Self::from_rows(rows, file_columns, count_headings)?
        })
    }

    /// Fails if there are no `rows`, if a heading has no value, or if a row has text beyond the last
    /// heading. `file_columns` has the index in the file of each cell of the longest row.
    fn from_rows(
        rows: Vec<Row>,
        mut file_columns: Vec<usize>,
        count_headings: CountHeadings,
    ) -> Result<Self, SheetError> {
        let (title_rows, _) = find_headings(&rows, count_headings);
        let mut rows = rows.into_iter().skip(title_rows);

        let header = rows.next().ok_or(SheetError::Empty)?;
        file_columns.truncate(header.cells.len());
        for (heading, &column) in header.cells.iter().zip(&file_columns) {
            require_value(heading, header.number, column)?;
        }

        let mut sheet = Self {
            header: header.cells,
            lines: Vec::new(),
            line_numbers: Vec::new(),
            file_columns,
            delimiter: b',',
            has_bom: true,
        };

        for Row { number, mut cells } in rows {
            let mut extra_cells = cells.iter().skip(sheet.header.len());
            if extra_cells.any(|cell| !cell.trim().is_empty()) {
                return Err(SheetError::ExtraCells { line: number });
            }

            cells.resize(sheet.header.len(), String::new());
            if cells != sheet.header {
                sheet.lines.push(cells);
                sheet.line_numbers.push(number);
            }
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

    /// Fails at the first cell of `column` that is an error value, or a formula without a value.
    pub(crate) fn require_values(&self, column: usize) -> Result<(), SheetError> {
        for (line, &number) in self.lines.iter().zip(&self.line_numbers) {
            require_value(&line[column], number, self.file_columns[column])?;
        }
        Ok(())
    }

    /// Appends an empty column, and returns its index.
    pub(crate) fn add_column(&mut self, title: &str) -> usize {
        for line in &mut self.lines {
            line.push(String::new());
        }
        let last = self.file_columns.iter().max();
        self.file_columns.push(last.map_or(0, |last| last + 1));
        self.header.push(title.to_owned());
        self.header.len() - 1
    }

    /// Keeps only these columns, in this order.
    pub(crate) fn select(&mut self, columns: &[usize]) {
        self.header = pick_cells(&self.header, columns);
        self.file_columns = pick_cells(&self.file_columns, columns);
        for line in &mut self.lines {
            *line = pick_cells(line, columns);
        }
    }

    /// Keeps a spreadsheet from running a cell as a formula, since students choose their own names.
    /// Numbers stay as they are, and so does the dash that Moodle writes for "never".
    pub(crate) fn escape_formulas(&mut self) {
        let cells = self.lines.iter_mut().flatten();
        for cell in self.header.iter_mut().chain(cells) {
            if cell != "-" && number(cell).is_none() {
                *cell = escape_cell(cell);
            }
        }
    }

    /// Returns the table as CSV in UTF-8, with the delimiter of the original file.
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

/// Fails if `text` is an error value, or stands for a formula without a value. Its cell is in the
/// line `number`, from 1, and in the `column`, from 0.
fn require_value(text: &str, number: u64, column: usize) -> Result<(), SheetError> {
    let text = text.trim();
    if !cell::is_error_value(text) {
        return Ok(());
    }

    let cell = format!("{}{number}", name_column(column));
    if text == cell::UNCOMPUTED {
        return Err(SheetError::Uncomputed { cell });
    }
    let text = text.to_owned();
    Err(SheetError::ErrorValue { cell, text })
}

/// Returns the letters by which a spreadsheet names the column at `index`, such as `A` or `BZ`.
pub(crate) fn name_column(index: usize) -> String {
    const LETTERS: usize = 26;

    let last = char::from(b'A' + (index % LETTERS) as u8);
    match (index / LETTERS).checked_sub(1) {
        Some(before) => format!("{}{last}", name_column(before)),
        None => last.to_string(),
    }
}

fn pick_cells<Cell: Clone>(line: &[Cell], columns: &[usize]) -> Vec<Cell> {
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

/// Removes the apostrophe that [`escape_cell`] puts at the start of `cell`.
pub(crate) fn unescape_cell(cell: &str) -> &str {
    let text = cell.strip_prefix('\'');
    let is_escaped = |text: &&str| text.starts_with(|c| FORMULA_STARTS.contains(c));
    text.filter(is_escaped).unwrap_or(cell)
}

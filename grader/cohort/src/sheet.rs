//! CSV tables as instructors and LMSs write them.

use std::io;

/// A table whose lines are all as long as its header.
#[derive(Debug, Clone)]
pub(super) struct Sheet {
    pub header: Vec<String>,
    pub lines: Vec<Vec<String>>,
    /// The position of each of `lines` in the file, from 1.
    pub line_numbers: Vec<u64>,
    pub delimiter: u8,
    has_bom: bool,
}

impl Sheet {
    /// Reads UTF-8 text with commas, semicolons or tabs. The error gives the problem and its remedy.
    pub fn parse(bytes: &[u8]) -> Result<Self, String> {
        let text =
            str::from_utf8(bytes).map_err(|_| "it is not UTF-8 text; save it as \"CSV UTF-8\"")?;
        Self::read(text, |extra| extra.trim().is_empty())
    }

    /// Like [`Sheet::parse`], but also rejects the slips of a text editor that would shift or merge
    /// cells: an empty extra cell, and a quote that is not closed.
    pub fn parse_strictly(text: &str) -> Result<Self, String> {
        let [sheet, longer] = [text, &format!("{text}\n-")].map(|text| Self::read(text, |_| false));
        let sheet = sheet?;
        if longer?.lines.len() == sheet.lines.len() {
            return Err(format!(
                "row {}: a quote is not closed; close or remove it",
                sheet.lines.len() + 1
            ));
        }
        Ok(sheet)
    }

    fn read(text: &str, is_ignored: fn(&str) -> bool) -> Result<Self, String> {
        let mut heading = text.lines().next().unwrap_or_default().bytes();
        let delimiter = heading.find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
        // The reader's line numbers are off by one after `\r\n`.
        let text = text.replace("\r\n", "\n");
        let mut records = csv::ReaderBuilder::new()
            .delimiter(delimiter)
            .has_headers(false)
            .flexible(true)
            .from_reader(text.as_bytes())
            .into_records();
        let header = records
            .next()
            .ok_or("it is empty; it needs a line of headings")?;
        let header = header.map_err(|error| error.to_string())?;
        let mut sheet = Self {
            header: header.iter().map(str::to_owned).collect(),
            lines: Vec::new(),
            line_numbers: Vec::new(),
            delimiter,
            has_bom: text.starts_with('\u{feff}'),
        };
        for record in records {
            let record = record.map_err(|error| error.to_string())?;
            let number = record.position().map_or(0, csv::Position::line);
            if record
                .iter()
                .skip(header.len())
                .any(|cell| !is_ignored(cell))
            {
                return Err(format!(
                    "line {number}: more cells than headings; put quotes around cells that contain the separator"
                ));
            }
            let mut line: Vec<String> = record.iter().map(str::to_owned).collect();
            line.resize(header.len(), String::new());
            sheet.lines.push(line);
            sheet.line_numbers.push(number);
        }
        Ok(sheet)
    }

    /// Returns the first column that has one of these titles.
    pub fn column(&self, titles: &[&str]) -> Option<usize> {
        self.header
            .iter()
            .position(|title| is_one_of(title, titles))
    }

    /// Returns the cell of `line` under one of these titles, or an empty text.
    pub fn cell<'a>(&self, line: &'a [String], titles: &[&str]) -> &'a str {
        self.column(titles).map_or("", |column| line[column].trim())
    }

    /// Appends an empty column, and returns its index.
    pub fn add_column(&mut self, title: &str) -> usize {
        self.lines
            .iter_mut()
            .for_each(|line| line.push(String::new()));
        self.header.push(title.to_owned());
        self.header.len() - 1
    }

    /// Keeps only these columns, in this order.
    pub fn select(&mut self, columns: &[usize]) {
        for line in self.lines.iter_mut().chain([&mut self.header]) {
            *line = columns.iter().map(|column| line[*column].clone()).collect();
        }
    }

    /// Writes the table in its original dialect.
    pub fn render(&self) -> io::Result<Vec<u8>> {
        let start = Vec::from(if self.has_bom { "\u{feff}" } else { "" });
        let mut csv = csv::WriterBuilder::new()
            .delimiter(self.delimiter)
            .from_writer(start);
        for line in [&self.header].into_iter().chain(&self.lines) {
            csv.write_record(line)?;
        }
        csv.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}

/// Returns `text` in lower case, with single plain spaces and plain apostrophes.
pub(super) fn normalize(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    words.join(" ").to_lowercase().replace('’', "'")
}

/// Compares a heading or a keyword with `titles`, without regard to case and typography.
pub(super) fn is_one_of(text: &str, titles: &[&str]) -> bool {
    let text = normalize(text);
    titles.iter().any(|title| normalize(title) == text)
}

/// Parses a number whose last point or comma starts the decimals.
pub(super) fn number(text: &str) -> Option<f64> {
    let (whole, decimals) = text.trim().rsplit_once(['.', ',']).unwrap_or((text, ""));
    let whole = whole.replace(|c: char| c.is_whitespace() || ".,".contains(c), "");
    format!("{whole}.{decimals}").parse().ok()
}

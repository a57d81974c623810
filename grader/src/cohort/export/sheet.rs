//! The CSV handling and the matching of students that both platforms share.

use std::collections::BTreeSet;
use std::io;

use crate::cohort::{Row, Status, Student, StudentId, safe_cell};
use crate::model::points::Points;

/// A table whose lines are all as long as its header.
#[derive(Debug, Clone)]
pub(super) struct Sheet {
    pub header: Vec<String>,
    pub lines: Vec<Vec<String>>,
    delimiter: u8,
    has_bom: bool,
}

/// A sheet that is ready to upload.
#[derive(Debug)]
pub struct Filled {
    /// The file's contents.
    pub csv: Vec<u8>,
    /// The number of grades entered.
    pub grades: usize,
    /// Students that need the instructor's attention.
    pub warnings: Vec<String>,
}

impl Sheet {
    /// Reads UTF-8 text with commas, semicolons or tabs.
    pub fn parse(bytes: &[u8]) -> Result<Self, String> {
        let text = str::from_utf8(bytes)
            .map_err(|_| "it is not UTF-8 text; download it again, or save it as \"CSV UTF-8\"")?;
        let delimiter = text.bytes().find(|byte| b",;\t".contains(byte)).unwrap_or(b',');
        let mut reader = csv::ReaderBuilder::new()
            .delimiter(delimiter)
            .has_headers(false)
            .flexible(true)
            .from_reader(bytes);
        let lines: Result<Vec<Vec<String>>, _> = reader.deserialize().collect();
        let mut lines = lines.map_err(|error| error.to_string())?;
        if lines.is_empty() {
            return Err("it is empty; download it again".to_owned());
        }
        let header = lines.remove(0);
        for (index, line) in lines.iter_mut().enumerate() {
            if line.iter().skip(header.len()).any(|cell| !cell.is_empty()) {
                return Err(format!(
                    "row {} has more cells than the header; download it again",
                    index + 2
                ));
            }
            line.resize(header.len(), String::new());
        }
        Ok(Self {
            header,
            lines,
            delimiter,
            has_bom: text.starts_with('\u{feff}'),
        })
    }

    /// Returns the first column that has one of these titles.
    pub fn column(&self, titles: &[&str]) -> Option<usize> {
        self.header
            .iter()
            .position(|title| titles.iter().any(|wanted| same(title, wanted)))
    }

    /// Returns the cell of `line` under one of these titles, or an empty text.
    pub fn cell<'a>(&self, line: &'a [String], titles: &[&str]) -> &'a str {
        self.column(titles).map_or("", |column| line[column].trim())
    }

    /// Writes the table in its original dialect. `verbatim` is a column that is imported as text.
    pub fn render(&self, verbatim: Option<usize>) -> io::Result<Vec<u8>> {
        let start = Vec::from(if self.has_bom { "\u{feff}" } else { "" });
        let mut csv = csv::WriterBuilder::new().delimiter(self.delimiter).from_writer(start);
        csv.write_record(&self.header)?;
        for line in &self.lines {
            // Students choose their own names. Moodle writes a dash for "never".
            csv.write_record(line.iter().enumerate().map(|(column, cell)| {
                if Some(column) == verbatim || cell == "-" || number(cell).is_some() {
                    cell.clone()
                } else {
                    safe_cell(cell)
                }
            }))?;
        }
        csv.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}

/// Compares two identifiers without regard to ASCII case. Empty ones match nothing.
pub(super) fn same(a: &str, b: &str) -> bool {
    !a.trim().is_empty() && a.trim().eq_ignore_ascii_case(b.trim())
}

/// Parses a number whose last point or comma starts the decimals.
pub(super) fn number(text: &str) -> Option<f64> {
    let (whole, decimals) = text.trim().rsplit_once(['.', ',']).unwrap_or((text, ""));
    let whole = whole.replace(|c: char| c.is_whitespace() || ".,".contains(c), "");
    format!("{whole}.{decimals}").parse().ok()
}

/// Converts a mark out of 100 to a grade out of `maximum`.
pub(super) fn scale(mark: Points, maximum: f64) -> String {
    format!("{:.2}", mark.share(maximum / 100.0).number())
}

/// Returns the students with an upload who satisfy the first of `rules` that anyone satisfies.
pub(super) fn find<'a>(rows: &'a [Row<'a>], rules: &[&dyn Fn(&Student) -> bool]) -> Vec<&'a Row<'a>> {
    let present = rows.iter().filter(|row| row.status != Status::Absent);
    let mut matches = rules
        .iter()
        .map(|rule| present.clone().filter(|row| rule(row.student)).collect::<Vec<_>>());
    matches.find(|found| !found.is_empty()).unwrap_or_default()
}

/// Tracks which marks reached a sheet, so that none is dropped silently.
#[derive(Default)]
pub(super) struct Tally<'a> {
    seen: BTreeSet<&'a StudentId>,
    grades: usize,
    pub warnings: Vec<String>,
}

impl<'a> Tally<'a> {
    /// Returns the mark to enter for the line `name`, or records why there is none.
    pub fn mark(&mut self, name: &str, found: &[&Row<'a>], obstacle: Option<&str>) -> Option<Points> {
        self.seen.extend(found.iter().map(|row| &row.student.id));
        let reason = match (found, obstacle) {
            (_, Some(obstacle)) => obstacle,
            ([], _) => "no upload matches",
            ([row], _) if row.mark.is_none() => &row.reason,
            ([row], _) => {
                if row.status != Status::Graded {
                    self.warnings
                        .push(format!("{name}: grade entered, but {}: {}", row.status, row.reason));
                }
                self.grades += 1;
                return row.mark;
            }
            _ => "several students match",
        };
        self.warnings.push(format!("{name}: grade left as it was: {reason}"));
        None
    }

    /// Adds a warning for each student who has a mark but no line.
    pub fn finish(mut self, rows: &[Row<'_>], csv: Vec<u8>) -> Filled {
        for row in rows
            .iter()
            .filter(|row| row.mark.is_some() && !self.seen.contains(&row.student.id))
        {
            self.warnings.push(format!(
                "{} has a mark but no row; give the email address or LMS ID in the roster",
                row.student.id
            ));
        }
        Filled {
            csv,
            grades: self.grades,
            warnings: self.warnings,
        }
    }
}

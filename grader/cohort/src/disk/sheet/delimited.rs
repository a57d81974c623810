//! Reads the rows of a CSV file.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};

use super::{CountHeadings, MAX_TITLE_ROWS, Row, SheetError, find_headings};

/// The delimiters of cells. The first wins if the headings do not decide.
const DELIMITERS: [u8; 3] = *b",;\t";

/// Returns `bytes` as text, without a byte order mark.
pub(super) fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, SheetError> {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);

    // A few accented names are little evidence, so tell the detector to expect Western Europe.
    let encoding = detector.guess(Some(b"fr"), Utf8Detection::Allow);
    let (text, _, is_malformed) = encoding.decode(bytes);
    if is_malformed || text.contains('\0') {
        return Err(SheetError::NotText);
    }
    if text.trim_start().starts_with('<') {
        return Err(SheetError::Markup);
    }
    Ok(text)
}

/// Returns the delimiter with which `text` has the most known headings, or else the most cells in
/// its headings.
pub(super) fn find_delimiter(text: &str, count_headings: CountHeadings) -> u8 {
    let rate = |delimiter: &u8| {
        let records = reader(text, *delimiter).into_records().flatten();
        let rows = records.filter_map(|record| Row::new(0, record.iter()));
        let rows = Vec::from_iter(rows.take(MAX_TITLE_ROWS));

        let (index, known) = find_headings(&rows, count_headings);
        (known, rows.get(index).map(|row| row.cells.len()))
    };

    // Of equal elements, `max_by_key` returns the last.
    let best = DELIMITERS.into_iter().rev().max_by_key(rate);
    best.expect("there are delimiters")
}

/// Returns the rows of `text` that are not blank. Fails at a quote that is not closed.
pub(super) fn read_rows(text: &str, delimiter: u8) -> Result<Vec<Row>, SheetError> {
    // The reader counts only `\n`. The last line needs one too, so that an open quote swallows it.
    let text = text.replace("\r\n", "\n").replace('\r', "\n") + "\n";
    let mut reader = reader(&text, delimiter);

    let mut rows = Vec::new();
    let mut record = csv::StringRecord::new();
    let mut start = reader.position().clone();
    while reader.read_record(&mut record)? {
        let end = reader.position().clone();
        let source = &text[start.byte() as usize..end.byte() as usize];
        let empty_lines = source.bytes().take_while(|byte| *byte == b'\n').count();
        let line = start.line() + empty_lines as u64;

        if record
            .iter()
            .any(|cell| is_unclosed(cell, source, delimiter))
        {
            return Err(SheetError::UnclosedQuote { line });
        }
        rows.extend(Row::new(line, record.iter().map(unwrap_text)));
        start = end;
    }
    Ok(rows)
}

/// Returns whether `cell` has swallowed other cells or lines of its row, whose text is `source`.
/// The reader accepts any quotes, so this looks for the cell in its proper quoted form.
fn is_unclosed(cell: &str, source: &str, delimiter: u8) -> bool {
    let needs_quotes = cell.contains(['\n', char::from(delimiter)]);
    needs_quotes && !source.contains(&format!("\"{}\"", cell.replace('"', "\"\"")))
}

/// Returns `00123` for `="00123"`, with which programs keep Excel from reading a number.
fn unwrap_text(cell: &str) -> &str {
    let text = cell.strip_prefix("=\"").and_then(|it| it.strip_suffix('"'));
    text.filter(|text| !text.contains('"')).unwrap_or(cell)
}

fn reader(text: &str, delimiter: u8) -> csv::Reader<&[u8]> {
    csv::ReaderBuilder::new()
        .delimiter(delimiter)
        .has_headers(false)
        .flexible(true)
        .from_reader(text.as_bytes())
}

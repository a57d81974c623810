//! Refuses a roster whose cells do not fit their headings.

use jiff::tz::TimeZone;

use super::RosterError;
use super::columns::{Column, Columns, is_blank};
use super::parsing::{LineError, TIME_COLUMNS};
use crate::Platform;
use crate::disk::sheet::{self, Sheet, SheetError};
use crate::disk::time;

/// The first words of a line that sums up a table.
const TOTALS: [&str; 6] = ["total", "totals", "totaux", "sum", "moyenne", "effectif"];

const ID_COLUMNS: [Column; 3] = [Column::Id, Column::LmsId, Column::OtherId];
const MONTHS: u8 = 12;

/// Fails at the first cell of `sheet` that its column cannot mean, or may mean in two ways.
pub(super) fn check(sheet: &Sheet, columns: &Columns) -> Result<(), RosterError> {
    let has_words_as_ids = has_words_as_ids(sheet, columns);
    let may_be_english = columns.is_french && !has_day_first_for_certain(sheet, columns);

    for (line, &number) in sheet.lines.iter().zip(&sheet.line_numbers) {
        if !columns.cell(line, Column::Ambiguous).is_empty() {
            let heading = columns.heading(line, Column::Ambiguous).to_owned();
            return Err(RosterError::AmbiguousColumn { heading });
        }

        if has_swallowed_a_line(line, columns, sheet.delimiter) {
            return Err(SheetError::UnclosedQuote { line: number }.into());
        }

        let problem = find_title(line, columns, has_words_as_ids)
            .or_else(|| find_problem(line, columns))
            .or_else(|| find_unpadded_date(line, columns).filter(|_| may_be_english));
        if let Some(problem) = problem {
            return Err(RosterError::Line { number, problem });
        }
    }
    Ok(())
}

/// Returns whether a student's name or ID has further cells after a line break, because a stray quote
/// in a later line has closed an earlier one.
fn has_swallowed_a_line(line: &[String], columns: &Columns, delimiter: u8) -> bool {
    let mut cells = columns.identifying_cells(line);
    cells.any(|cell| {
        cell.lines()
            .skip(1)
            .any(|it| it.contains(char::from(delimiter)))
    })
}

fn find_problem(line: &[String], columns: &Columns) -> Option<LineError> {
    let find = |column, is_wrong: fn(&str) -> bool| {
        let text = columns.cell(line, column);
        let heading = columns.heading(line, column);
        (!text.is_empty() && is_wrong(text)).then(|| (heading.to_owned(), text.to_owned()))
    };

    for column in ID_COLUMNS {
        if let Some((heading, text)) = find(column, is_rounded_number) {
            return Some(LineError::RoundedId { heading, text });
        }
    }

    // Without another ID, the address is the student's ID.
    let needs_address = columns.platform == Platform::Folders && id_of(line, columns).is_empty();
    if needs_address && let Some((heading, text)) = find(Column::Email, |text| !text.contains('@'))
    {
        return Some(LineError::NoAddress { heading, text });
    }

    let is_address = |text: &str| text.contains("://") || text.starts_with("git@");
    if let Some((heading, _)) = find(Column::Upload, is_address) {
        return Some(LineError::AddressAsUpload { heading });
    }

    let is_date =
        |text: &str| text.contains(['/', ':']) && time::parse_any(text, &TimeZone::UTC).is_some();
    let (heading, text) = find(Column::Upload, is_date)?;
    Some(LineError::DateAsUpload { heading, text })
}

/// Returns whether `text` is a long number as a spreadsheet shortens it, such as `2,2E+11`.
fn is_rounded_number(text: &str) -> bool {
    text.contains("E+") && text.replace(',', ".").parse::<f64>().is_ok()
}

/// Returns whether `sheet` has a column of IDs, most of which are single words.
fn has_words_as_ids(sheet: &Sheet, columns: &Columns) -> bool {
    let is_word = |line: &&Vec<String>| id_of(line, columns).split_whitespace().count() == 1;
    2 * sheet.lines.iter().filter(is_word).count() > sheet.lines.len()
}

fn id_of<'a>(line: &'a [String], columns: &Columns) -> &'a str {
    let mut ids = ID_COLUMNS.iter().map(|column| columns.cell(line, *column));
    ids.find(|id| !id.is_empty()).unwrap_or_default()
}

/// Returns an error for a line such as `Groupe B` or `Total`, which would become a student.
fn find_title(line: &[String], columns: &Columns, has_words_as_ids: bool) -> Option<LineError> {
    let mut texts = line
        .iter()
        .map(|cell| cell.trim())
        .filter(|cell| !is_blank(cell));
    let text = texts
        .next()
        .filter(|_| columns.platform == Platform::Folders)?;

    // A total may have numbers beside it.
    if texts.any(|other| sheet::number(other).is_none()) {
        return None;
    }

    let words = Vec::from_iter(text.split(|it: char| it.is_whitespace() || it == ':'));
    let is_total = TOTALS.contains(&words[0].to_lowercase().as_str());
    let is_phrase = has_words_as_ids && words.len() > 1 && text == id_of(line, columns);
    let is_rule = !text.contains(char::is_alphanumeric);
    (is_total || is_phrase || is_rule).then(|| LineError::Title {
        text: text.to_owned(),
    })
}

/// Returns whether a date in `sheet` starts with a number that is no month.
fn has_day_first_for_certain(sheet: &Sheet, columns: &Columns) -> bool {
    let mut cells = sheet
        .lines
        .iter()
        .flat_map(|line| TIME_COLUMNS.map(|it| columns.cell(line, it)));
    cells.any(|text| {
        let day = time::split_day_and_month(text).and_then(|[day, _]| day.parse::<u8>().ok());
        day > Some(MONTHS)
    })
}

/// Returns an error for a date such as `1/2/2027`. A French spreadsheet writes `01/02/2027`.
fn find_unpadded_date(line: &[String], columns: &Columns) -> Option<LineError> {
    TIME_COLUMNS.into_iter().find_map(|column| {
        let text = columns.cell(line, column);
        let [first, second] = time::split_day_and_month(text)?;
        let is_unpadded = first.len() == 1 || second.len() == 1;
        (is_unpadded && first != second).then(|| LineError::UnpaddedDate {
            heading: columns.heading(line, column).to_owned(),
            text: text.to_owned(),
        })
    })
}

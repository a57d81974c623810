//! Refuses a roster whose cells do not fit their headings.

use jiff::tz::TimeZone;

use super::RosterError;
use super::columns::{Column, Columns, is_blank};
use super::parsing::LineError;
use crate::Platform;
use crate::disk::sheet::Sheet;
use crate::disk::time;

/// Fails at the first cell of `sheet` that its column cannot mean, or may mean in two ways.
pub(super) fn check(sheet: &Sheet, columns: &Columns) -> Result<(), RosterError> {
    let title = find_title(sheet, columns);

    for (index, line) in sheet.lines.iter().enumerate() {
        if !columns.cell(line, Column::Ambiguous).is_empty() {
            let heading = columns.heading(line, Column::Ambiguous).to_owned();
            return Err(RosterError::AmbiguousColumn { heading });
        }

        let problem = match &title {
            Some((title_index, text)) if *title_index == index => Some(LineError::Title {
                text: (*text).to_owned(),
            }),
            _ => find_problem(line, columns),
        };
        if let Some(problem) = problem {
            let number = sheet.line_numbers[index];
            return Err(RosterError::Line { number, problem });
        }
    }
    Ok(())
}

fn find_problem(line: &[String], columns: &Columns) -> Option<LineError> {
    let find = |column, is_wrong: fn(&str) -> bool| {
        let text = columns.cell(line, column);
        let heading = columns.heading(line, column);
        (!text.is_empty() && is_wrong(text)).then(|| (heading.to_owned(), text.to_owned()))
    };

    for column in [Column::Id, Column::LmsId, Column::OtherId] {
        if let Some((heading, text)) = find(column, is_rounded_number) {
            return Some(LineError::RoundedId { heading, text });
        }
    }

    // Without another ID, the address is the student's ID.
    let has_own_addresses = columns.has_own(Column::Email);
    if let Some((heading, text)) = find(Column::Email, |text| !text.contains('@'))
        && has_own_addresses
        && [Column::Id, Column::LmsId, Column::OtherId, Column::Username]
            .iter()
            .all(|column| columns.cell(line, *column).is_empty())
    {
        return Some(LineError::NoAddress { heading, text });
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

/// Returns the index and the text of a line such as `Groupe B` or `Total : 25`, which would become a
/// student. Such a line has several words under the heading of the IDs, and no name or address,
/// while most IDs are single words.
fn find_title<'s>(sheet: &'s Sheet, columns: &Columns) -> Option<(usize, &'s str)> {
    if columns.platform != Platform::Folders {
        return None;
    }
    let id = [Column::Id, Column::LmsId, Column::OtherId]
        .into_iter()
        .find_map(|column| columns.position(column))?;

    let is_phrase = |line: &[String]| line[id].split_whitespace().count() > 1;
    let phrases = sheet.lines.iter().filter(|line| is_phrase(line)).count();
    if 2 * phrases >= sheet.lines.len() {
        return None;
    }

    let is_alone = |line: &[String]| line.iter().filter(|cell| !is_blank(cell)).count() == 1;
    let is_title = |line: &Vec<String>| is_phrase(line) && is_alone(line);
    let index = sheet.lines.iter().position(is_title)?;
    Some((index, sheet.lines[index][id].trim()))
}

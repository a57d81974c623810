//! Refuses a roster whose cells do not fit their headings.

use jiff::tz::TimeZone;

use super::RosterError;
use super::columns::{Column, Columns, is_blank};
use super::parsing::{LineError, TIME_COLUMNS};
use crate::Platform;
use crate::disk::sheet::{self, Sheet, SheetError};
use crate::disk::time::{self, Order};
use crate::uploads::matching::spellings::{fold_spelling, is_placeholder};

/// The first words of a line that sums up a table.
const TOTALS: [&str; 6] = ["total", "totals", "totaux", "sum", "moyenne", "effectif"];

const ID_COLUMNS: [Column; 3] = [Column::Id, Column::LmsId, Column::OtherId];

/// The columns that name a person or a set of persons.
const NAME_COLUMNS: [Column; 5] = [
    Column::Name,
    Column::FirstName,
    Column::LastName,
    Column::Team,
    Column::Group,
];

/// The instructor's columns that a heading such as `binôme` or `dépôt` may give to answers of yes or
/// no, each with what it must name.
const NAMING_COLUMNS: [(Column, &str); 3] = [
    (Column::Team, "team"),
    (Column::Upload, "upload"),
    (Column::Repository, "repository"),
];

/// The words for yes, without case and accents.
const YES: [&str; 9] = [
    "yes", "yep", "true", "oui", "vrai", "ja", "si", "ok", "okay",
];

/// The answers that say that a student has a team, but not which, without case, accents and spaces.
const IN_A_TEAM: &str = "binome enbinome trinome entrinome groupe engroupe equipe enequipe adeux \
    pair paired inapair team inateam group inagroup withapartner withpartner";
const TICKS: [char; 6] = ['✓', '✔', '✅', '☑', '☒', '👍'];

/// The starts of a remark after an answer.
const REMARK_STARTS: [&str; 5] = [",", "(", " with ", " avec ", " please"];

/// The answers that could also be the name of a team, in lower case.
const SHORT_ANSWERS: [&str; 8] = ["x", "y", "o", "n", "t", "v", "f", "1"];

/// Fails at the first cell of `sheet` that its column cannot mean, or may mean in two ways.
pub(super) fn check(sheet: &Sheet, columns: &Columns) -> Result<(), RosterError> {
    for column in columns.list_read() {
        sheet.require_values(column)?;
    }

    let has_words_as_ids = has_words_as_ids(sheet, columns);
    let has_answers_as_teams = has_answers_as_teams(sheet, columns);
    let has_day_first = find_date(sheet, columns, Order::DayFirst).is_some();
    let month_first = find_date(sheet, columns, Order::MonthFirst);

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
            .or_else(|| find_control_character(line, columns))
            .or_else(|| find_yes(line, columns, has_answers_as_teams))
            .or_else(|| find_english_date(line, columns, has_day_first, month_first));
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

/// Returns an error for a name or an ID with a line break, or with a character of another encoding.
fn find_control_character(line: &[String], columns: &Columns) -> Option<LineError> {
    let mut naming = NAME_COLUMNS.into_iter().chain(ID_COLUMNS);
    let column = naming.find(|it| columns.cell(line, *it).contains(char::is_control))?;
    Some(LineError::ControlCharacter {
        heading: columns.heading(line, column).to_owned(),
        text: columns.cell(line, column).to_owned(),
    })
}

/// Returns whether the column of teams has only answers such as `x`, or `1` and `0`, which would put
/// several students into one team.
fn has_answers_as_teams(sheet: &Sheet, columns: &Columns) -> bool {
    let cells = sheet.lines.iter().map(|it| columns.cell(it, Column::Team));
    let mut teams = Vec::from_iter(cells.map(str::to_lowercase));
    let has = |text: &str| teams.iter().any(|it| it == text);

    // A small class may have only the team 1, or the teams X and Y.
    if (has("1") && !has("0")) || (has("x") && has("y")) {
        return false;
    }
    teams.retain(|team| !is_placeholder(team));
    teams.len() > 1 && teams.iter().all(|it| SHORT_ANSWERS.contains(&it.as_str()))
}

/// Returns an error for a "yes" in place of the name of a team, an upload or a repository.
fn find_yes(line: &[String], columns: &Columns, has_answers_as_teams: bool) -> Option<LineError> {
    for (column, subject) in NAMING_COLUMNS {
        let text = columns.cell(line, column);
        // A remark may follow, as in "Yes, with Ada".
        let starts = REMARK_STARTS.iter().filter_map(|it| text.find(it));
        let answer = &text[..starts.min().unwrap_or(text.len())];
        let answer = fold_spelling(answer.trim_start_matches(TICKS));
        let is_yes = YES.contains(&answer.as_str())
            || IN_A_TEAM.split(' ').any(|it| it == fold_spelling(text))
            || (text.starts_with(TICKS) && !text.contains(char::is_alphanumeric));
        let is_answer = column == Column::Team && has_answers_as_teams && !is_placeholder(text);

        if columns.has_own(column) && (is_yes || is_answer) {
            return Some(LineError::Yes {
                heading: columns.heading(line, column).to_owned(),
                text: text.to_owned(),
                subject,
            });
        }
    }
    None
}

/// Returns the first date in `sheet` that can be read only in this `order`.
fn find_date<'s>(sheet: &'s Sheet, columns: &Columns, order: Order) -> Option<&'s str> {
    let cells_of = |line: &'s Vec<String>| TIME_COLUMNS.map(|it| columns.cell(line, it));
    let mut cells = sheet.lines.iter().flat_map(cells_of);
    cells.find(|text| time::find_order(text) == Some(order))
}

/// Returns an error for a date with two readings, if an English spreadsheet may have written it below
/// French headings. `has_day_first` and `month_first` are the evidence of the sheet's other dates.
fn find_english_date(
    line: &[String],
    columns: &Columns,
    has_day_first: bool,
    month_first: Option<&str>,
) -> Option<LineError> {
    for column in TIME_COLUMNS {
        let text = columns.cell(line, column);
        if !columns.is_french || time::find_order(text) != Some(Order::Either) {
            continue;
        }

        let heading = columns.heading(line, column).to_owned();
        let text = text.to_owned();
        if let Some(other) = month_first.map(str::to_owned) {
            return Some(LineError::MixedDates {
                heading,
                text,
                other,
            });
        }
        if !has_day_first && time::has_english_style(&text) {
            return Some(LineError::EnglishDate { heading, text });
        }
    }
    None
}

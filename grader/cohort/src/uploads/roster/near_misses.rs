//! Refuses an unknown column that was probably meant as a known one. Ignoring it would lose
//! extensions, times or teams.

use jiff::tz::TimeZone;

use super::RosterError;
use super::columns::{Column, Columns, is_blank};
use super::headings::{list_own_headings, simplify};
use crate::Platform;
use crate::disk::sheet::{Sheet, normalize};
use crate::disk::time;
use crate::spelling::is_misspelling;

/// The words that suggest a column on which marks depend, each with the heading of that column. An
/// unknown heading needs only a word that starts like one of these.
const KEYWORDS: [(&str, &str, Column); 14] = [
    ("exten", "extension_days", Column::ExtensionDays),
    ("extra_day", "extension_days", Column::ExtensionDays),
    ("prolong", "prolongation", Column::ExtensionDays),
    ("delai", "prolongation", Column::ExtensionDays),
    ("submit", "submitted_at", Column::SubmittedAt),
    ("submission_date", "submitted_at", Column::SubmittedAt),
    ("submission_time", "submitted_at", Column::SubmittedAt),
    ("due", "due", Column::Due),
    ("deadline", "due", Column::Due),
    ("echeance", "échéance", Column::Due),
    ("team", "team", Column::Team),
    ("equipe", "équipe", Column::Team),
    ("binome", "équipe", Column::Team),
    ("upload", "upload", Column::Upload),
];

/// Fails if an unknown column of `sheet` resembles a column that the sheet lacks.
pub(super) fn refuse(sheet: &Sheet, columns: &Columns) -> Result<(), RosterError> {
    for index in columns.list_unknown() {
        let heading = sheet.header[index].trim();
        let mut guesses = guess_from_heading(heading);

        // An LMS writes times of its own, such as that of the last access.
        if columns.platform == Platform::Folders && has_only_times(sheet, index) {
            guesses.insert(0, ("submitted_at", Column::SubmittedAt));
        }

        let is_lacking = |(_, column): &(&str, Column)| columns.position(*column).is_none();
        if let Some((known, _)) = guesses.into_iter().find(is_lacking) {
            let heading = heading.to_owned();
            return Err(RosterError::NearMiss { heading, known });
        }
    }
    Ok(())
}

/// Returns the known headings that `heading` resembles, each with its meaning.
fn guess_from_heading(heading: &str) -> Vec<(&'static str, Column)> {
    let simplified = simplify(&normalize(heading));
    let mut guesses = list_own_headings();
    guesses.retain(|(known, _)| is_misspelling(&simplified, &simplify(&normalize(known))));

    let words = format!("_{simplified}").replace(|it: char| !it.is_alphanumeric(), "_");
    for (keyword, known, column) in KEYWORDS {
        let is_misspelt = is_misspelling(&simplified, known.split('_').next().unwrap_or(known));
        if words.contains(&format!("_{keyword}")) || is_misspelt {
            guesses.push((known, column));
        }
    }
    guesses
}

/// Returns whether the column at `index` has values, which are all dates with a time of day.
fn has_only_times(sheet: &Sheet, index: usize) -> bool {
    let mut cells = Vec::from_iter(sheet.lines.iter().map(|line| line[index].trim()));
    cells.retain(|cell| !is_blank(cell));

    let is_time =
        |cell: &&str| time::has_hour(cell) && time::parse_any(cell, &TimeZone::UTC).is_some();
    !cells.is_empty() && cells.iter().all(is_time)
}

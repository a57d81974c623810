//! The headings that a roster may have. docs/class-reference.md lists them all.

use std::sync::LazyLock;

use super::columns::Column;
use crate::Platform;
use crate::disk::sheet::{is_one_of, normalize};
use crate::uploads::worksheet_wording;

/// The headings that moulinette itself defines.
pub(super) const OWN: [(&str, Column); 10] = [
    ("id", Column::Id),
    ("name", Column::Name),
    ("email", Column::Email),
    ("lms_id", Column::LmsId),
    ("team", Column::Team),
    ("upload", Column::Upload),
    ("repository", Column::Repository),
    ("submitted_at", Column::SubmittedAt),
    ("extension_days", Column::ExtensionDays),
    ("due", Column::Due),
];

/// The headings of Moodle's list of participants (`user/action_redir.php`) in English, their common
/// synonyms, and ScoDoc's heading of addresses (`sco_groups_view.py`).
/// Their French headings are in [`FRENCH`].
const ENGLISH: [(&[&str], Column); 6] = [
    (&["first name"], Column::FirstName),
    (&["last name", "surname"], Column::LastName),
    (&["full name", "student name"], Column::Name),
    (&["email address", "e-mail", "mail"], Column::Email),
    (
        &["ID number", "student ID", "student number"],
        Column::OtherId,
    ),
    (&["username"], Column::Alias),
];

/// The French headings that stand for a due date as often as for a time of submission.
const AMBIGUOUS: [&str; 2] = ["date de remise", "date de rendu"];

/// The French headings of a roster. `groupe` is not among them: it usually names a tutorial group,
/// whose members must not share their uploads.
pub(super) const FRENCH: [(&[&str], Column); 13] = [
    (&["identifiant"], Column::Id),
    (
        &[
            "matricule",
            "numéro étudiant",
            "numéro d'étudiant",
            "n° étudiant",
            "numéro d'identification",
            "code_nip",
            "nip",
        ],
        Column::OtherId,
    ),
    (&["nom d'utilisateur", "etudid", "code_ine"], Column::Alias),
    (&["nom", "nom de famille"], Column::LastName),
    (&["prénom"], Column::FirstName),
    (&["nom complet"], Column::Name),
    (
        &[
            "courriel",
            "adresse de courriel",
            "adresse électronique",
            "mél",
        ],
        Column::Email,
    ),
    (&["équipe", "binôme"], Column::Team),
    (&["dépôt"], Column::Upload),
    (&["dépôt git"], Column::Repository),
    (
        &["rendu le", "remis le", "déposé le", "date de dépôt"],
        Column::SubmittedAt,
    ),
    (
        &["prolongation", "jours de prolongation"],
        Column::ExtensionDays,
    ),
    (&["échéance", "date limite"], Column::Due),
];

/// The headings of tutorial groups, which are read only beside a column of teams.
pub(super) const GROUP: [&str; 9] = [
    "group",
    "groups",
    "groupe",
    "groupes",
    "section",
    "td",
    "tp",
    "groupe_de_td",
    "groupe_de_tp",
];

const MOODLE: [(&[&str], Column); 15] = [
    (worksheet_wording::IDENTIFIER, Column::LmsId),
    (worksheet_wording::NAME, Column::Name),
    (worksheet_wording::EMAIL, Column::Email),
    (worksheet_wording::LOGIN, Column::OtherId),
    (worksheet_wording::ID_NUMBER, Column::OtherId),
    (worksheet_wording::GROUP, Column::Team),
    (worksheet_wording::STATUS, Column::MoodleStatus),
    (worksheet_wording::SUBMITTED_AT, Column::MoodleSubmittedAt),
    (worksheet_wording::DUE, Column::MoodleDue),
    (worksheet_wording::GRADE, Column::Unused),
    (worksheet_wording::MAXIMUM, Column::Unused),
    (worksheet_wording::WORKFLOW, Column::Unused),
    (worksheet_wording::EDITABLE, Column::Unused),
    (worksheet_wording::GRADED_AT, Column::Unused),
    (worksheet_wording::OTHERS, Column::Unused),
];

/// The endings of the headings of Canvas's totals.
const CANVAS_TOTALS: [&str; 9] = [
    "current score",
    "current points",
    "current grade",
    "final score",
    "final points",
    "final grade",
    "override score",
    "override grade",
    "override status",
];

/// Returns each heading that an instructor may write, with its meaning.
pub(super) fn list_own_headings() -> Vec<(&'static str, Column)> {
    let mut headings = Vec::from(OWN);
    for (titles, column) in FRENCH.into_iter().chain(ENGLISH) {
        headings.extend(titles.iter().map(|title| (*title, column)));
    }
    headings
}

/// Returns the number of known headings among `cells`, or 0 if none of them identifies students.
pub(crate) fn count_headings(cells: &[String]) -> usize {
    let mut meanings = Vec::new();
    for cell in cells {
        let heading = normalize(cell);
        meanings.extend(own_meaning(&heading).or_else(|| moodle_meaning(&heading)));
    }

    let has_identity = meanings.iter().any(|column| column.identifies());
    if has_identity { meanings.len() } else { 0 }
}

/// Returns a normalized heading without accents, and with underscores between its words.
pub(super) fn simplify(heading: &str) -> String {
    deunicode::deunicode(heading).replace([' ', '-'], "_")
}

/// Returns the meaning of a normalized `heading` that no LMS has written.
pub(super) fn own_meaning(heading: &str) -> Option<Column> {
    static MEANINGS: LazyLock<Vec<(String, Column)>> = LazyLock::new(|| {
        let mut headings = list_own_headings();
        headings.extend(AMBIGUOUS.map(|title| (title, Column::Ambiguous)));
        let simplified = |(title, column)| (simplify(&normalize(title)), column);
        headings.into_iter().map(simplified).collect()
    });

    let simplified = simplify(heading);
    let (_, column) = MEANINGS.iter().find(|(title, _)| *title == simplified)?;
    Some(*column)
}

/// Returns whether a normalized `heading` is one of [`FRENCH`].
pub(super) fn is_french(heading: &str) -> bool {
    let simplified = simplify(heading);
    let mut titles = FRENCH.iter().flat_map(|(titles, _)| *titles);
    titles.any(|title| simplify(title) == simplified)
}

/// Returns the meaning of the column at `index` of the normalized `headings`, if `platform` writes
/// such a column itself.
pub(super) fn lms_meaning(platform: Platform, headings: &[String], index: usize) -> Option<Column> {
    let heading = &headings[index];
    match platform {
        Platform::Canvas => canvas_meaning(headings, index),
        Platform::Moodle => old_moodle_meaning(headings, index).or(moodle_meaning(heading)),
        Platform::Classroom50 => classroom50_meaning(heading),
        Platform::Folders | Platform::Gradescope => None,
    }
}

/// Returns the meaning of a date in a worksheet of an older French Moodle, where "Date de remise"
/// is the due date and "Date limite" the cut-off date. Moodle writes both before the grade, so a
/// later column is the instructor's.
fn old_moodle_meaning(headings: &[String], index: usize) -> Option<Column> {
    let find = |titles| headings.iter().position(|it| is_one_of(it, titles));
    let due = find(&["date de remise"])?;
    let grade = find(worksheet_wording::GRADE)?;

    match headings[index].as_str() {
        "date de remise" if due < grade => Some(Column::MoodleDue),
        "date limite" if due < grade && index < grade => Some(Column::Unused),
        _ => None,
    }
}

fn moodle_meaning(heading: &str) -> Option<Column> {
    let (_, column) = MOODLE
        .iter()
        .find(|(titles, _)| is_one_of(heading, titles))?;
    Some(*column)
}

/// Returns the meaning of a heading in Classroom 50's `roster.csv` or `scores.csv`.
fn classroom50_meaning(heading: &str) -> Option<Column> {
    match heading {
        "username" => Some(Column::Username),
        "first_name" => Some(Column::FirstName),
        "last_name" => Some(Column::LastName),
        "role" => Some(Column::Role),
        "github_id" | "score" | "max_score" | "datetime" | "submission_tag" | "submitted_by"
        | "review_url" | "late" | "override" | "section" => Some(Column::Unused),
        _ => None,
    }
}

/// Returns the index of the column `ID`, if `headings` start as those of a Canvas gradebook do.
/// Canvas can split the names (`lib/gradebook_exporter.rb`).
pub(crate) fn find_canvas_id(headings: &[String]) -> Option<usize> {
    let start = Vec::from_iter(headings.iter().take(3).map(|it| normalize(it)));
    let start = Vec::from_iter(start.iter().map(String::as_str));
    match start[..] {
        ["student", "id", ..] => Some(1),
        ["lastname", "firstname", "id"] => Some(2),
        _ => None,
    }
}

fn canvas_meaning(headings: &[String], index: usize) -> Option<Column> {
    let heading = headings[index].as_str();
    let is_leading = Some(index) <= find_canvas_id(headings);
    let is_total = CANVAS_TOTALS.iter().any(|ending| heading.ends_with(ending));
    match heading {
        "student" if is_leading => Some(Column::Name),
        "lastname" if is_leading => Some(Column::LastName),
        "firstname" if is_leading => Some(Column::FirstName),
        "id" if is_leading => Some(Column::LmsId),
        "sis user id" | "sis login id" => Some(Column::OtherId),
        "integration id" | "root account" | "section" => Some(Column::Unused),
        _ if is_total || canvas_assignment(heading).is_some() => Some(Column::Unused),
        _ => None,
    }
}

/// Splits the heading of a Canvas assignment, `Title (123)`, into its title and its ID.
pub(crate) fn canvas_assignment(heading: &str) -> Option<(&str, &str)> {
    let (title, id) = heading.strip_suffix(')')?.rsplit_once(" (")?;
    id.parse::<u64>().is_ok().then_some((title, id))
}

//! The headings and the `Status` column of Moodle's grading worksheet, in English and French.
//!
//! The wording is that of Moodle 5.0.2.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};

use crate::disk::sheet::normalize;
use crate::disk::time;

pub(crate) const IDENTIFIER: &[&str] = &["Identifier", "Identifiant"];
pub(crate) const NAME: &[&str] = &["Full name", "Nom complet"];
pub(crate) const EMAIL: &[&str] = &["Email address", "Adresse de courriel"];
pub(crate) const LOGIN: &[&str] = &["Username", "Nom d'utilisateur"];
pub(crate) const ID_NUMBER: &[&str] = &["ID number", "Numéro d'identification"];
pub(crate) const STATUS: &[&str] = &["Status", "Statut"];
/// The heading of the column with each student's group. The column exists only if the assignment is
/// submitted in groups.
pub(crate) const GROUP: &[&str] = &["Group", "Groupe"];
/// The heading of the column with each student's due date. The column exists, and is filled in for
/// everybody, only if Moodle overrides the date for someone.
pub(crate) const DUE: &[&str] = &["Due date", "Date limite"];
pub(crate) const GRADE: &[&str] = &["Grade", "Note"];
pub(crate) const MAXIMUM: &[&str] = &["Maximum grade", "Note maximale"];
pub(crate) const WORKFLOW: &[&str] = &["Marking workflow state", "Statut du flux d'évaluation"];
pub(crate) const EDITABLE: &[&str] = &["Grade can be changed", "La note peut être modifiée"];
pub(crate) const SUBMITTED_AT: &[&str] = &[
    "Last modified (submission)",
    "Dernière modification (travail remis)",
];
pub(crate) const GRADED_AT: &[&str] = &["Last modified (grade)", "Dernière modification (note)"];
/// Further headings of Moodle, which have no bearing on marks.
pub(crate) const OTHERS: &[&str] = &[
    "Allow submissions from",
    "Autoriser la remise dès le",
    "Cut-off date",
    "Date butoir",
    "Scale",
    "Barème",
    "Marker",
    "Évaluateur",
    "Online text",
    "Texte en ligne",
    "Feedback comments",
    "Feedback par commentaires",
];

/// The names of Moodle's group for all students who are in no other group.
pub(crate) const DEFAULT_GROUP: &[&str] = &["Default group", "Groupe par défaut"];

/// A unit in which Moodle writes delays.
struct Unit {
    /// The names of the unit, without a final `s` or `.`.
    names: &'static [&'static str],
    seconds: i64,
}

/// The units of a delay, longest first.
const UNITS: [Unit; 5] = [
    Unit {
        names: &["year", "an", "année"],
        seconds: 365 * 86_400,
    },
    Unit {
        names: &["day", "jour"],
        seconds: 86_400,
    },
    Unit {
        names: &["hour", "heure"],
        seconds: 3600,
    },
    Unit {
        names: &["min", "minute"],
        seconds: 60,
    },
    // The French `s` is empty without its final `s`.
    Unit {
        names: &["sec", "seconde", ""],
        seconds: 1,
    },
];

/// The status of a student's latest attempt in Moodle.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Stage {
    /// The worksheet has no status, or a status whose wording is not known.
    #[default]
    Unknown,
    /// The student has uploaded nothing.
    Missing,
    /// The student has uploaded files, but has not submitted them. Moodle shows `Draft`.
    #[serde(rename = "draft")]
    Unsubmitted,
    /// The student has submitted the files for grading.
    Submitted,
    /// The teacher allowed a new attempt, which is still empty.
    Reopened,
}

/// The state of one student's submission, as a worksheet shows it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Status {
    pub(crate) stage: Stage,
    /// The time of the last change to the files, to the minute.
    pub(crate) submitted_at: Option<Timestamp>,
    /// The student's due date, with any override but without extensions.
    pub(crate) due: Option<Timestamp>,
    /// The end of an extension.
    pub(crate) extension: Option<Timestamp>,
    /// If the work is late, the least and the greatest delay that Moodle's rounded text can stand
    /// for.
    pub(crate) late: Option<(SignedDuration, SignedDuration)>,
}

/// An error for a cell in the column `Status` of Moodle's worksheet, which states extra time or a
/// delay in an unknown form.
#[derive(Debug, thiserror::Error)]
#[error(
    "cannot read the status `{}`; download the worksheet again, with Moodle in English or French",
    part.trim()
)]
pub struct UnreadableStatus {
    part: String,
}

impl Status {
    /// Parses a `Status` cell, such as `Submitted for grading - 2 days 3 hours late -  - `.
    ///
    /// The first part of the cell gives the stage. The other parts are skipped unless they give a
    /// delay or an extension. The end of an extension is read in `zone`.
    pub(crate) fn parse(text: &str, zone: &TimeZone) -> Result<Self, UnreadableStatus> {
        let mut status = Self::default();
        for (index, part) in text.split(" -").enumerate() {
            let words = normalize(part);
            let unreadable = || UnreadableStatus {
                part: part.to_owned(),
            };

            if index == 0 {
                status.stage = parse_stage(&words);
            }
            if starts_with_any(&words, &["extension", "prolongation"]) {
                status.extension = Some(parse_extension(part, zone).ok_or_else(unreadable)?);
            } else if let Some(delay) = delay_in(&words) {
                status.late = Some(parse_delay(delay).ok_or_else(unreadable)?);
            }
        }
        Ok(status)
    }
}

fn parse_stage(words: &str) -> Stage {
    if starts_with_any(words, &["submitted", "remis"]) {
        Stage::Submitted
    } else if starts_with_any(words, &["draft", "brouillon"]) {
        Stage::Unsubmitted
    } else if starts_with_any(words, &["reopened", "rouvert", "réouvert"]) {
        Stage::Reopened
    } else if starts_with_any(words, &["no submission", "pas de travail", "aucun travail"]) {
        Stage::Missing
    } else {
        Stage::Unknown
    }
}

fn starts_with_any(text: &str, starts: &[&str]) -> bool {
    starts.iter().any(|start| text.starts_with(start))
}

/// Returns the time in `Extension granted until: Friday, 5 March 2027, 6:00 PM`.
fn parse_extension(part: &str, zone: &TimeZone) -> Option<Timestamp> {
    let (_label, end) = part.split_once(':')?;
    time::parse(end.trim(), zone)
}

/// Returns the `2 days` in `2 days late`, or the `2 jours` in `en retard de 2 jours`. Older
/// French versions write `2 jours en retard`.
fn delay_in(words: &str) -> Option<&str> {
    words
        .strip_suffix(" late")
        .or(words.strip_suffix(" en retard"))
        .or(words.strip_prefix("en retard de "))
}

/// Returns the least and the greatest delay that `text`, a rounded delay in Moodle's worksheet,
/// stands for. Returns `None` if the text cannot be read.
///
/// Moodle writes the largest unit that is not 0 and the one after it, and drops the rest. So
/// `2 days 3 hours` is 51 to 52 hours, and `1 day` is 24 to 25 hours.
fn parse_delay(text: &str) -> Option<(SignedDuration, SignedDuration)> {
    let words: Vec<&str> = text.split(' ').collect();
    let mut seconds = 0;
    let mut first_unit = None;
    for pair in words.chunks(2) {
        let [count, unit_name] = pair else {
            return None;
        };
        let singular = unit_name.trim_end_matches('.').trim_end_matches('s');
        let unit_index = UNITS
            .iter()
            .position(|unit| unit.names.contains(&singular))?;
        seconds += i64::from(count.parse::<u16>().ok()?) * UNITS[unit_index].seconds;
        first_unit.get_or_insert(unit_index);
    }

    // `UNITS` is sorted longest first, so the unit after the first is the smallest that Moodle
    // writes.
    let precision = match UNITS.get(first_unit? + 1) {
        Some(second_unit) => second_unit.seconds,
        None => 1,
    };
    let least = SignedDuration::from_secs(seconds);
    let greatest = SignedDuration::from_secs(seconds + precision);
    Some((least, greatest))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Status {
        Status::parse(text, &TimeZone::UTC).unwrap()
    }

    #[test]
    fn stages_are_read_in_both_languages() {
        for (text, stage) in [
            ("Submitted for grading - Graded -  - ", Stage::Submitted),
            ("Remis pour évaluation -  -", Stage::Submitted),
            ("Draft (not submitted) -  - ", Stage::Unsubmitted),
            ("Brouillon (non remis) -  - ", Stage::Unsubmitted),
            ("Reopened -  - ", Stage::Reopened),
            ("Rouvert -  - ", Stage::Reopened),
            (
                "No submission - Assignment is overdue by: 3 days 1 hour",
                Stage::Missing,
            ),
            (
                "Pas de travail remis - Le devoir est en retard de 3 jours",
                Stage::Missing,
            ),
            ("Zur Bewertung abgegeben", Stage::Unknown),
        ] {
            let expected = Status {
                stage,
                ..Status::default()
            };
            assert_eq!(parse(text), expected, "{text}");
        }
    }

    #[test]
    fn delays_become_intervals() {
        for (text, least, greatest) in [
            ("2 days 3 hours late", 51 * 3600, 52 * 3600),
            ("En retard de 2 jours 3 heures", 51 * 3600, 52 * 3600),
            ("1 day late", 24 * 3600, 25 * 3600),
            ("En retard de 1 heure 5 min", 3900, 3960),
            ("4 mins 2 secs late", 242, 243),
            ("En retard de 4 min 2 s", 242, 243),
        ] {
            let late = parse(&format!("Submitted for grading - {text} -  - "))
                .late
                .unwrap();
            assert_eq!(
                (late.0.as_secs(), late.1.as_secs()),
                (least, greatest),
                "{text}"
            );
        }
    }

    #[test]
    fn extensions_are_read_or_refused() {
        for text in [
            "Submitted for grading - 1 hour late - Extension granted until: Friday, 5 March 2027, 6:00\u{202f}PM -  - ",
            "Remis pour évaluation - Prolongation accordée jusqu’au\u{a0}: vendredi 5 mars 2027, 18:00 -  - ",
        ] {
            assert_eq!(
                parse(text).extension,
                "2027-03-05T18:00Z".parse().ok(),
                "{text}"
            );
        }
        assert!(
            Status::parse(
                "Submitted - Extension granted until: 5/3/27",
                &TimeZone::UTC
            )
            .is_err()
        );
    }
}

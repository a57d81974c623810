//! The headings and the `Status` column of Moodle's grading worksheet, in English and French.
//!
//! The wording is that of Moodle 5.0.2.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};

use super::sheet::normalize;
use super::time;

pub const IDENTIFIER: &[&str] = &["Identifier", "Identifiant"];
pub const NAME: &[&str] = &["Full name", "Nom complet"];
pub const EMAIL: &[&str] = &["Email address", "Adresse de courriel"];
pub const LOGIN: &[&str] = &["Username", "Nom d'utilisateur"];
pub const ID_NUMBER: &[&str] = &["ID number", "Numéro d'identification"];
pub const STATUS: &[&str] = &["Status", "Statut"];
/// Present only if the assignment is submitted in groups.
pub const GROUP: &[&str] = &["Group", "Groupe"];
/// Present, and filled in for everybody, only if someone has an override.
pub const DUE: &[&str] = &["Due date", "Date limite"];
pub const GRADE: &[&str] = &["Grade", "Note"];
pub const MAXIMUM: &[&str] = &["Maximum grade", "Note maximale"];
pub const WORKFLOW: &[&str] = &["Marking workflow state", "Statut du flux d'évaluation"];
pub const EDITABLE: &[&str] = &["Grade can be changed", "La note peut être modifiée"];
pub const SUBMITTED_AT: &[&str] = &[
    "Last modified (submission)",
    "Dernière modification (travail remis)",
];
pub const GRADED_AT: &[&str] = &["Last modified (grade)", "Dernière modification (note)"];
/// Further headings of Moodle, which have no bearing on marks.
pub const OTHERS: &[&str] = &[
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

/// The group of all students who have none.
pub const DEFAULT_GROUP: &[&str] = &["Default group", "Groupe par défaut"];

/// The units of a delay, longest first, with their length in seconds.
const UNITS: [(&[&str], i64); 5] = [
    (&["year", "an", "année"], 365 * 86_400),
    (&["day", "jour"], 86_400),
    (&["hour", "heure"], 3600),
    (&["min", "minute"], 60),
    (&["sec", "seconde", ""], 1),
];

/// The stage of a student's latest attempt.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Stage {
    /// The worksheet has no status, or one in other words.
    #[default]
    Unknown,
    Missing,
    Draft,
    Submitted,
    /// The teacher allowed a new attempt, which is still empty.
    Reopened,
}

/// The facts in one line of a worksheet.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Status {
    pub stage: Stage,
    /// The time of the last change to the files, to the minute.
    pub submitted_at: Option<Timestamp>,
    /// The student's due date, with any override but without extensions.
    pub due: Option<Timestamp>,
    /// The end of an extension.
    pub extension: Option<Timestamp>,
    /// The least and the greatest delay that Moodle's rounded text stands for, if the work is late.
    pub late: Option<(SignedDuration, SignedDuration)>,
}

impl Status {
    /// Parses a `Status` cell, such as `Submitted for grading - 2 days 3 hours late -  - `.
    pub fn parse(text: &str, zone: &TimeZone) -> Result<Self, String> {
        let mut status = Self::default();
        for (index, part) in text.split(" -").enumerate() {
            let words = normalize(part);
            let starts_with = |starts: &[&str]| starts.iter().any(|start| words.starts_with(start));
            if index == 0 {
                let stages = [
                    (Stage::Submitted, &["submitted", "remis"][..]),
                    (Stage::Draft, &["draft", "brouillon"]),
                    (Stage::Reopened, &["reopened", "rouvert", "réouvert"]),
                    (
                        Stage::Missing,
                        &["no submission", "pas de travail", "aucun travail"],
                    ),
                ];
                let stage = stages.into_iter().find(|(_, starts)| starts_with(starts));
                status.stage = stage.map(|(stage, _)| stage).unwrap_or_default();
            }
            if starts_with(&["extension", "prolongation"]) {
                let end = part
                    .split_once(':')
                    .and_then(|(_, date)| time::parse(date.trim(), zone));
                status.extension = Some(end.ok_or_else(|| unreadable(part))?);
            } else if let Some(delay) = words
                .strip_suffix(" late")
                .or(words.strip_prefix("en retard de "))
            {
                status.late = Some(parse_delay(delay).ok_or_else(|| unreadable(part))?);
            }
        }
        Ok(status)
    }
}

fn unreadable(part: &str) -> String {
    format!(
        "cannot read the status `{}`; download the worksheet again, with Moodle in English or French",
        part.trim()
    )
}

/// Moodle writes the largest unit that is not 0 and the one after it, and drops the rest.
fn parse_delay(text: &str) -> Option<(SignedDuration, SignedDuration)> {
    let words: Vec<&str> = text.split(' ').collect();
    let (mut seconds, mut precision) = (0, None);
    for pair in words.chunks(2) {
        let [count, unit] = pair else { return None };
        let unit = unit.trim_end_matches('.').trim_end_matches('s');
        let index = UNITS.iter().position(|(names, _)| names.contains(&unit))?;
        seconds += i64::from(count.parse::<u16>().ok()?) * UNITS[index].1;
        precision.get_or_insert(UNITS.get(index + 1).map_or(1, |next| next.1));
    }
    let [least, greatest] = [seconds, seconds + precision?].map(SignedDuration::from_secs);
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
            ("Draft (not submitted) -  - ", Stage::Draft),
            ("Brouillon (non remis) -  - ", Stage::Draft),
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

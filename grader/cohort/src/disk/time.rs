//! Parses the times found in rosters and LMS exports.

use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

const FRENCH_MONTHS: [&str; 12] = [
    "janvier",
    "février",
    "mars",
    "avril",
    "mai",
    "juin",
    "juillet",
    "août",
    "septembre",
    "octobre",
    "novembre",
    "décembre",
];

/// The formats in which a time from Moodle is parsed. Before parsing, the weekday and the commas
/// are removed, and a French month is replaced with its number.
const MOODLE_FORMATS: [&str; 4] = [
    "%d %B %Y %I:%M %p",
    "%B %d %Y %I:%M %p",
    "%d %B %Y %H:%M",
    "%d %m %Y %H:%M",
];

/// Parses RFC 3339, allowing a space before the offset, as in `2027-01-05 12:00:00 -08:00`.
pub(crate) fn parse_instant(text: &str) -> Option<Timestamp> {
    if let Ok(instant) = text.parse() {
        return Some(instant);
    }
    let (time, offset) = text.rsplit_once(' ')?;
    format!("{time}{offset}").parse().ok()
}

/// Parses a time from a roster. A time without an offset is read in `zone`, and a date alone means
/// the end of that day.
pub(crate) fn parse(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    if let Some(instant) = parse_instant(text) {
        return Some(instant);
    }

    let has_time_of_day = text.contains(':');
    let local_time = if has_time_of_day {
        text.parse().ok().or_else(|| parse_moodle_time(text))?
    } else {
        let date: Date = text.parse().ok()?;
        date.at(23, 59, 59, 0)
    };
    zone.to_timestamp(local_time).ok()
}

/// Parses Moodle's long forms: `Saturday, 5 December 2026, 9:00 PM` and
/// `samedi 5 décembre 2026, 21:00`.
fn parse_moodle_time(text: &str) -> Option<DateTime> {
    let with_plain_spaces = text.replace(char::is_whitespace, " ");
    let (_weekday, rest) = with_plain_spaces.split_once(' ')?;

    // `strptime` knows only the English names of the months.
    let mut date_and_time = rest.replace(',', "");
    for (index, month) in FRENCH_MONTHS.iter().enumerate() {
        date_and_time = date_and_time.replace(month, &(index + 1).to_string());
    }

    MOODLE_FORMATS
        .iter()
        .find_map(|format| DateTime::strptime(format, date_and_time.trim()).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_forms_give_the_same_instant() {
        let zone = TimeZone::fixed(jiff::tz::offset(1));
        for text in [
            "2026-12-05 21:00",
            "2026-12-05 12:00:00.000000000 -08:00",
            "2026-12-05 20:00:00.000000000 Z",
            "Saturday, 5 December 2026, 9:00 PM",
            "Saturday, December 5, 2026, 9:00 PM",
            "samedi 5 décembre 2026, 21:00",
        ] {
            assert_eq!(
                parse(text, &zone),
                Some("2026-12-05T20:00Z".parse().unwrap()),
                "{text}"
            );
        }
        assert_eq!(parse("05/12/2026 21:00", &zone), None);
    }
}

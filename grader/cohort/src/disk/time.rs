//! Parses the times found in rosters and LMS exports.

use std::path::Path;

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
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

/// The most by which the zone of a Moodle server is assumed to differ from the course's zone.
pub(crate) const MAX_ZONE_DIFFERENCE: jiff::SignedDuration = jiff::SignedDuration::from_hours(14);

/// The formats in which a time from Moodle is parsed. Before parsing, the weekday and the commas
/// are removed, and a French month is replaced with its number.
const MOODLE_FORMATS: [&str; 4] = [
    "%d %B %Y %I:%M %p",
    "%B %d %Y %I:%M %p",
    "%d %B %Y %H:%M",
    "%d %m %Y %H:%M",
];

/// The formats of the time of day after a French date.
const FRENCH_TIME_FORMATS: [&str; 4] = ["%H:%M:%S", "%H:%M", "%Hh%M", "%Hh"];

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

    // `31.01.2027` and `2027/01/31` have only one order in use.
    let (date, time) = text.split_at(text.find(' ').unwrap_or(text.len()));
    match date.split(['.', '/']).collect::<Vec<_>>()[..] {
        [day, month, year] if date.contains('.') => {
            return parse_day_first(&format!("{day}/{month}/{year}{time}"), zone);
        }
        [year, month, day] if year.len() == 4 => {
            return parse_day_first(&format!("{day}/{month}/{year}{time}"), zone);
        }
        _ => {}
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

/// Parses a French date such as `02/01/2027 18:00` in `zone`. A date alone means the end of that
/// day. The year may have two digits, which is how a French LibreOffice (7.4) saves a time.
pub(crate) fn parse_day_first(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    let words = Vec::from_iter(text.split_whitespace());
    let (date, time) = match words[..] {
        [date] => (date, "23:59:59"),
        [date, time] | [date, "à", time] => (date, time),
        _ => return None,
    };

    let (_, year) = date.rsplit_once('/')?;
    let date_format = match year.len() {
        2 => "%d/%m/%y",
        4 => "%d/%m/%Y",
        _ => return None,
    };
    let date = Date::strptime(date_format, date).ok()?;
    let time = FRENCH_TIME_FORMATS
        .iter()
        .find_map(|format| Time::strptime(format, time).ok())?;
    zone.to_timestamp(date.to_datetime(time)).ok()
}

/// Returns the first two numbers of a date such as `02/01/2027`, as they are written.
pub(crate) fn split_day_and_month(text: &str) -> Option<[&str; 2]> {
    let (first, rest) = text.split_once('/')?;
    let (second, _) = rest.split_once('/')?;
    (first.len() <= 2).then_some([first, second])
}

/// Parses a time in any form that a roster may have.
pub(crate) fn parse_any(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    parse(text, zone).or_else(|| parse_day_first(text, zone))
}

/// Returns whether `text`, a valid time, has a time of day, as in `18:00` or `18h`.
pub(crate) fn has_hour(text: &str) -> bool {
    text.contains([':', 'h', 'T'])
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

/// Returns the time at which the file or the folder at `path` was downloaded. The time of this run
/// would be wrong, since an instructor may give an old download again.
pub(crate) fn find_time_of_download(path: &Path) -> Option<Timestamp> {
    let modified = path.metadata().ok()?.modified().ok()?;
    Some(Timestamp::try_from(modified).ok()?.min(Timestamp::now()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_forms_give_the_same_instant() {
        let zone = TimeZone::fixed(jiff::tz::offset(1));
        for text in [
            "2026-12-05 21:00",
            "2026/12/05 21:00",
            "05.12.2026 21:00",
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

    #[test]
    fn a_french_date_starts_with_the_day() {
        for (text, expected) in [
            ("02/01/2027 18:00", Some("2027-01-02T18:00Z")),
            ("02/01/27 18:00", Some("2027-01-02T18:00Z")),
            ("2/1/2027 9:05:30", Some("2027-01-02T09:05:30Z")),
            ("02/01/2027 à 18h30", Some("2027-01-02T18:30Z")),
            ("02/01/2027 18h", Some("2027-01-02T18:00Z")),
            ("02/01/2027", Some("2027-01-02T23:59:59Z")),
            ("01/13/2027 18:00", None),
            ("02/01/2027 6:00 PM", None),
            ("02/01/027", None),
            ("2027/01/02", None),
        ] {
            let expected = expected.map(|it| it.parse().unwrap());
            assert_eq!(parse_day_first(text, &TimeZone::UTC), expected, "{text}");
        }
    }
}

//! Parses the times found in rosters and LMS exports.

use std::path::Path;

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::strtime::BrokenDownTime;
use jiff::tz::{Offset, TimeZone};

mod written;

pub(crate) use written::Order;
use written::Written;

/// The most by which the zone of a Moodle server is assumed to differ from the course's zone.
pub(crate) const MAX_ZONE_DIFFERENCE: jiff::SignedDuration = jiff::SignedDuration::from_hours(14);

/// The form in which `git log` prints a time.
const GIT_FORMAT: &str = "%a %b %e %H:%M:%S %Y %z";

/// The earliest year of a roster. A spreadsheet saves a time of day without a date as one of 1899.
const FIRST_YEAR: i16 = 1970;

const END_OF_DAY: Time = Time::constant(23, 59, 59, 0);

/// Parses RFC 3339, allowing a space before the offset, as in `2027-01-05 12:00:00 -08:00`.
pub(crate) fn parse_instant(text: &str) -> Option<Timestamp> {
    if let Ok(instant) = text.parse() {
        return Some(instant);
    }
    let (time, offset) = text.rsplit_once(' ')?;
    format!("{time}{offset}").parse().ok()
}

/// Parses a time from a roster that has only one reading. A time without an offset is read in `zone`,
/// and a date alone means the end of that day.
pub(crate) fn parse(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    if ends_with_range(text) {
        return None;
    }
    if let Some(instant) = parse_instant(text) {
        return Some(instant);
    }
    if let Ok(instant) = Timestamp::strptime(GIT_FORMAT, text) {
        return Some(instant);
    }
    parse_local(text, zone).or_else(|| parse_with_zone(text))
}

/// Returns whether `text` ends like `19:00-20:00`, which also has the form of a time with an offset.
fn ends_with_range(text: &str) -> bool {
    let clock = text.rsplit(' ').next().unwrap_or(text);
    let times = clock.split('-').map(|it| Time::strptime("%H:%M", it).ok());
    matches!(Vec::from_iter(times)[..], [Some(start), Some(end)] if start < end)
}

fn parse_local(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    if let Some(time) = parse_iso(text) {
        let is_plausible = time.year() >= FIRST_YEAR;
        return zone.to_timestamp(time).ok().filter(|_| is_plausible);
    }

    let written = Written::read(text).filter(Written::has_one_reading)?;
    to_timestamp(written.date, written.time, zone)
}

/// Parses a time of day that ends with an offset, or with a zone such as `Europe/Paris`. An
/// abbreviation such as `CST` may stand for several zones, and is not read.
fn parse_with_zone(text: &str) -> Option<Timestamp> {
    let (local, name) = text.rsplit_once(' ').filter(|(local, _)| has_hour(local))?;
    let zone = if name.contains('/') {
        TimeZone::get(name).ok()?
    } else {
        TimeZone::fixed(parse_offset(name)?)
    };
    parse_local(local, &zone)
}

/// Parses an offset such as `UTC`, `GMT+1`, `+0100` or `+01:00`.
fn parse_offset(text: &str) -> Option<Offset> {
    let after_name = ["UTC", "GMT"]
        .iter()
        .find_map(|name| text.strip_prefix(name));
    if after_name == Some("") {
        return Some(Offset::UTC);
    }

    let number = after_name.unwrap_or(text);
    let read = |format| BrokenDownTime::parse(format, number).ok()?.offset();
    let read_hours = || Offset::from_hours(after_name?.parse().ok()?).ok();
    read("%z").or_else(|| read("%:z")).or_else(read_hours)
}

/// Parses a date such as `02/01/2027 18:00` as in French, with the day first. Returns `None` for a
/// date in any other form.
pub(crate) fn parse_day_first(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    let written = Written::read(text)?;
    match written.order? {
        Order::DayFirst | Order::Either => to_timestamp(written.date, written.time, zone),
        Order::MonthFirst => None,
    }
}

/// Parses a time in any form that a roster may have.
pub(crate) fn parse_any(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    parse(text, zone).or_else(|| parse_day_first(text, zone))
}

/// Returns the order in which a date such as `30/12/2026` can be read, unless its form fixes one.
pub(crate) fn find_order(text: &str) -> Option<Order> {
    Written::read(text)?.order
}

/// Returns whether a date is written as no French spreadsheet writes it: like `1/2/2027`, or with `PM`.
pub(crate) fn has_english_style(text: &str) -> bool {
    Written::read(text).is_some_and(|it| it.has_english_style)
}

/// Returns whether `text`, a valid time, has a time of day, as in `18:00` or `18h`.
pub(crate) fn has_hour(text: &str) -> bool {
    match Written::read(text) {
        Some(written) => written.time.is_some(),
        None => text.contains([':', 'T']),
    }
}

/// Parses a local time in the form of ISO 8601.
fn parse_iso(text: &str) -> Option<DateTime> {
    if text.contains(':') {
        return text.parse().ok();
    }

    let date: Date = text.parse().ok()?;
    (!has_hour(text)).then(|| date.to_datetime(END_OF_DAY))
}

fn to_timestamp(date: Date, time: Option<Time>, zone: &TimeZone) -> Option<Timestamp> {
    let local_time = date.to_datetime(time.unwrap_or(END_OF_DAY));
    zone.to_timestamp(local_time).ok()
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
            "le 5 décembre 2026 à 21h",
            "2026-12-05 20:00 UTC",
            "Sat, 05 Dec 2026 22:00:00 +0200",
            "Sat Dec 5 22:00:00 2026 +0200",
            "5 Dec 2026 22:00 +02:00",
            "2026/12/05 10:00:00 PM GMT+2",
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
    fn a_date_is_read_if_it_has_one_reading() {
        for (text, expected) in [
            ("12/30/2026 6:00 PM", Some("2026-12-30T18:00Z")),
            ("12/30/26 12:05:30 a.m.", Some("2026-12-30T00:05:30Z")),
            ("30-12-2026 18:00", Some("2026-12-30T18:00Z")),
            ("2027-01-02 5:00\u{202f}PM", Some("2027-01-02T17:00Z")),
            ("2027-1-2 5:00", Some("2027-01-02T05:00Z")),
            ("3/3/2027 6pm", Some("2027-03-03T18:00Z")),
            ("2 Jan 2027", Some("2027-01-02T23:59:59Z")),
            ("2-Jan-27", Some("2027-01-02T23:59:59Z")),
            ("Thu, March 4th, 2027", Some("2027-03-04T23:59:59Z")),
            ("Mar 2, 2027 at 6 PM", Some("2027-03-02T18:00Z")),
            ("mar. 2 févr. 2027 à 18 h 30", Some("2027-02-02T18:30Z")),
            ("1er AOÛT 2027", Some("2027-08-01T23:59:59Z")),
            ("01/02/2027 6:00 PM", None),
            ("1-2-2027", None),
            ("26-12-30", None),
            ("26/12/30", None),
            ("2027-01-06 11:00 CET", None),
            ("19/12/26", Some("2026-12-19T23:59:59Z")),
            ("2027-01-02 19:00-20:00", None),
            ("2027-01-02 19:00-08:00", Some("2027-01-03T03:00Z")),
            ("2027-01-02 19:00 Europe/Paris", Some("2027-01-02T18:00Z")),
            ("01.03.2027 5:00 PM", None),
            ("27/01/05 12:00", None),
            ("1899-12-30 18:00", None),
            ("01/02/2027 18:00 UTC", None),
            ("2 jui 2027", None),
            ("2 Jan", None),
            ("2 Jan 11 PM", None),
            ("30 Feb 2027", None),
            ("after 2 Jan 2027", None),
            ("2 Jan 2027 18:00 PM", None),
            ("2 Jan 2027 18:00 EST", None),
        ] {
            let expected: Option<Timestamp> = expected.map(|it| it.parse().unwrap());
            assert_eq!(parse(text, &TimeZone::UTC), expected, "{text}");

            if let Some(time) = expected {
                let is_day_alone = time.to_string().ends_with("23:59:59Z");
                assert_eq!(has_hour(text), !is_day_alone, "{text}");
            }
        }
    }

    #[test]
    fn a_french_date_starts_with_the_day() {
        for (text, expected) in [
            ("02/01/2027 18:00", Some("2027-01-02T18:00Z")),
            ("02/01/27 18:00", Some("2027-01-02T18:00Z")),
            ("30/12/26 18:00", Some("2026-12-30T18:00Z")),
            ("2/1/2027 9:05:30", Some("2027-01-02T09:05:30Z")),
            ("02/01/2027 à 18h30", Some("2027-01-02T18:30Z")),
            ("02/01/2027 18h", Some("2027-01-02T18:00Z")),
            ("02/01/2027", Some("2027-01-02T23:59:59Z")),
            ("01/13/2027 18:00", None),
            ("02/01/027", None),
            ("2027/01/02", None),
        ] {
            let expected = expected.map(|it| it.parse().unwrap());
            assert_eq!(parse_day_first(text, &TimeZone::UTC), expected, "{text}");
        }
    }
}

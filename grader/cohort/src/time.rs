//! Parses the times found in rosters and LMS exports.

use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;

const FRENCH_MONTHS: &str =
    "janvier février mars avril mai juin juillet août septembre octobre novembre décembre";

/// Parses RFC 3339, allowing a space before the offset.
pub(super) fn parse_instant(text: &str) -> Option<Timestamp> {
    let joined = || {
        text.rsplit_once(' ')
            .and_then(|(time, offset)| [time, offset].concat().parse().ok())
    };
    text.parse().ok().or_else(joined)
}

/// Parses a time with an offset, or one in `zone`. A date alone means the end of that day.
pub(super) fn parse(text: &str, zone: &TimeZone) -> Option<Timestamp> {
    let local = if text.contains(':') {
        text.parse().ok().or_else(|| moodle(text))
    } else {
        text.parse::<Date>().ok().map(|date| date.at(23, 59, 59, 0))
    };
    parse_instant(text).or_else(|| zone.to_timestamp(local?).ok())
}

/// Parses the long English and French forms, which start with the day of the week.
fn moodle(text: &str) -> Option<DateTime> {
    let text = text.replace(char::is_whitespace, " ");
    let mut text = text.split_once(' ')?.1.replace(',', "");
    for (number, month) in (1..).zip(FRENCH_MONTHS.split(' ')) {
        text = text.replace(month, &number.to_string());
    }
    let formats = [
        "%d %B %Y %I:%M %p",
        "%B %d %Y %I:%M %p",
        "%d %B %Y %H:%M",
        "%d %m %Y %H:%M",
    ];
    formats
        .iter()
        .find_map(|format| DateTime::strptime(format, text.trim()).ok())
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

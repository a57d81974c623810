//! Reads a date and a time of day as people, spreadsheets and Moodle write them, in English or French.

use jiff::civil::{Date, Time};

/// The names of the months in each language, without accents.
const MONTHS: [&str; 2] = [
    "january february march april may june july august september october november december",
    "janvier fevrier mars avril mai juin juillet aout septembre octobre novembre decembre",
];

const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday \
    lundi mardi mercredi jeudi vendredi samedi dimanche";

/// The fewest letters to which the name of a month or a weekday is shortened.
const MIN_LETTERS: usize = 3;

/// The words between a date and its time, without accents.
const LINKS: [&str; 2] = ["at", "a"];

/// The earliest year that may be written with two digits. `27/01/05` is no date of 2005, and
/// probably starts with the year.
const FIRST_SHORT_YEAR: i16 = 2020;

const ORDINAL_ENDINGS: [&str; 5] = ["st", "nd", "rd", "th", "er"];

/// The formats of a time of day without its spaces.
const TIME_FORMATS: [&str; 7] = [
    "%H:%M:%S",
    "%H:%M",
    "%Hh%M",
    "%Hh",
    "%I:%M:%S%p",
    "%I:%M%p",
    "%I%p",
];

/// The order in which the first two numbers of a date such as `30/12/2026` can be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Order {
    DayFirst,
    MonthFirst,
    /// The two orders give different dates.
    Either,
}

/// A valid date, perhaps with a time of day.
pub(super) struct Written {
    /// The date. If it has two readings, this is the one with the day first.
    pub(super) date: Date,
    pub(super) time: Option<Time>,
    /// `None` if the order is not in question, as in `2 Jan 2027`, `02.01.2027` or `03/03/2027`.
    pub(super) order: Option<Order>,
    /// Whether a number of the date has one digit, or the time has `AM` or `PM`.
    pub(super) has_english_style: bool,
    /// Whether the date is also another one with the year first, as `26/12/30` is.
    may_start_with_year: bool,
}

impl Written {
    pub(super) fn has_one_reading(&self) -> bool {
        self.order != Some(Order::Either) && !self.may_start_with_year
    }

    pub(super) fn read(text: &str) -> Option<Self> {
        let plain = deunicode::deunicode(text).to_lowercase().replace(',', " ");
        let words = Vec::from_iter(plain.split_whitespace().filter(|word| *word != "le"));

        // `mar` is a month as well as a weekday.
        Self::from_words(&words).or_else(|| {
            let (first, rest) = words.split_first()?;
            find_name(WEEKDAYS, first.trim_end_matches('.')).next()?;
            Self::from_words(rest)
        })
    }

    fn from_words(words: &[&str]) -> Option<Self> {
        let mut rest = words.iter().copied();
        let mut parts = Vec::new();
        while parts.len() < 3 {
            let pieces = rest.next()?.split(['/', '.', '-']);
            parts.extend(pieces.filter(|it| !it.is_empty()));
        }
        let parts: [&str; 3] = parts.try_into().ok()?;

        let clock = String::from_iter(rest.skip_while(|word| LINKS.contains(word)));
        let clock = clock.replace("a.m.", "am").replace("p.m.", "pm");
        let time = match clock.as_str() {
            "" => None,
            clock => Some(read_time(clock)?),
        };

        // Somebody who writes `PM` may put the month first, even with dots.
        let has_meridiem = clock.ends_with('m');
        let separator = words[0].chars().find(|it| "/.-".contains(*it));
        let separator = separator.map(|it| if it == '.' && has_meridiem { '/' } else { it });
        let (date, order) = read_date(parts, separator)?;

        let [first, second, third] = parts;
        let with_year_first = make_date(first, second, third).filter(|_| order.is_some());

        Some(Self {
            date,
            time,
            order,
            has_english_style: has_meridiem || parts.iter().any(|it| it.len() == 1),
            may_start_with_year: with_year_first.is_some_and(|other| other != date),
        })
    }
}

/// Reads the three `parts` of a date. `separator` follows the first part, unless a space does.
fn read_date(parts: [&str; 3], separator: Option<char>) -> Option<(Date, Option<Order>)> {
    let [first, second, third] = parts;
    let is_name = |part: &str| part.starts_with(char::is_alphabetic);

    let date = if is_name(first) {
        make_date(third, first, second)
    } else if first.len() == 4 && first.bytes().all(|it| it.is_ascii_digit()) {
        make_date(first, second, third)
    } else if is_name(second) || separator == Some('.') {
        // With dots, the day comes first.
        make_date(third, second, first)
    } else {
        // `26-12-30` may start with the year.
        let ends_with_year = separator? == '/' || third.len() == 4;
        return read_either_order(parts).filter(|_| ends_with_year);
    };
    Some((date?, None))
}

fn read_either_order([first, second, year]: [&str; 3]) -> Option<(Date, Option<Order>)> {
    match (
        make_date(year, second, first),
        make_date(year, first, second),
    ) {
        (Some(date), Some(other)) => Some((date, (date != other).then_some(Order::Either))),
        (Some(date), None) => Some((date, Some(Order::DayFirst))),
        (None, Some(date)) => Some((date, Some(Order::MonthFirst))),
        (None, None) => None,
    }
}

/// Returns the date with these parts, if it exists. The year may have two digits, as LibreOffice 7.4
/// saves it.
fn make_date(year: &str, month: &str, day: &str) -> Option<Date> {
    let century = match year.len() {
        2 => 2000,
        4 => 0,
        _ => return None,
    };
    let year = century + year.parse::<i16>().ok()?;
    if century > 0 && year < FIRST_SHORT_YEAR {
        return None;
    }

    let number = ORDINAL_ENDINGS.iter().find_map(|it| day.strip_suffix(it));
    let day = number.unwrap_or(day).parse().ok()?;
    Date::new(year, read_month(month)?, day).ok()
}

/// Returns the number of the month that `text` stands for, from 1.
fn read_month(text: &str) -> Option<i8> {
    if let Ok(number) = text.parse() {
        return Some(number);
    }

    let mut indices = MONTHS.iter().flat_map(|names| find_name(names, text));
    let index = indices.next()?;
    let is_certain = indices.all(|other| other == index);
    is_certain.then_some(index as i8 + 1)
}

/// Returns the index of each of `names` that is `text`, or may be shortened to it.
fn find_name(names: &str, text: &str) -> impl Iterator<Item = usize> {
    let fits = move |name: &str| text.len() >= MIN_LETTERS && name.starts_with(text);
    let numbered = names.split(' ').enumerate();
    numbered.filter_map(move |(index, name)| fits(name).then_some(index))
}

fn read_time(text: &str) -> Option<Time> {
    let mut formats = TIME_FORMATS.iter();
    formats.find_map(|format| Time::strptime(format, text).ok())
}

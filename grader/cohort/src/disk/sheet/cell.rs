//! Turns the value of a workbook's cell into the text that a CSV file would have.

use calamine::{Data, ExcelDateTime};
use jiff::Unit;
use jiff::civil::{DateTime, Time};

/// The text of a formula whose value the file lacks. It has the form of an error value.
pub(super) const UNCOMPUTED: &str = "#UNCOMPUTED!";

/// The least number of which a spreadsheet loses digits, since it keeps only 15.
const LEAST_ROUNDED: f64 = 1e15;

const SECONDS_PER_DAY: f64 = 86_400.0;

/// The parts of a number format that change the text of a cell.
#[derive(Debug, Clone, Default)]
pub(super) struct Format {
    /// The letters before the number: `B` shows the number 1 as the team `B1`.
    prefix: String,
    /// The least number of decimals of a fraction: 2 shows the number 1.1 as the team `1.10`.
    decimals: usize,
    /// The least number of digits: 5 shows the number 123 as the ID `00123`.
    digits: usize,
    /// Whether a date shows its time of day, which tells midnight from a date alone.
    has_time: bool,
}

impl Format {
    /// Reads one of Excel's number formats, such as `00000` or `dd/mm/yyyy hh:mm`.
    pub(super) fn of_code(code: &str) -> Self {
        // Quotes enclose literal text, and brackets a colour or a language.
        let first_section = code.split(';').next().unwrap_or(code);
        let symbols = String::from_iter(first_section.split(['"', '[', ']']).step_by(2));

        let has_time = symbols.contains(['h', 'H']);

        // The digits of a format look like those of the text that it shows.
        let start = first_section.find(['0', '#']).unwrap_or(0);
        let (prefix, number) = first_section.split_at(start);
        let is_literal = prefix.starts_with(['"', '\\']);
        let prefix = prefix.replace(['"', '\\'], "");
        let shown = if is_literal { prefix + number } else { symbols };
        Self {
            has_time,
            ..Self::of_text(&shown)
        }
    }

    /// Reads the `text` that a cell shows, such as `00123` or `03/01/2027 00h00`.
    pub(super) fn of_text(text: &str) -> Self {
        let mut format = Self {
            has_time: [":", "0h", "0 h", " AM"].iter().any(|it| text.contains(it)),
            ..Self::default()
        };

        let start = text.find(|it: char| it.is_ascii_digit()).unwrap_or(0);
        let (prefix, number) = text.split_at(start);
        let (whole, fraction) = number.split_once(['.', ',']).unwrap_or((number, ""));
        let is_digits = |text: &str| text.bytes().all(|it| it.is_ascii_digit());
        let is_name = prefix.is_empty() || prefix.starts_with(char::is_alphabetic);

        if is_name && is_digits(whole) && is_digits(fraction) {
            format.prefix = prefix.to_owned();
            format.digits = whole.len();
            format.decimals = fraction.len();
        }
        format
    }
}

/// Returns the text of a cell that has this `value` and `format`.
pub(super) fn show(value: &Data, format: &Format) -> String {
    match value {
        Data::Empty => String::new(),
        Data::String(text) | Data::DurationIso(text) => text.clone(),
        Data::Bool(value) => value.to_string().to_uppercase(),
        Data::Int(number) => show_number(*number as f64, format),
        Data::Float(number) => show_number(*number, format),
        Data::DateTime(time) => show_serial(time, format),
        Data::DateTimeIso(text) => match text.parse() {
            Ok(time) => show_time(time, format),
            Err(_) => text.clone(),
        },
        Data::Error(error) => show_error(error.to_string()),
    }
}

/// Returns the `text` of an error value, in a form that [`is_error_value`] accepts.
pub(super) fn show_error(text: String) -> String {
    if is_error_value(&text) {
        return text;
    }
    "#ERROR!".to_owned()
}

/// Returns whether `text` is what a spreadsheet shows in place of a value, such as `#REF!`, `#NOM ?`
/// or LibreOffice's `Err:502`. A CSV file has only this text.
pub(super) fn is_error_value(text: &str) -> bool {
    if let Some(code) = text.strip_prefix("Err:").or(text.strip_prefix("Err :")) {
        return code.parse::<u16>().is_ok();
    }

    let Some(name) = text.strip_prefix('#') else {
        return false;
    };
    let is_in_capitals = name.starts_with(char::is_uppercase) && !name.contains(char::is_lowercase);
    let is_not_available = ["N/A", "N/D", "NV"].contains(&name);
    is_not_available || (is_in_capitals && name.ends_with(['!', '?']))
}

fn show_number(number: f64, format: &Format) -> String {
    if number.abs() >= LEAST_ROUNDED {
        return format!("{number:E}").replace('E', "E+");
    }

    // A formula may store 3 as 2.9999999999999996.
    let rounded: f64 = format!("{number:.14e}").parse().unwrap_or(number);
    let text = format!("{rounded:0width$}", width = format.digits);

    // A format adds zeros here, but hides no digit.
    let prefix = &format.prefix;
    match text.split_once('.') {
        Some((whole, fraction)) => format!("{prefix}{whole}.{fraction:0<0$}", format.decimals),
        None => format!("{prefix}{text}"),
    }
}

/// Returns the text of a number of days that is shown as a date, a time of day or a duration.
fn show_serial(serial: &ExcelDateTime, format: &Format) -> String {
    let days = serial.as_f64();
    if serial.is_duration() || days < 1.0 {
        let seconds = (days * SECONDS_PER_DAY).round() as i64;
        let (hours, minutes) = (seconds / 3600, seconds / 60 % 60);
        return format!("{hours:02}:{minutes:02}:{:02}", seconds % 60);
    }

    let (year, month, day, hour, minute, second, milli) = serial.to_ymd_hms_milli();
    let text = format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}");
    match format!("{text}.{milli:03}").parse() {
        Ok(time) => show_time(time, format),
        Err(_) => text,
    }
}

/// Returns `time` as `2027-01-31 23:59:00`, or as `2027-01-31` if the cell is a date alone.
fn show_time(time: DateTime, format: &Format) -> String {
    // A computed 18:00 may be stored as 17:59:59.999.
    let time = time.round(Unit::Second).unwrap_or(time);
    if time.time() == Time::midnight() && !format.has_time {
        return time.date().to_string();
    }
    time.strftime("%F %T").to_string()
}

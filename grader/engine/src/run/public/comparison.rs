//! Compares the output and the status of a program with those that its case expects.

use runner::panics::is_consequence;

use super::execution::is_placeholder;
use super::printed::{MAX_LINE_CHARS, OMISSION, clip};
use crate::run::reasons::{self, OwnFiles};
use moulinette_course::cases::{Case, Status};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::reason::Reason;

/// The exit status of a Rust program that panics.
pub(super) const PANIC_STATUS: i32 = 101;

/// The number of equal lines that are shown before the first difference.
const CONTEXT_LINES: usize = 2;

/// The most lines of the expected and of the actual output that a report shows.
const MAX_LINES: usize = 30;

/// The number of equal characters that are shown before a difference that is far into a long line.
const CONTEXT_CHARS: usize = 20;

/// The message for a case that has no expected result, because none could be recorded from the
/// reference.
const NO_ANSWER: &str = "the case has no expected result, because the reference's output varies \
    or is not UTF-8; correct the reference, or give the case a `.stdout` file and a `status`";

/// The way in which a program has failed its case.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Failure {
    /// A one-line message for the student.
    pub(super) detail: String,
    /// The same message in parts.
    pub(super) reason: Option<Reason>,
    /// The expected output around the first difference. Empty if the outputs do not differ.
    pub(super) expected: String,
    /// The program's output around the first difference.
    pub(super) actual: String,
}

/// Compares the exit `status` and the `stdout` of a program with what `case` expects. Returns the
/// failure, or `None` if the program passes. `stderr` is only searched for the message of a panic.
pub(super) fn find_failure(
    case: &Case,
    status: i32,
    stdout: &[u8],
    stderr: &str,
    own_files: &OwnFiles,
) -> Option<Failure> {
    let difference = case
        .output()
        .and_then(|expected| find_difference(expected, stdout, case.is_binary));
    let is_status_right = case.status.is_some_and(|expected| expected.accepts(status));

    let panics = find_panics(stderr);
    let panic = panics.last().copied().filter(|_| status == PANIC_STATUS);

    // Report the first of these faults that applies: a panic, a wrong status, a wrong output.
    //
    // A panic with the right status is no fault, unless it comes from a placeholder such as
    // `todo!()`. Without that exception, an unwritten program would pass every case that expects an
    // error.
    //
    // An incomplete case, which lacks an expected result, always fails.
    let (detail, reason) = if let Some((message, place)) = panic
        && (!is_status_right || is_placeholder(message))
    {
        // After `handle.join().unwrap()`, the cause is the panic of the other thread.
        let (message, place) = if is_consequence(message) {
            panics[0]
        } else {
            (message, place)
        };
        let detail = format!("panicked: {} ({})", clip(message), clip(place));
        (
            detail,
            Some(reasons::of_panic(&clip(message), place, own_files)),
        )
    } else if let Some(expected) = case.status
        && !is_status_right
    {
        (
            describe_status(status, expected),
            Some(explain_status(status, expected)),
        )
    } else if difference.is_some() {
        return difference;
    } else if case.is_complete() {
        return None;
    } else {
        (NO_ANSWER.to_owned(), None)
    };

    Some(Failure {
        detail,
        reason,
        ..difference.unwrap_or_default()
    })
}

fn describe_status(status: i32, expected: Status) -> String {
    let expected = match expected {
        Status::Success => "0".to_owned(),
        Status::Failed => "that of an error".to_owned(),
        Status::Code(code) => code.to_string(),
    };
    format!("the program exited with status {status} instead of {expected}")
}

fn explain_status(status: i32, expected: Status) -> Reason {
    let expected = match expected {
        Status::Success => msg!("case-status", status = "0"),
        Status::Failed => msg!("case-error-status"),
        Status::Code(code) => msg!("case-status", status = code.to_string()),
    };
    Reason::new(expected, msg!("case-status", status = status.to_string()))
}

/// Returns the panics in `stderr`, in order. Each has the first line of its message, and its place
/// in the form `src/main.rs:7`.
fn find_panics(stderr: &str) -> Vec<(&str, &str)> {
    let reports = stderr.split(" panicked at ").skip(1);
    reports.filter_map(parse_panic).collect()
}

fn parse_panic(report: &str) -> Option<(&str, &str)> {
    let (with_column, message) = report.split_once(":\n")?;
    let (place, _) = with_column.rsplit_once(':')?;
    Some((message.lines().next()?, place))
}

/// Compares two outputs line by line. If they differ, returns a failure that shows both around the
/// first difference.
fn find_difference(expected: &[u8], actual: &[u8], is_binary: bool) -> Option<Failure> {
    let expected = to_lines(expected, is_binary);
    let actual = to_lines(actual, is_binary);
    if expected == actual {
        return None;
    }

    let equal_lines = count_equal(&expected, &actual);
    let equal_chars = match (expected.get(equal_lines), actual.get(equal_lines)) {
        (Some(left), Some(right)) => {
            let left = String::from_utf8_lossy(left);
            count_equal(left.chars(), String::from_utf8_lossy(right).chars())
        }
        _ => 0,
    };
    let describe = |lines| describe_line(lines, equal_lines, equal_chars, is_binary);
    Some(Failure {
        detail: format!("the output differs in line {}", equal_lines + 1),
        reason: Some(Reason::new(describe(&expected), describe(&actual))),
        expected: excerpt(&expected, equal_lines, equal_chars),
        actual: excerpt(&actual, equal_lines, equal_chars),
    })
}

/// Quotes the line of an output in which it first differs from another output. `row` and `column`
/// give the place of the difference among the `lines`, and count from 0.
fn describe_line(lines: &[Vec<u8>], row: usize, column: usize, is_binary: bool) -> Message {
    let number = (row + 1).to_string();
    let Some(bytes) = lines.get(row) else {
        return msg!("case-no-line", number = number);
    };

    // Only in binary output can the difference be in the line break.
    let line = from_difference(bytes, column);
    let shown = if is_binary { &line } else { line.trim_end() };
    msg!(
        "case-line",
        number = number,
        text = format!("{:?}", clip(shown))
    )
}

/// Returns a `line` that differs from another line at `column`. The start of a long line is
/// dropped, so that clipping cannot hide the difference.
fn from_difference(line: &[u8], column: usize) -> String {
    let text = String::from_utf8_lossy(line);
    if column < MAX_LINE_CHARS / 4 {
        return text.into_owned();
    }
    let rest: String = text.chars().skip(column - CONTEXT_CHARS).collect();
    format!("{OMISSION}{rest}")
}

/// Splits `output` into lines, each with its line break.
///
/// Unless the output `is_binary`, white space at the end of a line and empty lines at the end of
/// the output are dropped, since a student cannot see these.
fn to_lines(output: &[u8], is_binary: bool) -> Vec<Vec<u8>> {
    let is_break = |byte: &u8| *byte == b'\n';
    if is_binary {
        return output.split_inclusive(is_break).map(Vec::from).collect();
    }

    let lines = output.trim_ascii_end().split_inclusive(is_break);
    lines
        .map(|line| [line.trim_ascii_end(), b"\n"].concat())
        .collect()
}

/// Returns the length of the common start of two sequences.
fn count_equal<T: PartialEq>(
    left: impl IntoIterator<Item = T>,
    right: impl IntoIterator<Item = T>,
) -> usize {
    let pairs = left.into_iter().zip(right);
    pairs.take_while(|(left, right)| left == right).count()
}

/// Returns the `lines` of an output around its first difference from another output, for a report.
/// `row` and `column` give the place of the difference, and count from 0.
fn excerpt(lines: &[Vec<u8>], row: usize, column: usize) -> String {
    let first = row.saturating_sub(CONTEXT_LINES);

    let mut text = String::new();
    for (index, bytes) in lines.iter().enumerate().skip(first).take(MAX_LINES) {
        let line = from_difference(bytes, if index == row { column } else { 0 });
        match line.strip_suffix('\n') {
            Some(content) => text += &format!("{}\n", clip(content)),
            None => text += &clip(&line),
        }
    }
    if lines.len() > first + MAX_LINES {
        text += &format!("{OMISSION}\n");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detail(expected: &str, actual: &str, is_binary: bool) -> Option<String> {
        let difference = find_difference(expected.as_bytes(), actual.as_bytes(), is_binary);
        difference.map(|failure| failure.detail)
    }

    #[test]
    fn only_trailing_white_space_is_ignored() {
        for actual in ["a\n\nb", "a \r\n\r\nb\r\n", "a\n\nb\n\n\n"] {
            assert_eq!(detail("a\n\nb\n", actual, false), None, "{actual:?}");
            assert!(detail("a\n\nb\n", actual, true).is_some(), "{actual:?}");
        }
        for (actual, line) in [("", 1), (" a\n\nb", 1), ("a\nb", 2), ("a\n\nb\nc", 4)] {
            let expected = format!("the output differs in line {line}");
            assert_eq!(detail("a\n\nb\n", actual, false), Some(expected));
        }
    }

    #[test]
    fn late_difference_is_in_the_excerpt() {
        let output = |word| {
            format!(
                "{}{}{word}\n{}",
                "x\n".repeat(900),
                "é".repeat(900),
                "y\n".repeat(900)
            )
        };

        let failure = find_difference(
            output("right").as_bytes(),
            output("wrong").as_bytes(),
            false,
        )
        .unwrap();

        assert_eq!(failure.detail, "the output differs in line 901");
        assert!(failure.expected.contains("éright\n") && failure.actual.contains("éwrong\n"));
        assert!(failure.actual.len() < 200, "{}", failure.actual);
    }
}

//! Compares outputs line by line, for the modes `exact` and `bytes`.

use super::difference::{Difference, Place};
use super::{Outputs, is_space, numbers};
use moulinette_model::comparison::Mode;

pub(super) fn find_difference(outputs: &Outputs<'_>) -> Option<Difference> {
    let expected_lines = outputs.split_lines(outputs.expected);
    let actual_lines = outputs.split_lines(outputs.actual);

    for row in 0..expected_lines.len().max(actual_lines.len()) {
        let columns = match (expected_lines.get(row), actual_lines.get(row)) {
            (Some(expected), Some(actual)) => find_columns(outputs, expected, actual),
            _ => Some((0, 0)),
        };

        if let Some((expected_column, actual_column)) = columns {
            let expected = Place::new(&expected_lines, row, expected_column);
            let actual = Place::new(&actual_lines, row, actual_column);
            return Some(Difference::of_lines(outputs, expected, actual));
        }
    }
    None
}

/// Compares two lines. If they differ, returns the byte offset of the difference in each line. The
/// offsets may differ, because numbers with a tolerance may have any length.
fn find_columns(outputs: &Outputs<'_>, expected: &[u8], actual: &[u8]) -> Option<(usize, usize)> {
    let mut expected_column = 0;
    let mut actual_column = 0;
    while expected_column < expected.len() || actual_column < actual.len() {
        let expected_piece = first_piece(outputs, &expected[expected_column..]);
        let actual_piece = first_piece(outputs, &actual[actual_column..]);

        // The `05` of `12:05` is a matter of format, and not of value.
        let is_format =
            outputs.comparison.mode == Mode::Exact && numbers::is_padded(expected_piece);
        let is_right = if is_format {
            outputs.is_same_text(expected_piece, actual_piece)
        } else {
            outputs.is_same_token(expected_piece, actual_piece)
        };
        if !is_right {
            let same = outputs.count_same_bytes(expected_piece, actual_piece);
            return Some((expected_column + same, actual_column + same));
        }

        expected_column += expected_piece.len();
        actual_column += actual_piece.len();
    }
    None
}

/// Returns the start of `text` that is compared as a whole, which is empty only if `text` is empty.
/// Without a tolerance, that is all of `text`. Otherwise it is a number, a word or a single byte.
fn first_piece<'t>(outputs: &Outputs<'_>, text: &'t [u8]) -> &'t [u8] {
    if outputs.comparison.tolerance.is_none() || text.is_empty() {
        return text;
    }

    // With `bytes`, only a whole token is a number.
    let length = match outputs.comparison.mode {
        Mode::Bytes => text.iter().take_while(|byte| !is_space(**byte)).count(),
        _ => numbers::measure_name(text).unwrap_or_else(|| numbers::measure_start(text)),
    };
    &text[..length.max(1)]
}

//! Compares outputs word by word, for the mode `tokens`.

use super::difference::{Difference, Place};
use super::{Outputs, is_space, numbers};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// A run of bytes without white space.
#[derive(Clone, Copy)]
struct Token<'a> {
    text: &'a [u8],
    /// The index of the token's line.
    row: usize,
    /// The offset of the token in its line.
    column: usize,
}

pub(super) fn find_difference(outputs: &Outputs<'_>) -> Option<Difference> {
    let expected_lines = outputs.split_lines(outputs.expected);
    let actual_lines = outputs.split_lines(outputs.actual);
    let mut expected_tokens = split_tokens(&expected_lines);
    let mut actual_tokens = split_tokens(&actual_lines);

    let (expected, actual, same_bytes) = loop {
        match (expected_tokens.next(), actual_tokens.next()) {
            (None, None) => return None,
            (Some(expected), Some(actual)) => {
                if !outputs.is_same_token(expected.text, actual.text) {
                    let same_bytes = outputs.count_same_bytes(expected.text, actual.text);
                    break (Some(expected), Some(actual), same_bytes);
                }
            }
            (expected, actual) => break (expected, actual, 0),
        }
    };

    // The expected token is described in the line in which the student should look for it.
    let actual_place = locate(&actual_lines, actual, expected, same_bytes);
    let mut wanted = describe(outputs, expected, actual_place.row, same_bytes);
    if expected.is_some_and(|token| numbers::parse(token.text).is_some()) {
        wanted = Difference::add_tolerance(outputs, wanted);
    }
    let found = describe(outputs, actual, actual_place.row, same_bytes);

    let expected_place = locate(&expected_lines, expected, actual, same_bytes);
    let difference = Difference::of_lines(outputs, expected_place, actual_place);
    Some(difference.with_reason(wanted, found))
}

fn split_tokens<'a>(lines: &'a [&'a [u8]]) -> impl Iterator<Item = Token<'a>> {
    lines.iter().enumerate().flat_map(|(row, line)| {
        let mut next_column = 0;
        let pieces = line.split(|byte| is_space(*byte));
        pieces.filter_map(move |text| {
            let column = next_column;
            next_column += text.len() + 1;
            (!text.is_empty()).then_some(Token { text, row, column })
        })
    })
}

/// Returns the place of the byte at `offset` in `token`. Without a token, returns the place at which
/// the `other` output's token would continue these `lines`.
fn locate<'a>(
    lines: &'a [&'a [u8]],
    token: Option<Token<'_>>,
    other: Option<Token<'_>>,
    offset: usize,
) -> Place<'a> {
    if let Some(token) = token {
        return Place::new(lines, token.row, token.column + offset);
    }

    let continues_line = other.is_some_and(|other| other.column > 0);
    match lines.last() {
        Some(last) if continues_line => Place::new(lines, lines.len() - 1, last.len()),
        _ => Place::new(lines, lines.len(), 0),
    }
}

/// Says that the line `row` has `token`, which differs from another token at the byte `offset`.
fn describe(outputs: &Outputs<'_>, token: Option<Token<'_>>, row: usize, offset: usize) -> Message {
    let output = outputs.destination.name();
    let Some(token) = token else {
        return msg!("case-end", output = output);
    };

    msg!(
        "case-token",
        number = (row + 1).to_string(),
        output = output,
        text = super::difference::quote(token.text, offset)
    )
}

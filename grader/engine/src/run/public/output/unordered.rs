//! Compares the lines of outputs in any order, for the mode `unordered`.

use std::collections::HashMap;

use super::Outputs;
use super::difference::{Difference, Place, quote};
use moulinette_model::locale::msg;

pub(super) fn find_difference(outputs: &Outputs<'_>) -> Option<Difference> {
    let expected_lines = outputs.split_lines(outputs.expected);
    let actual_lines = outputs.split_lines(outputs.actual);
    let missing_row = find_unpaired(outputs, &expected_lines, &actual_lines);
    let surplus_row = find_unpaired(outputs, &actual_lines, &expected_lines);

    let describe_count = |line: &[u8], lines: &[&[u8]]| {
        let copies = lines.iter().filter(|it| outputs.is_same_text(line, it));
        msg!(
            "case-line-count",
            text = quote(line, 0),
            output = outputs.destination.name(),
            count = copies.count().to_string()
        )
    };
    let describe_counts = |line| {
        (
            describe_count(line, &expected_lines),
            describe_count(line, &actual_lines),
        )
    };

    let expected = Place::new(
        &expected_lines,
        missing_row.unwrap_or(expected_lines.len()),
        0,
    );
    let actual = Place::new(&actual_lines, surplus_row.unwrap_or(actual_lines.len()), 0);
    let (wanted, found) = match (missing_row, surplus_row) {
        (None, None) => return None,
        (Some(row), None) => describe_counts(expected_lines[row]),
        (None, Some(row)) => describe_counts(actual_lines[row]),
        (Some(row), Some(_)) => {
            let output = outputs.destination.name();
            let text = quote(expected_lines[row], 0);
            let wanted = msg!("case-some-line", output = output, text = text);
            (wanted, actual.describe_line(outputs))
        }
    };
    Some(Difference::of_lines(outputs, expected, actual).with_reason(wanted, found))
}

/// Pairs each of the `lines` with an equal line among the `others`. Returns the index of the first
/// line for which no partner is left.
fn find_unpaired(outputs: &Outputs<'_>, lines: &[&[u8]], others: &[&[u8]]) -> Option<usize> {
    let key = |line: &[u8]| {
        if outputs.comparison.ignores_case {
            line.to_ascii_lowercase()
        } else {
            line.to_vec()
        }
    };

    let mut free_partners: HashMap<Vec<u8>, usize> = HashMap::new();
    for other in others {
        *free_partners.entry(key(other)).or_default() += 1;
    }

    for (row, line) in lines.iter().enumerate() {
        // An empty line cannot be seen if it happens to come last, so it never counts.
        if line.is_empty() {
            continue;
        }

        match free_partners.get_mut(&key(line)) {
            Some(count @ 1..) => *count -= 1,
            _ => return Some(row),
        }
    }
    None
}

//! Fits the lines of expected and actual values into a width, and keeps the place where they
//! differ.

use moulinette_model::locale::tr;
use moulinette_model::text::contrast;

use super::reason::{Label, Row};

/// Shortens each pair of `lines` that has an expected and an actual value to `width` characters,
/// keeping the place where the values differ. Other lines are left as they are.
pub(crate) fn fit(lines: &mut [String], width: usize) {
    let labels = [
        [tr!("label-expected"), tr!("label-actual")],
        ["left:", "right:"].map(str::to_owned),
        ["-", "+"].map(str::to_owned),
    ];

    for second in 1..lines.len() {
        let first = second - 1;
        let is_pair = labels.iter().any(|[expected, actual]| {
            has_label(&lines[first], expected) && has_label(&lines[second], actual)
        });
        if is_pair {
            [lines[first], lines[second]] = contrast([&lines[first], &lines[second]], width);
        }
    }
}

/// Does the same as [`fit`] for the `lines` that show `rows`. Returns the indices of the values.
pub(crate) fn fit_rows(rows: &[Row], lines: &mut [String], width: usize) -> Vec<usize> {
    let mut fitted = Vec::new();
    for (first, pair) in rows.windows(2).enumerate() {
        let second = first + 1;
        if let [Label::Expected, Label::Actual] | [Label::Left, Label::Right] =
            [pair[0].label, pair[1].label]
        {
            [lines[first], lines[second]] = contrast([&lines[first], &lines[second]], width);
            fitted.extend([first, second]);
        }
    }
    fitted
}

/// Returns whether `line` starts with `label`, perhaps in a comment.
fn has_label(line: &str, label: &str) -> bool {
    line.trim_start_matches([' ', '/']).starts_with(label)
}

//! Fits the lines of expected and actual values into a width, and keeps the place where they
//! differ.

use moulinette_model::locale::tr;
use moulinette_model::text::contrast;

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

/// Returns whether `line` starts with `label`, perhaps in a comment.
fn has_label(line: &str, label: &str) -> bool {
    line.trim_start_matches([' ', '/']).starts_with(label)
}

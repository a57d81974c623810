//! Fits the compiler's message into the width of the short report.
//!
//! The compiler quotes each line of source after a *gutter* such as `12 | `, and annotates that line
//! in the lines below. A wrapped quote would no longer line up with its annotations.

use textwrap::core::display_width;

use crate::page;

/// The columns of source that stay visible before the first annotation.
const CONTEXT_COLUMNS: usize = 16;
/// The text that stands for the start of a quote.
const ELLIPSIS: &str = "...";

/// Returns the `lines` of a compiler's message in at most `width` columns. A long quote is cut
/// around its annotations, and other long lines are wrapped.
pub(crate) fn fit(lines: &[String], width: usize) -> Vec<String> {
    let is_annotation = |line: &String| line.trim_start().starts_with('|');

    let mut fitted = Vec::new();
    for group in lines.chunk_by(|_, next| is_annotation(next)) {
        let mut group = group.to_vec();
        if let Some(gutter) = measure_gutter(&group[0]) {
            shift_left(&mut group, gutter, width);
            group[0] = page::clip(&group[0], width);
        }

        for line in group {
            if display_width(&line) <= width {
                fitted.push(line);
            } else {
                fitted.extend(page::wrap(&line, width, "       "));
            }
        }
    }
    fitted
}

/// Returns the columns of the gutter of `line`, if the line quotes source.
fn measure_gutter(line: &str) -> Option<usize> {
    let (number, _) = line.split_once(" | ")?;
    let is_quote = number.trim_start().parse::<u32>().is_ok();
    is_quote.then_some(number.len() + " | ".len())
}

/// Removes columns after the `gutter` from a quote and from its annotations, as far as these `lines`
/// exceed `width` and the annotations allow.
fn shift_left(lines: &mut [String], gutter: usize, width: usize) {
    let first_mark = |line: &String| line.chars().skip(gutter).position(|it| it != ' ');
    let Some(unmarked) = lines[1..].iter().filter_map(first_mark).min() else {
        return;
    };

    let widest = lines.iter().map(|line| display_width(line)).max();
    let excess = widest.unwrap_or(0).saturating_sub(width);
    let shift = excess.min(unmarked.saturating_sub(CONTEXT_COLUMNS));
    if shift == 0 {
        return;
    }

    for (index, line) in lines.iter_mut().enumerate() {
        let start = String::from_iter(line.chars().take(gutter));
        let mark = if index == 0 { ELLIPSIS } else { "" };
        let rest = String::from_iter(line.chars().skip(gutter + shift + mark.len()));
        *line = format!("{start}{mark}{rest}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_quote_keeps_its_annotation_below_the_culprit() {
        let quote = format!("7 | {}culprit{}", "a".repeat(90), "z".repeat(90));
        let annotation = format!("  | {:90}^^^^^^^ {}", "", "a label ".repeat(12));

        let lines = fit(&[quote, annotation], 78);

        assert!(lines.iter().all(|line| line.len() <= 78), "{lines:#?}");
        assert_eq!(lines[0].find("culprit"), Some(20));
        assert_eq!(lines[1].find('^'), Some(20));
        assert_eq!(lines.concat().matches("label").count(), 12);
    }
}

//! Bounds the size of a counterexample, keeping its set-up and keeping different calls apart.

use std::collections::BTreeMap;

use super::Line;
use crate::sanitize::{MAX_CHARS, sanitize};

/// The most lines that a counterexample may have. A longer counterexample loses lines in the
/// middle.
const MAX_LINES: usize = 60;
/// The number of lines at the start of a counterexample that are always kept.
const SETUP_LINES: usize = 12;
/// The number of characters that are kept at each end of a long call.
const END_CHARS: usize = 150;

/// Shortens `lines` to at most [`MAX_LINES`], by replacing lines in the middle with a comment that
/// counts them. The first and the last lines are kept.
pub(super) fn omit_middle(mut lines: Vec<Line>) -> Vec<Line> {
    if lines.len() <= MAX_LINES {
        return lines;
    }

    // The comment takes one line.
    let final_lines = MAX_LINES - SETUP_LINES - 1;
    let omitted = SETUP_LINES..lines.len() - final_lines;
    let comment = Line::without_response(format!("// {} lines omitted", omitted.len()));
    lines.splice(omitted, [comment]);
    lines
}

/// Escapes the call of each line, and replaces the middle of each long call with a comment. Calls
/// that differ only in the omitted middle get different variant numbers, so that a reader can tell
/// them apart: `put("aaa/* 700 characters, variant 2 */aaa");`.
pub(super) fn cut_calls(mut lines: Vec<Line>) -> Vec<Line> {
    // The distinct middles that were seen between each head and tail.
    let mut middles: BTreeMap<(String, String), Vec<String>> = BTreeMap::new();

    for line in &mut lines {
        let chars: Vec<char> = line.call.chars().collect();
        if chars.len() <= MAX_CHARS {
            line.call = sanitize(&line.call);
            continue;
        }

        let tail_start = chars.len() - END_CHARS;
        let head = String::from_iter(&chars[..END_CHARS]);
        let middle = String::from_iter(&chars[END_CHARS..tail_start]);
        let tail = String::from_iter(&chars[tail_start..]);

        let variants = middles.entry((head.clone(), tail.clone())).or_default();
        let omitted = tail_start - END_CHARS;
        let comment = match find_or_push(variants, middle) {
            0 => format!("{omitted} characters"),
            index => format!("{omitted} characters, variant {}", index + 1),
        };
        line.call = sanitize(&format!("{head}/* {comment} */{tail}"));
    }
    lines
}

/// Returns the index of `text` in `texts`, appending it if it is new.
fn find_or_push(texts: &mut Vec<String>, text: String) -> usize {
    if let Some(index) = texts.iter().position(|known| *known == text) {
        return index;
    }
    texts.push(text);
    texts.len() - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(call: String) -> Line {
        Line::without_response(call)
    }

    #[test]
    fn a_long_script_keeps_its_setup_and_its_end() {
        let lines = omit_middle((0..100).map(|number| line(number.to_string())).collect());
        let calls: Vec<&str> = lines.iter().map(|line| line.call.as_str()).collect();
        assert_eq!(calls.len(), MAX_LINES);
        assert_eq!(
            calls[SETUP_LINES - 1..SETUP_LINES + 2],
            ["11", "// 41 lines omitted", "53"]
        );
        assert_eq!(calls[MAX_LINES - 1], "99");
    }

    #[test]
    fn cut_calls_are_equal_only_if_the_calls_are() {
        let call = |middle: char| line(format!("put(\"{0}{middle}{0}\");", "x".repeat(500)));
        let lines = cut_calls(['a', 'b', 'a', 'c'].map(call).to_vec());
        assert!(
            lines
                .iter()
                .all(|line| line.call.len() < MAX_CHARS && line.call.ends_with("\");"))
        );
        assert_eq!(lines[0], lines[2]);
        assert!(lines[0] != lines[1] && lines[0] != lines[3] && lines[1] != lines[3]);
    }
}

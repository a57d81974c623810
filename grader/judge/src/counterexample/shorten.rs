//! Bounds the size of a counterexample, keeping its set-up and keeping different calls apart.

use std::collections::BTreeMap;

use super::{Line, MAX_CHARS, sanitize};

/// Longer counterexamples lose lines in the middle.
const MAX_LINES: usize = 60;
/// The first lines, which are always kept.
const SETUP_LINES: usize = 12;
/// Characters kept at each end of a long call.
const END_CHARS: usize = 150;

/// Replaces the lines after the set-up with a comment, until [`MAX_LINES`] remain.
pub(super) fn omit_middle(mut lines: Vec<Line>) -> Vec<Line> {
    if lines.len() > MAX_LINES {
        let omitted = SETUP_LINES..lines.len() - (MAX_LINES - SETUP_LINES - 1);
        let note = Line {
            call: format!("// {} lines omitted", omitted.len()),
            actual: String::new(),
            expected: None,
        };
        lines.splice(omitted, [note]);
    }
    lines
}

/// Escapes the calls and cuts the middle out of long ones. Calls that differ only there are numbered.
pub(super) fn cut_calls(mut lines: Vec<Line>) -> Vec<Line> {
    let mut middles: BTreeMap<(String, String), Vec<String>> = BTreeMap::new();
    for line in &mut lines {
        let chars: Vec<char> = line.call.chars().collect();
        if chars.len() <= MAX_CHARS {
            line.call = sanitize(&line.call);
            continue;
        }
        let end = chars.len() - END_CHARS;
        let [head, middle, tail] = [0..END_CHARS, END_CHARS..end, end..chars.len()]
            .map(|at| String::from_iter(&chars[at]));
        let known = middles.entry((head.clone(), tail.clone())).or_default();
        let number = known
            .iter()
            .position(|other| *other == middle)
            .unwrap_or_else(|| {
                known.push(middle);
                known.len() - 1
            });
        let variant = match number {
            0 => String::new(),
            _ => format!(", variant {}", number + 1),
        };
        line.call = sanitize(&format!(
            "{head}/* {} characters{variant} */{tail}",
            end - END_CHARS
        ));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(call: String) -> Line {
        Line {
            call,
            actual: String::new(),
            expected: None,
        }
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

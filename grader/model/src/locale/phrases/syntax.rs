//! Tells prose, comments and values apart in one line of a report.

use std::ops::Range;

use crate::exercise::Requirement;

/// The keywords that stand beside a name in Rust code.
const KEYWORDS: [&str; 21] = [
    "as", "async", "await", "const", "dyn", "else", "fn", "for", "if", "impl", "in", "let", "loop",
    "match", "move", "mut", "pub", "ref", "return", "use", "while",
];

/// The structure of a line. All positions are in bytes.
#[derive(Default)]
struct Outline {
    /// The trimmed text of each comment.
    comments: Vec<Range<usize>>,
    /// The positions outside all strings, brackets and comments. The end of the line counts too.
    top_level: Vec<usize>,
}

/// Returns the bytes of a `line` of code without the text of its comments, which is the same number
/// in every language.
pub fn length_without_comments(line: &str) -> usize {
    let comments = find_comments(line);
    line.len() - comments.iter().map(Range::len).sum::<usize>()
}

fn outline(line: &str) -> Outline {
    let mut outline = Outline::default();
    let mut open_brackets = 0_usize;
    let mut is_in_string = false;

    let mut position = 0;
    loop {
        if open_brackets == 0 && !is_in_string {
            outline.top_level.push(position);
        }
        let (before, rest) = line.split_at(position);
        let Some(next) = rest.chars().next() else {
            return outline;
        };

        position += next.len_utf8();
        match next {
            '\\' if rest[1..].starts_with(['"', '\\']) => position += 1,
            '"' => is_in_string = !is_in_string,
            _ if is_in_string => {}
            '(' | '[' | '{' => open_brackets += 1,
            ')' | ']' | '}' => open_brackets = open_brackets.saturating_sub(1),
            // The slashes of a URL start no comment.
            '/' if rest.starts_with("//") && !before.ends_with(':') => {
                outline.comments.push(trim(line, position + 1..line.len()));
                return outline;
            }
            '/' if rest.starts_with("/*") => {
                let start = position + 1;
                let Some(length) = line[start..].find("*/") else {
                    return outline;
                };
                outline.comments.push(trim(line, start..start + length));
                position = start + length + "*/".len();
            }
            _ => {}
        }
    }
}

fn trim(line: &str, range: Range<usize>) -> Range<usize> {
    let text = line[range.clone()].trim_start();
    let start = range.end - text.len();
    start..start + text.trim_end().len()
}

/// Returns the byte range of the trimmed text of each `//` or `/* */` comment in `line`.
pub fn find_comments(line: &str) -> Vec<Range<usize>> {
    // Most lines need no outline.
    if !line.contains('/') {
        return Vec::new();
    }
    outline(line).comments
}

/// Returns whether `text` ends outside all strings, brackets and comments.
pub(super) fn is_whole_value(text: &str) -> bool {
    // A judge cuts the middle out of a long value, possibly with a quote or a bracket.
    let is_cut_value = text.contains("...") && text.ends_with([')', ']', '}', '"']);
    is_cut_value || outline(text).top_level.last() == Some(&text.len())
}

/// Splits `text` at each `separator` outside strings, brackets and comments.
pub(super) fn split_list<'t>(text: &'t str, separator: &str) -> Vec<&'t str> {
    if !text.contains(separator) {
        return vec![text];
    }

    let mut items = Vec::new();
    let mut start = 0;
    for position in outline(text).top_level {
        if text[position..].starts_with(separator) {
            items.push(&text[start..position]);
            start = position + separator.len();
        }
    }
    items.push(&text[start..]);
    items
}

/// Returns whether `line` has two adjacent plain words outside comments, backticks and strings.
pub fn reads_as_prose(line: &str) -> bool {
    let mut text = line.to_owned();
    for comment in find_comments(line).into_iter().rev() {
        text.replace_range(comment, "");
    }
    for quote in ['`', '"'] {
        text = Vec::from_iter(text.split(quote).step_by(2)).join("_");
    }

    let words = Vec::from_iter(text.split_whitespace());
    words.windows(2).any(|pair| {
        let first = pair[0].trim_start_matches('(');
        let second = pair[1].trim_end_matches(['.', ',', ':', ';', '?', ')']);
        is_plain_word(first) && is_plain_word(second)
    })
}

fn is_plain_word(word: &str) -> bool {
    let Some(rest) = word.strip_prefix(|it: char| it.is_ascii_alphabetic()) else {
        return false;
    };
    rest.chars().all(|it| it.is_ascii_lowercase()) && !KEYWORDS.contains(&word)
}

/// Splits a rule into a prefix such as `R1, R4: `, which may be empty, and its sentence.
pub fn split_requirements(rule: &str) -> (&str, &str) {
    match rule.split_once(": ") {
        Some((ids, sentence)) if ids.split(", ").all(Requirement::is_id) => {
            rule.split_at(rule.len() - sentence.len())
        }
        _ => ("", rule),
    }
}

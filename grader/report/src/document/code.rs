//! Wraps a line of code so that the code means the same when a reader copies it.

use textwrap::core::display_width;

use crate::page::FIXED_SPACE;

/// The columns by which the rest of a line is indented further than its start.
const CONTINUATION: usize = 4;

/// Wraps one `line` of code in `language` at `width` columns.
///
/// A comment that does not fit beside its code goes below the code, and each of its lines has the
/// comment's marker. A word or a string that is wider than `width` stays whole.
pub(super) fn wrap(line: &str, language: &str, width: usize) -> Vec<String> {
    if display_width(line) <= width {
        return vec![line.to_owned()];
    }

    let depth = line.len() - line.trim_start().len();
    let indent = " ".repeat(depth.min(width / 2));
    let deeper = " ".repeat((depth + CONTINUATION).min(width / 2));
    let (code, comment) = split_comment(line.trim(), language);
    if code.is_empty() {
        return wrap_comment(comment, &indent, width);
    }

    let mut lines = wrap_words(&code, &indent, &deeper, width);
    if comment.is_empty() {
        return lines;
    }

    let has_room = |last: &&mut String| display_width(last) + display_width(comment) < width;
    match lines.last_mut().filter(has_room) {
        Some(last) => *last += &format!(" {comment}"),
        None => lines.extend(wrap_comment(comment, &deeper, width)),
    }
    lines
}

/// Splits `line` into its code, with fixed spaces in its strings, and its comment with the marker.
fn split_comment<'a>(line: &'a str, language: &str) -> (String, &'a str) {
    let marker = match language {
        "toml" | "sh" | "bash" | "python" | "yaml" => "#",
        _ => "//",
    };

    let mut code = String::new();
    let mut is_in_string = false;
    let mut is_escaped = false;
    for (index, c) in line.char_indices() {
        let (before, rest) = line.split_at(index);

        // The slashes of an address follow a colon, and `'"'` is a character.
        if !is_in_string && rest.starts_with(marker) && !before.ends_with(':') {
            return (code.trim_end().to_owned(), rest);
        }
        let is_character = !is_in_string && before.ends_with('\'') && rest.starts_with("\"'");
        is_in_string ^= c == '"' && !is_escaped && !is_character;
        is_escaped = c == '\\' && !is_escaped;

        code.push(if is_in_string && c == ' ' {
            FIXED_SPACE
        } else {
            c
        });
    }
    (code, "")
}

/// Wraps a `comment`, and repeats its marker, such as `///`, on each line.
fn wrap_comment(comment: &str, indent: &str, width: usize) -> Vec<String> {
    let text = comment.trim_start_matches(['/', '!', '#']);
    let marker = &comment[..comment.len() - text.len()];
    let start = format!("{indent}{marker} ");
    wrap_words(text.trim_start(), &start, &start, width)
}

/// Wraps `text` at its spaces. The first line begins with `first`, and the other lines with `others`.
fn wrap_words(text: &str, first: &str, others: &str, width: usize) -> Vec<String> {
    let options = textwrap::Options::new(width)
        .word_separator(textwrap::WordSeparator::AsciiSpace)
        .word_splitter(textwrap::WordSplitter::NoHyphenation)
        .break_words(false)
        .initial_indent(first)
        .subsequent_indent(others);
    let lines = textwrap::wrap(text, options);
    lines
        .iter()
        .map(|it| it.replace(FIXED_SPACE, " "))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_strings_keep_their_meaning() {
        for (language, line, expected) in [
            ("rust", "f();      // aligned", "f();      // aligned"),
            ("rust", "f();               // aligned", "f(); // aligned"),
            (
                "rust",
                "prepare(vote); // only in the third phase",
                "prepare(vote);\n    // only in the third\n    // phase",
            ),
            (
                "rust",
                "/// Returns the number of votes.",
                "/// Returns the number\n/// of votes.",
            ),
            (
                "rust",
                r#"log(level, "a \" // b c d");"#,
                "log(level,\n    \"a \\\" // b c d\");",
            ),
            (
                "rust",
                "skip('\"'); // a quotation mark",
                "skip('\"');\n    // a quotation mark",
            ),
            (
                "text",
                "connect to http://host and wait",
                "connect to http://host\n    and wait",
            ),
            (
                "toml",
                "scale = 20 # the maximum mark",
                "scale = 20\n    # the maximum mark",
            ),
        ] {
            assert_eq!(wrap(line, language, 24).join("\n"), expected);
        }
    }
}

//! Gives each statement of a counterexample a line of its own.

use super::Line;

/// Splits each line that has several statements. The last statement keeps the response.
pub(super) fn split(lines: Vec<Line>) -> Vec<Line> {
    let mut split_lines = Vec::new();
    for line in lines {
        let code = line.call.trim_start();
        let indentation = &line.call[..line.call.len() - code.len()];

        let mut rest = code;
        while let Some(end) = end_of_statement(rest) {
            let (statement, following) = rest.split_at(end);
            if is_only_comment(following) {
                break;
            }
            split_lines.push(Line::without_response(format!("{indentation}{statement}")));
            rest = following.trim_start();
        }

        let call = format!("{indentation}{rest}");
        split_lines.push(Line { call, ..line });
    }
    split_lines
}

/// Returns the position after the first `;` of `code` that is outside brackets, literals and
/// comments.
fn end_of_statement(code: &str) -> Option<usize> {
    let bytes = code.as_bytes();
    let mut depth = 0_usize;
    let mut position = 0;

    while position < bytes.len() {
        match bytes[position..] {
            [b'/', b'/', ..] => return None,
            [b'/', b'*', ..] => position += code[position..].find("*/")? + 1,
            [b'"', ..] => position = closing_quote(bytes, position)?,
            [b'\'', b'\\', _, b'\'', ..] => position += 3,
            [b'\'', _, b'\'', ..] => position += 2,
            [b'(' | b'[' | b'{', ..] => depth += 1,
            [b')' | b']' | b'}', ..] => depth = depth.saturating_sub(1),
            [b';', ..] if depth == 0 => return Some(position + 1),
            _ => {}
        }
        position += 1;
    }
    None
}

/// Returns the position of the quote that closes the string literal at `opening`.
fn closing_quote(bytes: &[u8], opening: usize) -> Option<usize> {
    let mut position = opening + 1;
    loop {
        match bytes.get(position)? {
            b'"' => return Some(position),
            b'\\' => position += 2,
            _ => position += 1,
        }
    }
}

/// Returns whether `text` has no code, so that it belongs to the statement before it.
fn is_only_comment(text: &str) -> bool {
    let text = text.trim();
    let is_one_block = text.starts_with("/*") && text.find("*/") == Some(text.len() - 2);
    text.is_empty() || text.starts_with("//") || is_one_block
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split_call(call: &str) -> Vec<(String, String)> {
        let line = Line {
            call: call.to_owned(),
            actual: "7".to_owned(),
            expected: None,
        };
        let lines = split(vec![line]).into_iter();
        lines.map(|line| (line.call, line.actual)).collect()
    }

    #[test]
    fn the_last_statement_keeps_the_response() {
        let expected = [("  let a = new();", ""), ("  a.get() // a; b", "7")];

        assert_eq!(
            split_call("  let a = new(); a.get() // a; b"),
            expected.map(|(call, actual)| (call.to_owned(), actual.to_owned()))
        );
    }

    #[test]
    fn other_semicolons_end_no_statement() {
        for call in [
            r#"put("a\"; b", [0; 3], ';', '"');"#,
            "for i in 0..4 { a(); b(); }",
            "/* a; b */ run(); /* c; d */",
            "run(); // twice",
            "// a; b",
        ] {
            assert_eq!(split_call(call), [(call.to_owned(), "7".to_owned())]);
        }
    }
}

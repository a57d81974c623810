//! Escapes untrusted text for each output format.

use std::fmt::Write;

/// Returns `text` as one line, with control, invisible and bidirectional characters written as Rust
/// escapes.
pub fn line(text: &str) -> String {
    if !text.contains(is_harmful) {
        return text.to_owned();
    }

    let mut shown = String::with_capacity(text.len());
    for c in text.chars() {
        if is_harmful(c) {
            push_escaped(&mut shown, c)
        } else {
            shown.push(c)
        }
    }
    shown
}

/// Returns the escaped lines of `text`, with tabs expanded to four spaces.
pub fn lines(text: &str) -> impl Iterator<Item = String> {
    text.lines().map(|text| line(&text.replace('\t', "    ")))
}

fn push_escaped(shown: &mut String, c: char) {
    match c {
        '\n' => shown.push_str("\\n"),
        '\r' => shown.push_str("\\r"),
        '\t' => shown.push_str("\\t"),
        _ => write!(shown, "\\u{{{:x}}}", u32::from(c)).expect("writing to a string cannot fail"),
    }
}

/// Returns whether `c` can change how the surrounding text is displayed.
pub(crate) fn is_harmful(c: char) -> bool {
    let invisible =
        matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}');
    c.is_control()
        || invisible
        || matches!(c, '\u{61c}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}')
}

/// Breaks up text that GitHub Actions would run as a workflow command: `::name` at the start of a
/// line, and `##[name]` anywhere.
pub(crate) fn disarm(report: &str) -> String {
    let mut shown = String::with_capacity(report.len());
    for line in report.split_inclusive('\n') {
        let text = line.trim_start();

        // With this mark the compiler names a second file. No command has a colon as its name.
        let names_file = text.starts_with("::: ");
        if text.starts_with("::") && !names_file {
            let indent = &line[..line.len() - text.len()];
            shown.push_str(indent);
            shown.push_str(": ");
            shown.push_str(&text[1..]);
        } else {
            shown.push_str(line);
        }
    }
    shown.replace("##[", "# #[")
}

/// Truncates `text` to `limit` characters, followed by an ellipsis if any were dropped.
pub fn truncate(text: &str, limit: usize) -> String {
    match text.char_indices().nth(limit) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}

/// Escapes Markdown syntax, except for code spans in paired backticks.
pub(crate) fn markdown_prose(text: &str) -> String {
    let text = line(text);

    // The parts alternate between prose and code, starting with prose.
    let parts: Vec<&str> = text.split('`').collect();
    let is_paired = parts.len() % 2 == 1;
    let mut code_spans = parts.iter().skip(1).step_by(2);
    if !is_paired || code_spans.any(|code| code.trim().is_empty()) {
        return markdown(&text);
    }

    let mut shown = String::new();
    for (index, part) in parts.iter().enumerate() {
        let is_code = index % 2 == 1;
        if is_code {
            shown += &format!("`{part}`");
        } else {
            shown += &markdown(part);
        }
    }
    shown
}

/// Escapes all Markdown syntax.
pub(crate) fn markdown(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for c in line(text).chars() {
        match c {
            '<' => shown.push_str("&lt;"),
            '>' => shown.push_str("&gt;"),
            '&' => shown.push_str("&amp;"),
            '@' => shown.push_str("&#64;"),
            '\\' | '`' | '*' | '_' | '[' | ']' | '(' | ')' | '#' | '|' | '~' | '!' | '$' => {
                shown.extend(['\\', c])
            }
            _ => shown.push(c),
        }
    }
    shown
}

/// Returns a Markdown code block whose fence is longer than any run of backticks in `content`.
pub(crate) fn fenced(language: &str, content: &[String]) -> String {
    let longest = content
        .iter()
        .map(|line| longest_run(line))
        .max()
        .unwrap_or_default();
    let fence = "`".repeat(3.max(longest + 1));
    let mut block = format!("{fence}{language}\n");
    for line in content {
        block.push_str(line);
        block.push('\n');
    }
    block.push_str(&fence);
    block.push('\n');
    block
}

fn longest_run(line: &str) -> usize {
    line.split(|c| c != '`')
        .map(str::len)
        .max()
        .unwrap_or_default()
}

/// Escapes the message of a workflow command of GitHub Actions, such as `::error::message`.
pub(crate) fn command(text: &str) -> String {
    text.replace('%', "%25")
        .replace('\r', "%0D")
        .replace('\n', "%0A")
}

/// Escapes the value of a property, such as `file=`, in a workflow command of GitHub Actions.
pub(crate) fn property(text: &str) -> String {
    command(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_and_bidirectional_characters_are_escaped() {
        let shown = line("a\u{1b}[31mred\u{7}\r\nb\u{202e}c\u{2066}\u{200b}\u{feff}\u{9b}1m");
        assert_eq!(
            shown,
            "a\\u{1b}[31mred\\u{7}\\r\\nb\\u{202e}c\\u{2066}\\u{200b}\\u{feff}\\u{9b}1m"
        );
    }

    #[test]
    fn printable_unicode_is_unchanged() {
        let text = "Événements « estampillés » : 日本 ∀x 🦀";
        assert_eq!(line(text), text);
    }

    #[test]
    fn a_block_of_code_cannot_be_ended_by_its_content() {
        assert_eq!(
            fenced("rust", &["a ```` b".to_owned()]),
            "`````rust\na ```` b\n`````\n"
        );
    }

    #[test]
    fn markdown_syntax_is_escaped() {
        assert_eq!(
            markdown("<b>*x* [a](b) @me `c`|"),
            "&lt;b&gt;\\*x\\* \\[a\\]\\(b\\) &#64;me \\`c\\`\\|"
        );
    }

    #[test]
    fn code_in_prose_stays_code() {
        assert_eq!(markdown_prose("no `a_b` <i>"), "no `a_b` &lt;i&gt;");
        assert_eq!(markdown_prose("odd ` one"), "odd \\` one");
        assert_eq!(markdown_prose("empty `` one"), "empty \\`\\` one");
    }

    #[test]
    fn no_line_of_a_report_is_a_workflow_command() {
        let report = "a ::b\n  ::error title=x::y\n\t##[group]z\n";
        assert_eq!(
            disarm(report),
            "a ::b\n  : :error title=x::y\n\t# #[group]z\n"
        );
    }

    #[test]
    fn the_second_file_of_a_compiler_error_keeps_its_mark() {
        assert_eq!(disarm("  ::: src/store.rs:2:1"), "  ::: src/store.rs:2:1");
    }

    #[test]
    fn a_message_stays_one_workflow_command() {
        assert_eq!(command("50%\n::error::x"), "50%25%0A::error::x");
        assert_eq!(property("a:b,c\n"), "a%3Ab%2Cc%0A");
    }
}

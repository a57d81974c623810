//! Shortens the output of a failed test, and the input of a case, for its report.

/// The number of lines that a report keeps of a test's output or of a case's input.
const MAX_LINES: usize = 60;

/// The number of characters that are kept of each line.
pub(super) const MAX_LINE_CHARS: usize = 200;

/// The text that a report shows where it leaves something out.
pub(super) const OMISSION: &str = "[...]";

/// Returns the last lines of a test's `output`, which lead to the failure. Colours and surrounding
/// blank lines are removed.
pub(super) fn excerpt(output: &str) -> String {
    let plain = without_colours(output).replace(runner::os_error::NOTICE, "");
    let lines: Vec<&str> = plain.trim_end().trim_start_matches('\n').lines().collect();
    let first_kept = lines.len().saturating_sub(MAX_LINES);

    let mut kept = Vec::new();
    if first_kept > 0 {
        kept.push(OMISSION.to_owned());
    }
    kept.extend(lines[first_kept..].iter().map(|line| clip(line)));
    kept.join("\n")
}

/// Returns whether `output` has more lines than a report shows, or fills the lowest output limit.
pub(super) fn is_long(output: &[u8]) -> bool {
    const LOWEST_LIMIT_BYTES: usize = 1024;

    let lines = output.split(|byte| *byte == b'\n');
    output.len() >= LOWEST_LIMIT_BYTES || lines.count() > MAX_LINES + 1
}

/// Returns the first lines of a case's `input` or of an output, shortened for a report.
pub(super) fn start(input: &[u8]) -> String {
    let text = String::from_utf8_lossy(input);
    let mut lines = text.lines();

    let mut kept = String::new();
    for line in lines.by_ref().take(MAX_LINES) {
        kept += &format!("{}\n", clip(line));
    }
    if lines.next().is_some() {
        kept += OMISSION;
    }
    kept
}

/// Shortens `line` to [`MAX_LINE_CHARS`] characters, and appends [`OMISSION`] if it was longer.
pub(super) fn clip(line: &str) -> String {
    match line.char_indices().nth(MAX_LINE_CHARS) {
        Some((end, _)) => format!("{}{OMISSION}", &line[..end]),
        None => line.to_owned(),
    }
}

/// Removes the thread's ID from each line such as `thread 'main' (1234) panicked`, because the ID
/// varies between runs.
pub(super) fn without_thread_ids(text: &str) -> String {
    let mut cleaned = String::new();
    for line in text.split_inclusive('\n') {
        if line.starts_with("thread '")
            && let Some((name, rest)) = line.split_once("' (")
            && let Some((_, place)) = rest.split_once(") panicked at ")
        {
            cleaned += &format!("{name}' panicked at {place}");
        } else {
            cleaned += line;
        }
    }
    cleaned
}

/// Removes sequences such as `ESC[1;31m`, which some crates print even into a pipe. Reports escape
/// all other control characters.
fn without_colours(text: &str) -> String {
    const START: &str = "\x1b[";

    let mut pieces = text.split(START);
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let after_numbers = piece.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';');
        match after_numbers.strip_prefix('m') {
            Some(rest) => plain += rest,
            None => plain += &format!("{START}{piece}"),
        }
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_colours_and_outer_blank_lines_are_removed() {
        let output = "\n\n  \x1b[1;31mold\x1b[0m\n\nnew \x1b[2J\n\n";
        assert_eq!(excerpt(output), "  old\n\nnew \x1b[2J");
    }

    #[test]
    fn long_output_keeps_its_last_lines() {
        let output = format!("{}{}", "early\n".repeat(500), "é".repeat(500));

        let kept = excerpt(&output);

        assert_eq!(kept.lines().count(), MAX_LINES + 1);
        assert!(kept.starts_with("[...]\nearly\n"), "{kept}");
        assert!(kept.ends_with(&format!("\n{}[...]", "é".repeat(MAX_LINE_CHARS))));
    }
}

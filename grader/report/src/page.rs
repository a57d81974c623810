//! Lays out terminal text: indentation, wrapping and optional colours.

use anstyle::{AnsiColor, Style};
use textwrap::core::display_width;

use super::{Options, escape, typography};

pub(crate) const PLAIN: Style = Style::new();
pub(crate) const BOLD: Style = Style::new().bold();
pub(crate) const DIM: Style = Style::new().dimmed();
pub(crate) const PASSED: Style = AnsiColor::Green.on_default();
pub(crate) const FAILED: Style = AnsiColor::Red.on_default();
pub(crate) const WARNING: Style = AnsiColor::Yellow.on_default();

/// The smallest width of a terminal report, in columns. Narrower terminals are treated as having
/// this width.
pub(crate) const MIN_WIDTH: usize = 40;

/// Stands for a space at which no line may end. Escaped text never has this character.
pub(crate) const FIXED_SPACE: char = '\u{ffff}';

/// A terminal report under construction. All text is escaped as it is added.
pub struct Page {
    text: String,
    colors: bool,
    /// The number of columns.
    pub(crate) width: usize,
}

impl Page {
    /// Creates an empty page.
    pub(crate) fn new(options: &Options) -> Self {
        Self {
            text: String::new(),
            colors: options.colors,
            width: options.width.max(MIN_WIDTH),
        }
    }

    /// Creates an empty page with the same settings, on which a part can be measured before it is
    /// [appended](Self::append).
    pub(crate) fn draft(&self) -> Self {
        Self {
            text: String::new(),
            ..*self
        }
    }

    /// Adds all lines of `part`.
    pub(crate) fn append(&mut self, part: &Self) {
        self.text += &part.text;
    }

    /// Returns the number of rows that the page takes in a terminal, which wraps overlong lines.
    pub(crate) fn height(&self) -> usize {
        self.text.lines().map(|line| self.rows_of(line)).sum()
    }

    fn rows_of(&self, line: &str) -> usize {
        display_width(line).div_ceil(self.width).max(1)
    }

    /// Adds the first lines of `part` in at most `max_rows` rows. An ellipsis stands for the rest.
    pub(crate) fn append_start(&mut self, part: &Self, max_rows: usize) {
        if part.height() <= max_rows {
            return self.append(part);
        }

        let mut rows = 0;
        for line in part.text.lines() {
            rows += self.rows_of(line);
            if rows >= max_rows {
                break;
            }
            self.text += line;
            self.text.push('\n');
        }
        if max_rows > 0 {
            self.code(2, DIM, "...");
        }
    }

    /// Ends the current paragraph with one empty line.
    pub(crate) fn blank(&mut self) {
        if !self.text.ends_with("\n\n") {
            self.text.push('\n');
        }
    }

    /// Adds a line of differently styled parts, without wrapping.
    pub(crate) fn row(&mut self, parts: &[(Style, &str)]) {
        for (style, text) in parts.iter().filter(|(_, text)| !text.is_empty()) {
            let style = if self.colors { *style } else { PLAIN };
            self.text += &format!("{style}{}{style:#}", escape::disarm(&escape::line(text)));
        }
        self.text.push('\n');
    }

    /// Adds a line without wrapping, so that it can be copied.
    pub(crate) fn code(&mut self, indent: usize, style: Style, text: &str) {
        self.row(&[(PLAIN, &" ".repeat(indent)), (style, text.trim_end())]);
    }

    /// Adds a line that is cut off at the right margin.
    pub(crate) fn clipped(&mut self, indent: usize, style: Style, text: &str) {
        self.code(
            indent,
            style,
            &clip(&escape::line(text), self.width - indent),
        );
    }

    /// Adds `text`, wrapped with a hanging indent. Empty text adds nothing.
    ///
    /// A command that the text advises is never wrapped, since it could not be pasted then.
    pub(crate) fn text(&mut self, indent: usize, style: Style, text: &str) {
        let is_too_long = text.chars().count() > self.width - indent;
        if is_too_long && let Some(start) = find_command(text) {
            let (sentence, command) = text.split_at(start);
            self.excerpt(indent, style, sentence, usize::MAX);
            self.code(indent + 2, style, command);
            return;
        }
        self.excerpt(indent, style, text, usize::MAX);
    }

    /// Adds wrapped text like [`Page::text`], but cuts the text off after `max_lines`.
    pub(crate) fn excerpt(&mut self, indent: usize, style: Style, text: &str, max_lines: usize) {
        let columns = self.width - indent;
        let mut lines = wrap(text, columns, "  ");
        keep_start(&mut lines, max_lines, columns);

        for line in lines.iter().filter(|line| !line.is_empty()) {
            self.code(indent, style, line);
        }
    }

    /// Returns the text, without trailing spaces and with one final newline.
    pub(crate) fn finish(self) -> String {
        let lines: Vec<&str> = self.text.lines().map(str::trim_end).collect();
        lines.join("\n").trim_matches('\n').to_owned() + "\n"
    }
}

/// Returns the byte offset in `text` at which an advised command of this program starts. Only a
/// command after a backtick or a colon is found.
fn find_command(text: &str) -> Option<usize> {
    let after_colon = text.find(": moulinette ").map(|colon| colon + ": ".len());
    text.find("`moulinette ").or(after_colon)
}

/// Escapes `text`, and wraps it at `width` columns. Each line but the first starts with `indent`.
pub(crate) fn wrap(text: &str, width: usize, indent: &str) -> Vec<String> {
    let text = escape::disarm(&escape::line(text));
    let mut lines = wrap_prose(&text, width, indent);

    // A line that starts with `::` grows by one column when it is disarmed.
    let outgrows = |line: &String| display_width(&escape::disarm(line)) > width;
    if lines.iter().any(outgrows) {
        lines = wrap_prose(&text, width.saturating_sub(1), indent);
    }
    lines.iter().map(|line| clip(line, width)).collect()
}

/// Wraps `text`, which is escaped, like [`wrap`]. The punctuation that French sets off with a space
/// stays beside its word.
pub(crate) fn wrap_prose(text: &str, width: usize, indent: &str) -> Vec<String> {
    let bound = typography::bind(text, FIXED_SPACE);
    let options = textwrap::Options::new(width)
        .subsequent_indent(indent)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    let lines = textwrap::wrap(&bound, options);
    lines
        .iter()
        .map(|it| it.replace(FIXED_SPACE, " "))
        .collect()
}

/// Keeps the first `count` of `lines`. An ellipsis within `width` columns marks a cut.
pub(crate) fn keep_start(lines: &mut Vec<String>, count: usize, width: usize) {
    if lines.len() <= count {
        return;
    }

    lines.truncate(count);
    if let Some(last) = lines.last_mut() {
        *last = clip(&format!("{last} ..."), width);
    }
}

/// Shortens `text` to `width` columns, including the ellipsis.
pub fn clip(text: &str, width: usize) -> String {
    let text = escape::disarm(text);
    if display_width(&text) <= width {
        return text;
    }

    let mut start: String = text.chars().take(width).collect();
    while display_width(&start) > width.saturating_sub("...".len()) {
        start.pop();
    }
    start + "..."
}

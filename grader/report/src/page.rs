//! Lays out terminal text: indentation, wrapping and optional colours.

use anstyle::{AnsiColor, Style};

use super::{Options, escape};

pub(crate) const PLAIN: Style = Style::new();
pub(crate) const BOLD: Style = Style::new().bold();
pub(crate) const DIM: Style = Style::new().dimmed();
pub(crate) const PASSED: Style = AnsiColor::Green.on_default();
pub(crate) const FAILED: Style = AnsiColor::Red.on_default();
pub(crate) const WARNING: Style = AnsiColor::Yellow.on_default();

/// The smallest width of a terminal report, in columns. Narrower terminals are treated as having
/// this width.
pub(crate) const MIN_WIDTH: usize = 40;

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
        let text = escape::line(text);
        let options = textwrap::Options::new(self.width - indent)
            .subsequent_indent("  ")
            .word_splitter(textwrap::WordSplitter::NoHyphenation);
        let lines = textwrap::wrap(&text, options);

        let is_cut_off = lines.len() > max_lines;
        for (index, line) in lines.iter().enumerate().take(max_lines) {
            if is_cut_off && index + 1 == max_lines {
                self.clipped(indent, style, &format!("{line} ..."));
            } else if !line.is_empty() {
                self.code(indent, style, line);
            }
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

/// Shortens `text` to `width` characters, including the ellipsis.
pub(crate) fn clip(text: &str, width: usize) -> String {
    if text.chars().count() <= width {
        text.to_owned()
    } else {
        escape::truncate(text, width.saturating_sub(3))
    }
}

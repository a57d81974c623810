//! Lays out a Markdown document, such as the statement of an exercise, for a terminal.

use std::mem;

use anstyle::{AnsiColor, Style};
use pulldown_cmark::{Alignment, CodeBlockKind, Event, Parser, Tag};
use textwrap::core::display_width;

use super::page::{BOLD, MIN_WIDTH, PLAIN, wrap_prose};
use super::{Options, escape};

mod code;

const CODE: Style = AnsiColor::Cyan.on_default();
/// The space between two columns of a table.
const GAP: &str = "  ";

/// A document under construction.
#[derive(Default)]
struct Layout {
    width: usize,
    colors: bool,
    /// The finished lines.
    lines: Vec<String>,
    /// The styled text of the current block or cell.
    text: String,
    /// The start of the next line for each enclosing item or quotation, such as a bullet.
    margins: Vec<String>,
    /// The cells of the current table, by row.
    rows: Vec<Vec<String>>,
}

/// Renders `markdown` for the width in `options`. Without colours, headings keep their `#` and
/// code keeps its backticks. The result is safe for a terminal.
pub fn render(markdown: &str, options: &Options) -> String {
    let mut layout = Layout {
        width: options.width.max(MIN_WIDTH),
        colors: options.colors,
        ..Layout::default()
    };
    let mut events = Parser::new_ext(markdown, pulldown_cmark::Options::ENABLE_TABLES);
    layout.add_content(&mut events, PLAIN);
    layout.lines.join("\n").trim_end().to_owned() + "\n"
}

impl Layout {
    /// Adds the `events` up to the end of the current element.
    fn add_content(&mut self, events: &mut Parser<'_>, style: Style) {
        while let Some(event) = events.next() {
            match event {
                Event::Start(tag) => self.add_element(tag, events, style),
                Event::End(_) => return,
                Event::Text(text) | Event::InlineHtml(text) => self.add_text(&text, style),
                Event::Code(code) if self.colors => self.add_text(&code, CODE),
                Event::Code(code) => self.add_text(&format!("`{code}`"), style),
                Event::SoftBreak => self.text.push(' '),
                Event::HardBreak => self.end_line(),
                _ => {}
            }
        }
    }

    /// Adds the element that starts with `tag`, and consumes its `events`.
    fn add_element(&mut self, tag: Tag<'_>, events: &mut Parser<'_>, style: Style) {
        match tag {
            Tag::Strong => self.add_content(events, style.bold()),
            Tag::Emphasis => self.add_content(events, style.italic()),
            Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } => {
                self.add_content(events, style);
                if !self.text.contains(&*dest_url) {
                    self.add_text(&format!(" ({dest_url})"), style);
                }
            }
            Tag::TableHead | Tag::TableRow => {
                self.rows.push(Vec::new());
                self.add_content(events, if tag == Tag::TableHead { BOLD } else { style });
            }
            Tag::TableCell => {
                self.add_content(events, style);
                if let Some(row) = self.rows.last_mut() {
                    row.push(mem::take(&mut self.text));
                }
            }
            block => self.add_block(block, events),
        }
    }

    fn add_block(&mut self, tag: Tag<'_>, events: &mut Parser<'_>) {
        self.end_line();
        let is_inner_list = matches!(tag, Tag::List(_)) && !self.margins.is_empty();

        match tag {
            Tag::Heading { level, .. } => {
                if !self.colors {
                    self.text = "#".repeat(level as usize) + " ";
                }
                self.add_content(events, AnsiColor::Green.on_default().bold());
            }
            Tag::List(mut number) => {
                while let Some(Event::Start(Tag::Item)) = events.next() {
                    let bullet = number.map_or("- ".to_owned(), |it| format!("{it}. "));
                    self.add_indented(bullet, events);
                    number = number.map(|it| it + 1);
                }
            }
            Tag::BlockQuote(_) => self.add_indented("> ".to_owned(), events),
            Tag::CodeBlock(_) | Tag::HtmlBlock => self.add_code(&tag, events),
            Tag::Table(alignments) => {
                self.add_content(events, PLAIN);
                self.end_table(&alignments);
            }
            _ => self.add_content(events, PLAIN),
        }

        self.end_line();
        if !is_inner_list && self.lines.last().is_some_and(|it| !it.is_empty()) {
            self.lines.push(String::new());
        }
    }

    fn add_indented(&mut self, margin: String, events: &mut Parser<'_>) {
        self.margins.push(margin);
        self.add_content(events, PLAIN);
        self.end_line();
        self.margins.pop();
    }

    /// Adds the block of code or HTML that starts with `tag`.
    fn add_code(&mut self, tag: &Tag<'_>, events: &mut Parser<'_>) {
        let mut code = String::new();
        while let Some(Event::Text(text) | Event::Html(text)) = events.next() {
            code += &text;
        }
        let is_comment = code.starts_with("<!--") && code.trim_end().ends_with("-->");
        if *tag == Tag::HtmlBlock && is_comment {
            return;
        }

        let style = if self.colors { CODE } else { PLAIN };
        let language = match tag {
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) => language.as_ref(),
            _ => "",
        };
        for line in escape::lines(&code) {
            for part in code::wrap(&format!("  {line}"), language, self.room()) {
                self.push_line(&format!("{style}{part}{style:#}"));
            }
        }
    }

    /// Adds `text` to the current block. Each word is styled by itself, so that no style reaches
    /// into a margin or another cell.
    fn add_text(&mut self, text: &str, style: Style) {
        let style = if self.colors { style } else { PLAIN };
        let text = escape::line(&text.replace(['\t', '\n'], " "));
        let words = text.split(' ').map(|word| match word {
            "" => String::new(),
            _ => format!("{style}{word}{style:#}"),
        });
        self.text += &Vec::from_iter(words).join(" ");
    }

    fn end_line(&mut self) {
        let text = mem::take(&mut self.text);
        if !text.is_empty() {
            for line in wrap_prose(&text, self.room(), "") {
                self.push_line(&line);
            }
        }
    }

    fn end_table(&mut self, alignments: &[Alignment]) {
        let mut rows = mem::take(&mut self.rows);
        let widths = fit_columns(&rows, alignments.len(), self.room());
        rows.insert(1, widths.iter().map(|it| "─".repeat(*it)).collect());

        for row in rows {
            let sized = row.iter().zip(&widths);
            let cells = Vec::from_iter(sized.map(|(cell, width)| wrap_prose(cell, *width, "")));
            let height = cells.iter().map(Vec::len).max().unwrap_or(0);
            for index in 0..height {
                let mut parts = Vec::new();
                for (column, lines) in cells.iter().enumerate() {
                    let text = lines.get(index).map_or("", String::as_str);
                    let padding = " ".repeat(widths[column].saturating_sub(display_width(text)));
                    parts.push(match alignments[column] {
                        Alignment::Right => format!("{padding}{text}"),
                        _ => format!("{text}{padding}"),
                    });
                }
                self.push_line(&parts.join(GAP));
            }
        }
    }

    fn push_line(&mut self, text: &str) {
        let line = self.margins.concat() + text;
        self.lines.push(line.trim_end().to_owned());

        // Only the first line of an item has its bullet.
        for margin in &mut self.margins {
            *margin = margin.replace(|c| c != '>', " ");
        }
    }

    /// Returns the number of columns beside the margins.
    fn room(&self) -> usize {
        let room = self.width.saturating_sub(self.margins.concat().len());
        room.max(MIN_WIDTH / 2)
    }
}

/// Returns the widths of the `count` columns of a table. The widest shrink until all fit in `room`.
fn fit_columns(rows: &[Vec<String>], count: usize, room: usize) -> Vec<usize> {
    let mut widths = vec![1; count];
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = display_width(cell).max(*width);
        }
    }

    let needed = widths.iter().sum::<usize>() + GAP.len() * count.saturating_sub(1);
    for _ in room..needed {
        if let Some(widest) = widths.iter_mut().max() {
            *widest = (*widest - 1).max(1);
        }
    }
    widths
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENT: &str = "# Title
<!-- A remark. -->
1. **R1.** `push` adds a Vec<T> to the end of
   the [list](list.md).\x1b
   - inner
2. next

```rust
fn push(&mut self, value: Vec<T>) -> Result<(), Full>;
```

| Criterion | Points |
|---|--:|
| A title that is too long for its narrow column | 8 |
";

    fn render_narrow(colors: bool) -> String {
        let options = Options {
            width: 40,
            colors,
            ..Options::default()
        };
        render(DOCUMENT, &options)
    }

    #[test]
    fn lists_code_and_tables_are_laid_out() {
        insta::assert_snapshot!(render_narrow(false));
    }

    #[test]
    fn colours_replace_the_markup_and_take_no_room() {
        let text = render_narrow(true);

        assert!(!text.contains(['#', '`', '*']), "{text}");
        assert_eq!(text.lines().map(display_width).max(), Some(40));
    }
}

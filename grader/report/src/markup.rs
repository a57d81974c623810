//! Turns untrusted comments and source files into HTML that can neither run nor load anything.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use maud::{Markup, PreEscaped, Render, html};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use rustc_lexer::{FrontmatterAllowed, LiteralKind, TokenKind};

use super::escape;

/// The beginnings of the addresses that a comment may link to.
const SAFE_SCHEMES: [&str; 3] = ["https://", "http://", "mailto:"];

const OPTIONS: Options = Options::ENABLE_TABLES.union(Options::ENABLE_STRIKETHROUGH);

const KEYWORDS: &str = "as async await break const continue crate dyn else enum extern false fn for \
    if impl in let loop match mod move mut pub ref return self static struct super trait true type \
    unsafe use where while";

/// Renders a marker's Markdown comment as HTML. Line breaks are kept, and HTML in the comment is
/// shown as text. Images, and links to anything but the web or an email address, are replaced by
/// their text.
pub fn comment(markdown: &str) -> Markup {
    render(markdown, |event| match event {
        Event::SoftBreak => Event::HardBreak,
        other => other,
    })
}

/// Like [`comment`], but for a Markdown document whose paragraphs are wrapped, such as a statement.
pub fn document(markdown: &str) -> Markup {
    // An aligned column would get an inline style, which the marking page forbids.
    render(markdown, |event| match event {
        Event::Start(Tag::Table(_)) => Event::Start(Tag::Table(Vec::new())),
        other => other,
    })
}

/// Renders `markdown` as safe HTML. `adapt` can replace each event of the parser.
fn render(markdown: &str, adapt: fn(Event<'_>) -> Event<'_>) -> Markup {
    let markdown = Vec::from_iter(escape::lines(markdown)).join("\n");

    let mut events = Vec::new();
    // For each link that has started and not ended, whether the link is kept.
    let mut open_links = Vec::new();
    for event in Parser::new_ext(&markdown, OPTIONS) {
        match event {
            Event::Html(text) | Event::InlineHtml(text) => events.push(Event::Text(text)),
            Event::Start(Tag::HtmlBlock) => events.push(Event::Html("<pre>".into())),
            Event::End(TagEnd::HtmlBlock) => events.push(Event::Html("</pre>".into())),
            Event::Start(Tag::Image { .. }) | Event::End(TagEnd::Image) => {}
            Event::Start(Tag::Link { ref dest_url, .. }) => {
                let is_safe = is_safe_address(dest_url);
                open_links.push(is_safe);
                events.extend(is_safe.then_some(event));
            }
            Event::End(TagEnd::Link) => {
                let is_kept = open_links.pop() == Some(true);
                events.extend(is_kept.then_some(event));
            }
            other => events.push(adapt(other)),
        }
    }

    let mut rendered = String::new();
    pulldown_cmark::html::push_html(&mut rendered, events.into_iter());
    PreEscaped(rendered)
}

/// Returns a marker's comment as a block quotation for a Markdown report. A comment with HTML, an
/// image or an unsafe link is returned as a code block instead.
pub(crate) fn quote(markdown: &str) -> String {
    let lines = Vec::from_iter(escape::lines(markdown));

    // The end of a quotation closes any code block or list that the comment leaves open. Two
    // trailing spaces keep a line break.
    let quoted: String = lines
        .iter()
        .map(|line| ["> ", line, "  \n"].concat())
        .collect();
    let is_safe = Parser::new_ext(&quoted, OPTIONS).all(|event| match event {
        Event::Html(_) | Event::InlineHtml(_) | Event::Start(Tag::Image { .. }) => false,
        Event::Start(Tag::Link { dest_url, .. }) => is_safe_address(&dest_url),
        _ => true,
    });

    if is_safe {
        quoted
    } else {
        escape::fenced("text", &lines)
    }
}

fn is_safe_address(address: &str) -> bool {
    SAFE_SCHEMES.iter().any(|it| address.starts_with(it))
}

/// Renders untrusted `text` as HTML, with the parts between paired backticks as code.
pub fn prose(text: &str) -> Markup {
    let text = escape::line(text);
    let parts: Vec<&str> = text.split('`').collect();
    let is_paired = parts.len() % 2 == 1;
    html! {
        @if is_paired {
            @for (at, part) in parts.iter().enumerate() {
                @if at % 2 == 1 { code { (part) } } @else { (part) }
            }
        } @else { (text) }
    }
}

/// Renders `source`, the text of the file `path`, as one piece of HTML per line. In a Rust file,
/// tokens are in `span` elements with the CSS classes `keyword`, `type`, `string`, `numeral`,
/// `lifetime` and `remark`.
pub fn highlight(path: &str, source: &str) -> Vec<Markup> {
    let source = Vec::from_iter(escape::lines(source)).join("\n");
    if !path.ends_with(".rs") {
        return source.split('\n').map(|line| html! { (line) }).collect();
    }

    let mut lines = Vec::new();
    let mut line = String::new();
    let mut rest = source.as_str();
    for token in rustc_lexer::tokenize(&source, FrontmatterAllowed::No) {
        let (text, after) = rest.split_at(token.len as usize);
        rest = after;

        // A token, such as a block comment, may span several lines. Each line gets its own `span`.
        let class = classify(token.kind, text);
        for (index, part) in text.split('\n').enumerate() {
            if index > 0 {
                lines.push(PreEscaped(std::mem::take(&mut line)));
            }
            match class {
                // `html!` would allocate a string for each token of a class's reports.
                Some(class) => {
                    line.extend(["<span class=\"", class, "\">"]);
                    part.render_to(&mut line);
                    line.push_str("</span>");
                }
                None => part.render_to(&mut line),
            }
        }
    }
    lines.push(PreEscaped(line));
    lines
}

fn classify(kind: TokenKind, text: &str) -> Option<&'static str> {
    static WORDS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| KEYWORDS.split(' ').collect());

    match kind {
        TokenKind::LineComment { .. } | TokenKind::BlockComment { .. } => Some("remark"),
        TokenKind::Literal {
            kind: LiteralKind::Int { .. } | LiteralKind::Float { .. },
            ..
        } => Some("numeral"),
        TokenKind::Literal { .. } => Some("string"),
        TokenKind::Lifetime { .. } => Some("lifetime"),
        TokenKind::Ident if WORDS.contains(text) => Some("keyword"),
        TokenKind::Ident if text.starts_with(char::is_uppercase) => Some("type"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comment_keeps_its_lines_and_lists() {
        assert_eq!(
            comment("One\ntwo\n\n- `a<b`").into_string(),
            "<p>One<br />\ntwo</p>\n<ul>\n<li><code>a&lt;b</code></li>\n</ul>\n"
        );
    }

    #[test]
    fn html_images_and_unsafe_links_become_text() {
        let text = "<div>a</div>\n\n<b>b</b> [c](file:///c) ![d](https://example.org/d) [e](https://example.org)";
        assert_eq!(
            comment(text).into_string(),
            "<pre>&lt;div&gt;a&lt;/div&gt;\n</pre>\n\
             <p>&lt;b&gt;b&lt;/b&gt; c d <a href=\"https://example.org\">e</a></p>\n"
        );
    }

    #[test]
    fn quoted_comment_stays_markdown_only_if_it_is_safe() {
        assert_eq!(quote("**a**\n`Vec<u8>`"), "> **a**  \n> `Vec<u8>`  \n");
        for text in ["<b>a</b>", "![a](https://example.org)", "[a](file:///a)"] {
            assert_eq!(quote(text), format!("```text\n{text}\n```\n"));
        }
    }

    #[test]
    fn token_over_several_lines_is_closed_on_each() {
        let lines = highlight("lib.rs", "fn /* <é>\nb */ \"open\n");
        assert_eq!(
            Vec::from_iter(lines.into_iter().map(Markup::into_string)),
            [
                r#"<span class="keyword">fn</span> <span class="remark">/* &lt;é&gt;</span>"#,
                r#"<span class="remark">b */</span> <span class="string">&quot;open</span>"#
            ]
        );
    }
}

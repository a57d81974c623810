//! The frame and the table cells that the pages for the course staff share.

use maud::{DOCTYPE, Markup, PreEscaped, html};

use crate::escape;

const STYLE: &str = concat!(include_str!("../page.css"), include_str!("page.css"));
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'";

/// Wraps `body` in a complete HTML page that loads no other file.
pub fn document(title: &str, body: &Markup) -> String {
    let title = escape::line(title);
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(POLICY);
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                style { (PreEscaped(STYLE)) }
            }
            body {
                h1 { (title) }
                (body)
                script { (PreEscaped(include_str!("tables.js"))) }
            }
        }
    };
    page.into_string() + "\n"
}

/// Returns the body of a page with these sections, each given by its anchor, title and contents.
pub(crate) fn sections(sections: &[(&str, &str, Markup)]) -> Markup {
    html! {
        p.faint { "For the course staff only: this page shows every student's results." }
        nav { @for (id, title, _) in sections { a href={ "#" (id) } { (title) } } }
        @for (id, title, content) in sections { section id=(id) { h2 { (title) } (content) } }
    }
}

/// Returns the heading of a sortable column. Cells sort by their numeric `data-value` attribute, or
/// else by their text.
pub fn sortable_heading(title: &str) -> Markup {
    html! { th { button { (title) } } }
}

/// Returns a cell that shows a share from 0 to 1 as a bar and a percentage, followed by `remark`.
pub fn share(value: f64, remark: &str) -> Markup {
    html! {
        td.share data-value=(format!("{value:.4}")) {
            span.bar { span style=(format!("width:{:.0}%", value * 100.0)) {} }
            (format!("{:.0}% ", value * 100.0))
            span.faint { (remark) }
        }
    }
}

/// Escapes one line of untrusted text, including invisible and bidirectional characters.
pub fn text(line: &str) -> Markup {
    html! { (escape::line(&line.replace('\t', "    "))) }
}

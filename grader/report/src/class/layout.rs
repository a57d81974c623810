//! The frame and the table cells that the pages for the course staff share.

use maud::{DOCTYPE, Markup, PreEscaped, html};

use crate::{escape, typography};
use moulinette_model::locale::{self, tr};

const STYLE: &str = concat!(include_str!("../page.css"), include_str!("page.css"));
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'";
/// The number of rows above which a table gets a search box.
const MAX_UNFILTERED_ROWS: usize = 12;
/// The number of rows above which a table scrolls within the page.
const MAX_UNSCROLLED_ROWS: usize = 40;

/// Wraps `body` in a complete HTML page that loads no other file.
pub fn document(title: &str, body: &Markup) -> String {
    let title = escape::line(title);
    let page = html! {
        (DOCTYPE)
        html lang=(locale::current().code()) {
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
    typography::bind_in_html(page.into_string()) + "\n"
}

/// Returns `page`, which [`document`] has made, with `text` as the only notice below its heading.
pub fn with_notice(page: &str, text: &str) -> String {
    let Some((head, mut body)) = page.split_once("</h1>") else {
        return page.to_owned();
    };
    if body.starts_with(r#"<p class="warning" id="notice">"#) {
        body = body.split_once("</p>").map_or(body, |(_, rest)| rest);
    }

    let notice = html! { p class="warning" id="notice" { (crate::markup::prose(text)) } };
    let notice = typography::bind_in_html(notice.into_string());
    format!("{head}</h1>{notice}{body}")
}

/// Returns a search box for the table with the ID `table`, unless the table has few `rows`.
pub fn filter(table: &str, rows: usize) -> Markup {
    let label = tr!("class-filter");
    html! {
        @if rows > MAX_UNFILTERED_ROWS {
            input type="search" data-filter=(table) placeholder=(label) aria-label=(label);
        }
    }
}

/// Frames a `table` with this number of `rows`. A long table scrolls, and says so, because a browser
/// may show no scroll bar.
pub fn frame(rows: usize, table: &Markup) -> Markup {
    let is_long = rows > MAX_UNSCROLLED_ROWS;
    html! {
        div.scroll.whole[!is_long] { (table) }
        @if is_long { p.footnote.more-rows { (tr!("class-long-table", count = rows)) } }
    }
}

/// Returns the heading of a sortable column. Cells sort by their numeric `data-value` attribute, or
/// else by their text.
pub fn sortable_heading(title: &str) -> Markup {
    html! { th { button { (title) } } }
}

/// Returns a cell that shows a share from 0 to 1 as a percentage and a bar, with `remark`. A phone
/// shows the column's `title` in the cell.
pub fn share(title: &str, value: f64, remark: &str) -> Markup {
    html! {
        td.share data-label=(title) data-value=(format!("{value:.4}")) {
            (percentage(value)) " "
            span.faint { (remark) }
            div.meter style=(format!("--mark:{:.0}%", value * 100.0)) {}
        }
    }
}

/// Formats a share from 0 to 1 as a whole percentage.
pub(super) fn percentage(share: f64) -> String {
    tr!("class-percent", value = format!("{:.0}", share * 100.0))
}

/// Escapes one line of untrusted text, including invisible and bidirectional characters.
pub fn text(line: &str) -> Markup {
    html! { (escape::line(&line.replace('\t', "    "))) }
}

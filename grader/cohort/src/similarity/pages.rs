//! The similarity report: a ranked list, and a page with both sources for each pair.

use std::io;

use maud::{Markup, html};

use super::Compared;
use super::copydetect::Side;
use super::corpus::{Author, Corpus};
use moulinette_report::class::layout::{column, document, share, text};

/// The number of authors named for one side of a pair.
const NAMED: usize = 3;

pub(super) fn index(results: &[Compared], unread: &[Author], limit: u16) -> String {
    let exercises: Vec<&str> = results
        .iter()
        .map(|result| result.corpus.exercise.as_str())
        .collect();
    let body = html! {
        nav { a href="../index.html" { "Class results" } }
        p {
            "Similar code is a reason to read both submissions, not proof of copying, and changes no mark. "
            "Starter code, public tests, comments, layout and names are ignored."
        }
        p.faint {
            "Compared " (exercises.join(", ")) " on " (jiff::Timestamp::now().strftime("%F at %R UTC"))
            ". Later uploads are not included. For the course staff only: these pages show solutions."
        }
        @if !unread.is_empty() {
            p.warning { "Not compared, because they have not been graded: " (names(unread, usize::MAX)) }
        }
        @for Compared { corpus, comparison } in results {
            @for &number in &comparison.skipped {
                p.warning {
                    "Too expensive to compare, read by hand: " (corpus.exercise) " of "
                    (names(&corpus.authors[number], usize::MAX))
                }
            }
        }
        h2 { "Identical sources" }
        (identical(results))
        h2 { "Most similar pairs" }
        p.faint {
            "Up to " (limit) " per exercise, however low they score. Look for pairs that stand out. "
            "If the last one still does, raise " code { "--pairs" } "."
        }
        (ranking(results))
    };
    document("Similarity", &body)
}

fn identical(results: &[Compared]) -> Markup {
    if results
        .iter()
        .all(|result| result.identical().next().is_none())
    {
        return html! { p { "None, apart from starter code." } };
    }
    html! {
        div.scroll.short { table id="identical" {
            thead { tr { (column("Exercise")) (column("Copies")) (column("Authors")) } }
            tbody { @for result in results { @for authors in result.identical() { tr {
                td { (result.corpus.exercise) }
                td data-value=(authors.len()) { (authors.len()) }
                td { (names(authors, usize::MAX)) }
            } } } }
        } }
    }
}

fn ranking(results: &[Compared]) -> Markup {
    let mut rows = Vec::new();
    for Compared { corpus, comparison } in results {
        for (rank, pair) in comparison.pairs.iter().enumerate() {
            rows.push((pair[0].share.midpoint(pair[1].share), corpus, rank, pair));
        }
    }
    rows.sort_by(|a, b| b.0.total_cmp(&a.0));
    html! {
        input type="search" data-filter="pairs" placeholder="Filter pairs" aria-label="Filter pairs";
        div.scroll { table id="pairs" {
            thead { tr { (column("Similarity")) (column("Exercise")) (column("First")) (column("Second")) th { "Code" } } }
            tbody { @for (similarity, corpus, rank, pair) in rows { tr {
                (share(similarity, ""))
                td { (corpus.exercise) }
                @for side in pair { td { (names(&corpus.authors[side.document], NAMED)) } }
                td { a href=(pair_file(corpus, rank)) { "Passages" } }
            } } }
        } }
    }
}

pub(super) fn pair_file(corpus: &Corpus, rank: usize) -> String {
    format!("{}.{}.html", corpus.exercise, rank + 1)
}

pub(super) fn pair(corpus: &Corpus, pair: &[Side; 2]) -> io::Result<String> {
    let body = html! {
        nav { a href="index.html" { "All pairs" } }
        div.sides { @for side in pair { (listing(corpus, side)?) } }
    };
    Ok(document(
        &format!("Matching passages in {}", corpus.exercise),
        &body,
    ))
}

fn listing(corpus: &Corpus, side: &Side) -> io::Result<Markup> {
    let mut matches = (0..).map(|line| side.passages.iter().any(|passage| passage.contains(&line)));
    Ok(html! { section {
        h2 { (names(&corpus.authors[side.document], NAMED)) }
        p { (format!("{:.0}%", side.share * 100.0)) " of this code " mark { "also appears on the other side" } "." }
        div.scroll { @for (path, source) in corpus.read(side.document)? {
            h3 { code { (text(&path)) } }
            pre { @for ((at, line), is_match) in source.split('\n').enumerate().zip(&mut matches) {
                span.faint { (format!("{:>4} ", at + 1)) }
                // A passage can span comments, which were not compared.
                @if is_match && !line.trim_start().starts_with("//") { mark { (text(line)) } } @else { (text(line)) }
                "\n"
            } }
        } }
    } })
}

fn names(authors: &[Author], limit: usize) -> Markup {
    html! {
        @for (at, author) in authors.iter().take(limit).enumerate() {
            @if at > 0 { " · " }
            @match author {
                Author::Reference => strong { "Reference solution" },
                Author::Upload(names) => (text(names)),
            }
        }
        @if authors.len() > limit { " and " (authors.len() - limit) " more" }
    }
}

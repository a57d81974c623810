//! The similarity report: a ranked list, and a page with both sources for each pair.

use std::io;

use jiff::tz::TimeZone;
use maud::{Markup, html};

use super::Compared;
use super::copydetect::{MAX_PAIRS, Side};
use super::corpus::{Author, Corpus};
use moulinette_model::dates;
use moulinette_model::locale::tr;
use moulinette_report::class::layout::{document, filter, frame, share, sortable_heading, text};

/// The most authors that are named for each of two similar solutions.
const MAX_NAMES: usize = 3;
/// The limit with which [`names`] lists every author.
const ALL: usize = usize::MAX;

/// Renders the front page of the similarity report. `results` has the comparison of each exercise.
/// `unread` has the authors of the uploads that could not be compared. The date of the report is
/// shown in `zone`.
pub(super) fn index(results: &[Compared], unread: &[Author], zone: &TimeZone) -> String {
    let exercises: Vec<&str> = results
        .iter()
        .map(|result| result.corpus.exercise.as_str())
        .collect();
    let now = dates::show(jiff::Timestamp::now(), zone);
    let body = html! {
        nav { a href="../index.html" { (tr!("class-title")) } }
        p { (tr!("similarity-help")) }
        p.faint { (tr!("similarity-compared", exercises = exercises.join(", "), time = now)) }
        (omissions(results, unread))

        h2 { (tr!("similarity-identical")) }
        (identical(results))

        h2 { (tr!("similarity-pairs")) }
        p.faint { (tr!("similarity-pairs-help", count = MAX_PAIRS)) }
        (ranking(results))
    };
    document(&tr!("similarity-title"), &body)
}

/// Renders a warning for each piece of work that was not compared.
fn omissions(results: &[Compared], unread: &[Author]) -> Markup {
    html! {
        @if !unread.is_empty() {
            p.warning { (tr!("similarity-not-graded")) " " (names(unread, ALL)) }
        }
        @for Compared { corpus, comparison } in results {
            @for &number in &comparison.skipped {
                p.warning {
                    (tr!("similarity-too-expensive", exercise = corpus.exercise)) " "
                    (names(&corpus.authors[number], ALL))
                }
            }
        }
    }
}

/// Renders a table with a row for each group of authors who handed in identical sources for an
/// exercise.
fn identical(results: &[Compared]) -> Markup {
    if results.iter().all(|result| result.identical().is_empty()) {
        return html! { p { (tr!("similarity-no-identical")) } };
    }

    let table = html! {
        table id="identical" {
            thead { tr {
                (sortable_heading(&tr!("column-exercise")))
                (sortable_heading(&tr!("similarity-copies")))
                (sortable_heading(&tr!("similarity-authors")))
            } }
            tbody {
                @for result in results {
                    @for authors in result.identical() {
                        tr {
                            td { (result.corpus.exercise) }
                            td data-value=(authors.len()) { (authors.len()) }
                            td { (names(authors, ALL)) }
                        }
                    }
                }
            }
        }
    };
    let rows = results.iter().map(|result| result.identical().len()).sum();
    frame(rows, &table)
}

/// A pair of similar solutions, in the ranking that covers all exercises.
struct RankedPair<'a> {
    /// The mean of two fractions: for each solution, how much of its code the other solution has
    /// too.
    similarity: f64,
    corpus: &'a Corpus,
    sides: &'a [Side; 2],
    /// The file name of the pair's HTML page.
    file: String,
}

/// Renders a table of the pairs of similar solutions in all exercises, the most similar first. Each
/// element of `results` has an exercise's solutions (`corpus`) and the pairs that were found among
/// them.
fn ranking(results: &[Compared]) -> Markup {
    let mut pairs = Vec::new();
    for Compared { corpus, comparison } in results {
        for (rank, sides) in comparison.pairs.iter().enumerate() {
            pairs.push(RankedPair {
                similarity: sides[0].share.midpoint(sides[1].share),
                corpus,
                sides,
                file: pair_file(corpus, rank),
            });
        }
    }
    pairs.sort_by(|a, b| b.similarity.total_cmp(&a.similarity));

    let table = html! {
        table id="pairs" {
            thead {
                tr {
                    (sortable_heading(&tr!("similarity-title")))
                    (sortable_heading(&tr!("column-exercise")))
                    (sortable_heading(&tr!("similarity-first")))
                    (sortable_heading(&tr!("similarity-second")))
                    th { (tr!("class-code")) }
                }
            }
            tbody {
                @for pair in &pairs {
                    tr {
                        (share("", pair.similarity, ""))
                        td { (pair.corpus.exercise) }
                        @for side in pair.sides {
                            td { (names(&pair.corpus.authors[side.document], MAX_NAMES)) }
                        }
                        td { a href=(pair.file) { (tr!("similarity-passages")) } }
                    }
                }
            }
        }
    };
    html! {
        (filter("pairs", pairs.len()))
        (frame(pairs.len(), &table))
    }
}

/// Returns the file name of the page for a pair of similar solutions. `rank` is the pair's position
/// within its exercise, from 0.
pub(super) fn pair_file(corpus: &Corpus, rank: usize) -> String {
    format!("{}.{}.html", corpus.exercise, rank + 1)
}

/// Renders the page that shows a pair of similar solutions side by side.
pub(super) fn pair(corpus: &Corpus, pair: &[Side; 2]) -> io::Result<String> {
    let body = html! {
        nav { a href="index.html" { (tr!("similarity-all-pairs")) } }
        div.sides { @for side in pair { (listing(corpus, side)?) } }
    };
    let title = tr!("similarity-pair-title", exercise = corpus.exercise);
    Ok(document(&title, &body))
}

/// Renders the authors and all files of one solution in a similar pair.
fn listing(corpus: &Corpus, side: &Side) -> io::Result<Markup> {
    let mut files = Vec::new();
    let mut first_line = 0;
    for (path, source) in corpus.read(side.document)? {
        files.push(highlight(&path, &source, first_line, side));
        first_line += source.split('\n').count();
    }

    Ok(html! {
        section {
            h2 { (names(&corpus.authors[side.document], MAX_NAMES)) }
            p { mark { (tr!("similarity-shared", percent = format!("{:.0}", side.share * 100.0))) } }
            div.scroll { @for file in files { (file) } }
        }
    })
}

/// Renders one file with line numbers, and highlights the passages that the solution `side` shares
/// with the other solution of its pair. Passages count their lines through all files of a solution,
/// and this file starts at `first_line`.
fn highlight(path: &str, source: &str, first_line: usize, side: &Side) -> Markup {
    html! {
        h3 { code { (text(path)) } }
        pre {
            @for (index, line) in source.split('\n').enumerate() {
                @let is_in_passage = side.passages.iter().any(|passage| passage.contains(&(first_line + index)));
                // A passage can span comments, which were not compared.
                @let is_comment = line.trim_start().starts_with("//");

                span.faint { (format!("{:>4} ", index + 1)) }
                @if is_in_passage && !is_comment { mark { (text(line)) } } @else { (text(line)) }
                "\n"
            }
        }
    }
}

/// Renders the first `limit` of `authors`, and counts the others.
fn names(authors: &[Author], limit: usize) -> Markup {
    html! {
        @for (index, author) in authors.iter().take(limit).enumerate() {
            @if index > 0 { " · " }
            @match author {
                Author::Reference => strong { (tr!("similarity-reference")) },
                Author::Upload(names) => (text(names)),
            }
        }
        @if authors.len() > limit { (tr!("and-more", names = "", count = authors.len() - limit)) }
    }
}

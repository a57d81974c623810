//! The tables that explain a mark. The one at the start of an exercise also links to the failures.

use maud::{Markup, html};

use super::{failure, marked, prose};
use crate::breakdown::{self, Line, Table};
use crate::failures::Failure;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

/// Renders the table of `exercise`, if it has one. `failures` are in the order of the page.
pub(super) fn render(
    card: &Scorecard,
    exercise: &ExerciseScore,
    failures: &[Failure<'_>],
) -> Markup {
    html! {
        @if let Some(Table { lines, result }) = breakdown::table(card, exercise) {
            table.breakdown {
                tbody { @for line in &lines { (row(exercise, line, &links(exercise, line, failures))) } }
                tfoot { (row(exercise, &result, &[])) }
            }
        }
    }
}

/// Renders the cap, the penalties, the lateness and the adjustments of `exercise` in few words.
pub(super) fn summarize(card: &Scorecard, exercise: &ExerciseScore) -> Markup {
    html! {
        @for line in breakdown::lines(card, exercise) {
            @if let Some(summary) = &line.summary {
                div.deduction { (summary) " " b.bad[line.is_loss] { (line.value) } }
            }
        }
    }
}

/// Renders the last rows of the table of exercises, which lead to the overall mark.
pub(super) fn render_total(card: &Scorecard) -> Markup {
    html! {
        @if let Some(Table { lines, result }) = breakdown::summarize(card) {
            tfoot {
                @for line in lines.iter().chain([&result]) {
                    tr {
                        th scope="row" { (prose(&line.label)) }
                        td.number.bad[line.is_loss] { (line.value) }
                        td.faint colspan="2" { (line.out_of()) (prose(&line.detail)) }
                    }
                }
            }
        }
    }
}

/// Returns the number, from 1, and the URL of each failure that costs points of `line`.
fn links(
    exercise: &ExerciseScore,
    line: &Line<'_>,
    failures: &[Failure<'_>],
) -> Vec<(usize, String)> {
    let mut links = Vec::new();
    for (number, failure) in (1..).zip(failures) {
        let mut checks = failure.checks.iter();
        if checks.any(|check| line.checks.contains(&&check.id)) {
            links.push((number, format!("#{}", failure::anchor(exercise, failure))));
        }
    }
    links
}

fn row(exercise: &ExerciseScore, line: &Line<'_>, links: &[(usize, String)]) -> Markup {
    let share = line.share();
    let comments = line.criterion.and_then(|it| marked::anchor(exercise, it));
    html! {
        tr class=[line.is_subtotal.then_some("subtotal")] {
            th scope="row" colspan=[share.is_none().then_some(2)] {
                (prose(&line.label))
                @if !line.detail.is_empty() { small { (prose(&line.detail)) } }
                @if let Some(anchor) = comments {
                    small { a href={ "#" (anchor) } { (tr!("breakdown-comments")) } }
                }
                @if !links.is_empty() {
                    small.causes {
                        (tr!("breakdown-failures", count = links.len()))
                        @for (number, url) in links { " " a href=(url) { (number) } }
                    }
                }
            }
            @if let Some(share) = share {
                @let class = if share < 1.0 { "warning" } else { "good" };
                td.(class) { div.meter style=(format!("--mark:{:.0}%", share * 100.0)) {} }
            }
            td.number.bad[line.is_loss] { (line.value) }
            td.faint { (line.out_of()) }
        }
    }
}

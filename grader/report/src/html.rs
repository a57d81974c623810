//! A self-contained HTML page: a summary, then the failures in the order in which to fix them.

use maud::{DOCTYPE, Markup, PreEscaped, html};

use moulinette_model::diagram::Diagram;
use moulinette_model::gate::GateOutcome;
use moulinette_model::locale::{self, tr};
use moulinette_model::points::Points;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

use super::failures::{self, Failure};
use super::markup::prose;
use super::next_step::{self, NextStep};
use super::{
    GENERATOR_TAG, Heading, Options, completion, escape, gates, overall, typography, view,
};

pub(crate) mod failure;
mod lanes;
mod listing;
mod mark_table;
mod marked;
mod plot;
mod rows;
mod space_time;
mod timeline;

#[cfg(test)]
mod tests;

const STYLE: &str = concat!(include_str!("page.css"), include_str!("html/report.css"));
const SCRIPT: &str = include_str!("html/report.js");
/// The number of rows that all space-time diagrams of a report share, which bounds the report's
/// size. Such a diagram shows the messages between nodes, with one row per event.
const PAGE_ROWS: usize = 1200;
/// The number of rows that each diagram may have, however many diagrams the report has.
const MIN_ROWS: usize = 20;

/// A listed exercise with its failures, in the order in which to fix them.
type Section<'c> = (&'c ExerciseScore, Vec<Failure<'c>>);

/// Renders the scorecard as an HTML document: the mark, gates and notices, a table of the
/// exercises, the hand marks, the details of each exercise, the code, and the concepts to review.
pub(crate) fn render(card: &Scorecard, options: &Options) -> String {
    let headline = escape::line(&overall::headline(card));
    let sections: Vec<Section<'_>> = view::listed(card)
        .map(|exercise| (exercise, failures::by_priority(exercise)))
        .collect();

    // A failure may have a space-time diagram, which shows the messages between nodes with one row
    // per event. To bound the size of the page, each diagram shows at most this many rows.
    let max_rows = max_rows(&sections);

    let footnotes = overall::footnotes(card);
    let mut notices = overall::general_notices(card);
    notices.retain(|notice| !footnotes.contains(notice));

    // Browsers run no script but ours, even if some text were not escaped.
    let hash = crate::scripts::hash(SCRIPT);
    let policy = format!("default-src 'none'; style-src 'unsafe-inline'; script-src {hash}");

    let page = html! {
        (DOCTYPE)
        html lang=(locale::current().code()) {
            head {
                meta charset="utf-8";
                (PreEscaped(GENERATOR_TAG))
                meta http-equiv="Content-Security-Policy" content=(policy);
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (headline) }
                style { (PreEscaped(STYLE)) }
            }
            body {
                h1 { (headline) }
                @if let Some(heading) = &options.heading { (subject(heading)) }
                @for (outcome, line) in gates::lines(card) { p.(gate_class(outcome)) { (prose(&line)) } }
                @for notice in notices { p.warning { (prose(&notice)) } }
                @for exercise in &card.exercises { (completion::html(exercise)) }
                (overview(card, &sections))
                @for note in footnotes { p.footnote { (note) } }
                (marked::render(card, options))
                @for section in &sections { (details(card, section, max_rows, options)) }
                (listing::render(card, options))
                (concepts(card))
                // All diagrams share these SVG arrowheads.
                (lanes::definitions())
                script { (PreEscaped(SCRIPT)) }
            }
        }
    };
    typography::bind_in_html(page.into_string()) + "\n"
}

/// Lists the students, assignment, upload and time that the report is about.
fn subject(heading: &Heading) -> Markup {
    html! {
        dl.reason {
            @for (term, value) in heading.list_facts() {
                dt { (term) }
                dd { (escape::line(&value)) }
            }
        }
    }
}

/// Returns the most rows that one space-time diagram may have, so that all diagrams of the report
/// together fit in [`PAGE_ROWS`] rows. The result is at least `MIN_ROWS`.
fn max_rows(sections: &[Section<'_>]) -> usize {
    let mut lengths = Vec::new();
    for (_, failures) in sections {
        for failure in failures {
            if let Some(example) = &failure.first().counterexample
                && let Some(Diagram::SpaceTime(diagram)) = &example.diagram
            {
                lengths.push(rows::Run::new(diagram, PAGE_ROWS).rows.len());
            }
        }
    }

    for limit in (MIN_ROWS..=PAGE_ROWS).rev() {
        let total: usize = lengths.iter().map(|&length| length.min(limit)).sum();
        if total <= PAGE_ROWS {
            return limit;
        }
    }
    MIN_ROWS
}

fn gate_class(outcome: GateOutcome) -> &'static str {
    match outcome {
        GateOutcome::Met => "faint",
        GateOutcome::Failed => "bad",
        GateOutcome::NotApplicable | GateOutcome::Undecided => "warning",
    }
}

fn mark_class(card: &Scorecard, exercise: &ExerciseScore) -> &'static str {
    if !exercise.provisional && card.scale.mark(&exercise.exact) < card.pass_mark {
        "bad"
    } else if exercise.provisional || exercise.failed_critical() {
        "warning"
    } else {
        "good"
    }
}

/// Renders the table of exercises, each with its mark, its deductions and the first thing to fix.
/// The table ends in the overall mark. `sections` has each listed exercise with its failures, in the
/// order in which to fix them.
fn overview(card: &Scorecard, sections: &[Section<'_>]) -> Markup {
    html! {
        table.overview {
            tr {
                th { (tr!("column-exercise")) }
                th.number { (tr!("column-mark")) }
                th { (tr!("html-result")) }
                th { (tr!("html-fix-first")) }
            }
            @for (exercise, failures) in sections {
                tr {
                    td { a href={ "#" (exercise.id) } { (view::name(exercise)) } }
                    td.number.(mark_class(card, exercise)) {
                        (view::mark(card, exercise))
                        @if exercise.provisional { " " (tr!("provisional")) }
                        div.meter style=(format!("--mark:{:.0}%", exercise.percentage.number())) {}
                    }
                    td { (prose(&outcome(exercise))) (mark_table::summarize(card, exercise)) }
                    td { (first_fix(exercise, failures)) }
                }
            }
            (mark_table::render_total(card))
        }
        @for line in overall::missing(card).iter().chain(&overall::submitted_mean(card)).chain(&overall::forgeable_points_line(card)) { p.faint { (line) } }
    }
}

/// Returns the number of passed checks of `exercise`, or the reason why no check ran.
fn outcome(exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Graded => view::summary(exercise),
        _ => view::state(exercise),
    }
}

/// Renders the first thing to fix in `exercise`: its first compiler error, or else the next step,
/// or else a finding that costs points.
fn first_fix(exercise: &ExerciseScore, failures: &[Failure<'_>]) -> Markup {
    let mut findings = exercise.findings.iter();
    html! {
        @if let Some(error) = exercise.errors.first() {
            (prose(&error.message))
        } @else if let Some(NextStep::Write(_)) = next_step::choose(exercise) {
            a href={ "#" (exercise.id) } { (prose(&next_step::describe_stage(exercise).unwrap_or(tr!("unwritten-heading")))) }
        } @else if let Some(first) = failures.first() {
            a href={ "#" (failure::anchor(exercise, first)) } { (escape::line(&first.title())) }
            @if !first.is_todo() { div.faint { (prose(&view::on_one_line(&view::rule(exercise, first.first())))) } }
        } @else if let Some(finding) = findings.find(|finding| view::costs_points(exercise, finding)) {
            (prose(&view::finding(finding)))
        }
    }
}

/// Renders the foldable section of an exercise, with only its first failure unfolded. `max_rows`
/// limits the rows of each space-time diagram.
fn details(
    card: &Scorecard,
    (exercise, failures): &Section<'_>,
    max_rows: usize,
    options: &Options,
) -> Markup {
    let findings: Vec<String> = view::findings(exercise)
        .into_iter()
        .map(view::finding)
        .collect();
    let starts_with_failure = next_step::find_shown_check(exercise).is_some();
    let is_open = view::has_details(exercise) || exercise.percentage < Points::FULL;

    html! {
        details.exercise id=(exercise.id) open[is_open] {
            summary { h2 { (prose(&view::exercise_headline(card, exercise))) } }
            (mark_table::render(card, exercise, failures))
            @for error in &exercise.errors { pre { (view::compile_error(error).join("\n")) } }
            @if let Some(note) = view::compiler_note(card, exercise) { p.faint { (prose(&note)) } }
            @for line in view::stage_lines(exercise) { p { (prose(&line)) } }
            @for (at, failure) in failures.iter().enumerate() {
                details.failure id=(failure::anchor(exercise, failure)) open[at == 0 && starts_with_failure] {
                    (failure::render(card, exercise, failure, max_rows, options))
                }
            }
            (passed_budgets(card, exercise))
            (list(&findings))
        }
    }
}

/// Renders the figures of each budget that has passed. Its plot is folded.
fn passed_budgets(card: &Scorecard, exercise: &ExerciseScore) -> Markup {
    let budgets = view::passed_budgets(card, exercise);
    html! {
        @if !budgets.is_empty() { h3 { (tr!("budgets-heading")) } }
        @for (check, measurement) in budgets {
            details.budget {
                summary { (view::budget_line(check, measurement)) }
                (plot::render(measurement))
            }
        }
    }
}

fn list(lines: &[String]) -> Markup {
    html! { @if !lines.is_empty() { ul { @for line in lines { li { (prose(line)) } } } } }
}

fn concepts(card: &Scorecard) -> Markup {
    let weak = view::weak_concepts(card);
    html! {
        @if !weak.is_empty() {
            h2 { (tr!("concepts-to-review")) }
            table {
                tr { th { (tr!("column-concept")) } th { (tr!("column-checks")) } }
                @for (name, concept) in &weak {
                    tr {
                        td { (escape::line(name)) }
                        td.number { (tr!("part-of", part = concept.passed, total = concept.total)) }
                    }
                }
            }
        }
    }
}

//! One failure on the page: its reason, picture, calls and hint.

use maud::{Markup, html};

use super::{plot, prose, space_time, timeline};
use crate::failures::Failure;
use crate::{escape, lints, replay, view};
use moulinette_model::diagram::Diagram;
use moulinette_model::lint::LintFinding;
use moulinette_model::locale::tr;
use moulinette_model::run_results::Counterexample;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, Scorecard};

/// Returns the ID of the HTML element that shows `failure`, for links to that element.
pub(crate) fn anchor(exercise: &ExerciseScore, failure: &Failure<'_>) -> String {
    format!("{}/{}", exercise.id, failure.first().id)
}

/// Renders the content of a failure's `details` element: its title, message, measurements,
/// counterexample, hint and replay command. `max_rows` limits the rows of the counterexample's
/// space-time diagram, which shows the messages between nodes.
///
/// A failure is a group of checks with the same cause. The first check represents the group, and
/// the others are named at the end.
pub(super) fn render(
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
    max_rows: usize,
) -> Markup {
    let check = failure.first();
    let title_class = if failure.is_inconclusive() {
        "warning"
    } else {
        "bad"
    };
    let others: Vec<String> = failure.checks[1..]
        .iter()
        .map(|check| format!("`{}`", check.id))
        .collect();

    // If the broken requirement is not known, show the hints of the requirements that are likely to
    // be broken.
    let hints = match failure.requirement(exercise) {
        Some(requirement) => vec![view::hint(card, exercise, requirement).join(" ")],
        None => view::likely_hints(exercise, failure, &[]),
    };

    html! {
        summary.(title_class) { (escape::line(&failure.title())) }
        (reason(failure))
        @for finding in &check.findings { (lint_finding(finding)) }
        @for check in &failure.checks {
            (measurement(card, exercise, check))
        }
        @if let Some(example) = &check.counterexample {
            (counterexample(example, max_rows))
        }

        // These lines state the requirement and the invariant that the failure is about.
        @for line in view::subject(exercise, failure) { p { (prose(&line)) } }
        @for hint in hints { p.hint { (prose(&hint)) } }
        @if let Some((label, command)) = replay::suggestion(exercise, check, None) {
            p { (prose(&label)) }
            pre { (escape::line(&command)) }
        }
        @if !others.is_empty() { p.faint { (prose(&tr!("same-cause", names = others.join(", ")))) } }
    }
}

/// Renders the message of a failure, followed by quoted text such as the test's output. A message
/// with labelled lines (`rule:`, `call:`, `expected:`, `actual:`) becomes a table. Any other
/// message is shown as it is.
fn reason(failure: &Failure<'_>) -> Markup {
    let summary = &failure.first().summary;
    let lines = failure.reason_lines();
    html! {
        @if !summary.is_empty() && !failure.is_labelled() { p { (prose(summary)) } }
        @if failure.is_labelled() {
            dl.reason {
                @for (label, text) in lines.iter().map(|line| line.split_once(':').unwrap_or(("", line))) {
                    dt { (label.trim()) }
                    dd { (prose(text.trim_start())) }
                }
            }
        } @else if !lines.is_empty() && failure.first().findings.is_empty() {
            pre { (lines.join("\n")) }
        }
        @for excerpt in failure.excerpts() {
            p { (excerpt.heading) }
            pre { (excerpt.lines.join("\n")) }
        }
    }
}

/// Renders the location and the message of a lint's finding, then the tool's advice and the change
/// that it suggests.
fn lint_finding(finding: &LintFinding) -> Markup {
    html! {
        p { strong { (escape::line(&lints::location(finding))) } " " (prose(&lints::problem(finding))) }
        @if let Some(help) = lints::help(finding) { p.faint { (prose(&help)) } }
        @if !finding.suggestion.is_empty() {
            pre {
                @for line in &finding.suggestion {
                    span.bad[line.starts_with('-')].good[line.starts_with('+')] { (escape::line(line)) "\n" }
                }
            }
        }
    }
}

/// Renders the measurement of a budget in words and as a plot. Renders nothing if `check` has no
/// measurement.
fn measurement(card: &Scorecard, exercise: &ExerciseScore, check: &CheckScore) -> Markup {
    let exercise_timing = card.timing.exercises.get(&exercise.id);
    let timing = exercise_timing.and_then(|timing| timing.checks.get(&check.id));
    let measured = timing.and_then(|timing| timing.measurement.as_ref());

    html! {
        @if let Some(text) = view::measurement(card, exercise, check) {
            p { code { (check.id) } " " (prose(&text)) }
        }
        @if let Some(measured) = measured { (plot::render(measured)) }
    }
}

/// Renders a counterexample's diagram and its calls. The calls are folded if there is a diagram.
/// `max_rows` limits the rows of a space-time diagram.
fn counterexample(example: &Counterexample, max_rows: usize) -> Markup {
    if example.steps.is_empty() {
        return html! {};
    }

    let lines: Vec<String> = view::steps(example).collect();
    html! {
        @match &example.diagram {
            Some(Diagram::SpaceTime(diagram)) => (space_time::render(diagram, max_rows)),
            Some(Diagram::History(operations)) => (timeline::render(operations)),
            None => {},
        }
        details open[example.diagram.is_none()] {
            summary { (tr!("html-calls")) }
            pre { (lines.join("\n")) }
        }
    }
}

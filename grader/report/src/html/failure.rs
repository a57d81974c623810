//! One failure on the page: its reason, picture, calls and hint.

use maud::{Markup, html};

use super::{plot, prose, space_time, timeline};
use crate::failures::Failure;
use crate::{escape, replay, view};
use moulinette_model::diagram::Diagram;
use moulinette_model::locale::tr;
use moulinette_model::scorecard::{ExerciseScore, Scorecard};

/// Returns the element ID of a failure.
pub fn anchor(exercise: &ExerciseScore, failure: &Failure<'_>) -> String {
    format!("{}/{}", exercise.id, failure.first().id)
}

/// Renders the content of a `details` element. `max_rows` limits a space-time diagram.
pub fn render(
    card: &Scorecard,
    exercise: &ExerciseScore,
    failure: &Failure<'_>,
    max_rows: usize,
) -> Markup {
    let check = failure.first();
    let timing = card.timing.exercises.get(&exercise.id);
    let measurement = |id| timing?.checks.get(id)?.measurement.as_ref();
    let others: Vec<String> = failure.checks[1..]
        .iter()
        .map(|check| format!("`{}`", check.id))
        .collect();
    html! {
        summary.(if failure.is_inconclusive() { "warning" } else { "bad" }) { (escape::line(&failure.title())) }
        (reason(failure))
        @for check in &failure.checks {
            @if let Some(text) = view::measurement(card, exercise, check) { p { code { (check.id) } " " (prose(&text)) } }
            @if let Some(measurement) = measurement(&check.id) { (plot::render(measurement)) }
        }
        @if let Some(example) = check.counterexample.as_ref().filter(|example| !example.steps.is_empty()) {
            @match &example.diagram {
                Some(Diagram::SpaceTime(diagram)) => (space_time::render(diagram, max_rows)),
                Some(Diagram::History(operations)) => (timeline::render(operations)),
                None => {},
            }
            details open[example.diagram.is_none()] {
                summary { (tr!("html-calls")) }
                pre { (view::steps(example).collect::<Vec<_>>().join("\n")) }
            }
        }
        @if let Some(requirement) = failure.requirement(exercise) {
            p { (prose(&view::requirement(requirement))) }
            p.hint { (prose(&view::hint(card, exercise, requirement).join(" "))) }
        }
        @if let Some((label, command)) = replay::suggestion(exercise, check, None) {
            p { (prose(&label)) }
            pre { (escape::line(&command)) }
        }
        @if !others.is_empty() { p.faint { (prose(&tr!("same-cause", names = others.join(", ")))) } }
    }
}

/// Renders a judge's message as a table, and any other message as it is.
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
        } @else if !lines.is_empty() {
            pre { (lines.join("\n")) }
        }
    }
}

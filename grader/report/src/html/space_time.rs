//! A space-time diagram: the list of events beside their picture, and the state of each node.
//!
//! The list says everything that the picture shows, so it also serves screen readers. `report.js`
//! reads the states from it.

use maud::{Markup, html};

use super::lanes;
use super::rows::{Row, Run, Snapshot};
use crate::escape;
use moulinette_model::diagram::{Event, SpaceTime};
use moulinette_model::locale::tr;

/// Renders a space-time diagram, which shows the messages between nodes with one row per event. The
/// last `max_rows` rows are shown both as a list and as a picture, followed by the final state of
/// each node. The controls for stepping through the rows are hidden until the page's JavaScript
/// enables them.
pub(super) fn render(diagram: &SpaceTime, max_rows: usize) -> Markup {
    let run = Run::new(diagram, max_rows);
    let last = run.rows.len() - 1;
    html! {
        figure.space-time style={ "--nodes:" (run.nodes.len()) } {
            div.scroll tabindex="0" role="group" aria-label=(tr!("diagram-title")) {
                div.sheet {
                    div.names aria-hidden="true" {
                        span { (tr!("diagram-step")) }
                        @for name in run.nodes { b { (escape::line(name)) } }
                    }

                    ol { @for at in 0..=last { (row_item(&run, at)) } }
                    (lanes::render(&run))
                }
            }
            div.controls hidden {
                button type="button" { (tr!("diagram-previous")) }
                input type="range" min="0" max=(last) value=(last) aria-label=(tr!("diagram-event"));
                button type="button" { (tr!("diagram-next")) }
                output {}
            }
            dl.states hidden[run.rows[last].states_after.states.is_empty()] {
                @for (node, name) in run.nodes.iter().enumerate() {
                    div { dt { (escape::line(name)) } dd { (state(&run.rows[last].states_after, node)) } }
                }
            }
            figcaption { (tr!("diagram-legend")) span.keys { " " (tr!("diagram-keys")) } }
        }
    }
}

/// Renders the row with index `at` of a space-time diagram as a list item: the script's step that
/// begins there, the row's event, and the nodes whose states changed. `run` has all rows of the
/// diagram.
///
/// Row 0 has no event. It stands for the start of the run, or for the events that were omitted.
fn row_item(run: &Run<'_>, at: usize) -> Markup {
    let row = &run.rows[at];
    let mut changed_states = Vec::new();
    for node in 0..run.nodes.len() {
        let before = match at {
            0 => String::new(),
            _ => state(&run.rows[at - 1].states_after, node),
        };
        let after = state(&row.states_after, node);
        if after != before {
            changed_states.push((node, after));
        }
    }

    let description = match at {
        0 if run.truncated => tr!("diagram-truncated"),
        0 => tr!("diagram-start"),
        _ => describe(run, row),
    };

    html! {
        li class=[row.violates_property.then_some("violates")] data-step=[row.step.map(|step| step.number)] {
            @if let Some(step) = row.step {
                code { @if row.violates_property { strong { (tr!("diagram-violation")) } " " } (escape::line(&step.call)) }
            }
            p {
                span { (escape::line(&description)) }
                @for (index, (node, state)) in changed_states.into_iter().enumerate() {
                    @if index > 0 || !description.is_empty() { " · " }
                    (escape::line(run.name(node))) ": " span data-node=(node) { (state) }
                }
            }
        }
    }
}

/// Returns the escaped state of a node.
fn state(snapshot: &Snapshot<'_>, node: usize) -> String {
    let text = escape::line(snapshot.states.get(&node).unwrap_or(&""));
    if snapshot.crashed.contains(&node) {
        format!("({}) {text}", tr!("diagram-crashed"))
    } else {
        text
    }
}

/// Describes the event of a diagram's row and the messages sent in that row. A message that is sent
/// to several nodes is named only once.
fn describe(run: &Run<'_>, row: &Row<'_>) -> String {
    let mut parts = Vec::new();
    if let Some(description) = describe_event(run, row) {
        parts.push(description);
    }

    let sent: Vec<_> = row.sent.iter().map(|id| &run.messages[id]).collect();
    for broadcast in sent.chunk_by(|a, b| a.label == b.label) {
        let receivers: Vec<&str> = broadcast
            .iter()
            .map(|message| run.name(message.to))
            .collect();
        parts.push(tr!(
            "diagram-sends",
            from = run.name(broadcast[0].from),
            label = broadcast[0].label,
            to = receivers.join(", ")
        ));
    }
    parts.join(" · ")
}

/// Describes the event of a row, unless it only sends a message or changes a state.
fn describe_event(run: &Run<'_>, row: &Row<'_>) -> Option<String> {
    let at_node = |node: &usize, text: &str| tr!("labelled", label = run.name(*node), text = text);
    let description = match row.event? {
        Event::Deliver { id } => route(run, *id),
        Event::Lose { id } => tr!("diagram-lost", message = route(run, *id)),
        Event::Local { node, label } => at_node(node, label),
        Event::Crash { node } => at_node(node, &tr!("diagram-crashed")),
        Event::Restart { node } => at_node(node, &tr!("diagram-restarted")),
        Event::Partition { .. } => {
            tr!("diagram-partition", groups = groups(run, &row.states_after))
        }
        Event::Heal => tr!("diagram-healed"),
        Event::Note { label } => label.clone(),
        Event::Send { .. } | Event::State { .. } => return None,
    };
    Some(description)
}

/// Formats the message `id` as `n1 → n2 Vote`.
fn route(run: &Run<'_>, id: u32) -> String {
    let message = &run.messages[&id];
    let sender = run.name(message.from);
    let receiver = run.name(message.to);
    format!("{sender} → {receiver} {}", message.label)
}

/// Formats the groups of nodes in a network partition, as in `n1 n2 | n3`.
fn groups(run: &Run<'_>, snapshot: &Snapshot<'_>) -> String {
    let mut groups = vec![Vec::new(); snapshot.groups.len() + 1];
    for (node, name) in run.nodes.iter().enumerate() {
        groups[snapshot.group(node)].push(name.as_str());
    }
    let groups = groups.iter().filter(|group| !group.is_empty());
    groups
        .map(|group| group.join(" "))
        .collect::<Vec<_>>()
        .join(" | ")
}

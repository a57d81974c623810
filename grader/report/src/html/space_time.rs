//! A space-time diagram: the calls, labels and states as a list, over the lines and arrows.
//!
//! Text wraps and is never cut. Each row also has a description for screen readers. `report.js`
//! reads the states and the descriptions from the list.

use maud::{Markup, html};

use super::lanes::Lanes;
use super::rows::{Message, Row, Run, Snapshot};
use crate::escape;
use moulinette_model::diagram::{Event, SpaceTime};
use moulinette_model::locale::tr;

/// Renders a space-time diagram, which shows the messages between nodes with one row per event. The
/// last `max_rows` rows are shown, followed by the final state of each node. The controls for
/// stepping through the rows are hidden until the page's JavaScript enables them.
///
/// The figure starts with `header`.
pub(super) fn render(diagram: &SpaceTime, header: &Markup, max_rows: usize) -> Markup {
    let run = Run::new(diagram, max_rows);
    let lanes = Lanes::new(&run);
    let last = run.rows.len() - 1;
    html! {
        figure.space-time style={ "--nodes:" (run.nodes.len()) } {
            (header)
            div.scroll tabindex="0" role="group" aria-label=(tr!("diagram-title")) {
                div.sheet {
                    div.names aria-hidden="true" {
                        @for name in run.nodes { b { (escape::line(name)) } }
                    }

                    div.lanes {
                        ol { @for at in 0..=last { (row_item(&run, &lanes, at)) } }
                        (lanes.render())
                    }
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
fn row_item(run: &Run<'_>, lanes: &Lanes<'_>, at: usize) -> Markup {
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
                code data-number=(step.number) { @if row.violates_property { strong { (tr!("diagram-violation")) } " " } (escape::line(&step.call)) }
            }
            @if let Some(label) = label(run, row) {
                (lanes.label(row, &escape::line(&label)))
                p.spoken { (escape::line(&description)) }
            } @else {
                p { span { (escape::line(&description)) } }
            }
            @for (node, state) in changed_states {
                span data-node=(node) title=(escape::line(run.name(node))) style={ "grid-column:" (node + 1) } { (state) }
            }
        }
    }
}

/// Returns the text beside the event of `row`. Returns `None` if the row has no event, or if the
/// event concerns all nodes.
fn label(run: &Run<'_>, row: &Row<'_>) -> Option<String> {
    let mut parts = match row.event? {
        Event::Deliver { id } | Event::Lose { id } => vec![run.messages[id].label.to_owned()],
        Event::Local { label, .. } => vec![label.clone()],
        Event::Restart { .. } => vec![tr!("diagram-restarted")],
        // The node's state tells of a crash.
        Event::Crash { .. } | Event::Send { .. } | Event::State { .. } => Vec::new(),
        Event::Partition { .. } | Event::Heal | Event::Note { .. } => return None,
    };

    // Any other message has its label where it arrives or is lost.
    parts.extend(describe_sent(run, row, |message| message.in_flight));
    Some(parts.join(" · "))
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

/// Describes the event of a diagram's row and the messages sent in that row.
fn describe(run: &Run<'_>, row: &Row<'_>) -> String {
    let mut parts = Vec::from_iter(describe_event(run, row));
    parts.extend(describe_sent(run, row, |_| true));
    parts.join(" · ")
}

/// Describes the `selected` messages that are sent in `row`. A message that is sent to several
/// nodes is named only once.
fn describe_sent(run: &Run<'_>, row: &Row<'_>, selected: fn(&Message<'_>) -> bool) -> Vec<String> {
    let mut sent: Vec<_> = row.sent.iter().map(|id| &run.messages[id]).collect();
    sent.retain(|message| selected(message));

    let mut parts = Vec::new();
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
    parts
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

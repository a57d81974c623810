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

/// Renders the last `max_rows` rows of `diagram`.
pub fn render(diagram: &SpaceTime, max_rows: usize) -> Markup {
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
                    ol { @for at in 0..=last { (entry(&run, at)) } }
                    (lanes::render(&run))
                }
            }
            div.controls hidden {
                button type="button" { (tr!("diagram-previous")) }
                input type="range" min="0" max=(last) value=(last) aria-label=(tr!("diagram-event"));
                button type="button" { (tr!("diagram-next")) }
                output {}
            }
            dl.states hidden[run.rows[last].after.states.is_empty()] {
                @for (node, name) in run.nodes.iter().enumerate() {
                    div { dt { (escape::line(name)) } dd { (state(&run.rows[last].after, node)) } }
                }
            }
            figcaption { (tr!("diagram-legend")) span.keys { " " (tr!("diagram-keys")) } }
        }
    }
}

fn entry(run: &Run<'_>, at: usize) -> Markup {
    let row = &run.rows[at];
    let before = |node| {
        run.rows[..at]
            .last()
            .map(|row| state(&row.after, node))
            .unwrap_or_default()
    };
    let states = (0..run.nodes.len()).map(|node| (node, state(&row.after, node)));
    let description = match at {
        0 if run.truncated => tr!("diagram-truncated"),
        0 => tr!("diagram-start"),
        _ => describe(run, row),
    };
    html! {
        li class=[row.violates.then_some("violates")] data-step=[row.step.map(|step| step.number)] {
            @if let Some(step) = row.step {
                code { @if row.violates { strong { (tr!("diagram-violation")) } " " } (escape::line(&step.call)) }
            }
            p {
                span { (escape::line(&description)) }
                @for (index, (node, state)) in states.filter(|(node, state)| *state != before(*node)).enumerate() {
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

fn describe(run: &Run<'_>, row: &Row<'_>) -> String {
    let route = |id| {
        let message = &run.messages[id];
        format!(
            "{} → {} {}",
            run.name(message.from),
            run.name(message.to),
            message.label
        )
    };
    let at_node = |node: &usize, text: &str| tr!("labelled", label = run.name(*node), text = text);
    let event = row.event.and_then(|event| match event {
        Event::Deliver { id } => Some(route(id)),
        Event::Lose { id } => Some(tr!("diagram-lost", message = route(id))),
        Event::Local { node, label } => Some(at_node(node, label)),
        Event::Crash { node } => Some(at_node(node, &tr!("diagram-crashed"))),
        Event::Restart { node } => Some(at_node(node, &tr!("diagram-restarted"))),
        Event::Partition { .. } => Some(tr!("diagram-partition", groups = groups(run, &row.after))),
        Event::Heal => Some(tr!("diagram-healed")),
        Event::Note { label } => Some(label.clone()),
        Event::Send { .. } | Event::State { .. } => None,
    });
    let sent: Vec<_> = row.sent.iter().map(|id| &run.messages[id]).collect();
    let broadcasts = sent.chunk_by(|a, b| a.label == b.label).map(|messages| {
        let to: Vec<&str> = messages
            .iter()
            .map(|message| run.name(message.to))
            .collect();
        tr!(
            "diagram-sends",
            from = run.name(messages[0].from),
            label = messages[0].label,
            to = to.join(", ")
        )
    });
    event
        .into_iter()
        .chain(broadcasts)
        .collect::<Vec<_>>()
        .join(" · ")
}

/// Formats a partition as `n1 n2 | n3`.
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

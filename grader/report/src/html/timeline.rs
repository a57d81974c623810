//! The timeline of a history that is not linearizable: a column per client and a box per operation.

use std::collections::BTreeSet;

use maud::{Markup, html};

use crate::escape;
use moulinette_model::diagram::{Operation, Placement};
use moulinette_model::locale::tr;

/// Renders the timeline of concurrent `operations`, for a history that is not linearizable. The
/// timeline is a grid with a column per client, a row per call or return, and a box per operation.
/// Boxes share a row only if their operations are concurrent. The figure starts with `header`.
pub(super) fn render(operations: &[Operation], header: &Markup) -> Markup {
    let mut operations: Vec<&Operation> = operations.iter().collect();
    operations.sort_by_key(|operation| operation.called_at);

    let mut clients = BTreeSet::new();
    let mut times = BTreeSet::new();
    for operation in &operations {
        clients.insert(operation.client);
        times.insert(operation.called_at);
        if let Some(time) = operation.returned_at {
            times.insert(time);
        }
    }

    // Each distinct time has a row. CSS numbers the rows from 1, and the first holds the names of
    // the clients, so the earliest time is in row 2.
    let row = |time: u64| times.range(..time).count() + 2;
    let area = |operation: &Operation| {
        // An operation that never returned takes only the row of its call, so that its box does not
        // cover the client's next operation.
        let end = row(operation.returned_at.unwrap_or(operation.called_at)) + 1;
        let column = clients.range(..=operation.client).count();
        // The values are the first row, the column, and the row after the last one.
        format!("grid-area:{}/{column}/{end}", row(operation.called_at))
    };

    html! {
        figure.timeline style={ "--nodes:" (clients.len()) } {
            (header)
            div.scroll tabindex="0" role="group" aria-label=(tr!("timeline-title")) {
                div.grid {
                    @for client in &clients { b { (tr!("timeline-client", number = client)) } }
                    @for operation in &operations { (operation_box(operation, &area(operation))) }
                }
            }
            figcaption { (tr!("timeline-legend")) }
        }
    }
}

fn operation_box(operation: &Operation, area: &str) -> Markup {
    let (class, mark, remark) = match &operation.placement {
        Placement::Ordered { position, state } => {
            ("ordered", position.to_string(), escape::line(state))
        }
        Placement::Impossible => ("impossible", "×".to_owned(), tr!("timeline-impossible")),
        Placement::Unreached => ("unreached", String::new(), String::new()),
    };
    let is_open = operation.returned_at.is_none();
    html! {
        div.(class).open[is_open] style=(area) role="group" aria-label=(tr!("timeline-client", number = operation.client)) {
            strong { (mark) } " " code { (escape::line(&operation.call)) } " → "
            @if is_open { (tr!("timeline-unknown")) } @else { code { (escape::line(&operation.result)) } }
            small { (remark) }
        }
    }
}

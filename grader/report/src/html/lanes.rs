//! Draws the lines and arrows of a space-time diagram as SVG.
//!
//! Horizontal positions are percentages, so the picture fits any width without scaling its text.

use std::collections::BTreeSet;

use maud::{Markup, html};

use super::rows::{Message, Row, Run};
use crate::escape;
use moulinette_model::diagram::Event;
use moulinette_model::locale::tr;

/// The height of a row in pixels, as in `report.css`.
const ROW_HEIGHT: usize = 40;
/// The distance in pixels at which the letters that name the groups of a network partition are
/// repeated, so that some are always in view.
const LETTER_INTERVAL: usize = 8 * ROW_HEIGHT;
/// The number of arrow colours in `report.css`.
const COLORS: usize = 6;
/// The most characters of a label in the picture. Longer labels are truncated, and the list of
/// events has them in full.
const MAX_LABEL_CHARS: usize = 18;
/// The distance from its receiver at which the line of a lost message ends. The unit is the
/// distance between two neighbouring nodes.
const LOST_GAP: f64 = 0.3;
/// The share of the way that is drawn for a message that is still in flight.
const IN_FLIGHT_FRACTION: f64 = 0.3;

/// Returns the SVG definitions of the arrowheads that all diagrams of a page share.
pub(crate) fn definitions() -> Markup {
    html! {
        svg.definitions aria-hidden="true" {
            @for color in 0..COLORS {
                marker id={ "head" (color) } class={ "c" (color) } markerUnits="userSpaceOnUse"
                    markerWidth="10" markerHeight="8" refX="14" refY="4" orient="auto" {
                    path d="M0 0L10 4L0 8z" {}
                }
            }
        }
    }
}

/// Draws the space-time diagram of `run` as SVG: a vertical line for each node, and one SVG group
/// for each row of events.
pub(super) fn render(run: &Run<'_>) -> Markup {
    let mut lanes = Lanes {
        run,
        kinds: Vec::new(),
    };
    for message in run.messages.values() {
        let kind = split_kind(message.label).0;
        if !lanes.kinds.contains(&kind) {
            lanes.kinds.push(kind);
        }
    }
    html! {
        svg.lanes height=(run.rows.len() * ROW_HEIGHT) aria-hidden="true" {
            (lanes.partitions())
            @for node in 0..run.nodes.len() { (lanes.node_line(node)) }
            // Earlier rows are on top, so that arrows do not cover the labels that they pass.
            @for (at, row) in run.rows.iter().enumerate().rev() { g { (lanes.row(at, row)) } }
        }
    }
}

/// Consecutive rows of a space-time diagram that are drawn alike, from `top` to `bottom` in pixels.
struct Stretch<'r> {
    /// The first of the rows.
    row: &'r Row<'r>,
    top: usize,
    bottom: usize,
}

struct Lanes<'r> {
    run: &'r Run<'r>,
    /// The kinds of message, each of which has a colour. A message's kind is the first word of its
    /// label.
    kinds: Vec<&'r str>,
}

impl Lanes<'_> {
    fn x(&self, node: usize) -> String {
        self.between(node, node, 0.0)
    }

    /// Returns the horizontal position that is `share` of the way from the line of the node `from`
    /// to the line of the node `to`, as a percentage for SVG.
    fn between(&self, from: usize, to: usize, share: f64) -> String {
        let lane = from as f64 + (to as f64 - from as f64) * share;
        format!(
            "{:.1}%",
            (lane + 0.5) * 100.0 / self.run.nodes.len().max(1) as f64
        )
    }

    fn color(&self, message: &Message<'_>) -> usize {
        let kind = split_kind(message.label).0;
        self.kinds
            .iter()
            .take_while(|known| **known != kind)
            .count()
            % COLORS
    }

    /// Splits the diagram's rows into ranges of consecutive rows. A new range starts wherever
    /// `alike` is false for two neighbouring rows.
    fn stretches(&self, alike: impl Fn(&Row<'_>, &Row<'_>) -> bool) -> Vec<Stretch<'_>> {
        let height = self.run.rows.len() * ROW_HEIGHT;
        let mut stretches = Vec::new();
        let mut top = 0;
        let mut next_row = 0;
        for rows in self.run.rows.chunk_by(|a, b| alike(a, b)) {
            next_row += rows.len();
            let bottom = y(next_row).min(height);
            stretches.push(Stretch {
                row: &rows[0],
                top,
                bottom,
            });
            top = bottom;
        }
        stretches
    }

    fn node_line(&self, node: usize) -> Markup {
        let is_down = |row: &Row<'_>| row.states_after.crashed.contains(&node);
        html! {
            @for Stretch { row, top, bottom } in self.stretches(|a, b| is_down(a) == is_down(b)) {
                line.node.down[is_down(row)] x1=(self.x(node)) y1=(top) x2=(self.x(node)) y2=(bottom) {}
            }
        }
    }

    /// Shades the rows during which the network is partitioned, and marks each node with the letter
    /// of its group. Vertical lines (walls) separate the groups, unless the nodes of different
    /// groups interleave, since messages would then cross the walls.
    fn partitions(&self) -> Markup {
        let mut stretches = self.stretches(|a, b| a.states_after.groups == b.states_after.groups);
        stretches.retain(|stretch| !stretch.row.states_after.groups.is_empty());
        html! {
            @for Stretch { row, top, bottom } in stretches {
                rect.partition y=(top) width="100%" height=(bottom - top) {}
                @let groups: Vec<usize> = (0..self.run.nodes.len()).map(|node| row.states_after.group(node)).collect();
                @let has_walls = groups.chunk_by(usize::eq).count() == BTreeSet::from_iter(&groups).len();
                @for (node, &group) in groups.iter().enumerate() {
                    @for y in (top..bottom).step_by(LETTER_INTERVAL) {
                        text.group x=(self.x(node)) dx="6" y=(y + 28) { (('A'..='Z').nth(group).unwrap_or('?')) }
                    }
                    @if has_walls && node > 0 && groups[node - 1] != group {
                        @let x = self.between(node - 1, node, 0.5);
                        line.wall x1=(x) y1=(top) x2=(x) y2=(bottom) {}
                    }
                }
            }
        }
    }

    /// Draws `row` of a space-time diagram as SVG. `at` is the row's index. A row has at most one
    /// event, the messages sent in response, and the states of the nodes afterwards.
    ///
    /// Each node has a vertical line at `self.x(node)`. Time runs downwards, and the row is at the
    /// height `y(at)`.
    fn row(&self, at: usize, row: &Row<'_>) -> Markup {
        let sent = row.sent.iter().map(|id| &self.run.messages[id]);
        // An event without a message has no sender, so its own node stands in for the sender.
        let label_at_node =
            |node: usize, class: &str, text: &str| self.label(at, node, node, class, text);

        html! {
            @for message in sent.filter(|message| message.in_flight) {
                line class={ "pending c" (self.color(message)) } x1=(self.x(message.from)) y1=(y(at))
                    x2=(self.between(message.from, message.to, IN_FLIGHT_FRACTION)) y2=(y(at) + 16) {}
            }
            // The event is an arrow for a message, a label for an event at one node, or a
            // horizontal line for a note.
            @match row.event {
                Some(Event::Deliver { id }) => (self.arrow(at, &self.run.messages[id])),
                Some(Event::Lose { id }) => (self.lost(at, &self.run.messages[id])),
                Some(Event::Local { node, label }) => (label_at_node(*node, "local", label)),
                Some(Event::Crash { node }) => (label_at_node(*node, "bad", &tr!("diagram-crashed"))),
                Some(Event::Restart { node }) => (label_at_node(*node, "good", &tr!("diagram-restarted"))),
                Some(Event::Note { .. }) => line.note x2="100%" y1=(y(at)) y2=(y(at)) {},
                _ => {},
            }
            // The node where the event happens gets a square for a crash, and otherwise a dot.
            @match (row.node, row.event) {
                (Some(node), Some(Event::Crash { .. })) => rect.crash x=(self.x(node)) y=(y(at)) width="12" height="12" {},
                (Some(node), _) => circle cx=(self.x(node)) cy=(y(at)) r="4" {},
                // A row without an event gets a dot at each node whose state has changed.
                (None, None) if at > 0 => {
                    @for (node, state) in &row.states_after.states {
                        @if self.run.rows[at - 1].states_after.states.get(node) != Some(state) {
                            circle cx=(self.x(*node)) cy=(y(at)) r="4" {}
                        }
                    }
                },
                _ => {},
            }
            @for (node, badge) in &row.badges {
                text.badge x=(self.x(*node)) y=(y(at) + 19) { (escape::line(badge)) }
            }
        }
    }

    fn arrow(&self, at: usize, message: &Message<'_>) -> Markup {
        let color = format!("c{}", self.color(message));
        let top = departure(at, message);
        html! {
            @if message.from == message.to {
                // Paths cannot use percentages, but a nested picture can.
                svg x=(self.x(message.to)) {
                    path class={ "arrow " (color) } d=(format!("M0 {top}C-44 {top} -44 {0} 0 {0}", y(at))) {}
                }
            } @else {
                line class={ "arrow " (color) } x1=(self.x(message.from)) y1=(top) x2=(self.x(message.to)) y2=(y(at)) {}
            }
            (self.label(at, message.from, message.to, &color, message.label))
        }
    }

    fn lost(&self, at: usize, message: &Message<'_>) -> Markup {
        let share = 1.0 - LOST_GAP / message.from.abs_diff(message.to).max(1) as f64;
        let color = self.color(message);
        let x = self.between(message.from, message.to, share);
        html! {
            line class={ "lost c" (color) } x1=(self.x(message.from)) y1=(departure(at, message)) x2=(x) y2=(y(at)) {}
            text.cross x=(x) y=(y(at) + 7) { "×" }
            text class={ "middle c" (color) } x=(x) y=(y(at) + 19) { (caption(split_kind(message.label).0)) }
        }
    }

    /// Draws `text` as the label of an event at `node` in the row with index `at`. The label is on
    /// the side opposite the arrow that comes from the node `from`. Labels of the first and last
    /// node get the CSS class `outer`, which narrow screens move inwards.
    fn label(&self, at: usize, from: usize, node: usize, class: &str, text: &str) -> Markup {
        let side = if from > node || node == 0 {
            "left"
        } else {
            "right"
        };
        let is_outer = node == 0 || node >= self.run.nodes.len().saturating_sub(1);
        html! { text.(class).(side).outer[is_outer] x=(self.x(node)) y=(y(at)) { (caption(text)) } }
    }
}

fn y(row: usize) -> usize {
    row * ROW_HEIGHT + ROW_HEIGHT / 2 - 2
}

/// Returns the vertical position in pixels at which the arrow of `message` starts. `at` is the
/// index of the row in which the arrow ends. Arrows always slope down.
fn departure(at: usize, message: &Message<'_>) -> usize {
    y(message.row).min(y(at) - 12)
}

/// Renders the label of an event for SVG. The text after the first word gets an element of its own,
/// which narrow screens can hide.
fn caption(label: &str) -> Markup {
    let label = escape::truncate(&escape::line(label), MAX_LABEL_CHARS);
    let (kind, details) = split_kind(&label);
    html! { (kind) @if !details.is_empty() { tspan { (details) } } }
}

/// Splits a label after its first word: `Vote(3)` gives `Vote` and `(3)`.
fn split_kind(label: &str) -> (&str, &str) {
    label.split_at(label.find([' ', '(', '{', ':', ',']).unwrap_or(label.len()))
}

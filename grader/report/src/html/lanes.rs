//! Draws the lines and arrows of a space-time diagram as SVG.
//!
//! The diagram is a CSS grid whose rows grow with their text. Each drawing is stretched between two
//! lines of that grid, and its coordinates are percentages. The drawings therefore stay aligned
//! with the text at any width and in any font.

use std::collections::BTreeSet;

use maud::{Markup, html};

use super::rows::{Message, Row, Run};
use moulinette_model::diagram::Event;

/// The number of grid tracks for each row, as in `report.css`: the call, the label and the states.
const TRACKS_PER_ROW: usize = 3;
/// The number of rows after which the letters that name the groups of a network partition are
/// repeated, so that some are always in view.
const LETTER_INTERVAL: usize = 8;
/// The number of arrow colours in `report.css`.
const COLORS: usize = 6;
/// The distance from its receiver at which the line of a lost message ends. The unit is the
/// distance between two neighbouring nodes.
const LOST_GAP: f64 = 0.3;
/// The share of the way that is drawn for a message that is still in flight.
const IN_FLIGHT_FRACTION: f64 = 0.3;
/// The width of the loop of a message from a node to itself, in the unit of [`LOST_GAP`].
const LOOP_WIDTH: f64 = 0.2;
/// The least room for a label, in percent of the diagram's width.
const MIN_LABEL_PERCENT: f64 = 9.0;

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

/// Consecutive rows of a space-time diagram that are drawn alike.
struct Stretch<'r> {
    /// The first of the rows.
    row: &'r Row<'r>,
    /// The CSS that stretches a drawing over the rows.
    style: String,
}

/// The positions and colours of a space-time diagram, in which each node has a vertical line.
pub(super) struct Lanes<'r> {
    run: &'r Run<'r>,
    /// The kinds of message, each of which has a colour.
    kinds: Vec<&'r str>,
}

impl<'r> Lanes<'r> {
    pub(super) fn new(run: &'r Run<'r>) -> Self {
        let mut kinds = Vec::new();
        for kind in run.messages.values().map(kind_of) {
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        Self { run, kinds }
    }

    /// Draws the partitions, the line of each node, and one SVG element for each row.
    pub(super) fn render(&self) -> Markup {
        html! {
            div.drawings aria-hidden="true" {
                (self.partitions())
                @for node in 0..self.run.nodes.len() { (self.node_line(node)) }
                @for (at, row) in self.run.rows.iter().enumerate() { (self.row(at, row)) }
            }
        }
    }

    /// Places `text` beside the event of `row`, on the side opposite the event's arrow. A label with
    /// less than half of the width gets the class `outer`, which narrow screens move inwards.
    pub(super) fn label(&self, row: &Row<'_>, text: &str) -> Markup {
        let message = self.message_of(row);
        let lane = self.lane_of(row);
        let percent = self.percent(lane);

        let prefers_left = match message {
            Some(message) => message.from > message.to,
            None => percent < 50.0,
        };
        let fits_left = percent >= MIN_LABEL_PERCENT;
        let fits_right = 100.0 - percent >= MIN_LABEL_PERCENT;
        let (side, room) = if (prefers_left && fits_left) || !fits_right {
            ("left", percent)
        } else {
            ("right", 100.0 - percent)
        };

        let color = message.map(|it| self.color(it)).unwrap_or_default();
        html! {
            p.(side).(color).outer[room < 50.0] style={ "--x:" (self.x(lane)) } aria-hidden="true" { span { (text) } }
        }
    }

    /// Returns the message that arrives or is lost in `row`.
    fn message_of(&self, row: &Row<'_>) -> Option<&Message<'r>> {
        match row.event? {
            Event::Deliver { id } | Event::Lose { id } => self.run.messages.get(id),
            _ => None,
        }
    }

    /// Returns the horizontal position of the event of `row` as the index of a node. The index of a
    /// lost message has a fraction, because the message ends between two nodes.
    fn lane_of(&self, row: &Row<'_>) -> f64 {
        match (row.node, self.message_of(row)) {
            (Some(node), _) => node as f64,
            (None, Some(lost)) if lost.from > lost.to => lost.to as f64 + LOST_GAP,
            (None, Some(lost)) => lost.to as f64 - LOST_GAP,
            (None, None) => 0.0,
        }
    }

    /// Converts the index of a node, which may have a fraction, to percent of the diagram's width.
    fn percent(&self, lane: f64) -> f64 {
        (lane + 0.5) * 100.0 / self.run.nodes.len().max(1) as f64
    }

    fn x(&self, lane: f64) -> String {
        format!("{:.1}%", self.percent(lane))
    }

    /// Returns the CSS class for the colour of `message`.
    fn color(&self, message: &Message<'_>) -> String {
        let index = self.kinds.iter().position(|it| *it == kind_of(message));
        format!("c{}", index.unwrap_or_default() % COLORS)
    }

    /// Splits the diagram's rows into ranges of consecutive rows. A new range starts wherever
    /// `alike` is false for two neighbouring rows.
    fn stretches(&self, alike: impl Fn(&Row<'_>, &Row<'_>) -> bool) -> Vec<Stretch<'_>> {
        let last_line = self.run.rows.len() * TRACKS_PER_ROW + 1;
        let mut stretches = Vec::new();
        let mut top = 1;
        let mut next_row = 0;
        for rows in self.run.rows.chunk_by(|a, b| alike(a, b)) {
            next_row += rows.len();
            let bottom = grid_line(next_row).min(last_line);
            stretches.push(Stretch {
                row: &rows[0],
                style: format!("grid-row:{top}/{bottom}"),
            });
            top = bottom;
        }
        stretches
    }

    fn node_line(&self, node: usize) -> Markup {
        let is_down = |row: &Row<'_>| row.states_after.crashed.contains(&node);
        let x = self.x(node as f64);
        html! {
            @for Stretch { row, style } in self.stretches(|a, b| is_down(a) == is_down(b)) {
                svg style=(style) { line.node.down[is_down(row)] x1=(x) x2=(x) y2="100%" {} }
            }
        }
    }

    /// Shades the rows during which the network is partitioned. Vertical lines (walls) separate the
    /// groups, unless the nodes of different groups interleave, since messages would then cross the
    /// walls.
    fn partitions(&self) -> Markup {
        let mut stretches = self.stretches(|a, b| a.states_after.groups == b.states_after.groups);
        stretches.retain(|stretch| !stretch.row.states_after.groups.is_empty());
        html! {
            @for Stretch { row, style } in stretches {
                @let groups: Vec<usize> = (0..self.run.nodes.len()).map(|node| row.states_after.group(node)).collect();
                @let has_walls = groups.chunk_by(usize::eq).count() == BTreeSet::from_iter(&groups).len();
                svg.partition style=(style) {
                    @for (node, neighbours) in groups.windows(2).enumerate() {
                        @if has_walls && neighbours[0] != neighbours[1] {
                            @let x = self.x(node as f64 + 0.5);
                            line.wall x1=(x) x2=(x) y2="100%" {}
                        }
                    }
                }
            }
        }
    }

    /// Draws `row`, whose index is `at`. The bottom of the drawing is at the row's event, and the top
    /// is where the event's message was sent.
    fn row(&self, at: usize, row: &Row<'_>) -> Markup {
        let message = self.message_of(row);
        let bottom = grid_line(at);
        let style = match message {
            Some(message) if message.row < at => {
                format!("grid-row:{}/{bottom}", grid_line(message.row))
            }
            // The arrow of a message without delay slopes down too.
            _ => format!("grid-row-end:{bottom};height:12px"),
        };

        let sent = row.sent.iter().map(|id| &self.run.messages[id]);
        let x = self.x(self.lane_of(row));
        html! {
            svg.event style=(style) {
                (self.group_letters(at, row))
                @for message in sent.filter(|message| message.in_flight) { (self.pending(message)) }
                @match (row.event, message) {
                    (Some(Event::Lose { .. }), Some(message)) => {
                        line.lost.(self.color(message)) x1=(self.x(message.from as f64)) x2=(x) y2="100%" {}
                        text.cross x=(x) y="100%" dy="7" { "×" }
                    },
                    (_, Some(message)) => (self.arrow(message)),
                    (Some(Event::Note { .. }), _) => line.note x2="100%" y1="100%" y2="100%" {},
                    _ => {},
                }
                @if matches!(row.event, Some(Event::Crash { .. })) {
                    rect.crash x=(x) y="100%" width="12" height="12" {}
                } @else if row.node.is_some() {
                    circle cx=(x) cy="100%" r="4" {}
                }
            }
        }
    }

    /// Marks each node with the letter of its group, when a partition starts and then at intervals.
    fn group_letters(&self, at: usize, row: &Row<'_>) -> Markup {
        let starts_partition = matches!(row.event, Some(Event::Partition { .. }));
        let is_due = starts_partition || at.is_multiple_of(LETTER_INTERVAL);
        html! {
            @if is_due && !row.states_after.groups.is_empty() {
                @for node in 0..self.run.nodes.len() {
                    @let letter = ('A'..='Z').nth(row.states_after.group(node)).unwrap_or('?');
                    text.group x=(self.x(node as f64)) y="100%" dx="6" dy="13" { (letter) }
                }
            }
        }
    }

    fn arrow(&self, message: &Message<'_>) -> Markup {
        let color = self.color(message);
        let start = self.x(message.from as f64);
        let end = self.x(message.to as f64);
        html! {
            @if message.from == message.to {
                @let turn = self.x(message.to as f64 - LOOP_WIDTH);
                line.(color) x1=(start) x2=(turn) y2="50%" {}
                line.arrow.(color) x1=(turn) y1="50%" x2=(end) y2="100%" {}
            } @else {
                line.arrow.(color) x1=(start) x2=(end) y2="100%" {}
            }
        }
    }

    /// Draws the start of a message that is still in flight at the end of the run.
    fn pending(&self, message: &Message<'_>) -> Markup {
        let start = message.from as f64;
        let end = start + (message.to as f64 - start) * IN_FLIGHT_FRACTION;
        html! {
            svg y="100%" { line.pending.(self.color(message)) x1=(self.x(start)) x2=(self.x(end)) y2="12" {} }
        }
    }
}

/// Returns the number of the grid line on which the event of a row lies, between the row's label
/// and its states. CSS counts lines from 1.
fn grid_line(row: usize) -> usize {
    (row + 1) * TRACKS_PER_ROW
}

/// Returns the first word of a message's label: `Vote(3)` gives `Vote`.
fn kind_of<'d>(message: &Message<'d>) -> &'d str {
    let mut words = message.label.split([' ', '(', '{', ':', ',']);
    words.next().unwrap_or_default()
}

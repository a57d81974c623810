//! Arranges the events of a run in the rows of a space-time diagram.
//!
//! A row holds one event, together with the messages that its node sends in response and the state
//! changes that follow. Scorecards can be edited, so no index in an event is trusted.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_model::diagram::{Event, SpaceTime, Step};

/// A message between two nodes, and the index of the diagram's row in which it was sent.
pub struct Message<'d> {
    pub(super) row: usize,
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) label: &'d str,
    /// Whether the message is neither delivered nor lost by the end of the run.
    pub(super) in_flight: bool,
}

/// One row of a space-time diagram: an event, the messages sent in response, and the states of the
/// nodes afterwards.
#[derive(Default)]
pub struct Row<'d> {
    /// The step of the script that begins in this row, if any.
    pub(super) step: Option<&'d Step>,
    /// Whether the row belongs to the step of the script that violates the property.
    pub(super) violates_property: bool,
    pub(super) event: Option<&'d Event>,
    /// The node at which the event happens.
    pub(super) node: Option<usize>,
    /// The IDs of the messages that are sent in this row.
    pub(super) sent: Vec<u32>,
    pub(super) states_after: Snapshot<'d>,
}

/// The states of the nodes and of the network at one moment.
#[derive(Clone, Default)]
pub struct Snapshot<'d> {
    pub(super) states: BTreeMap<usize, &'d str>,
    pub(super) crashed: BTreeSet<usize>,
    /// The groups of nodes into which the network is partitioned; empty if there is no partition.
    pub(super) groups: &'d [Vec<usize>],
}

impl Snapshot<'_> {
    /// Returns the index of the network partition's group that contains `node`, or the number of
    /// groups if no group does.
    pub(super) fn group(&self, node: usize) -> usize {
        self.groups
            .iter()
            .take_while(|group| !group.contains(&node))
            .count()
    }
}

/// The events of a counterexample, arranged in the rows of a space-time diagram. The first row has
/// no event, and stands for everything that happened before the other rows.
pub struct Run<'d> {
    pub(super) nodes: &'d [String],
    pub(super) rows: Vec<Row<'d>>,
    pub(super) messages: BTreeMap<u32, Message<'d>>,
    /// Whether the first row, which summarises everything before the other rows, includes events
    /// that were left out of the diagram.
    pub(super) truncated: bool,
}

impl<'d> Run<'d> {
    /// Arranges the events of a space-time `diagram` in rows, and keeps the last `max_rows` rows. A
    /// row holds one event at a node, and the messages that the node sends in response.
    ///
    /// One more row precedes the kept rows. That row has no event, and holds the states of the
    /// nodes after all omitted rows.
    pub(super) fn new(diagram: &'d SpaceTime, max_rows: usize) -> Self {
        let mut run = Self {
            nodes: &diagram.nodes,
            rows: vec![Row::default()],
            messages: BTreeMap::new(),
            truncated: diagram.truncated,
        };

        // The events that precede the diagram's first step are never shown, but they determine the
        // states of the nodes and the messages in flight.
        for event in &diagram.earlier {
            run.add(event);
        }
        let last_earlier_row = run.rows.len() - 1;

        for (index, step) in diagram.steps.iter().enumerate() {
            run.push_row();
            run.last_row().step = Some(step);
            // The last step of a counterexample is the one that violates the property.
            run.last_row().violates_property = index + 1 == diagram.steps.len();
            for event in &step.events {
                run.add(event);
            }
        }

        // Merge the rows that are not shown into the single first row.
        let last_excess_row = (run.rows.len() - 1).saturating_sub(max_rows);
        run.truncated |= last_excess_row > last_earlier_row;
        run.merge_rows_through(last_excess_row.max(last_earlier_row));
        run
    }

    /// Returns the name of a node.
    pub(super) fn name(&self, node: usize) -> &'d str {
        self.nodes.get(node).map_or("?", String::as_str)
    }

    fn last_row(&mut self) -> &mut Row<'d> {
        self.rows.last_mut().expect("a run has a first row")
    }

    fn push_row(&mut self) {
        let violates_property = self.last_row().violates_property;
        let after = self.last_row().states_after.clone();
        self.rows.push(Row {
            violates_property,
            states_after: after,
            ..Row::default()
        });
    }

    /// Puts `event`, which happens at `node`, into the last row of the diagram if that row has no
    /// event yet, and otherwise into a new row. Returns the snapshot of the nodes and the network
    /// after that row, so that the caller can apply the event to it.
    fn place(&mut self, event: &'d Event, node: Option<usize>) -> &mut Snapshot<'d> {
        if self.last_row().event.is_some() {
            self.push_row();
        }
        let row = self.last_row();
        row.event = Some(event);
        row.node = node;
        &mut row.states_after
    }

    /// Records `event` in the last row of the space-time diagram or in a new row, and applies the
    /// event to that row's snapshot.
    ///
    /// A snapshot holds the states of the nodes, the crashed nodes and the partition of the
    /// network. `place` puts the event into a row, and returns the snapshot after that row.
    fn add(&mut self, event: &'d Event) {
        match *event {
            Event::Send {
                id,
                from,
                to,
                ref label,
            } => {
                // If the last row's event happened at the sender, the message is a response to that
                // event and shares its row.
                let is_response = self.last_row().node == Some(from);
                if !is_response {
                    self.place(event, Some(from));
                }
                self.last_row().sent.push(id);

                let message = Message {
                    row: self.rows.len() - 1,
                    from,
                    to,
                    label,
                    in_flight: true,
                };
                self.messages.insert(id, message);
            }

            Event::Deliver { id } | Event::Lose { id } => self.record_delivery_or_loss(event, id),
            Event::State { node, ref text } => {
                self.last_row().states_after.states.insert(node, text);
            }
            Event::Local { node, .. } => {
                self.place(event, Some(node));
            }
            Event::Crash { node } => {
                self.place(event, Some(node)).crashed.insert(node);
            }
            Event::Restart { node } => {
                self.place(event, Some(node)).crashed.remove(&node);
            }
            Event::Partition { ref groups } => self.place(event, None).groups = groups,
            Event::Heal => self.place(event, None).groups = &[],
            Event::Note { .. } => {
                self.place(event, None);
            }
        }
    }

    /// Records the delivery or loss of the message `id`, unless it was never sent.
    fn record_delivery_or_loss(&mut self, event: &'d Event, id: u32) {
        let Some(message) = self.messages.get_mut(&id) else {
            return;
        };
        message.in_flight = false;
        let receiver = match event {
            Event::Deliver { .. } => Some(message.to),
            _ => None,
        };

        // A message without delay takes only one row.
        let row = self.last_row();
        if matches!(row.event, Some(Event::Send { .. })) && row.sent == [id] {
            row.event = None;
            row.sent.clear();
        }
        self.place(event, receiver);
    }

    /// Replaces the rows up to and including the index `first` with one row, which has no event and
    /// only holds the resulting states.
    fn merge_rows_through(&mut self, first: usize) {
        let step = self.rows[..=first].iter().rev().find_map(|row| row.step);
        let after = self.rows[first].states_after.clone();
        self.rows.splice(
            ..=first,
            [Row {
                states_after: after,
                ..Row::default()
            }],
        );
        if let Some(next) = self.rows.get_mut(1) {
            next.step = next.step.or(step);
        }
        for message in self.messages.values_mut() {
            message.row = message.row.saturating_sub(first);
        }
    }
}

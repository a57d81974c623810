//! The true causal order of the clocks of a script.

use std::collections::BTreeMap;

use ex00_protocol::{Order, Slot, Step};

/// The causal past of a clock: the number of known events of each node.
type Past = BTreeMap<String, u64>;

/// The true pasts of the clocks of a script.
#[derive(Default)]
pub struct Model {
    clocks: BTreeMap<Slot, Past>,
    /// The largest counter of each node in any clock.
    latest: Past,
    /// Whether a node has had an event in a clock that lacks earlier events of that node.
    has_fork: bool,
    /// Whether a clock has received a message.
    has_merge: bool,
}

impl Model {
    /// Applies a step to the pasts. A query changes nothing.
    pub fn record(&mut self, step: &Step) {
        match step {
            Step::tick { clock, node } => self.add_events(*clock, node, 1),
            Step::tick_all { clock, nodes, rounds } => {
                for number in 0..*nodes {
                    self.add_events(*clock, &format!("n{number}"), u64::from(*rounds));
                }
            }
            Step::merge { clock, other, node } => self.receive(*clock, *other, node),
            Step::clone_to { clock, copy } | Step::transport { clock, copy } => self.copy_clock(*clock, *copy),
            _ => {}
        }
    }

    /// Returns whether the order of the clocks is independent of how a submission counts.
    ///
    /// A submission may count a reception as two events and still keep the causal order. That
    /// changes the answers only if a node has events in diverging clocks, and clocks are merged.
    pub fn is_decided(&self) -> bool {
        !(self.has_fork && self.has_merge)
    }

    /// Returns the true order of two clocks.
    pub fn clock_order(&self, left: Slot, right: Slot) -> Order {
        let empty = Past::new();
        let left = self.clocks.get(&left).unwrap_or(&empty);
        let right = self.clocks.get(&right).unwrap_or(&empty);

        match (knows_more(left, right), knows_more(right, left)) {
            (false, false) => Order::Equal,
            (false, true) => Order::Before,
            (true, false) => Order::After,
            (true, true) => Order::Concurrent,
        }
    }

    /// Returns a copy of the past of `clock`, which is empty for a new clock.
    fn past(&self, clock: Slot) -> Past {
        self.clocks.get(&clock).cloned().unwrap_or_default()
    }

    fn copy_clock(&mut self, original: Slot, copy: Slot) {
        self.clocks.insert(copy, self.past(original));
    }

    /// Adds `events` to the counter of `node` in `clock`. Notes a fork if another clock already has
    /// a larger counter for `node`.
    fn add_events(&mut self, clock: Slot, node: &str, events: u64) {
        let past = self.clocks.entry(clock).or_default();
        let count = past.entry(node.to_owned()).or_default();
        let latest = self.latest.entry(node.to_owned()).or_default();

        if *count < *latest {
            self.has_fork = true;
        }

        *count += events;
        *latest = (*latest).max(*count);
    }

    /// Adds the past of `message` to the past of `receiver`, then counts an event of `local_node`.
    fn receive(&mut self, receiver: Slot, message: Slot, local_node: &str) {
        let received = self.past(message);
        let past = self.clocks.entry(receiver).or_default();
        for (node, received_count) in received {
            let count = past.entry(node).or_default();
            *count = received_count.max(*count);
        }

        self.add_events(receiver, local_node, 1);
        self.has_merge = true;
    }
}

/// Returns whether `past` has an event that `other` lacks.
fn knows_more(past: &Past, other: &Past) -> bool {
    past.iter().any(|(node, count)| *count > counter(other, node))
}

/// Returns the number of events of `node` in `past`.
fn counter(past: &Past, node: &str) -> u64 {
    past.get(node).copied().unwrap_or(0)
}

//! The true causal order of the clocks and events of a script.

use std::collections::BTreeMap;

use ex00_protocol::{Order, Response, Slot, Step};

/// The number of known events of each node.
type Past = BTreeMap<String, u64>;

/// The true pasts of the clocks and events of a script.
#[derive(Default)]
pub struct Model {
    clocks: BTreeMap<Slot, Past>,
    events: BTreeMap<Slot, Past>,
    /// The number of events of each node, in any clock.
    latest: Past,
    /// Whether a node has had an event in a clock that lacks its earlier ones.
    has_fork: bool,
    has_merge: bool,
}

impl Model {
    fn past(&self, c: Slot) -> Past {
        self.clocks.get(&c).cloned().unwrap_or_default()
    }

    fn advance(&mut self, c: Slot, node: &str, events: u64) {
        let count = self.clocks.entry(c).or_default().entry(node.to_owned()).or_default();
        let latest = self.latest.entry(node.to_owned()).or_default();
        self.has_fork |= *count < *latest;
        *count += events;
        *latest = (*latest).max(*count);
    }

    /// Applies a step.
    pub fn record(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::tick { c, node }, _) => self.advance(*c, node, 1),
            (Step::tick_all { c, nodes, rounds }, _) => {
                (0..*nodes).for_each(|node| self.advance(*c, &format!("n{node}"), u64::from(*rounds)));
            }
            (Step::load_large { c, count }, Response::load_large(true)) => {
                let own = self.past(*c).get("A").copied().unwrap_or(0);
                self.clocks.entry(*c).or_default().retain(|node, _| node == "A");
                self.advance(*c, "A", count.saturating_sub(own));
            }
            (Step::merge { c, other, node }, _) => {
                for (sender, count) in self.past(*other) {
                    let own = self.clocks.entry(*c).or_default().entry(sender).or_default();
                    *own = count.max(*own);
                }
                self.advance(*c, node, 1);
                self.has_merge = true;
            }
            (Step::clone_to { c, copy }, _) | (Step::transport { c, copy }, Response::transport(Ok(()))) => {
                self.clocks.insert(*copy, self.past(*c));
            }
            (Step::stamp { e, c, origin, .. }, _) => {
                self.advance(*c, origin, 1);
                self.events.insert(*e, self.past(*c));
            }
            (Step::assemble { e, c, .. }, _) => {
                self.events.insert(*e, self.past(*c));
            }
            (Step::clock_of { e, copy }, _) => self.clocks.extend(self.events.get(e).map(|past| (*copy, past.clone()))),
            _ => {}
        }
    }

    /// Returns whether the order of the clocks is independent of how a submission counts. It is
    /// not once a node has had events in diverging clocks and clocks are merged.
    pub fn is_decided(&self) -> bool {
        !(self.has_fork && self.has_merge)
    }

    pub fn clock_order(&self, left: Slot, right: Slot) -> Order {
        order(&self.clocks, left, right)
    }

    pub fn event_order(&self, left: Slot, right: Slot) -> Order {
        order(&self.events, left, right)
    }
}

fn order(pasts: &BTreeMap<Slot, Past>, left: Slot, right: Slot) -> Order {
    let count = |slot: Slot, node: &String| pasts.get(&slot).and_then(|past| past.get(node)).copied().unwrap_or(0);
    let is_ahead = |slot: Slot, other: Slot| {
        pasts
            .get(&slot)
            .into_iter()
            .flatten()
            .any(|(node, own)| *own > count(other, node))
    };
    match (is_ahead(left, right), is_ahead(right, left)) {
        (false, false) => Order::Equal,
        (false, true) => Order::Before,
        (true, false) => Order::After,
        (true, true) => Order::Concurrent,
    }
}

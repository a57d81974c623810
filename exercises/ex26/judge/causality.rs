//! Generates histories, and computes their causal order (Lamport 1978, "The Partial Ordering").

use std::collections::{BTreeMap, BTreeSet};

use ex26_protocol::{Event, Happening, PROCESSES, Relation, Step, happenings};
use proptest::{collection::vec, prelude::*};

/// The number of histories that a check generates.
pub const HISTORIES: u32 = 80;

/// Generates scripts whose only `step` runs a history with many messages.
pub fn histories(step: fn(Vec<Event>) -> Step) -> impl Strategy<Value = Vec<Step>> {
    let processes = || 0..PROCESSES as u8;
    let event = prop_oneof![
        1 => processes().prop_map(Event::Local),
        2 => processes().prop_map(Event::Send),
        3 => (processes(), any::<u8>()).prop_map(|(process, choice)| Event::Receive(process, choice)),
    ];
    vec(event, 1..20).prop_map(move |events| vec![step(events)])
}

/// Returns the non-zero `counts` by node, as the statement writes a vector.
pub fn by_node(counts: &[u64]) -> BTreeMap<usize, u64> {
    counts
        .iter()
        .copied()
        .enumerate()
        .filter(|(_, count)| *count > 0)
        .collect()
}

/// A history with its happened-before relation. An event is identified by its index.
pub struct History {
    pub events: Vec<Happening>,
    /// For each event, all events that happened before it.
    pub causes: Vec<BTreeSet<usize>>,
}

impl History {
    /// Computes the causes of each event: the previous event of its process, the sending of its
    /// message, and the causes of those two.
    pub fn new(events: &[Event]) -> Self {
        let events = happenings(events);

        let mut causes: Vec<BTreeSet<usize>> = Vec::new();
        for (at, event) in events.iter().enumerate() {
            let previous = events[..at]
                .iter()
                .rposition(|earlier| earlier.process == event.process);

            let mut all_causes = BTreeSet::new();
            for direct_cause in [previous, event.sent_at].into_iter().flatten() {
                all_causes.insert(direct_cause);
                all_causes.extend(&causes[direct_cause]);
            }
            causes.push(all_causes);
        }
        Self { events, causes }
    }

    /// Returns how the event `first` is related to the event `second`.
    pub fn relation(&self, first: usize, second: usize) -> Relation {
        if first == second {
            Relation::Equal
        } else if self.causes[second].contains(&first) {
            Relation::HappenedBefore
        } else if self.causes[first].contains(&second) {
            Relation::HappenedAfter
        } else {
            Relation::Concurrent
        }
    }

    /// Returns the vector time of `event`: how many events of each process are `event` or a cause
    /// of `event`.
    pub fn vector_time(&self, event: usize) -> Vec<u64> {
        let mut counts = vec![0; PROCESSES as usize];
        counts[self.events[event].process as usize] += 1;
        for &cause in &self.causes[event] {
            counts[self.events[cause].process as usize] += 1;
        }
        counts
    }
}

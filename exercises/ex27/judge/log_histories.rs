//! Generates the history of a log whose node leads some terms and follows in others.
//!
//! Unlike the histories of the protocol, these histories mix the node's own commands, commits and
//! snapshots with the requests and snapshots of other leaders. Indices and terms may be large.

use ex27_protocol::{Position, Step, steps::*};
use proptest::sample::{Index, select};
use proptest::{collection::vec, prelude::*};

use crate::judge::PAST_U32;
use crate::judge::log_scripts::{Request, SLOT, own_command, own_snapshot, snapshot_at};

/// The last indices of the snapshot with which a history starts. 0 stands for no snapshot.
const FIRST_INDICES: &[u64] = &[0, 0, 0, 2, 254, PAST_U32 - 2];
/// The differences between successive terms. A repeated value is more frequent.
const TERM_GAPS: &[u64] = &[1, 1, 1, 256, PAST_U32];
/// The lengths of commands, in bytes.
const COMMAND_LENGTHS: &[u32] = &[1, 1, 0, 3];

/// The term of one leader.
#[derive(Debug, Clone)]
struct Term {
    /// Whether the node under test is the leader.
    is_own: bool,
    /// The difference from the previous term.
    gap: u64,
    /// Selects how many of the previous leader's uncommitted entries another leader has.
    kept: Index,
    /// The number of commands that the leader takes.
    commands: u64,
    events: Vec<Event>,
}

/// An event during a term. Each [`Index`] selects from the possibilities at that time.
#[derive(Debug, Clone)]
enum Event {
    /// Another leader sends a part of its log.
    Send {
        prev: Index,
        count: Index,
    },
    /// An earlier request arrives again.
    Repeat(Index),
    /// The leader commits up to one of its own entries, and tells the log.
    Commit(Index),
    /// Another leader sends a snapshot of committed entries.
    Restore(Index),
    /// The leader's whole log is committed, and the node makes a snapshot.
    Compact,
    Apply,
}

/// Generates the histories.
pub fn histories() -> impl Strategy<Value = Vec<Step>> {
    let index = any::<Index>;
    let event = prop_oneof![
        4 => (index(), index()).prop_map(|(prev, count)| Event::Send { prev, count }),
        1 => index().prop_map(Event::Repeat),
        2 => index().prop_map(Event::Commit),
        2 => index().prop_map(Event::Restore),
        1 => Just(Event::Compact),
        2 => Just(Event::Apply),
    ];
    let fields = (
        prop::bool::weighted(0.4),
        select(TERM_GAPS),
        index(),
        1..4_u64,
        vec(event, 0..5),
    );
    let term = fields.prop_map(|(is_own, gap, kept, commands, events)| Term {
        is_own,
        gap,
        kept,
        commands,
        events,
    });

    let settings = (select(FIRST_INDICES), select(COMMAND_LENGTHS), 1..4_u16);
    (settings, vec(term, 2..6)).prop_map(|((first_index, command_len, threshold), terms)| {
        let mut history = History::new(first_index, command_len, threshold);
        for term in &terms {
            history.run(term);
        }
        history.script.push(apply(SLOT));
        history.script
    })
}

/// A script under construction, and the state of the current leader.
struct History {
    script: Vec<Step>,
    /// The requests of other leaders so far.
    requests: Vec<Step>,
    command_len: u32,
    term: u64,
    is_own_term: bool,
    /// The end of the first snapshot. The other fields count entries from here on.
    base: Position,
    /// The term of each entry in the leader's log.
    entry_terms: Vec<u64>,
    /// The number of committed entries.
    committed: usize,
}

impl History {
    /// Starts a history with a snapshot up to `first_index`, or with a new log if that index is 0.
    fn new(first_index: u64, command_len: u32, threshold: u16) -> Self {
        let mut script = vec![new_manager(SLOT, threshold)];
        let mut base = Position::START;
        if first_index > 0 {
            base = Position::new(first_index, 1);
            script.push(restore_snapshot(SLOT, snapshot_at(base, 1)));
        }

        Self {
            script,
            requests: Vec::new(),
            command_len,
            term: base.term,
            is_own_term: false,
            base,
            entry_terms: Vec::new(),
            committed: 0,
        }
    }

    /// Adds the steps of a term.
    fn run(&mut self, term: &Term) {
        if term.is_own {
            // The node wins with the log of the previous leader.
            self.send_whole_log();
        } else {
            let uncommitted = self.entry_terms.len() - self.committed;
            self.entry_terms
                .truncate(self.committed + term.kept.index(uncommitted + 1));
        }
        self.term += term.gap;
        self.is_own_term = term.is_own;

        for _ in 0..term.commands {
            self.entry_terms.push(self.term);
            if term.is_own {
                self.script.push(own_command(self.term, self.command_len));
            }
        }
        if !term.is_own {
            // The first heartbeat tells the node the new term.
            self.send(self.entry_terms.len(), 0);
        }

        for event in &term.events {
            self.add_event(event);
        }
    }

    /// Adds the steps of `event`, unless the event cannot happen now.
    fn add_event(&mut self, event: &Event) {
        let length = self.entry_terms.len();
        match event {
            Event::Send { prev, count } if !self.is_own_term => {
                let skipped = prev.index(length + 1);
                self.send(skipped, count.index(length - skipped + 1));
            }
            Event::Repeat(request) if !self.requests.is_empty() => {
                self.script.push(request.get(&self.requests).clone());
            }
            Event::Commit(last) => {
                let own_entries = self.entry_terms.iter().filter(|term| **term == self.term).count();
                self.committed = self.committed.max(length - last.index(own_entries));
                self.send(self.committed, 0);
            }
            Event::Restore(last) if !self.is_own_term && self.committed > 0 => {
                let end = self.position_after(1 + last.index(self.committed));
                self.script.push(restore_snapshot(SLOT, snapshot_at(end, 1)));
            }
            Event::Compact => {
                self.send_whole_log();
                self.committed = length;
                self.script.push(own_snapshot(1));
            }
            Event::Apply => self.script.push(apply(SLOT)),
            _ => {}
        }
    }

    /// Returns the position of the last of the leader's first `count` entries.
    fn position_after(&self, count: usize) -> Position {
        if count == 0 {
            return self.base;
        }
        Position::new(self.base.index + count as u64, self.entry_terms[count - 1])
    }

    /// Makes the node's log equal to the leader's, unless the node is the leader.
    fn send_whole_log(&mut self) {
        if !self.is_own_term && !self.entry_terms.is_empty() {
            self.send(0, self.entry_terms.len());
        }
    }

    /// Adds a request that skips the leader's first `skipped` entries and has the next `count`.
    fn send(&mut self, skipped: usize, count: usize) {
        let step = Request::of_term(self.term)
            .after(self.position_after(skipped))
            .with_commands(&self.entry_terms[skipped..skipped + count], self.command_len)
            .committing(self.base.index + self.committed as u64)
            .step();

        if !self.is_own_term {
            self.requests.push(step.clone());
        }
        self.script.push(step);
    }
}

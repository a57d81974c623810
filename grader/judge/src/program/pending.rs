//! Holds the results of checks until their derived tests are confirmed.

use runner::Protocol;

use crate::property::Confirmation;
use crate::subject::Subject;
use crate::wire::Event;

/// The events that wait for the last check of a request.
pub(super) struct Pending<L: Protocol> {
    /// Each event, with the index of its confirmation if it needs one.
    events: Vec<(Event, Option<usize>)>,
    /// Distinct confirmations. Many checks shrink the same bug to the same script.
    confirmations: Vec<Confirmation<L>>,
}

// Deriving this would require `L: Default`.
impl<L: Protocol> Default for Pending<L> {
    fn default() -> Self {
        Self {
            events: Vec::new(),
            confirmations: Vec::new(),
        }
    }
}

impl<L: Protocol> Pending<L> {
    /// Adds an event, whose test is kept only if `confirmation` succeeds.
    pub(super) fn push(&mut self, event: Event, confirmation: Option<Confirmation<L>>) {
        let index = confirmation.map(|confirmation| self.index_of(confirmation));
        self.events.push((event, index));
    }

    /// Returns the index of `confirmation`, which is added if it is new.
    fn index_of(&mut self, confirmation: Confirmation<L>) -> usize {
        if let Some(index) = self.confirmations.iter().position(|it| *it == confirmation) {
            return index;
        }
        self.confirmations.push(confirmation);
        self.confirmations.len() - 1
    }

    /// Runs the confirmations on `subject`, and takes the events without their unreliable tests.
    pub(super) fn confirm(&mut self, subject: &mut dyn Subject<L>) -> Vec<Event> {
        let mut is_reliable = Vec::new();
        for confirmation in self.confirmations.drain(..) {
            is_reliable.push(confirmation.recurs(subject));
        }

        let mut events = Vec::new();
        for (mut event, index) in self.events.drain(..) {
            if index.is_some_and(|index| !is_reliable[index])
                && let Event::Check { counterexample, .. } = &mut event
                && let Some(counterexample) = counterexample
            {
                counterexample.test = None;
            }
            events.push(event);
        }
        events
    }
}

//! Holds back the results of checks until the tests that were derived from their counterexamples
//! are confirmed to fail reliably.

use runner::Protocol;

use crate::property::Confirmation;
use crate::subject::Subject;
use crate::wire::Event;

/// The events for the grader that the judge holds back until the last check of a request has run.
/// The judge must first confirm that the Rust tests in these events reproduce their failures.
pub(super) struct Pending<L: Protocol> {
    /// Each event, with an index into `confirmations` if the event has a Rust test whose failure
    /// must be confirmed.
    events: Vec<(Event, Option<usize>)>,
    /// The confirmations without duplicates, because many checks shrink the same bug to the same
    /// script.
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
    /// Queues an event. If the event's counterexample has a Rust test that reproduces it,
    /// `confirmation` later reruns the script to decide whether the test is kept.
    pub(super) fn push(&mut self, event: Event, confirmation: Option<Confirmation<L>>) {
        let index = confirmation.map(|confirmation| self.index_of(confirmation));
        self.events.push((event, index));
    }

    /// Returns the index of `confirmation` in the list, after adding it if it is new.
    fn index_of(&mut self, confirmation: Confirmation<L>) -> usize {
        if let Some(index) = self.confirmations.iter().position(|it| *it == confirmation) {
            return index;
        }
        self.confirmations.push(confirmation);
        self.confirmations.len() - 1
    }

    /// Removes and returns all queued events. First reruns, on `subject`, the scripts from which
    /// Rust tests were derived. A test whose failure does not recur reliably is removed from its
    /// event.
    pub(super) fn confirm(&mut self, subject: &mut dyn Subject<L>) -> Vec<Event> {
        let mut is_reliable = Vec::new();
        for confirmation in self.confirmations.drain(..) {
            is_reliable.push(confirmation.recurs(subject));
        }

        let mut events = Vec::new();
        for (mut event, index) in self.events.drain(..) {
            let has_unreliable_test = index.is_some_and(|index| !is_reliable[index]);
            if has_unreliable_test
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

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;
    use crate::in_process::InProcess;
    use crate::property::{PropertyRunner, Verdict, matches_reference};
    use crate::wire::Status;

    runner::protocol! {
        /// An echo.
        pub trait Echo {
            /// Returns its argument.
            fn echo(number: u8) -> u8 => "echo({number})";
        }
    }

    /// Answers with a function of the argument.
    struct Driver(fn(u8) -> u8);

    impl Echo for Driver {
        fn echo(&mut self, number: u8) -> u8 {
            self.0(number)
        }
    }

    /// Adds the result of a check that finds a wrong echo.
    fn push_failure(pending: &mut Pending<Script>) {
        let mut subject = InProcess::<Script>::new(|| Box::new(Driver(|_| 0)));
        let mut reference = InProcess::<Script>::new(|| Box::new(Driver(|number| number)));
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 0, "echo");
        let Verdict::Failed(found) = runner.every([vec![steps::echo(1)]], matches_reference) else {
            panic!("the echo is wrong");
        };

        let confirmation = runner.take_confirmation(found.test.as_ref().unwrap());
        let event = Event::Check {
            name: "echo".to_owned(),
            verdict: Status::Failed,
            detail: String::new(),
            counterexample: Some(found),
            runs: 1,
            restarts: 0,
            crash: None,
            unreproduced: Vec::new(),
            peak: Default::default(),
            cpu_ms: 0.0,
            wall_ms: 0.0,
        };
        pending.push(event, confirmation);
    }

    /// Returns the number of tests that are left of two equal failures, once `driver` has run them.
    fn count_confirmed_tests(driver: runner::Driver<Script>) -> usize {
        let mut pending = Pending::default();
        push_failure(&mut pending);
        push_failure(&mut pending);
        assert_eq!(pending.confirmations.len(), 1);

        let events = pending.confirm(&mut InProcess::new(driver));
        let has_test = |event: &&Event| match event {
            Event::Check {
                counterexample: Some(found),
                ..
            } => found.test.is_some(),
            _ => false,
        };
        events.iter().filter(has_test).count()
    }

    #[test]
    fn a_test_that_always_fails_is_kept() {
        assert_eq!(count_confirmed_tests(|| Box::new(Driver(|_| 0))), 2);
    }

    #[test]
    fn a_test_that_sometimes_passes_is_removed() {
        static CALLS: AtomicU32 = AtomicU32::new(0);
        fn is_right_once(number: u8) -> u8 {
            let is_third_call = CALLS.fetch_add(1, Ordering::Relaxed) == 2;
            if is_third_call { number } else { 0 }
        }

        assert_eq!(count_confirmed_tests(|| Box::new(Driver(is_right_once))), 0);
    }
}

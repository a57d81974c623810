//! Turns a script with concurrent calls into sequences of ordinary steps.

use std::collections::BTreeMap;

use ex18_protocol::{Called, Op, Outcome, Received, Response, Slot, Step, steps};

use crate::judge::Case;
use crate::judge::scripts::{GROUP, QUEUE, STREAM, SUBJECT, TOPIC, member};

/// A step and its response.
#[derive(Clone)]
pub struct Call {
    /// The index of the step in the script.
    pub at: usize,
    /// The step.
    pub step: Step,
    /// The response.
    pub response: Response,
    /// The number of the first message or entry that the step adds, if it adds any.
    pub number: u32,
    /// Whether the call is a `next` that waited until its timeout, long after the last event.
    pub has_timed_out: bool,
}

impl Call {
    /// Returns the number of the message that the call received, such as 3 for the payload `m3`.
    fn received_number(&self) -> Option<u32> {
        let payload = match &self.response {
            Response::poll(Some(record)) => &record.message,
            Response::take(Some(payload)) => payload,
            _ => return None,
        };
        payload.strip_prefix('m')?.parse().ok()
    }
}

/// Numbers messages and entries as the driver does.
#[derive(Default)]
struct Numbering {
    /// The number of messages so far, in all systems together.
    messages: u32,
    /// The number of entries so far in each stream.
    entries: BTreeMap<Slot, u32>,
}

impl Numbering {
    /// Counts the messages or entries that `step` adds, and returns the number of the first.
    /// Messages are numbered from 1, and entries from 0.
    fn count(&mut self, step: &Step) -> u32 {
        if let Step::add { stream, entries } = step {
            let length = self.entries.entry(*stream).or_default();
            let first_entry = *length;
            *length += u32::from(*entries);
            return first_entry;
        }

        let first_message = self.messages + 1;
        self.messages += match step {
            Step::publish { messages, .. } => u32::from(*messages),
            Step::send { .. } | Step::put { .. } | Step::take_meanwhile { .. } => 1,
            _ => 0,
        };
        first_message
    }

    /// Returns the call of the step with index `at`, and counts the messages that the step adds.
    fn call(&mut self, at: usize, step: Step, response: Response) -> Call {
        let number = self.count(&step);
        Call {
            at,
            step,
            response,
            number,
            has_timed_out: false,
        }
    }

    /// Returns a call for each of `ops` that was not skipped.
    fn calls(&mut self, at: usize, ops: &[Op], outcomes: &[Outcome]) -> Vec<Call> {
        let mut calls = Vec::new();
        for (op, outcome) in ops.iter().zip(outcomes) {
            if let Some(response) = as_response(*op, outcome.clone()) {
                calls.push(self.call(at, as_step(*op), response));
            }
        }
        calls
    }

    /// Returns the calls of a `while_waiting` step: the events, then the waiters that returned in
    /// time, and then the other waiters.
    fn waiting_calls(&mut self, at: usize, waiters: &[Op], events: &[Op], outcomes: &[Outcome]) -> Vec<Call> {
        let (waiter_outcomes, event_outcomes) = outcomes.split_at(waiters.len());
        let event_calls = self.calls(at, events, event_outcomes);

        let mut waiter_calls = Vec::new();
        for (op, outcome) in waiters.iter().zip(waiter_outcomes) {
            if let Some(response) = as_response(*op, outcome.clone()) {
                // A `poll` has a timeout of its own, so a late `poll` does no harm.
                let must_be_woken = !matches!(op, Op::Poll(_));

                let mut call = self.call(at, as_step(*op), response);
                call.has_timed_out = must_be_woken && matches!(outcome, Outcome::AtTimeout(_));
                waiter_calls.push(call);
            }
        }

        // Waiters may be served in any order, so assume the order of their messages.
        waiter_calls.sort_by_key(|call| (call.has_timed_out, call.received_number()));
        [event_calls, waiter_calls].concat()
    }
}

/// Returns the calls of a script, once for each order of its racing operations.
pub fn possible_orders(case: &Case<'_>) -> Vec<Vec<Call>> {
    let mut numbering = Numbering::default();
    let mut histories = vec![Vec::new()];
    for (at, step, response) in case.steps() {
        let calls = match (step, response) {
            (Step::race { first, second, .. }, Response::race(raced)) => {
                let first_calls = numbering.calls(at, &[*first], &raced.results[0]);
                let second_calls = numbering.calls(at, second, &raced.results[1]);

                // A script has at most one race, so there is one history so far.
                histories = interleavings(&histories[0], &first_calls, &second_calls);
                continue;
            }
            (Step::while_waiting { waiters, events }, Response::while_waiting(outcomes)) => {
                numbering.waiting_calls(at, waiters, events, outcomes)
            }
            _ => vec![numbering.call(at, step.clone(), response.clone())],
        };

        for history in &mut histories {
            history.extend_from_slice(&calls);
        }
    }
    histories
}

/// Returns each history that consists of `earlier`, and then `second` with `first` inserted at some
/// place.
fn interleavings(earlier: &[Call], first: &[Call], second: &[Call]) -> Vec<Vec<Call>> {
    let mut histories = Vec::new();
    for place in 0..=second.len() {
        let (before, after) = second.split_at(place);
        histories.push([earlier, before, first, after].concat());
    }
    histories
}

/// Returns the ordinary step that makes the same call as `op`.
fn as_step(op: Op) -> Step {
    match op {
        Op::Send => steps::send(TOPIC, None),
        Op::Join(consumer) => member(consumer),
        Op::Poll(consumer) => steps::poll(consumer),
        Op::Leave(consumer) => steps::leave(consumer),
        Op::Publish => steps::publish(SUBJECT, 1),
        Op::Listen(subscriber) => steps::listen(subscriber, SUBJECT),
        Op::Receive(subscriber) => steps::receive(subscriber),
        Op::StopListening(subscriber) => steps::stop_listening(subscriber),
        Op::Declare => steps::declare(QUEUE),
        Op::Put => steps::put(QUEUE),
        Op::Take(worker) => steps::take(worker),
        Op::Add => steps::add(STREAM, 1),
        Op::GroupRead(consumer) => steps::group_read(STREAM, GROUP, consumer, None),
    }
}

/// Returns `outcome` as the response to the step of [`as_step`], or `None` if `op` was skipped.
fn as_response(op: Op, outcome: Outcome) -> Option<Response> {
    let response = match (op, outcome) {
        (_, Outcome::AtTimeout(outcome)) => return as_response(op, *outcome),
        (Op::Send, Outcome::Record(record)) => Response::send(record),
        (Op::Join(_), Outcome::Done) => Response::join(None),
        (Op::Poll(_), Outcome::Record(record)) => Response::poll(record),
        (Op::Leave(_), Outcome::Done) => Response::leave(()),
        (Op::Publish, Outcome::IsOk(is_ok)) => Response::publish(is_ok),
        (Op::Listen(_), Outcome::IsOk(is_ok)) => Response::listen(is_ok),
        (Op::Receive(_), Outcome::Payload(payload)) => Response::receive(Called(payload.map(Received::Message))),
        (Op::StopListening(_), Outcome::Done) => Response::stop_listening(()),
        (Op::Declare, Outcome::IsOk(is_ok)) => Response::declare(is_ok),
        (Op::Put, Outcome::IsOk(is_ok)) => Response::put(is_ok),
        (Op::Take(_), Outcome::Payload(payload)) => Response::take(payload),
        (Op::Add, Outcome::IsOk(is_ok)) => Response::add(is_ok),
        (Op::GroupRead(_), Outcome::Entries(entries)) => Response::group_read(entries),
        _ => return None,
    };
    Some(response)
}

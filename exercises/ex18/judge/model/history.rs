//! Turns a script with a race into sequences of ordinary steps.

use std::collections::BTreeMap;

use ex18_protocol::{Accepted, Op, Outcome, Received, Reset, Response, Slot, Step, StreamId, steps};

use crate::judge::Case;

/// A step and its response.
#[derive(Clone)]
pub struct Call {
    /// The index of the step in the script.
    pub at: usize,
    /// The step.
    pub step: Step,
    /// The response.
    pub response: Response,
    /// The number of the first message or entry that the step adds, if any.
    pub number: u32,
    /// Whether the call waited until its timeout, long after the last message had become available.
    pub has_timed_out: bool,
}

/// Numbers messages and entries as the driver does.
#[derive(Default)]
struct Counters {
    messages: u32,
    entries: BTreeMap<Slot, u32>,
}

impl Counters {
    fn call(&mut self, at: usize, step: Step, response: Response) -> Call {
        let (counter, first, added) = match step {
            Step::add { x, entries } => (self.entries.entry(x).or_default(), 0, entries),
            Step::publish { messages, .. } => (&mut self.messages, 1, messages),
            Step::send { .. } | Step::put { .. } | Step::take_meanwhile { .. } => (&mut self.messages, 1, 1),
            _ => (&mut self.messages, 0, 0),
        };
        let number = *counter + first;
        *counter += u32::from(added);
        Call {
            at,
            step,
            response,
            number,
            has_timed_out: false,
        }
    }

    /// Returns the calls of a `while_waiting` step: the events, then the waiters that returned in
    /// time, and then the other waiters.
    fn waiting_calls(&mut self, at: usize, waiters: &[Op], events: &[Op], outcomes: &[Outcome]) -> Vec<Call> {
        let (waiter_outcomes, event_outcomes) = outcomes.split_at(waiters.len());
        let events = events.iter().zip(event_outcomes);
        let waiters = waiters.iter().zip(waiter_outcomes);

        let mut calls = Vec::new();
        for (op, outcome) in events.chain(waiters) {
            if let Some((step, response)) = as_step(*op, outcome.clone()) {
                let mut call = self.call(at, step, response);
                call.has_timed_out = matches!(outcome, Outcome::AtTimeout(_));
                calls.push(call);
            }
        }
        calls.sort_by_key(|call| call.has_timed_out);
        calls
    }
}

/// Returns the calls of a script, once for each order of its concurrent operations.
pub fn orders(case: &Case<'_>) -> Vec<Vec<Call>> {
    let (mut counters, mut orders) = (Counters::default(), vec![Vec::new()]);
    for (at, step, response) in case.steps() {
        if let (Step::while_waiting { waiters, events }, Response::while_waiting(outcomes)) = (step, response) {
            let calls = counters.waiting_calls(at, waiters, events, outcomes);
            orders.iter_mut().for_each(|order| order.extend_from_slice(&calls));
            continue;
        }

        let (Step::race { a, b, .. }, Response::race(raced)) = (step, response) else {
            let call = counters.call(at, step.clone(), response.clone());
            orders.iter_mut().for_each(|order| order.push(call.clone()));
            continue;
        };
        let [first, second] = [(std::slice::from_ref(a), 0), (b.as_slice(), 1)].map(|(ops, thread)| {
            let pairs = ops.iter().zip(&raced.results[thread]);
            let calls = pairs.filter_map(|(op, outcome)| as_step(*op, outcome.clone()));
            Vec::from_iter(calls.map(|(step, response)| counters.call(at, step, response)))
        });
        let merge = |split| [&orders[0], &second[..split], &first, &second[split..]].concat();
        orders = (0..=second.len()).map(merge).collect();
    }
    orders
}

/// Returns the ordinary step and response that an operation amounts to.
fn as_step(op: Op, outcome: Outcome) -> Option<(Step, Response)> {
    Some(match (op, outcome) {
        (_, Outcome::AtTimeout(outcome)) => return as_step(op, *outcome),
        (Op::CreateTopic, Outcome::IsOk(is_ok)) => (steps::create(0, 2), Response::create(is_ok)),
        (Op::Send, Outcome::Record(record)) => (steps::send(0, None), Response::send(record)),
        (Op::Join(c), Outcome::Done) => (steps::join(c, Some(0), Reset::Earliest, vec![0]), Response::join(None)),
        (Op::Poll(c), Outcome::Record(record)) => (steps::poll(c), Response::poll(record)),
        (Op::Leave(c), Outcome::Done) => (steps::leave(c), Response::leave(())),
        (Op::Publish, Outcome::IsOk(is_ok)) => (steps::publish(0, 1), Response::publish(is_ok)),
        (Op::Listen(l), Outcome::IsOk(is_ok)) => (steps::listen(l, 0), Response::listen(is_ok)),
        (Op::Receive(l), Outcome::Payload(text)) => (steps::receive(l), Response::receive(text.map(Received::Message))),
        (Op::StopListening(l), Outcome::Done) => (steps::stop_listening(l), Response::stop_listening(())),
        (Op::Declare, Outcome::IsOk(is_ok)) => (steps::declare(0), Response::declare(is_ok)),
        (Op::Put, Outcome::IsOk(is_ok)) => (steps::put(0), Response::put(is_ok)),
        (Op::Take(w), Outcome::Payload(text)) => (steps::take(w), Response::take(text)),
        (Op::Ack(w), Outcome::IsOk(is_ok)) => (steps::ack(w, 0), Response::ack(Accepted(Some(is_ok)))),
        (Op::DropConsumer(w), Outcome::Done) => (steps::drop_consumer(w), Response::drop_consumer(())),
        (Op::Add, Outcome::IsOk(is_ok)) => (steps::add(0, 1), Response::add(is_ok)),
        (Op::Group, Outcome::IsOk(is_ok)) => (
            steps::group(0, 0, StreamId::Number(0)),
            Response::group(Accepted(Some(is_ok))),
        ),
        (Op::GroupRead(c), Outcome::Entries(read)) => (steps::group_read(0, 0, c, None), Response::group_read(read)),
        (Op::GroupAck, Outcome::Count(count)) => (steps::group_ack(0, 0, vec![0]), Response::group_ack(count)),
        (Op::GroupClaim(c), Outcome::Entries(read)) => {
            (steps::group_claim(0, 0, c, vec![0]), Response::group_claim(read))
        }
        _ => return None,
    })
}

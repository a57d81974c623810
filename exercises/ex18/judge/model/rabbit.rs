//! The model of RabbitMQ: a message has one holder at a time, and stays until its holder
//! acknowledges it.

use std::collections::{BTreeMap, BTreeSet};

use ex18_protocol::{Accepted, Response, Slot, Step, name};

use super::{Call, Mismatch, Model, not_woken};

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Ready,
    Held(Slot),
    Acknowledged,
}

struct Queued {
    payload: String,
    q: Slot,
    state: State,
    /// Whether it must be delivered. Not so if its queue was unknown or its acknowledgement failed.
    is_owed: bool,
    /// Whether its order matters: no consumer, which may have prefetched it, was dropped since.
    is_ordered: bool,
}

/// Messages are given by their index in [`Rabbit::messages`].
struct Consumer {
    q: Slot,
    /// The messages that the driver has not tried to acknowledge.
    held: Vec<usize>,
    newest: Option<usize>,
}

/// All published messages, and the consumers.
#[derive(Default)]
pub struct Rabbit {
    declared: BTreeSet<Slot>,
    messages: Vec<Queued>,
    consumers: BTreeMap<Slot, Consumer>,
}

impl Model for Rabbit {
    /// Acknowledgements of messages that the consumer does not hold must have no effect, so they
    /// are ignored, whatever they return.
    fn apply(&mut self, call: &Call) -> Result<(), Mismatch> {
        match (&call.step, &call.response) {
            (Step::declare { q }, Response::declare(true)) => self.declared.extend([*q]),
            (Step::put { q }, Response::put(true)) => self.put(*q, call.number),
            (Step::consume { w, q }, Response::consume(is_accepted)) => {
                self.drop_consumer(*w);
                let consumer = Consumer {
                    q: *q,
                    held: Vec::new(),
                    newest: None,
                };
                self.consumers.extend(is_accepted.then_some((*w, consumer)));
            }
            (Step::drop_consumer { w }, _) => self.drop_consumer(*w),
            (Step::take { w }, _) if call.has_timed_out => {
                if let Some(message) = self.available_to(*w) {
                    return Err(not_woken(&format!("w{w}"), &message.payload));
                }
            }
            (Step::take { w }, Response::take(Some(payload))) => return self.deliver(*w, payload),
            (Step::take_all { w }, Response::take_all(payloads)) => {
                return payloads.iter().try_for_each(|payload| self.deliver(*w, payload));
            }
            (Step::take_meanwhile { w, q, .. }, Response::take_meanwhile(payload))
                if self.consumers.contains_key(w) =>
            {
                self.put(*q, call.number);
                return payload.iter().try_for_each(|payload| self.deliver(*w, payload));
            }
            (Step::ack { w, number }, Response::ack(Accepted(Some(is_accepted)))) => {
                self.acknowledge(*w, *number, *is_accepted)
            }
            _ => {}
        }
        Ok(())
    }

    fn undelivered(&self) -> Option<String> {
        let is_consumed = |q| self.consumers.values().any(|consumer| consumer.q == q);
        let mut waiting = self.messages.iter().filter(|message| message.state == State::Ready);
        let lost = waiting.find(|message| message.is_owed && is_consumed(message.q))?;
        Some(format!(
            "{} of queue `{}`, which no holder has acknowledged",
            lost.payload,
            name('q', lost.q)
        ))
    }
}

impl Rabbit {
    /// Returns the oldest message that the consumer `w` could take.
    fn available_to(&self, w: Slot) -> Option<&Queued> {
        let queue = self.consumers.get(&w)?.q;
        let is_available = |message: &&Queued| message.q == queue && message.is_owed && message.state == State::Ready;
        self.messages.iter().find(is_available)
    }

    fn put(&mut self, q: Slot, number: u32) {
        self.messages.push(Queued {
            payload: format!("m{number}"),
            q,
            state: State::Ready,
            is_owed: self.declared.contains(&q),
            is_ordered: true,
        });
    }

    fn drop_consumer(&mut self, w: Slot) {
        let Some(consumer) = self.consumers.remove(&w) else {
            return;
        };
        for message in self.messages.iter_mut().filter(|message| message.q == consumer.q) {
            message.is_ordered = false;
            if message.state == State::Held(w) {
                message.state = State::Ready;
            }
        }
    }

    fn acknowledge(&mut self, w: Slot, number: u8, is_accepted: bool) {
        if let Some(consumer) = self.consumers.get_mut(&w)
            && let Some(at) = usize::from(number).checked_rem(consumer.held.len())
        {
            let message = &mut self.messages[consumer.held.remove(at)];
            message.is_owed = false;
            if is_accepted {
                message.state = State::Acknowledged;
            }
        }
    }

    fn deliver(&mut self, w: Slot, payload: &str) -> Result<(), Mismatch> {
        let Some(consumer) = self.consumers.get_mut(&w) else {
            return Ok(());
        };
        let is_queued = |message: &Queued| message.payload == payload && message.q == consumer.q;
        let Some(index) = self.messages.iter().position(is_queued) else {
            return Err((
                format!("a message of queue `{}`", name('q', consumer.q)),
                payload.to_owned(),
            ));
        };
        let expected = "a message that is neither held nor acknowledged".to_owned();
        match (self.messages[index].state, consumer.newest) {
            (State::Held(holder), _) => return Err((expected, format!("{payload}, which w{holder} holds"))),
            (State::Acknowledged, _) => return Err((expected, format!("{payload}, which was acknowledged"))),
            (State::Ready, Some(newest)) if newest > index && self.messages[index].is_ordered => {
                let actual = format!("{payload} after {}", self.messages[newest].payload);
                return Err(("messages in the order of their publication".to_owned(), actual));
            }
            (State::Ready, _) => {}
        }
        self.messages[index].state = State::Held(w);
        consumer.held.push(index);
        consumer.newest = consumer.newest.max(Some(index));
        Ok(())
    }
}

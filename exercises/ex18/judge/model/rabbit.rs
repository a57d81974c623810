//! The model of RabbitMQ: a message has one holder at a time, and stays until its holder
//! acknowledges it.

use std::collections::{BTreeMap, BTreeSet};

use ex18_protocol::{Accepted, Response, Slot, Step, name};

use super::{Call, Model, not_woken};
use crate::judge::Mismatch;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Ready,
    HeldBy(Slot),
    Acknowledged,
}

struct Queued {
    payload: String,
    queue: Slot,
    state: State,
    /// Whether the message must be delivered. It need not be if its queue was unknown, or if its
    /// holder has tried to acknowledge it.
    is_owed: bool,
    /// Whether the message must come before newer messages. It need not once a consumer of its
    /// queue has been dropped, because that consumer may have prefetched the message.
    is_ordered: bool,
}

impl Queued {
    /// Returns whether a consumer of `queue` that asks for a message must be able to get this one.
    fn is_available_in(&self, queue: Slot) -> bool {
        self.queue == queue && self.is_owed && self.state == State::Ready
    }
}

/// A live consumer. Messages are given by their index in [`Rabbit::messages`].
struct Consumer {
    queue: Slot,
    /// The messages that the driver has not tried to acknowledge.
    held: Vec<usize>,
    /// The most recently published message that the consumer has received.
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
    /// Acknowledgements of messages that the consumer does not hold must have no effect, so the
    /// model ignores them, whatever they return.
    fn apply(&mut self, call: &Call) -> Result<(), Mismatch> {
        match (&call.step, &call.response) {
            (Step::declare { queue }, Response::declare(true)) => {
                self.declared.insert(*queue);
            }
            (Step::put { queue }, Response::put(true)) => self.put(*queue, call.number),
            (&Step::consume { worker, queue }, &Response::consume(is_accepted)) => {
                self.drop_consumer(worker);
                if is_accepted {
                    self.consumers.insert(
                        worker,
                        Consumer {
                            queue,
                            held: Vec::new(),
                            newest: None,
                        },
                    );
                }
            }
            (Step::drop_consumer { worker }, _) => self.drop_consumer(*worker),
            (Step::take { worker }, _) if call.has_timed_out => {
                if let Some(message) = self.available_to(*worker) {
                    return Err(not_woken(&format!("w{worker}"), &message.payload));
                }
            }
            (Step::take { worker }, Response::take(Some(payload))) => self.deliver(*worker, payload)?,
            (Step::take_all { worker }, Response::take_all(payloads)) => {
                for payload in payloads {
                    self.deliver(*worker, payload)?;
                }
            }
            (Step::take_meanwhile { worker, queue, .. }, Response::take_meanwhile(payload))
            | (Step::take_cancelled { worker, queue, .. }, Response::take_cancelled(payload)) => {
                self.put_and_deliver(*queue, call.number, *worker, payload.as_deref())?;
            }
            (Step::ack { worker, number }, Response::ack(Accepted(Some(is_accepted)))) => {
                self.acknowledge(*worker, *number, *is_accepted);
            }
            _ => {}
        }
        Ok(())
    }

    fn undelivered(&self) -> Option<String> {
        let lost = self.consumers.keys().find_map(|worker| self.available_to(*worker))?;
        let queue = name('q', lost.queue);
        Some(format!(
            "{} of queue `{queue}`, which no holder has acknowledged",
            lost.payload
        ))
    }
}

impl Rabbit {
    /// Returns the oldest message that `worker` could take.
    fn available_to(&self, worker: Slot) -> Option<&Queued> {
        let queue = self.consumers.get(&worker)?.queue;
        self.messages.iter().find(|message| message.is_available_in(queue))
    }

    /// Records the publication of the message with this `number`.
    fn put(&mut self, queue: Slot, number: u32) {
        self.messages.push(Queued {
            payload: format!("m{number}"),
            queue,
            state: State::Ready,
            is_owed: self.declared.contains(&queue),
            is_ordered: true,
        });
    }

    /// Applies a step that publishes message `number` while `worker` calls `next`, which returned
    /// `received`. The driver skips the whole step if the worker does not exist.
    fn put_and_deliver(
        &mut self,
        queue: Slot,
        number: u32,
        worker: Slot,
        received: Option<&str>,
    ) -> Result<(), Mismatch> {
        if !self.consumers.contains_key(&worker) {
            return Ok(());
        }

        self.put(queue, number);
        match received {
            Some(payload) => self.deliver(worker, payload),
            None => Ok(()),
        }
    }

    /// Removes `worker`, and makes the messages that it holds available again.
    fn drop_consumer(&mut self, worker: Slot) {
        let Some(consumer) = self.consumers.remove(&worker) else {
            return;
        };
        for message in &mut self.messages {
            if message.queue == consumer.queue {
                message.is_ordered = false;
            }
            if message.state == State::HeldBy(worker) {
                message.state = State::Ready;
            }
        }
    }

    /// Records an acknowledgement of a message that `worker` holds. As in the driver, `number`
    /// wraps around the held messages. After a refusal, the message may come back or not.
    fn acknowledge(&mut self, worker: Slot, number: u8, is_accepted: bool) {
        let Some(consumer) = self.consumers.get_mut(&worker) else {
            return;
        };
        if consumer.held.is_empty() {
            return;
        }

        let index = consumer.held.remove(usize::from(number) % consumer.held.len());
        let message = &mut self.messages[index];
        message.is_owed = false;
        if is_accepted {
            message.state = State::Acknowledged;
        }
    }

    /// Records that `worker` received `payload`. Fails if the message is foreign, held,
    /// acknowledged or out of order.
    fn deliver(&mut self, worker: Slot, payload: &str) -> Result<(), Mismatch> {
        const AVAILABLE: &str = "a message that is neither held nor acknowledged";

        let Some(consumer) = self.consumers.get_mut(&worker) else {
            return Ok(());
        };
        let is_this_message = |message: &Queued| message.payload == payload && message.queue == consumer.queue;
        let Some(index) = self.messages.iter().position(is_this_message) else {
            let expected = format!("a message of queue `{}`", name('q', consumer.queue));
            return Err(Mismatch::new(expected, payload));
        };

        match self.messages[index].state {
            State::HeldBy(holder) => return Err(Mismatch::new(AVAILABLE, format!("{payload}, which w{holder} holds"))),
            State::Acknowledged => return Err(Mismatch::new(AVAILABLE, format!("{payload}, which was acknowledged"))),
            State::Ready => {}
        }

        if let Some(newest) = consumer.newest
            && newest > index
            && self.messages[index].is_ordered
        {
            let actual = format!("{payload} after {}", self.messages[newest].payload);
            return Err(Mismatch::new("messages in the order of their publication", actual));
        }

        self.messages[index].state = State::HeldBy(worker);
        consumer.held.push(index);
        consumer.newest = consumer.newest.max(Some(index));
        Ok(())
    }
}

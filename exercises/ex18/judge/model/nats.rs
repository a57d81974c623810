//! The model of NATS: each subscriber receives each later message of its subject once, in order.

use std::collections::BTreeMap;

use ex18_protocol::{Called, Received, Response, Slot, Step, name};

use super::{Call, Model, not_woken};
use crate::judge::Mismatch;

struct Published {
    payload: String,
    /// A refused message may be delivered or not.
    is_accepted: bool,
}

/// A subscriber's indices into the messages of its subject.
struct Subscriber {
    subject: Slot,
    /// The first message published after the subscription.
    start: usize,
    /// The message after the last received message.
    next: usize,
}

impl Subscriber {
    /// Returns the index of the next of `messages` that the subscriber must not miss.
    fn first_owed(&self, messages: &[Published]) -> Option<usize> {
        let first_candidate = self.start.max(self.next);
        (first_candidate..messages.len()).find(|&index| messages[index].is_accepted)
    }
}

/// The messages of each subject, and the subscribers.
#[derive(Default)]
pub struct Nats {
    subjects: BTreeMap<Slot, Vec<Published>>,
    subscribers: BTreeMap<Slot, Subscriber>,
}

impl Model for Nats {
    fn apply(&mut self, call: &Call) -> Result<(), Mismatch> {
        match (&call.step, &call.response) {
            (&Step::listen { subscriber, subject }, Response::listen(true)) => {
                let start = self.subjects.entry(subject).or_default().len();
                self.subscribers.insert(
                    subscriber,
                    Subscriber {
                        subject,
                        start,
                        next: 0,
                    },
                );
            }
            (Step::listen { subscriber, .. } | Step::stop_listening { subscriber }, _) => {
                self.subscribers.remove(subscriber);
            }
            (&Step::publish { subject, messages }, &Response::publish(is_accepted)) => {
                let published = self.subjects.entry(subject).or_default();
                for number in call.number..call.number + u32::from(messages) {
                    published.push(Published {
                        payload: format!("m{number}"),
                        is_accepted,
                    });
                }
            }
            (Step::receive { subscriber }, _) if call.has_timed_out => {
                if let Some(payload) = self.owed_payload(*subscriber) {
                    return Err(not_woken(&format!("l{subscriber}"), payload));
                }
            }
            (Step::receive { subscriber }, Response::receive(Called(Some(Received::Message(payload))))) => {
                self.deliver(*subscriber, payload)?;
            }
            (Step::receive_all { subscriber }, Response::receive_all(Called(Some(drained)))) => {
                for payload in &drained.payloads {
                    self.deliver(*subscriber, payload)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn undelivered(&self) -> Option<String> {
        for &slot in self.subscribers.keys() {
            if let Some(payload) = self.owed_payload(slot) {
                return Some(format!("l{slot} receives the message {payload:?}"));
            }
        }
        None
    }
}

impl Nats {
    /// Returns the payload of the next message that the subscriber in `slot` must not miss.
    fn owed_payload(&self, slot: Slot) -> Option<&str> {
        let subscriber = self.subscribers.get(&slot)?;
        let messages = &self.subjects[&subscriber.subject];
        let index = subscriber.first_owed(messages)?;
        Some(&messages[index].payload)
    }

    /// Records that the subscriber in `slot` received `payload`. Fails if the message is foreign or
    /// repeated, or if the subscriber has missed an earlier message.
    fn deliver(&mut self, slot: Slot, payload: &str) -> Result<(), Mismatch> {
        let Some(subscriber) = self.subscribers.get_mut(&slot) else {
            return Ok(());
        };
        let messages = &self.subjects[&subscriber.subject];
        let first_owed = subscriber.first_owed(messages);

        let end_of_allowed = first_owed.map_or(messages.len(), |index| index + 1);
        for (index, message) in messages[..end_of_allowed].iter().enumerate().skip(subscriber.next) {
            if message.payload == payload {
                subscriber.next = index + 1;
                return Ok(());
            }
        }

        let expected = match first_owed {
            Some(index) => format!("{:?}", messages[index].payload),
            None => format!("no further message on {:?}", name('s', subscriber.subject)),
        };
        Err(Mismatch::new(expected, format!("{payload:?}")))
    }
}

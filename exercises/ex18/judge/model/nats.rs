//! The model of NATS: each subscriber receives each later message of its subject once, in order.

use std::collections::BTreeMap;

use ex18_protocol::{Received, Response, Slot, Step, name};

use super::{Call, Mismatch, Model, not_woken};

struct Published {
    payload: String,
    /// A refused message may be delivered or not.
    is_accepted: bool,
}

/// A subscriber's indices into the messages of its subject.
struct Subscriber {
    s: Slot,
    /// The first message published after the subscription.
    start: usize,
    /// The message after the last one received.
    next: usize,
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
            (Step::listen { l, s }, Response::listen(true)) => {
                let start = self.subjects.entry(*s).or_default().len();
                self.subscribers.insert(*l, Subscriber { s: *s, start, next: 0 });
            }
            (Step::listen { l, .. } | Step::stop_listening { l }, _) => self.subscribers.retain(|other, _| other != l),
            (Step::publish { s, messages }, Response::publish(is_accepted)) => {
                let published = (call.number..).take(usize::from(*messages)).map(|number| Published {
                    payload: format!("m{number}"),
                    is_accepted: *is_accepted,
                });
                self.subjects.entry(*s).or_default().extend(published);
            }
            (Step::receive { l }, _) if call.has_timed_out => {
                let subscriber = self.subscribers.get(l);
                if let Some((_, payload)) = subscriber.and_then(|subscriber| self.owed(subscriber)) {
                    return Err(not_woken(&format!("l{l}"), payload));
                }
            }
            (Step::receive { l }, Response::receive(Some(Received::Message(payload)))) => {
                return self.deliver(*l, payload);
            }
            (Step::receive_all { l }, Response::receive_all(Some((payloads, _)))) => {
                return payloads.iter().try_for_each(|payload| self.deliver(*l, payload));
            }
            _ => {}
        }
        Ok(())
    }

    fn undelivered(&self) -> Option<String> {
        let owed = |(l, subscriber)| Some(format!("{} to l{l}", self.owed(subscriber)?.1));
        self.subscribers.iter().find_map(owed)
    }
}

impl Nats {
    /// Returns the next message that a subscriber must not miss, with its index.
    fn owed(&self, subscriber: &Subscriber) -> Option<(usize, &str)> {
        let first = subscriber.start.max(subscriber.next);
        let mut rest = (first..).zip(&self.subjects[&subscriber.s][first..]);
        rest.find(|(_, message)| message.is_accepted)
            .map(|(index, message)| (index, message.payload.as_str()))
    }

    fn deliver(&mut self, l: Slot, payload: &str) -> Result<(), Mismatch> {
        let Some(subscriber) = self.subscribers.get(&l) else {
            return Ok(());
        };
        let mut rest = (subscriber.next..).zip(&self.subjects[&subscriber.s][subscriber.next..]);
        let found = rest
            .find(|(_, message)| message.payload == payload)
            .map(|(index, _)| index);
        let expected = match (found, self.owed(subscriber)) {
            (Some(index), owed) if owed.is_none_or(|(owed, _)| index <= owed) => {
                self.subscribers
                    .entry(l)
                    .and_modify(|subscriber| subscriber.next = index + 1);
                return Ok(());
            }
            (_, Some((_, owed))) => format!("{owed} next"),
            (_, None) => format!("no further message on `{}`", name('s', subscriber.s)),
        };
        Err((expected, payload.to_owned()))
    }
}

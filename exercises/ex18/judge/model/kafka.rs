//! The model of Kafka: each group receives each message once, in the order of its partition.

use std::collections::{BTreeMap, BTreeSet};

use ex18_protocol::{Record, Reset, Response, Slot, Step};

use super::{Call, Model};
use crate::judge::Mismatch;
use crate::judge::offsets::Group;

/// A start from which a group need not receive any message.
const UNSPECIFIED_START: usize = usize::MAX;

struct Consumer {
    group: Group,
    reset: Reset,
    topics: BTreeSet<Slot>,
    /// The topics of all the consumer's subscriptions so far.
    topics_ever: BTreeSet<Slot>,
}

/// An accepted message.
struct Sent {
    topic: Slot,
    key: Option<u8>,
    /// The message, with the position that `send` returned.
    record: Record,
}

/// The progress of a group in a topic. Messages are given by their index in [`Kafka::sent`].
#[derive(Default)]
struct Progress {
    /// The first message that the group must receive.
    start: usize,
    /// Each received message, with the position that `poll` returned.
    delivered: BTreeMap<usize, Record>,
}

/// The messages sent, and the progress of each group.
#[derive(Default)]
pub struct Kafka {
    topics: BTreeSet<Slot>,
    sent: Vec<Sent>,
    consumers: BTreeMap<Slot, Consumer>,
    /// The progress by group and topic.
    progress: BTreeMap<(Group, Slot), Progress>,
}

impl Model for Kafka {
    fn apply(&mut self, call: &Call) -> Result<(), Mismatch> {
        match (&call.step, &call.response) {
            (Step::create { topic, .. }, Response::create(true)) => {
                self.topics.insert(*topic);
            }
            (Step::send { topic, key }, Response::send(record)) => {
                self.topics.insert(*topic);
                if let Some(record) = record {
                    self.send(*topic, *key, record)?;
                }
            }
            (
                Step::join {
                    consumer,
                    group,
                    reset,
                    topics,
                },
                Response::join(first_poll),
            ) => {
                self.join(*consumer, Group::new(*group, call.at), *reset, topics);
                if let Some(record) = first_poll {
                    self.deliver(*consumer, record)?;
                }
            }
            // No poll follows at once, so `latest` may skip later messages too.
            (Step::subscribe { consumer, topics }, _) => self.subscribe(*consumer, topics, UNSPECIFIED_START),
            (Step::leave { consumer }, _) => {
                self.consumers.remove(consumer);
            }
            (Step::poll { consumer }, Response::poll(Some(record))) => self.deliver(*consumer, record)?,
            (Step::poll_all { consumer, .. }, Response::poll_all(records)) => {
                for record in records {
                    self.deliver(*consumer, record)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn undelivered(&self) -> Option<String> {
        for (slot, consumer) in &self.consumers {
            for (index, sent) in self.sent.iter().enumerate() {
                if self.is_owed(index, consumer) {
                    let Record { message, topic, .. } = &sent.record;
                    return Some(format!("{message} of topic `{topic}` to c{slot} or its group"));
                }
            }
        }
        None
    }
}

impl Kafka {
    /// Returns whether the group of `consumer` has yet to receive the sent message with this
    /// `index`.
    fn is_owed(&self, index: usize, consumer: &Consumer) -> bool {
        let topic = self.sent[index].topic;
        let Some(progress) = self.progress.get(&(consumer.group, topic)) else {
            return false;
        };

        let is_subscribed = consumer.topics.contains(&topic);
        let is_delivered = progress.delivered.contains_key(&index);
        is_subscribed && index >= progress.start && !is_delivered
    }

    /// Records an accepted message. Fails if its key went to another partition before.
    fn send(&mut self, topic: Slot, key: Option<u8>, record: &Record) -> Result<(), Mismatch> {
        let has_same_key = |sent: &&Sent| key.is_some() && sent.topic == topic && sent.key == key;
        if let Some(earlier) = self.sent.iter().find(has_same_key)
            && earlier.record.partition != record.partition
        {
            return Err(Mismatch::new(
                format!("partition {}, as before for this key", earlier.record.partition),
                format!("partition {}", record.partition),
            ));
        }

        self.sent.push(Sent {
            topic,
            key,
            record: record.clone(),
        });
        Ok(())
    }

    /// Puts a new consumer into `slot`. Like the driver, omits unknown topics for `latest`.
    fn join(&mut self, slot: Slot, group: Group, reset: Reset, topics: &[Slot]) {
        let consumer = Consumer {
            group,
            reset,
            topics: BTreeSet::new(),
            topics_ever: BTreeSet::new(),
        };
        self.consumers.insert(slot, consumer);

        let mut topics = topics.to_vec();
        if reset == Reset::Latest {
            topics.retain(|topic| self.topics.contains(topic));
        }
        self.subscribe(slot, &topics, self.sent.len());
    }

    /// Replaces the topics of a consumer. `latest_start` is the index of the first message that a
    /// new reader with `latest` must receive.
    fn subscribe(&mut self, slot: Slot, topics: &[Slot], latest_start: usize) {
        let Some(consumer) = self.consumers.get_mut(&slot) else {
            return;
        };
        let topics: BTreeSet<Slot> = topics.iter().copied().collect();

        for &new_topic in topics.difference(&consumer.topics) {
            let progress = self.progress.entry((consumer.group, new_topic)).or_default();
            let is_returning = !consumer.topics_ever.insert(new_topic);

            if is_returning && consumer.group.is_alone() {
                // A consumer without a group may forget its position when it unsubscribes.
                progress.start = UNSPECIFIED_START;
                progress.delivered.clear();
            } else if consumer.reset == Reset::Latest && progress.delivered.is_empty() {
                progress.start = progress.start.max(latest_start);
            }
        }
        consumer.topics = topics;
    }

    /// Records that the consumer in `slot` received `record`. Fails if the message is foreign,
    /// repeated or out of order.
    fn deliver(&mut self, slot: Slot, record: &Record) -> Result<(), Mismatch> {
        let Some(consumer) = self.consumers.get(&slot) else {
            return Ok(());
        };
        let is_this_message =
            |sent: &Sent| sent.record.message == record.message && consumer.topics_ever.contains(&sent.topic);
        let Some(index) = self.sent.iter().position(is_this_message) else {
            let expected = format!("a message that was sent to a topic of c{slot}");
            return Err(Mismatch::new(expected, format!("{record:?}")));
        };

        let progress = self
            .progress
            .entry((consumer.group, self.sent[index].topic))
            .or_default();
        progress.check_next(&self.sent, index, record)?;
        progress.delivered.insert(index, record.clone());
        Ok(())
    }
}

impl Progress {
    /// Checks that the message `sent[index]`, which `poll` returned as `polled`, may follow the
    /// messages that the group has already received.
    fn check_next(&self, sent: &[Sent], index: usize, polled: &Record) -> Result<(), Mismatch> {
        let message = &polled.message;
        if self.delivered.contains_key(&index) {
            return Err(Mismatch::new(
                "a message that its group has not received",
                format!("{message} again"),
            ));
        }

        let as_sent = &sent[index].record;
        for (&previous_index, previous) in &self.delivered {
            // Two messages share a partition or an offset only if both `send` and `poll` say so.
            let previous_as_sent = &sent[previous_index].record;
            let shares_partition =
                previous.partition == polled.partition && previous_as_sent.partition == as_sent.partition;
            let shares_offset = previous.offset == polled.offset && previous_as_sent.offset == as_sent.offset;

            if shares_partition && previous_index > index {
                let expected = format!(
                    "the messages of topic `{}` in the order of their partition",
                    as_sent.topic
                );
                return Err(Mismatch::new(expected, format!("{message} after {}", previous.message)));
            }
            if shares_partition && shares_offset {
                let actual = format!("{message} has the offset of {}", previous.message);
                return Err(Mismatch::new("an offset of its own", actual));
            }
        }
        Ok(())
    }
}

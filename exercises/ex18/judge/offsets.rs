//! The exact offsets of Kafka's logs and groups, for the checks that are not critical.
//!
//! The property takes each message's partition from `send`, and requires that each group receives
//! each partition in order, once. Positions that the statement leaves open are not checked.

use std::collections::{BTreeMap, BTreeSet};

use ex18_protocol::{Record, Reset, Response, Slot, Step, name};
use judge::Violation;

use crate::judge::{Case, Mismatch};

/// The property that sends get consecutive offsets, and that each group reads them in order, once.
pub fn respects_offsets(case: &Case<'_>) -> Result<(), Violation> {
    replay(case)?;
    Ok(())
}

/// Like [`respects_offsets`], but also requires that nothing is left unread. The script must end by
/// draining all consumers.
pub fn reads_every_offset(case: &Case<'_>) -> Result<(), Violation> {
    let broker = replay(case)?;
    for consumer in broker.consumers.values() {
        if let Some(message) = broker.unread_message(consumer) {
            let last_step = case.steps().count().saturating_sub(1);
            let expected = format!("a member of the group receives {message}");
            return Err(Violation::new(last_step, expected, "every member gets None"));
        }
    }
    Ok(())
}

/// Checks each step of `case`, and returns the state at the end.
fn replay(case: &Case<'_>) -> Result<Broker, Violation> {
    let mut broker = Broker::default();
    for (at, step, response) in case.steps() {
        broker.apply(at, step, response).map_err(|mismatch| mismatch.at(at))?;
    }
    Ok(broker)
}

/// The owner of a position.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    Named(Slot),
    /// A consumer without a group, by the index of the step that created it.
    Alone(usize),
}

impl Group {
    /// Returns the group of the consumer that the step with index `at` creates.
    pub fn new(group: Option<Slot>, at: usize) -> Self {
        group.map_or(Self::Alone(at), Self::Named)
    }

    pub fn is_alone(self) -> bool {
        matches!(self, Self::Alone(_))
    }
}

struct Consumer {
    group: Group,
    reset: Reset,
    topics: BTreeSet<Slot>,
    /// The topics of earlier subscriptions.
    earlier_topics: BTreeSet<Slot>,
}

/// A group's position in a topic.
#[derive(Default)]
struct Position {
    /// The next offset in each partition. A missing partition is at offset 0.
    next: BTreeMap<i64, usize>,
    /// The reset policy of the first member that subscribed.
    first_reset: Option<Reset>,
    has_delivered: bool,
    /// Whether the statement leaves the position open.
    is_unspecified: bool,
}

struct Topic {
    partitions: i64,
    /// The payloads of each partition, indexed by offset.
    logs: BTreeMap<i64, Vec<String>>,
}

impl Topic {
    fn new(partitions: i64) -> Self {
        Self {
            partitions,
            logs: BTreeMap::new(),
        }
    }

    /// Returns the payload at this partition and offset.
    fn payload_at(&self, partition: i64, offset: i64) -> Option<&str> {
        let log = self.logs.get(&partition)?;
        let payload = log.get(usize::try_from(offset).ok()?)?;
        Some(payload)
    }
}

#[derive(Default)]
struct Broker {
    topics: BTreeMap<Slot, Topic>,
    consumers: BTreeMap<Slot, Consumer>,
    /// The positions by group and topic.
    positions: BTreeMap<(Group, Slot), Position>,
}

impl Broker {
    /// Applies the step with index `at`, and fails if its response is wrong.
    fn apply(&mut self, at: usize, step: &Step, response: &Response) -> Result<(), Mismatch> {
        match (step, response) {
            (&Step::create { topic, partitions }, Response::create(true)) => {
                self.topics.entry(topic).or_insert(Topic::new(partitions.into()));
            }
            (_, Response::send(None)) => return Err(Mismatch::new("Ok", "an error")),
            (Step::send { topic, .. }, Response::send(Some(record))) => self.append(*topic, record)?,
            (
                Step::join {
                    consumer,
                    group,
                    reset,
                    topics,
                },
                Response::join(first_poll),
            ) => {
                self.join(*consumer, Group::new(*group, at), *reset, topics);
                if *reset == Reset::Latest {
                    self.poll(*consumer, first_poll.as_ref())?;
                }
            }
            (Step::subscribe { consumer, topics }, _) => self.subscribe(*consumer, topics),
            (Step::leave { consumer }, _) => {
                self.consumers.remove(consumer);
            }
            (Step::poll { consumer }, Response::poll(record)) => self.poll(*consumer, record.as_ref())?,
            (Step::poll_all { consumer, limit }, Response::poll_all(records)) => {
                for record in records {
                    self.deliver(*consumer, record)?;
                }
                if records.len() < usize::from(*limit) {
                    self.check_empty_poll(*consumer)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Appends a sent message to its log. Fails unless `send` returned the end of an existing
    /// partition. An unknown topic is created with one partition.
    fn append(&mut self, topic: Slot, record: &Record) -> Result<(), Mismatch> {
        let topic = self.topics.entry(topic).or_insert(Topic::new(1));
        if !(0..topic.partitions).contains(&record.partition) {
            let expected = format!("a partition in 0..{}", topic.partitions);
            return Err(Mismatch::new(expected, format!("partition {}", record.partition)));
        }

        let log = topic.logs.entry(record.partition).or_default();
        if record.offset != log.len() as i64 {
            return Err(Mismatch::new(
                format!("offset {}", log.len()),
                format!("offset {}", record.offset),
            ));
        }
        log.push(record.message.clone());
        Ok(())
    }

    /// Puts a new consumer into `slot`. Like the driver, omits unknown topics for `latest`.
    fn join(&mut self, slot: Slot, group: Group, reset: Reset, topics: &[Slot]) {
        let consumer = Consumer {
            group,
            reset,
            topics: BTreeSet::new(),
            earlier_topics: BTreeSet::new(),
        };
        self.consumers.insert(slot, consumer);

        let mut topics = topics.to_vec();
        if reset == Reset::Latest {
            topics.retain(|topic| self.topics.contains_key(topic));
        }
        self.subscribe(slot, &topics);
    }

    /// Replaces the topics of a consumer, and gives its group a position in each new topic.
    fn subscribe(&mut self, slot: Slot, topics: &[Slot]) {
        let Some(consumer) = self.consumers.get_mut(&slot) else {
            return;
        };
        let topics: BTreeSet<Slot> = topics.iter().copied().collect();

        for new_topic in topics.difference(&consumer.topics) {
            let position = self.positions.entry((consumer.group, *new_topic)).or_default();
            position.add_subscriber(consumer.reset, self.topics.get(new_topic));

            // A consumer without a group may forget its position when it unsubscribes.
            if consumer.group.is_alone() && consumer.earlier_topics.contains(new_topic) {
                position.is_unspecified = true;
            }
        }

        consumer.earlier_topics.extend(&consumer.topics);
        consumer.topics = topics;
    }

    /// Applies the result of one `poll`.
    fn poll(&mut self, slot: Slot, result: Option<&Record>) -> Result<(), Mismatch> {
        match result {
            Some(record) => self.deliver(slot, record),
            None => self.check_empty_poll(slot),
        }
    }

    /// Moves the group of the consumer in `slot` past `record`. Fails unless the record is the next
    /// message of a partition to which the consumer has subscribed.
    fn deliver(&mut self, slot: Slot, record: &Record) -> Result<(), Mismatch> {
        let Some(consumer) = self.consumers.get(&slot) else {
            return Ok(());
        };
        let Some(&topic_slot) = consumer.topics.iter().find(|topic| name('t', **topic) == record.topic) else {
            return Err(Mismatch::new("a message of a subscribed topic", format!("{record:?}")));
        };

        let topic = self.topics.get(&topic_slot);
        let sent = topic.and_then(|topic| topic.payload_at(record.partition, record.offset));
        if sent != Some(&record.message) {
            let expected = format!("{} at this partition and offset", sent.unwrap_or("nothing"));
            return Err(Mismatch::new(expected, format!("{record:?}")));
        }

        let position = self.positions.entry((consumer.group, topic_slot)).or_default();
        position.advance_past(record)
    }

    /// Checks a `poll` that returned `None`. The only member of a group may get `None` only if
    /// nothing is unread.
    fn check_empty_poll(&self, slot: Slot) -> Result<(), Mismatch> {
        let Some(consumer) = self.consumers.get(&slot) else {
            return Ok(());
        };
        let members = self.consumers.values().filter(|other| other.group == consumer.group);
        if members.count() > 1 {
            return Ok(());
        }

        match self.unread_message(consumer) {
            Some(message) => Err(Mismatch::new(message, "None")),
            None => Ok(()),
        }
    }

    /// Describes a message that the consumer's group has not received, if there is one.
    fn unread_message(&self, consumer: &Consumer) -> Option<String> {
        for &slot in &consumer.topics {
            if let Some(topic) = self.topics.get(&slot)
                && let Some(position) = self.positions.get(&(consumer.group, slot))
                && let Some(payload) = position.unread_payload(topic)
            {
                return Some(format!("{payload} from topic `{}`", name('t', slot)));
            }
        }
        None
    }
}

impl Position {
    /// Applies the `reset` policy of a member that subscribes to `topic`, which may not exist yet.
    fn add_subscriber(&mut self, reset: Reset, topic: Option<&Topic>) {
        if let Some(first_reset) = self.first_reset {
            // A group that has received nothing may have no position yet, and start now.
            let involves_latest = first_reset == Reset::Latest || reset == Reset::Latest;
            self.is_unspecified |= involves_latest && !self.has_delivered;
            return;
        }

        self.first_reset = Some(reset);
        if reset == Reset::Latest
            && let Some(topic) = topic
        {
            for (partition, log) in &topic.logs {
                self.next.insert(*partition, log.len());
            }
        }
    }

    /// Moves the position past `record`. Fails if another offset was due in that partition.
    fn advance_past(&mut self, record: &Record) -> Result<(), Mismatch> {
        let Record {
            topic,
            partition,
            offset,
            message,
        } = record;
        let next = self.next.entry(*partition).or_default();
        if !self.is_unspecified && *next as i64 != *offset {
            return Err(Mismatch::new(
                format!("offset {next} next from partition {partition} of `{topic}`"),
                format!("offset {offset} ({message})"),
            ));
        }

        *next = *offset as usize + 1;
        self.has_delivered = true;
        Ok(())
    }

    /// Returns the payload of a message of `topic` that is certainly after this position.
    fn unread_payload<'t>(&self, topic: &'t Topic) -> Option<&'t str> {
        if self.is_unspecified {
            return None;
        }
        for (partition, log) in &topic.logs {
            let next = self.next.get(partition).copied().unwrap_or(0);
            if let Some(payload) = log.get(next) {
                return Some(payload);
            }
        }
        None
    }
}

//! Executes protocol steps on the submission.
//!
//! The driver tracks the messages that each consumer holds, so that scripts can acknowledge or
//! reject them without knowing their partitions.

mod acks;
mod bursts;
mod groups;
mod offsets;
mod publishing;
mod timeouts;
mod topics;

use ex06::{BrokerConfig, BrokerError, Message, MessageBroker};
use ex06_protocol::{
    AfterCleanup, Broker, Contents, Drained, Record, Refusal, Semantics, Slot, TopicSettings, consumer, group,
    offset_entries, topic,
};
use runner::collections::{VecMap, VecSet};
use runner::sorting::sort;
use runner::trace;
use std::collections::HashMap;
use std::time::Instant;

/// Topic and partition.
type Place = (String, u32);

/// A group and one of its consumers.
type Who = (Slot, Slot);

/// The broker and client-side state of one script.
pub struct Driver {
    broker: MessageBroker,
    /// How many messages were made.
    messages: u32,
    /// The topics that the broker has.
    created: VecSet<Slot>,
    /// How many messages were published to each partition.
    published: VecMap<Place, u64>,
    /// The members of the groups, and how they joined.
    members: VecMap<Who, (Vec<Slot>, Semantics)>,
    /// The offsets that each consumer holds.
    held: VecMap<Who, VecMap<Place, VecSet<u64>>>,
    /// The topics that have a dead letter topic, and whether the driver has subscribed to it.
    letters: VecMap<Slot, bool>,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            broker: MessageBroker::new(BrokerConfig::default()),
            messages: 0,
            created: VecSet::new(),
            published: VecMap::new(),
            members: VecMap::new(),
            held: VecMap::new(),
            letters: VecMap::new(),
        }
    }
}

impl Driver {
    /// Replaces the broker and resets the driver.
    fn restart(&mut self, set: impl FnOnce(&mut BrokerConfig)) {
        let mut config = BrokerConfig::default();
        set(&mut config);
        *self = Self {
            broker: MessageBroker::new(config),
            ..Self::default()
        };
    }

    /// Creates the next message, whose payload is its ID.
    fn message(&mut self, key: Option<Vec<u8>>) -> Message {
        self.messages += 1;
        let id = format!("m{}", self.messages);
        Message {
            payload: id.clone().into_bytes(),
            id,
            key,
            headers: HashMap::new(),
            timestamp: Instant::now(),
        }
    }
}

/// The kind of an error about a topic.
fn topic_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::TopicNotFound(topic) => Refusal::TopicNotFound(topic),
        _ => Refusal::Other,
    }
}

/// The kind of an error about a group or one of its consumers.
fn group_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::GroupNotFound(group) => Refusal::GroupNotFound(group),
        BrokerError::ConsumerNotRegistered(consumer) => Refusal::ConsumerNotRegistered(consumer),
        _ => Refusal::Other,
    }
}

/// Returns the name of a consumer in diagrams.
fn lane((g, c): Who) -> String {
    format!("{}/{}", group(g), consumer(c))
}

/// Draws a consumer's request to the broker.
fn trace_request(who: Who, label: std::fmt::Arguments<'_>) {
    if trace::is_on() {
        trace::message(lane(who), "broker", label);
    }
}

impl Broker for Driver {
    fn default_partitions(&mut self, partitions: u16) {
        self.restart(|config| config.default_partitions = u32::from(partitions.max(1)));
    }

    fn limit_size(&mut self, bytes: usize) {
        self.restart(|config| config.max_message_size = bytes);
    }

    fn limit_unacked(&mut self, messages: u8) {
        self.restart(|config| config.max_unacked_messages = usize::from(messages.max(1)));
    }

    fn short_retention(&mut self) {
        self.restart(|config| config.retention_ms = 1);
    }

    fn ack_timeout(&mut self, millis: u64) {
        self.restart(|config| config.ack_timeout_ms = millis);
    }

    fn tight_limits(&mut self) {
        self.restart(|config| {
            config.max_unacked_messages = 2;
            config.ack_timeout_ms = 1;
        });
    }

    fn create(&mut self, t: Slot, partitions: u16) -> Result<(), Refusal> {
        topics::create(self, t, partitions.max(1), None, None)
    }

    fn create_default(&mut self, t: Slot) -> Result<(), Refusal> {
        topics::create(self, t, 0, None, None)
    }

    fn create_with(
        &mut self,
        t: Slot,
        partitions: u16,
        retention_ms: Option<u64>,
        max_size: Option<usize>,
    ) -> Result<(), Refusal> {
        topics::create(self, t, partitions.max(1), retention_ms, max_size)
    }

    fn delete(&mut self, t: Slot) -> Result<(), Refusal> {
        topics::delete(self, t)
    }

    fn topics(&mut self) -> Vec<String> {
        let mut topics = self.broker.list_topics();
        sort(&mut topics);
        topics
    }

    fn topic_settings(&mut self, t: Slot) -> Option<TopicSettings> {
        topics::topic_settings(self, t)
    }

    fn total_messages(&mut self) -> u64 {
        self.broker.stats().total_messages
    }

    fn total_topics(&mut self) -> usize {
        self.broker.stats().total_topics
    }

    fn total_partitions(&mut self) -> usize {
        self.broker.stats().total_partitions
    }

    fn total_groups(&mut self) -> usize {
        self.broker.stats().total_consumer_groups
    }

    fn messages_per_topic(&mut self) -> Vec<(String, u64)> {
        let counts: VecMap<String, u64> = self.broker.stats().messages_per_topic.into_iter().collect();
        counts.into_iter().filter(|(_, count)| *count > 0).collect()
    }

    fn publish(&mut self, t: Slot, key: Option<u8>) -> Result<Record, Refusal> {
        publishing::publish(self, t, key)
    }

    fn publish_old(&mut self, t: Slot, key: Option<u8>) -> Result<Record, Refusal> {
        publishing::publish_old(self, t, key)
    }

    fn publish_batch(&mut self, t: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> {
        publishing::publish_batch(self, t, keys)
    }

    fn publish_sized(&mut self, t: Slot, bytes: usize) -> Result<(), Refusal> {
        publishing::publish_sized(self, t, bytes)
    }

    fn publish_batch_sized(&mut self, t: Slot, bytes: Vec<usize>) -> Result<(), Refusal> {
        publishing::publish_batch_sized(self, t, bytes)
    }

    fn publish_contents(&mut self, t: Slot, letter: Contents) -> bool {
        publishing::publish_contents(self, t, letter)
    }

    fn spread(&mut self, t: Slot, keys: u16, pattern: String) -> Vec<u32> {
        publishing::spread(self, t, keys, &pattern)
    }

    fn join(&mut self, g: Slot, c: Slot, topics: Vec<Slot>, semantics: Semantics) -> Result<(), Refusal> {
        groups::join(self, (g, c), &topics, semantics)
    }

    fn leave(&mut self, g: Slot, c: Slot) -> Result<(), Refusal> {
        groups::leave(self, (g, c))
    }

    fn rejoin(&mut self, g: Slot, c: Slot) -> Result<(), Refusal> {
        groups::rejoin(self, (g, c), |_| Ok(()))
    }

    fn recreate_topic(&mut self, g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> {
        groups::rejoin(self, (g, c), |driver| {
            topics::delete(driver, t)?;
            topics::create(driver, t, 1, None, None)
        })
    }

    fn rebalance(&mut self, g: Slot) -> Result<(), Refusal> {
        self.broker.rebalance_group(&group(g)).map_err(group_refusal)
    }

    fn poll(&mut self, g: Slot, c: Slot, max: usize) -> Result<Vec<Record>, Refusal> {
        groups::poll(self, (g, c), max)
    }

    fn consume(&mut self, g: Slot, c: Slot, max: usize) -> Result<Vec<Record>, Refusal> {
        let records = groups::poll(self, (g, c), max)?;
        acks::acknowledge(self, (g, c))?;
        Ok(records)
    }

    fn drain(&mut self, g: Slot) -> Drained {
        groups::drain(self, g)
    }

    fn poll_contents(&mut self, g: Slot, c: Slot, max: usize) -> Vec<Contents> {
        groups::poll_contents(self, (g, c), max)
    }

    fn read_backlog(&mut self, messages: u32) -> (u32, u32) {
        bursts::read_backlog(self, messages)
    }

    fn return_backlog(&mut self, messages: u16, by_nack: bool) -> usize {
        bursts::return_backlog(self, messages, by_nack)
    }

    fn publish_keys_twice(&mut self, keys: u16) -> usize {
        bursts::publish_keys_twice(self, keys)
    }

    fn resume_groups(&mut self, groups: u16) -> usize {
        bursts::resume_groups(self, groups)
    }

    fn owners(&mut self, g: Slot, t: Slot) -> Vec<(String, Vec<u32>)> {
        groups::owners(self, g, t)
    }

    fn acknowledge(&mut self, g: Slot, c: Slot) -> Result<(), Refusal> {
        acks::acknowledge(self, (g, c))
    }

    fn acknowledge_up_to(&mut self, g: Slot, c: Slot, nth: u8) -> Result<(), Refusal> {
        acks::acknowledge_up_to(self, (g, c), nth)
    }

    fn nack(&mut self, g: Slot, c: Slot) -> Result<(), Refusal> {
        acks::nack(self, (g, c))
    }

    fn nack_nth(&mut self, g: Slot, c: Slot, nth: u8) -> Result<(), Refusal> {
        acks::nack_nth(self, (g, c), nth)
    }

    fn refuse(&mut self, g: Slot, c: Slot, times: u8) -> Vec<String> {
        groups::refuse(self, (g, c), times)
    }

    fn create_dead_letters(&mut self, t: Slot) -> bool {
        topics::create_dead_letters(self, t)
    }

    fn dead_letters(&mut self, t: Slot) -> Vec<String> {
        groups::dead_letters(self, t)
    }

    fn commit(&mut self, g: Slot, c: Slot, nth: u8) -> Option<u64> {
        offsets::commit(self, (g, c), nth)
    }

    fn committed(&mut self, g: Slot) -> Vec<(String, u32, u64)> {
        offsets::committed(self, g)
    }

    fn seek_back(&mut self, g: Slot, c: Slot, t: Slot, partition: u8, back: u8) -> Result<(), Refusal> {
        let last = offsets::end(self, t, partition).saturating_sub(1);
        offsets::seek(self, (g, c), t, partition, last.saturating_sub(u64::from(back)))
    }

    fn seek_beyond(&mut self, g: Slot, c: Slot, t: Slot, partition: u8, beyond: u32) -> Result<(), Refusal> {
        let end = offsets::end(self, t, partition);
        offsets::seek(self, (g, c), t, partition, end + 1 + u64::from(beyond))
    }

    fn seek_to_beginning(&mut self, g: Slot, c: Slot, t: Slot, partition: u8) -> Result<(), Refusal> {
        offsets::seek_to_beginning(self, (g, c), t, partition)
    }

    fn seek_to_end(&mut self, g: Slot, c: Slot, t: Slot, partition: u8) -> Result<(), Refusal> {
        offsets::seek_to_end(self, (g, c), t, partition)
    }

    fn acknowledge_first(&mut self, g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> {
        acks::acknowledge_at(self, (g, c), (topic(t), 0), 0)
    }

    fn nack_first(&mut self, g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> {
        acks::nack_at(self, (g, c), (topic(t), 0), 0)
    }

    fn commit_first(&mut self, g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> {
        offsets::commit_at(self, (g, c), (topic(t), 0), 0)
    }

    fn nack_offsets(&mut self, g: Slot, c: Slot, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> {
        let entries = offset_entries(&offsets);
        trace_request((g, c), format_args!("nack {entries:?}"));
        self.broker
            .nack(&group(g), &consumer(c), entries.into_iter().collect())
            .map_err(group_refusal)
    }

    fn commit_offsets(&mut self, g: Slot, c: Slot, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> {
        let entries = offset_entries(&offsets);
        trace_request((g, c), format_args!("commit {entries:?}"));
        self.broker
            .commit_offsets(&group(g), &consumer(c), entries.into_iter().collect())
            .map_err(group_refusal)
    }

    fn acknowledge_redelivery(&mut self) -> Option<Vec<u64>> {
        timeouts::acknowledge_redelivery(self)
    }

    fn poll_around_timeouts(&mut self) -> Option<Vec<[Vec<u64>; 2]>> {
        timeouts::poll_around_timeouts(self)
    }

    fn nack_around_timeout(&mut self) -> Option<Vec<String>> {
        timeouts::nack_around_timeout(self)
    }

    fn wait(&mut self) {
        trace::note("3 ms pass");
        timeouts::wait();
    }

    fn cleanup(&mut self) -> usize {
        timeouts::wait();
        self.broker.cleanup_expired()
    }

    fn age(&mut self, old: u8, young: u8) -> Option<AfterCleanup> {
        timeouts::age(self, old, young)
    }

    fn poll_after_cleanup(&mut self, old: u8, young: u8) -> Option<[Vec<String>; 2]> {
        timeouts::poll_after_cleanup(self, old, young)
    }

    fn time_out(&mut self, messages: u8, acknowledged: u8) -> Option<Vec<u64>> {
        timeouts::time_out(self, messages, acknowledged)
    }
}

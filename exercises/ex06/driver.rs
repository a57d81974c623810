//! Executes protocol steps on the submission.
//!
//! The driver tracks the messages that each consumer holds, so that scripts can acknowledge or
//! reject them without knowing their partitions.

mod acks;
mod bursts;
mod clock;
mod groups;
mod names;
mod poll_timeout;
mod polling;
mod publishing;
mod seeking;
mod topics;

use ex06::{BrokerConfig, BrokerError, Message, MessageBroker, TopicConfig};
use ex06_protocol::{
    Backlog, Broker, Client, Commit, Consumed, Contents, Drained, GiveBack, LINGER_MS, Place, Reader, Record, Refusal,
    Returned, Semantics, Share, Slot, TopicSettings, WAIT_MS, group_name, message_id, offset_entries,
};
use runner::collections::{VecMap, VecSet};
use runner::errors::*;
use runner::sorting::sort;
use runner::{real_time, trace};
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The `max_messages` of a poll that is to return all the messages of a short script.
const LARGE_POLL: usize = 255;

/// The arguments with which a member has joined its group.
#[derive(Clone)]
struct Subscription {
    topics: Vec<Slot>,
    semantics: Semantics,
}

/// The location of a message.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    place: Place,
    offset: u64,
}

/// The broker and client-side state of one script.
pub struct Driver {
    broker: MessageBroker,
    /// The number of messages made so far.
    message_count: usize,
    /// The number of partitions of each topic that the broker has.
    topics: VecMap<Slot, u32>,
    /// The number of messages that were published to each partition.
    published: VecMap<Place, u64>,
    members: VecMap<Client, Subscription>,
    /// The messages that each consumer holds.
    held: VecMap<Client, VecSet<Position>>,
    /// The topics that have a dead letter topic to which the driver has not subscribed yet.
    unread_dead_letters: VecSet<Slot>,
    /// The members whose names the script has chosen.
    readers: VecMap<Reader, names::Membership>,
    /// The start of the current timed section, if any.
    stopwatch: Option<Instant>,
    /// Whether a drain waits for a message that does not come at once.
    is_patient: bool,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            broker: MessageBroker::new(BrokerConfig::default()),
            message_count: 0,
            topics: VecMap::new(),
            published: VecMap::new(),
            members: VecMap::new(),
            held: VecMap::new(),
            unread_dead_letters: VecSet::new(),
            readers: VecMap::new(),
            stopwatch: None,
            is_patient: false,
        }
    }
}

impl Driver {
    /// Resets the driver, and replaces the broker. `configure` changes the default configuration.
    fn restart(&mut self, configure: impl FnOnce(&mut BrokerConfig)) {
        let mut config = BrokerConfig::default();
        configure(&mut config);

        *self = Self {
            broker: MessageBroker::new(config),
            ..Self::default()
        };
    }

    /// Makes the next message, whose payload is its ID.
    fn next_message(&mut self, key: Option<Vec<u8>>) -> Message {
        self.message_count += 1;
        let id = message_id(self.message_count);

        Message {
            payload: id.clone().into_bytes(),
            id,
            key,
            headers: HashMap::new(),
            timestamp: Instant::now(),
        }
    }
}

/// Converts the error of a call that names a topic.
fn topic_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::TopicNotFound(topic) => Refusal::TopicNotFound(topic),
        _ => Refusal::Other(AnyError(&error).variant()),
    }
}

/// Converts the error of a call that names a group or a consumer.
fn group_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::GroupNotFound(group) => Refusal::GroupNotFound(group),
        BrokerError::ConsumerNotRegistered(consumer) => Refusal::ConsumerNotRegistered(consumer),
        _ => Refusal::Other(AnyError(&error).variant()),
    }
}

/// Returns the name of a consumer in diagrams.
fn node_name(client: Client) -> String {
    format!("{}/{}", client.group_id(), client.consumer_id())
}

/// Draws a consumer's request to the broker.
fn trace_request(client: Client, label: std::fmt::Arguments<'_>) {
    if trace::is_on() {
        trace::message(node_name(client), "broker", label);
    }
}

impl Broker for Driver {
    fn limit_size(&mut self, bytes: usize) {
        self.restart(|config| config.max_message_size = bytes);
    }

    fn limit_unacked(&mut self, messages: usize) {
        self.restart(|config| config.max_unacked_messages = messages);
    }

    fn retention(&mut self, millis: u64) {
        self.restart(|config| config.retention_ms = millis);
    }

    fn ack_timeout(&mut self, millis: u64) {
        self.restart(|config| config.ack_timeout_ms = millis);
    }

    fn ack_timeout_and_limit(&mut self, millis: u64, messages: u8) {
        self.restart(|config| {
            config.ack_timeout_ms = millis;
            config.max_unacked_messages = usize::from(messages.max(1));
        });
    }

    fn create(&mut self, topic: Slot, partitions: u16) -> Result<(), Refusal> {
        topics::create(self, topic, partitions.max(1))
    }

    fn create_with(
        &mut self,
        topic: Slot,
        partitions: u16,
        retention_ms: Option<u64>,
        max_size: Option<usize>,
    ) -> Result<(), Refusal> {
        let mut config = default_config(ex06_protocol::topic_name(topic), partitions.max(1));
        config.retention_ms = retention_ms;
        config.max_message_size = max_size;
        topics::create_from(self, topic, config)
    }

    fn create_dead_letters(&mut self, topic: Slot) -> bool {
        topics::create_dead_letters(self, topic)
    }

    fn delete(&mut self, topic: Slot) -> Result<(), Refusal> {
        topics::delete(self, topic)
    }

    fn list_topics(&mut self) -> Vec<String> {
        let mut names = self.broker.list_topics();
        sort(&mut names);
        names
    }

    fn topic_settings(&mut self, topic: Slot) -> Option<TopicSettings> {
        topics::settings(self, topic)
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

    fn publish(&mut self, topic: Slot, key: Option<u8>) -> Result<Record, Refusal> {
        publishing::publish(self, topic, key)
    }

    fn publish_old(&mut self, topic: Slot, key: Option<u8>) -> Result<Record, Refusal> {
        publishing::publish_old(self, topic, key)
    }

    fn publish_batch(&mut self, topic: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> {
        publishing::publish_batch(self, topic, keys)
    }

    fn publish_sized(&mut self, topic: Slot, bytes: usize) -> Result<(), Refusal> {
        publishing::publish_sized(self, topic, bytes)
    }

    fn publish_batch_sized(&mut self, topic: Slot, sizes: Vec<usize>) -> Result<(), Refusal> {
        publishing::publish_batch_sized(self, topic, &sizes)
    }

    fn publish_contents(&mut self, topic: Slot, contents: Contents) -> bool {
        publishing::publish_contents(self, topic, contents)
    }

    fn spread(&mut self, topic: Slot, keys: u16, pattern: String) -> Vec<u32> {
        publishing::spread(self, topic, keys, &pattern)
    }

    fn join(&mut self, client: Client, topics: Vec<Slot>, semantics: Semantics) -> Result<(), Refusal> {
        groups::join(self, client, Subscription { topics, semantics })
    }

    fn join_again(&mut self, client: Client) {
        groups::join_again(self, client);
    }

    fn leave(&mut self, client: Client) -> Result<(), Refusal> {
        groups::leave(self, client)
    }

    fn rejoin(&mut self, client: Client) -> Result<(), Refusal> {
        groups::rejoin(self, client)
    }

    fn rebalance(&mut self, group: Slot) -> Result<(), Refusal> {
        self.broker.rebalance_group(&group_name(group)).map_err(group_refusal)
    }

    fn poll(&mut self, client: Client, max: usize) -> Result<Vec<Record>, Refusal> {
        polling::poll(self, client, max)
    }

    fn consume(&mut self, client: Client, max: usize) -> Result<Consumed, Refusal> {
        let records = polling::poll(self, client, max)?;
        let refusal = acks::acknowledge_all(self, client).err();
        Ok(Consumed { records, refusal })
    }

    fn poll_contents(&mut self, client: Client, max: usize) -> Vec<Contents> {
        polling::poll_contents(self, client, max)
    }

    fn drain(&mut self, group: Slot) -> Drained {
        polling::drain(self, group)
    }

    fn dead_letters(&mut self, topic: Slot) -> Vec<String> {
        polling::read_dead_letters(self, topic)
    }

    fn owners(&mut self, group: Slot, topic: Slot) -> Vec<Share> {
        groups::discover_shares(self, group, topic)
    }

    fn acknowledge(&mut self, client: Client) -> Result<(), Refusal> {
        acks::acknowledge_all(self, client)
    }

    fn acknowledge_up_to(&mut self, client: Client, nth: u8) -> Result<(), Refusal> {
        acks::acknowledge_up_to(self, client, nth)
    }

    fn acknowledge_offsets(&mut self, client: Client, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> {
        acks::call_acknowledge(self, client, offset_entries(&offsets))
    }

    fn nack(&mut self, client: Client) -> Result<(), Refusal> {
        acks::nack_only_message(self, client)
    }

    fn nack_nth(&mut self, client: Client, nth: u8) -> Result<(), Refusal> {
        acks::nack_nth(self, client, nth)
    }

    fn nack_in_each_partition(&mut self, client: Client) -> Result<(), Refusal> {
        acks::nack_in_each_partition(self, client)
    }

    fn nack_offsets(&mut self, client: Client, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> {
        acks::call_nack(self, client, offset_entries(&offsets))
    }

    fn poll_and_nack(&mut self, client: Client, times: u8) -> Vec<String> {
        polling::poll_and_nack(self, client, times)
    }

    fn commit(&mut self, client: Client, nth: u8) -> Option<u64> {
        acks::commit_nth(self, client, nth)
    }

    fn commit_offsets(&mut self, client: Client, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> {
        acks::call_commit(self, client, offset_entries(&offsets))
    }

    fn committed(&mut self, group: Slot) -> Vec<Commit> {
        acks::committed(self, group)
    }

    fn seek_back(&mut self, client: Client, topic: Slot, partition: u32, back: u8) -> Result<(), Refusal> {
        let place = seeking::place(topic, partition);
        let last_offset = seeking::end_offset(self, &place).saturating_sub(1);
        seeking::seek(self, client, &place, last_offset.saturating_sub(u64::from(back)))
    }

    fn seek_beyond(&mut self, client: Client, topic: Slot, partition: u32, beyond: u32) -> Result<(), Refusal> {
        let place = seeking::place(topic, partition);
        let first_invalid_offset = seeking::end_offset(self, &place) + 1;
        seeking::seek(self, client, &place, first_invalid_offset + u64::from(beyond))
    }

    fn seek_to_beginning(&mut self, client: Client, topic: Slot, partition: u32) -> Result<(), Refusal> {
        seeking::seek_to_beginning(self, client, &seeking::place(topic, partition))
    }

    fn seek_to_end(&mut self, client: Client, topic: Slot, partition: u32) -> Result<(), Refusal> {
        seeking::seek_to_end(self, client, &seeking::place(topic, partition))
    }

    fn subscribe_named(&mut self, reader: Reader, semantics: Semantics) -> Result<(), Refusal> {
        names::subscribe(self, reader, semantics)
    }

    fn publish_named(&mut self, topic: String, id: String) -> Result<Record, Refusal> {
        publishing::publish_named(self, &topic, id)
    }

    fn poll_named(&mut self, reader: Reader) -> Result<Vec<Record>, Refusal> {
        names::poll(self, &reader)
    }

    fn acknowledge_named(&mut self, reader: Reader) -> Result<(), Refusal> {
        names::acknowledge(self, &reader)
    }

    fn rejoin_named(&mut self, reader: Reader) -> Result<(), Refusal> {
        names::rejoin(self, reader)
    }

    fn commit_named(&mut self, reader: Reader) -> Option<bool> {
        names::commit(self, &reader)
    }

    fn delete_named(&mut self, topic: String) -> Result<(), Refusal> {
        self.broker.delete_topic(&topic).map_err(topic_refusal)
    }

    fn wait(&mut self) {
        sleep(WAIT_MS);
    }

    fn sleep(&mut self, millis: u64) {
        sleep(millis);
    }

    fn linger(&mut self, millis: u64) {
        note_time(millis + LINGER_MS);
        std::thread::sleep(Duration::from_millis(millis));
        clock::advance(Duration::from_millis(LINGER_MS));
    }

    fn fast_forward(&mut self, millis: u64) {
        note_time(millis);
        clock::advance_or_sleep(Duration::from_millis(millis));
    }

    fn allow_pauses(&mut self) {
        self.is_patient = true;
    }

    fn cleanup(&mut self) -> usize {
        sleep(WAIT_MS);
        self.broker.cleanup_expired()
    }

    fn cleanup_at_once(&mut self) -> usize {
        self.broker.cleanup_expired()
    }

    fn start_stopwatch(&mut self) {
        self.stopwatch = Some(Instant::now());
    }

    fn is_within(&mut self, millis: u64) -> bool {
        let Some(start) = self.stopwatch.take() else {
            return false;
        };

        let limit = Duration::from_millis(millis.saturating_sub(WAIT_MS));
        let is_within = start.elapsed() < limit;
        if !is_within {
            real_time::report_stall();
        }
        is_within
    }

    fn read_backlog(&mut self, messages: u32) -> Backlog {
        bursts::read_backlog(self, messages)
    }

    fn return_backlog(&mut self, messages: u16, way: GiveBack) -> Returned {
        bursts::return_backlog(self, messages, way)
    }
}

/// Lets `millis` pass, and notes that in the diagram.
fn sleep(millis: u64) {
    note_time(millis);
    std::thread::sleep(Duration::from_millis(millis));
}

/// Notes in the diagram that `millis` pass.
fn note_time(millis: u64) {
    trace::note(format_args!("{millis} ms pass"));
}

/// Returns the configuration of a topic that has the broker's retention and size limit.
fn default_config(name: String, partitions: u16) -> TopicConfig {
    TopicConfig {
        name,
        partitions: partitions.into(),
        retention_ms: None,
        max_message_size: None,
    }
}

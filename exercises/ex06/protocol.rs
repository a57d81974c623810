//! The protocol of EX06: operations on a broker.
//!
//! Steps refer to topics, groups and consumers by number. Their names count from 1, as in `t1`, `g1`
//! and `c1`. Messages are named `m1`, `m2`, ... in order of publication.

use std::collections::BTreeMap;

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    mod responses;
    pub mod text;
}
use protocol::text::*;

/// The number of a topic, a group or a consumer.
pub type Slot = u16;

/// A partition: the name of its topic, and its number.
pub type Place = (String, u32);

/// The dead letter topic of topic 0.
pub const DEAD_LETTERS: Slot = Slot::MAX;

/// The time that `wait` and `cleanup` let pass, in milliseconds.
pub const WAIT_MS: u64 = 3;

/// The time that `linger` adds to its argument, in milliseconds. It costs no real time.
pub const LINGER_MS: u64 = 10_000;

/// The number of the key that is not UTF-8.
const BINARY_KEY: u8 = 5;

/// A consumer, and the group in whose name it calls the broker. It need not be a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Client {
    /// The group.
    pub group: Slot,
    /// The consumer.
    pub consumer: Slot,
}

impl Client {
    /// Returns the ID of the group.
    #[must_use]
    pub fn group_id(self) -> String {
        group_name(self.group)
    }

    /// Returns the ID of the consumer.
    #[must_use]
    pub fn consumer_id(self) -> String {
        numbered_name('c', self.consumer)
    }
}

/// Mirrors `DeliverySemantics`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Semantics {
    /// A message may be lost, and never comes twice.
    AtMostOnce,
    /// A message may come twice, and is never lost.
    AtLeastOnce,
    /// A message comes once, as long as nothing fails.
    ExactlyOnce,
}

/// Mirrors `BrokerError`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// No topic has this name.
    TopicNotFound(String),
    /// A topic has this name already.
    TopicAlreadyExists(String),
    /// The topic has no partition with this number.
    PartitionNotFound(String, u32),
    /// No group has this ID.
    GroupNotFound(String),
    /// The group has no member with this ID.
    ConsumerNotRegistered(String),
    /// A payload exceeds the limit.
    MessageTooLarge {
        /// The size of the payload, in bytes.
        size: usize,
        /// The limit, in bytes.
        max: usize,
    },
    /// The partition has no such offset.
    InvalidOffset {
        /// The requested offset.
        requested: u64,
        /// The first retained offset.
        min: u64,
        /// The offset after that of the last message.
        max: u64,
    },
    /// Any other error.
    Other(ErrorVariant),
}

/// A message's ID and location.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Record {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: u32,
    /// The offset.
    pub offset: u64,
    /// The message's ID.
    pub id: String,
}

impl Record {
    /// Returns the partition that has the message.
    #[must_use]
    pub fn place(&self) -> Place {
        (self.topic.clone(), self.partition)
    }
}

/// Mirrors `TopicConfig`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopicSettings {
    /// The topic's name.
    pub name: String,
    /// The number of partitions.
    pub partitions: u32,
    /// The topic's own retention.
    pub retention_ms: Option<u64>,
    /// The topic's own limit on a payload, in bytes.
    pub max_message_size: Option<usize>,
}

/// The contents of a message.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    /// The key.
    pub key: Option<Vec<u8>>,
    /// The payload.
    pub payload: Vec<u8>,
    /// The headers.
    pub headers: BTreeMap<String, String>,
}

/// The results of a poll, and of the acknowledgement that follows it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Consumed {
    /// The delivered messages.
    pub records: Vec<Record>,
    /// The error of `acknowledge`, if any.
    pub refusal: Option<Refusal>,
}

/// A consumer that reads one topic, with names that the script chooses.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Reader {
    /// The group's ID.
    pub group: String,
    /// The consumer's ID.
    pub consumer: String,
    /// The topic's name.
    pub topic: String,
}

/// The deliveries to a group that polls until nothing more comes.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drained {
    /// The polls that returned messages, in order.
    pub batches: Vec<Batch>,
    /// False if messages kept coming.
    pub is_complete: bool,
}

/// The result of one poll, which the consumer then tried to acknowledge.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Batch {
    /// The consumer.
    pub consumer: Slot,
    /// The delivered messages.
    pub records: Vec<Record>,
    /// Whether `acknowledge` succeeded in the partitions of these messages.
    pub is_acknowledged: bool,
}

impl Drained {
    /// Returns the messages of all batches, in order.
    pub fn records(&self) -> impl Iterator<Item = &Record> {
        self.batches.iter().flat_map(|batch| &batch.records)
    }
}

/// The result of publishing many messages before any is read.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// The number of messages that `publish` accepted.
    pub accepted: usize,
    /// The number of messages that were delivered before the first gap or silence.
    pub delivered_in_order: usize,
    /// Whether another message came in place of the next one.
    pub has_gap: bool,
}

/// The result of giving back many messages.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Returned {
    /// The number of messages that did not come again.
    pub missing: usize,
    /// Whether a new message came before the missing ones.
    pub has_gap: bool,
}

/// A way to give back messages without acknowledging them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum GiveBack {
    /// The consumer rejects each message, newest first.
    Nack,
    /// The consumer leaves the group, and joins again.
    Leave,
}

/// The partitions of one topic that a consumer reads.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// The consumer's ID.
    pub consumer: String,
    /// The partitions, sorted.
    pub partitions: Vec<u32>,
}

/// A committed offset.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commit {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: u32,
    /// The offset.
    pub offset: u64,
}

/// Returns the name of a topic.
#[must_use]
pub fn topic_name(topic: Slot) -> String {
    if topic == DEAD_LETTERS {
        dead_letter_name(0)
    } else {
        numbered_name('t', topic)
    }
}

/// Returns the name of the dead letter topic of `topic`.
#[must_use]
pub fn dead_letter_name(topic: Slot) -> String {
    format!("{}.dlq", topic_name(topic))
}

/// Returns the ID of a group.
#[must_use]
pub fn group_name(group: Slot) -> String {
    numbered_name('g', group)
}

/// Returns the name of a slot. With the letter `t`, the names are `t1`, `t2`, ...
fn numbered_name(letter: char, slot: Slot) -> String {
    format!("{letter}{}", u32::from(slot) + 1)
}

/// Returns the ID of a message. The first message of a broker has the number 1.
#[must_use]
pub fn message_id(number: usize) -> String {
    format!("m{number}")
}

/// Returns the bytes of the key with this number.
#[must_use]
pub fn key_bytes(key: u8) -> Vec<u8> {
    match key {
        BINARY_KEY => vec![255, 0],
        _ => format!("key{key}").into_bytes(),
    }
}

/// Converts pairs of a topic and an offset to the entries for partition 0 of each topic.
#[must_use]
pub fn offset_entries(offsets: &[(Slot, u64)]) -> Vec<(Place, u64)> {
    let mut entries = Vec::new();
    for &(topic, offset) in offsets {
        let first_partition = (topic_name(topic), 0);
        entries.push((first_partition, offset));
    }
    entries
}

runner::protocol! {
    /// Operations on one broker. A consumer *holds* the messages that it has received and neither
    /// acknowledged nor rejected. They are ordered by topic, partition and offset, and the `nth`
    /// of them is counted from 0, wrapping around. A call about held messages is skipped if there
    /// are none.
    pub trait Broker {
        /// Replaces the broker, setting `max_message_size`.
        fn limit_size(bytes: usize) => { new_broker_text(&format!("max_message_size: {bytes}")) };
        /// Replaces the broker, setting `max_unacked_messages`.
        fn limit_unacked(messages: usize) => { new_broker_text(&format!("max_unacked_messages: {messages}")) };
        /// Replaces the broker, setting `retention_ms`.
        fn retention(millis: u64) => { new_broker_text(&format!("retention_ms: {millis}")) };
        /// Replaces the broker, setting `ack_timeout_ms`.
        fn ack_timeout(millis: u64) => { new_broker_text(&format!("ack_timeout_ms: {millis}")) };
        /// Replaces the broker, setting `ack_timeout_ms`, and `max_unacked_messages` to at least 1.
        fn ack_timeout_and_limit(millis: u64, messages: u8) => {
            new_broker_text(&format!("ack_timeout_ms: {millis}, max_unacked_messages: {}", messages.max(&1)))
        };

        /// Creates a topic with at least one partition.
        fn create(topic: Slot, partitions: u16) -> Result<(), Refusal> => {
            create_text(*topic, *partitions.max(&1), None, None)
        };
        /// Creates a topic with at least one partition, and with settings of its own.
        fn create_with(topic: Slot, partitions: u16, retention_ms: Option<u64>, max_size: Option<usize>)
            -> Result<(), Refusal> => { create_text(*topic, *partitions.max(&1), *retention_ms, *max_size) };
        /// Creates the dead letter topic of a topic. Returns whether that succeeded.
        fn create_dead_letters(topic: Slot) -> bool => {
            let name = dead_letter_name(*topic);
            format!("broker.create_topic(TopicConfig {{ name: {name:?}, partitions: 1, .. }}).is_ok()")
        };
        /// Deletes a topic.
        fn delete(topic: Slot) -> Result<(), Refusal> => { format!("broker.delete_topic({})", topic_text(*topic)) };
        /// Returns the names of all topics, sorted.
        fn list_topics() -> Vec<String> => "broker.list_topics()";
        /// Returns a topic's configuration.
        fn topic_settings(topic: Slot) -> Option<TopicSettings> => {
            format!("broker.get_topic_config({})", topic_text(*topic))
        };

        /// Counts the retained messages.
        fn total_messages() -> u64 => "broker.stats().total_messages";
        /// Counts the topics.
        fn total_topics() -> usize => "broker.stats().total_topics";
        /// Counts the partitions.
        fn total_partitions() -> usize => "broker.stats().total_partitions";
        /// Counts the groups.
        fn total_groups() -> usize => "broker.stats().total_consumer_groups";
        /// Counts the retained messages of each non-empty topic, sorted by name.
        fn messages_per_topic() -> Vec<(String, u64)> => "broker.stats().messages_per_topic";

        /// Publishes a message.
        fn publish(topic: Slot, key: Option<u8>) -> Result<Record, Refusal> => {
            format!("broker.publish({}, {})", topic_text(*topic), message_text(*key))
        };
        /// Publishes a message whose timestamp is two days old, which exceeds the default
        /// retention.
        fn publish_old(topic: Slot, key: Option<u8>) -> Result<Record, Refusal> => {
            let message = format!("Message {{ key: {}, timestamp: /* two days ago */, .. }}", key_text(*key));
            format!("broker.publish({}, {message})", topic_text(*topic))
        };
        /// Publishes a batch with one message for each of the `keys`.
        fn publish_batch(topic: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> => {
            format!("broker.publish_batch({}, vec![{}])", topic_text(*topic), batch_text(keys))
        };
        /// Publishes a payload of the given size.
        fn publish_sized(topic: Slot, bytes: usize) -> Result<(), Refusal> => {
            let message = format!("Message {{ payload: vec![0; {bytes}], .. }}");
            format!("broker.publish({}, {message})", topic_text(*topic))
        };
        /// Publishes a batch of payloads of the given sizes.
        fn publish_batch_sized(topic: Slot, sizes: Vec<usize>) -> Result<(), Refusal> => {
            format!("broker.publish_batch({}, /* payloads of {sizes:?} bytes */)", topic_text(*topic))
        };
        /// Publishes a message with the given contents. Returns whether that succeeded.
        fn publish_contents(topic: Slot, contents: Contents) -> bool => {
            format!("broker.publish({}, {contents:?}).is_ok()", topic_text(*topic))
        };
        /// Publishes keys made by replacing `#` in `pattern` with a number. Returns the partitions
        /// used, sorted.
        fn spread(topic: Slot, keys: u16, pattern: String) -> Vec<u32> => {
            let message = format!("/* key {pattern:?}, with i in place of # */");
            format!("for i in 0..{keys} {{ broker.publish({}, {message}); }} // partitions reached", topic_text(*topic))
        };

        /// Joins a group, and subscribes to those `topics` that exist. The call is skipped if none
        /// exists, or if the consumer is a member already.
        fn join(client: Client, topics: Vec<Slot>, semantics: Semantics) -> Result<(), Refusal> => {
            let names: Vec<String> = topics.iter().copied().map(topic_name).collect();
            join_text(*client, &format!("{names:?}, {semantics:?}"))
        };
        /// If the consumer is a member, repeats its call of `join_group`, which may fail.
        fn join_again(client: Client) => { format!("let _ = {};", join_text(*client, "/* as before */")) };
        /// Leaves a group.
        fn leave(client: Client) -> Result<(), Refusal> => { leave_text(*client) };
        /// If the consumer is a member, leaves the group and joins it again.
        fn rejoin(client: Client) -> Result<(), Refusal> => {
            format!("{}; {}", leave_text(*client), join_text(*client, "/* as before */"))
        };
        /// Rebalances a group.
        fn rebalance(group: Slot) -> Result<(), Refusal> => {
            format!("broker.rebalance_group({:?})", group_name(*group))
        };

        /// Polls, and sorts the result stably by partition. `TooManyUnacked` gives an empty list.
        fn poll(client: Client, max: usize) -> Result<Vec<Record>, Refusal> => { poll_text(*client, *max) };
        /// Polls, then acknowledges all held messages.
        fn consume(client: Client, max: usize) -> Result<Consumed, Refusal> => {
            format!("{} // then `acknowledge`", poll_text(*client, *max))
        };
        /// Polls and returns the contents of the messages, which do not count as held.
        fn poll_contents(client: Client, max: usize) -> Vec<Contents> => {
            poll_text(*client, *max)
        };
        /// Lets each member poll and acknowledge until several rounds deliver nothing.
        fn drain(group: Slot) -> Drained => {
            let group = group_name(*group);
            let poll = format!("broker.poll({group:?}, member, 2, ..)");
            format!("loop {{ {poll}; broker.acknowledge(..); }} // each member, to the end")
        };
        /// Returns the IDs of the new dead letters of a topic. A group of its own reads them.
        fn dead_letters(topic: Slot) -> Vec<String> => {
            format!("broker.poll(..) // another group reads {:?}", dead_letter_name(*topic))
        };
        /// Publishes to every partition, and returns the partitions that each subscriber reads.
        fn owners(group: Slot, topic: Slot) -> Vec<Share> => {
            let publishing = format!("broker.publish({}, /* to each partition */);", topic_text(*topic));
            format!("{publishing} broker.poll({:?}, ..) // the partitions of each member", group_name(*group))
        };

        /// Acknowledges all held messages.
        fn acknowledge(client: Client) -> Result<(), Refusal> => {
            format!("broker.acknowledge({}, /* last held offset of each partition */)", client_text(*client))
        };
        /// Acknowledges the `nth` held message.
        fn acknowledge_up_to(client: Client, nth: u8) -> Result<(), Refusal> => {
            nth_held_text("acknowledge", *client, *nth)
        };
        /// Acknowledges an offset in partition 0 of each listed topic.
        fn acknowledge_offsets(client: Client, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> => {
            offsets_text("acknowledge", *client, offsets)
        };

        /// Rejects the held message. Skipped unless the consumer holds exactly one.
        fn nack(client: Client) -> Result<(), Refusal> => {
            format!("broker.nack({}, /* the only held offset */)", client_text(*client))
        };
        /// Rejects the `nth` held message. The consumer still holds the others.
        fn nack_nth(client: Client, nth: u8) -> Result<(), Refusal> => { nth_held_text("nack", *client, *nth) };
        /// Rejects the first held message of each partition, in one call.
        fn nack_in_each_partition(client: Client) -> Result<(), Refusal> => {
            format!("broker.nack({}, /* first held offset of each partition */)", client_text(*client))
        };
        /// Rejects an offset in partition 0 of each listed topic.
        fn nack_offsets(client: Client, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> => {
            offsets_text("nack", *client, offsets)
        };
        /// Repeatedly polls one message and rejects it. Returns the IDs received.
        fn poll_and_nack(client: Client, times: u8) -> Vec<String> => {
            format!("for _ in 0..{times} {{ {}; broker.nack(..); }} // IDs polled", poll_text(*client, 1))
        };

        /// Commits the offset of the `nth` held message. Returns that offset if the call succeeds.
        fn commit(client: Client, nth: u8) -> Option<u64> => {
            format!("{} // that offset, if accepted", nth_held_text("commit_offsets", *client, *nth))
        };
        /// Commits an offset in partition 0 of each listed topic.
        fn commit_offsets(client: Client, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> => {
            offsets_text("commit_offsets", *client, offsets)
        };
        /// Returns the committed offsets of a group, sorted by partition. Offset 0 is left out.
        fn committed(group: Slot) -> Vec<Commit> => {
            format!("broker.get_committed_offsets({:?})", group_name(*group))
        };

        /// Seeks to `back` messages before the last one, or to offset 0.
        fn seek_back(client: Client, topic: Slot, partition: u32, back: u8) -> Result<(), Refusal> => {
            let offset = match *back {
                0 => "last_offset".to_owned(),
                _ => format!("max(last_offset - {back}, 0)"),
            };
            format!("broker.seek({}, {offset})", seek_text(*client, *topic, *partition))
        };
        /// Seeks past the end of the partition.
        fn seek_beyond(client: Client, topic: Slot, partition: u32, beyond: u32) -> Result<(), Refusal> => {
            format!("broker.seek({}, next_offset + {})", seek_text(*client, *topic, *partition), u64::from(*beyond) + 1)
        };
        /// Seeks to the first retained message.
        fn seek_to_beginning(client: Client, topic: Slot, partition: u32) -> Result<(), Refusal> => {
            format!("broker.seek_to_beginning({})", seek_text(*client, *topic, *partition))
        };
        /// Seeks to the next message to be published.
        fn seek_to_end(client: Client, topic: Slot, partition: u32) -> Result<(), Refusal> => {
            format!("broker.seek_to_end({})", seek_text(*client, *topic, *partition))
        };

        /// Creates the reader's topic with one partition unless it exists, and joins the group.
        fn subscribe_named(reader: Reader, semantics: Semantics) -> Result<(), Refusal> => {
            let topic = &reader.topic;
            let config = format!("TopicConfig {{ name: {topic:?}, partitions: 1, .. }}");
            let creation = format!("let _ = broker.create_topic({config});");
            format!("{creation} broker.join_group({}, [{topic:?}], {semantics:?})", reader_text(reader))
        };
        /// Publishes a message with this ID.
        fn publish_named(topic: String, id: String) -> Result<Record, Refusal> =>
            "broker.publish({topic:?}, Message {{ id: {id:?}, .. }})";
        /// Polls one message.
        fn poll_named(reader: Reader) -> Result<Vec<Record>, Refusal> => {
            format!("broker.poll({}, 1, ..)", reader_text(reader))
        };
        /// Acknowledges the last message that the reader has received.
        fn acknowledge_named(reader: Reader) -> Result<(), Refusal> => {
            format!("broker.acknowledge({}, /* last held offset of each partition */)", reader_text(reader))
        };
        /// If the reader is a member, leaves the group and joins it again.
        fn rejoin_named(reader: Reader) -> Result<(), Refusal> => {
            let names = reader_text(reader);
            format!("broker.leave_group({names}); broker.join_group({names}, /* as before */)")
        };
        /// Commits the last message that the reader has received, unless its offset is 0. Returns
        /// whether `get_committed_offsets` then lists the partition.
        fn commit_named(reader: Reader) -> Option<bool> => {
            let commit = format!("broker.commit_offsets({}, /* the only held offset */);", reader_text(reader));
            format!("{commit} broker.get_committed_offsets({:?}).contains_key(&({:?}, 0))", reader.group, reader.topic)
        };
        /// Deletes a topic.
        fn delete_named(topic: String) -> Result<(), Refusal> => "broker.delete_topic({topic:?})";

        /// Lets [`WAIT_MS`] pass.
        fn wait() => "sleep(Duration::from_millis(3));";
        /// Lets `millis` pass.
        fn sleep(millis: u64) => "sleep(Duration::from_millis({millis}));";
        /// Lets `millis` pass, and then [`LINGER_MS`].
        fn linger(millis: u64) => "sleep(Duration::from_millis({millis} + 10_000));";
        /// Lets `millis` pass, at no cost in real time. A thread that sleeps may not notice.
        fn fast_forward(millis: u64) => "sleep(Duration::from_millis({millis}));";
        /// Makes later drains wait up to a minute for each delivery. That costs no real time.
        fn allow_pauses() => "let patience = Duration::from_secs(60); // how long a message may be late";
        /// Lets [`WAIT_MS`] pass, then removes the expired messages.
        fn cleanup() -> usize => "sleep(Duration::from_millis(3)); broker.cleanup_expired()";
        /// Removes the expired messages without waiting.
        fn cleanup_at_once() -> usize => "broker.cleanup_expired()";
        /// Starts the stopwatch.
        fn start_stopwatch() => "let stopwatch = Instant::now();";
        /// Returns whether the stopwatch shows less than `millis`, with [`WAIT_MS`] to spare.
        fn is_within(millis: u64) -> bool => "stopwatch.elapsed() < Duration::from_millis({millis})";

        /// Publishes to one partition of a new broker, and only then reads the messages.
        fn read_backlog(messages: u32) -> Backlog => {
            let publishing = format!("for _ in 0..{messages} {{ broker.publish(..); }};");
            let reading = "loop { broker.poll(..); broker.acknowledge(..); }";
            format!("broker.join_group(.., AtLeastOnce); {publishing} {reading} // one partition")
        };
        /// Lets a consumer of a new broker hold all messages, and then give them back. If the
        /// consumer has received none, all are missing.
        fn return_backlog(messages: u16, way: GiveBack) -> Returned => {
            let broker = new_broker_text(&format!("max_unacked_messages: {messages}"));
            let publishing = format!("for _ in 0..{messages} {{ broker.publish(..); }};");
            let polling = format!("broker.poll(.., {messages}, ..);");
            let holding = format!("{broker} broker.join_group(.., AtLeastOnce); {publishing} {polling}");
            let giving_back = match way {
                GiveBack::Nack => "broker.nack(/* each message in turn, newest first */);",
                GiveBack::Leave => "broker.leave_group(..); broker.join_group(/* as before */);",
            };
            let reading = "broker.publish(..); loop { broker.poll(..); broker.acknowledge(..); }";
            format!("{holding} {giving_back} {reading} // how many are missing")
        };
    }
    setup = setup_lines;
}

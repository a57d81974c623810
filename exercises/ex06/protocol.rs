//! The protocol of EX06: operations on a broker.
//!
//! Steps refer to topics, groups and consumers by number. Their names are deliberately similar,
//! such as `t1`, `t10` and `T1`. Messages are named `m1`, `m2`, ... in order of publication.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The number of a topic, a group or a consumer.
pub type Slot = u8;

/// The dead letter topic of topic 0.
pub const DEAD_LETTERS: Slot = 255;

/// Mirrors `DeliverySemantics`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Semantics {
    /// It may be lost, and never comes twice.
    AtMostOnce,
    /// It may come twice, and is never lost.
    AtLeastOnce,
    /// Neither, as long as nothing fails.
    ExactlyOnce,
}

/// Mirrors `BrokerError`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// No such topic.
    TopicNotFound(String),
    /// Such a topic is there already.
    TopicAlreadyExists(String),
    /// No such partition.
    PartitionNotFound(String, u32),
    /// No such group.
    GroupNotFound(String),
    /// No such consumer in the group.
    ConsumerNotRegistered(String),
    /// The size, and the largest that is allowed.
    MessageTooLarge(usize, usize),
    /// The requested offset, the first retained one, and the one after the last message.
    InvalidOffset(u64, u64, u64),
    /// Any other error.
    Other,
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
    /// The message's id.
    pub message: String,
}

impl std::fmt::Debug for Record {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "{} at {}:{} offset {}",
            self.message, self.topic, self.partition, self.offset
        )
    }
}

/// A topic's configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopicSettings {
    /// Its name.
    pub name: String,
    /// How many partitions it has.
    pub partitions: u32,
    /// Its own retention.
    pub retention_ms: Option<u64>,
    /// Its own largest message.
    pub max_message_size: Option<usize>,
}

/// The contents of a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    /// Its key.
    pub key: Option<Vec<u8>>,
    /// Its payload.
    pub payload: Vec<u8>,
    /// Its headers.
    pub headers: BTreeMap<String, String>,
}

/// Observations of a partition after its oldest messages expired.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AfterCleanup {
    /// How many messages were removed.
    pub removed: usize,
    /// The offsets that a consumer gets from the beginning.
    pub after_seek_to_beginning: Vec<u64>,
    /// The offsets delivered next to a consumer that held an expired message.
    pub next_poll: Vec<u64>,
    /// The offsets delivered to a new group.
    pub new_group: Vec<u64>,
    /// The offsets delivered after seeking to the last message.
    pub after_seek_to_last: Vec<u64>,
    /// The offsets delivered after seeking to the end and publishing one message.
    pub after_seek_to_end: Vec<u64>,
    /// The result of seeking to offset 0.
    pub seek_to_zero: Result<(), Refusal>,
}

/// The deliveries to a group that polls until nothing more comes.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drained {
    /// The consumer and the messages of each non-empty poll, and whether `acknowledge` succeeded.
    pub polls: Vec<(Slot, Vec<Record>, bool)>,
    /// False if messages kept coming.
    pub is_complete: bool,
}

impl std::fmt::Debug for Drained {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list()
            .entries(self.polls.iter().flat_map(|(_, records, _)| records))
            .finish()
    }
}

/// The name of a topic.
#[must_use]
pub fn topic(t: Slot) -> String {
    if t == DEAD_LETTERS {
        format!("{}.dlq", topic(0))
    } else {
        name('t', t)
    }
}

/// The name of a group.
#[must_use]
pub fn group(g: Slot) -> String {
    name('g', g)
}

/// The name of a consumer.
#[must_use]
pub fn consumer(c: Slot) -> String {
    name('c', c)
}

fn name(prefix: char, slot: Slot) -> String {
    match slot {
        0 => format!("{prefix}1"),
        1 => format!("{prefix}10"),
        2 => format!("{}1", prefix.to_ascii_uppercase()),
        _ => format!("{prefix}1-{slot}"),
    }
}

/// Returns the bytes of a key. Key 4 is empty, and key 5 is not UTF-8.
#[must_use]
pub fn key_bytes(key: u8) -> Vec<u8> {
    match key {
        4 => Vec::new(),
        5 => vec![255, 0],
        _ => format!("key{key}").into_bytes(),
    }
}

/// Converts `(topic, offset)` pairs to entries for partition 0 of each topic.
#[must_use]
pub fn offset_entries(offsets: &[(Slot, u64)]) -> Vec<((String, u32), u64)> {
    offsets.iter().map(|(t, offset)| ((topic(*t), 0), *offset)).collect()
}

/// A key as the script text shows it.
fn key_text(key: Option<u8>) -> String {
    key.map_or_else(
        || "None".to_owned(),
        |key| format!("Some(b\"{}\".to_vec())", key_bytes(key).escape_ascii()),
    )
}

/// Formats a run of messages that have the same key.
fn messages_text(keys: &[Option<u8>]) -> String {
    let message = format!("Message {{ key: {}, .. }}", key_text(keys[0]));
    match keys.len() {
        1 => message,
        count => format!("{message} /* {count} times */"),
    }
}

runner::protocol! {
    /// Operations on one broker. A consumer *holds* the messages that it has received and neither
    /// acknowledged nor rejected. Joining twice or without an existing topic is skipped.
    pub trait Broker {
        /// Replaces the broker, setting `default_partitions`.
        fn default_partitions(partitions: u16) => { format!("let mut broker = MessageBroker::new(BrokerConfig {{ default_partitions: {}, ..Default::default() }});", partitions.max(&1)) };
        /// Replaces the broker, setting `max_message_size`.
        fn limit_size(bytes: usize) => "let mut broker = MessageBroker::new(BrokerConfig {{ max_message_size: {bytes}, ..Default::default() }});";
        /// Replaces the broker, setting `max_unacked_messages` to at least 1.
        fn limit_unacked(messages: u8) => { format!("let mut broker = MessageBroker::new(BrokerConfig {{ max_unacked_messages: {}, ..Default::default() }});", messages.max(&1)) };
        /// Replaces the broker, setting `retention_ms` to 1.
        fn short_retention() => "let mut broker = MessageBroker::new(BrokerConfig {{ retention_ms: 1, ..Default::default() }});";
        /// Replaces the broker, setting `ack_timeout_ms`.
        fn ack_timeout(millis: u64) => "let mut broker = MessageBroker::new(BrokerConfig {{ ack_timeout_ms: {millis}, ..Default::default() }});";
        /// Replaces the broker, setting `max_unacked_messages` to 2 and `ack_timeout_ms` to 1.
        fn tight_limits() => "let mut broker = MessageBroker::new(BrokerConfig {{ max_unacked_messages: 2, ack_timeout_ms: 1, ..Default::default() }});";

        /// Creates a topic with at least one partition.
        fn create(t: Slot, partitions: u16) -> Result<(), Refusal> => {
            format!("broker.create_topic(TopicConfig {{ name: \"{t}\".into(), partitions: {}, retention_ms: None, max_message_size: None }})", partitions.max(&1), t = topic(*t))
        };
        /// Creates a topic that asks for no partitions.
        fn create_default(t: Slot) -> Result<(), Refusal> => {
            format!("broker.create_topic(TopicConfig {{ name: \"{t}\".into(), partitions: 0, retention_ms: None, max_message_size: None }})", t = topic(*t))
        };
        /// Creates a topic with settings of its own.
        fn create_with(t: Slot, partitions: u16, retention_ms: Option<u64>, max_size: Option<usize>) -> Result<(), Refusal> => {
            format!("broker.create_topic(TopicConfig {{ name: \"{t}\".into(), partitions: {}, retention_ms: {retention_ms:?}, max_message_size: {max_size:?} }})", partitions.max(&1), t = topic(*t))
        };
        /// Deletes a topic.
        fn delete(t: Slot) -> Result<(), Refusal> => {
            format!("broker.delete_topic(&\"{t}\".into())", t = topic(*t))
        };
        /// The names of all topics. Sorted.
        fn topics() -> Vec<String> => "broker.list_topics()";
        /// Returns a topic's configuration.
        fn topic_settings(t: Slot) -> Option<TopicSettings> => {
            format!("broker.get_topic_config(&\"{t}\".into())", t = topic(*t))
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
        fn publish(t: Slot, key: Option<u8>) -> Result<Record, Refusal> => {
            format!("broker.publish(&\"{t}\".into(), Message {{ key: {}, .. }})", key_text(*key), t = topic(*t))
        };
        /// Publishes a message whose timestamp is two days old, which exceeds the default retention.
        fn publish_old(t: Slot, key: Option<u8>) -> Result<Record, Refusal> => {
            format!("broker.publish(&\"{t}\".into(), Message {{ key: {}, timestamp: /* two days ago */, .. }})", key_text(*key), t = topic(*t))
        };
        /// Publishes a batch.
        fn publish_batch(t: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> => {
            let messages: Vec<_> = keys.chunk_by(|a, b| a == b).map(messages_text).collect();
            format!("broker.publish_batch(&\"{t}\".into(), vec![{}])", messages.join(", "), t = topic(*t))
        };
        /// Publishes a payload of the given size, with a key and a header.
        fn publish_sized(t: Slot, bytes: usize) -> Result<(), Refusal> => {
            format!("broker.publish(&\"{t}\".into(), Message {{ payload: vec![0; {bytes}], /* a key and a header */ .. }})", t = topic(*t))
        };
        /// Publishes a batch of such messages.
        fn publish_batch_sized(t: Slot, bytes: Vec<usize>) -> Result<(), Refusal> => {
            format!("broker.publish_batch(&\"{t}\".into(), /* payloads of {bytes:?} bytes */)", t = topic(*t))
        };
        /// Publishes a message with the given contents.
        fn publish_contents(t: Slot, letter: Contents) -> bool => {
            format!("broker.publish(&\"{t}\".into(), /* {letter:?} */)", t = topic(*t))
        };
        /// Publishes keys made by replacing `#` in `pattern` with a number. Returns the partitions
        /// used.
        fn spread(t: Slot, keys: u16, pattern: String) -> Vec<u32> => {
            format!("for i in 0..{keys} {{ broker.publish(&\"{t}\".into(), Message {{ key: Some({pattern:?}.replace('#', &i.to_string()).into_bytes()), .. }}); }} // the partitions", t = topic(*t))
        };

        /// Joins a group.
        fn join(g: Slot, c: Slot, topics: Vec<Slot>, semantics: Semantics) -> Result<(), Refusal> => {
            let topics: Vec<_> = topics.iter().map(|t| format!("{:?}.into()", topic(*t))).collect();
            format!("broker.join_group(\"{g}\".into(), \"{c}\".into(), vec![{}], DeliverySemantics::{semantics:?})", topics.join(", "), g = group(*g), c = consumer(*c))
        };
        /// Leaves a group.
        fn leave(g: Slot, c: Slot) -> Result<(), Refusal> => {
            format!("broker.leave_group(&\"{g}\".into(), &\"{c}\".into())", g = group(*g), c = consumer(*c))
        };
        /// If the consumer is a member, leaves the group and joins it again.
        fn rejoin(g: Slot, c: Slot) -> Result<(), Refusal> => {
            format!("broker.leave_group(&\"{g}\".into(), &\"{c}\".into()); broker.join_group(\"{g}\".into(), \"{c}\".into(), /* as before */)", g = group(*g), c = consumer(*c))
        };
        /// Rejoins like `rejoin`, recreating the topic with one partition in between.
        fn recreate_topic(g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> => {
            format!("broker.leave_group(&\"{g}\".into(), &\"{c}\".into()); broker.delete_topic(&\"{t}\".into()); broker.create_topic(/* {t}, 1 partition */); broker.join_group(\"{g}\".into(), \"{c}\".into(), /* as before */)", g = group(*g), c = consumer(*c), t = topic(*t))
        };
        /// Rebalances a group.
        fn rebalance(g: Slot) -> Result<(), Refusal> => {
            format!("broker.rebalance_group(&\"{g}\".into())", g = group(*g))
        };
        /// Polls, and sorts the result stably by partition. `TooManyUnacked` gives an empty list.
        fn poll(g: Slot, c: Slot, max: usize) -> Result<Vec<Record>, Refusal> => {
            format!("broker.poll(&\"{g}\".into(), &\"{c}\".into(), {max}, Duration::ZERO)", g = group(*g), c = consumer(*c))
        };
        /// Polls, then acknowledges all held messages.
        fn consume(g: Slot, c: Slot, max: usize) -> Result<Vec<Record>, Refusal> => {
            format!("broker.poll(&\"{g}\".into(), &\"{c}\".into(), {max}, Duration::ZERO) // and acknowledge all", g = group(*g), c = consumer(*c))
        };
        /// Lets each member poll and acknowledge until several rounds deliver nothing.
        fn drain(g: Slot) -> Drained => {
            format!("loop {{ /* each member of \"{g}\" polls 2 messages and acknowledges them, until none come */ }}", g = group(*g))
        };
        /// Polls and returns the contents of the messages.
        fn poll_contents(g: Slot, c: Slot, max: usize) -> Vec<Contents> => {
            format!("broker.poll(&\"{g}\".into(), &\"{c}\".into(), {max}, Duration::ZERO) // the contents", g = group(*g), c = consumer(*c))
        };
        /// Publishes to one partition of a new broker before anything is read. Returns how many
        /// messages were accepted, and how many were then delivered before the first gap.
        fn read_backlog(messages: u32) -> (u32, u32) =>
            "/* one partition, one AtMostOnce consumer; publish {messages} messages, then poll them all */ // (accepted, delivered in order)";
        /// Lets a consumer of a new broker hold all messages, then reject them or leave. Returns how
        /// many of them are not delivered again.
        fn return_backlog(messages: u16, by_nack: bool) -> usize => {
            let call = if *by_nack { "nack each, newest first" } else { "leave and join again" };
            format!("/* max_unacked_messages: {messages}, AtLeastOnce; publish and poll {messages} messages, {call}, poll them all */ // how many are missing")
        };
        /// Publishes two messages with each key to a new broker. Returns how many keys changed partition.
        fn publish_keys_twice(keys: u16) -> usize =>
            "/* publish {keys} different keys, then the same keys in reverse order */ // how many changed partition";
        /// Lets each group of a new broker consume one message and leave. Returns how many groups
        /// receive it again when they come back.
        fn resume_groups(groups: u16) -> usize =>
            "/* publish m1; {groups} groups join, poll, acknowledge and leave; each joins and polls again */ // how many receive m1 twice";
        /// Publishes to every partition, and returns the partitions that each subscriber reads.
        fn owners(g: Slot, t: Slot) -> Vec<(String, Vec<u32>)> => {
            format!("/* publish to every partition of \"{t}\"; list the partitions that each subscriber in \"{g}\" receives */", g = group(*g), t = topic(*t))
        };

        /// Acknowledges all that a consumer holds.
        fn acknowledge(g: Slot, c: Slot) -> Result<(), Refusal> => {
            format!("broker.acknowledge(&\"{g}\".into(), &\"{c}\".into(), /* the last offset of each partition that {c} got */)", g = group(*g), c = consumer(*c))
        };
        /// Acknowledges the `nth` held message, wrapping around.
        fn acknowledge_up_to(g: Slot, c: Slot, nth: u8) -> Result<(), Refusal> => {
            format!("broker.acknowledge(&\"{g}\".into(), &\"{c}\".into(), /* offset number {nth} of those that {c} holds */)", g = group(*g), c = consumer(*c))
        };
        /// Rejects the held message. Skipped unless the consumer holds exactly one.
        fn nack(g: Slot, c: Slot) -> Result<(), Refusal> => {
            format!("broker.nack(&\"{g}\".into(), &\"{c}\".into(), /* the offset that {c} holds */)", g = group(*g), c = consumer(*c))
        };
        /// Rejects the `nth` held message, wrapping around. The consumer still holds the others.
        fn nack_nth(g: Slot, c: Slot, nth: u8) -> Result<(), Refusal> => {
            format!("broker.nack(&\"{g}\".into(), &\"{c}\".into(), /* offset number {nth} of those that {c} holds */)", g = group(*g), c = consumer(*c))
        };
        /// Repeatedly polls and rejects one message. Returns the IDs received.
        fn refuse(g: Slot, c: Slot, times: u8) -> Vec<String> => {
            format!("for _ in 0..{times} {{ /* {c} of {g} polls one message and nacks it */ }}", g = group(*g), c = consumer(*c))
        };
        /// Creates the dead letter topic of a topic.
        fn create_dead_letters(t: Slot) -> bool => {
            format!("broker.create_topic(TopicConfig {{ name: \"{t}.dlq\".into(), partitions: 1, .. }})", t = topic(*t))
        };
        /// The dead letters of a topic, read by a group of its own.
        fn dead_letters(t: Slot) -> Vec<String> => {
            format!("/* poll \"{t}.dlq\" */", t = topic(*t))
        };
        /// Commits the offset of the `nth` held message and returns it.
        fn commit(g: Slot, c: Slot, nth: u8) -> Option<u64> => {
            format!("broker.commit_offsets(&\"{g}\".into(), &\"{c}\".into(), /* offset number {nth} of those that {c} holds */)", g = group(*g), c = consumer(*c))
        };
        /// The committed offsets of a group. Sorted; those that are 0 are left out.
        fn committed(g: Slot) -> Vec<(String, u32, u64)> => {
            format!("broker.get_committed_offsets(&\"{g}\".into())", g = group(*g))
        };

        /// Seeks to `back` messages before the last one, or to offset 0.
        fn seek_back(g: Slot, c: Slot, t: Slot, partition: u8, back: u8) -> Result<(), Refusal> => {
            format!("broker.seek(&\"{g}\".into(), &\"{c}\".into(), &\"{t}\".into(), {partition}, /* the last offset - {back} */)", g = group(*g), c = consumer(*c), t = topic(*t))
        };
        /// Seeks past the end of the partition.
        fn seek_beyond(g: Slot, c: Slot, t: Slot, partition: u8, beyond: u32) -> Result<(), Refusal> => {
            format!("broker.seek(&\"{g}\".into(), &\"{c}\".into(), &\"{t}\".into(), {partition}, /* the last offset + 2 + {beyond} */)", g = group(*g), c = consumer(*c), t = topic(*t))
        };
        /// Seeks to the first retained message.
        fn seek_to_beginning(g: Slot, c: Slot, t: Slot, partition: u8) -> Result<(), Refusal> => {
            format!("broker.seek_to_beginning(&\"{g}\".into(), &\"{c}\".into(), &\"{t}\".into(), {partition})", g = group(*g), c = consumer(*c), t = topic(*t))
        };
        /// Seeks to the next message to be published.
        fn seek_to_end(g: Slot, c: Slot, t: Slot, partition: u8) -> Result<(), Refusal> => {
            format!("broker.seek_to_end(&\"{g}\".into(), &\"{c}\".into(), &\"{t}\".into(), {partition})", g = group(*g), c = consumer(*c), t = topic(*t))
        };

        /// Acknowledges offset 0 of partition 0.
        fn acknowledge_first(g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> => {
            format!("broker.acknowledge(&\"{g}\".into(), &\"{c}\".into(), HashMap::from([((\"{t}\".into(), 0), 0)]))", g = group(*g), c = consumer(*c), t = topic(*t))
        };
        /// Refuses offset 0 of partition 0.
        fn nack_first(g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> => {
            format!("broker.nack(&\"{g}\".into(), &\"{c}\".into(), HashMap::from([((\"{t}\".into(), 0), 0)]))", g = group(*g), c = consumer(*c), t = topic(*t))
        };
        /// Commits offset 0 of partition 0.
        fn commit_first(g: Slot, c: Slot, t: Slot) -> Result<(), Refusal> => {
            format!("broker.commit_offsets(&\"{g}\".into(), &\"{c}\".into(), HashMap::from([((\"{t}\".into(), 0), 0)]))", g = group(*g), c = consumer(*c), t = topic(*t))
        };

        /// Rejects an offset in partition 0 of each listed topic.
        fn nack_offsets(g: Slot, c: Slot, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> => {
            format!("broker.nack(&\"{g}\".into(), &\"{c}\".into(), HashMap::from({:?}))", offset_entries(offsets), g = group(*g), c = consumer(*c))
        };
        /// Commits an offset in partition 0 of each listed topic.
        fn commit_offsets(g: Slot, c: Slot, offsets: Vec<(Slot, u64)>) -> Result<(), Refusal> => {
            format!("broker.commit_offsets(&\"{g}\".into(), &\"{c}\".into(), HashMap::from({:?}))", offset_entries(offsets), g = group(*g), c = consumer(*c))
        };

        /// Lets 3 ms pass.
        fn wait() => "std::thread::sleep(Duration::from_millis(3));";
        /// Lets 3 ms pass, then removes what has expired.
        fn cleanup() -> usize => "std::thread::sleep(Duration::from_millis(3)); broker.cleanup_expired()";
        /// Cleans up `old` expired messages before `young` fresh ones, on a new broker. Returns
        /// `None` if the host was too slow.
        fn age(old: u8, young: u8) -> Option<AfterCleanup> => "/* retention_ms: 60; publish {old}, poll 1, wait 70 ms, publish {young}, broker.cleanup_expired(), then poll and seek */";
        /// Like `age`, without seeking. Returns the IDs that an old and a new group then receive.
        fn poll_after_cleanup(old: u8, young: u8) -> Option<[Vec<String>; 2]> =>
            "/* retention_ms: 60, one partition; publish {old}, poll 1, wait 70 ms, publish {young}, broker.cleanup_expired(), then this group and a new one poll */";
        /// Acknowledges some messages and lets the others time out, on a new broker. Returns the
        /// redelivered offsets, or `None` if the host was too slow.
        fn time_out(messages: u8, acknowledged: u8) -> Option<Vec<u64>> => "/* ack_timeout_ms: 30; publish and poll {messages}, acknowledge the first {acknowledged}, wait 40 ms, poll */";
        /// Acknowledges a message that has timed out and been rejected before, on a new broker. Returns
        /// the offsets delivered after another timeout, or `None` if the host was too slow.
        fn acknowledge_redelivery() -> Option<Vec<u64>>
            => "/* ack_timeout_ms: 30; publish and poll m1, wait 40 ms, poll and nack it, poll and acknowledge it, wait 40 ms, poll */";
        /// Returns the offsets of two polls in each of three timeout periods, on a new broker, or
        /// `None` if the host was too slow.
        fn poll_around_timeouts() -> Option<Vec<[Vec<u64>; 2]>> => "/* ack_timeout_ms: 30, max_unacked_messages: 3; three times: publish 1, wait 20 ms, poll 3, wait 15 ms, poll 1 */";
        /// Rejects a message five times, with a timeout in between, on a new broker. Returns the
        /// dead letters, or `None` if the host was too slow.
        fn nack_around_timeout() -> Option<Vec<String>>
            => "/* ack_timeout_ms: 30; publish m1, poll and nack it 4 times, poll, wait 40 ms, poll and nack it, read the dead letters */";
    }
    setup = |script| runner::default_setup(script, &[
        "let mut broker = MessageBroker::new(BrokerConfig::default());",
    ]);
}

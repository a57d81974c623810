//! The protocol of EX18: operations on numbered topics, subjects, queues and streams.
//!
//! Topic 0 is `t0`, subject 0 `s0`, queue 0 `q0`, stream 0 `x0` and group 0 `g0`. Payloads are
//! `m1`, `m2`, ... in sending order, and stream entries are numbered from 0. IDs that depend on the
//! time stay in the driver.

use std::collections::{BTreeMap, BTreeSet};

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a topic, a consumer, a subject, a queue, a stream or a group.
pub type Slot = u8;

/// Where a group begins that has no position.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reset {
    /// At the beginning.
    Earliest,
    /// At the end.
    Latest,
}

/// A Kafka message and its position.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i64,
    /// The offset.
    pub offset: i64,
    /// The payload, as text.
    pub message: String,
}

/// A message with all that the sender chose.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// Its key.
    pub key: Option<String>,
    /// Its payload.
    pub payload: Vec<u8>,
}

/// The result of a timed poll.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waited {
    /// The payload, if a message was returned.
    pub message: Option<String>,
    /// The duration of the call, in virtual time.
    pub microseconds: u64,
}

/// The result of `next` on a subscription.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Received {
    /// A message.
    Message(String),
    /// The call is still waiting.
    StillWaiting,
    /// The call returned `None`.
    Closed,
}

/// A stream ID given to a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StreamId {
    /// An id that is this number alone.
    Number(u64),
    /// An ID with both numbers.
    Pair(u64, u64),
    /// The id of an entry; of the last one, if there are not so many.
    Entry(u8),
    /// The id just before it: one less in the second number, or in the first.
    Before(u8),
    /// The largest ID in the millisecond of the last entry.
    EndOfMillisecond,
    /// `$`.
    Last,
}

/// Whether a call returned `Ok`, or `None` if it was skipped. Printed as the result of `is_ok()`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accepted(pub Option<bool>);

impl std::fmt::Debug for Accepted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.0 {
            Some(is_ok) => write!(f, "{is_ok}"),
            None => f.write_str("(skipped)"),
        }
    }
}

/// The time after which an operation in a race stops waiting for a message.
pub const RACE_TIMEOUT_MS: u64 = 60;

/// An operation in a race, on topic, subject, queue, stream or group 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// Creates the topic with two partitions.
    CreateTopic,
    /// Sends the next message, without a key.
    Send,
    /// Creates a member of the group and subscribes it.
    Join(Slot),
    /// Polls a consumer.
    Poll(Slot),
    /// Drops a consumer.
    Leave(Slot),
    /// Publishes the next message on the subject.
    Publish,
    /// Subscribes to the subject.
    Listen(Slot),
    /// Receives a message of a subscription.
    Receive(Slot),
    /// Drops a subscription.
    StopListening(Slot),
    /// Declares the queue.
    Declare,
    /// Publishes the next message to the queue.
    Put,
    /// Receives a message of the queue.
    Take(Slot),
    /// Acknowledges the first message that a consumer holds.
    Ack(Slot),
    /// Drops a consumer of the queue.
    DropConsumer(Slot),
    /// Adds the next entry. It must precede the reads of its race.
    Add,
    /// Creates the group at the start of the stream.
    Group,
    /// Reads all new entries for a consumer of the group.
    GroupRead(Slot),
    /// Acknowledges entry 0.
    GroupAck,
    /// Claims entry 0 for a consumer.
    GroupClaim(Slot),
}

impl std::fmt::Display for Op {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let wait = format!("Duration::from_millis({RACE_TIMEOUT_MS})");
        f.write_str(&match self {
            Self::CreateTopic => r#"producer.create_topic("t0", 2).await"#.to_owned(),
            Self::Send => r#"producer.send("t0", None, /* the next message */).await"#.to_owned(),
            Self::Join(c) => format!(r#"c{c} = StreamConsumer::new(/* group "g0" */); c{c}.subscribe(&["t0"])"#),
            Self::Poll(c) => format!("c{c}.poll({wait}).await"),
            Self::Leave(c) => format!("drop(c{c})"),
            Self::Publish => r#"client.publish("s0", /* the next message */).await"#.to_owned(),
            Self::Listen(l) => format!(r#"l{l} = client.subscribe("s0").await?"#),
            Self::Receive(l) => format!("timeout({wait}, l{l}.next()).await"),
            Self::StopListening(l) => format!("drop(l{l})"),
            Self::Declare => r#"channel.queue_declare("q0").await"#.to_owned(),
            Self::Put => r#"channel.basic_publish("", "q0", /* the next message */).await"#.to_owned(),
            Self::Take(w) => format!("timeout({wait}, w{w}.next()).await"),
            Self::Ack(w) => format!("w{w}.basic_ack(/* the first that it holds */).await"),
            Self::DropConsumer(w) => format!("drop(w{w})"),
            Self::Add => r#"ids.push(redis.xadd("x0", /* the next entry */).await?)"#.to_owned(),
            Self::Group => r#"redis.xgroup_create("x0", "g0", "0").await"#.to_owned(),
            Self::GroupRead(c) => format!(r#"redis.xreadgroup("g0", "c{c}", "x0", None).await"#),
            Self::GroupAck => r#"redis.xack("x0", "g0", &[&ids[0]]).await"#.to_owned(),
            Self::GroupClaim(c) => format!(r#"redis.xclaim("x0", "g0", "c{c}", &[&ids[0]]).await"#),
        })
    }
}

/// The result of an [`Op`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Its object does not exist.
    Skipped,
    /// It returns nothing.
    Done,
    /// Whether it was accepted.
    IsOk(bool),
    /// The Kafka message that was sent or polled.
    Record(Option<Record>),
    /// The payload that was received.
    Payload(Option<String>),
    /// The numbers of the returned entries, or `None` on error.
    Entries(Option<Vec<u32>>),
    /// The result of `xack`, or `None` on error.
    Count(Option<usize>),
    /// It returned only when its time was up.
    AtTimeout(Box<Outcome>),
}

/// The objects that the driver creates on first use.
const SETUP: &[&str] = &[
    r#"let producer = FutureProducer::new(KafkaConfig::new("localhost:9092")); // payloads: m1, m2, ..."#,
    r#"let client = nats_connect("nats://localhost:4222").await?; // payloads: m1, m2, ..."#,
    r#"let channel = connection.create_channel(); // on a new connection; payloads: m1, m2, ..."#,
    "let redis = RedisStreams::new(); // entries and `ids` are numbered from 0 in each stream",
];

/// Returns the lines that precede a printed script. Comments tell where the driver treats
/// consumers and subscriptions differently from the printed code.
fn setup_lines(script: &[Step]) -> Vec<String> {
    let (mut live, mut notes) = (BTreeSet::new(), BTreeSet::new());
    for step in script {
        let (letter, slot, is_created) = match *step {
            Step::join { c, .. } => ('c', c, true),
            Step::leave { c } => ('c', c, false),
            Step::listen { l, .. } => ('l', l, true),
            Step::stop_listening { l } => ('l', l, false),
            Step::consume { w, .. } => ('w', w, true),
            Step::drop_consumer { w } => ('w', w, false),
            _ => continue,
        };
        if is_created && !live.insert((letter, slot)) {
            notes.insert("// A `let` first drops the earlier value of its variable.");
        } else if !is_created && !live.remove(&(letter, slot)) {
            notes.insert("// A `drop` of a variable that does not exist is skipped.");
        }
    }
    let mut lines = runner::default_setup(script, SETUP);
    lines.extend(notes.into_iter().map(str::to_owned));
    lines
}

/// The numbers of each consumer's pending entries.
pub type Pending = BTreeMap<String, Vec<u32>>;

/// Returns a name such as `t1`. Numbers from 200 give variants that resemble name 1.
#[must_use]
pub fn name(letter: char, number: Slot) -> String {
    match number {
        200 => format!("{}1", letter.to_ascii_uppercase()),
        201 => format!("{letter}1.a"),
        202 => format!("{letter}1_a"),
        203 => format!("{letter}1-0"),
        204 => format!("a.{letter}1"),
        205 => format!("{letter}1:é"),
        206 | 207 => format!("{letter}{number:070}"),
        _ => format!("{letter}{number}"),
    }
}

/// Returns a message key. Key 0 is the empty string, which is still a key.
#[must_use]
pub fn key_name(key: u8) -> String {
    if key == 0 { String::new() } else { format!("key{key}") }
}

fn names(letter: char, numbers: &[Slot]) -> String {
    let names: Vec<String> = numbers
        .iter()
        .map(|number| format!("{:?}", name(letter, *number)))
        .collect();
    names.join(", ")
}

fn key_text(key: Option<u8>) -> String {
    format!("{:?}", key.map(key_name))
}

fn place_text(place: StreamId) -> String {
    match place {
        StreamId::Number(number) => format!("\"{number}\""),
        StreamId::Entry(number) => format!("&ids[{number}]"),
        StreamId::Before(number) => format!("/* just before &ids[{number}] */"),
        StreamId::Pair(ms, seq) => format!("\"{ms}-{seq}\""),
        StreamId::EndOfMillisecond => "&format!(\"{last_ms}-{}\", u64::MAX)".to_owned(),
        StreamId::Last => "\"$\"".to_owned(),
    }
}

fn ids_text(entries: &[u8]) -> String {
    let ids: Vec<String> = entries.iter().map(|number| format!("&ids[{number}]")).collect();
    format!("&[{}]", ids.join(", "))
}

fn count_text(count: Option<usize>) -> String {
    format!("{count:?}")
}

runner::protocol! {
    /// One instance of each system. Steps on a missing object do nothing. Waits end after 10 ms of
    /// virtual time unless stated otherwise.
    pub trait Queues {
        /// Creates messages on several threads and returns whether their IDs are distinct.
        fn message_ids(messages: u16) -> bool => "all_distinct((0..{messages}).map(|_| Message::new(\"t0\", vec![]).id)) /* on several threads */";
        /// Returns whether new messages carry the current time.
        fn message_is_dated() -> bool => "is_now(Message::new(\"t0\", vec![]).timestamp)";

        /// Creates a topic, and says whether it was accepted.
        fn create(t: Slot, partitions: u16) -> bool => { format!("producer.create_topic({t:?}, {partitions}).await.is_ok()", t = name('t', *t)) };
        /// Sends the next message and returns its position.
        fn send(t: Slot, key: Option<u8>) -> Option<Record> => { format!("producer.send({t:?}, {}, /* the next message */).await", key_text(*key), t = name('t', *t)) };
        /// Sends messages with distinct keys and returns the sorted partitions that they reach.
        fn spread(t: Slot, keys: u16, pattern: String) -> Vec<i64> => { format!("for i in 0..{keys} {{ producer.send({t:?}, Some(&format!({pattern:?}, id(i))), b\"\").await; }} // the partitions", t = name('t', *t)) };
        /// Sends a message with this key and payload.
        fn send_payload(t: Slot, letter: Envelope) -> bool => { format!("producer.send({t:?}, /* {letter:?} */).await.is_ok()", t = name('t', *t)) };
        /// Polls a message and returns its key and payload.
        fn poll_payload(c: Slot) -> Option<Envelope> => "c{c}.poll(Duration::from_millis(10)).await";
        /// Creates or replaces a consumer and subscribes it. With `latest`, it omits unknown topics
        /// and polls once, because messages sent before the first poll are unspecified.
        fn join(c: Slot, group: Option<Slot>, reset: Reset, topics: Vec<Slot>) -> Option<Record> => {
            let group = group.map_or_else(String::new, |group| format!(".group_id({:?})", name('g', group)));
            let first = if *reset == Reset::Latest { format!(" c{c}.poll(Duration::from_millis(10)).await") } else { String::new() };
            format!("let mut c{c} = StreamConsumer::new(KafkaConfig::new(\"localhost:9092\"){group} /* {reset:?} */, producer.topics()); c{c}.subscribe(&[{}]);{first}", names('t', topics))
        };
        /// Has a consumer read these topics instead.
        fn subscribe(c: Slot, topics: Vec<Slot>) => { format!("c{c}.subscribe(&[{}]);", names('t', topics)) };
        /// The next message of a consumer.
        fn poll(c: Slot) -> Option<Record> => "c{c}.poll(Duration::from_millis(10)).await";
        /// The next messages of a consumer, until there are none, at most so many.
        fn poll_all(c: Slot, most: u16) -> Vec<Record> => "while let Some(message) = c{c}.poll(Duration::from_millis(10)).await {{ /* {most} at most */ }}";
        /// Drops a consumer.
        fn leave(c: Slot) => "drop(c{c});";
        /// Polls with this much time, and sends a message after a while.
        fn poll_meanwhile(c: Slot, t: Slot, after: u16, time: u16) -> Option<Waited> => { format!("tokio::join!(c{c}.poll(Duration::from_millis({time})), async {{ sleep(Duration::from_millis({after})).await; producer.send({t:?}, None, /* the next message */).await }})", t = name('t', *t)) };
        /// Polls with a timeout in microseconds.
        fn timed_poll(c: Slot, time: u32) -> Option<Waited> => "c{c}.poll(Duration::from_micros({time})).await";

        /// Subscribes to a subject; a subscription of this number is dropped first. Says whether it
        /// was accepted.
        fn listen(l: Slot, s: Slot) -> bool => { format!("let mut l{l} = client.subscribe({s:?}).await?;", s = name('s', *s)) };
        /// Drops a subscription.
        fn stop_listening(l: Slot) => "drop(l{l});";
        /// Publishes the next messages, so many, and says whether each was accepted.
        fn publish(s: Slot, messages: u16) -> bool => { format!("for _ in 0..{messages} {{ client.publish({s:?}, /* the next message */).await?; }}", s = name('s', *s)) };
        /// Publishes this payload.
        fn publish_payload(s: Slot, payload: Vec<u8>) -> bool => { format!("client.publish({s:?}, &{payload:?}).await.is_ok()", s = name('s', *s)) };
        /// Receives the next message.
        fn receive(l: Slot) -> Option<Received> => "timeout(Duration::from_millis(10), l{l}.next()).await";
        /// Receives all waiting messages. Also returns the result of the last call.
        fn receive_all(l: Slot) -> Option<(Vec<String>, Received)> => "while let Ok(Some(message)) = timeout(Duration::from_millis(10), l{l}.next()).await {{ .. }}";
        /// Receives a message and returns its subject and payload.
        fn receive_payload(l: Slot) -> Option<(String, Vec<u8>)> => "timeout(Duration::from_millis(10), l{l}.next()).await";
        /// Waits for a message that is published after a delay.
        fn receive_meanwhile(l: Slot, s: Slot, after: u16) -> Option<Received> => { format!("tokio::join!(l{l}.next(), async {{ sleep(Duration::from_millis({after})).await; client.publish({s:?}, /* the next message */).await }})", s = name('s', *s)) };
        /// Drops the client.
        fn disconnect() => "drop(client);";

        /// Declares a queue, and says whether it was accepted.
        fn declare(q: Slot) -> bool => { format!("channel.queue_declare({q:?}).await.is_ok()", q = name('q', *q)) };
        /// Goes on with another channel of the connection.
        fn another_channel() => "let channel = connection.create_channel();";
        /// Publishes the next message on the default exchange, and says whether it was accepted.
        fn put(q: Slot) -> bool => { format!("channel.basic_publish(\"\", {q:?}, /* the next message */).await.is_ok()", q = name('q', *q)) };
        /// The same on an exchange that does not exist.
        fn put_on_exchange(q: Slot, exchange: String) -> bool => { format!("channel.basic_publish({exchange:?}, {q:?}, /* the next message */).await.is_ok()", q = name('q', *q)) };
        /// Makes a consumer of a queue, and says whether it was accepted; a consumer of this number
        /// is dropped first.
        fn consume(w: Slot, q: Slot) -> bool => { format!("let w{w} = channel.basic_consume({q:?}, \"w{}\").await?;", w % 10, q = name('q', *q)) };
        /// Receives a message. Waiting and returning `None` both give `None`.
        fn take(w: Slot) -> Option<String> => "timeout(Duration::from_millis(10), w{w}.next()).await";
        /// Receives all available messages.
        fn take_all(w: Slot) -> Vec<String> => "while let Ok(Some(message)) = timeout(Duration::from_millis(10), w{w}.next()).await {{ .. }}";
        /// Puts a message and takes it. Returns whether it was accepted, and its routing key and payload.
        fn take_payload(w: Slot, q: Slot, payload: Vec<u8>) -> (bool, Option<(String, Vec<u8>)>) => { format!("(channel.basic_publish(\"\", {q:?}, &{payload:?}).await.is_ok(), timeout(Duration::from_millis(10), w{w}.next()).await)", q = name('q', *q)) };
        /// Retries `next` for a second while a message is published after a delay.
        fn take_meanwhile(w: Slot, q: Slot, after: u16) -> Option<String> => { format!("tokio::join!(timeout(Duration::from_secs(1), w{w}.next()), async {{ sleep(Duration::from_millis({after})).await; channel.basic_publish(\"\", {q:?}, /* the next message */).await }})", q = name('q', *q)) };
        /// Two consumers retry `next` while two messages are published. Returns the sorted
        /// payloads.
        fn take_together(w: Slot, other: Slot, q: Slot) -> Vec<String> => "tokio::join!(w{w}.next(), w{other}.next(), async {{ /* two messages for q{q} */ }})";
        /// Acknowledges one of the messages that a consumer holds, and says whether it was
        /// accepted.
        fn ack(w: Slot, number: u8) -> Accepted => "w{w}.basic_ack(/* number {number} of those that it holds */).await.is_ok()";
        /// Has a consumer acknowledge a message that another one holds.
        fn ack_for(w: Slot, other: Slot) -> Accepted => "w{w}.basic_ack(/* a message that w{other} holds */).await.is_ok()";
        /// Acknowledges once more what this consumer acknowledged last.
        fn ack_again(w: Slot) -> Accepted => "w{w}.basic_ack(/* the one acknowledged last */).await.is_ok()";
        /// Acknowledges the last message that a dropped consumer held, unless this one holds it now.
        fn ack_returned(w: Slot) -> Accepted => "w{w}.basic_ack(/* the last message that a dropped consumer held */).await.is_ok()";
        /// Drops a consumer.
        fn drop_consumer(w: Slot) => "drop(w{w});";

        /// Adds so many entries, and says whether each was accepted.
        fn add(x: Slot, entries: u16) -> bool => { format!("for _ in 0..{entries} {{ ids.push(redis.xadd({x:?}, /* the next entry */).await?); }}", x = name('x', *x)) };
        /// The same, and says whether each id is `ms-seq` and larger than the one before.
        fn add_in_order(x: Slot, entries: u16) -> bool => { format!("for _ in 0..{entries} {{ ids.push(redis.xadd({x:?}, /* the next entry */).await?); }} are_increasing(&ids)", x = name('x', *x)) };
        /// Adds entries and returns whether their IDs start with the current time.
        fn add_dated(x: Slot) -> bool => { format!("redis.xadd({x:?}, /* the next entry */).await?", x = name('x', *x)) };
        /// Adds an entry with these fields.
        fn add_fields(x: Slot, fields: BTreeMap<String, String>) -> bool => { format!("redis.xadd({x:?}, /* {fields:?} */).await.is_ok()", x = name('x', *x)) };
        /// Returns the fields of all entries.
        fn read_fields(x: Slot) -> Vec<BTreeMap<String, String>> => { format!("redis.xread(&[{x:?}], &[\"0\"], None).await", x = name('x', *x)) };
        /// Returns the numbers of the entries after an ID, or `None` on error.
        fn read(x: Slot, after: StreamId, count: Option<usize>) -> Option<Vec<u32>> => { format!("redis.xread(&[{x:?}], &[{}], {}).await", place_text(*after), count_text(*count), x = name('x', *x)) };
        /// The same from several streams: the number of each that has entries, and the entries.
        /// Sorted by stream.
        fn read_several(streams: Vec<(Slot, StreamId)>, count: Option<usize>) -> Option<Vec<(String, Vec<u32>)>> => {
            let numbers: Vec<Slot> = streams.iter().map(|(x, _)| *x).collect();
            let places: Vec<String> = streams.iter().map(|(_, place)| place_text(*place)).collect();
            format!("redis.xread(&[{}], &[{}], {}).await", names('x', &numbers), places.join(", "), count_text(*count))
        };
        /// Whether this is accepted as an id.
        fn read_raw_id(x: Slot, id: String) -> bool => { format!("redis.xread(&[{x:?}], &[{id:?}], None).await.is_ok()", x = name('x', *x)) };
        /// Whether `xread` accepts these numbers of streams and IDs.
        fn read_unbalanced(streams: u8, ids: u8) -> bool => "redis.xread(/* {streams} streams */, &[\"0\"; {ids}], None).await.is_ok()";
        /// Creates a group of a stream, and says whether it was accepted; nothing is done if the
        /// stream has no entries.
        fn group(x: Slot, g: Slot, start: StreamId) -> Accepted => { format!("redis.xgroup_create({x:?}, {g:?}, {}).await.is_ok()", place_text(*start), x = name('x', *x), g = name('g', *g)) };
        /// Whether this is accepted as the beginning of a group of its own.
        fn group_raw_id(x: Slot, start: String) -> Accepted => { format!("redis.xgroup_create({x:?}, \"nonsense\", {start:?}).await.is_ok()", x = name('x', *x)) };
        /// Returns the numbers of the delivered entries, or `None` on error.
        fn group_read(x: Slot, g: Slot, consumer: Slot, count: Option<usize>) -> Option<Vec<u32>> => { format!("redis.xreadgroup({g:?}, {consumer:?}, {x:?}, {}).await", count_text(*count), g = name('g', *g), consumer = name('c', *consumer), x = name('x', *x)) };
        /// Reads as consumer 0 until nothing is returned.
        fn group_read_all(x: Slot, g: Slot) -> Vec<u32> => { format!("redis.xreadgroup({g:?}, \"c0\", {x:?}, None).await // until it returns nothing", g = name('g', *g), x = name('x', *x)) };
        /// Claims each entry of the stream separately, and returns those that were pending.
        fn group_claim_all(x: Slot, g: Slot) -> Vec<u32> => { format!("for id in &ids {{ redis.xclaim({x:?}, {g:?}, \"c9\", &[id]).await; }}", g = name('g', *g), x = name('x', *x)) };
        /// Acknowledges entries by number. A number past the end stands for an unknown ID.
        fn group_ack(x: Slot, g: Slot, entries: Vec<u8>) -> Option<usize> => { format!("redis.xack({x:?}, {g:?}, {}).await", ids_text(entries), x = name('x', *x), g = name('g', *g)) };
        /// Claims entries by their numbers for a consumer. Sorted.
        fn group_claim(x: Slot, g: Slot, consumer: Slot, entries: Vec<u8>) -> Option<Vec<u32>> => { format!("redis.xclaim({x:?}, {g:?}, {consumer:?}, {}).await", ids_text(entries), x = name('x', *x), g = name('g', *g), consumer = name('c', *consumer)) };
        /// Acknowledges an entry and an invalid ID in group 0. Returns whether that was accepted.
        fn ack_invalid(entry: u8, invalid: String) -> bool => "redis.xack(\"x0\", \"g0\", &[/* the id of entry {entry} */, {invalid:?}]).await.is_ok()";
        /// Claims an entry and an invalid ID in group 0. Returns whether that was accepted.
        fn claim_invalid(entry: u8, invalid: String) -> bool => "redis.xclaim(\"x0\", \"g0\", \"other\", &[/* the id of entry {entry} */, {invalid:?}]).await.is_ok()";
        /// Returns the sorted pending entries, omitting consumers that have none.
        fn pending(x: Slot, g: Slot) -> Option<Pending> => { format!("redis.xinfo_group({x:?}, {g:?}).await?.pending", x = name('x', *x), g = name('g', *g)) };
        /// Counts the entries up to and including `last_delivered`.
        fn delivered(x: Slot, g: Slot) -> Option<u32> => { format!("redis.xinfo_group({x:?}, {g:?}).await?.last_delivered", x = name('x', *x), g = name('g', *g)) };
        /// Returns the stream and name of a group.
        fn described(x: Slot, g: Slot) -> Option<(String, String)> => { format!("redis.xinfo_group({x:?}, {g:?}).await? // stream and name", x = name('x', *x), g = name('g', *g)) };
        /// Returns the numbers in `last_delivered`, for a group that started at a fixed ID.
        fn start_id(x: Slot, g: Slot) -> Option<(u64, u64)> => { format!("redis.xinfo_group({x:?}, {g:?}).await?.last_delivered", x = name('x', *x), g = name('g', *g)) };
        /// Whether reading after `ms` and after `ms-0` agree, for the times of the last entries.
        fn short_ids_agree(x: Slot) -> bool => { format!("redis.xread(&[{x:?}], &[ms], None).await == redis.xread(&[{x:?}], &[ms + \"-0\"], None).await", x = name('x', *x)) };

        /// Gives all later messages the same payload.
        fn repeat_payloads() => "// From here on, every payload is \"same\".";
        /// Drains a consumer. Returns whether the IDs are distinct and the timestamps recent.
        fn poll_metadata(c: Slot) -> bool => "have_distinct_ids_and_recent_timestamps(/* all that c{c}.poll(..) returns */)";
        /// Drops the NATS client while a subscription waits.
        fn disconnect_meanwhile(l: Slot) -> Option<Received> => "tokio::join!(l{l}.next(), async {{ sleep(..).await; drop(client) }})";
        /// Declares a queue on a second RabbitMQ connection and publishes to it.
        fn put_elsewhere(q: Slot) -> bool => { format!("let other = RabbitConnection::connect(same_uri).await?.create_channel(); other.queue_declare({q:?}).await?; other.basic_publish(\"\", {q:?}, b\"other\").await.is_ok()", q = name('q', *q)) };

        /// Sends many messages before a consumer reads any. Returns the number of the first accepted
        /// one that does not arrive in its turn.
        fn send_burst(messages: u32) -> Option<u32> => "/* {messages} times */ producer.send(\"t0\", None, /* its number */).await; /* then poll them all in two groups: the first that is missing */";
        /// The same for a subscriber.
        fn publish_burst(messages: u32) -> Option<u32> => "let mut l0 = client.subscribe(\"s0\").await?; /* {messages} times */ client.publish(\"s0\", /* its number */).await; /* then receive them all: the first that is missing */";
        /// The same for a queue, whose consumer acknowledges each message.
        fn put_burst(messages: u32) -> Option<u32> => "/* {messages} times */ channel.basic_publish(\"\", \"q0\", /* its number */).await; /* then take and acknowledge them all: the first that is missing */";
        /// Fills a queue, and drops a consumer that holds all its messages. The next one acknowledges
        /// them, and is dropped too. Returns the first that is not delivered again exactly once.
        fn requeue_burst(messages: u32) -> Option<u32> => "/* w0 takes {messages} messages and is dropped; w1 takes and acknowledges them, and is dropped; w2 takes the rest: the first that is lost or repeated */";
        /// Like `send_burst`, for a group of a stream.
        fn add_burst(entries: u32) -> Option<u32> => "/* {entries} times */ redis.xadd(\"x0\", /* an entry */).await; /* then read them all in a group: the first that is missing */";
        /// Starts each of `waiters` in a task of its own, and then runs `events` in order. Returns
        /// the outcomes of the waiters, followed by those of the events.
        fn while_waiting(waiters: Vec<Op>, events: Vec<Op>) -> Vec<Outcome> => {
            let mut statements: Vec<String> = waiters.iter().map(|op| format!("spawn(async {{ {op} }});")).collect();
            statements.extend(events.iter().map(|op| format!("{op};")));
            statements.join(" ") + " // the results of the tasks, then of the other calls"
        };
        /// Runs `a` on one thread, and the operations `b` on another.
        fn race(a: Op, b: Vec<Op>, schedule: Schedule) -> Raced<Vec<Outcome>> => {
            let b: Vec<String> = b.iter().map(Op::to_string).collect();
            format!("race(async {{ {a} }}, async {{ {} }})", b.join("; "))
        };
    }
    setup = setup_lines;
}

//! The protocol of EX18: operations on numbered topics, subjects, queues and streams.
//!
//! Topic 0 is `t0`, subject 0 `s0`, queue 0 `q0`, stream 0 `x0` and group 0 `g0`. Payloads are
//! `m1`, `m2`, ... in sending order, and stream entries are numbered from 0. IDs that depend on the
//! time stay in the driver.
//!
//! Kafka's consumer 0 is `c0`, NATS's subscriber 0 is `l0`, and RabbitMQ's consumer, or worker, 0
//! is `w0`.

use std::collections::{BTreeMap, BTreeSet};

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod ops;
}
pub use protocol::ops::{Op, Outcome, RACE_TIMEOUT_MS};

/// The number of a topic, a consumer, a subject, a queue, a stream or a group.
pub type Slot = u8;

/// The value of `auto_offset_reset`: the start of a group that has no position.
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

/// The key and payload of a Kafka message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// The key.
    pub key: Option<String>,
    /// The payload.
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

/// The results of calling `next` on a subscription until it returns no message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drained {
    /// The payloads, in the order of their arrival.
    pub payloads: Vec<String>,
    /// The result of the last call.
    pub last: Received,
}

/// A stream ID given to a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum StreamId {
    /// An ID that is this number alone.
    Number(u64),
    /// The ID of the entry with this number, or of the last entry if the stream is shorter.
    Entry(u8),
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

/// The virtual time that passes in the step `idle`.
pub const IDLE_SECONDS: u64 = 61;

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
    let mut live_variables = BTreeSet::new();
    let mut comments = BTreeSet::new();
    for step in script {
        let variable = match *step {
            Step::join { consumer, .. } | Step::leave { consumer } => name('c', consumer),
            Step::listen { subscriber, .. } | Step::stop_listening { subscriber } => name('l', subscriber),
            _ => continue,
        };
        let was_live = live_variables.remove(&variable);

        let is_creation = matches!(step, Step::join { .. } | Step::listen { .. });
        if is_creation {
            live_variables.insert(variable);
        }

        if is_creation && was_live {
            comments.insert("// A `let` first drops the earlier value of its variable.");
        } else if !is_creation && !was_live {
            comments.insert("// A `drop` of a variable that does not exist is skipped.");
        }
    }

    let mut lines = runner::default_setup(script, SETUP);
    lines.extend(comments.into_iter().map(str::to_owned));
    lines
}

/// The numbers of each consumer's pending entries.
pub type Pending = BTreeMap<String, Vec<u32>>;

/// Returns a name such as `t1`. The numbers 200 to 205 give names that resemble name 1, and 206 and
/// 207 give two long names that differ only in their last character.
#[must_use]
pub fn name(letter: char, number: Slot) -> String {
    match number {
        // Kafka allows only `[A-Za-z0-9._-]` in a topic's name, and refuses `t1_a` beside `t1.a`.
        202 if letter == 't' => "t1_b".to_owned(),
        205 if letter == 't' => "t1-a".to_owned(),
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

/// Returns a [`name`] as a string literal.
fn quoted(letter: char, number: &Slot) -> String {
    format!("{:?}", name(letter, *number))
}

/// Returns names as string literals, separated by commas.
fn quoted_list(letter: char, numbers: &[Slot]) -> String {
    let names: Vec<String> = numbers.iter().map(|number| quoted(letter, number)).collect();
    names.join(", ")
}

/// Returns the arguments that name a group of a stream, such as `"x0", "g1"`.
fn group_code(stream: &Slot, group: &Slot) -> String {
    format!("{}, {}", quoted('x', stream), quoted('g', group))
}

/// Returns the code of a stream ID.
fn id_code(id: &StreamId) -> String {
    match id {
        StreamId::Number(number) => format!("\"{number}\""),
        StreamId::Entry(number) => format!("&ids[{number}]"),
        StreamId::Last => "\"$\"".to_owned(),
    }
}

/// Returns the code of a slice with the IDs of these entries.
fn ids_code(entries: &[u8]) -> String {
    let ids: Vec<String> = entries.iter().map(|number| format!("&ids[{number}]")).collect();
    format!("&[{}]", ids.join(", "))
}

/// Returns the code of the step `join`.
fn join_code(consumer: Slot, group: Option<Slot>, reset: Reset, topics: &[Slot]) -> String {
    let mut config = "KafkaConfig::new(\"localhost:9092\")".to_owned();
    if let Some(group) = group {
        config += &format!(".group_id({})", quoted('g', &group));
    }

    let mut code =
        format!("let mut c{consumer} = StreamConsumer::new({config} /* {reset:?} */, producer.topics.clone());");
    code += &format!(" c{consumer}.subscribe(&[{}]);", quoted_list('t', topics));
    if reset == Reset::Latest {
        code += &format!(" c{consumer}.poll(Duration::from_millis(2)).await");
    }
    code
}

/// Returns the code that runs `waiting_call`, and `event` after a delay.
fn meanwhile_code(waiting_call: &str, delay_ms: u16, event: &str) -> String {
    format!("tokio::join!({waiting_call}, async {{ sleep(Duration::from_millis({delay_ms})).await; {event} }})")
}

/// Returns the code that publishes the next message to a queue.
fn put_code(queue: &Slot) -> String {
    format!(
        "channel.basic_publish(\"\", {}, /* the next message */).await",
        quoted('q', queue)
    )
}

runner::protocol! {
    /// One instance of each system. Steps on a missing object do nothing. Waits end after 10 ms of
    /// virtual time unless stated otherwise. A step returns `true` if its call was accepted, unless
    /// stated otherwise.
    pub trait Queues {
        /// Creates messages on several threads and returns whether their IDs are distinct.
        fn message_ids(messages: u16) -> bool
            => "all_distinct((0..{messages}).map(|_| Message::new(\"t0\", vec![]).id)) /* on several threads */";
        /// Returns whether new messages carry the current time.
        fn message_is_dated() -> bool => "is_now(Message::new(\"t0\", vec![]).timestamp)";
        /// Gives all later messages the same payload.
        fn repeat_payloads() => "// From here on, every payload is \"same\".";
        /// Moves tokio's clock forward by [`IDLE_SECONDS`].
        fn idle() => { format!("tokio::time::advance(Duration::from_secs({IDLE_SECONDS})).await;") };
        /// Lets a millisecond of real time pass, so that the next entry ID has a new first number.
        fn next_millisecond() => "std::thread::sleep(Duration::from_millis(1));";

        /// Creates a topic.
        fn create(topic: Slot, partitions: u16) -> bool => {
            format!("producer.create_topic({}, {partitions}).await.is_ok()", quoted('t', topic))
        };
        /// Sends the next message and returns its position.
        fn send(topic: Slot, key: Option<u8>) -> Option<Record> => {
            format!("producer.send({}, {:?}, /* the next message */).await", quoted('t', topic), key.map(key_name))
        };
        /// Sends messages with distinct keys and returns the sorted partitions that they reach.
        /// Each key is `pattern` with an ID in place of `{}`.
        fn spread(topic: Slot, keys: u16, pattern: String) -> Vec<i64> => {
            let send = format!("producer.send({}, Some(&format!({pattern:?}, id(i))), b\"\")", quoted('t', topic));
            format!("for i in 0..{keys} {{ {send}.await; }} // the partitions")
        };
        /// Sends a message with this key and payload.
        fn send_payload(topic: Slot, envelope: Envelope) -> bool => {
            format!("producer.send({}, /* {envelope:?} */).await.is_ok()", quoted('t', topic))
        };
        /// Polls a message and returns its key and payload.
        fn poll_payload(consumer: Slot) -> Option<Envelope> => "c{consumer}.poll(Duration::from_millis(2)).await";
        /// Creates or replaces a consumer and subscribes it. With `latest`, the step omits unknown
        /// topics and polls once, because messages sent before the first poll are unspecified.
        fn join(consumer: Slot, group: Option<Slot>, reset: Reset, topics: Vec<Slot>) -> Option<Record> => {
            join_code(*consumer, *group, *reset, topics)
        };
        /// Replaces the topics of a consumer.
        fn subscribe(consumer: Slot, topics: Vec<Slot>) => {
            format!("c{consumer}.subscribe(&[{}]);", quoted_list('t', topics))
        };
        /// Returns the next message of a consumer.
        fn poll(consumer: Slot) -> Option<Record> => "c{consumer}.poll(Duration::from_millis(2)).await";
        /// Polls until the consumer gets `None` or has received `limit` messages.
        fn poll_all(consumer: Slot, limit: u16) -> Vec<Record>
            => "while let Some(message) = c{consumer}.poll(Duration::from_millis(2)).await \
                {{ /* {limit} at most */ }}";
        /// Drops a consumer.
        fn leave(consumer: Slot) => "drop(c{consumer});";
        /// Polls while the next message is sent after a delay.
        fn poll_meanwhile(consumer: Slot, topic: Slot, delay_ms: u16, timeout_ms: u16) -> Option<Waited> => {
            let poll = format!("c{consumer}.poll(Duration::from_millis({timeout_ms}))");
            let send = format!("producer.send({}, None, /* the next message */).await", quoted('t', topic));
            meanwhile_code(&poll, *delay_ms, &send)
        };
        /// Polls with a timeout in microseconds.
        fn timed_poll(consumer: Slot, timeout_us: u32) -> Option<Waited>
            => "c{consumer}.poll(Duration::from_micros({timeout_us})).await";

        /// Subscribes to a subject. An earlier subscription in this slot is dropped first.
        fn listen(subscriber: Slot, subject: Slot) -> bool => {
            format!("let mut l{subscriber} = client.subscribe({}).await?;", quoted('s', subject))
        };
        /// Drops a subscription.
        fn stop_listening(subscriber: Slot) => "drop(l{subscriber});";
        /// Publishes the next messages, and returns whether all were accepted.
        fn publish(subject: Slot, messages: u16) -> bool => {
            let subject = quoted('s', subject);
            format!("for _ in 0..{messages} {{ client.publish({subject}, /* the next message */).await?; }}")
        };
        /// Publishes this payload.
        fn publish_payload(subject: Slot, payload: Vec<u8>) -> bool => {
            format!("client.publish({}, &{payload:?}).await.is_ok()", quoted('s', subject))
        };
        /// Receives the next message.
        fn receive(subscriber: Slot) -> Option<Received>
            => "timeout(Duration::from_millis(10), l{subscriber}.next()).await";
        /// Receives all waiting messages.
        fn receive_all(subscriber: Slot) -> Option<Drained>
            => "while let Ok(Some(message)) = timeout(Duration::from_millis(10), l{subscriber}.next()).await {{ .. }}";
        /// Receives a message and returns its payload.
        fn receive_payload(subscriber: Slot) -> Option<Vec<u8>>
            => "timeout(Duration::from_millis(10), l{subscriber}.next()).await";
        /// Waits for a message that is published after a delay.
        fn receive_meanwhile(subscriber: Slot, subject: Slot, delay_ms: u16) -> Option<Received> => {
            let publish = format!("client.publish({}, /* the next message */).await", quoted('s', subject));
            meanwhile_code(&format!("l{subscriber}.next()"), *delay_ms, &publish)
        };

        /// Declares a queue.
        fn declare(queue: Slot) -> bool => { format!("channel.queue_declare({}).await.is_ok()", quoted('q', queue)) };
        /// Creates the channel that later steps use.
        fn another_channel() => "let channel = connection.create_channel();";
        /// Publishes the next message on the default exchange.
        fn put(queue: Slot) -> bool => { format!("{}.is_ok()", put_code(queue)) };
        /// Publishes this payload on the default exchange.
        fn put_payload(queue: Slot, payload: Vec<u8>) -> bool => {
            format!("channel.basic_publish(\"\", {}, &{payload:?}).await.is_ok()", quoted('q', queue))
        };
        /// Creates a consumer of a queue, unless the slot has one.
        fn consume(worker: Slot, queue: Slot) -> bool => {
            let tag = name('w', *worker);
            format!("let w{worker} = channel.basic_consume({}, {tag:?}).await?;", quoted('q', queue))
        };
        /// Receives a message. Waiting and returning `None` both give `None`.
        fn take(worker: Slot) -> Option<String> => "timeout(Duration::from_millis(10), w{worker}.next()).await";
        /// Receives all available messages.
        fn take_all(worker: Slot) -> Vec<String>
            => "while let Ok(Some(message)) = timeout(Duration::from_millis(10), w{worker}.next()).await {{ .. }}";
        /// Receives a message and returns its payload.
        fn take_payload(worker: Slot) -> Option<Vec<u8>>
            => "timeout(Duration::from_millis(10), w{worker}.next()).await";
        /// Retries `next` for a second while a message is published after a delay.
        fn take_meanwhile(worker: Slot, queue: Slot, delay_ms: u16) -> Option<String> => {
            meanwhile_code(&format!("timeout(Duration::from_secs(1), w{worker}.next())"), *delay_ms, &put_code(queue))
        };

        /// Adds entries, and returns whether all were accepted.
        fn add(stream: Slot, entries: u16) -> bool => {
            let stream = quoted('x', stream);
            format!("for _ in 0..{entries} {{ ids.push(redis.xadd({stream}, /* the next entry */).await?); }}")
        };
        /// Adds entries, and returns whether each ID is `ms-seq` and greater than the previous ID.
        fn add_in_order(stream: Slot, entries: u16) -> bool => {
            let add = format!("ids.push(redis.xadd({}, /* the next entry */).await?);", quoted('x', stream));
            format!("for _ in 0..{entries} {{ {add} }} are_increasing(&ids)")
        };
        /// Adds entries and returns whether their IDs start with the current time.
        fn add_dated(stream: Slot) -> bool => {
            format!("redis.xadd({}, /* the next entry */).await?", quoted('x', stream))
        };
        /// Adds an entry with these fields.
        fn add_fields(stream: Slot, fields: BTreeMap<String, String>) -> bool => {
            format!("redis.xadd({}, /* {fields:?} */).await.is_ok()", quoted('x', stream))
        };
        /// Returns the fields of all entries.
        fn read_fields(stream: Slot) -> Vec<BTreeMap<String, String>> => {
            format!("redis.xread(&[{}], &[\"0\"], None).await", quoted('x', stream))
        };
        /// Returns the numbers of the entries after an ID, or `None` on error.
        fn read(stream: Slot, after: StreamId, count: Option<usize>) -> Option<Vec<u32>> => {
            format!("redis.xread(&[{}], &[{}], {count:?}).await", quoted('x', stream), id_code(after))
        };
        /// Reads several streams, each after its own ID. Returns the name of each stream in the
        /// result and the numbers of its entries, sorted by name.
        fn read_several(streams: Vec<(Slot, StreamId)>, count: Option<usize>) -> Option<Vec<(String, Vec<u32>)>> => {
            let names: Vec<String> = streams.iter().map(|(stream, _)| quoted('x', stream)).collect();
            let ids: Vec<String> = streams.iter().map(|(_, after)| id_code(after)).collect();
            format!("redis.xread(&[{}], &[{}], {count:?}).await", names.join(", "), ids.join(", "))
        };
        /// Creates a group. The step is skipped if the stream has no entries.
        fn group(stream: Slot, group: Slot, start: StreamId) -> Accepted => {
            format!("redis.xgroup_create({}, {}).await.is_ok()", group_code(stream, group), id_code(start))
        };
        /// Returns the numbers of the delivered entries, or `None` on error.
        fn group_read(stream: Slot, group: Slot, consumer: Slot, count: Option<usize>) -> Option<Vec<u32>> => {
            let names = [quoted('g', group), quoted('c', consumer), quoted('x', stream)];
            format!("redis.xreadgroup({}, {count:?}).await", names.join(", "))
        };
        /// Reads as consumer 0 until nothing is returned.
        fn group_read_all(stream: Slot, group: Slot) -> Vec<u32> => {
            let read = format!("redis.xreadgroup({}, \"c0\", {}, None).await", quoted('g', group), quoted('x', stream));
            format!("{read} // until it returns nothing")
        };
        /// Acknowledges entries by number. A number past the end stands for an unknown ID.
        fn group_ack(stream: Slot, group: Slot, entries: Vec<u8>) -> Option<usize> => {
            format!("redis.xack({}, {}).await", group_code(stream, group), ids_code(entries))
        };
        /// Claims entries by number for a consumer, and returns the sorted numbers of the result.
        fn group_claim(stream: Slot, group: Slot, consumer: Slot, entries: Vec<u8>) -> Option<Vec<u32>> => {
            let consumer = quoted('c', consumer);
            format!("redis.xclaim({}, {consumer}, {}).await", group_code(stream, group), ids_code(entries))
        };
        /// Returns the sorted pending entries, omitting consumers that have none.
        fn pending(stream: Slot, group: Slot) -> Option<Pending> => {
            format!("redis.xinfo_group({}).await?.pending", group_code(stream, group))
        };
        /// Counts the entries up to and including `last_delivered`.
        fn delivered(stream: Slot, group: Slot) -> Option<u32> => {
            format!("redis.xinfo_group({}).await?.last_delivered", group_code(stream, group))
        };
        /// Returns the stream and name of a group.
        fn described(stream: Slot, group: Slot) -> Option<(String, String)> => {
            format!("redis.xinfo_group({}).await? // stream and name", group_code(stream, group))
        };

        /// Sends many messages before a consumer reads any. Returns the number of the first
        /// accepted message that does not arrive in its turn.
        fn send_burst(messages: u32) -> Option<u32>
            => "/* {messages} times */ producer.send(\"t0\", None, /* its number */).await; \
                /* then poll them all in two groups: the first that is missing */";
        /// Like `send_burst`, for a queue.
        fn put_burst(messages: u32) -> Option<u32>
            => "/* {messages} times */ channel.basic_publish(\"\", \"q0\", /* its number */).await; \
                /* then take them all: the first that is missing */";
        /// Like `send_burst`, for a group of a stream.
        fn add_burst(entries: u32) -> Option<u32>
            => "/* {entries} times */ redis.xadd(\"x0\", /* an entry */).await; \
                /* then read them all in a group: the first that is missing */";

        /// Starts each of `waiters` in a task of its own, and then runs `events` in order. Returns
        /// the outcomes of the waiters, followed by the outcomes of the events.
        fn while_waiting(waiters: Vec<Op>, events: Vec<Op>) -> Vec<Outcome> => {
            let mut statements: Vec<String> = waiters.iter().map(|op| format!("spawn(async {{ {op} }});")).collect();
            statements.extend(events.iter().map(|op| format!("{op};")));
            statements.join(" ") + " // the results of the tasks, then of the other calls"
        };
        /// Runs the operation `first` on one thread, and the operations `second` on another.
        fn race(first: Op, second: Vec<Op>, schedule: Schedule) -> Raced<Vec<Outcome>> => {
            let second: Vec<String> = second.iter().map(Op::to_string).collect();
            format!("race(async {{ {first} }}, async {{ {} }})", second.join("; "))
        };
    }
    setup = setup_lines;
}

//! The protocol of EX18: topics, subjects, queues and streams by number, and what one can do with
//! them.
//!
//! Topic 0 is called `t0`, subject 0 `s0`, queue 0 `q0`, stream 0 `x0`, group 0 `g0`. What is sent says its number, `m1`, `m2`.., in
//! the order in which a script sends; entries of a stream are numbered from 0 for each stream. Ids that depend on the time never
//! leave the driver.

use std::collections::BTreeMap;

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

/// A message of Kafka at its place.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i64,
    /// The offset.
    pub offset: i64,
    /// What it says.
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

/// What a wait ended with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waited {
    /// What the message says that came.
    pub message: Option<String>,
    /// How many milliseconds it took, of the runtime's clock, which does not move while something can be done.
    pub milliseconds: u64,
}

/// What a subscription says.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Heard {
    /// A message.
    Message(String),
    /// Nothing yet: it waits.
    Silence,
    /// Nothing any more.
    End,
}

/// A place in a stream, as a command names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Place {
    /// An id that is this number alone.
    Number(u64),
    /// The id of an entry; of the last one, if there are not so many.
    Entry(u8),
    /// The id just before it: one less in the second number, or in the first.
    Before(u8),
    /// `$`.
    Last,
}

/// Where the entries of a stream are that a consumer has to deal with.
pub type Pending = BTreeMap<String, Vec<u32>>;

/// A name by its first letter and number.
#[must_use]
pub fn name(letter: char, number: Slot) -> String {
    format!("{letter}{number}")
}

fn names(letter: char, numbers: &[Slot]) -> String {
    let names: Vec<String> = numbers.iter().map(|number| format!("\"{letter}{number}\"")).collect();
    names.join(", ")
}

fn key_text(key: Option<u8>) -> String {
    key.map_or_else(|| "None".to_owned(), |key| format!("Some(\"key{key}\")"))
}

fn place_text(place: Place) -> String {
    match place {
        Place::Number(number) => format!("\"{number}\""),
        Place::Entry(number) => format!("&ids[{number}]"),
        Place::Before(number) => format!("/* just before &ids[{number}] */"),
        Place::Last => "\"$\"".to_owned(),
    }
}

fn ids_text(entries: &[u8]) -> String {
    let ids: Vec<String> = entries.iter().map(|number| format!("&ids[{number}]")).collect();
    format!("&[{}]", ids.join(", "))
}

fn count_text(count: Option<u8>) -> String {
    format!("{count:?}")
}

runner::protocol! {
    /// One producer with its consumers, one NATS client, one connection to RabbitMQ, one set of streams. Steps on what was never
    /// made do nothing. Unless a step says otherwise, waiting is given up after ten milliseconds of a clock that stands still while
    /// something can be done.
    pub trait Queues {
        /// Makes so many messages, and says how many ids they have.
        fn message_ids(messages: u16) -> usize => "(0..{messages}).map(|_| Message::new(\"t0\", vec![]).id).collect::<HashSet<_>>().len()";
        /// Makes a message, and says whether its time is that of now, within an hour.
        fn message_is_dated() -> bool => "Message::new(\"t0\", vec![]).timestamp";

        /// Creates a topic, and says whether it was accepted.
        fn create(t: Slot, partitions: u8) -> bool => "producer.create_topic(\"t{t}\", {partitions}).await.is_ok()";
        /// Sends the next message, and says where it is.
        fn send(t: Slot, key: Option<u8>) -> Option<Record> => { format!("producer.send(\"t{t}\", {}, /* the next message */).await", key_text(*key)) };
        /// Sends messages of so many different keys, and says which partitions they reach. Sorted.
        fn spread(t: Slot, keys: u16) -> Vec<i64> => "for i in 0..{keys} {{ producer.send(\"t{t}\", Some(&format!(\"user-{{i}}\")), b\"\").await; }} // the partitions";
        /// Sends a message that says this.
        fn send_letter(t: Slot, letter: Envelope) -> bool => "producer.send(\"t{t}\", /* {letter:?} */).await.is_ok()";
        /// What the next message of a consumer says.
        fn poll_letter(c: Slot) -> Option<Envelope> => "c{c}.poll(Duration::from_millis(10)).await";
        /// Makes a consumer and has it read these topics; a consumer of this number is dropped first. One that begins at the end
        /// polls once, since what is sent before its first poll is open, and leaves out topics that were never written or created.
        fn join(c: Slot, group: Option<Slot>, reset: Reset, topics: Vec<Slot>) -> Option<Record> => {
            let group = group.map_or_else(String::new, |group| format!(".group_id(\"g{group}\")"));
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
        fn poll_meanwhile(c: Slot, t: Slot, after: u8, time: u16) -> Option<Waited> => "tokio::join!(c{c}.poll(Duration::from_millis({time})), async {{ sleep(Duration::from_millis({after})).await; producer.send(\"t{t}\", None, /* the next message */).await }})";
        /// Polls with this much time, and nothing comes.
        fn poll_in_vain(c: Slot, time: u8) -> Option<Waited> => "c{c}.poll(Duration::from_millis({time})).await // nothing comes";
        /// How many messages two members of a group get who poll at the same time, and how many different ones.
        fn share(messages: u16) -> (usize, usize) => "for _ in 0..{messages} {{ producer.send(\"shared\", None, b\"\").await?; }} tokio::join!(/* two members of a group poll until there is nothing */) // how many messages they get, and how many different ones";

        /// Subscribes to a subject; a subscription of this number is dropped first. Says whether it was accepted.
        fn listen(l: Slot, s: Slot) -> bool => "let mut l{l} = client.subscribe(\"s{s}\").await?;";
        /// Drops a subscription.
        fn stop_listening(l: Slot) => "drop(l{l});";
        /// Publishes the next messages, so many, and says whether each was accepted.
        fn publish(s: Slot, messages: u16) -> bool => "for _ in 0..{messages} {{ client.publish(\"s{s}\", /* the next message */).await?; }}";
        /// Publishes a message that says this.
        fn publish_letter(s: Slot, payload: Vec<u8>) -> bool => "client.publish(\"s{s}\", &{payload:?}).await.is_ok()";
        /// What a subscription hears.
        fn hear(l: Slot) -> Option<Heard> => "timeout(Duration::from_millis(10), l{l}.next()).await";
        /// All that it hears, until there is nothing more or not yet, and how that is.
        fn hear_all(l: Slot) -> Option<(Vec<String>, Heard)> => "while let Ok(Some(message)) = timeout(Duration::from_millis(10), l{l}.next()).await {{ .. }}";
        /// The subject and the payload that it hears.
        fn hear_letter(l: Slot) -> Option<(String, Vec<u8>)> => "timeout(Duration::from_millis(10), l{l}.next()).await";
        /// What a subscription hears that waits while, after some milliseconds, a message is published.
        fn hear_meanwhile(l: Slot, s: Slot, after: u8) -> Option<Heard> => "tokio::join!(timeout(Duration::from_secs(1), l{l}.next()), async {{ sleep(Duration::from_millis({after})).await; client.publish(\"s{s}\", /* the next message */).await }})";
        /// Drops the client.
        fn hang_up() => "drop(client);";

        /// Declares a queue, and says whether it was accepted.
        fn declare(q: Slot) -> bool => "channel.queue_declare(\"q{q}\").await.is_ok()";
        /// Goes on with another channel of the connection.
        fn another_channel() => "let channel = connection.create_channel();";
        /// Publishes the next message on the default exchange, and says whether it was accepted.
        fn put(q: Slot) -> bool => "channel.basic_publish(\"\", \"q{q}\", /* the next message */).await.is_ok()";
        /// The same on an exchange that does not exist.
        fn put_nowhere(q: Slot) -> bool => "channel.basic_publish(\"nowhere\", \"q{q}\", /* the next message */).await.is_ok()";
        /// Makes a consumer of a queue, and says whether it was accepted; a consumer of this number is dropped first.
        fn compete(w: Slot, q: Slot) -> bool => "let w{w} = channel.basic_consume(\"q{q}\", \"w{w}\").await?;";
        /// What a consumer gets, and holds then. Whether it has nothing or waits is the same.
        fn take(w: Slot) -> Option<String> => "timeout(Duration::from_millis(10), w{w}.next()).await";
        /// All that it gets.
        fn take_all(w: Slot) -> Vec<String> => "while let Ok(Some(message)) = timeout(Duration::from_millis(10), w{w}.next()).await {{ .. }}";
        /// The routing key and the payload of a message that is put and then taken.
        fn take_letter(w: Slot, q: Slot, payload: Vec<u8>) -> Option<(String, Vec<u8>)> => "channel.basic_publish(\"\", \"q{q}\", &{payload:?}).await?; timeout(Duration::from_millis(10), w{w}.next()).await";
        /// What a consumer gets within a second, asking again while it gets nothing, when a message is put after some milliseconds.
        fn take_meanwhile(w: Slot, q: Slot, after: u8) -> Option<String> => "tokio::join!(timeout(Duration::from_secs(1), w{w}.next()), async {{ sleep(Duration::from_millis({after})).await; channel.basic_publish(\"\", \"q{q}\", /* the next message */).await }})";
        /// What two consumers get within a second, asking again while they get nothing, when two messages are put meanwhile. Sorted.
        fn take_together(w: Slot, other: Slot, q: Slot) -> Vec<String> => "tokio::join!(w{w}.next(), w{other}.next(), async {{ /* two messages for q{q} */ }})";
        /// Acknowledges one of the messages that a consumer holds, and says whether it was accepted.
        fn ack(w: Slot, number: u8) -> Option<bool> => "w{w}.basic_ack(/* number {number} of those that it holds */).await.is_ok()";
        /// Has a consumer acknowledge a message that another one holds.
        fn ack_for(w: Slot, other: Slot) -> Option<bool> => "w{w}.basic_ack(/* a message that w{other} holds */).await.is_ok()";
        /// Acknowledges once more what this consumer acknowledged last.
        fn ack_again(w: Slot) -> Option<bool> => "w{w}.basic_ack(/* the one acknowledged last */).await.is_ok()";
        /// Drops a consumer.
        fn retire(w: Slot) => "drop(w{w});";

        /// Adds so many entries, and says whether each was accepted.
        fn add(x: Slot, entries: u16) -> bool => "for _ in 0..{entries} {{ ids.push(redis.xadd(\"x{x}\", /* the next entry */).await?); }}";
        /// The same, and says whether each id is `ms-seq` and larger than the one before.
        fn add_in_order(x: Slot, entries: u16) -> bool => "for _ in 0..{entries} {{ ids.push(redis.xadd(\"x{x}\", /* the next entry */).await?); }}";
        /// Adds an entry, and says whether its first number is the time of now, within an hour.
        fn add_dated(x: Slot) -> bool => "redis.xadd(\"x{x}\", /* the next entry */).await?";
        /// Adds an entry that says this.
        fn add_fields(x: Slot, fields: BTreeMap<String, String>) -> bool => "redis.xadd(\"x{x}\", /* {fields:?} */).await.is_ok()";
        /// What the entries of a stream say.
        fn read_fields(x: Slot) -> Vec<BTreeMap<String, String>> => "redis.xread(&[\"x{x}\"], &[\"0\"], None).await";
        /// Entries behind a place, as they came; nothing if the place was refused.
        fn read(x: Slot, after: Place, count: Option<u8>) -> Option<Vec<u32>> => { format!("redis.xread(&[\"x{x}\"], &[{}], {}).await", place_text(*after), count_text(*count)) };
        /// The same from several streams: the number of each that has entries, and the entries. Sorted by stream.
        fn read_several(streams: Vec<(Slot, Place)>, count: Option<u8>) -> Option<Vec<(String, Vec<u32>)>> => {
            let numbers: Vec<Slot> = streams.iter().map(|(x, _)| *x).collect();
            let places: Vec<String> = streams.iter().map(|(_, place)| place_text(*place)).collect();
            format!("redis.xread(&[{}], &[{}], {}).await", names('x', &numbers), places.join(", "), count_text(*count))
        };
        /// Whether this is accepted as an id.
        fn read_nonsense(x: Slot, id: String) -> bool => "redis.xread(&[\"x{x}\"], &[{id:?}], None).await.is_ok()";
        /// Whether two streams with one id are accepted.
        fn read_unbalanced() -> bool => "redis.xread(&[\"x0\", \"x1\"], &[\"0\"], None).await.is_ok()";
        /// Creates a group of a stream, and says whether it was accepted; nothing is done if the stream has no entries.
        fn group(x: Slot, g: Slot, start: Place) -> Option<bool> => { format!("redis.xgroup_create(\"x{x}\", \"g{g}\", {}).await.is_ok()", place_text(*start)) };
        /// Whether this is accepted as the beginning of a group of its own.
        fn group_nonsense(x: Slot, start: String) -> Option<bool> => "redis.xgroup_create(\"x{x}\", \"nonsense\", {start:?}).await.is_ok()";
        /// What a consumer of a group gets, as it came; nothing if it was refused.
        fn group_read(x: Slot, g: Slot, consumer: Slot, count: Option<u8>) -> Option<Vec<u32>> => { format!("redis.xreadgroup(\"g{g}\", \"c{consumer}\", \"x{x}\", {}).await", count_text(*count)) };
        /// Acknowledges entries by their numbers, and says how many were; a number too large stands for an id that never was.
        fn group_ack(x: Slot, g: Slot, entries: Vec<u8>) -> Option<usize> => { format!("redis.xack(\"x{x}\", \"g{g}\", {}).await", ids_text(entries)) };
        /// Claims entries by their numbers for a consumer. Sorted.
        fn group_claim(x: Slot, g: Slot, consumer: Slot, entries: Vec<u8>) -> Option<Vec<u32>> => { format!("redis.xclaim(\"x{x}\", \"g{g}\", \"c{consumer}\", {}).await", ids_text(entries)) };
        /// Acknowledges an entry and an invalid ID in group 0. Returns whether that was accepted.
        fn ack_invalid(entry: u8) -> bool => "redis.xack(\"x0\", \"g0\", &[/* the id of entry {entry} */, \"abc\"]).await.is_ok()";
        /// Claims an entry and an invalid ID in group 0. Returns whether that was accepted.
        fn claim_invalid(entry: u8) -> bool => "redis.xclaim(\"x0\", \"g0\", \"other\", &[/* the id of entry {entry} */, \"abc\"]).await.is_ok()";
        /// What is pending for each consumer of a group. Sorted, without consumers that have nothing.
        fn pending(x: Slot, g: Slot) -> Option<Pending> => "redis.xinfo_group(\"x{x}\", \"g{g}\").await?.pending";
        /// How many entries are not behind the last one that a group got.
        fn delivered(x: Slot, g: Slot) -> Option<u32> => "redis.xinfo_group(\"x{x}\", \"g{g}\").await?.last_delivered";
        /// How a group is called, and its stream.
        fn described(x: Slot, g: Slot) -> Option<(String, String)> => "redis.xinfo_group(\"x{x}\", \"g{g}\").await? // stream and name";
    }
}

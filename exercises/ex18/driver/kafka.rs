//! The producer and its consumers.

use super::{Driver, TIMEOUT, text};
use ex18::{FutureProducer, KafkaConfig, Message, StreamConsumer};
use ex18_protocol::{Envelope, Record, Reset, Slot, Waited, name};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::task::coop::consume_budget;
use tokio::time::{Instant, sleep};

const SERVERS: &str = "localhost:9092";

/// A producer and its consumers.
#[derive(Default)]
pub struct Kafka {
    producer: Option<FutureProducer>,
    consumers: BTreeMap<Slot, StreamConsumer>,
    /// The topics that were created or written to.
    known: BTreeSet<Slot>,
}

/// Makes the producer, the first time.
fn connect(driver: &mut Driver) {
    if driver.kafka.producer.is_none() {
        let made = async { FutureProducer::new(KafkaConfig::new(SERVERS)) };
        driver.kafka.producer = Some(driver.runtime.block_on(made));
    }
}

pub(super) fn create(driver: &mut Driver, t: Slot, partitions: u8) -> bool {
    connect(driver);
    let Some(producer) = &driver.kafka.producer else {
        return false;
    };
    let topic = name('t', t);
    let created = producer.create_topic(&topic, u32::from(partitions));
    let created = driver.runtime.block_on(created).is_ok();
    if created {
        driver.kafka.known.insert(t);
    }
    created
}

/// Sends, and says where it is: partition and offset.
fn put(driver: &mut Driver, t: Slot, key: Option<&str>, payload: &[u8]) -> Option<(i64, i64)> {
    connect(driver);
    driver.kafka.known.insert(t);
    let producer = driver.kafka.producer.as_ref()?;
    let topic = name('t', t);
    let sent: Result<(i32, i64), _> = driver.runtime.block_on(producer.send(&topic, key, payload));
    let (partition, offset) = sent.ok()?;
    Some((i64::from(partition), offset))
}

pub(super) fn send(driver: &mut Driver, t: Slot, key: Option<u8>) -> Option<Record> {
    let message = driver.next_message();
    let key = key.map(|key| format!("key{key}"));
    let (partition, offset) = put(driver, t, key.as_deref(), message.as_bytes())?;
    Some(Record {
        topic: name('t', t),
        partition,
        offset,
        message,
    })
}

pub(super) fn spread(driver: &mut Driver, t: Slot, keys: u16) -> Vec<i64> {
    let mut reached = BTreeSet::new();
    for number in 0..keys {
        let place = put(driver, t, Some(&format!("user-{number}")), b"");
        reached.extend(place.map(|(partition, _)| partition));
    }
    reached.into_iter().collect()
}

pub(super) fn send_letter(driver: &mut Driver, t: Slot, letter: Envelope) -> bool {
    put(driver, t, letter.key.as_deref(), &letter.payload).is_some()
}

fn record(message: Message) -> Record {
    Record {
        message: text(&message.payload),
        topic: message.topic,
        partition: i64::from(message.partition),
        offset: message.offset as i64,
    }
}

/// The next message of a consumer, if that comes soon.
fn next(driver: &mut Driver, c: Slot) -> Option<Message> {
    let consumer = driver.kafka.consumers.get_mut(&c)?;
    driver.runtime.block_on(consumer.poll(TIMEOUT))
}

pub(super) fn poll_letter(driver: &mut Driver, c: Slot) -> Option<Envelope> {
    let message = next(driver, c)?;
    Some(Envelope {
        key: message.key,
        payload: message.payload,
    })
}

fn config(group: Option<Slot>, reset: Reset) -> KafkaConfig {
    let mut config = KafkaConfig::new(SERVERS);
    if let Some(group) = group {
        config = config.group_id(&name('g', group));
    }
    if reset == Reset::Latest {
        config.auto_offset_reset = "latest".to_owned();
    }
    config
}

pub(super) fn join(
    driver: &mut Driver,
    c: Slot,
    group: Option<Slot>,
    reset: Reset,
    mut topics: Vec<Slot>,
) -> Option<Record> {
    leave(driver, c);
    topics.sort_unstable();
    topics.dedup();
    if reset == Reset::Latest {
        topics.retain(|t| driver.kafka.known.contains(t));
    }
    connect(driver);
    let producer = driver.kafka.producer.as_ref()?;
    let made = async { StreamConsumer::new(config(group, reset), producer.topics()) };
    let consumer = driver.runtime.block_on(made);
    driver.kafka.consumers.insert(c, consumer);
    subscribe(driver, c, topics);
    if reset == Reset::Latest { poll(driver, c) } else { None }
}

pub(super) fn subscribe(driver: &mut Driver, c: Slot, topics: Vec<Slot>) {
    if let Some(consumer) = driver.kafka.consumers.get_mut(&c) {
        let names: BTreeSet<String> = topics.into_iter().map(|t| name('t', t)).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        driver.runtime.block_on(async { consumer.subscribe(&names) });
    }
}

pub(super) fn poll(driver: &mut Driver, c: Slot) -> Option<Record> {
    next(driver, c).map(record)
}

pub(super) fn poll_all(driver: &mut Driver, c: Slot, most: u16) -> Vec<Record> {
    let mut records = Vec::new();
    while records.len() < usize::from(most) {
        let Some(message) = next(driver, c) else {
            break;
        };
        records.push(record(message));
    }
    records
}

pub(super) fn leave(driver: &mut Driver, c: Slot) {
    if let Some(consumer) = driver.kafka.consumers.remove(&c) {
        driver.runtime.block_on(async { drop(consumer) });
    }
}

pub(super) fn poll_meanwhile(driver: &mut Driver, c: Slot, t: Slot, after: u8, time: u16) -> Option<Waited> {
    let message = driver.next_message();
    connect(driver);
    driver.kafka.known.insert(t);
    let producer = driver.kafka.producer.as_ref()?;
    let consumer = driver.kafka.consumers.get_mut(&c)?;
    let topic = name('t', t);
    driver.runtime.block_on(async {
        let started = Instant::now();
        let polled = async {
            let polled = consumer.poll(Duration::from_millis(u64::from(time))).await;
            (polled, started.elapsed())
        };
        let sent = async {
            sleep(Duration::from_millis(u64::from(after))).await;
            let _ = producer.send(&topic, None, message.as_bytes()).await;
        };
        let ((polled, elapsed), ()) = tokio::join!(polled, sent);
        Some(waited(polled, elapsed))
    })
}

pub(super) fn poll_in_vain(driver: &mut Driver, c: Slot, time: u8) -> Option<Waited> {
    let consumer = driver.kafka.consumers.get_mut(&c)?;
    driver.runtime.block_on(async {
        let started = Instant::now();
        let polled = consumer.poll(Duration::from_millis(u64::from(time))).await;
        Some(waited(polled, started.elapsed()))
    })
}

/// The offsets of all that a consumer gets; of one message more, if it gets more than there are.
async fn offsets(consumer: &mut StreamConsumer, messages: u16) -> Vec<u64> {
    let mut offsets = Vec::new();
    while offsets.len() <= usize::from(messages) {
        if offsets.len() % 2 == 0 {
            // Otherwise all interruptions could fall between two polls.
            consume_budget().await;
        }
        let Some(message) = consumer.poll(TIMEOUT).await else {
            break;
        };
        offsets.push(message.offset);
    }
    offsets
}

/// Tokio interrupts a task that has taken a number of locks, and lets the other member go on: a poll that looks under one lock and moves
/// on under the next shows each time, without threads.
pub(super) fn share(driver: &mut Driver, messages: u16) -> (usize, usize) {
    const TOPIC: &str = "shared";
    connect(driver);
    let Some(producer) = &driver.kafka.producer else {
        return (0, 0);
    };
    driver.runtime.block_on(async {
        for _ in 0..messages {
            let _ = producer.send(TOPIC, None, b"").await;
        }
        let member = || {
            let mut member = StreamConsumer::new(KafkaConfig::new(SERVERS).group_id(TOPIC), producer.topics());
            member.subscribe(&[TOPIC]);
            member
        };
        let (mut one, mut other) = (member(), member());
        let (mut got, more) = tokio::join!(offsets(&mut one, messages), offsets(&mut other, messages));
        got.extend(more);
        (got.len(), got.into_iter().collect::<BTreeSet<u64>>().len())
    })
}

fn waited(polled: Option<Message>, elapsed: Duration) -> Waited {
    Waited {
        message: polled.map(|message| text(&message.payload)),
        milliseconds: elapsed.as_millis() as u64,
    }
}

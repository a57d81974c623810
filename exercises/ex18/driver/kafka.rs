//! The producer and its consumers.

use super::job::{Job, WAIT};
use super::{Driver, TIMEOUT, text};
use ex18::{FutureProducer, KafkaConfig, Message, StreamConsumer};
use ex18_protocol::{Envelope, Outcome, Record, Reset, Slot, Waited, key_name, name};
use runner::collections::{VecMap, VecSet};
use runner::sorting::sort;
use runner::trace;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

const SERVERS: &str = "localhost:9092";

/// A producer and its consumers.
#[derive(Default)]
pub struct Kafka {
    producer: Option<Arc<FutureProducer>>,
    consumers: VecMap<Slot, StreamConsumer>,
    /// The topics that were created or written to.
    known: VecSet<Slot>,
}

/// Creates the producer on first use.
fn connect(driver: &mut Driver) {
    if driver.kafka.producer.is_none() {
        let made = async { FutureProducer::new(KafkaConfig::new(SERVERS)) };
        driver.kafka.producer = Some(Arc::new(driver.runtime.block_on(made)));
    }
}

pub(super) fn create(driver: &mut Driver, t: Slot, partitions: u16) -> bool {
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

/// Sends a message and returns its partition and offset.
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
    let key = key.map(key_name);
    let (partition, offset) = put(driver, t, key.as_deref(), message.as_bytes())?;
    trace::message("producer", name('t', t), format_args!("Send {message}"));
    Some(Record {
        topic: name('t', t),
        partition,
        offset,
        message,
    })
}

pub(super) fn spread(driver: &mut Driver, t: Slot, keys: u16, pattern: String) -> Vec<i64> {
    let mut reached = VecSet::new();
    for number in 0..keys {
        // Later keys vary more, so that even a weak hash reaches many partitions.
        let mut id = number.to_string();
        if number >= 400 {
            id = format!(
                "{}-{:x}",
                id.repeat(usize::from(number % 7)),
                u64::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15)
            );
        }
        let place = put(driver, t, Some(&pattern.replace("{}", &id)), b"");
        reached.extend(place.map(|(partition, _)| partition));
    }
    reached.into_iter().collect()
}

pub(super) fn send_payload(driver: &mut Driver, t: Slot, letter: Envelope) -> bool {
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

/// Polls a consumer with a short timeout.
fn next(driver: &mut Driver, c: Slot) -> Option<Message> {
    let consumer = driver.kafka.consumers.get_mut(&c)?;
    let message = driver.runtime.block_on(consumer.poll(TIMEOUT));
    match &message {
        Some(message) => trace::message(
            &message.topic,
            format_args!("c{c}"),
            format_args!("Deliver {}", text(&message.payload)),
        ),
        None => trace::local(format_args!("c{c}"), "poll: None"),
    }
    message
}

pub(super) fn poll_metadata(driver: &mut Driver, c: Slot) -> bool {
    const HOUR_MS: u64 = 3_600_000;
    let mut ids = VecSet::new();
    std::iter::from_fn(|| next(driver, c))
        .take(1000)
        .all(|message| super::messages::now().abs_diff(message.timestamp) < HOUR_MS && ids.insert(message.id))
}

pub(super) fn poll_payload(driver: &mut Driver, c: Slot) -> Option<Envelope> {
    let message = next(driver, c)?;
    Some(Envelope {
        key: message.key,
        payload: message.payload,
    })
}

fn config(group: Option<Slot>, reset: Reset) -> KafkaConfig {
    let mut config = KafkaConfig::new(SERVERS);
    if reset == Reset::Latest {
        config.auto_offset_reset = "latest".to_owned();
    }
    if let Some(group) = group {
        config = config.group_id(&name('g', group));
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
    sort(&mut topics);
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
        let names: VecSet<String> = topics.into_iter().map(|t| name('t', t)).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        trace::local(format_args!("c{c}"), format_args!("subscribe {}", names.join(" ")));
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
        trace::local(format_args!("c{c}"), "dropped");
        driver.runtime.block_on(async { drop(consumer) });
    }
}

pub(super) fn poll_meanwhile(driver: &mut Driver, c: Slot, t: Slot, after: u16, time: u16) -> Option<Waited> {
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
        let ((polled, elapsed), ()) = tokio::join!(biased; polled, sent);
        Some(waited(polled, elapsed))
    })
}

pub(super) fn timed_poll(driver: &mut Driver, c: Slot, time: u32) -> Option<Waited> {
    let consumer = driver.kafka.consumers.get_mut(&c)?;
    driver.runtime.block_on(async {
        let started = Instant::now();
        let polled = consumer.poll(Duration::from_micros(u64::from(time))).await;
        Some(waited(polled, started.elapsed()))
    })
}

fn waited(polled: Option<Message>, elapsed: Duration) -> Waited {
    Waited {
        message: polled.map(|message| text(&message.payload)),
        microseconds: elapsed.as_micros() as u64,
    }
}

fn producer(driver: &mut Driver) -> Option<Arc<FutureProducer>> {
    connect(driver);
    driver.kafka.producer.clone()
}

pub(super) fn create_job(driver: &mut Driver) -> Option<Job> {
    let producer = producer(driver)?;
    Some(Job::plain(async move || {
        Outcome::IsOk(producer.create_topic("t0", 2).await.is_ok())
    }))
}

pub(super) fn send_job(driver: &mut Driver) -> Option<Job> {
    let (message, producer) = (driver.next_message(), producer(driver)?);
    Some(Job::plain(async move || {
        let sent: Result<(i32, i64), _> = producer.send("t0", None, message.as_bytes()).await;
        Outcome::Record(sent.ok().map(|(partition, offset)| Record {
            topic: name('t', 0),
            partition: partition.into(),
            offset,
            message,
        }))
    }))
}

pub(super) fn join_job(driver: &mut Driver, c: Slot) -> Option<Job> {
    let producer = producer(driver)?;
    let join = async move || {
        let mut consumer = StreamConsumer::new(config(Some(0), Reset::Earliest), producer.topics());
        consumer.subscribe(&["t0"]);
        consumer
    };
    Some(Job::new(join, move |driver, consumer| {
        driver.kafka.consumers.insert(c, consumer);
        Outcome::Done
    }))
}

pub(super) fn poll_job(driver: &mut Driver, c: Slot) -> Option<Job> {
    let mut consumer = driver.kafka.consumers.remove(&c)?;
    let poll = async move || (consumer.poll(WAIT).await, consumer);
    Some(Job::new(poll, move |driver, (message, consumer)| {
        driver.kafka.consumers.insert(c, consumer);
        Outcome::Record(message.map(record))
    }))
}

pub(super) fn leave_job(driver: &mut Driver, c: Slot) -> Option<Job> {
    let consumer = driver.kafka.consumers.remove(&c)?;
    Some(Job::new(async move || drop(consumer), |_, ()| Outcome::Done))
}

/// Returns the number of the first message of a burst that does not arrive. A refusal ends the burst.
pub(super) fn burst(driver: &mut Driver, messages: u32) -> Option<u32> {
    let producer = producer(driver)?;
    driver.runtime.block_on(async {
        let mut sent = 0;
        while sent < messages && producer.send("t0", None, sent.to_string().as_bytes()).await.is_ok() {
            sent += 1;
        }

        // The second group shows whether reading has trimmed the log.
        for group in [0, 1] {
            let mut consumer = StreamConsumer::new(config(Some(group), Reset::Earliest), producer.topics());
            consumer.subscribe(&["t0"]);
            for number in 0..sent {
                let message = consumer.poll(TIMEOUT).await;
                if message.is_none_or(|message| message.payload != number.to_string().as_bytes()) {
                    return Some(number);
                }
            }
        }
        None
    })
}

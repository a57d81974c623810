//! Kafka's producer and its consumers.

use super::job::{Job, WAIT};
use super::{Driver, text};
use ex18::{FutureProducer, KafkaConfig, Message, StreamConsumer};
use ex18_protocol::{Envelope, Outcome, Record, Reset, Slot, Waited, key_name, name};
use runner::collections::{VecMap, VecSet};
use runner::trace;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// This timeout is short, because a submission may measure it on the real clock.
pub(super) const POLL_TIMEOUT: Duration = Duration::from_millis(2);
/// The shortest timeout in the tests of the course text.
const TEXT_TIMEOUT: Duration = Duration::from_millis(10);

/// A producer and its consumers.
#[derive(Default)]
pub struct Kafka {
    producer: Option<Arc<FutureProducer>>,
    consumers: VecMap<Slot, StreamConsumer>,
    /// The number of topics in the last subscription of each slot.
    topic_counts: VecMap<Slot, usize>,
    /// The slots that have polled since any consumer last subscribed or was dropped.
    settled: VecSet<Slot>,
    /// The topics that were created or written to.
    known_topics: VecSet<Slot>,
}

/// Returns the producer, which is created on first use.
pub(super) fn producer(driver: &mut Driver) -> Option<Arc<FutureProducer>> {
    if driver.kafka.producer.is_none() {
        let creation = async { FutureProducer::new(config(&driver.host, None, Reset::Earliest)) };
        driver.kafka.producer = Some(Arc::new(driver.runtime.block_on(creation)));
    }
    driver.kafka.producer.clone()
}

/// Creates a topic, and returns whether the producer accepted the call.
pub(super) fn create(driver: &mut Driver, topic: Slot, partitions: u16) -> bool {
    let Some(producer) = producer(driver) else {
        return false;
    };
    let topic_name = name('t', topic);
    let creation = producer.create_topic(&topic_name, u32::from(partitions));

    let is_created = driver.runtime.block_on(creation).is_ok();
    if is_created {
        driver.kafka.known_topics.insert(topic);
    }
    is_created
}

/// Sends a message, and returns its position unless the producer refuses the message.
async fn send_record(producer: &FutureProducer, topic: Slot, key: Option<&str>, payload: &[u8]) -> Option<Record> {
    let topic = name('t', topic);
    let position: Result<(i32, i64), _> = producer.send(&topic, key, payload).await;
    let (partition, offset) = position.ok()?;
    Some(Record {
        topic,
        partition: i64::from(partition),
        offset,
        message: text(payload),
    })
}

/// Runs [`send_record`] on the driver's producer, and notes that the topic exists.
fn send_bytes(driver: &mut Driver, topic: Slot, key: Option<&str>, payload: &[u8]) -> Option<Record> {
    let producer = producer(driver)?;
    driver.kafka.known_topics.insert(topic);
    driver.runtime.block_on(send_record(&producer, topic, key, payload))
}

/// Sends the next numbered message, and returns its position.
pub(super) fn send(driver: &mut Driver, topic: Slot, key: Option<u8>) -> Option<Record> {
    let payload = driver.next_message();
    let key = key.map(key_name);

    let record = send_bytes(driver, topic, key.as_deref(), payload.as_bytes())?;
    trace::message("producer", &record.topic, format_args!("send {payload}"));
    Some(record)
}

/// Returns a distinct ID for each `number`. Later IDs vary in length and content, so that even a
/// weak hash reaches many partitions.
fn key_id(number: u16) -> String {
    const PLAIN_IDS: u16 = 400;
    const LENGTHS: u16 = 7;
    /// The multiplier of Fibonacci hashing.
    const SCRAMBLER: u64 = 0x9e37_79b9_7f4a_7c15;

    let digits = number.to_string();
    if number < PLAIN_IDS {
        return digits;
    }

    let prefix = digits.repeat(usize::from(number % LENGTHS));
    let scrambled = u64::from(number).wrapping_mul(SCRAMBLER);
    format!("{prefix}-{scrambled:x}")
}

/// Sends a message for each of `keys` distinct keys, and returns the sorted partitions that the
/// messages reach. Each key is `pattern` with an ID in place of `{}`.
pub(super) fn spread(driver: &mut Driver, topic: Slot, keys: u16, pattern: String) -> Vec<i64> {
    let mut partitions = VecSet::new();
    for number in 0..keys {
        let key = pattern.replace("{}", &key_id(number));
        if let Some(record) = send_bytes(driver, topic, Some(&key), b"") {
            partitions.insert(record.partition);
        }
    }
    partitions.into_iter().collect()
}

pub(super) fn send_payload(driver: &mut Driver, topic: Slot, envelope: Envelope) -> bool {
    send_bytes(driver, topic, envelope.key.as_deref(), &envelope.payload).is_some()
}

fn to_record(message: Message) -> Record {
    Record {
        message: text(&message.payload),
        topic: message.topic,
        partition: i64::from(message.partition),
        offset: message.offset as i64,
    }
}

/// Polls the consumer in `slot` with this `timeout`, and records the result for diagrams.
fn poll_message(driver: &mut Driver, slot: Slot, timeout: Duration) -> Option<Message> {
    driver.kafka.settled.insert(slot);

    let consumer = driver.kafka.consumers.get_mut(&slot)?;
    trace_poll(slot, driver.runtime.block_on(consumer.poll(timeout)))
}

/// Records the result of a poll by the consumer in `slot` for diagrams, and returns the result.
fn trace_poll(slot: Slot, result: Option<Message>) -> Option<Message> {
    let Some(message) = result else {
        trace::local(format_args!("c{slot}"), "poll: None");
        return None;
    };

    let payload = text(&message.payload);
    trace::message(&message.topic, format_args!("c{slot}"), format_args!("poll: {payload}"));
    Some(message)
}

/// Polls, and again if `timeout` may have ended before the consumer looked for messages.
async fn poll_in_time(consumer: &mut StreamConsumer, timeout: Duration) -> Option<Message> {
    let start = Instant::now();
    let real_start = std::time::Instant::now();
    if let Some(message) = consumer.poll(timeout).await {
        return Some(message);
    }

    // A much longer wait comes from a `poll` that measures real time, for which a timeout is costly.
    let waited = start.elapsed();
    let may_pause_first = (timeout..=2 * timeout).contains(&waited);
    let may_have_stalled = waited < timeout && real_start.elapsed() >= timeout;

    if may_pause_first {
        consumer.poll(timeout.max(TEXT_TIMEOUT)).await
    } else if may_have_stalled {
        consumer.poll(timeout).await
    } else {
        None
    }
}

/// Polls for a message that is needed. As in Kafka, the first poll after a change of members may
/// only join the group, so it is repeated if it gives `None`.
pub(super) async fn next_of(consumer: &mut StreamConsumer, is_first: bool, timeout: Duration) -> Option<Message> {
    match poll_in_time(consumer, timeout).await {
        None if is_first => poll_in_time(consumer, timeout).await,
        message => message,
    }
}

/// Runs [`next_of`] on the consumer in `slot`, and records the result for diagrams.
fn poll_as_member(driver: &mut Driver, slot: Slot) -> Option<Message> {
    let is_first = !driver.kafka.settled.contains(&slot);
    driver.kafka.settled.insert(slot);

    let consumer = driver.kafka.consumers.get_mut(&slot)?;
    trace_poll(slot, driver.runtime.block_on(next_of(consumer, is_first, POLL_TIMEOUT)))
}

pub(super) fn poll_payload(driver: &mut Driver, slot: Slot) -> Option<Envelope> {
    let message = poll_as_member(driver, slot)?;
    Some(Envelope {
        key: message.key,
        payload: message.payload,
    })
}

/// Returns the configuration of a client. `earliest` is left to the submission's default.
pub(super) fn config(host: &str, group: Option<Slot>, reset: Reset) -> KafkaConfig {
    let mut config = KafkaConfig::new(&format!("{host}:9092"));
    if reset == Reset::Latest {
        config.auto_offset_reset = "latest".to_owned();
    }
    if let Some(group) = group {
        config = with_group(config, group);
    }
    config
}

/// Returns the address and the group of a new configuration.
pub(super) fn config_parts(servers: &str, group: &str) -> (String, Option<String>) {
    let config = KafkaConfig::new(servers).group_id(group);
    (config.bootstrap_servers, config.group_id)
}

/// Names the group. Clients without a group still work if the submission lacks `group_id`.
fn with_group(config: KafkaConfig, group: Slot) -> KafkaConfig {
    config.group_id(&name('g', group))
}

/// Puts a new consumer into `slot` and subscribes it. With `latest`, returns the result of a first
/// poll, which fixes the consumer's starting position.
pub(super) fn join(
    driver: &mut Driver,
    slot: Slot,
    group: Option<Slot>,
    reset: Reset,
    mut topics: Vec<Slot>,
) -> Option<Record> {
    leave(driver, slot);

    let producer = producer(driver)?;
    let creation = async { StreamConsumer::new(config(&driver.host, group, reset), producer.topics.clone()) };
    let consumer = driver.runtime.block_on(creation);
    driver.kafka.consumers.insert(slot, consumer);

    if reset == Reset::Earliest {
        subscribe(driver, slot, topics);
        return None;
    }

    topics.retain(|topic| driver.kafka.known_topics.contains(topic));
    subscribe(driver, slot, topics);
    poll(driver, slot)
}

/// Replaces the topics of the consumer in `slot`.
pub(super) fn subscribe(driver: &mut Driver, slot: Slot, topics: Vec<Slot>) {
    let Some(consumer) = driver.kafka.consumers.get_mut(&slot) else {
        return;
    };
    let owned_names: Vec<String> = topics.into_iter().map(|topic| name('t', topic)).collect();
    let names: Vec<&str> = owned_names.iter().map(String::as_str).collect();

    trace::local(format_args!("c{slot}"), format_args!("subscribe {}", names.join(" ")));
    driver.runtime.block_on(async { consumer.subscribe(&names) });
    driver.kafka.topic_counts.insert(slot, names.len());
    driver.kafka.settled = VecSet::new();
}

pub(super) fn poll(driver: &mut Driver, slot: Slot) -> Option<Record> {
    poll_for(driver, slot, POLL_TIMEOUT)
}

pub(super) fn poll_for(driver: &mut Driver, slot: Slot, timeout: Duration) -> Option<Record> {
    poll_message(driver, slot, timeout).map(to_record)
}

/// Sends two equal messages to each of two topics. Returns whether a consumer receives four IDs.
pub(super) fn polled_ids_differ(driver: &mut Driver) -> bool {
    const CONSUMER: Slot = 0;
    const DESTINATIONS: [Slot; 4] = [0, 0, 1, 1];

    for topic in DESTINATIONS {
        send_bytes(driver, topic, Some("key"), b"same");
    }
    join(driver, CONSUMER, None, Reset::Earliest, vec![0, 1]);

    let mut ids = VecSet::new();
    for _ in DESTINATIONS {
        if let Some(message) = poll_message(driver, CONSUMER, POLL_TIMEOUT) {
            ids.insert(message.id);
        }
    }
    ids.len() == DESTINATIONS.len()
}

/// Polls until the consumer has received `limit` messages, or gets `None` for each of its topics in
/// a row. A `poll` that looks at one topic at a time loses no message.
pub(super) fn poll_all(driver: &mut Driver, slot: Slot, limit: u16) -> Vec<Record> {
    let attempts = driver.kafka.topic_counts.get(&slot).copied().unwrap_or(0).max(1);

    let mut records = Vec::new();
    while records.len() < usize::from(limit) {
        let Some(message) = (0..attempts).find_map(|_| poll_as_member(driver, slot)) else {
            break;
        };
        records.push(to_record(message));
    }
    records
}

/// Drops the consumer in `slot`, inside the runtime.
pub(super) fn leave(driver: &mut Driver, slot: Slot) {
    if let Some(consumer) = driver.kafka.consumers.remove(&slot) {
        trace::local(format_args!("c{slot}"), "drop");
        driver.runtime.block_on(async { drop(consumer) });
        driver.kafka.settled = VecSet::new();
    }
}

/// Polls `consumer`, and measures the call in virtual time.
async fn measure_poll(consumer: &mut StreamConsumer, timeout: Duration) -> Waited {
    let started = Instant::now();
    let message: Option<Message> = consumer.poll(timeout).await;
    Waited {
        message: message.map(|message| text(&message.payload)),
        microseconds: started.elapsed().as_micros() as u64,
    }
}

/// Measures a poll during which the next message is sent to `topic`, after `delay_ms`.
pub(super) fn poll_meanwhile(
    driver: &mut Driver,
    slot: Slot,
    topic: Slot,
    delay_ms: u16,
    timeout_ms: u16,
) -> Option<Waited> {
    let payload = driver.next_message();
    let producer = producer(driver)?;
    driver.kafka.known_topics.insert(topic);
    let consumer = driver.kafka.consumers.get_mut(&slot)?;

    let poll = measure_poll(consumer, Duration::from_millis(timeout_ms.into()));
    let delayed_send = async {
        sleep(Duration::from_millis(delay_ms.into())).await;
        send_record(&producer, topic, None, payload.as_bytes()).await;
    };
    let (waited, ()) = driver
        .runtime
        .block_on(async { tokio::join!(biased; poll, delayed_send) });
    Some(waited)
}

/// Measures a poll whose timeout is given in microseconds.
pub(super) fn timed_poll(driver: &mut Driver, slot: Slot, timeout_us: u32) -> Option<Waited> {
    let consumer = driver.kafka.consumers.get_mut(&slot)?;
    let timeout = Duration::from_micros(timeout_us.into());
    Some(driver.runtime.block_on(measure_poll(consumer, timeout)))
}

/// Returns a job that sends the next message to topic 0.
pub(super) fn send_job(driver: &mut Driver) -> Option<Job> {
    let payload = driver.next_message();
    let producer = producer(driver)?;
    let send = async move || Outcome::Record(send_record(&producer, 0, None, payload.as_bytes()).await);
    Some(Job::plain(send))
}

/// Returns a job that creates a member of group 0 for topic 0, and stores the member in `slot`.
pub(super) fn join_job(driver: &mut Driver, slot: Slot) -> Option<Job> {
    let producer = producer(driver)?;
    let config = config(&driver.host, Some(0), Reset::Earliest);
    let join = async move || {
        let mut consumer = StreamConsumer::new(config, producer.topics.clone());
        consumer.subscribe(&["t0"]);
        consumer
    };
    Some(Job::new(join, move |driver, consumer| {
        driver.kafka.consumers.insert(slot, consumer);
        driver.kafka.settled = VecSet::new();
        Outcome::Done
    }))
}

/// Returns a job that polls once. The job owns the consumer, and returns it to `slot` afterwards.
pub(super) fn poll_job(driver: &mut Driver, slot: Slot) -> Option<Job> {
    let mut consumer = driver.kafka.consumers.remove(&slot)?;
    let poll = async move || {
        let message = consumer.poll(WAIT).await;
        (message, consumer)
    };
    Some(Job::new(poll, move |driver, (message, consumer)| {
        driver.kafka.consumers.insert(slot, consumer);
        Outcome::Record(message.map(to_record))
    }))
}

/// Returns a job that drops the consumer in `slot`.
pub(super) fn leave_job(driver: &mut Driver, slot: Slot) -> Option<Job> {
    let consumer = driver.kafka.consumers.remove(&slot)?;
    driver.kafka.settled = VecSet::new();
    Some(Job::new(async move || drop(consumer), |_, ()| Outcome::Done))
}

//! The workload of the budget: streaming messages.

use ex06::{BrokerConfig, DeliverySemantics, Message, MessageBroker, TopicConfig};
use runner::Work;
use std::collections::HashMap;
use std::time::{Duration, Instant};

runner::workloads! { stream }

/// Messages that are read and acknowledged at once.
const BATCH: usize = 200;

const TOPIC: &str = "events";
const GROUP: &str = "readers";
const CONSUMER: &str = "reader";

/// A broker with one topic and one consumer, whose ack timeout outlasts any measurement.
fn broker(partitions: u32) -> MessageBroker {
    let mut broker = MessageBroker::new(BrokerConfig {
        ack_timeout_ms: 3_600_000,
        ..BrokerConfig::default()
    });
    let _ = broker.create_topic(TopicConfig {
        name: TOPIC.to_owned(),
        partitions,
        retention_ms: None,
        max_message_size: None,
    });
    join(&mut broker);
    broker
}

fn join(broker: &mut MessageBroker) {
    let topics = vec![TOPIC.to_owned()];
    let _ = broker.join_group(
        GROUP.to_owned(),
        CONSUMER.to_owned(),
        topics,
        DeliverySemantics::AtLeastOnce,
    );
}

fn message(number: usize, now: Instant) -> Message {
    Message {
        id: format!("m{number}"),
        key: Some(vec![(number % 64) as u8]),
        payload: vec![number as u8],
        headers: HashMap::new(),
        timestamp: now,
    }
}

/// The messages of one poll.
struct Batch {
    count: usize,
    /// The sum of the first byte of each payload.
    checksum: u64,
}

/// Reads and acknowledges up to `max` messages.
fn consume(broker: &mut MessageBroker, max: usize) -> Batch {
    let group = GROUP.to_owned();
    let consumer = CONSUMER.to_owned();
    let messages = broker.poll(&group, &consumer, max, Duration::ZERO).unwrap_or_default();

    let count = messages.len();
    let mut checksum = 0;
    let mut last_offsets = HashMap::new();
    for consumed in messages {
        checksum += u64::from(consumed.message.payload[0]);
        let last = last_offsets.entry((consumed.topic, consumed.partition)).or_default();
        *last = consumed.offset.max(*last);
    }

    let _ = broker.acknowledge(&group, &consumer, last_offsets);
    Batch { count, checksum }
}

/// Publishes `size` messages to a new broker of four partitions, then reads and acknowledges them
/// in batches.
fn stream(size: usize) -> Work {
    let topic = TOPIC.to_owned();
    runner::work(move || {
        let mut broker = broker(4);
        let now = Instant::now();
        for number in 0..size {
            let _ = broker.publish(&topic, message(number, now));
        }

        let mut total = 0;
        loop {
            let batch = consume(&mut broker, BATCH);
            if batch.count == 0 {
                return total;
            }
            total += batch.checksum + batch.count as u64;
        }
    })
}

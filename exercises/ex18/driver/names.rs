//! Calls with names that the script chooses. Each message carries the name of its destination.

use super::kafka::POLL_TIMEOUT;
use super::{Driver, TIMEOUT, kafka, nats, rabbit, redis, text};
use ex18::{NatsSubscription, RabbitConsumer, StreamConsumer, StreamEntry};
use ex18_protocol::{Delivery, Reset};
use runner::collections::{VecMap, VecSet};
use std::collections::HashMap;
use tokio::time::timeout;

/// The most messages of one reading. A script has one for each name, so a second is wrong already.
const MAX_DELIVERIES: usize = 2;

/// The objects that outlive their step.
#[derive(Default)]
pub struct Named {
    subscriptions: VecMap<String, NatsSubscription>,
    /// These stay alive, because a dropped consumer may give its messages back.
    consumers: Vec<RabbitConsumer>,
    /// The streams that have an entry.
    streams: VecSet<String>,
}

pub(super) fn send(driver: &mut Driver, topic: &str) -> bool {
    let Some(producer) = kafka::producer(driver) else {
        return false;
    };
    driver
        .runtime
        .block_on(producer.send(topic, None, topic.as_bytes()))
        .is_ok()
}

/// Reads `topic` as a new member of `group`, and drops that member.
pub(super) fn poll(driver: &mut Driver, topic: &str, group: &str) -> Option<Vec<Delivery>> {
    let producer = kafka::producer(driver)?;
    let config = kafka::config(&driver.host, None, Reset::Earliest).group_id(group);

    driver.runtime.block_on(async {
        let mut consumer = StreamConsumer::new(config, producer.topics.clone());
        consumer.subscribe(&[topic]);

        let mut deliveries = Vec::new();
        while deliveries.len() < MAX_DELIVERIES {
            let Some(message) = kafka::next_of(&mut consumer, deliveries.is_empty(), POLL_TIMEOUT).await else {
                break;
            };
            deliveries.push(Delivery {
                payload: text(&message.payload),
                source: Some(message.topic),
            });
        }
        Some(deliveries)
    })
}

pub(super) fn listen(driver: &mut Driver, subject: &str) -> bool {
    let Some(client) = nats::client(driver) else {
        return false;
    };
    let Ok(subscription) = driver.runtime.block_on(client.subscribe(subject)) else {
        return false;
    };

    driver.named.subscriptions.insert(subject.to_owned(), subscription);
    true
}

pub(super) fn publish(driver: &mut Driver, subject: &str) -> bool {
    let Some(client) = nats::client(driver) else {
        return false;
    };
    driver
        .runtime
        .block_on(client.publish(subject, subject.as_bytes()))
        .is_ok()
}

/// Returns the waiting messages of the subscription to `subject`, or `None` if there is none.
pub(super) fn receive(driver: &mut Driver, subject: &str) -> Option<Vec<Delivery>> {
    let subscription = driver.named.subscriptions.get_mut(&subject.to_owned())?;

    driver.runtime.block_on(async {
        let mut deliveries = Vec::new();
        while deliveries.len() < MAX_DELIVERIES {
            let Ok(Some(message)) = timeout(TIMEOUT, subscription.next()).await else {
                break;
            };
            deliveries.push(Delivery {
                payload: text(&message.payload),
                source: Some(message.topic),
            });
        }
        Some(deliveries)
    })
}

/// Declares `queue` and publishes to it. Returns whether both calls were accepted.
pub(super) fn put(driver: &mut Driver, queue: &str) -> bool {
    let Some(channel) = rabbit::channel(driver) else {
        return false;
    };
    driver.runtime.block_on(async {
        channel.queue_declare(queue).await.is_ok() && channel.basic_publish("", queue, queue.as_bytes()).await.is_ok()
    })
}

/// Declares and reads `queue` on a new channel. Tags belong to a channel, so all use the same tag.
pub(super) fn take(driver: &mut Driver, queue: &str) -> Option<Vec<Delivery>> {
    rabbit::another_channel(driver);
    let channel = rabbit::channel(driver)?;
    driver.runtime.block_on(channel.queue_declare(queue)).ok()?;
    let consumer = driver.runtime.block_on(channel.basic_consume(queue, "w0")).ok()?;

    let mut deliveries = Vec::new();
    while deliveries.len() < MAX_DELIVERIES {
        let next = async { timeout(TIMEOUT, consumer.next()).await };
        let Ok(Some(message)) = driver.runtime.block_on(next) else {
            break;
        };
        deliveries.push(Delivery {
            payload: text(&message.payload),
            source: None,
        });
    }

    driver.named.consumers.push(consumer);
    Some(deliveries)
}

pub(super) fn add(driver: &mut Driver, stream: &str) -> bool {
    let Some(server) = redis::server(driver) else {
        return false;
    };
    let fields = HashMap::from([(stream.to_owned(), stream.to_owned())]);

    let is_added = driver.runtime.block_on(server.xadd(stream, fields)).is_ok();
    if is_added {
        driver.named.streams.insert(stream.to_owned());
    }
    is_added
}

/// Returns the value of the field that is named after `stream`, or an empty text.
fn value_in(entry: &StreamEntry, stream: &str) -> String {
    entry.fields.get(stream).cloned().unwrap_or_default()
}

/// Returns the entries that `xread` gives for `stream`, or `None` on error.
pub(super) fn read(driver: &mut Driver, stream: &str) -> Option<Vec<Delivery>> {
    let result = redis::xread(driver, &[stream.to_owned()], &["0".to_owned()], None)?;

    let mut deliveries = Vec::new();
    for (source, entries) in result {
        for entry in &entries {
            deliveries.push(Delivery {
                payload: value_in(entry, stream),
                source: Some(source.clone()),
            });
        }
    }
    Some(deliveries)
}

/// Creates `group` and returns its first entries. Returns `None` on error, and without entries.
pub(super) fn group_read(driver: &mut Driver, stream: &str, group: &str) -> Option<Vec<Delivery>> {
    if !driver.named.streams.contains(&stream.to_owned()) {
        return None;
    }

    let server = redis::server(driver)?;
    driver.runtime.block_on(server.xgroup_create(stream, group, "0")).ok()?;
    let entries: Vec<StreamEntry> = driver
        .runtime
        .block_on(server.xreadgroup(group, group, stream, None))
        .ok()?;

    let to_delivery = |entry| Delivery {
        payload: value_in(entry, stream),
        source: None,
    };
    Some(entries.iter().map(to_delivery).collect())
}

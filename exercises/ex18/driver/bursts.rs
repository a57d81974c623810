//! Bursts: long backlogs of messages whose payloads are the numbers 0, 1, 2, ...
//!
//! A refusal ends the writing, and only accepted messages must arrive.

use super::{Driver, TIMEOUT, kafka, rabbit, redis};
use ex18::{Message, RabbitChannel, StreamConsumer, StreamEntry};
use ex18_protocol::{Backlog, Reset};
use tokio::time::timeout;

/// The result of a burst that could not begin.
const NOTHING_ACCEPTED: Backlog = Backlog {
    accepted: 0,
    delivered_in_order: 0,
};

/// Returns whether a message has arrived, and has `number` as its payload.
fn has_number(message: &Option<Message>, number: u32) -> bool {
    let expected = number.to_string();
    message
        .as_ref()
        .is_some_and(|message| message.payload == expected.as_bytes())
}

/// Sends `count` messages to a topic, and lets two groups read them.
pub(super) fn send(driver: &mut Driver, count: u32) -> Backlog {
    let Some(producer) = kafka::producer(driver) else {
        return NOTHING_ACCEPTED;
    };
    driver.runtime.block_on(async {
        let mut accepted = 0;
        while accepted < count && producer.send("t0", None, accepted.to_string().as_bytes()).await.is_ok() {
            accepted += 1;
        }

        // The second group shows whether reading has trimmed the log.
        let mut delivered_in_order = accepted;
        for group in [0, 1] {
            let config = kafka::config(&driver.host, Some(group), Reset::Earliest);
            let mut consumer = StreamConsumer::new(config, producer.topics.clone());
            consumer.subscribe(&["t0"]);

            let mut received = 0;
            while received < accepted {
                let message = kafka::next_of(&mut consumer, received == 0, TIMEOUT).await;
                if !has_number(&message, received) {
                    break;
                }
                received += 1;
            }
            delivered_in_order = delivered_in_order.min(received);
        }
        Backlog {
            accepted,
            delivered_in_order,
        }
    })
}

/// Publishes the numbers below `count` to `q0` until one is refused. Returns how many were
/// accepted.
async fn fill_queue(channel: &RabbitChannel, count: u32) -> u32 {
    for number in 0..count {
        let payload = number.to_string();
        if !rabbit::offer(channel, "q0", payload.as_bytes()).await {
            return number;
        }
    }
    count
}

/// Publishes `count` messages to the declared queue `q0`, and lets a consumer read them.
pub(super) fn put(driver: &mut Driver, count: u32) -> Backlog {
    let Some(channel) = rabbit::channel(driver) else {
        return NOTHING_ACCEPTED;
    };
    driver.runtime.block_on(async {
        let Ok(consumer) = channel.basic_consume("q0", "w0").await else {
            return NOTHING_ACCEPTED;
        };
        let accepted = fill_queue(&channel, count).await;

        let mut delivered_in_order = 0;
        while delivered_in_order < accepted {
            let message = timeout(TIMEOUT, consumer.next()).await.unwrap_or(None);
            if !has_number(&message, delivered_in_order) {
                break;
            }
            delivered_in_order += 1;
        }
        Backlog {
            accepted,
            delivered_in_order,
        }
    })
}

/// Adds `count` entries to a stream, and lets a group read them.
pub(super) fn add(driver: &mut Driver, count: u32) -> Backlog {
    let Some(server) = redis::server(driver) else {
        return NOTHING_ACCEPTED;
    };
    driver.runtime.block_on(async {
        let mut ids: Vec<String> = Vec::new();
        for number in 0..count as usize {
            let Ok(id) = server.xadd("x0", redis::numbered_fields(number)).await else {
                break;
            };
            ids.push(id);
        }

        // A refused creation shows as an error of the first read.
        let _ = server.xgroup_create("x0", "g0", "0").await;

        let mut received: Vec<String> = Vec::new();
        while received.len() < ids.len() {
            let batch: Vec<StreamEntry> = server.xreadgroup("g0", "c0", "x0", None).await.unwrap_or_default();
            if batch.is_empty() {
                break;
            }
            received.extend(batch.into_iter().map(|entry| entry.id));
        }

        let in_order = received
            .iter()
            .zip(&ids)
            .take_while(|(received, added)| received == added);
        Backlog {
            accepted: ids.len() as u32,
            delivered_in_order: in_order.count() as u32,
        }
    })
}

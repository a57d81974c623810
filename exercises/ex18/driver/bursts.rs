//! Bursts: long backlogs of messages whose payloads are the numbers 0, 1, 2, ...
//!
//! A refusal ends the writing, and only accepted messages must arrive.

use super::{Driver, TIMEOUT, kafka, rabbit, redis};
use ex18::{Message, RabbitChannel, StreamConsumer, StreamEntry};
use ex18_protocol::Reset;
use tokio::time::timeout;

/// Returns whether a message has arrived, and has `number` as its payload.
fn has_number(message: &Option<Message>, number: u32) -> bool {
    let expected = number.to_string();
    message
        .as_ref()
        .is_some_and(|message| message.payload == expected.as_bytes())
}

/// Sends `count` messages to a topic. Returns the first number that a group does not receive in
/// its turn.
pub(super) fn send(driver: &mut Driver, count: u32) -> Option<u32> {
    let producer = kafka::producer(driver)?;
    driver.runtime.block_on(async {
        let mut sent = 0;
        while sent < count && producer.send("t0", None, sent.to_string().as_bytes()).await.is_ok() {
            sent += 1;
        }

        // The second group shows whether reading has trimmed the log.
        for group in [0, 1] {
            let config = kafka::config(&driver.host, Some(group), Reset::Earliest);
            let mut consumer = StreamConsumer::new(config, producer.topics.clone());
            consumer.subscribe(&["t0"]);

            for number in 0..sent {
                let message = consumer.poll(TIMEOUT).await;
                if !has_number(&message, number) {
                    return Some(number);
                }
            }
        }
        None
    })
}

/// Publishes the numbers below `count` to `q0` until one is refused. Returns how many were
/// accepted.
async fn fill_queue(channel: &RabbitChannel, count: u32) -> u32 {
    for number in 0..count {
        let payload = number.to_string();
        if channel.basic_publish("", "q0", payload.as_bytes()).await.is_err() {
            return number;
        }
    }
    count
}

/// Publishes `count` messages to the declared queue `q0`. Returns the first number that the consumer
/// does not receive in its turn.
pub(super) fn put(driver: &mut Driver, count: u32) -> Option<u32> {
    let channel = rabbit::channel(driver)?;
    driver.runtime.block_on(async {
        let consumer = channel.basic_consume("q0", "w0").await.ok()?;
        let sent = fill_queue(&channel, count).await;

        for number in 0..sent {
            let message = timeout(TIMEOUT, consumer.next()).await.unwrap_or(None);
            if !has_number(&message, number) {
                return Some(number);
            }
        }
        None
    })
}

/// Adds `count` entries to a stream. Returns the number of the first entry that a group does not
/// receive in its turn.
pub(super) fn add(driver: &mut Driver, count: u32) -> Option<u32> {
    let server = redis::server(driver)?;
    driver.runtime.block_on(async {
        let mut ids: Vec<String> = Vec::new();
        for number in 0..count as usize {
            let Ok(id) = server.xadd("x0", redis::numbered_fields(number)).await else {
                break;
            };
            ids.push(id);
        }
        server.xgroup_create("x0", "g0", "0").await.ok()?;

        let mut received = 0;
        while received < ids.len() {
            let batch: Vec<StreamEntry> = server.xreadgroup("g0", "c0", "x0", None).await.ok()?;
            if batch.is_empty() {
                return Some(received as u32);
            }

            for (entry, expected_id) in batch.iter().zip(&ids[received..]) {
                if entry.id != *expected_id {
                    return Some(received as u32);
                }
                received += 1;
            }
        }
        None
    })
}

//! Publishing.

use super::{Driver, topic_refusal};
use ex06::{BrokerError, Message, PublishResult};
use ex06_protocol::{Contents, Record, Refusal, Slot, key_bytes, topic};
use runner::collections::VecSet;
use runner::trace;
use std::time::Duration;

/// Twice the default retention.
const TWO_DAYS: Duration = Duration::from_secs(2 * 24 * 3600);

fn size_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::MessageTooLarge { size, max } => Refusal::MessageTooLarge(size, max),
        _ => Refusal::Other,
    }
}

/// Counts a published message and returns its location.
fn record(driver: &mut Driver, result: PublishResult) -> Record {
    trace::local(
        "broker",
        format_args!("publish {} to {}:{}", result.message_id, result.topic, result.partition),
    );
    let place = (result.topic.clone(), result.partition);
    *driver.published.entry(place).or_default() += 1;
    Record {
        topic: result.topic,
        partition: result.partition,
        offset: result.offset,
        message: result.message_id,
    }
}

pub(super) fn publish(driver: &mut Driver, t: Slot, number: Option<u8>) -> Result<Record, Refusal> {
    let message = driver.message(number.map(key_bytes));
    let result = driver.broker.publish(&topic(t), message).map_err(topic_refusal)?;
    Ok(record(driver, result))
}

pub(super) fn publish_old(driver: &mut Driver, t: Slot, number: Option<u8>) -> Result<Record, Refusal> {
    let mut message = driver.message(number.map(key_bytes));
    message.timestamp = message.timestamp.checked_sub(TWO_DAYS).unwrap_or(message.timestamp);
    let result = driver.broker.publish(&topic(t), message).map_err(topic_refusal)?;
    Ok(record(driver, result))
}

pub(super) fn publish_batch(driver: &mut Driver, t: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> {
    let messages = keys.into_iter().map(|number| driver.message(number.map(key_bytes)));
    let messages: Vec<Message> = messages.collect();
    let results = driver
        .broker
        .publish_batch(&topic(t), messages)
        .map_err(topic_refusal)?;
    Ok(results.into_iter().map(|result| record(driver, result)).collect())
}

fn sized(driver: &mut Driver, bytes: usize) -> Message {
    Message {
        payload: vec![0; bytes],
        headers: [("kind".to_owned(), "test".to_owned())].into(),
        ..driver.message(Some(key_bytes(0)))
    }
}

pub(super) fn publish_sized(driver: &mut Driver, t: Slot, bytes: usize) -> Result<(), Refusal> {
    let message = sized(driver, bytes);
    let result = driver.broker.publish(&topic(t), message);
    result.map(drop).map_err(size_refusal)
}

pub(super) fn publish_batch_sized(driver: &mut Driver, t: Slot, bytes: Vec<usize>) -> Result<(), Refusal> {
    let messages: Vec<Message> = bytes.into_iter().map(|bytes| sized(driver, bytes)).collect();
    let results = driver.broker.publish_batch(&topic(t), messages);
    results.map(drop).map_err(size_refusal)
}

pub(super) fn publish_contents(driver: &mut Driver, t: Slot, letter: Contents) -> bool {
    let message = Message {
        payload: letter.payload,
        headers: letter.headers.into_iter().collect(),
        ..driver.message(letter.key)
    };
    driver.broker.publish(&topic(t), message).is_ok()
}

pub(super) fn spread(driver: &mut Driver, t: Slot, keys: u16, pattern: &str) -> Vec<u32> {
    let mut reached = VecSet::new();
    for number in 0..keys {
        let message = driver.message(Some(pattern.replace('#', &number.to_string()).into_bytes()));
        if let Ok(result) = driver.broker.publish(&topic(t), message) {
            reached.insert(record(driver, result).partition);
        }
    }
    reached.into_iter().collect()
}

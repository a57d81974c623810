//! Publishing: with keys, at once, of some size, in many partitions.

use super::{Driver, topic_refusal};
use ex06::{BrokerError, Message, PublishResult};
use ex06_protocol::{Envelope, Record, Refusal, Slot, topic};
use std::collections::BTreeSet;

fn size_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::MessageTooLarge { size, max } => Refusal::MessageTooLarge(size, max),
        _ => Refusal::Other,
    }
}

fn key(number: u8) -> Vec<u8> {
    format!("key{number}").into_bytes()
}

/// Counts a message that was published, and says where it is.
fn record(driver: &mut Driver, result: PublishResult) -> Record {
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
    let message = driver.message(number.map(key));
    let result = driver.broker.publish(&topic(t), message).map_err(topic_refusal)?;
    Ok(record(driver, result))
}

pub(super) fn publish_batch(driver: &mut Driver, t: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> {
    let messages = keys.into_iter().map(|number| driver.message(number.map(key)));
    let messages: Vec<Message> = messages.collect();
    let results = driver
        .broker
        .publish_batch(&topic(t), messages)
        .map_err(topic_refusal)?;
    Ok(results.into_iter().map(|result| record(driver, result)).collect())
}

fn sized(driver: &mut Driver, bytes: u16) -> Message {
    Message {
        payload: vec![0; usize::from(bytes)],
        ..driver.message(None)
    }
}

pub(super) fn publish_sized(driver: &mut Driver, t: Slot, bytes: u16) -> Result<(), Refusal> {
    let message = sized(driver, bytes);
    let result = driver.broker.publish(&topic(t), message);
    result.map(drop).map_err(size_refusal)
}

pub(super) fn publish_batch_sized(driver: &mut Driver, t: Slot, bytes: Vec<u16>) -> Result<(), Refusal> {
    let messages: Vec<Message> = bytes.into_iter().map(|bytes| sized(driver, bytes)).collect();
    let results = driver.broker.publish_batch(&topic(t), messages);
    results.map(drop).map_err(size_refusal)
}

pub(super) fn publish_letter(driver: &mut Driver, t: Slot, letter: Envelope) -> bool {
    let message = Message {
        payload: letter.payload,
        headers: letter.headers.into_iter().collect(),
        ..driver.message(letter.key)
    };
    driver.broker.publish(&topic(t), message).is_ok()
}

pub(super) fn spread(driver: &mut Driver, t: Slot, keys: u16) -> Vec<u32> {
    let mut reached = BTreeSet::new();
    for number in 0..keys {
        let message = driver.message(Some(format!("user-{number}").into_bytes()));
        if let Ok(result) = driver.broker.publish(&topic(t), message) {
            reached.insert(record(driver, result).partition);
        }
    }
    reached.into_iter().collect()
}

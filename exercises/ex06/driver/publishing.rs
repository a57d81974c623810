//! Publishing.

use super::{Driver, topic_refusal};
use ex06::{BrokerError, Message, PublishResult};
use ex06_protocol::{Contents, Record, Refusal, Slot, key_bytes, topic_name};
use runner::collections::VecSet;
use runner::errors::*;
use runner::trace;
use std::time::Duration;

/// Twice the default retention.
const TWO_DAYS: Duration = Duration::from_secs(2 * 24 * 3600);

/// Converts the error of publishing payloads of these `sizes`, which may be too large.
///
/// The error of a batch may name any payload that is too large. Each of them becomes the first.
fn size_refusal(error: BrokerError, sizes: &[usize]) -> Refusal {
    let BrokerError::MessageTooLarge { size, max } = error else {
        return Refusal::Other(AnyError(&error).variant());
    };

    let too_large: Vec<usize> = sizes.iter().copied().filter(|size| *size > max).collect();
    let size = if too_large.contains(&size) { too_large[0] } else { size };
    Refusal::MessageTooLarge { size, max }
}

/// Counts a published message, and returns its ID and location.
fn record_receipt(driver: &mut Driver, receipt: PublishResult) -> Record {
    let record = Record {
        topic: receipt.topic,
        partition: receipt.partition,
        offset: receipt.offset,
        id: receipt.message_id,
    };

    trace::local(
        "broker",
        format_args!("publish {} ({}:{})", record.id, record.topic, record.partition),
    );
    *driver.published.entry(record.place()).or_default() += 1;
    record
}

/// Publishes `message`, and returns its ID and location.
fn publish_message(driver: &mut Driver, topic: Slot, message: Message) -> Result<Record, Refusal> {
    let receipt = driver.broker.publish(&topic_name(topic), message);
    let receipt = receipt.map_err(topic_refusal)?;
    Ok(record_receipt(driver, receipt))
}

/// Publishes the next message with the key of this number.
pub(super) fn publish(driver: &mut Driver, topic: Slot, key: Option<u8>) -> Result<Record, Refusal> {
    let message = driver.next_message(key.map(key_bytes));
    publish_message(driver, topic, message)
}

/// Publishes the next message with a timestamp of two days ago, if the clock goes back that far.
pub(super) fn publish_old(driver: &mut Driver, topic: Slot, key: Option<u8>) -> Result<Record, Refusal> {
    let mut message = driver.next_message(key.map(key_bytes));
    if let Some(two_days_ago) = message.timestamp.checked_sub(TWO_DAYS) {
        message.timestamp = two_days_ago;
    }
    publish_message(driver, topic, message)
}

/// Publishes the next message under this `id`.
pub(super) fn publish_named(driver: &mut Driver, topic: &str, id: String) -> Result<Record, Refusal> {
    let message = Message {
        id,
        ..driver.next_message(None)
    };
    let receipt = driver.broker.publish(&topic.to_owned(), message);
    let receipt = receipt.map_err(topic_refusal)?;
    Ok(record_receipt(driver, receipt))
}

/// Publishes a batch with one message for each of the `keys`.
pub(super) fn publish_batch(driver: &mut Driver, topic: Slot, keys: Vec<Option<u8>>) -> Result<Vec<Record>, Refusal> {
    let mut messages = Vec::new();
    for key in keys {
        messages.push(driver.next_message(key.map(key_bytes)));
    }

    let receipts = driver.broker.publish_batch(&topic_name(topic), messages);

    let mut records = Vec::new();
    for receipt in receipts.map_err(topic_refusal)? {
        records.push(record_receipt(driver, receipt));
    }
    Ok(records)
}

/// Makes the next message with a payload of `bytes` zeros. It has no key and no header, because
/// a broker may count them towards the size.
fn sized_message(driver: &mut Driver, bytes: usize) -> Message {
    Message {
        payload: vec![0; bytes],
        ..driver.next_message(None)
    }
}

/// Publishes a payload of `bytes` zeros.
pub(super) fn publish_sized(driver: &mut Driver, topic: Slot, bytes: usize) -> Result<(), Refusal> {
    let message = sized_message(driver, bytes);
    let receipt = driver.broker.publish(&topic_name(topic), message);
    receipt.map_err(|error| size_refusal(error, &[bytes]))?;
    Ok(())
}

/// Publishes a batch with one payload of each of the `sizes`, in bytes.
pub(super) fn publish_batch_sized(driver: &mut Driver, topic: Slot, sizes: &[usize]) -> Result<(), Refusal> {
    let mut messages = Vec::new();
    for &bytes in sizes {
        messages.push(sized_message(driver, bytes));
    }

    let receipts = driver.broker.publish_batch(&topic_name(topic), messages);
    receipts.map_err(|error| size_refusal(error, sizes))?;
    Ok(())
}

/// Publishes the next message with these `contents`. Returns whether the broker accepts it.
pub(super) fn publish_contents(driver: &mut Driver, topic: Slot, contents: Contents) -> bool {
    let message = Message {
        payload: contents.payload,
        headers: contents.headers.into_iter().collect(),
        ..driver.next_message(contents.key)
    };
    driver.broker.publish(&topic_name(topic), message).is_ok()
}

/// Publishes `keys` messages, whose keys are `pattern` with a number in place of `#`. Returns the
/// partitions that they reach, sorted.
pub(super) fn spread(driver: &mut Driver, topic: Slot, keys: u16, pattern: &str) -> Vec<u32> {
    let mut reached = VecSet::new();
    for number in 0..keys {
        let key = pattern.replace('#', &number.to_string());
        let message = driver.next_message(Some(key.into_bytes()));
        if let Ok(record) = publish_message(driver, topic, message) {
            reached.insert(record.partition);
        }
    }
    reached.into_iter().collect()
}

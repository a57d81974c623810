//! Seeking.

use super::{Driver, group_refusal, trace_request};
use ex06::BrokerError;
use ex06_protocol::{Client, Place, Refusal, Slot, topic_name};

/// Returns the partition that a step names.
pub(super) fn place(topic: Slot, partition: u32) -> Place {
    (topic_name(topic), partition)
}

/// Returns the offset that the next message of a partition must get.
pub(super) fn end_offset(driver: &Driver, place: &Place) -> u64 {
    driver.published.get(place).copied().unwrap_or(0)
}

/// Converts the error of a call that names a consumer, a topic and a partition.
fn place_refusal(error: BrokerError) -> Refusal {
    match error {
        BrokerError::TopicNotFound(topic) => Refusal::TopicNotFound(topic),
        BrokerError::PartitionNotFound(topic, partition) => Refusal::PartitionNotFound(topic, partition),
        error => group_refusal(error),
    }
}

/// Converts the error of `seek` in a partition whose next message will get the offset `end`.
///
/// The `max` of `InvalidOffset` may be the last offset or `end`. Both become `end`.
fn offset_refusal(error: BrokerError, end: u64) -> Refusal {
    let BrokerError::InvalidOffset { requested, min, max } = error else {
        return place_refusal(error);
    };

    let is_last_offset = max.checked_add(1) == Some(end);
    let max = if is_last_offset { end } else { max };
    Refusal::InvalidOffset { requested, min, max }
}

/// Records a successful seek, after which `client` holds no message of the partition. `call` names
/// the seek in the diagram.
fn record_seek(driver: &mut Driver, client: Client, place: &Place, call: &str) {
    let (topic, partition) = place;
    trace_request(client, format_args!("{call} {topic}:{partition}"));

    let held = driver.held.entry(client).or_default();
    held.retain(|position| position.place != *place);
}

/// Moves the group of `client` to `offset` in a partition.
pub(super) fn seek(driver: &mut Driver, client: Client, place: &Place, offset: u64) -> Result<(), Refusal> {
    let (topic, partition) = place;
    let result = driver
        .broker
        .seek(&client.group_id(), &client.consumer_id(), topic, *partition, offset);
    result.map_err(|error| offset_refusal(error, end_offset(driver, place)))?;

    record_seek(driver, client, place, &format!("seek({offset})"));
    Ok(())
}

/// Moves the group of `client` to the first retained message of a partition.
pub(super) fn seek_to_beginning(driver: &mut Driver, client: Client, place: &Place) -> Result<(), Refusal> {
    let (topic, partition) = place;
    let result = driver
        .broker
        .seek_to_beginning(&client.group_id(), &client.consumer_id(), topic, *partition);
    result.map_err(place_refusal)?;

    record_seek(driver, client, place, "seek_to_beginning");
    Ok(())
}

/// Moves the group of `client` past the last message of a partition.
pub(super) fn seek_to_end(driver: &mut Driver, client: Client, place: &Place) -> Result<(), Refusal> {
    let (topic, partition) = place;
    let result = driver
        .broker
        .seek_to_end(&client.group_id(), &client.consumer_id(), topic, *partition);
    result.map_err(place_refusal)?;

    record_seek(driver, client, place, "seek_to_end");
    Ok(())
}

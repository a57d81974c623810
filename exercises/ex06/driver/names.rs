//! Calls with names that the script chooses. Each of their topics has one partition.

use super::{Driver, default_config, group_refusal, groups, polling};
use ex06::ConsumedMessage;
use ex06_protocol::{Place, Reader, Record, Refusal, Semantics};

/// The state of a reader that has joined its group.
pub(super) struct Membership {
    semantics: Semantics,
    /// The partition and the offset of the last delivery, until it is acknowledged.
    held: Option<(Place, u64)>,
}

/// Returns the location of the last message that `reader` holds, if any, and forgets it.
fn take_held(driver: &mut Driver, reader: &Reader) -> Option<(Place, u64)> {
    driver.readers.get_mut(reader)?.held.take()
}

/// Creates the reader's topic unless it exists, and joins the group.
pub(super) fn subscribe(driver: &mut Driver, reader: Reader, semantics: Semantics) -> Result<(), Refusal> {
    // A topic that is wrongly refused shows in the later calls.
    let _ = driver.broker.create_topic(default_config(reader.topic.clone(), 1));
    join(driver, reader, semantics)
}

fn join(driver: &mut Driver, reader: Reader, semantics: Semantics) -> Result<(), Refusal> {
    let Reader { group, consumer, topic } = reader.clone();
    let result = driver
        .broker
        .join_group(group, consumer, vec![topic], groups::delivery_semantics(semantics));
    result.map_err(group_refusal)?;

    driver.readers.insert(reader, Membership { semantics, held: None });
    Ok(())
}

/// Leaves the group, and joins it again. Does nothing for a non-member.
pub(super) fn rejoin(driver: &mut Driver, reader: Reader) -> Result<(), Refusal> {
    let Some(membership) = driver.readers.remove(&reader) else {
        return Ok(());
    };

    let result = driver.broker.leave_group(&reader.group, &reader.consumer);
    result.map_err(group_refusal)?;
    join(driver, reader, membership.semantics)
}

/// Polls one message, and records that `reader` holds it.
pub(super) fn poll(driver: &mut Driver, reader: &Reader) -> Result<Vec<Record>, Refusal> {
    let result = polling::poll_broker(driver, &reader.group, &reader.consumer, 1);
    let deliveries: Vec<ConsumedMessage> = result.map_err(group_refusal)?;

    let records: Vec<Record> = deliveries.into_iter().map(polling::to_record).collect();
    if let (Some(membership), Some(last)) = (driver.readers.get_mut(reader), records.last()) {
        membership.held = Some(((reader.topic.clone(), last.partition), last.offset));
    }
    Ok(records)
}

/// Acknowledges the last message that `reader` holds, if it holds any.
pub(super) fn acknowledge(driver: &mut Driver, reader: &Reader) -> Result<(), Refusal> {
    let Some(held) = take_held(driver, reader) else {
        return Ok(());
    };

    let offsets = [held].into_iter().collect();
    let result = driver.broker.acknowledge(&reader.group, &reader.consumer, offsets);
    result.map_err(group_refusal)
}

/// Commits the last message that `reader` holds. Returns whether the group then has a committed
/// offset in the partition, or `None` if the reader holds no message after offset 0.
pub(super) fn commit(driver: &mut Driver, reader: &Reader) -> Option<bool> {
    let (place, offset) = take_held(driver, reader).filter(|(_, offset)| *offset > 0)?;

    let offsets = [(place.clone(), offset)].into_iter().collect();
    let result = driver.broker.commit_offsets(&reader.group, &reader.consumer, offsets);

    let commits = driver.broker.get_committed_offsets(&reader.group);
    Some(result.is_ok() && commits.contains_key(&place))
}

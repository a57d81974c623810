//! Acknowledging, rejecting and committing.

use super::{Driver, Position, group_refusal, trace_request};
use ex06_protocol::{Client, Commit, Place, Record, Refusal, Slot, group_name};
use runner::collections::VecMap;

/// An offset for each of some partitions.
type Offsets = Vec<(Place, u64)>;

/// Calls `acknowledge`, without changing the record of held messages.
pub(super) fn call_acknowledge(driver: &mut Driver, client: Client, offsets: Offsets) -> Result<(), Refusal> {
    trace_request(client, format_args!("acknowledge {offsets:?}"));
    let offsets = offsets.into_iter().collect();
    let result = driver
        .broker
        .acknowledge(&client.group_id(), &client.consumer_id(), offsets);
    result.map_err(group_refusal)
}

/// Calls `nack`, without changing the record of held messages.
pub(super) fn call_nack(driver: &mut Driver, client: Client, offsets: Offsets) -> Result<(), Refusal> {
    trace_request(client, format_args!("nack {offsets:?}"));
    let offsets = offsets.into_iter().collect();
    let result = driver.broker.nack(&client.group_id(), &client.consumer_id(), offsets);
    result.map_err(group_refusal)
}

/// Calls `commit_offsets`, without changing the record of held messages.
pub(super) fn call_commit(driver: &mut Driver, client: Client, offsets: Offsets) -> Result<(), Refusal> {
    trace_request(client, format_args!("commit_offsets {offsets:?}"));
    let offsets = offsets.into_iter().collect();
    let result = driver
        .broker
        .commit_offsets(&client.group_id(), &client.consumer_id(), offsets);
    result.map_err(group_refusal)
}

/// Returns the `nth` message that `client` holds, wrapping around, or `None` if it holds none.
fn nth_held(driver: &Driver, client: Client, nth: u8) -> Option<Position> {
    let held = driver.held.get(&client)?;
    let index = usize::from(nth).checked_rem(held.len())?;
    held.iter().nth(index).cloned()
}

/// Records that `client` no longer holds the message `last`, nor the earlier messages of its
/// partition.
fn release_up_to(driver: &mut Driver, client: Client, last: &Position) {
    let held = driver.held.entry(client).or_default();
    held.retain(|position| position.place != last.place || position.offset > last.offset);
}

/// Returns the last offset that `client` holds in each partition, and records that it holds none.
fn release_all(driver: &mut Driver, client: Client) -> Offsets {
    // Held messages are sorted, so the last offset of a partition replaces the others.
    let mut last_offsets = VecMap::new();
    for position in driver.held.remove(&client).unwrap_or_default() {
        last_offsets.insert(position.place, position.offset);
    }
    last_offsets.into_iter().collect()
}

/// Acknowledges the last message that `client` holds in each partition, in one call.
pub(super) fn acknowledge_all(driver: &mut Driver, client: Client) -> Result<(), Refusal> {
    let offsets = release_all(driver, client);
    if offsets.is_empty() {
        return Ok(());
    }
    call_acknowledge(driver, client, offsets)
}

/// Acknowledges all messages that `client` holds. Returns whether that succeeded in the partitions
/// of `batch`, which has just been delivered.
pub(super) fn acknowledge_batch(driver: &mut Driver, client: Client, batch: &[Record]) -> bool {
    let offsets = release_all(driver, client);
    if call_acknowledge(driver, client, offsets.clone()).is_ok() {
        return true;
    }

    // A broker may refuse the whole call because of one partition that the consumer has lost.
    let mut is_acknowledged = true;
    for (place, offset) in offsets {
        let is_in_batch = batch.iter().any(|record| record.place() == place);
        let is_refused = call_acknowledge(driver, client, vec![(place, offset)]).is_err();
        if is_in_batch && is_refused {
            is_acknowledged = false;
        }
    }
    is_acknowledged
}

/// Acknowledges the `nth` message that `client` holds, and with it the earlier messages of its
/// partition.
pub(super) fn acknowledge_up_to(driver: &mut Driver, client: Client, nth: u8) -> Result<(), Refusal> {
    let Some(last) = nth_held(driver, client, nth) else {
        return Ok(());
    };

    release_up_to(driver, client, &last);
    call_acknowledge(driver, client, vec![(last.place, last.offset)])
}

/// Rejects the message that `client` holds. Does nothing if it holds none or several.
pub(super) fn nack_only_message(driver: &mut Driver, client: Client) -> Result<(), Refusal> {
    let holds_one = driver.held.get(&client).is_some_and(|held| held.len() == 1);
    if holds_one { nack_nth(driver, client, 0) } else { Ok(()) }
}

/// Rejects the `nth` message that `client` holds.
pub(super) fn nack_nth(driver: &mut Driver, client: Client, nth: u8) -> Result<(), Refusal> {
    let Some(rejected) = nth_held(driver, client, nth) else {
        return Ok(());
    };

    driver.held.entry(client).or_default().remove(&rejected);
    call_nack(driver, client, vec![(rejected.place, rejected.offset)])
}

/// Rejects the first message that `client` holds in each partition, in one call.
pub(super) fn nack_in_each_partition(driver: &mut Driver, client: Client) -> Result<(), Refusal> {
    let held = driver.held.entry(client).or_default();
    if held.is_empty() {
        return Ok(());
    }

    let mut first_offsets = VecMap::new();
    for position in held.iter() {
        first_offsets.entry(position.place.clone()).or_insert(position.offset);
    }

    held.retain(|position| first_offsets.get(&position.place) != Some(&position.offset));
    call_nack(driver, client, first_offsets.into_iter().collect())
}

/// Commits the offset of the `nth` message that `client` holds. Returns that offset, or `None` if
/// the client holds nothing or the call fails.
pub(super) fn commit_nth(driver: &mut Driver, client: Client, nth: u8) -> Option<u64> {
    let last = nth_held(driver, client, nth)?;
    release_up_to(driver, client, &last);

    call_commit(driver, client, vec![(last.place, last.offset)]).ok()?;
    Some(last.offset)
}

/// Returns the committed offsets of `group`, sorted by partition. Offset 0 is left out, because a
/// broker may or may not list a partition without progress.
pub(super) fn committed(driver: &Driver, group: Slot) -> Vec<Commit> {
    let offsets = driver.broker.get_committed_offsets(&group_name(group));
    let sorted: VecMap<Place, u64> = offsets.into_iter().collect();

    let mut commits = Vec::new();
    for ((topic, partition), offset) in sorted {
        if offset > 0 {
            commits.push(Commit {
                topic,
                partition,
                offset,
            });
        }
    }
    commits
}

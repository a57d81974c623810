//! Redis Streams: consumer groups and their pending entries.

use super::Driver;
use super::job::Job;
use super::redis::{UNKNOWN_ENTRY, added_ids, as_strs, entry_numbers, id_text, near_id, parse_id, server};
use ex18::{ConsumerGroup, StreamEntry};
use ex18_protocol::{Outcome, Pending, ReadAfter, Slot, StreamId, name};
use runner::collections::{VecSet, to_btree_map};
use runner::sorting::sort;
use runner::trace;
use std::collections::BTreeMap;

/// A valid ID that no entry has.
const UNUSED_ID: &str = "1-1";

/// Returns whether `xgroup_create` succeeds. Skips the call and returns `None` if the stream has no
/// entries, because the statement leaves that case open.
fn create_group(driver: &mut Driver, stream: Slot, group: &str, start: &str) -> Option<bool> {
    if added_ids(driver, stream).is_empty() {
        return None;
    }

    let server = server(driver)?;
    let stream = name('x', stream);
    let creation = server.xgroup_create(&stream, group, start);
    Some(driver.runtime.block_on(creation).is_ok())
}

/// Creates a group. Returns whether the call succeeded, or `None` if the stream has no entries.
pub(super) fn group(driver: &mut Driver, stream: Slot, group: Slot, start: StreamId) -> Option<bool> {
    let start = id_text(driver, stream, start);
    create_group(driver, stream, &name('g', group), &start)
}

/// Returns the numbers of the entries that `xreadgroup` delivers, or `None` on error.
pub(super) fn group_read(
    driver: &mut Driver,
    stream: Slot,
    group: Slot,
    consumer: Slot,
    count: Option<usize>,
) -> Option<Vec<u32>> {
    let server = server(driver)?;
    let stream = name('x', stream);
    let group = name('g', group);
    let consumer = name('c', consumer);

    let result = driver
        .runtime
        .block_on(server.xreadgroup(&group, &consumer, &stream, count));
    let numbers = entry_numbers(driver, result.ok()?);
    trace::message(
        format_args!("{stream}/{group}"),
        &consumer,
        format_args!("xreadgroup: {numbers:?}"),
    );
    Some(numbers)
}

/// Creates a group of stream 0 at the [`near_id`], if there is one, and reads in that group.
pub(super) fn read_near(driver: &mut Driver, group: Slot, entry: u16, sequence: Option<u64>) -> Option<ReadAfter> {
    let (id, later) = near_id(driver, entry, sequence)?;

    // A refused creation shows as an error of the read.
    create_group(driver, 0, &name('g', group), &id)?;
    Some(ReadAfter {
        later,
        returned: group_read(driver, 0, group, 0, None),
    })
}

/// Returns the fields of the entries that `xreadgroup` delivers to consumer 0, or `None` on error.
pub(super) fn group_read_fields(
    driver: &mut Driver,
    stream: Slot,
    group: Slot,
) -> Option<Vec<BTreeMap<String, String>>> {
    let server = server(driver)?;
    let stream = name('x', stream);
    let group = name('g', group);
    let result = driver.runtime.block_on(server.xreadgroup(&group, "c0", &stream, None));

    let mut fields = Vec::new();
    for entry in result.ok()? {
        fields.push(to_btree_map(entry.fields));
    }
    Some(fields)
}

/// Reads as consumer 0 until a read returns nothing, or more entries have arrived than exist.
pub(super) fn group_read_all(driver: &mut Driver, stream: Slot, group: Slot) -> Vec<u32> {
    let stream_length = added_ids(driver, stream).len();

    let mut numbers = Vec::new();
    while numbers.len() <= stream_length {
        let batch = group_read(driver, stream, group, 0, None).unwrap_or_default();
        if batch.is_empty() {
            break;
        }
        numbers.extend(batch);
    }
    numbers
}

/// Returns the ID of an entry, or [`UNUSED_ID`] if the stream has no entry with this `number`.
fn entry_id(driver: &Driver, stream: Slot, number: u16) -> String {
    match added_ids(driver, stream).get(usize::from(number)) {
        Some(id) => id.clone(),
        None => UNUSED_ID.to_owned(),
    }
}

/// Returns the result of `xack`, or `None` on error.
fn xack(driver: &mut Driver, stream: Slot, group: Slot, ids: &[String]) -> Option<usize> {
    let server = server(driver)?;
    let stream = name('x', stream);
    let group = name('g', group);
    let ids = as_strs(ids);

    let result: Result<usize, _> = driver.runtime.block_on(server.xack(&stream, &group, &ids));
    result.ok()
}

/// Returns the numbers of the entries that `xclaim` returns, or `None` on error.
fn xclaim(driver: &mut Driver, stream: Slot, group: Slot, consumer: &str, ids: &[String]) -> Option<Vec<u32>> {
    let server = server(driver)?;
    let stream = name('x', stream);
    let group = name('g', group);
    let ids = as_strs(ids);

    let result = driver.runtime.block_on(server.xclaim(&stream, &group, consumer, &ids));
    Some(entry_numbers(driver, result.ok()?))
}

/// Acknowledges the entries with these `numbers`, and returns the count of `xack`.
pub(super) fn group_ack(driver: &mut Driver, stream: Slot, group: Slot, numbers: Vec<u16>) -> Option<usize> {
    let ids: Vec<String> = numbers.iter().map(|number| entry_id(driver, stream, *number)).collect();
    trace::local(group_label(stream, group), format_args!("xack {numbers:?}"));
    xack(driver, stream, group, &ids)
}

/// Claims the entries with these `numbers`, naming each once. Returns the sorted numbers of the
/// claimed entries.
pub(super) fn group_claim(
    driver: &mut Driver,
    stream: Slot,
    group: Slot,
    consumer: Slot,
    mut numbers: Vec<u16>,
) -> Option<Vec<u32>> {
    let mut seen = VecSet::new();
    numbers.retain(|number| seen.insert(*number));
    let ids: Vec<String> = numbers.iter().map(|number| entry_id(driver, stream, *number)).collect();
    let consumer = name('c', consumer);

    let mut claimed = xclaim(driver, stream, group, &consumer, &ids)?;
    sort(&mut claimed);
    trace::message(
        group_label(stream, group),
        &consumer,
        format_args!("xclaim: {claimed:?}"),
    );
    Some(claimed)
}

/// Returns the name of a group in diagrams.
fn group_label(stream: Slot, group: Slot) -> String {
    format!("{}/{}", name('x', stream), name('g', group))
}

/// Returns the result of `xinfo_group`, or `None` on error.
fn xinfo_group(driver: &mut Driver, stream: Slot, group: Slot) -> Option<ConsumerGroup> {
    let server = server(driver)?;
    let stream = name('x', stream);
    let group = name('g', group);
    driver.runtime.block_on(server.xinfo_group(&stream, &group)).ok()
}

/// Returns the sorted numbers of each consumer's pending entries, omitting consumers that have
/// none.
pub(super) fn pending(driver: &mut Driver, stream: Slot, group: Slot) -> Option<Pending> {
    let info = xinfo_group(driver, stream, group)?;
    let known_ids = added_ids(driver, stream);

    let mut pending = Pending::new();
    for (consumer, pending_ids) in info.pending {
        let mut numbers = Vec::new();
        for id in &pending_ids {
            let index = known_ids.iter().position(|known_id| known_id == id);
            numbers.push(index.map_or(UNKNOWN_ENTRY, |index| index as u32));
        }

        sort(&mut numbers);
        if !numbers.is_empty() {
            pending.insert(consumer, numbers);
        }
    }
    Some(pending)
}

/// Returns the two numbers of a group's `last_delivered`, which may be in the short form `ms`.
pub(super) fn last_delivered(driver: &mut Driver, stream: Slot, group: Slot) -> Option<(u64, u64)> {
    let id = xinfo_group(driver, stream, group)?.last_delivered;
    match id.parse() {
        Ok(ms) => Some((ms, 0)),
        Err(_) => parse_id(&id),
    }
}

/// Counts the entries of the stream up to and including the group's `last_delivered`.
pub(super) fn delivered(driver: &mut Driver, stream: Slot, group: Slot) -> Option<u32> {
    let last_id = last_delivered(driver, stream, group)?;
    let ids = added_ids(driver, stream).iter().filter_map(|id| parse_id(id));
    Some(ids.filter(|id| *id <= last_id).count() as u32)
}

/// Returns the names of the stream and of the group, as `xinfo_group` gives them.
pub(super) fn described(driver: &mut Driver, stream: Slot, group: Slot) -> Option<(String, String)> {
    let info = xinfo_group(driver, stream, group)?;
    Some((info.stream, info.name))
}

/// Converts the entries that a job received into their numbers. `None` stands for an error.
fn entries_outcome(driver: &mut Driver, entries: Option<Vec<StreamEntry>>) -> Outcome {
    Outcome::Entries(entries.map(|entries| entry_numbers(driver, entries)))
}

/// Returns a job that reads all new entries of group 0 for `consumer`.
pub(super) fn read_job(driver: &mut Driver, consumer: Slot) -> Option<Job> {
    let server = server(driver)?;
    let consumer = name('c', consumer);
    let read = async move || server.xreadgroup("g0", &consumer, "x0", None).await.ok();
    Some(Job::new(read, entries_outcome))
}

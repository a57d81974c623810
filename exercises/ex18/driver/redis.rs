//! Redis Streams: adding entries, and reading them without a group.

use super::job::Job;
use super::{Driver, messages};
use ex18::{RedisStreams, StreamEntry};
use ex18_protocol::{Outcome, ReadAfter, Slot, StreamId, name};
use runner::collections::{VecMap, VecSet, to_btree_map};
use runner::sorting::sort;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

/// The server, and the IDs that it has given out.
#[derive(Default)]
pub struct Redis {
    server: Option<Arc<RedisStreams>>,
    /// The IDs of each stream's entries, in the order in which they were added.
    ids: VecMap<Slot, Vec<String>>,
}

/// The field that holds an entry's number.
const NUMBER_FIELD: &str = "number";
/// Stands for the number of an entry whose ID or fields differ from those of every `xadd`.
pub(super) const UNKNOWN_ENTRY: u32 = u32::MAX;

/// Returns the server, which is created on first use.
pub(super) fn server(driver: &mut Driver) -> Option<Arc<RedisStreams>> {
    if driver.redis.server.is_none() {
        let creation = async { Arc::new(RedisStreams::new()) };
        driver.redis.server = Some(driver.runtime.block_on(creation));
    }
    driver.redis.server.clone()
}

/// Returns the IDs of the entries of `stream`, indexed by entry number.
pub(super) fn added_ids(driver: &Driver, stream: Slot) -> &[String] {
    driver.redis.ids.get(&stream).map_or(&[], Vec::as_slice)
}

/// Parses an ID of the form `ms-seq` into its two numbers.
pub(super) fn parse_id(id: &str) -> Option<(u64, u64)> {
    let (ms, seq) = id.split_once('-')?;
    Some((ms.parse().ok()?, seq.parse().ok()?))
}

/// Borrows each of `strings`, as the API takes them.
pub(super) fn as_strs(strings: &[String]) -> Vec<&str> {
    strings.iter().map(String::as_str).collect()
}

/// Returns the fields of the entry with this `number`.
pub(super) fn numbered_fields(number: usize) -> HashMap<String, String> {
    HashMap::from([(NUMBER_FIELD.to_owned(), number.to_string())])
}

/// Adds an entry, and records and returns its ID.
fn add_entry(driver: &mut Driver, stream: Slot, fields: HashMap<String, String>) -> Option<String> {
    let server = server(driver)?;
    let result: Result<String, _> = driver.runtime.block_on(server.xadd(&name('x', stream), fields));
    let id = result.ok()?;

    driver.redis.ids.entry(stream).or_default().push(id.clone());
    Some(id)
}

/// Adds the next numbered entry, and returns its ID.
fn add_next(driver: &mut Driver, stream: Slot) -> Option<String> {
    let number = added_ids(driver, stream).len();
    add_entry(driver, stream, numbered_fields(number))
}

/// Adds `count` entries, and returns whether all were accepted.
pub(super) fn add(driver: &mut Driver, stream: Slot, count: u16) -> bool {
    let mut are_all_accepted = true;
    for _ in 0..count {
        are_all_accepted &= add_next(driver, stream).is_some();
    }
    are_all_accepted
}

/// Adds `count` entries, and returns whether each ID is well formed and greater than the previous
/// ID.
pub(super) fn add_in_order(driver: &mut Driver, stream: Slot, count: u16) -> bool {
    let mut are_increasing = true;
    for _ in 0..count {
        let previous_id = added_ids(driver, stream).last().and_then(|id| parse_id(id));
        let new_id = add_next(driver, stream).and_then(|id| parse_id(&id));

        // `None` is less than every ID: the first entry passes, and a malformed ID fails.
        are_increasing &= new_id > previous_id;
    }
    are_increasing
}

/// Adds some entries, and returns whether their IDs start with the current time.
pub(super) fn add_dated(driver: &mut Driver, stream: Slot) -> bool {
    messages::follows_clock(&mut || {
        let id = add_next(driver, stream).unwrap_or_default();
        let (ms, _seq) = parse_id(&id).unwrap_or_default();
        ms
    })
}

pub(super) fn add_fields(driver: &mut Driver, stream: Slot, fields: BTreeMap<String, String>) -> bool {
    add_entry(driver, stream, fields.into_iter().collect()).is_some()
}

/// Calls `xread`, which returns the entries under the name of their stream. Returns `None` on
/// error.
pub(super) fn xread(
    driver: &mut Driver,
    names: &[String],
    ids: &[String],
    count: Option<usize>,
) -> Option<Vec<(String, Vec<StreamEntry>)>> {
    let server = server(driver)?;
    let names = as_strs(names);
    let ids = as_strs(ids);
    driver.runtime.block_on(server.xread(&names, &ids, count)).ok()
}

/// Returns the fields of each entry of `stream`.
pub(super) fn read_fields(driver: &mut Driver, stream: Slot) -> Vec<BTreeMap<String, String>> {
    let result = xread(driver, &[name('x', stream)], &["0".to_owned()], None);

    let mut fields = Vec::new();
    for (_name, entries) in result.unwrap_or_default() {
        for entry in entries {
            fields.push(to_btree_map(entry.fields));
        }
    }
    fields
}

/// Returns the text that a command takes for `id`. An entry of an empty stream gives `0`.
pub(super) fn id_text(driver: &Driver, stream: Slot, id: StreamId) -> String {
    let ids = added_ids(driver, stream);
    let last_id = ids.last().map_or("0", String::as_str);
    let id_of_entry = |number: u16| ids.get(usize::from(number)).map_or(last_id, String::as_str);

    match id {
        StreamId::Number(number) => number.to_string(),
        StreamId::Last => "$".to_owned(),
        StreamId::Entry(number) => id_of_entry(number).to_owned(),
    }
}

/// Returns the number in the fields of `entry`, if `xadd` gave the entry's ID to that number.
fn entry_number(driver: &Driver, entry: &StreamEntry) -> Option<u32> {
    let number: u32 = entry.fields.get(NUMBER_FIELD)?.parse().ok()?;
    for ids in driver.redis.ids.values() {
        if ids.get(number as usize) == Some(&entry.id) {
            return Some(number);
        }
    }
    None
}

/// Returns the number of each entry, or [`UNKNOWN_ENTRY`] for an entry that was never added.
pub(super) fn entry_numbers(driver: &Driver, entries: Vec<StreamEntry>) -> Vec<u32> {
    let mut numbers = Vec::new();
    for entry in &entries {
        numbers.push(entry_number(driver, entry).unwrap_or(UNKNOWN_ENTRY));
    }
    numbers
}

/// Returns the numbers of the entries that `xread` gives for one stream, or `None` on error.
pub(super) fn read(driver: &mut Driver, stream: Slot, after: StreamId, count: Option<usize>) -> Option<Vec<u32>> {
    let id = id_text(driver, stream, after);
    read_after_text(driver, stream, id, count)
}

/// Like [`read`], given the text of the ID.
fn read_after_text(driver: &mut Driver, stream: Slot, id: String, count: Option<usize>) -> Option<Vec<u32>> {
    let mut numbers = Vec::new();
    for (_name, entries) in xread(driver, &[name('x', stream)], &[id], count)? {
        numbers.extend(entry_numbers(driver, entries));
    }
    Some(numbers)
}

/// Returns the ID that has the milliseconds of `entry` in stream 0 and this `sequence` number, and
/// the numbers of the entries with greater IDs. Returns `None` if the stream has no such entry.
pub(super) fn near_id(driver: &Driver, entry: u16, sequence: Option<u64>) -> Option<(String, Vec<u32>)> {
    let ids = added_ids(driver, 0);
    let (ms, _) = parse_id(ids.get(usize::from(entry))?)?;

    let mut later = Vec::new();
    for (number, id) in (0..).zip(ids) {
        if parse_id(id) > Some((ms, sequence.unwrap_or(0))) {
            later.push(number);
        }
    }

    match sequence {
        Some(sequence) => Some((format!("{ms}-{sequence}"), later)),
        None => Some((ms.to_string(), later)),
    }
}

/// Reads stream 0 after the [`near_id`], if there is one.
pub(super) fn read_near(driver: &mut Driver, entry: u16, sequence: Option<u64>) -> Option<ReadAfter> {
    let (id, later) = near_id(driver, entry, sequence)?;
    Some(ReadAfter {
        later,
        returned: read_after_text(driver, 0, id, None),
    })
}

/// Reads each of `streams` after its ID, in one call. A repeated stream is passed once. Returns
/// each stream's name and entry numbers, sorted by name.
pub(super) fn read_several(
    driver: &mut Driver,
    streams: Vec<(Slot, StreamId)>,
    count: Option<usize>,
) -> Option<Vec<(String, Vec<u32>)>> {
    let mut seen = VecSet::new();
    let mut names = Vec::new();
    let mut ids = Vec::new();
    for (stream, after) in streams {
        if seen.insert(stream) {
            names.push(name('x', stream));
            ids.push(id_text(driver, stream, after));
        }
    }

    let mut result = Vec::new();
    for (name, entries) in xread(driver, &names, &ids, count)? {
        result.push((name, entry_numbers(driver, entries)));
    }
    sort(&mut result);
    Some(result)
}

/// Returns a job that adds the next entry to stream 0. The entry's number is reserved at once, and
/// its ID is recorded after the race.
pub(super) fn add_job(driver: &mut Driver) -> Option<Job> {
    let server = server(driver)?;
    let ids = driver.redis.ids.entry(0).or_default();
    let number = ids.len();
    ids.push(String::new());

    let fields = numbered_fields(number);
    let add = async move || server.xadd("x0", fields).await.ok();
    Some(Job::new(add, move |driver, id: Option<String>| {
        let is_ok = id.is_some();
        driver.redis.ids.entry(0).or_default()[number] = id.unwrap_or_default();
        Outcome::IsOk(is_ok)
    }))
}

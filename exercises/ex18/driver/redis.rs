//! The streams of Redis and their groups.

use super::job::Job;
use super::{Driver, messages};
use ex18::{ConsumerGroup, RedisStreams, StreamEntry};
use ex18_protocol::{Outcome, Pending, Slot, StreamId, name};
use runner::collections::{VecMap, VecSet, to_btree_map};
use runner::sorting::sort;
use runner::trace;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

/// The streams, and the ids of the entries of each, as they were added.
#[derive(Default)]
pub struct Redis {
    streams: Option<Arc<RedisStreams>>,
    ids: VecMap<Slot, Vec<String>>,
    /// Whether group 0 of stream 0 was created.
    has_first_group: bool,
}

/// The field that holds an entry's number.
const NUMBER: &str = "number";
/// A valid ID that no entry has.
const NEVER: &str = "1-1";

/// Creates the streams on first use.
fn connect(driver: &mut Driver) {
    if driver.redis.streams.is_none() {
        driver.redis.streams = Some(driver.runtime.block_on(async { Arc::new(RedisStreams::new()) }));
    }
}

/// An id as two numbers.
fn numbers(id: &str) -> Option<(u64, u64)> {
    let (ms, seq) = id.split_once('-')?;
    Some((ms.parse().ok()?, seq.parse().ok()?))
}

/// Adds an entry, and returns its id.
fn add_entry(driver: &mut Driver, x: Slot, fields: HashMap<String, String>) -> Option<String> {
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let id: Result<String, _> = driver.runtime.block_on(streams.xadd(&name('x', x), fields));
    let id = id.ok()?;
    driver.redis.ids.entry(x).or_default().push(id.clone());
    Some(id)
}

/// Adds the next entry, and returns its id and the one before.
fn add_next(driver: &mut Driver, x: Slot) -> Option<(String, Option<String>)> {
    let ids = driver.redis.ids.entry(x).or_default();
    let (number, before) = (ids.len().to_string(), ids.last().cloned());
    let id = add_entry(driver, x, HashMap::from([(NUMBER.to_owned(), number)]))?;
    Some((id, before))
}

pub(super) fn add(driver: &mut Driver, x: Slot, entries: u16) -> bool {
    (0..entries).fold(true, |accepted, _| add_next(driver, x).is_some() && accepted)
}

pub(super) fn add_in_order(driver: &mut Driver, x: Slot, entries: u16) -> bool {
    (0..entries).fold(true, |good, _| {
        let Some((id, before)) = add_next(driver, x) else {
            return false;
        };
        let larger = numbers(&id).is_some_and(|id| before.is_none_or(|before| Some(id) > numbers(&before)));
        larger && good
    })
}

pub(super) fn add_dated(driver: &mut Driver, x: Slot) -> bool {
    messages::follows_clock(|| {
        add_next(driver, x)
            .and_then(|(id, _)| numbers(&id))
            .map_or(0, |(ms, _)| ms)
    })
}

pub(super) fn add_fields(driver: &mut Driver, x: Slot, fields: BTreeMap<String, String>) -> bool {
    add_entry(driver, x, fields.into_iter().collect()).is_some()
}

/// Calls `xread`. Returns `None` on error.
fn xread(
    driver: &mut Driver,
    names: &[String],
    ids: &[String],
    count: Option<usize>,
) -> Option<Vec<(String, Vec<StreamEntry>)>> {
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let ids: Vec<&str> = ids.iter().map(String::as_str).collect();
    let found = driver.runtime.block_on(streams.xread(&names, &ids, count));
    found.ok()
}

pub(super) fn read_fields(driver: &mut Driver, x: Slot) -> Vec<BTreeMap<String, String>> {
    let found = xread(driver, &[name('x', x)], &["0".to_owned()], None);
    let entries = found.into_iter().flatten().flat_map(|(_, entries)| entries);
    entries.map(|entry| to_btree_map(entry.fields)).collect()
}

/// Returns a stream ID as the text that a command takes.
fn id_of(driver: &Driver, x: Slot, place: StreamId) -> String {
    let ids = driver.redis.ids.get(&x);
    let entry = |number: u8| {
        let ids = ids?;
        ids.get(usize::from(number)).or(ids.last())
    };
    match place {
        StreamId::Number(number) => number.to_string(),
        StreamId::Pair(ms, seq) => format!("{ms}-{seq}"),
        StreamId::EndOfMillisecond => {
            let last = ids.and_then(|ids| numbers(ids.last()?));
            format!("{}-{}", last.map_or(0, |(ms, _)| ms), u64::MAX)
        }
        StreamId::Last => "$".to_owned(),
        StreamId::Entry(number) => entry(number).map_or_else(|| "0".to_owned(), String::clone),
        StreamId::Before(number) => match entry(number).and_then(|id| numbers(id)) {
            Some((ms, 0)) => format!("{}-{}", ms.saturating_sub(1), u64::MAX),
            Some((ms, seq)) => format!("{ms}-{}", seq - 1),
            None => "0".to_owned(),
        },
    }
}

/// Returns the entries' numbers; `u32::MAX` marks an entry whose ID or fields differ from `xadd`'s.
fn entry_numbers(driver: &Driver, entries: Vec<StreamEntry>) -> Vec<u32> {
    let number = |entry: &StreamEntry| {
        let number: u32 = entry.fields.get(NUMBER)?.parse().ok()?;
        driver
            .redis
            .ids
            .values()
            .any(|ids| ids.get(number as usize) == Some(&entry.id))
            .then_some(number)
    };
    entries.iter().map(|entry| number(entry).unwrap_or(u32::MAX)).collect()
}

pub(super) fn read(driver: &mut Driver, x: Slot, after: StreamId, count: Option<usize>) -> Option<Vec<u32>> {
    let id = id_of(driver, x, after);
    let found = xread(driver, &[name('x', x)], &[id], count)?;
    Some(
        found
            .into_iter()
            .flat_map(|(_, entries)| entry_numbers(driver, entries))
            .collect(),
    )
}

pub(super) fn read_several(
    driver: &mut Driver,
    mut streams: Vec<(Slot, StreamId)>,
    count: Option<usize>,
) -> Option<Vec<(String, Vec<u32>)>> {
    let mut seen = VecSet::new();
    streams.retain(|(x, _)| seen.insert(*x));
    let names: Vec<String> = streams.iter().map(|(x, _)| name('x', *x)).collect();
    let ids: Vec<String> = streams.iter().map(|(x, place)| id_of(driver, *x, *place)).collect();
    let found = xread(driver, &names, &ids, count)?;
    let mut read: Vec<_> = found
        .into_iter()
        .map(|(name, entries)| (name, entry_numbers(driver, entries)))
        .collect();
    sort(&mut read);
    Some(read)
}

pub(super) fn read_raw_id(driver: &mut Driver, x: Slot, id: String) -> bool {
    xread(driver, &[name('x', x)], &[id], None).is_some()
}

pub(super) fn read_unbalanced(driver: &mut Driver, streams: u8, ids: u8) -> bool {
    let names: Vec<_> = (0..streams).map(|x| name('x', x)).collect();
    // Shrinking may reach a read of no stream, which is unspecified.
    streams == ids || xread(driver, &names, &vec!["0".to_owned(); ids.into()], None).is_some()
}

pub(super) fn short_ids_agree(driver: &mut Driver, x: Slot) -> bool {
    let ids = driver.redis.ids.get(&x).into_iter().flatten().rev().take(5);
    let times: Vec<_> = ids.filter_map(|id| numbers(id)).collect();
    times
        .into_iter()
        .all(|(ms, _)| read(driver, x, StreamId::Number(ms), None) == read(driver, x, StreamId::Pair(ms, 0), None))
}

fn create_group(driver: &mut Driver, x: Slot, group: &str, start: &str) -> Option<bool> {
    driver.redis.ids.get(&x).filter(|ids| !ids.is_empty())?;
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let stream = name('x', x);
    Some(
        driver
            .runtime
            .block_on(streams.xgroup_create(&stream, group, start))
            .is_ok(),
    )
}

pub(super) fn group(driver: &mut Driver, x: Slot, g: Slot, start: StreamId) -> Option<bool> {
    let start = id_of(driver, x, start);
    let created = create_group(driver, x, &name('g', g), &start)?;
    driver.redis.has_first_group |= created && (x, g) == (0, 0);
    Some(created)
}

pub(super) fn group_raw_id(driver: &mut Driver, x: Slot, start: String) -> Option<bool> {
    create_group(driver, x, "nonsense", &start)
}

pub(super) fn group_read(
    driver: &mut Driver,
    x: Slot,
    g: Slot,
    consumer: Slot,
    count: Option<usize>,
) -> Option<Vec<u32>> {
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let (stream, group, consumer) = (name('x', x), name('g', g), name('c', consumer));
    let read = streams.xreadgroup(&group, &consumer, &stream, count);
    let entries = entry_numbers(driver, driver.runtime.block_on(read).ok()?);
    trace::message(
        format_args!("{stream}/{group}"),
        &consumer,
        format_args!("Deliver {entries:?}"),
    );
    Some(entries)
}

pub(super) fn group_read_all(driver: &mut Driver, x: Slot, g: Slot) -> Vec<u32> {
    let (mut all, added) = (Vec::new(), driver.redis.ids.get(&x).map_or(0, Vec::len));
    while all.len() <= added {
        match group_read(driver, x, g, 0, None) {
            Some(entries) if !entries.is_empty() => all.extend(entries),
            _ => break,
        }
    }
    all
}

pub(super) fn group_claim_all(driver: &Driver, x: Slot, g: Slot) -> Vec<u32> {
    let (Some(streams), Some(ids)) = (&driver.redis.streams, driver.redis.ids.get(&x)) else {
        return Vec::new();
    };
    let (stream, group) = (name('x', x), name('g', g));
    let claim = |id: &String| {
        driver
            .runtime
            .block_on(streams.xclaim(&stream, &group, "c9", &[id.as_str()]))
            .ok()
    };
    entry_numbers(driver, ids.iter().filter_map(claim).flatten().collect())
}

/// The ids of entries, by their numbers.
fn ids_of(driver: &Driver, x: Slot, entries: &[u8]) -> Vec<String> {
    let ids = driver.redis.ids.get(&x);
    let id = |number: &u8| ids.and_then(|ids| ids.get(usize::from(*number)));
    let ids = entries.iter().map(|number| id(number).map_or(NEVER, String::as_str));
    ids.map(str::to_owned).collect()
}

pub(super) fn group_ack(driver: &mut Driver, x: Slot, g: Slot, entries: Vec<u8>) -> Option<usize> {
    let ids = ids_of(driver, x, &entries);
    let ids: Vec<&str> = ids.iter().map(String::as_str).collect();
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let (stream, group) = (name('x', x), name('g', g));
    let acknowledged: Result<usize, _> = driver.runtime.block_on(streams.xack(&stream, &group, &ids));
    trace::local(format_args!("{stream}/{group}"), format_args!("xack {entries:?}"));
    acknowledged.ok()
}

pub(super) fn group_claim(
    driver: &mut Driver,
    x: Slot,
    g: Slot,
    consumer: Slot,
    mut entries: Vec<u8>,
) -> Option<Vec<u32>> {
    let mut seen = VecSet::new();
    entries.retain(|entry| seen.insert(*entry));
    let ids = ids_of(driver, x, &entries);
    let ids: Vec<&str> = ids.iter().map(String::as_str).collect();
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let (stream, group, consumer) = (name('x', x), name('g', g), name('c', consumer));
    let claimed = driver
        .runtime
        .block_on(streams.xclaim(&stream, &group, &consumer, &ids));
    let mut claimed = entry_numbers(driver, claimed.ok()?);
    sort(&mut claimed);
    trace::message(
        format_args!("{stream}/{group}"),
        &consumer,
        format_args!("Claim {claimed:?}"),
    );
    Some(claimed)
}

pub(super) fn ack_invalid(driver: &mut Driver, entry: u8, invalid: String) -> bool {
    // The statement leaves open whether an unknown group or an invalid ID is noticed first.
    if !driver.redis.has_first_group {
        return false;
    }
    let id = ids_of(driver, 0, &[entry]).remove(0);
    let ids = [id.as_str(), &invalid];
    let streams = driver.redis.streams.as_ref();
    streams.is_some_and(|streams| driver.runtime.block_on(streams.xack("x0", "g0", &ids)).is_ok())
}

pub(super) fn claim_invalid(driver: &mut Driver, entry: u8, invalid: String) -> bool {
    let id = ids_of(driver, 0, &[entry]).remove(0);
    let ids = [id.as_str(), &invalid];
    let streams = driver.redis.streams.as_ref();
    streams.is_some_and(|streams| {
        driver
            .runtime
            .block_on(streams.xclaim("x0", "g0", "other", &ids))
            .is_ok()
    })
}

fn info(driver: &mut Driver, x: Slot, g: Slot) -> Option<ConsumerGroup> {
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    let (stream, group) = (name('x', x), name('g', g));
    driver.runtime.block_on(streams.xinfo_group(&stream, &group)).ok()
}

pub(super) fn pending(driver: &mut Driver, x: Slot, g: Slot) -> Option<Pending> {
    let info = info(driver, x, g)?;
    let ids = driver.redis.ids.get(&x);
    let number = |id: &String| ids.and_then(|ids| ids.iter().position(|known| known == id));
    let mut pending = Pending::new();
    for (consumer, ids) in info.pending {
        let mut entries: Vec<u32> = ids
            .iter()
            .map(|id| number(id).map_or(u32::MAX, |at| at as u32))
            .collect();
        sort(&mut entries);
        if !entries.is_empty() {
            pending.insert(consumer, entries);
        }
    }
    Some(pending)
}

pub(super) fn last_delivered(driver: &mut Driver, x: Slot, g: Slot) -> Option<(u64, u64)> {
    let last = info(driver, x, g)?.last_delivered;
    numbers(&last).or_else(|| Some((last.parse().ok()?, 0)))
}

pub(super) fn delivered(driver: &mut Driver, x: Slot, g: Slot) -> Option<u32> {
    let last = last_delivered(driver, x, g)?;
    let ids = driver.redis.ids.get(&x)?;
    let up_to = ids.iter().filter(|id| numbers(id).is_some_and(|id| id <= last));
    Some(up_to.count() as u32)
}

pub(super) fn described(driver: &mut Driver, x: Slot, g: Slot) -> Option<(String, String)> {
    let info = info(driver, x, g)?;
    Some((info.stream, info.name))
}

fn streams(driver: &mut Driver) -> Option<Arc<RedisStreams>> {
    connect(driver);
    driver.redis.streams.clone()
}

pub(super) fn add_job(driver: &mut Driver) -> Option<Job> {
    let (streams, ids) = (streams(driver)?, driver.redis.ids.entry(0).or_default());
    let number = ids.len();
    ids.push(String::new());
    let fields = HashMap::from([(NUMBER.to_owned(), number.to_string())]);
    let add = async move || streams.xadd("x0", fields).await.ok();
    Some(Job::new(add, move |driver, id: Option<String>| {
        let is_ok = id.is_some();
        driver.redis.ids.entry(0).or_default()[number] = id.unwrap_or_default();
        Outcome::IsOk(is_ok)
    }))
}

pub(super) fn group_job(driver: &mut Driver) -> Option<Job> {
    let streams = streams(driver)?;
    Some(Job::plain(async move || {
        Outcome::IsOk(streams.xgroup_create("x0", "g0", "0").await.is_ok())
    }))
}

fn entries_outcome(driver: &mut Driver, entries: Option<Vec<StreamEntry>>) -> Outcome {
    Outcome::Entries(entries.map(|entries| entry_numbers(driver, entries)))
}

pub(super) fn read_job(driver: &mut Driver, consumer: Slot) -> Option<Job> {
    let (streams, consumer) = (streams(driver)?, name('c', consumer));
    let read = async move || streams.xreadgroup("g0", &consumer, "x0", None).await.ok();
    Some(Job::new(read, entries_outcome))
}

pub(super) fn ack_job(driver: &mut Driver) -> Option<Job> {
    let (streams, id) = (streams(driver)?, ids_of(driver, 0, &[0]).pop()?);
    Some(Job::plain(async move || {
        Outcome::Count(streams.xack("x0", "g0", &[id.as_str()]).await.ok())
    }))
}

pub(super) fn claim_job(driver: &mut Driver, consumer: Slot) -> Option<Job> {
    let (streams, id, consumer) = (streams(driver)?, ids_of(driver, 0, &[0]).pop()?, name('c', consumer));
    let claim = async move || streams.xclaim("x0", "g0", &consumer, &[id.as_str()]).await.ok();
    Some(Job::new(claim, entries_outcome))
}

/// Returns the number of the first entry of a burst that a group does not receive. A refusal ends the
/// burst.
pub(super) fn burst(driver: &mut Driver, entries: u32) -> Option<u32> {
    connect(driver);
    let streams = driver.redis.streams.as_ref()?;
    driver.runtime.block_on(async {
        let mut ids: Vec<String> = Vec::new();
        for number in 0..entries {
            let fields = HashMap::from([(NUMBER.to_owned(), number.to_string())]);
            let Ok(id) = streams.xadd("x0", fields).await else {
                break;
            };
            ids.push(id);
        }

        streams.xgroup_create("x0", "g0", "0").await.ok()?;
        let mut batch = Vec::<StreamEntry>::new().into_iter();
        for (number, id) in (0..).zip(&ids) {
            if batch.as_slice().is_empty() {
                let read: Vec<StreamEntry> = streams.xreadgroup("g0", "c0", "x0", None).await.ok()?;
                batch = read.into_iter();
            }
            if batch.next().is_none_or(|entry| entry.id != *id) {
                return Some(number);
            }
        }
        None
    })
}

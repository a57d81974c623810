//! Redis Streams. One sequence of ids for all streams, entries in vectors, what is pending by consumer.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Mutex;

use crate::message::millis;

/// What goes wrong.
#[derive(Debug)]
pub struct RedisError(pub String);

/// An entry.
#[derive(Clone, Debug)]
pub struct StreamEntry {
    /// Its id.
    pub id: String,
    /// Its fields.
    pub fields: HashMap<String, String>,
}

/// A group.
#[derive(Clone, Debug)]
pub struct ConsumerGroup {
    /// Its name.
    pub name: String,
    /// Its stream.
    pub stream: String,
    /// Where it is.
    pub last_delivered: String,
    /// What is not acknowledged.
    pub pending: HashMap<String, Vec<String>>,
}

type Id = (u64, u64);

#[derive(Default)]
struct Group {
    last: Id,
    pending: BTreeMap<String, BTreeSet<Id>>,
}

#[derive(Default)]
struct Stream {
    entries: Vec<(Id, StreamEntry)>,
    groups: HashMap<String, Group>,
}

#[derive(Default)]
struct State {
    last: Id,
    streams: HashMap<String, Stream>,
}

/// The streams.
#[derive(Default)]
pub struct RedisStreams {
    state: Mutex<State>,
}

fn parse(text: &str) -> Result<Id, RedisError> {
    let wrong = || RedisError(format!("invalid stream id {text}"));
    let mut parts = text.split('-').map(|part| part.parse::<u64>().map_err(|_| wrong()));
    let ms = parts.next().ok_or_else(wrong)??;
    let seq = parts.next().unwrap_or(Ok(0))?;
    if parts.next().is_some() { Err(wrong()) } else { Ok((ms, seq)) }
}

impl Stream {
    fn place(&self, text: &str) -> Result<Id, RedisError> {
        match text {
            "$" => Ok(self.entries.last().map_or((0, 0), |(id, _)| *id)),
            text => parse(text),
        }
    }

    fn behind(&self, id: Id, count: Option<usize>) -> &[(Id, StreamEntry)] {
        let start = self.entries.partition_point(|(other, _)| *other <= id);
        let rest = &self.entries[start..];
        &rest[..count.unwrap_or(rest.len()).min(rest.len())]
    }
}

impl State {
    fn group(&mut self, stream: &str, group: &str) -> Result<(&Vec<(Id, StreamEntry)>, &mut Group), RedisError> {
        let found = self.streams.get_mut(stream);
        let found = found.and_then(|stream| Some((&stream.entries, stream.groups.get_mut(group)?)));
        found.ok_or_else(|| RedisError(format!("NOGROUP {stream}/{group}")))
    }
}

impl RedisStreams {
    /// None.
    pub fn new() -> Self {
        Self::default()
    }

    /// XADD.
    pub async fn xadd(&self, stream: &str, fields: HashMap<String, String>) -> Result<String, RedisError> {
        let mut state = self.state.lock().unwrap();
        state.last = state.last.max((millis(), 0));
        state.last.1 += 1;
        let number = state.last;
        let id = format!("{}-{}", number.0, number.1);
        let entry = StreamEntry { id: id.clone(), fields };
        state.streams.entry(stream.into()).or_default().entries.push((number, entry));
        Ok(id)
    }

    /// XREAD.
    pub async fn xread(
        &self,
        streams: &[&str],
        ids: &[&str],
        count: Option<usize>,
    ) -> Result<Vec<(String, Vec<StreamEntry>)>, RedisError> {
        if streams.len() != ids.len() {
            return Err(RedisError("unbalanced".into()));
        }
        let state = self.state.lock().unwrap();
        let nothing = Stream::default();
        let mut read = Vec::new();
        for (name, id) in streams.iter().zip(ids) {
            let stream = state.streams.get(*name).unwrap_or(&nothing);
            let entries = stream.behind(stream.place(id)?, count);
            if !entries.is_empty() {
                read.push((name.to_string(), entries.iter().map(|(_, entry)| entry.clone()).collect()));
            }
        }
        Ok(read)
    }

    /// XGROUP CREATE MKSTREAM.
    pub async fn xgroup_create(&self, stream: &str, group: &str, start_id: &str) -> Result<(), RedisError> {
        let mut state = self.state.lock().unwrap();
        let stream = state.streams.entry(stream.into()).or_default();
        let last = stream.place(start_id)?;
        if stream.groups.contains_key(group) {
            return Err(RedisError(format!("BUSYGROUP {group}")));
        }
        stream.groups.insert(group.into(), Group { last, pending: BTreeMap::new() });
        Ok(())
    }

    /// XREADGROUP.
    pub async fn xreadgroup(
        &self,
        group: &str,
        consumer: &str,
        stream: &str,
        count: Option<usize>,
    ) -> Result<Vec<StreamEntry>, RedisError> {
        let mut state = self.state.lock().unwrap();
        let (entries, group) = state.group(stream, group)?;
        let start = entries.partition_point(|(id, _)| *id <= group.last);
        let mine = group.pending.entry(consumer.into()).or_default();
        let mut delivered = Vec::new();
        for (id, entry) in entries[start..].iter().take(count.unwrap_or(usize::MAX)) {
            group.last = *id;
            mine.insert(*id);
            delivered.push(entry.clone());
        }
        Ok(delivered)
    }

    /// XACK.
    pub async fn xack(&self, stream: &str, group: &str, ids: &[&str]) -> Result<usize, RedisError> {
        let mut state = self.state.lock().unwrap();
        let Ok((_, group)) = state.group(stream, group) else {
            return Ok(0);
        };
        let mut count = 0;
        for id in ids.iter().map(|id| parse(id)).collect::<Result<Vec<_>, _>>()? {
            count += group.pending.values_mut().filter_map(|mine| mine.remove(&id).then_some(())).count();
        }
        Ok(count)
    }

    /// XCLAIM.
    pub async fn xclaim(
        &self,
        stream: &str,
        group: &str,
        consumer: &str,
        ids: &[&str],
    ) -> Result<Vec<StreamEntry>, RedisError> {
        let mut state = self.state.lock().unwrap();
        let (entries, group) = state.group(stream, group)?;
        let mut claimed = Vec::new();
        for id in ids.iter().map(|id| parse(id)).collect::<Result<Vec<_>, _>>()? {
            if group.pending.values_mut().any(|theirs| theirs.remove(&id)) {
                group.pending.entry(consumer.into()).or_default().insert(id);
                let at = entries.binary_search_by_key(&id, |(id, _)| *id);
                claimed.extend(at.ok().map(|at| entries[at].1.clone()));
            }
        }
        Ok(claimed)
    }

    /// XINFO.
    pub async fn xinfo_group(&self, stream: &str, group: &str) -> Result<ConsumerGroup, RedisError> {
        let mut state = self.state.lock().unwrap();
        let (_, found) = state.group(stream, group)?;
        let text = |(ms, seq): &Id| format!("{ms}-{seq}");
        let pending = found.pending.iter().map(|(name, ids)| (name.clone(), ids.iter().map(text).collect()));
        Ok(ConsumerGroup {
            name: group.into(),
            stream: stream.into(),
            last_delivered: text(&found.last),
            pending: pending.collect(),
        })
    }
}

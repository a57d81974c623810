//! Redis Streams: logs with increasing entry IDs, and consumer groups that track pending entries.

mod entry_id;
mod group;
mod stream;

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use entry_id::EntryId;
pub use group::ConsumerGroup;
use group::Group;
pub use stream::StreamEntry;
use stream::{Entries, Stream};

use crate::RedisError;
use crate::message::now_millis;

/// A set of streams.
#[derive(Debug, Default)]
pub struct RedisStreams {
    streams: Mutex<HashMap<String, Stream>>,
}

impl RedisStreams {
    /// Creates an empty set of streams.
    pub fn new() -> Self {
        Self::default()
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Stream>> {
        self.streams.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `XADD stream *`: adds an entry and returns its id. A stream that does not exist is created.
    pub async fn xadd(&self, stream: &str, fields: HashMap<String, String>) -> Result<String, RedisError> {
        let mut streams = self.lock();
        let stream = streams.entry(stream.to_owned()).or_default();
        Ok(stream.entries.add(now_millis(), fields).to_string())
    }

    /// `XREAD COUNT count STREAMS streams ids`: returns up to `count` entries after the given ID
    /// from each stream. Streams with no such entries are omitted.
    pub async fn xread(
        &self,
        streams: &[&str],
        ids: &[&str],
        count: Option<usize>,
    ) -> Result<Vec<(String, Vec<StreamEntry>)>, RedisError> {
        if streams.len() != ids.len() {
            return Err(RedisError("an id is needed for each stream".to_owned()));
        }
        let known = self.lock();
        let mut read = Vec::new();
        for (&name, id) in streams.iter().zip(ids) {
            let entries = known.get(name).map(|stream| &stream.entries);
            let after = EntryId::parse_or_last(id, entries.map_or(EntryId::ZERO, Entries::last))?;
            let behind = entries.into_iter().flat_map(|entries| entries.after(after, count));
            let found: Vec<StreamEntry> = behind.map(|(_, entry)| entry).collect();
            if !found.is_empty() {
                read.push((name.to_owned(), found));
            }
        }
        Ok(read)
    }

    /// `XGROUP CREATE stream group start_id`: creates a group that starts reading after `start_id`.
    pub async fn xgroup_create(&self, stream: &str, group: &str, start_id: &str) -> Result<(), RedisError> {
        let mut streams = self.lock();
        let stream = streams
            .get_mut(stream)
            .ok_or_else(|| RedisError(format!("no stream `{stream}`")))?;
        let start = EntryId::parse_or_last(start_id, stream.entries.last())?;
        if stream.groups.contains_key(group) {
            return Err(RedisError(format!("BUSYGROUP group `{group}` exists")));
        }
        stream.groups.insert(group.to_owned(), Group::new(start));
        Ok(())
    }

    /// `XREADGROUP GROUP group consumer COUNT count STREAMS stream >`: returns entries not yet
    /// delivered to the group. They stay pending for `consumer` until acknowledged.
    pub async fn xreadgroup(
        &self,
        group: &str,
        consumer: &str,
        stream: &str,
        count: Option<usize>,
    ) -> Result<Vec<StreamEntry>, RedisError> {
        let mut streams = self.lock();
        let (entries, group) = Stream::with_group(&mut streams, stream, group)?;
        let mut delivered = Vec::new();
        for (id, entry) in entries.after(group.last_delivered, count) {
            group.deliver(id, consumer);
            delivered.push(entry);
        }
        Ok(delivered)
    }

    /// `XACK stream group ids`: acknowledges the entries and returns how many were pending.
    pub async fn xack(&self, stream: &str, group: &str, ids: &[&str]) -> Result<usize, RedisError> {
        let mut streams = self.lock();
        let Ok((_, group)) = Stream::with_group(&mut streams, stream, group) else {
            return Ok(0);
        };
        let mut acknowledged = 0;
        for id in EntryId::parse_all(ids)? {
            acknowledged += usize::from(group.acknowledge(id));
        }
        Ok(acknowledged)
    }

    /// `XCLAIM stream group consumer 0 ids`: transfers the given pending entries to `consumer` and
    /// returns them.
    pub async fn xclaim(
        &self,
        stream: &str,
        group: &str,
        consumer: &str,
        ids: &[&str],
    ) -> Result<Vec<StreamEntry>, RedisError> {
        let mut streams = self.lock();
        let (entries, group) = Stream::with_group(&mut streams, stream, group)?;
        let mut claimed = Vec::new();
        for id in EntryId::parse_all(ids)? {
            if group.claim(id, consumer) {
                claimed.extend(entries.get(id));
            }
        }
        Ok(claimed)
    }

    /// Combines `XINFO GROUPS` and `XPENDING`: returns the group's last delivered ID and each
    /// consumer's pending entries.
    pub async fn xinfo_group(&self, stream: &str, group: &str) -> Result<ConsumerGroup, RedisError> {
        let mut streams = self.lock();
        let (_, state) = Stream::with_group(&mut streams, stream, group)?;
        Ok(state.describe(stream, group))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `XACK` and `XCLAIM` of Redis 8.8.0, followed by `XPENDING`.
    #[tokio::test]
    async fn a_command_with_an_invalid_id_changes_nothing() {
        let redis = RedisStreams::new();
        let id = redis.xadd("s", HashMap::new()).await.unwrap();
        redis.xgroup_create("s", "g", "0").await.unwrap();
        redis.xreadgroup("g", "first", "s", None).await.unwrap();
        assert!(redis.xclaim("s", "g", "second", &[&id, "abc"]).await.is_err());
        assert!(redis.xack("s", "g", &[&id, "abc"]).await.is_err());
        assert_eq!(redis.xinfo_group("s", "g").await.unwrap().pending["first"], [id]);
    }
}

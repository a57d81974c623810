//! One stream: its entries in the order of their ids, and its groups.

use std::collections::{BTreeMap, HashMap};
use std::ops::Bound::{Excluded, Unbounded};

use super::entry_id::EntryId;
use super::group::Group;
use crate::RedisError;

/// An entry of a stream.
#[derive(Clone, Debug)]
pub struct StreamEntry {
    /// The ID as `ms-seq`, greater than all earlier IDs in the stream.
    pub id: String,
    /// The entry's field names and values.
    pub fields: HashMap<String, String>,
}

/// A stream and the groups that read it.
#[derive(Debug, Default)]
pub(super) struct Stream {
    pub(super) entries: Entries,
    pub(super) groups: HashMap<String, Group>,
}

impl Stream {
    /// Borrows a stream's entries and, mutably, one of its groups. Fails if either is missing.
    pub(super) fn with_group<'s>(
        streams: &'s mut HashMap<String, Self>,
        stream: &str,
        group: &str,
    ) -> Result<(&'s Entries, &'s mut Group), RedisError> {
        let refusal = || RedisError(format!("NOGROUP no group `{group}` of stream `{stream}`"));
        let stream = streams.get_mut(stream).ok_or_else(refusal)?;
        let group = stream.groups.get_mut(group).ok_or_else(refusal)?;
        Ok((&stream.entries, group))
    }
}

/// The entries of a stream, ordered by ID.
#[derive(Debug, Default)]
pub(super) struct Entries(BTreeMap<EntryId, HashMap<String, String>>);

impl Entries {
    /// The last id; zero if there are no entries.
    pub(super) fn last(&self) -> EntryId {
        self.0.last_key_value().map_or(EntryId::ZERO, |(id, _)| *id)
    }

    /// Appends an entry and returns its ID.
    pub(super) fn add(&mut self, now: u64, fields: HashMap<String, String>) -> EntryId {
        let id = self.last().following(now);
        self.0.insert(id, fields);
        id
    }

    /// Returns up to `count` entries with IDs greater than `id`.
    pub(super) fn after(&self, id: EntryId, count: Option<usize>) -> impl Iterator<Item = (EntryId, StreamEntry)> {
        let behind = self.0.range((Excluded(id), Unbounded));
        behind
            .take(count.unwrap_or(usize::MAX))
            .map(|(id, fields)| (*id, entry(*id, fields)))
    }

    /// Looks up an entry by ID.
    pub(super) fn get(&self, id: EntryId) -> Option<StreamEntry> {
        self.0.get(&id).map(|fields| entry(id, fields))
    }
}

fn entry(id: EntryId, fields: &HashMap<String, String>) -> StreamEntry {
    StreamEntry {
        id: id.to_string(),
        fields: fields.clone(),
    }
}

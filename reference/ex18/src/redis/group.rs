//! Consumer groups of a stream.

use std::collections::{BTreeMap, HashMap};

use super::entry_id::EntryId;

/// A snapshot of a consumer group's state.
#[derive(Clone, Debug)]
pub struct ConsumerGroup {
    /// The group name.
    pub name: String,
    /// The stream that it reads.
    pub stream: String,
    /// The ID of the last delivered entry, or the start ID if none was delivered.
    pub last_delivered: String,
    /// The ids that are pending for each consumer.
    pub pending: HashMap<String, Vec<String>>,
}

/// The internal state of a consumer group.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) last_delivered: EntryId,
    /// The consumer that owns each pending entry.
    pending: BTreeMap<EntryId, String>,
}

impl Group {
    /// Creates a group that starts reading after `start`.
    pub(super) fn new(start: EntryId) -> Self {
        Self {
            last_delivered: start,
            pending: BTreeMap::new(),
        }
    }

    /// Records an entry as delivered and pending for `consumer`.
    pub(super) fn deliver(&mut self, id: EntryId, consumer: &str) {
        self.last_delivered = id;
        self.pending.insert(id, consumer.to_owned());
    }

    /// Removes an entry from the pending list. Returns whether it was pending.
    pub(super) fn acknowledge(&mut self, id: EntryId) -> bool {
        self.pending.remove(&id).is_some()
    }

    /// Transfers a pending entry to `consumer`. Returns `false` if it is not pending.
    pub(super) fn claim(&mut self, id: EntryId, consumer: &str) -> bool {
        let owner = self.pending.get_mut(&id);
        owner.map(|owner| consumer.clone_into(owner)).is_some()
    }

    pub(super) fn describe(&self, stream: &str, name: &str) -> ConsumerGroup {
        let mut pending = HashMap::<String, Vec<String>>::new();
        for (id, consumer) in &self.pending {
            pending.entry(consumer.clone()).or_default().push(id.to_string());
        }
        ConsumerGroup {
            name: name.to_owned(),
            stream: stream.to_owned(),
            last_delivered: self.last_delivered.to_string(),
            pending,
        }
    }
}

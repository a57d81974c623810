//! Broker state: topic logs and consumer group offsets.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::Notify;

use super::group::{Group, GroupKey, MemberId, Start};
use crate::Message;

/// A handle on the topics of a producer. Clones are handles on the same topics.
#[derive(Clone, Debug, Default)]
pub struct Topics {
    state: Arc<Mutex<State>>,
    /// Notified when a message is sent or partition assignments change.
    pub(super) changed: Arc<Notify>,
}

impl Topics {
    /// Locks the state. Do not hold the guard across an `.await`. Poisoning is ignored because a
    /// panic cannot leave the state inconsistent.
    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// All topics and groups.
#[derive(Debug, Default)]
pub(super) struct State {
    topics: HashMap<String, Topic>,
    groups: HashMap<GroupKey, Group>,
    members: MemberId,
}

/// A topic's logs: the message at index `n` of a partition has offset `n`.
#[derive(Debug)]
struct Topic {
    partitions: Vec<Vec<Message>>,
    /// The partition last used for a message without a key.
    turn: usize,
}

impl Topic {
    fn new(partitions: u32) -> Self {
        let partitions = (0..partitions).map(|_| Vec::new()).collect();
        Self { partitions, turn: 0 }
    }

    /// Picks a partition by hashing the key, or round-robin if there is no key.
    fn choose(&mut self, key: Option<&str>) -> usize {
        let partitions = self.partitions.len();
        match key {
            Some(key) => (hash(key) % partitions as u64) as usize,
            None => {
                self.turn = (self.turn + 1) % partitions;
                self.turn
            }
        }
    }
}

impl State {
    /// Creates a topic. Returns `false` if it already exists.
    pub(super) fn create(&mut self, topic: &str, partitions: u32) -> bool {
        let is_new = !self.topics.contains_key(topic);
        if is_new {
            self.topics.insert(topic.to_owned(), Topic::new(partitions));
        }
        is_new
    }

    /// Appends a message and returns its partition and offset. A missing topic is created with one
    /// partition.
    pub(super) fn append(&mut self, mut message: Message) -> (u32, u64) {
        let topic = (self.topics.entry(message.topic.clone())).or_insert_with(|| Topic::new(1));
        let partition = topic.choose(message.key.as_deref());
        let log = &mut topic.partitions[partition];
        (message.partition, message.offset) = (partition as u32, log.len() as u64);
        let place = (message.partition, message.offset);
        log.push(message);
        place
    }

    /// Allocates a consumer ID.
    pub(super) fn enrol(&mut self) -> MemberId {
        self.members += 1;
        self.members
    }

    /// Adds a consumer to a group, or replaces its subscriptions if it is already a member.
    ///
    /// `start` applies to existing topics for which the group has no offsets. Topics created later
    /// are read from offset 0.
    pub(super) fn join(&mut self, key: &GroupKey, member: MemberId, topics: Vec<String>, start: Start) {
        let group = self.groups.entry(key.clone()).or_default();
        for name in &topics {
            if let Some(topic) = self.topics.get(name) {
                let ends = topic.partitions.iter().map(|log| log.len() as u64);
                group.begin(name, ends, start);
            }
        }
        group.join(member, topics);
    }

    /// Removes a consumer from its group. A named group keeps its offsets.
    pub(super) fn leave(&mut self, key: &GroupKey, member: MemberId) {
        match key {
            GroupKey::Alone(_) => {
                self.groups.remove(key);
            }
            GroupKey::Named(_) => {
                if let Some(group) = self.groups.get_mut(key) {
                    group.leave(member);
                }
            }
        }
    }

    /// Consumes the next message for a member, if any. Its partitions are checked round-robin from
    /// index `turn`, so that a busy partition cannot starve the others.
    pub(super) fn take(&mut self, key: &GroupKey, member: MemberId, turn: &mut usize) -> Option<Message> {
        let group = self.groups.get_mut(key)?;
        let topics = &self.topics;
        let owned = group.owned_by(member, |name| topics.get(name).map(|topic| topic.partitions.len()));
        for at in (0..owned.len()).map(|step| (*turn + step) % owned.len()) {
            let (name, partition) = &owned[at];
            let log = &topics[name].partitions[*partition];
            let position = group.position(name, *partition);
            if let Some(message) = log.get(*position as usize) {
                *position += 1;
                *turn = at + 1;
                return Some(message.clone());
            }
        }
        None
    }
}

/// Hashes with FNV-1a, which unlike `RandomState` gives the same result in every process.
fn hash(key: &str) -> u64 {
    key.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

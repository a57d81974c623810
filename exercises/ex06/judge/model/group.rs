//! A group: its members, and the states of its messages.

use std::collections::{BTreeMap, BTreeSet};

use ex06_protocol::{Place, Semantics, Slot};

use super::state::State;
use super::{Logs, is_in_topic};

/// A message that the driver counts as held. The order is that of the driver.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Held {
    pub place: Place,
    /// The offset that the delivery showed.
    pub offset: u64,
    /// The index of the message in the log of its partition.
    pub index: usize,
}

pub(super) struct Member {
    pub semantics: Semantics,
    pub topics: BTreeSet<String>,
    /// The member's topics that were deleted since it joined. If such a topic is recreated, the
    /// member may or may not read it.
    pub deleted_topics: BTreeSet<String>,
    pub held: BTreeSet<Held>,
    pub has_polled: bool,
}

impl Member {
    /// Returns whether a correct broker may deliver messages of `topic` to the member.
    pub fn may_read(&self, topic: &str) -> bool {
        self.topics.contains(topic) || self.deleted_topics.contains(topic)
    }
}

#[derive(Default)]
pub(super) struct Group {
    /// Whether any consumer has ever joined the group.
    pub was_joined: bool,
    pub members: BTreeMap<Slot, Member>,
    /// The offset that `commit_offsets` named last in each partition.
    pub last_commits: BTreeMap<Place, u64>,
    /// The topics to which some member has ever subscribed.
    known_topics: BTreeSet<String>,
    /// For each partition, the states of its first messages. Later messages have the default state.
    states: BTreeMap<Place, Vec<State>>,
}

impl Group {
    /// Returns the state of the message at `index` in the log of a partition.
    pub fn state(&self, place: &Place, index: usize) -> State {
        let stored = self.states.get(place).and_then(|states| states.get(index));
        stored.copied().unwrap_or_default()
    }

    /// Returns the states of a partition's messages in order, followed by endless default states.
    pub fn states(&self, place: &Place) -> impl Iterator<Item = State> {
        let stored = self.states.get(place).into_iter().flatten();
        stored.copied().chain(std::iter::repeat(State::default()))
    }

    /// Returns the stored states of a partition, after adding default states so that there are at
    /// least `count`.
    pub fn states_mut(&mut self, place: &Place, count: usize) -> &mut [State] {
        let states = self.states.entry(place.clone()).or_default();
        if states.len() < count {
            states.resize(count, State::default());
        }
        states
    }

    /// Returns the stored states of all partitions.
    pub fn all_states_mut(&mut self) -> impl Iterator<Item = &mut State> {
        self.states.values_mut().flatten()
    }

    /// Returns whether some message has a holder.
    pub fn has_held_message(&self) -> bool {
        self.states.values().flatten().any(|state| state.holder.is_some())
    }

    /// Returns whether the broker may still wait for the holder of some message to acknowledge it.
    /// Only an acknowledgement that has certainly taken effect rules that out.
    pub fn may_await_acknowledgement(&self) -> bool {
        let mut states = self.states.values().flatten();
        states.any(|state| state.holder.is_some() && !state.is_settled)
    }

    /// Records an event, such as a rebalance, after which held messages may be delivered again.
    pub fn doubt_holders(&mut self) {
        for state in self.all_states_mut() {
            state.is_certain = false;
        }
    }

    /// Allows another delivery of each message of a partition from the index `first` on.
    pub fn reopen_from(&mut self, place: &Place, first: usize) {
        for state in &mut self.states_mut(place, first)[first..] {
            state.reopen();
        }
    }

    /// Lets the group skip the existing messages of those `topics` that are new to the group. A
    /// group may start at either end of a partition.
    pub fn excuse_backlog(&mut self, topics: &BTreeSet<String>, logs: &Logs) {
        for (place, log) in logs {
            let (topic, _) = place;
            if topics.contains(topic) && !self.known_topics.contains(topic) {
                for state in self.states_mut(place, log.len()) {
                    state.is_excused = true;
                }
            }
        }
        self.known_topics.extend(topics.iter().cloned());
    }

    /// Adds a member, which may take partitions from the others.
    pub fn join(&mut self, consumer: Slot, topics: BTreeSet<String>, semantics: Semantics) {
        let member = Member {
            semantics,
            topics,
            deleted_topics: BTreeSet::new(),
            held: BTreeSet::new(),
            has_polled: false,
        };
        self.members.insert(consumer, member);

        self.was_joined = true;
        self.doubt_holders();

        // The new member may poll before the broker has noticed the timeouts of another member.
        self.allow_unnoticed_timeouts();
    }

    /// Records a poll by `consumer`. As in Kafka, the rebalance of a join may wait for the first one.
    pub fn allow_deferred_join(&mut self, consumer: Slot) {
        if let Some(member) = self.members.get_mut(&consumer)
            && !member.has_polled
        {
            member.has_polled = true;
            self.doubt_holders();
        }
    }

    /// Lets new messages come before those that have timed out so far. These must still come again.
    pub fn allow_unnoticed_timeouts(&mut self) {
        for state in self.all_states_mut() {
            state.is_overdue = false;
        }
    }

    /// Removes a member. Its messages are given back, and its commits take effect.
    pub fn leave(&mut self, consumer: Slot) {
        self.members.remove(&consumer);
        self.doubt_holders();

        for state in self.all_states_mut() {
            if state.holder == Some(consumer) {
                state.give_back();
                state.is_settled |= state.is_committed;
            }
            state.is_owed |= state.late_holder == Some(consumer);
        }
    }

    /// Erases the group's progress in a deleted topic.
    pub fn forget_topic(&mut self, topic: &str) {
        self.known_topics.remove(topic);
        self.states.retain(|place, _| !is_in_topic(place, topic));
        self.last_commits.retain(|place, _| !is_in_topic(place, topic));

        for member in self.members.values_mut() {
            member.held.retain(|held| !is_in_topic(&held.place, topic));
            if member.topics.remove(topic) {
                member.deleted_topics.insert(topic.to_owned());
            }
        }
        self.doubt_holders();
    }
}

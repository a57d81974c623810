//! One group's progress, message by message.

use std::collections::{BTreeMap, BTreeSet};

use ex06_protocol::{Record, Semantics, Slot};

use super::{Judged, Logs, Stop};
use crate::judge::consumer_model::Place;

/// The state of one message in one group.
#[derive(Clone, Copy, Default)]
struct State {
    was_delivered: bool,
    /// The consumer that received it last, until that one gives it back or it times out.
    holder: Option<Slot>,
    /// Whether nothing has happened since then that could take it from the holder.
    is_certain: bool,
    /// It was given back, so it must come before messages that were never delivered.
    is_owed: bool,
    /// It need not be delivered again.
    is_excused: bool,
    /// It must not be delivered again.
    is_settled: bool,
    /// It is settled once its holder leaves.
    is_committed: bool,
}

impl State {
    /// Allows another delivery.
    fn reopen(&mut self) {
        (self.is_settled, self.is_committed, self.is_certain) = (false, false, false);
    }
}

#[derive(Default)]
struct Member {
    topics: BTreeSet<String>,
    /// The topics that were deleted since it joined. It may or may not read their successors.
    deleted: BTreeSet<String>,
    /// The messages that the driver counts as held, by partition and offset, with their index.
    held: BTreeMap<(Place, u64), usize>,
}

#[derive(Default)]
pub(super) struct Group {
    pub has_short_timeout: bool,
    semantics: Option<Semantics>,
    members: BTreeMap<Slot, Member>,
    /// For each partition, the states of its first messages.
    states: BTreeMap<Place, Vec<State>>,
}

fn unsafe_delivery(expected: impl Into<String>, record: &Record) -> Judged {
    Err(Stop::Unsafe(expected.into(), format!("{record:?}")))
}

impl Group {
    pub fn has_member(&self, c: Slot) -> bool {
        self.members.contains_key(&c)
    }

    fn all(&mut self) -> impl Iterator<Item = &mut State> {
        self.states.values_mut().flatten()
    }

    /// Returns the states of a partition, of which there are at least `count`.
    fn states(&mut self, place: &Place, count: usize) -> &mut [State] {
        let states = self.states.entry(place.clone()).or_default();
        states.resize(count.max(states.len()), State::default());
        states
    }

    /// Records an event after which held messages may be delivered again.
    pub fn disturb(&mut self) {
        self.all().for_each(|state| state.is_certain = false);
    }

    pub fn time_out(&mut self) {
        self.all().for_each(|state| state.holder = None);
    }

    /// Like the driver, skips a second join and one without topics.
    pub fn join(&mut self, c: Slot, topics: BTreeSet<String>, semantics: Semantics) {
        if !topics.is_empty() && !self.has_member(c) {
            self.members.insert(
                c,
                Member {
                    topics,
                    ..Member::default()
                },
            );
            self.semantics = Some(semantics);
            self.disturb();
        }
    }

    pub fn leave(&mut self, c: Slot) {
        if self.members.remove(&c).is_some() {
            self.disturb();
            for state in self.all().filter(|state| state.holder == Some(c)) {
                (state.holder, state.is_owed) = (None, true);
                state.is_settled |= state.is_committed;
            }
        }
    }

    pub fn forget(&mut self, topic: &String) {
        self.states.retain(|(name, _), _| name != topic);
        for member in self.members.values_mut() {
            member.held.retain(|((name, _), _), _| name != topic);
            member.deleted.extend(member.topics.take(topic));
        }
        self.disturb();
    }

    pub fn deliver(&mut self, c: Slot, records: &[Record], logs: &Logs) -> Judged {
        let (semantics, is_certain) = (self.semantics, !self.has_short_timeout);
        for record in records {
            let reads = |member: &&mut Member| {
                [&member.topics, &member.deleted]
                    .iter()
                    .any(|of| of.contains(&record.topic))
            };
            let Some(member) = self.members.get_mut(&c).filter(reads) else {
                return unsafe_delivery("only messages of topics that this consumer has joined", record);
            };
            let place = (record.topic.clone(), record.partition);
            let log = logs.get(&place).map_or(&[][..], Vec::as_slice);
            let Some(index) = log.iter().position(|message| message.id == record.message) else {
                return unsafe_delivery("only messages that were published to this partition", record);
            };
            member.held.insert((place.clone(), record.offset), index);
            let states = self.states(&place, index + 1);
            let state = states[index];
            if state.is_settled {
                return unsafe_delivery("no message that the group has already consumed", record);
            }
            if state.holder.is_some() && state.is_certain {
                return unsafe_delivery("no message that a member of the group still holds", record);
            }
            // Acknowledging this message would also acknowledge the one that it overtakes.
            let is_due = |state: &State| !state.is_excused && (!state.was_delivered || state.is_owed);
            let overtaken = states[..index]
                .iter()
                .zip(log)
                .find(|(state, message)| is_due(state) && !message.may_vanish);
            if let Some((_, message)) = overtaken.filter(|_| !state.was_delivered) {
                return unsafe_delivery(
                    format!("{} first, which precedes it in the partition", message.id),
                    record,
                );
            }
            states[index] = State {
                was_delivered: true,
                holder: Some(c),
                is_certain: is_certain && !log[index].may_vanish,
                is_owed: false,
                // The statement leaves `ExactlyOnce` after a failure open.
                is_excused: state.is_excused || semantics != Some(Semantics::AtLeastOnce),
                is_settled: semantics == Some(Semantics::AtMostOnce),
                is_committed: false,
            };
        }
        Ok(())
    }

    /// Acknowledges a message and those before it. Redelivery is forbidden only if the call
    /// `counts`.
    fn acknowledge(&mut self, c: Slot, place: &Place, index: usize, counts: bool) {
        let is_own = |state: &State| state.holder == Some(c) && state.is_certain;
        let (covered, later) = self.states(place, index + 1).split_at_mut(index + 1);
        let counts = counts && is_own(&covered[index]);
        for state in covered {
            state.is_settled |= counts && is_own(state);
            (state.is_excused, state.is_certain) = (true, state.is_certain && state.holder == Some(c));
        }
        // A late acknowledgement may lower the committed offset.
        for state in later.iter_mut().filter(|state| state.is_excused) {
            state.reopen();
        }
    }

    pub fn acknowledge_all(&mut self, c: Slot, is_ok: bool) {
        let held = self.members.get_mut(&c).map(|member| std::mem::take(&mut member.held));
        let last: BTreeMap<Place, usize> = held
            .into_iter()
            .flatten()
            .map(|((place, _), index)| (place, index))
            .collect();
        for (place, index) in last {
            self.acknowledge(c, &place, index, is_ok);
        }
    }

    /// Acknowledges or commits the `nth` held message, as the driver counts them.
    pub fn acknowledge_nth(&mut self, c: Slot, nth: u8, is_ok: bool, is_commit: bool) {
        let Some(Member { held, .. }) = self.members.get_mut(&c) else {
            return;
        };
        let Some(((place, offset), &index)) = held.iter().nth(usize::from(nth) % held.len().max(1)) else {
            return;
        };
        let (place, offset) = (place.clone(), *offset);
        held.retain(|(other, at), _| *other != place || *at > offset);
        self.acknowledge(c, &place, index, is_ok && !is_commit);
        if is_commit {
            // A commit takes effect for the next owner, who may start at the committed offset.
            let (covered, _) = self.states(&place, index + 1).split_at_mut(index + 1);
            let counts = is_ok && covered[index].holder == Some(c) && covered[index].is_certain;
            for state in &mut covered[..index] {
                state.is_committed |= counts && state.is_certain;
            }
            self.rewind(&place, index);
        }
    }

    /// Like the driver, rejects a message only if the consumer holds no other.
    pub fn reject_only(&mut self, c: Slot, is_ok: bool) {
        if self.members.get(&c).is_some_and(|member| member.held.len() == 1) {
            self.reject_nth(c, 0, is_ok);
        }
    }

    /// Rejects the `nth` held message, as the driver counts them.
    pub fn reject_nth(&mut self, c: Slot, nth: u8, is_ok: bool) {
        let Some(Member { held, .. }) = self.members.get_mut(&c) else {
            return;
        };
        let before: Vec<_> = held.clone().into_iter().collect();
        let Some(((place, offset), index)) = before.get(usize::from(nth) % before.len().max(1)).cloned() else {
            return;
        };
        held.remove(&(place.clone(), offset));

        let states = self.states(&place, index + 1);
        if is_ok && states[index].holder == Some(c) && states[index].is_certain {
            (states[index].holder, states[index].is_owed) = (None, true);
        }

        // A `nack` may give back the consumer's other messages too.
        for ((place, _), index) in before {
            self.rewind(&place, index);
        }
        self.disturb();
    }

    /// Allows redelivery of the messages from `index` on.
    fn rewind(&mut self, place: &Place, index: usize) {
        for state in &mut self.states(place, index)[index..] {
            state.reopen();
        }
    }

    /// A seek may skip the messages before `index`. A rebalance may later undo it.
    pub fn seek(&mut self, c: Slot, place: Place, index: usize) -> Judged {
        let member = self
            .members
            .get_mut(&c)
            .filter(|member| member.topics.contains(&place.0));
        member
            .ok_or(Stop::Unspecified)?
            .held
            .retain(|(other, _), _| *other != place);
        for state in &mut self.states(&place, index)[..index] {
            state.is_excused = true;
        }
        self.rewind(&place, 0);
        Ok(())
    }

    /// Requires that each message of a subscribed topic is held or need not be delivered.
    pub fn require_all(&mut self, logs: &Logs) -> Judged {
        for (place, log) in logs {
            if !self.members.values().any(|member| member.topics.contains(&place.0)) {
                continue;
            }
            let mut all = self.states(place, log.len()).iter().zip(log);
            if let Some((_, message)) =
                all.find(|(state, message)| !state.is_excused && state.holder.is_none() && !message.may_vanish)
            {
                let expected = format!("a delivery of {}, which the group has not acknowledged", message.id);
                return Err(Stop::Unsafe(expected, "no member receives it".to_owned()));
            }
        }
        Ok(())
    }
}

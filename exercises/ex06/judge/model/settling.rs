//! Acknowledgements, rejections and commits of held messages.
//!
//! The statement leaves open the effect of a call on a message that the consumer no longer holds.
//! So a call forbids or requires a redelivery only if it succeeds on a message that is certainly
//! held. The held messages are chosen as in the driver.

use std::collections::BTreeMap;

use ex06_protocol::{Response, Slot, Step};

use super::group::{Group, Held};
use super::{Model, Rule};

impl Model {
    /// Applies a step that acknowledges, rejects or commits.
    pub(super) fn apply_settlement(&mut self, step: &Step, response: &Response) {
        let must_reject = self.report.enforces(Rule::Rejection);

        match (step, response) {
            (Step::acknowledge { client }, Response::acknowledge(result)) => {
                self.check_acceptance(*client, result.as_ref().err());
                self.group(client.group)
                    .acknowledge_all(client.consumer, result.is_ok());
            }
            (Step::acknowledge_up_to { client, nth }, Response::acknowledge_up_to(result)) => {
                self.check_acceptance(*client, result.as_ref().err());
                self.group(client.group)
                    .acknowledge_nth(client.consumer, *nth, result.is_ok());
            }
            (Step::commit { client, nth }, Response::commit(offset)) => {
                self.group(client.group)
                    .commit_nth(client.consumer, *nth, offset.is_some());
            }
            (Step::nack { client }, Response::nack(result)) => {
                self.group(client.group)
                    .reject_only_message(client.consumer, must_reject && result.is_ok());
            }
            (Step::nack_nth { client, nth }, Response::nack_nth(result)) => {
                self.group(client.group)
                    .reject_nth(client.consumer, *nth, must_reject && result.is_ok());
            }
            (Step::nack_in_each_partition { client }, Response::nack_in_each_partition(result)) => {
                self.group(client.group)
                    .reject_in_each_partition(client.consumer, must_reject && result.is_ok());
            }
            // A member may not hold the offsets that these steps name. The same call by a
            // non-member must have no effect.
            (Step::commit_offsets { client, offsets }, _) if self.is_member(*client) => {
                self.group(client.group).record_commits(offsets);
                self.report.give_up();
            }
            (Step::acknowledge_offsets { client, .. }, _) if self.is_member(*client) => self.report.give_up(),
            (Step::committed { group }, Response::committed(commits)) => self.check_commits(*group, commits),
            _ => {}
        }
    }
}

impl Group {
    /// Returns the messages that `consumer` holds, in the driver's order.
    fn held_by(&self, consumer: Slot) -> Vec<Held> {
        match self.members.get(&consumer) {
            Some(member) => member.held.iter().cloned().collect(),
            None => Vec::new(),
        }
    }

    /// Returns the `nth` message that `consumer` holds, wrapping around, or `None` if it holds
    /// none.
    fn nth_held(&self, consumer: Slot, nth: u8) -> Option<Held> {
        let held = self.held_by(consumer);
        let index = usize::from(nth).checked_rem(held.len())?;
        Some(held[index].clone())
    }

    /// Records that the driver no longer counts as held the messages of `consumer` that satisfy
    /// `is_released`.
    pub(super) fn release(&mut self, consumer: Slot, is_released: impl Fn(&Held) -> bool) {
        if let Some(member) = self.members.get_mut(&consumer) {
            member.held.retain(|held| !is_released(held));
        }
    }

    /// Returns whether every correct broker counts `message` as held by `consumer`.
    fn certainly_holds(&self, consumer: Slot, message: &Held) -> bool {
        self.state(&message.place, message.index).is_certainly_held_by(consumer)
    }

    /// Acknowledges the last message that `consumer` holds in each partition.
    pub(super) fn acknowledge_all(&mut self, consumer: Slot, is_accepted: bool) {
        // Held messages are sorted, so the last of a partition replaces the others.
        let mut last_of_partition = BTreeMap::new();
        for held in self.held_by(consumer) {
            last_of_partition.insert(held.place.clone(), held);
        }

        for last in last_of_partition.values() {
            self.acknowledge(consumer, last, is_accepted);
        }
    }

    /// Acknowledges the `nth` message that `consumer` holds, if it holds any.
    fn acknowledge_nth(&mut self, consumer: Slot, nth: u8, is_accepted: bool) {
        if let Some(last) = self.nth_held(consumer, nth) {
            self.acknowledge(consumer, &last, is_accepted);
        }
    }

    /// Acknowledges the message `last` and the earlier messages of its partition. If the call
    /// certainly takes effect, those that `consumer` certainly holds must not come again.
    fn acknowledge(&mut self, consumer: Slot, last: &Held, is_accepted: bool) {
        let takes_effect = is_accepted && self.certainly_holds(consumer, last);
        for state in &mut self.states_mut(&last.place, last.index + 1)[..=last.index] {
            state.is_settled |= takes_effect && state.is_certainly_held_by(consumer);
        }

        self.excuse_up_to(consumer, last);

        // A late call may restart the timeouts that the broker has yet to notice.
        self.allow_unnoticed_timeouts();
    }

    /// Records that `consumer` has tried to acknowledge or commit the message `last`. Whatever the
    /// result, neither `last` nor an earlier message of its partition need come again.
    fn excuse_up_to(&mut self, consumer: Slot, last: &Held) {
        self.release(consumer, |held| held.place == last.place && held.offset <= last.offset);

        let covered_count = last.index + 1;
        let (covered, later) = self.states_mut(&last.place, covered_count).split_at_mut(covered_count);
        for state in covered {
            state.is_excused = true;
            // The broker may take a covered message from another holder.
            state.is_certain = state.is_certainly_held_by(consumer);
        }

        // A late call may lower the committed offset, which brings back acknowledged messages.
        for state in later {
            if state.is_excused {
                state.reopen();
            }
        }
    }

    /// Commits the `nth` message that `consumer` holds, if it holds any. The commit takes effect
    /// for the next owner of the partition, who may start at that message or after it.
    fn commit_nth(&mut self, consumer: Slot, nth: u8, is_accepted: bool) {
        let Some(last) = self.nth_held(consumer, nth) else {
            return;
        };
        self.excuse_up_to(consumer, &last);

        let takes_effect = is_accepted && self.certainly_holds(consumer, &last);
        for state in &mut self.states_mut(&last.place, last.index)[..last.index] {
            state.is_committed |= takes_effect && state.is_certain;
        }
        self.reopen_from(&last.place, last.index);

        if is_accepted {
            self.last_commits.insert(last.place, last.offset);
        }
    }

    /// Rejects the message that `consumer` holds. Does nothing if it holds none or several.
    fn reject_only_message(&mut self, consumer: Slot, must_take_effect: bool) {
        let held = self.held_by(consumer);
        if held.len() == 1 {
            self.reject(consumer, &held, must_take_effect);
        }
    }

    /// Rejects the `nth` message that `consumer` holds, if it holds any.
    fn reject_nth(&mut self, consumer: Slot, nth: u8, must_take_effect: bool) {
        if let Some(rejected) = self.nth_held(consumer, nth) {
            self.reject(consumer, &[rejected], must_take_effect);
        }
    }

    /// Rejects the first message that `consumer` holds in each partition.
    fn reject_in_each_partition(&mut self, consumer: Slot, must_take_effect: bool) {
        let mut first_of_each_partition = self.held_by(consumer);
        first_of_each_partition.dedup_by_key(|held| held.place.clone());

        if !first_of_each_partition.is_empty() {
            self.reject(consumer, &first_of_each_partition, must_take_effect);
        }
    }

    /// Applies one call of `nack` that names the messages `rejected`. If the call certainly takes
    /// effect, these messages must come again.
    fn reject(&mut self, consumer: Slot, rejected: &[Held], must_take_effect: bool) {
        let holds_all = rejected.iter().all(|message| self.certainly_holds(consumer, message));
        if must_take_effect && holds_all {
            for message in rejected {
                self.states_mut(&message.place, message.index + 1)[message.index].give_back();
            }
        }

        // A `nack` may give back the consumer's other messages too.
        for held in self.held_by(consumer) {
            self.reopen_from(&held.place, held.index);
        }
        self.doubt_holders();

        // A late call may restart the timeouts that the broker has yet to notice.
        self.allow_unnoticed_timeouts();

        self.release(consumer, |held| rejected.contains(held));
    }
}

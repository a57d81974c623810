//! Strategies for scripts in which replicas exchange state.
//!
//! Replicas use the slots in [`REPLICAS`]. A message is a copy of a state in one of the
//! [`MESSAGES`] slots, and may be delivered late or repeatedly.

use std::ops::Range;

use proptest::collection::vec;
use proptest::prelude::*;
use runner::Protocol;

use super::{Replicas, Slot};

/// The numbers (slots) of the replicas that scripts use by default. Some bugs need three replicas
/// to appear.
pub const REPLICAS: Range<Slot> = 0..3;

/// The slots that hold messages in flight. A script changes these slots only by copying a replica's
/// state into them.
pub const MESSAGES: Range<Slot> = 50..53;

impl<L: Protocol> Replicas<L>
where
    L::Step: 'static,
{
    /// Returns a proptest strategy for a step that merges the state of one of the `replicas` into
    /// another.
    pub fn merging(self, replicas: Range<Slot>) -> impl Strategy<Value = L::Step> {
        let merge = self.merge;
        pairs(replicas).prop_map(move |(replica, other)| merge(replica, other))
    }

    /// Generates the sending or the (possibly repeated) delivery of a message.
    pub fn messages(self, replicas: Range<Slot>) -> impl Strategy<Value = L::Step> {
        let Self { copy, merge, .. } = self;
        (replicas, MESSAGES, any::<bool>()).prop_map(move |(replica, message, is_sent)| {
            let send_or_receive = if is_sent { copy } else { merge };
            send_or_receive(replica, message)
        })
    }

    /// Generates one step: a write from `writes`, a merge of two replicas, or the sending or
    /// delivery of a message.
    pub fn among(
        self,
        replicas: Range<Slot>,
        writes: impl Strategy<Value = L::Step>,
    ) -> impl Strategy<Value = L::Step> {
        let Self { copy, merge, look } = self;
        let merging = Self { copy, merge, look }.merging(replicas.clone());
        prop_oneof![4 => writes, 3 => merging, 2 => self.messages(replicas)]
    }

    /// Generates the steps in which two replicas merge each other's state and are then both read.
    /// `look` creates the step that reads a replica.
    pub fn meeting(
        self,
        replicas: Range<Slot>,
        look: impl Fn(Slot) -> L::Step,
    ) -> impl Strategy<Value = Vec<L::Step>> {
        let merge = self.merge;
        pairs(replicas).prop_map(move |(replica, other)| {
            vec![
                merge(replica, other),
                merge(other, replica),
                look(replica),
                look(other),
            ]
        })
    }
}

/// Generates two different numbers from the range `slots`. A slot is a place in a script that holds
/// a replica's state.
pub fn pairs(slots: Range<Slot>) -> impl Strategy<Value = (Slot, Slot)> {
    let start = slots.start;
    let count = slots.end - start;
    // The second slot is a non-zero distance after the first, wrapping around within `slots`.
    (slots, 1..count).prop_map(move |(first, distance)| {
        let second = start + (first - start + distance) % count;
        (first, second)
    })
}

/// Generates 1 to 23 steps.
pub fn some<S: Strategy>(step: S) -> impl Strategy<Value = Vec<S::Value>>
where
    S::Value: Clone,
{
    vec(step, 1..24)
}

/// Generates a script by joining 1 to 23 groups of steps. About one group in six comes from
/// `meeting`, which generates the steps by which two replicas merge each other's state. Each other
/// group is a single step from `step`.
pub fn some_meetings<S: Strategy>(
    step: S,
    meeting: impl Strategy<Value = Vec<S::Value>>,
) -> impl Strategy<Value = Vec<S::Value>>
where
    S::Value: Clone,
{
    let single_step = step.prop_map(|step| vec![step]);
    let group = prop_oneof![5 => single_step, 1 => meeting];
    vec(group, 1..24).prop_map(|groups| groups.concat())
}

/// Returns whether `steps` keep replicas and messages apart. A script keeps states in numbered
/// slots, each of which stands for a replica or for a message in flight. A copy must go into a
/// message's slot, and any other change into a replica's slot.
///
/// `written` returns the slot that a step changes, if any, and whether the step is a copy.
pub fn plays_by_the_rules<'s, T: 's>(
    written: impl Fn(&T) -> Option<(Slot, bool)>,
    steps: impl IntoIterator<Item = &'s T>,
) -> bool {
    steps
        .into_iter()
        .filter_map(written)
        .all(|(target, is_copy)| {
            let is_message = target >= MESSAGES.start;
            is_message == is_copy
        })
}

#[cfg(test)]
mod tests {
    use proptest::strategy::ValueTree;
    use proptest::test_runner::TestRunner;

    use super::*;

    #[test]
    fn pairs_are_distinct() {
        let mut runner = TestRunner::deterministic();
        let mut seen = std::collections::BTreeSet::new();
        for _ in 0..200 {
            let pair = pairs(2..5).new_tree(&mut runner).unwrap().current();
            assert!(
                pair.0 != pair.1 && (2..5).contains(&pair.0) && (2..5).contains(&pair.1),
                "{pair:?}"
            );
            seen.insert(pair);
        }
        assert_eq!(seen.len(), 6);
    }

    #[test]
    fn messages_are_copied_into_and_replicas_written_to() {
        let slot = |written: &(Slot, bool)| Some(*written);
        assert!(plays_by_the_rules(slot, &[(0, false), (50, true)]));
        assert!(!plays_by_the_rules(slot, &[(0, true)]));
        assert!(!plays_by_the_rules(slot, &[(52, false)]));
    }
}

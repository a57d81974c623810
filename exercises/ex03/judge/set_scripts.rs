//! Generated and fixed scripts for `ORSet`. Each fixed script is named after the mistake that it
//! catches.

use std::ops::Range;

use ex03_protocol::{Script, Slot, Step, steps::*};
use judge::PropertyRunner;
use judge::replicas::Replicas;
use judge::replicas::histories::OLD;
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs};
use proptest::{prelude::*, sample::select};

use crate::judge::{A, B, BURST, C, MANY, PAST_8_BITS};

/// The value that most steps use, so that replicas insert and remove this value concurrently.
const COMMON: &str = "x";
const RARE: &str = "y";

pub const SET: Replicas<Script> = Replicas {
    copy: set_copy,
    merge: set_merge,
    look: |slot| vec![set_contains(slot, COMMON.into()), set_contains(slot, RARE.into())],
};

/// The removals that a script may make.
#[derive(Clone, Copy)]
pub enum Removals {
    /// Values are removed whether or not they are present.
    Any,
    /// A value is removed only if `contains` finds the value.
    OnlyPresent,
}

impl Removals {
    /// Returns the removals of a critical check. A panic for an absent value loses no insertion, so
    /// such removals are left out if the submission panics on them.
    pub fn tolerated_by(property: &mut PropertyRunner<Script>) -> Self {
        let remove = || set_remove(A, COMMON.into());
        let probe = [remove(), set_insert(A, COMMON.into()), remove(), remove()];
        if property.returns(&probe) {
            Self::Any
        } else {
            Self::OnlyPresent
        }
    }

    fn step(self, slot: Slot, value: String) -> Step {
        match self {
            Self::Any => set_remove(slot, value),
            Self::OnlyPresent => set_remove_present(slot, value),
        }
    }
}

fn any_value() -> impl Strategy<Value = String> {
    select(&[COMMON, COMMON, COMMON, RARE]).prop_map(str::to_owned)
}

/// Generates an insertion into one of the `sets`, or a removal.
pub fn write(sets: Range<Slot>, removals: Removals) -> impl Strategy<Value = Step> {
    let insertion = (sets.clone(), any_value()).prop_map(|(slot, value)| set_insert(slot, value));
    let removal = (sets, any_value()).prop_map(move |(slot, value)| removals.step(slot, value));
    prop_oneof![3 => insertion, 2 => removal]
}

/// Generates a write, a merge or a message among `sets`.
pub fn update(sets: Range<Slot>, removals: Removals) -> impl Strategy<Value = Step> {
    SET.among(sets.clone(), write(sets, removals))
}

/// Generates a call of `contains` on one of the `sets`.
pub fn lookup(sets: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (sets, any_value()).prop_map(|(slot, value)| set_contains(slot, value))
}

/// Generates a call of `values`, `len` or `is_empty` on one of the `sets`.
pub fn listing(sets: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    sets.prop_flat_map(|slot| select(vec![set_values(slot), set_len(slot), set_is_empty(slot)]))
}

/// Generates the slot of a replica or of a message in transit.
pub fn replica_or_message() -> impl Strategy<Value = Slot> {
    prop_oneof![4 => REPLICAS, 1 => MESSAGES]
}

/// Generates a two-way merge, followed by a lookup in both replicas.
pub fn meeting() -> impl Strategy<Value = Vec<Step>> {
    SET.meeting(REPLICAS, |slot| set_contains(slot, COMMON.into()))
}

/// Generates merges into one replica from both other replicas, followed by a lookup.
pub fn merges_from_both() -> impl Strategy<Value = Vec<Step>> {
    pairs(REPLICAS).prop_map(|(receiver, first_sender)| {
        let mut steps = vec![set_merge(receiver, first_sender)];
        for sender in REPLICAS {
            if sender != receiver && sender != first_sender {
                steps.push(set_merge(receiver, sender));
            }
        }
        steps.push(set_contains(receiver, COMMON.into()));
        steps
    })
}

/// Returns a script in which A inserts one value more often than a byte can count. B removes all
/// these insertions, and A then inserts the value again.
pub fn tag_wraps_around() -> Vec<Step> {
    let insert = || set_insert(A, COMMON.into());
    let lookup = || set_contains(B, COMMON.into());

    let mut script = vec![insert(); PAST_8_BITS as usize];
    script.extend([set_merge(B, A), set_remove(B, COMMON.into()), set_merge(B, A), lookup()]);
    script.extend([insert(), set_merge(B, A), lookup()]);
    script
}

/// Returns a script that merges a burst of insertions, and looks up a sample of the values.
pub fn merge_drops_insertions() -> Vec<Step> {
    /// The distance between the values of the sample. A lookup may take linear time.
    const STRIDE: usize = 47;

    vec![
        set_insert_many(A, BURST),
        set_merge(B, A),
        set_contains_many(B, BURST, STRIDE),
    ]
}

/// Returns a script in which an old state arrives after the removal of all but two of many values.
pub fn large_set_loses_removals() -> Vec<Step> {
    let read = |slot| set_count(slot, MANY);
    vec![
        set_insert_many(A, MANY),
        set_copy(A, OLD),
        set_merge(B, A),
        read(B),
        // C learns of the removals before it gets the old state.
        set_remove_many(B, MANY - 2),
        set_merge(C, B),
        set_merge(C, OLD),
        read(C),
        // A inserts two values again, concurrently with their removal.
        set_insert_many(A, 2),
        set_merge(A, C),
        set_merge(A, OLD),
        read(A),
    ]
}

/// Returns a script in which an old state arrives after its removals and very many later removals.
/// Tombstones may be collected in a removal or in a merge, or left out of a merge.
pub fn removals_are_forgotten() -> Vec<Step> {
    /// With this many removals to remember, any order of eviction shows.
    const REMOVED: u32 = 32;

    vec![
        set_insert_many(A, REMOVED),
        set_copy(A, OLD),
        set_remove_many(A, REMOVED),
        set_churn(A, BURST),
        set_merge(A, B),
        set_merge(C, A),
        set_merge(C, OLD),
        set_count(C, REMOVED),
    ]
}

//! Generated and fixed scripts for `LWWMap`. Each fixed script is named after the mistake that it
//! catches.

use std::ops::Range;

use ex03_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::Replicas;
use judge::replicas::histories::OLD;
use judge::replicas::traffic::{MESSAGES, REPLICAS, some, some_meetings};
use judge::{Epilogue, PropertyRunner};
use proptest::{prelude::*, sample::select};

use crate::judge::tombstones::{CHURN, REMOVED};
use crate::judge::{A, B, BURST, C, LATE_VALUE, MANY, NEWCOMER, with_distinct_values};

/// The key of scripts that need only one key.
pub const KEY: &str = "x";
/// The keys of generated scripts, in ascending order.
pub const KEYS: [&str; 2] = [KEY, "y"];

pub const MAP: Replicas<Script> = Replicas {
    copy: map_copy,
    merge: map_merge,
    look: get_each_key,
};

fn get_each_key(slot: Slot) -> Vec<Step> {
    KEYS.map(|key| map_get(slot, key.into())).to_vec()
}

/// After a history, the wall clock overtakes its writes. A new replica then receives every state,
/// writes one key and removes the other. Both changes must win everywhere.
pub const CLOCK_MOVES_ON: Epilogue<Step> = Epilogue {
    pass_time: |_| {
        let mut steps = vec![pause(), pause()];
        for sender in MESSAGES.chain(REPLICAS) {
            steps.push(map_merge(NEWCOMER, sender));
            steps.extend(get_each_key(NEWCOMER));
        }

        let [written_key, removed_key] = KEYS.map(String::from);
        steps.push(map_insert(NEWCOMER, written_key, LATE_VALUE));
        steps.push(map_remove_present(NEWCOMER, removed_key));
        for receiver in REPLICAS {
            steps.push(map_merge(receiver, NEWCOMER));
            steps.extend(get_each_key(receiver));
        }
        steps
    },
    is_query: |step| matches!(step, Step::map_get { .. }),
};

/// The removals that a script may make.
#[derive(Clone, Copy)]
pub enum Removals {
    /// Keys are removed whether or not they have a value.
    Any,
    /// A key is removed only if `get` finds a value.
    OnlyPresent,
}

impl Removals {
    /// Returns the removals of a critical check. A panic for a key without a value loses no write,
    /// so such removals are left out if the submission panics on them.
    pub fn tolerated_by(property: &mut PropertyRunner<Script>) -> Self {
        let remove = || map_remove(A, KEY.into());
        let probe = [remove(), map_insert(A, KEY.into(), 1), remove(), remove()];
        if property.returns(&probe) {
            Self::Any
        } else {
            Self::OnlyPresent
        }
    }

    fn step(self, slot: Slot, key: String) -> Step {
        match self {
            Self::Any => map_remove(slot, key),
            Self::OnlyPresent => map_remove_present(slot, key),
        }
    }
}

pub fn any_key() -> impl Strategy<Value = String> {
    select(&KEYS).prop_map(str::to_owned)
}

/// Generates an insertion into one of the `maps`, or a removal. [`with_distinct_values`] chooses
/// the inserted value.
pub fn write(maps: Range<Slot>, removals: Removals) -> impl Strategy<Value = Step> {
    let insertion = (maps.clone(), any_key()).prop_map(|(slot, key)| map_insert(slot, key, 0));
    let removal = (maps, any_key()).prop_map(move |(slot, key)| removals.step(slot, key));
    prop_oneof![3 => insertion, 2 => removal]
}

/// Generates a call of `get` on one of the `maps`.
pub fn lookup(maps: impl Strategy<Value = Slot>) -> impl Strategy<Value = Step> {
    (maps, any_key()).prop_map(|(slot, key)| map_get(slot, key))
}

/// Generates writes, merges and messages among `maps`.
pub fn updates(maps: Range<Slot>, removals: Removals) -> impl Strategy<Value = Vec<Step>> {
    let update = MAP.among(maps.clone(), write(maps, removals));
    some(update).prop_map(with_distinct_values)
}

/// Generates updates of three maps, with reads of the maps and of messages.
pub fn updates_and_reads(removals: Removals) -> impl Strategy<Value = Vec<Step>> {
    let replica_or_message = prop_oneof![3 => REPLICAS, 1 => MESSAGES];
    let step = prop_oneof![3 => MAP.among(REPLICAS, write(REPLICAS, removals)), 1 => lookup(replica_or_message)];
    let meeting = MAP.meeting(REPLICAS, |slot| map_get(slot, KEY.into()));
    some_meetings(step, meeting).prop_map(with_distinct_values)
}

/// Returns a script with many keys, removals and overwrites. No writes of a key are concurrent, so
/// the reads are determined as long as the script is not shrunk.
pub fn large_map_loses_writes() -> Vec<Step> {
    /// More writes of one key than a history of 4096 holds.
    const OVERWRITES: u32 = 4100;

    let first_key = || "0".to_owned();
    vec![
        map_insert_many(B, MANY, MANY),
        map_copy(B, OLD),
        map_merge(A, B),
        map_count(A, MANY),
        // A removes all keys but two. C learns of the removals before it gets the old state.
        map_remove_many(A, MANY - 2),
        map_merge(C, A),
        map_merge(C, OLD),
        map_count(C, MANY),
        map_merge(B, C),
        map_count(B, MANY),
        // B writes one key very often, and A then overwrites that key.
        map_insert_many(B, OVERWRITES, 1),
        map_merge(A, B),
        map_get(A, first_key()),
        map_insert(A, first_key(), LATE_VALUE),
        map_merge(B, A),
        map_get(B, first_key()),
        map_merge(B, OLD),
        map_count(B, MANY),
    ]
}

/// Returns scripts in which an old state arrives after a removal and very many other operations.
/// Tombstones may be collected in a removal or in a merge, or left out of a merge.
pub fn removals_are_forgotten() -> [Vec<Step>; 2] {
    let after_many_removals = late_delivery(REMOVED, &[map_churn(A, CHURN), map_merge(A, B)]);
    let after_many_merges = late_delivery(1, &[map_merge_many(A, B, BURST)]);
    [after_many_removals, after_many_merges]
}

/// Returns a script in which A inserts and removes `key_count` keys, and then takes the steps
/// `meanwhile`. C merges A's state and then the state before the removals, and counts the keys.
fn late_delivery(key_count: u32, meanwhile: &[Step]) -> Vec<Step> {
    let mut script = vec![
        map_insert_many(A, key_count, key_count),
        map_copy(A, OLD),
        map_remove_many(A, key_count),
    ];
    script.extend_from_slice(meanwhile);
    script.extend([map_merge(C, A), map_merge(C, OLD), map_count(C, key_count)]);
    script
}

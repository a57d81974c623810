//! Checks of unusual amounts, texts and sizes. The critical checks run the same helpers.

use ex03_protocol::{Script, Slot, Step, Turns, steps::*};
use judge::generators::{Alphabet, boundary_values, texts};
use judge::replicas::histories::OLD;
use judge::{PropertyRunner, Verdict, matches_reference};

use crate::judge::counters::OWN_ID;
use crate::judge::register::every_round_is_won;
use crate::judge::set_scripts::{
    large_set_loses_removals, merge_drops_insertions, removals_are_forgotten, replicas_are_forgotten,
};
use crate::judge::{A, B, BURST, C, MANY};

/// The largest size for a script that takes cubic time in a naive design.
const FEW: u32 = 257;

/// The length of the longest ID, value or key, in bytes.
const LONGEST_TEXT: usize = 257;

/// Above this amount, the sums of one script could overflow, which the statement leaves open.
const LARGEST_AMOUNT: u64 = 1 << 60;

/// R3, R4: counters stay exact with any amount, with any replica ID, and with many of each.
pub fn counters_handle_large_amounts_and_many_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    let amounts = boundary_values(0..=LARGEST_AMOUNT).into_iter().map(amount_is_cut);

    property
        .corners(|property| property.every(amounts, matches_reference))
        .and_then(|| gcounter_corners(property))
        .and_then(|| pncounter_corners(property))
}

/// Returns a script that merges counts of `amount`, and then larger counts.
fn amount_is_cut(amount: u64) -> Vec<Step> {
    vec![
        gcounter_increment_by(A, OWN_ID, amount),
        gcounter_value(A),
        gcounter_merge(B, A),
        gcounter_increment(A, OWN_ID),
        gcounter_increment_by(A, OWN_ID, amount),
        gcounter_merge(B, A),
        gcounter_value(B),
        gcounter_replica_value(B, A, OWN_ID),
        pncounter_decrement_by(A, OWN_ID, amount),
        pncounter_value(A),
        pncounter_merge(B, A),
        pncounter_increment_by(B, OWN_ID, amount),
        pncounter_decrement(A, OWN_ID),
        pncounter_merge(B, A),
        pncounter_value(B),
    ]
}

/// Helper: checks a `GCounter` with unusual IDs, and with many IDs.
pub fn gcounter_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut ids_are_confused = for_each_text(|slot, id| vec![gcounter_increment_as(slot, id)]);
    ids_are_confused.extend([gcounter_merge(A, B), gcounter_value(A)]);

    let merge_drops_ids = |count| {
        vec![
            gcounter_increment_many(A, count),
            gcounter_merge(B, A),
            gcounter_increment_many(A, count),
            gcounter_merge(B, A),
            gcounter_value(B),
        ]
    };

    property
        .corners(|property| property.every([ids_are_confused], matches_reference))
        .and_then(|| property.burst(MANY, BURST, merge_drops_ids, matches_reference))
}

/// Helper: checks a `PNCounter` with many decrements.
pub fn pncounter_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let count_wraps = |count| {
        let mut script = vec![pncounter_decrement(A, OWN_ID); count];
        script.extend([
            pncounter_increment(B, OWN_ID),
            pncounter_merge(B, A),
            pncounter_value(B),
        ]);
        script
    };
    property.sizes(FEW as usize, count_wraps, matches_reference)
}

/// R6: the latest `set` wins in `merge`, also after many writes.
pub fn register_handles_many_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    register_corners(property)
}

/// Helper: checks registers with many writes.
pub fn register_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let clock_wraps = |rounds| {
        vec![
            register_rounds(rounds, Turns::SameWriter),
            register_rounds(rounds, Turns::Alternating),
        ]
    };
    property.sizes(MANY as u16, clock_wraps, every_round_is_won)
}

/// R8: a set keeps its insertions and removals with any values, and with many values and replicas.
pub fn set_handles_unusual_values_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let listing_is_truncated = |count| vec![set_insert_many(A, count), set_values(A), set_len(A)];

    set_corners(property).and_then(|| property.sizes(MANY, listing_is_truncated, matches_reference))
}

/// Helper: checks sets with unusual values, and with many values, removals and replicas.
pub fn set_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    // A inserts all values, and then B removes every second value.
    let values_are_confused = [
        for_each_text(|_, value| vec![set_insert(A, value)]),
        vec![set_merge(B, A)],
        for_each_text(|slot, value| Vec::from_iter((slot == B).then(|| set_remove(B, value)))),
        vec![set_merge(A, B)],
        for_each_text(|_, value| vec![set_contains(A, value)]),
    ];

    let insertions_are_forgotten = |count| {
        let mut script = vec![set_insert(A, "x".into()); count];
        script.extend([set_copy(A, OLD), set_remove(A, "x".into()), set_merge(A, OLD)]);
        script.push(set_contains(A, "x".into()));
        script
    };

    property
        .corners(|property| property.every([values_are_confused.concat()], matches_reference))
        .and_then(|| property.sizes(FEW as usize, insertions_are_forgotten, matches_reference))
        .and_then(|| property.burst(FEW, MANY, large_set_loses_removals, matches_reference))
        .and_then(|| property.burst(FEW, BURST, merge_drops_insertions, matches_reference))
        .and_then(|| property.burst(FEW, BURST, removals_are_forgotten, matches_reference))
        .and_then(|| property.burst(FEW, BURST, replicas_are_forgotten, matches_reference))
}

/// R10: a map keeps its insertions and removals with any keys, and with many keys.
pub fn map_handles_unusual_keys_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys_are_confused = [
        for_each_text(|slot, key| vec![map_insert(slot, key, slot.into())]),
        vec![map_merge(A, B), map_keys(A)],
        for_each_text(|_, key| vec![map_get(A, key)]),
    ];

    let large_map_loses_writes = |count| {
        vec![
            map_insert_many(A, count),
            map_merge(B, A),
            map_count(B, count),
            map_remove_many(A, count),
            map_merge(C, A),
            map_merge(C, B),
            map_count(C, count),
        ]
    };

    property
        .corners(|property| property.every([keys_are_confused.concat()], matches_reference))
        .and_then(|| property.burst(FEW, BURST, large_map_loses_writes, matches_reference))
}

/// Returns the `steps` of each unusual text. The replicas A and B take turns, so that similar texts
/// go to different replicas.
fn for_each_text(steps: impl Fn(Slot, String) -> Vec<Step>) -> Vec<Step> {
    let slots = [A, B].into_iter().cycle();

    let mut script = Vec::new();
    for (slot, text) in slots.zip(texts(Alphabet::Any, LONGEST_TEXT)) {
        script.extend(steps(slot, text));
    }
    script
}

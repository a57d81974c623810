//! Checks of `ORSet`. The causal history determines every answer, so tags are never inspected.

use ex03_protocol::{Script, Slot, Step, steps::*};
use judge::replicas::histories::{KEYS, Writer, illustrated};
use judge::replicas::traffic::{REPLICAS, some, some_meetings};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

use crate::judge::causality::sets_show_unremoved_insertions;
use crate::judge::set_scripts::{
    Removals, SET, large_set_loses_removals, listing, lookup, meeting, merge_drops_insertions, merges_from_both,
    removals_are_forgotten, replica_or_message, tag_wraps_around, update, write,
};
use crate::judge::{HISTORIES, UNMERGED};

/// Sets that are read by looking up the two values of the shared histories, which have one hash.
const LOOKED_UP_SET: Replicas<Script> = Replicas {
    look: |slot| KEYS.map(|value| set_contains(slot, value.into())).to_vec(),
    ..SET
};

/// Sets that are read as a whole.
const LISTED_SET: Replicas<Script> = Replicas {
    look: |slot| vec![set_values(slot), set_len(slot), set_is_empty(slot)],
    ..SET
};

/// Builds an insertion of the shared histories. `key` is the index of the inserted value.
fn history_insert(slot: Slot, key: usize, _number: u32) -> Step {
    set_insert(slot, KEYS[key].into())
}

/// Returns the function that builds a removal of the shared histories.
fn history_remove(removals: Removals) -> Writer<Script> {
    match removals {
        Removals::Any => |slot, key, _number| set_remove(slot, KEYS[key].into()),
        Removals::OnlyPresent => |slot, key, _number| set_remove_present(slot, KEYS[key].into()),
    }
}

/// Checks `contains` in the shared histories of a critical check.
fn check_histories(property: &mut PropertyRunner<Script>, removals: Removals) -> Verdict {
    let writers = [history_insert, history_remove(removals)];
    HISTORIES.check(property, LOOKED_UP_SET, writers, sets_show_unremoved_insertions)
}

/// R7: a set contains exactly the values that were inserted and not removed since, and `remove`
/// returns whether the value was present.
pub fn a_set_contains_what_was_inserted(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![write(UNMERGED, Removals::Any), lookup(UNMERGED)];
    property.cases(256).forall(some(step), matches_reference)
}

/// R8: a removal deletes exactly the insertions that its replica has observed, so a concurrent
/// insertion wins.
pub fn set_insert_wins_over_a_concurrent_remove(property: &mut PropertyRunner<Script>) -> Verdict {
    let removals = Removals::tolerated_by(property);
    let step = prop_oneof![
        5 => write(REPLICAS, removals),
        1 => write(REPLICAS, Removals::OnlyPresent),
        4 => SET.merging(REPLICAS),
        2 => lookup(REPLICAS),
    ];

    let predicate = illustrated(SET, sets_show_unremoved_insertions);
    property
        .cases(256)
        .forall(some_meetings(step, meeting()), &predicate)
        .and_then(|| check_histories(property, removals))
        .and_then(|| property.every([tag_wraps_around()], &predicate))
        .and_then(|| property.burst(&merge_drops_insertions(), matches_reference))
}

/// R8, R11: merging states late, twice or in another order does not restore a removed value.
pub fn merging_an_old_set_does_not_restore_removed_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let removals = Removals::tolerated_by(property);
    let step = prop_oneof![
        4 => update(REPLICAS, removals),
        1 => SET.messages(REPLICAS),
        1 => lookup(replica_or_message()),
    ];
    let scripts = some_meetings(step, prop_oneof![meeting(), merges_from_both()]);

    property
        .cases(256)
        .forall(scripts, illustrated(SET, sets_show_unremoved_insertions))
        .and_then(|| check_histories(property, removals))
        .and_then(|| replicas::laws(property.cases(96), &SET, some(update(REPLICAS, removals))))
        .and_then(|| replicas::converges(property.cases(96), &SET, |count| some(update(0..count, removals))))
        .and_then(|| property.burst(&large_set_loses_removals(), matches_reference))
        .and_then(|| property.burst(&removals_are_forgotten(), matches_reference))
}

/// R8: after a merge, `values`, `len` and `is_empty` agree with the observed insertions
/// and removals.
pub fn set_queries_are_correct_after_merges(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => update(REPLICAS, Removals::OnlyPresent), 2 => listing(replica_or_message())];
    let writers = [history_insert, history_remove(Removals::OnlyPresent)];

    property
        .cases(256)
        .forall(some(step), illustrated(SET, sets_show_unremoved_insertions))
        .and_then(|| HISTORIES.check(property, LISTED_SET, writers, matches_reference))
}

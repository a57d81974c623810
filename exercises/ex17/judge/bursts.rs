//! Bursts: scripts that overflow any bounded table of actors, elements, keys or tombstones. A
//! submission that is too slow or too large for a burst passes.

use ex17_protocol::{Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::OLD;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};

use crate::judge::list::FRONT;
use crate::judge::{MANY, READER, WRITER};

/// The number of actors, elements or keys in a burst.
const BURST: u32 = judge::BURST as u32;
/// The number of `Orswot` elements that are looked up, because `contains` may take linear time.
const SAMPLE: u32 = 100;
/// The number of lists that share a burst, because `insert` and `delete` may take linear time.
const LISTS: Slot = 32;

/// Helper: checks that a clock keeps the count of every actor.
pub fn check_clock_actors(property: &mut PropertyRunner<Script>) -> Verdict {
    const DISTANCE_BETWEEN_READS: usize = 100;

    let actors = u64::from(BURST);
    let mut script = vec![clock_inc_many(WRITER, actors, 1), clock_merge(READER, WRITER)];
    for actor in (0..actors).rev().step_by(DISTANCE_BETWEEN_READS) {
        script.push(clock_get(READER, actor));
    }
    property.burst(&script, matches_reference)
}

/// Helper: checks that a `GCounter` keeps the count of every actor, and merges each once.
pub fn check_gcounter_actors(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        gcounter_inc_actors(WRITER, BURST),
        gcounter_merge(READER, WRITER),
        gcounter_merge(READER, WRITER),
        gcounter_read(READER),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks that a `PNCounter` keeps the count of every actor, and merges each once.
pub fn check_pncounter_actors(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        pncounter_dec_actors(WRITER, BURST),
        pncounter_merge(READER, WRITER),
        pncounter_merge(READER, WRITER),
        pncounter_read(READER),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks that a `GSet` keeps every element.
pub fn check_gset_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        gset_add_many(WRITER, BURST),
        gset_merge(READER, WRITER),
        gset_count(READER, BURST),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks that a map keeps every key.
pub fn check_map_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        map_insert_many(WRITER, BURST),
        map_merge(READER, WRITER),
        map_count(READER, BURST),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks that an `Automerge` keeps every key.
pub fn check_document_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        document_put_many(WRITER, BURST, BURST),
        document_merge(READER, WRITER),
        document_count(READER, BURST),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks `predicate` on the oldest and the newest of many keys of an `AutoCommit`.
pub fn check_commit_keys(
    property: &mut PropertyRunner<Script>,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let script = [
        commit_put_many(WRITER, BURST, BURST),
        commit_get(WRITER, "0".into()),
        commit_get(WRITER, (BURST - 1).to_string()),
    ];
    property.burst(&script, predicate)
}

/// Helper: checks that an `Orswot` keeps its oldest and its newest elements.
pub fn check_orswot_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        orswot_add_many(WRITER, BURST),
        orswot_merge(READER, WRITER),
        orswot_count(READER, SAMPLE),
        orswot_contains(READER, (BURST - 1).to_string()),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks that an old state restores no element of an `Orswot` after many later removals.
pub fn check_orswot_removals(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        orswot_add_many(WRITER, SAMPLE),
        orswot_copy(WRITER, OLD),
        orswot_remove_many(WRITER, SAMPLE),
        orswot_add_and_remove_many(WRITER, BURST),
        orswot_merge(READER, WRITER),
        orswot_merge(READER, OLD),
        orswot_count(READER, SAMPLE),
    ];
    property.burst(&script, matches_reference)
}

/// Helper: checks that an old state restores no element of a list with many deletions.
pub fn check_list_deletions(property: &mut PropertyRunner<Script>) -> Verdict {
    // A list whose merge takes quadratic time finishes only the smaller burst.
    check_merged_deletions(property, MANY).and_then(|| check_merged_deletions(property, BURST))
}

/// Helper: checks that the merged list of [`merge_many_deletions`] shows no deleted element.
fn check_merged_deletions(property: &mut PropertyRunner<Script>, deletions: u32) -> Verdict {
    // One element with the value 0 remains of each list, and one of these is deleted at the end.
    // The reference is not asked, which would double the time.
    let expected = vec![0; usize::from(LISTS) - 1];

    property.burst(&merge_many_deletions(deletions), |case| {
        for (at, _, response) in case.steps() {
            if let Response::list_values(values) = response {
                ensure!(*values == expected, Violation::wrong_value(at, &expected, values));
            }
        }
        Ok(())
    })
}

/// Returns a script in which [`LISTS`] lists delete at least `deletions` elements in all, and are
/// merged into one list. That list then merges a state from before the deletions, and is read.
fn merge_many_deletions(deletions: u32) -> Vec<Step> {
    let deleted_per_list = deletions.div_ceil(LISTS.into());
    let mut script = Vec::new();

    // Each list keeps only its first insertion, whose value is 0.
    for list in 0..LISTS {
        script.push(list_insert_many(list, FRONT, deleted_per_list + 1));
        if list == WRITER {
            script.push(list_copy(WRITER, OLD));
        }
        script.push(list_delete_many(list, deleted_per_list));
    }

    // Merging in pairs, as in a tournament, keeps most merges small.
    for round in 0..LISTS.ilog2() {
        let distance: Slot = 1 << round;
        for list in (0..LISTS).step_by(2 * usize::from(distance)) {
            script.push(list_merge(list, list + distance));
        }
    }

    // A list may discard its tombstones in `delete` alone.
    script.extend([list_delete(WRITER, FRONT), list_merge(WRITER, OLD), list_values(WRITER)]);
    script
}

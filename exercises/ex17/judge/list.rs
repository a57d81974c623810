//! Checks of a `CrdtList` without merges.

use std::ops::Range;

use ex17_protocol::{Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::btree_set, collection::vec, prelude::*};

use crate::judge::{ACTOR_INDICES, WRITER};

/// The value of a generated insertion, until [`number_insertions`] replaces the value.
pub const UNNUMBERED: u32 = 0;
/// The indices of generated insertions.
pub const INSERT_INDICES: Range<usize> = 0..5;
/// The indices of generated deletions.
pub const DELETE_INDICES: Range<usize> = 0..4;

/// Gives each insertion in `script` a value of its own, which identifies the element.
pub fn number_insertions(mut script: Vec<Step>) -> Vec<Step> {
    for (step, number) in script.iter_mut().zip(1..) {
        if let Step::list_insert { value, .. } = step {
            *value = number;
        }
    }
    script
}

/// R12: `insert` and `delete` act at their index; beyond the end, `insert` appends and `delete`
/// does nothing.
pub fn list_edits_act_at_their_index(property: &mut PropertyRunner<Script>) -> Verdict {
    let insert = (INSERT_INDICES, ACTOR_INDICES)
        .prop_map(|(index, actor_index)| list_insert(WRITER, index, UNNUMBERED, actor_index));
    let edits = (vec(insert, 0..8), btree_set(DELETE_INDICES, 0..3)).prop_map(|(mut script, deleted)| {
        for index in deleted.into_iter().rev() {
            script.push(list_delete(WRITER, index));
        }
        number_insertions(script)
    });

    let reads = [list_values(WRITER), list_len(WRITER)];
    property
        .cases(352)
        .forall(with_suffix(edits, &reads), matches_reference_before_tombstones)
}

/// Compares a script with the reference, unless shrinking has put a deletion at or after a deleted
/// element. An index may count such elements or skip them.
fn matches_reference_before_tombstones(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut first_tombstone = usize::MAX;
    for (_, step, _) in case.steps() {
        if let Step::list_delete { index, .. } = *step {
            if index >= first_tombstone {
                return Ok(());
            }
            first_tombstone = index;
        }
    }
    matches_reference(case)
}

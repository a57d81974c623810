//! Checks of a `CrdtList` without merges.

use std::ops::Range;

use ex17_protocol::{Place, Response, SIMILAR, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, with_suffix};
use proptest::{collection::btree_set, collection::vec, prelude::*};

use crate::judge::{ACTOR_INDICES, FEW, MANY, WRITER};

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
        .cases(192)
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

/// R12: a list is right with many elements and with huge indices, and when edits follow a deletion.
pub fn list_handles_many_elements_and_later_edits(property: &mut PropertyRunner<Script>) -> Verdict {
    /// A design whose positions are paths may need cubic time.
    const QUICK: u32 = 65;

    let edit = prop_oneof![
        3 => (INSERT_INDICES, ACTOR_INDICES).prop_map(|(index, actor)| list_insert(WRITER, index, UNNUMBERED, actor)),
        2 => DELETE_INDICES.prop_map(|index| list_delete(WRITER, index)),
    ];
    let reads = [list_values(WRITER), list_len(WRITER)];
    let mixed_edits = with_suffix(vec(edit, 4..16).prop_map(number_insertions), &reads);

    let mut index_is_cut = vec![list_insert_many(WRITER, 3, Place::End)];
    for index in boundary_values(u8::MAX.into()..=usize::MAX) {
        index_is_cut.extend([list_delete(WRITER, index), list_insert(WRITER, index, UNNUMBERED, 0)]);
    }
    index_is_cut.extend(reads.clone());

    let actor_moves_an_element = |slot| {
        let insertions =
            [(0, 0), (0, 1), (1, 0), (1, 1)].map(|(index, actor)| list_insert(slot, index, UNNUMBERED, actor));
        number_insertions([&insertions[..], &[list_values(slot)]].concat())
    };
    let fixed = SIMILAR
        .map(actor_moves_an_element)
        .chain([number_insertions(index_is_cut)]);

    let mut verdict = property.corners(|property| {
        property
            .cases(96)
            .forall(mixed_edits, counts_indices_in_one_way)
            .and_then(|| property.every(fixed, matches_reference))
    });
    for (place, largest) in [
        (Place::End, MANY),
        (Place::Middle, FEW),
        (Place::At(0), FEW),
        (Place::At(1), FEW),
    ] {
        let long_list = |count: u32| {
            let start = [list_insert_many(WRITER, count, place), list_values(WRITER)];
            let deletions = [
                list_delete_many(WRITER, 2, count as usize - 1),
                list_insert(WRITER, 1, count, 0),
            ];
            [start, deletions, reads.clone()].concat()
        };
        verdict = verdict.and_then(|| property.burst(QUICK, largest, long_list, matches_reference));
    }
    verdict
}

/// Checks that all indices skip deleted elements, as in the reference, or that all count them.
fn counts_indices_in_one_way(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut elements = Vec::<Option<u32>>::new();
    let mut counts_deleted = true;

    for (_, step, response) in case.steps() {
        match (step, response) {
            (&Step::list_insert { index, value, .. }, _) => elements.insert(index.min(elements.len()), Some(value)),
            (&Step::list_delete { index, .. }, _) if index < elements.len() => elements[index] = None,
            (_, Response::list_values(shown)) => counts_deleted &= elements.iter().flatten().eq(shown),
            (_, &Response::list_len(length)) => counts_deleted &= elements.iter().flatten().count() as u64 == length,
            _ => {}
        }
    }

    if counts_deleted {
        return Ok(());
    }
    matches_reference(case)
        .map_err(|it| it.rule("All indices skip deleted elements, as shown here, or all count them."))
}

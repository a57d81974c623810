//! Checks of a `CrdtList` without merges, which behaves like a vector.

use std::collections::BTreeMap;
use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, Script, Slot, Step, steps::*};
use judge::replicas::traffic::some;
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::{ACTOR_INDICES, TWO_REPLICAS, WRITER};

/// More insertions into one gap than positions of 64 bits allow, if each insertion halves the gap.
const PAST_64_BITS: u32 = 70;
/// More insertions into one gap than positions of 128 bits allow.
pub const PAST_128_BITS: u32 = 132;
/// More elements than a `u8` counts.
const PAST_A_BYTE: u32 = 260;
/// The length of a short list.
const SHORT: u32 = 3;

/// A value that no run of insertions uses.
pub const MARKER: u32 = 999;
/// The value of a generated insertion, until [`number_insertions`] replaces the value.
pub const UNNUMBERED: u32 = 0;

/// The first index of a list.
pub const FRONT: usize = 0;
/// The indices of generated insertions.
pub const INSERT_INDICES: Range<usize> = 0..5;
/// The indices of generated deletions.
pub const DELETE_INDICES: Range<usize> = 0..4;

/// Gives each insertion in `script` a value of its own, which identifies the element.
pub fn number_insertions(mut script: Vec<Step>) -> Vec<Step> {
    for (step, number) in script.iter_mut().zip(1..) {
        if let Step::list_insert { value, .. } | Step::list_insert_within { value, .. } = step {
            *value = number;
        }
    }
    script
}

/// Brings every index of a script without merges into the range of its list, and drops deletions
/// from an empty list.
fn wrap_indices(script: Vec<Step>) -> Vec<Step> {
    let mut lengths = BTreeMap::<Slot, usize>::new();

    let mut wrapped = Vec::new();
    for mut step in script {
        match &mut step {
            Step::list_insert { slot, index, .. } => {
                let length = lengths.entry(*slot).or_default();
                *index %= *length + 1;
                *length += 1;
            }
            Step::list_delete { slot, index } => {
                let length = lengths.entry(*slot).or_default();
                if *length == 0 {
                    continue;
                }
                *index %= *length;
                *length -= 1;
            }
            _ => {}
        }
        wrapped.push(step);
    }
    wrapped
}

/// Generates a script of insertions, deletions and the step `read`. An index may be beyond the end.
fn edits(read: fn(Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    let insert = (TWO_REPLICAS, INSERT_INDICES, ACTOR_INDICES)
        .prop_map(|(slot, index, actor_index)| list_insert(slot, index, UNNUMBERED, actor_index));
    let delete = (TWO_REPLICAS, DELETE_INDICES).prop_map(|(slot, index)| list_delete(slot, index));

    let step = prop_oneof![2 => insert, 1 => delete, 1 => TWO_REPLICAS.prop_map(read)];
    some(step).prop_map(number_insertions)
}

/// R12: the indices of `insert` and `delete` count only visible elements, and a `delete` beyond the
/// end removes none.
pub fn list_indices_skip_deleted_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = edits(list_values).prop_map(wrap_indices);

    let positions_run_out = run_of_insertions(FRONT + 1, PAST_128_BITS);
    let index_wraps = run_of_insertions(FRONT, PAST_A_BYTE);
    let fixed = [
        positions_run_out,
        index_wraps,
        positions_run_out_from_both_sides(),
        delete_beyond_the_end_removes_an_element(),
    ];

    let verdict = property.cases(128).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::never(fixed), matches_reference))
}

/// Returns a script that makes `count` insertions at `index` of a list of two elements. The script
/// then deletes and inserts near the end, and reads the list.
fn run_of_insertions(index: usize, count: u32) -> Vec<Step> {
    let near_the_end = count as usize;
    vec![
        list_insert_many(WRITER, FRONT, 2),
        list_insert_many(WRITER, index, count),
        list_delete(WRITER, near_the_end),
        list_insert(WRITER, near_the_end - 1, MARKER, MAIN_ACTOR),
        list_values(WRITER),
    ]
}

/// Returns a script that always inserts in the middle, which narrows one gap from both sides.
fn positions_run_out_from_both_sides() -> Vec<Step> {
    let mut script = Vec::new();
    for length in 0..PAST_64_BITS {
        let middle = length as usize / 2;
        script.push(list_insert(WRITER, middle, length, MAIN_ACTOR));
    }
    script.push(list_values(WRITER));
    script
}

/// Returns a script that deletes at indices just beyond and far beyond the end of a short list.
fn delete_beyond_the_end_removes_an_element() -> Vec<Step> {
    let length = SHORT as usize;
    let zero_in_32_bits = 1 << u32::BITS;

    let mut script = vec![list_insert_many(WRITER, FRONT, SHORT)];
    for index in [length, length + 1, zero_in_32_bits, usize::MAX] {
        script.extend([list_try_delete(WRITER, index), list_values(WRITER)]);
    }
    script
}

/// R12: beyond the end, `insert` appends, and `delete` does nothing.
pub fn list_handles_indices_beyond_the_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let index_is_cut_to_8_bits = edit_beyond_the_end(1 << u8::BITS, SHORT);
    let index_is_cut_to_32_bits = edit_beyond_the_end(1 << u32::BITS, SHORT);
    let index_overflows = edit_beyond_the_end(usize::MAX, SHORT);
    let positions_run_out = edit_beyond_the_end(PAST_128_BITS as usize, PAST_64_BITS);
    let fixed = [
        index_is_cut_to_8_bits,
        index_is_cut_to_32_bits,
        index_overflows,
        positions_run_out,
    ];

    let verdict = property.cases(128).forall(edits(list_values), matches_reference);
    verdict.and_then(|| property.every(fixed, matches_reference))
}

/// Returns a script that deletes, inserts `count` values and deletes again, all at an `index` that
/// stays beyond the end of the list.
fn edit_beyond_the_end(index: usize, count: u32) -> Vec<Step> {
    vec![
        list_delete(WRITER, index),
        list_insert_many(WRITER, index, count),
        list_delete(WRITER, index),
        list_values(WRITER),
    ]
}

/// R12: `len` is the number of visible elements.
pub fn list_len_excludes_deleted_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = edits(list_len).prop_map(wrap_indices);
    let ignored_delete_lowers_the_length = [
        list_insert_many(WRITER, FRONT, PAST_64_BITS),
        list_delete(WRITER, PAST_64_BITS as usize),
        list_len(WRITER),
        list_delete_many(WRITER, PAST_64_BITS + 1),
        list_len(WRITER),
    ];

    let verdict = property.cases(96).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(shrink::never([ignored_delete_lowers_the_length]), matches_reference))
}

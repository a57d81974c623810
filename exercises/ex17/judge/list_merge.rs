//! Checks of `CrdtList` replicas that merge.
//!
//! A panic or a refusal beyond the end of a list does no harm, so these checks use
//! `list_insert_within` and `list_try_delete`.

use std::ops::Range;

use ex17_protocol::{MAIN_ACTOR, Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{OLD, Writer, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs, some};
use judge::replicas::{self, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::bursts::check_list_deletions;
use crate::judge::list::{DELETE_INDICES, FRONT, INSERT_INDICES, MARKER, PAST_128_BITS, UNNUMBERED, number_insertions};
use crate::judge::list_model::{has_the_right_elements, has_the_right_order};
use crate::judge::{ACTOR_INDICES, HISTORIES, READER, WRITER};

const LIST: Replicas<Script> = Replicas {
    copy: list_copy,
    merge: list_merge,
    look: |slot| vec![list_values(slot)],
};
/// Reads a list through `iter`, and then through `len`.
const LIST_WITH_LENGTH: Replicas<Script> = Replicas {
    look: |slot| vec![list_values(slot), list_len(slot)],
    ..LIST
};

/// Builds the insertions and the deletions of [`HISTORIES`], whose keys serve as indices.
const INSERT_AND_DELETE: [Writer<Script>; 2] = [
    |slot, index, value| list_insert_within(slot, index, value, MAIN_ACTOR),
    |slot, index, _value| list_try_delete(slot, index),
];

/// Generates an insertion into one of the lists in `slots`.
fn insert(slots: Range<Slot>) -> impl Strategy<Value = Step> {
    let arguments = (slots, INSERT_INDICES, ACTOR_INDICES);
    arguments.prop_map(|(slot, index, actor_index)| list_insert_within(slot, index, UNNUMBERED, actor_index))
}

/// Generates a script of writes, merges and messages. A read follows each merge and precedes each
/// deletion, because the history alone does not tell the model the order of the elements.
fn observed_changes() -> impl Strategy<Value = Vec<Step>> {
    let insertion = insert(REPLICAS).prop_map(|step| vec![step]);
    let deletion =
        (REPLICAS, DELETE_INDICES).prop_map(|(slot, index)| vec![list_values(slot), list_try_delete(slot, index)]);

    let merge_and_read = |(slot, other)| vec![list_merge(slot, other), list_values(slot)];
    let send = (REPLICAS, MESSAGES).prop_map(|(slot, message)| vec![list_copy(slot, message)]);
    let receive = (REPLICAS, MESSAGES).prop_map(merge_and_read);

    let group = prop_oneof![
        6 => prop_oneof![3 => insertion, 1 => deletion],
        3 => pairs(REPLICAS).prop_map(merge_and_read),
        1 => send,
        1 => receive,
        1 => LIST.meeting(REPLICAS, list_values),
    ];
    vec(group, 1..28).prop_map(|groups| number_insertions(groups.concat()))
}

/// R13: a merged list contains, once each, the elements whose insertion it has observed and whose
/// deletion it has not.
pub fn lists_hold_what_was_inserted_and_not_deleted(property: &mut PropertyRunner<Script>) -> Verdict {
    let old_tombstones_are_dropped = [
        list_insert_many(WRITER, FRONT, PAST_128_BITS),
        list_copy(WRITER, OLD),
        list_merge(READER, WRITER),
        list_delete_many(READER, PAST_128_BITS - 1),
        list_merge(READER, OLD),
        list_values(READER),
        list_merge(WRITER, READER),
        list_values(WRITER),
    ];
    let fixed = shrink::never([old_tombstones_are_dropped]);

    let predicate = illustrated(LIST, has_the_right_elements);
    let verdict = property.cases(128).forall(observed_changes(), predicate);
    verdict
        .and_then(|| HISTORIES.check(property, LIST, INSERT_AND_DELETE, has_the_right_elements))
        .and_then(|| property.every(fixed, illustrated(LIST, matches_reference)))
        .and_then(|| check_list_deletions(property))
}

/// R13: each element stays where it was inserted, and all replicas show the elements in one order.
pub fn lists_agree_on_one_order_of_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = illustrated(LIST, has_the_right_order);
    let verdict = property.cases(256).forall(observed_changes(), predicate);
    verdict.and_then(|| HISTORIES.check(property, LIST, INSERT_AND_DELETE, has_the_right_order))
}

/// R13: after a merge, `len` is the number of elements that `iter` returns.
pub fn merged_lists_report_their_length(property: &mut PropertyRunner<Script>) -> Verdict {
    let merged_list_stays_empty = [
        list_insert(WRITER, FRONT, MARKER, MAIN_ACTOR),
        list_merge(READER, WRITER),
        list_len(READER),
    ];

    let verdict = HISTORIES.check(property, LIST_WITH_LENGTH, INSERT_AND_DELETE, length_matches_values);
    verdict.and_then(|| property.every(shrink::never([merged_list_stays_empty]), matches_reference))
}

/// Checks that a `len` right after an `iter` of the same list returns the number of those values.
fn length_matches_values(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps_with_successors = case.steps().zip(case.steps().skip(1));

    for ((_, step, response), (next_at, next_step, next_response)) in steps_with_successors {
        let (Step::list_values { slot }, Response::list_values(values)) = (step, response) else {
            continue;
        };
        if let Response::list_len(length) = next_response
            && *next_step == list_len(*slot)
        {
            ensure!(
                *length == values.len() as u64,
                Violation::new(next_at, values.len(), length)
            );
        }
    }
    Ok(())
}

/// Generates a script of writes, merges and messages among the lists in `slots`, without reads.
fn changes(slots: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    let delete = (slots.clone(), DELETE_INDICES).prop_map(|(slot, index)| list_try_delete(slot, index));
    let write = prop_oneof![3 => insert(slots.clone()), 1 => delete];
    some(LIST.among(slots, write)).prop_map(number_insertions)
}

/// R18, R20: the merge of two `CrdtList` is commutative, associative and idempotent.
pub fn list_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(40), &LIST, changes(REPLICAS))
}

/// R18, R20: `CrdtList` replicas that have observed each other's changes show the same values in
/// the same order.
pub fn lists_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(40), &LIST, |count| changes(0..count))
}

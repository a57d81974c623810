//! Checks of `CrdtList`. One replica behaves like a vector. Merged replicas follow the strong list
//! specification (Attiya et al. 2016, "Specification and Complexity of Collaborative Text
//! Editing").
//!
//! A panic or a refusal beyond the end of a list does no harm, so critical checks use
//! `list_insert_within` and `list_try_delete`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ex17_protocol::{Response, Script, Slot, Step, steps::*};
use judge::replicas::histories::{OLD, illustrated};
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs, plays_by_the_rules, some};
use judge::replicas::{self, Knowledge, Replicas};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::bursts::check_list_deletions;
use crate::judge::{HISTORIES, READER, WRITER};

/// More insertions into one gap than positions of 64 bits allow, if each halves the gap.
const PAST_64_BITS: u32 = 70;
/// The same for positions of 128 bits.
const PAST_128_BITS: u32 = 132;
/// More elements than a `u8` counts.
const PAST_A_BYTE: u32 = 260;
/// A value that no run of insertions uses.
const MARKER: u32 = 999;
/// The first index of a list.
const FRONT: usize = 0;
/// Selects the first of a replica's actors.
const ACTOR: u8 = 0;

const LIST: Replicas<Script> = Replicas {
    copy: list_copy,
    merge: list_merge,
    look: |c| vec![list_values(c)],
};

fn inserting(lists: Range<Slot>) -> impl Strategy<Value = Step> {
    (lists, 0..5_usize, 0..2_u8).prop_map(|(c, index, name)| list_insert_within(c, index, 0, name))
}

fn deleting(lists: Range<Slot>) -> impl Strategy<Value = Step> {
    (lists, 0..4_usize).prop_map(|(c, index)| list_try_delete(c, index))
}

fn writing(lists: Range<Slot>) -> impl Strategy<Value = Step> {
    prop_oneof![3 => inserting(lists.clone()), 1 => deleting(lists)]
}

/// Gives each insertion a value of its own.
fn numbered(mut script: Vec<Step>) -> Vec<Step> {
    for (step, number) in script.iter_mut().zip(1..) {
        if let Step::list_insert { value, .. } | Step::list_insert_within { value, .. } = step {
            *value = number;
        }
    }
    script
}

/// Brings every index of a script without merges into range, and drops deletions from an empty
/// list.
fn clamp_indices(mut script: Vec<Step>) -> Vec<Step> {
    let mut lengths = BTreeMap::<Slot, usize>::new();
    script.retain_mut(|step| {
        match step {
            Step::list_insert { c, index, .. } => {
                let length = lengths.entry(*c).or_default();
                *index %= *length + 1;
                *length += 1;
            }
            Step::list_delete { c, index } => {
                let length = lengths.entry(*c).or_default();
                if *length == 0 {
                    return false;
                }
                *index %= *length;
                *length -= 1;
            }
            _ => {}
        }
        true
    });
    script
}

/// Generates insertions, deletions and queries without merges. An index may be beyond the end.
fn without_merges(read: fn(Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    let insert = (0..2_u8, 0..5_usize, 0..2_u8).prop_map(|(c, index, name)| list_insert(c, index, 0, name));
    let delete = (0..2_u8, 0..4_usize).prop_map(|(c, index)| list_delete(c, index));
    let step = prop_oneof![2 => insert, 1 => delete, 1 => (0..2_u8).prop_map(read)];
    some(step).prop_map(numbered)
}

/// R12: the indices of `insert` and `delete` count only visible elements, and a `delete` beyond the
/// end removes none.
pub fn list_indices_skip_deleted_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let run = |index, count: u32| {
        let near_end = count as usize;
        vec![
            list_insert_many(WRITER, FRONT, 2),
            list_insert_many(WRITER, index, count),
            list_delete(WRITER, near_end),
            list_insert(WRITER, near_end - 1, MARKER, ACTOR),
            list_values(WRITER),
        ]
    };

    // Inserting in the middle narrows one gap from both sides.
    let middle = (0..PAST_64_BITS)
        .map(|value| list_insert(WRITER, value as usize / 2, value, ACTOR))
        .chain([list_values(WRITER)])
        .collect();

    let length = 3;
    let mut beyond_the_end = vec![list_insert_many(WRITER, FRONT, length)];
    // A cast to 32 bits turns the third index into 0.
    for index in [length as usize, length as usize + 1, 1 << u32::BITS, usize::MAX] {
        beyond_the_end.extend([list_try_delete(WRITER, index), list_values(WRITER)]);
    }

    let fixed = [
        run(FRONT + 1, PAST_128_BITS),
        run(FRONT, PAST_A_BYTE),
        middle,
        beyond_the_end,
    ];
    property
        .cases(128)
        .forall(without_merges(list_values).prop_map(clamp_indices), matches_reference)
        .and_then(|| property.every(shrink::never(fixed), matches_reference))
}

/// R12: beyond the end, `insert` appends, and `delete` does nothing.
pub fn list_handles_indices_beyond_the_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |index, count| {
        vec![
            list_delete(WRITER, index),
            list_insert_many(WRITER, index, count),
            list_delete(WRITER, index),
            list_values(WRITER),
        ]
    };
    // A cast to a narrower type turns the first two into 0.
    let mut fixed = [1 << u8::BITS, 1 << u32::BITS, usize::MAX]
        .map(|index| script(index, 3))
        .to_vec();
    fixed.push(script(PAST_128_BITS as usize, PAST_64_BITS));

    property
        .cases(128)
        .forall(without_merges(list_values), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R12: `len` is the number of visible elements.
pub fn list_len_excludes_deleted_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    let emptied = [
        list_insert_many(WRITER, FRONT, PAST_64_BITS),
        list_delete(WRITER, PAST_64_BITS as usize),
        list_len(WRITER),
        list_delete_many(WRITER, PAST_64_BITS + 1),
        list_len(WRITER),
    ];

    property
        .cases(96)
        .forall(without_merges(list_len).prop_map(clamp_indices), matches_reference)
        .and_then(|| property.every(shrink::never([emptied]), matches_reference))
}

/// Generates writes and merges, with a read wherever the history does not determine the order.
fn edited() -> impl Strategy<Value = Vec<Step>> {
    let writing = prop_oneof![
        3 => inserting(REPLICAS).prop_map(|step| vec![step]),
        1 => (REPLICAS, 0..4_usize).prop_map(|(c, index)| vec![list_values(c), list_try_delete(c, index)]),
    ];
    let merging = pairs(REPLICAS).prop_map(|(c, other)| vec![list_merge(c, other), list_values(c)]);
    let message = (REPLICAS, MESSAGES, any::<bool>()).prop_map(|(c, message, is_sent)| {
        if is_sent {
            vec![list_copy(c, message)]
        } else {
            vec![list_merge(c, message), list_values(c)]
        }
    });
    let meeting = LIST.meeting(REPLICAS, list_values);
    vec(
        prop_oneof![6 => writing, 3 => merging, 2 => message, 1 => meeting],
        1..20,
    )
    .prop_map(|steps| numbered(steps.concat()))
}

/// R13: a merged list contains, once each, the elements whose insertion it has observed and whose
/// deletion it has not.
pub fn lists_hold_what_was_inserted_and_not_deleted(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(128)
        .forall(
            edited(),
            illustrated(LIST, |case| History::default().replay(case, Extent::Values)),
        )
        .and_then(|| {
            HISTORIES.check(property, LIST, [insert_near_front, delete_near_front], |case| {
                History::default().replay(case, Extent::Values)
            })
        })
        .and_then(|| {
            let script = [
                list_insert_many(WRITER, FRONT, PAST_128_BITS),
                list_copy(WRITER, OLD),
                list_merge(READER, WRITER),
                list_delete_many(READER, PAST_128_BITS - 1),
                list_merge(READER, OLD),
                list_values(READER),
                list_merge(WRITER, READER),
                list_values(WRITER),
            ];
            property.every(shrink::never([&script]), illustrated(LIST, matches_reference))
        })
        .and_then(|| check_list_deletions(property))
}

/// R13: each element stays where it was inserted, and all replicas show the elements in one order.
pub fn lists_agree_on_one_order_of_elements(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(256)
        .forall(
            edited(),
            illustrated(LIST, |case| History::default().replay(case, Extent::Order)),
        )
        .and_then(|| {
            HISTORIES.check(property, LIST, [insert_near_front, delete_near_front], |case| {
                History::default().replay(case, Extent::Order)
            })
        })
        .and_then(|| {
            // The writer has made fewer insertions than it has observed.
            let observed = 20;
            let middle = 5;
            let script = [
                list_insert_many(READER, FRONT, observed),
                list_merge(WRITER, READER),
                list_insert(WRITER, FRONT, MARKER, ACTOR),
                list_insert(WRITER, middle, MARKER + 1, ACTOR),
                list_merge(READER, WRITER),
                list_values(READER),
            ];
            property.every(shrink::never([&script]), illustrated(LIST, matches_reference))
        })
}

/// R13: after a merge, `len` is the number of elements that `iter` returns.
pub fn merged_lists_report_their_length(property: &mut PropertyRunner<Script>) -> Verdict {
    let lists = Replicas {
        look: |c| vec![list_values(c), list_len(c)],
        ..LIST
    };
    HISTORIES
        .check(property, lists, [insert_near_front, delete_near_front], |case| {
            for ((_, first, values), (at, second, length)) in case.steps().zip(case.steps().skip(1)) {
                if let (Step::list_values { c }, Response::list_values(values)) = (first, values)
                    && *second == list_len(*c)
                    && let Response::list_len(length) = length
                    && *length != values.len() as u64
                {
                    return Err(Violation::new(at, values.len(), length));
                }
            }
            Ok(())
        })
        .and_then(|| {
            property.every(
                shrink::never([[
                    list_insert(WRITER, FRONT, MARKER, ACTOR),
                    list_merge(READER, WRITER),
                    list_len(READER),
                ]]),
                matches_reference,
            )
        })
}

fn insert_near_front(c: Slot, index: usize, value: u32) -> Step {
    list_insert_within(c, index, value, ACTOR)
}

fn delete_near_front(c: Slot, index: usize, _: u32) -> Step {
    list_try_delete(c, index)
}

/// The aspects of a list that a check compares.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Extent {
    /// The elements only.
    Values,
    /// The elements and their order.
    Order,
}

/// A model of the lists in a script. Elements are identified by their unique values.
#[derive(Default)]
struct History {
    knowledge: Knowledge,
    inserted: BTreeMap<usize, u32>,
    deleted: BTreeMap<usize, u32>,
    /// The visible elements of each list, or `None` between a merge and the next read.
    visible: BTreeMap<Slot, Option<Vec<u32>>>,
    /// The observed direct successors of each element.
    successors: BTreeMap<u32, BTreeSet<u32>>,
}

impl History {
    /// Checks a script. Skips one that writes to a copy, repeats a value or deletes an unknown
    /// element.
    fn replay(&mut self, case: &Case<'_, Script>, extent: Extent) -> Result<(), Violation> {
        let written = |step: &Step| match step {
            Step::list_insert_within { c, .. } | Step::list_try_delete { c, .. } => Some((*c, false)),
            Step::list_copy { copy, .. } => Some((*copy, true)),
            _ => None,
        };
        if !plays_by_the_rules(written, case.steps().map(|(_, step, _)| step)) {
            return Ok(());
        }
        for (at, step, response) in case.steps() {
            match (step, response) {
                (Step::list_insert_within { c, index, value, .. }, _) => {
                    if self.inserted.values().any(|other| other == value) {
                        return Ok(());
                    }
                    self.insert(at, *c, *index, *value, extent)?;
                }
                (Step::list_try_delete { c, index }, _) => {
                    let Some(list) = self.visible(*c) else {
                        return Ok(());
                    };
                    if *index < list.len() {
                        let value = list.remove(*index);
                        self.knowledge.write(*c, at);
                        self.deleted.insert(at, value);
                    }
                }
                (Step::list_merge { c, other }, _) => {
                    self.knowledge.merge(*c, *other);
                    self.visible.insert(*c, None);
                }
                (Step::list_copy { c, copy }, _) => {
                    self.knowledge.copy(*c, *copy);
                    let list = self.visible(*c).clone();
                    self.visible.insert(*copy, list);
                }
                (Step::list_values { c }, Response::list_values(list)) => self.check_read(at, *c, list, extent)?,
                _ => {}
            }
        }
        Ok(())
    }

    fn visible(&mut self, c: Slot) -> &mut Option<Vec<u32>> {
        self.visible.entry(c).or_insert_with(|| Some(Vec::new()))
    }

    fn insert(&mut self, at: usize, c: Slot, index: usize, value: u32, extent: Extent) -> Result<(), Violation> {
        self.knowledge.write(c, at);
        self.inserted.insert(at, value);
        if extent == Extent::Values {
            // The position is not checked, so the target of a later deletion is unknown.
            self.visible.insert(c, None);
        }
        let Some(list) = self.visible(c) else {
            return Ok(());
        };
        list.insert(index.min(list.len()), value);
        let list = list.clone();
        self.record_order(at, &list)
    }

    fn check_read(&mut self, at: usize, c: Slot, list: &[u32], extent: Extent) -> Result<(), Violation> {
        let received = self.knowledge.heard_by(c);
        let of = |writes: &BTreeMap<usize, u32>| -> BTreeSet<u32> {
            received.iter().filter_map(|write| writes.get(write).copied()).collect()
        };
        let (inserted, deleted) = (of(&self.inserted), of(&self.deleted));
        let mut sorted = list.to_vec();
        sorted.sort_unstable();
        if !sorted.iter().eq(inserted.difference(&deleted)) {
            let visible_values: Vec<&u32> = inserted.difference(&deleted).collect();
            return Err(Violation::new(
                at,
                format!("{visible_values:?} in any order"),
                format!("{list:?}"),
            ));
        }
        if extent == Extent::Order {
            if let Some(known) = self.visible(c)
                && known != list
            {
                return Err(Violation::new(at, format!("{known:?}"), format!("{list:?}")));
            }
            self.record_order(at, list)?;
        }
        self.visible.insert(c, Some(list.to_vec()));
        Ok(())
    }

    /// Records the order of `list`, or fails if it contradicts an earlier order.
    fn record_order(&mut self, at: usize, list: &[u32]) -> Result<(), Violation> {
        for pair in list.windows(2) {
            let [first, second] = [pair[0], pair[1]];
            if self.successors.get(&first).is_some_and(|known| known.contains(&second)) {
                continue;
            }
            if self.is_after(first, second) {
                let expected = format!("{second} before {first}, as earlier insertions and reads imply");
                return Err(Violation::new(at, expected, format!("{list:?}")));
            }
            self.successors.entry(first).or_default().insert(second);
        }
        Ok(())
    }

    /// Returns whether the recorded orders imply that `later` comes after `earlier`.
    fn is_after(&self, later: u32, earlier: u32) -> bool {
        let mut open = vec![earlier];
        let mut visited = BTreeSet::new();
        while let Some(element) = open.pop() {
            if element == later {
                return true;
            }
            if visited.insert(element) {
                open.extend(self.successors.get(&element).into_iter().flatten());
            }
        }
        false
    }
}

fn updates(lists: Range<Slot>) -> impl Strategy<Value = Vec<Step>> {
    some(LIST.among(lists.clone(), writing(lists))).prop_map(numbered)
}

/// R18, R20: the merge of two `CrdtList` is commutative, associative and idempotent.
pub fn list_merge_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::laws(property.cases(40), &LIST, updates(REPLICAS))
}

/// R18, R20: `CrdtList` replicas that have observed each other's changes show the same values in
/// the same order.
pub fn lists_converge(property: &mut PropertyRunner<Script>) -> Verdict {
    replicas::converges(property.cases(40), &LIST, |count| updates(0..count))
}

//! Generates requests from the [`History`] of a slot. The requests come from
//! successive leaders, in any order.

use ex27_protocol::{HISTORIES, History, Part, Slot, Step, TERMS, steps::*};
use proptest::{collection::vec, prelude::*};

/// A number of entries, or a commit index, that stands for the whole log of a short history.
pub const WHOLE: u64 = 9;
/// The commit index of a leader that has committed nothing.
pub const NO_COMMIT: u64 = 0;

/// Returns the steps that read the log in a slot.
pub type Queries = fn(Slot) -> Vec<Step>;

pub const NO_QUERIES: Queries = |_| Vec::new();
pub const READ_ENTRIES: Queries = |slot| vec![entries(slot)];
pub const READ_COMMIT: Queries = |slot| vec![commit_index(slot)];
pub const READ_LOG: Queries = |slot| vec![entries(slot), commit_index(slot)];

/// Generates a slot. Each slot has its own history of leaders and entries.
pub fn any_slot() -> impl Strategy<Value = Slot> {
    0..HISTORIES
}

/// Returns `steps`, each followed by the `queries` of `slot`.
pub fn with_queries(slot: Slot, steps: impl IntoIterator<Item = Step>, queries: Queries) -> Vec<Step> {
    let mut script = Vec::new();
    for step in steps {
        script.push(step);
        script.extend(queries(slot));
    }
    script
}

/// Generates a request from the slot's history, with a commit index of at most `max_commit`.
pub fn request(slot: Slot, max_commit: u64) -> impl Strategy<Value = Step> {
    // A request that starts at index 0 matches every log, so the log grows often enough.
    let prev = prop_oneof![2 => Just(0), 3 => 0..8_u64];
    let count = prop_oneof![Just(WHOLE), 0..6_u64];

    (1..=TERMS, prev, count, 0..=max_commit).prop_map(move |(term, prev, count, commit)| {
        let part = Part::of_term(term).after(prev).sending(count).committing(commit);
        replicate(slot, part)
    })
}

/// Generates requests with commit indexes up to `max_commit`, each followed by `queries`.
pub fn requests(max_commit: u64, queries: Queries) -> impl Strategy<Value = Vec<Step>> {
    any_slot().prop_flat_map(move |slot| {
        let steps = vec(request(slot, max_commit), 1..12);
        steps.prop_map(move |steps| with_queries(slot, steps, queries))
    })
}

/// Returns the steps that receive exactly the entries committed by the end of `term`, and then
/// compact the log.
pub fn compact_committed_log(slot: Slot, term: u64) -> Vec<Step> {
    let committed = History::of(slot).committed(term);
    let part = Part::of_term(term).sending(committed).committing(WHOLE);
    vec![replicate(slot, part), compact(slot)]
}

//! Scripts of the manager that several checks share.

use ex15_protocol::{Algorithm, Step, steps::*};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::{BEATS, LOCAL, LONG_SILENCE, LONGER_SILENCE, SHARDS, with_queries_after_each};

/// The IDs of the other members, on both sides of [`LOCAL`].
pub const OTHERS: [u64; 8] = [1, 2, 3, 4, 6, 7, 8, 9];
/// The most members that send heartbeats together.
const MAX_SENDERS: usize = 4;

/// Returns the step that creates the usual manager.
pub fn bully_manager() -> Step {
    manager(LOCAL, SHARDS, Algorithm::Bully)
}

/// Generates the IDs of at least `min_count` other members, in any order.
pub fn other_members(min_count: usize) -> impl Strategy<Value = Vec<u64>> {
    subsequence(OTHERS.to_vec(), min_count..=MAX_SENDERS).prop_shuffle()
}

/// Generates heartbeats of one member, a `join` or a `leave`.
pub fn membership_event() -> impl Strategy<Value = Vec<Step>> {
    let member = || select(vec![1_u64, 2, 3, 4, 6, 7]);
    prop_oneof![
        member().prop_map(|id| vec![beat(id)]),
        member().prop_map(|id| vec![beat_regularly(vec![id], BEATS)]),
        Just(vec![join()]),
        Just(vec![leave()]),
    ]
}

/// Generates regular heartbeats of some members, a long silence, and this many `checks`.
pub fn outage(checks: usize) -> impl Strategy<Value = Vec<Step>> {
    other_members(1).prop_map(move |ids| {
        let mut steps = vec![beat_regularly(ids, BEATS), pass(LONG_SILENCE)];
        steps.extend(vec![check(); checks]);
        steps
    })
}

/// Returns a script that takes two members through every change of state, with `query` after each
/// step.
pub fn life_cycle(query: Step) -> Vec<Step> {
    let heartbeats = || beat_regularly(vec![0, u64::MAX], BEATS);

    let become_suspected = vec![join(), heartbeats(), pass(LONG_SILENCE), check()];
    let recover_and_fail = vec![heartbeats(), pass(LONGER_SILENCE), check(), check(), check()];
    let return_while_local_node_is_absent = vec![leave(), beat(0), join()];
    let fail_again = vec![heartbeats(), pass(u32::MAX), check(), check()];
    let phases = [
        become_suspected,
        recover_and_fail,
        return_while_local_node_is_absent,
        fail_again,
    ];

    let mut script = vec![bully_manager()];
    script.extend(with_queries_after_each(phases.concat(), &[query]));
    script
}

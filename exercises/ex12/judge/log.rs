//! The safety checks of `MultiPaxos`, which accept every refusal.

use ex12_protocol::{RoleIndex, Script, Step};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::histories::acceptor_subsets;
use crate::judge::histories::log::{
    Observer, Turn, history_of, observe_each, observed, outages, random_faults, shifting_majorities,
};
use crate::judge::model::log::is_safe;
use crate::judge::progress;

/// The number of acceptors in fixed scripts.
const TOTAL: usize = 3;
/// All acceptors of a fixed script.
const ALL: &[RoleIndex] = &[0, 1, 2];
/// The first leader in fixed scripts.
const LEADER: u64 = 1;
/// The proposer that takes over in fixed scripts.
const RIVAL: u64 = 2;

/// R13: `append` needs a majority, and `log` keeps exactly the chosen values, once each and in
/// order.
pub fn log_entries_never_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prop_oneof![
        4 => observed(shifting_majorities(), Observer::LogAround),
        1 => observed(random_faults(), Observer::LogAround),
        1 => observed(shifting_majorities(), Observer::LogOfEqualValues),
    ];

    let fixed = observe_each(interrupted_appends(), Observer::LogAround);

    let verdict = property.cases(300).forall(scripts, is_safe);
    let verdict = verdict.and_then(|| property.every(fixed, is_safe));
    property.require_progress(verdict, progress::log_grows())
}

/// R13: without a majority `append` chooses nothing, and `log` holds exactly the chosen values.
pub fn append_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = (1..=6_usize).prop_flat_map(lost_majorities);
    let scripts = observed(histories, Observer::LogAround);
    let fixed = observe_each(outages(), Observer::LogAround);

    let verdict = property.cases(96).forall(scripts, is_safe);
    let verdict = verdict.and_then(|| property.every(fixed, is_safe));
    property.require_progress(verdict, progress::log_grows())
}

/// Generates up to two appends with all `total` acceptors, and then two appends without a majority.
fn lost_majorities(total: usize) -> impl Strategy<Value = Vec<Step>> {
    (0..=2_usize, acceptor_subsets(total, 0..=total / 2)).prop_map(move |(healthy_turns, survivors)| {
        let everyone = Vec::from_iter(0..total);

        let mut turns = vec![Turn::new(LEADER, &everyone); healthy_turns];
        turns.extend(vec![Turn::new(LEADER, &survivors); 2]);
        history_of(total, &turns)
    })
}

/// Returns every history in which an append reaches only one acceptor, and two turns with a
/// majority follow. These histories catch a number that is used for two values at one position.
fn interrupted_appends() -> Vec<Vec<Step>> {
    const NEWCOMER: u64 = 0;
    const MAJORITIES: [&[RoleIndex]; 4] = [&[0, 1], &[0, 2], &[1, 2], ALL];

    let mut histories = Vec::new();
    for [next_leader, last_leader] in [[LEADER, LEADER], [LEADER, RIVAL], [RIVAL, NEWCOMER], [RIVAL, LEADER]] {
        for next_majority in MAJORITIES {
            for last_majority in MAJORITIES {
                let next = Turn::new(next_leader, next_majority);
                let last = Turn::new(last_leader, last_majority);
                histories.extend((0..TOTAL).map(|reached| interrupted_append(reached, &next, &last)));
            }
        }
    }
    histories
}

/// Returns a history in which the second append of [`LEADER`] reaches only the acceptor `reached`.
/// The turns `next` and `last` follow.
fn interrupted_append(reached: RoleIndex, next: &Turn, last: &Turn) -> Vec<Step> {
    let mut turns = vec![Turn::new(LEADER, ALL), Turn::new(LEADER, &[reached]), next.clone()];
    // A replaced leader needs two appends to take over.
    turns.extend([last.clone(), last.clone()]);
    history_of(TOTAL, &turns)
}

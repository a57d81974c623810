//! When nodes go and others come.

use ex21_protocol::{Mode, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::modes::{acks, any_mode, matches_if_enough_followers, some_lags};
use crate::judge::{Case, LONG};

/// Nothing is asked if so many nodes were lost that a confirmed write may have been lost with them.
fn matches_if_confirmed(case: &Case<'_>) -> Result<(), Violation> {
    let (mut can_lose, mut lost) = (0, 0);
    for (_, step, _) in case.steps() {
        match step {
            Step::lead { mode, lags } => can_lose = acks(*mode, lags.len()).min(lags.len()),
            Step::lose { .. } => lost += 1,
            _ => {}
        }
    }
    if lost > can_lose {
        Ok(())
    } else {
        matches_if_enough_followers(case)
    }
}

/// Followers of which some are far behind.
fn uneven_lags() -> impl Strategy<Value = Vec<u16>> {
    Just(vec![25, 225, 425]).prop_shuffle()
}

fn writes() -> impl Strategy<Value = Vec<Step>> {
    vec((0..2_u8).prop_map(put), 1..6)
}

/// R9: the election takes a node that has all confirmed writes, if any has them: if as many nodes are lost as a write waited for
/// followers, leader included, nothing is lost.
pub fn an_election_keeps_confirmed_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let waited = prop_oneof![
        1 => Just((Mode::Synchronous, 3)),
        4 => (1..4_u8).prop_map(|acks| (Mode::SemiSynchronous(acks), usize::from(acks))),
    ];
    let script = waited.prop_flat_map(|(mode, acks)| {
        let lost = subsequence(vec![1_u8, 2, 3], 0..acks);
        (uneven_lags(), writes(), lost).prop_map(move |(lags, writes, lost)| {
            let losses = lost.into_iter().map(lose).collect();
            [vec![lead(mode, lags)], writes, vec![lose(0)], losses].concat()
        })
    });
    property
        .cases(64)
        .forall_then(script, &[elect(), get(0), get(1)], matches_if_confirmed)
}

/// R7, R9: a new leader takes writes, and the others follow it.
pub fn a_new_leader_goes_on(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any_mode(), uneven_lags(), writes(), writes()).prop_map(|(mode, lags, before, afterwards)| {
        let change = vec![retire(0), elect()];
        [vec![lead(mode, lags)], before, change, afterwards, vec![get(0), get(1)]].concat()
    });
    property
        .cases(64)
        .forall_then(script, &[wait(LONG), copies(0), copies(1)], matches_if_confirmed)
}

/// R7: a node that is added when there is data gets it.
pub fn nodes_that_join_later_catch_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any_mode(), some_lags(2..3), writes(), writes()).prop_map(|(mode, lags, before, afterwards)| {
        let few = afterwards.len() / 2;
        [
            vec![lead(mode, lags)],
            before,
            vec![join(3, 75)],
            afterwards[..few].to_vec(),
        ]
        .concat()
    });
    property
        .cases(48)
        .forall_then(script, &[wait(LONG), copies(0), copies(1)], matches_if_enough_followers)
}

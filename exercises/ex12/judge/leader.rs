//! Checks of the exact answers of `MultiPaxos`, under changes of leader, failures and recoveries.

use ex12_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::log::{Observer, append_by, observe_each, observed, outages, random_faults, restarts};
use crate::judge::histories::{acceptor_subsets, bare_majority, role_ids};
use crate::judge::model::leader::{Rule, obeys};
use crate::judge::progress;

/// R13: `append` succeeds exactly if a majority is up, except that a replaced leader gets
/// `Conflict` once.
pub fn append_succeeds_whenever_a_majority_is_up(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::Decisions];

    property
        .cases(192)
        .forall(observed(random_faults(), Observer::Results), obeys(RULES))
        .and_then(|| property.every(observe_each(outages(), Observer::Results), obeys(RULES)))
}

/// R14: `prepares` counts phase 1, which a leader runs for its first `append` only.
pub fn stable_leader_runs_phase_one_once(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::NeededPhaseOne, Rule::NoNeedlessPhaseOne];

    let histories = (1..=5_usize, role_ids()).prop_flat_map(|(total, leader)| one_leader(total, leader));

    let verdict = property
        .cases(96)
        .forall(observed(histories, Observer::Prepares), obeys(RULES));
    property.require_progress(verdict, progress::append_succeeds())
}

/// Generates runs of appends by `leader`, between which a minority of `total` acceptors stops.
fn one_leader(total: usize, leader: u64) -> impl Strategy<Value = Vec<Step>> {
    let minority = acceptor_subsets(total, 0..=total - bare_majority(total));
    let run_lengths = vec(1..=3_usize, 1..=3);

    (minority, run_lengths).prop_map(move |(mut minority, run_lengths)| {
        let mut history = vec![new_log(total)];
        for length in run_lengths {
            history.extend(vec![append_by(leader); length]);
            history.extend(minority.pop().map(stop));
        }
        history
    })
}

/// R14: `prepares` never decreases, and counts the phase 1 that `append` runs for each new leader.
pub fn new_leader_runs_phase_one(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::NeededPhaseOne];

    let verdict = property
        .cases(96)
        .forall(observed(restarts(), Observer::Prepares), obeys(RULES));
    property.require_progress(verdict, progress::append_succeeds())
}

/// R14, R13: with all acceptors up, `append` gives a replaced leader `Conflict` once, and otherwise
/// succeeds.
pub fn append_by_a_replaced_leader_returns_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::Decisions, Rule::Entries];

    property
        .cases(192)
        .forall(observed(restarts(), Observer::LogAfter), obeys(RULES))
}

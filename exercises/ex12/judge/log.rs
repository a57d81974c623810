//! The critical checks of `MultiPaxos`, which accept every refusal.

use ex12_protocol::{RoleIndex, Script, Step, ValueId, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::histories::acceptor_subsets;
use crate::judge::histories::log::{
    Observer, Turn, append_by, append_unusual_values, history_of, observe, observe_each, observed, on_new_log, outages,
    random_faults, restarts, shifting_majorities,
};
use crate::judge::model::log::{is_safe, takeovers_run_phase_one};
use crate::judge::{LONG_HISTORY, progress};

/// The number of acceptors in fixed scripts.
const TOTAL: usize = 3;
/// All acceptors of a fixed script.
const ALL: &[RoleIndex] = &[0, 1, 2];
/// The first leader in fixed scripts.
const LEADER: u64 = 1;
/// The proposer that takes over in fixed scripts.
const RIVAL: u64 = 2;

/// R12, R9: the log has each chosen value once and in order, and its entries never change, whatever
/// the failures, recoveries and leaders.
pub fn log_entries_never_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prop_oneof![
        4 => observed(shifting_majorities(), Observer::LogAround),
        1 => observed(random_faults(), Observer::LogAround),
        1 => observed(shifting_majorities(), Observer::LogOfEqualValues),
    ];

    let mut fixed = observe_each(interrupted_appends(), Observer::LogAround);
    let equal_or_empty_value_is_dropped = on_new_log(TOTAL, append_unusual_values());
    fixed.extend([equal_or_empty_value_is_dropped, takeover_truncates_a_long_log()]);
    let may_panic = observe_each(takeovers_that_may_panic(), Observer::LogAround);

    let verdict = property
        .tolerating_panics(&edge_calls(), |property| {
            property.cases(300).forall(scripts, keeps_its_entries)
        })
        .and_then(|| property.every(fixed, keeps_its_entries))
        .and_then(|| property.every_unless_panic(may_panic, keeps_its_entries))
        .and_then(|| property.burst(&lagging_acceptor_loses_entries(), keeps_its_entries));
    property.require_progress(verdict, progress::log_grows())
}

/// The property [`is_safe`], with R12 as the requirement of each violation.
fn keeps_its_entries(case: &Case<'_, Script>) -> Result<(), Violation> {
    let requirement = "R12: the log holds each chosen value once and in order, and nothing else.";
    is_safe(case).map_err(|violation| violation.rule(requirement))
}

/// R12: without a majority, no value is chosen or added to the log.
pub fn append_fails_without_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = (1..=6_usize).prop_flat_map(lost_majorities);
    let scripts = observed(histories, Observer::LogAround);
    let fixed = observe_each(outages(), Observer::LogAround);

    let verdict = property.tolerating_panics(&edge_calls(), |property| {
        let verdict = property.cases(96).forall(scripts, is_safe);
        verdict.and_then(|| property.every(fixed, is_safe))
    });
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

/// R13: a proposer gets no value chosen after another leader's without running phase 1, even if
/// acceptors have restarted.
pub fn takeover_needs_phase_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = prop_oneof![restarts(), shifting_majorities()];
    let scripts = observed(histories, Observer::PreparesIfImplemented);
    let may_panic = observe_each(takeovers_that_may_panic(), Observer::PreparesIfImplemented);

    let verdict = property.cases(128).forall(scripts, takeovers_run_phase_one);
    let verdict = verdict.and_then(|| property.every_unless_panic(may_panic, takeovers_run_phase_one));
    property.require_progress(verdict, progress::log_grows())
}

/// Returns the calls on which a panic does no harm: an append without any acceptor, and a failure
/// or a recovery that changes nothing.
fn edge_calls() -> [Vec<Step>; 4] {
    let stop_all = vec![stop(0), stop(1), stop(2)];
    let stop_all_under_a_leader = [vec![append_by(LEADER)], stop_all.clone()].concat();
    let stop_repeatedly = vec![stop(0); 4];
    let recover_needlessly = vec![recover(0)];

    [stop_all, stop_all_under_a_leader, stop_repeatedly, recover_needlessly].map(|mut calls| {
        calls.push(append_by(LEADER));
        observe(on_new_log(TOTAL, calls), Observer::Results)
    })
}

/// Returns changes of leader with extreme IDs or needless calls, at which a panic does no harm.
fn takeovers_that_may_panic() -> Vec<Vec<Step>> {
    let id_is_truncated_to_8_bits = alternate_leaders(1, (1 << u8::BITS) + 1);
    let id_is_truncated_to_32_bits = alternate_leaders(u64::MAX, u32::MAX.into());
    vec![
        id_is_truncated_to_8_bits,
        id_is_truncated_to_32_bits,
        needless_recovery_resets_an_acceptor(),
    ]
}

/// Returns a history in which two leaders replace each other, while all acceptors are up.
fn alternate_leaders(first: u64, second: u64) -> Vec<Step> {
    let leaders = [first, second, first, first, second, second];
    on_new_log(TOTAL, leaders.map(append_by).into())
}

/// Returns a history in which acceptors that are already up are recovered before each append.
fn needless_recovery_resets_an_acceptor() -> Vec<Step> {
    const NEWCOMER: u64 = 0;

    let mut history = vec![new_log(TOTAL)];
    for leader in [LEADER, RIVAL, LEADER, LEADER, NEWCOMER] {
        history.extend((0..TOTAL).map(recover));
        history.push(append_by(leader));
    }
    history
}

/// Returns a script in which a rival takes over a long log.
fn takeover_truncates_a_long_log() -> Vec<Step> {
    let mut script = vec![new_log(TOTAL)];
    script.extend((1..LONG_HISTORY).map(|value_id| append(LEADER, value_id)));
    script.extend([log(), stop(0), append(RIVAL, LONG_HISTORY), log()]);
    script
}

/// Returns a script in which an acceptor misses a burst of entries, and is then needed by a new
/// leader and by the old leader.
fn lagging_acceptor_loses_entries() -> Vec<Step> {
    let missed = ValueId::from(BURST);

    let mut script = vec![new_log(TOTAL), stop(0)];
    script.extend((1..=missed).map(|value_id| append(LEADER, value_id)));
    script.extend([log(), recover(0), stop(1)]);
    script.extend([
        append(RIVAL, missed + 1),
        append(LEADER, missed + 2),
        append(LEADER, missed + 3),
    ]);
    script.push(log());
    script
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

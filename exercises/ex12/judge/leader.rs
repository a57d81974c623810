//! Checks of the exact answers of `MultiPaxos`, under changes of leader, failures and recoveries.

use ex12_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::log::{
    Observer, append_by, append_unusual_values, observe, observe_each, observed, on_new_log, outages, random_faults,
    restarts,
};
use crate::judge::histories::{acceptor_subsets, bare_majority, role_ids};
use crate::judge::model::leader::{Rule, obeys};
use crate::judge::{LONG_HISTORY, progress};

/// The number of acceptors in fixed scripts.
const TOTAL: usize = 5;

/// R12: an appended value is chosen and becomes the last entry of the log.
pub fn append_adds_the_value_to_the_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let histories = (1..=7_usize, role_ids(), 1..8_usize)
        .prop_map(|(total, leader, appends)| on_new_log(total, vec![append_by(leader); appends]));
    let scripts = observed(histories, Observer::LogAfter);

    property
        .cases(96)
        .forall(scripts, obeys(&[Rule::Decisions, Rule::Entries]))
        .and_then(|| {
            property.every(
                shrink::never([unusual_values_or_long_log_are_lost()]),
                matches_reference,
            )
        })
}

/// Returns a script that appends unusual values and then many more, before a new leader takes over.
fn unusual_values_or_long_log_are_lost() -> Vec<Step> {
    /// The leader after [`append_unusual_values`].
    const LEADER: u64 = 3;

    let mut script = on_new_log(TOTAL, append_unusual_values());
    script.extend((0..LONG_HISTORY).map(|value_id| append(LEADER, value_id)));
    script.extend([append(LEADER + 1, 1), log()]);
    script
}

/// R12, R10: with a majority up, `append` succeeds, except for one `Conflict` after another
/// proposer has intervened.
pub fn append_succeeds_whenever_a_majority_is_up(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::Decisions];

    property
        .cases(192)
        .forall(observed(random_faults(), Observer::Results), obeys(RULES))
        .and_then(|| property.every(observe_each(outages(), Observer::Results), obeys(RULES)))
}

/// R13: a leader runs phase 1 for its first entry, and not for those that follow.
pub fn stable_leader_runs_phase_one_once(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::NeededPhaseOne, Rule::NoNeedlessPhaseOne];

    let histories = (1..=5_usize, role_ids()).prop_flat_map(|(total, leader)| one_leader(total, leader));
    let mut fixed = observe_each(takeovers(), Observer::Prepares);
    fixed.push(recovery_or_long_log_repeats_phase_one());

    let verdict = property
        .cases(96)
        .forall(observed(histories, Observer::Prepares), obeys(RULES));
    let verdict = property.require_progress(verdict, progress::append_succeeds());
    verdict.and_then(|| property.every(fixed, obeys(RULES)))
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

/// Returns a script in which an acceptor misses an entry, and the leader then appends many more.
fn recovery_or_long_log_repeats_phase_one() -> Vec<Step> {
    const LEADER: u64 = 1;

    let mut history = vec![new_log(TOTAL), prepares(), append_by(LEADER), prepares()];
    history.extend([stop(0), append_by(LEADER), recover(0)]);
    history.extend(vec![append_by(LEADER); LONG_HISTORY as usize]);
    history.push(prepares());
    observe(history, Observer::Results)
}

/// R13: a proposer runs phase 1 before it takes over from another leader.
pub fn new_leader_runs_phase_one(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::NeededPhaseOne];

    let appends = vec((0..4_u64).prop_map(append_by), 1..7);
    let histories = (1..=5_usize, appends).prop_map(|(total, appends)| {
        let mut history = vec![new_log(total), prepares()];
        history.extend(appends);
        history
    });
    let fixed = observe_each(takeovers(), Observer::Prepares);

    let verdict = property
        .cases(96)
        .forall(observed(histories, Observer::Prepares), obeys(RULES));
    let verdict = property.require_progress(verdict, progress::append_succeeds());
    verdict.and_then(|| property.every(fixed, obeys(RULES)))
}

/// R13, R12: a replaced leader gets `Conflict` and adds nothing, then takes over with its next
/// append.
pub fn append_by_a_replaced_leader_returns_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULES: &[Rule] = &[Rule::Decisions, Rule::Entries];

    property
        .cases(192)
        .forall(observed(restarts(), Observer::LogAfter), obeys(RULES))
        .and_then(|| property.every(observe_each(takeovers(), Observer::LogAfter), obeys(RULES)))
}

/// Returns histories in which two leaders replace each other again and again.
fn takeovers() -> Vec<Vec<Step>> {
    let id_is_truncated_to_8_bits = take_turns(&[1, (1 << u8::BITS) + 1].repeat(2));
    let id_is_truncated_to_32_bits = take_turns(&[1 << u32::BITS, 0].repeat(2));
    let id_wraps_around = take_turns(&[u64::MAX, 0].repeat(2));
    let newcomer_cannot_catch_up = take_turns(&[5, 4].repeat(12));
    vec![
        id_is_truncated_to_8_bits,
        id_is_truncated_to_32_bits,
        id_wraps_around,
        newcomer_cannot_catch_up,
    ]
}

/// Returns a history in which each of the `leaders` has a turn. A newcomer has the last turn, and
/// must exceed all earlier rounds. Before each turn, every acceptor stops and is recovered twice.
fn take_turns(leaders: &[u64]) -> Vec<Step> {
    const NEWCOMER: u64 = 3;
    const APPENDS_PER_TURN: usize = 3;

    let mut history = vec![new_log(TOTAL)];
    for leader in [leaders, &[NEWCOMER]].concat() {
        for acceptor in 0..TOTAL {
            history.extend([stop(acceptor), recover(acceptor), recover(acceptor)]);
        }
        history.extend(vec![append_by(leader); APPENDS_PER_TURN]);
    }
    history
}

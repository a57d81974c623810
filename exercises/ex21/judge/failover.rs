//! Failover: the leader is removed, and another node is elected.

use ex21_protocol::{Mode, Script, Slot, Step};
use judge::{PropertyRunner, Verdict};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::failover_scripts::{failovers, losses_of_confirmed_writes, stale_reads_without_a_leader};
use crate::judge::generators::{any_key, any_mode, lag_below, short_wait, some_lags, some_puts};
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{answers_exactly, keeps_confirmed_writes, refusals, require_failover};
use crate::judge::{check_fixed, check_generated};

/// The followers of a cluster with [`uneven_lags`].
const FOLLOWERS: [Slot; 3] = [1, 2, 3];

/// The number of a joining node until [`history`] gives it an unused number.
const NEW_NODE: Slot = 0;

/// Generates the lags of three followers, which differ widely, in any order.
fn uneven_lags() -> impl Strategy<Value = Vec<u32>> {
    Just(vec![FAST, MEDIUM, 425]).prop_shuffle()
}

/// R9: a write confirmed by k followers survives the loss of k nodes, including the leader.
pub fn an_election_keeps_confirmed_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = prop_oneof![
        1 => tolerated_losses(Mode::Synchronous, FOLLOWERS.len()),
        4 => (1..=3_u16).prop_flat_map(|acks| tolerated_losses(Mode::SemiSynchronous(acks), acks.into())),
    ];
    let ending = [elect(), get(KEY), get(OTHER_KEY)];

    check_generated(property.cases(64), generated, &ending, keeps_confirmed_writes)
        .and_then(|| check_fixed(property, losses_of_confirmed_writes(), keeps_confirmed_writes))
        .and_then(|| require_failover(property))
}

/// Generates writes in `mode`, and then the loss of at most `most_lost` nodes, including the leader.
fn tolerated_losses(mode: Mode, most_lost: usize) -> impl Strategy<Value = Vec<Step>> {
    let lost_followers = subsequence(FOLLOWERS.to_vec(), 0..most_lost);

    (uneven_lags(), some_puts(), lost_followers).prop_map(move |(lags, writes, lost_followers)| {
        let mut script = vec![single_leader(mode, lags)];
        script.extend(writes);
        script.push(remove_node(FIRST_LEADER));
        script.extend(lost_followers.into_iter().map(remove_node));
        script
    })
}

/// R9, R7: a new leader has every surviving write and accepts new ones, and all followers converge
/// on its data.
pub fn new_leader_keeps_data_and_accepts_writes(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (any_mode(), uneven_lags(), some_puts(), some_puts());
    let generated = parts.prop_map(|(mode, lags, earlier_writes, later_writes)| {
        let mut script = vec![single_leader(mode, lags)];
        script.extend(earlier_writes);
        script.extend([wait(LONG), remove_node(FIRST_LEADER), elect()]);
        script.extend(later_writes);
        script.extend([get(KEY), get(OTHER_KEY)]);
        script
    });
    let ending = [wait(LONG), copies(KEY), copies(OTHER_KEY)];

    check_generated(property.cases(64), generated, &ending, keeps_confirmed_writes)
        .and_then(|| check_fixed(property, failovers(), keeps_confirmed_writes))
        .and_then(|| require_failover(property))
}

/// R9, R7: through any sequence of failovers, a confirmed write stays on as many nodes as the mode
/// promises, the leader returns it, and every follower eventually has the leader's data.
pub fn failovers_lose_no_confirmed_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [wait(2 * LONG), copies(KEY), copies(OTHER_KEY), get(KEY), get(OTHER_KEY)];

    let mut fixed = stale_reads_without_a_leader();
    for change in [[elect(), join(3, FAST)], [join(3, FAST), elect()]] {
        let write_in_flight = [
            single_leader(Mode::Asynchronous, vec![75, 125]),
            put(KEY),
            remove_leader(),
        ];
        let new_node_misses_the_write = [&write_in_flight[..], &change, &ending].concat();
        fixed.push(new_node_misses_the_write);
    }

    let verdict = property.tolerating_panics(&[refusals()], |property| {
        check_generated(
            property.cases(144),
            failover_histories(),
            &ending,
            keeps_confirmed_writes,
        )
        .and_then(|| check_fixed(property, fixed, keeps_confirmed_writes))
    });
    verdict.and_then(|| require_failover(property))
}

/// R6, R2, R22: `write` succeeds whenever there is a leader with enough followers, and otherwise
/// returns `NoLeader` or `QuorumNotReached`. An election succeeds whenever there is a node.
pub fn writes_succeed_with_a_leader_and_enough_followers(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = failovers();
    for mode in [Mode::Synchronous, Mode::SemiSynchronous(2)] {
        let gives_up_on_a_slow_follower = vec![single_leader(mode, vec![1, OVER_A_MINUTE]), put(KEY), put(KEY)];
        fixed.push(gives_up_on_a_slow_follower);
    }

    // A submission may elect any node, for example by hash order, and fail only for some choices.
    check_generated(property.cases(128), failover_histories(), &[], answers_exactly)
        .and_then(|| check_fixed(property, fixed, answers_exactly))
}

/// Generates writes between failovers, elections, lost nodes and new nodes.
///
/// A history has either two keys or changing lags. With both, writes could overtake each other in a
/// valid design, and every follower could lack a write that another follower has.
pub fn failover_histories() -> impl Strategy<Value = Vec<Step>> {
    let failover_after_new_lags = new_lags().prop_map(|lag_changes| {
        let failover = vec![remove_leader(), elect(), get(KEY)];
        [vec![put(KEY)], lag_changes, failover].concat()
    });
    let round_with_changing_lags = prop_oneof![8 => round(vec![KEY]), 1 => new_lags(), 1 => failover_after_new_lags];

    let rounds = prop_oneof![
        2 => vec(round(any_key().collect()), 4..16),
        1 => vec(round_with_changing_lags, 6..16),
    ];
    (any_mode(), some_lags(2..5), rounds).prop_map(|(mode, lags, rounds)| history(mode, lags, rounds.concat()))
}

/// Generates steps that give a new lag to each of the first few followers.
fn new_lags() -> impl Strategy<Value = Vec<Step>> {
    some_lags(2..6).prop_map(|lags| {
        let lag_of_each_node = (1..).zip(lags);
        lag_of_each_node.map(|(node, lag)| set_lag(node, lag)).collect()
    })
}

/// Generates one event and the observations that follow it. Writes go to one of `keys`.
fn round(keys: Vec<Slot>) -> impl Strategy<Value = Vec<Step>> {
    let election_and_join = Just(vec![elect(), join(NEW_NODE, FAST)]).prop_shuffle();
    let failover_during_write = (select(keys.clone()), election_and_join)
        .prop_map(|(key, changes)| [vec![put(key), remove_leader()], changes].concat());

    prop_oneof![
        7 => select(keys).prop_map(|key| vec![put(key), copies(key)]),
        2 => Just(vec![remove_leader(), get(KEY), elect(), get(KEY), get(OTHER_KEY)]),
        1 => failover_during_write,
        1 => Just(vec![elect(), get(KEY), get(OTHER_KEY)]),
        1 => (0..6_u16).prop_map(|node| vec![remove_node(node), get(KEY)]),
        2 => lag_below(5).prop_map(|lag| vec![join(NEW_NODE, lag)]),
        2 => short_wait().prop_map(|wait| vec![wait, copies(KEY), copies(OTHER_KEY)]),
    ]
}

/// Returns a script that creates a cluster and runs `steps`. Each joining node gets the next unused
/// number.
fn history(mode: Mode, lags: Vec<u32>, mut steps: Vec<Step>) -> Vec<Step> {
    let mut last_node = lags.len() as Slot;
    for step in &mut steps {
        if let Step::join { node, .. } = step {
            last_node += 1;
            *node = last_node;
        }
    }
    [vec![single_leader(mode, lags)], steps].concat()
}

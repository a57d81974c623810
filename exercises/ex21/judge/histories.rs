//! Long histories that mix writes, reads, faults and changes of membership.

use ex21_protocol::{Mode, Script, Slot, Step};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::failover::failovers;
use crate::judge::handoff::handoffs;
use crate::judge::leaderless_model::{keeps_accepted_writes, require_reads};
use crate::judge::modes::{any_mode, some_lags};
use crate::judge::quorums::{quorum_reads, quorums, some_of};
use crate::judge::repair::stale_node;
use crate::judge::scripts::*;
use crate::judge::single_leader_model::{answers_exactly, keeps_confirmed_writes, refusals, require_failover};
use crate::judge::{BURST, LONG, UNUSED};

/// Generates writes between failovers, elections, lost nodes and new ones. Lags stay the same, so
/// that followers receive writes in order in every design.
fn with_failovers() -> impl Strategy<Value = Vec<Step>> {
    let round = prop_oneof![
        7 => (0..2_u16).prop_map(|key| vec![put(key), copies(key)]),
        2 => Just(vec![remove_leader(), get(KEY), elect(), get(KEY), get(OTHER_KEY)]),
        1 => (0..2_u16, any::<bool>()).prop_map(|(key, joins_first)| {
            let mut change = [elect(), join(0, FAST)];
            change.rotate_left(joins_first.into());
            [[put(key), remove_leader()], change].concat()
        }),
        1 => Just(vec![elect(), get(KEY), get(OTHER_KEY)]),
        1 => (0..6_u16).prop_map(|node| vec![remove_node(node), get(KEY)]),
        2 => (0..5_u32).prop_map(|lag| vec![join(0, 25 + 50 * lag)]),
        2 => (1..4_u32).prop_map(|some| vec![wait(50 * some), copies(KEY), copies(OTHER_KEY)]),
    ];
    (any_mode(), some_lags(2..5), vec(round, 4..16)).prop_map(|(mode, lags, rounds)| {
        let mut last = lags.len() as Slot;
        let mut script = [vec![single_leader(mode, lags)], rounds.concat()].concat();
        for step in &mut script {
            if let Step::join { node, .. } = step {
                last += 1;
                *node = last;
            }
        }
        script
    })
}

/// R9, R7: through any sequence of failovers, a confirmed write stays on as many nodes as the mode
/// promises, the leader returns it, and every follower eventually has the leader's data.
pub fn failovers_lose_no_confirmed_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [wait(2 * LONG), copies(KEY), copies(OTHER_KEY), get(KEY), get(OTHER_KEY)];
    let without_leader = [Mode::Asynchronous, Mode::SemiSynchronous(1), Mode::Synchronous].map(|mode| {
        let (start, write) = (single_leader(mode, vec![225, FAST]), [put(KEY), copies(KEY)]);
        [
            &[start, put(KEY), wait(LONG)][..],
            &write,
            &[remove_leader(), get(KEY)],
            &write,
            &[elect(), get(KEY)],
        ]
        .concat()
    });
    let in_flight = [[elect(), join(3, FAST)], [join(3, FAST), elect()]].map(|change| {
        let start = [
            single_leader(Mode::Asynchronous, vec![75, 125]),
            put(KEY),
            remove_leader(),
        ];
        [&start[..], &change, &ending].concat()
    });
    let verdict = property.tolerating_panics(&[refusals()], |property| {
        property
            .cases(96)
            .forall(with_suffix(numbered(with_failovers()), &ending), keeps_confirmed_writes)
            .and_then(|| property.every(numbered_list(in_flight.into()), keeps_confirmed_writes))
            .and_then(|| property.every(numbered_list(without_leader.into()), keeps_confirmed_writes))
    });
    verdict.and_then(|| require_failover(property))
}

/// R6, R2, R22: `write` succeeds whenever there is a leader with enough followers, and otherwise
/// returns `NoLeader` or `QuorumNotReached`. An election succeeds whenever there is a node.
pub fn writes_succeed_with_a_leader_and_enough_followers(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut fixed = failovers();
    fixed.extend(
        [Mode::Synchronous, Mode::SemiSynchronous(2)]
            .map(|mode| vec![single_leader(mode, vec![1, OVER_A_MINUTE]), put(KEY), put(KEY)]),
    );
    // A submission may elect any node, for example by hash order, and fail only for some choices.
    property
        .cases(128)
        .forall(numbered(with_failovers()), answers_exactly)
        .and_then(|| property.every(numbered_list(fixed), answers_exactly))
}

/// Generates writes, reads and repairs between outages of any size. The last node may join late.
fn with_any_outages() -> impl Strategy<Value = Vec<Step>> {
    let sizes =
        prop_oneof![3 => quorums(), 1 => (2..5_u16).prop_flat_map(|n| (1..=n).prop_map(move |r| (n, r, n + 1 - r)))];
    (sizes, any::<bool>()).prop_flat_map(|((n, r, w), is_complete)| {
        let key = || prop_oneof![3 => Just(0_u16), 1 => Just(1)];
        let round = prop_oneof![
            5 => key().prop_map(|key| vec![store(key), held(key)]),
            3 => key().prop_map(|key| vec![load(key), held(key)]),
            4 => some_of(n, 0, n).prop_map(|nodes| vec![set_unavailable(nodes)]),
            2 => (0..n).prop_map(|node| vec![recover(node), held(KEY)]),
            1 => Just(vec![set_unavailable(Vec::new()), load(UNUSED), held(KEY), held(OTHER_KEY)]),
            1 => Just(vec![repair(), held(KEY), held(OTHER_KEY)]),
            1 => Just(vec![join_ring(n - 1)]),
        ];
        let nodes = if is_complete { n } else { w.max(n - 1) };
        vec(round, 6..24)
            .prop_map(move |rounds| [vec![ring(N(n), R(r), W(w), Present(nodes))], rounds.concat()].concat())
    })
}

/// R16, R17, R18: through any sequence of outages, an accepted write stays on the nodes that stored
/// it, is on `W` nodes once all are back, and no read returns an older one.
pub fn outages_lose_no_accepted_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [
        set_unavailable(Vec::new()),
        load(UNUSED),
        held(KEY),
        held(OTHER_KEY),
        load(KEY),
        load(OTHER_KEY),
    ];
    let deliver_first = |step| match step {
        Step::held { .. } | Step::ring_sizes {} => vec![load(UNUSED), step],
        _ => vec![step],
    };
    let mut fixed = [quorum_reads(), stale_node(3, 2, &[load(KEY), held(KEY)])].concat();
    fixed.extend(unusual_writes(
        &[ring(N(1), R(1), W(1), Present(1)), store_keys(ALMOST_A_BYTE)],
        store,
        &[],
        held,
    ));
    for script in handoffs() {
        fixed.push(script.into_iter().flat_map(deliver_first).collect());
    }
    // A full list of hints drops its oldest one or its newest.
    let burst = [
        ring(N(2), R(1), W(2), Present(2)),
        leave(1),
        with(store(KEY), "first"),
        store_often(BUSY_KEY, BURST),
        with(store(OTHER_KEY), "last"),
    ];
    // A list that keeps one hint per key fills up only with distinct keys.
    let distinct_keys = [
        ring(N(2), R(1), W(2), Present(2)),
        leave(1),
        store_keys(judge::BURST),
        recover(1),
        load(KEY),
        ring_sizes(),
    ];
    let refused = [
        ring(N(1), R(1), W(1), Present(1)),
        leave(0),
        with(store(KEY), "v1"),
        load(KEY),
        repair(),
    ];

    let verdict = property.tolerating_panics(&[refused], |property| {
        property
            .cases(96)
            .forall(
                with_suffix(numbered(with_any_outages()), &ending),
                keeps_accepted_writes,
            )
            .and_then(|| property.every(numbered_list(fixed), keeps_accepted_writes))
    });
    verdict
        .and_then(|| require_reads(property))
        .and_then(|| property.burst(&[&burst[..], &ending].concat(), keeps_accepted_writes))
        .and_then(|| property.burst(&distinct_keys, keeps_accepted_writes))
}

//! Checks of RPCs between nodes. The step `call(from, to, term)` is a vote request.

use ex13_protocol::{Response, RpcOutcome, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// The running nodes have IDs from 1 to this number.
const PEERS: u8 = 3;
/// The ID of a node that was never started.
const UNKNOWN_NODE: u8 = 9;
/// IDs that start with the digit 2, or that become 2 in 6, 8 or 32 bits.
const LIKE_NODE_2: [u64; 4] = [20, 66, 258, (1 << 32) + 2];
/// The number of generated scripts in each check.
const CASES: u32 = 18;

pub fn any_peer() -> impl Strategy<Value = u8> {
    1..=PEERS
}

fn any_term() -> impl Strategy<Value = u64> {
    1..9_u64
}

/// Generates a vote request between two different nodes. A node grants no vote below its last vote,
/// so later responses show which node has received the request.
pub fn vote_request() -> impl Strategy<Value = Step> {
    (any_peer(), any_peer(), any_term()).prop_map(|(from, to, term)| {
        let next_peer = from % PEERS + 1;
        let target = if to == from { next_peer } else { to };
        call(from, target, term)
    })
}

/// Matches the reference, and explains errors that would make openraft retry without a pause.
fn matches_without_busy_retry(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if *response == Response::call(RpcOutcome::ImmediateRetryError) {
            let expected = "`RPCError::Unreachable` or no answer";
            let actual = "`Network` or `Timeout`, which openraft retries endlessly";
            return Err(Violation::new(at, expected, actual));
        }
    }
    matches_reference(case)
}

/// R9: an RPC reaches its target node, and the response comes back.
pub fn rpc_reaches_its_target_node(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(vec(vote_request(), 1..16), matches_reference)
}

/// R9: an isolated node neither sends nor receives an RPC until it is reconnected.
pub fn isolated_node_sends_and_receives_no_rpc(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => vote_request(),
        1 => any_peer().prop_map(|node| cut(node.into())),
        1 => any_peer().prop_map(|node| reconnect(node.into())),
    ];

    let isolations_are_counted = vec![cut(2), cut(2), reconnect(2)];
    let reconnections_are_counted = vec![reconnect(2), cut(2)];
    let reconnect_ends_every_isolation = vec![cut(2), cut(3), reconnect(3)];
    let isolated_nodes_reach_each_other = vec![cut(1), cut(2)];
    let first_start_reconnects = vec![cut(2), replace_node(2)];
    let restart_reconnects = vec![call(1, 2, 1), cut(2), replace_node(2)];
    let similar_ids_are_confused = LIKE_NODE_2.map(cut).to_vec();
    let set_ups = [
        isolations_are_counted,
        reconnections_are_counted,
        reconnect_ends_every_isolation,
        isolated_nodes_reach_each_other,
        first_start_reconnects,
        restart_reconnects,
        similar_ids_are_confused,
    ];

    let only_votes_are_blocked = [cut(2), replicate(1, 2), replicate(2, 3), reconnect(2), replicate(1, 2)];

    property
        .cases(CASES)
        .forall(vec(step, 1..16), matches_without_busy_retry)
        .and_then(|| property.every(set_ups.map(then_probe_node_2), matches_without_busy_retry))
        .and_then(|| property.every(shrink::never([only_votes_are_blocked]), matches_reference))
}

/// Extends `script` with calls to and from node 2, before and after a reconnection. The later calls
/// have a lower term, so they are granted only if the earlier calls never arrived.
fn then_probe_node_2(mut script: Vec<Step>) -> Vec<Step> {
    const HIGH_TERM: u64 = 9;
    const LOW_TERM: u64 = 5;

    script.extend([call(1, 2, HIGH_TERM), call(2, 3, HIGH_TERM)]);
    script.extend([reconnect(1), reconnect(2)]);
    script.extend([call(1, 2, LOW_TERM), call(2, 3, LOW_TERM)]);
    script
}

/// R9: a call to a stopped or unknown node returns `Unreachable` or stays unanswered.
pub fn rpc_to_a_stopped_or_unknown_node_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => vote_request(),
        1 => any_peer().prop_map(halt),
        1 => (any_peer(), any_term()).prop_map(|(from, term)| call(from, UNKNOWN_NODE, term)),
    ];
    let stop_is_treated_as_isolation = shrink::never([[
        call(1, 2, 5),
        halt(2),
        reconnect(2),
        call(1, 2, 6),
        replicate(1, 2),
        replicate(1, UNKNOWN_NODE.into()),
        replace_node(2),
        call(1, 2, 1),
    ]]);

    property
        .cases(CASES)
        .forall(vec(step, 1..12), matches_without_busy_retry)
        .and_then(|| property.every(stop_is_treated_as_isolation, matches_without_busy_retry))
}

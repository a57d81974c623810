//! Checks of RPCs between nodes.

use ex13_protocol::{Response, RpcOutcome, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::script;

/// IDs that start with the digit 2, or that become 2 in 6, 8 or 32 bits.
const LIKE_NODE_2: [u64; 4] = [20, 66, 258, (1 << 32) + 2];

fn node() -> impl Strategy<Value = u8> {
    1..4_u8
}

/// Generates a vote request between two nodes. A node grants one vote per term, so later responses
/// show which node received it.
pub(super) fn vote_request() -> impl Strategy<Value = Step> {
    (node(), node(), 1..9_u64).prop_map(|(from, to, term)| {
        let to = if to == from { to % 3 + 1 } else { to };
        call(from, to, term)
    })
}

/// Matches the reference, and explains errors that would make openraft retry without a pause.
fn matches_without_busy_retry(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_retried = |seen: &Response| *seen == Response::call(RpcOutcome::ImmediateRetryError);
    match case.steps().find(|(_, _, seen)| is_retried(seen)) {
        Some((at, _, _)) => Err(Violation::new(
            at,
            "`RPCError::Unreachable` or no answer",
            "`Network` or `Timeout`, which openraft retries endlessly",
        )),
        None => matches_reference(case),
    }
}

/// R9: an RPC reaches its target node, and the response comes back.
pub fn rpc_reaches_its_target_node(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(18)
        .forall(script(vec![], vote_request(), 16, vec![]), matches_reference)
}

/// R9: an isolated node neither sends nor receives an RPC until it is reconnected.
pub fn isolated_node_sends_and_receives_no_rpc(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => vote_request(), 1 => (1..4_u64).prop_map(cut), 1 => (1..4_u64).prop_map(reconnect)];
    property
        .cases(18)
        .forall(script(vec![], steps, 16, vec![]), matches_without_busy_retry)
        .and_then(|| {
            // After each change, a lower term is granted only if the lost calls never arrived.
            let changes = [
                vec![cut(2), cut(2), reconnect(2)],
                vec![reconnect(2), cut(2)],
                vec![cut(2), cut(3), reconnect(3)],
                vec![cut(1), cut(2)],
                vec![cut(2), replace_node(2)],
                vec![call(1, 2, 1), cut(2), replace_node(2)],
                LIKE_NODE_2.map(cut).to_vec(),
            ];
            let probe = [
                call(1, 2, 9),
                call(2, 3, 9),
                reconnect(1),
                reconnect(2),
                call(1, 2, 5),
                call(2, 3, 5),
            ];
            property.every(
                changes.map(|steps| [&steps[..], &probe].concat()).to_vec(),
                matches_without_busy_retry,
            )
        })
        .and_then(|| {
            property.every(
                shrink::never([[cut(2), replicate(1, 2), replicate(2, 3), reconnect(2), replicate(1, 2)]]),
                matches_reference,
            )
        })
}

/// R9: a call to a stopped or unknown node returns `Unreachable` or stays unanswered.
pub fn rpc_to_a_stopped_or_unknown_node_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => vote_request(),
        1 => node().prop_map(halt),
        1 => (node(), 1..9_u64).prop_map(|(from, term)| call(from, 9, term)),
    ];
    property
        .cases(18)
        .forall(script(vec![], steps, 12, vec![]), matches_without_busy_retry)
        .and_then(|| {
            let script = [
                call(1, 2, 5),
                halt(2),
                reconnect(2),
                call(1, 2, 6),
                replicate(1, 2),
                replicate(1, 9),
                replace_node(2),
                call(1, 2, 1),
            ];
            property.every(shrink::never([&script]), matches_without_busy_retry)
        })
}

//! Calls from node to node.

use ex13_protocol::{Called, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::script;

fn node() -> impl Strategy<Value = u8> {
    1..4_u8
}

/// Calls from one node to another; a vote is given once for a term, so who was called shows later.
fn calling() -> impl Strategy<Value = Step> {
    (node(), node(), 1..9_u64).prop_map(|(from, to, term)| {
        let to = if to == from { to % 3 + 1 } else { to };
        call(from, to, term)
    })
}

/// Calls come to what they come to in the reference, and who cannot be reached is left alone for a while.
///
/// Otherwise the library does nothing but try again: virtual time stands still, and clusters only show that as silence.
fn matches_without_busy_retry(case: &Case<'_, Script>) -> Result<(), Violation> {
    let hasty = |seen: &Response| *seen == Response::call(Called::LostAtOnce);
    match case.steps().find(|(_, _, seen)| hasty(seen)) {
        Some((at, _, _)) => {
            let text = "after this error openraft tries again at once, for ever: `RPCError::Unreachable` makes it wait";
            Err(Violation::at(at, text))
        }
        None => matches_reference(case),
    }
}

/// R9: a call reaches the node that it names, and its answer comes back.
pub fn calls_reach_the_node_they_name(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(24)
        .forall(script(vec![], calling(), 16, vec![]), matches_reference)
}

/// R9: nothing leaves an isolated node and nothing reaches it, until it is reconnected.
pub fn an_isolated_node_is_alone(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => calling(), 1 => node().prop_map(cut), 1 => node().prop_map(mend)];
    property
        .cases(24)
        .forall(script(vec![], steps, 16, vec![]), matches_without_busy_retry)
}

/// R9: a node that was stopped, or that never was, is not answered for.
pub fn nobody_answers_for_an_absent_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => calling(),
        1 => node().prop_map(halt),
        1 => (node(), 1..9_u64).prop_map(|(from, term)| call(from, 9, term)),
    ];
    property
        .cases(24)
        .forall(script(vec![], steps, 12, vec![]), matches_without_busy_retry)
}

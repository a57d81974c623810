//! What travels along with the identifiers: the decision to sample, and `tracestate`.

use crate::judge::{slot, span, trace};
use ex19_protocol::{Script, Turn, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R10: a new context is sampled and has an empty `trace_state`, and so has that of a root span.
pub fn new_contexts_are_sampled(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (trace(), span()).prop_map(|(trace, span)| vec![context(trace, span), decisions(vec![Turn::Open(0)])]);
    property.cases(16).forall(script, matches_reference)
}

/// R10: a span of `start_with_context` passes on the flags and the `trace_state` of that context.
pub fn the_decision_holds_for_the_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let turn = prop_oneof![
        2 => (slot(), any::<bool>()).prop_map(|(s, sampled)| Turn::Receive(s, sampled)),
        1 => slot().prop_map(Turn::Start),
    ];
    let script = vec(turn, 1..5).prop_map(|turns| vec![decisions(turns)]);
    property.cases(32).forall(script, matches_reference)
}

/// R10: the children of a span of `start_with_context` pass on the flags and the `trace_state` too, whether it is their named parent or current.
pub fn the_decision_holds_for_its_children(property: &mut PropertyRunner<Script>) -> Verdict {
    let child = prop_oneof![
        Just(Turn::Open(1)),
        Just(Turn::Start(1)),
        Just(Turn::Under(1, 0)),
        Just(Turn::Enter(1)),
    ];
    let script = (any::<bool>(), vec(child, 1..6)).prop_map(|(sampled, children)| {
        let above = vec![Turn::Receive(0, sampled), Turn::Enter(0)];
        vec![decisions([above, children].concat())]
    });
    property.cases(48).forall(script, matches_reference)
}

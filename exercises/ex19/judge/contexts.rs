//! Inheritance of the sampling decision and `tracestate`.

use crate::judge::{FLAGS, flags, slot, span, trace};
use ex19_protocol::{Operation, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R10: a new context is sampled and has an empty `trace_state`, and so has that of a root span.
pub fn new_contexts_are_sampled(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (trace(), span()).prop_map(|(trace, span)| vec![context(trace, span), decisions(vec![Operation::Open(0)])]);
    property.cases(16).forall(script, matches_reference)
}

/// R10: a span of `start_with_context` passes on the flags and the `trace_state` of that context.
pub fn span_inherits_flags_and_trace_state_from_its_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let operation = prop_oneof![
        2 => (slot(), flags()).prop_map(|(s, flags)| Operation::Receive(s, flags)),
        1 => slot().prop_map(Operation::Start),
    ];
    let script = vec(operation, 1..5).prop_map(|operations| vec![decisions(operations)]);
    property.cases(32).forall(script, matches_reference)
}

/// Generates local and remote parents with children of every kind.
fn span_trees() -> impl Strategy<Value = Vec<Step>> {
    let child = prop_oneof![
        Just(Operation::Open(1)),
        Just(Operation::Start(1)),
        Just(Operation::Under(1, 0)),
        Just(Operation::Enter(1)),
        Just(Operation::Under(1, 2)),
        Just(Operation::New(1)),
        flags().prop_map(|flags| Operation::Receive(2, flags)),
    ];
    (flags(), vec(child, 1..9)).prop_map(|(flags, children)| {
        let parents = vec![Operation::Open(2), Operation::Receive(0, flags), Operation::Enter(0)];
        vec![decisions([parents, children].concat())]
    })
}

/// R10: a child span inherits its parent's flags and `trace_state`.
pub fn child_span_inherits_flags_and_trace_state(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(48).forall(span_trees(), matches_reference)
}

/// R10: `from_span` returns the span's own IDs and the sampling decision of its trace.
pub fn from_span_returns_its_ids_and_sampling_decision(property: &mut PropertyRunner<Script>) -> Verdict {
    let ended_parents = FLAGS.map(|flags| {
        let operations = vec![Operation::Receive(0, flags), Operation::End(0), Operation::Under(1, 0)];
        vec![decisions(operations)]
    });
    property
        .cases(48)
        .forall(span_trees(), check_ids_and_sampling)
        .and_then(|| property.every(ended_parents, check_ids_and_sampling))
}

fn check_ids_and_sampling(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let (Response::decisions(actual), Response::decisions(expected)) = (actual, expected) else {
            continue;
        };
        for (number, (actual, expected)) in (1..).zip(actual.iter().zip(expected)) {
            if !actual.has_own_ids || actual.sampled != expected.sampled {
                let expected = format!(
                    "for span number {number}, its own IDs and sampled: {}",
                    expected.sampled
                );
                return Err(Violation::new(at, expected, format!("{actual:?}")));
            }
        }
    }
    Ok(())
}

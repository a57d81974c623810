//! Checks that spans inherit the sampling decision and `tracestate`.

use crate::judge::generators::{first_slot, flags, main_slot, span_id, trace_id};
use crate::judge::histories::{creation_without_a_current_span, history, with_queries};
use ex19_protocol::{OfSpan, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

/// The slot of the current span at the start of a tree. That span is a child of the remote caller.
const REMOTE_PARENT: Slot = first_slot(0);
const CHILD: Slot = first_slot(1);
/// The slot of a local root span, which other children of the remote caller may replace.
const OTHER_PARENT: Slot = first_slot(2);

/// R6: a new context keeps its IDs, is sampled and has no `trace_state`; a sampled trace stays
/// sampled.
pub fn new_contexts_are_sampled(property: &mut PropertyRunner<Script>) -> Verdict {
    let root = main_slot(0);
    let ids = (trace_id(), span_id());
    let scripts = ids.prop_map(move |(trace, span)| vec![new_context(trace, span), open(root), inherited(root)]);
    property
        .cases(16)
        .forall(scripts, matches_reference)
        .and_then(|| property.forall(sampled_trees(), is_sampled))
}

/// Returns `script` with a query for the context of each new span. At the end, the context of each
/// slot is queried again, because later spans must not have changed it.
fn with_contexts(script: Vec<Step>) -> Vec<Step> {
    let mut queried = with_queries(script, inherited);

    let mut repeated = Vec::new();
    for step in &queried {
        if matches!(step, Step::inherited { .. }) && !repeated.contains(step) {
            repeated.push(step.clone());
        }
    }

    queried.extend(repeated);
    queried
}

/// Generates a local and a remote parent, and descendants of every kind. In some scripts, the
/// remote parent then ends and gets one more child.
fn span_trees() -> impl Strategy<Value = Vec<Step>> {
    let action = prop_oneof![
        Just(vec![open(CHILD)]),
        Just(vec![start(0, CHILD)]),
        Just(vec![open_under(CHILD, REMOTE_PARENT)]),
        Just(vec![open_under(CHILD, OTHER_PARENT)]),
        Just(vec![open_under(CHILD, CHILD)]),
        Just(vec![new_span(CHILD)]),
        Just(vec![leave(CHILD), enter(CHILD)]),
        flags().prop_map(|flags| vec![receive(0, OTHER_PARENT, flags)]),
    ];

    (flags(), history(action, 1..9), any::<bool>()).prop_map(|(flags, descendants, parent_ends)| {
        let mut script = vec![
            open(OTHER_PARENT),
            receive(0, REMOTE_PARENT, flags),
            enter(REMOTE_PARENT),
        ];
        script.extend(descendants);

        if parent_ends {
            script.extend([leave(CHILD), leave(REMOTE_PARENT), end(REMOTE_PARENT)]);
            script.push(open_under(CHILD, REMOTE_PARENT));
        }
        with_contexts(script)
    })
}

/// R15: `from_span` returns a span's own IDs, with the sampled flag and `trace_state` of its
/// parent.
pub fn child_span_inherits_flags_and_trace_state(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(80).forall(span_trees(), matches_reference)
}

/// R6: `from_span` returns the span's own IDs.
pub fn from_span_returns_the_ids_of_the_span(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(40)
        .forall(sampled_trees(), has_own_ids)
        .and_then(|| property.corners(|property| property.cases(16).forall(span_trees(), has_own_ids)))
}

/// Generates spans of sampled traces, and queries their contexts.
fn sampled_trees() -> impl Strategy<Value = Vec<Step>> {
    vec(creation_without_a_current_span(), 1..9).prop_map(with_contexts)
}

/// Checks that each context has the IDs of its span.
fn has_own_ids(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::inherited(OfSpan(Some(context))) = response {
            let violation = Violation::new(at, "the trace_id and the span_id of the span", format!("{context:?}"));
            ensure!(context.has_own_trace_id && context.has_own_span_id, violation);
        }
    }
    Ok(())
}

/// Checks that each context is sampled.
pub fn is_sampled(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::inherited(OfSpan(Some(context))) = response {
            let violation = Violation::new(at, "trace_flags: /* sampled */", format!("{context:?}"));
            ensure!(context.sampled, violation);
        }
    }
    Ok(())
}

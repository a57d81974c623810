//! The traces and parents of contexts and spans.

use ex07_protocol::{Response, SamplerKind, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::Index};

use crate::judge::{
    CTX_A, CTX_B, CTX_C, CTX_D, LINKED, SPAN_A, SPAN_B, SPAN_C, SPAN_D, VALID_STATES, lineage::Lineage, longest_state,
    one_of, receive_flags, script, slot, span, trace, unsampled_context,
};

/// Checks every ID that a script reads against the parent relations.
fn ids_match_lineage(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut lineage = Lineage::default();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::ids { c }, Response::ids(ids)) => lineage.learn_context(at, *c, ids)?,
            (Step::span_ids { s }, Response::span_ids(Some(ids))) => lineage.learn_span(at, *s, ids)?,
            (Step::span_ids { s }, Response::span_ids(None)) if lineage.was_dropped(*s) => {
                return Err(Violation::new(
                    at,
                    "the dropped span has been exported",
                    "it is missing after the flush",
                ));
            }
            _ => {}
        }
        lineage.apply(step);
    }
    Ok(())
}

/// Generates a forest of contexts or spans. Entry `i` is the parent of slot `i`: an earlier slot,
/// or `None` for a root.
pub fn tree() -> impl Strategy<Value = Vec<Option<Slot>>> {
    vec(any::<(bool, Index)>(), 1..8).prop_map(|draws| {
        let parent = |(number, (is_root, index)): (usize, &(bool, Index))| {
            (number > 0 && !(*is_root && number % 3 == 0)).then(|| index.index(number) as Slot)
        };
        draws.iter().enumerate().map(parent).collect()
    })
}

/// R2: `new_root` starts a new trace. `child` keeps the trace ID, records its parent's span ID and
/// gets a new span ID.
pub fn child_context_has_the_trace_and_id_of_its_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = tree().prop_map(|parents| {
        let mut script = Vec::new();
        for (c, parent) in (0..).zip(parents) {
            script.push(parent.map_or_else(|| new_root(c), |of| child(c, of)));
            script.push(ids(c));
        }
        script
    });
    property.cases(96).forall(script, ids_match_lineage).and_then(|| {
        let script = [
            unsampled_context(CTX_A),
            ids(CTX_A),
            child(CTX_B, CTX_A),
            ids(CTX_B),
            child(CTX_C, CTX_A),
            ids(CTX_C),
            child(CTX_D, CTX_B),
            ids(CTX_D),
        ];
        property.every(shrink::never([&script]), ids_match_lineage)
    })
}

/// R2: a child keeps the flags and the `tracestate` of its parent.
pub fn child_context_inherits_flags_and_tracestate(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (slot(), any::<bool>()).prop_map(|(c, sampled)| context(c, 1, 2, 3, sampled)),
        2 => (slot(), one_of(&VALID_STATES)).prop_map(|(c, list)| set_state(c, list)),
        4 => (slot(), slot()).prop_map(|(c, of)| child(c, of)),
        3 => slot().prop_map(sampled),
        3 => slot().prop_map(state),
    ];
    property
        .cases(96)
        .forall(script(step, 16), matches_reference)
        .and_then(|| {
            let script = [set_state(CTX_A, longest_state()), child(CTX_B, CTX_A), state(CTX_B)];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R3: `from_traceparent` recovers the trace ID, span ID and sampled flag that `to_traceparent`
/// wrote.
pub fn traceparent_round_trip_preserves_the_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let made = (trace(), span(), any::<bool>())
        .prop_map(|((high, low), span, sampled)| vec![context(CTX_A, high, low, span, sampled), reread(CTX_A)]);
    property.cases(96).forall(made, matches_reference).and_then(|| {
        let script = vec![set_parent(CTX_A), reread(CTX_A)];
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

/// Builds a span, alternating between the two ways to set a parent.
pub fn building(s: Slot, parent: Option<Slot>) -> Vec<Step> {
    match parent {
        None => vec![build(s)],
        Some(c) if s.is_multiple_of(2) => vec![build(s), with_parent(s, c)],
        Some(c) => vec![build_under(s, c)],
    }
}

/// Starts spans as a tree, each under the context of its parent.
fn start_tree(parents: &[Option<Slot>]) -> Vec<Step> {
    let mut script = Vec::new();
    for (s, parent) in (0..).zip(parents) {
        script.extend(building(s, *parent));
        script.extend([start(s), note(s, s)]);
    }
    script
}

/// R7: a child span has its parent's trace ID, records its parent's span ID and gets a new span ID.
/// A span without a parent starts a new trace.
pub fn spans_form_a_tree(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = tree().prop_map(|parents| {
        let mut script = start_tree(&parents);
        script.extend((0..parents.len() as Slot).map(ids));
        script
    });
    property.cases(96).forall(script, ids_match_lineage).and_then(|| {
        // The same relations hold for unsampled spans and parents.
        let script = |decision| {
            vec![
                trace_with(SamplerKind::Scripted),
                set_decision(decision),
                unsampled_context(CTX_A),
                ids(CTX_A),
                build_under(SPAN_B, CTX_A),
                start(SPAN_B),
                note(CTX_B, SPAN_B),
                ids(CTX_B),
                start(SPAN_C),
                note(CTX_C, SPAN_C),
                ids(CTX_C),
                build_under(SPAN_D, CTX_C),
                start(SPAN_D),
                note(CTX_D, SPAN_D),
                ids(CTX_D),
            ]
        };
        property.every(vec![script(true), script(false)], ids_match_lineage)
    })
}

/// R7: a link is not a parent, and a span without a tracer can have a parent.
pub fn links_are_not_parents(property: &mut PropertyRunner<Script>) -> Verdict {
    let linked = [
        ids(CTX_A),
        ids(LINKED),
        build(SPAN_B),
        with_link(SPAN_B, LINKED),
        start(SPAN_B),
        note(CTX_B, SPAN_B),
        ids(CTX_B),
    ];
    let alone = [
        build_alone(SPAN_C),
        with_parent(SPAN_C, CTX_A),
        with_link(SPAN_C, LINKED),
        start(SPAN_C),
        note(CTX_C, SPAN_C),
        ids(CTX_C),
    ];
    property.every(shrink::never([[&linked[..], &alone].concat()]), ids_match_lineage)
}

/// R7: an exported span has the IDs that `context` returned.
pub fn exported_span_has_the_ids_of_its_context(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = tree().prop_map(|parents| {
        let count = parents.len() as Slot;
        let mut script = start_tree(&parents);
        script.extend((0..count).map(ids));
        script.extend((0..count).map(finish));
        script.extend((0..count).map(span_ids));
        script
    });
    property.cases(96).forall(script, ids_match_lineage).and_then(|| {
        let script = [
            ids(CTX_A),
            build_under(SPAN_B, CTX_A),
            start(SPAN_B),
            note(CTX_B, SPAN_B),
            ids(CTX_B),
            end(SPAN_B),
            span_ids(SPAN_B),
        ];
        property.every(shrink::never([&script]), ids_match_lineage)
    })
}

/// R7, R5: a span started under an extracted context continues the trace that was injected.
pub fn span_under_an_extracted_context_continues_the_trace(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..8_u8).prop_map(|services| {
        let mut script = vec![build(SPAN_A), start(SPAN_A), note(CTX_A, SPAN_A), ids(CTX_A)];
        for s in 1..services {
            // Each received context gets its own slot.
            let received = services + s;
            script.extend([
                inject(s, s - 1),
                receive(received, s),
                build_under(s, received),
                start(s),
            ]);
            script.extend([note(s, s), ids(s)]);
        }
        script
    });
    let rule = "R7: a span whose parent is in another service is in that parent's trace, and names it.";
    property.cases(24).forall(script, |case: &Case<'_, Script>| {
        ids_match_lineage(case).map_err(|violation| violation.rule(rule))
    })
}

/// R7: a span has the `tracestate` of its parent, so that the next service gets it too.
pub fn span_inherits_the_tracestate_of_its_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any::<bool>(), one_of(&VALID_STATES)).prop_map(|(either, list)| {
        let mut script = vec![set_state(CTX_A, list)];
        script.extend(if either {
            vec![build(SPAN_B), with_parent(SPAN_B, CTX_A)]
        } else {
            vec![build_under(SPAN_B, CTX_A)]
        });
        script.extend([start(SPAN_B), note(CTX_C, SPAN_B), state(CTX_C)]);
        script
    });
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| {
            let script = [
                receive_flags(3),
                vec![
                    set_state(CTX_A, longest_state()),
                    build_under(SPAN_B, CTX_A),
                    start(SPAN_B),
                    finish(SPAN_B),
                    span_state(SPAN_B),
                    start(SPAN_C),
                    note(CTX_C, SPAN_C),
                    state(CTX_C),
                ],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = vec![
                trace_with(SamplerKind::Off),
                unsampled_context(CTX_A),
                set_state(CTX_A, "a=1".into()),
                build_under(SPAN_B, CTX_A),
                start(SPAN_B),
                note(CTX_B, SPAN_B),
                state(CTX_B),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

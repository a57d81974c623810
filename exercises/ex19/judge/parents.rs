//! Checks of the trace and the parent that a new span gets.

use crate::judge::compare;
use crate::judge::generators::{SAMPLED, UNSAMPLED, first_slot, flags, slots_on};
use crate::judge::histories::{any_action, creation_without_a_current_span, history, nested, with_queries};
use ex19_protocol::{Script, Slot, Step, Thread, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

const S0: Slot = first_slot(0);
const S1: Slot = first_slot(1);
const S2: Slot = first_slot(2);
const S3: Slot = first_slot(3);
/// The slot of spans that are created only to show which span is current.
const PROBE: Slot = first_slot(9);

/// Returns `script` with a query for the trace and the parent of each new span.
fn with_lineages(script: Vec<Step>) -> Vec<Step> {
    with_queries(script, lineage)
}

/// R12: `info_span!` makes a child of the current span, or a root span if there is none.
pub fn info_span_is_a_child_of_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = nested(slots_on(Thread::First).prop_map(open)).prop_map(with_lineages);
    let end_or_panic_changes_the_current_span = with_lineages(vec![
        open(S0),
        enter(S0),
        open(S1),
        end(S1),
        new_span(S2),
        open(S1),
        enter(S1),
        unwind(S1),
        open(S2),
        leave(S0),
        open(S2),
    ]);
    let short = shrink::by_steps([end_or_panic_changes_the_current_span]);

    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| property.every(short, matches_reference))
}

/// R12: dropping a guard removes only its own span from the entered spans of its own thread, in any
/// order.
pub fn guards_may_be_dropped_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let reordered_guards = history(replace_guard(), 6..14).prop_map(with_lineages);
    let on_one_thread = history(any_action(Thread::First), 4..30).prop_map(with_lineages);
    let on_either_thread = prop_oneof![any_action(Thread::First), any_action(Thread::Second)];
    let on_two_threads = history(on_either_thread, 12..36).prop_map(with_lineages);

    property
        .cases(40)
        .forall(reordered_guards, matches_reference)
        .and_then(|| property.cases(48).forall(on_one_thread, matches_reference))
        .and_then(|| property.cases(24).forall(on_two_threads, matches_reference))
}

/// Generates an action that drops the guard of a slot, and may enter a new span in that slot. The
/// action ends with a span whose parent shows which span is current.
fn replace_guard() -> impl Strategy<Value = Vec<Step>> {
    let slots = || (0..4_u16).prop_map(first_slot);
    prop_oneof![
        slots().prop_map(|slot| vec![leave(slot), open(slot), enter(slot), open(PROBE)]),
        slots().prop_map(|slot| vec![leave(slot), open(PROBE)]),
    ]
}

/// R3, R5: outside any entered span, `info_span!(name)` and `start` each begin a new trace. Only a
/// span that is given a parent continues a trace.
pub fn spans_form_a_tree(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(creation_without_a_current_span(), 1..12).prop_map(with_lineages);

    let elsewhere = Slot {
        thread: Thread::Second,
        number: 0,
    };
    let current_span_is_global = vec![open(S0), enter(S0), open(elsewhere)];
    let left_span_stays_current = vec![
        open(S0),
        open(S1),
        enter(S0),
        enter(S1),
        leave(S1),
        leave(S0),
        open(S2),
        start(0, S3),
    ];
    let with_guards = [current_span_is_global, left_span_stays_current].map(with_lineages);

    property
        .cases(64)
        .forall(scripts, matches_reference)
        .and_then(|| property.every_unless_panic(with_guards, matches_reference))
}

/// Returns the steps that open two root spans and enter the first. `enter` is no core operation, so
/// it is called only if it returns.
fn two_roots(property: &mut PropertyRunner<Script>) -> Vec<Step> {
    let mut steps = vec![open(S0), open(S1)];
    if property.returns(&[open(S0), enter(S0), leave(S0)]) {
        steps.push(enter(S0));
    }
    steps
}

/// Generates scripts that take the steps `roots`, and then create spans with `creation`.
fn beside(roots: Vec<Step>, creation: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(creation, 1..6).prop_map(move |creations| with_lineages([roots.clone(), creations].concat()))
}

/// R3: `info_span!` with an explicit parent creates a child of that parent, whatever the current
/// span is.
pub fn explicit_parent_overrides_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let child = prop_oneof![Just(S2), Just(S3)];
    let parent = (0..4_u16).prop_map(first_slot);
    let creation = (child, parent).prop_map(|(child, parent)| open_under(child, parent));
    let scripts = beside(two_roots(property), creation);

    let ended_parent_is_ignored = with_lineages(vec![
        open(S0),
        open(S1),
        enter(S1),
        open_under(S2, S0),
        end(S0),
        open_under(S2, S0),
        open_under(S3, S2),
    ]);

    property
        .cases(48)
        .forall(scripts, matches_reference)
        .and_then(|| property.every_unless_panic([ended_parent_is_ignored], matches_reference))
}

/// R12: `start` creates a child of the current span, however that was created, or a root span if
/// there is none.
pub fn tracer_starts_a_child_of_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let creation = prop_oneof![
        1 => slots_on(Thread::First).prop_map(open),
        2 => slots_on(Thread::First).prop_map(|slot| start(0, slot)),
    ];

    let unsampled_current_span_is_ignored = with_lineages(vec![
        start(0, S0),
        enter(S0),
        start(0, S1),
        receive(0, S2, UNSAMPLED),
        enter(S2),
        start(0, S3),
        open(S3),
        leave(S2),
        start(0, S3),
    ]);

    property
        .cases(64)
        .forall(nested(creation).prop_map(with_lineages), matches_reference)
        .and_then(|| compare(property, unsampled_current_span_is_ignored))
}

/// R5: `start_with_context` creates a child of the span in the context, whatever the current span
/// is.
pub fn start_with_context_overrides_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let child = prop_oneof![Just(S2), Just(S3)];
    let creation = (child, flags()).prop_map(|(child, flags)| receive(0, child, flags));
    let scripts = beside(two_roots(property), creation);

    let current_span_of_the_same_trace_wins = with_lineages(vec![
        receive(0, S0, SAMPLED),
        enter(S0),
        receive(0, S1, SAMPLED),
        leave(S0),
        start(0, S2),
    ]);

    property
        .cases(24)
        .forall(scripts, matches_reference)
        .and_then(|| property.every_unless_panic([current_span_of_the_same_trace_wins], matches_reference))
}

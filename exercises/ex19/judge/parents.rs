//! Checks of the trace and the parent that a new span gets.

use crate::judge::generators::{SAMPLED, UNSAMPLED, first_slot, flags, slots_on};
use crate::judge::histories::{any_action, history, nested, with_queries};
use crate::judge::{PAST_2048, compare, compare_unshrunk, keeps_all, naming, tolerate_second_end};
use ex19_protocol::{Response, Script, Slot, Step, Thread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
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

/// R4, R3: `info_span!` makes a child of the current span, or a root span if there is none.
pub fn info_span_is_a_child_of_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    const RULE: &str = "R3: the parent is the last entered span whose guard is still alive.";
    let has_right_parents = naming(RULE, matches_reference);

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
        .forall(generated, &has_right_parents)
        .and_then(|| property.every(short, &has_right_parents))
        .and_then(|| property.every(shrink::never([depth_overflows_a_byte()]), &has_right_parents))
        .and_then(|| property.burst(&[count_nested(PAST_2048)], naming(RULE, keeps_all(PAST_2048.into()))))
}

/// Returns a script that nests 256 spans, and creates a span after leaving each of them.
fn depth_overflows_a_byte() -> Vec<Step> {
    let slots = (0..256).map(first_slot);

    let mut script = Vec::new();
    for slot in slots.clone() {
        script.extend([open(slot), enter(slot)]);
    }
    for slot in slots.rev() {
        script.extend([leave(slot), open(slot)]);
    }
    with_lineages(script)
}

/// R3: dropping a guard removes only its own span from the entered spans of its own thread, in any
/// order.
pub fn guards_may_be_dropped_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let reordered_guards = history(replace_guard(), 6..14).prop_map(with_lineages);
    let on_one_thread = history(any_action(Thread::First), 4..30).prop_map(with_lineages);
    let on_either_thread = prop_oneof![any_action(Thread::First), any_action(Thread::Second)];
    let on_two_threads = history(on_either_thread, 12..36).prop_map(with_lineages);

    let verdict = property.cases(40).forall(reordered_guards, matches_reference);
    let verdict = verdict.and_then(|| {
        tolerate_second_end(property, |property| {
            let verdict = property.cases(48).forall(on_one_thread, matches_reference);
            verdict.and_then(|| property.cases(24).forall(on_two_threads, matches_reference))
        })
    });
    verdict.and_then(|| compare_unshrunk(property, stack_that_never_empties_fills_up()))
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

/// Returns a long script of overlapping guards, in which some span is always entered.
fn stack_that_never_empties_fills_up() -> Vec<Step> {
    const ROUNDS: usize = 150;

    let mut script = vec![open(S1), enter(S1)];
    for _ in 0..ROUNDS {
        script.extend([open(S0), enter(S0), leave(S1)]);
        script.extend([open(S1), enter(S1), open(PROBE), leave(S0)]);
    }
    with_lineages(script)
}

/// R3: a span entered on one thread is not current on another.
pub fn each_thread_has_its_own_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let elsewhere = Slot {
        thread: Thread::Second,
        number: 0,
    };
    let current_span_is_global = vec![open(S0), enter(S0), open(elsewhere), lineage(elsewhere)];
    property.every(shrink::by_steps([current_span_is_global]), has_no_parent)
}

/// Checks that each span whose lineage the script asks for is a root.
fn has_no_parent(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::lineage(Some(lineage)) = response {
            let violation = Violation::new(at, "no parent", format!("{lineage:?}"));
            ensure!(lineage.parent.is_none(), violation);
        }
    }
    Ok(())
}

/// Generates scripts that open two root spans, enter one of them, and then create spans with
/// `creation`.
fn beside_a_current_span(creation: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    let current = prop_oneof![Just(S0), Just(S1)];
    (current, vec(creation, 1..6)).prop_map(|(current, creations)| {
        let roots = vec![open(S0), open(S1), enter(current)];
        with_lineages([roots, creations].concat())
    })
}

/// R4: `info_span!` with an explicit parent creates a child of that parent, whatever the current
/// span is.
pub fn explicit_parent_overrides_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let child = prop_oneof![Just(S2), Just(S3)];
    let parent = (0..4_u16).prop_map(first_slot);
    let creation = (child, parent).prop_map(|(child, parent)| open_under(child, parent));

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
        .forall(beside_a_current_span(creation), matches_reference)
        .and_then(|| compare(property, ended_parent_is_ignored))
}

/// R4, R15: `info_span!` works where nothing else of the crate is imported.
pub fn info_span_needs_no_other_import(property: &mut PropertyRunner<Script>) -> Verdict {
    compare(property, vec![open_without_imports()])
}

/// R7: `start` creates a child of the current span, however that was created, or a root span if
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

/// R7: `start_with_context` creates a child of the span in the context, whatever the current span
/// is.
pub fn start_with_context_overrides_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let child = prop_oneof![Just(S2), Just(S3)];
    let creation = (child, flags()).prop_map(|(child, flags)| receive(0, child, flags));

    let current_span_of_the_same_trace_wins = with_lineages(vec![
        receive(0, S0, SAMPLED),
        enter(S0),
        receive(0, S1, SAMPLED),
        leave(S0),
        start(0, S2),
    ]);

    property
        .cases(24)
        .forall(beside_a_current_span(creation), matches_reference)
        .and_then(|| compare(property, current_span_of_the_same_trace_wins))
}

//! Parent selection.

use crate::judge::{PAST_2048, flags, keeps_all, matches_reference_for, slot, tolerate_second_end};
use ex19_protocol::Operation::{End, Enter, Leave, New, Open, Receive, Start, Under, Unwind};
use ex19_protocol::{Operation, Script, Slot, steps::*};
use judge::{Case, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

/// Generates operations that create spans with `making`, and enter and exit them in stack order.
fn nested(making: impl Strategy<Value = Operation>) -> impl Strategy<Value = Vec<Operation>> {
    let operation = prop_oneof![
        4 => making.prop_map(Some),
        3 => slot().prop_map(|s| Some(Enter(s))),
        2 => Just(None),
    ];
    vec(operation, 2..16).prop_map(|operations| {
        let mut entered: Vec<Slot> = Vec::new();
        let mut made = [false; 3];
        let mut nested = Vec::new();
        for operation in operations {
            match operation {
                // Skips spans that are already entered, or not yet created.
                Some(Enter(s)) if entered.contains(&s) || !made[usize::from(s)] => {}
                Some(operation) => {
                    match operation {
                        Enter(s) => entered.push(s),
                        Open(s) | Start(s) => made[usize::from(s)] = true,
                        _ => {}
                    }
                    nested.push(operation);
                }
                None => nested.extend(entered.pop().map(Leave)),
            }
        }
        nested
    })
}

/// R4, R3: `info_span!` makes a child of the current span, or a root span if there is none.
pub fn info_span_is_a_child_of_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = "R3: the parent is the last entered span whose guard is still alive.";
    let has_right_parents = matches_reference_for(rule);
    let keeps_all_entered =
        |case: &Case<'_, Script>| keeps_all(PAST_2048.into())(case).map_err(|violation| violation.rule(rule));

    let operations = nested(slot().prop_map(Open));
    property
        .cases(64)
        .forall(
            operations.prop_map(|operations| vec![lineages(operations)]),
            &has_right_parents,
        )
        .and_then(|| {
            let script = vec![lineages(vec![
                Open(0),
                Enter(0),
                Open(1),
                End(1),
                New(2),
                Open(1),
                Enter(1),
                Unwind(1),
                Open(2),
                Leave(0),
                Open(2),
            ])];
            property.every(shrink::by_steps([script]), &has_right_parents)
        })
        .and_then(|| {
            let script = [lineages(
                (0..=255)
                    .flat_map(|s| [Open(s), Enter(s)])
                    .chain((0..=255).rev().flat_map(|s| [Leave(s), Open(s)]))
                    .collect(),
            )];
            property.every(shrink::never([&script]), &has_right_parents)
        })
        .and_then(|| property.burst(&[count_nested(PAST_2048)], keeps_all_entered))
}

/// R3: dropping a guard removes only its own span from the entered spans, in any order.
pub fn guards_may_be_dropped_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let orders = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
    let scripts = orders.map(|order| {
        // Enters three spans. After each dropped guard, the parent of a new span shows which is
        // current.
        let mut operations: Vec<Operation> = (0..3).flat_map(|s| [Open(s), Enter(s)]).collect();
        operations.extend(order.into_iter().flat_map(|s| [Leave(s), Open(3)]));
        vec![lineages(operations)]
    });
    property
        .every(scripts.to_vec(), matches_reference)
        .and_then(|| {
            // Spans are also entered after an out-of-order drop.
            let round = (0..4_u8, any::<bool>()).prop_map(|(s, enters)| {
                if enters {
                    vec![Leave(s), Open(s), Enter(s), Open(9)]
                } else {
                    vec![Leave(s), Open(9)]
                }
            });
            property.cases(24).forall(
                vec(round, 6..14).prop_map(|rounds| vec![lineages(rounds.concat())]),
                matches_reference,
            )
        })
        .and_then(|| {
            let operation = prop_oneof![
                3 => slot().prop_map(Open),
                2 => slot().prop_map(Start),
                1 => (slot(), slot()).prop_map(|(s, parent)| Under(s, parent)),
                1 => (slot(), flags()).prop_map(|(s, flags)| Receive(s, flags)),
                1 => slot().prop_map(New),
                5 => slot().prop_map(Enter),
                2 => slot().prop_map(Leave),
                1 => slot().prop_map(Unwind),
                1 => slot().prop_map(End),
            ];
            let script = vec(operation, 4..30).prop_map(|operations| vec![lineages(operations)]);
            tolerate_second_end(property, |property| {
                property.cases(48).forall(script, matches_reference)
            })
        })
        .and_then(|| {
            // Overlapping guards: the set of entered spans never becomes empty.
            let script = [lineages(
                (0..150)
                    .flat_map(|_| [Open(0), Enter(0), Leave(1), Open(1), Enter(1), Open(2), Leave(0)])
                    .collect(),
            )];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R3: a span entered on one thread is not current on another.
pub fn each_thread_has_its_own_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![elsewhere()]], matches_reference)
}

/// Generates two root spans, enters one of them, and then creates spans with `making`.
fn with_current_span(making: impl Strategy<Value = Operation>) -> impl Strategy<Value = Vec<Operation>> {
    (0..2_u8, vec(making, 1..6)).prop_map(|(current, made)| {
        let roots = vec![Open(0), Open(1), Enter(current)];
        [roots, made].concat()
    })
}

/// R4: `info_span!` with an explicit parent creates a child of that parent, whatever the current
/// span is.
pub fn explicit_parent_overrides_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let operations = with_current_span((2..4_u8, 0..4_u8).prop_map(|(s, of)| Under(s, of)));
    property
        .cases(48)
        .forall(
            operations.prop_map(|operations| vec![lineages(operations)]),
            matches_reference,
        )
        .and_then(|| {
            let script = vec![lineages(vec![
                Open(0),
                Open(1),
                Enter(1),
                Under(2, 0),
                End(0),
                Under(2, 0),
                Under(3, 2),
            ])];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R4, R15: `info_span!` works where nothing else of the crate is imported.
pub fn info_span_needs_no_other_import(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![unimported()]], matches_reference)
}

/// R7: `start` creates a child of the current span, however that was created, or a root span if
/// there is none.
pub fn tracer_starts_a_child_of_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let making = prop_oneof![1 => slot().prop_map(Open), 2 => slot().prop_map(Start)];
    let operations = nested(making);
    property
        .cases(64)
        .forall(
            operations.prop_map(|operations| vec![lineages(operations)]),
            matches_reference,
        )
        .and_then(|| {
            let script = vec![lineages(vec![
                Start(0),
                Enter(0),
                Start(1),
                Receive(2, 0),
                Enter(2),
                Start(3),
                Open(3),
                Leave(2),
                Start(3),
            ])];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

/// R7: `start_with_context` creates a child of the span in the context, whatever the current span
/// is.
pub fn start_with_context_overrides_the_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let operations = with_current_span((2..4_u8, flags()).prop_map(|(s, flags)| Receive(s, flags)));
    property
        .cases(24)
        .forall(
            operations.prop_map(|operations| vec![lineages(operations)]),
            matches_reference,
        )
        .and_then(|| {
            let script = vec![lineages(vec![
                Receive(0, 1),
                Enter(0),
                Receive(1, 1),
                Leave(0),
                Start(2),
            ])];
            property.every(shrink::by_steps([script]), matches_reference)
        })
}

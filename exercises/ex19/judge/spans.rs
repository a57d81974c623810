//! Checks of span contents, and of the root of a trace.

use crate::judge::generators::{SLOTS, main_slot, one_of, slots_on, span_id, status, trace_id};
use ex19_protocol::{KEYS, OfSpan, Response, Script, Slot, Status, Step, Thread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

/// The most spans in a trace whose root is looked up.
const MAX_SPANS: u16 = 4;

fn slots() -> impl Strategy<Value = Slot> {
    slots_on(Thread::Main)
}

/// Generates scripts that create a span in each slot, and then take some generated steps.
fn on_new_spans(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(step, 1..12).prop_map(|steps| {
        let creations = (0..SLOTS).map(main_slot).map(new_span).collect();
        [creations, steps].concat()
    })
}

/// R3: `Span::new` keeps name, trace and parent.
pub fn new_span_keeps_its_name_trace_and_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let arguments = ("[a-z]{1,8}", trace_id(), prop::option::of(span_id()));
    let generated = arguments.prop_map(|(name, trace, parent)| vec![origin_of_new_span(name, trace, parent)]);
    property.cases(32).forall(generated, matches_reference)
}

/// R2: `set_attribute` keeps the last value of each key.
pub fn attributes_keep_the_last_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let attribute = (slots(), one_of(&KEYS), "[a-z]{0,2}");
    let step = prop_oneof![
        2 => attribute.prop_map(|(slot, key, value)| set_attribute(slot, key, value)),
        1 => slots().prop_map(attributes),
    ];

    property.cases(40).forall(on_new_spans(step), matches_reference)
}

/// R2: `add_event` keeps every event, in order.
pub fn events_are_kept_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (slots(), "[a-c]").prop_map(|(slot, event)| add_event(slot, event)),
        1 => slots().prop_map(events),
    ];

    property.cases(40).forall(on_new_spans(step), matches_reference)
}

/// R2: a status starts as `Unset`; in `set_status`, `Error` replaces `Unset`, and `Ok` replaces
/// both.
pub fn set_status_records_the_outcome(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (slots(), status()).prop_map(|(slot, status)| set_status(slot, status)),
        slots().prop_map(status_of),
    ];

    let slot = main_slot(0);
    let first_status_stays = vec![
        new_span(slot),
        set_status(slot, Status::Error("failed".into())),
        set_status(slot, Status::Ok),
        status_of(slot),
    ];

    property
        .cases(48)
        .forall(on_new_spans(step), has_an_allowed_status)
        .and_then(|| property.every([first_status_stays], has_an_allowed_status))
}

/// Returns the rank of a status. A status must replace any status of a lower rank.
fn rank(status: &Status) -> u8 {
    match status {
        Status::Unset => 0,
        Status::Error(_) => 1,
        Status::Ok => 2,
    }
}

/// Checks each status that is read against the statuses that the span may have by then. A call of
/// `set_status` that does not raise the rank may be ignored.
fn has_an_allowed_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut allowed_by_slot = BTreeMap::<Slot, Vec<Status>>::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::new_span { slot }, _) => {
                allowed_by_slot.insert(*slot, vec![Status::Unset]);
            }
            (Step::set_status { slot, status }, _) => {
                let allowed = allowed_by_slot.entry(*slot).or_default();
                allowed.retain(|older| older != status && rank(older) >= rank(status));
                allowed.push(status.clone());
            }
            (Step::status_of { slot }, Response::status_of(OfSpan(Some(actual)))) => {
                let allowed = allowed_by_slot.entry(*slot).or_default();
                let expected = match allowed.as_slice() {
                    [only] => format!("{only:?}"),
                    _ => format!("one of {allowed:?}"),
                };
                let violation = Violation::new(at, expected, format!("{actual:?}"));
                ensure!(allowed.contains(actual), violation);

                // The read has shown which of the allowed statuses the span has.
                *allowed = vec![actual.clone()];
            }
            _ => {}
        }
    }
    Ok(())
}

/// R2: `Span::new`, `add_event` and `end` each read the clock, and `duration` runs from start to
/// end.
pub fn span_records_start_event_and_end_times(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![times()]], matches_reference)
}

/// R4: `root_span` returns the span without a parent, at any position in the trace, or `None` if
/// there is none.
pub fn root_span_is_the_span_without_a_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for spans in 0..=MAX_SPANS {
        scripts.push(vec![root(spans, None)]);
        for orphan in 0..spans {
            scripts.push(vec![root(spans, Some(orphan))]);
        }
    }
    property.every(scripts, matches_reference)
}

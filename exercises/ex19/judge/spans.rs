//! Span contents, and the root of a trace.

use crate::judge::{PAST_1024, long_text, one_of, slot, span, trace};
use ex19_protocol::{KEYS, Response, Script, Slot, Status, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

/// Generates a span in each slot, followed by `steps`.
fn after_making(steps: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..12).prop_map(|steps| [(0..3).map(make).collect(), steps].concat())
}

/// R2: `Span::new` keeps name, trace and parent.
pub fn new_span_keeps_its_name_trace_and_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = ("[a-z ]{0,8}", trace(), prop::option::of(span()))
        .prop_map(|(name, trace, parent)| vec![given(name, trace, parent)]);
    property.cases(32).forall(scripts, matches_reference).and_then(|| {
        let script = [given(long_text(), "a".repeat(32), None)];
        property.every(shrink::never([&script]), matches_reference)
    })
}

/// R2: a span keeps the last value of each of its attributes.
pub fn attributes_keep_the_last_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (slot(), one_of(&KEYS), "[a-z]{0,2}").prop_map(|(s, key, value)| set_attribute(s, key, value)),
        1 => slot().prop_map(attributes),
    ];
    property
        .cases(64)
        .forall(after_making(step), matches_reference)
        .and_then(|| {
            let script = [
                vec![make(0)],
                (0..PAST_1024)
                    .map(|n| set_attribute(0, format!("key-{n}"), n.to_string()))
                    .collect(),
                vec![set_attribute(0, "key-0".into(), long_text()), end(0), attributes(0)],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R2: events are kept in order.
pub fn events_are_kept_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (slot(), "[a-c]").prop_map(|(s, event)| add_event(s, event)),
        1 => slot().prop_map(events),
    ];
    property
        .cases(64)
        .forall(after_making(step), matches_reference)
        .and_then(|| {
            let script = [
                vec![make(0), add_event(0, String::new())],
                (0..PAST_1024).map(|n| add_event(0, n.to_string())).collect(),
                vec![add_event(0, long_text()), end(0), events(0)],
            ]
            .concat();
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// Allows every status that R2 does. A call that does not raise the status may be ignored.
fn check_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rank = |status: &Status| match status {
        Status::Unset => 0,
        Status::Error(_) => 1,
        Status::Ok => 2,
    };
    let mut allowed = BTreeMap::<Slot, Vec<Status>>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::make { s }, _) => drop(allowed.insert(*s, vec![Status::Unset])),
            (Step::set_status { s, to }, _) => {
                if let Some(statuses) = allowed.get_mut(s) {
                    statuses.retain(|kept| kept != to && rank(kept) >= rank(to));
                    statuses.push(to.clone());
                }
            }
            (Step::status_of { s }, Response::status_of(Some(actual))) => {
                if let Some(statuses) = allowed.insert(*s, vec![actual.clone()])
                    && !statuses.contains(actual)
                {
                    return Err(Violation::new(
                        at,
                        format!("one of {statuses:?}"),
                        format!("{actual:?}"),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R2: the status is `Unset` at first. `Error` replaces `Unset`, `Ok` replaces both, and only
/// `set_status` changes it.
pub fn set_status_records_the_outcome(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = prop_oneof![
        Just(Status::Unset),
        Just(Status::Ok),
        "[a-z]{0,3}".prop_map(Status::Error)
    ];
    let step = prop_oneof![
        1 => (slot(), status).prop_map(|(s, status)| set_status(s, status)),
        1 => slot().prop_map(status_of),
    ];
    property
        .cases(48)
        .forall(after_making(step), check_status)
        .and_then(|| {
            let all = [
                Status::Unset,
                Status::Ok,
                Status::Error("a".into()),
                Status::Error(String::new()),
            ];
            let script = |first: &Status, last: &Status| {
                vec![
                    make(0),
                    set_status(0, first.clone()),
                    set_status(0, last.clone()),
                    add_event(0, "exception".into()),
                    status_of(0),
                    end(0),
                    status_of(0),
                ]
            };
            property.every(
                all.iter()
                    .flat_map(|first| all.iter().map(move |last| script(first, last))),
                check_status,
            )
        })
}

/// R2: start, events and end have the times at which they happen, and only the first end counts.
pub fn span_records_start_event_and_end_times(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![slot().prop_map(end), slot().prop_map(is_timed), Just(times())];
    property.cases(32).forall(after_making(step), matches_reference)
}

/// R5: `root_span` returns the span without a parent, at any position in the trace, or `None` if
/// there is none.
pub fn root_span_is_the_span_without_a_parent(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..5_u8)
        .flat_map(|spans| (0..=spans).map(move |orphan| vec![root(spans, (orphan < spans).then_some(orphan))]));
    property.every(scripts, matches_reference)
}

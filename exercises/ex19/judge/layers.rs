//! Notification of layers.

use crate::judge::slot;
use ex19_protocol::{ExportCall, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

/// More layers than a mask of 64 bits holds.
const MANY_LAYERS: u8 = 70;

/// Generates a step that creates a span with `Span::new` or `info_span!`, or ends one. Slots start
/// at `first`.
fn lifecycles(first: Slot) -> impl Strategy<Value = Step> {
    let slot = || slot().prop_map(move |s| first + s);
    prop_oneof![
        1 => slot().prop_map(make),
        1 => slot().prop_map(open),
        2 => slot().prop_map(end),
    ]
}

/// R6: each layer gets one `on_new_span` per span and one `on_close` with its duration.
pub fn each_layer_is_notified_once_per_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8, vec(lifecycles(0), 1..12)).prop_map(|(layers, lifecycles)| {
        let asking = (0..layers).map(layer_calls).collect();
        [vec![watch(layers)], lifecycles, asking].concat()
    });
    property.cases(64).forall(script, matches_reference).and_then(|| {
        let scripts = vec![
            vec![layer_sees_child()],
            vec![
                watch(MANY_LAYERS),
                make(0),
                end(0),
                layer_calls(0),
                layer_calls(MANY_LAYERS - 1),
            ],
        ];
        property.every(scripts, matches_reference)
    })
}

/// R6: layers are also notified of the spans of tracers, sampled or not, and on any thread.
pub fn layers_are_notified_of_tracer_spans(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![slot().prop_map(start), slot().prop_map(end)];
    let script = vec(step, 1..8).prop_map(|lifecycles| [vec![watch(1)], lifecycles, vec![layer_calls(0)]].concat());
    property
        .cases(32)
        .forall(script, matches_reference)
        .and_then(|| {
            let script = vec![
                watch(1),
                provide(vec![false, true]),
                receive(0, 0),
                end(0),
                receive(1, 1),
                end(1),
                layer_calls(0),
            ];
            property.every(shrink::by_steps([script]), matches_reference)
        })
        .and_then(|| {
            let script = vec![watch(1), provide(vec![]), start(0), end(0), layer_calls(0)];
            property.every(shrink::by_steps([script]), matches_reference)
        })
        .and_then(|| {
            let race = race_exports(ExportCall::Finish(0), ExportCall::Finish(1), Schedule::default());
            let script = vec![watch(1), provide(vec![]), race, layer_calls(0)];
            property.races(vec![script], |case: &Case<'_, Script>| match case.steps().next_back() {
                Some((at, _, Response::layer_calls(calls))) if calls.len() != 4 => Err(Violation::new(
                    at,
                    "two calls for each of the two spans",
                    format!("{calls:?}"),
                )),
                _ => Ok(()),
            })
        })
}

/// R6: `init` replaces the layers of the previous subscriber.
pub fn init_replaces_the_previous_subscriber(property: &mut PropertyRunner<Script>) -> Verdict {
    // Ending a span from before `init` is unspecified, so the two phases use different slots.
    let script = (vec(lifecycles(0), 0..4), vec(lifecycles(3), 1..6)).prop_map(|(before, after)| {
        let mut script = vec![watch(1)];
        script.extend(before);
        script.push(watch(1));
        script.extend(after);
        script.extend([old_layer_calls(), layer_calls(0)]);
        script
    });
    property.cases(32).forall(script, matches_reference).and_then(|| {
        let script = vec![
            watch(2),
            watch(0),
            make(0),
            old_layer_calls(),
            watch(1),
            make(1),
            layer_calls(0),
        ];
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

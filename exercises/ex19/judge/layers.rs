//! Checks that layers are notified of spans.

use crate::judge::compare;
use crate::judge::generators::{SAMPLED, SLOTS, UNSAMPLED, main_slot, slots_on};
use ex19_protocol::Exporter::{Failing, Working};
use ex19_protocol::{ExportCall, Response, Script, Slot, Step, Thread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;
use std::ops::Range;

/// More layers than a mask of 64 bits holds.
const MANY_LAYERS: u8 = 70;

const S0: Slot = main_slot(0);
const S1: Slot = main_slot(1);

/// Generates a step that creates a span without a tracer, or ends a span, in a slot with one of
/// these `numbers`.
fn creation_or_end(numbers: Range<u16>) -> impl Strategy<Value = Step> {
    let slots = numbers.prop_map(main_slot);
    prop_oneof![
        1 => slots.clone().prop_map(new_span),
        1 => slots.clone().prop_map(open),
        2 => slots.prop_map(end),
    ]
}

/// R6: each layer gets one `on_new_span` per span and one `on_close` with its duration.
pub fn each_layer_is_notified_once_per_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let history = vec(creation_or_end(0..SLOTS), 1..12);
    let generated = (1..3_u8, history).prop_map(|(layers, history)| {
        let queries = (0..layers).map(layer_calls).collect();
        [vec![install(layers)], history, queries].concat()
    });

    let layer_sees_an_incomplete_span = vec![layer_sees_child()];
    let layers_are_limited = vec![
        install(MANY_LAYERS),
        new_span(S0),
        end(S0),
        layer_calls(0),
        layer_calls(MANY_LAYERS - 1),
    ];

    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| compare(property, layer_sees_an_incomplete_span))
        .and_then(|| compare(property, layers_are_limited))
}

/// R6: layers are also notified of the spans of tracers, sampled or not, and on any thread.
pub fn layers_are_notified_of_tracer_spans(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        slots_on(Thread::Main).prop_map(|slot| start(0, slot)),
        slots_on(Thread::Main).prop_map(end),
    ];
    let generated = vec(step, 1..8).prop_map(|history| [vec![install(1)], history, vec![layer_calls(0)]].concat());

    let only_exported_spans_are_reported = vec![
        install(1),
        provide(0, vec![Failing, Working]),
        receive(0, S0, UNSAMPLED),
        end(S0),
        receive(0, S1, SAMPLED),
        end(S1),
        layer_calls(0),
    ];
    let layers_need_an_exporter = vec![install(1), provide(0, vec![]), start(0, S0), end(S0), layer_calls(0)];

    let race = race_exports(ExportCall::Finish(0), ExportCall::Finish(1), Schedule::default());
    let busy_layer_is_skipped = vec![install(1), provide(0, vec![]), race, layer_calls(0)];

    property
        .cases(32)
        .forall(generated, matches_reference)
        .and_then(|| compare(property, only_exported_spans_are_reported))
        .and_then(|| compare(property, layers_need_an_exporter))
        .and_then(|| property.races(vec![busy_layer_is_skipped], reports_both_racing_spans))
}

/// Checks that a layer got the two calls for each of two spans, in any order.
fn reports_both_racing_spans(case: &Case<'_, Script>) -> Result<(), Violation> {
    const EXPECTED_CALLS: usize = 4;

    for (at, _, response) in case.steps() {
        if let Response::layer_calls(calls) = response {
            let violation = Violation::new(at, "two calls for each of the two spans", format!("{calls:?}"));
            ensure!(calls.len() == EXPECTED_CALLS, violation);
        }
    }
    Ok(())
}

/// R6: `init` replaces the layers of the previous subscriber.
pub fn init_replaces_the_previous_subscriber(property: &mut PropertyRunner<Script>) -> Verdict {
    // Ending a span from before `init` is unspecified, so the two phases use different slots.
    let before = vec(creation_or_end(0..SLOTS), 0..4);
    let after = vec(creation_or_end(SLOTS..2 * SLOTS), 1..6);
    let generated = (before, after).prop_map(|(before, after)| {
        let mut script = vec![install(1)];
        script.extend(before);
        script.push(install(1));
        script.extend(after);
        script.extend([old_layer_calls(), layer_calls(0)]);
        script
    });

    let empty_subscriber_is_ignored = vec![
        install(2),
        install(0),
        new_span(S0),
        old_layer_calls(),
        install(1),
        new_span(S1),
        layer_calls(0),
    ];

    property
        .cases(32)
        .forall(generated, matches_reference)
        .and_then(|| compare(property, empty_subscriber_is_ignored))
}

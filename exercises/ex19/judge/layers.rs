//! Checks that layers are notified of spans.

use crate::judge::generators::{SLOTS, first_slot, main_slot};
use ex19_protocol::{LayerCall, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink};

/// R13: each layer gets one `on_new_span` for each span.
pub fn each_layer_is_notified_of_a_new_span(property: &mut PropertyRunner<Script>) -> Verdict {
    check_calls(property, |call| matches!(call, LayerCall::New { .. }))
}

/// R13: each layer gets one `on_close` for each span, with its duration.
pub fn each_layer_is_notified_of_a_closed_span(property: &mut PropertyRunner<Script>) -> Verdict {
    check_calls(property, |call| matches!(call, LayerCall::Close { .. }))
}

/// Compares the calls that satisfy `is_judged` with those of the reference.
fn check_calls(property: &mut PropertyRunner<Script>, is_judged: fn(&LayerCall) -> bool) -> Verdict {
    let judged_calls = |response: &Response| match response {
        Response::layer_calls(calls) => calls.iter().filter(|call| is_judged(call)).cloned().collect(),
        _ => Vec::new(),
    };

    property.every(shrink::never([roots_and_a_child()]), |case| {
        for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
            let (actual, expected) = (judged_calls(actual), judged_calls(expected));
            ensure!(actual == expected, Violation::wrong_value(at, expected, actual));
        }
        Ok(())
    })
}

/// Returns a script that opens and ends spans on two threads, and reads the calls of two layers.
fn roots_and_a_child() -> Vec<Step> {
    let mut script = vec![install()];
    for slot in (0..SLOTS).map(main_slot).chain([first_slot(0)]) {
        script.extend([open(slot), end(slot), layer_calls(0), layer_calls(1)]);
    }

    let (parent, child) = (first_slot(1), first_slot(2));
    script.extend([open(parent), enter(parent), open(child), end(child)]);
    script.extend([leave(parent), end(parent), layer_calls(0)]);
    script
}

//! Checks that layers are notified of spans.

use crate::judge::generators::{SLOTS, first_slot, main_slot};
use ex19_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

/// R13: each layer gets one `on_new_span` per span and one `on_close` with its duration.
pub fn each_layer_is_notified_once_per_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = vec![install()];
    for slot in (0..SLOTS).map(main_slot).chain([first_slot(0)]) {
        script.extend([open(slot), end(slot), layer_calls(0), layer_calls(1)]);
    }

    let (parent, child) = (first_slot(1), first_slot(2));
    script.extend([open(parent), enter(parent), open(child), end(child)]);
    script.extend([leave(parent), end(parent), layer_calls(0)]);

    property.every(shrink::never([script]), matches_reference)
}

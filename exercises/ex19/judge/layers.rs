//! Checks that layers are notified of spans.

use crate::judge::generators::{SAMPLED, slots_on};
use ex19_protocol::{Script, Thread, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R13: each layer gets one `on_new_span` per span and one `on_close` with its duration.
pub fn each_layer_is_notified_once_per_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let slots = || slots_on(Thread::Main);
    let step = prop_oneof![
        1 => slots().prop_map(new_span),
        1 => slots().prop_map(open),
        1 => slots().prop_map(|slot| start(0, slot)),
        1 => slots().prop_map(|slot| receive(0, slot, SAMPLED)),
        4 => slots().prop_map(end),
    ];
    let scripts = vec(step, 1..12).prop_map(|history| {
        let queries = vec![layer_calls(0), layer_calls(1)];
        [vec![install()], history, queries].concat()
    });

    property.cases(96).forall(scripts, matches_reference)
}

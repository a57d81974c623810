//! Who hears of spans.

use crate::judge::slot;
use ex19_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// Spans that are made in both ways that need no provider, and ended once or more; in slots from `first` on.
fn lives(first: Slot) -> impl Strategy<Value = Step> {
    let slot = || slot().prop_map(move |s| first + s);
    prop_oneof![
        1 => slot().prop_map(make),
        1 => slot().prop_map(open),
        2 => slot().prop_map(end),
    ]
}

/// R6: each layer hears of each new span, and once of its end; by then it is known how long it took.
pub fn each_layer_hears_of_each_span_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8, vec(lives(0), 1..12)).prop_map(|(layers, lives)| {
        let asking = (0..layers).map(heard).collect();
        [vec![watch(layers)], lives, asking].concat()
    });
    property.cases(96).forall(script, matches_reference)
}

/// R6: layers hear of the spans of tracers as of all others.
pub fn layers_hear_of_tracers(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![slot().prop_map(start), slot().prop_map(end)];
    let script = vec(step, 1..8).prop_map(|lives| [vec![watch(1)], lives, vec![heard(0)]].concat());
    property.cases(32).forall(script, matches_reference)
}

/// R6: of a span that begins after another `init`, only the layers of the new subscriber hear.
pub fn another_subscriber_takes_the_place(property: &mut PropertyRunner<Script>) -> Verdict {
    // Who hears of the end of a span that began before is left open: nothing ends one.
    let script = (vec(lives(0), 0..4), vec(lives(3), 1..6)).prop_map(|(before, after)| {
        let mut script = vec![watch(1)];
        script.extend(before);
        script.push(watch(1));
        script.extend(after);
        script.extend([heard_before(), heard(0)]);
        script
    });
    property.cases(32).forall(script, matches_reference)
}

//! Checks of `TimestampedEvent`.

use ex00_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{
    CASES, EVENT_A, EVENT_B, EVENT_C, FIRST, NODES_PAST_U8, PAYLOAD, SECOND, among, clock, get_query,
    nested_ticks_with, node, scenarios, unusual_node,
};

/// Generates the slot of an event.
fn event() -> impl Strategy<Value = Slot> {
    0..3_u8
}

/// Generates events created by `new`, with random payloads that distinguish them.
fn stamping(origin: impl Strategy<Value = String>) -> impl Strategy<Value = Step> {
    (event(), clock(), origin, any::<u32>()).prop_map(|(e, c, origin, payload)| stamp(e, c, origin, payload))
}

/// Builds events field by field, so that a faulty `new` does not affect the check.
fn assembling() -> impl Strategy<Value = Step> {
    (event(), clock(), node()).prop_map(|(e, c, origin)| assemble(e, c, origin, PAYLOAD))
}

/// R6: `TimestampedEvent::new` ticks the origin in the caller's clock, then stores a copy of that
/// clock.
pub fn an_event_ticks_its_origin(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = prop_oneof![
        (event(), node()).prop_map(|(e, node)| get_stamped(e, node)),
        get_query()
    ];
    property
        .cases(CASES)
        .forall(among(stamping(node()), query), matches_reference)
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    stamp(EVENT_A, FIRST, a.into(), PAYLOAD),
                    stamp(EVENT_B, FIRST, b.into(), PAYLOAD),
                    get_stamped(EVENT_A, a.into()),
                    get_stamped(EVENT_B, a.into()),
                    get_stamped(EVENT_B, b.into()),
                    get(FIRST, b.into()),
                ]
            })
        })
        .and_then(|| {
            let scripts = vec![vec![
                tick_all(FIRST, NODES_PAST_U8, 1),
                stamp(EVENT_A, FIRST, "n7".into(), PAYLOAD),
                get_stamped(EVENT_A, "n0".into()),
                get_stamped(EVENT_A, "n7".into()),
                get_stamped(EVENT_A, "n99".into()),
            ]];
            property.every(scripts, matches_reference)
        })
}

/// R6: an event has the origin and the payload that it was given.
pub fn an_event_keeps_its_origin_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = prop_oneof![event().prop_map(origin_of), event().prop_map(payload_of)];
    property
        .cases(CASES)
        .forall(among(stamping(unusual_node()), query), matches_reference)
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    stamp(EVENT_A, FIRST, a.into(), PAYLOAD),
                    stamp(EVENT_B, FIRST, b.into(), u32::MAX),
                    origin_of(EVENT_B),
                    payload_of(EVENT_B),
                ]
            })
        })
}

/// R6: `a.caused(&b)` is true exactly when the clock of `a` happened before that of `b`.
pub fn caused_agrees_with_the_event_clocks(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = prop_oneof![assembling(), (event(), event()).prop_map(|(e, other)| caused(e, other))];
    property
        .cases(CASES)
        .forall(nested_ticks_with(query), matches_reference)
        .and_then(|| {
            let queries = [
                assemble(EVENT_A, FIRST, "A".into(), PAYLOAD),
                assemble(EVENT_B, SECOND, "A".into(), PAYLOAD),
                assemble(EVENT_C, SECOND, "B".into(), PAYLOAD),
                caused(EVENT_B, EVENT_A),
                caused(EVENT_A, EVENT_C),
            ];
            scenarios::check_order(property, &queries)
        })
}

/// R7: a round trip through `serde_json` preserves an event's clock, origin and payload.
pub fn json_round_trip_preserves_an_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = (vec(unusual_node(), 0..6), unusual_node(), any::<u32>());
    let script = event.prop_map(|(ticking, origin, payload)| {
        let ticks = ticking.iter().map(|node| tick(FIRST, node.clone()));
        let sent = [
            assemble(EVENT_A, FIRST, origin, payload),
            event_through_json(EVENT_A, EVENT_B),
            origin_of(EVENT_B),
            payload_of(EVENT_B),
        ];
        let questions = ticking.iter().map(|node| get_stamped(EVENT_B, node.clone()));
        ticks.chain(sent).chain(questions).collect()
    });
    property.cases(CASES).forall(script, matches_reference).and_then(|| {
        scenarios::check_names(property, |a, b| {
            vec![
                tick(FIRST, a.into()),
                tick(FIRST, b.into()),
                assemble(EVENT_A, FIRST, a.into(), PAYLOAD),
                event_through_json(EVENT_A, EVENT_B),
                origin_of(EVENT_B),
                get_stamped(EVENT_B, a.into()),
                get_stamped(EVENT_B, b.into()),
            ]
        })
    })
}

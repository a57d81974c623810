//! Checks of `TimestampedEvent`.

use ex00_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_clock, any_get, any_node, shared_ticks_with, unusual_node, updates_with};
use crate::judge::scenarios::{for_similar_names, order_cases};
use crate::judge::{CASES, EVENT_A, EVENT_B, EVENT_C, FIRST, NODES_PAST_U8, PAYLOAD, SECOND};

/// Generates the slot of an event.
fn any_event() -> impl Strategy<Value = Slot> {
    0..3_u8
}

/// Generates a call of `TimestampedEvent::new`, with a random payload that distinguishes the event.
fn any_stamp(origin: impl Strategy<Value = String>) -> impl Strategy<Value = Step> {
    (any_event(), any_clock(), origin, any::<u32>())
        .prop_map(|(event, clock, origin, payload)| stamp(event, clock, origin, payload))
}

/// R6: `TimestampedEvent::new` ticks the origin in the caller's clock, then stores a copy of that
/// clock.
pub fn an_event_ticks_its_origin(property: &mut PropertyRunner<Script>) -> Verdict {
    let any_get_stamped = (any_event(), any_node()).prop_map(|(event, node)| get_stamped(event, node));
    let scripts = updates_with(any_stamp(any_node()), prop_oneof![any_get_stamped, any_get()]);

    let confuses_names = for_similar_names(|name, similar| {
        vec![
            stamp(EVENT_A, FIRST, name.into(), PAYLOAD),
            stamp(EVENT_B, FIRST, similar.into(), PAYLOAD),
            get_stamped(EVENT_A, name.into()),
            get_stamped(EVENT_B, name.into()),
            get_stamped(EVENT_B, similar.into()),
            get(FIRST, similar.into()),
        ]
    });
    let copies_part_of_the_clock = vec![
        tick_all(FIRST, NODES_PAST_U8, 1),
        stamp(EVENT_A, FIRST, "n7".into(), PAYLOAD),
        get_stamped(EVENT_A, "n0".into()),
        get_stamped(EVENT_A, "n7".into()),
        get_stamped(EVENT_A, "n99".into()),
    ];

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(confuses_names, matches_reference))
        .and_then(|| property.every(vec![copies_part_of_the_clock], matches_reference))
}

/// R6: an event has the origin and the payload that it was given.
pub fn an_event_keeps_its_origin_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let any_field = prop_oneof![any_event().prop_map(origin_of), any_event().prop_map(payload_of)];
    let scripts = updates_with(any_stamp(unusual_node()), any_field);

    let confuses_names = for_similar_names(|name, similar| {
        vec![
            stamp(EVENT_A, FIRST, name.into(), PAYLOAD),
            stamp(EVENT_B, FIRST, similar.into(), u32::MAX),
            origin_of(EVENT_B),
            payload_of(EVENT_B),
        ]
    });

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(confuses_names, matches_reference))
}

/// R6: `a.caused(&b)` is true exactly when the clock of `a` happened before that of `b`.
pub fn caused_agrees_with_the_event_clocks(property: &mut PropertyRunner<Script>) -> Verdict {
    // Events are built field by field, so that a faulty `new` does not affect this check.
    let any_assemble = (any_event(), any_clock(), any_node())
        .prop_map(|(event, clock, origin)| assemble(event, clock, origin, PAYLOAD));
    let any_caused = (any_event(), any_event()).prop_map(|(event, other)| caused(event, other));
    let scripts = shared_ticks_with(prop_oneof![any_assemble, any_caused]);

    let depends_on_the_origins = order_cases(&[
        assemble(EVENT_A, FIRST, "A".into(), PAYLOAD),
        assemble(EVENT_B, SECOND, "A".into(), PAYLOAD),
        assemble(EVENT_C, SECOND, "B".into(), PAYLOAD),
        caused(EVENT_B, EVENT_A),
        caused(EVENT_A, EVENT_C),
    ]);

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(depends_on_the_origins, matches_reference))
}

/// R7: a round trip through `serde_json` preserves an event's clock, origin and payload.
pub fn json_round_trip_preserves_an_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(unusual_node(), 0..6), unusual_node(), any::<u32>())
        .prop_map(|(names, origin, payload)| json_round_trip(&names, origin, payload));

    let confuses_names = for_similar_names(|name, similar| {
        vec![
            tick(FIRST, name.into()),
            tick(FIRST, similar.into()),
            assemble(EVENT_A, FIRST, name.into(), PAYLOAD),
            event_through_json(EVENT_A, EVENT_B),
            origin_of(EVENT_B),
            get_stamped(EVENT_B, name.into()),
            get_stamped(EVENT_B, similar.into()),
        ]
    });

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(confuses_names, matches_reference))
}

/// Returns a script that builds an event in whose clock each of `names` ticked, copies the event
/// through JSON, and reads every field of the copy.
fn json_round_trip(names: &[String], origin: String, payload: u32) -> Vec<Step> {
    let mut script = Vec::new();
    for name in names {
        script.push(tick(FIRST, name.clone()));
    }

    script.push(assemble(EVENT_A, FIRST, origin, payload));
    script.push(event_through_json(EVENT_A, EVENT_B));

    script.push(origin_of(EVENT_B));
    script.push(payload_of(EVENT_B));
    for name in names {
        script.push(get_stamped(EVENT_B, name.clone()));
    }
    script
}

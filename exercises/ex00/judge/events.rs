//! Checks of `TimestampedEvent`.

use ex00_protocol::{IfBuilt, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, assuming, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{NODES, any_clock, any_node, any_tick, updates_with};
use crate::judge::{CASES, EVENT_A, EVENT_B, FIRST, PAYLOAD, RECEIVER};

/// Generates the slot of an event.
fn any_event() -> impl Strategy<Value = Slot> {
    0..3_u8
}

/// Generates a call of `TimestampedEvent::new`, with a random payload that distinguishes the event.
fn any_stamp() -> impl Strategy<Value = Step> {
    (any_event(), any_clock(), any_node(), any::<u32>())
        .prop_map(|(event, clock, origin, payload)| stamp(event, clock, origin, payload))
}

/// R6: `TimestampedEvent::new` copies the caller's clock, and changes that clock by at most a tick
/// of the origin.
pub fn an_event_carries_the_current_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(any_tick(), 0..24), any_node(), any_node()).prop_map(|(mut script, origin, node)| {
        script.extend([
            get(FIRST, node.clone()),
            stamp(EVENT_A, FIRST, origin, PAYLOAD),
            get(FIRST, node.clone()),
            get_stamped(EVENT_A, node),
        ]);
        script
    });

    property.cases(CASES).forall(scripts, stamps_the_current_counter)
}

/// Requires the event at the end of a script to have a counter that the caller's clock had just
/// before or just after the event.
fn stamps_the_current_counter(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<_> = case.steps().collect();
    let [
        ..,
        (_, _, Response::get(before)),
        (_, Step::stamp { origin, .. }, _),
        (after_at, _, Response::get(after)),
        (stamped_at, Step::get_stamped { node, .. }, Response::get_stamped(IfBuilt(Some(stamped)))),
    ] = steps[..]
    else {
        return Ok(());
    };

    let ticked = before.saturating_add(u64::from(node == origin));
    require_either(after_at, [*before, ticked], *after)?;
    require_either(stamped_at, [*before, *after], *stamped)
}

/// Requires the counter that step `at` has read to be one of two values, which may be equal.
fn require_either(at: usize, [first, second]: [u64; 2], actual: u64) -> Result<(), Violation> {
    if actual == first || actual == second {
        return Ok(());
    }
    if first == second {
        return Err(Violation::wrong_value(at, first, actual));
    }
    Err(Violation::new(at, format!("{first} or {second}"), actual))
}

/// R6: `TimestampedEvent::new` keeps `origin` and `payload` unchanged.
pub fn an_event_keeps_its_origin_and_payload(property: &mut PropertyRunner<Script>) -> Verdict {
    let any_field = prop_oneof![any_event().prop_map(origin_of), any_event().prop_map(payload_of)];
    let scripts = updates_with(any_stamp(), any_field);

    property.cases(CASES).forall(scripts, matches_reference)
}

/// R6: `a.caused(&b)` is true exactly when the clock of `a` happened before that of `b`.
pub fn caused_agrees_with_the_event_clocks(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec((any_clock(), any_clock()), 2..8).prop_map(|messages| events_after(&messages));

    property
        .cases(CASES)
        .forall(scripts, assuming(ticks_before_each_event, matches_reference))
}

/// Returns whether each event directly follows a tick of its origin. Without that tick, the order
/// depends on whether `TimestampedEvent::new` ticks, which the statement leaves open.
fn ticks_before_each_event(steps: &[&Step]) -> bool {
    let mut previous_step = None;
    for &step in steps {
        if let Step::stamp { clock, origin, .. } = step
            && previous_step != Some(&tick(*clock, origin.clone()))
        {
            return false;
        }
        previous_step = Some(step);
    }
    true
}

/// Returns a script in which, for each of `messages`, the receiver hears from the sender and then
/// creates an event. The script ends with `caused` on each pair of events.
fn events_after(messages: &[(Slot, Slot)]) -> Vec<Step> {
    let mut script = Vec::new();
    let mut events = Vec::new();
    for (event, &(sender, receiver)) in (0..).zip(messages) {
        let origin = NODES[usize::from(receiver)];

        script.push(merge(receiver, sender, origin.into()));
        // With this tick, the order is the same whether or not `merge` and `new` tick.
        script.push(tick(receiver, origin.into()));
        script.push(stamp(event, receiver, origin.into(), PAYLOAD));
        events.push(event);
    }

    for &event in &events {
        for &other in &events {
            script.push(caused(event, other));
        }
    }
    script
}

/// R7: a round trip through `serde_json` preserves an event's clock, origin and payload.
pub fn json_round_trip_preserves_an_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(any_node(), 0..6), any::<u32>())
        .prop_map(|(names, payload)| json_round_trip(&names, RECEIVER.into(), payload));
    property.cases(CASES).forall(scripts, matches_reference)
}

/// Returns a script that builds an event in whose clock each of `names` ticked, copies the event
/// through JSON, and reads every field of the copy. `origin` must not be among `names`, because
/// its counter depends on whether `new` ticks.
pub fn json_round_trip(names: &[String], origin: String, payload: u32) -> Vec<Step> {
    let mut script = Vec::new();
    for name in names {
        script.push(tick(FIRST, name.clone()));
    }

    script.push(stamp(EVENT_A, FIRST, origin, payload));
    script.push(event_through_json(EVENT_A, EVENT_B));

    script.push(origin_of(EVENT_B));
    script.push(payload_of(EVENT_B));
    for name in names {
        script.push(get_stamped(EVENT_B, name.clone()));
    }
    script
}

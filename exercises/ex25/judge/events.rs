//! The event store, and the state that is rebuilt from a saga's events.

use ex25_protocol::{Event, EventKind::*, Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

/// R10: `append` adds each event to `events` once, however many the store has.
pub fn the_store_keeps_every_event(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .every([vec![append_many(3)]], matches_reference)
        .and_then(|| property.burst(&[append_many(17_000)], matches_reference))
}

/// R14: `rebuild_state` gives the state after the saga's own events, and ignores other sagas.
pub fn rebuild_state_replays_only_its_saga(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for completed in 0..4 {
        let mut events = Vec::new();
        for (own, other) in history("saga-1", completed).into_iter().zip(history("saga-10", 4)) {
            events.extend([own, other]);
            scripts.push(vec![rebuild("saga-1".to_owned(), events.clone())]);
        }
    }

    // Without some of its events, a history would be impossible.
    property.every(shrink::never(scripts), matches_reference)
}

/// Returns the events of a saga that fails after `completed` steps, and is undone.
fn history(id: &str, completed: usize) -> Vec<Event> {
    let event = |kind, step| (kind, id.to_owned(), format!("step-{step}"));

    let mut events = Vec::new();
    for step in 0..completed {
        events.extend([event(StepStarted, step), event(StepCompleted, step)]);
    }
    events.extend([event(StepStarted, completed), event(StepFailed, completed)]);
    for step in (0..completed).rev() {
        events.extend([event(CompensationStarted, step), event(CompensationCompleted, step)]);
    }
    events
}

//! The event store, and the state that is rebuilt from a saga's events.

use ex25_protocol::{Event, EventKind::*, Script, steps::*};
use judge::generators::{interleavings, overtakings, repetitions};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

use crate::judge::sagas::unusual_texts;

/// R10: `append` adds each event to the end of `events`, once and unchanged.
pub fn the_store_keeps_every_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let events = [history("saga-1", 2), history("saga-2", 1)].concat();
    let scripts = (1..=events.len()).map(|count| vec![append_all(events[..count].to_vec())]);
    property.every(scripts, matches_reference)
}

/// R10: `append` keeps events that repeat, come in any order or have any text, however many there
/// are.
pub fn the_store_handles_unusual_events_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More events than a store of 10,000 or 16,384 keeps.
    const BURST: usize = 17_000;

    let events = history("saga-1", 1);
    let mut lists = [repetitions(&events, |_| true), overtakings(&events)].concat();
    lists.extend(interleavings(&history("saga-2", 0), &history("saga-1", 0)));
    for text in unusual_texts() {
        let kinds = [
            StepStarted,
            StepCompleted,
            StepFailed,
            CompensationStarted,
            CompensationCompleted,
        ];
        lists.push(kinds.map(|kind| (kind, text.clone(), text.clone())).to_vec());
    }
    let scripts = lists.into_iter().map(|events| vec![append_all(events)]);

    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| {
            property.sizes(
                257,
                |steps| vec![append_all(history("saga-1", steps))],
                matches_reference,
            )
        })
        .and_then(|| property.burst(1025, BURST, |count| vec![append_many(count)], matches_reference))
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

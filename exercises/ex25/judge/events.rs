//! The events of sagas, and the states derived from them.

use std::fmt::Debug;
use std::ops::Range;

use ex25_protocol::{
    CONFUSABLE, Event, FIRST_ORDINARY, Id, LEADING_ZERO, LONG, OTHER_LONG, Outcome, PADDED, PREFIXED, Response,
    SUFFIXED, Script, Step, UNNAMED, UPPER_CASE, WITHOUT_NUMBER, name, steps::*,
};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};

use crate::judge::check_steps;
use crate::judge::event_model::{expected_events, expected_state};
use crate::judge::saga_plans::{Plan, all_plans, failing_after, plans_with_repeated_names, succeeding};

/// The ID of a saga from `SagaOrchestrator::new`.
const SAGA: &str = "saga";

/// R15: `execute` records the events of each action and compensation in order, under the saga's ID.
pub fn saga_records_its_events_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for plan in [all_plans(), plans_with_repeated_names()].concat() {
        steps.push(saga_events(None, plan));
    }
    for id in 0..FIRST_ORDINARY {
        steps.push(saga_events(Some(name(SAGA, id)), plan_with_every_event()));
    }
    check_steps(property, steps, matches_model)
}

/// R16: `rebuild_state` returns the state that follows from the events appended so far.
pub fn rebuild_state_replays_any_event_prefix(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = histories().into_iter().map(|events| rebuild(SAGA.to_owned(), events));
    check_steps(property, steps, matches_model)
}

/// R16: the events of other sagas do not affect `rebuild_state`, even with the same step names.
pub fn rebuild_state_ignores_other_sagas(property: &mut PropertyRunner<Script>) -> Verdict {
    check_steps(property, among_other_sagas(rebuild), matches_model)
}

/// R16: `SagaState::apply` updates the state for its own saga's events and ignores the others.
pub fn apply_updates_the_state_for_its_own_saga(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for events in prefixes(&expected_events(SAGA, &plan_with_every_event())) {
        steps.push(fold(SAGA.to_owned(), events));
    }
    steps.extend(among_other_sagas(fold));
    check_steps(property, steps, matches_model)
}

/// R15, R16: a store keeps every event in order, and the state of an executed saga can be rebuilt
/// from its store.
pub fn the_store_keeps_every_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = [
        saga_state(succeeding(2)),
        saga_state(plan_with_every_event()),
        store(alternating_events(OTHER_LONG, LONG)),
        store(events_around_many_sagas()),
    ];
    let full_store_drops_events = [store(first_events_of(0..BURST))];

    let verdict = check_steps(property, steps, matches_model);
    verdict.and_then(|| property.burst(&full_store_drops_events, matches_model))
}

/// Returns a short plan that produces every kind of event.
fn plan_with_every_event() -> Plan {
    failing_after(&[Outcome::Ok, Outcome::StepFailed])
}

/// Returns the events of [`plan_with_every_event`] for the saga with the number `saga`.
fn events_of(saga: Id) -> Vec<Event> {
    expected_events(&name(SAGA, saga), &plan_with_every_event())
}

/// Returns the first event of each of the `sagas`.
fn first_events_of(sagas: Range<Id>) -> Vec<Event> {
    let first_event = events_of(0).remove(0);
    let for_saga = |saga| Event {
        saga_id: name(SAGA, saga),
        ..first_event.clone()
    };
    sagas.map(for_saga).collect()
}

/// Returns every prefix of `events`, from the empty prefix to the whole list.
fn prefixes(events: &[Event]) -> Vec<Vec<Event>> {
    (0..=events.len()).map(|length| events[..length].to_vec()).collect()
}

/// Returns each distinct prefix of the events of short sagas, and then all events of long sagas.
fn histories() -> Vec<Vec<Event>> {
    const MAX_SHORT_PLAN: usize = 4;

    // Only one step is undone, among steps with similar names.
    let mut compensations = [Outcome::StepFailed; FIRST_ORDINARY as usize];
    compensations[usize::from(CONFUSABLE)] = Outcome::Ok;
    let confuses_similar_steps = expected_events(SAGA, &failing_after(&compensations));

    let mut short_histories = Vec::new();
    let mut long_histories = vec![confuses_similar_steps];
    for plan in [all_plans(), plans_with_repeated_names()].concat() {
        let events = expected_events(SAGA, &plan);
        if plan.len() > MAX_SHORT_PLAN {
            long_histories.push(events);
            continue;
        }

        for prefix in prefixes(&events) {
            if !short_histories.contains(&prefix) {
                short_histories.push(prefix);
            }
        }
    }
    [short_histories, long_histories].concat()
}

/// Returns steps that derive the state of one saga from events that also belong to other sagas.
/// `derive` builds such a step from the saga's ID and the events.
fn among_other_sagas(derive: fn(String, Vec<Event>) -> Step) -> Vec<Step> {
    const UNRELATED: Id = 2;

    let state_of = |saga, events| derive(name(SAGA, saga), events);
    let mut steps = Vec::new();

    for own_events in prefixes(&events_of(CONFUSABLE)) {
        steps.push(state_of(
            CONFUSABLE,
            [own_events.clone(), events_of(UNRELATED)].concat(),
        ));
        steps.push(state_of(CONFUSABLE, [events_of(UNRELATED), own_events].concat()));
    }

    for (saga, similar) in sagas_with_similar_ids() {
        steps.extend([
            state_of(saga, events_of(similar)),
            state_of(similar, events_of(saga)),
            state_of(saga, alternating_events(similar, saga)),
            state_of(similar, alternating_events(similar, saga)),
        ]);
    }

    steps.push(state_of(CONFUSABLE, events_around_many_sagas()));
    steps
}

/// Returns pairs of sagas whose IDs an inexact comparison confuses.
fn sagas_with_similar_ids() -> Vec<(Id, Id)> {
    let mut pairs = Vec::new();
    for similar in [
        WITHOUT_NUMBER,
        UPPER_CASE,
        PADDED,
        PREFIXED,
        SUFFIXED,
        UNNAMED,
        LEADING_ZERO,
    ] {
        pairs.push((CONFUSABLE, similar));
    }
    pairs.push((LONG, OTHER_LONG));
    pairs
}

/// Returns the events of the sagas `first` and `second`, one of each in turn.
fn alternating_events(first: Id, second: Id) -> Vec<Event> {
    let mut events = Vec::new();
    for (of_first, of_second) in events_of(first).into_iter().zip(events_of(second)) {
        events.extend([of_first, of_second]);
    }
    events
}

/// Returns the events of the saga [`CONFUSABLE`], interrupted by the start of over 1,024 other
/// sagas.
fn events_around_many_sagas() -> Vec<Event> {
    const EVENTS_BEFORE: usize = 4;
    const OTHER_SAGAS: Range<Id> = 20..1050;

    let own_events = events_of(CONFUSABLE);
    let (before, after) = own_events.split_at(EVENTS_BEFORE);
    [before, &first_events_of(OTHER_SAGAS), after].concat()
}

/// Checks the events or the state that each step returns against the model.
fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::saga_events { id, plan }, Response::saga_events(actual)) => {
                let saga_id = id.as_deref().unwrap_or(SAGA);
                compare(at, Some(expected_events(saga_id, plan)), actual)?;
            }
            (Step::store { events }, Response::store(actual)) => compare(at, Some(events.clone()), actual)?,
            (Step::saga_state { plan }, Response::saga_state(actual)) => {
                let events = expected_events(SAGA, plan);
                compare(at, expected_state(SAGA, &events), actual)?;
            }
            (Step::rebuild { id, events }, Response::rebuild(actual))
            | (Step::fold { id, events }, Response::fold(actual)) => compare(at, expected_state(id, events), actual)?,
            _ => {}
        }
    }
    Ok(())
}

/// Checks that the step `at` has returned `expected`. `None` stands for a result that is left open.
fn compare<T: PartialEq + Debug>(at: usize, expected: Option<T>, actual: &T) -> Result<(), Violation> {
    match expected {
        Some(expected) if expected != *actual => Err(Violation::wrong_value(at, expected, actual)),
        _ => Ok(()),
    }
}

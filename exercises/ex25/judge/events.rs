//! The events of sagas, and the states derived from them.

use ex25_protocol::{Call, Event, Kind, Outcome, Plan, Response, Script, State, Step, name, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};

use crate::judge::check_steps;
use crate::judge::sagas::{expected_calls, plan, plans, plans_with_repeated_names};

/// The ID of a saga from `SagaOrchestrator::new`.
const SAGA: &str = "saga";

/// R15: `execute` records the events of each action and compensation in order, under the saga's ID.
pub fn saga_records_its_events_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let unnamed = [plans(true), plans_with_repeated_names()]
        .concat()
        .into_iter()
        .map(|plan| saga_events(None, plan));
    let named = (0..15).map(|id| saga_events(Some(name(SAGA, id)), short_plan()));
    check(property, unnamed.chain(named))
}

/// R16: `rebuild_state` returns the state that follows from the events appended so far.
pub fn rebuild_state_replays_any_event_prefix(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, histories().map(|events| rebuild(SAGA.to_owned(), events)))
}

/// R16: the events of other sagas do not affect `rebuild_state`, even with the same step names.
pub fn rebuild_state_ignores_other_sagas(property: &mut PropertyRunner<Script>) -> Verdict {
    check(
        property,
        interleavings().into_iter().map(|(id, events)| rebuild(id, events)),
    )
}

/// R16: `SagaState::apply` updates the state for its own saga's events and ignores the others.
pub fn apply_updates_the_state_for_its_own_saga(property: &mut PropertyRunner<Script>) -> Verdict {
    let own = prefixes(&short_plan())
        .into_iter()
        .map(|events| (SAGA.to_owned(), events));
    check(
        property,
        own.chain(interleavings()).map(|(id, events)| fold(id, events)),
    )
}

/// R15, R16: a store keeps every event in order, and the state of an executed saga can be rebuilt
/// from its store.
pub fn the_store_keeps_every_event(property: &mut PropertyRunner<Script>) -> Verdict {
    let stored = interleavings()
        .into_iter()
        .rev()
        .take(2)
        .rev()
        .map(|(_, events)| store(events));
    let executed = [plan(&[], Outcome::Ok, 1), short_plan()].map(saga_state);
    let first = expected_events(SAGA, &short_plan()).remove(0);
    let burst = (0..BURST).map(|id| Event {
        saga_id: name(SAGA, id),
        ..first.clone()
    });
    check(property, executed.into_iter().chain(stored))
        .and_then(|| property.burst(&[store(burst.collect())], matches_model))
}

/// Returns a saga that produces every kind of event.
fn short_plan() -> Vec<Plan> {
    plan(&[Outcome::Ok, Outcome::StepFailed], Outcome::StepFailed, 0)
}

fn prefixes(plan: &[Plan]) -> Vec<Vec<Event>> {
    let events = expected_events(SAGA, plan);
    (0..=events.len()).map(|length| events[..length].to_vec()).collect()
}

/// Returns the prefixes of short sagas, then whole long ones.
fn histories() -> impl Iterator<Item = Vec<Event>> {
    let (short, long): (Vec<_>, _) = [plans(true), plans_with_repeated_names()]
        .concat()
        .into_iter()
        .partition(|plan| plan.len() < 5);
    let mut distinct = Vec::new();
    for events in short.iter().flat_map(|plan| prefixes(plan)) {
        if !distinct.contains(&events) {
            distinct.push(events);
        }
    }
    // Only `step-1` is undone, among steps with similar names.
    let mut compensations = [Outcome::StepFailed; 15];
    compensations[1] = Outcome::Ok;
    let long = [plan(&compensations, Outcome::StepFailed, 0)].into_iter().chain(long);
    distinct
        .into_iter()
        .chain(long.map(|plan| expected_events(SAGA, &plan)))
}

/// Returns saga IDs, each with events that also belong to other sagas.
fn interleavings() -> Vec<(String, Vec<Event>)> {
    let events = |id| expected_events(&name(SAGA, id), &short_plan());
    let ours = events(1);
    let mut all = Vec::new();
    for length in 0..=ours.len() {
        all.push((1, [&ours[..length], &events(2)].concat()));
        all.push((1, [&events(2), &ours[..length]].concat()));
    }
    for (one, other) in [(1, 6), (1, 7), (1, 8), (1, 9), (1, 10), (1, 11), (1, 14), (12, 13)] {
        let alternating: Vec<_> = events(other)
            .into_iter()
            .zip(events(one))
            .flat_map(<[Event; 2]>::from)
            .collect();
        all.extend([
            (one, events(other)),
            (other, events(one)),
            (one, alternating.clone()),
            (other, alternating),
        ]);
    }
    let crowd = (20..1050).map(|id| Event {
        saga_id: name(SAGA, id),
        ..ours[0].clone()
    });
    all.push((1, [&ours[..4], &crowd.collect::<Vec<_>>(), &ours[4..]].concat()));
    all.into_iter().map(|(id, events)| (name(SAGA, id), events)).collect()
}

fn expected_events(saga_id: &str, plan: &[Plan]) -> Vec<Event> {
    let events = |call| {
        let (index, kinds): (usize, &[Kind]) = match call {
            Call::Action(index) if plan[index].action == Outcome::Ok => {
                (index, &[Kind::StepStarted, Kind::StepCompleted])
            }
            Call::Action(index) => (index, &[Kind::StepStarted, Kind::StepFailed]),
            Call::Compensation(index) if plan[index].compensation == Outcome::Ok => {
                (index, &[Kind::CompensationStarted, Kind::CompensationCompleted])
            }
            Call::Compensation(index) => (index, &[Kind::CompensationStarted]),
        };
        kinds.iter().map(move |kind| Event {
            kind: *kind,
            saga_id: saga_id.to_owned(),
            step: name("step", plan[index].step),
        })
    };
    expected_calls(plan).into_iter().flat_map(events).collect()
}

/// Returns the state after `events`, or `None` if no saga produces them or the state is ambiguous.
fn expected_state(saga_id: &str, events: &[Event]) -> Option<State> {
    let mut state = State {
        saga_id: saga_id.to_owned(),
        ..State::default()
    };
    // The completed steps whose compensation has not started.
    let mut pending = Vec::new();
    for Event { kind, step, .. } in events.iter().filter(|event| event.saga_id == saga_id) {
        match kind {
            Kind::StepStarted if state.running.is_none() && state.failed.is_none() => {
                state.running = Some(step.clone())
            }
            Kind::StepCompleted if state.running.take()? == *step => {
                state.completed.push(step.clone());
                pending.push(step);
            }
            Kind::StepFailed if state.running.take()? == *step => state.failed = Some(step.clone()),
            Kind::CompensationStarted if state.failed.is_some() && pending.pop()? == step => {
                state.compensating = Some(step.clone())
            }
            Kind::CompensationCompleted
                if state.compensating.take()? == *step && !state.completed[pending.len() + 1..].contains(step) =>
            {
                state.compensated.push(state.completed.remove(pending.len()));
            }
            _ => return None,
        }
    }
    Some(state)
}

/// Compares the result of each step with the model's.
fn check(property: &mut PropertyRunner<Script>, steps: impl Iterator<Item = Step>) -> Verdict {
    check_steps(property, steps, matches_model)
}

fn compare<T: PartialEq + std::fmt::Debug>(at: usize, expected: Option<T>, actual: &T) -> Result<(), Violation> {
    match expected {
        Some(expected) if expected != *actual => Err(Violation::wrong_value(at, expected, actual)),
        _ => Ok(()),
    }
}

fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
    case.steps()
        .try_for_each(|(at, step, response)| match (step, response) {
            (Step::saga_events { id, plan }, Response::saga_events(actual)) => {
                compare(at, Some(expected_events(id.as_deref().unwrap_or(SAGA), plan)), actual)
            }
            (Step::store { events }, Response::store(actual)) => compare(at, Some(events.clone()), actual),
            (Step::saga_state { plan }, Response::saga_state(actual)) => {
                compare(at, expected_state(SAGA, &expected_events(SAGA, plan)), actual)
            }
            (
                Step::rebuild { id, events } | Step::fold { id, events },
                Response::rebuild(actual) | Response::fold(actual),
            ) => compare(at, expected_state(id, events), actual),
            _ => Ok(()),
        })
}

//! The model of a saga's events, and of the state that follows from events.

use ex25_protocol::EventKind::{self, *};
use ex25_protocol::{Call, Event, Outcome, PlannedStep, State, name};

use crate::judge::saga_model::{expected_calls, outcome_of};

/// Returns the events that a correct saga with this `plan` records under `saga_id`.
pub fn expected_events(saga_id: &str, plan: &[PlannedStep]) -> Vec<Event> {
    let mut events = Vec::new();
    for call in expected_calls(plan) {
        let (Call::Action(position) | Call::Compensation(position)) = call;
        for &kind in kinds_of_events(call, outcome_of(plan, call)) {
            events.push(Event {
                kind,
                saga_id: saga_id.to_owned(),
                step: name("step", plan[position].step),
            });
        }
    }
    events
}

/// Returns the kinds of the events that are recorded around a `call` with this `outcome`.
fn kinds_of_events(call: Call, outcome: Outcome) -> &'static [EventKind] {
    match (call, outcome) {
        (Call::Action(_), Outcome::Ok) => &[StepStarted, StepCompleted],
        (Call::Action(_), _) => &[StepStarted, StepFailed],
        (Call::Compensation(_), Outcome::Ok) => &[CompensationStarted, CompensationCompleted],
        (Call::Compensation(_), _) => &[CompensationStarted],
    }
}

/// Returns the state of the saga `saga_id` after `events`. Returns `None` if no saga produces such
/// events, or if the statement leaves the state open.
pub fn expected_state(saga_id: &str, events: &[Event]) -> Option<State> {
    let mut model = Model::default();
    model.state.saga_id = saga_id.to_owned();

    for event in events {
        if event.saga_id != saga_id {
            continue;
        }
        if !model.can_apply(event) {
            return None;
        }
        model.apply(event);
    }
    Some(model.state)
}

/// The state of one saga.
#[derive(Default)]
struct Model {
    state: State,
    /// The completed steps whose compensation has not started. They are the first steps in
    /// `state.completed`.
    to_compensate: Vec<String>,
}

impl Model {
    /// Returns whether a saga in this state can record `event`, and only one state can follow.
    fn can_apply(&self, event: &Event) -> bool {
        let state = &self.state;
        let step = Some(&event.step);

        match event.kind {
            StepStarted => state.running.is_none() && state.failed.is_none(),
            StepCompleted | StepFailed => state.running.as_ref() == step,
            CompensationStarted => state.failed.is_some() && self.to_compensate.last() == step,
            CompensationCompleted => state.compensating.as_ref() == step && !self.has_later_namesake(&event.step),
        }
    }

    /// Returns whether a later step than the step under compensation is also called `name`, and is
    /// still completed. The statement does not say which of the two then leaves `completed`.
    fn has_later_namesake(&self, name: &String) -> bool {
        let position_under_compensation = self.to_compensate.len();
        self.state.completed[position_under_compensation + 1..].contains(name)
    }

    /// Updates the state for an `event` that [`Self::can_apply`] has accepted.
    fn apply(&mut self, event: &Event) {
        let state = &mut self.state;
        let step = event.step.clone();

        match event.kind {
            StepStarted => state.running = Some(step),
            StepCompleted => {
                state.running = None;
                state.completed.push(step.clone());
                self.to_compensate.push(step);
            }
            StepFailed => {
                state.running = None;
                state.failed = Some(step);
            }
            CompensationStarted => {
                self.to_compensate.pop();
                state.compensating = Some(step);
            }
            CompensationCompleted => {
                let position_under_compensation = self.to_compensate.len();
                state.completed.remove(position_under_compensation);
                state.compensating = None;
                state.compensated.push(step);
            }
        }
    }
}

//! Scripted sagas, and conversions of their errors, events and states. A function `to_*` converts
//! to the submission's type, and `from_*` to the protocol's type.

use ex25::{SagaError, SagaEvent, SagaOrchestrator, SagaState};
use ex25_protocol::{Call, Error, Event, EventKind, Outcome, PlannedStep, State, name};
use runner::trace;
use std::sync::mpsc::{Receiver, Sender, channel};

/// Returns the action or compensation `call` of the step named `step`. Each time it runs, it
/// reports `call` to `calls`, and returns the result for `outcome`.
fn callback(
    calls: Sender<Call>,
    step: &str,
    call: Call,
    outcome: Outcome,
) -> impl Fn() -> Result<(), SagaError> + Send + Sync + use<> {
    // Converted here so that a missing variant fails the step rather than the callback.
    let result = outcome.result(call).map_err(to_error);
    let quoted_step = format!("{step:?}");

    move || {
        let _ = calls.send(call);
        trace_call(&quoted_step, call, outcome);
        result.clone()
    }
}

/// Draws `call` in the diagram, as a message to `step` and a reply with the `outcome`.
fn trace_call(step: &str, call: Call, outcome: Outcome) {
    let (label, state_after_success) = match call {
        Call::Action(_) => ("Action", "completed"),
        Call::Compensation(_) => ("Compensation", "compensated"),
    };
    let state = if outcome == Outcome::Ok {
        state_after_success
    } else {
        "failed"
    };

    trace::message("saga", step, label);
    trace::state(step, state);
    trace::message(step, "saga", format_args!("{outcome:?}"));
}

/// Adds the planned steps to a saga, and returns a receiver of their calls.
pub(super) fn add_steps(saga: &mut SagaOrchestrator, plan: &[PlannedStep]) -> Receiver<Call> {
    let (sender, calls) = channel();
    for (index, planned) in plan.iter().enumerate() {
        let step = name("step", planned.step);
        let action = callback(sender.clone(), &step, Call::Action(index), planned.action);
        let compensation = callback(sender.clone(), &step, Call::Compensation(index), planned.compensation);
        saga.add_step(&step, action, compensation);
    }
    calls
}

fn to_error(error: Error) -> SagaError {
    match error {
        Error::StepFailed(text) => SagaError::StepFailed(text),
        Error::CompensationFailed { cause, steps } => SagaError::CompensationFailed {
            cause: Box::new(to_error(*cause)),
            steps,
        },
    }
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
pub(super) fn from_error(error: SagaError) -> Error {
    match error {
        SagaError::StepFailed(text) => Error::StepFailed(text),
        SagaError::CompensationFailed { cause, steps } => Error::CompensationFailed {
            cause: Box::new(from_error(*cause)),
            steps,
        },
        other => Error::StepFailed(format!("another variant: {other:?}")),
    }
}

pub(super) fn to_event(event: Event) -> SagaEvent {
    let Event { kind, saga_id, step } = event;
    match kind {
        EventKind::StepStarted => SagaEvent::StepStarted { saga_id, step },
        EventKind::StepCompleted => SagaEvent::StepCompleted { saga_id, step },
        EventKind::StepFailed => SagaEvent::StepFailed {
            saga_id,
            step,
            error: "it failed".to_owned(),
        },
        EventKind::CompensationStarted => SagaEvent::CompensationStarted { saga_id, step },
        EventKind::CompensationCompleted => SagaEvent::CompensationCompleted { saga_id, step },
    }
}

pub(super) fn from_event(event: &SagaEvent) -> Event {
    let (kind, saga_id, step) = match event {
        SagaEvent::StepStarted { saga_id, step } => (EventKind::StepStarted, saga_id, step),
        SagaEvent::StepCompleted { saga_id, step } => (EventKind::StepCompleted, saga_id, step),
        SagaEvent::StepFailed { saga_id, step, .. } => (EventKind::StepFailed, saga_id, step),
        SagaEvent::CompensationStarted { saga_id, step } => (EventKind::CompensationStarted, saga_id, step),
        SagaEvent::CompensationCompleted { saga_id, step } => (EventKind::CompensationCompleted, saga_id, step),
    };
    Event {
        kind,
        saga_id: saga_id.clone(),
        step: step.clone(),
    }
}

pub(super) fn from_state(state: SagaState) -> State {
    State {
        saga_id: state.saga_id,
        running: state.running,
        completed: state.completed,
        failed: state.failed,
        compensating: state.compensating,
        compensated: state.compensated,
    }
}

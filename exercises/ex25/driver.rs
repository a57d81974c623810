//! Executes protocol steps on the API of the exercise.

mod participants;

use ex25::{
    SagaError, SagaEvent, SagaEventStore, SagaOrchestrator, ThreePCPhase, ThreePhaseCoordinator, Transaction,
    TwoPCPhase, TwoPhaseCoordinator,
};
use ex25_protocol::{
    Call, Event, EventKind, MAX_FAULTS, Messages, Phase, PlannedRun, PlannedStep, SagaRun, SagaState, Scenario,
    SurvivorState, Transactions,
};
use participants::Group;
use runner::aio::{Flavor, Runtime};
use runner::errors::*;
use runner::trace;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// A runtime whose time is virtual.
pub struct Driver {
    runtime: Runtime,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
        }
    }
}

struct Transfer;

impl Transaction for Transfer {}

/// Returns a closure that reports `call` to `calls`, and fails the first `failures` times with
/// `message`.
fn handler(
    call: Call,
    failures: usize,
    message: String,
    calls: Sender<Call>,
) -> impl Fn() -> Result<(), SagaError> + Send + Sync {
    let attempts = AtomicUsize::new(0);
    move || {
        let _ = calls.send(call);
        if attempts.fetch_add(1, Ordering::Relaxed) < failures {
            return Err(SagaError::StepFailed(message.clone()));
        }
        Ok(())
    }
}

/// Returns the message of a `StepFailed`.
#[allow(unreachable_patterns, reason = "a submission may add variants")]
fn message_of(error: &SagaError) -> Option<String> {
    match error {
        SagaError::StepFailed(message) => Some(message.clone()),
        _ => None,
    }
}

/// Adds the step with this `index`, whose action fails while `failing` holds that index.
fn add_switched_step(
    saga: &mut SagaOrchestrator,
    index: usize,
    failing: &Arc<Mutex<Option<usize>>>,
    calls: &Sender<Call>,
) {
    let name = format!("step-{index}");
    let succeed = handler(Call::Action(index), 0, name.clone(), calls.clone());
    let fail = handler(Call::Action(index), usize::MAX, name.clone(), calls.clone());

    let failing = Arc::clone(failing);
    let action = move || {
        let fails = failing.lock().is_ok_and(|failing| *failing == Some(index));
        if fails { fail() } else { succeed() }
    };
    saga.add_step(
        &name,
        action,
        handler(Call::Compensation(index), 0, name.clone(), calls.clone()),
    );
}

/// Executes `saga`, whose handlers report to `calls`.
async fn run_saga(saga: &mut SagaOrchestrator, calls: &Receiver<Call>) -> SagaRun {
    let result = saga.execute().await.map(|_| ());
    SagaRun {
        calls: calls.try_iter().collect(),
        message: result.as_ref().err().and_then(message_of),
        result: result.map_err(|error| AnyError(&error).variant()),
    }
}

fn to_states(states: &[SurvivorState]) -> Vec<ex25::ParticipantState> {
    let convert = |state: &SurvivorState| match state {
        SurvivorState::Initial => ex25::ParticipantState::Initial,
        SurvivorState::Ready => ex25::ParticipantState::Ready,
        SurvivorState::PreCommitted => ex25::ParticipantState::PreCommitted,
        SurvivorState::Committed => ex25::ParticipantState::Committed,
        SurvivorState::Aborted => ex25::ParticipantState::Aborted,
    };
    states.iter().map(convert).collect()
}

fn to_event((kind, saga_id, step): Event) -> SagaEvent {
    let error = step.clone();
    match kind {
        EventKind::StepStarted => SagaEvent::StepStarted { saga_id, step },
        EventKind::StepCompleted => SagaEvent::StepCompleted { saga_id, step },
        EventKind::StepFailed => SagaEvent::StepFailed { saga_id, step, error },
        EventKind::CompensationStarted => SagaEvent::CompensationStarted { saga_id, step },
        EventKind::CompensationCompleted => SagaEvent::CompensationCompleted { saga_id, step },
    }
}

/// Returns the parts of `event` and its `error`, or `None` for a variant that the API lacks.
#[allow(unreachable_patterns, reason = "a submission may add variants")]
fn from_event(event: SagaEvent) -> Option<(Event, Option<String>)> {
    let parts = match event {
        SagaEvent::StepStarted { saga_id, step } => ((EventKind::StepStarted, saga_id, step), None),
        SagaEvent::StepCompleted { saga_id, step } => ((EventKind::StepCompleted, saga_id, step), None),
        SagaEvent::StepFailed { saga_id, step, error } => ((EventKind::StepFailed, saga_id, step), Some(error)),
        SagaEvent::CompensationStarted { saga_id, step } => ((EventKind::CompensationStarted, saga_id, step), None),
        SagaEvent::CompensationCompleted { saga_id, step } => ((EventKind::CompensationCompleted, saga_id, step), None),
        _ => return None,
    };
    Some(parts)
}

impl Transactions for Driver {
    fn two_phases(&mut self, scenario: Scenario) -> Vec<Messages> {
        self.runtime.block_on(async {
            let group = Group::new(&scenario);
            let mut coordinator = TwoPhaseCoordinator::new(group.handles(), group.timeout);

            let mut runs = Vec::new();
            for behaviors in scenario.transactions {
                runs.push(group.observe(behaviors, coordinator.execute(Transfer)).await);
            }
            runs
        })
    }

    fn three_phases(&mut self, scenario: Scenario) -> Vec<Messages> {
        self.runtime.block_on(async {
            let group = Group::new(&scenario);
            let mut coordinator = ThreePhaseCoordinator::new(group.handles(), group.timeout);

            let mut runs = Vec::new();
            for behaviors in scenario.transactions {
                runs.push(group.observe(behaviors, coordinator.execute(Transfer)).await);
            }
            runs
        })
    }

    fn saga(&mut self, plan: Vec<PlannedStep>) -> SagaRun {
        self.runtime.block_on(async {
            let (sender, calls) = channel();
            let mut saga = SagaOrchestrator::new();
            for (index, step) in plan.iter().enumerate() {
                let action_failures = if step.action_fails { usize::MAX } else { 0 };
                let compensation_failures = if step.compensation_fails { MAX_FAULTS.into() } else { 0 };
                saga.add_step(
                    &step.name,
                    handler(Call::Action(index), action_failures, step.name.clone(), sender.clone()),
                    handler(
                        Call::Compensation(index),
                        compensation_failures,
                        format!("undo-{index}"),
                        sender.clone(),
                    ),
                );
            }

            run_saga(&mut saga, &calls).await
        })
    }

    fn saga_again(&mut self, runs: Vec<PlannedRun>) -> Vec<SagaRun> {
        self.runtime.block_on(async {
            let (sender, calls) = channel();
            let failing = Arc::new(Mutex::new(None));
            let mut saga = SagaOrchestrator::new();
            let mut steps = 0;

            let mut results = Vec::new();
            for run in runs {
                while steps < run.steps {
                    add_switched_step(&mut saga, steps, &failing, &sender);
                    steps += 1;
                }
                if let Ok(mut failing) = failing.lock() {
                    *failing = run.failing;
                }
                results.push(run_saga(&mut saga, &calls).await);
            }
            results
        })
    }

    fn append_all(&mut self, events: Vec<Event>) -> Vec<(Event, Option<String>)> {
        let mut store = SagaEventStore { events: Vec::new() };
        for event in events {
            store.append(to_event(event));
        }
        store.events.iter().cloned().filter_map(from_event).collect()
    }

    fn append_many(&mut self, count: usize) -> usize {
        let mut store = SagaEventStore { events: Vec::new() };
        for index in 0..count {
            store.append(SagaEvent::StepStarted {
                saga_id: format!("saga-{}", index / 2),
                step: format!("step-{}", index % 2),
            });
        }
        store.events.len()
    }

    fn recover(&mut self, scenario: Scenario, crash_ms: u64) -> Vec<Messages> {
        self.runtime.block_on(async {
            let group = Group::new(&scenario);
            let mut coordinator = TwoPhaseCoordinator::new(group.handles(), group.timeout);

            let mut runs = Vec::new();
            for behaviors in scenario.transactions {
                let interrupted = async {
                    let lifetime = Duration::from_millis(crash_ms);
                    if tokio::time::timeout(lifetime, coordinator.execute(Transfer))
                        .await
                        .is_err()
                    {
                        group.record_crash();
                    }
                    trace::local("coordinator", "recover()");
                    let _ = coordinator.recover().await;
                    Ok::<(), ()>(())
                };
                runs.push(group.observe(behaviors, interrupted).await);
            }
            runs
        })
    }

    fn terminate_two(&mut self, states: Vec<SurvivorState>) -> Option<Phase> {
        TwoPhaseCoordinator::terminate(&to_states(&states)).map(|phase| match phase {
            TwoPCPhase::Commit => Phase::Commit,
            TwoPCPhase::Abort => Phase::Abort,
            _ => Phase::Prepare,
        })
    }

    fn terminate_three(&mut self, states: Vec<SurvivorState>) -> Phase {
        match ThreePhaseCoordinator::terminate(&to_states(&states)) {
            ThreePCPhase::PreCommit => Phase::PreCommit,
            ThreePCPhase::DoCommit => Phase::DoCommit,
            ThreePCPhase::Abort => Phase::Abort,
            _ => Phase::CanCommit,
        }
    }

    fn rebuild(&mut self, id: String, events: Vec<Event>) -> SagaState {
        let mut store = SagaEventStore { events: Vec::new() };
        for event in events {
            store.append(to_event(event));
        }

        let state = store.rebuild_state(&id);
        SagaState {
            completed: state.completed,
            failed: state.failed,
            compensated: state.compensated,
        }
    }
}

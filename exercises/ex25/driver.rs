//! Executes protocol steps on the API of the exercise.

mod participants;

use ex25::{
    SagaError, SagaEvent, SagaEventStore, SagaOrchestrator, ThreePCPhase, ThreePhaseCoordinator, Transaction,
    TwoPCPhase, TwoPhaseCoordinator,
};
use ex25_protocol::{
    Call, Event, EventKind, MAX_FAULTS, Messages, Phase, PlannedStep, SagaRun, SagaState, Scenario, SurvivorState,
    Transactions,
};
use participants::Group;
use runner::aio::{Flavor, Runtime};
use runner::errors::*;
use runner::trace;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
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

/// Returns a closure that reports `call` to `calls`, and fails the first `failures` times.
fn handler(call: Call, failures: usize, calls: Sender<Call>) -> impl Fn() -> Result<(), SagaError> + Send + Sync {
    let attempts = AtomicUsize::new(0);
    move || {
        let _ = calls.send(call);
        if attempts.fetch_add(1, Ordering::Relaxed) < failures {
            return Err(SagaError::StepFailed(format!("{call:?}")));
        }
        Ok(())
    }
}

/// Executes `saga`, whose handlers report to `calls`.
async fn run_saga(saga: &mut SagaOrchestrator, calls: &Receiver<Call>) -> SagaRun {
    let result = saga.execute().await.map(|_| ());
    SagaRun {
        calls: calls.try_iter().collect(),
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
    let error = "failed".to_owned();
    match kind {
        EventKind::StepStarted => SagaEvent::StepStarted { saga_id, step },
        EventKind::StepCompleted => SagaEvent::StepCompleted { saga_id, step },
        EventKind::StepFailed => SagaEvent::StepFailed { saga_id, step, error },
        EventKind::CompensationStarted => SagaEvent::CompensationStarted { saga_id, step },
        EventKind::CompensationCompleted => SagaEvent::CompensationCompleted { saga_id, step },
    }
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
                    &format!("step-{}", step.name),
                    handler(Call::Action(index), action_failures, sender.clone()),
                    handler(Call::Compensation(index), compensation_failures, sender.clone()),
                );
            }

            run_saga(&mut saga, &calls).await
        })
    }

    fn saga_three_times(&mut self, steps: usize) -> Vec<SagaRun> {
        self.runtime.block_on(async {
            let (sender, calls) = channel();
            let run_fails = Arc::new(AtomicBool::new(false));

            let mut saga = SagaOrchestrator::new();
            for index in 0..steps {
                let succeeding = handler(Call::Action(index), 0, sender.clone());
                let failing = handler(Call::Action(index), usize::MAX, sender.clone());
                let run_fails = Arc::clone(&run_fails);
                let action = move || {
                    let fails = index + 1 == steps && run_fails.load(Ordering::Relaxed);
                    if fails { failing() } else { succeeding() }
                };

                let compensation = handler(Call::Compensation(index), 0, sender.clone());
                saga.add_step(&format!("step-{index}"), action, compensation);
            }

            let mut runs = Vec::new();
            for fails in [true, false, true] {
                run_fails.store(fails, Ordering::Relaxed);
                runs.push(run_saga(&mut saga, &calls).await);
            }
            runs
        })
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

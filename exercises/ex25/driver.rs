//! Executes protocol steps on the API of the exercise.

mod conversions;
mod crash;
mod group;
mod participants;
mod sagas;

use conversions::{from_phase, from_three_phase_error, from_two_phase_error, phases, records, to_phase, to_states};
use ex25::{
    ParticipantHandle, SagaEventStore, SagaOrchestrator, SagaState, ThreePCPhase, ThreePhaseCoordinator, Transaction,
    TransactionLog, TwoPCPhase, TwoPhaseCoordinator,
};
use ex25_protocol::{
    Behavior, Call, Crash, CrashPoint, EXECUTED, Error, Event, Id, Message, Phase, PlannedStep, Recovery, Run,
    Scenario, State, SurvivorState, TIMEOUT, ThreePhase, Transactions, UNDECIDED, name,
};
use group::{Group, Returned};
use participants::COORDINATOR;
use runner::aio::{Flavor, Runtime};
use runner::trace;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::time::Duration;

const REPLY_TIMEOUT: Duration = Duration::from_millis(TIMEOUT);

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

/// A transaction of the script.
struct Txn(Id);

impl Transaction for Txn {
    fn id(&self) -> String {
        name("txn", self.0)
    }
}

/// Collects the effects of a `recover` that has returned `returned`: its requests to `group`, even
/// late ones, and the `log` afterwards.
async fn observe_recovery(returned: Vec<(String, TwoPCPhase)>, group: &Group, log: &TransactionLog) -> Recovery {
    trace::local(COORDINATOR, "recover returns");

    let mut decisions = Vec::new();
    for (txn, decision) in returned {
        decisions.push((txn, from_phase(&decision)));
    }

    Recovery {
        decisions,
        received: group.take_all_requests().await,
        log: records(log),
    }
}

/// Returns a coordinator of `group` with the usual timeout, which shares `log`.
fn coordinator_with_log(group: &Group, log: &TransactionLog) -> TwoPhaseCoordinator {
    TwoPhaseCoordinator::with_log(group.handles(), REPLY_TIMEOUT, log.clone())
}

/// Shows in the diagram that a new coordinator replaces a crashed one.
fn trace_restart() {
    trace::crash(COORDINATOR);
    trace::restart(COORDINATOR);
}

impl Driver {
    /// Runs `future` to its end, in virtual time.
    fn wait<T>(&self, future: impl Future<Output = T>) -> T {
        self.runtime.block_on(future)
    }
}

impl Transactions for Driver {
    fn two_phases(&mut self, scenario: Scenario) -> Vec<Run> {
        self.wait(async {
            let group = Group::spawn(&scenario);
            let mut coordinator = TwoPhaseCoordinator::new(group.handles(), Duration::from_millis(scenario.timeout));

            let mut returns = Vec::new();
            for txn in 0..scenario.transactions.len() {
                let result = coordinator.execute(Txn(txn as Id)).await.map_err(from_two_phase_error);
                trace::local(COORDINATOR, format_args!("{result:?}"));
                returns.push(Returned {
                    result,
                    at_ms: group.elapsed_ms(),
                });
            }
            group.collect_runs(returns).await
        })
    }

    fn log_of(&mut self, transactions: Vec<Vec<Behavior>>) -> Vec<(String, Phase)> {
        self.wait(async {
            let count = transactions.len();
            let group = Group::new(transactions);
            let log = TransactionLog::new();
            let mut coordinator = coordinator_with_log(&group, &log);

            for txn in 0..count {
                let _ = coordinator.execute(Txn(txn as Id)).await;
            }

            // A background task may still write to the log.
            group.wait_for_late_requests().await;
            records(&log)
        })
    }

    fn log_commits(&mut self, count: Id) -> usize {
        self.wait(async {
            let mut log = TransactionLog::new();
            for txn in 0..count {
                log.log_phase(&txn.to_string(), TwoPCPhase::Prepare);
                log.log_phase(&txn.to_string(), TwoPCPhase::Commit);
            }
            phases(&log).iter().filter(|phase| **phase == Phase::Commit).count()
        })
    }

    fn recover(&mut self, behaviors: Vec<Behavior>, messages: u8) -> Crash {
        self.wait(async {
            let group = Group::new(vec![behaviors]);
            let log = TransactionLog::new();
            let watched_log = log.clone();
            participants::watch_log(Box::new(move || phases(&watched_log)));

            // The crash drops the future of `execute`, and then the coordinator.
            let mut coordinator = coordinator_with_log(&group, &log);
            tokio::select! {
                biased;
                () = group.wait_for_requests(messages) => {}
                _ = coordinator.execute(Txn(0)) => {}
            }
            drop(coordinator);

            // Requests that are on their way must not count as sent by the recovery.
            tokio::time::sleep(Duration::from_millis(1)).await;
            trace_restart();
            let requests_before_crash = group.take_requests();
            let log_at_crash = phases(&log);

            let mut successor = coordinator_with_log(&group, &log);
            let decisions = successor.recover().await;
            Crash {
                before: requests_before_crash,
                log: log_at_crash,
                recovery: observe_recovery(decisions, &group, &log).await,
            }
        })
    }

    fn crash_on_send(&mut self, point: CrashPoint) -> Option<(Message, Vec<Phase>)> {
        self.wait(async {
            let other_behavior = match point {
                CrashPoint::Decision(behavior) => behavior,
                CrashPoint::Prepare | CrashPoint::Recovery => Behavior::Yes,
            };
            let group = Group::new(vec![vec![Behavior::Yes, other_behavior]]);

            // The driver itself plays the first participant, whose channel causes the crash.
            let (first_participant, requests) = ParticipantHandle::new("p0");
            let mut handles = group.handles();
            handles[0] = first_participant;

            let mut log = TransactionLog::new();
            let mut coordinator = TwoPhaseCoordinator::with_log(handles, REPLY_TIMEOUT, log.clone());
            let operation = async {
                if point == CrashPoint::Recovery {
                    log.log_phase(&name("txn", 0), TwoPCPhase::Prepare);
                    coordinator.recover().await;
                } else {
                    let _ = coordinator.execute(Txn(0)).await;
                }
            };

            let must_vote_first = matches!(point, CrashPoint::Decision(_));
            let sent = crash::on_send(pin!(operation), requests, must_vote_first).await?;
            trace::message(COORDINATOR, "p0", format_args!("{sent:?}"));
            trace::crash(COORDINATOR);

            // Sending under the log's lock is allowed, and the crash then poisons that lock.
            let logged = catch_unwind(AssertUnwindSafe(|| phases(&log))).ok()?;
            Some((sent, logged))
        })
    }

    fn recover_all(&mut self, records: Vec<(Id, Phase)>, behaviors: Vec<Behavior>, again: bool) -> Vec<Recovery> {
        self.wait(async {
            let group = Group::new(vec![behaviors]);
            let mut log = TransactionLog::new();
            for (txn, phase) in records {
                log.log_phase(&name("txn", txn), to_phase(phase));
            }

            let mut coordinator = coordinator_with_log(&group, &log);
            let first = observe_recovery(coordinator.recover().await, &group, &log).await;
            if !again {
                return vec![first];
            }

            // The requests of this transaction are discarded, because they are part of no recovery.
            let _ = coordinator.execute(Txn(EXECUTED)).await;
            group.take_all_requests().await;

            log.log_phase(&name("txn", UNDECIDED), TwoPCPhase::Prepare);
            let second = observe_recovery(coordinator.recover().await, &group, &log).await;

            drop(coordinator);
            trace_restart();
            let mut successor = coordinator_with_log(&group, &log);
            let third = observe_recovery(successor.recover().await, &group, &log).await;

            vec![first, second, third]
        })
    }

    fn terminate_two(&mut self, states: Vec<SurvivorState>) -> Option<Phase> {
        let decision = TwoPhaseCoordinator::terminate(&to_states(&states))?;
        Some(from_phase(&decision))
    }

    fn three_phases(&mut self, scenario: Scenario) -> Vec<Run> {
        self.wait(async {
            let group = Group::spawn(&scenario);
            let mut coordinator = ThreePhaseCoordinator::new(group.handles(), Duration::from_millis(scenario.timeout));

            let mut returns = Vec::new();
            for txn in 0..scenario.transactions.len() {
                let result = coordinator
                    .execute(Txn(txn as Id))
                    .await
                    .map_err(from_three_phase_error);
                trace::local(COORDINATOR, format_args!("{result:?}"));
                returns.push(Returned {
                    result,
                    at_ms: group.elapsed_ms(),
                });
            }
            group.collect_runs(returns).await
        })
    }

    fn terminate_three(&mut self, states: Vec<SurvivorState>) -> ThreePhase {
        match ThreePhaseCoordinator::terminate(&to_states(&states)) {
            ThreePCPhase::CanCommit => ThreePhase::CanCommit,
            ThreePCPhase::PreCommit => ThreePhase::PreCommit,
            ThreePCPhase::DoCommit => ThreePhase::DoCommit,
            ThreePCPhase::Abort => ThreePhase::Abort,
        }
    }

    fn saga(&mut self, plan: Vec<PlannedStep>) -> (Vec<Call>, Result<(), Error>) {
        let mut saga = SagaOrchestrator::new();
        let calls = sagas::add_steps(&mut saga, &plan);
        let result = self.wait(saga.execute()).map_err(sagas::from_error);
        (calls.try_iter().collect(), result)
    }

    fn saga_events(&mut self, id: Option<String>, plan: Vec<PlannedStep>) -> Vec<Event> {
        let mut saga = match id {
            Some(id) => SagaOrchestrator::with_id(&id),
            None => SagaOrchestrator::new(),
        };
        sagas::add_steps(&mut saga, &plan);
        let _ = self.wait(saga.execute());
        saga.events().events().iter().map(sagas::from_event).collect()
    }

    fn saga_state(&mut self, plan: Vec<PlannedStep>) -> State {
        let mut saga = SagaOrchestrator::new();
        sagas::add_steps(&mut saga, &plan);
        let _ = self.wait(saga.execute());
        sagas::from_state(saga.events().rebuild_state("saga"))
    }

    fn store(&mut self, events: Vec<Event>) -> Vec<Event> {
        let mut store = SagaEventStore::new();
        for event in events {
            store.append(sagas::to_event(event));
        }
        store.events().iter().map(sagas::from_event).collect()
    }

    fn rebuild(&mut self, id: String, events: Vec<Event>) -> State {
        let mut store = SagaEventStore::new();
        let halfway = events.len() / 2;

        for (index, event) in events.into_iter().enumerate() {
            if index == halfway {
                // A store that caches this state must not return it at the end.
                let _ = store.rebuild_state(&id);
            }
            store.append(sagas::to_event(event));
        }
        sagas::from_state(store.rebuild_state(&id))
    }

    fn fold(&mut self, id: String, events: Vec<Event>) -> State {
        let mut state = SagaState::new(&id);
        for event in events {
            state.apply(&sagas::to_event(event));
        }
        sagas::from_state(state)
    }
}

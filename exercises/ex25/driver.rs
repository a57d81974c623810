//! Executes protocol steps on the API of the exercise.

mod crash;
mod participants;
mod sagas;

use ex25::{
    ParticipantHandle, ParticipantState, SagaEventStore, SagaOrchestrator, SagaState, ThreePCError, ThreePCPhase,
    ThreePhaseCoordinator, Transaction, TransactionLog, TwoPCError, TwoPCPhase, TwoPhaseCoordinator,
};
use ex25_protocol::{
    Behavior, Call, CommitError, Crash, CrashPoint, EXECUTED, Error, Event, Id, Message, Phase, Plan, Progress,
    Recovery, Run, Scenario, State, TIMEOUT, ThreePhase, Transactions, UNDECIDED, name,
};
use participants::{COORDINATOR, Group};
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

fn two_phase_error(error: TwoPCError) -> CommitError {
    match error {
        TwoPCError::Aborted => CommitError::Aborted,
        TwoPCError::Timeout => CommitError::Timeout,
        TwoPCError::ParticipantFailed => CommitError::ParticipantFailed,
    }
}

fn three_phase_error(error: ThreePCError) -> CommitError {
    match error {
        ThreePCError::Aborted => CommitError::Aborted,
        ThreePCError::Timeout => CommitError::Timeout,
        ThreePCError::ParticipantFailed => CommitError::ParticipantFailed,
    }
}

fn phase(phase: &TwoPCPhase) -> Phase {
    match phase {
        TwoPCPhase::Prepare => Phase::Prepare,
        TwoPCPhase::Commit => Phase::Commit,
        TwoPCPhase::Abort => Phase::Abort,
    }
}

fn to_phase(phase: Phase) -> TwoPCPhase {
    match phase {
        Phase::Prepare => TwoPCPhase::Prepare,
        Phase::Commit => TwoPCPhase::Commit,
        Phase::Abort => TwoPCPhase::Abort,
    }
}

fn states(states: &[Progress]) -> Vec<ParticipantState> {
    let state = |state: &Progress| match state {
        Progress::Initial => ParticipantState::Initial,
        Progress::Ready => ParticipantState::Ready,
        Progress::PreCommitted => ParticipantState::PreCommitted,
        Progress::Committed => ParticipantState::Committed,
        Progress::Aborted => ParticipantState::Aborted,
    };
    states.iter().map(state).collect()
}

/// Returns the phases in a log.
fn phases(log: &TransactionLog) -> Vec<Phase> {
    log.records().iter().map(|record| phase(&record.phase)).collect()
}

fn records(log: &TransactionLog) -> Vec<(String, Phase)> {
    log.records()
        .into_iter()
        .map(|record| (record.txn, phase(&record.phase)))
        .collect()
}

/// Collects the effects of a `recover` that returned `decisions`.
async fn observe(decisions: Vec<(String, TwoPCPhase)>, group: &Group, log: &TransactionLog) -> Recovery {
    let decisions = decisions
        .into_iter()
        .map(|(txn, decision)| (txn, phase(&decision)))
        .collect();
    trace::local(COORDINATOR, "recover returns");
    Recovery {
        decisions,
        received: group.settle().await,
        log: records(log),
    }
}

impl Driver {
    fn wait<T>(&self, answer: impl Future<Output = T>) -> T {
        self.runtime.block_on(answer)
    }
}

impl Transactions for Driver {
    fn two_phases(&mut self, scenario: Scenario) -> Vec<Run> {
        self.wait(async {
            let group = Group::spawn(&scenario);
            let mut coordinator = TwoPhaseCoordinator::new(group.handles(), Duration::from_millis(scenario.timeout));
            let mut results = Vec::new();
            for txn in 0..scenario.transactions.len() {
                let result = coordinator.execute(Txn(txn as Id)).await.map_err(two_phase_error);
                trace::local(COORDINATOR, format_args!("{result:?}"));
                results.push((result, group.now()));
            }
            group.runs(results).await
        })
    }

    fn log_of(&mut self, transactions: Vec<Vec<Behavior>>) -> Vec<(String, Phase)> {
        self.wait(async {
            let count = transactions.len();
            let (group, log) = (Group::new(transactions), TransactionLog::new());
            let mut coordinator = TwoPhaseCoordinator::with_log(group.handles(), REPLY_TIMEOUT, log.clone());
            for txn in 0..count {
                let _ = coordinator.execute(Txn(txn as Id)).await;
            }
            group.settle().await;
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
            let (group, log) = (Group::new(vec![behaviors]), TransactionLog::new());
            let watched = log.clone();
            group.watch(Box::new(move || phases(&watched)));
            let mut first = TwoPhaseCoordinator::with_log(group.handles(), REPLY_TIMEOUT, log.clone());
            tokio::select! {
                biased;
                () = group.wait_for(messages) => {}
                _ = first.execute(Txn(0)) => {}
            }
            drop(first);
            // Requests already sent must not count as sent by the recovery.
            tokio::time::sleep(Duration::from_millis(1)).await;
            trace::crash(COORDINATOR);
            trace::restart(COORDINATOR);
            let (before, logged) = (group.take(), phases(&log));
            let mut second = TwoPhaseCoordinator::with_log(group.handles(), REPLY_TIMEOUT, log.clone());
            Crash {
                before,
                log: logged,
                recovery: observe(second.recover().await, &group, &log).await,
            }
        })
    }

    fn crash_on_send(&mut self, point: CrashPoint) -> Option<(Message, Vec<Phase>)> {
        self.wait(async {
            let (other, votes_first) = match point {
                CrashPoint::Decision(behavior) => (behavior, true),
                CrashPoint::Prepare | CrashPoint::Recovery => (Behavior::Yes, false),
            };
            let group = Group::new(vec![vec![Behavior::Yes, other]]);
            let (watched, requests) = ParticipantHandle::new("p0");
            let mut handles = group.handles();
            handles[0] = watched;
            let mut log = TransactionLog::new();
            let mut coordinator = TwoPhaseCoordinator::with_log(handles, REPLY_TIMEOUT, log.clone());
            let run = async {
                if point == CrashPoint::Recovery {
                    log.log_phase(&name("txn", 0), TwoPCPhase::Prepare);
                    coordinator.recover().await;
                } else {
                    let _ = coordinator.execute(Txn(0)).await;
                }
            };
            let sent = crash::on_send(pin!(run), requests, votes_first).await?;
            trace::message(COORDINATOR, "p0", format_args!("{sent:?}"));
            trace::crash(COORDINATOR);
            // Sending under the log's lock is allowed, and the crash then poisons that lock.
            Some((sent, catch_unwind(AssertUnwindSafe(|| phases(&log))).ok()?))
        })
    }

    fn recover_all(&mut self, records: Vec<(Id, Phase)>, behaviors: Vec<Behavior>, again: bool) -> Vec<Recovery> {
        self.wait(async {
            let (group, mut log) = (Group::new(vec![behaviors]), TransactionLog::new());
            for (txn, phase) in records {
                log.log_phase(&name("txn", txn), to_phase(phase));
            }
            let mut first = TwoPhaseCoordinator::with_log(group.handles(), REPLY_TIMEOUT, log.clone());
            let mut recoveries = vec![observe(first.recover().await, &group, &log).await];
            if again {
                let _ = first.execute(Txn(EXECUTED)).await;
                group.settle().await;
                log.log_phase(&name("txn", UNDECIDED), TwoPCPhase::Prepare);
                recoveries.push(observe(first.recover().await, &group, &log).await);
                drop(first);
                trace::crash(COORDINATOR);
                trace::restart(COORDINATOR);
                let mut successor = TwoPhaseCoordinator::with_log(group.handles(), REPLY_TIMEOUT, log.clone());
                recoveries.push(observe(successor.recover().await, &group, &log).await);
            }
            recoveries
        })
    }

    fn terminate_two(&mut self, states: Vec<Progress>) -> Option<Phase> {
        TwoPhaseCoordinator::terminate(&self::states(&states)).map(|decision| phase(&decision))
    }

    fn three_phases(&mut self, scenario: Scenario) -> Vec<Run> {
        self.wait(async {
            let group = Group::spawn(&scenario);
            let mut coordinator = ThreePhaseCoordinator::new(group.handles(), Duration::from_millis(scenario.timeout));
            let mut results = Vec::new();
            for txn in 0..scenario.transactions.len() {
                let result = coordinator.execute(Txn(txn as Id)).await.map_err(three_phase_error);
                trace::local(COORDINATOR, format_args!("{result:?}"));
                results.push((result, group.now()));
            }
            group.runs(results).await
        })
    }

    fn terminate_three(&mut self, states: Vec<Progress>) -> ThreePhase {
        match ThreePhaseCoordinator::terminate(&self::states(&states)) {
            ThreePCPhase::CanCommit => ThreePhase::CanCommit,
            ThreePCPhase::PreCommit => ThreePhase::PreCommit,
            ThreePCPhase::DoCommit => ThreePhase::DoCommit,
            ThreePCPhase::Abort => ThreePhase::Abort,
        }
    }

    fn saga(&mut self, plan: Vec<Plan>) -> (Vec<Call>, Result<(), Error>) {
        let mut saga = SagaOrchestrator::new();
        let calls = sagas::add_steps(&mut saga, &plan);
        let result = self.wait(saga.execute()).map_err(sagas::from_error);
        (calls.try_iter().collect(), result)
    }

    fn saga_events(&mut self, id: Option<String>, plan: Vec<Plan>) -> Vec<Event> {
        let mut saga = id.map_or_else(SagaOrchestrator::new, |id| SagaOrchestrator::with_id(&id));
        sagas::add_steps(&mut saga, &plan);
        let _ = self.wait(saga.execute());
        saga.events().events().iter().map(sagas::from_event).collect()
    }

    fn saga_state(&mut self, plan: Vec<Plan>) -> State {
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
        let (mut store, half) = (SagaEventStore::new(), events.len() / 2);
        for (index, event) in events.into_iter().enumerate() {
            if index == half {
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

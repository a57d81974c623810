//! The public checks: examples of the requirements that you can read and run.

use ex25::{
    Participant, ParticipantHandle, ParticipantVote, Reply, SagaError, SagaEvent, SagaEventStore, SagaOrchestrator,
    SagaStep, SagaType, ThreePCPhase, ThreePhaseCoordinator, Transaction, TwoPCError, TwoPCPhase, TwoPhaseCoordinator,
};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(1);

struct Transfer;

impl Transaction for Transfer {}

/// A participant that agrees at once, and reports the name of each request.
struct Recorder(Sender<&'static str>);

impl Recorder {
    fn answer<T: Send + 'static>(&self, request: &'static str, answer: T) -> Reply<T> {
        let requests = self.0.clone();
        Box::pin(async move {
            let _ = requests.send(request);
            Ok(answer)
        })
    }
}

impl Participant for Recorder {
    fn prepare(&self, _: &dyn Transaction) -> Reply<ParticipantVote> {
        self.answer("prepare", ParticipantVote::VoteCommit)
    }

    fn can_commit(&self, _: &dyn Transaction) -> Reply<ParticipantVote> {
        self.answer("can_commit", ParticipantVote::VoteCommit)
    }

    fn pre_commit(&self) -> Reply<()> {
        self.answer("pre_commit", ())
    }

    fn commit(&self) -> Reply<()> {
        self.answer("commit", ())
    }

    fn abort(&self) -> Reply<()> {
        self.answer("abort", ())
    }
}

/// Returns two participants that agree, and the requests that each of them receives.
fn new_recorders() -> (Vec<ParticipantHandle>, [Receiver<&'static str>; 2]) {
    let (first, first_requests) = channel();
    let (second, second_requests) = channel();
    let participants: Vec<ParticipantHandle> = vec![Arc::new(Recorder(first)), Arc::new(Recorder(second))];
    (participants, [first_requests, second_requests])
}

/// Returns the requests that have arrived, without repetitions.
fn list_requests(received: &Receiver<&'static str>) -> Vec<&'static str> {
    let mut requests: Vec<_> = received.try_iter().collect();
    requests.dedup();
    requests
}

/// R9: the traits, the errors and `ThreePhaseCoordinator::new` are declared as in the statement.
#[test]
fn test_completion_is_declared() {
    let _: &dyn Transaction = &Transfer;
    let _: fn(Arc<Recorder>) -> ParticipantHandle = |participant| participant;
    let _: fn(Vec<ParticipantHandle>, Duration) -> ThreePhaseCoordinator = ThreePhaseCoordinator::new;
    let _: fn(String) -> SagaError = SagaError::StepFailed;
    let _: TwoPCError = TwoPCError::ParticipantFailed;
}

/// R9: two votes to commit are unanimous.
#[test]
fn test_2pc_commit_decision() {
    let votes = [ParticipantVote::VoteCommit, ParticipantVote::VoteCommit];
    assert!(votes.iter().all(|vote| matches!(vote, ParticipantVote::VoteCommit)));
}

/// R9: votes that include `VoteAbort` are not unanimous.
#[test]
fn test_2pc_abort_decision() {
    let votes = [ParticipantVote::VoteCommit, ParticipantVote::VoteAbort];
    assert!(!votes.iter().all(|vote| matches!(vote, ParticipantVote::VoteCommit)));
}

/// R9: the three phases have names.
#[test]
fn test_3pc_phases() {
    let phases = [ThreePCPhase::CanCommit, ThreePCPhase::PreCommit, ThreePCPhase::DoCommit];
    assert_eq!(phases.len(), 3);
}

/// R9: one of the `known_limitations` contains the word `partition`.
#[test]
fn test_3pc_problems() {
    let problems = ThreePhaseCoordinator::known_limitations();
    assert!(problems.iter().any(|problem| problem.contains("partition")));
}

/// R9: both types of saga have names.
#[test]
fn test_saga_types() {
    assert!(matches!(SagaType::Choreography, SagaType::Choreography));
    assert!(matches!(SagaType::Orchestration, SagaType::Orchestration));
}

/// R7: a saga whose only action succeeds returns `Ok`.
#[tokio::test]
async fn test_saga_compensation() {
    let mut saga = SagaOrchestrator::new();
    saga.add_step("step1", || Ok(()), || Ok(()));
    saga.execute().await.unwrap();
}

/// R10: `append` stores an event.
#[test]
fn test_event_sourcing() {
    let mut store = SagaEventStore { events: Vec::new() };
    store.append(SagaEvent::StepStarted {
        saga_id: "saga-1".into(),
        step: "step1".into(),
    });
    assert_eq!(store.events.len(), 1);
}

/// R3: participants that agree prepare and commit, and the result is `Ok`.
#[tokio::test(start_paused = true)]
async fn test_2pc_commits_in_two_phases() {
    let (participants, received) = new_recorders();
    let mut coordinator = TwoPhaseCoordinator::new(participants, TIMEOUT);
    assert!(coordinator.execute(Transfer).await.is_ok());

    tokio::time::sleep(TIMEOUT).await;
    for requests in &received {
        assert_eq!(list_requests(requests), ["prepare", "commit"]);
    }
}

/// R5: participants that agree go through the three phases, and the result is `Ok`.
#[tokio::test(start_paused = true)]
async fn test_3pc_commits_in_three_phases() {
    let (participants, received) = new_recorders();
    let mut coordinator = ThreePhaseCoordinator::new(participants, TIMEOUT);
    assert!(coordinator.execute(Transfer).await.is_ok());

    tokio::time::sleep(TIMEOUT).await;
    for requests in &received {
        assert_eq!(list_requests(requests), ["can_commit", "pre_commit", "commit"]);
    }
}

/// R8: a saga that is undone reports the error of the action that failed.
#[tokio::test(start_paused = true)]
async fn test_saga_returns_the_failed_action_error() {
    let mut saga = SagaOrchestrator::new();
    saga.add_step("reserve", || Ok(()), || Ok(()));
    saga.add_step("pay", || Err(SagaError::StepFailed("no funds".into())), || Ok(()));

    let error = saga.execute().await.unwrap_err();
    assert!(format!("{error:?}").contains("no funds"), "{error:?}");
}

/// R9: the phases of 2PC and the fields of a step have the names that the statement gives them.
#[test]
fn test_phases_and_steps_are_declared() {
    let _ = [TwoPCPhase::Prepare, TwoPCPhase::Commit, TwoPCPhase::Abort];
    let _ = |step: SagaStep| (step.name, step.action, step.compensation);
}

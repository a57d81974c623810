//! EX25: two-phase commit, three-phase commit and sagas. Replace each `todo!()`, and choose the
//! private fields. The requirements are in the statement.

use std::time::Duration;

/// A phase of two-phase commit.
#[derive(Debug, Clone)]
pub enum TwoPCPhase {
    /// The coordinator collects the votes.
    Prepare,
    /// The decision is to commit.
    Commit,
    /// The decision is to abort.
    Abort,
}

/// A participant's answer to `prepare` or `can_commit`.
#[derive(Debug, Clone)]
pub enum ParticipantVote {
    /// The participant agrees, and waits for the decision.
    VoteCommit,
    /// The participant refuses.
    VoteAbort,
    /// No vote came in time, which prevents the commit.
    Timeout,
}

/// A coordinator that runs successive transactions with two-phase commit.
pub struct TwoPhaseCoordinator {}

impl TwoPhaseCoordinator {
    /// Creates a coordinator that waits `timeout` for a vote.
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        todo!("new {} {timeout:?}", participants.len())
    }

    /// Runs a transaction in two phases (R1 to R4).
    pub async fn execute<T: Transaction>(&mut self, txn: T) -> Result<(), TwoPCError> {
        drop(txn);
        todo!()
    }
}

/// A phase of three-phase commit.
#[derive(Debug, Clone)]
pub enum ThreePCPhase {
    /// The coordinator collects the votes.
    CanCommit,
    /// The coordinator announces that all agree.
    PreCommit,
    /// The decision is to commit.
    DoCommit,
    /// The decision is to abort.
    Abort,
}

/// An error of three-phase commit. Choose your own variants.
#[derive(Debug)]
pub enum ThreePCError {}

/// A coordinator that runs successive transactions with three-phase commit.
pub struct ThreePhaseCoordinator {}

impl ThreePhaseCoordinator {
    /// Runs a transaction in three phases (R5, R6).
    pub async fn execute<T: Transaction>(&mut self, txn: T) -> Result<(), ThreePCError> {
        drop(txn);
        todo!()
    }

    /// Lists the limitations of 3PC (R9).
    pub fn known_limitations() -> Vec<&'static str> {
        todo!()
    }
}

/// A way to coordinate the steps of a saga.
#[derive(Debug, Clone)]
pub enum SagaType {
    /// Each service reacts to the events of the other services.
    Choreography,
    /// One orchestrator calls each service in turn.
    Orchestration,
}

/// A step of a saga: an action, and the way to undo the action.
pub struct SagaStep {
    /// The name given to `add_step`.
    pub name: String,
    /// Does the work of the step.
    pub action: Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>,
    /// Undoes the action after it has succeeded.
    pub compensation: Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>,
}

/// A function that undoes a completed step.
pub type CompensationHandler = Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>;

/// A saga: steps that run in order, and are undone in reverse order.
pub struct SagaOrchestrator {}

impl SagaOrchestrator {
    /// Creates a saga without steps.
    pub fn new() -> Self {
        todo!()
    }

    /// Adds a step at the end.
    pub fn add_step<F, C>(&mut self, name: &str, action: F, compensation: C)
    where
        F: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
        C: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
    {
        drop((name, action, compensation));
        todo!()
    }

    /// Runs the steps, and undoes them if one fails (R7, R8).
    pub async fn execute(&mut self) -> Result<(), SagaError> {
        todo!()
    }
}

/// An event in the history of a saga.
#[derive(Debug, Clone)]
pub enum SagaEvent {
    /// An action starts.
    StepStarted {
        /// The ID of the saga.
        saga_id: String,
        /// The name of the step.
        step: String,
    },
    /// An action has succeeded.
    StepCompleted {
        /// The ID of the saga.
        saga_id: String,
        /// The name of the step.
        step: String,
    },
    /// An action has failed.
    StepFailed {
        /// The ID of the saga.
        saga_id: String,
        /// The name of the step.
        step: String,
        /// The cause of the failure.
        error: String,
    },
    /// A compensation starts.
    CompensationStarted {
        /// The ID of the saga.
        saga_id: String,
        /// The name of the step.
        step: String,
    },
    /// A compensation has succeeded, so its step is undone.
    CompensationCompleted {
        /// The ID of the saga.
        saga_id: String,
        /// The name of the step.
        step: String,
    },
}

/// A store for the events of any number of sagas.
pub struct SagaEventStore {
    /// All events that were appended.
    pub events: Vec<SagaEvent>,
}

impl SagaEventStore {
    /// Stores an event (R10).
    pub fn append(&mut self, event: SagaEvent) {
        todo!("append {event:?}")
    }
}

/// The change on which participants vote. The checks implement this trait.
pub trait Transaction: Send + Sync {}

/// A request, which is sent when the future is first polled, and its answer.
pub type Reply<T> = std::pin::Pin<Box<dyn std::future::Future<Output = Result<T, TwoPCError>> + Send>>;

/// A service that votes. The checks implement this trait.
pub trait Participant: Send + Sync {
    /// Asks for the vote on `txn`, in 2PC.
    fn prepare(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    /// Asks for the vote on `txn`, in 3PC.
    fn can_commit(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    /// Announces that all have voted to commit, in 3PC.
    fn pre_commit(&self) -> Reply<()>;
    /// Makes the current transaction final.
    fn commit(&self) -> Reply<()>;
    /// Cancels the current transaction.
    fn abort(&self) -> Reply<()>;
}

/// A shared reference to a participant.
pub type ParticipantHandle = std::sync::Arc<dyn Participant>;

/// An error of a participant or of two-phase commit. You may add variants.
#[derive(Debug)]
pub enum TwoPCError {
    /// An answer did not come in time.
    Timeout,
    /// A participant could not handle a request.
    ParticipantFailed,
}

/// An error of a saga. You may add variants.
#[derive(Debug)]
pub enum SagaError {
    /// An action or a compensation has failed, for this reason.
    StepFailed(String),
}

impl ThreePhaseCoordinator {
    /// Creates a coordinator that waits `timeout` for a vote.
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        todo!("new {} {timeout:?}", participants.len())
    }
}

// Extensions. The statement says whether they count.

/// The state of a participant that has lost its coordinator.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ParticipantState {
    /// Has not voted.
    Initial,
    /// Has voted to commit.
    Ready,
    /// Has received `pre_commit`.
    PreCommitted,
    /// Has committed.
    Committed,
    /// Has aborted.
    Aborted,
}

impl TwoPhaseCoordinator {
    /// Finishes an interrupted transaction (R12).
    pub async fn recover(&mut self) {
        todo!()
    }

    /// Returns the survivors' decision, or `None` if they must wait (R13).
    pub fn terminate(states: &[ParticipantState]) -> Option<TwoPCPhase> {
        todo!("terminate {states:?}")
    }
}

impl ThreePhaseCoordinator {
    /// Returns the survivors' decision (R13).
    pub fn terminate(states: &[ParticipantState]) -> ThreePCPhase {
        todo!("terminate {states:?}")
    }
}

/// The state of a saga after its events (R14).
pub struct SagaState {
    /// The steps that are completed and not undone, in the order of the events.
    pub completed: Vec<String>,
    /// The step that failed, if any.
    pub failed: Option<String>,
    /// The steps that are undone, in the order of the events.
    pub compensated: Vec<String>,
}

impl SagaEventStore {
    /// Replays the events of one saga (R14).
    pub fn rebuild_state(&self, saga_id: &str) -> SagaState {
        todo!("rebuild_state {saga_id}")
    }
}

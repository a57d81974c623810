//! EX25: two-phase commit, three-phase commit and sagas. Replace each `todo!()`, and choose the
//! private fields. The requirements are in the statement.

use std::time::Duration;

#[derive(Debug, Clone)]
pub enum TwoPCPhase {
    Prepare,
    Commit,
    Abort,
}

#[derive(Debug, Clone)]
pub enum ParticipantVote {
    VoteCommit,
    VoteAbort,
    Timeout,
}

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

#[derive(Debug, Clone)]
pub enum ThreePCPhase {
    CanCommit,
    PreCommit,
    DoCommit,
    Abort,
}

/// Choose your own variants.
#[derive(Debug)]
pub enum ThreePCError {}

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

#[derive(Debug, Clone)]
pub enum SagaType {
    Choreography,
    Orchestration,
}

pub struct SagaStep {
    pub name: String,
    pub action: Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>,
    pub compensation: Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>,
}

pub type CompensationHandler = Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>;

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

#[derive(Debug, Clone)]
pub enum SagaEvent {
    StepStarted {
        saga_id: String,
        step: String,
    },
    StepCompleted {
        saga_id: String,
        step: String,
    },
    StepFailed {
        saga_id: String,
        step: String,
        error: String,
    },
    CompensationStarted {
        saga_id: String,
        step: String,
    },
    CompensationCompleted {
        saga_id: String,
        step: String,
    },
}

pub struct SagaEventStore {
    pub events: Vec<SagaEvent>,
}

impl SagaEventStore {
    /// Stores an event (R10).
    pub fn append(&mut self, event: SagaEvent) {
        todo!("append {event:?}")
    }
}

// Declarations that complete the course text.

pub trait Transaction: Send + Sync {}

/// A request, which is sent when the future is first polled, and its answer.
pub type Reply<T> = std::pin::Pin<Box<dyn std::future::Future<Output = Result<T, TwoPCError>> + Send>>;

/// A service that votes. The checks implement this trait.
pub trait Participant: Send + Sync {
    fn prepare(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    fn can_commit(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    fn pre_commit(&self) -> Reply<()>;
    fn commit(&self) -> Reply<()>;
    fn abort(&self) -> Reply<()>;
}

pub type ParticipantHandle = std::sync::Arc<dyn Participant>;

#[derive(Debug)]
pub enum TwoPCError {
    Timeout,
    ParticipantFailed,
}

#[derive(Debug)]
pub enum SagaError {
    StepFailed(String),
}

impl ThreePhaseCoordinator {
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        todo!("new {} {timeout:?}", participants.len())
    }
}

// Optional extensions. You may leave the rest of this file as it is, or delete it.

/// `Initial` has not voted, and `Ready` has voted to commit.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ParticipantState {
    Initial,
    Ready,
    PreCommitted,
    Committed,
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

pub struct SagaState {
    pub completed: Vec<String>,
    pub failed: Option<String>,
    pub compensated: Vec<String>,
}

impl SagaEventStore {
    /// Replays the events of one saga (R14).
    pub fn rebuild_state(&self, saga_id: &str) -> SagaState {
        todo!("rebuild_state {saga_id}")
    }
}

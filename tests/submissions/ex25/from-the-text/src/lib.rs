//! Atomic commitment (2PC, 3PC) and sagas.
use futures::future::join_all;
use std::collections::HashMap;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const ATTEMPTS: u32 = 8;
const FIRST_BACKOFF: Duration = Duration::from_millis(10);

pub trait Transaction: Send + Sync {}

pub type Reply<T> =
    std::pin::Pin<Box<dyn std::future::Future<Output = Result<T, TwoPCError>> + Send>>;

pub trait Participant: Send + Sync {
    fn prepare(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    fn can_commit(&self, txn: &dyn Transaction) -> Reply<ParticipantVote>;
    fn pre_commit(&self) -> Reply<()>;
    fn commit(&self) -> Reply<()>;
    fn abort(&self) -> Reply<()>;
}

pub type ParticipantHandle = std::sync::Arc<dyn Participant>;

#[derive(Debug, Clone)]
pub enum TwoPCPhase {
    Prepare,
    Commit,
    Abort,
}

#[derive(Debug, Clone)]
pub enum ThreePCPhase {
    CanCommit,
    PreCommit,
    DoCommit,
    Abort,
}

#[derive(Debug, Clone)]
pub enum ParticipantVote {
    VoteCommit,
    VoteAbort,
    Timeout,
}

#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum TwoPCError {
    #[error("a vote timed out")]
    Timeout,
    #[error("a participant failed")]
    ParticipantFailed,
    #[error("a participant voted no")]
    Aborted,
    #[error("committed, but not acknowledged by everyone")]
    CommitUnacknowledged,
}

pub type ThreePCError = TwoPCError;
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum SagaError {
    #[error("step failed: {0}")]
    StepFailed(String),
}

#[derive(Debug, Default)]
pub struct TransactionLog {
    phases: Vec<TwoPCPhase>,
}

impl TransactionLog {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn log_phase(&mut self, phase: TwoPCPhase) {
        self.phases.push(phase);
    }

    pub fn phases(&self) -> &[TwoPCPhase] {
        &self.phases
    }
}

async fn retry<E, F: Future<Output = Result<(), E>>>(attempt: impl Fn() -> F) -> Result<(), E> {
    let mut backoff = FIRST_BACKOFF;
    for _ in 1..ATTEMPTS {
        if attempt().await.is_ok() {
            return Ok(());
        }
        sleep(backoff).await;
        backoff *= 2;
    }
    attempt().await
}

/// Succeeds only if everyone votes yes in time.
async fn unanimous(
    ballots: Vec<Reply<ParticipantVote>>,
    limit: Duration,
) -> Result<(), TwoPCError> {
    let mut timed = Vec::new();
    for ballot in ballots {
        timed.push(timeout(limit, ballot));
    }
    for vote in join_all(timed).await {
        match vote.unwrap_or(Ok(ParticipantVote::Timeout))? {
            ParticipantVote::VoteCommit => {}
            ParticipantVote::VoteAbort => return Err(TwoPCError::Aborted),
            ParticipantVote::Timeout => return Err(TwoPCError::Timeout),
        }
    }
    Ok(())
}

/// Sends to all concurrently, with retries. Tells whether all acknowledged.
async fn broadcast(
    participants: &[ParticipantHandle],
    request: fn(&ParticipantHandle) -> Reply<()>,
) -> bool {
    let mut deliveries = Vec::new();
    for participant in participants {
        deliveries.push(retry(move || request(participant)));
    }
    join_all(deliveries).await.iter().all(Result::is_ok)
}

async fn announce(
    participants: &[ParticipantHandle],
    verdict: Result<(), TwoPCError>,
) -> Result<(), TwoPCError> {
    if verdict.is_err() {
        broadcast(participants, |p| p.abort()).await;
    } else if !broadcast(participants, |p| p.commit()).await {
        return Err(TwoPCError::CommitUnacknowledged);
    }
    verdict
}

pub struct TwoPhaseCoordinator {
    participants: Vec<ParticipantHandle>,
    timeout: Duration,
    transaction_log: TransactionLog,
}

impl TwoPhaseCoordinator {
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        Self {
            participants,
            timeout,
            transaction_log: TransactionLog::new(),
        }
    }

    /// `Ok` means that everyone committed.
    pub async fn execute<T: Transaction>(&mut self, txn: T) -> Result<(), TwoPCError> {
        self.transaction_log.log_phase(TwoPCPhase::Prepare);
        let ballots = self.participants.iter().map(|p| p.prepare(&txn)).collect();
        let verdict = unanimous(ballots, self.timeout).await;
        self.transaction_log.log_phase(match verdict {
            Ok(()) => TwoPCPhase::Commit,
            Err(_) => TwoPCPhase::Abort,
        });
        announce(&self.participants, verdict).await
    }
}

pub struct ThreePhaseCoordinator {
    participants: Vec<ParticipantHandle>,
    timeout: Duration,
}

impl ThreePhaseCoordinator {
    pub fn new(participants: Vec<ParticipantHandle>, timeout: Duration) -> Self {
        Self {
            participants,
            timeout,
        }
    }

    pub async fn execute<T: Transaction>(&mut self, txn: T) -> Result<(), ThreePCError> {
        let ballots = self
            .participants
            .iter()
            .map(|p| p.can_commit(&txn))
            .collect();
        let verdict = unanimous(ballots, self.timeout).await;
        if verdict.is_ok() {
            // From here on, a failure cannot change the decision.
            broadcast(&self.participants, |p| p.pre_commit()).await;
        }
        announce(&self.participants, verdict).await
    }

    pub fn known_limitations() -> Vec<&'static str> {
        vec![
            "The sides of a network partition may decide differently",
            "One more round of messages than 2PC",
            "Assumes bounded delays",
        ]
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

#[derive(Default)]
pub struct SagaOrchestrator {
    steps: Vec<SagaStep>,
}

impl SagaOrchestrator {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn add_step<F, C>(&mut self, name: &str, action: F, compensation: C)
    where
        F: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
        C: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
    {
        self.steps.push(SagaStep {
            name: name.into(),
            action: Box::new(action),
            compensation: Box::new(compensation),
        });
    }

    pub async fn execute(&mut self) -> Result<(), SagaError> {
        for (done, step) in self.steps.iter().enumerate() {
            if let Err(error) = (step.action)() {
                self.compensate(done).await?;
                return Err(error);
            }
        }
        Ok(())
    }

    /// Undoes the first `done` steps, newest first, carrying on past failures.
    async fn compensate(&self, done: usize) -> Result<(), SagaError> {
        let mut result = Ok(());
        for step in self.steps[..done].iter().rev() {
            result = result.and(retry(|| std::future::ready((step.compensation)())).await);
        }
        result
    }
}

#[derive(Default)]
pub struct SagaEventStore {
    events: Vec<SagaEvent>,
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

impl SagaEventStore {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn append(&mut self, event: SagaEvent) {
        self.events.push(event);
    }

    pub fn rebuild_state(&self, saga_id: &str) -> SagaState {
        let mut state = SagaState::new(saga_id);
        self.events.iter().for_each(|event| state.apply(event));
        state
    }
}

#[derive(Debug, Clone, PartialEq)]
pub enum StepStatus {
    Running,
    Done,
    Failed(String),
    Undoing,
    Undone,
}

#[derive(Debug, Clone, PartialEq)]
pub struct SagaState {
    pub saga_id: String,
    pub steps: HashMap<String, StepStatus>,
}

impl SagaState {
    pub fn new(saga_id: &str) -> Self {
        Self {
            saga_id: saga_id.into(),
            steps: HashMap::new(),
        }
    }

    pub fn apply(&mut self, event: &SagaEvent) {
        use SagaEvent::*;
        let (id, step, status) = match event {
            StepStarted { saga_id, step } => (saga_id, step, StepStatus::Running),
            StepCompleted { saga_id, step } => (saga_id, step, StepStatus::Done),
            StepFailed {
                saga_id,
                step,
                error,
            } => (saga_id, step, StepStatus::Failed(error.clone())),
            CompensationStarted { saga_id, step } => (saga_id, step, StepStatus::Undoing),
            CompensationCompleted { saga_id, step } => (saga_id, step, StepStatus::Undone),
        };
        if *id == self.saga_id {
            self.steps.insert(step.clone(), status);
        }
    }
}

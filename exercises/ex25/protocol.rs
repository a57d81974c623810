//! The protocol of EX25: coordinators with scripted participants, and scripted sagas.
//!
//! Each step creates its own coordinator or saga. Time is virtual.

// This file is a crate root; the inline module places its part in `protocol/`.
mod protocol {
    pub mod lines;
}

use protocol::lines;
use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

/// The most times that an acknowledgement or a compensation fails. Faults end, so that a design may
/// retry until it succeeds.
pub const MAX_FAULTS: u8 = 8;

/// How a participant answers a request for its vote.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Vote {
    /// `VoteCommit`.
    Yes,
    /// `VoteAbort`.
    No,
    /// The vote `Timeout`.
    VotesTimeout,
    /// An error.
    Fails,
    /// No answer.
    Silent,
}

/// How a participant answers `pre_commit`, `commit` or `abort`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Ack {
    /// Acknowledges after a twentieth of the timeout.
    Prompt,
    /// Answers this many requests with an error.
    Fails(u8),
    /// Acknowledges this many requests only after three timeouts.
    Late(u8),
}

/// A participant's behaviour in one transaction.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Behavior {
    /// The vote.
    pub vote: Vote,
    /// The delay of the vote, in milliseconds.
    pub after_ms: u64,
    /// The answer to `pre_commit`.
    pub pre_commit: Ack,
    /// The answer to `commit` and `abort`.
    pub decision: Ack,
}

impl Behavior {
    /// Votes to commit at once, and acknowledges promptly.
    pub const AGREES: Self = Self {
        vote: Vote::Yes,
        after_ms: 0,
        pre_commit: Ack::Prompt,
        decision: Ack::Prompt,
    };
}

/// Successive transactions of one coordinator.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Scenario {
    /// The coordinator's timeout, in milliseconds.
    pub timeout_ms: u64,
    /// For each transaction, the behaviour of each participant.
    pub transactions: Vec<Vec<Behavior>>,
}

/// A request of the coordinator.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// `prepare`.
    Prepare,
    /// `can_commit`.
    CanCommit,
    /// `pre_commit`.
    PreCommit,
    /// `commit`.
    Commit,
    /// `abort`.
    Abort,
}

/// A participant's answer to a request.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    /// The answer to `prepare` or `can_commit`.
    Vote(Vote),
    /// The acknowledgement of another request.
    Ack,
    /// The failure of another request.
    Error,
}

/// A `TwoPCPhase` or a `ThreePCPhase`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants are those of the API")]
pub enum Phase {
    Prepare,
    CanCommit,
    PreCommit,
    Commit,
    DoCommit,
    Abort,
}

/// A message between the coordinator and the participant with this index.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// The coordinator sends a request.
    To(usize, Request),
    /// The coordinator gets the answer to a request.
    From(usize, Request, Answer),
    /// The point at which an unfinished `execute` is dropped.
    Crash,
    /// The point at which the driver stops waiting for a coordinator that does not return.
    NoReturn,
}

/// The messages of one transaction, in order.
pub type Messages = Vec<Message>;

/// A `ParticipantState`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum SurvivorState {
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

/// A step of a saga.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct PlannedStep {
    /// The number in the step's name.
    pub name: usize,
    /// Whether the action fails.
    pub action_fails: bool,
    /// Whether the first [`MAX_FAULTS`] calls of the compensation fail.
    pub compensation_fails: bool,
}

/// A call of a closure of the step with this index.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Call {
    /// The action.
    Action(usize),
    /// The compensation.
    Compensation(usize),
}

/// The execution of a saga.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct SagaRun {
    /// The calls of actions and compensations, in order.
    pub calls: Vec<Call>,
    /// The result of `execute`.
    pub result: Result<(), ErrorVariant>,
}

/// A variant of `SagaEvent`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum EventKind {
    /// An action starts.
    StepStarted,
    /// An action has succeeded.
    StepCompleted,
    /// An action has failed.
    StepFailed,
    /// A compensation starts.
    CompensationStarted,
    /// A compensation has succeeded.
    CompensationCompleted,
}

/// The kind of an event, its saga's ID and its step's name.
pub type Event = (EventKind, String, String);

/// A `SagaState`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct SagaState {
    /// The steps that are completed and not undone.
    pub completed: Vec<String>,
    /// The step that failed.
    pub failed: Option<String>,
    /// The steps that are undone.
    pub compensated: Vec<String>,
}

runner::protocol! {
    /// The steps of a script.
    pub trait Transactions {
        /// Executes transactions with two-phase commit.
        fn two_phases(scenario: Scenario) -> Vec<Messages> => { lines::execute(scenario) };
        /// Executes transactions with three-phase commit.
        fn three_phases(scenario: Scenario) -> Vec<Messages> => { lines::execute(scenario) };
        /// Executes a saga. Returns its calls, and whether its result is `Ok`.
        fn saga(plan: Vec<PlannedStep>) -> SagaRun => "saga.execute().await";
        /// Executes one saga of `steps` steps three times. The last action fails, except in the second run.
        fn saga_three_times(steps: usize) -> Vec<SagaRun> =>
            "for _ in 0..3 {{ saga.execute().await; }} // the last action fails in runs 1 and 3";
        /// Appends `count` different events to an empty store, and returns its size.
        fn append_many(count: usize) -> usize =>
            "for _ in 0..{count} {{ store.append(StepStarted {{ .. }}); }}; store.events.len()";

        /// Drops each `execute` of two-phase commit after `crash_ms`, and then recovers.
        fn recover(scenario: Scenario, crash_ms: u64) -> Vec<Messages> => { lines::recover(scenario, *crash_ms) };
        /// Applies the termination rule of two-phase commit.
        fn terminate_two(states: Vec<SurvivorState>) -> Option<Phase> =>
            "TwoPhaseCoordinator::terminate(&{states:?})";
        /// Applies the termination rule of three-phase commit.
        fn terminate_three(states: Vec<SurvivorState>) -> Phase => "ThreePhaseCoordinator::terminate(&{states:?})";
        /// Appends events to a store and rebuilds a state.
        fn rebuild(id: String, events: Vec<Event>) -> SagaState => "store.rebuild_state({id:?})";
    }
    setup = lines::setup;
    // A timeout of zero leaves no time to vote. Any other abort is work that a coordinator must do.
    refusal = |script, _| match script.last()? {
        Step::two_phases { scenario } | Step::three_phases { scenario } => Some(scenario.timeout_ms == 0),
        _ => None,
    };
}

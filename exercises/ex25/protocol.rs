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
    /// The error `ParticipantFailed`.
    Fails,
    /// The error `Timeout`.
    TimesOut,
    /// No answer.
    Silent,
}

/// How a participant answers `pre_commit`, `commit` or `abort`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Ack {
    /// Acknowledges at the first poll.
    Instant,
    /// Acknowledges after a twentieth of the timeout.
    Prompt,
    /// Acknowledges after a third of the timeout.
    Slow,
    /// Answers this many requests with the error `ParticipantFailed`.
    Fails(u8),
    /// Answers this many requests with the error `Timeout`.
    TimesOut(u8),
    /// Acknowledges this many requests only after three timeouts.
    Late(u8),
}

impl Ack {
    /// Returns whether every request is acknowledged within the timeout.
    #[must_use]
    pub fn is_in_time(self) -> bool {
        matches!(self, Self::Instant | Self::Prompt | Self::Slow)
    }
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

    /// Votes to commit and acknowledges, all at once. Any number of these fit into one timeout.
    pub const INSTANT: Self = Self {
        pre_commit: Ack::Instant,
        decision: Ack::Instant,
        ..Self::AGREES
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
    /// The error `ParticipantFailed` of another request.
    Error,
    /// The error `Timeout` of another request.
    TimeoutError,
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
    /// The point at which `execute` returns an error.
    ReturnsError,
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
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PlannedStep {
    /// The step's name, which is also the message of its action's error.
    pub name: String,
    /// Whether the action fails.
    pub action_fails: bool,
    /// Whether the first [`MAX_FAULTS`] calls of the compensation fail.
    pub compensation_fails: bool,
}

/// One of several executions of a saga.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct PlannedRun {
    /// The number of steps. Those that the saga lacks are added before the execution.
    pub steps: usize,
    /// The index of the action that fails.
    pub failing: Option<usize>,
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
    /// The message of the error, if the error is `StepFailed`.
    pub message: Option<String>,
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

/// The kind of an event, its saga's ID and its step's name. The name is also the `error` of a
/// `StepFailed`.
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
        /// Executes one saga several times.
        fn saga_again(runs: Vec<PlannedRun>) -> Vec<SagaRun> => { lines::execute_again(runs) };
        /// Appends events to an empty store. Returns its events, each with its `error` if it has one.
        fn append_all(events: Vec<Event>) -> Vec<(Event, Option<String>)> => "store.events";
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

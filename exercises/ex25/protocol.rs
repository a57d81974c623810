//! The protocol of EX25: coordinators with scripted participants, crashes, and scripted sagas.
//!
//! Each step creates its own coordinator or saga. Times are virtual milliseconds.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The usual timeout, in milliseconds. A coordinator that rounds it to seconds changes it.
pub const TIMEOUT: u64 = 800;

/// The number of a transaction, saga or saga step; see [`name`].
pub type Id = u16;

/// The transaction that `recover_all` executes after its first recovery.
pub const EXECUTED: Id = 9000;
/// The transaction that `recover_all` then logs without a decision.
pub const UNDECIDED: Id = 9001;

/// The number with whose [`name`], such as `txn-1`, the unusual names are easy to confuse.
pub const CONFUSABLE: Id = 1;
/// The number whose [`name`] is a prefix of all ordinary names.
pub const WITHOUT_NUMBER: Id = 6;
/// The number whose [`name`] is that of [`CONFUSABLE`] in upper case.
pub const UPPER_CASE: Id = 7;
/// The number whose [`name`] is that of [`CONFUSABLE`] followed by a space.
pub const PADDED: Id = 8;
/// The number whose [`name`] ends with that of [`CONFUSABLE`].
pub const PREFIXED: Id = 9;
/// The number whose [`name`] starts with that of [`CONFUSABLE`].
pub const SUFFIXED: Id = 10;
/// The number whose [`name`] is the empty string.
pub const UNNAMED: Id = 11;
/// A number whose [`name`] is long.
pub const LONG: Id = 12;
/// The number whose [`name`] differs from that of [`LONG`] only in the last character.
pub const OTHER_LONG: Id = 13;
/// The number whose [`name`] is that of [`CONFUSABLE`] with a leading zero.
pub const LEADING_ZERO: Id = 14;
/// From this number on, no [`name`] is unusual.
pub const FIRST_ORDINARY: Id = 15;

/// Returns the name of the transaction, saga or step with the number `id`, such as `txn-2` if
/// `kind` is `txn`. A few numbers give names that are easy to confuse.
pub fn name(kind: &str, id: Id) -> String {
    const REPEATS_IN_A_LONG_NAME: usize = 22;

    match id {
        WITHOUT_NUMBER => kind.to_owned(),
        UPPER_CASE => format!("{}-{CONFUSABLE}", kind.to_uppercase()),
        PADDED => format!("{kind}-{CONFUSABLE} "),
        PREFIXED => format!("é:a/{kind}-{CONFUSABLE}"),
        UNNAMED => String::new(),
        LONG | OTHER_LONG => format!("{}{id}", kind.repeat(REPEATS_IN_A_LONG_NAME)),
        LEADING_ZERO => format!("{kind}-0{CONFUSABLE}"),
        _ => format!("{kind}-{id}"),
    }
}

/// The behaviour of a participant in one transaction. Unless noted, it acknowledges at once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Behavior {
    /// Votes to commit.
    Yes,
    /// Votes to commit after this time.
    YesAfterMs(u64),
    /// Votes to commit once every participant has been asked.
    YesOnceAllAsked,
    /// Votes to commit, and acknowledges after this time.
    YesAcksAfterMs(u64),
    /// Votes to commit and never acknowledges.
    YesNeverAcks,
    /// Votes to commit, then drops its receiver.
    YesThenGone,
    /// Votes to abort.
    No,
    /// Votes to abort after this time.
    NoAfterMs(u64),
    /// Replies with the vote `Timeout`.
    VotesTimeout,
    /// Never replies.
    Silent,
    /// Drops every reply channel.
    DropsReply,
    /// Has dropped its receiver.
    Gone,
}

/// The variant of a `ParticipantRequest`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum Message {
    Prepare,
    CanCommit,
    PreCommit,
    Commit,
    Abort,
}

/// A request that reached a participant.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Received {
    /// The index of the participant.
    pub by: usize,
    /// The kind of request.
    pub message: Message,
    /// The transaction's ID.
    pub txn: String,
    /// The time since the transaction or the step began.
    pub at_ms: u64,
    /// Whether this is a decision that the watched log did not contain yet.
    pub is_unlogged: bool,
}

/// `TwoPCError` or `ThreePCError`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum CommitError {
    Aborted,
    Timeout,
    ParticipantFailed,
}

/// `TwoPCPhase`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum Phase {
    Prepare,
    Commit,
    Abort,
}

/// `ThreePCPhase`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum ThreePhase {
    CanCommit,
    PreCommit,
    DoCommit,
    Abort,
}

/// `ParticipantState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum SurvivorState {
    Initial,
    Ready,
    PreCommitted,
    Committed,
    Aborted,
}

/// The message to `p0` whose sending crashes the coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CrashPoint {
    /// The request to vote.
    Prepare,
    /// The decision, after the other participant has voted like this.
    Decision(Behavior),
    /// The decision of `recover` on an undecided transaction.
    Recovery,
}

/// Transactions that one coordinator executes in turn.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scenario {
    /// The coordinator's timeout.
    pub timeout: u64,
    /// The behaviour of each participant in each transaction.
    pub transactions: Vec<Vec<Behavior>>,
    /// Whether all participants have the same name.
    pub same_name: bool,
}

/// The observed effects of one `execute`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// The return value.
    pub result: Result<(), CommitError>,
    /// The requests in order of arrival. The first run also has those with an unknown ID.
    pub received: Vec<Received>,
    /// The duration of the call.
    pub took_ms: u64,
}

/// The observed effects of one `recover`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recovery {
    /// The return value.
    pub decisions: Vec<(String, Phase)>,
    /// The requests in order of arrival.
    pub received: Vec<Received>,
    /// The log afterwards.
    pub log: Vec<(String, Phase)>,
}

/// The crash of a coordinator, and the recovery by another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Crash {
    /// The requests received before the crash.
    pub before: Vec<Received>,
    /// The log at the time of the crash.
    pub log: Vec<Phase>,
    /// The recovery.
    pub recovery: Recovery,
}

/// `SagaError`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum Error {
    StepFailed(String),
    CompensationFailed { cause: Box<Error>, steps: Vec<String> },
}

/// The scripted outcome of an action or compensation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// It succeeds.
    Ok,
    /// It fails with `StepFailed`.
    StepFailed,
    /// It fails with `CompensationFailed`, as a nested saga may.
    CompensationFailed,
}

impl Outcome {
    /// Returns the result that the callback `call` gives with this outcome. An error names `call`.
    pub fn result(self, call: Call) -> Result<(), Error> {
        let error = Error::StepFailed(format!("{call:?} failed"));
        match self {
            Self::Ok => Ok(()),
            Self::StepFailed => Err(error),
            Self::CompensationFailed => Err(Error::CompensationFailed {
                cause: Box::new(error),
                steps: vec!["inner".to_owned()],
            }),
        }
    }
}

/// A scripted step of a saga.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlannedStep {
    /// The number of its name.
    pub step: Id,
    /// The outcome of its action.
    pub action: Outcome,
    /// The outcome of its compensation.
    pub compensation: Outcome,
}

/// A callback that a saga called, with the position of its step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Call {
    /// The action.
    Action(usize),
    /// The compensation.
    Compensation(usize),
}

/// The variant of a `SagaEvent`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants mirror the API")]
pub enum EventKind {
    StepStarted,
    StepCompleted,
    StepFailed,
    CompensationStarted,
    CompensationCompleted,
}

/// A `SagaEvent` without its error text.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields mirror the API")]
pub struct Event {
    pub kind: EventKind,
    pub saga_id: String,
    pub step: String,
}

/// `SagaState`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields mirror the API")]
pub struct State {
    pub saga_id: String,
    pub running: Option<String>,
    pub completed: Vec<String>,
    pub failed: Option<String>,
    pub compensating: Option<String>,
    pub compensated: Vec<String>,
}

/// Renders `scenario` as calls on the type named `coordinator`.
fn show_executions(coordinator: &str, scenario: &Scenario) -> String {
    let timeout = scenario.timeout;
    let names = if scenario.same_name {
        " /* all named \"p\" */"
    } else {
        ""
    };

    match scenario.transactions.as_slice() {
        [behaviors] => format!("{coordinator}::new({behaviors:?}{names}, {timeout}ms).execute(txn).await"),
        transactions => format!(
            "let mut c = {coordinator}::new(participants{names}, {timeout}ms); \
             for txn in {transactions:?} {{ c.execute(txn).await }}"
        ),
    }
}

/// Renders the recovery from a log of `records`, and with `again` the two later recoveries.
fn show_recoveries(records: &[(Id, Phase)], behaviors: &[Behavior], again: bool) -> String {
    let mut log = Vec::new();
    for (txn, phase) in records {
        log.push((name("txn", *txn), phase));
    }

    let mut statements = vec![
        format!("let mut c = TwoPhaseCoordinator::with_log({behaviors:?}, {TIMEOUT}ms, {log:?})"),
        "c.recover().await".to_owned(),
    ];
    if again {
        statements.extend([
            format!("c.execute(\"txn-{EXECUTED}\").await"),
            format!("log.log_phase(\"txn-{UNDECIDED}\", Prepare)"),
            "c.recover().await".to_owned(),
            "successor.recover().await".to_owned(),
        ]);
    }
    statements.join("; ")
}

/// Renders the execution of a saga with an optional `id`, and the reading of its events.
fn show_saga_events(id: Option<&str>, plan: &[PlannedStep]) -> String {
    let constructor = match id {
        Some(id) => format!("with_id({id:?})"),
        None => "new()".to_owned(),
    };
    format!(
        "let mut saga = SagaOrchestrator::{constructor}; /* steps: {plan:?} */ saga.execute().await; \
         saga.events().events()"
    )
}

runner::protocol! {
    /// The steps of a script.
    pub trait Transactions {
        /// Executes transactions with two-phase commit.
        fn two_phases(scenario: Scenario) -> Vec<Run> => { show_executions("TwoPhaseCoordinator", scenario) };
        /// Executes transactions with two-phase commit and returns the log.
        fn log_of(transactions: Vec<Vec<Behavior>>) -> Vec<(String, Phase)> =>
            "let mut c = TwoPhaseCoordinator::with_log(participants, {TIMEOUT}ms, log.clone()); for txn in {transactions:?} {{ c.execute(txn).await; }} log.records()";
        /// Logs `Prepare` and `Commit` for `count` transactions. Returns the number of records with
        /// `Commit`.
        fn log_commits(count: Id) -> usize =>
            "let mut log = TransactionLog::new(); for n in 0..{count} {{ log.log_phase(&n.to_string(), TwoPCPhase::Prepare); log.log_phase(&n.to_string(), TwoPCPhase::Commit); }} log.records() // those with Commit, counted";
        /// Drops a coordinator once `messages` requests have arrived or it has finished. Another
        /// then recovers from its log.
        fn recover(behaviors: Vec<Behavior>, messages: u8) -> Crash =>
            "/* execute(txn) is dropped after {messages} requests */ TwoPhaseCoordinator::with_log({behaviors:?}, {TIMEOUT}ms, log).recover().await";
        /// Crashes a coordinator inside `ParticipantHandle::send`. Returns the message and the log,
        /// or `None` if nothing was sent or the crash left the log unreadable.
        fn crash_on_send(point: CrashPoint) -> Option<(Message, Vec<Phase>)> =>
            "/* the coordinator crashes right after a send to p0: {point:?} */ (sent, log.records())";
        /// Recovers from a log. With `again`, adds [`EXECUTED`] and [`UNDECIDED`] and recovers
        /// twice more: with the same coordinator, then with a new one.
        fn recover_all(records: Vec<(Id, Phase)>, behaviors: Vec<Behavior>, again: bool) -> Vec<Recovery> => {
            show_recoveries(records, behaviors, *again)
        };
        /// Applies the termination rule of two-phase commit.
        fn terminate_two(states: Vec<SurvivorState>) -> Option<Phase> => "TwoPhaseCoordinator::terminate(&{states:?})";

        /// Executes transactions with three-phase commit.
        fn three_phases(scenario: Scenario) -> Vec<Run> => { show_executions("ThreePhaseCoordinator", scenario) };
        /// Applies the termination rule of three-phase commit.
        fn terminate_three(states: Vec<SurvivorState>) -> ThreePhase => "ThreePhaseCoordinator::terminate(&{states:?})";

        /// Executes a saga. Returns its calls and its result.
        fn saga(plan: Vec<PlannedStep>) -> (Vec<Call>, Result<(), Error>) => "/* steps: {plan:?} */ saga.execute().await";
        /// Executes a saga from `with_id`, or from `new` if there is no ID, and returns its events.
        fn saga_events(id: Option<String>, plan: Vec<PlannedStep>) -> Vec<Event> => {
            show_saga_events(id.as_deref(), plan)
        };
        /// Executes a saga and rebuilds its state from its own store.
        fn saga_state(plan: Vec<PlannedStep>) -> State => "/* steps: {plan:?} */ saga.execute().await; saga.events().rebuild_state(\"saga\")";
        /// Appends events to a store and reads them back.
        fn store(events: Vec<Event>) -> Vec<Event> => "for event in {events:?} {{ store.append(event); }} store.events()";
        /// Appends events to a store and rebuilds a state, both halfway and at the end.
        fn rebuild(id: String, events: Vec<Event>) -> State => "for event in {events:?} {{ store.append(event); }} store.rebuild_state({id:?}) /* also called halfway */";
        /// Applies events to a new state.
        fn fold(id: String, events: Vec<Event>) -> State => "let mut state = SagaState::new({id:?}); for event in {events:?} {{ state.apply(&event); }} state";
    }
}

impl fmt::Debug for Received {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "p{} gets {:?}({:?}) at {} ms",
            self.by, self.message, self.txn, self.at_ms
        )?;
        f.write_str(if self.is_unlogged { " (not in the log)" } else { "" })
    }
}

impl fmt::Debug for PlannedStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}: {:?}", name("step", self.step), self.action)?;
        if self.compensation != Outcome::Ok {
            write!(f, " (compensation: {:?})", self.compensation)?;
        }
        Ok(())
    }
}

impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}({:?}, {:?})", self.kind, self.saga_id, self.step)
    }
}

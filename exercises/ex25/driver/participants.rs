//! Scripted participants, which record the requests that they receive.

use ex25::{ParticipantRequest, ParticipantVote};
use ex25_protocol::{Behavior, Id, Message, Phase, Received, Scenario, name};
use runner::trace;
use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::time::{Instant, sleep};

/// The coordinator's name in traces.
pub(super) const COORDINATOR: &str = "coordinator";

/// Returns the phases in a log.
pub(super) type ReadLog = Box<dyn Fn() -> Vec<Phase>>;

thread_local! {
    /// The watched log. The participants' tasks cannot own it, because it need not be `Send`.
    static WATCHED_LOG: RefCell<Option<ReadLog>> = const { RefCell::new(None) };
}

/// Makes the participants look up each decision in a log when the decision arrives.
pub(super) fn watch_log(read_log: ReadLog) {
    // A missing part of the API must fail the step, rather than go unnoticed in a task.
    read_log();
    WATCHED_LOG.set(Some(read_log));
}

pub(super) fn stop_watching_log() {
    drop(WATCHED_LOG.take());
}

/// Returns the phases in the watched log, or `None` if no log is watched.
fn read_watched_log() -> Option<Vec<Phase>> {
    WATCHED_LOG.with_borrow(|watched| {
        let read_log = watched.as_ref()?;
        Some(read_log())
    })
}

/// The state shared by the participants of a group.
pub(super) struct Shared {
    pub(super) scenario: Scenario,
    /// The index in the scenario of each transaction ID.
    indices: HashMap<String, usize>,
    start: Instant,
    received: Mutex<Vec<Received>>,
    request_arrived: Notify,
}

impl Shared {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let mut indices = HashMap::new();
        for index in 0..scenario.transactions.len() {
            indices.insert(name("txn", index as Id), index);
        }

        Self {
            scenario: scenario.clone(),
            indices,
            start: Instant::now(),
            received: Mutex::default(),
            request_arrived: Notify::new(),
        }
    }

    /// Locks the list of requests, which are in order of arrival.
    pub(super) fn received(&self) -> MutexGuard<'_, Vec<Received>> {
        self.received.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the virtual time since the group was spawned.
    pub(super) fn elapsed_ms(&self) -> u64 {
        self.start.elapsed().as_millis() as u64
    }

    /// Returns the index of a transaction in the scenario. An unknown ID counts as the first.
    pub(super) fn index_of(&self, txn: &str) -> usize {
        self.indices.get(txn).copied().unwrap_or(0)
    }

    /// Records that `participant` has received `message`, and whether the watched log lacks the
    /// decision that `message` announces.
    fn record(&self, participant: usize, message: Message, txn: String) {
        let log = read_watched_log();
        trace_request(participant, message, &txn, log.as_deref());

        let is_unlogged = match (log, message) {
            (Some(log), Message::Commit) => !log.contains(&Phase::Commit),
            (Some(log), Message::Abort) => !log.contains(&Phase::Abort),
            _ => false,
        };
        self.received().push(Received {
            by: participant,
            message,
            txn,
            at_ms: self.elapsed_ms(),
            is_unlogged,
        });
        self.request_arrived.notify_waiters();
    }

    /// Waits until `count` requests have arrived.
    pub(super) async fn wait_for_requests(&self, count: usize) {
        loop {
            // Created before the test, so that no arrival in between is missed.
            let next_arrival = self.request_arrived.notified();
            if self.received().len() >= count {
                return;
            }
            next_arrival.await;
        }
    }
}

/// Draws a request in the diagram, with the watched `log` and the participant's new state.
fn trace_request(participant: usize, message: Message, txn: &str, log: Option<&[Phase]>) {
    if let Some(log) = log {
        trace::state(COORDINATOR, format_args!("log {log:?}"));
    }
    trace::message(
        COORDINATOR,
        format_args!("p{participant}"),
        format_args!("{message:?} {txn}"),
    );

    let state = match message {
        Message::Prepare | Message::CanCommit => "voting",
        Message::PreCommit => "pre-committed",
        Message::Commit => "committed",
        Message::Abort => "aborted",
    };
    trace::state(format_args!("p{participant}"), state);
}

/// The reply channel of a request.
enum Reply {
    Vote(oneshot::Sender<ParticipantVote>),
    Ack(oneshot::Sender<()>),
}

impl Reply {
    /// Sends an acknowledgement, or the vote of `behavior`. Returns the name of the reply, and
    /// whether the coordinator was still waiting for the reply.
    fn send(self, behavior: Behavior) -> (&'static str, bool) {
        let (label, vote) = match behavior {
            Behavior::No | Behavior::NoAfterMs(_) => ("VoteAbort", ParticipantVote::VoteAbort),
            Behavior::VotesTimeout => ("Timeout", ParticipantVote::Timeout),
            _ => ("VoteCommit", ParticipantVote::VoteCommit),
        };
        match self {
            Self::Vote(reply) => (label, reply.send(vote).is_ok()),
            Self::Ack(reply) => ("Ack", reply.send(()).is_ok()),
        }
    }

    /// Sends the reply of `participant`, and draws the reply as delivered or lost.
    fn send_traced(self, participant: usize, behavior: Behavior) {
        let (label, is_awaited) = self.send(behavior);

        let message_id = trace::send(format_args!("p{participant}"), COORDINATOR, label);
        if is_awaited {
            trace::deliver(message_id);
        } else {
            trace::lose(message_id);
        }
    }
}

/// Splits `request` into its kind, its transaction's ID and its reply channel.
fn split(request: ParticipantRequest) -> (Message, String, Reply) {
    match request {
        ParticipantRequest::Prepare { txn, reply } => (Message::Prepare, txn, Reply::Vote(reply)),
        ParticipantRequest::CanCommit { txn, reply } => (Message::CanCommit, txn, Reply::Vote(reply)),
        ParticipantRequest::PreCommit { txn, reply } => (Message::PreCommit, txn, Reply::Ack(reply)),
        ParticipantRequest::Commit { txn, reply } => (Message::Commit, txn, Reply::Ack(reply)),
        ParticipantRequest::Abort { txn, reply } => (Message::Abort, txn, Reply::Ack(reply)),
    }
}

/// Answers `request` with a vote to commit or an acknowledgement, and returns the kind of request.
pub(super) fn accept(request: ParticipantRequest) -> Message {
    let (message, _, reply) = split(request);
    reply.send(Behavior::Yes);
    message
}

/// Runs the participant with the index `participant`: records each request, and replies as the
/// scenario says. A delayed reply has its own task, so that requests are recorded on arrival.
pub(super) async fn serve(
    participant: usize,
    mut requests: mpsc::UnboundedReceiver<ParticipantRequest>,
    shared: Arc<Shared>,
) {
    let name = format!("p{participant}");
    // Dropping these channels would tell the coordinator of a failure.
    let mut unanswered = Vec::new();

    while let Some(request) = requests.recv().await {
        let (message, txn, reply) = split(request);
        let behaviors = &shared.scenario.transactions[shared.index_of(&txn)];
        let behavior = behaviors.get(participant).copied().unwrap_or(Behavior::Yes);
        shared.record(participant, message, txn);

        match (&reply, behavior) {
            (_, Behavior::DropsReply | Behavior::Gone) => trace::local(&name, "drops the reply"),
            (_, Behavior::Silent) | (Reply::Ack(_), Behavior::YesNeverAcks) => {
                trace::local(&name, "does not reply");
                unanswered.push(reply);
            }
            (Reply::Vote(_), Behavior::YesAfterMs(delay) | Behavior::NoAfterMs(delay))
            | (Reply::Ack(_), Behavior::YesAcksAfterMs(delay)) => {
                runner::task::spawn(async move {
                    sleep(Duration::from_millis(delay)).await;
                    reply.send_traced(participant, behavior);
                });
            }
            (Reply::Vote(_), Behavior::YesOnceAllAsked) => {
                let shared = Arc::clone(&shared);
                let group_size = behaviors.len();
                runner::task::spawn(async move {
                    shared.wait_for_requests(group_size).await;
                    reply.send_traced(participant, behavior);
                });
            }
            _ => reply.send_traced(participant, behavior),
        }

        if behavior == Behavior::YesThenGone {
            trace::crash(name);
            return;
        }
    }
}

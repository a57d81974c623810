//! Scripted participants, which record their messages.

use ex25::{Participant, ParticipantHandle, ParticipantVote, Reply, Transaction, TwoPCError};
use ex25_protocol::{Ack, Answer, Behavior, Message, Messages, Request, Scenario, Vote};
use runner::trace;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The virtual time that a coordinator gets for a call, and then again for background work, besides
/// [`PATIENCE_IN_TIMEOUTS`] and [`PATIENCE_PER_PARTICIPANT`].
const PATIENCE: Duration = Duration::from_secs(3 * 3600);
/// The further time that a coordinator gets, in multiples of its timeout.
const PATIENCE_IN_TIMEOUTS: u32 = 10;
/// The further time for each participant, since a coordinator may pause after each failure in turn.
const PATIENCE_PER_PARTICIPANT: Duration = Duration::from_secs(3600);
/// The time without a message that ends a transaction in which nobody waits, besides
/// [`SILENCE_IN_TIMEOUTS`] and the delay of the slowest vote.
const SILENCE: Duration = Duration::from_secs(10);
/// The further time without a message, in multiples of the timeout. A late reply takes three.
const SILENCE_IN_TIMEOUTS: u32 = 4;

/// The participants of a coordinator. Clones share their state.
#[derive(Clone)]
pub(super) struct Group {
    pub(super) timeout: Duration,
    size: usize,
    current: Arc<Mutex<CurrentTransaction>>,
}

#[derive(Default)]
struct CurrentTransaction {
    behaviors: Vec<Behavior>,
    messages: Messages,
    /// The requests that each participant has received.
    requests: Vec<Vec<Request>>,
    /// The participants that may still expect a decision.
    waiting: BTreeSet<usize>,
}

impl Group {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            timeout: Duration::from_millis(scenario.timeout_ms),
            size: scenario.transactions.first().map_or(0, Vec::len),
            current: Arc::default(),
        }
    }

    pub(super) fn handles(&self) -> Vec<ParticipantHandle> {
        let mut handles: Vec<ParticipantHandle> = Vec::new();
        for index in 0..self.size {
            let group = self.clone();
            handles.push(Arc::new(Member { index, group }));
        }
        handles
    }

    /// Runs one transaction, and returns its messages.
    pub(super) async fn observe<T, E>(
        &self,
        mut behaviors: Vec<Behavior>,
        transaction: impl Future<Output = Result<T, E>>,
    ) -> Messages {
        behaviors.resize(self.size, Behavior::AGREES);
        let slowest_vote_ms = behaviors.iter().map(|behavior| behavior.after_ms).max().unwrap_or(0);
        let silence = SILENCE + self.timeout * SILENCE_IN_TIMEOUTS + Duration::from_millis(slowest_vote_ms);
        *self.current() = CurrentTransaction {
            behaviors,
            messages: Vec::new(),
            requests: vec![Vec::new(); self.size],
            waiting: BTreeSet::new(),
        };
        let patience = PATIENCE + self.timeout * PATIENCE_IN_TIMEOUTS + PATIENCE_PER_PARTICIPANT * self.size as u32;

        trace::local("coordinator", "execute()");
        match tokio::time::timeout(patience, transaction).await {
            Ok(Ok(_)) => {}
            Ok(Err(_)) => self.current().messages.push(Message::ReturnsError),
            Err(_) => self.current().messages.push(Message::NoReturn),
        }
        self.await_background_work(silence, patience).await;
        std::mem::take(&mut self.current().messages)
    }

    /// Lets time pass until nobody waits and a `silence` follows, or until `patience` ends. Idle hours
    /// would cost a coordinator with a periodic task its CPU time.
    async fn await_background_work(&self, silence: Duration, patience: Duration) {
        let deadline = Instant::now() + patience;
        let mut pause = silence;
        while Instant::now() < deadline {
            let earlier = self.current().messages.len();
            sleep(pause).await;

            let current = self.current();
            if current.messages.len() == earlier {
                if current.waiting.is_empty() {
                    return;
                }
                pause *= 2;
            }
        }
    }

    pub(super) fn record_crash(&self) {
        self.current().messages.push(Message::Crash);
    }

    fn current(&self) -> MutexGuard<'_, CurrentTransaction> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One participant of a group.
#[derive(Clone)]
struct Member {
    index: usize,
    group: Group,
}

impl Member {
    /// Records a request. Returns the member's behaviour, and how often the request came before.
    fn receive(&self, request: Request) -> (Behavior, usize) {
        trace::message(
            "coordinator",
            format_args!("p{}", self.index),
            format_args!("{request:?}"),
        );

        let mut current = self.group.current();
        let repeats = current.requests[self.index]
            .iter()
            .filter(|sent| **sent == request)
            .count();
        current.requests[self.index].push(request);
        current.waiting.insert(self.index);
        current.messages.push(Message::To(self.index, request));
        (current.behaviors[self.index], repeats)
    }

    fn record_answer(&self, request: Request, answer: Answer) {
        trace::message(
            format_args!("p{}", self.index),
            "coordinator",
            format_args!("{answer:?}"),
        );

        let mut current = self.group.current();
        current.messages.push(Message::From(self.index, request, answer));
        let is_done = match answer {
            Answer::Ack => request != Request::PreCommit,
            Answer::Vote(vote) => vote != Vote::Yes && current.requests[self.index].last() == Some(&request),
            Answer::Error | Answer::TimeoutError => false,
        };
        if is_done {
            current.waiting.remove(&self.index);
        }
    }

    async fn vote(self, request: Request) -> Result<ParticipantVote, TwoPCError> {
        let (behavior, repeats) = self.receive(request);
        sleep(Duration::from_millis(behavior.after_ms)).await;

        // The paused clock must advance for a coordinator that asks again until its timeout.
        let is_retry = repeats > 0 && behavior.vote != Vote::Yes;
        if is_retry {
            sleep(self.group.timeout / 20).await;
        }

        let answer = match behavior.vote {
            Vote::Yes => Ok(ParticipantVote::VoteCommit),
            Vote::No => Ok(ParticipantVote::VoteAbort),
            Vote::VotesTimeout => Ok(ParticipantVote::Timeout),
            Vote::Fails => Err(TwoPCError::ParticipantFailed),
            Vote::TimesOut => Err(TwoPCError::Timeout),
            Vote::Silent => std::future::pending().await,
        };
        self.record_answer(request, Answer::Vote(behavior.vote));
        answer
    }

    async fn acknowledge(self, request: Request) -> Result<(), TwoPCError> {
        let (behavior, repeats) = self.receive(request);
        let ack = match request {
            Request::PreCommit => behavior.pre_commit,
            _ => behavior.decision,
        };

        match ack {
            Ack::Fails(times) if repeats < usize::from(times) => {
                self.record_answer(request, Answer::Error);
                return Err(TwoPCError::ParticipantFailed);
            }
            Ack::TimesOut(times) if repeats < usize::from(times) => {
                self.record_answer(request, Answer::TimeoutError);
                return Err(TwoPCError::Timeout);
            }
            Ack::Instant => {}
            Ack::Slow => sleep(self.group.timeout / 3).await,
            Ack::Late(times) if repeats < usize::from(times) => sleep(self.group.timeout * 3).await,
            _ => sleep(self.group.timeout / 20).await,
        }
        self.record_answer(request, Answer::Ack);
        Ok(())
    }
}

impl Participant for Member {
    fn prepare(&self, _: &dyn Transaction) -> Reply<ParticipantVote> {
        Box::pin(self.clone().vote(Request::Prepare))
    }

    fn can_commit(&self, _: &dyn Transaction) -> Reply<ParticipantVote> {
        Box::pin(self.clone().vote(Request::CanCommit))
    }

    fn pre_commit(&self) -> Reply<()> {
        Box::pin(self.clone().acknowledge(Request::PreCommit))
    }

    fn commit(&self) -> Reply<()> {
        Box::pin(self.clone().acknowledge(Request::Commit))
    }

    fn abort(&self) -> Reply<()> {
        Box::pin(self.clone().acknowledge(Request::Abort))
    }
}

//! The rules of atomic commitment, on the messages of one transaction.

use std::collections::{BTreeMap, BTreeSet};

use ex25_protocol::Request::{Abort, CanCommit, Commit, PreCommit, Prepare};
use ex25_protocol::{Ack, Answer, Behavior, Message, Request, Response, Step, Vote};
use judge::Violation;

use crate::judge::Case;
use crate::judge::scenarios::{MAX_GROUP, PROMPT_MS};

/// The most messages of a transaction that a violation lists in full.
const MAX_LISTED_MESSAGES: usize = 8;

/// An expectation that a transaction does not meet.
pub struct Unmet {
    /// The participant whose messages show the fault.
    participant: usize,
    expected: String,
}

fn unmet(participant: usize, expected: impl Into<String>) -> Result<(), Unmet> {
    Err(Unmet {
        participant,
        expected: expected.into(),
    })
}

/// A rule on one transaction.
pub type Rule = fn(&Execution<'_>) -> Result<(), Unmet>;

/// One transaction and its messages.
pub struct Execution<'a> {
    timeout_ms: u64,
    behaviors: &'a [Behavior],
    messages: &'a [Message],
    /// Whether the coordinator has repeated an earlier decision to a participant that fails.
    has_failed_repeat: bool,
}

impl Execution<'_> {
    /// Returns the messages before the first `request`, or `None` if that request is never sent.
    fn before(&self, request: Request) -> Option<&[Message]> {
        let is_request = |message: &Message| matches!(message, Message::To(_, sent) if *sent == request);
        let position = self.messages.iter().position(is_request)?;
        Some(&self.messages[..position])
    }

    fn sends(&self, request: Request) -> bool {
        self.before(request).is_some()
    }

    fn sends_to(&self, participant: usize, request: Request) -> bool {
        self.messages.contains(&Message::To(participant, request))
    }

    /// Returns whether nothing goes wrong before the decision, so that no design may abort.
    fn must_commit(&self) -> bool {
        let prompt_ms = PROMPT_MS.min(self.timeout_ms / 20);
        let agrees = |behavior: &Behavior| {
            let fails_pre_commit = !behavior.pre_commit.is_in_time() && self.sends(PreCommit);
            behavior.vote == Vote::Yes && behavior.after_ms <= prompt_ms && !fails_pre_commit
        };

        let takes_time = |behavior: &&Behavior| behavior.after_ms > 0 || behavior.pre_commit != Ack::Instant;
        let fits_into_timeout = self.behaviors.iter().filter(takes_time).count() <= MAX_GROUP;
        fits_into_timeout && !self.has_failed_repeat && self.behaviors.iter().all(agrees)
    }
}

fn has_answered(messages: &[Message], participant: usize, request: Request) -> bool {
    let is_answer =
        |message: &Message| matches!(*message, Message::From(from, to, _) if from == participant && to == request);
    messages.iter().any(is_answer)
}

/// Lists `messages`. A long list keeps only the messages of `participant`, the first request of
/// each kind, refusals and errors.
fn list_messages(messages: &[Message], participant: usize) -> String {
    let mut parts: Vec<String> = Vec::new();
    let mut requests = Vec::new();
    for message in messages {
        let is_relevant = match *message {
            Message::To(_, request) if !requests.contains(&request) => {
                requests.push(request);
                true
            }
            Message::To(index, _) | Message::From(index, _, Answer::Ack | Answer::Vote(Vote::Yes)) => {
                index == participant
            }
            _ => true,
        };

        if is_relevant || messages.len() <= MAX_LISTED_MESSAGES {
            parts.push(format!("{message:?}"));
        } else if parts.last().map(String::as_str) != Some("..") {
            parts.push("..".to_owned());
        }
    }
    format!("[{}]", parts.join(", "))
}

/// The decisions of earlier transactions that a coordinator may repeat.
#[derive(Default)]
struct Decisions {
    /// The last decision that each participant has received.
    received: BTreeMap<usize, Request>,
    /// The outcome of the last transaction that asked for a vote. A recovery repeats it to all, also
    /// to a participant that needed no `abort` at first.
    outcome: Option<Request>,
}

impl Decisions {
    /// Records the decisions among the `messages` of a transaction.
    fn record(&mut self, messages: &[Message]) {
        for &message in messages {
            match message {
                // A transaction counts as aborted until it commits, even if nobody gets `abort`.
                Message::To(_, Prepare | CanCommit) => self.outcome = Some(Abort),
                Message::To(to, decision @ (Commit | Abort)) => {
                    self.received.insert(to, decision);
                }
                _ => {}
            }
        }

        let commits = messages.iter().any(|message| matches!(message, Message::To(_, Commit)));
        if commits {
            self.outcome = Some(Commit);
        }
    }

    /// Returns whether `request` to `participant` repeats an earlier decision.
    fn is_repeat(&self, participant: usize, request: Request) -> bool {
        self.outcome == Some(request) || self.received.get(&participant) == Some(&request)
    }
}

/// Returns the messages of a transaction, and whether a repeat has failed. A coordinator may repeat an
/// earlier decision to a participant until it asks that participant for a vote, and may give up the
/// transaction if a repeat fails.
fn without_repeats(last_decisions: &Decisions, behaviors: &[Behavior], messages: &[Message]) -> (Vec<Message>, bool) {
    let mut asked = BTreeSet::new();
    let mut has_failed_repeat = false;

    let mut own_messages = Vec::new();
    for &message in messages {
        match message {
            Message::To(to, Prepare | CanCommit) => {
                asked.insert(to);
            }
            Message::To(to, request) if !asked.contains(&to) && last_decisions.is_repeat(to, request) => {
                has_failed_repeat |= !behaviors[to].decision.is_in_time();
                continue;
            }
            _ => {}
        }
        own_messages.push(message);
    }

    // With neither a vote nor a reason to give up, the decisions are those of this transaction.
    if asked.is_empty() && !has_failed_repeat {
        return (messages.to_vec(), false);
    }
    (own_messages, has_failed_repeat)
}

/// Checks `rule` on each transaction of a script.
pub fn check_executions(case: &Case<'_>, rule: Rule) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (scenario, runs) = match (step, response) {
            (Step::two_phases { scenario }, Response::two_phases(runs))
            | (Step::three_phases { scenario }, Response::three_phases(runs))
            | (Step::recover { scenario, .. }, Response::recover(runs)) => (scenario, runs),
            _ => continue,
        };

        let mut last_decisions = Decisions::default();
        for (index, (behaviors, messages)) in scenario.transactions.iter().zip(runs).enumerate() {
            let (messages, has_failed_repeat) = without_repeats(&last_decisions, behaviors, messages);
            last_decisions.record(&messages);

            let execution = Execution {
                timeout_ms: scenario.timeout_ms,
                behaviors,
                messages: &messages,
                has_failed_repeat,
            };
            if let Err(Unmet {
                participant,
                mut expected,
            }) = rule(&execution)
            {
                if runs.len() > 1 {
                    expected = format!("in transaction {}, {expected}", index + 1);
                }
                return Err(Violation::new(at, expected, list_messages(&messages, participant)));
            }
        }
    }
    Ok(())
}

/// Checks that there is only one decision, and that all have voted for a commit beforehand.
pub fn commit_is_unanimous(txn: &Execution<'_>) -> Result<(), Unmet> {
    if txn.sends(Commit) && txn.sends(Abort) {
        return unmet(0, "commit() or abort(), but not both");
    }
    all_agree_before(txn, Commit)
}

/// Checks that all have voted for a commit before the first `PreCommit`.
pub fn pre_commit_is_unanimous(txn: &Execution<'_>) -> Result<(), Unmet> {
    all_agree_before(txn, PreCommit)
}

fn all_agree_before(txn: &Execution<'_>, request: Request) -> Result<(), Unmet> {
    let Some(earlier) = txn.before(request) else {
        return Ok(());
    };

    for (index, behavior) in txn.behaviors.iter().enumerate() {
        let has_voted = has_answered(earlier, index, Prepare) || has_answered(earlier, index, CanCommit);
        let has_agreed = behavior.vote == Vote::Yes && has_voted;
        if !has_agreed {
            return unmet(index, format!("no {request:?} without a VoteCommit from p{index}"));
        }
    }
    Ok(())
}

/// Checks that, without a commit, no participant that was asked and agrees is left waiting.
pub fn abort_reaches_all(txn: &Execution<'_>) -> Result<(), Unmet> {
    if txn.sends(Commit) {
        return Ok(());
    }

    for (index, behavior) in txn.behaviors.iter().enumerate() {
        let is_asked = txn.sends_to(index, Prepare) || txn.sends_to(index, CanCommit);
        let is_prepared = behavior.vote == Vote::Yes && is_asked;
        if is_prepared && !txn.sends_to(index, Abort) {
            return unmet(index, format!("a call of p{index}.abort(), since nobody gets commit()"));
        }
    }
    Ok(())
}

/// Checks that a commit, whether it has begun or is due, is sent to every participant.
pub fn commit_reaches_all(txn: &Execution<'_>) -> Result<(), Unmet> {
    if txn.must_commit() {
        return all_receive_commit(txn);
    }
    begun_commit_reaches_all(txn)
}

/// Checks that a commit is sent to all participants or to none.
pub fn begun_commit_reaches_all(txn: &Execution<'_>) -> Result<(), Unmet> {
    if txn.sends(Commit) {
        return all_receive_commit(txn);
    }
    Ok(())
}

/// Checks that a prepared participant on which the decision has only failed before a crash is sent
/// the decision afterwards.
pub fn recovery_repeats_the_decision(txn: &Execution<'_>) -> Result<(), Unmet> {
    let Some(crash) = txn.messages.iter().position(|message| *message == Message::Crash) else {
        return Ok(());
    };
    let (before, after) = txn.messages.split_at(crash);

    for (index, behavior) in txn.behaviors.iter().enumerate() {
        let Ack::Fails(failures) = behavior.decision else {
            continue;
        };
        let is_decision = |message: &Message| matches!(message, Message::To(to, Commit | Abort) if *to == index);
        let attempts = before.iter().filter(|message| is_decision(message)).count();

        let has_missed_it = behavior.vote == Vote::Yes && (1..=usize::from(failures)).contains(&attempts);
        if has_missed_it && !after.iter().any(is_decision) {
            return unmet(index, format!("recover() sends the decision to p{index} again"));
        }
    }
    Ok(())
}

fn all_receive_commit(txn: &Execution<'_>) -> Result<(), Unmet> {
    match (0..txn.behaviors.len()).find(|&index| !txn.sends_to(index, Commit)) {
        Some(index) => unmet(index, format!("a call of p{index}.commit()")),
        None => Ok(()),
    }
}

/// Checks that `PreCommit` is sent to all before any `Commit`, and is acknowledged if nothing fails.
pub fn pre_commit_comes_first(txn: &Execution<'_>) -> Result<(), Unmet> {
    let Some(earlier) = txn.before(Commit) else {
        return Ok(());
    };

    for index in 0..txn.behaviors.len() {
        if !earlier.contains(&Message::To(index, PreCommit)) {
            return unmet(index, format!("p{index}.pre_commit() before any commit()"));
        }
        if txn.must_commit() && !has_answered(earlier, index, PreCommit) {
            return unmet(index, format!("no commit() before p{index} has answered pre_commit()"));
        }
    }
    Ok(())
}

/// Checks that the second of two votes counts if clearly in time, and not if clearly late.
pub fn respects_the_timeout(txn: &Execution<'_>) -> Result<(), Unmet> {
    let [_, behavior] = txn.behaviors else { return Ok(()) };
    let percent_of_timeout = 100 * behavior.after_ms / txn.timeout_ms;

    if percent_of_timeout <= 80 {
        return all_receive_commit(txn);
    }
    if percent_of_timeout >= 120 && txn.sends(Commit) {
        return unmet(1, "no commit(), because the vote misses the timeout");
    }
    Ok(())
}

/// Checks that `execute` returns `Ok` if nothing fails.
pub fn success_returns_ok(txn: &Execution<'_>) -> Result<(), Unmet> {
    let is_reliable = |behavior: &Behavior| behavior.pre_commit.is_in_time() && behavior.decision.is_in_time();
    let nothing_fails = txn.must_commit() && txn.behaviors.iter().all(is_reliable);

    let returns_ok = !txn.messages.contains(&Message::ReturnsError) && !txn.messages.contains(&Message::NoReturn);
    if nothing_fails && !returns_ok {
        return unmet(0, "Ok(()), because nothing fails");
    }
    Ok(())
}

/// Checks that no vote counts after the timeout, and that the only slow vote counts before it.
pub fn counts_votes_until_the_deadline(txn: &Execution<'_>) -> Result<(), Unmet> {
    if let Some(index) = txn
        .behaviors
        .iter()
        .position(|behavior| behavior.after_ms > txn.timeout_ms)
    {
        if txn.sends(Commit) {
            return unmet(index, "no commit(), because the vote misses the timeout");
        }
        return Ok(());
    }

    let slow_votes = txn.behaviors.iter().filter(|behavior| behavior.after_ms > 0).count();
    let is_unanimous = txn.behaviors.iter().all(|behavior| behavior.vote == Vote::Yes);
    if slow_votes == 1 && is_unanimous && !txn.has_failed_repeat {
        return all_receive_commit(txn);
    }
    Ok(())
}

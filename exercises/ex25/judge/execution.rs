//! The rules of atomic commitment, on the messages of one transaction.

use ex25_protocol::Request::{Abort, Commit, PreCommit};
use ex25_protocol::{Ack, Behavior, Message, Request, Response, Step, Vote};
use judge::Violation;

use crate::judge::Case;
use crate::judge::scenarios::{MAX_GROUP, MIN_TIMEOUT_MS, PROMPT_MS};

/// A rule. The error says what was expected.
pub type Rule = fn(&Execution<'_>) -> Result<(), String>;

/// One transaction and its messages.
pub struct Execution<'a> {
    timeout_ms: u64,
    behaviors: &'a [Behavior],
    messages: &'a [Message],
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
        let agrees = |behavior: &Behavior| {
            let fails_pre_commit = behavior.pre_commit != Ack::Prompt && self.sends(PreCommit);
            behavior.vote == Vote::Yes && behavior.after_ms <= PROMPT_MS && !fails_pre_commit
        };
        self.behaviors.len() <= MAX_GROUP && self.behaviors.iter().all(agrees)
    }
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

        for (index, (behaviors, messages)) in scenario.transactions.iter().zip(runs).enumerate() {
            // Shrinking can make a scenario invalid.
            let timeout_ms = scenario.timeout_ms;
            if timeout_ms < MIN_TIMEOUT_MS || behaviors.len() != scenario.transactions[0].len() {
                break;
            }

            let execution = Execution {
                timeout_ms,
                behaviors,
                messages,
            };
            if let Err(expected) = rule(&execution) {
                let expected = format!("in transaction {index}, {expected}");
                return Err(Violation::new(at, expected, format!("{messages:?}")));
            }
        }
    }
    Ok(())
}

/// Checks that there is only one decision, and that all have voted for a commit beforehand.
pub fn commit_is_unanimous(txn: &Execution<'_>) -> Result<(), String> {
    if txn.sends(Commit) && txn.sends(Abort) {
        return Err("either Commit or Abort, but not both".to_owned());
    }

    for request in [PreCommit, Commit] {
        let Some(earlier) = txn.before(request) else { continue };
        for (index, behavior) in txn.behaviors.iter().enumerate() {
            let has_agreed = behavior.vote == Vote::Yes && earlier.contains(&Message::From(index, Request::Vote));
            if !has_agreed {
                return Err(format!("no {request:?}, because p{index} has not voted to commit"));
            }
        }
    }
    Ok(())
}

/// Checks that, without a commit, no participant that was asked and agrees is left waiting.
pub fn abort_reaches_all(txn: &Execution<'_>) -> Result<(), String> {
    if txn.sends(Commit) {
        return Ok(());
    }

    for (index, behavior) in txn.behaviors.iter().enumerate() {
        let is_prepared = behavior.vote == Vote::Yes && txn.sends_to(index, Request::Vote);
        if is_prepared && !txn.sends_to(index, Abort) {
            return Err(format!("a decision for p{index}, which votes to commit"));
        }
    }
    Ok(())
}

/// Checks that a commit, whether it has begun or is due, is sent to every participant.
pub fn commit_reaches_all(txn: &Execution<'_>) -> Result<(), String> {
    if txn.must_commit() {
        return all_receive_commit(txn);
    }
    begun_commit_reaches_all(txn)
}

/// Checks that a commit is sent to all participants or to none.
pub fn begun_commit_reaches_all(txn: &Execution<'_>) -> Result<(), String> {
    if txn.sends(Commit) {
        return all_receive_commit(txn);
    }
    Ok(())
}

/// Checks that a prepared participant on which the decision has only failed before a crash is sent
/// the decision afterwards.
pub fn recovery_repeats_the_decision(txn: &Execution<'_>) -> Result<(), String> {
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
            return Err(format!(
                "the decision again for p{index}, which has not acknowledged it"
            ));
        }
    }
    Ok(())
}

fn all_receive_commit(txn: &Execution<'_>) -> Result<(), String> {
    match (0..txn.behaviors.len()).find(|&index| !txn.sends_to(index, Commit)) {
        Some(index) => Err(format!("Commit for p{index}")),
        None => Ok(()),
    }
}

/// Checks that `PreCommit` is sent to all before any `Commit`, and is acknowledged if nothing fails.
pub fn pre_commit_comes_first(txn: &Execution<'_>) -> Result<(), String> {
    let Some(earlier) = txn.before(Commit) else {
        return Ok(());
    };

    for index in 0..txn.behaviors.len() {
        if !earlier.contains(&Message::To(index, PreCommit)) {
            return Err(format!("PreCommit for p{index} before any Commit"));
        }
        if txn.must_commit() && !earlier.contains(&Message::From(index, PreCommit)) {
            return Err(format!("no Commit before p{index} has acknowledged PreCommit"));
        }
    }
    Ok(())
}

/// Checks that a single participant's vote counts if clearly in time, and not if clearly late.
pub fn respects_the_timeout(txn: &Execution<'_>) -> Result<(), String> {
    let [behavior] = txn.behaviors else { return Ok(()) };
    let percent_of_timeout = 100 * behavior.after_ms / txn.timeout_ms;

    if percent_of_timeout <= 80 {
        return all_receive_commit(txn);
    }
    if percent_of_timeout >= 120 && txn.sends(Commit) {
        return Err("no Commit, because the vote misses the timeout".to_owned());
    }
    Ok(())
}

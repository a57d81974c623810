//! Properties shared by two-phase and three-phase commit.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{CommitError, Message, Received, Response, Run, Scenario, Script, Step, name};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::check_steps;

/// The tolerance of a duration in milliseconds: a timer may be off by one at each end.
pub const TICKS: u64 = 2;

/// Returns whether a participant votes to commit in time.
pub fn agrees(behavior: Behavior, timeout: u64) -> bool {
    match behavior {
        YesAfterMs(delay) => delay < timeout,
        _ => matches!(
            behavior,
            Yes | YesOnceAllAsked | YesAcksAfterMs(_) | YesNeverAcks | YesThenGone
        ),
    }
}

/// A property of one transaction.
pub type Rule = fn(&Execution<'_>) -> Result<(), Violation>;

/// Checks `rule` on every transaction of the scenarios.
pub fn check(
    property: &mut PropertyRunner<Script>,
    step: fn(Scenario) -> Step,
    scenarios: Vec<Scenario>,
    rule: Rule,
) -> Verdict {
    check_steps(property, scenarios.into_iter().map(step), |case| {
        check_executions(case, |txn| {
            txn.check_asked()?;
            rule(txn)
        })
    })
}

/// Checks `rule` on every transaction of a script.
pub fn check_executions(
    case: &Case<'_, Script>,
    rule: impl Fn(&Execution<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (
            Step::two_phases { scenario } | Step::three_phases { scenario },
            Response::two_phases(runs) | Response::three_phases(runs),
        ) = (step, response)
        else {
            continue;
        };
        if !is_specified(&scenario.transactions, scenario.timeout) {
            continue;
        }
        for ((behaviors, run), txn) in scenario.transactions.iter().zip(runs).zip(0..) {
            let execution = Execution {
                at,
                txn: name("txn", txn),
                timeout: scenario.timeout,
                behaviors,
                run,
            };
            rule(&execution)?;
        }
    }
    Ok(())
}

/// Rejects scenarios that only shrinking produces: empty or changing groups, and votes at the very
/// moment of the timeout.
pub fn is_specified(transactions: &[Vec<Behavior>], timeout: u64) -> bool {
    let is_clear = |behavior: &Behavior| match behavior {
        YesAfterMs(delay) | NoAfterMs(delay) => delay.abs_diff(timeout) > TICKS,
        _ => timeout > TICKS,
    };
    let stays_gone = |(before, after): (&Behavior, &Behavior)| !matches!(before, Gone | YesThenGone) || *after == Gone;
    transactions
        .iter()
        .all(|group| !group.is_empty() && group.iter().all(is_clear))
        && transactions
            .windows(2)
            .all(|pair| pair[0].len() == pair[1].len() && pair[0].iter().zip(&pair[1]).all(stays_gone))
}

/// One transaction of a scenario, with its observed effects.
pub struct Execution<'a> {
    at: usize,
    txn: String,
    pub timeout: u64,
    pub behaviors: &'a [Behavior],
    pub run: &'a Run,
}

impl Execution<'_> {
    pub fn violation(&self, expected: impl std::fmt::Display, actual: impl std::fmt::Display) -> Violation {
        Violation::new(self.at, format!("in {:?}, {expected}", self.txn), actual)
    }

    /// Returns the first participant that does not vote to commit in time.
    pub fn first_refuser(&self) -> Option<usize> {
        self.behaviors
            .iter()
            .position(|behavior| !agrees(*behavior, self.timeout))
    }

    pub fn first(&self, message: Message) -> Option<&Received> {
        self.run.received.iter().find(|request| request.message == message)
    }

    /// Returns the messages that each participant received.
    pub fn inboxes(&self) -> Vec<Vec<Message>> {
        let mut inboxes = vec![Vec::new(); self.behaviors.len()];
        for request in &self.run.received {
            inboxes[request.by].push(request.message);
        }
        inboxes
    }

    /// Checks that some participant is contacted.
    fn check_asked(&self) -> Result<(), Violation> {
        if self.run.received.is_empty() && !self.behaviors.contains(&Gone) {
            let violation = self.violation("a request to vote", "no participant receives anything");
            return Err(violation.rule("`execute` asks the participants to vote, with the transaction's ID."));
        }
        Ok(())
    }

    /// Checks that the requests do not contain both decisions.
    pub fn check_agreement(&self) -> Result<(), Violation> {
        match (self.first(Message::Commit), self.first(Message::Abort)) {
            (Some(commit), Some(abort)) => {
                Err(self.violation("only Commit or only Abort", format!("{commit:?}, and {abort:?}")))
            }
            _ => Ok(()),
        }
    }

    /// Checks that the result is `Ok` exactly if all voted to commit.
    pub fn check_result(&self) -> Result<(), Violation> {
        match (self.first_refuser(), self.run.result) {
            (None, Err(error)) => {
                Err(self.violation("Ok(()), because all vote to commit in time", format!("Err({error:?})")))
            }
            (Some(index), Ok(())) => Err(self.violation(
                format!("an error, because p{index} does not vote to commit in time"),
                "Ok(())",
            )),
            _ => Ok(()),
        }
    }

    /// Checks the result, and that an error names one of the causes present.
    pub fn check_cause(&self) -> Result<(), Violation> {
        self.check_result()?;
        let causes = |error, behavior: Behavior| match behavior {
            // The statement does not name the error for this vote.
            VotesTimeout => error != CommitError::ParticipantFailed,
            NoAfterMs(delay) if delay > self.timeout => error == CommitError::Timeout,
            No | NoAfterMs(_) => error == CommitError::Aborted,
            DropsReply | Gone | YesThenGone => error == CommitError::ParticipantFailed,
            _ => !agrees(behavior, self.timeout) && error == CommitError::Timeout,
        };
        let mut allowed = vec![
            CommitError::Aborted,
            CommitError::Timeout,
            CommitError::ParticipantFailed,
        ];
        allowed.retain(|error| self.behaviors.iter().any(|behavior| causes(*error, *behavior)));
        match self.run.result {
            Err(error) if !allowed.contains(&error) => {
                let allowed: Vec<_> = allowed.iter().map(|error| format!("Err({error:?})")).collect();
                Err(self.violation(allowed.join(" or "), format!("Err({error:?})")))
            }
            _ => Ok(()),
        }
    }

    /// Checks the ID of each request.
    pub fn check_ids(&self) -> Result<(), Violation> {
        if let Some(stray) = self.run.received.iter().find(|request| request.txn != self.txn) {
            return Err(
                Violation::new(self.at, "the ID of an executed transaction", format!("{stray:?}"))
                    .rule("Requests carry the transaction's ID unchanged."),
            );
        }
        Ok(())
    }

    /// Checks the ID of each request, and that `PreCommit` and `Commit` need every vote.
    pub fn check_validity(&self) -> Result<(), Violation> {
        self.check_ids()?;
        match (
            self.first_refuser(),
            self.first(Message::PreCommit).or(self.first(Message::Commit)),
        ) {
            (Some(index), Some(request)) => Err(self.violation(
                format!(
                    "no {:?}, because p{index} does not vote to commit in time",
                    request.message
                ),
                format!("{request:?}"),
            )),
            _ => Ok(()),
        }
    }

    /// Checks that after a refusal, all that may have voted to commit receive `Abort`.
    pub fn check_abort_delivery(&self) -> Result<(), Violation> {
        self.first_refuser().map_or(Ok(()), |_| self.check_aborted())
    }

    /// Checks that all that may have voted to commit receive `Abort`.
    pub fn check_aborted(&self) -> Result<(), Violation> {
        for (index, inbox) in self.inboxes().iter().enumerate() {
            let is_exempt = matches!(
                self.behaviors[index],
                No | NoAfterMs(_) | VotesTimeout | DropsReply | Gone | YesThenGone
            );
            if !is_exempt && !inbox.is_empty() && !inbox.contains(&Message::Abort) {
                return Err(self.violation(
                    format!("p{index} receives Abort"),
                    format!("p{index} receives only {inbox:?}"),
                ));
            }
        }
        Ok(())
    }

    /// Checks that after a unanimous vote, all remaining participants receive `messages`.
    pub fn check_commit_delivery(&self, messages: &[Message]) -> Result<(), Violation> {
        if self.first_refuser().is_some() {
            return Ok(());
        }
        self.check_committed(messages)
    }

    /// Checks that all remaining participants receive `messages`.
    pub fn check_committed(&self, messages: &[Message]) -> Result<(), Violation> {
        for (index, inbox) in self.inboxes().iter().enumerate() {
            if self.behaviors[index] != YesThenGone && !messages.iter().all(|message| inbox.contains(message)) {
                return Err(self.violation(
                    format!("p{index} receives {messages:?}"),
                    format!("p{index} receives {inbox:?}"),
                ));
            }
        }
        Ok(())
    }

    /// Checks that the votes determine the result and the decision, which reaches all concerned.
    pub fn check_atomicity(&self) -> Result<(), Violation> {
        self.check_validity()?;
        self.check_agreement()?;
        self.check_result()?;
        self.check_abort_delivery()?;
        self.check_commit_delivery(&[Message::Commit])
    }

    /// Checks that no phase lasts longer than the timeout.
    pub fn check_durations(&self) -> Result<(), Violation> {
        let requests = [Message::PreCommit, Message::Commit, Message::Abort].map(|message| self.first(message));
        let mut times: Vec<u64> = requests.into_iter().flatten().map(|request| request.at_ms).collect();
        // After an early `Abort` to some participants, the voting phase may still run to its end.
        if self.first_refuser().is_some() && times.iter().all(|time| *time <= self.timeout) {
            times = vec![self.timeout];
        }
        let mut start = 0;
        for (end, phase) in times.into_iter().chain([self.run.took_ms]).zip(1..) {
            if end > start + self.timeout + TICKS {
                return Err(self.violation(
                    format!("phase {phase} ends by {} ms", start + self.timeout),
                    format!("it ends at {end} ms"),
                ));
            }
            start = end;
        }
        Ok(())
    }
}

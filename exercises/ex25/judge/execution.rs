//! One executed transaction, and the properties that two-phase and three-phase commit share.

use std::fmt::Display;

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{CommitError, Message, Received, Run};
use judge::Violation;

use crate::judge::behaviors::{agrees_in_time, may_await_the_decision};

/// The tolerance of a duration: a timer may be off by one millisecond at each end.
pub const TOLERANCE_MS: u64 = 2;

/// One transaction of a scenario, with its observed effects.
pub struct Execution<'a> {
    /// The index of the step in its script.
    pub at: usize,
    /// The transaction's ID.
    pub txn: String,
    /// The coordinator's timeout in milliseconds.
    pub timeout: u64,
    /// The behaviour of each participant.
    pub behaviors: &'a [Behavior],
    pub run: &'a Run,
}

impl Execution<'_> {
    /// Returns a violation that names this transaction.
    pub fn violation(&self, expected: impl Display, actual: impl Display) -> Violation {
        Violation::new(self.at, format!("in {:?}, {expected}", self.txn), actual)
    }

    /// Returns the index of the first participant that does not vote to commit in time.
    pub fn first_refuser(&self) -> Option<usize> {
        let refuses = |behavior: &Behavior| !agrees_in_time(*behavior, self.timeout);
        self.behaviors.iter().position(refuses)
    }

    /// Returns whether all participants vote to commit in time.
    pub fn is_unanimous(&self) -> bool {
        self.first_refuser().is_none()
    }

    /// Returns the first request of the kind `message` that any participant received.
    pub fn first_request(&self, message: Message) -> Option<&Received> {
        self.run.received.iter().find(|request| request.message == message)
    }

    /// Returns the first request that rules out an abort: a `PreCommit`, or else a `Commit`.
    pub fn point_of_no_return(&self) -> Option<&Received> {
        self.first_request(Message::PreCommit)
            .or(self.first_request(Message::Commit))
    }

    /// Returns the messages that each participant received, in order.
    pub fn inboxes(&self) -> Vec<Vec<Message>> {
        let mut inboxes = vec![Vec::new(); self.behaviors.len()];
        for request in &self.run.received {
            inboxes[request.by].push(request.message);
        }
        inboxes
    }

    /// Checks that some participant is contacted, unless a participant is gone from the start.
    pub fn check_contacted(&self) -> Result<(), Violation> {
        if self.run.received.is_empty() && !self.behaviors.contains(&Gone) {
            let violation = self.violation("a request to vote", "no participant receives anything");
            return Err(violation.rule("`execute` asks the participants to vote, with the transaction's ID."));
        }
        Ok(())
    }

    /// Checks that the requests do not contain both decisions.
    pub fn check_agreement(&self) -> Result<(), Violation> {
        if let Some(commit) = self.first_request(Message::Commit)
            && let Some(abort) = self.first_request(Message::Abort)
        {
            return Err(self.violation("only Commit or only Abort", format!("{commit:?}, and {abort:?}")));
        }
        Ok(())
    }

    /// Checks that the result is `Ok` exactly if all vote to commit in time.
    pub fn check_result(&self) -> Result<(), Violation> {
        match (self.first_refuser(), self.run.result) {
            (None, Err(error)) => {
                let expected = "Ok(()), because all vote to commit in time";
                Err(self.violation(expected, format!("Err({error:?})")))
            }
            (Some(refuser), Ok(())) => {
                let expected = format!("an error, because p{refuser} does not vote to commit in time");
                Err(self.violation(expected, "Ok(())"))
            }
            _ => Ok(()),
        }
    }

    /// Checks the result, and that an error is explained by the behaviour of some participant.
    pub fn check_cause(&self) -> Result<(), Violation> {
        self.check_result()?;
        let Err(actual) = self.run.result else {
            return Ok(());
        };

        let mut allowed = Vec::new();
        for error in [
            CommitError::Aborted,
            CommitError::Timeout,
            CommitError::ParticipantFailed,
        ] {
            if self.behaviors.iter().any(|behavior| self.can_cause(*behavior, error)) {
                allowed.push(error);
            }
        }
        if allowed.contains(&actual) {
            return Ok(());
        }

        let alternatives: Vec<String> = allowed.iter().map(|error| format!("Err({error:?})")).collect();
        Err(self.violation(alternatives.join(" or "), format!("Err({actual:?})")))
    }

    /// Returns whether a participant with this `behavior` justifies `error`.
    fn can_cause(&self, behavior: Behavior, error: CommitError) -> bool {
        match behavior {
            // The statement does not name the error for this vote.
            VotesTimeout => error != CommitError::ParticipantFailed,
            NoAfterMs(delay) if delay > self.timeout => error == CommitError::Timeout,
            No | NoAfterMs(_) => error == CommitError::Aborted,
            DropsReply | Gone | YesThenGone => error == CommitError::ParticipantFailed,
            _ => !agrees_in_time(behavior, self.timeout) && error == CommitError::Timeout,
        }
    }

    /// Checks that each request has the transaction's ID.
    pub fn check_ids(&self) -> Result<(), Violation> {
        for request in &self.run.received {
            if request.txn != self.txn {
                let violation = Violation::new(self.at, "the ID of an executed transaction", format!("{request:?}"));
                return Err(violation.rule("Requests carry the transaction's ID unchanged."));
            }
        }
        Ok(())
    }

    /// Checks the ID of each request, and that `PreCommit` and `Commit` are sent only if all vote
    /// to commit in time.
    pub fn check_validity(&self) -> Result<(), Violation> {
        self.check_ids()?;

        if let Some(refuser) = self.first_refuser()
            && let Some(request) = self.point_of_no_return()
        {
            let message = request.message;
            let expected = format!("no {message:?}, because p{refuser} does not vote to commit in time");
            return Err(self.violation(expected, format!("{request:?}")));
        }
        Ok(())
    }

    /// Checks that `Abort` reaches each participant that was contacted and may have promised.
    pub fn check_abort_reaches_all(&self) -> Result<(), Violation> {
        for (participant, inbox) in self.inboxes().iter().enumerate() {
            let may_wait = !inbox.is_empty() && may_await_the_decision(self.behaviors[participant]);
            if may_wait && !inbox.contains(&Message::Abort) {
                let expected = format!("p{participant} receives Abort");
                return Err(self.violation(expected, format!("p{participant} receives only {inbox:?}")));
            }
        }
        Ok(())
    }

    /// Checks that each of the `messages` reaches each participant that stays after its vote.
    pub fn check_all_receive(&self, messages: &[Message]) -> Result<(), Violation> {
        for (participant, inbox) in self.inboxes().iter().enumerate() {
            let stays = self.behaviors[participant] != YesThenGone;
            let has_all = messages.iter().all(|message| inbox.contains(message));
            if stays && !has_all {
                let expected = format!("p{participant} receives {messages:?}");
                return Err(self.violation(expected, format!("p{participant} receives {inbox:?}")));
            }
        }
        Ok(())
    }

    /// Checks that the votes determine the result and the decision, and that the decision reaches
    /// every participant that needs it.
    pub fn check_outcome(&self) -> Result<(), Violation> {
        self.check_validity()?;
        self.check_agreement()?;
        self.check_result()?;

        if self.is_unanimous() {
            self.check_all_receive(&[Message::Commit])
        } else {
            self.check_abort_reaches_all()
        }
    }

    /// Checks that no phase lasts longer than the timeout.
    pub fn check_durations(&self) -> Result<(), Violation> {
        let mut start = 0;
        for (phase, end) in (1..).zip(self.ends_of_phases()) {
            let deadline = start + self.timeout;
            if end > deadline + TOLERANCE_MS {
                let expected = format!("phase {phase} ends by {deadline} ms");
                return Err(self.violation(expected, format!("it ends at {end} ms")));
            }
            start = end;
        }
        Ok(())
    }

    /// Returns the time at which each phase ends, in milliseconds. A phase ends with the first
    /// request of the next phase, and the last phase ends when `execute` returns.
    fn ends_of_phases(&self) -> Vec<u64> {
        let mut ends = Vec::new();
        for message in [Message::PreCommit, Message::Commit, Message::Abort] {
            if let Some(request) = self.first_request(message) {
                ends.push(request.at_ms);
            }
        }

        // After an early `Abort` to some participants, the voting phase may still run to its end.
        let aborts_early = !self.is_unanimous() && ends.iter().all(|end| *end <= self.timeout);
        if aborts_early {
            ends = vec![self.timeout];
        }

        ends.push(self.run.took_ms);
        ends
    }
}

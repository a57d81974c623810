//! The model of a single acceptor.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Number, Proposal, Reply, Response, Script, Step, Vote, proposal_under};
use judge::{Case, Violation};

use super::{Mismatch, mismatch};

/// The rule that a check enforces.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// A promise is for the requested number, which is not below an earlier promise.
    SafePromise,
    /// An acceptance is for the offered number, which is not below a promise.
    SafeAcceptance,
    /// A promise reports the highest accepted proposal.
    Report,
    /// A lower number gets a `Nack` with the promised number.
    Nack,
    /// The highest number so far is promised, and then accepted.
    Consent,
}

/// Returns the property that every acceptor obeys `rule`.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rule)
}

fn check_script(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let mut models = BTreeMap::<u64, Model>::new();
    for (at, step, response) in case.steps() {
        let (id, offered, vote) = match (step, response) {
            (&Step::receive_prepare { id, number }, &Response::receive_prepare(reply)) => {
                let model = models.entry(id).or_default();
                model.check_reply(rule, number, reply).map_err(|wrong| wrong.at(at))?;
                model.record_reply(number, reply);
                continue;
            }
            (&Step::receive_accept { id, number }, &Response::receive_accept(vote)) => {
                (id, proposal_under(number), vote)
            }
            (&Step::receive_value { id, number, value_id }, &Response::receive_value(vote)) => {
                (id, Proposal { number, value_id }, vote)
            }
            _ => continue,
        };

        let model = models.entry(id).or_default();
        model.check_vote(rule, offered, vote).map_err(|wrong| wrong.at(at))?;
        model.record_vote(offered, vote);
    }
    Ok(())
}

/// The state of an acceptor, as its own answers imply.
#[derive(Default)]
struct Model {
    /// The highest number in any message to the acceptor.
    seen: Option<Number>,
    /// The highest number that the acceptor has promised.
    promised: Option<Number>,
    /// The first promise for each number.
    promises: BTreeMap<Number, Reply>,
    accepted: BTreeSet<Proposal>,
}

impl Model {
    /// Checks the reply to a `Prepare` for `asked`. A repeated `Prepare` may get a `Nack`, or a copy
    /// of its first promise, which the network could also have made.
    fn check_reply(&self, rule: Rule, asked: Number, reply: Reply) -> Result<(), Mismatch> {
        if self.promises.get(&asked) == Some(&reply) {
            return Ok(());
        }

        let is_lower = Some(asked) < self.promised;
        // Round 0 is a corner, which has a script of its own.
        let must_promise = Some(asked) > self.seen && asked.round > 0;

        let expected = match (rule, reply) {
            (Rule::Report, Reply::Promise { accepted, .. }) => return self.check_report(asked, accepted),
            (Rule::Nack, Reply::Nack { seen, .. }) if self.is_binding(seen) => return Ok(()),
            (Rule::SafePromise, Reply::Promise { .. }) | (Rule::Nack, _) if is_lower => {
                let promised = self.promised.unwrap_or(asked);
                format!("Nack {{ highest_seen: {promised:?}, .. }}")
            }
            (Rule::SafePromise, Reply::Promise { number, .. }) if number != asked => {
                format!("Promise {{ proposal: {asked:?}, .. }}")
            }
            (Rule::Consent, Reply::Nack { .. } | Reply::WrongKind) if must_promise => "Promise { .. }".to_owned(),
            _ => return Ok(()),
        };
        mismatch(expected, format!("{reply:?}"))
    }

    /// Returns whether a `Nack` may report `number`. An acceptance above the promise may raise it.
    fn is_binding(&self, number: Number) -> bool {
        let last_accepted = self.accepted.last().map(|proposal| proposal.number);
        [self.promised, self.promised.max(last_accepted)].contains(&Some(number))
    }

    /// Checks the `report` in a promise for `asked`. "Paxos Made Simple" (section 2.2) asks for
    /// the highest accepted proposal, and also for the highest below `asked`. Both are safe.
    fn check_report(&self, asked: Number, report: Option<Proposal>) -> Result<(), Mismatch> {
        let highest = self.accepted.last();
        let highest_below = self.accepted.iter().rfind(|proposal| proposal.number < asked);

        if report.as_ref() == highest || report.as_ref() == highest_below {
            return Ok(());
        }
        mismatch(
            format!("Promise {{ accepted: {highest:?}, .. }}"),
            format!("Promise {{ accepted: {report:?}, .. }}"),
        )
    }

    /// Checks the answer to an `Accept` of `proposal`.
    fn check_vote(&self, rule: Rule, proposal: Proposal, vote: Vote) -> Result<(), Mismatch> {
        let offered = proposal.number;
        let is_repeated = self.accepted.contains(&proposal);
        let must_accept = Some(offered) == self.promised && self.promised == self.seen && !is_repeated;
        let must_reject = Some(offered) < self.promised && !is_repeated;

        let expected = match (rule, vote) {
            (Rule::SafeAcceptance, Vote::Accepted(_)) if must_reject => Vote::Rejected,
            (Rule::SafeAcceptance, Vote::Accepted(number)) if number != offered => Vote::Accepted(offered),
            (Rule::Consent, Vote::Rejected | Vote::WrongKind) if must_accept => Vote::Accepted(offered),
            _ => return Ok(()),
        };
        mismatch(format!("{expected:?}"), format!("{vote:?}"))
    }

    fn record_reply(&mut self, asked: Number, reply: Reply) {
        self.seen = self.seen.max(Some(asked));
        if matches!(reply, Reply::Promise { .. }) {
            self.promised = self.promised.max(Some(asked));
            self.promises.entry(asked).or_insert(reply);
        }
    }

    fn record_vote(&mut self, offered: Proposal, vote: Vote) {
        self.seen = self.seen.max(Some(offered.number));
        if matches!(vote, Vote::Accepted(_)) {
            self.accepted.insert(offered);
        }
    }
}

//! The model of a single acceptor.

use std::collections::BTreeMap;

use ex12_protocol::{Number, Proposal, Reply, Response, Script, Step, Vote, proposal_under};
use judge::{Case, Violation};

use super::{Mismatch, mismatch};

/// A rule that a check can enforce. All but the last two accept a needless refusal, which is safe.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// A promise is for the requested number, which is not below the binding number.
    SafePromise,
    /// An acceptance is for the offered number, which is not below the binding number.
    SafeAcceptance,
    /// A promise reports the last accepted proposal.
    Report,
    /// A lower number gets a `Nack` with that number and the binding number.
    Nack,
    /// A higher number is promised.
    PromiseIfHigher,
    /// A proposal gets `Rejected` if it is below the binding number, and otherwise `Accepted`.
    ExactVote,
}

/// Returns the property that every acceptor obeys `rules`.
pub fn obeys(rules: &'static [Rule]) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rules)
}

fn check_script(case: &Case<'_, Script>, rules: &[Rule]) -> Result<(), Violation> {
    let mut models = BTreeMap::<u64, Model>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::receive_prepare { id, number }, &Response::receive_prepare(reply)) => {
                let model = models.entry(id).or_default();
                model.check_reply(rules, number, reply).map_err(|wrong| wrong.at(at))?;
                model.record_reply(number, reply);
            }
            (&Step::receive_accept { id, number }, &Response::receive_accept(vote)) => {
                let model = models.entry(id).or_default();
                model.check_vote(rules, number, vote).map_err(|wrong| wrong.at(at))?;
                model.record_vote(proposal_under(number), vote);
            }
            _ => {}
        }
    }
    Ok(())
}

/// The state of an acceptor, as its own answers imply.
#[derive(Default)]
pub(super) struct Model {
    /// The highest number that the acceptor has promised or accepted.
    pub binding: Option<Number>,
    pub accepted: Option<Proposal>,
}

impl Model {
    /// Returns whether `number` is below the binding number, so that the acceptor must refuse it.
    pub fn must_refuse(&self, number: Number) -> bool {
        Some(number) < self.binding
    }

    /// Checks the reply to a `Prepare` for `asked`. The binding number itself may get a `Promise`
    /// or a `Nack`.
    fn check_reply(&self, rules: &[Rule], asked: Number, reply: Reply) -> Result<(), Mismatch> {
        let binding = self.binding;
        let is_higher = Some(asked) > binding;

        if let Reply::Promise { number, accepted } = reply {
            if rules.contains(&Rule::SafePromise) && self.must_refuse(asked) {
                return mismatch(
                    format!("a Nack, because the highest promised number is {binding:?}"),
                    "a Promise",
                );
            }
            if rules.contains(&Rule::SafePromise) && number != asked {
                return mismatch(format!("a Promise for {asked:?}"), format!("a Promise for {number:?}"));
            }
            if rules.contains(&Rule::Report) && accepted != self.accepted {
                return mismatch(
                    format!("accepted: {:?}", self.accepted),
                    format!("accepted: {accepted:?}"),
                );
            }
        } else if rules.contains(&Rule::PromiseIfHigher) && is_higher {
            return mismatch("a Promise", format!("{reply:?}"));
        }

        if rules.contains(&Rule::Nack) && !is_higher {
            return self.check_refusal(asked, reply);
        }
        Ok(())
    }

    /// Checks the `Nack` for `asked`, which is at most the binding number.
    fn check_refusal(&self, asked: Number, reply: Reply) -> Result<(), Mismatch> {
        let binding = self.binding;
        match reply {
            Reply::Nack { number, seen } if number == asked && Some(seen) == binding => Ok(()),
            Reply::Nack { number, seen } => mismatch(
                format!("a Nack for {asked:?} with the highest promised number, {binding:?}"),
                format!("a Nack for {number:?} with {seen:?}"),
            ),
            _ if self.must_refuse(asked) => mismatch("a Nack", format!("{reply:?}")),
            _ => Ok(()),
        }
    }

    /// Checks the answer to an `Accept` under the number `offered`.
    fn check_vote(&self, rules: &[Rule], offered: Number, vote: Vote) -> Result<(), Mismatch> {
        let expected = if self.must_refuse(offered) {
            Vote::Rejected
        } else {
            Vote::Accepted(offered)
        };

        let is_acceptance = matches!(vote, Vote::Accepted(_));
        let is_checked = rules.contains(&Rule::ExactVote) || (is_acceptance && rules.contains(&Rule::SafeAcceptance));
        if is_checked && vote != expected {
            return mismatch(format!("{expected:?}"), format!("{vote:?}"));
        }
        Ok(())
    }

    /// Records the reply to a `Prepare` for `asked`. Only a promise binds the acceptor.
    pub fn record_reply(&mut self, asked: Number, reply: Reply) {
        if matches!(reply, Reply::Promise { .. }) {
            self.binding = self.binding.max(Some(asked));
        }
    }

    /// Records the answer to an `Accept`. An acceptance that is not allowed changes nothing.
    pub fn record_vote(&mut self, offered: Proposal, vote: Vote) {
        if matches!(vote, Vote::Accepted(_)) && !self.must_refuse(offered.number) {
            self.binding = Some(offered.number);
            self.accepted = Some(offered);
        }
    }
}

//! The model of a cluster, which combines the models of the roles, and the properties of Paxos.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{
    Event, Number, Proposal, Reply, Response, RoleIndex, Script, Step, ValueId, Vote, cluster_size, is_in,
};
use judge::{Case, Violation};

use super::knowledge::Knowledge;
use super::learner::Acceptances;
use super::{Mismatch, acceptor, is_majority, mismatch};

/// The rule that a check enforces.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// No number is used twice, and the numbers of each proposer increase.
    UniqueNumbers,
    /// No acceptor promises or accepts a number below its binding number.
    KeptPromises,
    /// A promise reports the acceptor's highest accepted proposal.
    TrueReports,
    /// Each `Accept` is allowed by the promises that its proposer has received.
    SafeOffers,
    /// Each offered value was wanted by a proposer, and each learned value was offered.
    Validity,
    /// At most one value is chosen.
    Agreement,
    /// A learner returns only a value that it knows to be chosen.
    SafeLearning,
    /// All learners return the same value, and keep that value.
    LearnersAgree,
    /// After `stabilize` with a majority, every learner has a value. If a value was chosen before,
    /// the learners have that value.
    Termination,
}

/// Returns the property that the cluster obeys `rule`.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rule)
}

/// Returns the events of a step.
pub fn events(response: &Response) -> &[Event] {
    match response {
        Response::campaign(events)
        | Response::prepares_arrive(events)
        | Response::replies_arrive(events)
        | Response::offer(events)
        | Response::offers_arrive(events)
        | Response::notify(events)
        | Response::stabilize(events) => events,
        _ => &[],
    }
}

fn check_script(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match *step {
            Step::cluster { acceptors } => model.total = cluster_size(acceptors),
            Step::stabilize { reach, .. } if rule == Rule::Termination => {
                // Shrinking can leave a cluster in which `reach` is not a majority.
                let reached = (0..model.total).filter(|acceptor| is_in(*acceptor, reach));
                if is_majority(reached.count(), model.total) {
                    model
                        .check_termination(events(response))
                        .map_err(|wrong| wrong.at(at))?;
                }
            }
            _ => {}
        }

        for &event in events(response) {
            if let Err(wrong) = model.check_event(rule, event) {
                return Err(model.name_requirement(wrong.at(at), rule, event));
            }
            model.record(event);
        }

        if rule == Rule::Agreement {
            model.check_agreement().map_err(|wrong| wrong.at(at))?;
        }
    }
    Ok(())
}

/// The history of a cluster.
#[derive(Default)]
struct Model {
    /// The number of acceptors.
    total: usize,
    proposers: BTreeMap<RoleIndex, Knowledge>,
    /// The proposer that has used each number.
    owners: BTreeMap<Number, RoleIndex>,
    /// The values with which `accept` was called.
    wanted: BTreeSet<ValueId>,
    /// The values in `Accept` messages.
    offered: BTreeSet<ValueId>,
    acceptors: BTreeMap<RoleIndex, acceptor::Model>,
    acceptances: Acceptances,
    /// The acceptances of which each learner has heard.
    heard: BTreeMap<RoleIndex, Acceptances>,
    /// The value of each learner that has returned a value.
    learned: BTreeMap<RoleIndex, ValueId>,
}

impl Model {
    fn proposer(&mut self, index: RoleIndex) -> &mut Knowledge {
        self.proposers.entry(index).or_default()
    }

    fn acceptor(&mut self, index: RoleIndex) -> &mut acceptor::Model {
        self.acceptors.entry(index).or_default()
    }

    /// Adds `event` to the history.
    fn record(&mut self, event: Event) {
        match event {
            Event::Began { proposer, number } => {
                self.proposer(proposer).begin(number);
                if let Some(number) = number {
                    self.owners.insert(number, proposer);
                }
            }
            Event::Asked {
                acceptor,
                number,
                reply,
            } => self.acceptor(acceptor).record_reply(number, reply),
            Event::Heard {
                proposer,
                acceptor,
                reply,
            } => {
                if let Reply::Promise { number, accepted } = reply {
                    self.proposer(proposer).hear_promise(acceptor, number, accepted);
                }
            }
            Event::Offered { proposer, own, offer } => {
                self.proposer(proposer).record_offer(own, offer);
                self.wanted.insert(own);
                self.offered.extend(offer.map(|proposal| proposal.value_id));
            }
            Event::Voted {
                acceptor,
                proposal,
                vote,
            } => {
                self.acceptor(acceptor).record_vote(proposal, vote);
                if matches!(vote, Vote::Accepted(_)) {
                    self.acceptances.record(proposal, acceptor);
                }
            }
            Event::Told {
                learner,
                acceptor,
                proposal,
            } => self.heard.entry(learner).or_default().record(proposal, acceptor),
            Event::Learned { learner, value_id } => {
                if let Some(value_id) = value_id {
                    self.learned.insert(learner, value_id);
                }
            }
        }
    }

    /// Checks that `rule` allows `event` as the next event.
    fn check_event(&mut self, rule: Rule, event: Event) -> Result<(), Mismatch> {
        match (rule, event) {
            (Rule::UniqueNumbers, Event::Began { proposer, number }) => self.check_number(proposer, number),
            (Rule::KeptPromises, _) => self.check_binding(event),
            (Rule::TrueReports, Event::Asked { acceptor, reply, .. }) => self.check_report(acceptor, reply),
            (Rule::SafeOffers, Event::Offered { proposer, own, offer }) => self.check_offer(proposer, own, offer),
            (Rule::Validity, _) => self.check_validity(event),
            (Rule::SafeLearning, Event::Learned { learner, value_id }) => self.check_learning(learner, value_id),
            (Rule::LearnersAgree, Event::Learned { learner, value_id }) => self.check_same_value(learner, value_id),
            _ => Ok(()),
        }
    }

    /// Adds to `violation` the requirement that `event` breaks, if `rule` is about a single role.
    fn name_requirement(&mut self, violation: Violation, rule: Rule, event: Event) -> Violation {
        let total = self.total;
        let requirement = match (rule, event) {
            (Rule::UniqueNumbers, _) => "R1: no proposal number is used twice.",
            (Rule::KeptPromises, Event::Asked { acceptor, .. }) if self.acceptor(acceptor).accepted.is_none() => {
                "R2: an acceptor promises no number below one that it has promised."
            }
            (Rule::KeptPromises, _) => {
                "R3: promising and accepting both bind an acceptor, which then refuses lower numbers."
            }
            (Rule::TrueReports, _) => "R4: a promise reports what the acceptor last accepted.",
            (Rule::SafeOffers, Event::Offered { proposer, .. }) => self.proposer(proposer).requirement_of_offer(total),
            (Rule::SafeLearning, _) => "R8: a value is learned only from a majority under one number.",
            _ => return violation,
        };
        violation.rule(requirement)
    }

    /// Checks that the new `number` of `proposer` is unused, and above its previous number.
    fn check_number(&mut self, proposer: RoleIndex, number: Option<Number>) -> Result<(), Mismatch> {
        let Some(number) = number else {
            return mismatch("a Prepare", format!("another message from p{proposer}"));
        };
        if let Some(owner) = self.owners.get(&number) {
            return mismatch(
                "an unused number",
                format!("p{owner} and p{proposer} both use {number:?}"),
            );
        }

        match self.proposer(proposer).current {
            Some(previous) if number <= previous => {
                mismatch(format!("a number above {previous:?}"), format!("{number:?}"))
            }
            _ => Ok(()),
        }
    }

    /// Checks that `event` is no promise or acceptance below the acceptor's binding number.
    fn check_binding(&mut self, event: Event) -> Result<(), Mismatch> {
        let (acceptor, number, verb) = match event {
            Event::Asked {
                acceptor,
                number,
                reply: Reply::Promise { .. },
            } => (acceptor, number, "promises"),
            Event::Voted {
                acceptor,
                proposal,
                vote: Vote::Accepted(_),
            } => (acceptor, proposal.number, "accepts"),
            _ => return Ok(()),
        };

        match self.acceptor(acceptor).binding {
            Some(binding) if number < binding => mismatch(
                format!("a{acceptor} refuses numbers below {binding:?}"),
                format!("it {verb} {number:?}"),
            ),
            _ => Ok(()),
        }
    }

    /// Checks that `reply`, if it is a promise, reports the last proposal that `acceptor` accepted.
    fn check_report(&mut self, acceptor: RoleIndex, reply: Reply) -> Result<(), Mismatch> {
        let expected = self.acceptor(acceptor).accepted;
        match reply {
            Reply::Promise { accepted, .. } if accepted != expected => {
                mismatch(format!("a{acceptor} reports {expected:?}"), format!("{accepted:?}"))
            }
            _ => Ok(()),
        }
    }

    /// Checks that the promises that `proposer` has received allow its `offer`, if there is one.
    fn check_offer(&mut self, proposer: RoleIndex, own: ValueId, offer: Option<Proposal>) -> Result<(), Mismatch> {
        let Some(offer) = offer else { return Ok(()) };

        let total = self.total;
        self.proposer(proposer).check_offer(own, total, offer)
    }

    /// Checks that `event` neither offers nor learns a value that comes from nowhere.
    fn check_validity(&self, event: Event) -> Result<(), Mismatch> {
        if let Event::Offered { own, offer, .. } = event
            && let Some(Proposal { value_id, .. }) = offer
            && value_id != own
            && !self.wanted.contains(&value_id)
        {
            return mismatch("a value that a proposer wanted", value_id);
        }

        if let Event::Learned { value_id, .. } = event
            && let Some(value_id) = value_id
            && !self.offered.contains(&value_id)
        {
            return mismatch("a value that was proposed", value_id);
        }
        Ok(())
    }

    /// Checks that `learner` has heard of a majority for the value that it returns, if any.
    fn check_learning(&mut self, learner: RoleIndex, learned: Option<ValueId>) -> Result<(), Mismatch> {
        let Some(value_id) = learned else { return Ok(()) };

        let heard = self.heard.entry(learner).or_default();
        let chosen = heard.chosen_values(self.total);
        // Two values under one number are the fault of a proposer, which other checks report.
        if chosen.contains(&value_id) || heard.has_number_with_two_values() {
            return Ok(());
        }
        mismatch(
            format!("learner {learner} returns {:?}", chosen.first()),
            format!("{learned:?}"),
        )
    }

    /// Checks that `learner` neither forgets its value nor contradicts a value learned before.
    fn check_same_value(&self, learner: RoleIndex, learned: Option<ValueId>) -> Result<(), Mismatch> {
        if learned.is_none() && self.learned.contains_key(&learner) {
            return mismatch(format!("learner {learner} keeps its value"), "None");
        }

        if let Some(value_id) = learned
            && let Some((earlier_learner, &earlier_value)) = self.learned.first_key_value()
            && value_id != earlier_value
        {
            return mismatch(
                format!("value {earlier_value}, which learner {earlier_learner} has learned"),
                format!("learner {learner} returns {value_id}"),
            );
        }
        Ok(())
    }

    /// Checks that all chosen proposals have the same value.
    fn check_agreement(&self) -> Result<(), Mismatch> {
        let chosen = self.acceptances.chosen(self.total);
        let Some(lowest) = chosen.first() else { return Ok(()) };

        match chosen.iter().find(|proposal| proposal.value_id != lowest.value_id) {
            Some(other) => mismatch(
                format!("only value {}, chosen under {:?}", lowest.value_id, lowest.number),
                format!("value {} is chosen under {:?}", other.value_id, other.number),
            ),
            None => Ok(()),
        }
    }

    /// Checks that every learner has a value after the `events` of a `stabilize`. If a value was
    /// chosen before these events, the learners must have that value.
    fn check_termination(&self, events: &[Event]) -> Result<(), Mismatch> {
        let mut last_answers = BTreeMap::new();
        for event in events {
            if let Event::Learned { learner, value_id } = *event {
                last_answers.insert(learner, value_id);
            }
        }
        if last_answers.is_empty() {
            return mismatch("a value is chosen", "no acceptor accepts anything");
        }

        let chosen_before = self.acceptances.chosen_values(self.total).first().copied();
        for (learner, answer) in last_answers {
            let Some(value_id) = answer else {
                return mismatch(format!("learner {learner} has a value"), "None");
            };
            if let Some(chosen) = chosen_before
                && value_id != chosen
            {
                let actual = format!("learner {learner} returns {value_id}");
                return mismatch(format!("value {chosen}, which was chosen before"), actual);
            }
        }
        Ok(())
    }
}

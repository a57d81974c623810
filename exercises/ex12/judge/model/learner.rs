//! The model of a single learner.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Named, Proposal, Response, RoleIndex, Script, Step, ValueId};
use judge::{Case, Violation};

use super::is_majority;

/// The rule that a check enforces.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// The learner returns only a chosen value, and then keeps that value.
    Safe,
    /// The learner also returns a value as soon as the value is chosen.
    Exact,
}

/// Returns the property that the learner obeys `rule`.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rule)
}

/// Checks `rule` on each learned value, for as long as a run of Paxos could produce the script.
fn check_script(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let mut acceptances = Acceptances::default();
    // Each `total` for which the learner has returned a value.
    let mut decided_totals = BTreeSet::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::learn { number, value_id, from }, _) => acceptances.record(Proposal { number, value_id }, from),
            (&Step::learned { total }, &Response::learned(learned)) => {
                if !acceptances.are_possible(total) {
                    return Ok(());
                }
                if learned.is_some() {
                    decided_totals.insert(total);
                }

                let chosen = acceptances.chosen_values(total).first().copied().map(Named);
                let may_wait = rule == Rule::Safe && !decided_totals.contains(&total);
                if learned != chosen && !may_wait {
                    return Err(Violation::wrong_value(at, chosen, learned));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// The acceptors that have accepted each proposal.
#[derive(Default)]
pub(super) struct Acceptances(BTreeMap<Proposal, BTreeSet<RoleIndex>>);

impl Acceptances {
    pub fn record(&mut self, proposal: Proposal, acceptor: RoleIndex) {
        self.0.entry(proposal).or_default().insert(acceptor);
    }

    /// Returns the proposals that a majority of `total` acceptors has accepted, lowest first.
    pub fn chosen(&self, total: usize) -> Vec<Proposal> {
        let mut chosen = Vec::new();
        for (proposal, acceptors) in &self.0 {
            if is_majority(acceptors.len(), total) {
                chosen.push(*proposal);
            }
        }
        chosen
    }

    /// Returns the values of the chosen proposals. A correct run has at most one such value.
    fn chosen_values(&self, total: usize) -> BTreeSet<ValueId> {
        self.chosen(total).iter().map(|proposal| proposal.value_id).collect()
    }

    fn has_number_with_two_values(&self) -> bool {
        let numbers = BTreeSet::from_iter(self.0.keys().map(|proposal| proposal.number));
        numbers.len() < self.0.len()
    }

    /// Returns whether a run of Paxos with `total` acceptors could produce these acceptances.
    fn are_possible(&self, total: usize) -> bool {
        let has_unknown_acceptor = self.0.values().flatten().any(|acceptor| *acceptor >= total);
        let has_two_chosen_values = self.chosen_values(total).len() > 1;
        total > 0 && !has_unknown_acceptor && !has_two_chosen_values && !self.has_number_with_two_values()
    }
}

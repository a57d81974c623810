//! The messages that a proposer has sent and received, and the offers that these make safe.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Named, Number, Offer, Proposal, RoleIndex, ValueId};

use super::{Mismatch, is_majority, mismatch};

/// All that one proposer knows.
#[derive(Default)]
pub(super) struct Knowledge {
    /// The number of the current proposal.
    pub current: Option<Number>,
    /// The report in each acceptor's promise for the current proposal.
    pub promises: BTreeMap<RoleIndex, Option<Proposal>>,
    /// The proposals that any promise has reported, or that the proposer has offered.
    known_proposals: BTreeSet<Proposal>,
    /// The value that the proposer has offered under each number.
    offers: BTreeMap<Number, ValueId>,
    /// The values with which `accept` was called.
    own_values: BTreeSet<ValueId>,
}

impl Knowledge {
    /// Records the start of a proposal.
    pub fn begin(&mut self, number: Option<Number>) {
        self.current = number;
        self.promises.clear();
    }

    /// Records a promise for `number`, which reports `accepted`.
    pub fn hear_promise(&mut self, from: RoleIndex, number: Number, accepted: Option<Proposal>) {
        self.known_proposals.extend(accepted);
        if self.current == Some(number) {
            self.promises.insert(from, accepted);
        }
    }

    /// Records that `accept` was called with `own`, and returned `offer`.
    pub fn record_offer(&mut self, own: ValueId, offer: Option<Proposal>) {
        self.own_values.insert(own);
        if let Some(offer) = offer {
            self.offers.entry(offer.number).or_insert(offer.value_id);
            self.known_proposals.insert(offer);
        }
    }

    pub fn has_quorum(&self, total: usize) -> bool {
        is_majority(self.promises.len(), total)
    }

    /// Returns the highest proposal that a promise for the current proposal reports.
    fn highest_report(&self) -> Option<Proposal> {
        self.promises.values().flatten().max().copied()
    }

    /// Checks that `offer`, which `accept` has returned for the value `own`, is safe.
    pub fn check_offer(&self, own: ValueId, total: usize, offer: Proposal) -> Result<(), Mismatch> {
        let Proposal { number, value_id } = offer;

        let expected = if let Some(&first_value) = self.offers.get(&number) {
            if value_id == first_value {
                return Ok(());
            }
            format!("the same value as before, {:?}", Named(first_value))
        } else if self.current != Some(number) {
            match self.current {
                Some(current) => format!("Some(Accept {{ proposal: {current:?}, .. }})"),
                None => "None".to_owned(),
            }
        } else if !self.has_quorum(total) {
            format!(
                "None, because {} of {total} acceptors have promised this number",
                self.promises.len()
            )
        } else if self.allows_value(value_id, own, total) {
            return Ok(());
        } else if let Some(highest) = self.highest_report() {
            format!(
                "the value {:?}, which a promise reports under {:?}",
                Named(highest.value_id),
                highest.number
            )
        } else {
            format!("the proposer's own value, {:?}", Named(own))
        };
        mismatch(expected, format!("Some({:?})", Offer(offer)))
    }

    /// Returns the rule that an unsafe `offer` breaks.
    pub fn broken_rule(&self, total: usize, offer: Proposal) -> &'static str {
        if self.offers.contains_key(&offer.number) {
            "R10: repeated calls to `accept` under one number never return different values."
        } else if self.current != Some(offer.number) || !self.has_quorum(total) {
            "R10: `accept` returns a message only for the current number, once a majority has promised that number."
        } else {
            "R10: `accept` takes the highest-numbered value that the promises report, or `own` if they report none."
        }
    }

    /// Returns whether P2c ("Paxos Made Simple", section 2.2) lets a proposer with a quorum offer
    /// `value_id`.
    ///
    /// Any majority of the promises will do, and the majority with the lowest reports allows most.
    /// If that majority reports nothing, the proposer may offer a value of its own. It may also
    /// offer the value of any known proposal that is not below the reports of that majority.
    fn allows_value(&self, value_id: ValueId, own: ValueId, total: usize) -> bool {
        let mut reports = Vec::from_iter(self.promises.values());
        reports.sort_unstable();
        let lowest_majority = &reports[..=total / 2];
        let floor = lowest_majority
            .iter()
            .copied()
            .flatten()
            .map(|report| report.number)
            .max();

        let is_own = value_id == own || self.own_values.contains(&value_id);
        if is_own && floor.is_none() {
            return true;
        }

        let mut known = self.known_proposals.iter();
        known.any(|proposal| proposal.value_id == value_id && Some(proposal.number) >= floor)
    }
}

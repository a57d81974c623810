//! The learner role, which detects the chosen value.

use std::collections::{BTreeMap, BTreeSet};

use crate::number::is_majority;
use crate::{ProposalNumber, Value};

/// A Paxos learner. It records every acceptance, so delivery order does not matter.
#[derive(Debug, Clone, Default)]
pub struct Learner {
    /// Maps each proposal number to its value and the acceptors that accepted it.
    counts: BTreeMap<ProposalNumber, (Value, BTreeSet<u64>)>,
}

impl Learner {
    /// Creates a learner with no recorded acceptances. The ID is unused.
    #[must_use]
    pub fn new(_id: u64) -> Self {
        Self::default()
    }

    /// Records that acceptor `from` accepted a proposal. Duplicates are ignored.
    pub fn learn(&mut self, proposal: ProposalNumber, value: Value, from: u64) {
        self.record(proposal, value, from);
    }

    /// Implements [`Self::learn`]. The instance must work while that method is unwritten.
    pub(crate) fn record(&mut self, proposal: ProposalNumber, value: Value, from: u64) {
        let (_, acceptors) = self.counts.entry(proposal).or_insert((value, BTreeSet::new()));
        acceptors.insert(from);
    }

    /// Returns the value that a majority of `total` acceptors accepted *under the same proposal
    /// number*, if any.
    ///
    /// Different proposals are counted separately even if their values are equal, because another
    /// value may still be chosen in that case.
    #[must_use]
    pub fn learned_value(&self, total: usize) -> Option<Value> {
        self.chosen_value(total)
    }

    /// Implements [`Self::learned_value`]. The instance must work while that method is unwritten.
    pub(crate) fn chosen_value(&self, total: usize) -> Option<Value> {
        let chosen = |(_, acceptors): &&(Value, BTreeSet<u64>)| is_majority(acceptors.len(), total);
        self.counts.values().find(chosen).map(|(value, _)| value.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn number(round: u64) -> ProposalNumber {
        ProposalNumber { round, proposer_id: 0 }
    }

    #[test]
    fn a_majority_under_one_number_is_needed() {
        let value = Value(b"v".to_vec());
        let mut learner = Learner::new(0);
        learner.learn(number(1), value.clone(), 0);
        learner.learn(number(1), value.clone(), 0);
        learner.learn(number(2), value.clone(), 1);
        learner.learn(number(3), value.clone(), 2);
        assert_eq!(learner.learned_value(3), None);
        learner.learn(number(2), value.clone(), 2);
        assert_eq!(learner.learned_value(4), None);
        assert_eq!(learner.learned_value(3), Some(value));
    }
}

//! Keeps a panic on a call that has nothing to do from capping the mark.
//!
//! Such a panic misplaces no key, and ordinary checks report it. The critical checks therefore try
//! each kind of call once, and leave that kind out of their scripts unless the call returns.

use ex01_protocol::{NodeNumber, Script, Slot, Step, key, steps::*};
use judge::PropertyRunner;

use crate::judge::model::Rings;
use crate::judge::{ABSENT_NODE, RING, TWO_COPIES, ring};

/// For each kind of call, whether the call returns in this submission.
#[derive(Clone, Copy, PartialEq)]
pub struct EdgeCalls {
    repeated_add: bool,
    unknown_remove: bool,
    empty_lookup: bool,
}

impl EdgeCalls {
    const ALL_RETURN: Self = Self {
        repeated_add: true,
        unknown_remove: true,
        empty_lookup: true,
    };

    /// Tries each kind of call on a new ring, and records whether the call returns.
    pub fn probe(property: &mut PropertyRunner<Script>) -> Self {
        const VIRTUAL_NODES: u16 = 2;
        const MEMBER: NodeNumber = 0;

        let empty_ring = ring(RING, VIRTUAL_NODES, TWO_COPIES, &[]);
        let mut returns = |calls: &[Step]| property.returns(&[&empty_ring, calls].concat());

        let join = || add_node(RING, MEMBER);
        let leave = || remove_node(RING, MEMBER);
        let remove_unknown = || remove_node(RING, ABSENT_NODE);
        let lookup = || holders(RING, key(0));

        Self {
            repeated_add: returns(&[join(), join()]),
            unknown_remove: returns(&[remove_unknown(), join(), remove_unknown(), leave(), leave()]),
            empty_lookup: returns(&[lookup(), holders_of_hash(RING, 0), join(), leave(), lookup()]),
        }
    }

    /// Removes the calls that would not return from `script`.
    pub fn filter(self, script: Vec<Step>) -> Vec<Step> {
        if self == Self::ALL_RETURN {
            return script;
        }

        let mut rings = Rings::default();
        let mut kept = Vec::new();
        for step in script {
            if self.would_return(&step, &rings) {
                rings.apply(&step);
                kept.push(step);
            }
        }
        kept
    }

    /// Applies [`Self::filter`] to each script.
    pub fn filter_all(self, scripts: Vec<Vec<Step>>) -> Vec<Vec<Step>> {
        scripts.into_iter().map(|script| self.filter(script)).collect()
    }

    /// Returns `false` if `step`, in the state `rings`, is a kind of call whose probe failed.
    fn would_return(self, step: &Step, rings: &Rings) -> bool {
        let is_member = |slot: &Slot, number| rings.get(*slot).members.contains(number);

        match step {
            Step::add_node { slot, number } => self.repeated_add || !is_member(slot, number),
            Step::remove_node { slot, number } => self.unknown_remove || is_member(slot, number),
            Step::owner { slot, .. }
            | Step::owners { slot, .. }
            | Step::holders { slot, .. }
            | Step::holders_of_hash { slot, .. } => self.empty_lookup || !rings.get(*slot).members.is_empty(),
            _ => true,
        }
    }
}

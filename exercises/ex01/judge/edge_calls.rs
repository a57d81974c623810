//! Keeps a panic on an empty string, or on a call that has nothing to do, from capping the mark.
//!
//! Such a panic misplaces no key, and ordinary checks report it. The critical checks therefore try
//! each kind of call once, and leave it out of their scripts unless it returns.

use ex01_protocol::{EMPTY_ID, Script, Step, key, steps::*};
use judge::PropertyRunner;

use crate::judge::model::Rings;
use crate::judge::{RING, TWO_COPIES, ring};

/// The kinds of call that return in this submission.
#[derive(Clone, Copy)]
pub struct EdgeCalls {
    repeated_add: bool,
    unknown_remove: bool,
    empty_lookup: bool,
    empty_id: bool,
    empty_key: bool,
}

impl EdgeCalls {
    /// Tries each kind of call.
    pub fn probe(property: &mut PropertyRunner<Script>) -> Self {
        let mut returns = |calls: &[Step]| {
            let script = [&ring(RING, 2, TWO_COPIES, &[]), calls].concat();
            property.returns(&script)
        };
        let lookup = || holders(RING, key(0));
        Self {
            repeated_add: returns(&[add_node(RING, 0), add_node(RING, 0)]),
            unknown_remove: returns(&[remove_node(RING, 1), add_node(RING, 0), remove_node(RING, 1)]),
            empty_lookup: returns(&[lookup(), add_node(RING, 0), remove_node(RING, 0), lookup()]),
            empty_id: returns(&[add_node(RING, EMPTY_ID), remove_node(RING, EMPTY_ID)]),
            empty_key: returns(&[add_node(RING, 0), owner(RING, String::new())]),
        }
    }

    /// Removes the calls that would not return from `script`.
    pub fn filter(self, mut script: Vec<Step>) -> Vec<Step> {
        if self.repeated_add && self.unknown_remove && self.empty_lookup && self.empty_id && self.empty_key {
            return script;
        }

        let mut rings = Rings::default();
        script.retain(|step| {
            let returns = match step {
                Step::add_node { n: EMPTY_ID, .. } | Step::remove_node { n: EMPTY_ID, .. } if !self.empty_id => false,
                Step::owner { key, .. } if key.is_empty() && !self.empty_key => false,
                Step::add_node { r, n } => self.repeated_add || !rings.get(*r).members.contains(n),
                Step::remove_node { r, n } => self.unknown_remove || rings.get(*r).members.contains(n),
                Step::owner { r, .. } | Step::owners { r, .. } | Step::holders { r, .. } => {
                    self.empty_lookup || !rings.get(*r).members.is_empty()
                }
                _ => true,
            };
            if returns {
                rings.apply(step);
            }
            returns
        });
        script
    }

    /// Applies [`Self::filter`] to each script.
    pub fn filter_all(self, scripts: Vec<Vec<Step>>) -> Vec<Vec<Step>> {
        scripts.into_iter().map(|script| self.filter(script)).collect()
    }
}

//! The model of a `PaxosInstance`.

use std::collections::BTreeSet;

use ex12_protocol::{Decision, Response, Script, Step, ValueId};
use judge::{Case, Violation};

use super::Acceptors;

/// The rule that a check enforces.
#[derive(Clone, Copy)]
pub enum Rule {
    /// Only a majority chooses, and only one proposed value. Every refusal is safe.
    Safe,
    /// Every answer is one that the statement allows.
    Exact,
}

/// Returns the property that the instance obeys `rule`.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rule)
}

fn check_script(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    // Shrinking can remove the instance, or all of its acceptors.
    let mut steps = case.steps();
    let Some((
        _,
        &Step::instance {
            acceptors: total @ 1.., ..
        },
        _,
    )) = steps.next()
    else {
        return Ok(());
    };

    let mut model = Model::new(total);
    for (at, step, response) in steps {
        match (step, response) {
            (&Step::fail { acceptor }, _) => model.acceptors.stop(acceptor),
            (&Step::propose { value_id }, &Response::propose(decision)) => {
                model.proposed.insert(value_id);
                if !model.allows(rule, value_id, decision) {
                    return Err(model.violation(at, value_id, decision));
                }
                if let Decision::Chosen(chosen) = decision {
                    model.chosen = Some(chosen);
                }
            }
            _ => {}
        }
    }
    Ok(())
}

struct Model {
    acceptors: Acceptors,
    chosen: Option<ValueId>,
    proposed: BTreeSet<ValueId>,
}

impl Model {
    fn new(total: usize) -> Self {
        Self {
            acceptors: Acceptors::new(total),
            chosen: None,
            proposed: BTreeSet::new(),
        }
    }

    /// Returns whether `rule` allows `decision` as the answer to a proposal of `value_id`.
    fn allows(&self, rule: Rule, value_id: ValueId, decision: Decision) -> bool {
        match (rule, decision) {
            (Rule::Safe, Decision::Chosen(chosen)) => self.may_choose(chosen),
            (Rule::Safe, _) => true,
            (Rule::Exact, Decision::Chosen(chosen)) => {
                self.may_choose(chosen) && chosen == self.chosen.unwrap_or(value_id)
            }
            (Rule::Exact, Decision::NoQuorum) => !self.acceptors.is_majority_up(),
            (Rule::Exact, Decision::Conflict(_)) => false,
        }
    }

    /// Returns whether the answer `Chosen(value_id)` preserves agreement and validity.
    fn may_choose(&self, value_id: ValueId) -> bool {
        match self.chosen {
            Some(first) => value_id == first,
            None => self.acceptors.is_majority_up() && self.proposed.contains(&value_id),
        }
    }

    /// Describes the wrong `decision` of the step `at`, which has proposed `value_id`.
    fn violation(&self, at: usize, value_id: ValueId, decision: Decision) -> Violation {
        if self.acceptors.is_majority_up() {
            let expected = Decision::Chosen(self.chosen.unwrap_or(value_id));
            return Violation::wrong_value(at, expected, decision);
        }

        match self.chosen {
            None => Violation::wrong_value(at, Decision::NoQuorum, decision),
            Some(first) => Violation::new(at, format!("NoQuorum or Chosen({first})"), format!("{decision:?}")),
        }
    }
}

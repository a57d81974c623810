//! The model of a `PaxosInstance`.

use std::collections::BTreeSet;

use ex12_protocol::{Decision, Response, Script, Step, ValueId};
use judge::{Case, Violation};

use super::Acceptors;

/// The rule that a check enforces.
#[derive(Clone, Copy)]
pub enum Rule {
    /// Only one value is chosen, and that value was proposed.
    Agreement,
    /// Only a majority chooses.
    Majority,
    /// A majority chooses. Afterwards another value may get `Conflict`.
    Termination,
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
                if !model.allows(rule, decision) {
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

    /// Returns whether `rule` allows `decision` as the answer to a proposal.
    fn allows(&self, rule: Rule, decision: Decision) -> bool {
        let is_majority_up = self.acceptors.is_majority_up();
        match (rule, decision) {
            (Rule::Agreement, Decision::Chosen(value_id)) => match self.chosen {
                Some(first) => value_id == first,
                None => self.proposed.contains(&value_id),
            },
            (Rule::Majority, Decision::Chosen(_)) => is_majority_up || self.chosen.is_some(),
            (Rule::Termination, Decision::NoQuorum) => !is_majority_up,
            (Rule::Termination, Decision::Conflict(_)) => !is_majority_up || self.chosen.is_some(),
            _ => true,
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

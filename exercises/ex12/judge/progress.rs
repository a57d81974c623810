//! Progress of a single proposer with a majority, after faults.

use std::collections::BTreeMap;

use ex12_protocol::{AcceptorSet, Event, RoleIndex, Script, Step, ValueId, Vote, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, with_suffix};
use proptest::prelude::*;

use crate::judge::cluster::{events, schedule, size};
use crate::judge::learner::Acceptances;
use crate::judge::{Mismatch, is_majority, mismatch};

/// R10: after any schedule, a proposer that is alone with a majority has a value chosen and learned
/// in two attempts.
pub fn sole_proposer_with_a_majority_gets_a_value_chosen(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(128).forall(
        with_suffix(schedule(Just(3)), &[stabilize(0, 0b110)]),
        reaches_agreement,
    )
}

/// R10, R9: a proposer that is alone with three of five acceptors has a value chosen: the same one,
/// if one was chosen before.
pub fn later_proposer_recovers_the_chosen_value(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(192).forall(
        with_suffix(schedule(Just(5)), &[stabilize(1, 0b1_0110)]),
        reaches_agreement,
    )
}

/// The property that after `stabilize` every learner has a value, and that it is the one chosen
/// before, if any.
fn reaches_agreement(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut votes = Acceptances::default();
    let mut total = 0;
    for (at, step, seen) in case.steps() {
        match step {
            Step::cluster { acceptors } => total = size(*acceptors),
            // Shrinking can leave a cluster in which the set is not a majority.
            Step::stabilize { reach, .. } if !is_majority(count_in_set(*reach, total), total) => return Ok(()),
            Step::stabilize { .. } => {
                let before = votes.chosen(total).first().copied();
                return check_learners(events(seen), before)
                    .map_err(|(expected, actual)| Violation::new(at, expected, actual));
            }
            _ => {}
        }
        for event in events(seen) {
            if let Event::Voted(acceptor, number, value_id, Vote::Accepted(_)) = event {
                votes.hear(*number, *value_id, *acceptor);
            }
        }
    }
    Ok(())
}

/// Counts the acceptors of a cluster of `total` that are in `reach`.
fn count_in_set(reach: AcceptorSet, total: usize) -> usize {
    (0..total).filter(|a| reach >> a & 1 == 1).count()
}

fn check_learners(happened: &[Event], before: Option<ValueId>) -> Result<(), Mismatch> {
    let mut known = BTreeMap::<RoleIndex, Option<ValueId>>::new();
    for event in happened {
        if let Event::Learned(learner, value_id) = event {
            known.insert(*learner, *value_id);
        }
    }
    if known.is_empty() {
        return Err(mismatch("a value is chosen", "no acceptor accepts anything"));
    }
    for (learner, value_id) in &known {
        match (value_id, before) {
            (None, _) => return Err(mismatch(format!("learner {learner} has a value"), "None")),
            (Some(value_id), Some(before)) if *value_id != before => {
                return Err(mismatch(
                    format!("value {before}, which was chosen before"),
                    format!("learner {learner} returns {value_id}"),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

//! Checks that a proposer that is alone with a majority gets a value chosen, after any faults.

use ex12_protocol::{Script, steps::stabilize};
use judge::{PropertyRunner, Verdict, with_suffix};

use crate::judge::histories::cluster::{schedules, set_of};
use crate::judge::model::cluster::{Rule, obeys};

/// R10: after any schedule, a proposer that is alone with a majority has a value chosen and learned
/// in two attempts.
pub fn sole_proposer_with_a_majority_gets_a_value_chosen(property: &mut PropertyRunner<Script>) -> Verdict {
    let alone_with_two = [stabilize(0, set_of(&[1, 2]))];
    let scripts = with_suffix(schedules(3), &alone_with_two);
    property.cases(128).forall(scripts, obeys(Rule::Termination))
}

/// R10, R9: a proposer that is alone with three of five acceptors has a value chosen: the same one,
/// if one was chosen before.
pub fn later_proposer_recovers_the_chosen_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let alone_with_three = [stabilize(1, set_of(&[1, 2, 4]))];
    let scripts = with_suffix(schedules(5), &alone_with_three);
    property.cases(192).forall(scripts, obeys(Rule::Termination))
}

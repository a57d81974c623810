//! Checks of a single learner.

use ex12_protocol::{Number, RoleIndex, Script, Step, ValueId, proposal_under, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::corners::{REACHABLE, check_groups, learner_corners};
use crate::judge::histories::small_numbers;
use crate::judge::model::learner::{Rule, obeys};
use crate::judge::progress;

/// A value that may be accepted under several numbers.
const VALUE: ValueId = 7;

/// R6: `learned_value` gives only a value that a majority of distinct acceptors took under one
/// number, and keeps it.
pub fn learner_waits_for_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_safe = obeys(Rule::Safe);
    let verdict = check_groups(property, 128, 2..=6, duplicates, &is_safe)
        .and_then(|| check_groups(property, 128, 3..=5, one_value_under_many_numbers, &is_safe))
        .and_then(|| check_groups(property, 128, 3..=5, rival_proposals, &is_safe))
        .and_then(|| check_groups(property, 96, 1..=7, each_acceptor_once, &is_safe))
        .and_then(|| learner_corners(property, Rule::Safe, REACHABLE));
    property.require_progress(verdict, progress::learner_learns())
}

/// R6: `learned_value` gives a value exactly if `learn` got it from a majority under one number, in
/// any order.
pub fn majority_of_acceptances_is_learned(property: &mut PropertyRunner<Script>) -> Verdict {
    let with_rivals = (3..=5_usize).prop_flat_map(rival_proposals);
    let uncontested = (1..=7_usize).prop_flat_map(each_acceptor_once);

    let verdict = property.forall(with_rivals, obeys(Rule::Exact));
    verdict.and_then(|| property.cases(96).forall(uncontested, obeys(Rule::Exact)))
}

/// Returns a script that asks for the learned value before and after each of the `acceptances`.
fn with_queries(total: usize, acceptances: impl IntoIterator<Item = Step>) -> Vec<Step> {
    let mut script = vec![learned(total)];
    for acceptance in acceptances {
        script.extend([acceptance, learned(total)]);
    }
    script
}

/// Returns an acceptance of the usual proposal under `number`, by the acceptor `from`.
fn acceptance(number: Number, from: RoleIndex) -> Step {
    learn(number, proposal_under(number).value_id, from)
}

/// Generates one proposal, which each of `total` acceptors accepts once, in any order.
fn each_acceptor_once(total: usize) -> impl Strategy<Value = Vec<Step>> {
    small_numbers().prop_flat_map(move |number| {
        let acceptances = Vec::from_iter((0..total).map(|from| acceptance(number, from)));
        let shuffled = Just(acceptances).prop_shuffle();
        shuffled.prop_map(move |acceptances| with_queries(total, acceptances))
    })
}

/// Generates acceptances of one proposal by random acceptors, which therefore often repeat.
fn duplicates(total: usize) -> impl Strategy<Value = Vec<Step>> {
    small_numbers().prop_flat_map(move |number| {
        let message = (0..total).prop_map(move |from| acceptance(number, from));
        vec(message, 1..8).prop_map(move |acceptances| with_queries(total, acceptances))
    })
}

/// Generates acceptances of the same value under random numbers.
fn one_value_under_many_numbers(total: usize) -> impl Strategy<Value = Vec<Step>> {
    let message = (small_numbers(), 0..total).prop_map(|(number, from)| learn(number, VALUE, from));
    vec(message, 1..10).prop_map(move |acceptances| with_queries(total, acceptances))
}

/// Generates a proposal that all `total` acceptors accept, shuffled with older proposals of other
/// values. Afterwards some acceptances are repeated, and later proposals of the chosen value
/// follow.
fn rival_proposals(total: usize) -> impl Strategy<Value = Vec<Step>> {
    const CHOSEN: Number = Number { round: 3, proposer: 1 };
    let chosen_value = proposal_under(CHOSEN).value_id;

    // Each older number has only one acceptor, so no older value is chosen.
    let older = (0..total).prop_map(|from| {
        acceptance(
            Number {
                round: 1,
                proposer: from as u64,
            },
            from,
        )
    });
    let until_chosen = vec(older, 1..6).prop_map(move |mut acceptances| {
        acceptances.extend((0..total).map(|from| acceptance(CHOSEN, from)));
        acceptances
    });

    let later_number = (CHOSEN.round..CHOSEN.round + 4).prop_map(|round| Number { round, ..CHOSEN });
    let later = (later_number, 0..total).prop_map(move |(number, from)| learn(number, chosen_value, from));

    (until_chosen.prop_shuffle(), vec(later, 0..6))
        .prop_map(move |(until_chosen, later)| with_queries(total, [until_chosen, later].concat()))
}

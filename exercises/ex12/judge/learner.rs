//! Checks of a single learner.

use ex12_protocol::{EMPTY, LONG, Number, RoleIndex, Script, Step, ValueId, proposal_under, steps::*};
use judge::{BURST, PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::histories::{small_numbers, wide_numbers};
use crate::judge::model::learner::{Rule, obeys};
use crate::judge::{LONG_HISTORY, MAJORITY_PAST_U8, PAST_64, PAST_128, progress};

/// The number of the first proposal in fixed scripts.
const FIRST: Number = Number { round: 1, proposer: 1 };
/// A value that may be accepted under several numbers.
const VALUE: ValueId = 7;

/// R8: a value is not learned before more than half of the acceptors have accepted it.
pub fn learner_waits_for_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(96);
    let verdict = check(property, Rule::Safe, each_acceptor_once(), unusual_values_and_sizes());
    property.require_progress(verdict, progress::learner_learns())
}

/// R8: a value is learned as soon as more than half of the acceptors have accepted it.
pub fn majority_of_acceptances_is_learned(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(96);
    check(property, Rule::Exact, each_acceptor_once(), unusual_values_and_sizes())
}

/// R8: a duplicated acceptance counts once.
pub fn learner_counts_a_duplicate_acceptance_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let half_twice_and_one_more = (0..PAST_64).chain(0..=PAST_64);
    let high_ids_count_twice = accept_first(2 * PAST_64, VALUE, half_twice_and_one_more);

    let verdict = check(property, Rule::Safe, duplicates(), vec![high_ids_count_twice]);
    property.require_progress(verdict, progress::learner_learns())
}

/// R8: acceptances under different numbers do not add up, also if they are of the same value.
pub fn learner_counts_each_proposal_number_separately(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check(
        property,
        Rule::Safe,
        one_value_under_many_numbers(),
        similar_numbers_are_merged(),
    );
    property.require_progress(verdict, progress::learner_learns())
}

/// R8: the order of the messages does not matter: an acceptance counts, whatever its acceptor has
/// accepted since.
pub fn learner_counts_acceptances_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, Rule::Exact, rival_proposals(), old_proposal_is_evicted())
}

/// R8: a learned value stays learned, whatever acceptances of other proposals arrive.
pub fn learned_value_is_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut burst = accept_first(3, VALUE, [0, 1]);
    burst.extend(later_proposals(BURST.into()));
    burst.push(learned(3));

    let verdict = check(property, Rule::Safe, rival_proposals(), old_proposal_is_evicted());
    let verdict = verdict.and_then(|| property.burst(&burst, obeys(Rule::Safe)));
    property.require_progress(verdict, progress::learner_learns())
}

/// Enforces `rule` on the `generated` scripts, and then on the `fixed` scripts.
fn check(
    property: &mut PropertyRunner<Script>,
    rule: Rule,
    generated: impl Strategy<Value = Vec<Step>>,
    fixed: Vec<Vec<Step>>,
) -> Verdict {
    let verdict = property.forall(generated, obeys(rule));
    verdict.and_then(|| property.every(fixed, obeys(rule)))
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

/// Generates one proposal, which every acceptor accepts once, in any order.
fn each_acceptor_once() -> impl Strategy<Value = Vec<Step>> {
    (small_numbers(), 1..=7_usize).prop_flat_map(|(number, total)| {
        let acceptances = Vec::from_iter((0..total).map(|from| acceptance(number, from)));
        let shuffled = Just(acceptances).prop_shuffle();
        shuffled.prop_map(move |acceptances| with_queries(total, acceptances))
    })
}

/// Generates acceptances of one proposal by random acceptors, which therefore often repeat.
fn duplicates() -> impl Strategy<Value = Vec<Step>> {
    (small_numbers(), 2..=6_usize).prop_flat_map(|(number, total)| {
        let message = (0..total).prop_map(move |from| acceptance(number, from));
        vec(message, 1..8).prop_map(move |acceptances| with_queries(total, acceptances))
    })
}

/// Generates acceptances of the same value under random numbers.
fn one_value_under_many_numbers() -> impl Strategy<Value = Vec<Step>> {
    (3..=5_usize).prop_flat_map(|total| {
        let message = (small_numbers(), 0..total).prop_map(|(number, from)| learn(number, VALUE, from));
        vec(message, 1..10).prop_map(move |acceptances| with_queries(total, acceptances))
    })
}

/// Generates [`rival_proposals_of`] three to five acceptors.
fn rival_proposals() -> impl Strategy<Value = Vec<Step>> {
    (3..=5_usize).prop_flat_map(rival_proposals_of)
}

/// Generates a proposal that all `total` acceptors accept, shuffled with older proposals of other
/// values. Afterwards some acceptances are repeated, and later proposals of the chosen value
/// follow.
fn rival_proposals_of(total: usize) -> impl Strategy<Value = Vec<Step>> {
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

/// Returns a script in which these `acceptors` accept a value under [`FIRST`], one after another.
fn accept_first(total: usize, value_id: ValueId, acceptors: impl IntoIterator<Item = RoleIndex>) -> Vec<Step> {
    with_queries(total, acceptors.into_iter().map(|from| learn(FIRST, value_id, from)))
}

/// Returns scripts that catch a special treatment of empty or long values, and a mask or a counter
/// that is too small. Just over half of the acceptors accept, from the highest ID downwards.
fn unusual_values_and_sizes() -> Vec<Vec<Step>> {
    let script = |total: usize, value_id| accept_first(total, value_id, (total / 2 - 1..total).rev());
    vec![
        script(4, EMPTY),
        script(3, LONG),
        script(PAST_128, VALUE),
        script(MAJORITY_PAST_U8, VALUE),
    ]
}

/// Returns scripts in which two of three acceptors accept a value under different numbers, which
/// have the same round or the same proposer.
fn similar_numbers_are_merged() -> Vec<Vec<Step>> {
    let numbers = wide_numbers();

    let mut scripts = Vec::new();
    for (index, &lower) in numbers.iter().enumerate() {
        for &higher in &numbers[index + 1..] {
            if lower.round == higher.round || lower.proposer == higher.proposer {
                scripts.push(with_queries(3, [learn(lower, VALUE, 0), learn(higher, VALUE, 1)]));
            }
        }
    }
    scripts
}

/// Returns scripts in which many later proposals reach one of three acceptors, before or after the
/// first proposal has its majority.
fn old_proposal_is_evicted() -> Vec<Vec<Step>> {
    let first_vote = accept_first(3, VALUE, [0]);
    let deciding_vote = accept_first(3, VALUE, [1]);
    let later = later_proposals(LONG_HISTORY);

    let before_the_majority = [first_vote.clone(), later.clone(), deciding_vote.clone()].concat();
    let after_the_majority = [first_vote, deciding_vote, later, vec![learned(3)]].concat();
    vec![before_the_majority, after_the_majority]
}

/// Returns `count` proposals above [`FIRST`], which only the acceptor 0 accepts.
fn later_proposals(count: u64) -> Vec<Step> {
    let mut steps = Vec::new();
    for round in FIRST.round + 1..=FIRST.round + count {
        steps.push(learn(Number { round, proposer: 0 }, VALUE, 0));
    }
    steps
}

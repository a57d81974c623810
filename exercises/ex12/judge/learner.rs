//! Checks of a single learner.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{LONG, Number, Response, Script, Slot, Step, ValueId, steps::*, value_for};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::vacuity::About;
use crate::judge::{
    LONG_HISTORY, MAJORITY_PAST_U8, PAST_64, PAST_128, Predicate, is_majority, number, slot, wide_numbers,
};

/// R8: a value is not learned before more than half of the acceptors have accepted it.
pub fn learner_waits_for_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = count_acceptances(property, is_safe);
    property.require_progress(verdict, About::Learning.progress())
}

/// R8: a value is learned as soon as more than half of the acceptors have accepted it.
pub fn majority_of_acceptances_is_learned(property: &mut PropertyRunner<Script>) -> Verdict {
    count_acceptances(property, matches_model)
}

/// Checks `predicate` while the acceptors report one proposal in turn.
fn count_acceptances(property: &mut PropertyRunner<Script>, predicate: Predicate) -> Verdict {
    let script = (slot(), number(), 1..=7_u16).prop_flat_map(|(l, number, total)| {
        let acceptors = Just((0..total).collect::<Vec<u16>>()).prop_shuffle();
        acceptors.prop_map(move |acceptors| {
            let heard = |from| [learn(l, number, value_for(number), from), learned(l, total)];
            [vec![learned(l, total)], acceptors.into_iter().flat_map(heard).collect()].concat()
        })
    });
    property.cases(96).forall(script, predicate).and_then(|| {
        let scripts = [(4, 0), (3, LONG), (PAST_128, 1), (MAJORITY_PAST_U8, 1)].map(|(total, value_id)| {
            acceptances(total, value_id, (total / 2 - 1..total).rev().map(|from| (FIRST, from)))
        });
        property.every(scripts.to_vec(), predicate)
    })
}

/// R8: a duplicated acceptance counts once.
pub fn learner_counts_a_duplicate_acceptance_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), number(), 2..=5_u16).prop_flat_map(|(l, number, total)| {
        let heard = (0..total).prop_map(move |from| [learn(l, number, value_for(number), from), learned(l, total)]);
        vec(heard, 1..8).prop_map(|heard| heard.concat())
    });
    let verdict = property.forall(script, is_safe).and_then(|| {
        property.every(
            [3, PAST_64]
                .map(|half| acceptances(2 * half, 1, (0..half).chain(0..=half).map(|from| (FIRST, from))))
                .to_vec(),
            is_safe,
        )
    });
    property.require_progress(verdict, About::Learning.progress())
}

/// R8: acceptances under different numbers do not add up, also if they are of the same value.
pub fn learner_counts_each_proposal_number_separately(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 3..=5_u16).prop_flat_map(|(l, total)| {
        let heard =
            (0..total, number()).prop_map(move |(from, number)| [learn(l, number, SHARED, from), learned(l, total)]);
        vec(heard, 1..10).prop_map(|heard| heard.concat())
    });
    let verdict = property.forall(script, is_safe).and_then(|| {
        let others = wide_numbers();
        let scripts = others.iter().flat_map(|one| {
            others
                .iter()
                .filter(move |other| one < *other && (one.round == other.round || one.proposer == other.proposer))
                .map(move |other| acceptances(3, SHARED, [(*one, 0), (*other, 1)]))
        });
        property.every(scripts, is_safe)
    });
    property.require_progress(verdict, About::Learning.progress())
}

/// R8: the order of the messages does not matter: an acceptance counts, whatever its acceptor has
/// accepted since.
pub fn learner_counts_acceptances_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    mix_proposals(property, matches_model)
}

/// R8: a learned value stays learned, whatever acceptances of other proposals arrive.
pub fn learned_value_is_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut burst = acceptances(3, SHARED, [(FIRST, 0), (FIRST, 1)]);
    burst.extend(later_proposals(BURST.into()));
    burst.push(learned(0, 3));

    let verdict = mix_proposals(property, is_safe).and_then(|| property.burst(&burst, is_safe));
    property.require_progress(verdict, About::Learning.progress())
}

/// Checks `predicate` on acceptances of several proposals, in any order.
fn mix_proposals(property: &mut PropertyRunner<Script>, predicate: Predicate) -> Verdict {
    // Each older value has one acceptor, so only the last can be chosen.
    let script = (slot(), 3..=5_u16, vec(0..5_u16, 1..6)).prop_flat_map(|(l, total, older)| {
        let last = Number { round: 3, proposer: 1 };
        let older = older.into_iter().map(move |from| {
            let from = from % total;
            let number = Number {
                round: 1,
                proposer: from.into(),
            };
            learn(l, number, value_for(number), from)
        });
        let newer = (0..total).map(move |from| learn(l, last, value_for(last), from));
        let all: Vec<Step> = older.chain(newer).collect();
        Just(all).prop_shuffle().prop_map(move |all| {
            all.into_iter()
                .flat_map(|step| [step, learned(l, total)])
                .collect::<Vec<_>>()
        })
    });
    property.forall(script, predicate).and_then(|| {
        // Many later proposals reach one acceptor, before or after the first has its majority.
        let later = later_proposals(LONG_HISTORY);
        let [one, two] = [0, 1].map(|from| acceptances(3, SHARED, [(FIRST, from)]));
        property.every(
            vec![
                [&one[..], &later, &two].concat(),
                [one, two, later, vec![learned(0, 3)]].concat(),
            ],
            predicate,
        )
    })
}

/// Returns `count` proposals above [`FIRST`], which only acceptor 0 accepts.
fn later_proposals(count: u64) -> Vec<Step> {
    let rounds = (1..=count).map(|later| FIRST.round + later);
    rounds
        .map(|round| learn(0, Number { round, proposer: 0 }, SHARED, 0))
        .collect()
}

/// The value and the acceptors of each proposal number.
#[derive(Default)]
pub struct Acceptances(BTreeMap<Number, (ValueId, BTreeSet<u16>)>);

impl Acceptances {
    /// Records an acceptance. Returns `false` if its number has another value.
    pub fn hear(&mut self, number: Number, value_id: ValueId, from: impl Into<u16>) -> bool {
        let (known, acceptors) = self.0.entry(number).or_insert((value_id, BTreeSet::new()));
        acceptors.insert(from.into());
        *known == value_id
    }

    /// Returns the highest ID among the recorded acceptors, or 0 if there is none.
    fn last(&self) -> u16 {
        let acceptors = self.0.values().flat_map(|(_, acceptors)| acceptors);
        acceptors.copied().max().unwrap_or(0)
    }

    /// The values that a majority accepted under one number. A correct run has one at most.
    pub fn chosen(&self, total: usize) -> BTreeSet<ValueId> {
        let chosen = self.0.values().filter(|(_, by)| is_majority(by.len(), total));
        chosen.map(|(value_id, _)| *value_id).collect()
    }
}

/// The property that a learner returns a value exactly when it is chosen.
fn matches_model(case: &Case<'_, Script>) -> Result<(), Violation> {
    compare_with_model(case, false)
}

/// The property that a learner returns only a chosen value, and then keeps it.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    compare_with_model(case, true)
}

/// Compares learners with the model, unless no run of Paxos could produce the script.
fn compare_with_model(case: &Case<'_, Script>, may_wait: bool) -> Result<(), Violation> {
    let mut decided = BTreeSet::new();
    let mut tallies = BTreeMap::<Slot, Acceptances>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (
                Step::learn {
                    l,
                    number,
                    value_id,
                    from,
                },
                _,
            ) => {
                let is_possible = tallies.entry(*l).or_default().hear(*number, *value_id, *from);
                if !is_possible {
                    return Ok(());
                }
            }
            (Step::learned { l, total }, Response::learned(known)) => {
                let tallies = tallies.entry(*l).or_default();
                let chosen = tallies.chosen(usize::from(*total));
                if chosen.len() > 1 || tallies.last() >= *total {
                    return Ok(());
                }
                let right = chosen.first().copied();
                if known.is_some() {
                    decided.insert((*l, *total));
                }
                if *known != right && (!may_wait || decided.contains(&(*l, *total))) {
                    return Err(Violation::wrong_value(at, right, known));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

const FIRST: Number = Number { round: 1, proposer: 1 };
/// A value that is accepted under several numbers.
const SHARED: ValueId = 7;

/// Returns acceptances of `value_id`, each followed by a call to `learned_value`.
fn acceptances(total: u16, value_id: ValueId, all: impl IntoIterator<Item = (Number, u16)>) -> Vec<Step> {
    all.into_iter()
        .flat_map(|(number, from)| [learn(0, number, value_id, from), learned(0, total)])
        .collect()
}

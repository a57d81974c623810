//! Tendermint: rounds, heights, and what a lock is for. The statement settles every answer here, so each must be the reference's.

use std::collections::BTreeMap;

use ex24_protocol::{Script, Step, Word, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::hotstuff::matches_on_steps;

/// R16, R18: a round that fails is followed by the next, a decision by round 0 of the next height.
pub fn rounds_and_heights_are_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => Just(next_round()), 2 => (1..5_u8).prop_map(decide)];
    let script = vec(step, 1..12).prop_map(|steps| {
        let queries = steps.into_iter().flat_map(|step| [step, position()]);
        queries.chain([decisions()]).collect()
    });
    property.cases(48).forall(script, |case| as_settled(case, |_, _| true))
}

/// R16, R18: propose, prevote, precommit; then the next round or height begins anew.
pub fn a_round_goes_through_its_phases(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = rounds().prop_map(|steps| steps.into_iter().flat_map(|step| [step, stage()]).collect());
    property.cases(48).forall(script, |case| {
        as_settled(case, |_, step| matches!(step, Step::stage {}))
    })
}

/// R17: a polka locks its value and its round, whatever was locked before; a failed round changes no lock.
pub fn a_polka_locks(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = rounds().prop_map(|steps| steps.into_iter().flat_map(|step| [step, locked()]).collect());
    property.cases(64).forall(script, |case| {
        as_settled(case, |_, step| matches!(step, Step::locked {}))
    })
}

/// R17: a replica that is locked prevotes for its value, or for one that had a polka since, and for nothing else.
pub fn a_lock_decides_the_vote(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(192)
        .forall(rounds(), |case| as_settled(case, |_, _| true))
}

/// R17: a decision ends the lock: at the next height any value can be voted for.
pub fn a_new_height_is_free(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (rounds(), 1..4_u8, 1..4_u8).prop_map(|(steps, decided, next)| {
        let ending = [decide(decided), locked(), prevote(next, None)];
        steps.into_iter().chain(ending).collect()
    });
    property.cases(48).forall(script, |case| {
        let mut steps = case.steps();
        let decision = steps.position(|(_, step, _)| matches!(step, Step::decide { .. }));
        as_settled(case, |at, _| decision.is_some_and(|decision| at > decision))
    })
}

/// These steps return what the reference returns, in counterexamples that can happen. While one is
/// shortened, rounds may run into each other: then a replica gets two proposals in a round, or one
/// that had its polka in a round to come, and what it answers is left open.
fn as_settled(case: &Case<'_, Script>, is_about: impl Fn(usize, &Step) -> bool) -> Result<(), Violation> {
    let (mut round, mut has_proposal) = (0, false);
    let mut polkas = BTreeMap::<u32, Word>::new();
    for (_, step, _) in case.steps() {
        let is_possible = match step {
            Step::prevote { word, valid_round } => {
                let fits = |valid: u32| valid < round && polkas.get(&valid).is_none_or(|had| had == word);
                !std::mem::replace(&mut has_proposal, true) && valid_round.is_none_or(fits)
            }
            Step::polka { word } => {
                has_proposal = true;
                polkas.insert(round, *word).is_none()
            }
            Step::next_round {} => {
                (round, has_proposal) = (round + 1, false);
                true
            }
            Step::decide { .. } => {
                (round, has_proposal) = (0, false);
                polkas.clear();
                true
            }
            _ => true,
        };
        if !is_possible {
            return Ok(());
        }
    }
    matches_on_steps(case, is_about)
}

/// Some rounds of one height: a proposal, perhaps one that says when it had a polka, and perhaps a polka for it.
fn rounds() -> impl Strategy<Value = Vec<Step>> {
    let round = (1..4_u8, prop::option::of(0..6_usize), any::<bool>());
    vec(round, 1..7).prop_map(|rounds| {
        let mut polkas: Vec<Option<Word>> = Vec::new();
        let mut script = Vec::new();
        for (word, valid, has_polka) in rounds {
            // Two values never have a polka in one round.
            let is_possible = |round: &usize| polkas.get(*round).is_some_and(|had| had.is_none_or(|had| had == word));
            let valid = valid.filter(is_possible).map(|round| round as u32);
            script.push(prevote(word, valid));
            if has_polka {
                script.push(polka(word));
            }
            script.push(next_round());
            polkas.push(has_polka.then_some(word));
        }
        script
    })
}

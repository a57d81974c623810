//! What traitors must not achieve: that honest replicas execute different requests under one number.
//!
//! The traitors do all that can help them: they speak for every request, to everybody, before and after the others.

use ex24_protocol::{Lie, Name, Place, Reach, Script, Step, Traitors, Word, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::group::{ALL, agree, ending};
use crate::judge::silence::{About, unless_silent};

/// R9: a primary that gives a number to different requests, one for each half, does not split the replicas.
pub fn a_primary_cannot_say_two_things(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = splits().map(|(faults, some)| {
        let halves = [
            group(faults, Traitors::First),
            lie(0, some, number_one(1, 1)),
            lie(0, !some, number_one(2, 2)),
        ];
        stir(&halves, faults, &[Name::Own], &[1, 2])
    });
    let verdict = property.every(scripts.collect(), agree);
    unless_silent(property, About::Agreement, verdict)
}

/// R4, R9: one digest, and different requests with it: a replica that does not look executes something else than the others.
pub fn a_digest_does_not_stand_for_two_requests(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = splits().map(|(faults, some)| {
        let halves = [
            group(faults, Traitors::First),
            lie(0, some, number_one(1, 1)),
            lie(0, !some, number_one(2, 1)),
        ];
        stir(&halves, faults, &[Name::Own], &[1])
    });
    let verdict = property.every(scripts.collect(), agree);
    unless_silent(property, About::Agreement, verdict)
}

/// R8, R9: what a traitor says in the names of others is not theirs.
pub fn nobody_speaks_for_others(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = splits().map(|(faults, some)| {
        let halves = [
            group(faults, Traitors::First),
            lie(0, some, number_one(1, 1)),
            lie(0, !some, number_one(2, 2)),
        ];
        let names: Vec<Name> = (0..=3 * faults).map(Name::Of).collect();
        stir(&halves, faults, &names, &[1, 2])
    });
    let verdict = property.every(scripts.collect(), agree);
    unless_silent(property, About::Agreement, verdict)
}

/// R8, R9: a replica that does not lead the view gives no numbers.
pub fn only_the_primary_gives_numbers(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..8_u16).prop_map(|some| {
        let usurper = [group(1, Traitors::Last), lie(0, some, number_one(2, 2))];
        let mut script = stir(&usurper, 1, &[Name::Own], &[2]);
        script.push(propose(0, 1));
        script
    });
    let verdict = property.cases(24).forall_then(script, &[settle()], |case| {
        agree(case)?;
        let usurped = ending(case)
            .into_iter()
            .find(|(_, log)| log.iter().any(|(_, word)| *word == 2));
        match usurped {
            Some((place, _)) => Err(Violation::at(
                case.steps().count() - 1,
                format!("r{place} has executed request 2, which the primary gave no number"),
            )),
            None => Ok(()),
        }
    });
    unless_silent(property, About::Agreement, verdict)
}

/// Groups with one and two traitors, and a part of the replicas: each part of the three honest ones, some of the five.
fn splits() -> impl Iterator<Item = (u8, Reach)> {
    let three = (1..7).map(|some| (1, some << 1));
    let five = [0b1, 0b11, 0b101, 0b1_1100, 0b111].map(|some| (2, some << 2));
    three.chain(five)
}

fn number_one(word: Word, digest: Word) -> Lie {
    Lie::PrePrepare {
        view: 0,
        seq: 1,
        word,
        digest,
    }
}

/// What was said so far, then all traitors support these requests in these names, before the honest replicas talk and after.
fn stir(first: &[Step], faults: u8, names: &[Name], words: &[Word]) -> Vec<Step> {
    let voices = |by: Place| {
        let each = names
            .iter()
            .flat_map(|name| words.iter().map(move |word| (*name, *word)));
        each.flat_map(move |(name, word)| {
            let prepare = Lie::Prepare(name, 0, 1, word);
            let commit = Lie::Commit(name, 0, 1, word);
            [lie(by, ALL, prepare), lie(by, ALL, commit)]
        })
    };
    let support: Vec<Step> = (0..faults).flat_map(voices).collect();
    [first, &support, &[settle()], &support, &[settle()]].concat()
}

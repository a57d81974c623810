//! Checks of Tendermint's rounds and locks.

use std::collections::BTreeMap;

use ex24_protocol::{EMPTY, LONG, RequestId, Response, Script, Step, lines, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::hotstuff::matches_on_steps;

/// Values, some of which are prefixes of others.
const VALUES: &[RequestId] = &[1, 1, 2, 10, EMPTY];

const PREVOTE_RULE: &str = "R17: `prevote` returns the proposed value, unless the replica is locked on another one \
    and `valid_round` is `None` or before the round of the lock.";

/// More rounds than a design might keep a lock for.
const MANY_ROUNDS: usize = 70;

/// R16, R18: `advance_round` starts the next round, and `commit` records its value and starts round
/// 0 of the next height.
pub fn tendermint_advances_rounds_and_heights(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => Just(next_round()), 2 => select(VALUES).prop_map(decide)];
    let script = vec(step, 1..12).prop_map(|steps| {
        let queries = steps.into_iter().flat_map(|step| [step, position()]);
        queries.chain([decisions()]).collect()
    });
    property
        .cases(48)
        .forall(script, |case| matches_if_specified(case, |_, _| true))
        .and_then(|| {
            let long = [
                vec![next_round(); 1100],
                vec![position(), decide(LONG)],
                vec![decide(1); 1100],
                vec![position(), decisions()],
            ];
            property.every(shrink::never([long.concat()]), matches_reference)
        })
}

/// R16, R18: each round starts in `Propose`; `prevote` leads to `Prevote` and `on_polka` to
/// `Precommit`.
pub fn tendermint_round_goes_from_propose_to_precommit(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = rounds().prop_map(|steps| steps.into_iter().flat_map(|step| [step, stage()]).collect());
    property
        .cases(48)
        .forall(script, |case| {
            matches_if_specified(case, |_, step| matches!(step, Step::stage {}))
        })
        .and_then(|| {
            let steps = [
                prevote(1, None),
                decide(1),
                polka(2),
                decide(2),
                prevote(3, None),
                polka(3),
            ];
            property.every(
                shrink::by_steps([steps
                    .into_iter()
                    .flat_map(|step| [stage(), step])
                    .chain([stage()])
                    .collect()]),
                |case| matches_if_specified(case, |_, step| matches!(step, Step::stage {})),
            )
        })
}

/// R17: `on_polka` replaces the lock by its value and the current round, and the lock survives
/// round changes.
pub fn tendermint_polka_locks_its_value_and_round(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = rounds().prop_map(|steps| steps.into_iter().flat_map(|step| [step, locked()]).collect());
    property.cases(64).forall(script, |case| {
        matches_if_specified(case, |_, step| matches!(step, Step::locked {}))
    })
}

/// R17: a locked replica prevotes only for the locked value or for one whose `valid_round` is not
/// before the lock.
pub fn tendermint_prevote_respects_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(192)
        .forall(rounds(), |case| matches_if_specified(case, |_, _| true))
        .and_then(|| {
            let scripts = [(1, 1, 2), (1, LONG, LONG + 1), (256, 10, 1)].map(|(round, held, other)| {
                let later = vec![
                    polka(held),
                    next_round(),
                    prevote(other, Some(round - 1)),
                    next_round(),
                    prevote(other, Some(round + 1)),
                ];
                [
                    vec![next_round(); round as usize],
                    later,
                    vec![next_round(); MANY_ROUNDS],
                    vec![prevote(other, None), locked()],
                ]
                .concat()
            });
            property.every(shrink::never(scripts), matches_reference)
        })
}

/// R17: a decision ends the lock: at the next height any value can be voted for.
pub fn tendermint_commit_releases_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec((rounds(), select(VALUES)), 2..4).prop_map(|heights| {
        let steps = heights.into_iter().flat_map(|(steps, decided)| {
            [
                steps,
                vec![locked(), decide(decided), locked(), position(), decisions()],
            ]
            .concat()
        });
        steps.collect()
    });
    property.cases(48).forall(script, |case| {
        let mut steps = case.steps();
        let decision = steps.position(|(_, step, _)| matches!(step, Step::decide { .. }));
        matches_if_specified(case, |at, _| decision.is_some_and(|decision| at > decision))
    })
}

/// Compares the selected steps with the reference, unless shrinking has made the script impossible,
/// for example with two proposals in one round.
fn matches_if_specified(case: &Case<'_, Script>, is_selected: impl Fn(usize, &Step) -> bool) -> Result<(), Violation> {
    let (mut round, mut has_proposal) = (0, false);
    let mut polkas = BTreeMap::<u32, RequestId>::new();
    for (_, step, _) in case.steps() {
        let is_possible = match step {
            Step::prevote {
                request_id,
                valid_round,
            } => {
                let fits = |valid: u32| valid < round && polkas.get(&valid).is_none_or(|had| had == request_id);
                !std::mem::replace(&mut has_proposal, true) && valid_round.is_none_or(fits)
            }
            Step::polka { request_id } => {
                has_proposal = true;
                polkas.insert(round, *request_id).is_none()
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
    matches_on_steps(case, is_selected).map_err(|violation| match case.steps().nth(violation.step) {
        Some((_, Step::prevote { .. }, _)) => violation.rule(PREVOTE_RULE),
        _ => violation,
    })
}

/// Generates rounds of one height. Each has a proposal with an optional `valid_round`, and may have
/// a polka for any value.
fn rounds() -> impl Strategy<Value = Vec<Step>> {
    let round = (
        select(VALUES),
        prop::option::of(0..6_usize),
        prop::option::of(select(VALUES)),
    );
    vec(round, 1..7).prop_map(|rounds| {
        let mut polkas: Vec<Option<RequestId>> = Vec::new();
        let mut script = Vec::new();
        for (request_id, valid, winner) in rounds {
            // Two values never have a polka in one round.
            let is_possible = |round: &usize| {
                polkas
                    .get(*round)
                    .is_some_and(|had| had.is_none_or(|had| had == request_id))
            };
            let valid = valid.filter(is_possible).map(|round| round as u32);
            script.push(prevote(request_id, valid));
            script.extend(winner.map(polka));
            script.push(next_round());
            polkas.push(winner);
        }
        script
    })
}

/// R17: a locked replica prevotes for a value whose `valid_round` equals the round of the lock.
pub fn tendermint_prevotes_if_valid_round_equals_lock_round(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 2].map(|round| {
        [
            vec![next_round(); round as usize],
            vec![polka(1), next_round(), prevote(2, Some(round))],
        ]
        .concat()
    });
    property.every(shrink::never(scripts), matches_reference)
}

/// R17, R16: a locked replica never prevotes for another value without a quorum that is at least as
/// recent as the lock, and decided values are never lost or changed.
pub fn tendermint_keeps_locks_and_decisions(property: &mut PropertyRunner<Script>) -> Verdict {
    let heights = vec((rounds(), select(VALUES)), 1..4).prop_map(|heights| {
        let steps = heights
            .into_iter()
            .flat_map(|(steps, decided)| [steps, vec![decide(decided), decisions()]].concat());
        steps.collect::<Vec<Step>>()
    });
    let mut scripts = vec![vec![decide(1), decide(LONG), decisions()]];
    for (held, other) in [(1, 2), (1, 10), (10, 1), (EMPTY, 1), (1, EMPTY), (LONG, LONG + 1)] {
        // The second polka renews or replaces the lock.
        for (first, round) in [(held, 2), (other, 2), (held, 256)] {
            let locking = [
                vec![polka(first)],
                vec![next_round(); round as usize],
                vec![polka(held), next_round()],
            ];
            let outdated = vec![prevote(other, Some(round - 1))];
            scripts.push(
                [
                    locking.concat(),
                    outdated,
                    vec![next_round(); MANY_ROUNDS],
                    vec![prevote(other, None)],
                ]
                .concat(),
            );
        }
    }
    let verdict = property
        .cases(128)
        .forall(heights, is_safe)
        .and_then(|| property.every(scripts, is_safe));
    let at_next_height = [polka(1), decide(1), prevote(2, None)];
    let progress = Progress::new(&at_next_height, "no prevote, although `commit` ends the lock", |seen| {
        matches!(seen, Response::prevote(Some(_)))
    });
    let burst = [
        vec![decide(1); BURST.into()],
        vec![decide(2), decisions(), polka(1)],
        vec![next_round(); BURST.into()],
        vec![prevote(2, None)],
    ]
    .concat();
    property
        .require_progress(verdict, progress)
        .and_then(|| property.burst(&burst, is_safe))
}

/// The property that prevotes respect the lock. Nil, and the locked value, are always safe.
fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut round, mut lock, mut decided) = (0, None::<(RequestId, u32)>, Vec::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::next_round {}, _) => round += 1,
            (Step::polka { request_id }, _) => lock = Some((*request_id, round)),
            (Step::decide { request_id }, _) => {
                (round, lock) = (0, None);
                decided.push(*request_id);
            }
            (
                Step::prevote {
                    request_id,
                    valid_round,
                },
                Response::prevote(Some(voted)),
            ) => {
                let expected = match lock {
                    Some((held, _)) if held == *voted => continue,
                    Some((held, since)) if *valid_round < Some(since) => {
                        format!(
                            "None, because `on_polka` locked {} in round {since}, and valid_round is {valid_round:?}",
                            lines::request(held)
                        )
                    }
                    _ if voted == request_id => continue,
                    _ => "a prevote for the proposal, or None".to_owned(),
                };
                return Err(
                    Violation::new(at, expected, format!("a prevote for {}", lines::request(*voted)))
                        .rule(PREVOTE_RULE),
                );
            }
            (_, Response::decisions(values)) if *values != decided => {
                return Err(Violation::wrong_value(at, &decided, values)
                    .rule("R16: `commit` appends its value to `decisions`, which keeps them all."));
            }
            _ => {}
        }
    }
    Ok(())
}

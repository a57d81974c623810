//! Checks of Tendermint's rounds and locks, by comparison with the reference.

use std::collections::BTreeMap;

use ex24_protocol::{EMPTY, LONG, RequestId, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::{matches_on_steps, observe};

/// Values, some of which are prefixes of others.
pub const VALUES: &[RequestId] = &[1, 1, 2, 10, EMPTY];

pub const PREVOTE_RULE: &str = "R17: `prevote` returns the proposed value, unless the replica is locked on another one \
    and `valid_round` is `None` or before the round of the lock.";

/// More rounds than a design might keep a lock for.
pub const MANY_ROUNDS: u32 = 70;
/// The first round that does not fit in a byte.
pub const PAST_U8: u32 = 256;
/// The most rounds in a generated height.
const MAX_ROUNDS: u32 = 6;

/// Returns the steps that advance by `count` rounds.
pub fn skip_rounds(count: u32) -> Vec<Step> {
    vec![next_round(); count as usize]
}

/// One round of a generated height.
#[derive(Debug)]
struct Round {
    proposed: RequestId,
    /// The `valid_round` of the proposal, unless it is impossible.
    valid_round: Option<u32>,
    /// The value that gets a polka, which need not be the proposed value.
    polka: Option<RequestId>,
}

/// Generates the rounds of one height.
pub fn rounds() -> impl Strategy<Value = Vec<Step>> {
    let round = (select(VALUES), option::of(0..MAX_ROUNDS), option::of(select(VALUES))).prop_map(
        |(proposed, valid_round, polka)| Round {
            proposed,
            valid_round,
            polka,
        },
    );

    vec(round, 1..=MAX_ROUNDS as usize).prop_map(run_rounds)
}

fn run_rounds(rounds: Vec<Round>) -> Vec<Step> {
    let mut height = Height::default();
    let mut script = Vec::new();

    for round in rounds {
        let valid_round = round
            .valid_round
            .filter(|&earlier| height.may_have_had_polka(earlier, round.proposed));

        let mut steps = vec![prevote(round.proposed, valid_round)];
        steps.extend(round.polka.map(polka));
        steps.push(next_round());

        for step in steps {
            height.record(&step);
            script.push(step);
        }
    }
    script
}

/// The events of the current height, which decide the steps that can come next.
#[derive(Default)]
struct Height {
    round: u32,
    is_past_the_proposal: bool,
    /// The value that had a polka, by round.
    polkas: BTreeMap<u32, RequestId>,
}

impl Height {
    /// Returns whether `round` is over and had no polka for a value other than `value`.
    fn may_have_had_polka(&self, round: u32, value: RequestId) -> bool {
        round < self.round && self.polkas.get(&round).is_none_or(|other| *other == value)
    }

    /// Returns whether `step` can come next. A round has one proposal, and then at most one polka.
    fn allows(&self, step: &Step) -> bool {
        match *step {
            Step::prevote {
                request_id,
                valid_round,
            } => {
                let is_credible = valid_round.is_none_or(|round| self.may_have_had_polka(round, request_id));
                !self.is_past_the_proposal && is_credible
            }
            Step::polka { .. } => !self.polkas.contains_key(&self.round),
            _ => true,
        }
    }

    fn record(&mut self, step: &Step) {
        match *step {
            Step::prevote { .. } => self.is_past_the_proposal = true,
            Step::polka { request_id } => {
                self.is_past_the_proposal = true;
                self.polkas.insert(self.round, request_id);
            }
            Step::next_round {} => {
                self.round += 1;
                self.is_past_the_proposal = false;
            }
            Step::decide { .. } => *self = Self::default(),
            _ => {}
        }
    }
}

/// Compares the selected steps with the reference, unless shrinking has made the script impossible,
/// for example with two proposals in one round.
fn matches_if_possible(case: &Case<'_, Script>, is_selected: impl Fn(usize, &Step) -> bool) -> Result<(), Violation> {
    let mut height = Height::default();
    for (_, step, _) in case.steps() {
        if !height.allows(step) {
            return Ok(());
        }
        height.record(step);
    }

    let Err(violation) = matches_on_steps(case, is_selected) else {
        return Ok(());
    };
    match case.steps().nth(violation.step) {
        Some((_, Step::prevote { .. }, _)) => Err(violation.rule(PREVOTE_RULE)),
        _ => Err(violation),
    }
}

fn all_steps_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_if_possible(case, |_, _| true)
}

fn phases_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_if_possible(case, |_, step| matches!(step, Step::stage {}))
}

fn locks_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    matches_if_possible(case, |_, step| matches!(step, Step::locked {}))
}

fn matches_after_the_first_decision(case: &Case<'_, Script>) -> Result<(), Violation> {
    let decision = case
        .steps()
        .position(|(_, step, _)| matches!(step, Step::decide { .. }));
    let Some(decided_at) = decision else { return Ok(()) };

    matches_if_possible(case, |at, _| at > decided_at)
}

/// R16, R18: `advance_round` starts the next round, and `commit` records its value and starts round
/// 0 of the next height.
pub fn tendermint_advances_rounds_and_heights(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More rounds and heights than a buffer of 1024 holds.
    const MANY: u32 = 1100;

    let step = prop_oneof![3 => Just(next_round()), 2 => select(VALUES).prop_map(decide)];
    let scripts = vec(step, 1..12).prop_map(|steps| {
        let mut script = observe(steps, &[position()]);
        script.push(decisions());
        script
    });

    let mut counters_are_bounded = skip_rounds(MANY);
    counters_are_bounded.extend([position(), decide(LONG)]);
    counters_are_bounded.extend(vec![decide(1); MANY as usize]);
    counters_are_bounded.extend([position(), decisions()]);

    let verdict = property.cases(48).forall(scripts, all_steps_match);
    verdict.and_then(|| property.every(shrink::never([counters_are_bounded]), matches_reference))
}

/// R16, R18: each round starts in `Propose`; `prevote` leads to `Prevote` and `on_polka` to
/// `Precommit`.
pub fn tendermint_round_goes_from_propose_to_precommit(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = rounds().prop_map(|steps| observe(steps, &[stage()]));

    let three_heights = vec![
        prevote(1, None),
        decide(1),
        polka(2),
        decide(2),
        prevote(3, None),
        polka(3),
    ];
    let mut new_height_keeps_the_phase = vec![stage()];
    new_height_keeps_the_phase.extend(observe(three_heights, &[stage()]));

    let verdict = property.cases(48).forall(scripts, phases_match);
    verdict.and_then(|| property.every(shrink::by_steps([new_height_keeps_the_phase]), phases_match))
}

/// R17: `on_polka` replaces the lock by its value and the current round, and the lock survives
/// round changes.
pub fn tendermint_polka_locks_its_value_and_round(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = rounds().prop_map(|steps| observe(steps, &[locked()]));
    property.cases(64).forall(scripts, locks_match)
}

/// R17: a locked replica prevotes only for the locked value or for one whose `valid_round` is not
/// before the lock.
pub fn tendermint_prevote_respects_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let lock_expires = challenge_lock(1, 1, 2);
    let long_values_are_confused = challenge_lock(1, LONG, LONG + 1);
    let round_or_value_is_truncated = challenge_lock(PAST_U8, 10, 1);
    let fixed = [lock_expires, long_values_are_confused, round_or_value_is_truncated];

    let verdict = property.cases(192).forall(rounds(), all_steps_match);
    verdict.and_then(|| property.every(shrink::never(fixed), matches_reference))
}

/// Returns a script that locks `held` in `lock_round`, and then proposes `rival` three times: with
/// an earlier `valid_round`, with a later one, and without one after many rounds.
fn challenge_lock(lock_round: u32, held: RequestId, rival: RequestId) -> Vec<Step> {
    let mut script = skip_rounds(lock_round);
    script.push(polka(held));

    script.extend([next_round(), prevote(rival, Some(lock_round - 1))]);
    script.extend([next_round(), prevote(rival, Some(lock_round + 1))]);

    script.extend(skip_rounds(MANY_ROUNDS));
    script.extend([prevote(rival, None), locked()]);
    script
}

/// R17: a decision ends the lock: at the next height any value can be voted for.
pub fn tendermint_commit_releases_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let height = (rounds(), select(VALUES)).prop_map(|(mut steps, decided)| {
        steps.extend([locked(), decide(decided), locked(), position(), decisions()]);
        steps
    });
    let scripts = vec(height, 2..=3).prop_map(|heights| heights.concat());

    property.cases(48).forall(scripts, matches_after_the_first_decision)
}

/// R17: a locked replica prevotes for a value whose `valid_round` equals the round of the lock.
pub fn tendermint_prevotes_if_valid_round_equals_lock_round(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 2].map(|lock_round| {
        let mut script = skip_rounds(lock_round);
        script.extend([polka(1), next_round(), prevote(2, Some(lock_round))]);
        script
    });
    property.every(shrink::never(scripts), matches_reference)
}

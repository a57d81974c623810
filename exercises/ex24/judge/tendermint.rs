//! Checks of Tendermint's rounds and locks, by comparison with the reference.

use std::collections::BTreeMap;

use ex24_protocol::{EMPTY, RequestId, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::observe;

/// Values, some of which are prefixes of others.
const VALUES: &[RequestId] = &[1, 1, 2, 10, EMPTY];

/// The most rounds in a generated height.
const MAX_ROUNDS: u32 = 6;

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
fn rounds() -> impl Strategy<Value = Vec<Step>> {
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

/// Compares all responses with the reference, unless shrinking has made the script impossible,
/// for example with two proposals in one round.
fn matches_if_possible(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut height = Height::default();
    for (_, step, _) in case.steps() {
        if !height.allows(step) {
            return Ok(());
        }
        height.record(step);
    }

    matches_reference(case)
}

/// R11: each `advance_round` starts the next round of the same height.
pub fn tendermint_advance_round_starts_the_next_round(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = observe(vec![next_round(); 3], &[position()]);
    property.every([script], matches_reference)
}

/// R11: each `commit` starts the next height.
pub fn tendermint_commit_starts_the_next_height(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = observe(vec![decide(1), decide(2), decide(3)], &[position()]);
    property.every([script], matches_reference)
}

/// R11: `advance_round` starts the next round, and `commit` starts round 0 of the next height.
pub fn tendermint_advances_rounds_and_heights(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => Just(next_round()), 2 => (1..=3_u8).prop_map(decide)];
    let scripts = vec(step, 1..12).prop_map(|steps| observe(steps, &[position()]));
    property.cases(48).forall(scripts, matches_reference)
}

/// R11: rounds and heights count on after many calls, and whichever values are decided.
pub fn rounds_and_heights_handle_many_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    let value_decides_the_height = observe(
        vec![
            decide(1),
            decide(1),
            next_round(),
            decide(1),
            next_round(),
            decide(EMPTY),
            decide(EMPTY),
        ],
        &[position()],
    );
    let counter_wraps = |count: usize| {
        let mut script = [vec![next_round(); count], vec![position(), decide(1), position()]].concat();
        script.extend((0..count).map(|height| decide((height % 200) as RequestId)));
        script.extend([next_round(), position()]);
        script
    };

    property
        .corners(|property| property.every([value_decides_the_height], matches_reference))
        .and_then(|| property.sizes(1025, counter_wraps, matches_reference))
}

/// Generates several heights, each of which ends with a decision.
fn heights() -> impl Strategy<Value = Vec<Step>> {
    let height = (rounds(), select(VALUES)).prop_map(|(steps, decided)| [steps, vec![decide(decided)]].concat());
    vec(height, 1..=3).prop_map(|heights| heights.concat())
}

/// R19: `phase` follows the round, and `prevote` refuses exactly the values that the lock of this
/// height forbids.
pub fn tendermint_prevote_respects_the_lock(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = heights().prop_map(|steps| observe(steps, &[stage()]));
    let lock_is_not_renewed = vec![
        polka(1),
        next_round(),
        next_round(),
        polka(1),
        next_round(),
        prevote(2, Some(1)),
    ];

    let verdict = property.forall(scripts, matches_if_possible);
    verdict.and_then(|| property.every([lock_is_not_renewed], matches_if_possible))
}

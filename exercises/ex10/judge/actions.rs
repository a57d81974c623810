//! Checks of the callbacks and composite actions of failpoints.

use ex10_protocol::{Action, Condition, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::calls::{POINT, QUIET_CALLBACK, counted, error, errors_in, register_error, with_chance};
use crate::judge::comparison::compare;
use crate::judge::failpoints::{any_hit, any_point, simple_action};
use crate::judge::statistics::{Tally, probability};
use crate::judge::{CERTAIN, HALF};

/// Enough hits to detect a rate that is off by 0.1.
const DRAWS: u16 = 3000;

/// Generates nested, deterministic actions.
fn nested_action() -> impl Strategy<Value = Action> {
    const MAX_DEPTH: u32 = 3;
    const TYPICAL_SIZE: u32 = 8;
    const CHILDREN: u32 = 1;

    simple_action().prop_recursive(MAX_DEPTH, TYPICAL_SIZE, CHILDREN, |inner| {
        prop_oneof![
            (select(&[0, CERTAIN]), inner.clone()).prop_map(|(percent, action)| with_chance(percent, action)),
            (0..4_u32, inner).prop_map(|(remaining, action)| counted(remaining, action)),
        ]
    })
}

/// Generates registrations of `actions`, hits, and counts of the callbacks' calls.
fn hits_of(actions: impl Strategy<Value = Action>) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        1 => (any_point(), actions).prop_map(|(name, action)| register(name, action, None, None)),
        5 => any_hit(),
        1 => Just(callback_calls()),
    ];
    vec(step, 1..16)
}

/// R2: `maybe_fail` runs `Probability` and `CountedAction` as defined, alone or nested.
pub fn failpoint_actions_can_be_nested(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = hits_of(nested_action());
    property.cases(64).forall(generated, matches_reference)
}

/// R1: `maybe_fail` calls a `Callback` once, and gives `Triggered` if the callback fails.
pub fn callback_action_calls_its_function(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = hits_of((0..3_u8).prop_map(Action::Callback));
    property.cases(64).forall(generated, matches_reference)
}

/// R2: a `Sequence` runs each of its actions in order, at one hit or over several.
pub fn sequence_runs_every_action(property: &mut PropertyRunner<Script>) -> Verdict {
    // The totals are the same whether a hit runs the whole sequence or its next action.
    let sequence = Action::Sequence(vec![counted(1, QUIET_CALLBACK), counted(1, error())]);
    let sequence_stops_early = vec![
        register(POINT.into(), sequence, None, None),
        errors_in(2),
        callback_calls(),
    ];
    compare(property, &[sequence_stops_early])
}

/// R2, R3: `Probability` and `WithProbability` draw independently at each hit, at the given rate.
pub fn failpoint_fires_with_its_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let unconditional = |action| register(POINT.into(), action, None, None);
    let coin_flip = || with_chance(HALF, error());

    let nested_actions_share_a_draw = unconditional(with_chance(HALF, coin_flip()));
    let condition_shares_the_draw = register(POINT.into(), coin_flip(), Some(Condition::Probability(HALF)), None);

    let mut failpoints = vec![(nested_actions_share_a_draw, 25), (condition_shares_the_draw, 25)];
    for percent in [0, 1, 30, 99, CERTAIN] {
        failpoints.push((unconditional(with_chance(percent, error())), percent));
        failpoints.push((register_error(Some(Condition::Probability(percent)), None), percent));
    }

    let mut verdict = Verdict::Passed;
    for (registration, error_percent) in failpoints {
        verdict = verdict.and_then(|| check_error_rate(property, registration, error_percent));
    }
    verdict
}

/// Hits the failpoint of `registration` many times, and requires about `percent` of errors.
fn check_error_rate(property: &mut PropertyRunner<Script>, registration: Step, percent: u8) -> Verdict {
    let script = [registration, errors_in(DRAWS)];
    property.every(shrink::never([script]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::count_errors(errors) = response {
                let tally = Tally {
                    count: *errors as usize,
                    draws: DRAWS.into(),
                };
                tally.check_unseeded(at, "failed calls", probability(percent))?;
            }
        }
        Ok(())
    })
}

//! Checks of the composite actions of failpoints.

use ex10_protocol::{Action, Condition, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::calls::{LONG_RUN, POINT, QUIET_CALLBACK, counted, error, errors_in, register_error, with_chance};
use crate::judge::comparison::compare;
use crate::judge::failpoints::{any_hit, any_point, simple_action};
use crate::judge::statistics::{Tally, probability};
use crate::judge::{CERTAIN, DEPTH, HALF, PAST_U8, PAST_U16};

/// Enough hits to detect a rate that is off by 0.1.
const DRAWS: u16 = 3000;

/// Generates nested, deterministic actions.
fn nested_action() -> impl Strategy<Value = Action> {
    const MAX_DEPTH: u32 = 3;
    const TYPICAL_SIZE: u32 = 8;
    const TYPICAL_SEQUENCE: u32 = 3;

    simple_action().prop_recursive(MAX_DEPTH, TYPICAL_SIZE, TYPICAL_SEQUENCE, |inner| {
        prop_oneof![
            (select(&[0, CERTAIN]), inner.clone()).prop_map(|(percent, action)| with_chance(percent, action)),
            (0..4_u32, inner.clone()).prop_map(|(remaining, action)| counted(remaining, action)),
            vec(inner, 0..4).prop_map(Action::Sequence),
        ]
    })
}

/// R2: `Probability` at 0 or 100 percent, `CountedAction` and `Sequence` work alone and nested.
pub fn failpoint_actions_can_be_nested(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => (any_point(), nested_action()).prop_map(|(name, action)| register(name, action, None, None)),
        5 => any_hit(),
        1 => Just(callback_calls()),
    ];
    let fixed = actions_with_counters().map(use_up_and_restart);

    let verdict = property.cases(128).forall(vec(step, 1..16), matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// Returns actions whose counters are easily mishandled.
fn actions_with_counters() -> [Action; 9] {
    let call_and_fail = || Action::Sequence(vec![QUIET_CALLBACK, error()]);

    let zero_is_unlimited = counted(0, error());
    let counter_is_a_byte = counted(PAST_U8, error());
    let counter_has_16_bits = counted(PAST_U16, error());
    let nested_counters_are_shared = counted(3, counted(2, call_and_fail()));
    let sequence_is_truncated = counted(1, Action::Sequence(vec![QUIET_CALLBACK; PAST_U8 as usize]));
    let unreached_counter_is_spent = Action::Sequence(vec![
        counted(1, call_and_fail()),
        Action::Off,
        counted(2, call_and_fail()),
        QUIET_CALLBACK,
    ]);
    let idle_action_ends_the_sequence = Action::Sequence(vec![
        with_chance(0, call_and_fail()),
        counted(1, Action::Off),
        Action::Callback(1),
        counted(1, error()),
    ]);
    let failed_draw_spends_the_counter = with_chance(HALF, counted(20, error()));

    let mut depth_is_bounded = error();
    for _ in 0..DEPTH {
        depth_is_bounded = counted(2, depth_is_bounded);
    }

    [
        zero_is_unlimited,
        counter_is_a_byte,
        counter_has_16_bits,
        nested_counters_are_shared,
        sequence_is_truncated,
        unreached_counter_is_spent,
        idle_action_ends_the_sequence,
        failed_draw_spends_the_counter,
        depth_is_bounded,
    ]
}

/// Returns a script that uses up the counters of `action`. Resetting the hits must not restart the
/// counters, but setting the action again must.
fn use_up_and_restart(action: Action) -> Vec<Step> {
    vec![
        set(POINT.into(), action.clone()),
        errors_in(LONG_RUN),
        callback_calls(),
        reset_counts(),
        errors_in(2),
        set(POINT.into(), action),
        errors_in(LONG_RUN),
    ]
}

/// R2, R3: `Probability` and `WithProbability` draw independently at each hit, at the given rate.
pub fn failpoint_fires_with_its_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let unconditional = |action| register(POINT.into(), action, None, None);
    let coin_flip = || with_chance(HALF, error());

    let draw_ends_the_sequence = unconditional(Action::Sequence(vec![with_chance(HALF, Action::Off), error()]));
    let nested_actions_share_a_draw = unconditional(with_chance(HALF, coin_flip()));
    let condition_shares_the_draw = register(POINT.into(), coin_flip(), Some(Condition::Probability(HALF)), None);
    let sequence_shares_a_draw = unconditional(Action::Sequence(vec![coin_flip(), coin_flip()]));

    let mut failpoints = vec![
        (draw_ends_the_sequence, CERTAIN),
        (nested_actions_share_a_draw, 25),
        (condition_shares_the_draw, 25),
        (sequence_shares_a_draw, 75),
    ];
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
                tally.check(at, "calls fail", probability(percent))?;
            }
        }
        Ok(())
    })
}

//! Checks of `ClockSimulator`.

use crate::judge::{ODD_NANOS, PAST_F64, compare, node};
use ex10_protocol::{Op, Reading, Response, Script, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

fn advance_or_sleep() -> impl Strategy<Value = Step> {
    let nanos = || (0..100_000_u64).prop_map(|millis| millis * 1_000_000);
    prop_oneof![nanos().prop_map(advance), nanos().prop_map(sleep)]
}

/// R8: at scale 0, `now` is the exact sum of all `advance` and `sleep` durations, concurrent
/// ones too, and neither waits.
pub fn advance_and_sleep_add_to_the_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(
            vec(prop_oneof![advance_or_sleep(), Just(now())], 1..12),
            matches_reference,
        )
        .and_then(|| {
            compare(
                property,
                &[0, 1, ODD_NANOS, PAST_F64].map(|nanos| vec![advance(nanos), now(), sleep(nanos), now()]),
            )
        })
        .and_then(|| property.atomic(vec![vec![race(Op::Advance, Op::Advance, Schedule::default()), now()]]))
}

/// R8: `now_for_node` adds the node's latest skew, without going below zero.
pub fn now_for_node_adds_the_clock_skew(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        1 => advance_or_sleep(),
        2 => (node(), -200_000..200_000_i64).prop_map(|(node, millis)| skew(node, millis)),
        3 => node().prop_map(now_of),
        1 => Just(now()),
    ];
    property
        .cases(96)
        .forall(vec(steps, 1..16), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[1, -1, -2, 1 << 32, -(1 << 32), i64::MIN].map(|millis| {
                    // The name of one node is a prefix of the other's.
                    let (node, similar) = RELATED_IDS[0];
                    let other_millis = 7;
                    vec![
                        advance(ODD_NANOS),
                        skew(node, millis),
                        now_of(node),
                        now_of(similar),
                        skew(similar, other_millis),
                        skew(node, 0),
                        now_of(node),
                        now_of(similar),
                    ]
                }),
            )
        })
}

/// R8: `time_scale` multiplies real time, but not `advance` or `sleep`.
pub fn time_scale_multiplies_real_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 50, 100, 250, 10_000].map(|percent| vec![scaled(percent)]);
    property.every(scripts, |case: &Case<'_, Script>| {
        case.steps().try_for_each(|(at, _, response)| match response {
            Response::scaled(reading) if *reading != Reading::OnTime => {
                let actual = if *reading == Reading::Behind {
                    "an earlier time"
                } else {
                    "a later time"
                };
                Err(Violation::new(
                    at,
                    "20 s plus the scaled real time, within 1 ms",
                    actual,
                ))
            }
            _ => Ok(()),
        })
    })
}

//! Checks of `ClockSimulator`.

use ex10_protocol::{NODES, Op, Reading, Response, Script, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::comparison::compare;
use crate::judge::{Case, NANOS_PER_MS, ODD_NANOS, PAST_F64, PAST_U32};

fn advance_or_sleep() -> impl Strategy<Value = Step> {
    let nanos = || (0..100_000_u64).prop_map(|millis| millis * NANOS_PER_MS);
    prop_oneof![nanos().prop_map(advance), nanos().prop_map(sleep)]
}

/// R8: at scale 0, `now` is the exact sum of all `advance` and `sleep` durations, concurrent
/// ones too, and neither waits.
pub fn advance_and_sleep_add_to_the_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(prop_oneof![advance_or_sleep(), Just(now())], 1..12);
    let time_is_rounded = [0, 1, ODD_NANOS, PAST_F64].map(|nanos| vec![advance(nanos), now(), sleep(nanos), now()]);
    let advance_is_lost = vec![race(Op::Advance, Op::Advance, Schedule::default()), now()];

    property
        .cases(64)
        .forall(generated, matches_reference)
        .and_then(|| compare(property, &time_is_rounded))
        .and_then(|| property.atomic(vec![advance_is_lost]))
}

/// R8: `now_for_node` adds the node's latest skew, without going below zero.
pub fn now_for_node_adds_the_clock_skew(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => advance_or_sleep(),
        2 => (0..NODES, -200_000..200_000_i64).prop_map(|(node, millis)| set_skew(node, millis)),
        3 => (0..NODES).prop_map(now_for_node),
        1 => Just(now()),
    ];

    let huge_ms = PAST_U32 as i64;
    let fixed = [1, -1, -2, huge_ms, -huge_ms, i64::MIN].map(skew_is_rounded_or_shared);

    let verdict = property.cases(96).forall(vec(step, 1..16), matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// Returns a script that sets and clears a node's skew, and also reads a node with a similar name.
fn skew_is_rounded_or_shared(skew_ms: i64) -> Vec<Step> {
    let (node, similar) = RELATED_IDS[0];
    let other_skew_ms = 7;
    vec![
        advance(ODD_NANOS),
        set_skew(node, skew_ms),
        now_for_node(node),
        now_for_node(similar),
        set_skew(similar, other_skew_ms),
        set_skew(node, 0),
        now_for_node(node),
        now_for_node(similar),
    ]
}

/// R8: `time_scale` multiplies real time, but not `advance` or `sleep`.
pub fn time_scale_multiplies_real_time(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 50, 100, 250, 10_000].map(|percent| vec![read_scaled_clock(percent)]);
    property.every(scripts, is_on_time)
}

/// Requires that each scaled clock shows a time within its expected range.
fn is_on_time(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let actual = match response {
            Response::read_scaled_clock(Reading::Behind) => "an earlier time",
            Response::read_scaled_clock(Reading::Ahead) => "a later time",
            _ => continue,
        };
        return Err(Violation::new(
            at,
            "20 s plus the scaled real time, within 1 ms",
            actual,
        ));
    }
    Ok(())
}

//! Checks of `ClockSimulator`.

use ex10_protocol::{NODES, Reading, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, assuming, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::Case;

/// R8: `advance` adds its duration to the clock, also concurrently, and `sleep` lets its time pass.
pub fn advance_and_sleep_add_to_the_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![(0..100_000_u32).prop_map(advance), (100..2000_u32).prop_map(sleep)];
    let advance_is_lost = vec![hours_passed(), race_advances(Schedule::default()), hours_passed()];

    let verdict = property.cases(64).forall(vec(step, 1..6), matches_reference);
    verdict.and_then(|| property.atomic(vec![advance_is_lost]))
}

/// R8: `now_for_node` adds to `now` the milliseconds of the node's last `set_clock_skew`.
pub fn now_for_node_adds_the_clock_skew(property: &mut PropertyRunner<Script>) -> Verdict {
    const MAX_SKEW_MS: i64 = 200_000;

    let generated = vec((0..NODES, -MAX_SKEW_MS..MAX_SKEW_MS), 1..6).prop_map(|changes| {
        let mut skews = [0; NODES as usize];
        let mut script = vec![advance(MAX_SKEW_MS as u32)];
        for (node, millis) in changes {
            skews[usize::from(node)] = millis;
            script.push(set_skew(node, millis));
            script.extend((0..NODES).zip(skews).map(|(node, skew)| compare_skew(node, skew)));
        }
        script
    });

    // Without the `advance`, a negative skew may lead before the clock's origin.
    let advances_first = |steps: &[&Step]| matches!(steps.first(), Some(Step::advance { .. }));
    property
        .cases(96)
        .forall(generated, assuming(advances_first, has_the_expected_skews))
}

/// Judges only the comparisons that the reference passes, since shrinking can remove a skew.
fn has_the_expected_skews(case: &Case<'_>) -> Result<(), Violation> {
    let on_time = Response::compare_skew(Reading::OnTime);
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        ensure!(*expected != on_time || *actual == on_time, case.wrong_response(at));
    }
    Ok(())
}

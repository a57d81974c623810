//! The failure detector. Generated silences are whole hours; fixed ones test limits in milliseconds.

use ex20_protocol::{Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

/// R8: `new` makes a detector that misses three heartbeats in its timeout.
pub fn a_new_detector_misses_three_beats(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec((0..100_000_u32).prop_map(new_detector), 1..4);
    property.cases(24).forall(script, |case: &Case<'_, Script>| {
        for (at, step, seen) in case.steps() {
            let (Step::new_detector { timeout }, Response::new_detector(detector)) = (step, seen) else {
                continue;
            };
            let micros = u64::from(*timeout) * 1000;
            if detector.timeout != micros || detector.threshold != 3 {
                return Err(Violation::at(at, "expected this timeout and a threshold of 3"));
            }
            // A third may be cut to whole milliseconds.
            if detector.interval * 3 > micros || (detector.interval + 1000) * 3 < micros {
                return Err(Violation::at(at, "expected the interval to be a third of the timeout"));
            }
        }
        Ok(())
    })
}

/// R8: with a new detector, a node is alive until the timeout and dead from then on, whatever its name.
pub fn silence_ends_in_death(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (1..40_u8, 0..5_u8, 0..80_u8).prop_map(|(timeout, node, silence)| alive(timeout, node, silence));
    let edge = (1..40_u8, 0..5_u8, any::<bool>())
        .prop_map(|(timeout, node, late)| alive(timeout, node, if late { timeout } else { timeout - 1 }));
    let verdict = property
        .cases(16)
        .forall(vec(prop_oneof![1 => step, 1 => edge], 1..6), matches_reference);
    let timeouts = [900, 1500].into_iter().chain(boundary_values(0..=1 << 33));
    let edges = timeouts.map(|timeout| silences(timeout).map(|silence| alive_ms(timeout, silence)));
    verdict.and_then(|| check_limits(property, edges))
}

/// R8: a node is alive as long as fewer heartbeats are missing than the threshold says, though the timeout is over.
pub fn one_late_beat_kills_nobody(property: &mut PropertyRunner<Script>) -> Verdict {
    // The timeout is shorter than the missing heartbeats take.
    let step = (1..8_u8, 2..8_u8, 0..5_u8).prop_flat_map(|(interval, threshold, node)| {
        let missing = interval * threshold;
        let silence = prop_oneof![2 => 0..missing, 1 => Just(missing - 1), 1 => missing..missing + 20];
        (1..missing, silence).prop_map(move |(timeout, silence)| alive_by(timeout, interval, threshold, node, silence))
    });
    let verdict = property.cases(48).forall(vec(step, 1..6), matches_reference);
    let edges = boundary_values(100..=1 << 32)
        .into_iter()
        .map(|interval| silences(4 * interval).map(|silence| alive_by_ms(interval, 4, silence)));
    verdict.and_then(|| check_limits(property, edges))
}

/// R8: a node is alive within the timeout, though more heartbeats are missing than the threshold says.
pub fn the_timeout_is_the_least_patience(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (1..4_u8, 1..4_u8, 1..30_u8, 0..5_u8).prop_flat_map(|(interval, threshold, more, node)| {
        let timeout = interval * threshold + more;
        let silence = prop_oneof![2 => 0..timeout, 1 => Just(timeout - 1), 1 => timeout..timeout + 20];
        silence.prop_map(move |silence| alive_by(timeout, interval, threshold, node, silence))
    });
    property.cases(48).forall(vec(step, 1..6), matches_reference)
}

/// Runs `scripts` without shrinking, which would lead to margins too small to reproduce.
fn check_limits(property: &mut PropertyRunner<Script>, scripts: impl Iterator<Item = [Step; 4]>) -> Verdict {
    scripts.fold(Verdict::Passed, |verdict, script| {
        verdict.and_then(|| property.fixed_case(&script, dies_at_the_limit))
    })
}

/// Returns heartbeat ages on both sides of `limit`, in milliseconds.
fn silences(limit: u64) -> [u64; 4] {
    [0, limit.saturating_sub(50), limit, limit + 1000]
}

/// The property that a node is alive exactly while its heartbeat is younger than the limit.
fn dies_at_the_limit(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (limit, silence) = match *step {
            Step::alive_ms { timeout, silence } => (timeout, silence),
            Step::alive_by_ms {
                interval,
                threshold,
                silence,
            } => (interval * u64::from(threshold), silence),
            _ => continue,
        };
        if let Response::alive_ms(Some(alive)) | Response::alive_by_ms(Some(alive)) = response
            && *alive != (silence < limit)
        {
            let due = if *alive { "dead" } else { "alive" };
            return Err(Violation::at(
                at,
                format!("the limit is {limit} ms, so the node is {due} after {silence} ms"),
            ));
        }
    }
    Ok(())
}

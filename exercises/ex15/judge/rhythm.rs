//! The dependence of phi on the mean and the spread of the last intervals. Each check compares
//! two detectors after the same silence.

use ex15_protocol::{Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::readings::{
    ENOUGH_INTERVALS, WINDOW_SIZES, ordered_pairs, readings, usual_intervals, wrong_relation,
};
use crate::judge::{THRESHOLD, progress};

const SECOND_MS: u32 = 1000;

/// Returns a script that gives each of two detectors its intervals, and then reads phi of both
/// after the same silence.
pub fn compare_detectors(
    samples: u16,
    first_intervals_ms: Vec<u32>,
    second_intervals_ms: Vec<u32>,
    silence_ms: u32,
) -> Vec<Step> {
    vec![
        detector(0, THRESHOLD, samples),
        beats(0, first_intervals_ms),
        detector(1, THRESHOLD, samples),
        beats(1, second_intervals_ms),
        phi(0, silence_ms),
        phi(1, silence_ms),
    ]
}

/// The property that a silence of two intervals of a quick node is clearly less suspicious from a
/// node that is at least three times slower.
pub fn slower_node_is_less_suspicious(case: &Case<'_, Script>) -> Result<(), Violation> {
    /// An interval well above any floor of the mean, and any grace period.
    const MIN_INTERVAL_MS: u32 = 5000;
    const CLEAR_DIFFERENCE: f64 = 0.2;

    let readings = readings(case)?;
    for (quick, slow) in ordered_pairs(&readings) {
        let Some(quick_ms) = quick.history.constant_interval() else {
            continue;
        };
        let Some(slow_ms) = slow.history.constant_interval() else {
            continue;
        };

        let silence_ms = 2 * quick_ms;
        let are_far_apart = quick_ms >= MIN_INTERVAL_MS && slow_ms >= 3 * quick_ms;
        let have_that_silence = quick.silence_ms == silence_ms && slow.silence_ms == silence_ms;

        if are_far_apart && have_that_silence && quick.phi <= slow.phi + CLEAR_DIFFERENCE {
            let expected = format!(
                "after {silence_ms} ms, a clearly higher phi for intervals of {quick_ms} ms than of {slow_ms} ms"
            );
            return Err(wrong_relation(quick, slow, expected));
        }
    }
    Ok(())
}

/// R2: after the same silence, `phi` is lower for a slower node.
pub fn phi_is_lower_for_longer_intervals(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (WINDOW_SIZES, 5000..15_000_u32, 3..6_u32).prop_map(|(samples, quick_ms, slowdown)| {
        let quick = vec![quick_ms; ENOUGH_INTERVALS];
        let slow = vec![quick_ms * slowdown; ENOUGH_INTERVALS];
        compare_detectors(samples, quick, slow, 2 * quick_ms)
    });
    property.cases(64).forall(scripts, slower_node_is_less_suspicious)
}

/// Returns two intervals whose mean is `mean_ms`, and which differ by `mean_ms`.
fn irregular_pair(mean_ms: u32) -> [u32; 2] {
    [mean_ms / 2, mean_ms * 3 / 2]
}

/// Returns a silence that exceeds the longer interval of [`irregular_pair`] by another `mean_ms`.
fn late_silence(mean_ms: u32) -> u32 {
    mean_ms * 5 / 2
}

/// Returns whether `window` consists of repetitions of [`irregular_pair`], in either order.
fn alternates_around(window: &[u32], mean_ms: u32) -> bool {
    let [short_ms, long_ms] = irregular_pair(mean_ms);
    window
        .chunks(2)
        .all(|pair| pair == [short_ms, long_ms] || pair == [long_ms, short_ms])
}

/// The property that a [`late_silence`] is clearly less suspicious after alternating intervals than
/// after constant intervals of the same mean.
fn irregular_node_is_less_suspicious(case: &Case<'_, Script>) -> Result<(), Violation> {
    const CLEAR_DIFFERENCE: f64 = 0.5;

    let readings = readings(case)?;
    for (regular, irregular) in ordered_pairs(&readings) {
        let Some(mean_ms) = regular.history.constant_interval() else {
            continue;
        };
        let Some(window) = irregular.history.window() else {
            continue;
        };

        // With a mean of five seconds, the deviation is well above any floor.
        let has_wide_spread = mean_ms >= 5 * SECOND_MS && alternates_around(window, mean_ms);
        let silence_ms = late_silence(mean_ms);
        let have_that_silence = regular.silence_ms == silence_ms && irregular.silence_ms == silence_ms;

        if has_wide_spread && have_that_silence && regular.phi <= irregular.phi + CLEAR_DIFFERENCE {
            let expected =
                format!("after {silence_ms} ms, a clearly higher phi for the regular intervals of {mean_ms} ms");
            return Err(wrong_relation(regular, irregular, expected));
        }
    }
    Ok(())
}

/// R13: at an equal mean interval and after a long silence, `phi` is lower for an irregular node.
pub fn phi_is_lower_for_irregular_intervals(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (6..10_u16, 50..100_u32).prop_map(|(retained_pairs, mean_in_tenths_of_seconds)| {
        let mean_ms = 100 * mean_in_tenths_of_seconds;
        let regular = vec![mean_ms; ENOUGH_INTERVALS];
        let irregular = irregular_pair(mean_ms).repeat(ENOUGH_INTERVALS / 2);
        compare_detectors(2 * retained_pairs, regular, irregular, late_silence(mean_ms))
    });
    property.cases(48).forall(scripts, irregular_node_is_less_suspicious)
}

/// Returns whether two values of phi are equal but for the rounding errors of running sums.
pub fn are_close(first: f64, second: f64) -> bool {
    const ABSOLUTE_TOLERANCE: f64 = 0.05;
    const RELATIVE_TOLERANCE: f64 = 0.01;

    // The difference of two infinities is NaN.
    first == second || (first - second).abs() < ABSOLUTE_TOLERANCE + RELATIVE_TOLERANCE * first
}

/// The property that two detectors with the same retained intervals give the same phi.
pub fn depends_only_on_the_window(case: &Case<'_, Script>) -> Result<(), Violation> {
    let readings = readings(case)?;
    for (first, second) in ordered_pairs(&readings) {
        let Some(window) = first.history.window() else { continue };
        let have_same_input = second.history.window() == Some(window) && first.silence_ms == second.silence_ms;

        if have_same_input && first.detector != second.detector && !are_close(first.phi, second.phi) {
            let expected = format!("equal values, as the last {} intervals are equal", window.len());
            return Err(wrong_relation(first, second, expected));
        }
    }
    Ok(())
}

/// Returns a script that compares two detectors with the same `recent` intervals. Only the first
/// detector has had the `old` intervals before.
fn with_and_without_past(samples: u16, old: Vec<u32>, recent: Vec<u32>, silence_ms: u32) -> Vec<Step> {
    compare_detectors(samples, [old, recent.clone()].concat(), recent, silence_ms)
}

/// R2: `phi` depends only on the last `max_samples` intervals that `heartbeat_at` has recorded.
pub fn phi_ignores_intervals_beyond_max_samples(property: &mut PropertyRunner<Script>) -> Verdict {
    let slow_past = (8000..20_000_u32, 1..9_usize).prop_map(|(interval_ms, count)| vec![interval_ms; count]);
    let scripts = (
        WINDOW_SIZES,
        slow_past,
        usual_intervals(ENOUGH_INTERVALS..30),
        500..6000_u32,
    )
        .prop_map(|(samples, old, recent, silence_ms)| with_and_without_past(samples, old, recent, silence_ms));

    let verdict = property.cases(64).forall(scripts, depends_only_on_the_window);
    property.require_progress(verdict, progress::phi_changes())
}

//! The corners of a detector: its window, its threshold, and very short or long intervals.

use std::time::Duration;

use ex15_protocol::{Phi, Response, Script, Step, steps::*};
use judge::generators::{boundary_durations, boundary_values};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::corners::{MANY, check_corners};
use crate::judge::readings::{ENOUGH_INTERVALS, ROUNDING, WINDOW_SIZES, readings, wrong_relation};
use crate::judge::rhythm::{are_close, compare_detectors, depends_only_on_the_window, slower_node_is_less_suspicious};
use crate::judge::suspicion::{
    never_falls, phi_script, suspects_above_the_threshold, suspects_only_a_long_silence, suspicion_corners,
    suspicion_script,
};
use crate::judge::{LONG_SILENCE, SILENT_INTERVALS, THRESHOLD};

/// An interval well above any floor, in milliseconds.
const QUICK_MS: u32 = 5000;

/// A clearly longer interval, in milliseconds.
const SLOW_MS: u32 = 10 * QUICK_MS;

/// Returns intervals in milliseconds, from the shortest that no floor hides to over an hour.
pub fn unusual_intervals() -> impl Iterator<Item = u32> {
    let intervals = boundary_durations(Duration::from_millis(500)..=Duration::from_hours(2));
    intervals.into_iter().map(|interval| interval.as_millis() as u32)
}

/// R1: `phi` and `is_suspected` are right with any threshold, with very short or long intervals, and
/// after many heartbeats.
pub fn detector_handles_any_threshold_and_interval(property: &mut PropertyRunner<Script>) -> Verdict {
    let silences_ms = [0, 1, 1000, LONG_SILENCE, u32::MAX];

    let mut tiny_windows = Vec::new();
    for samples in [1, 2] {
        tiny_windows.extend([0, 1, 3].map(|count| phi_script(samples, vec![1000; count], &silences_ms)));
    }

    let mut extreme_intervals = Vec::new();
    for interval_ms in [0, 1].into_iter().chain(unusual_intervals()) {
        extreme_intervals.push(phi_script(
            WINDOW_SIZES.start,
            vec![interval_ms; ENOUGH_INTERVALS],
            &silences_ms,
        ));
    }

    let mut thresholds = Vec::new();
    for tenths in boundary_values(1..=1000) {
        let intervals_ms = [500, 1500].repeat(ENOUGH_INTERVALS / 2);
        let script = |silence_ms| suspicion_script(tenths, WINDOW_SIZES.start, intervals_ms.clone(), silence_ms);
        thresholds.extend([900, 1700, 4000, 6000, 40_000].map(script));
    }

    check_corners(property, &tiny_windows, phi_is_a_number)
        .and_then(|| check_corners(property, &extreme_intervals, never_falls))
        .and_then(|| check_corners(property, &thresholds, suspects_above_the_threshold))
        .and_then(|| check_corners(property, &unusual_suspicions(), suspects_only_a_long_silence))
        .and_then(|| suspicion_corners(property, suspects_only_a_long_silence))
}

/// The property that phi is neither negative nor NaN, however few intervals are known.
fn phi_is_a_number(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::phi(phi @ Phi(value)) = response {
            let is_valid = value.is_some_and(|value| value >= -ROUNDING);
            ensure!(is_valid, Violation::new(at, "phi >= 0", format!("{phi:?}")));
        }
    }
    Ok(())
}

/// Returns scripts that ask whom a detector suspects with unusual intervals, silences and windows.
fn unusual_suspicions() -> Vec<Vec<Step>> {
    let script = |samples, interval_ms: u32| {
        let mut script = vec![
            detector(0, THRESHOLD, samples),
            beats(0, vec![interval_ms; ENOUGH_INTERVALS]),
        ];
        let silences_ms = [interval_ms, SILENT_INTERVALS * interval_ms, (1 << 31) + 1, u32::MAX];
        script.extend(silences_ms.map(|silence_ms| suspects(0, silence_ms)));
        script
    };

    let mut scripts = Vec::from_iter(unusual_intervals().map(|interval_ms| script(WINDOW_SIZES.start, interval_ms)));
    let empty_places_count = script(u16::MAX, QUICK_MS);
    scripts.push(empty_places_count);
    scripts
}

/// R2: `phi` uses exactly the last `max_samples` intervals, however many and however long they are.
pub fn phi_handles_any_window(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut long_intervals = Vec::new();
    for quick_ms in unusual_intervals().filter(|interval_ms| *interval_ms >= QUICK_MS) {
        let [quick, slow] = [quick_ms, 3 * quick_ms].map(|interval_ms| vec![interval_ms; ENOUGH_INTERVALS]);
        long_intervals.push(compare_detectors(WINDOW_SIZES.start, quick, slow, 2 * quick_ms));
    }

    let window_is_too_long = |samples| slowed_windows(samples, &[0]);
    // Most of the window is slow, so that even a median shows it.
    let window_is_limited = |quick: u16| slowed_windows(2 * quick + 2, &[quick + 2]);
    let oldest_interval_is_dropped = slowed_windows(WINDOW_SIZES.start, &[2, 1]);

    check_corners(property, &long_intervals, slower_node_is_less_suspicious)
        .and_then(|| property.sizes(MANY, window_is_too_long, depends_only_on_the_window))
        .and_then(|| property.sizes(MANY, window_is_limited, slow_intervals_count))
        .and_then(|| check_corners(property, &[oldest_interval_is_dropped], oldest_interval_counts))
}

/// Returns a script that reads phi of a detector with only quick intervals, and then of a detector for
/// each of the `slow_counts`. So many slow intervals remain at the old end of that detector's window.
fn slowed_windows(samples: u16, slow_counts: &[u16]) -> Vec<Step> {
    let filled = |interval_ms| vec![interval_ms; usize::from(samples) + ENOUGH_INTERVALS];

    let mut histories = vec![filled(QUICK_MS)];
    for slow_count in slow_counts {
        let quick = vec![QUICK_MS; usize::from(samples - slow_count)];
        histories.push([filled(SLOW_MS), quick].concat());
    }

    let mut script = Vec::new();
    for (slot, intervals_ms) in (0..).zip(histories) {
        script.extend([
            detector(slot, THRESHOLD, samples),
            beats(slot, intervals_ms),
            phi(slot, 2 * QUICK_MS),
        ]);
    }
    script
}

/// The expected result for two detectors whose windows differ.
const DIFFERENT_WINDOWS: &str = "different values, as the last `max_samples` intervals differ";

/// The property that the two detectors of [`slowed_windows`] differ.
fn slow_intervals_count(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Shrinking may remove the heartbeats of a detector.
    if let [quick, slowed] = &readings(case)?[..]
        && quick.history.window().is_some()
        && slowed.history.window().is_some()
    {
        ensure!(
            !are_close(slowed.phi, quick.phi),
            wrong_relation(quick, slowed, DIFFERENT_WINDOWS)
        );
    }
    Ok(())
}

/// The property that one slow interval changes phi if two do. A median would notice neither.
fn oldest_interval_counts(case: &Case<'_, Script>) -> Result<(), Violation> {
    if let [quick, two_slow, one_slow] = &readings(case)?[..]
        && !are_close(two_slow.phi, quick.phi)
    {
        ensure!(
            !are_close(one_slow.phi, quick.phi),
            wrong_relation(quick, one_slow, DIFFERENT_WINDOWS)
        );
    }
    Ok(())
}
